#ifndef NET_SECURITY_GSS_H_
#define NET_SECURITY_GSS_H_

#include <gssapi/gssapi.h>

#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

// Owners for the handles of MIT's GSSAPI library, and its errors. Only kerberos.cc needs this.
namespace jfs::security::gss {

template <typename T, OM_uint32 (*kRelease)(OM_uint32*, T*)>
class Handle {
 public:
  Handle() = default;
  ~Handle() {
    OM_uint32 minor = 0;
    kRelease(&minor, &value_);
  }
  Handle(const Handle&) = delete;
  Handle& operator=(const Handle&) = delete;

  const T& get() const { return value_; }
  // For the library to fill in.
  T* out() { return &value_; }

 private:
  T value_ = {};
};

OM_uint32 DeleteContext(OM_uint32* minor, gss_ctx_id_t* context);

using Buffer = Handle<gss_buffer_desc, gss_release_buffer>;
using Name = Handle<gss_name_t, gss_release_name>;
using Credential = Handle<gss_cred_id_t, gss_release_cred>;
using Context = Handle<gss_ctx_id_t, DeleteContext>;

std::string CopyBytes(const Buffer& buffer);
// The library only reads the result.
gss_buffer_desc LendBytes(std::string_view bytes);

// Returns `what`, and the library's words for the two codes. The status is Unavailable if no KDC
// has answered, else Unauthenticated.
absl::Status DescribeFailure(std::string_view what, OM_uint32 major, OM_uint32 minor);

absl::Status ImportPrincipal(const std::string& principal, Name* out);
absl::StatusOr<std::string> ExportPrincipal(const Name& name);

}  // namespace jfs::security::gss

#endif  // NET_SECURITY_GSS_H_
