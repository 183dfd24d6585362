#include "storage/backup_manifest.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/time/time.h"
#include <nlohmann/json.hpp>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/status_macros.h"
#include "core/ns/api/reply.h"
#include "os/posix.h"

namespace jfs::storage {
namespace {

using Json = nlohmann::json;

constexpr uint64_t kBackupVersion = 1;
// The text begins with this, then the version and a comma.
constexpr std::string_view kBackupHead = "{\n  \"format\": \"jindofs-backup\",\n  \"version\": ";
// The text ends with this, 8 digits and kBackupEnd. The checksum is that of all bytes before.
constexpr std::string_view kBackupChecksum = "  \"crc32c\": \"";
constexpr std::string_view kBackupEnd = "\"\n}\n";
constexpr size_t kChecksumDigits = 8;
// The fields of a file are at this depth. There is nothing below.
constexpr int kBackupDepth = 3;
// The end of the year 9999, so that a time always has the same length.
constexpr uint64_t kMaxTaken = 253'402'300'799'999;

bool IsHex(std::string_view text, size_t digits) {
  return text.size() == digits && std::all_of(text.begin(), text.end(), [](char c) {
           return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
         });
}

// Returns whether a text can be in JSON as it is. No name or address has other characters.
bool NeedsNoEscape(std::string_view text) {
  return std::all_of(text.begin(), text.end(),
                     [](char c) { return c > ' ' && c <= '~' && c != '"' && c != '\\'; });
}

std::string TimeText(WallMillis time) {
  return absl::FormatTime("%Y-%m-%dT%H:%M:%SZ",
                          absl::FromUnixSeconds(static_cast<int64_t>(time.value / 1000)),
                          absl::UTCTimeZone());
}

// Reads fields of a parsed object. After the first one that is missing or has another type, ok() is
// false.
class Fields {
 public:
  explicit Fields(const Json& object) : object_(object) {}

  uint64_t Number(const char* name) {
    const Json* value = Find(name);
    if (value != nullptr && value->is_number_unsigned()) return value->get<uint64_t>();
    ok_ = false;
    return 0;
  }
  std::string Text(const char* name) {
    const Json* value = Find(name);
    if (value != nullptr && value->is_string()) return value->get<std::string>();
    ok_ = false;
    return "";
  }
  const Json* List(const char* name) {
    const Json* value = Find(name);
    if (value != nullptr && value->is_array()) return value;
    ok_ = false;
    return nullptr;
  }
  bool ok() const { return ok_; }

 private:
  const Json* Find(const char* name) const {
    if (!object_.is_object()) return nullptr;
    const auto it = object_.find(name);
    return it == object_.end() ? nullptr : &*it;
  }

