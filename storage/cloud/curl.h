#ifndef STORAGE_CLOUD_CURL_H_
#define STORAGE_CLOUD_CURL_H_

#include <curl/curl.h>

#include <string>

#include "storage/cloud/route.h"

// The set-up of libcurl that the clients of S3 and Tablestore share.
namespace jfs::storage {

// Call this before a thread uses libcurl. Only the first call does something.
void InitializeCurl();

// Sets what holds for all requests to a store: HTTP/1.1 without signals, and reuse of connections.
void ConfigureCurl(CURL* easy, const Route& route);

// Returns why a request has failed, and which setting may help. `detail` is CURLOPT_ERRORBUFFER.
std::string DescribeCurlError(CURLcode code, const char* detail);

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

}  // namespace jfs::storage

#endif  // STORAGE_CLOUD_CURL_H_
