#include "server/master/config/mirror_config.h"

#include <algorithm>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "server/daemon/config_reader.h"

namespace jfs::master {
namespace {

constexpr char kInstance[] = "namespace.ots.instance";
constexpr char kEndpoint[] = "namespace.ots.endpoint";
constexpr char kAccessKey[] = "namespace.ots.accessKey";
constexpr char kAccessSecret[] = "namespace.ots.accessSecret";
constexpr char kSealAfter[] = "namespace.ots.seal-after-ms";
constexpr char kOutboxBytes[] = "namespace.ots.outbox-bytes";
constexpr char kBackfillRows[] = "namespace.ots.backfill-rows-per-second";

std::string UploadKey(std::string_view backend) {
  return Concat("namespace.backend.", backend, ".async.ots.enabled");
}
std::string RecoveryKey(std::string_view backend) {
  return Concat("namespace.backend.", backend, ".recovery.mode");
}
std::string WaitKey(std::string_view backend) {
  return Concat("namespace.backend.", backend, ".ots.wait");
}

// Fails if `key` of another backend is true. Ignoring it would skip what the operator wants.
absl::Status RejectForeign(const daemon::ConfigReader& reader, std::string_view backend,
                           const std::string& key, const std::string& own) {
  bool on = false;
  JFS_RETURN_IF_ERROR(reader.Bool(key, &on));
  if (!on) return absl::OkStatus();
  return reader.Error(
      key, Concat("contradicts namespace.backend.type=", backend, ": set ", own, " instead"));
}

absl::Status ReadSwitches(const daemon::ConfigReader& reader, std::string_view backend,
                          MirrorConfig* out) {
  const std::string_view other = backend == "raft" ? "rocksdb" : "raft";
  const std::string upload = UploadKey(backend);
  const std::string recovery = RecoveryKey(backend);
  JFS_RETURN_IF_ERROR(RejectForeign(reader, backend, UploadKey(other), upload));
  JFS_RETURN_IF_ERROR(RejectForeign(reader, backend, WaitKey(other), WaitKey(backend)));
  JFS_RETURN_IF_ERROR(reader.Bool(upload, &out->upload));
  JFS_RETURN_IF_ERROR(reader.Bool(recovery, &out->recovery));
  if (out->upload && out->recovery) {
    return reader.Error(
        recovery,
        Concat("and ", upload, " are both true, but a cluster either recovers from its ",
               "mirror or keeps it. To recover, set ", upload,
               " to false; once jindo jfs -metaStatus shows state=FINISH, set ", recovery,
               " to false, and ", upload, " to true if the mirror is to be kept, and restart"));
  }
  bool wait = false;
  JFS_RETURN_IF_ERROR(reader.Bool(WaitKey(backend), &wait));
  if (wait && !out->upload && !out->recovery) {
    return reader.Error(WaitKey(backend),
                        Concat("is true, but there is no mirror to wait for: set ", upload,
                               " to true, or this to false"));
  }
  // A recovery changes nothing that the mirror does not have.
  out->wait = wait && out->upload;
  return absl::OkStatus();
}

// Checks that a value can be part of an HTTP header. The error does not repeat the value: it may be
// a secret.
absl::Status CheckHeaderText(const daemon::ConfigReader& reader, const char* key,
                             const std::string& text) {
  if (std::all_of(text.begin(), text.end(), [](char c) { return c > 0x20 && c < 0x7f; })) {
    return absl::OkStatus();
  }
  return reader.Error(key,
                      "has a blank or another character in it that it cannot have: copy it again "
                      "from the console of Tablestore");
}

absl::Status ReadEndpoint(const daemon::ConfigReader& reader, std::string* out) {
  while (out->ends_with('/')) out->pop_back();
  const std::string_view text = *out;
  const size_t scheme = text.starts_with("https://") ? 8 : text.starts_with("http://") ? 7 : 0;
  if (scheme == 0 || text.size() == scheme ||
      text.substr(scheme).find_first_of("/?#@ ") != std::string_view::npos) {
    // The endpoint may contain a user and a password.
    const bool shown = text.find('@') == std::string_view::npos;
    return reader.Error(kEndpoint,
                        Concat(shown ? Concat("'", reader.Text(kEndpoint), "' ") : std::string(),
                               "is not http:// or https:// and a host, as in "
                               "http://emr-jfs.cn-hangzhou.vpc.tablestore.aliyuncs.com"));
  }
  return absl::OkStatus();
}

// Reads the instance, its endpoint and the access key. `wanted_by` says what makes them necessary,
// and what to do if one is missing.
absl::Status ReadDestination(const daemon::ConfigReader& reader, std::string_view wanted_by,
                             MirrorConfig* out) {
  for (const char* const key : {kInstance, kEndpoint}) {
    if (reader.Text(key).empty()) return reader.Error(key, Concat("is needed with ", wanted_by));
  }
  JFS_RETURN_IF_ERROR(reader.CheckAccessKey(kAccessKey, kAccessSecret));
  const std::pair<const char*, std::string*> sent[] = {{kInstance, &out->instance},
                                                       {kEndpoint, &out->endpoint},
                                                       {kAccessKey, &out->access_key},
                                                       {kAccessSecret, &out->access_secret}};
  for (const auto& [key, value] : sent) *value = reader.Text(key);
  out->ca_file = reader.Text("namespace.ots.ca-file");
  JFS_RETURN_IF_ERROR(reader.Proxy("namespace.ots.proxy", &out->proxy));
  JFS_RETURN_IF_ERROR(ReadEndpoint(reader, &out->endpoint));
  for (const auto& [key, value] : sent) JFS_RETURN_IF_ERROR(CheckHeaderText(reader, key, *value));
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<MirrorConfig> ReadMirrorConfig(const daemon::ConfigReader& reader,
                                              std::string_view backend) {
  MirrorConfig out;
  for (const std::string_view other : {"raft", "rocksdb", "ots"}) {
    if (other == backend) continue;
    JFS_RETURN_IF_ERROR(RejectForeign(reader, backend, RecoveryKey(other), RecoveryKey(backend)));
  }
  // The backend of this name keeps nothing else, so its mirror cannot be switched off.
  const bool whole = backend == "ots";
  if (whole) {
    out.upload = out.wait = true;
    JFS_RETURN_IF_ERROR(reader.Bool(RecoveryKey(backend), &out.recovery));
  } else {
    JFS_RETURN_IF_ERROR(ReadSwitches(reader, backend, &out));
  }
  uint64_t seal_after = 0;
  JFS_RETURN_IF_ERROR(reader.Number(kSealAfter, 100, 3'600'000, &seal_after));
  out.seal_after = seal_after * kMillisecond;
  uint64_t minutes = 0;
  JFS_RETURN_IF_ERROR(reader.Number("namespace.ots.history-minutes", 0, 7 * 24 * 60, &minutes));
  out.history = minutes * 60 * kSecond;
  JFS_RETURN_IF_ERROR(reader.Number(kOutboxBytes, 1 << 20, uint64_t{1} << 50, &out.outbox_bytes));
  JFS_RETURN_IF_ERROR(reader.Number(kBackfillRows, 1, 10'000'000, &out.backfill_rows_per_second));

  const std::string wanted_by =
      whole ? "namespace.backend.type=ots: set it"
            : Concat(out.recovery ? RecoveryKey(backend) : UploadKey(backend),
                     "=true: set it, or set that to false");
  if (absl::Status read = ReadDestination(reader, wanted_by, &out); !read.ok()) {
    if (out.on()) return read;
    // Ignore errors in settings that are not used.
    out.instance.clear();
    out.endpoint.clear();
    out.access_key.clear();
    out.access_secret.clear();
  }
  return out;
}

}  // namespace jfs::master
