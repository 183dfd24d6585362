#include "sim/namespace_tier/production.h"

#include <utility>

#include "core/base/check.h"
#include "core/base/planted_bug.h"
#include "core/kv/write_batch.h"
#include "core/ns/api/codec.h"
#include "core/ns/rows/index_rows.h"
#include "core/ns/tables/index_builder.h"

namespace jfs::sim::model {

void Production::Reopen() {
  namespace_.reset();
  auto opened = ns::Namespace::Open(store_, bugs_, cache_size_);
  CHECK(opened.ok()) << opened.status();
  namespace_ = std::move(*opened);
}

void Production::Reindex() {
  kv::WriteBatch stale;
  stale.Delete(ns::kSummaryKey);
  CHECK(store_.Write(stale).ok());
  const absl::Status built = ns::EnsureIndexes(&store_);
  CHECK(built.ok()) << built;
  Reopen();
}

std::vector<ns::Reply> Production::Apply(const ns::CommandBatch& batch) {
  kv::WriteBatch changes;
  std::vector<ns::Reply> replies;
  const absl::Status applied =
      namespace_->Apply(store_, ++index_, ns::EncodeCommandBatch(batch), &changes, &replies);
  CHECK(applied.ok()) << applied;
  const absl::Status written = store_.Write(changes);
  CHECK(written.ok()) << written;
  return replies;
}

ns::Reply Production::Read(const ns::ReadRequest& request) const {
  ns::Reply reply;
  ns::ReadRequest slice = request;
  do {
    const absl::Status read = namespace_->Read(store_, slice, &reply);
    CHECK(read.ok()) << read;
  } while (ns::ContinueRead(&slice, &reply));
  return reply;
}

}  // namespace jfs::sim::model
