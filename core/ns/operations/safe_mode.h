#ifndef CORE_NS_OPERATIONS_SAFE_MODE_H_
#define CORE_NS_OPERATIONS_SAFE_MODE_H_

#include <string>

#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"

// The texts with which HDFS refuses calls in safe mode.
namespace jfs::ns {

// Returns what the call would do, as HDFS writes it: "create directory /a".
std::string SafeModeText(const Operation& operation);

Reply RefuseInSafeMode(const Operation& operation);

}  // namespace jfs::ns

#endif  // CORE_NS_OPERATIONS_SAFE_MODE_H_
