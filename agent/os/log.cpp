#include "os/log.hpp"

#include <algorithm>
#include <cerrno>
#include <utility>

#include <boost/json/serialize.hpp>
#include <fmt/format.h>
#include <unistd.h>

#include "base/utf8.hpp"
#include "os/output_queue.hpp"

namespace druidwatch::os {
namespace {

std::string_view name_of(LogLevel level) {
    switch (level) {
        case LogLevel::debug:
            return "debug";
        case LogLevel::info:
            return "info";
        case LogLevel::warn:
            return "warn";
        case LogLevel::error:
            return "error";
    }
    std::unreachable();
}

/// Not through stdio: a blocked thread would hold the lock of `stderr`.
void write_line(const std::string& text) {
    const auto line = text + '\n';
    for (std::string_view rest = line; !rest.empty();) {
        const auto count = ::write(STDERR_FILENO, rest.data(), rest.size());
        if (count < 0 && errno != EINTR) return;
        if (count > 0) rest.remove_prefix(static_cast<std::size_t>(count));
    }
}

// Puts a text in quotes, for JSON and logfmt. Without the escapes, a server's answer could add a
// false line to the log.
std::string in_quotes(std::string_view text) {
    return boost::json::serialize(boost::json::string_view(text.data(), text.size()));
}

bool needs_no_quotes(std::string_view text) {
    return !text.empty() && text.find_first_of(" =\"\\") == std::string_view::npos &&
           std::ranges::none_of(text, [](char c) { return static_cast<unsigned char>(c) < 0x20; });
}

}  // namespace

std::optional<LogFormat> parse_log_format(std::string_view text) {
    if (text == "logfmt") return LogFormat::logfmt;
    if (text == "json") return LogFormat::json;
    return {};
}

std::optional<LogLevel> parse_log_level(std::string_view text) {
    for (const auto level : {LogLevel::debug, LogLevel::info, LogLevel::warn, LogLevel::error}) {
        if (text == name_of(level)) return level;
    }
    return {};
}

std::string format_log_line(LogFormat format, LogLevel level, WallTime at, std::string_view message,
                            std::initializer_list<LogField> fields) {
    if (format == LogFormat::json) {
        auto line = fmt::format(R"({{"ts":"{}","level":"{}","msg":{})", rfc3339(at), name_of(level),
                                in_quotes(message));
        for (const auto& field : fields) {
            line += fmt::format(R"(,"{}":{})", field.key, in_quotes(field.value));
        }
        return without_control_characters(line + '}');
    }
    auto line =
        fmt::format("ts={} level={} msg={}", rfc3339(at), name_of(level), in_quotes(message));
    for (const auto& field : fields) {
        line += fmt::format(" {}={}", field.key,
                            needs_no_quotes(field.value) ? field.value : in_quotes(field.value));
    }
    return without_control_characters(line);
}

Log::Log(LogFormat format, LogLevel threshold, Clock clock)
    : format_(format), threshold_(threshold), clock_(std::move(clock)) {
    lines_ = std::make_shared<OutputQueue>([format](const std::string& line, std::size_t dropped) {
        if (dropped > 0) {
            write_line(format_log_line(format, LogLevel::warn, system_now().wall,
                                       "nobody has read the log: lines were dropped",
                                       {{"lines", std::to_string(dropped)}}));
        }
        write_line(line);
    });
}

void Log::debug(std::string_view message, std::initializer_list<LogField> fields) const {
    write(LogLevel::debug, message, fields);
}

void Log::info(std::string_view message, std::initializer_list<LogField> fields) const {
    write(LogLevel::info, message, fields);
}

void Log::warn(std::string_view message, std::initializer_list<LogField> fields) const {
    write(LogLevel::warn, message, fields);
}

void Log::error(std::string_view message, std::initializer_list<LogField> fields) const {
    write(LogLevel::error, message, fields);
}

void Log::write(LogLevel level, std::string_view message,
                std::initializer_list<LogField> fields) const {
    if (!writes(level)) return;
    lines_->push(format_log_line(format_, level, clock_().wall, message, fields));
}

}  // namespace druidwatch::os
