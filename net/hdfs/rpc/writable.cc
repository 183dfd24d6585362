#include "net/hdfs/rpc/writable.h"

#include <bit>

namespace jfs::rpc {
namespace {

// The first byte is one of these, minus the number of further bytes.
constexpr int kPositiveMark = -112, kNegativeMark = -120;

}  // namespace

void PutVlong(int64_t number, Encoder* out) {
  if (number >= kPositiveMark && number <= INT8_MAX) return out->U8(static_cast<uint8_t>(number));
  const auto bits = static_cast<uint64_t>(number < 0 ? ~number : number);
  int bytes = (static_cast<int>(std::bit_width(bits)) + 7) / 8;
  out->U8(static_cast<uint8_t>((number < 0 ? kNegativeMark : kPositiveMark) - bytes));
  while (bytes-- > 0) out->U8(static_cast<uint8_t>(bits >> (8 * bytes)));
}

int64_t TakeVlong(Decoder* in) {
  const auto first = static_cast<int8_t>(in->U8());
  if (first >= kPositiveMark) return first;
  const bool negative = first < kNegativeMark;
  uint64_t bits = 0;
  for (int bytes = (negative ? kNegativeMark : kPositiveMark) - first; bytes > 0; --bytes) {
    bits = bits << 8 | in->U8();
  }
  return static_cast<int64_t>(negative ? ~bits : bits);
}

void PutText(std::string_view text, Encoder* out) {
  PutVlong(static_cast<int64_t>(text.size()), out);
  out->Raw(text);
}

std::string TakeText(Decoder* in) {
  return std::string(in->Raw(static_cast<uint64_t>(TakeVlong(in))));
}

}  // namespace jfs::rpc
