// What data servers and masters send each other, block tokens, owner markers, footers, the
// local files of a replica, and the names of cached objects.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/check.h"
#include "core/blocks/block_token.h"
#include "core/blocks/local_block.h"
#include "core/blocks/master_protocol.h"
#include "core/blocks/object_format.h"
#include "core/blocks/ownership.h"
#include "core/data_node/cache/cache_file.h"
#include "core/data_node/replicas/sync_journal.h"

namespace {

// Whatever is accepted stays the same when it is passed on.
template <typename Decode, typename Encode>
void CheckRoundTrip(std::string_view bytes, const Decode& decode, const Encode& encode) {
  const auto first = decode(bytes);
  if (!first.has_value()) return;
  const std::string encoded = encode(*first);
  const auto second = decode(encoded);
  CHECK(second.has_value() && encode(*second) == encoded);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace blocks = jfs::blocks;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  CheckRoundTrip(bytes, blocks::DecodeMasterRequest, blocks::EncodeMasterRequest);
  CheckRoundTrip(bytes, blocks::DecodeMasterResponse, blocks::EncodeMasterResponse);
  CheckRoundTrip(bytes, blocks::DecodeBlockToken, blocks::EncodeBlockToken);
  CheckRoundTrip(bytes, blocks::DecodeOwnerMarker, blocks::EncodeOwnerMarker);
  CheckRoundTrip(bytes, blocks::ParseClusterMarkerName, blocks::ClusterMarkerName);
  CheckRoundTrip(bytes, blocks::CacheFile::KeyOf, [](const blocks::CacheKey& key) {
    return blocks::CacheFile::NameOf(key).substr(sizeof blocks::CacheFile::kFolder);
  });
  CheckRoundTrip(bytes, blocks::DecodeFooter, blocks::EncodeFooter);
  if (auto check = blocks::LocalBlockCheck::Begin(bytes)) {
    check->Add(bytes.substr(0, blocks::kChunkBytes), 0);
    CHECK(check->block().bytes >= check->block().prefix.bytes);
  }
  const blocks::Chunks journal = blocks::SyncJournal::Parse(bytes, 1).chunks;
  CHECK(journal.sums.size() == blocks::ChunksOf(journal.data.size()) * blocks::kSumBytes);
  return 0;
}
