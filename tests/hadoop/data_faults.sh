#!/usr/bin/env bash
# File contents under faults, on real processes. `tests/hadoop/data_faults.sh --help` says how.
set -euo pipefail
# shellcheck source=tests/hadoop/environment.sh
. "$(dirname "${BASH_SOURCE[0]}")/environment.sh"

usage() {
  cat <<'TEXT'
usage: tests/hadoop/data_faults.sh [--bin DIR] [--seconds N] [--seed S]

Starts three masters and four data servers. Stock Java clients write, flush, sync, append, truncate, die and read, while
servers are killed and paused, lose power, and get corrupt or empty disks. No reader may get a wrong byte or an early end,
and no promised byte may be lost. Prints every fault. The last line is 'N passed, N failed', counting kinds of checks.

  --bin DIR    directory of namespaced, storaged and jindo (default: JFS_BIN; without it, they are built)
  --seconds N  how long faults go on (default: 120). On a slow machine they go on until enough work is done
  --seed S     chooses the faults and the work, but not their timing (default: 1)
TEXT
}

bin_wanted='' seconds=120 seed=1
while (($# > 0)); do
  case "$1" in
    --bin) bin_wanted=${2:?--bin needs a directory}; shift ;;
    --seconds) seconds=${2:?--seconds needs a number}; shift ;;
    --seed) seed=${2:?--seed needs a number}; shift ;;
    -h | --help) usage; exit 0 ;;
    *) usage >&2; die "unknown option '$1'" ;;
  esac
  shift
done
[[ $seconds =~ ^[1-9][0-9]*$ && $seed =~ ^[0-9]+$ ]] || die "--seconds and --seed need numbers"

"$hadoop_tests/setup.sh"
need_work
need_masters "$bin_wanted"
# Garbage and old replicas go within the test. namespace.data-server.gone-seconds keeps its ten minutes: a recovery that
# waits for a dead server must not get away with it.
data_settings=(storage.gc.interval-seconds=1 storage.replica-cleanup.seconds=5 storage.pipeline.timeout-seconds=10)
start_masters cluster --data-servers 4 dfs.namenode.fs-limits.min-block-size=65536 namespace.log.segment-bytes=4194304 \
  namespace.gc.delay-seconds=4

status=0
run_java jfs.hadoop.DataFaults "$repository/tools/cluster" "$bin" "$work/cluster" "$masters" "$seconds" "$seed" |
  tee "$work/checks" || status=$?
if ((status != 0)) && ! grep -q '^FAILED ' "$work/checks"; then
  echo "FAILED  the clients have ended with status $status" | tee -a "$work/checks"
fi
if timeout 300 "$bin/jindo" fs --masters "$masters" -fsck / > "$work/fsck" 2>&1; then
  echo "ok      fsck"
else
  head -n 10 "$work/fsck"
  echo "FAILED  fsck"
fi | tee -a "$work/checks"

passed=$(grep -c '^ok ' "$work/checks" || true)
failed=$(grep -c '^FAILED ' "$work/checks" || true)
echo "$passed passed, $failed failed"
((failed == 0))
