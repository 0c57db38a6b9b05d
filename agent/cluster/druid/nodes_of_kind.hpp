#pragma once

#include <algorithm>
#include <list>
#include <string_view>
#include <utility>

#include <boost/unordered/unordered_flat_map.hpp>

namespace druidwatch::cluster {

/// The nodes of one kind, in their order. Finds a node by its label in constant time, because each
/// answer needs its node, and there may be a thousand Historicals.
///
/// A copy has no index, and searches the list. So a snapshot stays cheap.
template <class Node>
class NodesOfKind : private std::list<Node> {
    using List = std::list<Node>;

  public:
    using List::back;
    using List::begin;
    using List::emplace_back;
    using List::empty;
    using List::end;
    using List::front;
    using List::push_back;
    using List::size;
    using typename List::value_type;

    NodesOfKind() = default;
    explicit NodesOfKind(List nodes) : List(std::move(nodes)) {
        for (auto& node : *this) index_.emplace(hash_of(node.node), &node);
    }
    NodesOfKind(const NodesOfKind& other) : List(other) {}
    NodesOfKind(NodesOfKind&&) noexcept = default;
    NodesOfKind& operator=(const NodesOfKind& other) {
        if (this != &other) *this = NodesOfKind(other);
        return *this;
    }
    NodesOfKind& operator=(NodesOfKind&&) noexcept = default;
    ~NodesOfKind() = default;

    /// nullptr if no node has this label.
    const Node* find(std::string_view label) const {
        const auto indexed = index_.find(hash_of(label));
        if (indexed != index_.end() && indexed->second->node == label) return indexed->second;
        const auto found = std::ranges::find(*this, label, &Node::node);
        return found == end() ? nullptr : &*found;
    }
    Node* find(std::string_view label) {
        return const_cast<Node*>(std::as_const(*this).find(label));
    }

    void pop_back() {
        index_.clear();
        List::pop_back();
    }
    void clear() { release(); }

    /// Gives all nodes away. They keep their addresses.
    List release() {
        index_.clear();
        return std::exchange(static_cast<List&>(*this), {});
    }

  private:
    static std::size_t hash_of(std::string_view label) {
        return std::hash<std::string_view>{}(label);
    }

    boost::unordered_flat_map<std::size_t, Node*> index_;
};

}  // namespace druidwatch::cluster
