#ifndef CORE_NODE_PERFORM_H_
#define CORE_NODE_PERFORM_H_

#include <utility>

#include "core/node/io.h"

namespace jfs::node {

// Carries out what a step of a node asks for. The daemon and the simulator both do it here, so the
// order of the effects is the same.
//
// `driver` is a class with these members:
//   void Report(const std::vector<Event>&)          writes to the log of the process
//   void Fail(absl::Status)                         ends the process; nothing more leaves it
//   void Send(SendPayload)                          to a peer; may be lost
//   void StartWrites(std::vector<log::DiskRequest>) starts them in order
//   void StartJobs(std::vector<Job>)
//   void Call(CallMirror)
//   bool running()                                  false once one of the above has ended the node
//   void Answer(std::vector<ClientReply>)           checks replies by lease when they leave
//   void EndDrained()                               ends the process; leadership is handed over
//   void WakeAt(Micros deadline)                    steps the node then, if nothing else does
//   before
template <typename Driver>
void Perform(Output output, Driver* driver) {
  driver->Report(output.events);
  if (!output.fatal.ok()) return driver->Fail(std::move(output.fatal));
  // Messages first: the disks of the peers are at work while this one is told what to write.
  for (SendPayload& payload : output.send) driver->Send(std::move(payload));
  if (!output.disk.empty()) driver->StartWrites(std::move(output.disk));
  if (!output.jobs.empty()) driver->StartJobs(std::move(output.jobs));
  for (CallMirror& call : output.mirror) driver->Call(std::move(call));
  if (!driver->running()) return;
  driver->Answer(std::move(output.replies));
  if (!driver->running()) return;
  if (output.drained) return driver->EndDrained();
  driver->WakeAt(output.next_deadline);
}

}  // namespace jfs::node

#endif  // CORE_NODE_PERFORM_H_
