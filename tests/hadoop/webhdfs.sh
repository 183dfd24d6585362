#!/usr/bin/env bash
# WebHDFS with stock clients. `tests/hadoop/webhdfs.sh --help` says how.
set -euo pipefail
# shellcheck source=tests/hadoop/environment.sh
. "$(dirname "${BASH_SOURCE[0]}")/environment.sh"

usage() {
  cat <<'TEXT'
usage: tests/hadoop/webhdfs.sh [--bin DIR] [--reference | --record]

Starts three masters and a data server. Then curl, PyPI's hdfs and `hadoop fs` write and read files through WebHDFS.
The last line is 'N passed, N failed', counting commands.

  --reference    against a NameNode with a DataNode: shows that what the commands should print is what HDFS prints
  --record   only writes a NameNode's answers to tests/web/requests.txt into tests/web/namenode_answers.txt
  --bin DIR  namespaced, storaged and jindo are there (default: JFS_BIN, else they are built)
TEXT
}

bin_wanted='' side=masters
while (($# > 0)); do
  case "$1" in
    --bin) bin_wanted=${2:?--bin needs a directory}; shift ;;
    --reference | --record) side=${1#--} ;;
    -h | --help) usage; exit 0 ;;
    *) usage >&2; die "unknown option '$1'" ;;
  esac
  shift
done

"$hadoop_tests/setup.sh"
need_work
export HADOOP_USER_NAME=$superuser
if [[ $side == masters ]]; then
  need_masters "$bin_wanted"
  start_masters masters --data-servers 1 dfs.webhdfs.enabled=true
  address=127.0.0.1:$("$repository/tools/cluster" setting namespace.http.port --dir "$work/masters" --bin "$bin")
else
  address=127.0.0.1:$(python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
  start_reference reference --data-node "dfs.namenode.http-address=$address" dfs.datanode.hostname=127.0.0.1 \
    dfs.client.block.write.replace-datanode-on-failure.enable=false
fi
if [[ $side == record ]]; then
  python3 -B "$repository/tests/web/conversation.py" "http://$address" > "$work/answers"
  cp "$work/answers" "$repository/tests/web/namenode_answers.txt"
  exit
fi
make_python "$hadoop_tests/clients/webhdfs_requirements.txt" || die "pip could not install hdfs"

passed=0 failed=0
# prints TEXT COMMAND...: TEXT is in the output of the command.
prints() {
  local text=$1 output
  shift
  output=$("$@" 2>&1 < /dev/null) || true
  if [[ $output == *"$text"* ]]; then
    passed=$((passed + 1))
  else
    failed=$((failed + 1))
    printf 'FAILED: %s\n  should print: %s\n  prints: %s\n' "$*" "$text" "$output"
  fi
}
web() { curl -sS --noproxy '*' -L -w '%{stderr}status %{http_code}\n' "${@:2}" "http://$address/webhdfs/v1$1&user.name=$superuser"; }
mkdir "$work/conf"
echo '<configuration/>' > "$work/conf/core-site.xml"
client() { run_java -cp "$work/conf:$(hadoop_class_path)" "$@"; }
hadoop_fs() { client org.apache.hadoop.fs.FsShell -fs "webhdfs://$address" "$@"; }
succeeds() { "$@" && echo succeeded; }
sum_of() { "$@" | sha256sum; }

head -c 30000000 /dev/urandom > "$work/large"
sum=$(sha256sum < "$work/large")
twice=$(sum_of cat "$work/large" "$work/large")

prints 'status 201' web '/curl/f?op=CREATE&blocksize=8388608' -T "$work/large"
prints FileAlreadyExistsException web '/curl/f?op=CREATE' -T "$work/large"
prints "$sum" sum_of web '/curl/f?op=OPEN'
prints 'status 200' web '/curl/f?op=APPEND' -X POST -T "$work/large"
prints "$twice" sum_of web '/curl/f?op=OPEN'

prints succeeded succeeds "$python/bin/python" "$hadoop_tests/clients/webhdfs_session.py" "http://$address" "$superuser" "$work"

prints succeeded succeeds hadoop_fs -mkdir -p '/java/a b+c'
prints succeeded succeeds hadoop_fs -put -p "$work/large" '/java/a b+c/f'
prints succeeded succeeds hadoop_fs -appendToFile "$work/large" '/java/a b+c/f'
prints "$twice" sum_of hadoop_fs -cat '/java/a b+c/f'
prints succeeded succeeds hadoop_fs -mv '/java/a b+c/f' /java/g
prints ' 60000000 ' hadoop_fs -ls -R /java
prints ' 60000000 /java' hadoop_fs -count -q /java
prints MD5-of-0MD5-of-512CRC32C hadoop_fs -checksum /java/g
prints succeeded succeeds hadoop_fs -setfacl -m user:bob:r-x /java/g
prints user:bob:r-x hadoop_fs -getfacl /java/g
prints 'No such file or directory' hadoop_fs -cat /missing
HADOOP_USER_NAME=bob prints 'Permission denied' hadoop_fs -rm /java/g
prints 'Deleted /java' hadoop_fs -rm -r /java

if [[ $side == masters ]]; then
  # It asks the leader about the path first.
  for master in ${masters//,/ }; do
    client org.apache.hadoop.hdfs.tools.DFSck -fs "hdfs://$master" -D "dfs.namenode.http-address=$address" / || true
  done > "$work/fsck" 2>&1
  prints 'is HEALTHY' cat "$work/fsck"
fi

echo "$passed passed, $failed failed"
((failed == 0))
