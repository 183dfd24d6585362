#ifndef CORE_MIRROR_TABLESTORE_ROWS_TERMS_H_
#define CORE_MIRROR_TABLESTORE_ROWS_TERMS_H_

#include "core/mirror/destination.h"

namespace jfs::mirror {

inline constexpr Terms kTablestoreTerms = {
    .store = "Tablestore",
    .here = "this Tablestore instance",
    .elsewhere = "another Tablestore instance",
    .contents = "the tables jfs_journal and jfs_data",
    .keys = "namespace.ots.instance and namespace.ots.endpoint",
    .off = "...async.ots.enabled=false"};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_ROWS_TERMS_H_
