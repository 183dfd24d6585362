#include "server/daemon/program.h"

#include <signal.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace jfs::daemon {
namespace {

using testing::HasSubstr;

constexpr KeyInfo kKeys[] = {{"end", "signal", "how the program ends"},
                             {.name = "an.idle", .has_effect = false},
                             kLogDirectory};
constexpr ProgramInfo kEnder = {
    .name = "enderd",
    .description = "Ends.",
    .config_file = "none",
    .keys = {.keys = kKeys, .namespace_fields = {}},
};

class Ender : public Daemon {
 public:
  Ender(net::EventLoop* loop, absl::Status fatal) : loop_(loop), fatal_(std::move(fatal)) {}
  void Drain() override { loop_->Stop(); }
  absl::Status fatal() const override { return fatal_; }

 private:
  net::EventLoop* const loop_;
  const absl::Status fatal_;
};

absl::StatusOr<Startup> ConfigureEnder(const Settings& settings, std::string_view) {
  const std::string end = settings.at("end").value;
  if (end == "never") return absl::InvalidArgumentError("it must end");
  return Startup{.log_level = "info",
                 .log_label = "7",
                 .start = [end](net::EventLoop* loop) -> absl::StatusOr<std::unique_ptr<Daemon>> {
                   if (end == "at once") return absl::UnavailableError("no power");
                   if (end == "rotated") {
                     const std::string log = testing::TempDir() + "/logs/enderd.log";
                     std::filesystem::rename(log, log + ".1");
                     kill(getpid(), SIGHUP);
                   }
                   // The signal is blocked, so it waits for the loop.
                   kill(getpid(), SIGTERM);
                   return std::make_unique<Ender>(
                       loop, end == "fatal" ? absl::DataLossError("gone") : absl::OkStatus());
                 }};
}

// Returns the exit code, and adds what the program has written to `out`.
int RunEnder(const std::vector<const char*>& flags, std::string* out) {
  std::vector<const char*> arguments = {"enderd"};
  arguments.insert(arguments.end(), flags.begin(), flags.end());
  testing::internal::CaptureStdout();
  testing::internal::CaptureStderr();
  const int code =
      RunProgram(kEnder, &ConfigureEnder, static_cast<int>(arguments.size()), arguments.data());
  *out = testing::internal::GetCapturedStdout() + testing::internal::GetCapturedStderr();
  return code;
}

TEST(RunProgram, ExitCodesAndMessages) {
  const struct {
    std::vector<const char*> flags;
    int code;
    const char* message;
  } cases[] = {
      {{"--help"}, 0, "how the program ends"},
      {{"--end=signal", "--check-config"}, 0, "the configuration is fine\n"},
      {{"--end=signal"}, 0, "info 7 ended\n"},
      {{"--end=at once"}, 1, "critical 7 cannot start: UNAVAILABLE: no power\n"},
      {{"--end=fatal"}, 1, "critical 7 ended: DATA_LOSS: gone\n"},
      {{"--end=never"}, 2, "enderd: it must end\n"},
      {{"--end=never", "--check-config"}, 2, "enderd: it must end\n"},
      {{"--end=signal", "--an.idle=1"}, 0, "warning 7 command line: an.idle: has no"},
      {{"--end=signal", "--an.idle=1", "--check-config"}, 0, "enderd: warning: command line: "},
      {{"--end=signal", "--logger.dir=/no/such"},
       2,
       "logger.dir: cannot open the log file /no/such/"},
      {{"--edn=x"}, 2, "enderd: command line: "},
      {{}, 2, "enderd: cannot open the configuration file none"},
  };
  for (const auto& c : cases) {
    std::string out;
    EXPECT_EQ(RunEnder(c.flags, &out), c.code) << c.message;
    EXPECT_THAT(out, HasSubstr(c.message));
  }
}

TEST(RunProgram, SighupOpensTheLogFileAgain) {
  const std::string directory = testing::TempDir() + "/logs", flag = "--logger.dir=" + directory;
  std::string out, log;
  EXPECT_EQ(RunEnder({"--end=rotated", flag.c_str()}, &out), 0);
  EXPECT_EQ(out, "");
  std::getline(std::ifstream(directory + "/enderd.log"), log, '\0');
  EXPECT_THAT(log, HasSubstr("SIGHUP: reopened the log files"));
  EXPECT_THAT(log, HasSubstr("info 7 ended"));
  // Standard error still says why a program gives up.
  EXPECT_EQ(RunEnder({"--end=fatal", flag.c_str()}, &out), 1);
  EXPECT_THAT(out, HasSubstr("DATA_LOSS: gone"));
}

}  // namespace
}  // namespace jfs::daemon
