#include "core/mirror/bucket/layout.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/concat.h"

namespace jfs::mirror {
namespace {

constexpr size_t kDigits = 16;
// A folder has 16^3 slots.
constexpr size_t kFolderDigits = kDigits - 3;

std::string HexDigits(uint64_t number) { return absl::StrCat(absl::Hex(number, absl::kZeroPad16)); }

// Returns 0 for other bytes. The callers compare the whole name afterwards.
uint64_t HexAt(std::string_view text, size_t at) {
  const std::string_view digits = text.substr(std::min(at, text.size()), kDigits);
  uint64_t number = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), number, 16);
  return number;
}

std::string CheckpointName(const CheckpointId& id, std::string_view kind) {
  return Concat(kCheckpointFolder, HexDigits(id.writer), "_", HexDigits(id.number), "_",
                HexDigits(id.hash), "_", kind);
}

}  // namespace

std::string SlotName(uint64_t revision) {
  return Concat(kSlotFolder, HexDigits(~revision).insert(kFolderDigits, "/"));
}

std::optional<uint64_t> ParseSlotName(std::string_view name) {
  if (name.size() != kSlotFolder.size() + kDigits + 1) return std::nullopt;
  const uint64_t revision =
      ~HexAt(std::string(name).erase(kSlotFolder.size() + kFolderDigits, 1), kSlotFolder.size());
  return revision != 0 && SlotName(revision) == name ? std::optional(revision) : std::nullopt;
}

std::string TableName(const CheckpointId& id) { return CheckpointName(id, "table"); }

std::string ManifestName(const CheckpointId& id) { return CheckpointName(id, "manifest"); }

std::optional<CheckpointId> ParseCheckpointName(std::string_view name) {
  const auto field = [&](size_t i) {
    return HexAt(name, kCheckpointFolder.size() + i * (kDigits + 1));
  };
  const CheckpointId id{field(0), field(1), field(2)};
  return TableName(id) == name || ManifestName(id) == name ? std::optional(id) : std::nullopt;
}

ObjectRequest CreateObject(std::string name, std::string body) {
  return {ObjectRequest::Kind::kCreate, std::move(name), SharedBytes(std::move(body))};
}

ObjectRequest ReadObject(std::string name) { return {ObjectRequest::Kind::kRead, std::move(name)}; }

ObjectRequest ListObjects(std::string_view prefix, std::string after, uint64_t limit) {
  return {.kind = ObjectRequest::Kind::kList,
          .name = std::string(prefix),
          .limit = limit,
          .after = std::move(after)};
}

ObjectRequest DeleteObjects(std::vector<std::string> names) {
  return {.kind = ObjectRequest::Kind::kDelete, .names = std::move(names)};
}

absl::Status StatusOfRead(const std::string& name, const ObjectOutcome& outcome) {
  if (outcome.done()) return absl::OkStatus();
  if (outcome.kind == ObjectOutcome::Kind::kMissing)
    return absl::NotFoundError(Concat(name, " is missing"));
  return absl::UnavailableError(outcome.problem);
}

}  // namespace jfs::mirror
