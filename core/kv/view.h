#ifndef CORE_KV_VIEW_H_
#define CORE_KV_VIEW_H_

#include <memory>
#include <string>
#include <string_view>

#include "absl/status/status.h"

// The namespace keeps its state in an ordered map from byte strings to byte strings. Keys are
// compared as unsigned bytes.
namespace jfs::kv {

// Walks keys in order. Returned views are valid until the iterator moves or is destroyed.
class Iterator {
 public:
  virtual ~Iterator() = default;
  // Returns true while the iterator is at an entry. After an error it returns false for ever:
  // ask status().
  virtual bool Valid() const = 0;
  // Moves to the next entry. REQUIRES: Valid().
  virtual void Next() = 0;
  virtual std::string_view key() const = 0;
  virtual std::string_view value() const = 0;
  // Returns an error if a read error ended the walk early. Check it when Valid() turns false. The
  // caller must then give up, and not take the error for the end of the entries.
  virtual absl::Status status() const = 0;
};

// The state at one moment. While a caller uses it, only the caller itself can change it.
class View {
 public:
  virtual ~View() = default;
  // Sets *found, and *value if found. Returns a status for a read error, never "not found".
  virtual absl::Status Get(std::string_view key, std::string* value, bool* found) const = 0;
  // Returns an iterator at the first key >= `lower`. It ends before `upper`. An empty `upper` means
  // no upper end. The iterator must not be used after a change of the state.
  virtual std::unique_ptr<Iterator> Scan(std::string_view lower, std::string_view upper) const = 0;
};

}  // namespace jfs::kv

#endif  // CORE_KV_VIEW_H_
