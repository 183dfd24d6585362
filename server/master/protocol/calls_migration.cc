#include <set>
#include <utility>

#include "google/protobuf/wrappers.pb.h"

#include "core/base/codec.h"
#include "core/blocks/volume_health.h"
#include "server/master/protocol/calls.h"

namespace jfs::protocol {
namespace {

// The messages of docs/internals/formats/migration.md travel in this one.
using ::google::protobuf::BytesValue;

// Unlike protobuf's parser, this keeps no unknown fields, whose number nothing has limited.
Decoder Unwrap(std::string_view request) {
  constexpr uint8_t kTag = BytesValue::kValueFieldNumber << 3 | 2;
  Decoder in(request);
  if (request.empty()) return in;
  const uint8_t tag = in.U8();
  const uint64_t length = in.Varint();
  if (tag != kTag || length != in.rest().size()) in.Fail();
  return in;
}

// Returns the roles that the data servers report, or none if this cluster owns a volume.
std::set<blocks::StoreRole> RolesUnlessOwner(const blocks::DataServerRegistry& servers) {
  std::set<uint32_t> seen;
  std::set<blocks::StoreRole> roles;
  for (const blocks::DataServerInfo& server : servers.live()) {
    for (const blocks::VolumeStatus& volume : server.volumes) {
      if (!seen.insert(volume.number).second) continue;
      const blocks::StoreRole role = HealthOfVolume(servers, volume.number).role;
      if (role == blocks::StoreRole::kOwner) return {};
      roles.insert(role);
    }
  }
  return roles;
}

void PlanMigrate(const ServiceFacts& facts, std::string_view, std::string_view request,
                 Plan* plan) {
  // The tool changes the source only after a step, and a rehearsal shares that source with
  // production.
  const auto roles = RolesUnlessOwner(facts.block_manager.servers());
  if (roles.contains(blocks::StoreRole::kGuest)) {
    return Refuse(
        plan,
        rpc::IoError("this cluster is a guest in its block store, so the migration is another "
                     "cluster's. If that is gone for good, run 'nameraft store claim'"));
  }
  Decoder in = Unwrap(request);
  ns::Migrate op;
  op.step = static_cast<ns::Migrate::Step>(
      in.VarintUpTo(static_cast<uint64_t>(ns::Migrate::Step::kAbort)));
  op.id = in.Varint();
  if (!in.ok()) return Refuse(plan, rpc::BadRequestError("migrate"));
  // Following and canceling must work during an outage of the store.
  if (op.step == ns::Migrate::Step::kFinish && roles.contains(blocks::StoreRole::kUnknown)) {
    return Refuse(plan, rpc::IoError("no data server can confirm that this cluster owns its block "
                                     "store: see 'nameraft status'"));
  }
  op.arguments = in.rest();
  Mutate(plan, std::move(op), EmptyAnswer<BytesValue>);
}

Answer MigrationAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  BytesValue out;
  out.set_value(Get<ns::EncodedMigration>(reply).bytes);
  return Serialized(out);
}

void PlanGetMigration(const ServiceFacts&, std::string_view, std::string_view request, Plan* plan) {
  Decoder in = Unwrap(request);
  ns::GetMigration query;
  if (!in.Done()) {
    query.after = in.Varint();
    query.limit = static_cast<uint32_t>(in.VarintUpTo(UINT32_MAX));
  }
  if (!in.Done()) return Refuse(plan, rpc::BadRequestError("getMigration"));
  Ask(plan, query, MigrationAnswer);
}

constexpr MethodEntry kMigrationCalls[] = {
    {"migrate", kServed, kWrite, "migrate", PlanMigrate},
    {"getMigration", kServed, kRead, "", PlanGetMigration},
};

}  // namespace

std::span<const MethodEntry> MigrationCalls() { return kMigrationCalls; }

}  // namespace jfs::protocol
