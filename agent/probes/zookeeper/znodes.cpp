#include "probes/zookeeper/znodes.hpp"

#include <boost/json.hpp>
#include <zlib.h>

#include "base/answer_text.hpp"
#include "base/json_fields.hpp"
#include "config/values.hpp"

namespace druidwatch::probes::zookeeper {

namespace {

std::optional<std::uint64_t> sequence_of(std::string_view name) {
    // The name begins with a random uuid, so the order of the whole names means nothing.
    constexpr std::string_view mark = "latch-";
    const auto at = name.rfind(mark);
    if (at == std::string_view::npos) return {};
    return to_integer<std::uint64_t>(name.substr(at + mark.size()));
}

}  // namespace

std::vector<cluster::Contender> contenders_of(std::vector<LatchChild> children) {
    std::vector<cluster::Contender> contenders;
    for (auto& child : children) {
        const auto sequence = sequence_of(child.name);
        if (!sequence) continue;
        contenders.push_back({.znode = std::move(child.name),
                              .sequence = *sequence,
                              .url = excerpt(child.data),
                              .owner = child.owner});
    }
    std::ranges::sort(contenders, {}, &cluster::Contender::sequence);
    return contenders;
}

namespace {

namespace json = boost::json;

/// Unpacks one gzip stream.
class Gunzip {
  public:
    Gunzip() : usable_(inflateInit2(&stream_, 16 + MAX_WBITS) == Z_OK) {}
    ~Gunzip() {
        if (usable_) inflateEnd(&stream_);
    }
    Gunzip(const Gunzip&) = delete;
    Gunzip& operator=(const Gunzip&) = delete;

    /// Fails if the result has more than `limit` bytes, so that a small input can't fill the
    /// memory.
    Result<std::string> unpack(std::string_view packed, std::size_t limit) {
        // zlib only reads its input, although the type is not const.
        stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(packed.data()));
        stream_.avail_in = static_cast<uInt>(packed.size());
        std::string text;
        std::array<char, 4096> chunk;
        for (int state = Z_OK; usable_ && state != Z_STREAM_END;) {
            stream_.next_out = reinterpret_cast<Bytef*>(chunk.data());
            stream_.avail_out = static_cast<uInt>(chunk.size());
            state = inflate(&stream_, Z_NO_FLUSH);
            if (state != Z_OK && state != Z_STREAM_END) {
                return std::unexpected(unreadable("damaged gzip"));
            }
            text.append(chunk.data(), chunk.size() - stream_.avail_out);
            if (text.size() > limit) {
                return std::unexpected(Failure{Reason::too_large, {}, {}, "beyond the limit"});
            }
        }
        return text;
    }

  private:
    z_stream stream_{};
    bool usable_;
};

Result<cluster::Announcement> read(std::string role, std::string_view text) {
    // Druid up to 36 writes "type" twice in one object. Boost.JSON keeps the last one.
    const auto document = parse_json(text);
    const auto* whole = document.if_object();
    const auto* node = whole ? whole->if_contains("druidNode") : nullptr;
    const auto* described = node ? node->if_object() : nullptr;
    const auto* host = described ? described->if_contains("host") : nullptr;
    if (!host || !host->is_string()) return std::unexpected(unreadable(text));

    auto process = cluster::announcement_of(std::move(role), *described);
    if (const auto started = config::parse_wall_time(text_of(*whole, "startTime")))
        process.started = *started;
    return process;
}

}  // namespace

Result<cluster::Announcement> parse_announcement(std::string role, std::string_view data) {
    if (data.size() > announcement_limit) {
        return std::unexpected(Failure{Reason::too_large, {}, {}, "beyond the limit"});
    }
    if (!data.starts_with("\x1f\x8b")) return read(std::move(role), data);
    const auto text = Gunzip{}.unpack(data, announcement_limit);
    if (!text) return std::unexpected(text.error());
    return read(std::move(role), *text);
}

}  // namespace druidwatch::probes::zookeeper
