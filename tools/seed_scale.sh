#!/usr/bin/env bash
# Loads a namespace with 1.5 million files, mirrors it, loses all masters and data servers, and
# recovers it. See --help.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=tools/import_load.sh
. tools/import_load.sh
# shellcheck source=tools/lost_cluster.sh
. tools/lost_cluster.sh
# shellcheck source=tools/hadoop_client.sh
. tools/hadoop_client.sh
# shellcheck source=tools/contents_load.sh
. tools/contents_load.sh

usage() {
  cat <<'TEXT'
usage: tools/seed_scale.sh [--files N] [--with-contents N] [--bin DIR] [--old NAMESPACED] [--keep]

Starts three masters and two data servers, with a mirror in a Tablestore of its own (ots_mock). Then it
does this:

1. It creates the names of 1,482,809 files, in 1,596 directories, including the root. Two of these files
   have a length, but none has contents.
2. It waits for _synced=1 and compares the counts.
3. It copies 3,000 small files with contents into the cluster, and 11 larger ones with four blocks.
4. It compares the mirror with the state of the masters (jindo jfs -metaVerify).
5. It kills all masters and data servers at once, and deletes their disks. Only the mirror and the block
   store are left.
6. It recovers on empty directories. The counts must be the same as before.
7. It ends recovery mode and waits until a change is mirrored.
8. It reads all files with contents through Hadoop's own client. Every byte must be the same as before.

Each phase prints its time, its rate, and the largest memory that a master has used (VmHWM). The first
one also prints how far the mirror was behind. If a step fails, the exit status is 1.

Limits: the recovery must take less than 120 s, from the start of the masters to state=FINISH. This
includes 30 s of waiting for a writer that might still be alive. A master must use less than 1 GiB.

  --files N          create fewer names, to try this script out
  --with-contents N  number of small files with contents (default 3000). 0: no contents at all, so that
                     Java is not needed
  --bin DIR          take namespaced, storaged, jindo, ots_mock and tree_load from DIR instead of
                     building them
  --old NAMESPACED   run all steps without contents, first with this build and then with another one.
                     The limits count for both
  --keep             leave the cluster running
TEXT
}

directories=1596 files=1482809 with_contents=3000 bin='' old='' keep=false
while (($# > 0)); do
  case "$1" in
    --files) files=${2:?--files needs a number}; shift ;;
    --with-contents) with_contents=${2:?--with-contents needs a number}; shift ;;
    --bin) bin=${2:?--bin needs a directory}; shift ;;
    --old) old=$(realpath -e "${2:?--old needs a program}"); shift ;;
    --keep) keep=true ;;
    -h | --help) usage; exit 0 ;;
    *) usage >&2; echo "seed_scale: unknown option '$1'" >&2; exit 1 ;;
  esac
  shift
done

work=$(mktemp -d "${TMPDIR:-/tmp}/jfs-seed-scale-XXXXXX")
load_pid=
at_end() {
  local status=$?
  trap - EXIT
  if [[ -n $load_pid ]]; then kill "$load_pid" 2> /dev/null || true; fi
  if ((status == 0)) && $keep; then
    echo "seed_scale: the cluster is left running in $work"
    exit 0
  fi
  if [[ -d $work/conf ]]; then cluster stop > /dev/null || true; fi
  if ((status == 0)); then
    rm -rf "$work"
  else
    echo "seed_scale: logs, configuration and data are left in $work" >&2
  fi
  exit "$status"
}
trap at_end EXIT
fail() {
  echo "seed_scale: FAILED: $*" >&2
  exit 1
}
cluster() { tools/cluster "$@" --dir "$work"; }
jindo() { "$work/bin/jindo" "$@"; }
now() { date +%s%3N; }
# in_seconds MILLISECONDS
in_seconds() { awk -v ms="$1" 'BEGIN { printf "%.1f", ms / 1000 }'; }
# per_second COUNT MILLISECONDS
per_second() { awk -v n="$1" -v ms="$2" 'BEGIN { printf "%.0f", n * 1000 / (ms > 0 ? ms : 1) }'; }
# Prints the largest memory that a master has used, in MiB.
peak_memory() {
  local file pid most=0 now_kib
  for file in "$work"/run/master-*.pid; do
    read -r pid _ < "$file"
    now_kib=$(sed -n 's/^VmHWM:[^0-9]*\([0-9]*\) kB$/\1/p' "/proc/$pid/status" 2> /dev/null) || now_kib=0
    if ((${now_kib:-0} > most)); then most=$now_kib; fi
  done
  echo $((most / 1024))
}

mkdir -p "$work/bin"
if [[ -n $bin ]]; then
  install "$bin/namespaced" "$bin/storaged" "$bin/jindo" "$bin/ots_mock" "$bin/tree_load" "$work/bin/"
else
  build_programs "$work/bin"
  # shellcheck disable=SC2086  # both may hold flags
  (
    bazel=${BAZEL:-bazel}
    $bazel build --config=release --noshow_progress ${BUILD_FLAGS:-} //bench:tree_load
    install "$($bazel info --config=release ${BUILD_FLAGS:-} bazel-bin 2> /dev/null)/bench/tree_load" "$work/bin/"
  )
fi
if [[ -n $old ]]; then
  echo "==== this build"
  tools/seed_scale.sh --files "$files" --with-contents 0 --bin "$work/bin"
  install "$old" "$work/bin/namespaced"
  echo "==== the old build"
  with_contents=0
