#ifndef SIM_DIRECTORY_TIER_OBJECT_ORACLE_H_
#define SIM_DIRECTORY_TIER_OBJECT_ORACLE_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "sim/file_system/file_system.h"

namespace jfs::sim {

// Records what the callers of a store have sent and heard about one name, and checks that the file
// system keeps it through any power cut from that moment on. Throws a Violation.
class ObjectOracle {
 public:
  enum class Kind : uint8_t { kRead, kWrite, kDelete };

  // Exists while a call is under way. An answer binds unless a call that undoes it has overlapped.
  class Call {
   public:
    Call(ObjectOracle* oracle, Kind kind);
    ~Call() { ++oracle_->ended_[kind_]; }
    Call(const Call&) = delete;
    Call& operator=(const Call&) = delete;

    // The object is there to stay, with `content` if the caller knows that. `how` is a participle.
    void OnPresent(const char* how, FileSystem::Content content = std::nullopt) const;
    void OnMissing() const;
    void OnDeleted() const;

   private:
    bool Overlaps(Kind kind) const { return oracle_->begun_[kind] > ended_before_.at(kind); }

    ObjectOracle* const oracle_;
    const Kind kind_;
    const std::map<Kind, uint64_t> ended_before_;
    const bool was_promised_;
  };

  ObjectOracle(const FileSystem* files, std::string name) : files_(files), name_(std::move(name)) {}

  const std::string& name() const { return name_; }
  // A writer is about to send these bytes.
  void Offer(const std::string& content) { offered_.insert(content); }
  void CheckContent(const std::string& content) const;
  // Checks the file system as it is now.
  void Check() const;

 private:
  const FileSystem* const files_;
  const std::string name_;
  std::set<std::string> offered_;
  std::map<Kind, uint64_t> begun_, ended_ = {{Kind::kWrite, 0}, {Kind::kDelete, 0}};
  FileSystem::Content promised_;
  const char* promised_how_ = "";
};

}  // namespace jfs::sim

#endif  // SIM_DIRECTORY_TIER_OBJECT_ORACLE_H_
