#!/usr/bin/env bash
# From a bare Linux to three masters that lose nothing, and then to losing everything and coming back.
# `tools/quickstart.sh --help` says what happens.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=tools/toolchain.sh
. tools/toolchain.sh
if [[ " $* " != *" --bin "* ]]; then choose_toolchain tools/quickstart.sh "$@"; fi
# Every wait below is for a condition, and ends as soon as it holds. Only what takes longer than this has failed: a busy
# machine may be ten times slower than an idle one.
timeout=900
# shellcheck source=tools/import_load.sh
. tools/import_load.sh
# shellcheck source=tools/lost_cluster.sh
. tools/lost_cluster.sh
# shellcheck source=tools/hadoop_client.sh
. tools/hadoop_client.sh

usage() {
  cat <<'TEXT'
usage: tools/quickstart.sh [--full] [DIR] [--tablestore] [--backend ots] [--keep] [--quick] [--no-hadoop] [--bin DIR] [--conda]

Installs what is missing, builds, and demonstrates failover and disaster recovery on this machine:
  1. starts three masters and a data server, with the mirror and the blocks in directories
  2. writes and reads files with the stock Hadoop client
  3. kills the leader under load, prints the failover time, and verifies every acknowledged operation
  4. kills all servers and deletes their disks
  5. recovers the metadata from the mirror
  6. compares metadata and data with what was there, and accepts writes again

The first build takes 5 to 15 minutes, and the demonstration less than two. The first failed check ends it with exit
status 1.

  --full       also import a real tree and compare its counts with `find` and Debian's `hdfs`, restart all masters, and
               lose them a second time in the middle of an import. Takes about 5 minutes
  DIR          the tree to import (default: /usr); implies --full. Only its metadata is used
  --tablestore  keep the mirror in a Tablestore mock (ots_mock), as in the procedure of JindoFS
  --backend ots  keep the log of the masters in Tablestore (namespace.backend.type=ots), so that step 5 needs no
               recovery mode
  --keep       leave the cluster running, and say how to use it
  --quick      install no packages, and use the last build; the default of DIR becomes /usr/share
  --no-hadoop  use `jindo fs` instead of `hadoop fs`, which needs Java and the jars of Hadoop 3.5.0
  --bin DIR    take namespaced, storaged, jindo and ots_mock from DIR instead of building
  --conda      build with tools/conda.sh, which is the default except on Debian 12 with root or sudo
TEXT
}

tree='' full=false keep=false quick=false hadoop=true bin='' backend=raft tablestore=false
while (($# > 0)); do
  case "$1" in
    --full) full=true ;;
    --tablestore) tablestore=true ;;
    --conda) ;;
    --keep) keep=true ;;
    --quick) quick=true ;;
    --no-hadoop) hadoop=false ;;
    --bin) bin=${2:?--bin needs a directory}; shift ;;
    --backend)
      [[ ${2:-} == ots ]] || { echo "quickstart: --backend takes 'ots'" >&2; exit 1; }
      backend=ots tablestore=true
      shift
      ;;
    -h | --help) usage; exit 0 ;;
    -*) usage >&2; echo "quickstart: unknown option '$1'" >&2; exit 1 ;;
    *) tree=$1 full=true ;;
  esac
  shift
done
if [[ -z $tree ]]; then
  tree=/usr
  if $quick; then tree=/usr/share; fi
fi
tree=$(realpath "$tree")

# The screen gets the steps and their results, and the log everything.
log=$(mktemp "${TMPDIR:-/tmp}/jfs-quickstart-XXXXXX.log")
exec 3>&1 4>&2 >> "$log" 2>&1
show() { tee -a "$log" >&3; }
step=Options
begin() {
  step=$*
  echo "== $step" | show
}
holds() { echo "   ok: $*" | show; }
fail() {
  echo "   FAILED: $*" >&2
  exit 1
}
echo "quickstart: the details go to $log" | show

work=$(mktemp -d "${TMPDIR:-/tmp}/jfs-quickstart-XXXXXX")
import_pid=
at_end() {
  local status=$?
  trap - EXIT
  if [[ -n $import_pid ]]; then kill "$import_pid" 2> /dev/null || true; fi
  if ((status == 0)) && $keep; then return; fi
  if ((status != 0)); then tail -n 30 "$log" >&4; fi
  if [[ -d $work/conf ]]; then cluster stop || true; fi
  if ((status == 0)); then
    rm -rf "$work"
  else
    echo "quickstart: '$step' failed; logs, configuration and data are left in $work" >&4
  fi
  exit "$status"
}
trap at_end EXIT
cluster() { tools/cluster "$@" --dir "$work" 3>&- 4>&-; }
jindo() { "$work/bin/jindo" "$@"; }

