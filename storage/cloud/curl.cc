#include "storage/cloud/curl.h"

#include "core/base/check.h"

namespace jfs::storage {

void InitializeCurl() {
  static const CURLcode result = curl_global_init(CURL_GLOBAL_DEFAULT);
  CHECK_EQ(static_cast<int>(result), static_cast<int>(CURLE_OK)) << "libcurl cannot start";
}

void ConfigureCurl(CURL* easy, const Route& route) {
  // Shorter than the time after which services and load balancers close an idle connection.
  constexpr long kIdleConnectionSeconds = 20;
  curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "http,https");
  curl_easy_setopt(easy, CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1});
  // Neither http_proxy nor no_proxy of the environment counts.
  curl_easy_setopt(easy, CURLOPT_PROXY, route.proxy.c_str());
  curl_easy_setopt(easy, CURLOPT_NOPROXY, "");
  curl_easy_setopt(easy, CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
  curl_easy_setopt(easy, CURLOPT_TCP_NODELAY, 1L);
  curl_easy_setopt(easy, CURLOPT_MAXAGE_CONN, kIdleConnectionSeconds);
  curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT_MS,
                   static_cast<long>(route.connect_timeout / kMillisecond));
  if (route.ca_file.empty()) return;
  curl_easy_setopt(easy, CURLOPT_CAINFO, route.ca_file.c_str());
  curl_easy_setopt(easy, CURLOPT_PROXY_CAINFO, route.ca_file.c_str());
}

std::string DescribeCurlError(CURLcode code, const char* detail) {
  const std::string text = detail[0] != '\0' ? detail : curl_easy_strerror(code);
  switch (code) {
    case CURLE_COULDNT_RESOLVE_HOST:
      return text + ". Check the endpoint and DNS";
    case CURLE_COULDNT_RESOLVE_PROXY:
      return text + ". Check the proxy setting and DNS";
    case CURLE_COULDNT_CONNECT:
      return text + ". Check the endpoint and the firewall, and whether a proxy is needed";
    case CURLE_SSL_CONNECT_ERROR:
      return text + ". Check whether the endpoint speaks TLS on this port";
    case CURLE_PEER_FAILED_VERIFICATION:
      return text +
             ". The certificate must name the host; for a private CA, set store.ca-file, or the "
             "ca-file key of this service";
    case CURLE_SSL_CACERT_BADFILE:
      return text + ". Check that the key ending in ca-file names a readable PEM file";
    default:
      return text;
  }
}

}  // namespace jfs::storage
