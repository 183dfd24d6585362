#include "core/mirror/bucket/manifest.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/hash.h"
#include "core/base/status_macros.h"
#include "core/mirror/bucket/fields.h"
#include "core/mirror/bucket/layout.h"

namespace jfs::mirror {
namespace {

constexpr std::string_view kManifestMagic = "NRMANIF1";

void ManifestFields(auto& a, auto& manifest) {
  a.List(manifest.tables, [&a](auto& table) {
    IdFields(a, table.id);
    a.Text(table.through);
    a.Numbers(table.rows, table.row_bytes);
  });
}

}  // namespace

size_t Manifest::Find(std::string_view key) const {
  if (tables.empty()) return 0;
  const auto before = [&](const TableRef& table) { return table.through < key; };
  return static_cast<size_t>(std::partition_point(tables.begin(), tables.end() - 1, before) -
                             tables.begin());
}

std::string EncodeManifest(const Manifest& manifest) {
  std::string bytes(kManifestMagic);
  FieldWriter writer(&bytes);
  ManifestFields(writer, manifest);
  return bytes;
}

std::optional<Manifest> DecodeManifest(std::string_view bytes) {
  Decoder in(bytes);
  if (in.Raw(kManifestMagic.size()) != kManifestMagic) return std::nullopt;
  Manifest manifest;
  FieldReader reader(&in);
  ManifestFields(reader, manifest);
  const auto unordered =
      std::ranges::adjacent_find(manifest.tables, std::greater_equal(), &TableRef::through);
  if (!in.Done() || unordered != manifest.tables.end()) return std::nullopt;
  return manifest;
}

absl::Status CheckObject(const std::string& name, const CheckpointId& id,
                         const ObjectOutcome& outcome) {
  JFS_RETURN_IF_ERROR(StatusOfRead(name, outcome));
  if (Hash64(outcome.body) == id.hash) return absl::OkStatus();
  return absl::DataLossError(Concat(name, ": it is cut or changed"));
}

absl::StatusOr<Manifest> ManifestOf(const CheckpointId& id, const ObjectOutcome& outcome) {
  JFS_RETURN_IF_ERROR(CheckObject(ManifestName(id), id, outcome));
  std::optional<Manifest> manifest = DecodeManifest(outcome.body);
  if (!manifest.has_value())
    return absl::DataLossError(Concat(ManifestName(id), ": it is no manifest"));
  return *std::move(manifest);
}

}  // namespace jfs::mirror
