#include "sim/namespace_tier/call_generator.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/hash.h"
#include "sim/model/text.h"
#include "sim/model/xattr.h"
#include "sim/model/zones.h"

namespace jfs::sim::model {
namespace {

constexpr const char* kWriters[] = {"writer-1", "writer-2", "DFSClient_NONMAPREDUCE_7_1"};
constexpr size_t kRemembered = 64;

void Collect(const Tree& node, Names* names, std::vector<std::pair<Names, Tree>>* out) {
  out->push_back({*names, node});
  for (const auto& [name, child] : node->children) {
    names->push_back(name);
    Collect(child, names, out);
    names->pop_back();
  }
}

bool ByLeader(const ns::Operation& operation) {
  return std::holds_alternative<ns::FinishDeletes>(operation) ||
         std::holds_alternative<ns::Advance>(operation) ||
         std::holds_alternative<ns::ReleaseLease>(operation) ||
         std::holds_alternative<ns::SetAccessTime>(operation) ||
         // A data server repeats a call only until it is answered.
         std::holds_alternative<ns::StoreBlock>(operation) ||
         std::holds_alternative<ns::EndBlockRecovery>(operation);
}

constexpr const char* kGroups[] = {"staff", "dev", "other", "supergroup"};

}  // namespace

CallGenerator::CallGenerator(uint64_t seed) : random_(Mix64(seed)) {}

ns::Caller CallGenerator::Superuser() { return {"hdfs", {"supergroup"}, true, "10.0.0.1"}; }

ns::CommandBatch CallGenerator::Formation() {
  ns::CommandBatch batch;
  batch.wall = WallMillis(wall_);
  namespaces_ = random_.Chance(1, 4) ? 2 : 1;
  for (uint64_t i = 1; i <= namespaces_; ++i) {
    batch.commands.push_back(
        {0, Superuser(), {}, ns::CreateNamespace{absl::StrCat("namespace-", i)}});
  }
  if (random_.Chance(1, 2)) limits_.min_block_size = random_.Below(32);
  if (random_.Chance(1, 3)) limits_.max_directory_items = random_.Between(2, 7);
  if (random_.Chance(1, 3)) limits_.max_name_bytes = random_.Between(4, 40);
  if (random_.Chance(1, 3)) limits_.max_path_depth = random_.Between(4, 10);
  if (random_.Chance(1, 3)) limits_.max_path_characters = random_.Between(30, 300);
  if (random_.Chance(1, 3)) limits_.retry_cache_millis = random_.Between(1'000, 60'000);
  if (random_.Chance(1, 3)) limits_.max_blocks_per_file = random_.Between(1, 4);
  if (random_.Chance(1, 3)) limits_.max_replication = random_.Between(1, 4);
  if (random_.Chance(1, 2)) limits_.access_time_precision_millis = random_.Below(3'000);
  busy_with_contents_ = random_.Chance(1, 3);
  const bool rare_features = random_.Below(6) >= 3;
  if (ns::SitePolicy& site = limits_.site; rare_features && random_.Chance(1, 2)) {
    if (random_.Chance(1, 3)) site.max_xattrs = random_.Below(3);
    if (random_.Chance(1, 3)) site.max_xattr_bytes = random_.Between(1, 20);
    if (random_.Chance(1, 3)) site.max_objects = random_.Between(10, 60);
    site.checks_permissions = random_.Chance(2, 3);
    site.owners_set_quotas = random_.Chance(1, 2);
    site.protects_subdirectories = random_.Chance(1, 2);
    for (const char* const path : {"/a", "/a/b", "/b/a", "/b/b/a", "/c"}) {
      if (random_.Chance(1, 2)) site.protected_directories.emplace_back(path);
    }
  }
  with_snapshots_ = rare_features && random_.Chance(2, 3);
  if (with_snapshots_) {
    limits_.site.max_objects = 0;
    if (random_.Chance(1, 4)) limits_.max_snapshots = 3;
    if (random_.Chance(1, 3)) limits_.event_bytes = random_.Below(1000);
  }
  batch.commands.push_back({1, Superuser(), {}, limits_});
  // All users may work in the root. Otherwise most calls would fail at its permissions.
  if (random_.Chance(3, 4)) {
    for (uint64_t i = 1; i <= namespaces_; ++i) {
      const auto ns = static_cast<ns::NamespaceId>(i);
      batch.commands.push_back({ns, Superuser(), {}, ns::SetPermission{"/", 0777}});
    }
  }
  with_zones_ = with_snapshots_ && random_.Chance(1, 2);
  return batch;
}

void CallGenerator::Look(const ReferenceNamespace& model, ns::NamespaceId ns) {
  places_.clear();
  Names names;
  std::vector<std::pair<Names, Tree>> all;
  Collect(model.root(ns), &names, &all);
  for (auto& [path, node] : all) places_.push_back({path, std::move(node), Hash64(Join(path))});
  leases_ = model.leases();
  safe_mode_ = model.safe_mode();
}

const CallGenerator::Place& CallGenerator::AnyPlace() {
  const uint64_t salt = random_.Next();
  return *std::min_element(places_.begin(), places_.end(), [&](const Place& a, const Place& b) {
    return Mix64(a.hash ^ salt) < Mix64(b.hash ^ salt);
  });
}

const CallGenerator::Place& CallGenerator::Existing(bool directory) {
  for (int attempt = 0; attempt < 8; ++attempt) {
    const Place& place = AnyPlace();
    if (place.node->directory == directory) return place;
  }
  return AnyPlace();
}

const CallGenerator::Place& CallGenerator::ExistingFile(bool open) {
  for (int attempt = 0; attempt < 12; ++attempt) {
    const Place& place = AnyPlace();
    if (!place.node->directory && place.node->open == open) return place;
  }
  return Existing(/*directory=*/false);
}

std::string CallGenerator::Writer() { return kWriters[random_.Below(std::size(kWriters))]; }

ns::LeaseId CallGenerator::Verdict(const std::string& path) {
  if (!random_.Chance(1, 3)) return 0;
  // A lease that has ended, that belongs to another client, or that does not exist yet.
  if (random_.Chance(1, 4)) return random_.Below(12);
  for (const Place& place : places_) {
    if (!place.node->open || Join(place.names) != path) continue;
    return leases_.at(place.node->holder);
  }
  return 0;
}

ns::Caller CallGenerator::AnyCaller() {
  if (random_.Chance(busy_with_contents_ ? 4 : 2, 5)) return Superuser();
  ns::Caller caller;
  const uint64_t who = random_.Below(4);
  caller.user = kUsers[who];
  // mallory is in no group; alice is in two.
  if (who == 0) caller.groups = {"staff", "dev"};
  if (who == 1) caller.groups = {"dev"};
  if (who == 2) caller.groups = {"other"};
  caller.address = absl::StrCat("10.0.1.", who);
  return caller;
}

ns::CallId CallGenerator::AnyCallId() {
  if (random_.Chance(1, 4)) return {};
  std::string client = "client-id-16-by-";
  client.back() = static_cast<char>('0' + random_.Below(3));
  // A negative number says that the answer should not be remembered.
  if (random_.Chance(1, 40)) return {client, -5};
  return {client, next_call_++};
}

uint16_t CallGenerator::Mode() {
  static constexpr uint16_t kModes[] = {0755, 0777, 01777, 0700, 0000,
                                        0500, 0775, 01770, 0711, 0333};
  if (random_.Chance(1, 6)) return static_cast<uint16_t>(random_.Below(010000));
  return kModes[random_.Below(std::size(kModes))];
}

std::string CallGenerator::Name() {
  const uint64_t kind = random_.Below(40);
  if (kind < 30) return std::string(1, static_cast<char>('a' + random_.Below(6)));
  std::string name;
  switch (kind) {
    case 30:
      return ".";
    case 31:
      return "..";
    case 32:
      return "a:b";
    case 33:
      return "...";
    case 34:
      // Exactly as long as allowed, or one byte longer.
      return std::string(limits_.max_name_bytes + random_.Below(2), 'n');
    case 35:
      return "\xC3\xA4\xE2\x82\xAC\xF0\x9F\x98\x80";  // characters of two, three and four bytes
    case 36:
      return " x ";
    default:
      // Any byte but the two that mean something in paths.
      for (uint64_t left = random_.Between(1, 4); left > 0;) {
        const char c = static_cast<char>(random_.Below(128));
        if (c == '/' || c == ':') continue;
        name += c;
        --left;
      }
      return name;
  }
}

std::string CallGenerator::Disfigure(std::string path) {
  if (!random_.Chance(1, 20)) return path;
  const uint64_t at = random_.Below(path.size());
  switch (random_.Below(5)) {
    case 0:
      return path + "/";
    case 1:
      return path + "//";
    case 2:
      return path.insert(path[at] == '/' ? at : 0, "/");
    case 3:
      return path.substr(1);  // not absolute
    default:
      return path.substr(0, at);
  }
}

std::string CallGenerator::ReservedPath() {
  const Place& place = Existing(/*directory=*/random_.Chance(1, 2));
  const std::string by_id = absl::StrCat("/.reserved/.inodes/", place.node->id);
  switch (random_.Below(8)) {
    case 0:
      return "/.reserved/raw" + Join(place.names);
    case 1:
      return by_id + "/..";
    case 2:
      if (random_.Chance(1, 3)) {
        static constexpr const char* kOdd[] = {"",   "/+16385", "/-1",
                                               "/0", "/x",      "/99999999999999999999"};
        return absl::StrCat("/.reserved/.inodes", kOdd[random_.Below(std::size(kOdd))]);
      }
      return absl::StrCat("/.reserved/.inodes/", random_.Between(16'380, 16'500));
    case 3:
      return random_.Chance(1, 2) ? "/.reserved" : "/.reserved/" + Name();
    case 4:
      return "/.snapshot/" + Name();
    case 5:
      return Join(place.names) + "/.snapshot";
    case 6:
      return absl::StrCat(by_id, "/", Name());
    default:
      return by_id;
  }
}

std::string CallGenerator::Path(bool fresh) {
  const uint64_t kind = random_.Below(20);
  if (kind == 0) return "/";
  if (with_snapshots_ && kind == 4) return SnapshotPath();
  if (kind == 3 && random_.Chance(1, 2)) return ReservedPath();
  // A deep path, sometimes beyond the limits.
  if (kind == 1 && random_.Chance(1, 3)) {
    std::string path;
    const uint64_t levels = limits_.max_path_depth > 20 ? random_.Between(5, 20)
                                                        : limits_.max_path_depth + random_.Below(2);
    for (uint64_t i = 0; i < levels; ++i) {
      path += '/';
      path += static_cast<char>('a' + random_.Below(2));
    }
    return path;
  }
  if (kind == 2 && random_.Chance(1, 4)) {
    std::string path = "/";
    while (path.size() < limits_.max_path_characters + random_.Below(2)) {
      path += path.size() % 100 == 0 ? '/' : 'p';
    }
    return path;
  }
  if (fresh ? kind < 4 : kind < 14) return Disfigure(Join(Existing(random_.Chance(1, 2)).names));
  Names names = Existing(/*directory=*/!random_.Chance(1, 12)).names;
  const uint64_t more = random_.Chance(1, 4) ? random_.Between(2, 4) : 1;
  for (uint64_t i = 0; i < more; ++i) names.push_back(Name());
  return Disfigure(Join(names));
}

ns::CommandBatch CallGenerator::Next(const ReferenceNamespace& model) {
  objects_before_batch_ = objects_;
  ns::CommandBatch batch;
  // Time mostly goes forward. The clock of a new leader may be behind.
  wall_ += random_.Below(400);
  batch.wall = WallMillis(random_.Chance(1, 10) ? wall_ - random_.Below(5'000) : wall_);
  batch.elapsed_millis = random_.Chance(1, 12) ? random_.Below(15'000) : random_.Below(500);
  const uint64_t commands = random_.Chance(1, 4) ? random_.Between(2, 5) : 1;
  for (uint64_t i = 0; i < commands; ++i) {
    if (!recent_.empty() && random_.Chance(1, 12)) {
      const ns::Command& again = recent_[random_.Below(recent_.size())];
      // After some time the first call is forgotten, and this one is executed.
      batch.commands.push_back(again);
      continue;
    }
    ns::Command command;
    command.ns = static_cast<ns::NamespaceId>(random_.Between(1, namespaces_));
    Look(model, command.ns);
    command.operation = AnyOperation();
    const bool own = ByLeader(command.operation) || (with_snapshots_ && random_.Chance(1, 2));
    command.caller = own ? Superuser() : AnyCaller();
    if (!own) command.call = AnyCallId();
    if (command.call.remembered()) recent_.push_back(command);
    if (recent_.size() > kRemembered) recent_.pop_front();
    batch.commands.push_back(std::move(command));
  }
  return batch;
}

ns::ReadRequest CallGenerator::Read(const ReferenceNamespace& model) {
  ns::ReadRequest request;
  request.ns = static_cast<ns::NamespaceId>(random_.Between(1, namespaces_));
  request.caller = AnyCaller();
  Look(model, request.ns);
  request.query = AnyQuery();
  request.wall = WallMillis(wall_);
  return request;
}

PolicySubjects CallGenerator::ListSubjects() const {
  PolicySubjects subjects{{"/a", "/b"},
                          {std::begin(kUsers), std::end(kUsers)},
                          {std::begin(kGroups), std::end(kGroups)},
                          wall_};
  for (const Place& place : places_) {
    subjects.paths.push_back(Join(place.names));
    if (place.node->snapshottable) subjects.paths.push_back(Join(place.names) + "/.snapshot");
  }
  return subjects;
}

// ---- Calls ----
//
// Draws the calls and their arguments.

ns::Operation CallGenerator::AnyCreate() {
  if (random_.Chance(1, 2)) {
    ns::Mkdirs call{Path(true)};
    call.mode = Mode();
    call.create_parent = !random_.Chance(1, 4);
    if (random_.Chance(1, 2)) call.unmasked = Mode();
    return call;
  }
  ns::Create call{Path(!random_.Chance(1, 4))};
  call.mode = Mode();
  call.client_name = Writer();
  call.flags = random_.Chance(1, 8) ? static_cast<uint32_t>(random_.Below(4)) : ns::Create::kCreate;
  if (random_.Chance(1, 3)) call.flags |= ns::Create::kOverwrite;
  call.create_parent = !random_.Chance(1, 4);
  call.replication = random_.Chance(1, 8) ? static_cast<uint32_t>(random_.Below(600))
                                          : static_cast<uint32_t>(random_.Between(1, 3));
  // Only blocks of several chunks can have extents.
  const uint64_t most_bytes = busy_with_contents_ && random_.Chance(1, 2) ? 5000 : 100;
  call.block_size = limits_.min_block_size + random_.Below(most_bytes);
  if (random_.Chance(1, 20)) call.block_size = random_.Below(limits_.min_block_size + 1);
  if (random_.Chance(1, 2)) call.unmasked = Mode();
  call.expired_lease = Verdict(call.path);
  if (random_.Chance(1, 10)) call.policy = static_cast<ns::StoragePolicy>(random_.Below(16));
  return call;
}

ns::Operation CallGenerator::AnyBlockCall(const Place& place, std::string path, ns::InodeId id,
                                          std::string holder,
                                          const std::optional<ns::Block>& last) {
  const Node& file = *place.node;
  const uint64_t kind = random_.Below(10);
  if (kind < 2) {
    return ns::AbandonBlock{last.value_or(ns::Block()), std::move(path), std::move(holder), id};
  }
  if (kind < 6) {
    ns::Fsync call{std::move(path), std::move(holder), id, std::nullopt};
    if (random_.Chance(5, 6)) call.last_block_length = random_.Below(file.block_size + 1);
    return call;
  }
  ns::Block block = last.value_or(ns::Block{5, 5, 5});
  if (last.has_value() && random_.Chance(1, 2)) block.bytes = file.blocks.back().bytes;
  if (kind < 8) return ns::UpdateBlockForPipeline{block, std::move(holder)};
  ns::Block next = block;
  // One of the stamps that were given out since then was meant for this block.
  next.generation_stamp += random_.Below(4);
  next.bytes = random_.Chance(1, 2) ? file.block_size : random_.Below(file.block_size + 1);
  return ns::UpdatePipeline{std::move(holder), block, next, Server()};
}

ns::Operation CallGenerator::AnyWrite() {
  const Place& place = random_.Chance(1, 20) ? Existing(/*directory=*/true)
                                             : ExistingFile(/*open=*/!random_.Chance(1, 8));
  const Node& file = *place.node;
  std::string path = random_.Chance(1, 10) ? Path(false) : Join(place.names);
  ns::InodeId id = random_.Chance(1, 2) ? file.id : 0;
  if (random_.Chance(1, 15)) id = file.id + random_.Below(20);
  std::string holder = file.open ? file.holder : Writer();
  if (random_.Chance(1, 8)) holder = Writer();
  // The block that the client believes to be the last one.
  std::optional<ns::Block> last;
  const size_t back = random_.Chance(1, 8) ? 2 : 1;
  if (file.blocks.size() >= back) last = file.blocks[file.blocks.size() - back];
  if (random_.Chance(1, 20)) last.reset();
  if (last.has_value()) {
    last->object = {};  // clients do not know it
    last->bytes = random_.Chance(1, 3) ? file.block_size : random_.Below(file.block_size + 1);
  }
  if (last.has_value() && random_.Chance(1, 20)) ++last->generation_stamp;
  if (last.has_value() && random_.Chance(1, 20)) last->id += 100;
  const uint64_t kind = random_.Below(12);
  if (kind < 3) return ns::Complete{std::move(path), std::move(holder), id, last};
  if (kind < 7) {
    return AnyBlockCall(place, std::move(path), id, std::move(holder), last);
  }
  const uint32_t servers = random_.Chance(1, 8) ? 0 : 3;
  return ns::AddBlock{std::move(path), std::move(holder), id, last, servers, Server()};
}

std::string CallGenerator::Server() {
  static constexpr const char* kServers[] = {"", "server-1", "server-2,server-1", "a,b,c"};
  return kServers[random_.Below(4)];
}

ns::Operation CallGenerator::AnyVolumeCall() {
  const std::string uri = absl::StrCat("file:///", random_.Below(2));
  if (random_.Chance(1, 4)) return ns::MoveVolume{static_cast<uint32_t>(random_.Below(3)), uri};
  const std::string id(16, random_.Chance(1, 2) ? 'v' : 'w');
  return ns::OpenVolume{uri, id, static_cast<ns::NamespaceId>(random_.Below(3))};
}

ns::Operation CallGenerator::AnyMark() {
  ns::MarkBlock mark = {.fault = static_cast<ns::BlockFault>(random_.Below(4))};
  for (int attempt = 0; attempt < 10 && mark.stamp == 0; ++attempt) {
    const Node& file = *Existing(/*directory=*/false).node;
    mark.file_id = file.id;
    for (const ns::Block& block : file.blocks) {
      if (mark.stamp != 0 && (!block.object.exists() || random_.Chance(1, 2))) continue;
      mark.block = block.id;
      mark.stamp = block.object.stamp;
      if (!block.object.base.empty() && random_.Chance(1, 2))
        mark.stamp = block.object.base[0].stamp;
    }
  }
  if (random_.Chance(1, 10)) ++mark.stamp;
  return mark;
}

ns::Operation CallGenerator::AnyStorageCall() {
  const uint64_t kind = random_.Below(17);
  if (kind == 0 || kind == 3) return AnyVolumeCall();
  if (kind == 4) return ns::HoldObjects{random_.Below(3), 0, random_.Below(3) * 1000};
  if (kind == 5 || kind == 6) return AnyMark();
  if (kind == 1) return ns::ReserveStamps{static_cast<uint32_t>(random_.Between(1, 3))};
  if (kind == 2) return ns::ForgetObjects{{{random_.Below(9), 1, 1}}};
  const Place& place = ExistingFile(/*open=*/!random_.Chance(1, 10));
  const Node& file = *place.node;
  // A repetition has the id of its call. With a new one, it must not follow a newer object.
  const bool may_repeat = objects_ == objects_before_batch_;
  ns::Object object;
  // Stamps below those of blocks were all given out. No two objects have the same one.
  if (!random_.Chance(1, 6) && objects_ < 1000) {
    const auto volume = static_cast<uint32_t>(random_.Chance(1, 15) ? 9 : 1);
    object = {volume, ++objects_, random_.Between(1, file.block_size + 1), 7};
    if (random_.Chance(2, 3))
      object.start = random_.Below(object.bytes) / ns::kExtentAlignment * ns::kExtentAlignment;
  }
  ns::Block last = file.blocks.empty() ? ns::Block{5, 5, 5} : file.blocks.back();
  if (random_.Chance(1, 20)) {
    ++last.id;
  } else if (random_.Chance(1, 6) && may_repeat) {
    object = last.object;  // a data server repeats its call
    object.base.clear();
  }
  if (random_.Chance(1, 10)) last.generation_stamp += random_.Below(3) - 1;
  const bool recovery = file.recovering != random_.Chance(1, 15);
  if (recovery) {
    static constexpr const char* kServers[] = {"", "server-1", "server-2", "c"};
    const uint64_t stamp = random_.Chance(1, 10) ? 0 : last.generation_stamp;
    return ns::EndBlockRecovery{
        file.id, last.id, object, kServers[random_.Below(4)], stamp, random_.Chance(1, 3)};
  }
  if (random_.Chance(1, 8)) return ns::BeginAppend{file.id, last.id, last.generation_stamp};
  return ns::StoreBlock{file.id, last.id, last.generation_stamp, object};
}

ns::Operation CallGenerator::AnyMove() {
  const uint64_t kind = random_.Below(10);
  if (kind < 3) {
    ns::Delete call{Path(false)};
    call.recursive = random_.Chance(1, 3);
    return call;
  }
  if (kind < 6) {
    ns::Rename call{Path(false)};
    call.target = Path(!random_.Chance(1, 3));
    if (random_.Chance(1, 15)) call.target = call.source + "/x";
    return call;
  }
  ns::Rename2 call{Path(false)};
  call.target = Path(random_.Chance(1, 2));
  if (random_.Chance(1, 15)) call.target = call.source + "/x";
  call.overwrite = random_.Chance(1, 2);
  call.to_trash = random_.Chance(1, 5);
  return call;
}

ns::Operation CallGenerator::AnyImport() {
  ns::ImportFile call{Path(true)};
  call.mode = Mode();
  if (random_.Chance(1, 2)) call.user = kUsers[random_.Below(std::size(kUsers))];
  if (random_.Chance(1, 2)) call.group = kGroups[random_.Below(std::size(kGroups))];
  call.mtime = WallMillis(random_.Below(wall_));
  call.atime = WallMillis(random_.Below(wall_));
  call.replication =
      static_cast<uint32_t>(random_.Between(1, std::min<uint64_t>(2, limits_.max_replication)));
  call.block_size = limits_.min_block_size + random_.Between(40, 44);
  // A file's entry holds eight blocks, and the others have rows.
  const uint64_t blocks =
      std::min(random_.Chance(1, 2) ? 2 : uint64_t{12}, limits_.max_blocks_per_file + 1);
  call.length = random_.Below(call.block_size * blocks + 1);
  return call;
}

// Mostly for closed files.
ns::Operation CallGenerator::AnyContentCall() {
  const Place& place = ExistingFile(/*open=*/random_.Chance(1, 5));
  const Node& file = *place.node;
  const std::string path = random_.Chance(1, 12) ? Path(false) : Join(place.names);
  const uint64_t kind = random_.Below(10);
  if (kind < 4) {
    ns::Append call{path};
    call.client_name = Writer();
    call.new_block = random_.Chance(1, 3);
    call.expired_lease = Verdict(path);
    call.server = Server();
    return call;
  }
  if (kind < 7) {
    ns::Truncate call{path};
    call.new_length = random_.Below(file.Length() + 2);
    // The end of a block.
    if (random_.Chance(1, 3) && file.block_size > 0) {
      call.new_length -= call.new_length % file.block_size;
    }
    if (random_.Chance(1, 6)) call.new_length = file.Length();
    if (random_.Chance(1, 2) && file.truncate_last_to.has_value()) {
      call.new_length = file.Length() - file.blocks.back().bytes + *file.truncate_last_to;
    }
    call.client_name = Writer();
    call.expired_lease = Verdict(path);
    return call;
  }
  return AnyConcat();
}

ns::Operation CallGenerator::AnyConcat() {
  // Mostly files of one directory that are not empty.
  const auto siblings_of = [this](const Place& place) {
    std::vector<const Place*> siblings;
    for (const Place& other : places_) {
      if (place.names.empty() || other.names.size() != place.names.size()) continue;
      if (other.names == place.names || other.node->directory) continue;
      if (other.node->blocks.empty() && !random_.Chance(1, 10)) continue;
      if (std::equal(other.names.begin(), other.names.end() - 1, place.names.begin())) {
        siblings.push_back(&other);
      }
    }
    return siblings;
  };
  const Place* target = &ExistingFile(/*open=*/false);
  std::vector<const Place*> siblings = siblings_of(*target);
  for (int attempt = 0; attempt < 8 && siblings.empty(); ++attempt) {
    target = &ExistingFile(/*open=*/false);
    siblings = siblings_of(*target);
  }
  ns::Concat call{random_.Chance(1, 12) ? Path(false) : Join(target->names), {}};
  const uint64_t sources = random_.Chance(1, 8) ? 0 : random_.Between(1, 2);
  for (uint64_t i = 0; i < sources; ++i) {
    if (siblings.empty() || random_.Chance(1, 10)) {
      call.sources.push_back(Path(false));
      continue;
    }
    const size_t which = random_.Below(siblings.size());
    call.sources.push_back(Join(siblings[which]->names));
    if (!random_.Chance(1, 8)) siblings.erase(siblings.begin() + static_cast<ptrdiff_t>(which));
  }
  return call;
}

ns::Operation CallGenerator::AnyLeaseCall() {
  if (random_.Chance(1, 2)) {
    const Place& place = ExistingFile(/*open=*/!random_.Chance(1, 6));
    return ns::RecoverLease{random_.Chance(1, 8) ? Path(false) : Join(place.names), Writer()};
  }
  ns::ReleaseLease call;
  if (leases_.empty()) return ns::ReleaseLease{Writer(), random_.Below(5)};
  auto lease = leases_.begin();
  std::advance(lease, static_cast<ptrdiff_t>(random_.Below(leases_.size())));
  // Sometimes an earlier lease of this holder.
  return ns::ReleaseLease{lease->first,
                          random_.Chance(1, 4) ? random_.Below(lease->second + 1) : lease->second,
                          random_.Below(3)};
}

ns::Operation CallGenerator::AnyQuota() {
  const Place& place = Existing(/*directory=*/!random_.Chance(1, 10));
  ns::SetQuota call{random_.Chance(1, 10) ? Path(false) : Join(place.names)};
  const Count count = CountAll(place.node);
  const auto near = [this](uint64_t used, uint64_t margin) {
    if (random_.Chance(1, 8)) return ns::SetQuota::kReset;
    if (random_.Chance(1, 30)) return int64_t{-2};
    return static_cast<int64_t>(used + random_.Below(margin)) -
           static_cast<int64_t>(random_.Chance(1, 4) ? used / 2 : 0);
  };
  if (random_.Chance(2, 3)) call.names = near(count.names(), 4);
  if (random_.Chance(2, 3)) call.space = near(count.space, limits_.min_block_size * 6 + 400);
  if (random_.Chance(1, 5)) call.storage_type = static_cast<uint8_t>(random_.Between(1, 2));
  return call;
}

std::vector<ns::AclEntry> CallGenerator::AclEntries() {
  std::vector<ns::AclEntry> entries;
  uint64_t left = random_.Between(0, 5);
  if (random_.Chance(1, 20)) {
    // About as many as an ACL can have, and nothing else wrong.
    const auto scope = static_cast<ns::AclScope>(random_.Below(2));
    for (left = random_.Between(26, 31); left > 0; --left) {
      entries.push_back(
          {.scope = scope, .type = ns::AclType::kUser, .name = absl::StrCat("u", left)});
    }
  }
  const bool base = random_.Chance(1, 2);
  for (int type = 0; base && type < 4; ++type) {
    // Sometimes with a mask.
    if (type == 2 && random_.Chance(3, 4)) continue;
    ns::AclEntry entry;
    entry.type = static_cast<ns::AclType>(type);
    entry.permission = static_cast<uint8_t>(random_.Below(8));
    entries.push_back(entry);
  }
  for (uint64_t i = 0; i < left; ++i) {
    ns::AclEntry entry;
    if (random_.Chance(1, 3)) entry.scope = ns::AclScope::kDefault;
    entry.type = random_.Chance(2, 3) ? ns::AclType::kUser : ns::AclType::kGroup;
    if (random_.Chance(1, 6)) entry.type = static_cast<ns::AclType>(random_.Below(4));
    const bool user = entry.type == ns::AclType::kUser;
    const bool named = random_.Chance(3, 4) && entry.type != ns::AclType::kMask &&
                       entry.type != ns::AclType::kOther;
    if (named || random_.Chance(1, 20)) {
      entry.name = user ? kUsers[random_.Below(4)] : kGroups[random_.Below(4)];
    }
    entry.permission = static_cast<uint8_t>(random_.Below(8));
    entries.push_back(entry);
  }
  return entries;
}

ns::Operation CallGenerator::AnyAcl() {
  std::string path =
      random_.Chance(1, 8) ? Path(false) : Join(Existing(/*directory=*/random_.Chance(2, 3)).names);
  switch (random_.Below(10)) {
    case 0:
      return ns::RemoveAcl{std::move(path)};
    case 1:
      return ns::RemoveDefaultAcl{std::move(path)};
    case 2:
    case 3:
      return ns::RemoveAclEntries{std::move(path), AclEntries()};
    case 4:
    case 5:
    case 6:
      return ns::SetAcl{std::move(path), AclEntries()};
    default:
      return ns::ModifyAclEntries{std::move(path), AclEntries()};
  }
}

ns::XAttrName CallGenerator::XAttrName() {
  if (random_.Chance(1, 8)) return UnreadableBySuperuser();
  static constexpr const char* kNames[] = {"a", "b", "c", "", "\xC3\xA4"};
  auto space = ns::XAttrNamespace::kUser;
  if (random_.Chance(1, 4)) space = static_cast<ns::XAttrNamespace>(random_.Below(5));
  return {space, kNames[random_.Below(std::size(kNames))]};
}

ns::Operation CallGenerator::AnyXAttr() {
  std::string path = Path(false);
  if (random_.Chance(1, 4)) return ns::RemoveXAttr{std::move(path), XAttrName()};
  ns::SetXAttr call{std::move(path)};
  call.xattr.name = XAttrName();
  call.xattr.value = std::string(random_.Below(4), 'v');
  if (random_.Chance(1, 20)) call.xattr.value = std::string(16380 + random_.Below(7), 'v');
  if (random_.Chance(1, 2)) call.flags = static_cast<uint32_t>(random_.Below(4));
  return call;
}

ns::Operation CallGenerator::AnyAttributeCall() {
  const uint64_t kind = random_.Below(34);
  if (kind < 4) {
    ns::SetTimes call{Path(false)};
    if (random_.Chance(2, 3)) call.mtime = WallMillis(wall_ - 1000 + random_.Below(2000));
    if (random_.Chance(1, 2)) call.atime = WallMillis(wall_ - 1000 + random_.Below(2000));
    return call;
  }
  if (kind < 7) {
    ns::SetStoragePolicy call{Path(false)};
    if (random_.Chance(2, 3)) call.policy = static_cast<ns::StoragePolicy>(random_.Below(16));
    return call;
  }
  if (kind < 10) {
    ns::SetPermission call{Path(false)};
    call.mode = Mode();
    return call;
  }
  if (kind < 15) {
    ns::SetOwner call{Path(false)};
    if (random_.Chance(1, 2)) call.user = kUsers[random_.Below(std::size(kUsers))];
    if (random_.Chance(1, 2)) call.group = kGroups[random_.Below(std::size(kGroups))];
    return call;
  }
  if (kind < 18) {
    ns::SetReplication call{random_.Chance(1, 4) ? Path(false)
                                                 : Join(Existing(/*directory=*/false).names)};
    call.replication = random_.Chance(1, 8) ? static_cast<uint32_t>(random_.Below(600))
                                            : static_cast<uint32_t>(random_.Between(1, 4));
    return call;
  }
  if (kind < 20) {
    const Place& place = Existing(/*directory=*/false);
    ns::SetAccessTime call{Join(place.names)};
    call.file_id = place.node->id + (random_.Chance(1, 5) ? 1 : 0);
    return call;
  }
  if (kind < 28) return AnyAcl();
  return AnyXAttr();
}

ns::Operation CallGenerator::AnyOperation() {
  if (safe_mode_ ? random_.Chance(1, 3) : random_.Chance(1, 200)) {
    return ns::SetSafeMode{!safe_mode_ || random_.Chance(1, 6)};
  }
  if (with_zones_ && random_.Chance(1, 4)) return AnyZoneCall();
  if (with_snapshots_ && random_.Chance(1, 3)) return AnySnapshotCall();
  if (busy_with_contents_ && random_.Chance(3, 4)) {
    const uint64_t kind = random_.Below(20);
    if (kind < 2) return AnyImport();
    if (kind < 7) return AnyContentCall();
    if (kind < 13) return AnyWrite();
    return kind < 19 ? AnyStorageCall() : AnyLeaseCall();
  }
  const uint64_t kind = random_.Below(100);
  if (kind < 24) return AnyCreate();
  if (kind < 38) return AnyWrite();
  if (kind < 41) return AnyStorageCall();
  if (kind < 58) return AnyMove();
  if (kind < 63) return AnyImport();
  if (kind < 71) return AnyContentCall();
  if (kind < 75) return AnyLeaseCall();
  if (kind < 79 && !with_snapshots_) return AnyQuota();
  if (kind < 98) return AnyAttributeCall();
  if (kind < 99) return ns::FinishDeletes{static_cast<uint32_t>(random_.Between(1, 5))};
  if (random_.Chance(1, 2)) return AnyNamespaceRename();
  if (random_.Chance(1, 4)) return ns::FinalizeUpgrade{};
  return ns::Advance{};
}

ns::Operation CallGenerator::AnyNamespaceRename() {
  static constexpr const char* kNames[] = {"namespace-1", "namespace-2", "c", "d", "not/a/name"};
  const char* const from = kNames[random_.Below(4)];
  return ns::RenameNamespace{from, kNames[random_.Below(std::size(kNames))]};
}

ns::Query CallGenerator::AnyQuery() {
  std::string path = Path(false);
  if (with_zones_ && random_.Chance(1, 5)) {
    if (random_.Chance(1, 2)) return ns::GetZone{std::move(path)};
    return ns::ListZones{AnyPlace().node->id - 1, 2,
                         static_cast<ns::ListZones::Which>(random_.Below(3))};
  }
  switch (random_.Below(14)) {
    case 0:
      return ns::GetFileInfo{std::move(path)};
    case 1:
    case 2: {
      // Entries there have the time at which the namespace was started. The model does not know it.
      if (path == "/.reserved") path = "/";
      ns::GetListing query{std::move(path)};
      if (random_.Chance(1, 2)) query.start_after = Name();
      query.limit = static_cast<uint32_t>(random_.Between(1, 4));
      query.need_locations = random_.Chance(1, 3);
      return query;
    }
    case 3:
      return ns::GetContentSummary{std::move(path)};
    case 4:
      return ns::GetLocatedFileInfo{std::move(path)};
    case 5:
      return ns::GetQuotaUsage{std::move(path)};
    case 6:
      return ns::IsFileClosed{std::move(path)};
    case 7:
      return ns::CheckAccess{std::move(path), static_cast<uint8_t>(random_.Below(8))};
    case 8:
      return ns::GetAclStatus{std::move(path)};
    case 9: {
      ns::GetXAttrs query{std::move(path), {}};
      const uint64_t names = random_.Below(3);
      for (uint64_t i = 0; i < names; ++i) query.names.push_back(XAttrName());
      return query;
    }
    case 10:
      return ns::ListXAttrs{std::move(path)};
    case 11: {
      ns::ListOpenFiles query;
      if (random_.Chance(1, 3)) query.start_after = Existing(/*directory=*/false).node->id;
      if (random_.Chance(1, 2)) query.below = Join(Existing(/*directory=*/true).names);
      query.limit = static_cast<uint32_t>(random_.Between(1, 4));
      return query;
    }
    case 12:
      return ns::GetSafeMode{};
    default: {
      ns::GetBlockLocations query{std::move(path)};
      if (random_.Chance(1, 2)) query.offset = random_.Below(300);
      if (random_.Chance(1, 2)) query.length = random_.Between(1, 300);
      return query;
    }
  }
}

const CallGenerator::Place& CallGenerator::Snapshottable() {
  for (int attempt = 0; attempt < 30; ++attempt) {
    if (const Place& place = AnyPlace(); place.node->snapshottable) return place;
  }
  return AnyPlace();
}

std::string CallGenerator::SnapshotPath() {
  const Place& root = Snapshottable();
  std::vector<std::pair<Names, Tree>> all = {{root.names, nullptr}};
  all[0].first.emplace_back(".snapshot");
  for (const auto& [name, snapshot] : root.node->snapshots) {
    Names names = all[0].first;
    names.push_back(name);
    Collect(snapshot.copy, &names, &all);
  }
  Names names = all[random_.Below(all.size())].first;
  if (random_.Chance(1, 8)) names.push_back(Name());
  return Join(names);
}

ns::Operation CallGenerator::AnySnapshotCall() {
  const uint64_t kind = random_.Below(24);
  const Place& root = Snapshottable();
  const std::string path = random_.Chance(1, 12) ? Path(false) : Join(root.names);
  if (kind < 2 || (!root.node->snapshottable && kind < 12)) {
    const Names& names = Existing(/*directory=*/true).names;
    // Mostly beside each other, so that inodes move between them.
    const bool allow = random_.Chance(1, names.empty() && !busy_with_contents_ ? 8 : 1);
    return ns::AllowSnapshots{Join(names, std::min<size_t>(names.size(), kind == 0 ? 2 : 1)),
                              allow};
  }
  if (kind < 8) return ns::CreateSnapshot{path, random_.Chance(1, 20) ? "" : Name()};
  if (kind < 12) return ns::DeleteSnapshot{path, Name()};
  if (kind == 12) return ns::RenameSnapshot{path, Name(), Name()};
  if (kind == 13)
    return random_.Chance(1, 2) ? ns::Operation(ns::AllowSnapshots{path, false})
                                : ns::ScheduleSnapshots{path,
                                                        {static_cast<uint32_t>(random_.Below(3)),
                                                         static_cast<uint32_t>(random_.Below(3))}};
  if (kind == 14) return ns::RunSchedule{root.node->id};
  if (kind < 18) return ns::FinishDeletes{static_cast<uint32_t>(random_.Between(1, 30))};
  const std::string source = Join(AnyPlace().names);
  if (kind == 18) return ns::Delete{source, true};
  return ns::Rename{source, Join(kind < 21 ? root.names : Existing(/*directory=*/true).names)};
}

ns::NewEdek CallGenerator::AnyEdek() {
  const std::string key = random_.Chance(1, 4) ? "other" : "key";
  return {key,
          {absl::StrCat(random_.Next()), std::string(16, random_.Chance(1, 2) ? 'a' : 'b'),
           absl::StrCat(key, "@", random_.Below(3))},
          random_.Chance(1, 4) ? 0 : UINT64_MAX};
}

ns::Operation CallGenerator::AnyReencryptionCall() {
  const Place* zone = &AnyPlace();
  for (int attempt = 0; attempt < 20 && !ZoneKeyOf(*zone->node); ++attempt) zone = &AnyPlace();
  const ns::NewEdek key = AnyEdek();
  if (random_.Chance(1, 2))
    return ns::ReencryptZone{Join(zone->names), random_.Chance(3, 4), key.key_name,
                             key.edek.version};
  const ns::Reencryption& progress = zone->node->reencryption;
  ns::ReplaceEdeks call{zone->node->id, random_.Chance(1, 8) ? 1 : progress.began,
                        random_.Chance(1, 8) ? "" : progress.cursor,
                        random_.Chance(1, 3) ? "" : Name()};
  for (int i = 0; i < 3; ++i) {
    const Node& file = *Existing(/*directory=*/false).node;
    call.files.push_back(
        {file.id, random_.Chance(1, 8) ? key.edek : EdekOf(file).value_or(key.edek), key.edek});
  }
  return call;
}

ns::Operation CallGenerator::AnyZoneCall() {
  const uint64_t kind = random_.Below(20);
  const ns::NewEdek key = AnyEdek();
  const ns::ZoneKey zone{key.key_name,
                         random_.Chance(1, 8) ? ns::CipherSuite::kNone : ns::CipherSuite::kAesCtr};
  if (kind < 2) return ns::CreateZone{Path(false), zone};
  if (kind < 7) return AnyReencryptionCall();
  if (kind < 10) {
    const std::string path = "/.reserved/raw" + Join(AnyPlace().names);
    const ns::XAttr xattr = random_.Chance(1, 3)
                                ? ns::XAttr{ns::ZoneXAttrName(), ns::EncodeZoneKey(zone)}
                                : ns::XAttr{ns::EdekXAttrName(), ns::EncodeEdek(key.edek)};
    return kind == 7 ? ns::Operation(ns::RemoveXAttr{path, xattr.name}) : ns::SetXAttr{path, xattr};
  }
  ns::Operation call = AnyCreate();
  if (auto* const create = std::get_if<ns::Create>(&call)) create->key = key;
  return call;
}

}  // namespace jfs::sim::model
