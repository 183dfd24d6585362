#ifndef STORAGE_RANGER_JSON_FIELD_H_
#define STORAGE_RANGER_JSON_FIELD_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include <nlohmann/json.hpp>

namespace jfs::ranger {

// Returns a JSON object. Its memory is bounded, also for hostile text.
absl::StatusOr<nlohmann::json> ParseDocument(std::string_view text);

// A value in a document, which may be absent. Null counts as absent, except in a list. Any other
// wrong type is an error, and never a default, because that could drop a denial.
class JsonField {
 public:
  // Both pointers must outlive the field. `*error` gets the first error of this field or its parts.
  JsonField(const nlohmann::json* value, std::string_view name, absl::Status* error)
      : value_(value == nullptr || value->is_null() ? nullptr : value),
        name_(name),
        error_(error) {}

  bool present() const { return value_ != nullptr; }
  JsonField operator[](const char* key) const;
  std::vector<JsonField> Elements() const;
  std::vector<std::pair<std::string, JsonField>> Members() const;
  std::string Text(std::string_view absent = "") const;
  std::vector<std::string> Texts() const;
  // Also takes "true" and "false", as options have them.
  bool Flag(bool absent) const;
  int64_t Number(int64_t absent) const;

 private:
  // Returns whether it is present and `has_type`.
  bool Expect(bool has_type, const char* type) const;

  const nlohmann::json* value_;
  std::string_view name_;
  absl::Status* error_;
};

}  // namespace jfs::ranger

#endif  // STORAGE_RANGER_JSON_FIELD_H_
