#ifndef CORE_BASE_CHECK_H_
#define CORE_BASE_CHECK_H_

#include <sstream>
#include <string>

// CHECK states what must hold if the code is correct. A failed CHECK is a bug, never bad input:
// bytes from outside are validated before they get here. It stays on in every build.
//
// Each program chooses what a failure does (SetCheckFailureHandler). The daemons print the failure
// and abort. The simulator throws, so that the run ends and reports it. Code after a failed CHECK
// never runs.
//
//   CHECK(ok) << "why";  CHECK_EQ(a, b);  CHECK_LE(commit, last) << "node " << id;
namespace jfs {

struct CheckFailure {
  const char* file;
  int line;
  std::string message;  // condition, operand values and the text streamed to it
};

// A handler must not return: it aborts or throws. The default one prints to standard error
// and aborts.
using CheckFailureHandler = void (*)(const CheckFailure& failure);
// Installs `handler` for the whole process and returns the previous one. Call it before other
// threads start.
CheckFailureHandler SetCheckFailureHandler(CheckFailureHandler handler);

namespace check_internal {

// Collects the streamed text; its destructor ends the process or throws.
class Failure {
 public:
  // Cold: the compiler keeps all code for the message away from the code that runs.
  [[gnu::cold]] Failure(const char* file, int line, const char* condition);
  ~Failure() noexcept(false);
  Failure(const Failure&) = delete;
  Failure& operator=(const Failure&) = delete;
  std::ostringstream& stream() { return stream_; }

 private:
  const char* file_;
  int line_;
  std::ostringstream stream_;
};

struct Voidify {
  void operator&(std::ostream&) {}
};

}  // namespace check_internal
}  // namespace jfs

#define JFS_CHECK_IMPL(condition, text)            \
  (condition) ? (void)0                            \
              : ::jfs::check_internal::Voidify() & \
                    ::jfs::check_internal::Failure(__FILE__, __LINE__, text).stream()

#define JFS_CHECK_OP(op, a, b) \
  JFS_CHECK_IMPL(((a)op(b)), #a " " #op " " #b) << "(" << (a) << " against " << (b) << ") "

#define CHECK(condition) JFS_CHECK_IMPL((condition), #condition)
#define CHECK_EQ(a, b) JFS_CHECK_OP(==, a, b)
#define CHECK_NE(a, b) JFS_CHECK_OP(!=, a, b)
#define CHECK_LT(a, b) JFS_CHECK_OP(<, a, b)
#define CHECK_LE(a, b) JFS_CHECK_OP(<=, a, b)
#define CHECK_GT(a, b) JFS_CHECK_OP(>, a, b)
#define CHECK_GE(a, b) JFS_CHECK_OP(>=, a, b)

#endif  // CORE_BASE_CHECK_H_
