#include "cli/commands/path_command.h"

#include "cli/common/complain.h"

namespace jfs::cli {

int RunAtPath(const ServiceFlags& flags, const std::string& path, const PathAction& action) {
  const absl::StatusOr<ServedPath> target = FindServedPath(flags, path);
  if (!target.ok()) return Fail("nameraft", target.status(), kUsageError);
  rpc::IpcClient client(ClientOptions(flags, target->masters));
  client::IpcChannel channel(&client);
  client::FileSystem fs(&channel);
  const Result<void> result = action(&fs, target->path);
  if (result.ok()) return 0;
  // HDFS's texts name no remedy.
  const std::string& why = result.failure().message;
  const bool needs_allow = why.starts_with("Directory is not a snapshottable");
  return Fail("nameraft", needs_allow ? why + ". Run nameraft snapshot allow first" : why);
}

std::function<Invocation(PathAction)> DeclarePath(CLI::App* app, ServiceFlags* flags,
                                                  const char* name) {
  auto path = Keep<std::string>();
  app->add_option(name, *path, "/path, or jfs://namespace/path")->required();
  return [=](const PathAction& action) -> Invocation {
    return [=] { return RunAtPath(*flags, *path, action); };
  };
}

}  // namespace jfs::cli
