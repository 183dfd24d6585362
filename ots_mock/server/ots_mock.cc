#include <signal.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "core/base/concat.h"
#include "core/base/version.h"
#include "os/wall_clock.h"
#include "ots_mock/server/server.h"
#include "spdlog/sinks/stdout_sinks.h"
#include "spdlog/spdlog.h"

// A local Tablestore for tests and demonstrations. Exit codes: 0 ended on request, 1 could not
// start or has failed, 2 wrong command line.
namespace jfs::ots_mock {
namespace {

constexpr int kFailed = 1;
constexpr int kMisconfigured = 2;

struct CommandLine {
  std::string listen = "127.0.0.1:8087";
  std::string control;
  std::string directory;
  std::string instance = "mock-inst";
  std::string access_key_id = "mock-key";
  std::string secret_file;
  std::string log_level = "info";
  std::vector<std::string> faults;
  ServerOptions options;
};

int Complain(const absl::Status& status) {
  std::fprintf(stderr, "ots_mock: %s\n", std::string(status.message()).c_str());
  return kMisconfigured;
}

// Reads the secret from a file or the environment, because every user can see a command line.
absl::StatusOr<std::string> ReadSecret(const std::string& file) {
  std::string secret;
  if (!file.empty()) {
    std::ifstream in(file);
    if (!in.is_open() || !std::getline(in, secret)) {
      return absl::InvalidArgumentError(Concat("--secret-file: cannot read a line from ", file));
    }
  } else if (const char* const value = std::getenv("OTS_MOCK_SECRET"); value != nullptr) {
    secret = value;
  }
  if (secret.empty()) {
    return absl::InvalidArgumentError(
        "the secret of the access key is missing: name a file with --secret-file, or set "
        "OTS_MOCK_SECRET");
  }
  return secret;
}

int Run(CommandLine& line) {
  ServerOptions& options = line.options;
  absl::StatusOr<net::HostPort> listen = net::ParseHostPort(line.listen);
  if (!listen.ok()) return Complain(listen.status());
  options.listen = *listen;
  if (!line.control.empty()) {
    absl::StatusOr<net::HostPort> control = net::ParseHostPort(line.control);
    if (!control.ok()) return Complain(control.status());
    options.control = *control;
  }
  for (const std::string& text : line.faults) {
    absl::StatusOr<FaultRule> rule = ParseFaultRule(text);
    if (!rule.ok()) return Complain(rule.status());
    options.faults.push_back(*rule);
  }
  absl::StatusOr<std::string> secret = ReadSecret(line.secret_file);
  if (!secret.ok()) return Complain(secret.status());
  options.directory = line.directory;
  options.accounts = {{line.instance, line.access_key_id, *secret}};
  options.wall_clock = [] { return static_cast<int64_t>(os::WallNow().value); };

  auto logger = spdlog::stderr_logger_mt("ots_mock");
  logger->set_pattern("%Y-%m-%dT%H:%M:%S.%e%z %l ots_mock %v");
  logger->set_level(spdlog::level::from_str(line.log_level));
  logger->flush_on(spdlog::level::info);
  spdlog::set_default_logger(logger);

  // Block the signals before other threads start. So all threads inherit the mask, and sigtimedwait
  // gets the signal.
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTERM);
  sigaddset(&signals, SIGINT);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  signal(SIGPIPE, SIG_IGN);

  absl::StatusOr<std::unique_ptr<Server>> server = Server::Start(options);
  if (!server.ok()) {
    spdlog::critical(Concat("cannot start: ", server.status().ToString()));
    return kFailed;
  }
  spdlog::info(Concat("instance ", line.instance, " on ", options.listen.host, ":",
                      (*server)->port(), ", data in ", line.directory));
  if (options.control.has_value()) {
    spdlog::info(
        Concat("faults can be changed on ", options.control->host, ":", (*server)->control_port()));
  }
  timespec second = {.tv_sec = 1, .tv_nsec = 0};
  while (sigtimedwait(&signals, nullptr, &second) < 0) {
    if (absl::Status health = (*server)->health(); !health.ok()) {
      spdlog::critical(Concat("ending: ", health.ToString()));
      return kFailed;
    }
  }
  spdlog::info("ending on request");
  (*server)->Stop();
  return 0;
}

}  // namespace
}  // namespace jfs::ots_mock

int main(int argc, char** argv) {
  jfs::ots_mock::CommandLine line;
  CLI::App app("A local Tablestore with one instance, whose data is in a directory.");
  app.set_version_flag("--version", jfs::Concat("ots_mock of ", jfs::kProject, " ", jfs::kVersion));
  app.add_option("--listen", line.listen, "HOST:PORT of the service")->capture_default_str();
  app.add_option("--control", line.control,
                 "HOST:PORT for changing faults at run time; default: they cannot be changed");
  app.add_option("--data", line.directory, "Directory of the data, created if missing")->required();
  app.add_option("--instance", line.instance, "Name of the instance")->capture_default_str();
  app.add_option("--access-key", line.access_key_id, "Id of the access key")->capture_default_str();
  app.add_option("--secret-file", line.secret_file,
                 "File whose first line is the access key's secret [else from OTS_MOCK_SECRET]");
  app.add_option("--fault", line.faults,
                 "KIND[:KEY=VALUE,...], may be repeated. Kinds: throttle, delay, late-apply, "
                 "fail-before, fail-after, drop-request, drop-reply, partial-batch, outage. Keys: "
                 "operation, percent, count, ms, code");
  app.add_option("--fault-seed", line.options.fault_seed,
                 "Seed that decides which requests the faults hit")
      ->capture_default_str();
  app.add_flag("--sync", line.options.sync,
               "Writes also survive a crash of the machine, not only of the process");
  app.add_flag("!--no-transactions", line.options.engine.transactions_on_every_table,
               "Local transactions only on tables created with them");
  app.add_flag("!--no-atomic-batches", line.options.engine.honours_atomic_batches,
               "Ignore is_atomic of BatchWriteRow");
  app.add_option("--threads", line.options.threads, "Connections served at once")
      ->capture_default_str()
      ->check(CLI::Range(1, 4096));
  app.add_option("--keep-alive", line.options.keep_alive_seconds,
                 "Seconds until an idle connection is closed")
      ->capture_default_str()
      ->check(CLI::Range(1, 3600));
  app.add_option("--log-level", line.log_level, "How much is logged")
      ->capture_default_str()
      ->check(CLI::IsMember({"trace", "debug", "info", "warning", "error", "critical", "off"}));
  try {
    app.parse(argc, argv);
  } catch (const CLI::CallForHelp&) {
    std::fputs(app.help().c_str(), stdout);
    return 0;
  } catch (const CLI::CallForVersion& version) {
    std::puts(version.what());
    return 0;
  } catch (const CLI::ParseError& error) {
    std::fprintf(stderr, "ots_mock: %s; --help lists the options\n", error.what());
    return jfs::ots_mock::kMisconfigured;
  }
  return jfs::ots_mock::Run(line);
}
