# Libraries come from Debian 12 or from a conda environment: nothing is downloaded during a build.
# See docs/internals/building.md.
workspace(name = "jfs")

load("//bazel:released_core.bzl", "released_core")
load("//bazel:repositories.bzl", "native_rule_sets", "system_libraries")

# @system//:absl, @system//:rocksdb, ...
system_libraries(name = "system")

native_rule_sets()

# Named by every test rule, used by `bazel coverage` only.
local_repository(
    name = "remote_coverage_tools",
    path = "bazel/remote_coverage_tools",
)

# The release to upgrade from, 0.4.0. The simulator runs its masters beside today's (docs/operating/upgrades.md).
released_core(
    name = "released",
    commit = "6d918591c7e6cf8592db77e78901382610413f3a",
)
