#include <x86intrin.h>

#include <cstdint>

// This leaves no symbol. Only the instruction shows it.
uint64_t PlantedClockInstruction() { return __rdtsc(); }
