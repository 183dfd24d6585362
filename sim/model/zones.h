#ifndef SIM_MODEL_ZONES_H_
#define SIM_MODEL_ZONES_H_

#include <optional>
#include <string>

#include "core/ns/api/reply.h"
#include "sim/model/permission.h"
#include "sim/model/refusal.h"
#include "sim/model/tree.h"

namespace jfs::sim::model {

// Encryption zones (docs/reference/hdfs-semantics.md). The model shares only the encodings of the
// two attributes with the namespace; Hadoop's client checks those.

std::optional<ns::ZoneKey> ZoneKeyOf(const Node& node);
std::optional<ns::Edek> EdekOf(const Node& node);

// Returns the nearest zone on the way, without the last `skipped` names.
std::optional<ns::Zone> ZoneOf(const Walk& walk, size_t skipped = 0);
// Returns what a client gets to decrypt `node`, which ends the walk or is a child there.
std::string EncryptionOf(const Walk& walk, const Node& node);

ns::ZoneList AllZones(const Tree& root, const ns::ListZones& query);

// These throw.
void CheckDecryptable(const Walk& walk);
void CheckConcatenable(const Walk& walk);
void CheckZoneBorder(const Walk& source, const Walk& target);
void CheckKeyChange(const Node& before, const Node& after, const ns::XAttrName& name);

Refusal KeyNeeded(const std::string& key, const std::string& path);

}  // namespace jfs::sim::model

#endif  // SIM_MODEL_ZONES_H_
