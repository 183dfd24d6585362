#include "net/utf8.h"

#include <utf8.h>

namespace jfs::net {

bool IsUtf8(std::string_view text) { return utf8::is_valid(text.begin(), text.end()); }

}  // namespace jfs::net
