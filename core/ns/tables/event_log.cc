#include "core/ns/tables/event_log.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/archive.h"
#include "core/base/knobs.h"
#include "core/base/status_macros.h"
#include "core/ns/rows/keys.h"

namespace jfs::ns {
namespace {

constexpr uint8_t kEventRowVersion = 1;
// Sizes of decoded events. A command with more than the second, such as a mkdirs of a thousand
// levels below a very deep directory, is recorded as a gap.
constexpr uint64_t kMaxCommandEventBytes = 32 << 20;
constexpr size_t kMaxTrimmedEventRows = 4096;

uint64_t BytesOfEvent(const FileEvent& event) {
  uint64_t bytes = 64 + event.path.size() + event.target.size() + event.owner.size() +
                   event.group.size() + event.xattr.name.name.size() + event.xattr.value.size();
  for (const AclEntry& entry : event.acl) bytes += entry.name.size();
  return bytes;
}

// All but path, position and time.
template <typename Archive, typename E>
void EventFields(Archive a, E& event) {
  using enum FileEvent::Kind;
  a.Choice(event.kind, kRemoveXAttr);
  a(event.ns);
  const auto is = [&event](auto... kinds) { return ((event.kind == kinds) || ...); };
  if (is(kRename)) a(event.target);
  if (is(kCreateFile, kCreateDirectory, kOwner)) {
    a(event.owner, event.group);
  }
  if (is(kCreateFile, kCreateDirectory, kMode)) a(event.mode);
  if (is(kCreateFile, kReplication)) a(event.replication);
  if (is(kCreateFile, kClose, kTruncate)) a(event.bytes);
  if (is(kCreateFile, kAppend)) a(event.flag);
  if (is(kTimes)) {
    a(event.mtime, event.atime);
  }
  if (is(kAcl)) a(event.acl);
  if (is(kSetXAttr, kRemoveXAttr)) a(event.xattr);
}

EventRow DecodeEventRowHead(Decoder* in) {
  if (in->U8() != kEventRowVersion) in->Fail();
  return {in->Varint(), in->Varint(), in->Varint()};
}

uint64_t PackedPosition(const CountersRecord& counters) {
  return Position::Of(counters.lineage, counters.sequence).packed;
}

}  // namespace

// Each path is stored as the length of its common prefix with the one before, and the rest.
std::string EncodeRecord(const EventRow& row) {
  std::string bytes;
  bytes.reserve(kUsualEncodedBytes);
  Encoder out(&bytes);
  out.U8(kEventRowVersion);
  for (const uint64_t number :
       {row.previous, row.offset, row.log_time_millis, row.events.front().time.value})
    out.Varint(number);
  uint64_t position = row.previous;
  std::string_view path;
  for (const FileEvent& event : row.events) {
    out.Varint(event.position - std::exchange(position, event.position));
    const auto common =
        static_cast<size_t>(std::ranges::mismatch(path, event.path).in1 - path.begin());
    path = event.path;
    out.Varint(common);
    out.Bytes(path.substr(common));
    EventFields(OutArchive(&out), event);
  }
  return bytes;
}

bool DecodeRecord(std::string_view bytes, EventRow* row) {
  Decoder in(bytes);
  *row = DecodeEventRowHead(&in);
  const WallMillis time(in.Varint());
  uint64_t position = row->previous, decoded = 0;
  std::string path;
  while (in.ok() && !in.rest().empty() &&
         decoded <= LimitOf(Knob::kEventRowBytes) + kMaxCommandEventBytes) {
    position += in.Varint();
    path.resize(in.VarintUpTo(path.size()));
    path += in.Bytes();
    row->events.push_back({.path = path, .position = position, .time = time});
    EventFields(InArchive(&in), row->events.back());
    decoded += BytesOfEvent(row->events.back());
  }
  return in.Done() && !row->events.empty();
}

absl::StatusOr<EventPage> ReadEvents(const kv::View& view, const CountersRecord& counters,
                                     NamespaceId ns, const ListEvents& query, PlantedBugs bugs) {
  // A reader from an earlier lineage, or from the future, may have seen events that were undone.
  const uint64_t from = std::clamp(query.from, Position::Of(counters.lineage, 1).packed,
                                   PackedPosition(counters) + 1);
  EventPage page{from, from - 1};
  // A page can begin after a gap, but must end before one.
  const auto goes_on_after = [&](uint64_t previous) {
    if (previous <= page.last || bugs.Has(PlantedBug::kN42GapUnreported)) return true;
    if (page.last >= page.first) return false;
    page = {previous + 1, previous};
    return true;
  };
  uint64_t events = 0, bytes = 0;
  const auto at = view.Scan(PrefixOf(Prefix::kEvents, from), EndOf(PrefixOf(Prefix::kEvents)));
  for (; at->Valid(); at->Next()) {
    EventRow row;
    if (!DecodeRecord(at->value(), &row)) return CorruptRow(at->key());
    if (!goes_on_after(row.previous)) return page;
    for (FileEvent& event : row.events) {
      if (event.position < from) continue;
      if (event.position > page.last &&
          (events >= std::max(query.limit, 1u) || Reaches(Knob::kEventPageBytes, bytes)))
        return page;
      page.last = event.position;
      ++events;
      bytes += BytesOfEvent(event);
      if (event.ns == ns) page.events.push_back(std::move(event));
    }
  }
  JFS_RETURN_IF_ERROR(at->status());
  if (goes_on_after(counters.last_event)) page.last = std::max(page.last, PackedPosition(counters));
  return page;
}

void EventLog::Add(FileEvent&& event) {
  command_bytes_ += BytesOfEvent(event);
  if (command_bytes_ <= kMaxCommandEventBytes) row_.events.push_back(std::move(event));
}

void EventLog::EndCommand(bool mutation, CountersRecord* counters, RowWriter* rows) {
  const uint64_t bytes = std::exchange(command_bytes_, 0);
  if (!mutation || bytes > kMaxCommandEventBytes) {
    row_.events.resize(ended_);
    if (mutation) Restart(counters, rows);
    return;
  }
  for (; ended_ < row_.events.size(); ++ended_) {
    row_.events[ended_].position = PackedPosition(*counters);
    row_.events[ended_].time = counters->wall;
  }
  row_bytes_ += bytes;
  if (Reaches(Knob::kEventRowBytes, row_bytes_)) Flush(counters, rows);
}

void EventLog::Flush(CountersRecord* counters, RowWriter* rows) {
  if (row_.events.empty()) return;
  row_.previous = std::exchange(counters->last_event, row_.events.back().position);
  row_.offset = counters->event_bytes;
  row_.log_time_millis = counters->log_time_millis;
  const std::string key = PrefixOf(Prefix::kEvents, counters->last_event),
                    value = EncodeRecord(row_);
  rows->Insert(key, value);
  counters->event_bytes += key.size() + value.size();
  row_.events.clear();
  ended_ = row_bytes_ = 0;
  unread_ = true;
}

void EventLog::Restart(CountersRecord* counters, RowWriter* rows) {
  Flush(counters, rows);
  counters->last_event = PackedPosition(*counters);
}

absl::Status EventLog::ReadAhead(const kv::View& view) {
  const std::string all = PrefixOf(Prefix::kEvents);
  // Not from the first key: the store would have to skip all that were deleted.
  const auto at = view.Scan(std::max(all, read_through_ + '\0'), EndOf(all));
  for (; at->Valid() && !Reaches(Knob::kEventRowsAhead, oldest_.size()); at->Next()) {
    Decoder in(at->value());
    const EventRow head = DecodeEventRowHead(&in);
    if (!in.ok()) return CorruptRow(at->key());
    read_through_ = at->key();
    oldest_.push_back(
        {read_through_, RowHash(at->key(), at->value()), head.offset, head.log_time_millis});
  }
  unread_ = at->Valid();
  return at->status();
}

absl::Status EventLog::Trim(const kv::View& view, const CountersRecord& counters,
                            uint64_t max_bytes, uint64_t max_millis, RowWriter* rows) {
  for (size_t removed = 0; removed < kMaxTrimmedEventRows; ++removed) {
    if (oldest_.empty() && unread_) JFS_RETURN_IF_ERROR(ReadAhead(view));
    if (oldest_.empty()) break;
    const Oldest& row = oldest_.front();
    if (counters.event_bytes - row.offset <= max_bytes &&
        counters.log_time_millis - row.log_time_millis < max_millis)
      break;
    rows->Remove(row.key, row.hash);
    oldest_.pop_front();
  }
  return absl::OkStatus();
}

}  // namespace jfs::ns
