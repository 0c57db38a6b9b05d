#include <future>

#include "os/output_queue.hpp"
#include "support/catch.hpp"

namespace test_output_queue {

using druidwatch::os::OutputQueue;

TEST_CASE("while the reader hangs, the oldest texts are dropped and counted") {
    std::promise<void> hangs;
    std::promise<void> goes_on;
    std::string written;
    {
        OutputQueue queue([&](const std::string& text, std::size_t dropped) {
            written += std::to_string(dropped) + text.front();
            if (text != "a") return;
            hangs.set_value();
            goes_on.get_future().wait();
        });
        queue.push("a");
        hangs.get_future().wait();
        for (const char letter : {'b', 'c', 'd', 'e', 'f'})
            queue.push(std::string(OutputQueue::capacity / 2, letter));
        goes_on.set_value();
    }
    CHECK(written == "0a3e0f");
}

}  // namespace test_output_queue
