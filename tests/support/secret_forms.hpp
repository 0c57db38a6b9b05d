#pragma once

#include <array>
#include <string>
#include <string_view>

namespace druidwatch::test {

/// The forms that docs/security.md promises to mask.
inline constexpr auto secret_forms = std::to_array<std::string_view>({
    "postgresql://druid:VALUE@db:5432/druid",
    "jdbc:postgresql://db/druid?user=druid&password=VALUE&ssl=true",
    "jdbc:sqlserver://db;Password=VALUE;encrypt=true",
    "https://bucket.example/a?X-Amz-Signature=VALUE",
    "https://account.example/a?sv=1&sig=VALUE",
    "url=db%3Fpassword%3DVALUE",
    "druid.s3.secretKey=VALUE",
    "basic.auth.user.info=VALUE",
    "accessToken: VALUE",
    "password[VALUE]",
    R"({"ssl.keystore.password" : "VALUE"})",
    R"({\"apiKey\":\"VALUE\"})",
    "{&quot;token&quot;:&quot;VALUE&quot;}",
    R"(PlainLoginModule required username="druid" password="VALUE";)",
    R"(user_admin="VALUE")",
    "ALTER ROLE druid PASSWORD 'VALUE'",
    "Authorization: Basic VALUE",
    "Bearer VALUE",
    "-----BEGIN RSA PRIVATE KEY----- VALUE -----END RSA PRIVATE KEY-----",
});

inline std::string in_form(std::string_view form, std::string_view secret) {
    constexpr std::string_view place = "VALUE";
    return std::string(form).replace(form.find(place), place.size(), secret);
}

}  // namespace druidwatch::test
