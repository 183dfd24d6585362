#include "server/daemon/store_settings.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/digest/digest.h"
#include "spdlog/spdlog.h"
#include "storage/objects/file_store.h"

namespace jfs::daemon {
namespace {

constexpr std::string_view kFileScheme = "file://";

// Whether `text` can be part of an HTTP header.
bool FitsIntoHeader(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](char c) { return c > 0x20 && c < 0x7f; });
}

absl::Status CheckDirectory(const ConfigReader& reader, const std::string& prefix,
                            const StoreSettings& store) {
  const std::string_view path = std::string_view(store.uri).substr(kFileScheme.size());
  if (!path.starts_with('/') || path.find_first_not_of('/') == std::string_view::npos) {
    return reader.Error(prefix + "uri",
                        Concat("'", store.uri,
                               "' does not name a directory from the root on, as in "
                               "file:///mnt/share/blocks"));
  }
  for (const char* const field :
       {"endpoint", "region", "addressing", "access.key", "access.secret", "profile", "ca-file",
        "proxy", "encryption", "encryption.key", "storage-class", "requester-pays"}) {
    const std::string key = prefix + field;
    if (!reader.Text(key).empty()) {
      return reader.Error(
          key, "is only for s3:// and oss://, but this store is a directory: remove this line");
    }
  }
  return absl::OkStatus();
}

absl::Status CheckBucket(const ConfigReader& reader, const std::string& prefix,
                         const StoreSettings& store) {
  const std::string uri_key = prefix + "uri";
  const std::string endpoint_key = prefix + "endpoint";
  const std::string id_key = prefix + "access.key";
  const std::string secret_key = prefix + "access.secret";
  // Some programs take oss://ID:SECRET@BUCKET, and a secret may contain a '/'.
  for (const auto& [key, value] : {std::pair(uri_key, store.uri), {endpoint_key, store.endpoint}}) {
    if (value.find('@') != std::string::npos) {
      return reader.Error(key, Concat("cannot have an '@' in it: put the access key into ", id_key,
                                      " and ", secret_key));
    }
  }
  JFS_RETURN_IF_ERROR(reader.CheckAccessKey(id_key, secret_key));
  if (!store.profile.empty() && !store.access_key.empty()) {
    return reader.Error(prefix + "profile",
                        Concat("has no effect beside ", id_key, ": remove one of them"));
  }
  const std::string bucket = store.uri.substr(0, store.uri.find('/', store.uri.find("://") + 3));
  for (const auto& [key, value] : {std::pair(uri_key, bucket),
                                   {endpoint_key, store.endpoint},
                                   {prefix + "region", store.region},
                                   {id_key, store.access_key}}) {
    if (!FitsIntoHeader(value)) {
      return reader.Error(
          key, "has a blank or another character in it that it cannot have: copy it again");
    }
  }
  const auto find = [&](const std::string& endpoint) {
    return s3::FindPlace({.uri = store.uri, .endpoint = endpoint, .region = store.region}).status();
  };
  const absl::Status found = find(store.endpoint);
  if (found.ok()) return found;
  const bool wrong_endpoint = !store.endpoint.empty() && find("https://localhost").ok();
  return reader.Error(wrong_endpoint ? endpoint_key : uri_key, MessageOf(found));
}

absl::Status ReadEncryption(const ConfigReader& reader, const std::string& prefix,
                            StoreSettings* store) {
  using enum s3::BucketPolicy::Encryption;
  s3::BucketPolicy& policy = store->policy;
  const std::string kind_key = prefix + "encryption", key = prefix + "encryption.key";
  if (std::string word = reader.Text(kind_key); !word.empty()) {
    // AES256 is what S3A calls SSE-S3.
    JFS_RETURN_IF_ERROR(reader.Choice(kind_key, {"SSE-S3", "SSE-KMS", "SSE-C", "AES256"}, &word));
    policy.encryption = word == "SSE-KMS" ? kKms : word == "SSE-C" ? kCustomer : kS3;
  }
  policy.key = reader.Text(key);
  if (!FitsIntoHeader(policy.key))
    return reader.Error(key, "has a blank or another character in it that it cannot have");
  if (policy.encryption != kCustomer) {
    return policy.key.empty() || policy.encryption == kKms
               ? absl::OkStatus()
               : reader.Error(key, "is only for SSE-KMS and SSE-C");
  }
  std::string secret;
  if (!absl::Base64Unescape(policy.key, &secret) || secret.size() != 32)
    return reader.Error(key, "needs 32 bytes in Base64, as from: openssl rand -base64 32");
  if (s3::FindPlace(store->address())->scheme != "https")
    return reader.Error(kind_key,
                        "SSE-C sends the key with each request, and needs an https:// endpoint");
  JFS_ASSIGN_OR_RETURN(const std::string md5, Md5(secret));
  policy.key = absl::Base64Escape(secret);
  policy.key_md5 = absl::Base64Escape(md5);
  return absl::OkStatus();
}

