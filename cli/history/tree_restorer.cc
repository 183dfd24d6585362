#include "cli/history/tree_restorer.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"

#include "cli/common/copy_check.h"
#include "cli/common/target.h"
#include "core/base/concat.h"
#include "core/blocks/block_token.h"
#include "core/ns/operations/open_file.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/records.h"
#include "core/ns/rows/rows.h"
#include "core/ns/tree/xattr_rows.h"
#include "core/ns/tree/zones.h"
#include "net/hdfs/client/file_reader.h"
#include "net/hdfs/storage_policies.h"
#include "net/jindo/proto/jindo.pb.h"

namespace jfs::cli {
namespace {

namespace hdfs = ::hadoop::hdfs;

constexpr char kUnfinished[] = "._UNDELETING_";

template <typename Record>
Result<void> ReadRecord(const kv::View& rows, const std::string& key, Record* record) {
  std::string value;
  bool found = false;
  if (rows.Get(key, &value, &found).ok() && found && ns::DecodeRecord(value, record)) return {};
  return IoFailure(Concat("the journal lacks the row ", absl::Utf8SafeCEscape(ns::KeyText(key))));
}

client::AclEntry ToProto(const ns::AclEntry& entry) {
  client::AclEntry out;
  out.set_scope(static_cast<client::AclEntry::AclEntryScopeProto>(entry.scope));
  out.set_type(static_cast<client::AclEntry::AclEntryTypeProto>(entry.type));
  out.set_permissions(static_cast<client::AclEntry::FsActionProto>(entry.permission));
  if (!entry.name.empty()) out.set_name(entry.name);
  return out;
}

bool IsOfEncryption(const client::ExtendedAttribute& attribute) {
  return attribute.namespace_() == client::ExtendedAttribute::RAW &&
         attribute.name().starts_with("hdfs.crypto.");
}

// Tells a FileReader where the blocks of a deleted file are, in place of the masters.
class OldLocations : public client::CallChannel {
 public:
  OldLocations(client::CallChannel* masters, ns::NamespaceId ns, ns::InodeId file,
               const std::vector<ns::Block>& blocks,
               const hdfs::GetDatanodeReportResponseProto& servers)
      : masters_(masters) {
    client::LocatedBlocks* const all = response_.mutable_locations();
    uint64_t offset = 0;
    for (const ns::Block& block : blocks) {
      client::LocatedBlock* const located = all->add_blocks();
      located->mutable_b()->set_poolid("");
      located->mutable_b()->set_blockid(block.id);
      located->mutable_b()->set_generationstamp(block.generation_stamp);
      located->mutable_b()->set_numbytes(block.bytes);
      located->set_offset(offset);
      located->set_corrupt(false);
      auto* const token = located->mutable_blocktoken();
      // The masters add the cluster and the volume's tag.
      token->set_identifier(
          blocks::EncodeBlockToken({.ns = ns,
                                    .file_id = file,
                                    .object = block.object,
                                    .bytes = std::min(block.bytes, block.object.bytes)}));
      token->set_password("");
      token->set_kind("");
      token->set_service("");
      // Every data server can read every object.
      for (int i = 0; i < std::min(servers.di_size(), 3); ++i) {
        *located->add_locs() = servers.di(static_cast<int>((block.id + i) % servers.di_size()));
      }
      offset += block.bytes;
    }
    all->set_filelength(offset);
    all->set_underconstruction(false);
    all->set_islastblockcomplete(true);
  }

  Result<std::string> Call(std::string_view method, const google::protobuf::MessageLite&) override {
    if (method != "getBlockLocations") return IoFailure("the file is deleted");
    hdfs::GetBlockLocationsResponseProto granted = response_;
    for (client::LocatedBlock& block : *granted.mutable_locations()->mutable_blocks()) {
      ::jfs::jindo::GrantOldBlockRequestProto in;
      in.set_block(block.b().blockid());
      in.set_location(block.blocktoken().identifier());
      const Result<std::string> answer = masters_->CallJindo("grantOldBlock", in);
      ::jfs::jindo::GrantOldBlockResponseProto out;
      if (!answer.ok()) return answer.failure();
      if (!out.ParseFromString(*answer)) return IoFailure("the masters' answer cannot be read");
      block.mutable_blocktoken()->set_identifier(out.identifier());
      block.mutable_blocktoken()->set_password(out.password());
    }
    return granted.SerializeAsString();
  }
  std::string client_name() const override { return "jindo-undelete"; }

