#include <utility>

#include "google/protobuf/wrappers.pb.h"

#include "core/base/codec.h"
#include "server/master/protocol/calls.h"

namespace jfs::protocol {
namespace {

// The messages of docs/internals/formats/migration.md travel in this one.
using ::google::protobuf::BytesValue;

void PlanMigrate(const ServiceFacts&, const BytesValue& request, Plan* plan) {
  Decoder in(request.value());
  ns::Migrate op;
  op.step = static_cast<ns::Migrate::Step>(
      in.VarintUpTo(static_cast<uint64_t>(ns::Migrate::Step::kAbort)));
  op.id = in.Varint();
  if (!in.ok()) return Refuse(plan, rpc::BadRequestError("migrate"));
  op.arguments = in.rest();
  Mutate(plan, std::move(op), EmptyAnswer<BytesValue>);
}

Answer MigrationAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  BytesValue out;
  out.set_value(Get<ns::EncodedMigration>(reply).bytes);
  return Serialized(out);
}

void PlanGetMigration(const ServiceFacts&, const BytesValue& request, Plan* plan) {
  Decoder in(request.value());
  ns::GetMigration query;
  if (!in.Done()) {
    query.after = in.Varint();
    query.limit = static_cast<uint32_t>(in.VarintUpTo(UINT32_MAX));
  }
  if (!in.Done()) return Refuse(plan, rpc::BadRequestError("getMigration"));
  Ask(plan, query, MigrationAnswer);
}

constexpr MethodEntry kMigrationCalls[] = {
    {"migrate", kServed, kWrite, "migrate", Planned<PlanMigrate>},
    {"getMigration", kServed, kRead, "", Planned<PlanGetMigration>},
};

}  // namespace

std::span<const MethodEntry> MigrationCalls() { return kMigrationCalls; }

}  // namespace jfs::protocol
