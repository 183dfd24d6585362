#include "sim/oracle/corrupt_log.h"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include "core/base/concat.h"
#include "core/log/segment_header.h"
#include "core/node/startup/founding.h"
#include "core/node/startup/startup.h"
#include "sim/oracle/durability.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

// Returns what it has done.
std::string DamageLogFiles(VirtualDisk::Files* files, const VirtualDisk::Files& foreign,
                           uint64_t block_bytes, Random* random) {
  const auto any = [&](auto& all) {
    return std::next(all.begin(), static_cast<int>(random->Below(all.size())));
  };
  const auto file = any(*files);
  const std::string name = file->first;
  std::string& bytes = file->second;
  // Most of a segment is unused, and its header decides much.
  const auto any_block = [&](const std::string& of) {
    const uint64_t used = std::min(of.find_last_not_of('\0') + 1, of.size()) / block_bytes + 1;
    return std::min<uint64_t>(random->Chance(1, 4) ? 0 : random->Below(used) * block_bytes,
                              of.size());
  };
  const uint64_t at = any_block(bytes), kind = random->Below(11);
  const uint64_t length = std::min(bytes.size() - at, random->Between(1, 3) * block_bytes);
  if (kind == 0) {
    files->erase(file);
  } else if (kind == 1) {
    bytes.resize(at + (random->Chance(1, 2) ? 0 : random->Below(block_bytes)));
  } else if (kind == 2) {
    bytes.replace(at, length, length, '\0');
  } else if (kind == 3 || kind == 4) {
    const std::string& source =
        kind == 3 || foreign.empty() ? any(*files)->second : any(foreign)->second;
    const std::string block = source.substr(any_block(source), length);
    bytes.replace(at, block.size(), block);
  } else if (kind == 5 || kind == 6) {
    const uint64_t number = random->Chance(1, 4) ? UINT64_MAX : random->Between(1, 12);
    const std::string other =
        random->Chance(3, 4) ? log::SegmentFileName(number) : log::SpareFileName(number);
    (*files)[random->Chance(1, 8) ? "notes" : other] = std::string(bytes);
    if (kind == 6) files->erase(name);
  } else if (kind == 7 && !foreign.empty()) {
    bytes = any(foreign)->second;
  } else if (kind == 8) {
    for (auto& [other, content] : *files)
      std::fill_n(content.begin(), std::min(content.size(), block_bytes), '\0');
  } else if (length > 0) {
    bytes[at + random->Below(std::min<uint64_t>(length, 100))] ^= 4;
  }
  return Concat("damage ", kind, " to ", name, " at ", at);
}

// Returns whether the newest segment has vanished: nothing shows that it was ever in use. Only a
// later segment would prove that.
bool NewestHasVanished(VirtualDisk::Files intact, const VirtualDisk::Files& damaged,
                       const log::Options& options) {
  const auto newest = std::find_if(intact.rbegin(), intact.rend(), [](const auto& file) {
    return log::ParseSegmentFileName(file.first).has_value();
  });
  const auto found = damaged.find(newest->first);
  if (found == damaged.end()) return true;
  const uint64_t bytes = options.block_bytes;
  const auto has_block = [&](uint64_t block) {
    return found->second.size() > block * bytes &&
           found->second.compare(block * bytes, bytes, newest->second, block * bytes, bytes) == 0;
  };
  if (has_block(0)) return false;
  if (!has_block(1)) return true;
  // Block 1 shows nothing if it has no batch.
  const size_t entries = RecoverFiles(intact, options)->entries.size();
  newest->second.replace(0, 2 * bytes, 2 * bytes, '\0');
  const absl::StatusOr<log::RecoveredLog> without = RecoverFiles(intact, options);
  return without.ok() && without->entries.size() == entries;
}

// Returns whether the damage to the rest of one file, from some block on, alone erases the end of
// the log after `kept` without a trace, as if it had never been written.
bool EndHasVanished(const VirtualDisk::Files& intact, const VirtualDisk::Files& damaged,
                    const log::Options& options, uint64_t kept) {
  for (const auto& [name, bytes] : damaged) {
    VirtualDisk::Files files = intact;
    const std::string before = files[name];
    for (size_t from = 0; from <= std::min(before.size(), bytes.size());
         from += options.block_bytes) {
      if (before.compare(from, options.block_bytes, bytes, from, options.block_bytes) == 0)
        continue;
      files[name] = before.substr(0, from) + bytes.substr(from);
      const absl::StatusOr<log::RecoveredLog> log = RecoverFiles(files, options);
      if (log.ok() && !log->corrupt && log->base.index + log->entries.size() <= kept) return true;
    }
  }
  return false;
}

}  // namespace

void TryCorruptLog(const VirtualDisk::Files& original, const VirtualDisk::Files& foreign,
                   const log::Options& written_with, const log::RecoveredLog& intact,
                   std::optional<node::AppliedRow> state, Random* random) {
  VirtualDisk::Files files = original;
  log::Options options = written_with;
  std::string what;
  for (uint64_t left = random->Between(1, 3); left > 0 && !files.empty(); --left) {
    what += DamageLogFiles(&files, foreign, options.block_bytes, random) + ", ";
  }
  if (random->Chance(1, 8)) options.segment_bytes *= 2;
  if (random->Chance(1, 8)) options.block_bytes = 512 + 4096 - options.block_bytes;
  const absl::StatusOr<log::RecoveredLog> log = RecoverFiles(files, options);
  if (!log.ok()) return;
  for (const log::LogEntry& entry : log->entries) {
    const uint64_t place = entry.index - intact.base.index - 1;
    if (place >= intact.entries.size() || intact.entries[place].term != entry.term) continue;
    if (intact.entries[place].payload.view() != entry.payload.view()) {
      Violate("corruption", Concat("after ", what, "a recovery alters entry ", entry.index));
    }
  }
  if (random->Chance(1, 3)) state.reset();
  (void)node::CheckPrepared(*log, state);
  (void)node::PlanFounding(*log, state, {});
  const absl::StatusOr<node::Startup> startup = node::DecideStartup(*log, state);
  if (!startup.ok() || !log->corrupt || startup->recovered.corrupt ||
      startup->recovered.hard_state.recovering)
    return;
  const uint64_t last = intact.base.index + intact.entries.size();
  const uint64_t kept =
      std::max(log->base.index + log->entries.size(), state ? state->at.index.value : 0);
  if (kept < last && !log->torn_tail && !NewestHasVanished(original, files, written_with) &&
      !EndHasVanished(original, files, written_with, kept)) {
    Violate("corruption",
            Concat("after ", what, "a master that has lost entries goes on voting: it has ", kept,
                   " of ", last, "; ", startup->note));
  }
}

void TryErasedTail(VirtualDisk::Files files, const log::Options& options,
                   const log::RecoveredLog& intact) {
  if (intact.entries.empty()) return;
  const std::string_view mark = intact.entries.back().payload.view().substr(0, 24);
  for (auto& file : files) {
    std::string& bytes = file.second;
    const size_t at = bytes.rfind(mark);
    if (mark.empty() || at == std::string::npos) continue;
    bytes.replace(at - at % options.block_bytes, options.block_bytes, options.block_bytes, '\0');
  }
  const absl::StatusOr<log::RecoveredLog> log = RecoverFiles(files, options);
  const uint64_t last = intact.entries.back().index;
  if (!log.ok() || log->corrupt || log->base.index + log->entries.size() == last) return;
  Violate("corruption",
          Concat("the loss of entry ", last, " of an idle log is taken for a torn write"));
}

}  // namespace jfs::sim
