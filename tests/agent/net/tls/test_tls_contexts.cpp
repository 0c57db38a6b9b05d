#include <filesystem>

#include "agent/net/on_loop.hpp"
#include "net/tls/tls_contexts.hpp"
#include "support/catch.hpp"
#include "support/temporary_folder.hpp"

namespace test_tls_contexts {

using namespace druidwatch::net;
namespace fs = std::filesystem;

namespace {

std::string fixture(const std::string& name) { return DRUIDWATCH_FIXTURES "/tls/" + name; }

/// Asks each time when the last look at the files is old.
class Contexts {
  public:
    druidwatch::Result<TlsContext> of(const TlsFiles& files) {
        using namespace std::chrono_literals;
        ahead_ += TlsContexts::fresh_for;
        druidwatch::Result<TlsContext> found;
        run(loop_, [&]() -> Task<void> {
            co_await loop_.tls_contexts().of(files, loop_.in(5s));
            co_await loop_.wheel().sleep_until(
                loop_.in(300ms));  // a slow reading counts from the next call on
            found = co_await loop_.tls_contexts().of(files, loop_.in(5s));
        });
        return found;
    }

  private:
    druidwatch::milliseconds ahead_{};
    Loop loop_{[this] { return druidwatch::system_now() + ahead_; }};
};

/// A copy of a CA file that a test can replace.
class Authority {
  public:
    Authority() { fs::copy_file(fixture("ca.pem"), path_); }

    TlsFiles files() const { return {.ca_file = path_}; }

    // A renewal does the same: it renames a new file.
    void replace(const std::string& by) {
        fs::copy_file(by, folder_ / "new");
        fs::rename(folder_ / "new", path_);
    }

    void remove() { fs::remove(path_); }

  private:
    druidwatch::test::TemporaryFolder folder_;
    std::string path_ = folder_ / "authority.pem";
};

}  // namespace

TEST_CASE("a context is kept until one of its files changes") {
    Contexts contexts;
    Authority authority;
    const auto first = contexts.of(authority.files());
    REQUIRE(first);
    CHECK(contexts.of(authority.files()) == first);
    authority.replace(fixture("client.pem"));
    CHECK(contexts.of(authority.files()) != first);
}

TEST_CASE("the error names a missing file, and the file is read when it is back") {
    Contexts contexts;
    Authority authority;
    REQUIRE(contexts.of(authority.files()));
    authority.remove();
    const auto gone = contexts.of(authority.files());
    REQUIRE_FALSE(gone);
    CHECK_THAT(gone.error().answer, Catch::StartsWith(authority.files().ca_file));
    authority.replace(fixture("ca.pem"));
    CHECK(contexts.of(authority.files()));
}

TEST_CASE("different files have different contexts") {
    Contexts contexts;
    const auto trusting = contexts.of({.ca_file = fixture("ca.pem")});
    const auto known =
        contexts.of({fixture("ca.pem"), fixture("client.pem"), fixture("client.key")});
    REQUIRE(trusting);
    REQUIRE(known);
    CHECK(*trusting != *known);
}

}  // namespace test_tls_contexts