# Waits until all masters take part, and shows them. An election may be under way when a step begins.
all_take_part() {
  local deadline=$((SECONDS + timeout))
  until jindo jfs -metaStatus > /dev/null 2>&1; do
    if ((SECONDS >= deadline)); then
      jindo jfs -metaStatus -detail -explain || true
      fail "not all masters take part after $timeout s"
    fi
    sleep 0.2
  done
  jindo jfs -metaStatus || true
}
all_are_equal() {
  # Masters that follow a journal do not count its entries.
  if [[ $backend == ots ]]; then return; fi
  jindo jfs -stateHash --wait "$timeout" || fail "the masters are not equal"
}

client() { if $hadoop; then hadoop fs "$@"; else jindo fs "$@"; fi; }
contents_are_right() {
  client -cat /contents/program /contents/text | cmp - <(cat "$work/program" "$work/text") ||
    fail "the files in /contents are not what was written"
  holds "-cat returns all $(cat "$work/program" "$work/text" | wc -c) bytes that were written"
}

# The line of hadoop fs -count, as users know it; jindo prints the same.
count_line() {
  local by_jindo by_hadoop
  by_jindo=$(jindo fs -count "$1") || fail "jindo fs -count does not work"
  if $hadoop; then
    by_hadoop=$(hadoop fs -count "$1")
    [[ $by_hadoop == "$by_jindo" ]] || fail "hadoop fs -count says '$by_hadoop', jindo fs -count '$by_jindo'"
  fi
  echo "$by_jindo"
}

# Prints the directories, files and bytes of the local tree, without the names that HDFS cannot hold.
count_with_find() {
  find "$tree" -name '*:*' -prune -o -type d -printf 'd\n' -o -type f -printf 'f %s\n' |
    awk '$1 == "d" { d++ } $1 == "f" { f++; b += $2 } END { printf "%.0f %.0f %.0f\n", d, f, b }'
}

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

# start_import NAME OPTION...: imports the tree to /NAME in the background.
start_import() {
  "$work/bin/jindo" fs -import --names-only "$tree" "jfs://test/$1" --log "$work/$1.ack" "${@:2}" > "$work/$1.out" 2>&1 &
  import_pid=$!
}
finish_import() {
  local pid=$import_pid
  import_pid=
  wait "$pid"
}
# The acknowledgement logs of the imports that must have survived.
logs=()
nothing_is_lost() { jindo fs -verify "${logs[@]}" || fail "see above"; }

[[ -d $tree ]] || fail "$tree is not a directory"

begin "Set-up: packages and Hadoop's client, for a few minutes the first time"
if $quick || [[ -n $bin ]]; then
  echo "   no packages are installed with --quick or --bin"
else
  if $full; then tools/setup.sh --clients; else tools/setup.sh; fi
fi
if $hadoop; then tests/hadoop/setup.sh || fail "cannot get Java and Hadoop's jars; --no-hadoop does without"; fi

begin "Build"
mkdir -p "$work/bin"
if [[ -n $bin ]]; then
  install "$bin/namespaced" "$bin/storaged" "$bin/jindo" "$bin/ots_mock" "$work/bin/"
elif $quick; then
  install bazel-bin/server/master/namespaced bazel-bin/server/data/storaged bazel-bin/cli/jindo \
    bazel-bin/ots_mock/server/ots_mock "$work/bin/"
else
  build_programs "$work/bin" 2>&1 3>&- 4>&- | tee -a "$log" | sed -un '/^   build: /p' >&3
fi
ln -s jindo "$work/bin/nameraft"
echo "   namespaced, storaged, jindo and ots_mock are in $work/bin"
built=$SECONDS

if [[ $backend == ots ]]; then
  begin "1. Tablestore (ots_mock), three masters with their log in it, and a data server, in $work"
  cluster start --masters 3 --backend ots --set dfs.webhdfs.enabled=true
elif $tablestore; then
  begin "1. Tablestore (ots_mock), three masters with a mirror in it, and a data server, in $work"
  cluster start --masters 3 --mirror --set dfs.webhdfs.enabled=true
else
  begin "1. Three masters with a mirror in a directory, and a data server, in $work"
  cluster start --masters 3 --mirror-dir --set dfs.webhdfs.enabled=true
fi
JINDO_MASTERS=$(cluster masters)
export JINDO_MASTERS
all_take_part

begin "2. Write and read with $($hadoop && echo 'the stock Hadoop client' || echo 'jindo fs')"
if $hadoop; then hadoop_client "$work/hadoop" "$JINDO_MASTERS"; fi
# An executable of some megabytes, and a text that grows.
cp "$work/bin/jindo" "$work/program"
echo "the first line" > "$work/text"
client -mkdir /contents || fail "-mkdir does not work"
client -put "$work/program" "$work/text" /contents || fail "-put does not work"
echo "another line" | tee -a "$work/text" | client -appendToFile - /contents/text || fail "-appendToFile does not work"
contents_are_right

