#!/usr/bin/env bash
# `hadoop fs` on a real NameNode and on our masters. `tests/hadoop/shell.sh --help` says how.
set -euo pipefail
# shellcheck source=tests/hadoop/environment.sh
. "$(dirname "${BASH_SOURCE[0]}")/environment.sh"

usage() {
  cat <<'TEXT'
usage: tests/hadoop/shell.sh [--data] [--lines FILE] [--transcript FILE] [--bin DIR] [--reference-against-reference]

Runs the lines of tests/hadoop/shell_lines.txt through Hadoop's own shell (FsShell 3.5.0), on a NameNode and on three of our
masters. Standard output, standard error, the exit code and the changes of local files must be equal. Scheme, authority and the
present time are ignored. Differences on purpose are in tests/hadoop/shell_differences.txt. The last line is 'N passed, N failed',
counting lines.

  --data                 give both sides a data server, and run the lines of tests/hadoop/shell_data_lines.txt, which write and
                         read files. Differences on purpose are in tests/hadoop/shell_data_differences.txt
  --lines FILE           run the lines of this file instead
  --transcript FILE      write the answers of the NameNode into this file
  --bin DIR              directory of namespaced, jindo and (for --data) storaged (default: JFS_BIN; without it, they are built)
  --reference-against-reference  use a second NameNode instead of the masters; there must be no difference
TEXT
}

lines='' list=shell data_node=() data_servers=0 java_options=() bin_wanted='' transcript=/dev/null against_reference=false
while (($# > 0)); do
  case "$1" in
    --data) list=shell_data data_node=(--data-node) data_servers=1 java_options=(-Djfs.data=yes) ;;
    --lines) lines=${2:?--lines needs a file}; shift ;;
    --transcript) transcript=${2:?--transcript needs a file}; shift ;;
    --bin) bin_wanted=${2:?--bin needs a directory}; shift ;;
    --reference-against-reference) against_reference=true ;;
    -h | --help) usage; exit 0 ;;
    *) usage >&2; die "unknown option '$1'" ;;
  esac
  shift
done
lines=${lines:-$hadoop_tests/${list}_lines.txt}
[[ -r $lines ]] || die "there is no file $lines"

"$hadoop_tests/setup.sh"
need_work
# In minutes. A NameNode renames the trash of all users at each multiple of this interval since 1970. That must not be now.
trash=fs.trash.interval=20000000
start_reference reference "${data_node[@]}" "$trash"
first=$reference_address
if $against_reference; then
  start_reference second "${data_node[@]}" "$trash"
  second=(hdfs two "$reference_address")
else
  need_masters "$bin_wanted"
  start_masters masters --data-servers "$data_servers" dfs.replication=3 "$trash"
  second=(jfs test "$masters")
fi
status=0
run_java -Duser.timezone=UTC "${java_options[@]}" jfs.hadoop.ShellLines "$first" "${second[@]}" "$lines" \
  "$hadoop_tests/${list}_differences.txt" "$work/local" "$transcript" < /dev/null | tee "$work/compared" || status=$?
if [[ $(tail -n 1 "$work/compared") == *' failed' ]]; then leave_work=false; fi
exit "$status"
