#ifndef NET_HDFS_TRANSFER_PROTOCOL_H_
#define NET_HDFS_TRANSFER_PROTOCOL_H_

#include <cstdint>

#include "core/blocks/packet.h"  // the format of checksums

// HDFS's DataTransferProtocol, version 28: how clients write and read the bytes of blocks. This
// library has its messages, for the side of the data server. It does no I/O, and it copies no data.
//
// A connection begins with an operation (operation.h), and the server answers it (answer.h). Then
//   a write   the client sends packets (packet.h), the server acknowledges each of them in order,
//             and closes after the last one;
//   a read    the server sends packets, the client says that it has them all (TakeReadStatus), and
//             may begin the next operation;
//   others    the server closes.
//
// Functions that read take bytes off the front of a buffer. They return false if a message is
// incomplete. Call them again when there are more bytes. Any bytes may come.
namespace jfs::transfer {

inline constexpr uint16_t kProtocolVersion = 28;

// Limit for a packet and its header together. Java clients refuse longer ones.
inline constexpr uint32_t kMaxPacketBytes = 16 << 20;

// The number after the version.
enum class Op : uint8_t {
  kWriteBlock = 80,
  kReadBlock = 81,
  kReplaceBlock = 83,
  kCopyBlock = 84,
  kBlockChecksum = 85,
  kTransferBlock = 86,
  kRequestDescriptors = 87,
  kReleaseDescriptors = 88,
  kRequestSharedMemory = 89,
  kBlockGroupChecksum = 90,
};

// What servers and clients tell each other about an operation or packet. Clients treat all errors
// alike, except kErrorAccessToken: they ask a master for new locations, and try again.
enum class TransferStatus : uint8_t {
  kSuccess = 0,
  kError = 1,
  kErrorChecksum = 2,
  kErrorInvalid = 3,
  kErrorExists = 4,
  kErrorAccessToken = 5,
  kChecksumOk = 6,  // from readers, and as a verdict
  kErrorUnsupported = 7,
  kRestart = 8,  // the server will be back in some seconds
};

// How the checksum of a whole block is made.
enum class DigestType : uint8_t {
  kMd5 = 1,        // the MD5 of all its checksums: 16 bytes
  kComposite = 2,  // the checksum of its data as a single chunk: 4 bytes, big-endian
};

// Each data server has another port, for calls over Hadoop IPC. Clients use it to ask how many
// bytes of an open block they can read. If all servers answer with this exception, the block is
// empty.
inline constexpr char kClientDatanodeProtocol[] =
    "org.apache.hadoop.hdfs.protocol.ClientDatanodeProtocol";
inline constexpr char kReplicaNotFoundClass[] =
    "org.apache.hadoop.hdfs.server.datanode.ReplicaNotFoundException";

}  // namespace jfs::transfer

#endif  // NET_HDFS_TRANSFER_PROTOCOL_H_
