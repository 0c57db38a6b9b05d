#include "cli/roll/program.hpp"

#include <csignal>
#include <cstring>

#include <fmt/format.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/roll/steps.hpp"

namespace druidwatch::cli::rolling {
namespace {

std::vector<char*> as_c_list(std::vector<std::string>& texts) {
    std::vector<char*> list;
    list.reserve(texts.size() + 1);
    for (auto& text : texts) list.push_back(text.data());
    list.push_back(nullptr);
    return list;
}

/// A running program. It gets SIGTERM if nobody waits for its end any more.
class Child {
  public:
    Child() = default;
    Child(const Child&) = delete;
    Child& operator=(const Child&) = delete;
    ~Child() {
        if (pid_ > 0) ::kill(pid_, SIGTERM);
    }

    /// Returns 0, or the number of the error. The program gets none of our sockets.
    int start(Program words, std::vector<std::string> environment) {
        posix_spawn_file_actions_t files{};
        posix_spawn_file_actions_init(&files);
        posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
        const int error = posix_spawnp(&pid_, words.front().c_str(), &files, nullptr,
                                       as_c_list(words).data(), as_c_list(environment).data());
        posix_spawn_file_actions_destroy(&files);
        if (error != 0) pid_ = 0;
        return error;
    }

    /// The status of `waitpid`; nullopt while it runs.
    std::optional<int> end() {
        int status = 0;
        if (::waitpid(pid_, &status, WNOHANG) != pid_) return {};
        pid_ = 0;
        return status;
    }

  private:
    pid_t pid_ = 0;
};

}  // namespace

std::vector<std::string> current_environment() {
    std::vector<std::string> all;
    for (char** one = environ; *one != nullptr; ++one) all.emplace_back(*one);
    return all;
}

net::Task<Trouble> run_program(net::Loop& loop, std::vector<std::string> environment, Call call) {
    for (const auto& [name, value] : call.variables) {
        const auto start = name + '=';
        std::erase_if(environment, [&](const std::string& one) { return one.starts_with(start); });
        environment.push_back(start + value);
    }
    const auto shown = fmt::format("`{}`", as_command_line(call.words));
    Child child;
    if (const int error = child.start(call.words, std::move(environment)); error != 0)
        co_return fmt::format("{} can't be started: {}.", shown,
                              std::generic_category().message(error));
    auto status = child.end();
    for (; !status; status = child.end()) co_await loop.wheel().sleep_until(loop.in(50ms));
    if (WIFSIGNALED(*status))
        co_return fmt::format("{} was ended by signal {}.", shown, WTERMSIG(*status));
    if (WEXITSTATUS(*status) == 0) co_return std::nullopt;
    co_return fmt::format("{} has ended with the status {}.", shown, WEXITSTATUS(*status));
}

}  // namespace druidwatch::cli::rolling
