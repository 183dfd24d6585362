#ifndef SERVER_DATA_LEADER_CHOOSER_H_
#define SERVER_DATA_LEADER_CHOOSER_H_

#include <mutex>
#include <set>
#include <utility>
#include <vector>

#include "core/data_node/context/context.h"
#include "server/data/master_client.h"

namespace jfs::data_server {

// The addresses that a data server knows can lead to several clusters: a replaced one whose power
// has returned, or a rehearsal. This keeps the server with the one that Volumes::Examine ranks
// highest.
class LeaderChooser {
 public:
  // `options` are those of `client`, with a MasterList. The others must outlive this object.
  LeaderChooser(rpc::IpcClient::Options options, MasterClient* client,
                const blocks::Context& context)
      : options_(std::move(options)), client_(client), context_(context) {}

  // Any thread may call this.
  void SetLeaders(std::set<net::HostPort> leaders);
  // For one thread, every few seconds. It makes no call while one leader announces the same set.
  absl::Status Choose();

 private:
  rpc::IpcClient::Options OptionsFor(const net::HostPort& address) const;
  void ConfirmMasters();
  void Avoid(const std::vector<net::HostPort>& addresses);

  const rpc::IpcClient::Options options_;
  MasterClient* const client_;
  const blocks::Context& context_;
  std::vector<net::HostPort> avoided_;
  Micros avoided_until_;
  std::mutex mutex_;  // guards the next one
  std::set<net::HostPort> leaders_;
};

}  // namespace jfs::data_server

#endif  // SERVER_DATA_LEADER_CHOOSER_H_
