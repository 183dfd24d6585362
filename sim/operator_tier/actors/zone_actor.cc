#include <deque>
#include <functional>
#include <string>
#include <utility>
#include <variant>

#include "absl/strings/str_format.h"

#include "core/base/concat.h"
#include "core/zones/reencryptor.h"
#include "sim/operator_tier/actors/actor.h"
#include "sim/operator_tier/file_client.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

constexpr char kZoneRoot[] = "/zone", kZoneKeyName[] = "key";

class ZoneActor final : public Actor {
 public:
  void Act(const Production& cluster, Dice* dice) override {
    if (!cluster.List("/").contains(kZoneRoot + 1)) {
      cluster.Require(ns::Mkdirs{kZoneRoot});
      cluster.Require(ns::CreateZone{kZoneRoot, Key()});
    }
    // An earlier turn may have left one, also in a backup.
    FinishReencryption(cluster, dice);
    Verify(cluster, /*oldest_version=*/0);
    for (const std::string& name : cluster.List(kZoneRoot)) {
      if (dice->Percent(25)) cluster.Require(ns::Delete{PathOf(name)});
    }
    for (uint64_t left = dice->Between(1, 3); left > 0; --left) AddFile(cluster);

    cluster.Require(ns::ReencryptZone{kZoneRoot, true, kZoneKeyName, VersionName(++version_)});
    if (dice->Percent(50)) return Reencrypt(cluster, dice, /*steps=*/dice->Between(0, 8));
    FinishReencryption(cluster, dice);
    Verify(cluster, version_);
  }

 private:
  static ns::ZoneKey Key() { return {kZoneKeyName, ns::CipherSuite::kAesCtr}; }
  static std::string PathOf(const std::string& name) { return Concat(kZoneRoot, "/", name); }
  static std::string VersionName(uint64_t version) { return Concat(kZoneKeyName, "@", version); }
  // A file's name is its IV, and determines its data key and its bytes.
  static ns::Edek EdekOf(const std::string& name, uint64_t version) {
    return {"key-" + name, name, VersionName(version)};
  }
  static std::string BytesOf(const std::string& name) { return BlockContent(0, name, 0, 100); }

  void AddFile(const Production& cluster) {
    const std::string name = absl::StrFormat("%016d", ++files_);
    FileClient client(&cluster.site, "zone-user");
    client.set_key(
        {kZoneKeyName, EdekOf(name, version_), cluster.masters.state().position().packed});
    cluster.Put(&client, PathOf(name), BytesOf(name));
  }

  void Verify(const Production& cluster, uint64_t oldest_version) const {
    for (const std::string& name : cluster.List(kZoneRoot)) {
      const auto status = std::get<ns::FileStatus>(cluster.Require(ns::GetFileInfo{PathOf(name)}));
      uint64_t version = oldest_version;
      while (status.encryption != ns::EncodeEncryptionInfo(Key(), EdekOf(name, version))) {
        if (++version > version_) Violate("zones", PathOf(name) + " has a wrong or outdated EDEK");
      }
      const FileClient reader(&cluster.site, "zone-user");
      if (!cluster.faults.Retry(
              [&] { return reader.Read(PathOf(name)).value_or("") == BytesOf(name); }))
        Violate("files", PathOf(name) + " has lost its bytes");
    }
  }

  void FinishReencryption(const Production& cluster, Dice* dice) const {
    const ns::ListZones running{.which = ns::ListZones::Which::kReencrypting};
    for (int round = 0; !std::get<ns::ZoneList>(cluster.Require(running)).zones.empty(); ++round) {
      if (round == 30) Violate("progress", "a re-encryption does not end");
      Reencrypt(cluster, dice, /*steps=*/1000);
    }
  }

  // Runs a new Reencryptor, as after a failover, until it rests or has got so many responses.
  void Reencrypt(const Production& cluster, Dice* dice, uint64_t steps) const {
    std::deque<std::function<void()>> responses;
    const zones::Kms kms = [&](const zones::KmsRequest& request, const auto& done) {
      absl::StatusOr<zones::KmsResponse> response = zones::KmsResponse{.edeks = request.edeks};
      for (ns::Edek& edek : response->edeks) edek.version = VersionName(version_);
      if (dice->Percent(10)) response = absl::UnavailableError("the KMS is down");
      responses.emplace_back([=] { done(response); });
    };
    const auto submit = [&](const zones::Reencryptor::Request& request, const auto& done) {
      responses.emplace_back([&cluster, request, done] {
        done({.reply = std::visit([&](const auto& one) { return cluster.Call(one); }, request)});
      });
    };
    zones::Reencryptor reencryptor(kms, submit, /*page_files=*/2);
    for (reencryptor.Tick(); steps > 0 && !responses.empty(); --steps, responses.pop_front())
      responses.front()();
  }

  uint64_t files_ = 0, version_ = 0;
};

}  // namespace

std::unique_ptr<Actor> MakeZoneActor() { return std::make_unique<ZoneActor>(); }

}  // namespace jfs::sim
