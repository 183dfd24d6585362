#ifndef SIM_TABLESTORE_TAMPER_H_
#define SIM_TABLESTORE_TAMPER_H_

#include <string>

#include "sim/tablestore/tablestore.h"
#include "sim/world/dice.h"

namespace jfs::sim {

struct Tampering {
  std::string text;         // for the trace
  bool in_journal = false;  // a run was changed, and neither the fence nor the data table
  bool unreadable = false;  // Tablestore rejects requests until an operator acts
};

// Corrupts one row or table of the mirror, as a bug or another user of the instance would.
// REQUIRES: there is a fence.
Tampering TamperWithMirror(Tablestore* tablestore, Dice* dice);

}  // namespace jfs::sim

#endif  // SIM_TABLESTORE_TAMPER_H_
