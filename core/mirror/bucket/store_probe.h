#ifndef CORE_MIRROR_BUCKET_STORE_PROBE_H_
#define CORE_MIRROR_BUCKET_STORE_PROBE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "core/mirror/upload_io.h"

namespace jfs::mirror {

// Finds out whether a store honours "create if absent", and lists new objects at once. Several
// stores ignore the condition and answer with status 200, and others check it before they have the
// whole body.
class StoreProbe {
 public:
  enum class Depth : uint8_t {
    kQuick,     // creates a name twice, and lists
    kOvertake,  // also lets one create overtake another
    kRace,      // also lets many race
  };

  struct Verdict {
    enum class Kind : uint8_t {
      kFit,
      kFailed,    // a request has failed
      kUnfit,     // and will be until an operator acts
      kLostRace,  // a later probe may pass by luck
    };
    Kind kind = Kind::kFit;
    std::string problem;
  };

  // `writer` names this writer, in letters and digits. Calls have the purpose kPrepare.
  StoreProbe(const std::string& writer, Depth depth, UploadIo* io);

  // Returns the verdict once there is one, and no call is in flight.
  std::optional<Verdict> Advance();
  void OnResponse(const PendingCall& call, const ObjectOutcome& outcome);

 private:
  enum class Stage : uint8_t {
    kCreate,
    kCreateAgain,
    kRead,
    kRace,
    kReadRace,
    kCreateSmaller,
    kList,
    kListAll,
    kDelete,
    kDone
  };

  void Send(Stage stage, ObjectRequest request, uint64_t contender = 0);
  void Create(Stage stage, const std::string& name, uint64_t contender, Duration hold = 0);
  // Goes on after all calls of a stage have ended.
  void Continue();
  void NextRound();
  void Judge(Verdict::Kind kind, std::string_view seen);
  void CleanUp();
  std::string RaceName() const;

  const Depth depth_;
  UploadIo* const io_;
  const std::string folder_;
  const Micros begun_;

  Stage stage_ = Stage::kCreate;
  ObjectOutcome outcome_;  // of the last call
  uint64_t rounds_ = 0;
  std::optional<Micros> overtake_at_;
  std::vector<uint64_t> winners_;  // of this round
  Verdict verdict_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_BUCKET_STORE_PROBE_H_
