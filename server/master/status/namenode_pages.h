#ifndef SERVER_MASTER_STATUS_NAMENODE_PAGES_H_
#define SERVER_MASTER_STATUS_NAMENODE_PAGES_H_

#include <optional>

#include "net/http/message.h"
#include "net/http/status_server.h"

namespace jfs::master {

// Answers what people and Hadoop's tools ask at a NameNode's HTTP port: /jmx and others.
// Where a master has no such thing, the answer says what to use. Returns nothing for other paths.
// `snapshot` is null while the master starts.
std::optional<net::HttpResponse> AnswerLikeNameNode(const net::HttpRequest& request,
                                                    const net::StatusSnapshot* snapshot,
                                                    uint16_t rpc_port);

}  // namespace jfs::master

#endif  // SERVER_MASTER_STATUS_NAMENODE_PAGES_H_
