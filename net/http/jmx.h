#ifndef NET_HTTP_JMX_H_
#define NET_HTTP_JMX_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "net/http/message.h"
#include "net/http/status_server.h"
#include "nlohmann/json.hpp"

namespace jfs::net {

// Answers a request for /jmx as Hadoop's servlet does, with ?qry=PATTERN or ?get=BEAN::ATTRIBUTE.
// `beans` is an object with the attributes of each bean, by its name in the `service`.
HttpResponse AnswerJmx(const HttpRequest& request, const std::string& service,
                       const nlohmann::json& beans);

// Returns the sum of a metric over all its labels.
uint64_t SumMetric(const StatusSnapshot& snapshot, std::string_view name);
// Returns the rows of a table, each as an object with the columns for keys.
nlohmann::json RowsOf(const StatusSnapshot& snapshot, std::string_view table);

}  // namespace jfs::net

#endif  // NET_HTTP_JMX_H_
