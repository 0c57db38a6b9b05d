#include "cluster/changes/settings.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <random>

#include <boost/container_hash/hash.hpp>
#include <boost/json/serialize.hpp>
#include <fmt/format.h>
#include <openssl/hmac.h>

#include "base/answer_text.hpp"
#include "base/iso_duration.hpp"
#include "base/masking.hpp"
#include "base/text.hpp"

namespace druidwatch::cluster {
namespace {

/// Druid also reads sizes such as 500MiB and 300g (HumanReadableBytes.java).
bool is_number_or_size(std::string_view value) {
    const auto digits = value.substr(0, value.find_last_not_of("kmgtpKMGTPiB") + 1);
    return value.size() - digits.size() <= 3 && to_finite(digits);
}

/// A password may be a number.
bool may_be_shown(std::string_view key, std::string_view value) {
    constexpr std::size_t longest = 24;
    if (value.size() > longest) return false;
    if (value == "true" || value == "false") return true;
    if (!is_number_or_size(value) && !parse_iso_period(value)) return false;
    const auto line = concatenate(key, "=", value);
    return masked(line) == line;
}

const Setting* find_setting(const SettingList& settings, std::string_view key) {
    const auto found = std::ranges::lower_bound(settings, key, {}, &Setting::key);
    return found != settings.end() && found->key == key ? &*found : nullptr;
}

/// `format` gets the key and the two values.
std::vector<std::string> compare_settings(
    const SettingList& one, const SettingList& other,
    fmt::format_string<const std::string&, std::string_view&, std::string_view&> format) {
    if (one == other) return {};
    std::vector<std::string> with_values;
    std::vector<std::string> only_keys;
    const auto add = [&](const std::string& key, const Setting* first, const Setting* second) {
        auto a = first ? std::string_view(first->shown) : "none";
        auto b = second ? std::string_view(second->shown) : "none";
        if (a.empty() || b.empty() || a == b) return only_keys.push_back(key);
        with_values.push_back(fmt::format(format, key, a, b));
    };
    for (const auto& setting : one) {
        const auto* same_key = find_setting(other, setting.key);
        if (!same_key || *same_key != setting) add(setting.key, &setting, same_key);
    }
    for (const auto& setting : other) {
        if (!find_setting(one, setting.key)) add(setting.key, nullptr, &setting);
    }
    std::ranges::move(only_keys, std::back_inserter(with_values));
    return with_values;
}

}  // namespace

std::size_t hash_value(const Setting& setting) {
    return boost::hash_value(std::tie(setting.key, setting.shown, setting.fingerprint));
}

SettingList ordered(std::vector<Setting> settings) {
    std::ranges::sort(settings, {}, &Setting::key);
    return settings;
}

std::uint32_t fingerprint_of(std::string_view text) {
    static const auto key = [] {
        std::random_device random;
        return std::array{random(), random(), random(), random()};
    }();
    std::array<unsigned char, 32> digest{};
    HMAC(EVP_sha256(), key.data(), sizeof key, reinterpret_cast<const unsigned char*>(text.data()),
         text.size(), digest.data(), nullptr);
    return std::bit_cast<std::array<std::uint32_t, 8>>(digest).front();
}

Setting setting_of(std::string key, std::string_view value) {
    key = excerpt(key);
    if (may_be_shown(key, value)) return {std::move(key), std::string(value)};
    return {std::move(key), {}, fingerprint_of(value)};
}

void add_settings(const boost::json::value& value, const std::string& path,
                  std::vector<Setting>& settings) {
    if (const auto* fields = value.if_object()) {
        for (const auto& field : *fields)
            add_settings(field.value(), concatenate(path, path.empty() ? "" : ".", field.key()),
                         settings);
    } else if (value.is_string()) {
        settings.push_back(setting_of(path, value.get_string()));
    } else if (value.is_double()) {
        settings.push_back(setting_of(path, fmt::to_string(value.get_double())));  // not 1E-1
    } else if (!value.is_null()) {
        settings.push_back(setting_of(path, boost::json::serialize(value)));
    }
}

std::vector<std::string> changes_between(const SettingList& before, const SettingList& after) {
    return compare_settings(before, after, "{} {} → {}");
}

std::vector<std::string> differences_from_peers(const SettingList& own, const SettingList& usual) {
    return compare_settings(own, usual, "{} {} (peers: {})");
}

std::string PeerGroups::group_of(std::string_view kind, const SettingList& properties) {
    std::string group(kind);
    for (const auto* key : {"druid.service", "druid.server.tier"}) {
        if (const auto* setting = find_setting(properties, key))
            group += fmt::format(" {}{}", setting->shown, setting->fingerprint);
    }
    return group;
}

void PeerGroups::add(const std::string& group, const SettingList& settings) {
    if (settings.empty()) return;
    auto& variants = groups_[group];
    auto same = std::ranges::find(variants, settings, &Variant::settings);
    if (same == variants.end()) same = variants.insert(same, {settings});
    ++same->processes;
}

const SettingList& PeerGroups::usual_beside(const std::string& group,
                                            const SettingList& own) const {
    static const SettingList unknown;
    if (own.empty()) return unknown;
    // In a tie, the process counts as usual.
    const auto weight = [&](const Variant& one) {
        return 2 * one.processes - (one.settings == own ? 1 : 0);
    };
    return std::ranges::max_element(groups_.at(group), {}, weight)->settings;
}

}  // namespace druidwatch::cluster
