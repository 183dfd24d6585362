#!/usr/bin/env bash
# Random calls against a real NameNode and against our masters. `tests/hadoop/differential.sh --help` says how.
set -euo pipefail
# shellcheck source=tests/hadoop/environment.sh
. "$(dirname "${BASH_SOURCE[0]}")/environment.sh"

usage() {
  cat <<'TEXT'
usage: tests/hadoop/differential.sh [--data] [--seeds A..B] [--operations N] [--only NAMES | --except NAMES]
                                    [--compare-every N] [--show N] [--transcript FILE] [--bin DIR]
                                    [--reference-against-reference [--plant KIND]] [--list]
       tests/hadoop/differential.sh --paths [--bin DIR] [--reference-against-reference]
       tests/hadoop/differential.sh --kill [--seeds A..B] [--operations N] [--bin DIR]

Makes the same random calls on a NameNode 3.5.0 (the reference) and on three of our masters, as four users, through the stock
Java client. Compares the answer of each call, with the class and the message of exceptions. At intervals, it also compares
everything that clients can see of the trees. Differences on purpose are in tests/hadoop/differences.txt.

The same seed always makes the same calls. The output has a line for each seed, the first differences in full, and a table of
the calls and their results. Its last line is 'N passed, N failed', counting seeds.

  --data                 give both sides a data server, and make calls that write and read files. Also compares the contents
                         of all files. Differences on purpose are in tests/hadoop/data_differences.txt
  --paths                make every call of the protocol with every kind of path that has rules of its own, not random
                         calls. The last line counts pairs of call and path.
  --kill                 no reference and no random calls: four writers write files to our masters, while every few seconds the
                         leader or the data server is killed (SIGKILL) and started again. When a stream breaks, its writer
                         goes on where the file ends. No byte may be missing that was synced, or whose file was closed. The
                         last line counts files
  --seeds A..B           seeds to run (default: 1..20; with --kill: 1)
  --operations N         calls for each seed (default: 1000); with --kill: kills for each seed (default: 6)
  --only, --except       names of operations, with commas; --list prints all names
  --compare-every N      compare the trees after so many calls (default: 100), and after each difference
  --show N               print so many differences for each seed (default: 5)
  --transcript FILE      write all calls, with the answers of the NameNode, into this file
  --bin DIR              directory of namespaced, jindo and (for --data) storaged (default: JFS_BIN; without it, they are built)
  --reference-against-reference  use a second NameNode instead of the masters; there must be no difference
  --plant KIND           corrupt the second side: mode, time, message, result, (with --data) content, or all of them in turn.
                         Passes if every seed reports the corruption.
TEXT
}

seeds='' operations='' bin_wanted='' against_reference=false plant=none list=false paths=false kill=false pass=()
allowed=differences data_node=() data_servers=0 java_options=()
while (($# > 0)); do
  case "$1" in
    --seeds) seeds=${2:?--seeds needs A..B}; shift ;;
    --operations) operations=${2:?--operations needs a number}; shift ;;
    --only | --except | --compare-every | --show | --transcript) pass+=("$1" "${2:?$1 needs a value}"); shift ;;
    --bin) bin_wanted=${2:?--bin needs a directory}; shift ;;
    --data) allowed=data_differences data_node=(--data-node) data_servers=1 java_options=(-Djfs.data=yes) ;;
    --reference-against-reference) against_reference=true ;;
    --plant) plant=${2:?--plant needs a kind}; shift ;;
    --list) list=true ;;
    --paths) paths=true ;;
    --kill) kill=true ;;
    -h | --help) usage; exit 0 ;;
    *) usage >&2; die "unknown option '$1'" ;;
  esac
  shift
done
if $kill; then
  seeds=${seeds:-1} operations=${operations:-6}
else
  seeds=${seeds:-1..20} operations=${operations:-1000}
fi
[[ $seeds =~ ^[0-9]+(\.\.[0-9]+)?$ ]] || die "--seeds is A..B, not '$seeds'"
[[ $plant =~ ^(none|mode|time|message|result|content|all)$ ]] ||
  die "--plant is mode, time, message, result, content or all, not '$plant'"
