#!/usr/bin/env bash
# Hadoop's own file-system suites on a NameNode and on our masters. `tests/hadoop/contract.sh --help` says how.
set -euo pipefail
# shellcheck source=tests/hadoop/environment.sh
. "$(dirname "${BASH_SOURCE[0]}")/environment.sh"

usage() {
  cat <<'TEXT'
usage: tests/hadoop/contract.sh [--bin DIR] [--reference-against-reference] [--explain] [SUITE]...

Runs the AbstractContract… suites of hadoop-common's test jar, and the older suites for FileSystem and FileContext. They run
on a NameNode with a DataNode, and then on three of our masters with a data server. Every method that passes on the NameNode
must pass on the masters. The output has a table, and the reason for each method that fails only on the masters. The last line
is 'N passed, N failed', counting the methods that pass on the NameNode.

  SUITE                  run only these suites: classes of src/jfs/hadoop/ContractSuites.java, such as Mkdir Rename
  --bin DIR              directory of namespaced, jindo and storaged (default: JFS_BIN; without it, they are built)
  --explain              also print why methods fail, or are skipped, on the NameNode
  --reference-against-reference  use a second NameNode instead of the masters
TEXT
}

bin_wanted='' against_reference=false suites=() java_options=(-Djfs.data=yes)
while (($# > 0)); do
  case "$1" in
    --bin) bin_wanted=${2:?--bin needs a directory}; shift ;;
    --reference-against-reference) against_reference=true ;;
    --explain) java_options+=(-Djfs.explain=yes) ;;
    -h | --help) usage; exit 0 ;;
    -*) usage >&2; die "unknown option '$1'" ;;
    *)
      grep -q "class $1 extends" "$hadoop_tests/src/jfs/hadoop/ContractSuites.java" || die "there is no suite $1"
      suites+=("$1")
      ;;
  esac
  shift
done

"$hadoop_tests/setup.sh"
need_work
start_reference reference --data-node dfs.namenode.fs-limits.min-block-size=0
first=$reference_address
if $against_reference; then
  start_reference second --data-node dfs.namenode.fs-limits.min-block-size=0
  second=(hdfs second "$reference_address")
else
  need_masters "$bin_wanted"
  start_masters masters --data-servers 1 dfs.replication=3 dfs.namenode.fs-limits.min-block-size=0
  second=(jfs test "$masters")
fi
status=0
# The suites leave files in the current directory and talk on standard output of their own.
(cd "$work" && run_java -Dtest.build.data="$work/data" -Dhadoop.tmp.dir="$work/tmp" "${java_options[@]}" jfs.hadoop.ContractRunner \
  "$first" "${second[@]}" "${suites[@]}" < /dev/null 2> "$work/contract.log") | tee "$work/compared" || status=$?
if [[ $(tail -n 1 "$work/compared") == *' failed' ]]; then
  leave_work=false
else
  tail -n 20 "$work/contract.log" >&2
fi
exit "$status"
