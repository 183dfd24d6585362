#ifndef SIM_MODEL_TEXT_H_
#define SIM_MODEL_TEXT_H_

#include <string>
#include <vector>

#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"

// Writes calls and answers as text, for messages, traces and recorded conversations. script.h reads
// the text of a call again.
namespace jfs::sim::model {

// Returns the text on one line. Everything but printable ASCII becomes %XX.
std::string Printable(const std::string& text);
// Returns the text as one word of a line. Blanks, "=" and "," become %XX too. Empty text becomes
// "%-".
std::string Word(const std::string& text);

std::string TextOf(const ns::Operation& operation);
std::string TextOf(const ns::Query& query);
// Include the caller, and the namespace if it is not the first one.
std::string TextOf(const ns::Command& command);
std::string TextOf(const ns::ReadRequest& request);

// Returns one line, or one for each entry of a list.
std::string TextOf(const ns::Value& value);

// "user:bob:rw-,default:mask::r-x"
std::string TextOf(const std::vector<ns::AclEntry>& acl);
// Returns one entry as HDFS writes it in messages.
std::string TextOf(const ns::AclEntry& entry);
// "user.a"
std::string TextOf(const ns::XAttrName& name);
// "rwx", "r--"
std::string TextOfAccess(int access);
// ID_STAMP:BYTES
std::string TextOf(const ns::Block& block);
// "VOLUME_STAMP:BYTES"
std::string TextOf(const ns::Object& object);

}  // namespace jfs::sim::model

#endif  // SIM_MODEL_TEXT_H_
