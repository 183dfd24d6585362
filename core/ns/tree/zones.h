#ifndef CORE_NS_TREE_ZONES_H_
#define CORE_NS_TREE_ZONES_H_

#include <optional>
#include <string>

#include "absl/status/statusor.h"

#include "core/kv/view.h"
#include "core/ns/api/encryption.h"
#include "core/ns/tree/resolve.h"
#include "core/ns/tree/state.h"

namespace jfs::ns {

// The rules of encryption zones that other calls share. Statuses are read errors or corrupt rows.

struct ZoneAt {
  const Directory* root = nullptr;  // null: there is no zone
  ZoneKey key = {};
};

// Return the nearest zone at or above a directory, which may be null, or above the end of a path.
// They read nothing for directories without extended attributes.
absl::StatusOr<ZoneAt> FindZone(const kv::View& view, const Directory* directory);
absl::StatusOr<ZoneAt> FindZone(const State& state, const kv::View& view, const Resolved& at);

absl::StatusOr<std::optional<Edek>> ReadEdek(const kv::View& view, const FileRecord& file);

// Fills in `in_zone` and `encryption` for a file below `zone`.
absl::Status DescribeEncryption(const kv::View& view, const ZoneAt& zone, const FileRecord& file,
                                bool raw, FileStatus* status);
// Does the same for a call that reaches the file's contents. Refuses if the client would take
// ciphertext for them, as after a raw copy of a part of a zone.
absl::StatusOr<std::optional<Reply>> OpenEncryption(const State& state, const kv::View& view,
                                                    const Resolved& at, FileStatus* status);

// Refuses with kKeyNeeded unless a new file in `zone` may get `key`.
absl::StatusOr<std::optional<Reply>> CheckNewEdek(Transaction* tx, const ZoneAt& zone,
                                                  const std::optional<NewEdek>& key,
                                                  const Path& path);
// Refuses a rename across the border of a zone. REQUIRES: neither is the root, and the source
// exists.
absl::StatusOr<std::optional<Reply>> CheckSameZone(Transaction* tx, const Resolved& source,
                                                   const Resolved& target);
// Refuses to give one of the two attributes a value that is invalid, or makes stored bytes
// unreadable. `old` is its present value, or empty.
std::optional<Reply> CheckKeyXAttr(const Resolved& at, const XAttr& xattr, std::string_view old);

// A zone is listed once it has a row for its re-encryption. The hash is 0 if it has none.
absl::StatusOr<Hashed<Reencryption>> ReadReencryption(const kv::View& view, InodeId zone);
void WriteReencryption(Transaction* tx, InodeId zone, const Hashed<Reencryption>& row);

}  // namespace jfs::ns

#endif  // CORE_NS_TREE_ZONES_H_
