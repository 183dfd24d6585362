#include "server/data/thread_env.h"

#include <utility>

#include "net/event_loop.h"
#include "net/security/cipher.h"
#include "net/thread_monitor.h"
#include "os/thread.h"
#include "spdlog/spdlog.h"

namespace jfs::data_server {

Micros ThreadEnv::Now() { return net::EventLoop::Now(); }

std::unique_ptr<Monitor> ThreadEnv::NewMonitor() { return net::NewThreadMonitor(); }

bool ThreadEnv::Spawn(std::function<void()> task) { return os::TryStartDetached(std::move(task)); }

std::string ThreadEnv::RandomId() { return security::MakeRandomBytes(16); }

void ThreadEnv::Log(Severity severity, std::string_view text) {
  constexpr spdlog::level::level_enum kLevels[] = {spdlog::level::info, spdlog::level::warn,
                                                   spdlog::level::err};
  spdlog::log(kLevels[static_cast<size_t>(severity)], std::string(text));
}

}  // namespace jfs::data_server
