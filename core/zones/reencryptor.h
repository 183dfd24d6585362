#ifndef CORE_ZONES_REENCRYPTOR_H_
#define CORE_ZONES_REENCRYPTOR_H_

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/event.h"
#include "core/base/planted_bug.h"
#include "core/node/io.h"
#include "core/ns/api/reply.h"
#include "core/zones/kms.h"

namespace jfs::zones {

// Carries out the re-encryptions of one namespace: it lists a page of old EDEKs, has the KMS
// encrypt them with the newest version of the key, and replaces them. Zones take turns, page by
// page. The cursor is replicated, so the next leader goes on.
//
// A pure state machine, for one thread. It must outlive the callbacks that it passes on.
class Reencryptor {
 public:
  using Request = std::variant<ns::Query, ns::Operation>;
  // Makes a call as a superuser, and calls its second argument later.
  using Submit = std::function<void(Request, std::function<void(const node::ClientReply&)>)>;

  Reencryptor(Kms kms, Submit submit, uint32_t page_files = 256, PlantedBugs bugs = {})
      : kms_(std::move(kms)), submit_(std::move(submit)), page_files_(page_files), bugs_(bugs) {}

  // Looks for work, unless some is under way. Call it now and then, while this master serves.
  void Tick();

  // Returns what has happened since the last call, for the log.
  std::vector<Event> TakeEvents() { return std::exchange(events_, {}); }

 private:
  // Goes on with `then`, or rests until the next Tick if the call fails.
  void Ask(Request request, std::function<void(const ns::Value&)> then);
  void NextZone();
  void ReadPage(uint32_t files);
  void OnResponse(const ns::OldEdeks& page, const absl::StatusOr<KmsResponse>& response);
  void Replace(const ns::OldEdeks& page, const std::vector<ns::Edek>& edeks);
  void Rest(const absl::Status& why);

  const Kms kms_;
  const Submit submit_;
  const uint32_t page_files_;
  const PlantedBugs bugs_;
  bool busy_ = false, warned_ = false;
  ns::Zone zone_;  // whose turn it is
  std::vector<Event> events_;
};

}  // namespace jfs::zones

#endif  // CORE_ZONES_REENCRYPTOR_H_
