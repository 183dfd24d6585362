#include "server/master/admin/garbage.h"

#include <memory>
#include <utility>
#include <variant>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/block_manager/volume_health.h"
#include "core/blocks/authority.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/records.h"

namespace jfs::master {
namespace {

using Counted = ::jfs::jindo::CountDeadObjectsResponseProto;

absl::StatusOr<ns::Value> ReadAsSuperuser(const ns::Namespace& state, const kv::View& rows,
                                          ns::NamespaceId ns, ns::Query query) {
  ns::Reply reply;
  JFS_RETURN_IF_ERROR(state.Read(
      rows, {.ns = ns, .caller = {.superuser = true}, .query = std::move(query)}, &reply));
  return std::move(reply.value);
}

// Returns whether the data servers keep this object because the store is another cluster's.
bool IsKeptForOwner(const ns::Namespace& state, const blocks::DataServerRegistry& servers,
                    const ns::Object& object) {
  const blocks::StoreRole role = HealthOfVolume(servers, object.volume).role;
  if (role == blocks::StoreRole::kUnknown) return false;
  const blocks::Authority authority({state.position(), state.cluster_mode()}, role,
                                    /*present=*/true);
  return !authority.MayDeleteGarbage(object.stamp);
}

absl::StatusOr<Counted::Reason> WhyTheOldestWaits(const ns::Namespace& state, const kv::View& rows,
                                                  const blocks::BlockManager& manager) {
  if (state.authority().superseded) return Counted::NOT_OWNER;
  ns::NamespaceId any = 0;  // objects belong to no namespace
  for (const ns::Namespace::NamespaceInfo& info : state.namespaces()) {
    any = info.id;
    JFS_ASSIGN_OR_RETURN(const ns::Value on, ReadAsSuperuser(state, rows, any, ns::GetSafeMode{}));
    if (on == ns::Value(ns::Truth{true})) return Counted::SAFE_MODE;
  }
  const ns::ListDeadObjects oldest{.limit = 1,
                                   .dead_for_millis = manager.options().gc_delay / kMillisecond};
  JFS_ASSIGN_OR_RETURN(const ns::Value listed, ReadAsSuperuser(state, rows, any, oldest));
  const auto* const dead = std::get_if<ns::DeadObjects>(&listed);
  if (dead == nullptr) return Counted::RECOVERY_MAY_NEED_IT;
  if (!dead->objects.empty()) {
    return IsKeptForOwner(state, manager.servers(), dead->objects[0].object) ? Counted::NOT_OWNER
                                                                             : Counted::IS_DUE;
  }
  if (dead->held > 0) return Counted::HELD;
  return dead->waits ? Counted::CLIENTS_MAY_READ_IT : Counted::RECOVERY_MAY_NEED_IT;
}

}  // namespace

absl::Status CountGarbage(const ns::Namespace& state, const kv::View& rows,
                          const blocks::BlockManager& manager, const std::string& start_after,
                          Counted* out) {
  const std::string begin = ns::PrefixOf(ns::Prefix::kDeadObject);
  uint64_t objects = 0, bytes = 0;
  const std::unique_ptr<kv::Iterator> row =
      rows.Scan(start_after.empty() ? begin : start_after + '\0', ns::EndOf(begin));
  std::string last;
  for (; row->Valid() && objects < kGarbagePerPage; row->Next()) {
    ns::DeadObjectRecord record;
    if (!ns::DecodeRecord(row->value(), &record)) {
      return absl::DataLossError(Concat("the row ", ns::KeyText(row->key()), " is corrupt"));
    }
    ++objects;
    bytes += record.bytes;
    last = row->key();
  }
  JFS_RETURN_IF_ERROR(row->status());
  if (row->Valid()) out->set_next(last);
  out->set_objects(objects);
  out->set_bytes(bytes);
  const ns::SnapshotCounts kept = state.snapshots().counts;
  out->set_snapshots(kept.snapshots);
  out->set_snapshotbytes(kept.usage.bytes);
  out->set_oldest(Counted::NOTHING_WAITS);
  if (objects == 0 && start_after.empty()) return absl::OkStatus();
  JFS_ASSIGN_OR_RETURN(const Counted::Reason why, WhyTheOldestWaits(state, rows, manager));
  out->set_oldest(why);
  return absl::OkStatus();
}

}  // namespace jfs::master
