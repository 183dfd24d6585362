#!/usr/bin/env bash
# Builds a faster simulator for long campaigns. `tools/fast_nssim.sh --help` says how.
set -euo pipefail

usage() {
  cat <<'TEXT'
usage: tools/fast_nssim.sh FILE

Builds the simulator for long campaigns, and writes it to FILE. The compiler first watches some runs, and then optimizes the
whole program for what it saw. That takes about seven minutes, and pays from some thousand seeds on. Equal seeds give the same
runs as with bazel-bin/sim/nssim: tools/same_events.sh shows it.
TEXT
}

case "${1:-}" in
  -h | --help) usage; exit 0 ;;
  '' | -*) usage >&2; exit 2 ;;
esac
target=$(realpath -m "$1")
cd "$(dirname "${BASH_SOURCE[0]}")/.."
bazel=${BAZEL:-bazel}
profile=$(mktemp -d)
trap 'rm -rf "$profile"' EXIT

# Both builds use one directory, because the compiler finds a profile by the path of its object file.
place=(--platform_suffix=-fast --symlink_prefix=/ --spawn_strategy=local)
# The usual build checks for warnings. With a profile, g++ adds false ones.
# This program reads no untrusted input, so it does without the hardening of a server.
build() {
  "$bazel" build "${place[@]}" --copt=-w --linkopt=-w --copt=-fomit-frame-pointer --copt=-fno-stack-protector \
    --copt=-fno-plt --copt=-fno-pic --linkopt=-no-pie "$@" //sim:nssim
}

echo "fast_nssim: 1 of 3, a build that counts"
build --copt=-fprofile-generate="$profile" --linkopt=-fprofile-generate
built=$("$bazel" info "${place[@]}" bazel-bin)/sim/nssim
echo "fast_nssim: 2 of 3, some runs"
for backend in raft ots; do
  # A seed that fails is as good for this as one that passes.
  seq 1 30 | xargs -n 1 -P "$(nproc)" "$built" --backend "$backend" --seed > /dev/null || true
done
echo "fast_nssim: 3 of 3, the optimized build"
build --copt=-fprofile-use="$profile" --copt=-flto --linkopt=-flto="$(nproc)" --linkopt=-O2
install "$built" "$target"
echo "fast_nssim: $target is ready"
