#include "sim/disk/carry_out.h"

#include <utility>
#include <variant>

#include "core/base/check.h"
#include "core/base/overload.h"

namespace jfs::sim {

bool Changes(const log::DiskAction& action) {
  return !std::holds_alternative<log::ReadFile>(action) &&
         !std::holds_alternative<log::ListFiles>(action);
}

log::DiskCompletion ReadFrom(const std::map<std::string, std::string>& files,
                             const log::DiskRequest& request) {
  CHECK(!Changes(request.action));
  log::DiskCompletion done;
  done.token = request.token;
  const auto* const read = std::get_if<log::ReadFile>(&request.action);
  if (read == nullptr) {
    for (const auto& [name, bytes] : files) done.files.push_back(log::FileInfo{name, bytes.size()});
  } else if (const auto at = files.find(read->file); at == files.end()) {
    done.error = log::DiskError::kNotFound;
  } else if (read->offset < at->second.size()) {
    done.data = SharedBytes(at->second.substr(read->offset, read->bytes));
  }
  return done;
}

log::DiskCompletion CarryOut(const log::DiskRequest& request,
                             std::map<std::string, std::string>* disk) {
  std::map<std::string, std::string>& files = *disk;
  log::DiskCompletion done;
  done.token = request.token;
  std::visit(Overload{
                 [&](const log::CreateFile& a) { files[a.file] = std::string(a.bytes, '\0'); },
                 [&](const log::WriteFile& a) {
                   if (!files.contains(a.file)) {
                     done.error = log::DiskError::kNotFound;
                     return;
                   }
                   std::string& bytes = files[a.file];
                   if (bytes.size() < a.offset + a.data.size()) {
                     bytes.resize(a.offset + a.data.size(), '\0');
                   }
                   bytes.replace(a.offset, a.data.size(), a.data.view());
                 },
                 [&](const log::RenameFile& a) {
                   const auto at = files.find(a.from);
                   if (at == files.end()) {
                     done.error = log::DiskError::kNotFound;
                     return;
                   }
                   std::string bytes = std::move(at->second);
                   files.erase(at);
                   files[a.to] = std::move(bytes);
                 },
                 [&](const log::RemoveFile& a) { files.erase(a.file); },
                 [&](const log::ReadFile&) { done = ReadFrom(files, request); },
                 [&](const log::ListFiles&) { done = ReadFrom(files, request); },
             },
             request.action);
  return done;
}

}  // namespace jfs::sim
