// Operations on the contents of files. Clients make two requests for them: a master redirects the
// first, and the second, with data=true, goes to a data server or else to that master.

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_split.h"

#include "core/base/concat.h"
#include "core/base/hash.h"
#include "net/hdfs/client/byte_source.h"
#include "net/hdfs/client/file_checksum.h"
#include "net/hdfs/client/file_reader.h"
#include "net/hdfs/client/file_writer.h"
#include "net/hdfs/rpc/ipc_message.h"
#include "nlohmann/json.hpp"
#include "server/webhdfs/answers.h"
#include "server/webhdfs/operations.h"

namespace jfs::webhdfs {
namespace {

using client::FileWriter;

constexpr char kBytesType[] = "application/octet-stream";
// Names the file whose EDEK the client got in the first step.
constexpr char kFileIdParameter[] = "fileid";

class RequestBody : public client::ByteSource {
 public:
  explicit RequestBody(net::HttpExchange* exchange) : exchange_(exchange) {}
  Result<std::string_view> Next() override {
    const std::optional<std::string_view> bytes = exchange_->ReadBody();
    if (bytes.has_value()) return *bytes;
    return Failure{.exception_class = "java.io.EOFException", .message = "The client has left."};
  }
  bool Await(Duration timeout) override { return exchange_->AwaitBody(timeout); }

