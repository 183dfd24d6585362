#include "os/subprocess.h"

#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <string>

#include "absl/status/statusor.h"
#include "gtest/gtest.h"

#include "core/base/time.h"

namespace jfs::os {
namespace {

absl::StatusOr<std::string> Shell(const std::string& script, Duration timeout = 60 * kSecond) {
  return RunProgram({"/bin/sh", "-c", script, "sh", "a b"}, timeout, /*max_bytes=*/100);
}

TEST(RunProgram, ReturnsTheOutput) { EXPECT_EQ(Shell("echo \"$1\"").value(), "a b\n"); }

TEST(RunProgram, ChildrenEndWithTheCaller) {
  // All descendants inherit the pipe as their standard error, so it ends with the last of them.
  int ends[2];
  ASSERT_EQ(pipe(ends), 0);
  const pid_t caller = fork();
  if (caller == 0) {
    dup2(ends[1], STDERR_FILENO);
    (void)Shell("sleep 40 & kill -9 $PPID; wait");
    _exit(0);
  }
  close(ends[1]);
  ASSERT_EQ(waitpid(caller, nullptr, 0), caller);
  pollfd ended{.fd = ends[0], .events = 0, .revents = 0};
  EXPECT_EQ(poll(&ended, 1, /*milliseconds*/ 20'000), 1);
  close(ends[0]);
}

TEST(RunProgram, FailuresAreErrors) {
  EXPECT_TRUE(absl::IsNotFound(RunProgram({"/missing"}, kSecond, 1).status()));
  EXPECT_EQ(Shell("echo x; exit 3").status().message(), "/bin/sh ends with exit code 3");
  EXPECT_TRUE(absl::IsResourceExhausted(Shell("yes").status()));
  EXPECT_TRUE(absl::IsDeadlineExceeded(Shell("sleep 1000", 50 * kMillisecond).status()));
  EXPECT_TRUE(absl::IsDeadlineExceeded(Shell("exec >&-; sleep 1000", 50 * kMillisecond).status()));
}

}  // namespace
}  // namespace jfs::os
