#include "server/daemon/program.h"

#include <execinfo.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <iterator>
#include <utility>

#include "absl/debugging/failure_signal_handler.h"
#include "absl/debugging/stacktrace.h"
#include "absl/debugging/symbolize.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "os/system_names.h"
#include "os/version.h"
#include "server/daemon/config_reader.h"
#include "server/daemon/exposure.h"
#include "server/daemon/log_file.h"
#include "server/daemon/log_sink.h"
#include "server/daemon/reconfiguration.h"
#include "server/daemon/resolve.h"
#include "server/daemon/server_keys.h"
#include "spdlog/spdlog.h"

namespace jfs::daemon {
namespace {

constexpr int kEndSignals[] = {SIGTERM, SIGINT};
constexpr int kFailed = 1;
constexpr int kMisconfigured = 2;
constexpr int kRetired = 3;
constexpr int kRestart = -1;  // no exit code

void LogAndAbort(const CheckFailure& failure) {
  spdlog::critical(Concat(failure.file, ":", failure.line, ": CHECK failed: ", failure.message));
  spdlog::default_logger()->flush();
  std::abort();
}

// Returns where the log goes: standard error, or a file in `directory` if that is not empty.
absl::StatusOr<std::vector<spdlog::sink_ptr>> OpenSinks(std::string_view program,
                                                        const std::string& directory) {
  const auto standard_error = std::make_shared<LogSink>(STDERR_FILENO);
  if (directory.empty()) return std::vector<spdlog::sink_ptr>{standard_error};
  // If this fails, the next step says why.
  (void)mkdir(directory.c_str(), 0750);
  JFS_ASSIGN_OR_RETURN(const std::shared_ptr<LogSink> file,
                       OpenFileSink(Concat(directory, "/", program, ".log")));
  // Whoever has started the program must see why it ends.
  standard_error->set_level(spdlog::level::critical);
  return std::vector<spdlog::sink_ptr>{file, standard_error};
}

void SetUpLog(std::string_view program, const Startup& startup,
              const std::vector<spdlog::sink_ptr>& sinks) {
  auto logger = std::make_shared<spdlog::logger>(std::string(program), sinks.begin(), sinks.end());
  const std::string_view space = startup.log_label.empty() ? "" : " ";
  logger->set_pattern(Concat("%Y-%m-%dT%H:%M:%S.%e%z %^%l%$", space, startup.log_label, " %v"));
  logger->set_level(spdlog::level::from_str(startup.log_level));
  spdlog::set_default_logger(logger);
}

// From now on a signal ends the process at once, as if it had never been handled: what is left to
// do is only to let go of everything, and may take long on a slow disk.
void StopHandlingSignals() {
  sigset_t ours;
  sigemptyset(&ours);
  for (const int signal_number : kEndSignals) sigaddset(&ours, signal_number);
  pthread_sigmask(SIG_UNBLOCK, &ours, nullptr);
}

int Fail(std::string_view what, const absl::Status& why) {
  spdlog::critical(Concat(what, ": ", why.ToString()));
  return kFailed;
}

void ReopenLogs() {
  const absl::Status status = LogFile::ReopenAll();
  if (status.ok()) {
    spdlog::info("SIGHUP: reopened the log files; most new settings need a restart");
  } else {
    spdlog::error(Concat("SIGHUP: ", MessageOf(status), "; its lines go to the old file"));
  }
}

std::vector<std::string> ListWarnings(const KeyTable& keys, const Settings& settings,
                                      Settings left_out, const Startup& startup) {
  std::vector<std::string> out = startup.warnings;
  left_out.insert(settings.begin(), settings.end());
  for (const auto& [key, setting] : left_out) {
    if (keys.HasEffect(key) || !setting.derived_from.empty()) continue;
    out.push_back(Concat(setting.source,
                         setting.source.starts_with('$') ? "" : ": " + ShownKey(key),
                         ": has no effect on this program"));
  }
  return out;
}

int Serve(const Startup& startup, const KeyTable& keys, const Settings& settings,
          const std::function<absl::StatusOr<Settings>()>& load_settings) {
  constexpr char kCannotStart[] = "cannot start";
  spdlog::info(Concat("starting version ", os::FullVersion()));
  absl::StatusOr<std::unique_ptr<net::EventLoop>> loop = net::EventLoop::Create();
  if (!loop.ok()) return Fail(kCannotStart, loop.status());
  std::unique_ptr<Daemon> daemon;
  std::optional<Reconfiguration> reconfiguration;
  const auto obey = [&](int signal_number) {
    if (signal_number != SIGHUP) return daemon->Drain();
    ReopenLogs();
    reconfiguration->Run();
  };
  std::vector<int> signals(std::begin(kEndSignals), std::end(kEndSignals));
  signals.push_back(SIGHUP);
  // Before any other thread, so that all inherit the mask.
  if (absl::Status status = (*loop)->HandleSignals(signals, obey); !status.ok()) {
    return Fail(kCannotStart, status);
  }
  absl::StatusOr<std::unique_ptr<Daemon>> started = startup.start(loop->get());
  if (!started.ok()) return Fail(kCannotStart, started.status());
  daemon = *std::move(started);
  daemon->load_settings = load_settings;
  daemon->reconfigure = std::bind_front(&Reconfiguration::Answer,
                                        &reconfiguration.emplace(keys, settings, daemon.get()));
  (*loop)->Run();
  StopHandlingSignals();
  const absl::Status fatal = daemon->fatal();
  const bool retired = daemon->retired();
  const std::function<absl::Status()> before_restart = daemon->TakeRestart();
  daemon.reset();
  if (!fatal.ok()) return Fail("ended", fatal);
  if (before_restart) {
    const absl::Status done = before_restart();
    return done.ok() ? kRestart : Fail("ended", done);
  }
  spdlog::info("ended");
  return retired ? kRetired : 0;
}

int Refuse(std::string_view program, const absl::Status& why) {
  std::fputs(Concat(program, ": ", MessageOf(why), "\n").c_str(), stderr);
  return kMisconfigured;
}

// There are no core files, so this stack trace is all that a crash leaves. Sanitizers have their
// own.
void ReportCrashes([[maybe_unused]] const char* program) {
#ifndef JFS_SANITIZED
  // Abseil's own unwinder needs frame pointers, which the system's libraries lack.
  absl::SetStackUnwinder([](void** frames, int* sizes, int most, int, const void*, int* dropped) {
    if (sizes != nullptr) std::fill_n(sizes, most, 0);
    if (dropped != nullptr) *dropped = 0;
    return backtrace(frames, most);
  });
  void* frame = nullptr;
  backtrace(&frame, 1);  // the first call loads a library, which a signal handler must not do
  absl::InitializeSymbolizer(program);
  absl::InstallFailureSignalHandler({});
  std::signal(SIGTERM, SIG_DFL);  // Abseil counts it as a crash
#endif
}

}  // namespace

int RunProgram(const ProgramInfo& program, Configure configure, int argc, const char* const* argv) {
  const absl::StatusOr<CommandLine> command_line = ParseCommandLine(program, argc, argv);
  if (!command_line.ok()) return Refuse(program.name, command_line.status());
  HideSecretFlags(argc, const_cast<char* const*>(argv));
  ForbidCoreFiles();
  ReportCrashes(argv[0]);
  if (command_line->action == CommandLine::Action::kPrint) {
    std::fputs(command_line->text.c_str(), stdout);
    return 0;
  }
  Settings left_out;
  const absl::StatusOr<Settings> settings = LoadSettings(*command_line, program.keys, &left_out);
  if (!settings.ok()) return Refuse(program.name, settings.status());
  if (command_line->action != CommandLine::Action::kCheck) {
    if (const absl::Status made = CreateOwnDirectory(*settings); !made.ok())
      return Refuse(program.name, made);
  }
  const absl::StatusOr<Startup> startup = configure(*settings, os::MachineName());
  if (!startup.ok()) return Refuse(program.name, startup.status());
  std::vector<std::string> warnings =
      DescribeExposure(*settings, command_line->action == CommandLine::Action::kRun);
  if (const absl::Status owned = CheckOwnerOfFoundFile(command_line->config_file);
      !owned.ok() && !command_line->config_file_given) {
    warnings.push_back(MessageOf(owned));
  }
  for (std::string& warning :
       ListWarnings(program.keys, *settings, std::move(left_out), *startup)) {
    warnings.push_back(std::move(warning));
  }
  if (command_line->action == CommandLine::Action::kCheck) {
    for (const std::string& warning : warnings) {
      std::fputs(Concat(program.name, ": warning: ", warning, "\n").c_str(), stderr);
    }
    if (startup->misleading) {
      std::puts("the configuration promises a protection that it cannot give: see the warnings");
      return 2;
    }
    std::puts("the configuration is fine");
    return 0;
  }
  signal(SIGPIPE, SIG_IGN);
  {
    // Somebody waits for a task, and reads what it says.
    const ConfigReader reader(*settings, program.keys);
    const bool serves = command_line->action == CommandLine::Action::kRun;
    const auto sinks = OpenSinks(program.log_name, serves ? reader.Text(kLogDirectory.name) : "");
    if (!sinks.ok()) {
      return Refuse(program.name, reader.Error(kLogDirectory.name, MessageOf(sinks.status())));
    }
    SetUpLog(program.name, *startup, *sinks);
  }
  for (const std::string& warning : warnings) spdlog::warn(warning);
  SetCheckFailureHandler(&LogAndAbort);
  int code = 0;
  if (command_line->action == CommandLine::Action::kTask) {
    const absl::Status done = startup->perform(command_line->task, command_line->task_value);
    if (!done.ok()) code = Fail(Concat("--", command_line->task, " failed"), done);
  } else {
    do {
      code = Serve(*startup, program.keys, *settings,
                   [&] { return LoadSettings(*command_line, program.keys); });
    } while (code == kRestart);
  }
  // Writes what is left of the log, as far as somebody takes it.
  spdlog::shutdown();
  return code;
}

}  // namespace jfs::daemon
