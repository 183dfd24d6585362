// A request of WebHDFS. The first line is its Host header, the rest is its URL behind /webhdfs/v1/.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "net/hdfs/client/acl_spec.h"
#include "net/hdfs/client/attribute_value.h"
#include "net/utf8.h"
#include "server/webhdfs/answers.h"
#include "server/webhdfs/request.h"
#include "server/webhdfs/request_filter.h"

namespace client = jfs::client;
namespace webhdfs = jfs::webhdfs;

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const std::string host(text.substr(0, text.find('\n')));
  static const webhdfs::RequestFilter filter({.names = {"master"}});
  // Redirections repeat the host.
  if (filter.Check({.method = "GET", .headers = {{"host", host}}, .local = true}).ok()) {
    CHECK_EQ(host.find_first_of("/@?# \r"), std::string::npos);
  }

  const auto request =
      webhdfs::ParseRequest(jfs::Concat(webhdfs::kPrefix, "/", text.substr(text.find('\n') + 1)));
  if (!request.ok()) {
    const jfs::net::HttpResponse refusal = webhdfs::AnswerFailure(request.failure());
    CHECK(refusal.status == 400 && jfs::net::IsUtf8(refusal.body));
    return 0;
  }
  CHECK(request->path.starts_with('/') && jfs::net::IsUtf8(request->path));
  CHECK_EQ(request->user.find_first_of("/@"), std::string::npos);
  // The second step of an operation must mean what the first one meant.
  const std::string target = webhdfs::FormatTarget(*request);
  CHECK_EQ(target.find_first_of("\r\n #"), std::string::npos);
  const auto again = webhdfs::ParseRequest(target);
  CHECK(again.ok() && *again == *request) << target;

  // Operations parse these values further.
  for (const bool with_permissions : {false, true}) {
    (void)client::ParseAclSpec(request->text("aclspec"), with_permissions);
  }
  (void)client::ParseAttributeName(request->text("xattr.name"));
  (void)client::DecodeAttributeValue(request->text("xattr.value"));
  return 0;
}
