#!/usr/bin/env bash
# The audit log and the exported tree, beside those of a NameNode. `tests/hadoop/records.sh --help` says how.
set -euo pipefail
# shellcheck source=tests/hadoop/environment.sh
. "$(dirname "${BASH_SOURCE[0]}")/environment.sh"

usage() {
  cat <<'TEXT'
usage: tests/hadoop/records.sh [--keep DIR] [--bin DIR]

Runs the lines of tests/hadoop/shell_lines.txt through Hadoop's own shell, on a NameNode and on three of our masters. Then it
compares what both have recorded:

- the lines of the audit logs about changes, and about calls that were denied;
- the table of `hdfs oiv -p Delimited` with that of `jindo jfs -dumpMetadata`.

Times are ignored. One difference is on purpose: a NameNode writes allowed=false for a deletion that returns false, although
it has denied nothing. We write no line. The script leaves out the one line of this kind.

The last line is 'N passed, N failed', counting lines.

  --keep DIR   copy the four records into this directory
  --bin DIR    directory of namespaced and jindo (default: JFS_BIN; without it, they are built)
TEXT
}

keep='' bin_wanted=''
while (($# > 0)); do
  case "$1" in
    --keep) keep=${2:?--keep needs a directory}; shift ;;
    --bin) bin_wanted=${2:?--bin needs a directory}; shift ;;
    -h | --help) usage; exit 0 ;;
    *) usage >&2; die "unknown option '$1'" ;;
  esac
  shift
done

"$hadoop_tests/setup.sh"
need_work
need_masters "$bin_wanted"
export TZ=UTC
trash=fs.trash.interval=20000000
JAVA_TOOL_OPTIONS=-Djfs.audit=INFO start_reference reference "$trash"
start_masters masters dfs.replication=3 "$trash"
run_java jfs.hadoop.ShellLines "$reference_address" jfs test "$masters" "$hadoop_tests/shell_lines.txt" \
  "$hadoop_tests/shell_differences.txt" "$work/local" /dev/null < /dev/null > "$work/compared" ||
  die "the two sides did not do the same; tests/hadoop/shell.sh says more"

records=$work/records
mkdir "$records"
JINDO_MASTERS=$masters "$bin/jindo" jfs -dumpMetadata -format delimited > "$records/tree.ours"
grep -a 'audit: ' "$work/reference/log" > "$records/audit.reference"
for step in '-safemode enter' -saveNamespace; do
  # shellcheck disable=SC2086
  run_java org.apache.hadoop.hdfs.tools.DFSAdmin -fs "hdfs://$reference_address" $step > /dev/null
done
image=$(find "$work/reference/name/current" -name 'fsimage_*' ! -name '*.md5' | sort | tail -n 1)
run_java org.apache.hadoop.hdfs.tools.offlineImageViewer.OfflineImageViewerPB -p Delimited -i "$image" \
  -o "$records/tree.reference"
# Masters write their last lines when they end.
"$repository/tools/cluster" stop --dir "$work/masters" --bin "$bin" > /dev/null
find "$work/masters" -name audit.log -exec sort -m {} + > "$records/audit.ours"
if [[ -n $keep ]]; then mkdir -p "$keep" && cp "$records"/* "$keep"; fi

# Names in the trash have times, too.
hide_times() { sed -E 's/20[0-9]{2}-[0-9]{2}-[0-9]{2} [0-9]{2}:[0-9]{2}/DATE/g; s/[0-9]{12,13}\b/TIME/g'; }
list_audit() {
  local reads='getfileinfo|listStatus|open|contentSummary|quotaUsage|getAclStatus|getXAttrs|listXAttrs|checkAccess'
  # The backup is that of -dumpMetadata.
  sed 's/^[^=]*audit: //' "$records/audit.$1" | grep -Pv "^allowed=true\t.*\tcmd=($reads|beginBackup)\t" |
    grep -Pv "^allowed=false\tugi=$superuser .*\tcmd=delete\tsrc=/\t" | hide_times
}
list_tree() { hide_times < "$records/tree.$1" | LC_ALL=C sort; }

passed=0 failed=0
for record in audit tree; do
  "list_$record" reference > "$work/expected"
  "list_$record" ours > "$work/found"
  diff --old-line-format='reference | %L' --new-line-format='jfs   | %L' --unchanged-line-format='same %L' \
    "$work/expected" "$work/found" > "$work/difference" || true
  same=$(grep -c '^same ' "$work/difference" || true)
  grep -v '^same ' "$work/difference" || true
  different=$(grep -vc '^same ' "$work/difference" || true)
  say "$record: $same lines are equal, $different are on one side only"
  ((same > 20)) || die "the $record has too few lines"
  passed=$((passed + same)) failed=$((failed + different))
done
leave_work=false
echo "$passed passed, $failed failed"
((failed == 0))
