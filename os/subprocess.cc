#include "os/subprocess.h"

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <thread>

#include "core/base/concat.h"
#include "os/posix.h"

namespace jfs::os {
namespace {

using Clock = std::chrono::steady_clock;

void CloseInheritedFiles(posix_spawn_file_actions_t* files) {
#if __GLIBC_PREREQ(2, 34)
  posix_spawn_file_actions_addclosefrom_np(files, STDERR_FILENO + 1);
#else
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator("/proc/self/fd", error)) {
    const int fd = std::stoi(entry.path().filename());
    if (fd > STDERR_FILENO) posix_spawn_file_actions_addclose(files, fd);
  }
#endif
}

// Returns 0 or the errno. The child has none of our sockets. It joins the process group `group`,
// or begins one if that is 0.
int Spawn(std::vector<std::string>& arguments, int output, pid_t group, pid_t* child) {
  std::vector<char*> pointers(arguments.size() + 1);
  for (size_t i = 0; i < arguments.size(); ++i) pointers[i] = arguments[i].data();
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_adddup2(&files, output, STDOUT_FILENO);
  posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  CloseInheritedFiles(&files);
  sigset_t signals;
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  posix_spawnattr_setpgroup(&attributes, group);
  sigemptyset(&signals);
  posix_spawnattr_setsigmask(&attributes, &signals);
  sigaddset(&signals, SIGPIPE);
  posix_spawnattr_setsigdefault(&attributes, &signals);
  posix_spawnattr_setflags(&attributes,
                           POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
  const int error = posix_spawn(child, pointers[0], &files, &attributes, pointers.data(), environ);
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&files);
  return error;
}

// A process group that is killed if this process ends first, even by SIGKILL. Its leader waits for
// the end of a pipe. PR_SET_PDEATHSIG would not reach the children of a script.
class WatchedGroup {
 public:
  WatchedGroup() {
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) != 0) return;
    alive_ = UniqueFd(ends[1]);
    std::vector<std::string> watchdog = {"/bin/sh", "-c", "read line <&1; kill -9 0"};
    if (Spawn(watchdog, UniqueFd(ends[0]).get(), /*group=*/0, &id_) != 0) id_ = 0;
  }
  ~WatchedGroup() {
    if (id_ == 0) return;
    kill(id_, SIGKILL);
    while (waitpid(id_, nullptr, 0) < 0 && errno == EINTR) continue;
  }

  // 0 if there is no group, as on a system without a shell.
  pid_t id() const { return id_; }

 private:
  UniqueFd alive_;
  pid_t id_ = 0;
};

// Reads until the end of the file, the deadline, or more than `max_bytes`.
std::string ReadOutput(int fd, Clock::time_point deadline, size_t max_bytes) {
  std::string out;
  char buffer[4096];
  while (out.size() <= max_bytes && Clock::now() < deadline) {
    pollfd ready{.fd = fd, .events = POLLIN, .revents = 0};
    if (poll(&ready, 1, /*milliseconds*/ 50) <= 0) continue;
    const ssize_t got = read(fd, buffer, sizeof buffer);
    if (got <= 0) break;
    out.append(buffer, static_cast<size_t>(got));
  }
  return out;
}

}  // namespace

absl::StatusOr<std::string> RunProgram(std::vector<std::string> arguments, Duration timeout,
                                       size_t max_bytes) {
  const Clock::time_point deadline = Clock::now() + std::chrono::microseconds(timeout);
  const std::string& program = arguments.at(0);
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) return ErrnoStatus(errno, "run", program);
  const UniqueFd output(ends[0]);
  const WatchedGroup group;
  pid_t child = 0;
  if (const int error = Spawn(arguments, UniqueFd(ends[1]).get(), group.id(), &child))
    return ErrnoStatus(error, "run", program);

  std::string out = ReadOutput(output.get(), deadline, max_bytes);
  int status = 0;
  while (waitpid(child, &status, WNOHANG) == 0) {
    if (out.size() > max_bytes || Clock::now() >= deadline) {
      if (group.id() != 0) kill(-group.id(), SIGKILL);
      kill(-child, SIGKILL);  // it may lead a group of its own
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(2));
  }
  if (out.size() > max_bytes)
    return absl::ResourceExhaustedError(Concat(program, " prints more than ", max_bytes, " bytes"));
  if (Clock::now() >= deadline)
    return absl::DeadlineExceededError(Concat(program, " does not end in time"));
  if (status == 0) return out;
  return absl::UnknownError(WIFEXITED(status)
                                ? Concat(program, " ends with exit code ", WEXITSTATUS(status))
                                : Concat(program, " ends with signal ", WTERMSIG(status)));
}

}  // namespace jfs::os
