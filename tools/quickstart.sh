#!/usr/bin/env bash
# From a bare Debian 12 to three masters that lose nothing, and then to losing everything and coming back.
# `tools/quickstart.sh --help` says what happens.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# Every wait below is for a condition, and ends as soon as it holds. Only what takes longer than this has failed: a busy
# machine may be ten times slower than an idle one.
patience=900
# shellcheck source=tools/import_load.sh
. tools/import_load.sh
# shellcheck source=tools/lost_cluster.sh
. tools/lost_cluster.sh
# shellcheck source=tools/hadoop_client.sh
. tools/hadoop_client.sh

usage() {
  cat <<'TEXT'
usage: tools/quickstart.sh [DIR] [--backend ots] [--keep] [--quick] [--no-hadoop] [--bin DIR]

Shows on this machine what the masters survive:
  1. installs what is missing, and builds
  2. starts a Tablestore (ots_mock) and three masters that keep a mirror in it
  3. imports the names of a tree, and counts them with `jindo`, `hadoop fs` and Debian's `hdfs`
  4. kills the leader with SIGKILL during a second import, and checks every operation that was acknowledged
  5. kills all masters and data servers, deletes their disks, and recovers everything: names from the mirror,
     contents from the block store
  6. does the same in the middle of an import, and checks what was acknowledged up to the recovered position

The first step that does not hold ends it with exit status 1. The first run takes 15 to 40 minutes, most of them for
the build; later runs take about 5.

  DIR          the tree to import (default: /usr). Its names, sizes, owners and times are copied first, without
               contents, because a tree in use may change meanwhile
  --backend ots  the log of the masters is in Tablestore (namespace.backend.type=ots), so steps 5 and 6 need no recovery,
               and nothing at all is lost
  --keep       leave the cluster running, and say how to use it
  --quick      take the packages and the last build as they are; the tree is /usr/share unless DIR is given
  --no-hadoop  without Hadoop's own command line, for which Java and the jars of Hadoop 3.5.0 are fetched
  --bin DIR    take namespaced, storaged, jindo and ots_mock from DIR instead of building
TEXT
}

tree='' keep=false quick=false hadoop=true bin='' backend=raft
while (($# > 0)); do
  case "$1" in
    --keep) keep=true ;;
    --quick) quick=true ;;
    --no-hadoop) hadoop=false ;;
    --bin) bin=${2:?--bin needs a directory}; shift ;;
    --backend)
      [[ ${2:-} == ots ]] || { echo "quickstart: --backend takes 'ots'" >&2; exit 1; }
      backend=ots
      shift
      ;;
    -h | --help) usage; exit 0 ;;
    -*) usage >&2; echo "quickstart: unknown option '$1'" >&2; exit 1 ;;
    *) tree=$1 ;;
  esac
  shift
done
if [[ -z $tree ]]; then
  tree=/usr
  if $quick; then tree=/usr/share; fi
fi
tree=$(realpath "$tree")

number=0
begin() {
  number=$((number + 1))
  printf '\n== %d. %s\n' "$number" "$*"
}
holds() { echo "   ok: $*"; }
fail() {
  echo "   DOES NOT HOLD: $*" >&2
  exit 1
}

work=$(mktemp -d "${TMPDIR:-/tmp}/jfs-quickstart-XXXXXX")
import_pid=
at_end() {
  local status=$?
  trap - EXIT
  if [[ -n $import_pid ]]; then kill "$import_pid" 2> /dev/null || true; fi
  if ((status == 0)) && $keep; then return; fi
  if [[ -d $work/conf ]]; then cluster stop || true; fi
  if ((status == 0)); then
    rm -rf "$work"
  else
    echo "quickstart: step $number failed; logs, configuration and data are left in $work" >&2
  fi
  exit "$status"
}
trap at_end EXIT
cluster() { tools/cluster "$@" --dir "$work"; }
jindo() { "$work/bin/jindo" "$@"; }

# Waits until all masters take part, and shows them. An election may be under way when a step begins.
all_take_part() {
  local deadline=$((SECONDS + patience))
  until jindo jfs -metaStatus > /dev/null 2>&1; do
    if ((SECONDS >= deadline)); then
      jindo jfs -metaStatus -detail -explain || true
      fail "not all masters take part after $patience s"
    fi
    sleep 0.2
  done
  jindo jfs -metaStatus -detail "$@" || true
}
all_are_equal() {
  # Masters that follow a journal do not count its entries.
  if [[ $backend == ots ]]; then return; fi
  jindo jfs -stateHash --wait "$patience" || fail "the masters are not equal"
}

