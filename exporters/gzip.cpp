#include "exporters/gzip.hpp"

#include <algorithm>
#include <optional>
#include <stdexcept>

#include <boost/beast/http/rfc7230.hpp>
#include <zlib.h>

#ifdef DRUIDWATCH_ISAL
#include <isa-l/igzip_lib.h>
#endif

namespace druidwatch::exporters {
namespace {

namespace beast = boost::beast;
namespace http = beast::http;

constexpr int with_gzip_header = 16;

/// Whether this parameter forbids an encoding: q=0, q=0.0 and so on. Every other weight allows it,
/// also one that is not valid.
bool forbids(const http::param_list::value_type& parameter) {
    const auto& [name, value] = parameter;
    return beast::iequals(name, "q") && value.starts_with('0') &&
           value.find_first_not_of("0.") == value.npos;
}

}  // namespace

bool accepts_gzip(std::string_view accept_encoding) {
    std::optional<bool> any;
    for (const auto& [coding, parameters] :
         http::ext_list({accept_encoding.data(), accept_encoding.size()})) {
        const bool allowed = std::none_of(parameters.begin(), parameters.end(), forbids);
        if (beast::iequals(coding, "gzip")) return allowed;
        if (coding == "*") any = allowed;
    }
    return any.value_or(false);
}

std::string gzip_tightly(std::string_view text) {
    z_stream stream{};
    if (deflateInit2(&stream, Z_DEFAULT_COMPRESSION, Z_DEFLATED, MAX_WBITS + with_gzip_header,
                     MAX_MEM_LEVEL, Z_DEFAULT_STRATEGY) != Z_OK)
        throw std::bad_alloc();
    std::string packed(deflateBound(&stream, text.size()), '\0');
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(text.data()));
    stream.avail_in = static_cast<uInt>(text.size());
    stream.next_out = reinterpret_cast<Bytef*>(packed.data());
    stream.avail_out = static_cast<uInt>(packed.size());
    deflate(&stream, Z_FINISH);
    packed.resize(stream.total_out);
    deflateEnd(&stream);
    return packed;
}

#ifdef DRUIDWATCH_ISAL

struct Gzip::State {
    isal_zstream stream;
    std::uint8_t tables[ISAL_DEF_LVL1_SMALL];
    char output[16 * 1024];
};

Gzip::Gzip(std::size_t expected_bytes) : state_(std::make_unique_for_overwrite<State>()) {
    packed_.reserve(expected_bytes);
    auto& stream = state_->stream;
    isal_deflate_init(&stream);
    stream.gzip_flag = IGZIP_GZIP;
    stream.level = 1;
    stream.level_buf = state_->tables;
    stream.level_buf_size = sizeof state_->tables;
}

void Gzip::add(std::string_view text) {
    auto& [stream, tables, output] = *state_;
    // ISA-L only reads through this pointer, but its interface has no const.
    stream.next_in = reinterpret_cast<std::uint8_t*>(const_cast<char*>(text.data()));
    stream.avail_in = static_cast<std::uint32_t>(text.size());
    while (stream.end_of_stream ? stream.internal_state.state != ZSTATE_END : stream.avail_in > 0) {
        stream.next_out = reinterpret_cast<std::uint8_t*>(output);
        stream.avail_out = sizeof output;
        if (isal_deflate(&stream) != COMP_OK) throw std::logic_error("ISA-L refuses its settings");
        packed_.append(output, sizeof output - stream.avail_out);
    }
}

std::string Gzip::finish() && {
    state_->stream.end_of_stream = 1;
    add("");
    return std::move(packed_);
}

std::string gunzip(std::string_view packed, std::size_t size) {
    std::string text(size, '\0');
    const auto stream = std::make_unique_for_overwrite<inflate_state>();
    isal_inflate_init(stream.get());
    stream->crc_flag = ISAL_GZIP;
    stream->next_in = reinterpret_cast<std::uint8_t*>(const_cast<char*>(packed.data()));
    stream->avail_in = static_cast<std::uint32_t>(packed.size());
    stream->next_out = reinterpret_cast<std::uint8_t*>(text.data());
    stream->avail_out = static_cast<std::uint32_t>(size);
    if (isal_inflate_stateless(stream.get()) != ISAL_DECOMP_OK)
        throw std::logic_error("ISA-L can't unpack its own result");
    return text;
}

#else

struct Gzip::State {
    ~State() { deflateEnd(&stream); }

    z_stream stream{};
    int flush = Z_NO_FLUSH;
    char output[16 * 1024];
};

Gzip::Gzip(std::size_t expected_bytes) : state_(std::make_unique<State>()) {
    packed_.reserve(expected_bytes);
    constexpr int level = 2;  // about the size that ISA-L gives
    if (deflateInit2(&state_->stream, level, Z_DEFLATED, MAX_WBITS + with_gzip_header,
                     MAX_MEM_LEVEL, Z_DEFAULT_STRATEGY) != Z_OK)
        throw std::bad_alloc();
}

void Gzip::add(std::string_view text) {
    auto& [stream, flush, output] = *state_;
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(text.data()));
    stream.avail_in = static_cast<uInt>(text.size());
    do {
        stream.next_out = reinterpret_cast<Bytef*>(output);
        stream.avail_out = sizeof output;
        deflate(&stream, flush);
        packed_.append(output, sizeof output - stream.avail_out);
    } while (stream.avail_out == 0);
}

std::string Gzip::finish() && {
    state_->flush = Z_FINISH;
    add("");
    return std::move(packed_);
}

std::string gunzip(std::string_view packed, std::size_t size) {
    std::string text(size, '\0');
    z_stream stream{};
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(packed.data()));
    stream.avail_in = static_cast<uInt>(packed.size());
    stream.next_out = reinterpret_cast<Bytef*>(text.data());
    stream.avail_out = static_cast<uInt>(size);
    if (inflateInit2(&stream, MAX_WBITS + with_gzip_header) != Z_OK) throw std::bad_alloc();
    const int status = inflate(&stream, Z_FINISH);
    inflateEnd(&stream);
    if (status != Z_STREAM_END) throw std::logic_error("zlib can't unpack its own result");
    return text;
}

#endif

Gzip::~Gzip() = default;

std::string gzip(std::string_view text) {
    Gzip packer;
    packer.add(text);
    return std::move(packer).finish();
}

}  // namespace druidwatch::exporters
