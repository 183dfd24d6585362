#include "net/security/certificates.h"

#include <openssl/err.h>
#include <openssl/pem.h>

namespace jfs::security {

bool HasIntactCertificates(std::string_view pem) {
  BIO* const text = BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size()));
  bool any = false;
  while (X509* const certificate = PEM_read_bio_X509_AUX(text, nullptr, nullptr, nullptr)) {
    X509_free(certificate);
    any = true;
  }
  BIO_free(text);
  const bool at_end = ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
  ERR_clear_error();
  return any && at_end;
}

}  // namespace jfs::security
