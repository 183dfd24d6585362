#ifndef CORE_MIRROR_TABLESTORE_TABLESTORE_H_
#define CORE_MIRROR_TABLESTORE_TABLESTORE_H_

#include "core/mirror/destination.h"

namespace jfs::mirror {

// The mirror in two tables of Tablestore (docs/internals/formats/mirror.md).
const Destination& InTablestore();

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_TABLESTORE_H_
