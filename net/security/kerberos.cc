#include "net/security/kerberos.h"

#include <gssapi/gssapi_ext.h>
#include <gssapi/gssapi_krb5.h>
#include <krb5.h>

#include <bit>
#include <mutex>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/security/gss.h"
#include "net/security/principal.h"

namespace jfs::security {
namespace {

constexpr size_t kLayerBytes = 4;

// Returns the message with which both sides name protections: their bits, and the size of a buffer.
// Hadoop's clients allocate that size for each connection, and send longer tokens all the same.
std::string EncodeLayers(Protections protections) {
  const bool wraps = protections != kAuthentication;
  return {static_cast<char>(protections), wraps ? '\1' : '\0', '\0', '\0'};
}

absl::Status Acquire(const Keytab& keytab, gss_cred_usage_t usage, gss::Credential* out,
                     bool with_spnego = false) {
  gss::Name name;
  const std::string file = Concat("FILE:", keytab.path),
                    cache = Concat("MEMORY:", keytab.principal);
  std::vector<gss_key_value_element_desc> places;
  if (!keytab.path.empty()) {
    JFS_RETURN_IF_ERROR(gss::ImportPrincipal(keytab.principal, &name));
    places = {{usage == GSS_C_ACCEPT ? "keytab" : "client_keytab", file.c_str()}};
    if (usage == GSS_C_INITIATE) places.push_back({"ccache", cache.c_str()});
  }
  const gss_key_value_set_desc store = {static_cast<OM_uint32>(places.size()), places.data()};
  char spnego[] = "\x2b\x06\x01\x05\x05\x02";  // the object identifier 1.3.6.1.5.5.2
  gss_OID_desc both[] = {*gss_mech_krb5, {sizeof spnego - 1, spnego}};
  gss_OID_set_desc only_kerberos = {1, both}, mechanisms = {with_spnego ? 2u : 1u, both};
  OM_uint32 minor = 0;
  OM_uint32 major = gss_acquire_cred_from(&minor, name.get(), GSS_C_INDEFINITE, &mechanisms, usage,
                                          places.empty() ? GSS_C_NO_CRED_STORE : &store, out->out(),
                                          nullptr, nullptr);
  // The machine may have plug-ins for other mechanisms.
  if (major == GSS_S_COMPLETE && with_spnego) {
    major = gss_set_neg_mechs(&minor, out->get(), &only_kerberos);
  }
  if (major == GSS_S_COMPLETE) return absl::OkStatus();
  return gss::DescribeFailure(keytab.path.empty()
                                  ? "no Kerberos ticket; run kinit"
                                  : Concat("cannot be ", keytab.principal, " with ", keytab.path),
                              major, minor);
}

absl::StatusOr<AcceptedTicket> AcceptTicket(const gss::Credential& credential,
                                            std::string_view token, gss::Context* context) {
  OM_uint32 minor = 0, flags = 0;
  gss_buffer_desc in = gss::LendBytes(token);
  gss::Buffer out;
  gss::Name client;
  const OM_uint32 major = gss_accept_sec_context(&minor, context->out(), credential.get(), &in,
                                                 GSS_C_NO_CHANNEL_BINDINGS, client.out(), nullptr,
                                                 out.out(), &flags, nullptr, nullptr);
  // Kerberos needs one step here.
  if (major != GSS_S_COMPLETE) return gss::DescribeFailure("the ticket is refused", major, minor);
  if ((flags & GSS_C_ANON_FLAG) != 0) return absl::UnauthenticatedError("the ticket is anonymous");
  JFS_ASSIGN_OR_RETURN(std::string principal, gss::ExportPrincipal(client));
  return AcceptedTicket{std::move(principal), gss::CopyBytes(out)};
}

// What both sides share.
class GssExchange : public SaslExchange {
 public:
  bool done() const override { return protection_ != 0; }
  const std::string& peer() const override { return peer_; }
  Protection protection() const override { return static_cast<Protection>(protection_); }