if $full; then
  begin "Copy of the names in $tree, which may change while it is imported"
  original=$tree
  tree=$work/tree
  tools/still_tree.py "$original" "$tree" || fail "it cannot be copied"

  begin "Import of $original"
  jindo fs -import --names-only "$tree" jfs://test/first --log "$work/first.ack" --skipped "$work/first.skipped" ||
    fail "the import failed"

  begin "Count, compared with find"
  counted=$(count_line jfs://test/first)
  echo "$counted"
  read -r directories files bytes _ <<< "$counted"
  if grep -qE '^(name that is not UTF-8|directory too deep)' "$work/first.skipped"; then
    echo "   skipped: find cannot tell which of these names HDFS cannot hold"
  else
    found=$(count_with_find)
    [[ "$directories $files $bytes" == "$found" ]] || fail "find counts these directories, files and bytes: $found"
    holds "find counts the same"
  fi

  begin "Debian's own HDFS client lists the tree"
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
    echo "   skipped: hdfs is not installed (tools/setup.sh --clients does that)"
  fi

  begin "An import by an unprivileged user is refused as a whole"
  mkdir -p "$work/guest/inside"
  echo something > "$work/guest/inside/file"
  if jindo fs -import --names-only "$work/guest" jfs://test/refused --user guest --quiet --log "$work/refused.ack"; then
    fail "it succeeded"
  fi
  refused=$(grep -c '^R ' "$work/refused.ack" || true)
  ((refused > 0)) || fail "nothing in it was refused"
  holds "$refused operations refused"
  logs=("$work/first.ack" "$work/refused.ack")
  pace=()
else
  tree=$work/tree
  mkdir -p "$tree"/directory-{1..10}
  printf '%s\0' "$tree"/directory-{1..10}/file-{1..1000} | xargs -0 touch
  read -r directories files bytes < <(count_with_find)
  # In batches, so small an import would be over before the kill.
  pace=(--batch 1 --in-flight 1)
fi

begin "3. SIGKILL to the leader during an import of $files files"
start_import second "${pace[@]}"
wait_for_acknowledged "$work/second.ack" $(((directories + files) / 10)) "$import_pid" ||
  fail "the import ended before a tenth was acknowledged: $(cat "$work/second.out")"
killed=$(cluster kill-leader)
echo "   ${killed% at *}, after $(acknowledged "$work/second.ack") acknowledged operations"
finish_import || fail "the import failed: $(cat "$work/second.out")"
cat "$work/second.out"
next=$(next_acknowledgement "$work/second.ack" "${killed##* }")
[[ -n $next ]] || fail "nothing was acknowledged after the kill: the import was over; take a larger tree"
holds "failover: $next ms from the kill to the next acknowledged write"

begin "Every acknowledged operation took effect"
logs+=("$work/second.ack")
nothing_is_lost
second=$(jindo fs -count jfs://test/second)
read -r d f b _ <<< "$second"
[[ "$d $f $b" == "$directories $files $bytes" ]] || fail "the import counts $d directories, $f files, $b bytes"
holds "nothing is lost, and the import has $d directories and $f files like its source"

begin "The killed master rejoins"
cluster start
all_are_equal

if $full; then
  begin "Restart of all masters"
  cluster restart
  all_take_part
  all_are_equal
  [[ $(jindo fs -count jfs://test/first) == "$counted" && $(jindo fs -count jfs://test/second) == "$second" ]] ||
    fail "the counts are not what they were"
  nothing_is_lost
  holds "the masters have what they had"
fi

begin "The mirror catches up"
wait_for_synced "$timeout" || fail "it does not catch up"
whole=$(count_line jfs://test/)
echo "$whole"
jindo fs -ls jfs://test/ | tee "$work/root.ls"
# Names, kinds, owners, sizes and times of everything.
jindo fs -ls -R jfs://test/ > "$work/all.ls"
jindo jfs -metaVerify --conf "$work/conf/master-1.cfg" || fail "mirror and state differ"
holds "_synced=1, and mirror and state have the same rows"
if ! $tablestore; then
  jindo jfs -rehearse --conf "$work/conf/master-1.cfg" --work-dir "$work" || fail "a recovery would not succeed"
  holds "a rehearsal of the recovery succeeds"
fi

begin "4. SIGKILL to all masters and the data server at once, and their disks deleted"
lose_everything
if jindo fs --timeout 2 -ls jfs://test/ > /dev/null 2>&1; then fail "a master still answers"; fi
holds "nothing is left but the mirror and the block store"

if [[ $backend == ots ]]; then
  begin "5. New masters on empty disks"
  cluster start
  all_take_part
elif ! $tablestore; then
  begin "5. nameraft recover --from mirror, and a start of all servers"
  jindo recover --from mirror --conf "$work/conf/master-1.cfg" || fail "the mirror cannot be loaded"
  cluster start
  all_take_part
else
  begin "5. A new cluster in recovery mode"
  begin_recovery
  wait_for_recovered "$timeout" || fail "the recovery does not finish"
  all_take_part
  refused_for_recovery "$work/refused.out" client -mkdir jfs://test/new || fail "a change was not refused with error 25021"
  holds "state=FINISH at position $(recovered_position), read-only"
fi

begin "6. Comparison with the lost cluster"
recovered=$(count_line jfs://test/)
echo "$recovered"
[[ $recovered == "$whole" ]] || fail "before it was '$whole'"
jindo fs -ls -R jfs://test/ | cmp "$work/all.ls" - || fail "the recursive listing is not what it was"
client -ls jfs://test/ | diff "$work/root.ls" - || fail "-ls does not list what was there"
nothing_is_lost
holds "the same count and the same listings as before"

if [[ $backend == ots ]] || ! $tablestore; then
  begin "New writes"
else
  begin "Out of recovery mode, the mirror on again"
  end_recovery
fi
wait_for_synced "$timeout" || fail "the mirror is not kept"
contents_are_right
client -mkdir jfs://test/after || fail "a write failed"
wait_for_synced "$timeout" || fail "the change is not mirrored"
position=$(field_of "$(leader_line)" position)
jindo jfs -metaVerify --conf "$work/conf/master-1.cfg" || fail "mirror and state differ"
if [[ $backend != ots ]]; then
  [[ $position == 2:* ]] || fail "the lineage is not 2: position $position"
fi
holds "writes succeed and are mirrored, at position $position"

if $full; then
  begin "All again in the middle of an import: SIGKILL to all masters"
  # With the log in Tablestore, each answer waits for it.
  delay=$([[ $backend == ots ]] && echo 10 || echo 300)
  if $tablestore; then
    curl -fsS "$(cluster control)/faults" --data "delay:ms=$delay" > /dev/null || fail "ots_mock does not take a delay"
  fi
  before=$(count_line jfs://test/first)
  start_import third --timeout 4
  wait_for_acknowledged "$work/third.ack" $(((directories + files) / 2)) "$import_pid" ||
    fail "the import ended before a half was acknowledged: $(cat "$work/third.out")"
  lose_everything
  if finish_import; then fail "the import succeeded without masters"; fi
  if [[ $backend == ots ]]; then
    cluster start
    jindo fs -verify "$work/third.ack" || fail "see above"
    found="everything acknowledged is there"
  else
    begin_recovery
    wait_for_recovered "$timeout" || fail "the recovery does not finish"
    position=$(recovered_position)
    jindo fs -verify "$work/third.ack" --recovered "$position" || fail "see above"
    found="everything acknowledged up to $position is there, and nothing behind it"
  fi
  nothing_is_lost
  [[ $(count_line jfs://test/first) == "$before" ]] || fail "jfs://test/first counted '$before'"
  holds "$found"

  if [[ $backend == ots ]]; then
    begin "And changes again"
  else
    begin "And out of recovery mode"
    end_recovery
  fi
  wait_for_synced "$timeout" || fail "the mirror is not kept"
  contents_are_right
  jindo fs -mkdir jfs://test/again || fail "a write failed"
  wait_for_synced "$timeout" || fail "the change is not mirrored"
  all_take_part
  all_are_equal
  holds "all masters take part"
fi

printf '\nquickstart: all checks passed, in %d s after the build\n' $((SECONDS - built)) | show
if [[ -z $bin ]] && ! $quick && ! $keep && install -D -t bin "$work"/bin/{namespaced,storaged,jindo}; then
  ln -sf jindo bin/nameraft
  echo "For a cluster of your own: export PATH=$PWD/bin:\$PATH; nameraft local start" | show
fi
if $keep; then
  show <<TEXT
The cluster is left running in $work:
  export PATH=$work/bin:\$PATH NAMERAFT_CONF=$work/conf/master-1.cfg
  nameraft status
  nameraft fs -ls /
  nameraft clone --at '1 minute ago'
  HADOOP_NAMENODE=127.0.0.1:$(leader_port) hdfs ls /     # after tools/setup.sh --clients
  tools/cluster status --dir $work
  tools/cluster kill-leader --dir $work     # and then: start
  tools/cluster stop --dir $work
TEXT
fi
