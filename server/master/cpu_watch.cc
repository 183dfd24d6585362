#include "server/master/cpu_watch.h"

#include <fstream>

namespace jfs::master {

bool CpuWatch::Look() {
  uint64_t ran = 0, waited = 0;
  if (!(std::ifstream(path_) >> ran >> waited)) return false;
  return 2 * (waited - std::exchange(waited_, waited)) > ran - std::exchange(ran_, ran);
}

}  // namespace jfs::master
