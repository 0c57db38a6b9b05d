#pragma once

#include <utility>

#include <boost/smart_ptr/intrusive_ptr.hpp>
#include <boost/smart_ptr/intrusive_ref_counter.hpp>

namespace druidwatch {

/// Holds a value or nothing. Copies share the value until one of them edits it. So a copy costs one
/// pointer, and another thread can read its copy while this thread edits.
template <class T>
class CopyOnWrite {
  public:
    CopyOnWrite() = default;
    explicit CopyOnWrite(T&& value) : counted_(new Counted(std::move(value))) {}

    explicit operator bool() const { return counted_ != nullptr; }

    /// nullptr if it is empty.
    const T* get() const { return counted_ ? &counted_->value : nullptr; }
    const T& operator*() const { return counted_->value; }
    const T* operator->() const { return &counted_->value; }

    /// Returns a value that no copy shares. If there was no value, it is the default of `T`. Do not
    /// keep the result: a later copy shares the value again.
    T& edit() {
        if (!counted_ || counted_->use_count() > 1) *this = CopyOnWrite(counted_ ? T(**this) : T());
        return counted_->value;
    }

  private:
    struct Counted : boost::intrusive_ref_counter<Counted> {
        explicit Counted(T&& its_value) : value(std::move(its_value)) {}

        T value;
    };

    boost::intrusive_ptr<Counted> counted_;
};

}  // namespace druidwatch
