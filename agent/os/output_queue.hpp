#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>

#include "os/disk_thread.hpp"

namespace druidwatch::os {

/// Passes texts to a thread that writes them. The reader of a pipe or a socket may stop reading,
/// and the event loop must not wait for it. May be used from any thread.
class OutputQueue {
  public:
    /// `dropped`: how many texts before this one were dropped. It may outlive the queue.
    using Write = std::function<void(const std::string& text, std::size_t dropped)>;

    /// If more bytes wait, the oldest texts are dropped.
    static constexpr std::size_t capacity = 1 << 20;

    explicit OutputQueue(Write write);
    /// Waits at most a second for the rest to be written.
    ~OutputQueue();
    OutputQueue(const OutputQueue&) = delete;
    OutputQueue& operator=(const OutputQueue&) = delete;

    void push(std::string text);

  private:
    struct State;
    std::shared_ptr<State> shared_;
    DiskThread thread_;
};

}  // namespace druidwatch::os
