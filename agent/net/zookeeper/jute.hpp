#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>

/// Jute is ZooKeeper's binary encoding. Integers are big-endian. A text is its length in 4 bytes,
/// and then its bytes:
///
///     00 00 00 06  "/druid"
namespace druidwatch::net::jute {

template <class Integer>
void put(std::string& into, Integer number) {
    const auto bits = static_cast<std::make_unsigned_t<Integer>>(number);
    for (auto shift = 8 * sizeof(Integer); shift > 0; shift -= 8) {
        into += static_cast<char>((bits >> (shift - 8)) & 0xff);
    }
}

inline void put_buffer(std::string& into, std::string_view bytes) {
    put(into, static_cast<std::int32_t>(bytes.size()));
    into.append(bytes);
}

/// Reads an integer at the position `at`. The caller must make sure that there are enough bytes.
template <class Integer>
Integer get(std::string_view from, std::size_t at) {
    std::make_unsigned_t<Integer> bits = 0;
    for (std::size_t i = 0; i < sizeof(Integer); ++i) {
        bits = static_cast<decltype(bits)>((bits << 8) | static_cast<unsigned char>(from[at + i]));
    }
    return static_cast<Integer>(bits);
}

/// Reads the values of a record one after the other. If a value is cut off, this value and all
/// after it are empty, and `failed()` is true.
class Reader {
  public:
    explicit Reader(std::string_view record) : rest_(record) {}

    template <class Integer>
    Integer number() {
        const auto bytes = take(sizeof(Integer));
        return bytes.empty() ? Integer{} : get<Integer>(bytes, 0);
    }

    /// Reads a text. ZooKeeper writes null as the length -1, which gives an empty text here.
    std::string_view buffer() {
        const auto length = number<std::int32_t>();
        if (length < -1) fail();
        return length <= 0 ? std::string_view{} : take(static_cast<std::size_t>(length));
    }

    std::string_view take(std::size_t size) {
        if (size > rest_.size()) fail();
        const auto taken = rest_.substr(0, failed_ ? 0 : size);
        rest_.remove_prefix(taken.size());
        return taken;
    }

    bool failed() const { return failed_; }

    /// Whether every value was there and no bytes are left over.
    bool complete() const { return !failed_ && rest_.empty(); }

  private:
    void fail() {
        failed_ = true;
        rest_ = {};
    }

    std::string_view rest_;
    bool failed_ = false;
};

}  // namespace druidwatch::net::jute
