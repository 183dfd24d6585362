#ifndef SIM_ORACLE_REPLY_MATCH_H_
#define SIM_ORACLE_REPLY_MATCH_H_

#include <string>

#include "core/ns/api/reply.h"
#include "sim/model/reference_namespace.h"

namespace jfs::sim {

// Compares the answer of the namespace with what the reference model expects. Compares the value,
// or the refusal up to the end of its first line, and also the sequence of the position. Returns
// what differs, or an empty text.
std::string DifferenceOf(const ns::Reply& reply, const model::Outcome& expected);

// Returns the answer as text, with the full name of the Java class. One line, or one per entry of a
// list.
std::string AnswerText(const ns::Reply& reply);
std::string AnswerText(const model::Outcome& outcome);

}  // namespace jfs::sim

#endif  // SIM_ORACLE_REPLY_MATCH_H_
