#include <cstdlib>
#include <filesystem>

#include "net/postgres/postgres_parameters.hpp"
#include "support/catch.hpp"

namespace test_postgres_parameters {

using namespace druidwatch;
using namespace druidwatch::net;

namespace {

std::map<std::string, std::string> parameters_of(std::map<std::string, std::string> given) {
    return connection_parameters({.endpoint = {"pg1", 5433},
                                  .parameters = std::move(given),
                                  .password = "secret",
                                  .application_name = "druidwatch"},
                                 boost::asio::ip::make_address("10.0.0.1"));
}

}  // namespace

TEST_CASE("a session uses the address that was looked up, and the name of the host") {
    const auto parameters = parameters_of({{"user", "druidwatch"}, {"dbname", "druid"}});
    CHECK(parameters.at("host") == "pg1");
    CHECK(parameters.at("hostaddr") == "10.0.0.1");
    CHECK(parameters.at("port") == "5433");
    CHECK(parameters.at("user") == "druidwatch");
    CHECK(parameters.at("password") == "secret");
}

TEST_CASE("given parameters are used, and no others come from the environment") {
    const auto parameters = parameters_of({{"sslmode", "verify-full"}, {"hostaddr", "6.6.6.6"}});
    CHECK(parameters.at("sslmode") == "verify-full");
    CHECK(parameters.at("hostaddr") == "10.0.0.1");
    CHECK(parameters.at("target_session_attrs") == "any");
    CHECK(parameters.at("gssencmode") == "disable");
    CHECK_FALSE(parameters.contains("options"));
}

TEST_CASE("sslrootcert=system works with every version of libpq") {
    const auto parameters = parameters_of({{"sslrootcert", "system"}});
    CHECK(parameters.at("sslmode") == "verify-full");
    CHECK(complaint_of_libpq(parameters).empty());
    CHECK(std::filesystem::is_regular_file(parameters.at("sslrootcert")));
}

TEST_CASE("the PG variables are removed from the environment") {
    setenv("PGOPTIONS", "-c default_transaction_read_only=on", 1);
    forget_postgres_environment();
    CHECK(getenv("PGOPTIONS") == nullptr);
}

}  // namespace test_postgres_parameters
