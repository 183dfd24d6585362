#include <algorithm>
#include <span>

#include "core/base/concat.h"
#include "server/master/protocol/calls.h"

namespace jfs::protocol {
namespace {

using namespace ::hadoop::hdfs;  // NOLINT: many message names of one package

void PlanCreateZone(const ServiceFacts& facts, const CreateEncryptionZoneRequestProto& in,
                    Plan* plan) {
  if (!ArePaths({in.src()}, plan) || !AreNames({in.keyname()}, plan)) return;
  if (facts.options.key_provider.empty())
    return Refuse(plan, rpc::IoError(Concat("Can't create an encryption zone for ", in.src(),
                                            " since no key provider is available.")));
  if (in.keyname().empty())
    return Refuse(plan, rpc::IoError("Must specify a key name when creating an encryption zone"));
  Mutate(plan, ns::CreateZone{in.src(), {in.keyname()}},
         EmptyAnswer<CreateEncryptionZoneResponseProto>);
  plan->takes_key = true;
}

void PlanReencryptZone(const ServiceFacts& facts, const ReencryptEncryptionZoneRequestProto& in,
                       Plan* plan) {
  if (facts.options.key_provider.empty())
    return Refuse(plan,
                  rpc::IoError("No key provider configured, re-encryption operation is rejected"));
  if (!ArePaths({in.zone()}, plan)) return;
  Mutate(plan, ns::ReencryptZone{in.zone(), in.action() == START_REENCRYPT},
         EmptyAnswer<ReencryptEncryptionZoneResponseProto>);
  plan->takes_key = true;
}

void FillZone(const ns::Zone& in, EncryptionZoneProto* out) {
  out->set_id(static_cast<int64_t>(in.id));
  out->set_path(in.path);
  out->set_suite(static_cast<CipherSuiteProto>(in.key.suite));
  out->set_cryptoprotocolversion(ENCRYPTION_ZONES);
  out->set_keyname(in.key.name);
}

Answer ZoneAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  GetEZForPathResponseProto out;
  for (const ns::Zone& zone : Get<ns::ZoneList>(reply).zones) FillZone(zone, out.mutable_zone());
  return Serialized(out);
}

void PlanGetZone(const ServiceFacts&, const GetEZForPathRequestProto& in, Plan* plan) {
  if (ArePaths({in.src()}, plan)) Ask(plan, ns::GetZone{in.src()}, ZoneAnswer);
}

Answer EnclosingRootAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  const auto& zones = Get<ns::ZoneList>(reply).zones;
  GetEnclosingRootResponseProto out;
  out.set_enclosingrootpath(zones.empty() ? "/" : zones.front().path);
  return Serialized(out);
}

void PlanGetEnclosingRoot(const ServiceFacts&, const GetEnclosingRootRequestProto& in, Plan* plan) {
  if (ArePaths({in.filename()}, plan)) Ask(plan, ns::GetZone{in.filename()}, EnclosingRootAnswer);
}

ns::ListZones ZonesAfter(int64_t id, ns::ListZones::Which which) {
  return {.after = static_cast<ns::InodeId>(std::max<int64_t>(id, 0)), .which = which};
}

Answer ZonesAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  const auto& in = Get<ns::ZoneList>(reply);
  ListEncryptionZonesResponseProto out;
  for (const ns::Zone& zone : in.zones) FillZone(zone, out.add_zones());
  out.set_hasmore(in.more);
  return Serialized(out);
}

void PlanListZones(const ServiceFacts&, const ListEncryptionZonesRequestProto& in, Plan* plan) {
  Ask(plan, ZonesAfter(in.id(), ns::ListZones::Which::kAll), ZonesAnswer);
}

Answer ReencryptionsAnswer(const ServiceFacts&, const Plan&, const ns::Reply& reply) {
  using State = ns::Reencryption::State;
  const auto& in = Get<ns::ZoneList>(reply);
  ListReencryptionStatusResponseProto out;
  for (const ns::Zone& zone : in.zones) {
    const ns::Reencryption& progress = zone.reencryption;
    ZoneReencryptionStatusProto* const status = out.add_statuses();
    status->set_id(static_cast<int64_t>(zone.id));
    status->set_path(zone.path);
    status->set_state(progress.cursor.empty() ? SUBMITTED : PROCESSING);
    status->set_ezkeyversionname(progress.version);
    status->set_submissiontime(static_cast<int64_t>(progress.submitted.value));
    status->set_canceled(progress.state == State::kCanceled);
    status->set_numreencrypted(static_cast<int64_t>(progress.files));
    status->set_numfailures(static_cast<int64_t>(progress.failures));
    if (progress.state == State::kRunning) continue;
    status->set_state(COMPLETED);
    status->set_completiontime(static_cast<int64_t>(progress.ended.value));
  }
  out.set_hasmore(in.more);
  return Serialized(out);
}

void PlanListReencryptions(const ServiceFacts&, const ListReencryptionStatusRequestProto& in,
                           Plan* plan) {
  Ask(plan, ZonesAfter(in.id(), ns::ListZones::Which::kEverReencrypted), ReencryptionsAnswer);
}

constexpr MethodEntry kZoneCalls[] = {
    {"getEZForPath", kServed, kRead, "", Planned<PlanGetZone>},
    {"getEnclosingRoot", kServed, kRead, "", Planned<PlanGetEnclosingRoot>},
    {"createEncryptionZone", kServed, kWrite, "createEncryptionZone", Planned<PlanCreateZone>},
    {"reencryptEncryptionZone", kServed, kWrite, "reencryptEncryptionZone",
     Planned<PlanReencryptZone>},
    {"listEncryptionZones", kServed, kRead, "listEncryptionZones", Planned<PlanListZones>},
    {"listReencryptionStatus", kServed, kRead, "listReencryptionStatus",
     Planned<PlanListReencryptions>},
};

}  // namespace

std::span<const MethodEntry> ZoneCalls() { return kZoneCalls; }

}  // namespace jfs::protocol