  const Json& object_;
  bool ok_ = true;
};

// Returns nothing if a field is missing or has another type.
std::optional<BackupManifest> ReadFields(const Json& json) {
  BackupManifest manifest;
  Fields fields(json);
  manifest.cluster = fields.Text("cluster");
  manifest.at = {raft::LogIndex(fields.Number("index")), raft::Term(fields.Number("term"))};
  const uint64_t lineage = fields.Number("lineage");
  const uint64_t sequence = fields.Number("sequence");
  if (lineage > UINT16_MAX) return std::nullopt;
  // Too long a sequence changes the lineage. The comparison with the text finds that.
  manifest.position = ns::Position::Of(static_cast<uint16_t>(lineage), sequence).packed;
  manifest.taken = WallMillis(fields.Number("takenMillis"));
  manifest.from = fields.Text("from");
  const Json* files = fields.List("files");
  if (!fields.ok()) return std::nullopt;
  manifest.files.reserve(files->size());
  for (const Json& each : *files) {
    Fields file(each);
    const std::string crc32c = file.Text("crc32c");
    uint32_t checksum = 0;
    if (!IsHex(crc32c, kChecksumDigits) || !absl::SimpleHexAtoi(crc32c, &checksum)) {
      return std::nullopt;
    }
    manifest.files.push_back(
        {.name = file.Text("name"), .bytes = file.Number("bytes"), .crc32c = checksum});
    if (!file.ok()) return std::nullopt;
  }
  return manifest;
}

absl::Status BadManifest(std::string_view why) {
  return absl::DataLossError(Concat(kBackupManifestName, " ", why,
                                    ": it is corrupt, or no manifest of a backup. Use another "
                                    "backup, or another copy of this one."));
}

// Checks what comes before the JSON is parsed: format, version and checksum.
absl::Status CheckFrame(std::string_view text) {
  if (text.size() > kMaxBackupManifestBytes) return BadManifest("is too long");
  if (!text.starts_with(kBackupHead)) return BadManifest("does not begin like one");
  // A later version may have another checksum, or none.
  const std::string_view rest = text.substr(kBackupHead.size());
  const std::string_view number = rest.substr(0, rest.find(','));
  uint64_t version = 0;
  if (!absl::SimpleAtoi(ToAbsl(number), &version)) return BadManifest("names no version");
  if (version > kBackupVersion) {
    return absl::FailedPreconditionError(
        Concat(kBackupManifestName, " has version ", version, "; this program knows version ",
               kBackupVersion, ". Use the program that wrote it, or a later one."));
  }
  const size_t tail = kBackupChecksum.size() + kChecksumDigits + kBackupEnd.size();
  if (text.size() < kBackupHead.size() + tail) return BadManifest("is cut off");
  const std::string_view content = text.substr(0, text.size() - tail);
  if (text.substr(content.size()) !=
      Concat(kBackupChecksum, absl::StrFormat("%08x", Crc32c(content)), kBackupEnd)) {
    return BadManifest("does not match its own checksum");
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status CheckBackupManifest(const BackupManifest& manifest) {
  const auto bad = [](std::string_view what) {
    return absl::InvalidArgumentError(Concat("a backup cannot have ", what));
  };
  if (!IsHex(manifest.cluster, 16)) return bad(Concat("the cluster id '", manifest.cluster, "'"));
  if (manifest.at.index.value == 0) return bad("a state without a log entry");
  if (manifest.taken.value > kMaxTaken) return bad("a time after the year 9999");
  if (!NeedsNoEscape(manifest.from)) return bad("such an address of a master");
  if (manifest.files.empty()) return bad("no files");
  std::set<std::string_view> names;
  uint64_t sum = 0;
  for (const node::SnapshotFile& file : manifest.files) {
    if (!os::IsPlainName(file.name) || !NeedsNoEscape(file.name))
      return bad("such a name of a file");
    if (!names.insert(file.name).second) return bad(Concat("the file ", file.name, " twice"));
    if (file.bytes > INT64_MAX - sum) return bad("files of such a size");
    sum += file.bytes;
  }
  return absl::OkStatus();
}

std::string EncodeBackupManifest(const BackupManifest& manifest) {
  const absl::Status checked = CheckBackupManifest(manifest);
  CHECK(checked.ok()) << checked.ToString();
  const ns::Position position{manifest.position};
  std::string text = Concat(kBackupHead, kBackupVersion, ",\n");
  absl::StrAppendFormat(&text,
                        "  \"cluster\": \"%s\",\n"
                        "  \"index\": %u,\n"
                        "  \"term\": %u,\n"
                        "  \"lineage\": %u,\n"
                        "  \"sequence\": %u,\n"
                        "  \"taken\": \"%s\",\n"
                        "  \"takenMillis\": %u,\n"
                        "  \"from\": \"%s\",\n"
                        "  \"files\": [\n",
                        manifest.cluster, manifest.at.index.value, manifest.at.term.value,
                        position.lineage(), position.sequence(), TimeText(manifest.taken),
                        manifest.taken.value, manifest.from);
  for (const node::SnapshotFile& file : manifest.files) {
    absl::StrAppendFormat(&text, "    {\"name\": \"%s\", \"bytes\": %u, \"crc32c\": \"%08x\"}%s\n",
                          file.name, file.bytes, file.crc32c,
                          &file == &manifest.files.back() ? "" : ",");
  }
  text += "  ],\n";
  const uint32_t checksum = Crc32c(text);
  return Concat(text, kBackupChecksum, absl::StrFormat("%08x", checksum), kBackupEnd);
}

absl::StatusOr<BackupManifest> DecodeBackupManifest(std::string_view text) {
  JFS_RETURN_IF_ERROR(CheckFrame(text));
  // Whoever makes a manifest on purpose can give it the right checksum. So do not keep what is
  // nested deeper than any manifest: it could take much memory.
  const auto keep = [](int depth, Json::parse_event_t, Json&) { return depth <= kBackupDepth; };
  const Json json = Json::parse(text, keep, /*allow_exceptions=*/false);
  std::optional<BackupManifest> manifest = ReadFields(json);
  if (!manifest.has_value()) return BadManifest("lacks a field");
  if (absl::Status status = CheckBackupManifest(*manifest); !status.ok()) {
    return BadManifest(Concat("is wrong (", MessageOf(status), ")"));
  }
  // So there is only one text for each manifest, and no field that this program does not know.
  if (text != EncodeBackupManifest(*manifest)) return BadManifest("has other content");
  return *std::move(manifest);
}

}  // namespace jfs::storage
