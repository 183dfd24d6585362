#include "net/service/data_server_calls.h"

#include <algorithm>
#include <string>
#include <utility>

#include "google/protobuf/message_lite.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "net/jindo/proto/jindo.pb.h"

namespace jfs::net {
namespace {

using namespace ::jfs::jindo;  // NOLINT: many message names of one package
using hadoop::Answer;
using hadoop::Plan;
using hadoop::ServiceFacts;

// Limit for one answer with a list. The server asks again for the rest.
constexpr uint32_t kMaxListed = 10'000;

Answer AnswerOf(const google::protobuf::MessageLite& message) {
  return {.response = message.SerializeAsString(), .error = {}};
}

template <typename T>
const T& ValueOf(const ns::Reply& reply) {
  const T* value = std::get_if<T>(&reply.value);
  CHECK(value != nullptr) << "a value of another kind: " << reply.value.index();
  return *value;
}

template <typename Response>
Answer DoneAnswer(const ServiceFacts&, const Plan&, const ns::Reply&) {
  return AnswerOf(Response());
}

void PlanMutation(Plan* plan, ns::Operation operation, decltype(Plan::answer) answer) {
  plan->category = hadoop::Category::kWrite;
  plan->action = hadoop::Mutation{std::move(operation)};
  plan->answer = answer;
}

void PlanRead(Plan* plan, ns::Query query, decltype(Plan::answer) answer) {
  plan->category = hadoop::Category::kRead;
  plan->action = hadoop::Read{std::move(query)};
  plan->answer = answer;
}

ns::Object ObjectOf(const StoredObjectProto& in) {
  return {.volume = in.volume(), .stamp = in.stamp(), .bytes = in.bytes(), .crc32c = in.crc32c()};
}

// ---- Volumes and stamps ----

Answer VolumeAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  const auto& volume = ValueOf<ns::Volume>(reply);
  OpenVolumeResponseProto out;
  out.set_number(volume.number);
  out.set_id(volume.id);
  return AnswerOf(out);
}

void PlanOpenVolume(const ServiceFacts&, const OpenVolumeRequestProto& in, Plan* plan) {
  PlanMutation(plan, ns::OpenVolume{.uri = in.uri(), .id = in.id()}, VolumeAnswer);
}

Answer StampsAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  const auto& stamps = ValueOf<ns::NewStamps>(reply);
  ReserveStampsResponseProto out;
  out.set_first(stamps.first);
  out.set_count(stamps.count);
  return AnswerOf(out);
}

void PlanReserveStamps(const ServiceFacts&, const ReserveStampsRequestProto& in, Plan* plan) {
  PlanMutation(plan, ns::ReserveStamps{.count = in.count()}, StampsAnswer);
}

// ---- Blocks ----

void PlanStoreBlock(const ServiceFacts&, const StoreBlockRequestProto& in, Plan* plan) {
  PlanMutation(plan,
               ns::StoreBlock{.file_id = in.fileid(),
                              .block = in.block(),
                              .generation_stamp = in.generationstamp(),
                              .object = ObjectOf(in.object())},
               DoneAnswer<StoreBlockResponseProto>);
}

Answer RecoveriesAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  ListBlockRecoveriesResponseProto out;
  for (const ns::BlockRecoveries::One& one : ValueOf<ns::BlockRecoveries>(reply).blocks) {
    auto* recovery = out.add_recoveries();
    recovery->set_fileid(one.file_id);
    recovery->set_block(one.block.id);
    recovery->set_generationstamp(one.block.generation_stamp);
  }
  return AnswerOf(out);
}

void PlanListBlockRecoveries(const ServiceFacts& facts, const ListBlockRecoveriesRequestProto& in,
                             Plan* plan) {
  std::vector<std::string> live;
  for (const hadoop::DataServer& server : facts.data_servers.live()) live.push_back(server.id);
  PlanRead(plan,
           ns::ListBlockRecoveries{.server = in.server(),
                                   .live = std::move(live),
                                   .not_gone = facts.data_servers.NotGone(),
                                   .limit = std::min(in.limit(), kMaxListed)},
           RecoveriesAnswer);
}

void PlanEndBlockRecovery(const ServiceFacts&, const EndBlockRecoveryRequestProto& in, Plan* plan) {
  PlanMutation(plan,
               ns::EndBlockRecovery{.file_id = in.fileid(),
                                    .block = in.block(),
                                    .object = ObjectOf(in.object()),
                                    .server = in.server(),
                                    .generation_stamp = in.generationstamp()},
               DoneAnswer<EndBlockRecoveryResponseProto>);
}

Answer LastBlockAnswer(const ServiceFacts& facts, const Plan&, const ns::Reply& reply) {
  FindLastBlockResponseProto out;
  const bool missing = reply.code == ns::Code::kInodePathNotFound;
  if (reply.code != ns::Code::kOk && !missing) {
    return {.response = "", .error = hadoop::ErrorOf(facts, reply)};
  }
  const auto* file = std::get_if<ns::LocatedStatus>(&reply.value);
  if (file == nullptr || !file->locations || !file->locations->last_block) return AnswerOf(out);
  const ns::Block& block = *file->locations->last_block;
  out.set_block(block.id);
  out.set_generationstamp(block.generation_stamp);
  out.set_bytes(block.bytes);
  if (block.object.exists()) {
    out.mutable_object()->set_volume(block.object.volume);
    out.mutable_object()->set_stamp(block.object.stamp);
    out.mutable_object()->set_bytes(block.object.bytes);
    out.mutable_object()->set_crc32c(block.object.crc32c);
  }
  out.set_beingwritten(!file->locations->last_block_complete);
  if (!reply.server.empty()) out.set_server(reply.server);
  return AnswerOf(out);
}

