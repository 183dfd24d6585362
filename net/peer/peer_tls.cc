#include "net/peer/peer_tls.h"

#include <errno.h>
#include <fcntl.h>
#include <openssl/err.h>
#include <openssl/hmac.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_split.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/host_list.h"
#include "net/socket.h"

namespace jfs::net {

class TlsKeys {
 public:
  struct Shared {
    std::string identity;  // names the key on the wire
    std::string key;
  };

  TlsKeys();
  ~TlsKeys() { SSL_CTX_free(context); }
  TlsKeys(const TlsKeys&) = delete;
  TlsKeys& operator=(const TlsKeys&) = delete;

  SSL_CTX* const context = SSL_CTX_new(TLS_method());
  std::vector<Shared> shared;  // the first one is for dialling; empty with certificates
};

namespace {

// A shared key belongs to one hash function, so there is one cipher. Every TLS 1.3 has this one.
constexpr char kCipherName[] = "TLS_AES_128_GCM_SHA256";
constexpr unsigned char kCipherId[] = {0x13, 0x01};
// If peers are verified, OpenSSL wants sessions and their context to have the same label.
constexpr unsigned char kSessionLabel[] = {'j', 'f', 's'};
constexpr size_t kRecordBytes = 16 << 10;
// AES-GCM is safe for some millions of records with one key, and connections live for months.
constexpr uint64_t kRecordsPerKey = 1 << 16;
constexpr size_t kLeastKeyCharacters = 32;
constexpr size_t kMostSecretFileBytes = 16 << 10;
constexpr char kHowToMakeKey[] = "make one with: openssl rand -hex 32";

const unsigned char* AsUnsigned(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

std::string TakeOpenSslError() {
  const unsigned long first = ERR_get_error();  // NOLINT(google-runtime-int)
  ERR_clear_error();
  if (ERR_SYSTEM_ERROR(first)) return MessageOf(absl::ErrnoToStatus(ERR_GET_REASON(first), "open"));
  const char* const reason = ERR_reason_error_string(first);
  return reason != nullptr ? reason : "unknown error";
}

std::string Derive(std::string_view line, std::string_view purpose) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> out;
  unsigned size = 0;
  CHECK(HMAC(EVP_sha256(), line.data(), static_cast<int>(line.size()), AsUnsigned(purpose),
             purpose.size(), out.data(), &size) != nullptr);
  return std::string(out.begin(), out.begin() + size);
}

const TlsKeys& FindKeys(SSL* ssl) {
  return *static_cast<const TlsKeys*>(SSL_CTX_get_app_data(SSL_get_SSL_CTX(ssl)));
}

// OpenSSL takes a shared key as a session that both sides resume.
SSL_SESSION* MakeKeySession(SSL* ssl, const TlsKeys::Shared& shared) {
  SSL_SESSION* const session = SSL_SESSION_new();
  CHECK(session != nullptr &&
        SSL_SESSION_set1_master_key(session, AsUnsigned(shared.key), shared.key.size()) == 1 &&
        SSL_SESSION_set1_id_context(session, kSessionLabel, sizeof kSessionLabel) == 1 &&
        SSL_SESSION_set_cipher(session, SSL_CIPHER_find(ssl, kCipherId)) == 1 &&
        SSL_SESSION_set_protocol_version(session, TLS1_3_VERSION) == 1);
  return session;
}

int OfferSharedKey(SSL* ssl, const EVP_MD*, const unsigned char** identity, size_t* size,
                   SSL_SESSION** session) {
  const TlsKeys::Shared& first = FindKeys(ssl).shared.front();
  *identity = AsUnsigned(first.identity);
  *size = first.identity.size();
  *session = MakeKeySession(ssl, first);
  return 1;
}

// Without a session the handshake fails, because there is no certificate to go on with.
int FindSharedKey(SSL* ssl, const unsigned char* identity, size_t size, SSL_SESSION** session) {
  const std::string_view wanted(reinterpret_cast<const char*>(identity), size);
  const std::vector<TlsKeys::Shared>& all = FindKeys(ssl).shared;
  const auto it = std::ranges::find(all, wanted, &TlsKeys::Shared::identity);
  *session = it == all.end() ? nullptr : MakeKeySession(ssl, *it);
  return 1;
}

// Opens without blocking, because the name could be that of a pipe.
absl::StatusOr<os::UniqueFd> OpenKeyFile(const std::string& path, bool is_secret) {
  os::UniqueFd fd(open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  struct stat about = {};
  if (!fd.valid() || fstat(fd.get(), &about) != 0) {
    return absl::ErrnoToStatus(errno, Concat("cannot open ", path));
  }
  if (!S_ISREG(about.st_mode)) return absl::InvalidArgumentError(Concat(path, " is not a file"));
  if (is_secret && (about.st_mode & (S_IROTH | S_IWOTH)) != 0) {
    return absl::PermissionDeniedError(
        Concat("every user of this machine has access to ", path, ": run chmod o-rw on it"));
  }
  return fd;
}

absl::StatusOr<std::shared_ptr<const TlsKeys>> LoadSharedKeys(const std::string& path) {
  JFS_ASSIGN_OR_RETURN(const os::UniqueFd fd, OpenKeyFile(path, true));
  std::string text(kMostSecretFileBytes + 1, '\0');
  const ssize_t got = read(fd.get(), text.data(), text.size());
  if (got < 0) return absl::ErrnoToStatus(errno, Concat("cannot read ", path));
  text.resize(static_cast<size_t>(got));
  absl::StatusOr<std::shared_ptr<const TlsKeys>> keys = ParseSharedKeys(text);
  if (keys.ok()) return keys;
  return absl::InvalidArgumentError(Concat(path, ": ", MessageOf(keys.status())));
}

absl::StatusOr<std::shared_ptr<const TlsKeys>> LoadCertificates(const TlsFiles& files) {
  JFS_RETURN_IF_ERROR(OpenKeyFile(files.certificate, false).status());
  JFS_RETURN_IF_ERROR(OpenKeyFile(files.key, true).status());
  JFS_RETURN_IF_ERROR(OpenKeyFile(files.authority, false).status());
  auto keys = std::make_shared<TlsKeys>();
  const auto refuse = [](const std::string& path, std::string_view wanted) {
    return absl::InvalidArgumentError(Concat(path, " is not ", wanted, ": ", TakeOpenSslError()));
  };
  // Otherwise OpenSSL would ask for a password on the terminal.
  SSL_CTX_set_default_passwd_cb(keys->context, [](char*, int, int, void*) { return -1; });
  ERR_clear_error();
  if (SSL_CTX_use_certificate_chain_file(keys->context, files.certificate.c_str()) != 1) {
    return refuse(files.certificate, "a certificate in PEM");
  }
  if (SSL_CTX_use_PrivateKey_file(keys->context, files.key.c_str(), SSL_FILETYPE_PEM) != 1 ||
      SSL_CTX_check_private_key(keys->context) != 1) {
    return refuse(files.key, Concat("the key of ", files.certificate, " in PEM, with no password"));
  }
  if (SSL_CTX_load_verify_file(keys->context, files.authority.c_str()) != 1) {
    return refuse(files.authority, "a list of certificates in PEM");
  }
  // So the file can name an authority for masters alone, and not the root of the whole company.
  X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(keys->context), X509_V_FLAG_PARTIAL_CHAIN);
  return keys;
}

}  // namespace

TlsKeys::TlsKeys() {
  CHECK(context != nullptr && SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION) == 1 &&
        SSL_CTX_set_ciphersuites(context, kCipherName) == 1)
      << "OpenSSL has no TLS 1.3: " << TakeOpenSslError();
  SSL_CTX_set_app_data(context, this);
  SSL_CTX_set_session_id_context(context, kSessionLabel, sizeof kSessionLabel);
  // With a shared key there is no authority, so this refuses every certificate.
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
  // Every connection proves itself anew, with the keys of that time.
  SSL_CTX_set_num_tickets(context, 0);
  SSL_CTX_set_options(context, SSL_OP_NO_TICKET);
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
}

