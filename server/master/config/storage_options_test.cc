#include "server/master/config/storage_options.h"

#include <signal.h>

#include "gtest/gtest.h"

#include "core/kv/memory_store.h"
#include "core/ns/rows/index_rows.h"
#include "core/ns/rows/keys.h"

namespace jfs::master {
namespace {

TEST(StorageOptionsTest, APendingSignalStopsTheIndexing) {
  // As an older version leaves it: a state hash, and no summary.
  kv::MemoryStore store(kv::MemoryStore::Map{{ns::MetaKey(ns::MetaRow::kStateHash), "12345678"}});
  sigset_t stop;
  sigemptyset(&stop);
  sigaddset(&stop, SIGTERM);
  sigprocmask(SIG_BLOCK, &stop, nullptr);
  raise(SIGTERM);
  EXPECT_TRUE(absl::IsCancelled(BuildIndexes(&store)));
  EXPECT_FALSE(ns::RequireSummary(store).ok());

  int taken = 0;
  sigwait(&stop, &taken);
  EXPECT_TRUE(BuildIndexes(&store).ok());
  EXPECT_TRUE(ns::RequireSummary(store).ok());
}

}  // namespace
}  // namespace jfs::master
