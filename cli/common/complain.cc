#include "cli/common/complain.h"

#include <iostream>

namespace jfs::cli {

void Complain(std::string_view command, std::string_view text) {
  std::cout.flush();
  std::cerr << command << ": " << text << std::endl;
}

}  // namespace jfs::cli
