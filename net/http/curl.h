#ifndef NET_HTTP_CURL_H_
#define NET_HTTP_CURL_H_

#include <curl/curl.h>

#include <string>

#include "core/base/time.h"

// The set-up of libcurl that the clients of S3 and Tablestore share.
namespace jfs::net {

// Call this before a thread uses libcurl. Only the first call does something.
void InitializeCurl();

// Sets what holds for all requests to a store: HTTP/1.1 without a proxy or signals, and reuse of
// connections. An empty `ca_file` means the system's certificate authorities.
void ConfigureCurl(CURL* easy, Duration connect_timeout, const std::string& ca_file);

// Returns `headers`, each with a `name` and a `value`, for CURLOPT_HTTPHEADER. The caller frees the
// list with curl_slist_free_all.
template <typename Headers>
curl_slist* MakeCurlHeaders(const Headers& headers) {
  curl_slist* list = nullptr;
  for (const auto& header : headers) {
    list = curl_slist_append(list, (header.name + ": " + header.value).c_str());
  }
  // Without these, libcurl would wait for permission to send a large body, and call it a form.
  return curl_slist_append(curl_slist_append(list, "Expect:"), "Content-Type:");
}

}  // namespace jfs::net

#endif  // NET_HTTP_CURL_H_
