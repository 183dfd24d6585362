#include "net/hdfs/rpc/protocol_signature.h"

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"

#include "core/base/concat.h"
#include "net/hdfs/rpc/ipc_message.h"

namespace jfs::rpc {
namespace {

// Clients identify a method by the Java classes in its signature.
struct JavaProtocol {
  std::string_view name;
  std::string_view stem;     // of its interface, and of the outer class of its messages
  std::string_view package;  // of that class
};
constexpr JavaProtocol kJavaProtocols[] = {
    {kClientProtocol, "ClientNamenodeProtocol", "hdfs.protocol"},
    {"org.apache.hadoop.hdfs.protocol.ClientDatanodeProtocol", "ClientDatanodeProtocol",
     "hdfs.protocol"},
    {kNamenodeProtocol, "NamenodeProtocol", "hdfs.protocol"},
    {kReconfigurationProtocol, "ReconfigurationProtocol", "hdfs.protocol"},
    {kHaServiceProtocol, "HAServiceProtocol", "ha"},
    {kGetUserMappingsProtocol, "GetUserMappingsProtocol", "tools"},
    {kRefreshUserMappingsProtocol, "RefreshUserMappingsProtocol", "security"},
    {kRefreshPolicyProtocol, "RefreshAuthorizationPolicyProtocol", "security"},
    {kRefreshCallQueueProtocol, "RefreshCallQueueProtocol", "ipc"},
};

// Methods of HDFS that have one of these words take their messages from another outer class.
constexpr std::pair<std::string_view, std::string_view> kOtherOuterClasses[] = {
    {"Acl", "Acl"},
    {"XAttr", "XAttr"},
    {"EncryptionZone", "EncryptionZones"},
    {"Reencryption", "EncryptionZones"},
    {"getEZ", "EncryptionZones"},
    {"ErasureCoding", "ErasureCoding"},
    {"ECTopology", "ErasureCoding"},
    {"Reconfigur", "ReconfigurationProtocol"},
    {"versionRequest", "HdfsServer"},
};

// `kind` is "Request" or "Response".
std::string MessageClass(JavaProtocol protocol, std::string_view method, std::string_view kind) {
  for (const auto& [word, stem] : kOtherOuterClasses) {
    if (protocol.package == "hdfs.protocol" && method.find(word) != std::string_view::npos)
      protocol.stem = stem;
  }
  if (method.ends_with("DelegationToken")) protocol = {.stem = "Security", .package = "security"};
  std::string message(method);
  message[0] = absl::ascii_toupper(message[0]);
  if (method == "getFsStats" && kind == "Request") message = "GetFsStatus";
  if (method == "getHAServiceState") message = "HAServiceState";
  if (method == "versionRequest") message = "Version";
  return Concat("org.apache.hadoop.", protocol.package, ".proto.", protocol.stem, "Protos$",
                message, kind, "Proto");
}

uint32_t JavaHashCode(std::string_view ascii) {
  uint32_t hash = 0;
  for (const char c : ascii) hash = 31 * hash + static_cast<uint8_t>(c);
  return hash;
}

}  // namespace

std::string_view ProtocolAskedFor(
    const ::hadoop::common::GetProtocolSignatureRequestProto& request) {
  for (const JavaProtocol& known : kJavaProtocols) {
    if (request.rpckind() == "RPC_PROTOCOL_BUFFER" &&
        request.protocol().ends_with(Concat(".", known.stem, "PB")))
      return known.name;
  }
  return "";
}

::hadoop::common::GetProtocolSignatureResponseProto MakeSignature(
    std::string_view protocol, std::span<const std::string_view> methods) {
  ::hadoop::common::GetProtocolSignatureResponseProto out;
  const auto* const known = std::ranges::find(kJavaProtocols, protocol, &JavaProtocol::name);
  if (known == std::end(kJavaProtocols) || methods.empty()) return out;
  auto* const signature = out.add_protocolsignature();
  signature->set_version(1);
  for (const std::string_view method : methods) {
    const uint32_t head =
        JavaHashCode(method) + 31 * JavaHashCode(MessageClass(*known, method, "Response"));
    const uint32_t request = JavaHashCode(MessageClass(*known, method, "Request"));
    // Hadoop 3.3 has moved protobuf to another package.
    for (const char* const package : {"com.google", "org.apache.hadoop.thirdparty"}) {
      const uint32_t controller = JavaHashCode(Concat(package, ".protobuf.RpcController"));
      signature->add_methods((31 * ((31 * head) ^ controller)) ^ request);
    }
  }
  return out;
}

}  // namespace jfs::rpc
