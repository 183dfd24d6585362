#ifndef SERVER_MASTER_PROTOCOL_CALLS_H_
#define SERVER_MASTER_PROTOCOL_CALLS_H_

#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "google/protobuf/message_lite.h"

#include "core/base/check.h"
#include "net/hdfs/proto/client_namenode.pb.h"
#include "server/master/protocol/translate.h"

// Declarations that calls_*.cc and translate.cc share. Only for this folder.
namespace jfs::protocol {

// Short names for the tables of methods.
inline constexpr Category kUnchecked = Category::kUnchecked;
inline constexpr Category kRead = Category::kRead;
inline constexpr Category kWrite = Category::kWrite;
inline constexpr Support kServed = Support::kServed;
inline constexpr Support kFeatureOff = Support::kFeatureOff;
inline constexpr Support kRefused = Support::kRefused;

using PlanFunction = void (*)(const ServiceFacts&, std::string_view method,
                              std::string_view request, Plan* plan);

// One method of a protocol.
struct MethodEntry {
  std::string_view name;
  Support support;
  Category category;
  std::string_view superuser_operation;  // as in Plan
  PlanFunction plan;
};

// The methods, grouped by subject. They are in no order.
std::span<const MethodEntry> TreeCalls();
std::span<const MethodEntry> ReadingCalls();
std::span<const MethodEntry> WritingCalls();
std::span<const MethodEntry> AttributeCalls();
std::span<const MethodEntry> SnapshotCalls();
std::span<const MethodEntry> EventCalls();
std::span<const MethodEntry> ZoneCalls();
std::span<const MethodEntry> MigrationCalls();
std::span<const MethodEntry> StorageFeatureCalls();
std::span<const MethodEntry> ServiceCalls();
std::span<const MethodEntry> TokenCalls();
std::span<const MethodEntry> DataServerCalls();
std::span<const MethodEntry> HaServiceCalls();
std::span<const MethodEntry> NamenodeCalls();
std::span<const MethodEntry> GetUserMappingsCalls();
std::span<const MethodEntry> RefreshUserMappingsCalls();
std::span<const MethodEntry> RefreshPolicyCalls();
std::span<const MethodEntry> ReconfigurationCalls();
std::span<const MethodEntry> CallQueueCalls();
std::span<const MethodEntry> MetaInfoCalls();

// ---- Requests ----

namespace calls_internal {
template <typename Request>
Request RequestOf(void (*)(const ServiceFacts&, const Request&, Plan*));
}  // namespace calls_internal

// The plan function of a method. Parses the request and calls `kFill` with it. Refuses a request
// that cannot be parsed.
template <auto kFill>
void Planned(const ServiceFacts& facts, std::string_view method, std::string_view request,
             Plan* plan) {
  decltype(calls_internal::RequestOf(kFill)) in;
  if (!in.ParsePartialFromArray(request.data(), static_cast<int>(request.size()))) {
    plan->action = Refusal{rpc::BadRequestError(method)};
  } else if (!in.IsInitialized()) {
    plan->action = Refusal{rpc::BadRequestError(method, in.InitializationErrorString())};
  } else {
    kFill(facts, in, plan);
  }
}

inline void Refuse(Plan* plan, rpc::IpcError error) { plan->action = Refusal{std::move(error)}; }
inline void Mutate(Plan* plan, ns::Operation operation, decltype(Plan::answer) answer) {
  plan->action = Mutation{std::move(operation)};
  plan->answer = answer;
}
inline void Ask(Plan* plan, ns::Query query, decltype(Plan::answer) answer) {
  plan->action = Read{std::move(query)};
  plan->answer = answer;
}
inline void AnswerWith(Plan* plan, decltype(Plan::answer_locally) answer) {
  plan->action = Local{};
  plan->answer_locally = answer;
}

// Plans a call that only needs an answer.
template <typename Request, Answer (*kAnswer)(const ServiceFacts&, const Plan&, const LocalState&)>
void PlanLocal(const ServiceFacts&, const Request&, Plan* plan) {
  AnswerWith(plan, kAnswer);
}

// Checks that all paths are UTF-8, and refuses the call if one is not. Java would put replacement
// characters there, and two different names could become equal.
bool ArePaths(std::initializer_list<std::string_view> paths, Plan* plan);
// Does the same for names of users, groups and attributes.
bool AreNames(std::initializer_list<std::string_view> names, Plan* plan);

uint16_t ModeOf(const ::hadoop::hdfs::FsPermissionProto& permission);
std::optional<uint16_t> UnmaskedOf(bool present,
                                   const ::hadoop::hdfs::FsPermissionProto& permission);
// Returns the replication as the namespace expects it. Java's clients send a short, so -1 arrives
// as 65535 or as 2^32 - 1. The result is a two's complement number again.
uint32_t ReplicationOf(uint32_t wire);
ns::Block BlockOf(const ::hadoop::hdfs::ExtendedBlockProto& block);
std::string BlockText(const ::hadoop::hdfs::ExtendedBlockProto& block);

// Returns the storage policy with this name, or refuses the call.
std::optional<ns::StoragePolicy> PolicyNamed(const std::string& name, Plan* plan);
// Returns whether this is the coding policy that means "no erasure coding". HDFS always has it.
bool IsReplicationPolicy(std::string_view policy);
// Returns the error for a file that was to be erasure coded. No policy is ever enabled here.
rpc::IpcError NoCodingPolicyError(std::string_view policy);

// ---- Answers ----

inline Answer Serialized(const google::protobuf::MessageLite& message) {
  Answer out;
  out.response = message.SerializeAsString();
  return out;
}
inline Answer Failed(rpc::IpcError error) {
  Answer out;
  out.error = std::move(error);
  return out;
}

// Returns the value of a reply. REQUIRES: the reply is kOk and holds a T.
template <typename T>
const T& Get(const ns::Reply& reply) {
  const T* value = std::get_if<T>(&reply.value);
  CHECK(value != nullptr) << "the namespace answered with a value of another kind: "
                          << reply.value.index();
  return *value;
}

// Returns true if the reply says that there is nothing at the path.
inline bool IsAbsent(const ns::Reply& reply) {
  return std::holds_alternative<ns::Absent>(reply.value);
}

template <typename Response>
Answer EmptyAnswer(const ServiceFacts&, const Plan&, const ns::Reply&) {
  return Serialized(Response());
}
template <typename Response>
Answer EmptyLocally(const ServiceFacts&, const Plan&, const LocalState&) {
  return Serialized(Response());
}
template <typename Response>
Answer TruthAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  Response out;
  out.set_result(Get<ns::Truth>(reply).value);
  return Serialized(out);
}

