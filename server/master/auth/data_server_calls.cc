#include "server/master/auth/data_server_calls.h"

#include "core/blocks/master_protocol.h"

namespace jfs::master {

bool IsDataServerCall(std::string_view method) {
  // Servers of earlier releases call the last two, and must learn that they are too old.
  return blocks::IsMasterMethod(method) || method == "reportDataServer" ||
         method == "findLastBlock" || method == "listBlockRecoveries";
}

}  // namespace jfs::master
