#include <chrono>
#include <iostream>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>

#include "absl/status/statusor.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"

#include "cli/admin/ask_masters.h"
#include "cli/admin/cluster_view.h"
#include "cli/admin/jfs_commands.h"
#include "cli/admin/mirror_access.h"
#include "cli/admin/mirror_comparison.h"
#include "cli/common/complain.h"
#include "cli/common/print_json.h"
#include "core/base/concat.h"
#include "core/mirror/position.h"
#include "core/ns/rows/keys.h"
#include "net/event_loop.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"
#include "net/hdfs/rpc/ipc_client.h"
#include "net/hdfs/rpc/ipc_message.h"

namespace jfs::cli {
namespace {

constexpr std::string_view kMetaVerify = "metaVerify";
enum ExitCode : int { kEqual = 0, kDiffer = 1, kNoMirror = 1, kNotCompared = 2 };

class RealSources : public MirrorSources {
 public:
  RealSources(mirror::Inspector* inspector, rpc::IpcClient* masters)
      : inspector_(*inspector), masters_(*masters), begun_(net::EventLoop::Now()) {}

  mirror::Inspector& inspector() override { return inspector_; }

  absl::StatusOr<Page> Rows(const std::string& start_after) override {
    ::jfs::jindo::MirroredRowsRequestProto request;
    if (!start_after.empty()) request.set_startafter(start_after);
    const rpc::IpcClient::Result result =
        masters_.Call(rpc::kJindoProtocol, "mirroredRows", request);
    if (const Result<void> call = client::CheckResponse(result); !call.ok()) {
      return absl::UnavailableError(Concat("the masters: ", call.failure().message));
    }
    Page page;
    if (!page.ParseFromString(result.response)) {
      return absl::UnavailableError("the masters: the answer cannot be parsed");
    }
    return page;
  }

  Duration Pause(Duration pause) override {
    if (pause > 0) std::this_thread::sleep_for(std::chrono::microseconds(pause));
    return net::EventLoop::Now() - begun_;
  }

 private:
  mirror::Inspector& inspector_;
  rpc::IpcClient& masters_;
  const Micros begun_;
};

std::string_view Text(MirrorDifference::Kind kind) {
  switch (kind) {
    case MirrorDifference::Kind::kMissing:
      return "missing in the mirror";
    case MirrorDifference::Kind::kExtra:
      return "only in the mirror";
    case MirrorDifference::Kind::kDifferent:
      return "different";
  }
  return "";
}

}  // namespace

int MetaVerify(const ServiceFlags& flags, uint64_t show) {
  const absl::StatusOr<Service> service = FindService(flags);
  if (!service.ok()) return Fail(kMetaVerify, service.status(), kUsageError);
  // Without this check, the command would wait for a mirror that has stopped. The configuration
  // does not even say where it is.
  if (MirrorStandingOf(ViewOf(AskStatus(flags, *service))) == MirrorStanding::kNone) {
    return Fail(
        kMetaVerify,
        "this cluster has no mirror to compare with: it was set up without one, or has given it "
        "up",
        kNoMirror);
  }
  const absl::StatusOr<std::unique_ptr<mirror::Inspector>> inspector = InspectMirror(flags);
  if (!inspector.ok()) return Fail(kMetaVerify, inspector.status(), kUsageError);
  rpc::IpcClient masters(ClientOptions(flags, service->masters));
  RealSources sources(inspector->get(), &masters);
  uint64_t shown = 0;
  const absl::StatusOr<MirrorComparison> result =
      CompareMirror({}, &sources, [&](const MirrorDifference& difference) {
        if (shown++ >= show) return;
        (flags.json ? std::cerr : std::cout)
            << Text(difference.kind) << ": " << absl::Utf8SafeCEscape(ns::KeyText(difference.key))
            << " (at " << mirror::PositionText(difference.position) << ")\n";
      });
  if (shown > show)
    Complain(kMetaVerify, Concat("and ", shown - show, " more; --show N prints more"));
  if (!result.ok()) {
    if (absl::IsFailedPrecondition(result.status()) &&
        MirrorStandingOf(ViewOf(AskStatus(flags, *service))) == MirrorStanding::kRecovering) {
      return Fail(
          kMetaVerify,
          "not compared: this cluster has loaded an earlier moment than the mirror's latest",
          kNotCompared);
    }
    return Fail(kMetaVerify, Concat("not compared: ", ToStd(result.status().message())),
                kNotCompared);
  }
  std::string positions = mirror::PositionText(result->first_position);
  if (result->last_position != result->first_position) {
    positions += Concat(" to ", mirror::PositionText(result->last_position));
  }
  if (flags.json) {
    PrintJson({{"rows", result->rows},
               {"position", mirror::PositionText(result->last_position)},
               {"missing", result->missing},
               {"extra", result->extra},
               {"different", result->different}});
  } else {
    std::cout << absl::StrFormat(
        "compared %u rows at %s: missing in the mirror %u, only in the mirror %u, different %u\n",
        result->rows, positions, result->missing, result->extra, result->different);
  }
  return result->equal() ? kEqual : kDiffer;
}

}  // namespace jfs::cli
