# Everything that is not ours comes from Debian 12 (tools/setup.sh installs it): nothing is downloaded during a
# build. Debian's Bazel 4.2.3 names four repositories by itself and would fetch them from the network; here each
# gets a local stand-in. docs/internals/building.md says more.
workspace(name = "jfs")

# Headers and libraries of Debian's development packages: @debian//:absl, @debian//:rocksdb, ...
new_local_repository(
    name = "debian",
    build_file = "//third_party:debian.BUILD",
    path = "/usr",
)

# Debian's own bazel-rules-cc is made for a newer Bazel; all we need of it is that it loads.
local_repository(
    name = "rules_cc",
    path = "bazel/rules_cc",
)

# Named by every test rule, used by `bazel coverage` only.
local_repository(
    name = "remote_coverage_tools",
    path = "bazel/remote_coverage_tools",
)

local_repository(
    name = "rules_java",
    path = "/usr/share/bazel/rules/java",
)

local_repository(
    name = "rules_proto",
    path = "/usr/share/bazel/rules/proto",
)

load("//bazel:released_core.bzl", "released_core")

# The last release, 0.2.0. The simulator runs its masters beside today's (docs/operating/upgrades.md).
released_core(
    name = "released",
    commit = "0ad8158202da5ec0c91f0327d1cb23eaf2efdb65",
)
