#ifndef CLI_COMMON_PRINT_JSON_H_
#define CLI_COMMON_PRINT_JSON_H_

#include <iostream>

#include <nlohmann/json.hpp>

namespace jfs::cli {

using JsonValue = nlohmann::ordered_json;

// Names need not be valid UTF-8.
inline void PrintJson(const JsonValue& value) {
  std::cout << value.dump(2, ' ', false, JsonValue::error_handler_t::replace) << '\n';
}

}  // namespace jfs::cli

#endif  // CLI_COMMON_PRINT_JSON_H_