void FillStatus(const ns::FileStatus& in, ::hadoop::hdfs::HdfsFileStatusProto* out);
void FillAclEntry(const ns::AclEntry& entry, ::hadoop::hdfs::AclEntryProto* to);
void FillServer(const blocks::DataServerInfo& in, ::hadoop::hdfs::DatanodeInfoProto* out);
blocks::NetworkPlace PlaceOfCaller(const ServiceFacts& facts, const Plan& plan);
// HDFS has an id for each disk. Here a data server counts as one.
std::string StorageIdOf(std::string_view server);

// Fills in a block of `file` with a token to write it, but without locations.
void FillWritableBlock(const ServiceFacts& facts, const Plan& plan, const ns::Block& in,
                       uint64_t offset, ns::InodeId file, ::hadoop::hdfs::LocatedBlockProto* out);
void AddLocation(const blocks::DataServerInfo& server, ::hadoop::hdfs::LocatedBlockProto* out);
// Fills in blocks to read, with the data servers that have them. `writer` lists the servers that
// write the last block. It is empty if none does, and unset if that is not known.
void FillLocations(const ServiceFacts& facts, const Plan& plan, const ns::BlockLocations& in,
                   std::optional<std::string_view> writer, ::hadoop::hdfs::LocatedBlocksProto* out);
void FillListing(const ServiceFacts& facts, const Plan& plan, const ns::Listing& in,
                 google::protobuf::RepeatedPtrField<::hadoop::hdfs::HdfsFileStatusProto>* out);

// Lets the client read these blocks. REQUIRES: it has the permission.
void GrantReads(const ServiceFacts& facts, ::hadoop::hdfs::LocatedBlocksProto* blocks);

}  // namespace jfs::protocol

#endif  // SERVER_MASTER_PROTOCOL_CALLS_H_