 private:
  client::CallChannel* const masters_;
  hdfs::GetBlockLocationsResponseProto response_;
};

// What files and directories have in common.
struct OldAttributes {
  ns::InodeId id = 0;
  uint16_t mode = 0;
  const std::string &owner, &group;
  const std::vector<ns::AclEntry>& acl;
  WallMillis mtime, atime;
  ns::StoragePolicy policy = ns::StoragePolicy::kNone;
};

class Restorer {
 public:
  Restorer(client::CallChannel* masters, const std::string& user, const DeletedTree& tree,
           const std::function<Result<void>(const Restored&)>& progress)
      : masters_(masters), fs_(masters), user_(user), tree_(tree), progress_(progress) {}

  Result<Restored> Run(const std::string& target) {
    unfinished_ = target + kUnfinished;
    JFS_RETURN_IF_FAILED(FindDataServers());
    JFS_RETURN_IF_FAILED(CheckPlace(target, unfinished_));
    JFS_ASSIGN_OR_FAIL(const auto zone, fs_.GetZone(ParentOf(target)));
    JFS_RETURN_IF_FAILED(MakeStaging());
    const std::string top = ChildOf(staging_, NameOf(target));
    Result<void> result = Restore(tree_.entry_key, top, zone.keyname());
    if (result.ok()) result = fs_.RenameStrictly(top, target, /*to_trash=*/false);
    // This fails unless the directory is empty.
    const bool removed = fs_.Delete(staging_, /*recursive=*/false).ok();
    if (result.ok()) return done_;
    Failure failure = result.failure();
    if (!removed) failure.message += Concat(". What was restored so far is in ", unfinished_);
    return failure;
  }

 private:
  // Only superusers may make this call. So others fail before they have made anything.
  Result<void> FindDataServers() {
    hdfs::GetDatanodeReportRequestProto request;
    request.set_type(hdfs::LIVE);
    JFS_ASSIGN_OR_FAIL(const std::string response, masters_->Call("getDatanodeReport", request));
    if (!servers_.ParseFromString(response)) return IoFailure("the masters' answer cannot be read");
    return {};
  }

  Result<void> CheckPlace(const std::string& target, const std::string& unfinished) {
    const std::pair<std::string, std::string> unwanted[] = {
        {target, " exists. Choose another place with -to"},
        {unfinished, " is left of an earlier attempt. Remove it first"}};
    for (const auto& [path, why] : unwanted) {
      JFS_ASSIGN_OR_FAIL(const std::optional<client::FileStatus> found, fs_.GetFileInfo(path));
      if (found) return IoFailure(path + why);
    }
    JFS_ASSIGN_OR_FAIL(const std::optional<client::FileStatus> parent,
                       fs_.GetFileInfo(ParentOf(target)));
    if (parent) return {};
    return IoFailure(
        Concat(ParentOf(target),
               " is missing. Undelete or make it first, or choose another place with -to"));
  }

  // `zone_key` is that of the encryption zone in which `path` will be, or empty.
  Result<void> Restore(const std::string& entry_key, const std::string& path,
                       const std::string& zone_key) {
    ns::EntryRecord entry;
    JFS_RETURN_IF_FAILED(ReadRecord(tree_.rows, entry_key, &entry));
    return entry.type == ns::FileType::kFile ? RestoreFile(entry.file, path, zone_key)
                                             : RestoreDirectory(entry.directory, path, zone_key);
  }

  Result<void> RestoreDirectory(ns::InodeId id, const std::string& path, std::string zone_key) {
    const auto zone = ns::ReadXAttr(tree_.rows, id, ns::ZoneXAttrName());
    if (!zone.ok()) return IoFailure(MessageOf(zone.status()));
    if (const auto own = ns::ParseZoneKey(*zone ? (*zone)->value : "")) zone_key = own->name;
    ns::DirectoryRecord old;
    JFS_RETURN_IF_FAILED(ReadRecord(tree_.rows, ns::DirectoryKey(id), &old));
    if (const Result<bool> made = fs_.Mkdirs(path, 0700, 0700); !made.ok()) return made.failure();
    const std::string prefix = ns::EntriesOf(id);
    for (auto it = tree_.rows.Scan(prefix, ns::EndOf(prefix)); it->Valid(); it->Next()) {
      const std::string key(it->key());
      JFS_RETURN_IF_FAILED(Restore(key, ChildOf(path, key.substr(prefix.size())), zone_key));
    }
    ++done_.directories;
    if (old.features.has_quota()) {
      JFS_RETURN_IF_FAILED(fs_.SetQuota(path, old.features.name_quota, old.features.space_quota));
    }
    return SetAttributes(path, {id, old.mode, old.owner, old.group, old.features.acl, old.mtime,
                                old.atime, old.features.policy});
  }

