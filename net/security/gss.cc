#include "net/security/gss.h"

#include <gssapi/gssapi_krb5.h>
#include <krb5.h>

#include "core/base/concat.h"

namespace jfs::security::gss {

OM_uint32 DeleteContext(OM_uint32* minor, gss_ctx_id_t* context) {
  return gss_delete_sec_context(minor, context, GSS_C_NO_BUFFER);
}

std::string CopyBytes(const Buffer& buffer) {
  if (buffer.get().length == 0) return "";
  return {static_cast<const char*>(buffer.get().value), buffer.get().length};
}

gss_buffer_desc LendBytes(std::string_view bytes) {
  return {.length = bytes.size(), .value = const_cast<char*>(bytes.data())};
}

absl::Status DescribeFailure(std::string_view what, OM_uint32 major, OM_uint32 minor) {
  // For these, the major code says little more than that something has failed.
  const bool minor_tells = minor != 0 && (GSS_ROUTINE_ERROR(major) == GSS_S_FAILURE ||
                                          GSS_ROUTINE_ERROR(major) == GSS_S_NO_CRED);
  OM_uint32 ignored = 0, position = 0;
  Buffer words;
  gss_display_status(&ignored, minor_tells ? minor : major,
                     minor_tells ? GSS_C_MECH_CODE : GSS_C_GSS_CODE, GSS_C_NO_OID, &position,
                     words.out());
  const std::string text = Concat(what, ": ", CopyBytes(words));
  return minor == static_cast<OM_uint32>(KRB5_KDC_UNREACH) ? absl::UnavailableError(text)
                                                           : absl::UnauthenticatedError(text);
}

absl::Status ImportPrincipal(const std::string& principal, Name* out) {
  OM_uint32 minor = 0;
  gss_buffer_desc text = LendBytes(principal);
  const OM_uint32 major = gss_import_name(&minor, &text, GSS_KRB5_NT_PRINCIPAL_NAME, out->out());
  if (major == GSS_S_COMPLETE) return absl::OkStatus();
  return DescribeFailure(Concat(principal, " is no principal"), major, minor);
}

absl::StatusOr<std::string> ExportPrincipal(const Name& name) {
  OM_uint32 minor = 0;
  Buffer text;
  const OM_uint32 major = gss_display_name(&minor, name.get(), text.out(), nullptr);
  if (major != GSS_S_COMPLETE) return DescribeFailure("a principal has no text", major, minor);
  return CopyBytes(text);
}

}  // namespace jfs::security::gss