fi
cluster start --masters 3 --data-servers $((with_contents > 0 ? 2 : 0)) --mirror > "$work/start.out" || fail "$(cat "$work/start.out")"
JINDO_MASTERS=$(cluster masters)
export JINDO_MASTERS
if ((with_contents > 0)); then
  hadoop_client "$work/hadoop" "$JINDO_MASTERS" || fail "Hadoop's jars are not to be had; --with-contents 0 does without"
fi

echo "== load: $directories directories, $files files"
start=$(now)
# The root and /data are two of the directories.
"$work/bin/tree_load" import --addresses "$JINDO_MASTERS" --root /data --directories $((directories - 2)) --files "$files" \
  --lengths 5,20 > "$work/load.out" &
load_pid=$!
most_behind=0 most_outbox=0
while kill -0 "$load_pid" 2> /dev/null; do
  line=$(leader_line)
  behind=$(field_of "$line" mirror_lag)
  outbox=$(field_of "$line" outbox_bytes)
  if ((${behind:-0} > most_behind)); then most_behind=$behind; fi
  if ((${outbox:-0} > most_outbox)); then most_outbox=$outbox; fi
  sleep 0.5
done
status=0
wait "$load_pid" || status=$?
load_pid=
((status == 0)) || fail "the load ended with $status"
loaded=$(now)
took=$((loaded - start))
rate=$(per_second $((directories + files)) "$took")
echo "   $(in_seconds "$took") s, $rate entries/s, peak memory $(peak_memory) MiB"
echo "   the mirror was at most $most_behind mutations behind ($(in_seconds $((most_behind * 1000 / (rate > 0 ? rate : 1)))) s at that rate), $most_outbox bytes waiting"

echo "== sync"
wait_for_synced 600 || fail "the mirror does not catch up"
echo "   $(in_seconds $(($(now) - loaded))) s after the end of the load"
counted=$(jindo fs -count jfs://test/)
echo "$counted"
[[ $counted == "$(printf '%12d %12d %18d jfs://test/' "$directories" "$files" 25)" ]] || fail "the counts are not those of the load"

if ((with_contents > 0)); then
  echo "== copy contents"
  make_contents "$work/contents" "$with_contents" $((with_contents / 300 + 1))
  copy_contents "$work/contents" jfs://test/contents > "$work/contents.out" || fail "$(cat "$work/contents.out")"
  sed 's/^/   /' "$work/contents.out"
  wait_for_synced 600 || fail "the mirror does not catch up"
  counted=$(jindo fs -count jfs://test/)
fi

echo "== compare mirror and state"
start=$(now)
jindo jfs -metaVerify --conf "$work/conf/master-1.cfg" || fail "mirror and state differ"
took=$(($(now) - start))
echo "   $(in_seconds "$took") s, $(per_second $((directories + files)) "$took") entries/s"

echo "== lose everything"
lose_everything

echo "== recover"
start=$(now)
begin_recovery > "$work/start.out" || fail "$(cat "$work/start.out")"
# Measure when the mirror is sealed. From then on, the recovery loads rows.
sealed=
deadline=$((SECONDS + 600))
while true; do
  line=$(leader_line)
  position=$(field_of "$line" position)
  # Until then, the position is that of empty masters.
  if [[ -z $sealed && -n $position && $position != *:0 ]]; then sealed=$(now); fi
  [[ $(field_of "$line" state) != FAILED ]] || fail "$(jindo jfs -metaStatus -explain)"
  if [[ $(field_of "$line" state) == FINISH ]]; then break; fi
  if ((SECONDS >= deadline)); then fail "no state=FINISH in 600 s: $(jindo jfs -metaStatus -explain)"; fi
  sleep 0.2
done
finished=$(now)
took=$((finished - start)) loading=$((finished - sealed)) memory=$(peak_memory)
echo "   ${line%% serving=*}"
echo "   $(in_seconds "$took") s from the start of the masters, including $(in_seconds "$loading") s of loading, $(per_second "$(field_of "$line" rows)" "$loading") rows/s, peak memory $memory MiB"
recovered=$(jindo fs -count jfs://test/)
echo "$recovered"
[[ $recovered == "$counted" ]] || fail "before the loss it was '$counted'"
refused_for_recovery "$work/refused.out" jindo fs -mkdir jfs://test/new || fail "a change was not refused with error 25021"

echo "== continue"
start=$(now)
end_recovery > "$work/start.out" || fail "$(cat "$work/start.out")"
wait_for_synced 300 || fail "the mirror does not continue"
jindo fs -mkdir jfs://test/new || fail "a change is refused"
wait_for_synced 60 || fail "the change is not mirrored"
echo "   $(in_seconds $(($(now) - start))) s until a change was mirrored, peak memory $(peak_memory) MiB"
jindo jfs -stateHash --wait 120 || fail "the masters are not equal"

if ((with_contents > 0)); then
  echo "== read the contents"
  start=$(now)
  read_back jfs://test/contents "$work/back" || fail "not all files can be read"
  diff -r --brief "$work/contents" "$work/back" || fail "the contents are not what they were"
  echo "   $(in_seconds $(($(now) - start))) s, $(find "$work/back" -type f | wc -l) files have the same bytes as before"
fi

((took < 120000)) || fail "the recovery took $(in_seconds "$took") s; the limit is 120 s"
((memory < 1024)) || fail "a master took $memory MiB during the recovery; the limit is 1024 MiB"
echo "seed_scale: all steps passed"
