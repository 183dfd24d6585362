#include "core/ns/rows/loaded_keys.h"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/base/hash.h"
#include "core/base/random.h"

namespace jfs::ns {
namespace {

TEST(LoadedKeysTest, NothingIsNewTwice) {
  for (uint64_t seed = 1; seed <= 300; ++seed) {
    Random random(seed);
    LoadedKeys loaded(random.Below(10));
    std::set<std::string> keys;
    std::set<InodeId> files;
    for (int i = 0; i < 30; ++i) {
      const std::string key = jfs::Concat("e", seed, "/", random.Below(8));
      const bool new_key = keys.insert(key).second;
      EXPECT_LE(loaded.AddKey(key), new_key);
      const InodeId lineage = random.Below(3);
      const InodeId file = lineage << kLineageShift | random.Below(20);
      const bool new_file = files.insert(file).second;
      EXPECT_LE(loaded.AddFile(file), new_file);
    }
  }
}

TEST(LoadedKeysTest, KnowsThatAllRowsOfADataTableAreNew) {
  std::vector<std::string> keys;
  for (int i = 0; i < 1000; ++i) keys.push_back(jfs::Concat("e", i));
  std::sort(keys.begin(), keys.end(), [](const std::string& a, const std::string& b) {
    return static_cast<int64_t>(Hash64(a)) < static_cast<int64_t>(Hash64(b));
  });
  for (auto window = keys.begin(); window != keys.end(); window += 100) {
    std::sort(window, window + 100);
  }
  LoadedKeys loaded(keys.size());
  InodeId file = 16384;
  for (const std::string& key : keys) {
    EXPECT_TRUE(loaded.AddKey(key));
    EXPECT_TRUE(loaded.AddFile(++file));
  }
}

}  // namespace
}  // namespace jfs::ns
