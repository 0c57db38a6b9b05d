#pragma once

// The model of a cluster, precompiled. Most modules and tests include it.

#include "standard.hpp"

#include <fmt/ranges.h>

#include "cluster/all_checks.hpp"
#include "cluster/discovery/node_list.hpp"
#include "cluster/record_answer.hpp"

// Nothing calls these functions. They use the templates that most modules need. So clang
// instantiates those once, in the precompiled header.
namespace druidwatch::precompiled {

template <class T>
void copy_and_move(T value = {}) {
    T copy = value;
    value = copy;
    T moved = std::move(copy);
    value = std::move(moved);
}

template <class T>
void use_vector_of(T item = {}) {
    std::vector<T> items{item};
    items.push_back(item);
    items.push_back(std::move(item));
    copy_and_move(items);
}

inline void use_model(cluster::ClusterView& view) {
    copy_and_move<config::Config>();
    copy_and_move<cluster::ClusterView>();
    copy_and_move<cluster::NodeList>();
    cluster::for_each_table(view, [](auto& nodes, const auto& table) {
        for_each_check(table, [&](const auto& check) {
            auto& history = *check.of(*nodes.begin());
            history.record(*history.newest());
            history.current({});
            history.failure({});
            history.answered_until();
            cluster::Answer(check, {}, *history.last_answer()).to(check);
        });
    });
}

inline void use_texts(const std::string& text, std::string_view view) {
    use_vector_of<std::string>();
    use_vector_of<std::string_view>();
    copy_and_move<std::optional<std::string>>();
    copy_and_move<Result<std::string>>();
    copy_and_move(std::set<std::string>{text});
    std::map<std::string, std::string> map{{text, text}};
    map[text] = map[text + text];
    copy_and_move(map);
    map[text] = fmt::format("{} {} {} {} {} {} {}", text, view, "", 0, std::size_t{}, 0.0,
                            fmt::join(std::vector{text}, ""));
}

}  // namespace druidwatch::precompiled
