#include "core/ns/api/codec.h"

#include <cstddef>
#include <type_traits>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"

#include "core/base/variant.h"
#include "core/ns/api/codec_fields.h"

namespace jfs::ns {
namespace {

constexpr uint8_t kBatchVersion = 2;

// The number of an operation is its place in Operation, counted from 1. Numbers are in the log, so
// new alternatives must be added at the end. Each operation also has a version byte. It is 1, but 2
// for calls that use a field which was added later.
static_assert(std::variant_size_v<Operation> == 75);
static_assert(std::is_same_v<std::variant_alternative_t<0, Operation>, Mkdirs>);
static_assert(std::is_same_v<std::variant_alternative_t<14, Operation>, SetLimits>);
static_assert(std::is_same_v<std::variant_alternative_t<34, Operation>, SetAccessTime>);
static_assert(std::is_same_v<std::variant_alternative_t<37, Operation>, DisableMirror>);
static_assert(std::is_same_v<std::variant_alternative_t<41, Operation>, ClaimRecovered>);
static_assert(std::is_same_v<std::variant_alternative_t<46, Operation>, ForgetObjects>);
static_assert(std::is_same_v<std::variant_alternative_t<47, Operation>, BeginLineage>);
static_assert(std::is_same_v<std::variant_alternative_t<49, Operation>, FinishBackfill>);
static_assert(std::is_same_v<std::variant_alternative_t<50, Operation>, RenameNamespace>);
static_assert(std::is_same_v<std::variant_alternative_t<53, Operation>, CancelToken>);
static_assert(std::is_same_v<std::variant_alternative_t<56, Operation>, HoldObjects>);
static_assert(std::is_same_v<std::variant_alternative_t<57, Operation>, FinalizeUpgrade>);
constexpr uint8_t kOperationVersion = 1;
constexpr uint8_t kSecondVersion = 2;
constexpr uint8_t kThirdVersion = 3;
constexpr uint8_t kFourthVersion = 4;
constexpr uint8_t kFifthVersion = 5;
constexpr uint8_t kSixthVersion = 6;
constexpr uint8_t kSeventhVersion = 7;
constexpr uint8_t kEighthVersion = 8;

template <typename Op>
constexpr bool kNamesServer =
    std::is_same_v<Op, AddBlock> || std::is_same_v<Op, Append> ||
    std::is_same_v<Op, UpdatePipeline> || std::is_same_v<Op, EndBlockRecovery>;

template <typename Op>
constexpr bool kBeginsMirror = std::is_same_v<Op, SetMirror> || std::is_same_v<Op, ClaimRecovered>;

template <typename Op>
constexpr bool kChecksSubtree = std::is_same_v<Op, Delete> || std::is_same_v<Op, Rename2>;

uint8_t VersionOf(const Operation& operation) {
  return std::visit(
      [](const auto& op) {
        using Op = std::decay_t<decltype(op)>;
        if constexpr (std::is_same_v<Op, EndBlockRecovery>) {
          if (op.forced) return kFourthVersion;
          if (op.generation_stamp != 0) return kThirdVersion;
        }
        if constexpr (std::is_same_v<Op, ClaimRecovered>) {
          if (op.skip != 0) return kThirdVersion;
        }
        if constexpr (kNamesServer<Op>) {
          if (!op.server.empty()) return kSecondVersion;
        } else if constexpr (kBeginsMirror<Op>) {
          if (op.whole) return kSecondVersion;
        } else if constexpr (std::is_same_v<Op, SetQuota>) {
          if (op.storage_type != 0) return kSecondVersion;
        } else if constexpr (std::is_same_v<Op, SetLimits>) {
          if (op.rules > kSnapshotRules) return kEighthVersion;
          if (op.rules > kExtentRules) return kSeventhVersion;
          if (op.rules > kAuthorityRules) return kSixthVersion;
          if (op.site != SitePolicy()) return kFifthVersion;
          if (op.rules > kIsolationRules) return kFourthVersion;
          if (op.rules > kExactRules) return kThirdVersion;
          if (op.rules == kExactRules) return kSecondVersion;
        } else if constexpr (std::is_same_v<Op, FinalizeUpgrade>) {
          if (op.rules > kSnapshotRules) return kFifthVersion;
          if (op.rules > kExtentRules) return kFourthVersion;
          if (op.rules > kAuthorityRules) return kThirdVersion;
          if (op.rules > kIsolationRules) return kSecondVersion;
        } else if constexpr (std::is_same_v<Op, ReleaseLease>) {
          if (op.max_files != 0) return kSecondVersion;
        } else if constexpr (kChecksSubtree<Op>) {
          if (op.subtree.top != 0) return kSecondVersion;
        } else if constexpr (std::is_same_v<Op, OpenVolume>) {
          if (op.ns != 0) return kSecondVersion;
        } else if constexpr (std::is_same_v<Op, MirrorProgress>) {
          if (op.floor.has_value()) return kSecondVersion;
        } else if constexpr (std::is_same_v<Op, BeginRecovery>) {
          if (!op.slot.empty()) return kSecondVersion;
        } else if constexpr (std::is_same_v<Op, Create>) {
          if (op.key.has_value()) return kThirdVersion;
          if (op.policy != StoragePolicy::kNone) return kSecondVersion;
        }
        return kOperationVersion;
      },
      operation);
}

uint8_t NewestVersionOf(const Operation& operation) {
  return std::visit(
      [](const auto& op) {
        using Op = std::decay_t<decltype(op)>;
        if (std::is_same_v<Op, SetLimits>) return kEighthVersion;
        if (std::is_same_v<Op, FinalizeUpgrade>) return kFifthVersion;
        if (std::is_same_v<Op, EndBlockRecovery>) return kFourthVersion;
        if (std::is_same_v<Op, ClaimRecovered> || std::is_same_v<Op, Create>) return kThirdVersion;
        const bool has_second = kNamesServer<Op> || kBeginsMirror<Op> || kChecksSubtree<Op> ||
                                std::is_same_v<Op, SetQuota> || std::is_same_v<Op, ReleaseLease> ||
                                std::is_same_v<Op, OpenVolume> ||
                                std::is_same_v<Op, MirrorProgress> ||
                                std::is_same_v<Op, BeginRecovery>;
        return has_second ? kSecondVersion : kOperationVersion;
      },
      operation);
}

template <typename Archive, typename E>
void EdekFields(Archive& a, E& edek) {
  a.Text(edek.material);
  a.Text(edek.iv);
  a.Text(edek.version);
}

// Op is const when the fields are written.
template <typename Archive, typename Op>
void Fields(Archive& a, Op& op) {
  using T = std::remove_const_t<Op>;
  if constexpr (std::is_same_v<T, Mkdirs>) {
    a.Text(op.path);
    a.Number(op.mode);
    a.Flag(op.create_parent);
    Optional(a, op.unmasked, [&a](auto& mode) { a.Number(mode); });
  } else if constexpr (std::is_same_v<T, Create>) {
    a.Text(op.path);
    a.Number(op.mode);
    a.Text(op.client_name);
    a.Number(op.flags);
    a.Flag(op.create_parent);
    a.Number(op.replication);
    a.Number(op.block_size);
    Optional(a, op.unmasked, [&a](auto& mode) { a.Number(mode); });
    a.Number(op.expired_lease);
  } else if constexpr (std::is_same_v<T, AddBlock>) {
    a.Text(op.path);
    a.Text(op.client_name);
    a.Number(op.file_id);
    Optional(a, op.previous, [&a](auto& block) { BlockFields(a, block); });
    a.Number(op.live_data_servers);
  } else if constexpr (std::is_same_v<T, Complete>) {
    a.Text(op.path);
    a.Text(op.client_name);
    a.Number(op.file_id);
    Optional(a, op.last, [&a](auto& block) { BlockFields(a, block); });
  } else if constexpr (std::is_same_v<T, Delete>) {
    a.Text(op.path);
    a.Flag(op.recursive);
  } else if constexpr (std::is_same_v<T, Rename>) {
    a.Text(op.source);
    a.Text(op.target);
  } else if constexpr (std::is_same_v<T, Rename2>) {
    a.Text(op.source);
    a.Text(op.target);
    a.Flag(op.overwrite);
    a.Flag(op.to_trash);
  } else if constexpr (std::is_same_v<T, SetTimes>) {
    a.Text(op.path);
    Optional(a, op.mtime, [&a](auto& time) { Wall(a, time); });
    Optional(a, op.atime, [&a](auto& time) { Wall(a, time); });
  } else if constexpr (std::is_same_v<T, SetPermission>) {
    a.Text(op.path);
    a.Number(op.mode);
  } else if constexpr (std::is_same_v<T, SetOwner>) {
    a.Text(op.path);
    Optional(a, op.user, [&a](auto& text) { a.Text(text); });
    Optional(a, op.group, [&a](auto& text) { a.Text(text); });
  } else if constexpr (std::is_same_v<T, ImportFile>) {
    a.Text(op.path);
    a.Number(op.mode);
    a.Text(op.user);
    a.Text(op.group);
    Wall(a, op.mtime);
    Wall(a, op.atime);
    a.Number(op.replication);
    a.Number(op.block_size);
    a.Number(op.length);
  } else if constexpr (std::is_same_v<T, CreateNamespace>) {
    a.Text(op.name);
  } else if constexpr (std::is_same_v<T, Advance>) {
  } else if constexpr (std::is_same_v<T, FinishDeletes>) {
    a.Number(op.max_rows);
  } else if constexpr (std::is_same_v<T, Append>) {
    a.Text(op.path);
    a.Text(op.client_name);
    a.Flag(op.new_block);
    a.Number(op.expired_lease);
  } else if constexpr (std::is_same_v<T, AbandonBlock>) {
    BlockFields(a, op.block);
    a.Text(op.path);
    a.Text(op.client_name);
    a.Number(op.file_id);
  } else if constexpr (std::is_same_v<T, Fsync>) {
    a.Text(op.path);
    a.Text(op.client_name);
    a.Number(op.file_id);
    Optional(a, op.last_block_length, [&a](auto& length) { a.Number(length); });
  } else if constexpr (std::is_same_v<T, UpdateBlockForPipeline>) {
    BlockFields(a, op.block);
    a.Text(op.client_name);
  } else if constexpr (std::is_same_v<T, UpdatePipeline>) {
    a.Text(op.client_name);
    BlockFields(a, op.old_block);
    BlockFields(a, op.new_block);
  } else if constexpr (std::is_same_v<T, RecoverLease>) {
    a.Text(op.path);
    a.Text(op.client_name);
  } else if constexpr (std::is_same_v<T, Truncate>) {
    a.Text(op.path);
    a.Number(op.new_length);
    a.Text(op.client_name);
    a.Number(op.expired_lease);
  } else if constexpr (std::is_same_v<T, Concat>) {
    a.Text(op.target);
    a.List(op.sources, [&a](auto& source) { a.Text(source); });
  } else if constexpr (std::is_same_v<T, SetReplication>) {
    a.Text(op.path);
    a.Number(op.replication);
  } else if constexpr (std::is_same_v<T, SetStoragePolicy>) {
    a.Text(op.path);
    a.Choice(op.policy, StoragePolicy::kLast);
  } else if constexpr (std::is_same_v<T, SetQuota>) {
    a.Text(op.path);
    Signed(a, op.names);
    Signed(a, op.space);
  } else if constexpr (std::is_same_v<T, ModifyAclEntries> || std::is_same_v<T, RemoveAclEntries> ||
                       std::is_same_v<T, SetAcl>) {
    a.Text(op.path);
    a.List(op.entries, [&a](auto& entry) { AclEntryFields(a, entry); });
  } else if constexpr (std::is_same_v<T, RemoveDefaultAcl> || std::is_same_v<T, RemoveAcl>) {
    a.Text(op.path);
  } else if constexpr (std::is_same_v<T, SetXAttr>) {
    a.Text(op.path);
    XAttrFields(a, op.xattr);
    a.Number(op.flags);
  } else if constexpr (std::is_same_v<T, RemoveXAttr>) {
    a.Text(op.path);
    XAttrNameFields(a, op.name);
  } else if constexpr (std::is_same_v<T, SetSafeMode>) {
    a.Flag(op.on);
  } else if constexpr (std::is_same_v<T, SetMirror>) {
    a.Flag(op.on);
    a.Number(op.outbox_bytes);
  } else if constexpr (std::is_same_v<T, MirrorProgress>) {
    a.Number(op.sequence);
  } else if constexpr (std::is_same_v<T, DisableMirror>) {
  } else if constexpr (std::is_same_v<T, BeginBackfill>) {
    a.Number(op.outbox_bytes);
    a.Text(op.replaces);
    a.Flag(op.only_if_stale);
  } else if constexpr (std::is_same_v<T, FinishBackfill>) {
    a.Number(op.begins);
  } else if constexpr (std::is_same_v<T, BeginRecovery>) {
    a.Text(op.cluster);
    a.Number(op.lineage);
    a.Number(op.last);
    a.Number(op.chain);
    a.Number(op.checkpoint);
    a.Number(op.checkpoint_chain);
    Wall(a, op.wall);
    a.Number(op.next_lease);
    a.Number(op.next_namespace);
    a.Number(op.directories);
    a.Number(op.files);
    a.Number(op.bytes);
  } else if constexpr (std::is_same_v<T, LoadRows>) {
    a.Text(op.from);
    a.Text(op.to);
    a.List(op.rows, [&a](auto& row) {
      a.Text(row.key);
      Optional(a, row.value, [&a](auto& value) { a.Text(value); });
    });
  } else if constexpr (std::is_same_v<T, FinishRecovery>) {
    a.Flag(op.ok);
    a.Text(op.reason);
  } else if constexpr (std::is_same_v<T, ClaimRecovered>) {
    a.Number(op.lineage);
    a.Flag(op.mirror_on);
    a.Number(op.outbox_bytes);
  } else if constexpr (std::is_same_v<T, BeginLineage>) {
    a.Number(op.skip);
  } else if constexpr (std::is_same_v<T, RenameNamespace>) {
    a.Text(op.from);
    a.Text(op.to);
  } else if constexpr (std::is_same_v<T, IssueToken>) {
    a.Text(op.owner);
    a.Text(op.renewer);
    a.Text(op.real_user);
    a.Text(op.password);
    a.Number(op.renew_millis);
    a.Number(op.max_millis);
  } else if constexpr (std::is_same_v<T, RenewToken>) {
    TokenFields(a, op.token);
    a.Number(op.renew_millis);
  } else if constexpr (std::is_same_v<T, CancelToken>) {
    TokenIdentifierFields(a, op.identifier);
  } else if constexpr (std::is_same_v<T, ReleaseLease>) {
    a.Text(op.holder);
    a.Number(op.lease);
  } else if constexpr (std::is_same_v<T, SetAccessTime>) {
    a.Text(op.path);
    a.Number(op.file_id);
  } else if constexpr (std::is_same_v<T, OpenVolume>) {
    a.Text(op.uri);
    a.Text(op.id);
  } else if constexpr (std::is_same_v<T, ReserveStamps>) {
    a.Number(op.count);
  } else if constexpr (std::is_same_v<T, StoreBlock>) {
    a.Number(op.file_id);
    a.Number(op.block);
    a.Number(op.generation_stamp);
    ObjectFields(a, op.object);
  } else if constexpr (std::is_same_v<T, EndBlockRecovery>) {
    a.Number(op.file_id);
    a.Number(op.block);
    ObjectFields(a, op.object);
  } else if constexpr (std::is_same_v<T, ForgetObjects>) {
    a.List(op.objects, [&a](auto& id) { DeadObjectIdFields(a, id); });
  } else if constexpr (std::is_same_v<T, MarkBlock>) {
    a.Number(op.file_id);
    a.Number(op.block);
    a.Number(op.stamp);
    a.Choice(op.fault, BlockFault::kIncomplete);
  } else if constexpr (std::is_same_v<T, MoveVolume>) {
    a.Number(op.number);
    a.Text(op.uri);
  } else if constexpr (std::is_same_v<T, HoldObjects>) {
    a.Number(op.id);
    a.Number(op.since);
    a.Number(op.millis);
  } else if constexpr (std::is_same_v<T, SetFencingToken>) {
    FencingTokenFields(a, op.fencing_token);
  } else if constexpr (std::is_same_v<T, Supersede>) {
    a.Number(op.epoch);
    a.Flag(op.mirror_lost);
  } else if constexpr (std::is_same_v<T, SetSettings>) {
    SettingsFields(a, op.settings);
  } else if constexpr (std::is_same_v<T, DiscardObject>) {
    a.Number(op.block);
    ObjectFields(a, op.object);
  } else if constexpr (std::is_same_v<T, AllowSnapshots>) {
    a.Text(op.path);
    a.Flag(op.allow);
  } else if constexpr (std::is_same_v<T, CreateSnapshot> || std::is_same_v<T, DeleteSnapshot>) {
    a.Text(op.path);
    a.Text(op.name);
  } else if constexpr (std::is_same_v<T, RenameSnapshot>) {
    a.Text(op.path);
    a.Text(op.name);
    a.Text(op.new_name);
  } else if constexpr (std::is_same_v<T, ScheduleSnapshots>) {
    a.Text(op.path);
    a.Number(op.schedule.every_seconds);
    a.Number(op.schedule.keep);
  } else if constexpr (std::is_same_v<T, RunSchedule>) {
    a.Number(op.root);
  } else if constexpr (std::is_same_v<T, StoreCapture>) {
    StoreCaptureFields(a, op);
  } else if constexpr (std::is_same_v<T, CreateZone>) {
    a.Text(op.path);
    a.Text(op.key.name);
    a.Choice(op.key.suite, CipherSuite::kSm4Ctr);
  } else if constexpr (std::is_same_v<T, ReencryptZone>) {
    a.Text(op.path);
    a.Flag(op.start);
    a.Text(op.key_name);
    a.Text(op.version);
  } else if constexpr (std::is_same_v<T, ReplaceEdeks>) {
    a.Number(op.zone);
    a.Number(op.began);
    a.Text(op.from);
    a.Text(op.to);
    a.List(op.files, [&a](auto& file) {
      a.Number(file.file_id);
      EdekFields(a, file.before);
      EdekFields(a, file.after);
    });
    a.Number(op.failures);
  } else if constexpr (std::is_same_v<T, Migrate>) {
    a.Choice(op.step, Migrate::Step::kAbort);
    a.Number(op.id);
    a.Text(op.arguments);
  } else if constexpr (!std::is_same_v<T, FinalizeUpgrade> && !std::is_same_v<T, Reinstate>) {
    static_assert(std::is_same_v<T, SetLimits>);
    a.Number(op.retry_cache_bytes);
    a.Number(op.retry_cache_millis);
    a.Number(op.max_name_bytes);
    a.Number(op.max_path_characters);
    a.Number(op.max_path_depth);
    a.Number(op.max_directory_items);
    a.Number(op.max_blocks_per_file);
    a.Number(op.min_block_size);
    a.Number(op.min_replication);
    a.Number(op.max_replication);
    a.Number(op.access_time_precision_millis);
  }
}

// Does the same for what a version has.
template <typename Archive, typename Op>
void FieldsOf(uint8_t version, Archive& a, Op& op) {
  Fields(a, op);
  if constexpr (kNamesServer<std::remove_const_t<Op>>) {
    if (version >= kSecondVersion) a.Text(op.server);
  } else if constexpr (kBeginsMirror<std::remove_const_t<Op>>) {
    if (version >= kSecondVersion) a.Flag(op.whole);
  } else if constexpr (std::is_same_v<std::remove_const_t<Op>, SetQuota>) {
    if (version >= kSecondVersion) a.Choice(op.storage_type, kLastStorageType);
  } else if constexpr (std::is_same_v<std::remove_const_t<Op>, SetLimits>) {
    // Versions 3, 4, 6 and 8 only keep older masters from misreading the number.
    if (version >= kSecondVersion) a.Number(op.rules);
    if (version >= kFifthVersion) SitePolicyFields(a, op.site);
    if (version < kSeventhVersion) return;
    a.Number(op.max_snapshots);
    a.Number(op.event_bytes);
  } else if constexpr (std::is_same_v<std::remove_const_t<Op>, ReleaseLease>) {
    if (version >= kSecondVersion) a.Number(op.max_files);
  } else if constexpr (std::is_same_v<std::remove_const_t<Op>, OpenVolume>) {
    if (version >= kSecondVersion) a.Number(op.ns);
  } else if constexpr (std::is_same_v<std::remove_const_t<Op>, MirrorProgress>) {
    if (version >= kSecondVersion) Optional(a, op.floor, [&a](auto& floor) { a.Number(floor); });
  } else if constexpr (std::is_same_v<std::remove_const_t<Op>, BeginRecovery>) {
    if (version >= kSecondVersion) a.Text(op.slot);
  } else if constexpr (std::is_same_v<std::remove_const_t<Op>, Create>) {
    if (version >= kSecondVersion) a.Choice(op.policy, StoragePolicy::kLast);
    if (version < kThirdVersion) return;
    Optional(a, op.key, [&a](auto& key) {
      a.Text(key.key_name);
      EdekFields(a, key.edek);
      a.Number(key.after);
    });
  } else if constexpr (kChecksSubtree<std::remove_const_t<Op>>) {
    if (version < kSecondVersion) return;
    a.Number(op.subtree.top);
    a.Number(op.subtree.denied);
    a.Text(op.subtree.entry);
  }
  if constexpr (std::is_same_v<std::remove_const_t<Op>, EndBlockRecovery>) {
    if (version >= kThirdVersion) a.Number(op.generation_stamp);
    if (version >= kFourthVersion) a.Flag(op.forced);
  } else if constexpr (std::is_same_v<std::remove_const_t<Op>, ClaimRecovered>) {
    if (version < kThirdVersion) return;
    a.Number(op.skip);
    FencingTokenFields(a, op.fencing_token);
  } else if constexpr (std::is_same_v<Op, FinalizeUpgrade>) {
    op.rules = kIsolationRules + version - kOperationVersion;
  }
}

// Sets *operation to an empty one with this number. Returns false if this version does not know the
// number.
bool Make(uint8_t number, Operation* operation) {
  return number > 0 && EmplaceAlternative(number - 1, operation);
}

void PutCommand(const Command& command, Encoder* out) {
  const uint8_t version = VersionOf(command.operation);
  out->U8(OperationNumber(command.operation));
  out->U8(version);
  out->Varint(command.ns);
  out->Bytes(command.caller.user);
  out->Varint(command.caller.groups.size());
  for (const std::string& group : command.caller.groups) out->Bytes(group);
  out->Bool(command.caller.superuser);
  out->Bytes(command.caller.address);
  // A call that need not be remembered has only one encoding. What its two fields contain does not
  // matter.
  out->Bool(command.call.remembered());
  if (command.call.remembered()) {
    out->Bytes(command.call.client);
    out->Varint(static_cast<uint32_t>(command.call.call));
  }
  Out archive(out);
  std::visit([&](const auto& op) { FieldsOf(version, archive, op); }, command.operation);
}

absl::Status DecodeCommand(Decoder* in, Command* command) {
  const uint8_t number = in->U8();
  const uint8_t version = in->U8();
  if (!in->ok()) return absl::OkStatus();  // the caller reports truncation
  if (!Make(number, &command->operation)) {
    return absl::UnimplementedError(
        absl::StrCat("operation number ", static_cast<int>(number),
                     " is not known to this version; upgrade this master"));
  }
  const uint8_t newest = NewestVersionOf(command->operation);
  if (version < kOperationVersion || version > newest) {
    return absl::UnimplementedError(absl::StrCat(
        "operation number ", static_cast<int>(number), " has version ", static_cast<int>(version),
        ", this version knows ", static_cast<int>(newest), "; upgrade this master"));
  }
  In archive(in);
  archive.Number(command->ns);
  archive.Text(command->caller.user);
  // Every group takes at least one byte, which limits how much memory a corrupt count can make us
  // allocate.
  const uint64_t groups = in->VarintUpTo(in->rest().size());
  for (uint64_t i = 0; i < groups && in->ok(); ++i) {
    command->caller.groups.emplace_back(in->Bytes());
  }
  archive.Flag(command->caller.superuser);
  archive.Text(command->caller.address);
  if (in->Bool()) {
    archive.Text(command->call.client);
    command->call.call = static_cast<int32_t>(in->VarintUpTo(INT32_MAX));
    if (command->call.client.empty()) in->Fail();
  }
  std::visit([&](auto& op) { FieldsOf(version, archive, op); }, command->operation);
  // A call without the new field has the first version. Otherwise it would have two encodings.
  if (version != VersionOf(command->operation)) in->Fail();
  return absl::OkStatus();
}

}  // namespace

uint8_t OperationNumber(const Operation& operation) {
  return static_cast<uint8_t>(operation.index() + 1);
}

std::string EncodeOperation(const Operation& operation) {
  std::string bytes;
  Encoder out(&bytes);
  out.U8(OperationNumber(operation));
  out.U8(VersionOf(operation));
  Out archive(&out);
  std::visit([&](const auto& op) { FieldsOf(VersionOf(operation), archive, op); }, operation);
  return bytes;
}

bool DecodeOperation(std::string_view bytes, Operation* operation) {
  Decoder in(bytes);
  if (!Make(in.U8(), operation)) return false;
  const uint8_t version = in.U8();
  In archive(&in);
  std::visit([&](auto& op) { FieldsOf(version, archive, op); }, *operation);
  return in.Done() && version == VersionOf(*operation);
}

std::string EncodeCommand(const Command& command) {
  std::string bytes;
  bytes.reserve(kUsualEncodedBytes);
  Encoder out(&bytes);
  PutCommand(command, &out);
  return bytes;
}

std::string EncodeCommandBatch(WallMillis wall, uint64_t elapsed_millis,
                               const std::vector<std::string>& commands) {
  std::string bytes;
  Encoder out(&bytes);
  out.U8(kBatchVersion);
  out.Varint(wall.value);
  out.Varint(elapsed_millis);
  out.Varint(commands.size());
  for (const std::string& command : commands) out.Raw(command);
  return bytes;
}

std::string EncodeCommandBatch(const CommandBatch& batch) {
  std::vector<std::string> commands;
  commands.reserve(batch.commands.size());
  for (const Command& command : batch.commands) commands.push_back(EncodeCommand(command));
  return EncodeCommandBatch(batch.wall, batch.elapsed_millis, commands);
}

absl::StatusOr<CommandBatch> DecodeCommandBatch(std::string_view bytes) {
  Decoder in(bytes);
  const uint8_t version = in.U8();
  if (in.ok() && version != kBatchVersion) {
    return absl::UnimplementedError(absl::StrCat(
        "command batch version ", static_cast<int>(version),
        " is not known to this version, which reads ", static_cast<int>(kBatchVersion),
        version < kBatchVersion
            ? ": start the older version, which wrote it, let all masters apply it, then upgrade"
            : ": upgrade this master"));
  }
  CommandBatch batch;
  batch.wall.value = in.Varint();
  batch.elapsed_millis = in.Varint();
  const uint64_t count = in.VarintUpTo(in.rest().size());
  if (in.ok()) batch.commands.reserve(count);
  for (uint64_t i = 0; i < count && in.ok(); ++i) {
    batch.commands.emplace_back();
    const absl::Status status = DecodeCommand(&in, &batch.commands.back());
    if (!status.ok()) return status;
  }
  if (!in.Done()) {
    return absl::DataLossError(absl::StrCat("a command batch of ", bytes.size(),
                                            " bytes cannot be decoded (", batch.commands.size(),
                                            " of ", count, " commands read)"));
  }
  return batch;
}

}  // namespace jfs::ns
