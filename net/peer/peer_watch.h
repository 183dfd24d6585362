#ifndef NET_PEER_PEER_WATCH_H_
#define NET_PEER_PEER_WATCH_H_

#include <array>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/identity.h"
#include "core/base/time.h"
#include "core/node/peer_wire.h"
#include "net/log_limit.h"

namespace jfs::net {

// Notices when a peer may not be the one that it was: it has another disk, or two processes use its
// number. Writes that into the log, with a limit, and remembers it for the status page.
class PeerWatch {
 public:
  // How long Describe tells of an event.
  static constexpr Duration kMemory = 3600 * kSecond;
  // Two processes under one number take a lane from each other once in this time at most.
  static constexpr Duration kTurn = 2 * kSecond;

  // Call it for each hello that was accepted. `address` is where it came from.
  void NoteHello(const node::PeerHello& hello, std::string_view address, Micros now);

  // A hello from `address` wants a lane that a connection from `holder` has. Returns false if the
  // newcomer has to wait. One such hello is normal, for example after the peer's machine crashed.
  bool AdmitReplacement(const node::PeerHello& hello, std::string_view address,
                        std::string_view holder, Micros now);

  // Returns sentences about recent events: the last one of each kind for each peer.
  std::vector<std::string> Describe(Micros now) const;

 private:
  struct Replacements {
    int in_a_row = 0;
    Micros last;
  };
  struct Peer {
    Incarnation incarnation;
    std::array<Replacements, node::kLanes> lanes;
  };

  void Report(const std::string& key, std::string text, Micros now);

  std::map<NodeId, Peer> peers_;
  std::map<std::string, std::pair<Micros, std::string>> events_;
  LogLimit log_limit_{10 * kSecond};
};

}  // namespace jfs::net

#endif  // NET_PEER_PEER_WATCH_H_