  Result<void> RestoreFile(const ns::FileRecord& old, const std::string& path,
                           const std::string& zone_key) {
    const auto edek = ns::ReadEdek(tree_.rows, old);
    if (!edek.ok()) return IoFailure(MessageOf(edek.status()));
    if (*edek && (zone_key.empty() || !ns::MayBeVersionOf((*edek)->version, zone_key))) {
      return IoFailure(Concat(NameOf(path), " is encrypted with ", (*edek)->version,
                              ". Choose a place in an encryption zone with that key"));
    }
    const std::string written = *edek ? client::kRawPrefix + path : path;
    std::vector<client::ExtendedAttribute> first;
    if (*edek) {
      JFS_ASSIGN_OR_FAIL(first, ReadExtendedAttributes(old.id));
      std::erase_if(first, [](const auto& one) { return !IsOfEncryption(one); });
    }
    std::vector<ns::Block> blocks;
    for (uint64_t index = 0; index < old.block_count; ++index) {
      uint64_t unused_hash = 0;
      absl::StatusOr<ns::Block> block = ns::ReadBlock(tree_.rows, old, index, &unused_hash);
      if (!block.ok()) return IoFailure(MessageOf(block.status()));
      if (old.open_block_bytes && index + 1 == old.block_count) {
        block->bytes = ns::StoredBytes(old, *block);
        JFS_RETURN_IF_FAILED(ExtendFromSnapshot(&*block));
      }
      if (block->bytes > 0) blocks.push_back(*block);
    }
    OldLocations locations(masters_, tree_.ns, old.id, blocks, servers_);
    client::FileSystem past(&locations);
    JFS_ASSIGN_OR_FAIL(std::unique_ptr<client::FileReader> reader,
                       client::FileReader::Open(&past, path, /*verify=*/true));
    CheckedSource checked(reader.get());
    const client::FileSystem::NewFile file{.mode = 0600,
                                           .unmasked = 0600,
                                           .replication = old.replication,
                                           .block_size = old.block_size,
                                           .overwrite = false};
    if (const Result<void> result = WriteAndCheck(&fs_, written, file, &checked, first);
        !result.ok()) {
      // A part of a file must not look like all of it.
      const Result<bool> was_created = fs_.Delete(path, /*recursive=*/false);
      const bool cut_short = was_created.ok() && *was_created && checked.bytes() < reader->length();
      return IoFailure(Concat("cannot copy the contents of ", ByName(path), ": ",
                              result.failure().message,
                              cut_short ? ". Their retention may have ended" : ""));
    }
    ++done_.files;
    done_.bytes += reader->length();
    done_.open_files += old.open ? 1 : 0;
    JFS_RETURN_IF_FAILED(SetAttributes(
        path, {old.id, old.mode, old.owner, old.group, old.acl, old.mtime, old.atime, old.policy}));
    return progress_(done_);
  }

  // Gives the open block of a deleted file the further bytes that a snapshot has stored.
  Result<void> ExtendFromSnapshot(ns::Block* block) {
    ::jfs::jindo::FindCapturedBlockRequestProto in;
    in.set_block(block->id);
    const Result<std::string> answer = masters_->CallJindo("findCapturedBlock", in);
    // The masters run 0.4.0.
    if (!answer.ok() && answer.failure().exception_class.ends_with(".RpcNoSuchMethodException"))
      return {};
    if (!answer.ok()) return answer.failure();
    ::jfs::jindo::FindCapturedBlockResponseProto out;
    if (!out.ParseFromString(*answer)) return IoFailure("the masters' answer cannot be read");
    const std::optional<blocks::BlockToken> captured = blocks::DecodeBlockToken(out.location());
    // Under another stamp, the file may have been truncated and have got other bytes since.
    if (!captured.has_value() || out.generationstamp() != block->generation_stamp) return {};
    const uint64_t bytes = captured->bytes != 0 ? captured->bytes : captured->object.bytes;
    if (bytes > block->bytes)
      *block = {block->id, block->generation_stamp, bytes, captured->object};
    return {};
  }

