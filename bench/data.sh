#!/usr/bin/env bash
# Files with contents: HDFS and NameRaft in turns. `bench/data.sh --help` says how.
set -euo pipefail
# shellcheck source=tests/hadoop/environment.sh
. "$(dirname "${BASH_SOURCE[0]}")/../tests/hadoop/environment.sh"

usage() {
  cat <<'TEXT'
usage: bench/data.sh [--rounds N] [--only TEXT] [--durable] [--bin DIR] [--old DIR]

Writes and reads files with Hadoop's own client 3.5.0. It uses a NameNode with a DataNode, and three masters with a data
server, in turns. All of them are on this machine, and store on the same disk. Prints a line for each load: MiB or files a second
on both sides, the ratio, and the CPU seconds of the servers.

  --rounds N   how often each load runs on each side (default: 3). The median counts
  --only TEXT  run only the loads whose line begins with TEXT, for example 'write, 1 file'
  --durable    HDFS, too, has a file on the disk when its writer closes it (dfs.datanode.synconclose)
  --bin DIR    directory of the programs (default: JFS_BIN; without it, they are built)
  --old DIR    also measure the programs of an earlier build, and add its rate and the ratio to it
TEXT
}

rounds=3 only='' bin_wanted='' old='' hdfs_settings=()
while (($# > 0)); do
  case "$1" in
    --rounds) rounds=${2:?--rounds needs a number}; shift ;;
    --only) only=${2:?--only needs a text}; shift ;;
    --durable) hdfs_settings=(dfs.datanode.synconclose=true) ;;
    --bin) bin_wanted=${2:?--bin needs a directory}; shift ;;
    --old) old=${2:?--old needs a directory}; shift ;;
    -h | --help) usage; exit 0 ;;
    *) usage >&2; die "unknown option '$1'" ;;
  esac
  shift
done

"$hadoop_tests/setup.sh"
need_work
start_reference reference --data-node "${hdfs_settings[@]}"
sides=(hdfs)
declare -A masters_of
for side in ${old:+old} new; do
  if [[ $side == old ]]; then need_masters "$old"; else need_masters "$bin_wanted"; fi
  start_masters "$side"
  sides+=("$side") masters_of[$side]=$masters
done

# The CPU seconds that the servers of a side have used so far.
used() {
  local pids file
  if [[ $1 == hdfs ]]; then
    pids=$(cat "$work/reference/pid")
  else
    pids=$(for file in "$work/$1"/run/*.pid; do cut -d ' ' -f 1 "$file"; done)
  fi
  for pid in $pids; do cat "/proc/$pid/stat"; done | sed 's/.*) //' | awk -v ticks="$(getconf CLK_TCK)" '{ sum += $12 + $13 } END { print sum / ticks }'
}
# Both sides begin with an idle disk, and with memory that was used just now. In a virtual machine, the first use of a page can
# take longer than everything else: the host has to find memory for it.
settle() {
  sync
  python3 -c 'b"x" * (2 << 30)'
}
# load SIDE write|read DIRECTORY FILES BYTES THREADS: prints the seconds, and the CPU seconds of the servers.
load() {
  local side=$1 before took where=("hdfs" "one" "$reference_address")
  shift
  if [[ $side != hdfs ]]; then where=("jfs" "test" "${masters_of[$side]}"); fi
  settle
  before=$(used "$side")
  took=$(run_java -Djfs.data=yes jfs.hadoop.FileLoad "${where[@]}" "$@" 2> "$work/load.err") || { cat "$work/load.err" >&2; die "the load failed"; }
  echo "$took $(used "$side")" | awk -v before="$before" '{ print $1, $2 - before }'
}
median() { sort -g | awk '{ all[NR] = $0 } END { print all[int((NR + 1) / 2)] }'; }

printf '%-34s %12s %12s %7s %12s %12s%s\n' '' 'HDFS' 'NameRaft' 'ratio' 'CPU s HDFS' 'CPU s ours' "${old:+     old build   ratio}"
# compare NAME UNIT AMOUNT write|read DIRECTORY FILES BYTES THREADS
compare() {
  local name=$1 unit=$2 amount=$3 side round
  if [[ $name != "$only"* ]]; then return; fi
  shift 3
  for ((round = 0; round < rounds; round++)); do
    # The order rotates, because a load pays for the disk and memory that the one before it has used.
    for side in "${sides[@]}"; do load "$side" "$@" >> "$work/$side-$1-$2.times"; done
    sides=("${sides[@]:1}" "${sides[0]}")
  done
  local hdfs ours before=''
  hdfs=$(median < "$work/hdfs-$1-$2.times")
  ours=$(median < "$work/new-$1-$2.times")
  if [[ -n $old ]]; then before=$(median < "$work/old-$1-$2.times"); fi
  awk -v name="$name" -v unit="$unit" -v amount="$amount" -v hdfs="$hdfs" -v ours="$ours" -v before="$before" 'BEGIN {
    split(hdfs, h, " "); split(ours, o, " ")
    printf "%-34s %7.0f %s %7.0f %s %7.2f %12.1f %12.1f", name, amount / h[1], unit, amount / o[1], unit, h[1] / o[1], h[2], o[2]
    if (split(before, b, " ")) printf " %7.0f %s %7.2f", amount / b[1], unit, b[1] / o[1]
    print "" }'
}
for way in write read; do
  compare "$way, 1 file of 1 GiB" MiB/s 1024 $way large 1 $((1 << 30)) 1
  compare "$way, 16 files of 64 MiB, 4 threads" MiB/s 1024 $way medium 16 $((64 << 20)) 4
  compare "$way, 10000 files of 100 KB, 16 threads" 'files/s' 10000 $way small 10000 100000 16
done
