#ifndef CORE_MIRROR_TABLESTORE_ROWS_JOURNAL_TRIM_H_
#define CORE_MIRROR_TABLESTORE_ROWS_JOURNAL_TRIM_H_

#include <cstdint>
#include <optional>
#include <string>

#include "core/ots/requests.h"
#include "core/ots/retrying_call.h"
#include "core/ots/row.h"

namespace jfs::mirror {

// Deletes journal rows that are not needed any more, one page at a time and one call at a time.
//
// A deletion that arrives late does no harm. Runs up to a checkpoint are never written again,
// because the last sequence of a copy does not go back. And each deletion expects the row that was
// read.
class JournalTrim {
 public:
  // Begins a page of the rows from `from` on, and before `to`. REQUIRES: these are runs up to the
  // checkpoint in the fence, or of copies that no recovery reads any more.
  ots::Request Start(const ots::PrimaryKey& from, const ots::PrimaryKey& to);
  // Returns the next call, or nothing if the page is done.
  std::optional<ots::Request> Ended(const ots::Outcome& outcome);

  // Returns why a call of the last page failed, or an empty text.
  const std::string& problem() const { return problem_; }
  // Returns whether there may be more rows to delete.
  bool more() const { return more_; }

 private:
  enum class Stage : uint8_t { kRead, kDelete };

  void CheckDeleted(const std::string& body);

  Stage stage_ = Stage::kRead;
  bool more_ = false;
  std::string problem_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_ROWS_JOURNAL_TRIM_H_