  absl::StatusOr<std::string> Wrap(std::string_view bytes) override {
    OM_uint32 minor = 0;
    gss_buffer_desc in = gss::LendBytes(bytes);
    gss::Buffer out;
    int encrypted = 0;
    const OM_uint32 major = gss_wrap(&minor, context_.get(), protection_ == kPrivacy,
                                     GSS_C_QOP_DEFAULT, &in, &encrypted, out.out());
    if (major != GSS_S_COMPLETE) return gss::DescribeFailure("cannot wrap", major, minor);
    JFS_RETURN_IF_ERROR(CheckEncryption(encrypted));
    return gss::CopyBytes(out);
  }

  absl::StatusOr<std::string> Unwrap(std::string_view token) override {
    OM_uint32 minor = 0;
    gss_buffer_desc in = gss::LendBytes(token);
    gss::Buffer out;
    int encrypted = 0;
    const OM_uint32 major = gss_unwrap(&minor, context_.get(), &in, out.out(), &encrypted, nullptr);
    // Not GSS_ERROR: to the library, a repeated or missing token is only a remark.
    if (major != GSS_S_COMPLETE) return gss::DescribeFailure("cannot unwrap", major, minor);
    JFS_RETURN_IF_ERROR(CheckEncryption(encrypted));
    return gss::CopyBytes(out);
  }

 protected:
  // Returns those of `own` that the other side names in `token`, and at least one.
  absl::StatusOr<Protections> ReadLayers(std::string_view token, Protections own) {
    JFS_ASSIGN_OR_RETURN(const std::string layers, Unwrap(token));
    // A name may follow, for which the client wants to act. Hadoop has its own way to say that.
    if (layers.size() < kLayerBytes ||
        (layers.size() > kLayerBytes && layers.substr(kLayerBytes) != peer_)) {
      return absl::UnauthenticatedError("the message about protections is malformed");
    }
    const auto theirs = static_cast<Protections>(layers[0]);
    if ((theirs & own) != 0) return static_cast<Protections>(theirs & own);
    return absl::UnauthenticatedError(
        Concat("No common protection layer between client and server: hadoop.rpc.protection is ",
               FormatProtections(own), " here, and ", FormatProtections(theirs), " there"));
  }

  gss::Credential credential_;
  gss::Context context_;
  std::string peer_;
  Protections protection_ = 0;

 private:
  absl::Status CheckEncryption(int encrypted) const {
    if (protection_ != kPrivacy || encrypted != 0) return absl::OkStatus();
    return absl::UnauthenticatedError("a token is not encrypted, although privacy was agreed");
  }
};

class Acceptor : public GssExchange {
 public:
  Acceptor(Keytab keytab, Protections offered) : keytab_(std::move(keytab)), offered_(offered) {}

  absl::StatusOr<std::string> Step(std::string_view token) override {
    CHECK(!done());
    if (peer_.empty()) {
      JFS_RETURN_IF_ERROR(Acquire(keytab_, GSS_C_ACCEPT, &credential_));
      JFS_ASSIGN_OR_RETURN(AcceptedTicket ticket, AcceptTicket(credential_, token, &context_));
      peer_ = std::move(ticket.principal);
      // A client that wants no proof of our name gets the offer at once.
      if (!ticket.proof.empty()) return std::move(ticket.proof);
    }
    if (!std::exchange(has_offered_, true)) return Wrap(EncodeLayers(offered_));
    JFS_ASSIGN_OR_RETURN(const Protections common, ReadLayers(token, offered_));
    // A client should name one. hdfs-cli 2.3.0 names all. Then it expects answers with the
    // strongest, but sends its calls as they are.
    protection_ = std::bit_floor(common);
    one_way_ = (common & kAuthentication) != 0;
    return std::string();
  }

  bool wraps_one_way() const override { return one_way_; }

 private:
  const Keytab keytab_;
  const Protections offered_;
  bool has_offered_ = false, one_way_ = false;
};

class Initiator : public GssExchange {
 public:
  Initiator(KerberosClient client, std::string host)
      : client_(std::move(client)), host_(std::move(host)) {}

