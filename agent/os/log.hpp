#pragma once

#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.hpp"

namespace druidwatch::os {

class OutputQueue;

enum class LogFormat { logfmt, json };
enum class LogLevel { debug, info, warn, error };

/// Both return nothing for an unknown name. Known are logfmt and json, and debug, info, warn and
/// error.
std::optional<LogFormat> parse_log_format(std::string_view text);
std::optional<LogLevel> parse_log_level(std::string_view text);

struct LogField {
    std::string_view key;  ///< letters, digits and underscores
    std::string value;
};

/// Returns one line, without its line end:
///
///     ts=2026-11-24T08:15:02.123Z level=info msg="..." key=value
///     {"ts":"2026-11-24T08:15:02.123Z","level":"info","msg":"...","key":"value"}
std::string format_log_line(LogFormat format, LogLevel level, WallTime at, std::string_view message,
                            std::initializer_list<LogField> fields);

/// Writes log lines to standard error, and never waits for it. Copies write to the same place. A
/// default-constructed log writes nothing. No secret is ever logged: its callers leave credentials
/// out of the text of their failures.
class Log {
  public:
    Log() = default;
    Log(LogFormat format, LogLevel threshold, Clock clock = system_now);

    /// Whether lines of this level are written. Ask this before you collect what a line needs.
    bool writes(LogLevel level) const { return lines_ && level >= threshold_; }

    void debug(std::string_view message, std::initializer_list<LogField> fields = {}) const;
    void info(std::string_view message, std::initializer_list<LogField> fields = {}) const;
    void warn(std::string_view message, std::initializer_list<LogField> fields = {}) const;
    void error(std::string_view message, std::initializer_list<LogField> fields = {}) const;

  private:
    void write(LogLevel level, std::string_view message,
               std::initializer_list<LogField> fields) const;

    std::shared_ptr<OutputQueue> lines_;
    LogFormat format_ = LogFormat::logfmt;
    LogLevel threshold_ = LogLevel::error;
    Clock clock_;
};

}  // namespace druidwatch::os
