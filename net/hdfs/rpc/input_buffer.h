#ifndef NET_HDFS_RPC_INPUT_BUFFER_H_
#define NET_HDFS_RPC_INPUT_BUFFER_H_

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

namespace jfs::rpc {

// Bytes that have arrived, and how far they are read. Skip keeps views of them valid. The other
// changes do not.
class InputBuffer {
 public:
  void Append(std::string_view bytes) {
    bytes_.erase(0, std::exchange(read_, 0));
    bytes_.append(bytes);
  }
  std::string_view unread() const { return std::string_view(bytes_).substr(read_); }
  void Skip(size_t count) { read_ += count; }

  // Drops all bytes, and frees their memory.
  void Clear() {
    std::string().swap(bytes_);
    read_ = 0;
  }
  // Frees the memory if all is read, and if it is more than an ordinary call needs.
  void Shrink() {
    constexpr size_t kKeptBytes = 16 << 10;
    if (read_ == bytes_.size() && bytes_.capacity() > kKeptBytes) Clear();
  }
  size_t capacity() const { return bytes_.capacity(); }

 private:
  std::string bytes_;
  size_t read_ = 0;
};

}  // namespace jfs::rpc

#endif  // NET_HDFS_RPC_INPUT_BUFFER_H_
