#ifndef CLI_COMMON_PRINT_JSON_H_
#define CLI_COMMON_PRINT_JSON_H_

#include <iostream>
#include <string_view>

#include <nlohmann/json.hpp>

namespace jfs::cli {

using JsonValue = nlohmann::ordered_json;

// Names need not be valid UTF-8.
inline void PrintJson(const JsonValue& value) {
  std::cout << value.dump(2, ' ', false, JsonValue::error_handler_t::replace) << '\n';
}

// The findings of a long command: lines as they come or, with --json, one object at the end.
class Findings {
 public:
  explicit Findings(bool json) : json_(json) {}

  // `fields` is an object that says the same as `line`.
  void Add(std::string_view line, const JsonValue& fields) {
    if (!json_) std::cout << line << std::endl;
    fields_.update(fields);
  }
  void Finish(const JsonValue& fields = JsonValue::object()) {
    fields_.update(fields);
    if (json_) PrintJson(fields_);
  }

 private:
  const bool json_;
  JsonValue fields_ = JsonValue::object();
};

}  // namespace jfs::cli

#endif  // CLI_COMMON_PRINT_JSON_H_