absl::StatusOr<std::shared_ptr<const TlsKeys>> ParseSharedKeys(std::string_view text) {
  if (text.size() > kMostSecretFileBytes) {
    return absl::InvalidArgumentError(Concat("has more than ", kMostSecretFileBytes, " bytes"));
  }
  auto keys = std::make_shared<TlsKeys>();
  int number = 0;
  for (const absl::string_view whole : absl::StrSplit(ToAbsl(text), '\n')) {
    ++number;
    const std::string_view line = ToStd(absl::StripAsciiWhitespace(whole));
    if (line.empty()) continue;
    if (line.size() < kLeastKeyCharacters || !std::ranges::all_of(line, absl::ascii_isgraph)) {
      return absl::InvalidArgumentError(Concat("line ", number, " is not a key of at least ",
                                               kLeastKeyCharacters, " letters, digits or signs; ",
                                               kHowToMakeKey));
    }
    keys->shared.push_back(
        {.identity = absl::BytesToHexString(Derive(line, "jfs peer identity").substr(0, 8)),
         .key = Derive(line, "jfs peer key")});
  }
  if (keys->shared.empty())
    return absl::InvalidArgumentError(Concat("has no key; ", kHowToMakeKey));
  SSL_CTX_set_psk_use_session_callback(keys->context, OfferSharedKey);
  SSL_CTX_set_psk_find_session_callback(keys->context, FindSharedKey);
  return keys;
}

