#!/usr/bin/env bash
# Stock clients that read from followers. `tests/hadoop/observers.sh --help` says how.
set -euo pipefail
# shellcheck source=tests/hadoop/environment.sh
. "$(dirname "${BASH_SOURCE[0]}")/environment.sh"

usage() {
  cat <<'TEXT'
usage: tests/hadoop/observers.sh [--bin DIR]

Starts three masters and a data server. Hadoop's client with ObserverReadProxyProvider must read
what it has written, also while masters are killed. The metrics of the masters must show that
followers have answered it, and no other client. The last line is 'N passed, N failed'.

  --bin DIR  directory of namespaced, storaged and jindo (default: JFS_BIN; without it, they are
             built)
TEXT
}

read_bin_option "$@"

"$hadoop_tests/setup.sh"
need_work
need_masters "$bin_wanted"
start_masters masters --data-servers 1
http_ports=$(sed -n 's/^namespace\.http\.port=//p' "$work"/masters/conf/master-*.cfg |
  paste -s -d ,)
run_java -Djfs.data=yes jfs.hadoop.ObserverReads "$masters" "$http_ports" \
  "$repository/tools/cluster" "$work/masters" "$bin"