[[ $plant != content ]] || ((data_servers > 0)) || die "--plant content wants --data"
[[ $plant == none ]] || $against_reference || die "--plant wants --reference-against-reference: what it corrupts must be equal otherwise"
! $paths || [[ $plant == none ]] || die "--paths plants nothing"

"$hadoop_tests/setup.sh"
if $list; then
  run_java "${java_options[@]}" jfs.hadoop.Differential --list
  exit 0
fi
need_work

cluster() { "$repository/tools/cluster" "$@" --dir "$work/masters" --bin "$bin"; }

# kill_servers SEED: kills and starts servers until there were enough kills.
kill_servers() {
  local i
  RANDOM=$1
  for ((i = 0; i < operations; i++)); do
    sleep $((1 + RANDOM % 4))
    if ((RANDOM % 2 == 0)); then cluster kill-leader; else cluster kill-data 1; fi
    sleep $((RANDOM % 3))
    cluster start > "$work/start.log" 2>&1 || { cat "$work/start.log" >&2; die "what was killed does not start"; }
  done
}

if $kill; then
  need_masters "$bin_wanted"
  start_masters masters --data-servers 1 dfs.replication=3
  passed=0 failed=0
  mkfifo "$work/end"
  for ((seed = ${seeds%%..*}; seed <= ${seeds##*..}; seed++)); do
    run_java -Djfs.data=yes jfs.hadoop.KilledServers jfs test "$masters" "$seed" < "$work/end" > "$work/compared" &
    pid=$!
    # The writers end when this end of the pipe is closed.
    exec {end}> "$work/end"
    kill_servers "$seed"
    exec {end}>&-
    wait "$pid" || true
    sed "s/^/seed $seed: /" "$work/compared"
    read -r good _ bad _ < <(tail -n 1 "$work/compared")
    passed=$((passed + good)) failed=$((failed + bad))
  done
  echo "$passed passed, $failed failed"
  ((failed == 0))
  exit
fi

start_reference reference "${data_node[@]}"
first=$reference_address
if $against_reference; then
  start_reference second "${data_node[@]}"
  second=(--second "$reference_address" --second-scheme hdfs --second-name second)
  second_side=(hdfs second "$reference_address")
else
  need_masters "$bin_wanted"
  start_masters masters --data-servers "$data_servers" dfs.replication=3
  second=(--second "$masters")
  second_side=(jfs test "$masters")
fi
if $paths; then
  status=0
  run_java jfs.hadoop.PathMatrix "$first" "${second_side[@]}" "$hadoop_tests/differences.txt" | tee "$work/compared" || status=$?
  if [[ $(tail -n 1 "$work/compared") == *' failed' ]]; then leave_work=false; fi
  exit "$status"
fi

# compare PLANT: one run over all seeds.
compare() {
  run_java "${java_options[@]}" jfs.hadoop.Differential --reference "$first" "${second[@]}" --seeds "$seeds" --operations "$operations" \
    --allowed "$hadoop_tests/$allowed.txt" --plant "$1" "${pass[@]}" | tee "$work/compared"
}

if [[ $plant == none ]]; then
  status=0
  compare none || status=$?
  # Everything that a difference needs to be understood has been printed; nobody wants the servers' data.
  if ((status == 1)) && [[ $(tail -n 1 "$work/compared") == *' failed' ]]; then leave_work=false; fi
  exit "$status"
fi
passed=0 failed=0
kinds=("$plant")
if [[ $plant == all ]]; then kinds=(mode time message result); fi
if [[ $plant == all ]] && ((data_servers > 0)); then kinds+=(content); fi
for kind in "${kinds[@]}"; do
  compare "$kind" > /dev/null || true
  while read -r line; do
    if [[ $line == *' 0 differences' ]]; then
      failed=$((failed + 1))
      echo "planted $kind: NOT REPORTED: $line"
    else
      passed=$((passed + 1))
      echo "planted $kind: reported: $line"
    fi
  done < <(grep -E '^seed [0-9]+: ' "$work/compared")
  grep -qE '^seed [0-9]+: ' "$work/compared" || { cat "$work/compared"; die "the run with a planted $kind did not end"; }
done
echo "$passed passed, $failed failed"
((failed == 0))
