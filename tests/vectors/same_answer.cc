#include "tests/vectors/same_answer.h"

#include <cctype>
#include <vector>

#include "google/protobuf/descriptor.h"

#include "net/hdfs/proto/client_namenode.pb.h"
#include "net/hdfs/proto/hdfs.pb.h"

namespace jfs::vectors {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using ProtoMessage = google::protobuf::Message;

std::unique_ptr<ProtoMessage> New(const std::string& name) {
  // Mention a message of this file, so that its descriptors are linked in.
  const auto* pool = hadoop::hdfs::MkdirsRequestProto::descriptor()->file()->pool();
  const Descriptor* type = pool->FindMessageTypeByName("hadoop.hdfs." + name);
  if (type == nullptr) return nullptr;
  auto* factory = google::protobuf::MessageFactory::generated_factory();
  return std::unique_ptr<ProtoMessage>(factory->GetPrototype(type)->New());
}

std::string Capital(std::string method) {
  method[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(method[0])));
  return method;
}

// Calls `visit` for `message` and for every message inside it, the outermost first.
template <typename Visit>
void ForEach(ProtoMessage* message, const Visit& visit) {
  visit(message);
  const auto* reflection = message->GetReflection();
  std::vector<const FieldDescriptor*> fields;
  reflection->ListFields(*message, &fields);
  for (const FieldDescriptor* field : fields) {
    if (field->cpp_type() != FieldDescriptor::CPPTYPE_MESSAGE) continue;
    if (!field->is_repeated()) {
      ForEach(reflection->MutableMessage(message, field), visit);
      continue;
    }
    for (int i = 0; i < reflection->FieldSize(*message, field); ++i) {
      ForEach(reflection->MutableRepeatedMessage(message, field, i), visit);
    }
  }
}

// Returns all messages of type T inside `message`, in order.
template <typename T>
std::vector<T*> All(ProtoMessage* message) {
  std::vector<T*> found;
  ForEach(message, [&](ProtoMessage* at) {
    if (auto* wanted = dynamic_cast<T*>(at); wanted != nullptr) found.push_back(wanted);
  });
  return found;
}

}  // namespace

std::unique_ptr<ProtoMessage> NewRequest(const std::string& method) {
  if (method == "getFsStats") return New("GetFsStatusRequestProto");
  return New(Capital(method) + "RequestProto");
}

std::unique_ptr<ProtoMessage> NewResponse(const std::string& method) {
  return New(Capital(method) + "ResponseProto");
}

void Translate(const Ids& ids, ProtoMessage* request) {
  for (auto* block : All<hadoop::hdfs::ExtendedBlockProto>(request)) {
    const uint64_t recorded = block->blockid();
    const auto ours = ids.blocks.find(recorded);
    if (ours == ids.blocks.end()) continue;
    block->set_blockid(ours->second);
    block->set_generationstamp(ids.stamps.at(recorded));
  }
  const FieldDescriptor* field = request->GetDescriptor()->FindFieldByName("fileId");
  if (field == nullptr) return;
  const auto* reflection = request->GetReflection();
  const auto ours = ids.inodes.find(reflection->GetUInt64(*request, field));
  if (ours != ids.inodes.end()) reflection->SetUInt64(request, field, ours->second);
}

void Learn(const ProtoMessage& recorded, const ProtoMessage& ours, Ids* ids) {
  const std::unique_ptr<ProtoMessage> theirs_copy(recorded.New());
  const std::unique_ptr<ProtoMessage> ours_copy(ours.New());
  theirs_copy->CopyFrom(recorded);
  ours_copy->CopyFrom(ours);
  const auto their_files = All<hadoop::hdfs::HdfsFileStatusProto>(theirs_copy.get());
  const auto our_files = All<hadoop::hdfs::HdfsFileStatusProto>(ours_copy.get());
  for (size_t i = 0; i < their_files.size() && i < our_files.size(); ++i) {
    ids->inodes[their_files[i]->fileid()] = our_files[i]->fileid();
  }
  const auto their_blocks = All<hadoop::hdfs::ExtendedBlockProto>(theirs_copy.get());
  const auto our_blocks = All<hadoop::hdfs::ExtendedBlockProto>(ours_copy.get());
  for (size_t i = 0; i < their_blocks.size() && i < our_blocks.size(); ++i) {
    ids->blocks[their_blocks[i]->blockid()] = our_blocks[i]->blockid();
    ids->stamps[their_blocks[i]->blockid()] = our_blocks[i]->generationstamp();
  }
}

std::string Essence(const ProtoMessage& answer, bool of_root) {
  const std::unique_ptr<ProtoMessage> copy(answer.New());
  copy->CopyFrom(answer);
  for (auto* status : All<hadoop::hdfs::HdfsFileStatusProto>(copy.get())) {
    status->clear_fileid();
    // Only whether there is a time matters, not which one.
    status->set_modification_time(status->modification_time() == 0 || of_root ? 0 : 1);
    status->set_access_time(status->access_time() == 0 ? 0 : 1);
    if (of_root) status->clear_childrennum();
    // A NameNode says that its root could have snapshots. Ours cannot.
    status->set_flags(status->flags() &
                      ~uint32_t{hadoop::hdfs::HdfsFileStatusProto::SNAPSHOT_ENABLED});
  }
  for (auto* block : All<hadoop::hdfs::LocatedBlockProto>(copy.get())) {
    block->clear_iscached();
    block->clear_storageids();
    // A NameNode without security leaves this empty. Ours tells data servers something in it.
    block->mutable_blocktoken()->set_identifier("");
  }
  for (auto* server : All<hadoop::hdfs::DatanodeInfoProto>(copy.get())) {
    hadoop::hdfs::DatanodeInfoProto stays;
    stays.mutable_id()->CopyFrom(server->id());
    stays.set_location(server->location());
    stays.set_adminstate(server->adminstate());
    *server = stays;
  }
  for (auto* block : All<hadoop::hdfs::ExtendedBlockProto>(copy.get())) {
    block->set_blockid(0);
    block->set_generationstamp(0);
  }
  if (auto* added = dynamic_cast<hadoop::hdfs::AddBlockResponseProto*>(copy.get())) {
    // We do not say where a new block begins in the file. Writers count this themselves.
    added->mutable_block()->set_offset(0);
  }
  if (auto* stats = dynamic_cast<hadoop::hdfs::GetFsStatsResponseProto*>(copy.get())) {
    // The values are those of the recorded machine and its data node. Clients only need the same
    // fields.
    const auto* reflection = stats->GetReflection();
    std::vector<const FieldDescriptor*> fields;
    reflection->ListFields(*stats, &fields);
    for (const FieldDescriptor* field : fields) reflection->SetUInt64(stats, field, 0);
  }
  return copy->DebugString();
}

}  // namespace jfs::vectors
