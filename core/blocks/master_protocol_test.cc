#include "core/blocks/master_protocol.h"

#include <string>
#include <string_view>
#include <tuple>
#include <variant>
#include <vector>

#include "gtest/gtest.h"

namespace jfs::blocks {
namespace {

constexpr ns::Object kObject{1, 2, 3, 0xfffffff4};
constexpr ns::DeadObjectId kDead{5, 6, 7};

// Sends a call, and compares the members that `fields` returns.
template <typename Call, typename Fields>
void ExpectArrives(const Call& call, std::string_view method, const Fields& fields) {
  SCOPED_TRACE(method);
  EXPECT_EQ(MethodOf(call), method);
  EXPECT_TRUE(IsMasterMethod(method));
  const std::string bytes = EncodeMasterRequest({UINT64_MAX, call});
  const MasterRequest got = DecodeMasterRequest(bytes).value();
  EXPECT_EQ(got.cluster, UINT64_MAX);
  EXPECT_TRUE(fields(std::get<Call>(got.call)) == fields(call));
  EXPECT_FALSE(DecodeMasterRequest(bytes + "x"));
  EXPECT_FALSE(DecodeMasterRequest(bytes.substr(0, bytes.size() - 1)));
}

TEST(MasterProtocolTest, CallsArriveWithAllTheirFields) {
  ExpectArrives(ns::ListVolumes{}, "listVolumes", [](auto&) { return 0; });
  ExpectArrives(ns::OpenVolume{"uri", "id", 3}, "openVolume",
                [](auto& c) { return std::tie(c.uri, c.id, c.ns); });
  ExpectArrives(ns::ReserveStamps{9}, "reserveStamps", [](auto& c) { return c.count; });
  ExpectArrives(ns::StoreBlock{1, 2, 3, kObject}, "storeBlock",
                [](auto& c) { return std::tie(c.file_id, c.block, c.generation_stamp, c.object); });
  ExpectArrives(ns::FindBlock{1, 2}, "findBlock",
                [](auto& c) { return std::tie(c.file_id, c.block); });
  ExpectArrives(Poll{"s", 1, {{2, 3, ReplicaReport::State::kCorrupt, 4, 5}}}, "pollTasks",
                [](auto& c) { return std::tie(c.server, c.after, c.replicas); });
  ExpectArrives(ns::EndBlockRecovery{1, 2, kObject, "", 3, true}, "endBlockRecovery", [](auto& c) {
    return std::tie(c.file_id, c.block, c.object, c.generation_stamp, c.forced);
  });
  ExpectArrives(ns::ListDeadObjects{.limit = 1, .after = kDead}, "listDeadObjects",
                [](auto& c) { return std::tie(c.limit, c.after); });
  ExpectArrives(ns::ForgetObjects{{kDead}}, "forgetObjects", [](auto& c) { return c.objects; });
  ExpectArrives(ns::ListUsedObjects{"from", 1}, "listUsedObjects",
                [](auto& c) { return std::tie(c.from, c.limit); });
  ExpectArrives(ns::MarkBlock{1, 2, 3, ns::BlockFault::kCorrupt}, "markBlock",
                [](auto& c) { return std::tie(c.file_id, c.block, c.stamp, c.fault); });
  ExpectArrives(ns::Supersede{1}, "supersede", [](auto& c) { return c.epoch; });
  ExpectArrives(ns::HoldObjects{ns::kInheritedHold, 0, 1}, "inheritHolds",
                [](auto& c) { return std::tie(c.id, c.millis); });
  ExpectArrives(ns::DiscardObject{1, kObject}, "discardObject",
                [](auto& c) { return std::tie(c.block, c.object); });
  ExpectArrives(ns::StoreCapture{1, 2, 3, kObject}, "storeCapture",
                [](auto& c) { return std::tie(c.block, c.snapshot, c.last_stamp, c.object); });
  ExpectArrives(ns::FindExtent{1, 2, 3}, "findExtent",
                [](auto& c) { return std::tie(c.file_id, c.block, c.stamp); });
  ExpectArrives(FindLiveWriters{1, 2, 3}, "findLiveWriters",
                [](auto& c) { return std::tie(c.file_id, c.block, c.period); });
  ExpectArrives(PlanPrefetch{1, 2, "a", 3, 4}, "planPrefetch", [](auto& c) {
    return std::tie(c.file_id, c.block, c.server, c.client, c.window_bytes);
  });
  ExpectArrives(ns::ListBlockFaults{1, 2}, "listFaultyBlocks",
                [](auto& c) { return std::tie(c.after, c.limit); });
}

TEST(MasterProtocolTest, PeersFromBeforeAFinalized040AreRefused) {
  const std::string header(8, '\0');
  EXPECT_TRUE(DecodeMasterRequest("\2" + header + "\2\11"));
  EXPECT_FALSE(DecodeMasterRequest("\1" + header + "\2\11"));

  std::string response = EncodeMasterResponse({});
  ASSERT_TRUE(response.ends_with(std::string("\3\0\0", 3)));
  for (const char unfinalized : {0, 1, 2}) {
    response[response.size() - 3] = unfinalized;
    EXPECT_FALSE(DecodeMasterResponse(response));
    EXPECT_FALSE(DecodeMasterResponse(response.substr(0, response.size() - 1)));
  }
}

TEST(MasterProtocolTest, ResponsesArriveWithAllTheirFields) {
  const ns::BlockState state{1, 2, {3, 4, 5, kObject}, true, true, "a,b", 6, 7};
  const std::vector<MasterResponse::Value> values = {
      std::monostate(),
      ns::VolumeList{
          {{1, "id", "uri", {2, 3}, 4, 5}}, {{"name", 6}}, {{7, 8}, 9, 10}, 11, {12, 13}, 14},
      ns::Volume{1, "id", "uri"},
      ns::NewStamps{1, 2},
      state,
      Tasks{{{state, RecoveryTask::Action::kStore, 1, true}}, 2, {3}, {{4, 5}}, {{6, 7}}},
      ns::DeadObjects{{{kDead, kObject}}, kDead, true, true, 1, 2},
      ns::UsedObjects{{{1, 2, 3, kObject}}, "next", {4}, {5}},
      ns::BlockFaults{{{1, 2, "/f", state.block, ns::BlockFault::kIncomplete}}, 3},
      ns::Captures{{{1, 2, 3, 4, state.block, 5, "a,b", 6}}, "next"},
      Prefetch{{state}, 3},
      ns::PendingObject{1, "contents"}};
  ASSERT_EQ(values.size(), std::variant_size_v<MasterResponse::Value>);
  for (const MasterResponse::Value& value : values) {
    const MasterResponse response{ns::Position::Of(2, 9), value,
                                  ns::ClusterMode{ns::ClusterMode::Kind::kPast, 1, 2, true, true},
                                  3};
    const std::string bytes = EncodeMasterResponse(response);
    EXPECT_TRUE(DecodeMasterResponse(bytes) == response) << value.index();
    EXPECT_FALSE(DecodeMasterResponse("\3" + bytes.substr(1)));
    for (size_t size = 0; size < bytes.size(); ++size) {
      EXPECT_FALSE(DecodeMasterResponse(bytes.substr(0, size))) << value.index() << " " << size;
    }
  }
}

}  // namespace
}  // namespace jfs::blocks
