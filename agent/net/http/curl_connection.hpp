#pragma once

#include <array>

#include "net/http/curl_multi.hpp"
#include "net/http/http_connection.hpp"
#include "net/stream.hpp"

namespace druidwatch::net {

/// HTTP by libcurl, with TLS, proxies and signatures. libcurl gets a connected socket and loaded
/// certificates, so it waits neither for a name server nor for a disk.
class CurlConnection final : public HttpConnection {
  public:
    /// `stream` leads to the proxy, if there is one. `tls` is nullptr if neither that nor the
    /// server uses https. `on_handshake` is called at most once, and may be empty.
    CurlConnection(std::shared_ptr<CurlMulti> multi, Stream stream, TlsContext tls,
                   std::function<void(const Handshake&)> on_handshake);
    ~CurlConnection() override { close(); }

    void start(std::move_only_function<void()> on_idle_closed) override {
        on_idle_closed_ = std::move(on_idle_closed);
    }
    Task<Result<HttpResponse>> ask(const HttpRequest& request, const Endpoint& host,
                                   Monotonic deadline) override;
    bool is_usable() const override { return !socket_.expired(); }
    int descriptor() const override { return descriptor_; }
    void close() override;

  private:
    struct FreeList {
        void operator()(curl_slist* list) const { curl_slist_free_all(list); }
    };
    using List = std::unique_ptr<curl_slist, FreeList>;

    void set(CURLoption option, auto value) { curl_easy_setopt(easy_, option, value); }
    void set(CURLoption option, const std::vector<std::string>& lines, List& kept);
    long info(CURLINFO what) const;
    void set_callbacks();
    bool take(std::string_view bytes);
    void note_certificate();
    void set_route(const HttpRequest& request, const HttpCredentials& credentials,
                   const Endpoint& host);
    void set_url(const std::string& url, const HttpCredentials& credentials);
    void set_request(const HttpRequest& request, const HttpCredentials& credentials,
                     const Endpoint& host);
    HttpResponse response();
    std::optional<Failure> failure_of_proxy() const;
    Failure failure_of(CURLcode code, const TlsFiles& files, const std::string& host) const;

    std::shared_ptr<CurlMulti> multi_;
    TlsContext tls_;
    std::string name_of_server_;  ///< in its certificate
    std::function<void(const Handshake&)> on_handshake_;
    CURLSH* cache_ = curl_share_init();  ///< keeps this connection apart from all others
    CURL* easy_ = curl_easy_init();
    int descriptor_;
    std::weak_ptr<CurlMulti::Socket> socket_;
    bool has_given_socket_ = false;
    std::move_only_function<void()> on_idle_closed_;
    List resolve_;
    List connect_to_;
    List headers_;
    std::array<char, CURL_ERROR_SIZE> error_{};
    std::string body_;
    std::function<bool(std::string_view)> take_body_;
    std::size_t max_body_ = 0;
    std::size_t header_bytes_ = 0;
};

}  // namespace druidwatch::net
