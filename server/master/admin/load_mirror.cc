#include "server/master/admin/load_mirror.h"

#include <poll.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "core/base/status_macros.h"
#include "net/event_loop.h"
#include "os/wall_clock.h"
#include "server/master/admin/mirror_calls.h"

namespace jfs::master {

absl::StatusOr<std::unique_ptr<node::OfflineRecovery>> LoadMirror(
    MirrorConfig mirror, const ns::SetLimits& limits, Duration store_timeout, kv::StateStore* into,
    absl::FunctionRef<void(const node::OfflineRecovery&)> progress) {
  mirror.upload = mirror.wait = false;
  mirror.recovery = true;
  JFS_ASSIGN_OR_RETURN(const auto calls, MirrorCalls::Create(mirror));
  node::OfflineRecovery::Options options = {MakeNodeMirrorConfig(mirror), limits, store_timeout};
  // Nobody compares the directory, and no fencing token names it.
  if (options.mirror.instance.empty()) options.mirror.instance = "offline";
  JFS_ASSIGN_OR_RETURN(auto recovery, node::OfflineRecovery::Create(std::move(options), into,
                                                                    net::EventLoop::Now()));
  while (!recovery->finished()) {
    const Micros now = net::EventLoop::Now();
    std::vector<node::MirrorAnswered> answers;
    for (node::Input& input : calls->Take())
      answers.push_back(std::get<node::MirrorAnswered>(std::move(input)));
    JFS_ASSIGN_OR_RETURN(node::Output out, recovery->Step(now, os::WallNow(), std::move(answers)));
    for (node::CallMirror& call : out.mirror) calls->Start(std::move(call));
    progress(*recovery);
    pollfd ready{.fd = calls->event_fd(), .events = POLLIN};
    poll(&ready, 1, static_cast<int>((std::max(out.next_deadline, now) - now) / kMillisecond));
  }
  return recovery;
}

}  // namespace jfs::master
