#ifndef SIM_MODEL_TESTING_SCRIPT_H_
#define SIM_MODEL_TESTING_SCRIPT_H_

#include <string>
#include <variant>

#include "core/ns/api/request.h"

// Reads a call from a line of text, so that conversations with a namespace can be written down.
// text.h writes such lines, and the answers.
namespace jfs::sim::model {

// Reads lines like these:
//
//   mkdirs /a/b mode=750 parents=no
//   create /f mode=640 overwrite replication=2 block_size=64 writer=w
//   addblock /f previous=B:100 servers=0    complete /f last=B:28 id=16390
//   append /f newblock writer=w             abandon /f block=B:0 writer=w
//   fsync /f length=12 writer=w             newstamp block=B:5 writer=w
//   pipeline old=B:5 new=B:9 writer=w       recover /f writer=w
//   truncate /f length=12 writer=w          concat /f /g /h
//   delete /a recursive                     rename /a /b          rename2 /a /b overwrite trash
//   times /f mtime=5 atime=7                chmod /a 1777         chown /a user=bob group=dev
//   setrep /f replication=2                 quota /a names=5 space=-1
//   acl-modify /a entries=user:bob:rw-,default:mask::r-x          acl-set, acl-remove likewise
//   acl-clear /a                            acl-remove-default /a
//   xattr-set /a name=user.x value=y flags=1                      xattr-remove /a name=user.x
//   safemode enter                          safemode leave
//   import /f user=bob group=dev mode=600 mtime=5 atime=7 length=300 block_size=128
//   info /a                                 list /a after=x limit=2 locations
//   located /a                              locate /f offset=3 length=9
//   count /a                                usage /a              access /a rights=r-x
//   closed /f                               acl /a                xattrs /a names=user.x,user.y
//   xattr-names /a                          in-safemode           open-files /a after=3 limit=2
//
// These are proposed only by leaders:
//
//   release holder=w lease=3                accessed /f id=16390  namespace name
//   finish-deletes rows=5                   advance               limits name=20
//
// The caller is a superuser, or the user that the first word names: `alice`, `bob`, `carol`, or
// `mallory`, who is in no group. Before it may stand `in=2` for another namespace than the first,
// and `retry=N`, which gives the call an id. Calls that have these fields also take `unmasked=777`
// and `expired=3`.
//
// In blocks, B stands for id and stamp: "1073741825_1001". %XX is a byte of a word, and %- is an
// empty word.
class ScriptLine {
 public:
  // Dies if the line is not understood, and names it. Scripts are part of tests.
  explicit ScriptLine(const std::string& line);
  const std::variant<ns::Command, ns::ReadRequest>& call() const { return call_; }

 private:
  std::variant<ns::Command, ns::ReadRequest> call_;
};

}  // namespace jfs::sim::model

#endif  // SIM_MODEL_TESTING_SCRIPT_H_
