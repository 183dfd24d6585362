#ifndef STORAGE_LOG_DEVICE_H_
#define STORAGE_LOG_DEVICE_H_

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"

namespace jfs::storage {

// What is known about the disk of a directory.
struct Device {
  // The unit that a power cut leaves old or new, but never half written. It is the physical block
  // size of the device, 512 or 4096 bytes, and 4096 if that is not known (network and virtual file
  // systems). It is never smaller than what O_DIRECT needs.
  uint32_t block_bytes = 4096;
  // Whether O_DIRECT works here.
  bool direct = false;
  // One line for the log: the device, its block sizes, and why O_DIRECT is not used if it is not.
  std::string description;
};

// Examines the device, and tries O_DIRECT with a temporary file.
absl::StatusOr<Device> ProbeDevice(const std::string& directory);

// Returns Device::block_bytes for the sizes that sysfs tells (0: unknown).
uint32_t AtomicBlockBytes(uint64_t physical_bytes, uint64_t logical_bytes);

}  // namespace jfs::storage

#endif  // STORAGE_LOG_DEVICE_H_
