#include "exporters/web/runbooks/commands.hpp"

#include <algorithm>

#include <boost/url/encode.hpp>
#include <boost/url/grammar/alnum_chars.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <fmt/format.h>

#include "base/text.hpp"
#include "base/utf8.hpp"

namespace druidwatch::exporters {
namespace {

struct Example {
    std::string_view kind;
    std::string_view port;
    std::string_view if_unknown;
    bool has_number = true;
};

constexpr Example examples[] = {
    {"zk", "2181", "THE_MEMBER"},
    {"pg", "5432", "THE_DATABASE"},
    {"db", "3306", "THE_DATABASE"},
    {"pg-vip", "5432", "THE_DATABASE_ADDRESS", false},
    {"db-vip", "3306", "THE_DATABASE_ADDRESS", false},
    {"master", "8081", "THE_MASTER"},
    {"broker", "8082", "THE_BROKER"},
    {"historical", "8083", "THE_HISTORICAL"},
    {"router", "8888", "THE_ROUTER"},
    {"middlemanager", "8091", "THE_WORKER"},
    {"lb", "8082", "THE_BALANCER"},
    {"brokers.example", "8082", "THE_BALANCER", false},
    {"watch", "19105", "THE_AGENT"},
    {"node", "", "THE_HOST"},
};

constexpr std::string_view digits = "0123456789";

const Example* find_example(std::string_view word) {
    const auto kind = word.substr(0, word.find_last_not_of(digits) + 1);
    const auto* found = std::ranges::find(examples, kind, &Example::kind);
    return found != std::end(examples) && found->has_number == (kind != word) ? found : nullptr;
}

bool is_in_word(char c) {
    return boost::urls::grammar::alnum_chars(c) || c == '-' || c == '_' || c == '.';
}

/// No shell gives a meaning to the bytes of a letter such as ö.
bool is_beyond_ascii(char c) { return static_cast<unsigned char>(c) >= 0x80; }

/// The value, if it is neither an option nor has a character with a meaning; else `otherwise`.
std::string plain_or(std::string_view value, std::string_view otherwise,
                     std::string_view also_allowed = {}) {
    const bool is_plain =
        !value.empty() && !value.starts_with('-') && !value.starts_with('.') &&
        without_control_characters(value) == value && std::ranges::all_of(value, [&](char c) {
            return is_in_word(c) || is_beyond_ascii(c) || also_allowed.contains(c);
        });
    return std::string(is_plain ? value : otherwise);
}

/// The same for a host, a label or a URL of the node.
std::string plain_address_or(const NodeAddress& node, std::string_view value,
                             std::string_view otherwise) {
    return plain_or(value, otherwise, is_numeric(node.endpoint.host) ? ":/[]" : ":/");
}

std::string replaced(std::string text, std::string_view old_part, std::string_view new_part) {
    for (auto at = text.find(old_part); at != text.npos;
         at = text.find(old_part, at + new_part.size()))
        text.replace(at, old_part.size(), new_part);
    return text;
}

/// The nodes may have different ports, so a loop over their hosts would not do.
///
///     for m in master1 master2; do echo "== $m"; curl http://$m:8081/status/health; done
std::string without_loop(std::string_view commands, const CommandValues& values) {
    const auto loop = trimmed(commands);
    if (!loop.starts_with("for ") || !loop.ends_with("done")) return std::string(commands);
    const auto list_at = loop.find(" in ");
    const auto list = loop.substr(list_at + 4);
    const auto kind = kind_of_example(list.substr(0, list.find(' ')));
    const auto variable = concatenate("$", loop.substr(4, list_at - 4));
    auto body = trimmed(loop.substr(0, loop.size() - 4).substr(loop.find("; do") + 4));
    if (body.ends_with(';')) body.remove_suffix(1);
    const auto indent = commands.substr(0, commands.find_first_not_of(' '));
    const auto lines = replaced(concatenate(indent, body, "\n"), "\n  ", "\n");
    std::string text;
    for (const auto& [name, node] : values.nodes) {
        if (kind_of_example(name) == kind) text += replaced(lines, variable, name);
    }
    return text.empty() ? std::string(commands) : text;
}

/// Goes through the commands once, so that a value is never taken for an example.
class CommandFiller {
  public:
    CommandFiller(std::string_view commands, const CommandValues& values)
        : all_(commands), rest_(commands), values_(values) {}

    std::string fill() && {
        while (!rest_.empty()) {
            if (fill_setting() || (node_ && fill_detail_of_node())) continue;
            const auto length = std::ranges::find_if_not(rest_, is_in_word) - rest_.begin();
            const auto word =
                rest_.substr(0, std::max<std::size_t>(static_cast<std::size_t>(length), 1));
            rest_.remove_prefix(word.size());
            if (const auto* example = find_example(word)) {
                const auto found = values_.nodes.find(word);
                node_ = found == values_.nodes.end() ? nullptr : &found->second;
                if (example->kind == "watch") add_web_login();
                const auto name = node_ ? name_of_node(*example) : std::string(example->if_unknown);
                text_ += name;
            } else {
                text_ += word;
            }
        }
        return std::move(text_);
    }

  private:
    bool skip(std::string_view start) {
        if (!rest_.starts_with(start)) return false;
        rest_.remove_prefix(start.size());
        return true;
    }

    /// Replaces `example` if it comes next, after `before`.
    bool put(std::string_view before, std::string_view example, std::string_view value) {
        const bool is_whole = rest_.size() <= example.size() || !is_in_word(rest_[example.size()]);
        if (!is_whole || !text_.ends_with(before) || !skip(example)) return false;
        text_ += value;
        return true;
    }

