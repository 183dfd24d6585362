#include "cli/mount/fuse_server.h"

#define FUSE_USE_VERSION 312

#include <fcntl.h>
#include <fuse3/fuse_lowlevel.h>
#include <linux/fuse.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <mutex>
#include <utility>
#include <vector>

#include "absl/strings/str_replace.h"

#include "cli/mount/errors.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/event_loop.h"
#include "net/utf8.h"
#include "os/posix.h"
#include "os/wall_clock.h"

namespace jfs::mount {
namespace {

// A handle is the address of a shared_ptr, because a request that has timed out may outlive it.
template <typename T>
std::shared_ptr<T>* AddressIn(const fuse_file_info* info) {
  return reinterpret_cast<std::shared_ptr<T>*>(info->fh);  // NOLINT(performance-no-int-to-ptr)
}
template <typename T>
void Give(std::shared_ptr<T> object, fuse_file_info* info) {
  info->fh = reinterpret_cast<uintptr_t>(new std::shared_ptr<T>(std::move(object)));
}
template <typename T>
std::shared_ptr<T> Share(const fuse_file_info* info) {
  return info != nullptr ? *AddressIn<T>(info) : nullptr;
}
template <typename T>
std::shared_ptr<T> Take(const fuse_file_info* info) {
  return *std::unique_ptr<std::shared_ptr<T>>(AddressIn<T>(info));
}

}  // namespace

// One request of the kernel. After the watchdog has failed it, its replies do nothing.
class Call {
 public:
  // Runs `work`, which replies unless it returns an error. Without a reply, the result is 0.
  static void Run(fuse_req_t request, const char* name, fuse_ino_t node, const char* entry,
                  absl::FunctionRef<absl::Status(Call&)> work) {
    Call call(request, name, node, entry);
    const absl::Status status = work(call);
    if (!status.ok()) call.NoteError(ErrnoOf(status), MessageOf(status));
    call.Reply([&](fuse_req_t own) { return fuse_reply_err(own, ErrnoOf(status)); });
    call.log().NoteCall(name, net::EventLoop::Now() - call.began_);
  }
  // The same for the user who has made the call.
  static void Run(fuse_req_t request, const char* name, fuse_ino_t node, const char* entry,
                  absl::FunctionRef<absl::Status(Call&, const FileTree::Caller&)> work) {
    Run(request, name, node, entry, [&](Call& call) -> absl::Status {
      JFS_ASSIGN_OR_RETURN(const auto user,
                           call.server_.parts_.accounts->UserOf(call.context_.uid));
      return work(call, user);
    });
  }
  static FileTree& TreeOf(fuse_req_t request) { return *ServerOf(request).parts_.tree; }

  FileTree& tree() const { return *server_.parts_.tree; }
  CallLog& log() const { return *server_.parts_.log; }
  mode_t umask() const { return context_.umask; }
  double cache_seconds() const { return server_.cache_seconds_; }
  // Returns whether the kernel has got the reply.
  bool Reply(absl::FunctionRef<int(fuse_req_t)> send) {
    return ticket_.Claim() && send(request_) == 0;
  }

  // An open must find the file that has the name now, or O_TRUNC could empty a renamed one. So a
  // file's name is cached only for the stat that follows a listing.
  fuse_entry_param EntryOf(const FileTree::Attributes& attributes, bool listed = false) const {
    const double file_seconds = listed ? std::min(cache_seconds(), 0.1) : 0;
    return {.ino = attributes.st_ino,
            .attr = attributes,
            .attr_timeout = cache_seconds(),
            .entry_timeout = S_ISDIR(attributes.st_mode) ? cache_seconds() : file_seconds};
  }

  absl::Status ReplyEntry(const absl::StatusOr<FileTree::Attributes>& attributes) {
    JFS_RETURN_IF_ERROR(attributes.status());
    const fuse_entry_param entry = EntryOf(*attributes);
    if (!Reply([&](fuse_req_t own) { return fuse_reply_entry(own, &entry); }))
      tree().nodes().Forget(entry.ino, 1);
    return absl::OkStatus();
  }

