#pragma once

#include "config/yaml/codec.hpp"
#include "exporters/web/access/web_config.hpp"

namespace druidwatch::exporters {

/// Makes a codec that treats an empty value as missing. Templates write `client_ca_file: ''`, or
/// sections in which every line is a comment.
template <class M>
config::Codec<M> may_be_empty(config::Codec<M> codec) {
    codec.read = [read = codec.read](const config::Value& value,
                                     config::Problems& problems) -> std::optional<M> {
        const bool is_text = value.kind == config::Value::Kind::scalar;
        if (value.kind == config::Value::Kind::null || (is_text && value.text.empty())) return {};
        return read(value, problems);
    };
    return codec;
}

/// Reads `tls_server_config` of a web configuration file. If it has neither a certificate nor
/// settings for clients' certificates, the server speaks plain HTTP.
config::Codec<TlsServer> tls_server_section();

}  // namespace druidwatch::exporters