 private:
  net::HttpExchange* const exchange_;
};

// Runs the second step, or tells the client where to ask for it. As with a NameNode, the first step
// of most operations fails if there is no such file.
template <OperationResult (*kSecondStep)(const Call&), bool kMustExist>
OperationResult TakeStep(const Call& call) {
  if (call.request.data.value_or(false)) return kSecondStep(call);
  std::string encryption;
  uint64_t file_id = 0;
  if (kMustExist) {
    JFS_ASSIGN_OR_FAIL(const auto status, call.fs->GetFileInfo(call.request.path));
    if (!status.has_value()) return FileNotFound("File " + call.request.path + " not found.");
    file_id = status->fileid();
    if (call.request.op == "OPEN") encryption = status->fileencryptioninfo();
  }
  Request next = call.request;
  if (!encryption.empty()) {
    if (!call.decrypts) return client::CannotEncrypt(next.path);
    next.path.insert(0, client::kRawPrefix);
    next.parameters[kFileIdParameter] = {Concat(file_id)};
  }
  next.parameters.erase("noredirect");
  next.parameters["data"] = {"true"};
  std::string location = call.redirect(&next);
  location += FormatTarget(next);
  net::HttpResponse response{
      .status = 307, .type = kBytesType, .headers = {{"Location", location}}};
  if (call.request.no_redirect.value_or(false)) response = AnswerJson("Location", location);
  if (!encryption.empty())
    response.headers.emplace_back("X-Hadoop-feInfo", absl::Base64Escape(encryption));
  return Succeed(std::move(response));
}

// Some clients do not look at the status in the second step, and would take an error for the file.
OperationResult FailVisibly(const Call& call, const Failure& failure) {
  call.exchange->AnswerAndBreak(AnswerFailure(failure));
  return std::optional<net::HttpResponse>();
}

OperationResult SendFile(const Call& call) {
  const auto opened = client::FileReader::Open(call.fs, call.request.path, /*verify=*/true);
  if (!opened.ok()) {
    // The length of an open file comes from data servers, whose failures are plain IOExceptions.
    const Failure& why = opened.failure();
    const bool unavailable = why.exception_class == "java.io.IOException" &&
                             why.message != client::CannotEncrypt(call.request.path).message;
    return unavailable ? FailVisibly(call, why) : why;
  }
  client::FileReader& reader = **opened;
  // Each request has a name of its own, so the directory stands for the client that scans it.
  const std::string_view path = call.request.path;
  reader.set_client_name(Concat("webhdfs_", Hash64(path.substr(0, path.rfind('/')))));
  if (const std::string id = call.request.text(kFileIdParameter); !id.empty()) {
    JFS_ASSIGN_OR_FAIL(const auto status, call.fs->GetFileInfo(call.request.path));
    if (!status.has_value() || Concat(status->fileid()) != id)
      return FileNotFound(call.request.path + " was replaced while it was read");
  }
  const uint64_t offset = call.request.offset.value_or(0);
  if (offset > 0 && offset >= reader.length()) {
    return IoFailure(Concat("Offset=", offset, " out of the range [0, ", reader.length(),
                            "); OPEN, path=", call.request.path));
  }
  uint64_t left = reader.length() - offset;
  if (call.request.length.has_value()) left = std::min<uint64_t>(left, *call.request.length);
  if (left == 0) return Conclude({});
  reader.GoTo(offset);
  // Until the answer has begun, a failure can still be explained.
  Result<std::string_view> piece = reader.Next();
  if (!piece.ok()) return FailVisibly(call, piece.failure());
  call.exchange->BeginAnswer({.type = kBytesType}, left);
  while (piece.ok() && !piece->empty() && call.exchange->Send(piece->substr(0, left))) {
    left -= std::min<uint64_t>(left, piece->size());
    if (left == 0) {
      call.exchange->EndAnswer();
      break;
    }
    piece = reader.Next();
  }
  return std::optional<net::HttpResponse>();
}

OperationResult Open(const Call& call) {
  if (!call.request.data.value_or(false)) {
    // So that a client without permission hears it in the first step.
    const auto readable = call.fs->CheckAccess(call.request.path, /*read*/ 4);
    if (!readable.ok() && readable.failure().exception_class == rpc::kAccessControlException)
      return readable.failure();
  }
  OperationResult result = TakeStep<SendFile, true>(call);
  if (result.ok() || !call.request.data.value_or(false) ||
      AnswerFailure(result.failure()).status < 500)
    return result;
  return FailVisibly(call, result.failure());
}

Result<void> WriteBody(const Call& call, const Result<std::unique_ptr<FileWriter>>& writer) {
  if (!writer.ok()) return writer.failure();
  RequestBody body(call.exchange);
  Result<void> written = (*writer)->WriteAll(&body);
  // The lease is the gateway's, so the client could neither close the file nor append to it.
  if (!written.ok()) (*writer)->GiveUp();
  return written;
}

OperationResult Create(const Call& call) {
  const Request& request = call.request;
  client::FileSystem::NewFile file;
  file.mode = request.permission.value_or(file.mode);
  file.unmasked = request.unmasked_permission.value_or(file.mode);
  file.replication = request.replication;
  file.block_size = request.block_size;
  file.overwrite = request.overwrite.value_or(false);
  file.create_parent = request.create_parent.value_or(true);
  const std::string flags = absl::AsciiStrToUpper(request.text("createflag"));
  for (const absl::string_view flag : absl::StrSplit(flags, ',', absl::SkipEmpty())) {
    if (flag == "APPEND") return RefuseParameter("createflag", "use op=APPEND to append.");
    // The others are hints for DataNodes.
    file.overwrite = file.overwrite || flag == "OVERWRITE";
  }
  JFS_RETURN_IF_FAILED(WriteBody(call, FileWriter::Create(call.fs, request.path, file)));
  const std::string location = call.origin + FormatTarget({.path = request.path});
  return Succeed({.status = 201, .type = kBytesType, .headers = {{"Location", location}}});
}

OperationResult Append(const Call& call) {
  return Conclude(
      WriteBody(call, FileWriter::Append(call.fs, call.request.path, /*new_block=*/false)));
}

OperationResult GetChecksum(const Call& call) {
  JFS_ASSIGN_OR_FAIL(const auto sum,
                     client::GetFileChecksum(call.fs, call.request.path, /*composite=*/false));
  // A NameNode prints its whole buffer, of which `length` bytes count.
  std::string padded = sum.bytes;
  padded.resize(32);
  return Succeed(AnswerJson("FileChecksum", {{"algorithm", sum.algorithm},
                                             {"bytes", absl::BytesToHexString(padded)},
                                             {"length", sum.bytes.size()}}));
}

constexpr Operation kContentOperations[] = {
    {"POST", "APPEND", TakeStep<Append, true>},
    {"PUT", "CREATE", TakeStep<Create, false>},
    {"GET", "GETFILECHECKSUM", TakeStep<GetChecksum, true>},
    {"GET", "OPEN", Open},
};

}  // namespace

std::span<const Operation> ListContentOperations() { return kContentOperations; }

}  // namespace jfs::webhdfs