  absl::Status ReplyAttributes(const FileTree::Caller& user) {
    JFS_ASSIGN_OR_RETURN(const FileTree::Attributes attributes, tree().Stat(user, node_));
    Reply([&](fuse_req_t own) { return fuse_reply_attr(own, &attributes, cache_seconds()); });
    return absl::OkStatus();
  }

  absl::Status ReplyBytes(std::string_view bytes) {
    Reply([&](fuse_req_t own) { return fuse_reply_buf(own, bytes.data(), bytes.size()); });
    return absl::OkStatus();
  }

  // For extended attributes: with a `size` of 0, the program asks for the size.
  absl::Status ReplySized(std::string_view bytes, size_t size) {
    if (size != 0) return bytes.size() > size ? Error(ERANGE) : ReplyBytes(bytes);
    Reply([&](fuse_req_t own) { return fuse_reply_xattr(own, bytes.size()); });
    return absl::OkStatus();
  }

  absl::Status ReplyOpen(FileTree::Opened opened, fuse_file_info* info, bool created) {
    if (!created) {
      // Otherwise the kernel would take the length of a lookup or a listing for the end of the
      // file. The reply also drops old pages, but it may never arrive, or after that of a later
      // open.
      const bool drops_pages = !opened.unchanged && opened.contents != 0;
      fuse_lowlevel_notify_inval_inode(server_.session_, node_, drops_pages ? 0 : -1, 0);
      if (!opened.unchanged) tree().NoteEmptyCache(opened);
    }
    info->keep_cache = opened.unchanged;
    info->noflush = !opened.descriptor->writes();
    Give(std::move(opened.descriptor), info);
    const fuse_entry_param entry = EntryOf(opened.attributes);
    const bool sent = Reply([&](fuse_req_t own) {
      return created ? fuse_reply_create(own, &entry, info) : fuse_reply_open(own, info);
    });
    return sent ? absl::OkStatus() : tree().Release(*Take<Descriptor>(info));
  }

 private:
  static FuseServer& ServerOf(fuse_req_t request) {
    return *static_cast<FuseServer*>(fuse_req_userdata(request));
  }

  Call(fuse_req_t request, const char* name, fuse_ino_t node, const char* entry)
      : request_(request),
        name_(name),
        entry_(entry),
        node_(node),
        server_(ServerOf(request)),
        context_(*fuse_req_ctx(request)),
        ticket_(server_.parts_.watchdog, {node, static_cast<uint32_t>(context_.pid),
                                          [this] { return fuse_req_interrupted(request_) != 0; },
                                          [this](int error_number) { GiveUp(error_number); }}) {}

  void GiveUp(int error_number) {
    const std::string_view name = name_;
    // Python takes EINTR from close for success.
    if (error_number == EINTR && name == "close") error_number = EIO;
    if (const auto file = tree().nodes().Find(node_); file != nullptr && name == "write")
      file->NoteFailedWrite();
    NoteError(error_number, "the call may still take effect");
    fuse_reply_err(request_, error_number);
  }

  void NoteError(int error_number, std::string_view message) const {
    const std::string path = tree().nodes().PathOf(node_);
    log().NoteError(name_, entry_ != nullptr ? Concat(path, "/", entry_) : path, error_number,
                    message);
  }

