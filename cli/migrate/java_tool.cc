#include "cli/migrate/java_tool.h"

#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>

#include "absl/strings/escaping.h"
#include "absl/strings/str_join.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/digest/digest.h"
#include "net/security/sasl.h"
#include "os/posix.h"

namespace jfs::cli {
namespace {

absl::StatusOr<std::string> FindToolCache() {
  if (const char* const cache = std::getenv("XDG_CACHE_HOME"); cache != nullptr && *cache != '\0')
    return Concat(cache, "/nameraft");
  if (const char* const home = std::getenv("HOME")) return Concat(home, "/.cache/nameraft");
  return absl::FailedPreconditionError("set HOME or XDG_CACHE_HOME, where the tool is installed");
}

// Returns the directory, which is named after its contents, and complete if it exists.
absl::StatusOr<std::string> UnpackTool(const std::string& cache) {
  std::string all;
  for (const ToolFile& file : ListToolFiles()) all.append(file.name).append(file.text);
  std::string directory = Concat(cache, "/tool-", absl::BytesToHexString(Sha256(all).substr(0, 6)));
  std::error_code error;
  if (std::filesystem::exists(directory, error)) return directory;
  const std::string unfinished = Concat(directory, ".", getpid());
  std::filesystem::create_directories(unfinished, error);
  if (error) return os::ErrnoStatus(error.value(), "create", unfinished);
  for (const ToolFile& file : ListToolFiles())
    JFS_RETURN_IF_ERROR(os::ReplaceFile(unfinished, std::string(file.name), file.text));
  // Another command may have been faster.
  std::filesystem::rename(unfinished, directory, error);
  std::filesystem::remove_all(unfinished, error);
  return directory;
}

absl::Status AddMastersOfTool(const ServiceFlags& flags, std::vector<std::string>* words) {
  JFS_ASSIGN_OR_RETURN(const Service service, FindService(flags));
  JFS_ASSIGN_OR_RETURN(const auto kerberos, FindKerberos(flags));
  words->push_back(
      "nameraft.masters=" +
      absl::StrJoin(service.masters, ",", [](std::string* out, const net::HostPort& one) {
        out->append(one.ToString());
      }));
  words->push_back(Concat("nameraft.timeout=", flags.timeout_seconds));
  words->push_back(
      Concat("nameraft.target.hadoop.security.authentication=", kerberos ? "kerberos" : "simple"));
  if (!flags.user.empty())
    setenv(kerberos ? "HADOOP_PROXY_USER" : "HADOOP_USER_NAME", flags.user.c_str(), 1);
  if (!kerberos) return absl::OkStatus();
  words->push_back("nameraft.target.dfs.namenode.kerberos.principal=" + kerberos->server);
  words->push_back("nameraft.target.hadoop.rpc.protection=" +
                   security::FormatProtections(kerberos->protections));
  return absl::OkStatus();
}

}  // namespace

absl::Status ExecJavaTool(const ServiceFlags* flags, const std::string& command,
                          const std::vector<std::string>& settings) {
  JFS_ASSIGN_OR_RETURN(const std::string cache, FindToolCache());
  JFS_ASSIGN_OR_RETURN(const std::string tool, UnpackTool(cache));
  std::vector<std::string> words = {"bash", tool + "/run.sh", command,
                                    Concat("nameraft.work-dir=", cache, "/migration")};
  if (flags != nullptr) JFS_RETURN_IF_ERROR(AddMastersOfTool(*flags, &words));
  words.insert(words.end(), settings.begin(), settings.end());
  std::vector<char*> argv(words.size() + 1);
  for (size_t i = 0; i < words.size(); ++i) argv[i] = words[i].data();
  execvp(argv[0], argv.data());
  return os::ErrnoStatus(errno, "run", words[0]);
}

}  // namespace jfs::cli
