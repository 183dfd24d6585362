#ifndef SIM_RELEASED_ADAPTER_CONVERT_H_
#define SIM_RELEASED_ADAPTER_CONVERT_H_

#include "core/node/node.h"
#include "released/core/node/node.h"

// Converts between today's types and those of the last release. What masters send to each other or
// write to their disks is not converted: it stays the bytes that one version has made.
namespace jfs::sim {

// Leaves out the settings that runs with mixed versions do not use.
released::node::Config ToReleased(const node::Config& config);
// REQUIRES: the release knows such an input.
released::node::Input ToReleased(const node::Input& input);

node::Output ToCurrent(released::node::Output output);
node::NodeStatus ToCurrent(const released::node::NodeStatus& status);
raft::Entry ToCurrent(const released::raft::Entry& entry);

}  // namespace jfs::sim

#endif  // SIM_RELEASED_ADAPTER_CONVERT_H_
