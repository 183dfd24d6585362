#ifndef BENCH_LOAD_CLIENT_H_
#define BENCH_LOAD_CLIENT_H_

#include <string>
#include <utility>
#include <vector>

#include "CLI/CLI.hpp"
#include "core/base/concat.h"
#include "net/hdfs/proto/client_namenode.pb.h"
#include "net/socket.h"

// What the load generators share.
namespace jfs::bench {

inline void AddAddressesOption(CLI::App* app, std::vector<net::HostPort>* out) {
  const auto parse = [out](const std::string& text) {
    const auto addresses = net::ParseAddresses(text);
    if (!addresses.ok()) throw CLI::ValidationError("--addresses", MessageOf(addresses.status()));
    *out = *addresses;
  };
  app->add_option_function<std::string>("--addresses", parse, "HOST:PORT[,...]")->required();
}

inline CLI::Option* AddRootOption(CLI::App* app, std::string* out) {
  return app->add_option("--root", *out, "/PATH")->check([](const std::string& path) {
    return std::string(path.size() > 1 && path.front() == '/' ? "" : "must be a path below /");
  });
}

inline ::hadoop::hdfs::MkdirsRequestProto MkdirsOf(std::string path) {
  ::hadoop::hdfs::MkdirsRequestProto out;
  out.set_src(std::move(path));
  out.mutable_masked()->set_perm(0755);
  out.set_createparent(true);
  return out;
}

}  // namespace jfs::bench

#endif  // BENCH_LOAD_CLIENT_H_
