#ifndef NET_HTTP_MESSAGE_H_
#define NET_HTTP_MESSAGE_H_

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace jfs::net {

inline constexpr char kPlainText[] = "text/plain; charset=utf-8";
inline constexpr char kHtmlText[] = "text/html; charset=utf-8";
inline constexpr char kJsonText[] = "application/json";

// All texts but `peer` and `principal` come from the client, and may be any bytes.
struct HttpRequest {
  std::string method;
  std::string target;  // the path and the query, not decoded
  // The names are in lower case. Values of the same name are joined with commas.
  std::map<std::string, std::string, std::less<>> headers;
  std::string peer;    // the client's numeric address
  bool local = false;  // the connection comes from this machine
  bool https = false;
  bool has_certificate = false;  // that one of the server's authorities has signed
  std::string principal = {};    // that the client has proved with SPNEGO

  std::string_view path() const { return std::string_view(target).substr(0, target.find('?')); }
  // Returns what the client calls this server: "http://master-1:8104".
  std::string origin() const {
    return std::string(https ? "https://" : "http://").append(header("host"));
  }
  // Returns the value, which is empty if there is no such header.
  std::string_view header(std::string_view name) const {
    const auto it = headers.find(name);
    return it == headers.end() ? std::string_view() : std::string_view(it->second);
  }
};

struct HttpResponse {
  unsigned status = 200;
  std::string type = kPlainText;
  std::string body;
  std::vector<std::pair<std::string, std::string>> headers;
  // Replaces the standard phrase after the status, for clients that show nothing else of an error.
  // One line of printable ASCII. Such a response has none of `headers`.
  std::string reason = {};
};

}  // namespace jfs::net

#endif  // NET_HTTP_MESSAGE_H_
