#ifndef SERVER_MASTER_LOG_EVENTS_H_
#define SERVER_MASTER_LOG_EVENTS_H_

#include <vector>

#include "core/base/event.h"

namespace jfs::master {

// Writes the events of a pure state machine to the log of the process.
void LogEvents(const std::vector<Event>& events);

}  // namespace jfs::master

#endif  // SERVER_MASTER_LOG_EVENTS_H_