absl::Status ReadPolicy(const ConfigReader& reader, const std::string& prefix,
                        StoreSettings* store) {
  const std::string class_key = prefix + "storage-class", payer_key = prefix + "requester-pays";
  const std::string& name = store->policy.storage_class = reader.Text(class_key);
  if (!FitsIntoHeader(name) || name == "GLACIER" || absl::EndsWithIgnoreCase(name, "archive"))
    return reader.Error(class_key, "is no class whose objects can be read at once");
  if (!reader.Text(payer_key).empty())
    JFS_RETURN_IF_ERROR(reader.Bool(payer_key, &store->policy.requester_pays));
  return ReadEncryption(reader, prefix, store);
}

absl::Status ReadRoute(const ConfigReader& reader, const std::string& prefix,
                       StoreSettings* store) {
  const std::string key = prefix + "addressing";
  if (!reader.Text(key).empty()) {
    std::string word;
    JFS_RETURN_IF_ERROR(reader.Choice(key, {"auto", "path", "host"}, &word));
    if (word != "auto")
      store->addressing = word == "path" ? s3::Addressing::kPath : s3::Addressing::kHost;
  }
  return reader.Proxy(prefix + "proxy", &store->proxy);
}

}  // namespace

std::string StoreSettings::directory() const {
  return uri.starts_with(kFileScheme) ? uri.substr(kFileScheme.size()) : "";
}

absl::StatusOr<StoreSettings> ReadStoreSettings(const ConfigReader& reader,
                                                const std::string& prefix) {
  StoreSettings store{.uri = reader.Text(prefix + "uri"),
                      .endpoint = reader.Text(prefix + "endpoint"),
                      .region = reader.Text(prefix + "region"),
                      .access_key = reader.Text(prefix + "access.key"),
                      .access_secret = reader.Text(prefix + "access.secret"),
                      .profile = reader.Text(prefix + "profile"),
                      .ca_file = reader.Text(prefix + "ca-file")};
  if (store.uri.starts_with(kFileScheme)) {
    JFS_RETURN_IF_ERROR(CheckDirectory(reader, prefix, store));
  } else if (store.uri.starts_with("s3://") || store.uri.starts_with("oss://")) {
    JFS_RETURN_IF_ERROR(CheckBucket(reader, prefix, store));
    JFS_RETURN_IF_ERROR(ReadRoute(reader, prefix, &store));
    JFS_RETURN_IF_ERROR(ReadPolicy(reader, prefix, &store));
  } else {
    // The text may contain a user and a password.
    return reader.Error(prefix + "uri",
                        Concat(store.uri.empty() ? "is needed" : "is not a bucket or a directory",
                               ": give s3://BUCKET/DIRECTORY, oss://BUCKET.ENDPOINT/DIRECTORY or "
                               "file:///DIRECTORY"));
  }
  return store;
}

storage::S3Options BucketOptions(const StoreSettings& store) {
  const auto log = [uri = store.uri](bool problem, const std::string& text) {
    spdlog::log(problem ? spdlog::level::warn : spdlog::level::info, Concat(uri, ": ", text));
  };
  return {.address = store.address(),
          .credentials = {.fixed = {store.access_key, store.access_secret},
                          .profile = store.profile,
                          .log = log},
          .route = {.ca_file = store.ca_file, .proxy = store.proxy}};
}

absl::StatusOr<std::shared_ptr<blocks::ObjectStore>> OpenStore(const StoreSettings& store) {
  if (store.is_bucket()) return storage::OpenBucket(BucketOptions(store));
  return storage::FileStore::Create(store.directory());
}

}  // namespace jfs::daemon