  // Makes a directory that only superusers can enter. Whoever may write its parent can still rename
  // it and put another in its place, so from then on it is addressed by its inode id.
  Result<void> MakeStaging() {
    if (const Result<bool> made = fs_.Mkdirs(unfinished_, 0700, 0700); !made.ok())
      return made.failure();
    // Mkdirs also succeeds if somebody else has made the directory just now.
    const Failure taken = IoFailure(Concat("another client uses ", unfinished_));
    JFS_ASSIGN_OR_FAIL(std::optional<client::FileStatus> found, fs_.GetFileInfo(unfinished_));
    if (!found || found->owner() != user_ || found->childrennum() != 0) return taken;
    staging_ = Concat("/.reserved/.inodes/", found->fileid());
    // RemoveAcl would give the group its inherited rights for a moment.
    using ns::AclType;
    JFS_RETURN_IF_FAILED(
        fs_.SetAcl(staging_, {ToProto({.type = AclType::kUser, .name = "", .permission = 7}),
                              ToProto({.type = AclType::kGroup, .name = ""}),
                              ToProto({.type = AclType::kOther, .name = ""})}));
    JFS_RETURN_IF_FAILED(fs_.RemoveDefaultAcl(staging_));
    JFS_ASSIGN_OR_FAIL(found, fs_.GetFileInfo(staging_));
    if (!found || found->childrennum() != 0) return taken;
    return {};
  }

  // Returns a path below staging_ as users see it.
  std::string ByName(const std::string& path) const {
    return unfinished_ + path.substr(staging_.size());
  }

  Result<std::vector<client::ExtendedAttribute>> ReadExtendedAttributes(ns::InodeId id) const {
    std::vector<client::ExtendedAttribute> attributes;
    const std::string prefix = ns::XAttrsOf(id);
    for (auto it = tree_.rows.Scan(prefix, ns::EndOf(prefix)); it->Valid(); it->Next()) {
      ns::XAttrName name;
      client::ExtendedAttribute& attribute = attributes.emplace_back();
      if (!ns::ParseXAttrKey(it->key(), &id, &name) ||
          !ns::DecodeXAttrValue(it->value(), attribute.mutable_value())) {
        return IoFailure(MessageOf(ns::CorruptRow(it->key())));
      }
      attribute.set_namespace_(
          static_cast<client::ExtendedAttribute::XAttrNamespaceProto>(name.space));
      attribute.set_name(name.name);
    }
    return attributes;
  }

  Result<void> SetExtendedAttributes(const std::string& path, ns::InodeId id) {
    JFS_ASSIGN_OR_FAIL(const auto attributes, ReadExtendedAttributes(id));
    for (const client::ExtendedAttribute& attribute : attributes) {
      std::string where = path;
      // Before encryption zones, a raw path cannot contain an inode id. Other raw attributes have
      // no effect, so a redirected name does no harm.
      if (attribute.namespace_() == client::ExtendedAttribute::RAW)
        where = client::kRawPrefix + (IsOfEncryption(attribute) ? path : ByName(path));
      JFS_RETURN_IF_FAILED(fs_.SetAttribute(where, attribute));
    }
    return {};
  }

  Result<void> SetAttributes(const std::string& path, const OldAttributes& old) {
    JFS_RETURN_IF_FAILED(SetExtendedAttributes(path, old.id));
    if (const net::StoragePolicyInfo* const policy = net::FindStoragePolicy(old.policy)) {
      JFS_RETURN_IF_FAILED(fs_.SetStoragePolicy(path, policy->name));
    }
    JFS_RETURN_IF_FAILED(fs_.SetOwner(path, old.owner, old.group));
    std::vector<client::AclEntry> acl;
    for (const ns::AclEntry& entry : old.acl) acl.push_back(ToProto(entry));
    // The mode has the mask. Without it, the masters would compute a wider one.
    if (!old.acl.empty() && old.acl.front().scope == ns::AclScope::kAccess) {
      const auto mask = static_cast<uint8_t>(old.mode >> 3 & 7);
      acl.push_back(ToProto({.type = ns::AclType::kMask, .name = "", .permission = mask}));
    }
    if (!acl.empty()) {
      JFS_RETURN_IF_FAILED(fs_.ModifyAclEntries(path, acl));
    }
    JFS_RETURN_IF_FAILED(fs_.SetPermission(path, old.mode));
    return fs_.SetTimes(path, old.mtime.value, old.atime.value);
  }

  client::CallChannel* const masters_;
  client::FileSystem fs_;
  const std::string& user_;
  const DeletedTree& tree_;
  const std::function<Result<void>(const Restored&)>& progress_;
  hdfs::GetDatanodeReportResponseProto servers_;
  std::string unfinished_, staging_;  // the same directory, by name and by id
  Restored done_;
};

}  // namespace

Result<Restored> RestoreTree(client::CallChannel* masters, const std::string& user,
                             const DeletedTree& tree, const std::string& target,
                             const std::function<Result<void>(const Restored&)>& progress) {
  return Restorer(masters, user, tree, progress).Run(target);
}

}  // namespace jfs::cli
