#ifndef SIM_CAMPAIGN_FAILURE_H_
#define SIM_CAMPAIGN_FAILURE_H_

#include <optional>
#include <string>

#include "core/base/codec.h"
#include "sim/cluster/run_config.h"
#include "sim/oracle/violation.h"

// How a failure gets from a child process to its campaign, and from there to people.
namespace jfs::sim {

void EncodeFailure(const std::optional<Failure>& failure, Encoder* out);
std::optional<Failure> DecodeFailure(Decoder* in);

// Returns the command that makes a run again, with all options that can change it. `program` is
// "nssim" or "nssim raft".
std::string FormatReplay(const char* program, const RunOptions& run, const Recipe& recipe);

}  // namespace jfs::sim

#endif  // SIM_CAMPAIGN_FAILURE_H_
