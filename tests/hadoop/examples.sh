#!/usr/bin/env bash
# The files of examples/hadoop/ with stock clients. `tests/hadoop/examples.sh --help` says how.
set -euo pipefail
# shellcheck source=tests/hadoop/environment.sh
. "$(dirname "${BASH_SOURCE[0]}")/environment.sh"

usage() {
  cat <<'TEXT'
usage: tests/hadoop/examples.sh [--bin DIR] [--reference]

Starts three masters and a data server, puts the masters' addresses into a copy of examples/hadoop/, changes nothing else in it,
and runs `hadoop fs`, a Java program with FileContext, and commands on viewfs:/// with it. They also write and read contents.
The last line is 'N passed, N failed', counting commands.

  --reference    against a NameNode with a DataNode: shows that what the commands should print is what HDFS prints
  --bin DIR  namespaced, storaged and jindo are there (default: JFS_BIN, else they are built)
TEXT
}

bin_wanted='' reference=false
while (($# > 0)); do
  case "$1" in
    --bin) bin_wanted=${2:?--bin needs a directory}; shift ;;
    --reference) reference=true ;;
    -h | --help) usage; exit 0 ;;
    *) usage >&2; die "unknown option '$1'" ;;
  esac
  shift
done

"$hadoop_tests/setup.sh"
need_work
export HADOOP_USER_NAME=$superuser
if $reference; then
  start_reference reference --data-node
  # The files name three servers. One that is named three times is found as well.
  addresses=("$reference_address" "$reference_address" "$reference_address")
else
  need_masters "$bin_wanted"
  start_masters masters --data-servers 1
  IFS=, read -ra addresses <<< "$masters"
fi

# conf is as in the examples; in conf-viewfs, core-site.xml has the line that examples/README.md adds for viewfs.
write_client_configuration "$work/conf" "${addresses[@]}"
mkdir "$work/conf-viewfs"
cp "$work"/conf/*.xml "$work/conf-viewfs/"
include=$(grep -m 1 '<xi:include' "$repository/examples/README.md") || die "examples/README.md has no line with <xi:include"
sed -i "s|^</configuration>|$include\n&|" "$work/conf-viewfs/core-site.xml"

# client CONFIGURATION ARGUMENTS...: Java with Hadoop's jars and one of these configurations. The last -cp counts.
client() { run_java -cp "$work/$1:$(hadoop_class_path)" "${@:2}"; }
hadoop_fs() { client conf org.apache.hadoop.fs.FsShell "$@"; }

passed=0 failed=0
# prints TEXT COMMAND...: the command succeeds, and TEXT is in its output.
prints() {
  local text=$1 status=0 output
  shift
  output=$("$@" 2>&1 < /dev/null) || status=$?
  if [[ $status == 0 && $output == *"$text"* ]]; then
    echo "ok: $*"
    passed=$((passed + 1))
  else
    echo "FAILED: $*: exit status $status; '$text' should be in this output:"
    echo "$output"
    failed=$((failed + 1))
  fi
}

# Each scheme finds what was made through the other one, or without any.
prints '' hadoop_fs -mkdir -p /data/tables /user
prints '' hadoop_fs -touchz jfs://test/data/tables/empty
prints ' /data/tables/empty' hadoop_fs -ls /data/tables
prints ' hdfs://test/data/tables/empty' hadoop_fs -ls hdfs://test/data/tables
prints ' jfs://test/data/tables/empty' hadoop_fs -ls jfs://test/data/tables

# Contents go in through one scheme, and come back through the other.
seq 200000 > "$work/numbers"
# shellcheck disable=SC2317  # called by prints
same() { "$@" | cmp - "$work/numbers"; }
prints '' hadoop_fs -put "$work/numbers" jfs://test/data/tables/numbers
prints '' same hadoop_fs -cat /data/tables/numbers
prints '' same hadoop_fs -cat hdfs://test/data/tables/numbers
# This is what HDFS says for these lines.
checksum=00000200000000000000000059bd4b44dc995a21ccd0684db92b0149
prints "$checksum" hadoop_fs -checksum jfs://test/data/tables/numbers
prints '' hadoop_fs -get /data/tables/numbers "$work/copy"
prints '' cmp "$work/copy" "$work/numbers"

prints '/data/context/finished' client conf "$repository/examples/hadoop/FileContextExample.java" /data/context

prints ' viewfs:///data' hadoop_fs -conf "$work/conf/viewfs-mounts.xml" -ls viewfs:///
prints ' viewfs:///user' client conf-viewfs org.apache.hadoop.fs.FsShell -ls viewfs:///
prints ' viewfs:///data/tables/empty' client conf-viewfs org.apache.hadoop.fs.FsShell -ls viewfs:///data/tables
prints '' same client conf-viewfs org.apache.hadoop.fs.FsShell -cat viewfs:///data/tables/numbers
prints '' client conf-viewfs org.apache.hadoop.fs.FsShell -put "$work/numbers" viewfs:///data/tables/second
prints "$checksum" hadoop_fs -checksum /data/tables/second
prints 'viewfs:/data/context/finished' client conf-viewfs "$repository/examples/hadoop/FileContextExample.java" viewfs:///data/context

if ((failed > 0)); then leave_work=false; fi
echo "$passed passed, $failed failed"
((failed == 0))
