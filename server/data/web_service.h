#ifndef SERVER_DATA_WEB_SERVICE_H_
#define SERVER_DATA_WEB_SERVICE_H_

#include <cstddef>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "core/net/master_list.h"
#include "net/http/status_server.h"
#include "net/jindo/proto/jindo.pb.h"
#include "server/data/config/config.h"
#include "server/webhdfs/gateway.h"

namespace jfs::data_server {

// Serves the data of files over WebHDFS. Its access rules are those of the masters, which send them
// with the answers to heartbeats. Thread-safe.
class WebService {
 public:
  WebService(const Config& config, std::shared_ptr<const net::MasterList> masters)
      : config_(config), masters_(std::move(masters)) {}

  // Returns the options of the HTTP port, which must end before this object.
  net::StatusServer::Options MakePortOptions();

  // Takes what the master with this number in Heartbeats has said. While masters differ, the
  // first one that answers counts.
  void OnHeartbeat(size_t master, const ::jfs::jindo::ReportDataServerResponseProto& answer);
  // Returns whether a request is being served, or waits for that.
  bool busy() const { return requests_.use_count() > 1; }
  bool enabled() { return gateway() != nullptr; }

 private:
  // The error says why this server cannot follow the settings.
  absl::StatusOr<webhdfs::Gateway::Options> Adopt(const ::jfs::jindo::WebHdfsProto& settings) const;
  std::shared_ptr<const webhdfs::Gateway> gateway();

  // Each request holds a reference.
  const std::shared_ptr<const bool> requests_ = std::make_shared<bool>();
  const Config config_;
  const std::shared_ptr<const net::MasterList> masters_;
  std::mutex mutex_;  // guards all below
  size_t master_ = 0;
  Micros heard_;
  std::string settings_;  // serialized, with the revision of the masters
  std::shared_ptr<const webhdfs::Gateway> gateway_;
};

}  // namespace jfs::data_server

#endif  // SERVER_DATA_WEB_SERVICE_H_
