#include "core/zones/reencryptor.h"

#include <algorithm>

#include "core/base/concat.h"

namespace jfs::zones {

void Reencryptor::Tick() {
  if (!std::exchange(busy_, true)) NextZone();
}

void Reencryptor::Ask(Request request, std::function<void(const ns::Value&)> then) {
  submit_(std::move(request), [this, then = std::move(then)](const node::ClientReply& reply) {
    busy_ =
        reply.outcome == node::ClientReply::Outcome::kReply && reply.reply.code == ns::Code::kOk;
    if (busy_) then(reply.reply.value);
  });
}

void Reencryptor::NextZone() {
  Ask(ns::ListZones{zone_.id, 1, ns::ListZones::Which::kReencrypting},
      [this](const ns::Value& value) {
        const std::vector<ns::Zone>& zones = std::get<ns::ZoneList>(value).zones;
        if (!zones.empty()) {
          zone_ = zones.front();
          return ReadPage(page_files_);
        }
        busy_ = std::exchange(zone_.id, 0) != 0;
        if (busy_) NextZone();
      });
}

void Reencryptor::ReadPage(uint32_t files) {
  Ask(ns::ListOldEdeks{zone_.id, files}, [this](const ns::Value& value) {
    const auto& page = std::get<ns::OldEdeks>(value);
    if (page.files.empty()) return Replace(page, {});
    KmsRequest request{KmsRequest::Kind::kReencrypt, zone_.key.name};
    for (const ns::FileEdek& file : page.files) request.edeks.push_back(file.edek);
    kms_(std::move(request),
         [this, page](const absl::StatusOr<KmsResponse>& response) { OnResponse(page, response); });
  });
}

void Reencryptor::OnResponse(const ns::OldEdeks& page,
                             const absl::StatusOr<KmsResponse>& response) {
  if (response.ok()) {
    // With the EDEK of another file, this one would be lost.
    const auto same_file = [](const ns::FileEdek& old, const ns::Edek& edek) {
      return old.edek.iv == edek.iv;
    };
    if (!std::ranges::equal(page.files, response->edeks, same_file) &&
        !bugs_.Has(PlantedBug::kM08ResponseNotMatched))
      return Rest(absl::DataLossError("the KMS has answered with the EDEKs of other files"));
    warned_ = false;
    return Replace(page, response->edeks);
  }
  if (absl::IsUnavailable(response.status()) || absl::IsPermissionDenied(response.status()))
    return Rest(response.status());
  // One bad EDEK fails the whole batch.
  if (page.files.size() > 1) return ReadPage(static_cast<uint32_t>(page.files.size() / 2));
  constexpr uint64_t kMaxLoggedFailures = 100;
  if (zone_.reencryption.failures < kMaxLoggedFailures) {
    events_.push_back({Event::Severity::kWarning,
                       Concat("cannot re-encrypt the EDEK of /.reserved/.inodes/",
                              page.files.front().file_id, ": ", response.status().message())});
  }
  Replace(page, {});
}

void Reencryptor::Replace(const ns::OldEdeks& page, const std::vector<ns::Edek>& edeks) {
  ns::ReplaceEdeks replace{zone_.id, page.began, page.from,
                           page.to,  {},         page.files.size() - edeks.size()};
  for (size_t i = 0; i < edeks.size(); ++i)
    replace.files.push_back({page.files[i].file_id, page.files[i].edek, edeks[i]});
  Ask(std::move(replace), [this, last = page.to.empty()](const ns::Value&) {
    if (last)
      events_.push_back(
          {Event::Severity::kInfo, Concat("finished the re-encryption of ", zone_.path)});
    NextZone();
  });
}

void Reencryptor::Rest(const absl::Status& why) {
  busy_ = false;
  if (std::exchange(warned_, true)) return;
  events_.push_back({Event::Severity::kWarning,
                     Concat("the re-encryption of ", zone_.path, " waits: ", why.message())});
}

}  // namespace jfs::zones
