#include "server/master/config/mirror_config.h"

#include <algorithm>

#include "absl/time/clock.h"
#include "absl/time/time.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/mirror/position.h"
#include "os/time_zone.h"
#include "server/daemon/config_reader.h"

namespace jfs::master {
namespace {

constexpr char kInstance[] = "namespace.ots.instance";
constexpr char kEndpoint[] = "namespace.ots.endpoint";
constexpr char kAccessKey[] = "namespace.ots.accessKey";
constexpr char kAccessSecret[] = "namespace.ots.accessSecret";
constexpr char kMirrorUri[] = "namespace.mirror.uri";
constexpr char kMirrorWait[] = "namespace.mirror.wait";
constexpr char kRecoverAt[] = "namespace.mirror.recover-at";
constexpr char kClone[] = "namespace.mirror.clone";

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
               " to false; once nameraft master status shows state=FINISH, set ", recovery,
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

// The two kinds of mirror have their own keys for these.
absl::Status ReadLimits(const daemon::ConfigReader& reader, MirrorConfig* out) {
  const bool bucket = out->bucket.has_value();
  const std::string prefix = bucket ? kMirrorPrefix : "namespace.ots.";
  JFS_RETURN_IF_ERROR(reader.Time(prefix + "seal-after-ms", &out->seal_after));
  JFS_RETURN_IF_ERROR(
      reader.Time(prefix + (bucket ? "retention-minutes" : "history-minutes"), &out->history));
  JFS_RETURN_IF_ERROR(reader.Number(prefix + "outbox-bytes", &out->outbox_bytes));
  return reader.Number(prefix + (bucket ? "checkpoint" : "backfill") + "-rows-per-second",
                       &out->backfill_rows_per_second);
}

absl::Status ReadBucket(const daemon::ConfigReader& reader, std::string_view backend,
                        MirrorConfig* out) {
  if (backend == "ots") {
    return reader.Error(kMirrorUri,
                        "contradicts namespace.backend.type=ots, whose log and mirror are in "
                        "Tablestore: remove it");
  }
  for (const std::string_view any : {"raft", "rocksdb"}) {
    for (const std::string& key : {UploadKey(any), WaitKey(any)}) {
      bool on = false;
      JFS_RETURN_IF_ERROR(reader.Bool(key, &on));
      if (!on) continue;
      return reader.Error(key, Concat("is for a mirror in Tablestore, but ", kMirrorUri,
                                      " is set: remove one of them"));
    }
  }
  JFS_ASSIGN_OR_RETURN(out->bucket, daemon::ReadStoreSettings(reader, kMirrorPrefix));
  JFS_RETURN_IF_ERROR(reader.Bool(RecoveryKey(backend), &out->recovery));
  JFS_RETURN_IF_ERROR(reader.Bool(kClone, &out->clone));
  JFS_RETURN_IF_ERROR(reader.Bool(kMirrorWait, &out->wait));
  out->recovery = out->recovery || out->clone;
  out->upload = !out->recovery;
  out->wait = out->wait && out->upload;
  if (const std::string at = reader.Text(kRecoverAt); !at.empty()) {
    if (!out->recovery) {
      return reader.Error(kRecoverAt, Concat("needs ", kClone, "=true or ", RecoveryKey(backend),
                                             "=true. After a recovery, remove it"));
    }
    const absl::StatusOr<mirror::RecoveryTarget> target = ParseRecoveryTarget(at);
    if (!target.ok()) return reader.Error(kRecoverAt, MessageOf(target.status()));
    out->target = *target;
  }
  return ReadLimits(reader, out);
}

// Ignoring these would turn a clone into a recovery, or lose what was promised.
absl::Status RejectBucketKeys(const daemon::ConfigReader& reader) {
  for (const char* const key : {kMirrorWait, kRecoverAt, kClone}) {
    const std::string text = reader.Text(key);
    if (!text.empty() && text != "false") return reader.Error(key, Concat("needs ", kMirrorUri));
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<mirror::RecoveryTarget> ParseRecoveryTarget(const std::string& text) {
  // 01:30 is a time without a date.
  if (const auto position = mirror::ParsePosition(text); position && !text.starts_with('0'))
    return mirror::RecoveryTarget{.position = position};
  for (const char* const format : {absl::RFC3339_full, "%Y-%m-%d %H:%M:%E*S", "%Y-%m-%d %H:%M"}) {
    absl::Time time;
    if (!absl::ParseTime(format, text, os::LocalZone(), &time, nullptr) ||
        time < absl::UnixEpoch() || time == absl::InfiniteFuture())
      continue;
    // With the wrong time zone, it would load the state after the accident.
    if (time > absl::Now() + absl::Minutes(1)) {
      return absl::InvalidArgumentError(
          Concat("'", text, "' is in the future. Check the time zone"));
    }
    return mirror::RecoveryTarget{.time =
                                      WallMillis(static_cast<uint64_t>(absl::ToUnixMillis(time)))};
  }
  return absl::InvalidArgumentError(
      Concat("'", text,
             "' is neither a position such as 1:96412, nor a time such as 2026-03-01T14:30:00Z, "
             "nor a local time such as '2026-03-01 14:30'"));
}

node::MirrorConfig MakeNodeMirrorConfig(const MirrorConfig& from) {
  node::MirrorConfig out{.bucket = from.bucket.has_value(),
                         .upload = from.upload,
                         .recovery = from.recovery,
                         .wait = from.wait,
                         .instance = from.instance,
                         .endpoint = from.endpoint,
                         .outbox_bytes = from.outbox_bytes};
  out.upload_limits.backfill_rows_per_second = from.backfill_rows_per_second;
  out.load_limits.quiet_time = from.seal_after;
  // Ten looks in the quiet time; four in it are the least that shows that it was quiet.
  out.load_limits.look_interval = from.seal_after / 10;
  out.load_limits.refuses_secured = from.refuses_secured;
  if (!out.bucket) {
    out.upload_limits.keep_runs = from.history;
    return out;
  }
  // Masters may reach one bucket through different gateways, and mount one share at different
  // paths.
  const std::string& gateway = from.bucket->endpoint;
  out.instance = from.bucket->is_bucket() ? from.bucket->uri : "";
  if (from.bucket->is_bucket()) out.site = gateway.substr(0, gateway.find_last_not_of('/') + 1);
  out.load_limits.target = from.target;
  out.load_limits.clone = from.clone;
  out.upload_limits.bucket.shares_clock = !from.bucket->is_bucket();
  out.secured = from.secured;
  out.reserves_space = true;
  out.upload_limits.bucket.retention = from.history;
  // Each run costs a request.
  out.upload_limits.append_interval = 500 * kMillisecond;
  out.upload_limits.run_bytes = 4 << 20;
  return out;
}

absl::StatusOr<MirrorConfig> ReadMirrorConfig(const daemon::ConfigReader& reader,
                                              std::string_view backend) {
  MirrorConfig out;
  for (const std::string_view other : {"raft", "rocksdb", "ots"}) {
    if (other == backend) continue;
    JFS_RETURN_IF_ERROR(RejectForeign(reader, backend, RecoveryKey(other), RecoveryKey(backend)));
  }
  if (!reader.Text(kMirrorUri).empty()) {
    JFS_RETURN_IF_ERROR(ReadBucket(reader, backend, &out));
    return out;
  }
  JFS_RETURN_IF_ERROR(RejectBucketKeys(reader));
  // The backend of this name keeps nothing else, so its mirror cannot be switched off.
  const bool whole = backend == "ots";
  if (whole) {
    out.upload = out.wait = true;
    JFS_RETURN_IF_ERROR(reader.Bool(RecoveryKey(backend), &out.recovery));
  } else {
    JFS_RETURN_IF_ERROR(ReadSwitches(reader, backend, &out));
  }
  JFS_RETURN_IF_ERROR(ReadLimits(reader, &out));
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
