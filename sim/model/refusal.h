#ifndef SIM_MODEL_REFUSAL_H_
#define SIM_MODEL_REFUSAL_H_

#include <string>
#include <utility>
#include <vector>

namespace jfs::sim::model {

// The refusal of a call, as a Hadoop client sees it: a Java class, and the first line of its
// message. The model throws it, so that each rule is one line. A refused command changes nothing,
// except what it kept on purpose.
struct Refusal {
  std::string exception;
  std::string message;
  // Other messages of the same class that are right too. docs/reference/hdfs-semantics.md leaves
  // some choices open, for example which of several unreadable directories is named.
  std::vector<std::string> also = {};
  // Any message of this class is right, because docs/reference/hdfs-semantics.md does not fix the
  // text.
  bool any_message = false;

  friend bool operator==(const Refusal&, const Refusal&) = default;
  bool remembered = true;  // for a retry
};

inline Refusal IOException(std::string message) {
  return {"java.io.IOException", std::move(message)};
}
inline Refusal Unsupported(std::string message) {
  return {"java.lang.UnsupportedOperationException", std::move(message)};
}
inline Refusal Retriable(std::string message) {
  return {"org.apache.hadoop.ipc.RetriableException", std::move(message)};
}
inline Refusal FileNotFound(std::string message) {
  return {"java.io.FileNotFoundException", std::move(message)};
}
inline Refusal FileAlreadyExists(std::string message) {
  return {"org.apache.hadoop.fs.FileAlreadyExistsException", std::move(message)};
}
inline Refusal ParentNotDirectory(std::string message) {
  return {"org.apache.hadoop.fs.ParentNotDirectoryException", std::move(message)};
}
inline Refusal InvalidPath(std::string message) {
  return {"org.apache.hadoop.fs.InvalidPathException", std::move(message)};
}
inline Refusal NotEmpty(std::string message) {
  return {"org.apache.hadoop.fs.PathIsNotEmptyDirectoryException", std::move(message)};
}
inline Refusal AccessControl(std::string message) {
  return {"org.apache.hadoop.security.AccessControlException", std::move(message)};
}
inline Refusal AlreadyBeingCreated(std::string message) {
  return {"org.apache.hadoop.hdfs.protocol.AlreadyBeingCreatedException", std::move(message)};
}
inline Refusal RecoveryInProgress(std::string message) {
  return {"org.apache.hadoop.hdfs.protocol.RecoveryInProgressException", std::move(message)};
}
inline Refusal IllegalArgument(std::string message) {
  return {"org.apache.hadoop.HadoopIllegalArgumentException", std::move(message)};
}
inline Refusal JavaIllegalArgument(std::string message) {
  return {"java.lang.IllegalArgumentException", std::move(message)};
}
inline Refusal PathNotDirectory(std::string message) {
  return {"org.apache.hadoop.fs.PathIsNotDirectoryException", std::move(message)};
}
inline Refusal NameQuotaExceeded(std::string message) {
  return {"org.apache.hadoop.hdfs.protocol.NSQuotaExceededException", std::move(message)};
}
inline Refusal SpaceQuotaExceeded(std::string message) {
  return {"org.apache.hadoop.hdfs.protocol.DSQuotaExceededException", std::move(message)};
}
inline Refusal AclException(std::string message) {
  return {"org.apache.hadoop.hdfs.protocol.AclException", std::move(message)};
}
inline Refusal XAttrNotFound(std::string message) {
  return {"org.apache.hadoop.hdfs.protocol.XAttrNotFoundException", std::move(message)};
}
inline Refusal SafeMode(std::string message) {
  return {"org.apache.hadoop.hdfs.server.namenode.SafeModeException", std::move(message)};
}
inline Refusal SnapshotReadOnly() {
  return {"org.apache.hadoop.hdfs.protocol.SnapshotAccessControlException",
          "Modification on a read-only snapshot is disallowed"};
}
inline Refusal SnapshotException(std::string message) {
  return {"org.apache.hadoop.hdfs.protocol.SnapshotException", std::move(message)};
}
inline Refusal StartAfterNotFound(std::string message) {
  return {"org.apache.hadoop.fs.DirectoryListingStartAfterNotFoundException", std::move(message)};
}
// Returns a refusal whose text does not matter.
inline Refusal WithAnyMessage(Refusal refusal) {
  refusal.any_message = true;
  return refusal;
}
inline Refusal LeaseExpired(std::string message) {
  return {"org.apache.hadoop.hdfs.server.namenode.LeaseExpiredException", std::move(message)};
}
inline Refusal NameTooLong(std::string message) {
  return {"org.apache.hadoop.hdfs.protocol.FSLimitException$PathComponentTooLongException",
          std::move(message)};
}
inline Refusal DirectoryFull(std::string message) {
  return {"org.apache.hadoop.hdfs.protocol.FSLimitException$MaxDirectoryItemsExceededException",
          std::move(message)};
}

}  // namespace jfs::sim::model

#endif  // SIM_MODEL_REFUSAL_H_
