#include "cli/import/content_import.h"

#include <optional>

#include "cli/common/target.h"
#include "core/base/concat.h"
#include "net/jindo/translate.h"

namespace jfs::cli {

bool ContentLedger::Record(const std::string& path, const ContentCopier::Copied& result) {
  using Fate = ContentCopier::Fate;
  const std::lock_guard lock(mutex_);
  switch (result.fate) {
    case Fate::kCopied:
      ++totals_.copied;
      totals_.copied_bytes += result.bytes;
      refusals_ = 0;
      return true;
    case Fate::kWasThere:
      ++totals_.there;
      totals_.there_bytes += result.bytes;
      return true;
    case Fate::kVanished:
      ++totals_.vanished;
      return true;
    case Fate::kInterrupted:
      return false;
    case Fate::kUnreadable:
    case Fate::kDiffers:
    case Fate::kForbidden:
    case Fate::kRefused:
    case Fate::kUnanswered:
      break;
  }
  ++totals_.failed;
  report_(path, result.problem);
  if (result.fate == Fate::kRefused) ++refusals_;
  if (result.fate == Fate::kUnanswered) {
    totals_.trouble = result.problem;
  } else if (refusals_ >= kMostRefusals) {
    totals_.trouble = Concat(refusals_, " files in a row could not be copied");
  }
  return totals_.trouble.empty();
}

ContentLedger::Totals ContentLedger::totals() const {
  const std::lock_guard lock(mutex_);
  return totals_;
}

void CopyPlanned(const std::string& root, ContentCopier* copier, ImportPlan* plan,
                 ContentLedger* ledger) {
  while (const std::optional<ImportPlan::Planned> planned = plan->TakeFile()) {
    const ContentCopier::Copied result = copier->Copy(
        ChildOf(root, planned->source), net::jindo::ToProto(planned->operation).importfile());
    if (!ledger->Record(planned->source, result)) plan->Stop();
    plan->Finished(*planned, /*done=*/true);
  }
}

}  // namespace jfs::cli