absl::StatusOr<std::shared_ptr<const TlsKeys>> LoadTlsKeys(const TlsFiles& files) {
  return files.secret.empty() ? LoadCertificates(files) : LoadSharedKeys(files.secret);
}

TlsSession::TlsSession(std::shared_ptr<const TlsKeys> keys, Side side)
    : keys_(std::move(keys)), ssl_(SSL_new(keys_->context)) {
  BIO* const in = BIO_new(BIO_s_mem());
  BIO* const out = BIO_new(BIO_s_mem());
  CHECK(ssl_ != nullptr && in != nullptr && out != nullptr);
  SSL_set_bio(ssl_, in, out);
  if (side == Side::kAccepts) {
    SSL_set_accept_state(ssl_);
    return;
  }
  SSL_set_connect_state(ssl_);
  // This only writes the first message. If it fails, so does the next Receive.
  SSL_do_handshake(ssl_);
  ERR_clear_error();
}

TlsSession::~TlsSession() { SSL_free(ssl_); }

absl::Status TlsSession::Receive(std::string_view wire, std::string* plain) {
  size_t taken = 0;
  CHECK(wire.empty() || BIO_write_ex(SSL_get_rbio(ssl_), wire.data(), wire.size(), &taken) == 1);
  // OpenSSL would take an old error of this thread for ours.
  ERR_clear_error();
  if (!established_) {
    if (const int result = SSL_do_handshake(ssl_); result != 1) return Explain(result);
    if (!keys_->shared.empty() && SSL_session_reused(ssl_) != 1) {
      return absl::UnauthenticatedError("TLS: the other side has not used the shared key");
    }
    established_ = true;
  }
  while (true) {
    std::array<char, kRecordBytes> record;
    const int got = SSL_read(ssl_, record.data(), static_cast<int>(record.size()));
    if (got <= 0) return Explain(got);
    plain->append(record.data(), static_cast<size_t>(got));
  }
}

absl::Status TlsSession::Send(std::string_view plain) {
  CHECK(established_);
  while (!plain.empty()) {
    if (++records_ % kRecordsPerKey == 0) SSL_key_update(ssl_, SSL_KEY_UPDATE_NOT_REQUESTED);
    const size_t size = std::min(plain.size(), kRecordBytes);
    if (SSL_write(ssl_, plain.data(), static_cast<int>(size)) <= 0) {
      return absl::InternalError(Concat("TLS: cannot encrypt: ", TakeOpenSslError()));
    }
    plain.remove_prefix(size);
    // The buffer of OpenSSL never shrinks, so it must not get a whole snapshot chunk.
    CollectOutput();
  }
  return absl::OkStatus();
}

void TlsSession::CollectOutput() {
  BIO* const out = SSL_get_wbio(ssl_);
  const size_t before = output_.size(), size = BIO_ctrl_pending(out);
  if (size == 0) return;
  output_.resize(before + size);
  size_t got = 0;
  CHECK(BIO_read_ex(out, &output_[before], size, &got) == 1 && got == size);
}

std::string TlsSession::TakeOutput() {
  CollectOutput();
  return std::exchange(output_, {});
}

absl::Status TlsSession::Explain(int result) const {
  const int error = SSL_get_error(ssl_, result);
  if (error == SSL_ERROR_WANT_READ) return absl::OkStatus();
  if (error == SSL_ERROR_ZERO_RETURN) return absl::UnavailableError("TLS: closed by the peer");
  std::string why = Concat("TLS: ", TakeOpenSslError());
  if (const auto verdict = SSL_get_verify_result(ssl_); verdict != X509_V_OK) {
    why += Concat(": ", X509_verify_cert_error_string(verdict));
  }
  if (!established_) {
    why += keys_->shared.empty()
               ? "; both masters need a certificate that the other's namespace.peer.ca-file accepts"
               : "; both masters need the same key in namespace.peer.secret-file";
  }
  return absl::UnauthenticatedError(why);
}

absl::Status TlsSession::CheckHost(const std::string& host) const {
  CHECK(established_);
  if (!keys_->shared.empty()) return absl::OkStatus();
  // A certificate for *.example.com would be good for every master.
  constexpr unsigned kExactName =
      X509_CHECK_FLAG_NO_WILDCARDS | X509_CHECK_FLAG_NEVER_CHECK_SUBJECT;
  X509* const certificate = SSL_get0_peer_certificate(ssl_);
  if (certificate != nullptr &&
      (ParseIpAddress(host).has_value()
           ? X509_check_ip_asc(certificate, host.c_str(), 0)
           : X509_check_host(certificate, host.data(), host.size(), kExactName, nullptr)) == 1) {
    return absl::OkStatus();
  }
  return absl::UnauthenticatedError(
      Concat("TLS: its certificate is not for ", host, ", its host in the set of masters"));
}

}  // namespace jfs::net
