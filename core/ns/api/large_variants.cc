#include "core/ns/api/large_variant.h"
#include "core/ns/api/query.h"
#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"

namespace jfs::ns {

template <typename Variant>
LargeVariant<Variant>::LargeVariant() = default;
template <typename Variant>
LargeVariant<Variant>::LargeVariant(const LargeVariant& other) = default;
template <typename Variant>
LargeVariant<Variant>::LargeVariant(LargeVariant&& other) noexcept = default;
template <typename Variant>
LargeVariant<Variant>& LargeVariant<Variant>::operator=(const LargeVariant& other) = default;
template <typename Variant>
LargeVariant<Variant>& LargeVariant<Variant>::operator=(LargeVariant&& other) noexcept = default;
template <typename Variant>
LargeVariant<Variant>::~LargeVariant() = default;

template class LargeVariant<OperationVariant>;
template class LargeVariant<QueryVariant>;
template class LargeVariant<ValueVariant>;

}  // namespace jfs::ns
