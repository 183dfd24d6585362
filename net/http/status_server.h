#ifndef NET_HTTP_STATUS_SERVER_H_
#define NET_HTTP_STATUS_SERVER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"

#include "core/base/time.h"
#include "net/http/auth.h"
#include "net/http/exchange.h"
#include "net/http/message.h"
#include "net/http/plot.h"
#include "net/socket.h"

// The HTTP port of a master:
//   /status   a page for people; as JSON with ?format=json or an Accept header that asks for it
//   /metrics  Prometheus text
//   /conf     the configuration at the start, without credentials
//   /health   200 if the master takes part, else 503, and why in one line
//   /livez    200 from the start of the process on, also while it still reads its log
// A program adds more with StatusServer::Options::route.
namespace jfs::net {

// One number for Prometheus.
struct Metric {
  enum class Type : uint8_t { kCounter, kGauge, kHistogram };
  // How many samples were at most so large.
  struct Bucket {
    double at_most = 0;
    uint64_t samples = 0;
  };
  std::string name;  // as Prometheus wants it: jfs_raft_term
  std::string help;
  Type type = Type::kGauge;
  std::vector<std::pair<std::string, std::string>> labels;
  double value = 0;             // kHistogram: the sum of all samples
  std::vector<Bucket> buckets;  // kHistogram: in ascending order; the last one has all samples
};

// Rows of one table on the page; in JSON an object of that name, or a list of objects.
struct StatusTable {
  std::string name;  // "master", "peers": a JSON key and, with a capital letter, the heading
  std::vector<std::string> columns;
  // Each has as many cells as there are columns. A single row is shown as pairs of name and value.
  // A table whose only column is "warning" is shown as a list, near the top of the page.
  std::vector<std::vector<std::string>> rows;
  std::vector<std::string> links = {};  // none, or for each row the URL behind its first cell
  size_t json_only = 0;                 // the page leaves out so many of the last columns
};

enum class Mood : uint8_t { kPlain, kGood, kWarning, kBad };

// A box with one fact: "Files", "1,234", "in 56 directories".
struct StatusTile {
  std::string label, value, note;
  Mood mood = Mood::kPlain;
  std::string link = {};  // a URL behind the label
};

struct StatusNotice {
  Mood mood = Mood::kPlain;
  std::string text;  // whole sentences
};

// The top of the page for people. It is not in the JSON, so its words may change.
struct StatusOverview {
  std::vector<StatusNotice> notices;  // if there are none, the page shows the health
  std::vector<StatusTile> members, figures;
  std::shared_ptr<const std::vector<Plot>> plots;  // or null
  bool has_files = false;                          // there is a page /browse
};

// What is shown at one moment. Made by the loop's thread, never changed afterwards.
struct StatusSnapshot {
  std::string title;  // "emr-header-1:8103, leader"
  std::vector<StatusTable> tables;
  std::vector<Metric> metrics;
  bool healthy = false;
  std::string health;  // why, in one line
  StatusOverview overview;
};

// Add one number to the metrics.
void Count(StatusSnapshot* out, std::string name, std::string help, double value,
           std::vector<std::pair<std::string, std::string>> labels = {});
void Gauge(StatusSnapshot* out, std::string name, std::string help, double value,
           std::vector<std::pair<std::string, std::string>> labels = {});

// Returns a tile with the uptime and version of this process.
StatusTile UptimeTile();
std::string StatusUrl(bool https, const HostPort& server);

std::string RenderHtml(const StatusSnapshot& snapshot);
std::string RenderJson(const StatusSnapshot& snapshot);
std::string RenderMetrics(const StatusSnapshot& snapshot);

// A request that takes time. It gets a thread of its own.
struct HttpWork {
  // Must give an answer. It may outlive the server, so it must own all that it uses.
  std::function<void(HttpExchange*)> run;
  std::string owner = {};  // whose share of the threads it takes
};
// Nothing: the request is for the server's own pages.
using HttpRoute = std::variant<std::monostate, HttpResponse, HttpWork>;

// Answers from the newest snapshot on a thread of its own, so that nobody who looks on slows the
// loop.
//
// Whoever can reach the port may send it anything, so everything is bounded. Only GET and HEAD are
// answered, everything else with 405 before a body is read. A connection carries one request; what
// is not through by the deadline is closed, however busy it keeps the line. A connection beyond a
// limit is let in, and the oldest one that has not asked anything yet goes for it: who holds many
// connections open keeps nobody else out.
//
// Requests that become HttpWork may have any method, and a body. Under load they
// wait for a thread, and when too many wait, further connections stay in the kernel's backlog. But
// if one owner keeps the others there for long, its excess is closed without a response.
class StatusServer {
 public:
  struct Options {
    size_t max_connections = 32;
    size_t max_connections_per_address = 16;
    size_t connection_memory_bytes = 16 << 10;  // request line, headers and what frames the answer
    Duration deadline = 10 * kSecond;           // from accept until the answer has left
    // Sees each request first, on the server's thread, so it must not block. The snapshot is null
    // before the first one is published.
    std::function<HttpRoute(const HttpRequest&, const StatusSnapshot*)> route;
    // Threads for work. Each owner leaves an eighth of the rest. About as many requests again
    // may wait.
    size_t max_work = 64;
    // For so long, one owner may fill the port with waiting requests.
    Duration overload_grace = 3 * kSecond;
    // A connection with work is closed if its client sends or takes nothing for so long.
    Duration work_timeout = 300 * kSecond;
    HttpAuth auth = {};
    std::string configuration = {};  // the text of /conf
  };

  // `options` with all defaults if none are given.
  StatusServer();
  explicit StatusServer(const Options& options);
  ~StatusServer();  // stops
  StatusServer(const StatusServer&) = delete;
  StatusServer& operator=(const StatusServer&) = delete;

  // Port 0 lets the kernel choose. The error names address and cause.
  absl::Status Start(const HostPort& where);
  uint16_t port() const;
  // From now on `snapshot` is what is shown. Any thread. Before the first, every page answers 503.
  void Publish(std::shared_ptr<const StatusSnapshot> snapshot);
  // Closes all connections, and waits up to two seconds for work that still runs.
  void Stop();

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace jfs::net

#endif  // NET_HTTP_STATUS_SERVER_H_
