#include "core/import/import_plan.h"

#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"

namespace jfs::importer {
namespace {

constexpr uint64_t kMaxBlocks = 10000;  // HDFS's default limit for a file
// The owner needs these bits, or the directory could not be filled.
constexpr uint32_t kOwnerMayFill = 0700;

// HDFS has no setuid and setgid bits.
uint16_t ModeOf(uint32_t local) { return static_cast<uint16_t>(local & 01777); }

}  // namespace

struct ImportPlan::Directory {
  std::string path;
  LocalEntry entry;
  std::string user, group;
  std::shared_ptr<Directory> parent;
  // What must end before the attributes can be set: the listing, the operations in the directory,
  // and its subdirectories. After that: what must end before the parent can continue.
  uint64_t waits_for = 1;
  bool made = false;    // its mkdirs is finished
  bool failed = false;  // its mkdirs was not executed
  bool attributes_out = false;
};

ImportPlan::ImportPlan(ImportOptions options, size_t capacity, Report report,
                       std::unique_ptr<Monitor> monitor)
    : options_(std::move(options)),
      capacity_(capacity),
      report_(std::move(report)),
      monitor_(std::move(monitor)) {
  CHECK(capacity_ > 0);
}

std::string ImportPlan::PathOf(const LocalEntry& entry) const {
  const std::string& top = options_.destination;
  return Concat(top, entry.path.empty() || top.ends_with('/') ? "" : "/", entry.path);
}

void ImportPlan::Push(Planned planned, std::deque<Planned>* queue) {
  const MonitorLock lock(*monitor_);
  lock.Await([&] { return stopped_ || queue->size() < capacity_; });
  if (stopped_) return;
  ++planned.directory->waits_for;
  ++unfinished_;
  queue->push_back(std::move(planned));
  monitor_->NotifyAll();
}

void ImportPlan::EnterDirectory(const LocalEntry& entry) {
  auto directory = std::make_shared<Directory>();
  directory->path = PathOf(entry);
  directory->entry = entry;
  if (options_.keep_owner) {
    directory->user = options_.user_name(entry.uid);
    directory->group = options_.group_name(entry.gid);
  }
  {
    const MonitorLock lock(*monitor_);
    ++counts_.directories;
    if (!open_.empty()) {
      directory->parent = open_.back();
      ++directory->parent->waits_for;
    }
  }
  open_.push_back(directory);
  Push({ns::Mkdirs{.path = directory->path, .mode = ModeOf(entry.mode | kOwnerMayFill)}, directory},
       &planned_);
}

void ImportPlan::LeaveDirectory() {
  const MonitorLock lock(*monitor_);
  Release(std::move(open_.back()));
  open_.pop_back();
}

void ImportPlan::File(const LocalEntry& entry) {
  ns::ImportFile file{.path = PathOf(entry),
                      .mode = ModeOf(entry.mode),
                      .mtime = WallMillis(entry.mtime_millis),
                      .atime = WallMillis(entry.atime_millis),
                      .replication = options_.replication,
                      .block_size = options_.block_size,
                      .length = entry.bytes};
  if (options_.keep_owner) {
    file.user = options_.user_name(entry.uid);
    file.group = options_.group_name(entry.gid);
  }
  while (entry.bytes / file.block_size >= kMaxBlocks) file.block_size *= 2;
  Planned planned{std::move(file), open_.back()};
  {
    const MonitorLock lock(*monitor_);
    ++counts_.files;
    counts_.bytes += entry.bytes;
  }
  if (!options_.copies_contents) return Push(std::move(planned), &planned_);
  planned.source = entry.path;
  Push(std::move(planned), &files_);
}

void ImportPlan::Skip(const std::string& path, std::string_view reason) {
  {
    const MonitorLock lock(*monitor_);
    ++counts_.skipped;
  }
  report_(path, reason, /*skipped=*/true);
}

void ImportPlan::Trouble(const std::string& path, const absl::Status& status) {
  {
    const MonitorLock lock(*monitor_);
    ++counts_.unreadable;
  }
  report_(path, std::string(status.message()), /*skipped=*/false);
}

bool ImportPlan::Stopped() {
  if (options_.interrupted()) Stop();
  const MonitorLock lock(*monitor_);
  return stopped_;
}

void ImportPlan::WalkEnded() {
  const MonitorLock lock(*monitor_);
  walk_ended_ = true;
  monitor_->NotifyAll();
}

void ImportPlan::PlanAttributes(const std::shared_ptr<Directory>& directory) {
  const auto plan = [&](ns::Operation operation) {
    ++directory->waits_for;
    ++unfinished_;
    attributes_.push_back({std::move(operation), directory});
  };
  const LocalEntry& entry = directory->entry;
  if (options_.keep_owner) plan(ns::SetOwner{directory->path, directory->user, directory->group});
  plan(ns::SetTimes{directory->path, WallMillis(entry.mtime_millis),
                    WallMillis(entry.atime_millis)});
  // The mode comes last, because it may take away the right to do the rest.
  plan(ns::SetPermission{directory->path, ModeOf(entry.mode)});
  directory->attributes_out = true;
  monitor_->NotifyAll();
}

void ImportPlan::Release(std::shared_ptr<Directory> directory) {
  while (directory != nullptr) {
    CHECK(directory->waits_for > 0);
    if (--directory->waits_for > 0) return;
    if (!directory->failed && !directory->attributes_out && !stopped_)
      return PlanAttributes(directory);
    directory = directory->parent;
  }
}

std::vector<ImportPlan::Planned> ImportPlan::Take(size_t max, size_t enough) {
  const MonitorLock lock(*monitor_);
  const auto ready = [&] { return planned_.size() + attributes_.size(); };
  lock.Await([&] {
    return stopped_ || ready() >= enough || (walk_ended_ && (ready() > 0 || unfinished_ == 0));
  });
  std::vector<Planned> out;
  if (stopped_) return out;
  for (std::deque<Planned>* queue : {&attributes_, &planned_}) {
    while (out.size() < max && !queue->empty()) {
      out.push_back(std::move(queue->front()));
      queue->pop_front();
    }
  }
  if (!out.empty()) monitor_->NotifyAll();
  return out;
}

std::optional<ImportPlan::Planned> ImportPlan::TakeFile() {
  const MonitorLock lock(*monitor_);
  lock.Await(
      [&] { return stopped_ || (files_.empty() ? walk_ended_ : files_.front().directory->made); });
  if (stopped_ || files_.empty()) return std::nullopt;
  Planned out = std::move(files_.front());
  files_.pop_front();
  monitor_->NotifyAll();
  return out;
}

void ImportPlan::Finished(const Planned& planned, bool done) {
  const MonitorLock lock(*monitor_);
  CHECK(unfinished_ > 0);
  if (std::holds_alternative<ns::Mkdirs>(planned.operation)) {
    planned.directory->made = true;
    planned.directory->failed = !done;
    if (options_.copies_contents) monitor_->NotifyAll();
    if (options_.bugs.Has(PlantedBug::kM03AttributesBeforeContents))
      PlanAttributes(planned.directory);
  }
  Release(planned.directory);
  if (--unfinished_ == 0) monitor_->NotifyAll();
}

void ImportPlan::Stop() {
  const MonitorLock lock(*monitor_);
  stopped_ = true;
  monitor_->NotifyAll();
}

WalkCounts ImportPlan::counts() const {
  const MonitorLock lock(*monitor_);
  return counts_;
}

}  // namespace jfs::importer
