#ifndef CLI_IMPORT_CONTENT_IMPORT_H_
#define CLI_IMPORT_CONTENT_IMPORT_H_

#include <cstdint>
#include <functional>
#include <mutex>
#include <string>

#include "cli/import/content_copier.h"
#include "core/import/import_plan.h"

// Copies the files of an import plan, in several threads.
namespace jfs::cli {

using importer::ImportPlan;

// What became of the files. Thread-safe.
class ContentLedger {
 public:
  struct Totals {
    uint64_t copied = 0, copied_bytes = 0;
    uint64_t there = 0, there_bytes = 0;  // before this import
    uint64_t vanished = 0, failed = 0;
    std::string trouble;  // why the import was given up; empty: it was not
  };
  // So many files in a row were refused, by masters or data servers. More will not help.
  static constexpr uint64_t kMostRefusals = 40;

  // `report` gets each file that was not copied, and why. It is called by one thread at a time.
  using Report = std::function<void(const std::string& path, const std::string& problem)>;
  explicit ContentLedger(Report report) : report_(std::move(report)) {}

  // Returns false if the import should end.
  bool Record(const std::string& path, const ContentCopier::Copied& result);
  Totals totals() const;

 private:
  const Report report_;
  mutable std::mutex mutex_;
  Totals totals_;
  uint64_t refusals_ = 0;  // since a file was copied
};

// Copies files of the plan until there are no more, or until the plan is stopped. `root` is the
// directory where the walk began. Stops the plan if the import has to end.
void CopyPlanned(const std::string& root, ContentCopier* copier, ImportPlan* plan,
                 ContentLedger* ledger);

}  // namespace jfs::cli

#endif  // CLI_IMPORT_CONTENT_IMPORT_H_