void PlanFindLastBlock(const ServiceFacts&, const FindLastBlockRequestProto& in, Plan* plan) {
  plan->ns = in.namespaceid();
  // Not GetBlockLocations: an attribute of a file can forbid that to superusers.
  PlanRead(plan, ns::GetLocatedFileInfo{.path = Concat("/.reserved/.inodes/", in.fileid())},
           LastBlockAnswer);
  plan->answers_refusals = true;
}

// ---- Dead objects ----

Answer DeadObjectsAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  ListDeadObjectsResponseProto out;
  for (const ns::DeadObjects::One& one : ValueOf<ns::DeadObjects>(reply).objects) {
    DeadObjectProto* object = out.add_objects();
    object->set_died(one.id.died);
    object->set_block(one.id.block);
    object->set_stamp(one.id.stamp);
    object->set_volume(one.object.volume);
  }
  return AnswerOf(out);
}

Answer NoDeadObjectsAnswer(const ServiceFacts&, const Plan&, const hadoop::LocalState&) {
  return AnswerOf(ListDeadObjectsResponseProto());
}

void PlanListDeadObjects(const ServiceFacts& facts, const ListDeadObjectsRequestProto& in,
                         Plan* plan) {
  // One server is enough to delete objects. Several would get in each other's way.
  const std::vector<hadoop::DataServer>& live = facts.data_servers.live();
  if (live.empty() || live.front().id != in.server()) {
    plan->category = hadoop::Category::kRead;
    plan->action = hadoop::Local{};
    plan->answer_locally = NoDeadObjectsAnswer;
    return;
  }
  PlanRead(plan,
           ns::ListDeadObjects{.limit = std::min(in.limit(), kMaxListed),
                               .dead_for_millis = facts.keep_dead_objects / kMillisecond},
           DeadObjectsAnswer);
}

void PlanForgetObjects(const ServiceFacts&, const ForgetObjectsRequestProto& in, Plan* plan) {
  ns::ForgetObjects out;
  for (const DeadObjectProto& object : in.objects()) {
    out.objects.push_back({object.died(), object.block(), object.stamp()});
  }
  PlanMutation(plan, std::move(out), DoneAnswer<ForgetObjectsResponseProto>);
}

// ---- Objects that are used ----

Answer UsedObjectsAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  const auto& used = ValueOf<ns::UsedObjects>(reply);
  ListUsedObjectsResponseProto out;
  for (const ns::UsedObjects::One& one : used.objects) {
    ListUsedObjectsResponseProto::Object* object = out.add_objects();
    object->set_block(one.block);
    object->set_stamp(one.stamp);
  }
  if (!used.next.empty()) out.set_next(used.next);
  out.set_moved(used.moved.packed);
  out.set_alone(used.alone.packed);
  out.set_position(reply.position.packed);
  return AnswerOf(out);
}

void PlanListUsedObjects(const ServiceFacts&, const ListUsedObjectsRequestProto& in, Plan* plan) {
  PlanRead(plan, ns::ListUsedObjects{.from = in.from(), .limit = std::min(in.limit(), kMaxListed)},
           UsedObjectsAnswer);
}

// ---- The table ----

template <typename Request, void (*kFill)(const ServiceFacts&, const Request&, Plan*)>
void ParseAndPlan(const ServiceFacts& facts, std::string_view method, std::string_view request,
                  Plan* plan) {
  Request in;
  if (in.ParseFromArray(request.data(), static_cast<int>(request.size()))) {
    kFill(facts, in, plan);
  } else {
    plan->action = hadoop::Refusal{hadoop::BadRequestError(method)};
  }
}

constexpr struct {
  std::string_view name;
  void (*plan)(const ServiceFacts&, std::string_view method, std::string_view request, Plan*);
} kDataServerMethods[] = {
    {"openVolume", ParseAndPlan<OpenVolumeRequestProto, PlanOpenVolume>},
    {"reserveStamps", ParseAndPlan<ReserveStampsRequestProto, PlanReserveStamps>},
    {"storeBlock", ParseAndPlan<StoreBlockRequestProto, PlanStoreBlock>},
    {"listBlockRecoveries", ParseAndPlan<ListBlockRecoveriesRequestProto, PlanListBlockRecoveries>},
    {"endBlockRecovery", ParseAndPlan<EndBlockRecoveryRequestProto, PlanEndBlockRecovery>},
    {"findLastBlock", ParseAndPlan<FindLastBlockRequestProto, PlanFindLastBlock>},
    {"listDeadObjects", ParseAndPlan<ListDeadObjectsRequestProto, PlanListDeadObjects>},
    {"forgetObjects", ParseAndPlan<ForgetObjectsRequestProto, PlanForgetObjects>},
    {"listUsedObjects", ParseAndPlan<ListUsedObjectsRequestProto, PlanListUsedObjects>},
};

}  // namespace

std::optional<Plan> PlanDataServerCall(const ServiceFacts& facts, std::string_view method,
                                       std::string_view request) {
  for (const auto& known : kDataServerMethods) {
    if (known.name != method) continue;
    Plan plan;
    plan.superuser_operation = known.name;
    known.plan(facts, method, request, &plan);
    return plan;
  }
  return std::nullopt;
}

bool IsDataServerCall(std::string_view method) {
  return method == "reportDataServer" ||
         std::ranges::any_of(kDataServerMethods,
                             [&](const auto& known) { return known.name == method; });
}

}  // namespace jfs::net