  fuse_req* const request_;
  const char *const name_, *const entry_;
  const fuse_ino_t node_;
  FuseServer& server_;
  const fuse_ctx context_;
  const Micros began_ = net::EventLoop::Now();
  Watchdog::Ticket ticket_;
};

namespace {

using Caller = FileTree::Caller;

constexpr std::string_view kUserAttributes = "user.";

// Before release 3.17, libfuse does not pass FUSE_CAP_PARALLEL_DIROPS on to the kernel. One slow
// lookup would then hold up all others in its directory, so the flag is added to the reply.
thread_local bool next_reply_needs_parallel_dirops = false;

[[maybe_unused]] ssize_t WriteReply(int fd, iovec* parts, int count, void*) {
  if (std::exchange(next_reply_needs_parallel_dirops, false) && count == 2)
    static_cast<fuse_init_out*>(parts[1].iov_base)->flags |= FUSE_PARALLEL_DIROPS;
  return writev(fd, parts, count);
}

bool InterceptReplies([[maybe_unused]] fuse_session* session) {
#if FUSE_VERSION < FUSE_MAKE_VERSION(3, 17)
  const fuse_custom_io io = {
      .writev = WriteReply,
      .read = [](int fd, void* to, size_t bytes, void*) { return read(fd, to, bytes); }};
  return fuse_session_custom_io(session, &io, fuse_session_fd(session)) == 0;
#else
  return true;
#endif
}

void Init(void*, fuse_conn_info* connection) {
  // With the writeback cache or asynchronous direct I/O, sequential writes arrive out of order.
  connection->want &= ~(FUSE_CAP_WRITEBACK_CACHE | FUSE_CAP_ASYNC_DIO | FUSE_CAP_READDIRPLUS_AUTO |
                        FUSE_CAP_SPLICE_READ);
  // The masters apply the umask, unless there is a default ACL.
  connection->want |= connection->capable & (FUSE_CAP_DONT_MASK | FUSE_CAP_PARALLEL_DIROPS);
  next_reply_needs_parallel_dirops = (connection->want & FUSE_CAP_PARALLEL_DIROPS) != 0;
  connection->max_background = 64;
  connection->time_gran = 1'000'000;
}

void Lookup(fuse_req_t request, fuse_ino_t parent, const char* name) {
  Call::Run(request, "lookup", parent, name, [&](Call& call, const Caller& user) {
    return call.ReplyEntry(call.tree().Lookup(user, parent, name));
  });
}

void Forget(fuse_req_t request, fuse_ino_t node, uint64_t lookups) {
  Call::TreeOf(request).nodes().Forget(node, lookups);
  fuse_reply_none(request);
}

void GetAttr(fuse_req_t request, fuse_ino_t node, fuse_file_info*) {
  Call::Run(request, "getattr", node, nullptr,
            [](Call& call, const Caller& user) { return call.ReplyAttributes(user); });
}

absl::StatusOr<FileTree::Changes> ChangesOf(const struct stat& wanted, int fields) {
  const auto has = [fields](int field) { return (fields & field) != 0; };
  const auto millis = [&](const timespec& time, int now) -> absl::StatusOr<uint64_t> {
    if (has(now)) return uint64_t{os::WallNow().value};
    if (time.tv_sec < 0 || time.tv_sec >= INT64_MAX / 1000)
      return Error(EINVAL, "HDFS cannot store this time");
    return time.tv_sec * 1000 + time.tv_nsec / 1'000'000;
  };
  FileTree::Changes changes;
  if (has(FUSE_SET_ATTR_MODE)) changes.mode = wanted.st_mode;
  if (has(FUSE_SET_ATTR_UID)) changes.uid = wanted.st_uid;
  if (has(FUSE_SET_ATTR_GID)) changes.gid = wanted.st_gid;
  if (has(FUSE_SET_ATTR_SIZE)) changes.size = wanted.st_size;
  if (has(FUSE_SET_ATTR_ATIME)) {
    JFS_ASSIGN_OR_RETURN(changes.atime, millis(wanted.st_atim, FUSE_SET_ATTR_ATIME_NOW));
  }
  if (has(FUSE_SET_ATTR_MTIME)) {
    JFS_ASSIGN_OR_RETURN(changes.mtime, millis(wanted.st_mtim, FUSE_SET_ATTR_MTIME_NOW));
  }
  return changes;
}

void SetAttr(fuse_req_t request, fuse_ino_t node, struct stat* wanted, int fields,
             fuse_file_info* info) {
  const std::shared_ptr<Descriptor> descriptor =
      (fields & FUSE_SET_ATTR_SIZE) != 0 ? Share<Descriptor>(info) : nullptr;
  Call::Run(request, "setattr", node, nullptr, [&](Call& call, const Caller& user) -> absl::Status {
    JFS_ASSIGN_OR_RETURN(const FileTree::Changes changes, ChangesOf(*wanted, fields));
    JFS_RETURN_IF_ERROR(call.tree().SetAttributes(user, node, descriptor.get(), changes));
    return call.ReplyAttributes(user);
  });
}

void Access(fuse_req_t request, fuse_ino_t node, int mask) {
  Call::Run(request, "access", node, nullptr,
            [&](Call& call, const Caller& user) { return call.tree().Access(user, node, mask); });
}

void StatFs(fuse_req_t request, fuse_ino_t node) {
  Call::Run(request, "statfs", node, nullptr, [](Call& call, const Caller& user) -> absl::Status {
    JFS_ASSIGN_OR_RETURN(const struct statvfs totals, call.tree().StatFileSystem(user));
    call.Reply([&](fuse_req_t own) { return fuse_reply_statfs(own, &totals); });
    return absl::OkStatus();
  });
}

void MkDir(fuse_req_t request, fuse_ino_t parent, const char* name, mode_t mode) {
  Call::Run(request, "mkdir", parent, name, [&](Call& call, const Caller& user) {
    return call.ReplyEntry(call.tree().MakeDirectory(user, parent, name, mode, call.umask()));
  });
}

void MkNod(fuse_req_t request, fuse_ino_t parent, const char* name, mode_t mode, dev_t) {
  Call::Run(request, "mknod", parent, name, [&](Call& call, const Caller& user) -> absl::Status {
    if (!S_ISREG(mode)) return Error(EPERM, "HDFS has no special files");
    JFS_ASSIGN_OR_RETURN(FileTree::Opened opened,
                         call.tree().Create(user, parent, name, O_EXCL, mode, call.umask()));
    JFS_RETURN_IF_ERROR(call.tree().Release(*opened.descriptor));
    return call.ReplyEntry(opened.attributes);
  });
}

void Symlink(fuse_req_t request, const char*, fuse_ino_t parent, const char* name) {
  Call::Run(request, "symlink", parent, name,
            [](Call&) { return Error(EPERM, "HDFS has no symbolic links"); });
}

template <bool kDirectory>
void Remove(fuse_req_t request, fuse_ino_t parent, const char* name) {
  Call::Run(request, kDirectory ? "rmdir" : "unlink", parent, name,
            [&](Call& call, const Caller& user) {
              return call.tree().Remove(user, parent, name, kDirectory);
            });
}

void Rename(fuse_req_t request, fuse_ino_t parent, const char* name, fuse_ino_t new_parent,
            const char* new_name, unsigned flags) {
  Call::Run(request, "rename", parent, name, [&](Call& call, const Caller& user) {
    if ((flags & ~RENAME_NOREPLACE) != 0) return Error(EINVAL, "HDFS cannot exchange two names");
    return call.tree().Rename(user, parent, name, new_parent, new_name, /*replace=*/flags == 0);
  });
}

void Link(fuse_req_t request, fuse_ino_t node, fuse_ino_t parent, const char* name) {
  Call::Run(request, "link", parent, name, [&](Call& call, const Caller& user) {
    return call.ReplyEntry(call.tree().Link(user, node, parent, name));
  });
}

void Open(fuse_req_t request, fuse_ino_t node, fuse_file_info* info) {
  Call::Run(request, "open", node, nullptr, [&](Call& call, const Caller& user) -> absl::Status {
    JFS_ASSIGN_OR_RETURN(FileTree::Opened opened, call.tree().Open(user, node, info->flags));
    return call.ReplyOpen(std::move(opened), info, /*created=*/false);
  });
}

void Create(fuse_req_t request, fuse_ino_t parent, const char* name, mode_t mode,
            fuse_file_info* info) {
  Call::Run(request, "create", parent, name, [&](Call& call, const Caller& user) -> absl::Status {
    JFS_ASSIGN_OR_RETURN(FileTree::Opened opened,
                         call.tree().Create(user, parent, name, info->flags, mode, call.umask()));
    return call.ReplyOpen(std::move(opened), info, /*created=*/true);
  });
}

void Read(fuse_req_t request, fuse_ino_t node, size_t size, off_t offset, fuse_file_info* info) {
  const std::shared_ptr<Descriptor> descriptor = Share<Descriptor>(info);
  Call::Run(request, "read", node, nullptr, [&](Call& call) -> absl::Status {
    thread_local std::string buffer;
    if (buffer.size() < size) buffer.resize(size);
    JFS_ASSIGN_OR_RETURN(const size_t bytes, descriptor->Read(offset, {buffer.data(), size}));
    call.log().read_bytes += bytes;
    return call.ReplyBytes({buffer.data(), bytes});
  });
}

void Write(fuse_req_t request, fuse_ino_t node, const char* data, size_t size, off_t offset,
           fuse_file_info* info) {
  const std::shared_ptr<OpenFile> file = Share<Descriptor>(info)->file();
  Call::Run(request, "write", node, nullptr, [&](Call& call) {
    // The kernel's idea of the end may lack another client's bytes.
    const bool appends = (info->flags & O_APPEND) != 0 && info->writepage == 0;
    JFS_RETURN_IF_ERROR(file->Change([&](Writer* writer) {
      return writer->Write(appends ? std::nullopt : std::optional<uint64_t>(offset), {data, size});
    }));
    call.log().written_bytes += size;
    call.Reply([&](fuse_req_t own) { return fuse_reply_write(own, size); });
    return absl::OkStatus();
  });
}

// Each close sends it, and nothing tells which one is the last.
void Flush(fuse_req_t request, fuse_ino_t node, fuse_file_info* info) {
  const std::shared_ptr<Descriptor> descriptor = Share<Descriptor>(info);
  Call::Run(request, "close", node, nullptr, [&](Call&) {
    return descriptor->writes() ? descriptor->file()->Change(&Writer::Commit) : absl::OkStatus();
  });
}

void Fsync(fuse_req_t request, fuse_ino_t node, int, fuse_file_info* info) {
  const std::shared_ptr<Descriptor> descriptor = Share<Descriptor>(info);
  Call::Run(request, "fsync", node, nullptr, [&](Call&) {
    OpenFile& file = *descriptor->file();
    return file.Change([&](Writer* writer) {
      return file.IsWrittenBy(descriptor->user().get()) ? writer->Sync() : absl::OkStatus();
    });
  });
}

void Release(fuse_req_t request, fuse_ino_t node, fuse_file_info* info) {
  const std::shared_ptr<Descriptor> descriptor = Take<Descriptor>(info);
  Call::Run(request, "release", node, nullptr,
            [&](Call& call) { return call.tree().Release(*descriptor); });
}

struct OpenDirectory {
  std::mutex mutex;
  std::unique_ptr<DirectoryReader> reader;
  bool begun = false;
};

void OpenDir(fuse_req_t request, fuse_ino_t node, fuse_file_info* info) {
  Call::Run(request, "opendir", node, nullptr, [&](Call& call, const Caller& user) {
    auto directory = std::make_shared<OpenDirectory>();
    directory->reader = call.tree().OpenDirectory(user, node);
    // The first page checks the permission.
    JFS_RETURN_IF_ERROR(directory->reader->At(0).status());
    Give(std::move(directory), info);
    if (!call.Reply([&](fuse_req_t own) { return fuse_reply_open(own, info); }))
      Take<OpenDirectory>(info);
    return absl::OkStatus();
  });
}

void ReadDirPlus(fuse_req_t request, fuse_ino_t node, size_t size, off_t offset,
                 fuse_file_info* info) {
  const std::shared_ptr<OpenDirectory> directory = Share<OpenDirectory>(info);
  Call::Run(request, "readdir", node, nullptr, [&](Call& call) -> absl::Status {
    constexpr uint64_t kDots = 2;
    const std::lock_guard lock(directory->mutex);
    DirectoryReader& reader = *directory->reader;
    if (std::exchange(directory->begun, true) && offset == 0) reader.Rewind();
    std::string buffer(size, 0);
    size_t used = 0;
    for (uint64_t index = offset;; ++index) {
      // An entry without a node has only a name, a type and an inode number.
      fuse_entry_param entry = {.attr = {.st_ino = node, .st_mode = S_IFDIR}};
      const char* name = index == 0 ? "." : "..";
      if (index >= kDots) {
        // The next page comes with the next request, so that a request never needs the last one.
        if (used > 0 && !reader.Has(index - kDots)) break;
        JFS_ASSIGN_OR_RETURN(const client::FileStatus* const status, reader.At(index - kDots));
        if (status == nullptr) break;
        name = status->path().c_str();
        if (call.tree().Describe(node, reader, *status, &entry.attr))
          entry = call.EntryOf(entry.attr, /*listed=*/true);
      }
      const size_t needed = fuse_add_direntry_plus(nullptr, buffer.data() + used, size - used, name,
                                                   &entry, static_cast<off_t>(index + 1));
      if (needed > size - used) break;
      used += needed;
    }
    return call.ReplyBytes({buffer.data(), used});
  });
}

void ReleaseDir(fuse_req_t request, fuse_ino_t, fuse_file_info* info) {
  Take<OpenDirectory>(info);
  fuse_reply_err(request, 0);
}

// The kernel asks for security.capability before every write, so other kinds cost no call.
absl::StatusOr<client::ExtendedAttribute> UserAttribute(std::string_view name) {
  if (!name.starts_with(kUserAttributes)) return Error(EOPNOTSUPP);
  if (name == kUserAttributes || !net::IsUtf8(name)) return Error(EINVAL, "it is no valid name");
  client::ExtendedAttribute attribute;
  attribute.set_namespace_(client::ExtendedAttribute::USER);
  attribute.set_name(std::string(name.substr(kUserAttributes.size())));
  return attribute;
}

void GetXAttr(fuse_req_t request, fuse_ino_t node, const char* name, size_t size) {
  if (!std::string_view(name).starts_with(kUserAttributes)) {
    fuse_reply_err(request, EOPNOTSUPP);
    return;
  }
  Call::Run(
      request, "getxattr", node, nullptr, [&](Call& call, const Caller& user) -> absl::Status {
        JFS_ASSIGN_OR_RETURN(const auto attribute, UserAttribute(name));
        JFS_ASSIGN_OR_RETURN(const auto found, Checked(user->NewClient().GetAttributes(
                                                   call.tree().nodes().PathOf(node), {attribute})));
        return found.empty() ? Error(ENODATA) : call.ReplySized(found.front().value(), size);
      });
}

void ListXAttr(fuse_req_t request, fuse_ino_t node, size_t size) {
  Call::Run(request, "listxattr", node, nullptr,
            [&](Call& call, const Caller& user) -> absl::Status {
              JFS_ASSIGN_OR_RETURN(
                  const auto all,
                  Checked(user->NewClient().ListAttributes(call.tree().nodes().PathOf(node))));
              std::string names;
              for (const client::ExtendedAttribute& one : all) {
                if (one.namespace_() == one.USER)
                  (names += Concat(kUserAttributes, one.name())) += '\0';
              }
              return call.ReplySized(names, size);
            });
}

void SetXAttr(fuse_req_t request, fuse_ino_t node, const char* name, const char* value, size_t size,
              int flags) {
  Call::Run(
      request, "setxattr", node, nullptr, [&](Call& call, const Caller& user) -> absl::Status {
        JFS_ASSIGN_OR_RETURN(auto attribute, UserAttribute(name));
        attribute.set_value(value, size);
        return call.tree().Change(node, [&](const std::string& path, Writer*) {
          // HDFS has the same bits, but needs both where POSIX has none.
          return Checked(user->NewClient().SetAttribute(path, attribute, flags != 0 ? flags : 3));
        });
      });
}

void RemoveXAttr(fuse_req_t request, fuse_ino_t node, const char* name) {
  Call::Run(request, "removexattr", node, nullptr,
            [&](Call& call, const Caller& user) -> absl::Status {
              JFS_ASSIGN_OR_RETURN(const auto attribute, UserAttribute(name));
              return call.tree().Change(node, [&](const std::string& path, Writer*) {
                return Checked(user->NewClient().RemoveAttribute(path, attribute));
              });
            });
}

// Without handlers for locks, the kernel grants them on this machine.
fuse_lowlevel_ops Operations() {
  fuse_lowlevel_ops all = {};
  all.init = Init;
  all.lookup = Lookup;
  all.forget = Forget;
  all.getattr = GetAttr;
  all.setattr = SetAttr;
  all.access = Access;
  all.statfs = StatFs;
  all.mkdir = MkDir;
  all.mknod = MkNod;
  all.symlink = Symlink;
  all.unlink = Remove<false>;
  all.rmdir = Remove<true>;
  all.rename = Rename;
  all.link = Link;
  all.open = Open;
  all.create = Create;
  all.read = Read;
  all.write = Write;
  all.flush = Flush;
  all.fsync = Fsync;
  all.release = Release;
  all.opendir = OpenDir;
  all.readdirplus = ReadDirPlus;
  all.releasedir = ReleaseDir;
  all.getxattr = GetXAttr;
  all.listxattr = ListXAttr;
  all.setxattr = SetXAttr;
  all.removexattr = RemoveXAttr;
  return all;
}

}  // namespace

absl::StatusOr<std::unique_ptr<FuseServer>> FuseServer::Mount(const cli::MountOptions& options,
                                                              const Parts& parts) {
  // The kernel's caches do not know who has filled them.
  std::unique_ptr<FuseServer> server(
      new FuseServer(parts, options.multi_user ? 0 : options.cache_seconds));
  std::string program = "nameraft-mount";
  std::string flags = Concat("-osubtype=nameraft,noatime,fsname=",
                             absl::StrReplaceAll(options.source, {{"\\", "\\\\"}, {",", "\\,"}}),
                             options.read_only ? ",ro" : "",
                             options.allow_other || options.multi_user ? ",allow_other" : "");
  char* words[] = {program.data(), flags.data()};
  fuse_args arguments = {2, words, 0};
  const fuse_lowlevel_ops operations = Operations();
  server->session_ = fuse_session_new(&arguments, &operations, sizeof operations, server.get());
  fuse_opt_free_args(&arguments);
  if (server->session_ == nullptr || fuse_set_signal_handlers(server->session_) != 0 ||
      fuse_session_mount(server->session_, options.directory.c_str()) != 0 ||
      !InterceptReplies(server->session_)) {
    return absl::FailedPreconditionError(Concat(
        "cannot mount on ", options.directory,
        ". That needs read and write access to /dev/fuse. Without root, it also needs fusermount3, "
        "a "
        "directory of your own, and for other users' access user_allow_other in /etc/fuse.conf"));
  }
  return server;
}

FuseServer::~FuseServer() {
  if (session_ == nullptr) return;
  fuse_session_unmount(session_);
  fuse_remove_signal_handlers(session_);
  fuse_session_destroy(session_);
}

absl::Status FuseServer::Serve() {
  fuse_loop_config* const config = fuse_loop_cfg_create();
  // A request that waits for a thread would have no timeout.
  fuse_loop_cfg_set_max_threads(config, 1024);
  fuse_loop_cfg_set_idle_threads(config, 32);
  const int result = fuse_session_loop_mt(session_, config);
  fuse_loop_cfg_destroy(config);
  return result >= 0 ? absl::OkStatus() : os::ErrnoStatus(-result, "serve", "/dev/fuse");
}

}  // namespace jfs::mount
