#!/usr/bin/env bash
# Runs every check of this repository. `tools/test.sh --help` lists the steps.
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit
source tools/steps.sh

# In this order; a new step is a function step_NAME and a word here. tools/steps.sh says how a step counts.
STEPS=(unit determinism simulator upgrade hadoop quickstart s3 lint)
EXTRA_STEPS=(engines coverage)

# All tests of all folders, g++.
step_unit() { bazel_test //... //tests/web:pages_test //net/security:kerberos_test; }

# The same seeds by the simulators of both compilers: not one event may differ.
# Its own symlinks stay away: bazel-bin is where the other steps look for what step_unit built.
step_determinism() {
  local by_clang
  bazel_build //sim:nssim &&
    bazel_build --config=clang --symlink_prefix=/ //sim:nssim &&
    by_clang=$($BAZEL info --config=clang bazel-bin 2> /dev/null) &&
    tools/same_events.sh 1..20 bazel-bin/sim/nssim "$by_clang/sim/nssim"
}

# A fixed sample of each tier; each seed counts. Campaigns take other seeds: `nssim --seeds A..B`.
step_simulator() {
  local status=0 nssim=bazel-bin/sim/nssim scenarios=sim/testdata/scenarios
  bazel_build //sim:nssim || return 1
  counted "$nssim" --seeds 1..100 --jobs 2 || status=1
  counted "$nssim" --backend ots --seeds 1..100 --jobs 2 || status=1
  counted "$nssim" --tier namespace --seeds 1..200 --jobs 2 || status=1
  counted_once "$nssim" --tier mirror --seeds 1..2000 --jobs 2 || status=1
  counted_once "$nssim" --tier journal --seeds 1..500 --jobs 2 || status=1
  counted_once "$nssim" --tier pipeline --seeds 1..5000 --jobs 2 || status=1
  counted_once "$nssim" --tier bucket --seeds 1..5000 --jobs 2 || status=1
  counted_once "$nssim" --tier directory --seeds 1..10000 --jobs 2 || status=1
  counted_once "$nssim" --tier slots --seeds 1..2000 --jobs 2 || status=1
  counted "$nssim" --tier retention --seeds 1..60 --jobs 2 || status=1
  counted "$nssim" --tier operator --seeds 1..200 --jobs 2 || status=1
  counted "$nssim" check "$scenarios"/*.txt || status=1
  counted tests/browser/run_page.py "$nssim" "$scenarios"/{R03,N13}.txt || status=1
  # docs/internals/simulator/raft-tier.md states these bounds.
  counted "$nssim" exhaust --ticks 2 --commands 1 || status=1
  counted "$nssim" exhaust --ticks 2 --commands 1 --crashes 1 --instant-disks || status=1
  counted "$nssim" exhaust --masters 1 --joining 2 --ticks 2 --commands 0 || status=1
  counted "$nssim" exhaust --masters 2 --joining 1 --ticks 2 --commands 0 --lost-disks 1 --instant-disks || status=1
  counted_once "$nssim" raft --seeds 1..400000 --jobs 2 || status=1
  counted_once "$nssim" mutants --tier raft --core-checks-off --bases 1 --jobs 2 || status=1
  return "$status"
}

# Masters of the last release beside today's. Their sources are in the history of the repository.
step_upgrade() {
  local status=0 nssim=bazel-bin/sim/nssim_mixed
  if [[ $(git rev-parse --is-shallow-repository 2> /dev/null) != false ]]; then
    skip "this is no clone with the whole history"
    return 0
  fi
  bazel_build //sim:nssim_mixed || return 1
  counted "$nssim" --mixed --seeds 1..100 --jobs 2 || status=1
  counted "$nssim" check sim/testdata/scenarios/mixed/*.txt || status=1
  return "$status"
}

install_programs() {
  local programs=(server/master/namespaced server/data/storaged cli/jindo ots_mock/server/ots_mock "$@")
  bazel_build "${programs[@]}" && install -D -t "$work/bin" "${programs[@]/#/bazel-bin/}"
}

# A real NameNode as the reference of three masters, on a fixed sample: random calls, and lines of `hadoop fs`. Hadoop's jars
# are fetched if they are missing. Campaigns: tests/hadoop/README.md.
step_hadoop() {
  install_programs && tests/hadoop/setup.sh || return 1
  counted /usr/bin/pytest-3 tests/compat/test_{differential,shell,observers,kerberos,secure_web,data_faults}.py \
    tests/compat/test_{client_settings,rollback}.py \
    tests/integration/test_{loads,options,directory_mirror,change_masters,self_repair}.py --seeds=1..2 --operations=400 --seconds=120 --bin="$work/bin"
}

step_quickstart() {
  install_programs || return 1
  counted_once tools/quickstart.sh --bin "$work/bin" && counted_once tools/quickstart.sh --tablestore --bin "$work/bin"
}

# Data servers on a real MinIO. Other stores: tests/s3/stores.sh --store.
step_s3() {
  if ! command -v micromamba > /dev/null; then
    skip "MinIO is installed with micromamba, which is not on the PATH"
    return 0
  fi
  install_programs tests/s3/service_test && counted tests/s3/stores.sh --bin="$work/bin" &&
    counted /usr/bin/pytest-3 tests/integration/test_{cache,locality,one_file}.py --bin="$work/bin"
}

# Real engines in front of real clusters. Not among the default steps: they fetch much, and take long.
step_engines() { install_programs && counted /usr/bin/pytest-3 tests/engines --bin="$work/bin"; }

# Not among the default steps, because it is one more build.
step_coverage() { counted tools/coverage.py -- "${BAZEL_FLAGS[@]}"; }

# clang-format over all files, clang-tidy over all but tests.
step_lint() { tools/lint.sh; }

declare -A ABOUT=(
  [unit]="builds everything and runs all tests"
  [determinism]="builds the simulator with clang too; equal seeds must give equal events"
  [simulator]="a hundred simulated clusters of each backend, samples of the small tiers, and the kept scenarios"
  [upgrade]="a hundred simulated clusters in which the last release runs beside this version"
  [hadoop]="a real NameNode as the reference; fetches Hadoop's jars the first time"
  [quickstart]="the quickstart, with a mirror in a directory and with one in Tablestore"
  [s3]="data servers and mirrors on MinIO, with TLS, a proxy, expiring credentials, a slow line, the cache and racks; needs micromamba"
  [engines]="YARN, HBase, Flink, Spark, Hive, native clients and Hadoop's Router; runs only if it is named"
  [coverage]="the branches of core/ that a fixed sample of simulated runs takes; runs only if it is named"
  [lint]="clang-format and clang-tidy"
)
about() { for name in "$@"; do printf '  %-12s %s\n' "$name" "${ABOUT[$name]}"; done; }

usage() {
  cat <<TEXT
usage: tools/test.sh [STEP...] [-- BAZEL_FLAG...]

$(about "${STEPS[@]}" "${EXTRA_STEPS[@]}")

Installs the packages of Debian 12 that are missing, which needs root or sudo. Then runs the steps given, or all:
${STEPS[*]}. Goes on after failures. The last line is 'N passed, N failed';
the exit status is 0 only if nothing failed. BAZEL names another command than 'bazel'.
TEXT
}

choose_steps "$@"
echo "test: ${#chosen[@]} step(s). All of them take 30 to 70 minutes the first time, 7 to 16 later"
about "${chosen[@]}"
if ! tools/setup.sh --checks --shell --clients; then
  echo "0 passed, 1 failed"
  exit 1
fi
run_steps "${chosen[@]}"