# Reads the files with contents through the stock client.
contents_are_right() {
  local name
  for name in program text; do
    hadoop fs -cat "/contents/$name" | cmp - "$work/$name" || fail "/contents/$name is not what was written"
  done
  holds "hadoop fs -cat gives back every byte of $(stat -c %s "$work/program") and $(stat -c %s "$work/text")"
}

[[ -d $tree ]] || fail "$tree is not a directory"

begin "Set-up: packages of Debian 12"
if $quick || [[ -n $bin ]]; then
  echo "   left out"
else
  if $hadoop; then tools/setup.sh --clients --shell; else tools/setup.sh --clients; fi
fi

begin "Build"
mkdir -p "$work/bin"
if [[ -n $bin ]]; then
  install "$bin/namespaced" "$bin/storaged" "$bin/jindo" "$bin/ots_mock" "$work/bin/"
elif $quick; then
  install bazel-bin/server/master/namespaced bazel-bin/server/data/storaged bazel-bin/cli/jindo \
    bazel-bin/ots_mock/server/ots_mock "$work/bin/"
else
  build_programs "$work/bin"
fi
holds "namespaced, storaged, jindo and ots_mock are in $work/bin"

if [[ $backend == ots ]]; then
  begin "Tablestore (ots_mock), three masters with their log in it, and a data server, in $work"
  cluster start --masters 3 --backend ots --set dfs.webhdfs.enabled=true
else
  begin "Tablestore (ots_mock), three masters with a mirror in it, and a data server, in $work"
  cluster start --masters 3 --mirror --set dfs.webhdfs.enabled=true
fi
JINDO_MASTERS=$(cluster masters)
export JINDO_MASTERS
all_take_part

if $hadoop; then
  begin "The stock Hadoop client"
  hadoop_client "$work/hadoop" "$JINDO_MASTERS" || fail "Hadoop's jars are not to be had; --no-hadoop does without"
  hadoop fs -ls jfs://test/ || fail "hadoop fs does not find jfs://test/"
  holds "hadoop fs works on jfs://test/"

  begin "Files with contents"
  # An executable of some megabytes, and a text that grows.
  cp "$work/bin/jindo" "$work/program"
  echo "the first line" > "$work/text"
  hadoop fs -mkdir /contents || fail "-mkdir does not work"
  hadoop fs -put "$work/program" "$work/text" /contents || fail "-put does not work"
  echo "another line" | tee -a "$work/text" | hadoop fs -appendToFile - /contents/text || fail "-appendToFile does not work"
  contents_are_right
fi

# The line of hadoop fs -count, as users know it; jindo prints the same.
count_line() {
  local by_jindo by_hadoop
  by_jindo=$(jindo fs -count "$1")
  if $hadoop; then
    by_hadoop=$(hadoop fs -count "$1")
    [[ $by_hadoop == "$by_jindo" ]] || fail "hadoop fs -count says '$by_hadoop', jindo fs -count '$by_jindo'"
  fi
  echo "$by_jindo"
}

begin "Copy of the names in $tree, which may change while it is imported"
original=$tree
tree=$work/tree
tools/still_tree.py "$original" "$tree" || fail "it cannot be copied"

begin "Import of $original"
jindo fs -import --names-only "$tree" jfs://test/first --log "$work/first.ack" --skipped "$work/first.skipped" ||
  fail "the import did not go through"

