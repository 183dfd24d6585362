#ifndef NET_TESTING_KEY_FILES_H_
#define NET_TESTING_KEY_FILES_H_

#include <string>

#include "net/peer/peer_tls.h"

namespace jfs::net {

// Writes keys and certificates for TLS into a directory of its own, and removes it at the end.
class KeyFiles {
 public:
  KeyFiles();
  ~KeyFiles();
  KeyFiles(const KeyFiles&) = delete;
  KeyFiles& operator=(const KeyFiles&) = delete;

  // Writes a file that only this user can read. Returns its path.
  std::string Write(const std::string& name, const std::string& text) const;

  // Makes a certificate for `subject`, such as "IP:127.0.0.1" or "DNS:one". Each name of an
  // authority stands for one key. The holder trusts its own authority only.
  TlsFiles Certify(const std::string& subject, const std::string& authority = "ours",
                   int days_left = 1);

 private:
  std::string directory_;
  int certificates_ = 0;
};

}  // namespace jfs::net

#endif  // NET_TESTING_KEY_FILES_H_