  absl::StatusOr<std::string> Step(std::string_view token) override {
    CHECK(!done());
    if (peer_.empty()) return ShowTicket();
    if (!established_) return Initiate(token);
    JFS_ASSIGN_OR_RETURN(const Protections common, ReadLayers(token, client_.protections));
    const Protections chosen = std::bit_floor(common);
    JFS_ASSIGN_OR_RETURN(std::string answer, Wrap(EncodeLayers(chosen)));
    protection_ = chosen;
    return answer;
  }

 private:
  absl::StatusOr<std::string> ShowTicket() {
    peer_ = FillInHost(client_.server, host_);
    JFS_RETURN_IF_ERROR(gss::ImportPrincipal(peer_, &server_));
    // Threads share the tickets. One that renews them must not take them away from another.
    static std::mutex tickets_mutex;
    const std::lock_guard lock(tickets_mutex);
    JFS_RETURN_IF_ERROR(Acquire(client_.own, GSS_C_INITIATE, &credential_));
    return Initiate("");
  }

  absl::StatusOr<std::string> Initiate(std::string_view token) {
    constexpr OM_uint32 kWanted = GSS_C_MUTUAL_FLAG | GSS_C_REPLAY_FLAG | GSS_C_SEQUENCE_FLAG |
                                  GSS_C_INTEG_FLAG | GSS_C_CONF_FLAG;
    OM_uint32 minor = 0;
    gss_buffer_desc in = gss::LendBytes(token);
    gss::Buffer out;
    const OM_uint32 major = gss_init_sec_context(
        &minor, credential_.get(), context_.out(), server_.get(), gss_mech_krb5, kWanted, 0,
        GSS_C_NO_CHANNEL_BINDINGS, &in, nullptr, out.out(), nullptr, nullptr);
    if (GSS_ERROR(major)) {
      return gss::DescribeFailure(Concat("cannot authenticate to ", peer_), major, minor);
    }
    established_ = major == GSS_S_COMPLETE;
    return gss::CopyBytes(out);
  }

  const KerberosClient client_;
  const std::string host_;
  gss::Name server_;
  bool established_ = false;
};

}  // namespace

absl::Status CheckKeytab(const Keytab& keytab) {
  gss::Credential credential;
  return Acquire(keytab, GSS_C_ACCEPT, &credential);
}

std::unique_ptr<SaslExchange> AcceptKerberos(Keytab keytab, Protections offered) {
  CHECK(!keytab.path.empty()) << "the library would take any key of the machine";
  return std::make_unique<Acceptor>(std::move(keytab), offered);
}

absl::StatusOr<AcceptedTicket> AcceptSpnego(const Keytab& keytab, std::string_view token) {
  CHECK(!keytab.path.empty());
  gss::Credential credential;
  JFS_RETURN_IF_ERROR(Acquire(keytab, GSS_C_ACCEPT, &credential, /*with_spnego=*/true));
  gss::Context context;
  return AcceptTicket(credential, token, &context);
}

SaslStarter StartKerberos(KerberosClient client) {
  return [client = std::move(client)](const std::string& host) {
    return std::make_unique<Initiator>(client, host);
  };
}

absl::StatusOr<std::string> FindOwnPrincipal() {
  gss::Credential credential;
  JFS_RETURN_IF_ERROR(Acquire({}, GSS_C_INITIATE, &credential));
  OM_uint32 minor = 0;
  gss::Name name;
  const OM_uint32 major =
      gss_inquire_cred(&minor, credential.get(), name.out(), nullptr, nullptr, nullptr);
  if (major != GSS_S_COMPLETE) return gss::DescribeFailure("the ticket is useless", major, minor);
  return gss::ExportPrincipal(name);
}

std::string FindDefaultRealm() {
  krb5_context context = nullptr;
  if (krb5_init_context(&context) != 0) return "";
  std::string out;
  if (char* realm = nullptr; krb5_get_default_realm(context, &realm) == 0) {
    out = realm;
    krb5_free_default_realm(context, realm);
  }
  krb5_free_context(context);
  return out;
}

}  // namespace jfs::security
