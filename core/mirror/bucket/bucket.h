#ifndef CORE_MIRROR_BUCKET_BUCKET_H_
#define CORE_MIRROR_BUCKET_BUCKET_H_

#include "core/mirror/destination.h"

namespace jfs::mirror {

// The mirror as objects in a bucket or a directory (docs/internals/formats/bucket-mirror.md).
const Destination& InBucket();

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_BUCKET_BUCKET_H_