begin "Count, compared with find"
counted=$(count_line jfs://test/first)
echo "$counted"
read -r directories files bytes _ <<< "$counted"
if grep -qE '^(name that is not UTF-8|directory too deep)' "$work/first.skipped"; then
  echo "   left out: find cannot tell which of these names HDFS cannot hold"
else
  read -r found_directories found_files found_bytes < <(
    find "$tree" -name '*:*' -prune -o -type d -printf 'd\n' -o -type f -printf 'f %s\n' |
      awk '$1 == "d" { d++ } $1 == "f" { f++; b += $2 } END { printf "%.0f %.0f %.0f\n", d, f, b }'
  )
  [[ "$directories $files $bytes" == "$found_directories $found_files $found_bytes" ]] ||
    fail "find counts $found_directories directories, $found_files files, $found_bytes bytes"
  holds "find counts the same"
fi

begin "Debian's own HDFS client lists the tree"
leader_port() {
  local address
  address=$(jindo jfs -metaStatus | sed -n 's/^LEADER \([^ ]*\).*/\1/p' | head -n 1) || true
  if [[ $backend == ots ]]; then
    echo "${address##*:}"
    return
  fi
  grep -lx "namespace.backend.raft.hostname=$address" "$work"/conf/master-*.cfg | head -n 1 |
    xargs sed -n 's/^namespace.rpc.port=//p'
}
if command -v hdfs > /dev/null; then
  HADOOP_NAMENODE=127.0.0.1:$(leader_port)
  export HADOOP_NAMENODE
  hdfs ls -l /first > "$work/hdfs.ls"
  head -n 10 "$work/hdfs.ls"
  echo "   … $(wc -l < "$work/hdfs.ls") lines"
  listed=$(hdfs ls -a /first | grep -vcx '\.\.\?')
  ours=$(jindo fs -ls -C jfs://test/first | wc -l)
  [[ $listed == "$ours" ]] || fail "hdfs ls prints $listed entries, jindo fs -ls $ours"
  hdfs du -s /first
  du_bytes=$(hdfs du -s /first | awk '{ print $1 }')
  [[ $du_bytes == "$bytes" ]] || fail "hdfs du -s says $du_bytes bytes, jindo fs -count $bytes"
  holds "$listed entries in both listings, $bytes bytes in both"
else
  echo "   left out: hdfs is not installed (tools/setup.sh --clients does that)"
fi

begin "An import by a stranger is refused as a whole"
mkdir -p "$work/strange/inside"
echo something > "$work/strange/inside/file"
if jindo fs -import --names-only "$work/strange" jfs://test/refused --user stranger --quiet --log "$work/refused.ack"; then
  fail "it went through"
fi
refused=$(grep -c '^R ' "$work/refused.ack" || true)
((refused > 0)) || fail "nothing in it was refused"
holds "$refused operations refused"

begin "SIGKILL to the leader during a second import"
expected=$(acknowledged "$work/first.ack")
"$work/bin/jindo" fs -import --names-only "$tree" jfs://test/second --log "$work/second.ack" > "$work/second.out" 2>&1 &
import_pid=$!
wait_for_acknowledged "$work/second.ack" $((expected / 4)) "$import_pid" ||
  fail "the import ended before a quarter was acknowledged: $(cat "$work/second.out")"
killed=$(cluster kill-leader)
echo "   $killed, after $(acknowledged "$work/second.ack") acknowledged operations"
status=0
wait "$import_pid" || status=$?
import_pid=
cat "$work/second.out"
((status == 0)) || fail "the import did not go through"
next=$(next_acknowledgement "$work/second.ack" "${killed##* }")
[[ -n $next ]] || fail "nothing was acknowledged after the kill: the import was over; take a larger tree"
holds "time from the kill to the next acknowledged write: $next ms"

begin "The checker: all that was acknowledged is there, and nothing that was refused"
jindo fs -verify "$work/first.ack" "$work/second.ack" "$work/refused.ack" || fail "see above"
second=$(jindo fs -count jfs://test/second)
read -r d f b _ <<< "$second"
[[ "$d $f $b" == "$directories $files $bytes" ]] || fail "the second import counts $d directories, $f files, $b bytes"
holds "both imports count the same"

begin "The killed master comes back"
cluster start
all_are_equal

begin "Restart of all masters"
cluster restart
all_take_part
all_are_equal
[[ $(jindo fs -count jfs://test/first) == "$counted" && $(jindo fs -count jfs://test/second) == "$second" ]] ||
  fail "the counts are not what they were"
jindo fs -verify "$work/first.ack" "$work/second.ack" "$work/refused.ack" || fail "see above"
holds "the masters have what they had"

begin "The mirror has everything"
wait_for_synced "$patience" || fail "it does not catch up"
jindo jfs -metaStatus -detail -explain
whole=$(count_line jfs://test/)
echo "$whole"
jindo fs -ls jfs://test/ | tee "$work/root.ls"
# Names, kinds, owners, sizes and times of everything.
jindo fs -ls -R jfs://test/first > "$work/first.ls"
jindo jfs -metaVerify --conf "$work/conf/master-1.cfg" || fail "mirror and state differ"
holds "_synced=1, and mirror and state have the same rows"

begin "SIGKILL to all masters and the data server at once, and their disks deleted"
lose_everything
if jindo fs --timeout 2 -ls jfs://test/ > /dev/null 2>&1; then fail "somebody still answers"; fi
holds "nothing is left but Tablestore and the block store"

if [[ $backend == ots ]]; then
  begin "New masters on empty disks"
  cluster start
  all_take_part
else
  begin "A new cluster in recovery mode"
  begin_recovery
  wait_for_recovered "$patience" || fail "the recovery does not finish"
  all_take_part -explain
  refused_for_recovery "$work/refused.out" jindo fs -mkdir jfs://test/new || fail "a change was not refused with error 25021"
  if $hadoop; then
    refused_for_recovery "$work/refused.out" hadoop fs -mkdir jfs://test/new || fail "hadoop fs was not refused with error 25021"
  fi
  holds "state=FINISH at position $(recovered_position), read-only"
fi

begin "What came back is what was there"
recovered=$(count_line jfs://test/)
echo "$recovered"
[[ $recovered == "$whole" ]] || fail "before it was '$whole'"
jindo fs -ls jfs://test/ | diff "$work/root.ls" - || fail "the listing of jfs://test/ is not what it was"
jindo fs -ls -R jfs://test/first | cmp "$work/first.ls" - || fail "the listing of jfs://test/first is not what it was"
if $hadoop; then
  hadoop fs -ls jfs://test/ | diff "$work/root.ls" - || fail "hadoop fs -ls does not list what was there"
fi
jindo fs -verify "$work/first.ack" "$work/second.ack" "$work/refused.ack" || fail "see above"
holds "the same count and the same listings as before"

if [[ $backend == ots ]]; then
  begin "Changes"
else
  begin "Out of recovery mode, the mirror on again"
  end_recovery
fi
wait_for_synced "$patience" || fail "the mirror is not kept"
jindo fs -mkdir jfs://test/after || fail "a change is not taken"
if $hadoop; then
  contents_are_right
  hadoop fs -mkdir jfs://test/after/hadoop || fail "hadoop fs cannot make a directory"
fi
wait_for_synced "$patience" || fail "the change is not mirrored"
position=$(field_of "$(leader_line)" position)
jindo jfs -metaVerify --conf "$work/conf/master-1.cfg" || fail "mirror and state differ"
if [[ $backend != ots ]]; then
  [[ $position == 2:* ]] || fail "the lineage is not 2: position $position"
fi
holds "changes are taken and mirrored, at position $position"

begin "All again in the middle of an import: SIGKILL to all masters"
# With the log in Tablestore, each answer waits for it.
delay=$([[ $backend == ots ]] && echo 10 || echo 300)
curl -fsS "$(cluster control)/faults" --data "delay:ms=$delay" > /dev/null || fail "ots_mock does not take a delay"
before=$(count_line jfs://test/first)
"$work/bin/jindo" fs -import --names-only "$tree" jfs://test/third --log "$work/third.ack" --timeout 4 > "$work/third.out" 2>&1 &
import_pid=$!
wait_for_acknowledged "$work/third.ack" $((expected / 2)) "$import_pid" ||
  fail "the import ended before a half was acknowledged: $(cat "$work/third.out")"
lose_everything
status=0
wait "$import_pid" || status=$?
import_pid=
((status != 0)) || fail "the import went through without masters"
if [[ $backend == ots ]]; then
  cluster start
  jindo fs -verify "$work/third.ack" || fail "see above"
  found="everything acknowledged is there"
else
  begin_recovery
  wait_for_recovered "$patience" || fail "the recovery does not finish"
  position=$(recovered_position)
  jindo fs -verify "$work/third.ack" --recovered "$position" || fail "see above"
  found="everything acknowledged up to $position is there, and nothing behind it"
fi
jindo fs -verify "$work/first.ack" "$work/second.ack" "$work/refused.ack" || fail "see above"
[[ $(count_line jfs://test/first) == "$before" ]] || fail "jfs://test/first counted '$before'"
holds "$found"

if [[ $backend == ots ]]; then
  begin "And changes again"
else
  begin "And out of recovery mode"
  end_recovery
fi
wait_for_synced "$patience" || fail "the mirror is not kept"
if $hadoop; then contents_are_right; fi
jindo fs -mkdir jfs://test/again || fail "a change is not taken"
wait_for_synced "$patience" || fail "the change is not mirrored"
all_take_part
all_are_equal
holds "all masters take part"

echo
if $keep; then
  cat <<TEXT
quickstart: all steps held. The cluster is left running in $work:
  export JINDO_MASTERS=$JINDO_MASTERS
  $work/bin/jindo fs -ls jfs://test/
  $work/bin/jindo jfs -metaStatus -detail
  $work/bin/jindo jfs -metaVerify --conf $work/conf/master-1.cfg
  HADOOP_NAMENODE=127.0.0.1:$(leader_port) hdfs ls /first
  tools/cluster status --dir $work
  tools/cluster kill-leader --dir $work     # and then: start
  tools/cluster stop --dir $work
TEXT
else
  echo "quickstart: all steps held"
fi
