#ifndef CORE_NS_API_ERROR_TEXT_H_
#define CORE_NS_API_ERROR_TEXT_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "core/ns/api/reply.h"

namespace jfs::ns {

// What a Hadoop client sees of a refusal: the Java class that its stub creates, and the message
// (docs/reference/hdfs-semantics.md, "Exceptions and their texts").
struct ErrorText {
  std::string java_class;
  std::string message;
};

// Returns the class and message of a refusal. Missing arguments become empty text, so that a reply
// of a newer version still gives a readable message. REQUIRES: code is not kOk.
ErrorText TextOf(Code code, const std::vector<std::string>& arguments);

// Cuts `text` to at most `max_bytes` bytes, between two characters of UTF-8, and adds "...". Does
// nothing if it is not longer.
void CutText(size_t max_bytes, std::string* text);

// Returns the name of the constant, for logs and tests: "kFileNotFound". Returns "code N" for a
// number that this version does not know.
std::string CodeName(Code code);

// Returns whether this version knows the code `number`. kOk is one of them.
bool IsKnownCode(uint64_t number);

}  // namespace jfs::ns

#endif  // CORE_NS_API_ERROR_TEXT_H_
