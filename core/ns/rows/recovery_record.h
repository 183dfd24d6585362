#ifndef CORE_NS_ROWS_RECOVERY_RECORD_H_
#define CORE_NS_ROWS_RECOVERY_RECORD_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "core/ns/api/request.h"

// What this store knows about its recovery from a mirror (docs/internals/formats/state.md,
// "Recovery"). An ordinary store has no such record. Neither has one whose recovered tree was
// claimed.
namespace jfs::ns {

// The numbers are stored.
enum class RecoveryState : uint8_t {
  kNone = 0,
  kLoading = 1,   // rows are being loaded; nothing is served
  kFinished = 2,  // all rows are there and were recounted: reads are served, writes refused
  kFailed = 3,    // for good; this store cannot be used
};

// The cursor after everything was loaded.
inline constexpr char kRecoveryEnd[] = "end";

struct RecoveryRecord {
  RecoveryState state = RecoveryState::kNone;
  BeginRecovery source;  // what is being loaded
  std::string cursor;    // how far the loading is; only the loader knows what the bytes mean
  uint64_t rows = 0;     // how many were put or removed so far
  std::string failure;   // for kFailed: the reason, in a sentence or two

  static void Fields(auto& a, auto& self) {
    a.Choice(self.state, RecoveryState::kFailed);
    a.Require(self.state != RecoveryState::kNone);
    auto& from = self.source;
    a(from.cluster);
    a.Fixed(from.lineage);
    a(from.last);
    a.Fixed(from.chain);
    a(from.checkpoint);
    a.Fixed(from.checkpoint_chain);
    outbox::Carried::Fields(a, from);
    a(self.cursor, self.rows, self.failure);
    if (a.Since(2, !from.slot.empty())) a(from.slot);
  }
  friend bool operator==(const RecoveryRecord&, const RecoveryRecord&) = default;
};

std::string EncodeRecord(const RecoveryRecord& record);
bool DecodeRecord(std::string_view bytes, RecoveryRecord* record);

// Returns how many percent of the rows are loaded. This is an estimate. It is below 100 until the
// recovery has finished, and 0 without a recovery.
uint32_t RecoveryPercent(const RecoveryRecord& record);

// What a tree contains. A root counts as a directory.
struct TreeTotals {
  uint64_t directories = 0, files = 0, bytes = 0;
  friend bool operator==(const TreeTotals&, const TreeTotals&) = default;
};
// Returns the totals that the mirror has recorded about itself.
TreeTotals TotalsOf(const BeginRecovery& source);
// Returns the difference as text, such as "directories 3, expected 4; bytes 0, expected 12".
// Returns nothing if there is none.
std::string DifferenceOf(const TreeTotals& found, const TreeTotals& expected);

}  // namespace jfs::ns

#endif  // CORE_NS_ROWS_RECOVERY_RECORD_H_
