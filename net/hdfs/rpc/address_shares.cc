#include "net/hdfs/rpc/address_shares.h"

#include "core/base/check.h"

namespace jfs::rpc {

AddressShares::Share* AddressShares::AddConnection(const std::string& address, uint64_t number) {
  Share& share = shares_[address];
  share.address = address;
  by_connections_.erase({share.connections.size(), address});
  share.connections.insert(number);
  by_connections_.emplace(share.connections.size(), address);
  return &share;
}

void AddressShares::RemoveConnection(Share* share, uint64_t number) {
  by_connections_.erase({share->connections.size(), share->address});
  share->connections.erase(number);
  if (!share->connections.empty())
    by_connections_.emplace(share->connections.size(), share->address);
  ForgetIfEmpty(share);
}

void AddressShares::RemoveCall(Share* share) {
  CHECK(share->calls > 0);
  --share->calls;
  ForgetIfEmpty(share);
}

const AddressShares::Share* AddressShares::FindDonor(const std::string& address) const {
  if (by_connections_.empty()) return nullptr;
  const auto& [most, holder] = *by_connections_.rbegin();
  const auto own = shares_.find(address);
  const size_t held = own == shares_.end() ? 0 : own->second.connections.size();
  return most >= held + 2 ? &shares_.at(holder) : nullptr;
}

void AddressShares::ForgetIfEmpty(Share* share) {
  if (share->connections.empty() && share->calls == 0) shares_.erase(shares_.find(share->address));
}

}  // namespace jfs::rpc
