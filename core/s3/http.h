#ifndef CORE_S3_HTTP_H_
#define CORE_S3_HTTP_H_

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "core/s3/request.h"

// HTTP requests and answers, as data. storage/cloud exchanges them.
namespace jfs::s3 {

// Bytes of a file that are sent as the body of a request.
struct FilePart {
  int fd = -1;
  uint64_t offset = 0;
  uint64_t bytes = 0;
};

struct BodyOptions {
  // For probing a store: the last byte of a body from memory is sent this much later.
  Duration hold = 0;
  // The limit for HttpAnswer::body. A page of a list has some 300 KB.
  uint64_t max_answer_bytes = 16 << 20;
};

struct OutgoingRequest {
  std::string method;
  std::string url;
  std::vector<Header> headers;
  std::string_view body;
  FilePart file;  // sent instead of `body` if it has a descriptor
  // Where the body of a successful answer goes. If it is empty, the body goes to HttpAnswer::body.
  std::span<char> to;
  BodyOptions body_options;
};

struct HttpAnswer {
  int status = 0;
  std::string body;
  uint64_t received = 0;        // bytes in OutgoingRequest::to
  bool too_long = false;        // there were more bytes than that
  uint64_t content_length = 0;  // what a HEAD request asks for
  std::string etag;             // empty if there is no such header
  std::string content_range;    // the same
  std::string date;             // the same
  std::string last_modified;    // the same
  std::string crc32c;           // the same, for kCrc32cHeader
};

// When to give up.
struct Deadline {
  Micros until = kNever;
  // If set, the request ends within a second after this returns true.
  std::function<bool()> cancelled;
  // If set, the waiting thread calls it at least once a second.
  std::function<void()> while_waiting;
};

}  // namespace jfs::s3

#endif  // CORE_S3_HTTP_H_