    bool fill_setting() {
        if (!values_.druid_user &&
            (skip("-u monitor ") || skip("-u admin ") || skip("--location-trusted ")))
            return true;
        if (rest_.starts_with("events")) {
            const auto in_url = [](const std::string& name, std::string_view otherwise) {
                return plain_or(boost::urls::encode(name, boost::urls::unreserved_chars), otherwise,
                                "%");
            };
            return put("/supervisor/", "events", in_url(values_.supervisor, "THE_SUPERVISOR")) ||
                   put("datasource=", "events", in_url(values_.data_source, "THE_DATA_SOURCE")) ||
                   put("\"", "events", plain_or(values_.data_source, "THE_DATA_SOURCE"));
        }
        const auto database_user = plain_or(values_.database_user, "THE_USER");
        return put("-u ", "monitor", plain_or(values_.druid_user.value_or(""), "THE_USER", "@")) ||
               put("-U ", "druid", database_user) || put("usename = '", "druid", database_user) ||
               put(" ", "/druid",
                   values_.base_path == "/" ? ""
                                            : plain_or(values_.base_path, "/THE_BASE_PATH", "/")) ||
               (!values_.cluster.empty() &&
                put("druidwatch ", "ok-to-stop",
                    "ok-to-stop --cluster.name=" + plain_or(values_.cluster, "THE_CLUSTER")));
    }

    /// Puts the flag before the agent's URL, whose scheme was just written. Both programs then ask
    /// for the password.
    void add_web_login() {
        if (values_.web_user.empty() || !text_.ends_with("http://")) return;
        const auto* flag = text_.ends_with("--url=http://") ? "--user=" : "-u ";
        text_.insert(text_.rfind(' ') + 1,
                     concatenate(flag, plain_or(values_.web_user, "THE_USER", "@"), " "));
    }

    /// What belongs to the node that was named last.
    bool fill_detail_of_node() {
        const auto login = [&](const std::string& key, std::string_view otherwise) {
            return plain_or(node_->login.contains(key) ? node_->login.at(key) : "", otherwise, "@");
        };
        if (text_.ends_with("sport = :") || text_.ends_with("-w 2 localhost ")) {
            const auto port = rest_.substr(0, rest_.find_first_not_of(digits));
            return !port.empty() && put("", port, std::to_string(node_->endpoint.port));
        }
        return put("-U ", "druidwatch", login("user", "THE_USER")) ||
               (all_.contains("mysql ") && put("-u ", "druidwatch", login("user", "THE_USER"))) ||
               put("-d ", "druid", login("dbname", "THE_DATABASE_NAME")) ||
               (!node_->unit.empty() && (put(" ", "druid-coordinator", node_->unit) ||
                                         put(" ", "druid-broker", node_->unit)));
    }

    /// The form of the name that this command needs. Takes the example's scheme and port away.
    std::string name_of_node(const Example& example) {
        const auto plain = [&](std::string_view value) {
            return plain_address_or(*node_, value, example.if_unknown);
        };
        const auto skip_port = [&](std::string_view separator) {
            return !example.port.empty() && skip(concatenate(separator, example.port));
        };
        const auto& [host, port] = node_->endpoint;
        if (all_.contains("kubectl ") && example.kind != "node") {
            if (node_->pod.empty()) return "THE_POD";
            return plain_or(node_->pod, "THE_POD") + " -n " +
                   plain_or(node_->pod_namespace, "THE_NAMESPACE");
        }
        if (constexpr std::string_view scheme = "http://";
            text_.ends_with(scheme) && skip_port(":")) {
            text_.resize(text_.size() - scheme.size());
            return plain(node_->url);
        }
        if (all_.contains("ok-to-stop") || text_.ends_with("== ")) {
            skip_port(":");
            return plain(node_->node);
        }
        const bool has_tls = node_->url.starts_with("https:");
        if (skip_port(":") || (has_tls && skip(":8281"))) return plain(to_string(node_->endpoint));
        if (skip_port(" ")) return fmt::format("{} {}", plain(host), port);
        if (text_.ends_with("-h "))
            return fmt::format("{} -{} {}", plain(host), example.kind.starts_with("db") ? 'P' : 'p',
                               port);
        // A pod has no ssh, and HAProxy has its own names for servers.
        const bool is_ssh = text_.ends_with("ssh ") || text_.ends_with("ssh -t ");
        return plain((is_ssh && !node_->pod.empty()) || text_.ends_with("brokers/") ? "" : host);
    }

    std::string_view all_;
    std::string_view rest_;
    const CommandValues& values_;
    const NodeAddress* node_ = nullptr;
    std::string text_;
};

}  // namespace

std::string_view kind_of_example(std::string_view word) {
    const auto* example = find_example(word);
    return example ? example->kind : "";
}

std::string filled_commands(std::string_view commands, const CommandValues& values) {
    return CommandFiller(without_loop(commands, values), values).fill();
}

std::string filled_statements(std::string_view statements, const CommandValues& values) {
    const auto user = plain_or(values.database_user, "THE_USER");
    auto text = replaced(std::string(statements), "user = 'druid'", "user = '" + user + "'");
    text = replaced(text, "role druid ", "role \"" + user + "\" ");
    return replaced(text, "to druid;", "to \"" + user + "\";");
}

}  // namespace druidwatch::exporters
