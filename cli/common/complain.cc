#include "cli/common/complain.h"

#include <iostream>

#include "core/base/concat.h"

namespace jfs::cli {

void Complain(std::string_view command, std::string_view text) {
  std::cout.flush();
  std::cerr << command << ": " << text << std::endl;
}

int Fail(std::string_view command, std::string_view text, int code) {
  Complain(command, text);
  return code;
}

int Fail(std::string_view command, const absl::Status& why, int code) {
  return Fail(command, ToStd(why.message()), code);
}

}  // namespace jfs::cli
