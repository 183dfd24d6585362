#!/usr/bin/env bash
# Runs the tests under the sanitizers. See --help.
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit
source tools/steps.sh

STEPS=(asan tsan)
COMMON=(--config=trees --symlink_prefix=/ --build_tests_only //...)

# All tests under AddressSanitizer, LeakSanitizer and UndefinedBehaviorSanitizer.
step_asan() { bazel_test --config=asan --test_tag_filters=-objects "${COMMON[@]}"; }

# The tests with threads under ThreadSanitizer (jfs_cc_test with the tag "threads"). It could find
# nothing in the others.
step_tsan() {
  local flags=(--test_env=TSAN_OPTIONS="suppressions=$PWD/tools/tsan_suppressions.txt:second_deadlock_stack=1")
  # If addresses have more random bits than this, ThreadSanitizer of g++ 12 cannot place its shadow
  # memory.
  if (($(cat /proc/sys/vm/mmap_rnd_bits 2> /dev/null || echo 28) > 28)); then
    flags+=(--run_under="/usr/bin/setarch --addr-no-randomize")
  fi
  bazel_test --config=tsan --test_tag_filters=threads "${flags[@]}" "${COMMON[@]}"
}

usage() {
  cat <<TEXT
usage: tools/sanitize.sh [STEP...] [-- BAZEL_FLAG...]

Runs the given steps. Default: all.
  asan  all tests under AddressSanitizer, LeakSanitizer and UndefinedBehaviorSanitizer
  tsan  the tests tagged "threads" under ThreadSanitizer
The last line is 'N passed, N failed'; the exit status is 0 only if nothing failed.
TEXT
}

choose_steps "$@"
run_steps "${chosen[@]}"
