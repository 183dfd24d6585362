#ifndef SIM_MODEL_ACL_H_
#define SIM_MODEL_ACL_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/ns/api/request.h"
#include "sim/model/tree.h"

// Access control lists (docs/reference/hdfs-semantics.md, "Access control lists"; recorded answers
// of HDFS). Here a list is complete, as users think of it: owner, group, others, and a mask if an
// entry has a name. A node keeps the part that its mode cannot express.
namespace jfs::sim::model {

using Acl = std::vector<ns::AclEntry>;

// Returns the whole list of `node`, in order.
Acl WholeAcl(const Node& node);

// Return what the calls make of a whole list. If the result is not a valid list, they throw
// AclException, without a path.
Acl Merged(const Acl& acl, Acl changes);
Acl Without(const Acl& acl, Acl unwanted);
Acl WithoutDefaults(const Acl& acl);
// Replaces each scope that occurs in `replacement`.
Acl Replaced(const Acl& acl, Acl replacement);

// Makes `acl` the list of `node`, and changes its mode accordingly. `path` is where the node is.
// Throws AclException if the node is a file and the list has default entries.
void KeepAcl(const Acl& acl, const std::string& path, Node* node);
// Removes the list. The group's bits of the mode become those of the group's entry.
void DropAcl(Node* node);

// Gives a new child what `parent` hands down. `unmasked` is the mode before the client's umask, if
// the client sent it.
void Inherit(const Node& parent, std::optional<uint16_t> unmasked, Node* child);

// Returns whether the list grants `access` to the caller. Returns nothing if `node` has no list, so
// that its mode decides.
std::optional<bool> AclAllows(const Node& node, const ns::Caller& caller, int access);

}  // namespace jfs::sim::model

#endif  // SIM_MODEL_ACL_H_
