#ifndef NET_SECURITY_CERTIFICATES_H_
#define NET_SECURITY_CERTIFICATES_H_

#include <string_view>

namespace jfs::security {

// Returns whether a text in PEM has at least one X.509 certificate, and none that is damaged.
bool HasIntactCertificates(std::string_view pem);

}  // namespace jfs::security

#endif  // NET_SECURITY_CERTIFICATES_H_
