#include "sim/blocks/drill.h"

#include <algorithm>
#include <string>

#include "core/base/concat.h"
#include "sim/blocks/content_writer.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

constexpr char kDrillPath[] = "/drill";
constexpr int kDrillPolls = 20;  // a second apart

void ExpectRecovery(Site* site, const char* of) {
  if (!site->masters->Do<ns::Truth>(ns::RecoverLease{kDrillPath, "recoverer"}).ok()) return;
  for (int poll = 0; poll < kDrillPolls; ++poll) {
    const auto closed = site->masters->Read<ns::Truth>(ns::IsFileClosed{kDrillPath});
    if (!closed.ok() || closed->value) return site->probes->Hit(Probe::kDrills);
    Sleep(kSecond);
  }
  Violate("liveness", Concat("the recovery of ", of, " takes more than ", kDrillPolls, " s"));
}

void ExpectOneObject(const Site& site, ns::BlockId block, Micros began) {
  const auto& objects = site.store->objects();
  const auto count = std::count_if(objects.begin(), objects.end(), [&](const auto& object) {
    const std::string_view bytes = object.second;
    if (bytes.size() < blocks::kFooterBytes) return false;
    const auto footer = blocks::DecodeFooter(bytes.substr(bytes.size() - blocks::kFooterBytes));
    return footer.has_value() && footer->id.block == block;
  });
  if (count != 1 && site.world->now() - began < site.options.fan_out_step) {
    Violate("blocks", Concat("a fan-out writer has stored block ", block, " ", count, " times"));
  }
}

}  // namespace

void RunDrill(Site* site, uint64_t number, Duration gone) {
  ContentWriter writer(site, number);
  const auto begin = [&] { return writer.Create(kDrillPath, 3).ok() && writer.AddBlock().ok(); };
  const Micros began = site->world->now();
  if (begin() && writer.Fill(100, /*ends=*/true, /*fan_out=*/true).ok()) {
    ExpectOneObject(*site, writer.job().block.id, began);
  }
  if (begin()) ExpectRecovery(site, "a block without replicas");
  if (begin() && writer.job().servers.size() > 1 && writer.Fill(100, false, false).ok()) {
    site->servers.at(writer.job().servers.back())->Crash(DataServer::Loss::kUnsynced, gone * 3 / 4);
    ExpectRecovery(site, "a block with one dead server");
  }
}

}  // namespace jfs::sim
