#ifndef CORE_MIRROR_BUCKET_FIELDS_H_
#define CORE_MIRROR_BUCKET_FIELDS_H_

#include <cstdint>
#include <string>

#include "core/base/codec.h"

// With these two, one function both writes and reads the fields of a record.
namespace jfs::mirror {

class FieldWriter {
 public:
  explicit FieldWriter(std::string* bytes) : out_(bytes) {}

  void Numbers(const auto&... numbers) { (out_.Varint(static_cast<uint64_t>(numbers)), ...); }
  void Hashes(const auto&... hashes) { (out_.U64(hashes), ...); }
  void Text(const std::string& text) { out_.Bytes(text); }
  void List(const auto& list, const auto& fields) {
    out_.Varint(list.size());
    for (const auto& one : list) fields(one);
  }
  void Optional(const auto& value, const auto& fields) {
    out_.Bool(value.has_value());
    if (value.has_value()) fields(*value);
  }

 private:
  Encoder out_;
};

// Errors show in the Decoder.
class FieldReader {
 public:
  explicit FieldReader(Decoder* in) : in_(in) {}

  void Numbers(auto&... numbers) { (Number(numbers), ...); }
  void Hashes(auto&... hashes) { ((hashes = in_->U64()), ...); }
  void Text(std::string& text) { text = in_->Bytes(); }
  void List(auto& list, const auto& fields) {
    for (uint64_t left = in_->Varint(); left > 0 && in_->ok(); --left) fields(list.emplace_back());
  }
  void Optional(auto& value, const auto& fields) {
    if (in_->Bool()) fields(value.emplace());
  }

 private:
  void Number(bool& flag) { flag = in_->Bool(); }
  template <typename T>
  void Number(T& number) {
    number = static_cast<T>(in_->VarintUpTo(UINT64_MAX >> (64 - 8 * sizeof(T))));
  }

  Decoder* const in_;
};

// Of a CheckpointId.
void IdFields(auto& archive, auto& id) {
  archive.Numbers(id.writer, id.number, id.position);
  archive.Hashes(id.hash);
}

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_BUCKET_FIELDS_H_
