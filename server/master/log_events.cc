#include "server/master/log_events.h"

#include "spdlog/spdlog.h"

namespace jfs::master {

void LogEvents(const std::vector<Event>& events) {
  for (const Event& event : events) {
    switch (event.severity) {
      case Event::Severity::kInfo:
        spdlog::info(event.text);
        break;
      case Event::Severity::kWarning:
        spdlog::warn(event.text);
        break;
      case Event::Severity::kError:
        spdlog::error(event.text);
        break;
    }
  }
}

}  // namespace jfs::master
