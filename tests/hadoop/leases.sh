#!/usr/bin/env bash
# Writers that stop renewing their leases, on a NameNode and on our masters. `tests/hadoop/leases.sh --help` says how.
set -euo pipefail
# shellcheck source=tests/hadoop/environment.sh
. "$(dirname "${BASH_SOURCE[0]}")/environment.sh"

usage() {
  cat <<'TEXT'
usage: tests/hadoop/leases.sh [--bin DIR] [--soft-only] [--reference-against-reference]

Opens files on a NameNode and on three of our masters. Then their writers stop renewing the leases. Compares what other
writers get before the soft limit (60 s), after it, and after the hard limit (set to 90 s). This takes two minutes. Prints
every step. The last line is 'N passed, N failed', counting steps.

  --bin DIR              directory of namespaced and jindo (default: JFS_BIN; without it, they are built)
  --soft-only            skip the hard limit; takes one minute
  --reference-against-reference  use a second NameNode instead of the masters; there must be no difference
TEXT
}

bin_wanted='' against_reference=false hard_limit=90
while (($# > 0)); do
  case "$1" in
    --bin) bin_wanted=${2:?--bin needs a directory}; shift ;;
    --soft-only) hard_limit=0 ;;
    --reference-against-reference) against_reference=true ;;
    -h | --help) usage; exit 0 ;;
    *) usage >&2; die "unknown option '$1'" ;;
  esac
  shift
done

"$hadoop_tests/setup.sh"
need_work
settings=()
if ((hard_limit > 0)); then settings=("dfs.namenode.lease-hard-limit-sec=$hard_limit"); fi
start_reference reference "${settings[@]}"
first=$reference_address
if $against_reference; then
  start_reference second "${settings[@]}"
  second=(hdfs second "$reference_address")
else
  need_masters "$bin_wanted"
  start_masters masters dfs.replication=3 "${settings[@]}"
  second=(jfs test "$masters")
fi
status=0
run_java jfs.hadoop.LeaseScenario "$first" "${second[@]}" "$hadoop_tests/differences.txt" "$hard_limit" | tee "$work/compared" || status=$?
if [[ $(tail -n 1 "$work/compared") == *' failed' ]]; then leave_work=false; fi
exit "$status"
