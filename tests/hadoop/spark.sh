#!/usr/bin/env bash
# Spark jobs that write and read Parquet on our masters. `tests/hadoop/spark.sh --help` says which.
set -euo pipefail
# shellcheck source=tests/hadoop/environment.sh
. "$(dirname "${BASH_SOURCE[0]}")/environment.sh"
# shellcheck source=tests/hadoop/secure_environment.sh
. "$hadoop_tests/secure_environment.sh"

usage() {
  cat <<TEXT
usage: tests/hadoop/spark.sh [--bin DIR] [--reference | --token]

Starts three masters and a data server. A first Spark job writes and commits tables on jfs://test/: Parquet, Parquet in
partitions, and text. It also overwrites a table, and a single partition. The stock Hadoop client then reads some of it, and a
second job reads everything. The last line is 'N passed, N failed', counting steps.

  --reference    use a NameNode with a DataNode. This shows that the jobs expect what HDFS does
  --token    the cluster demands Kerberos, and encrypts calls and blocks. The jobs have only a delegation token
  --bin DIR  directory of namespaced, storaged and jindo (default: JFS_BIN; without it, they are built)

Spark finds the masters through the files of examples/hadoop/: the first job through spark-defaults.conf, the second one through
HADOOP_CONF_DIR. The script installs Spark with pip (450 MB) into
$hadoop_cache.
TEXT
}

bin_wanted='' reference=false token=false
while (($# > 0)); do
  case "$1" in
    --bin) bin_wanted=${2:?--bin needs a directory}; shift ;;
    --reference) reference=true ;;
    --token) token=true ;;
    -h | --help) usage; exit 0 ;;
    *) usage >&2; die "unknown option '$1'" ;;
  esac
  shift
done

"$hadoop_tests/setup.sh"
make_python "$hadoop_tests/spark/requirements.txt"
need_work
export HADOOP_USER_NAME=$superuser
if $reference; then
  start_reference reference --data-node
  addresses=("$reference_address" "$reference_address" "$reference_address")
elif $token; then
  unset HADOOP_USER_NAME
  need_masters "$bin_wanted"
  start_realm
  data_settings+=(dfs.encrypt.data.transfer=true)
  start_secure_masters 1 dfs.encrypt.data.transfer=true
  IFS=, read -ra addresses <<< "$masters"
  jindo_fs -mkdir /tables
  jindo_fs -chown alice /tables
  with_ticket alice fetch_token "$work/token"
  export HADOOP_TOKEN_FILE_LOCATION=$work/token KRB5CCNAME=$work/nobody HADOOP_CONF_DIR=$work/conf
else
  need_masters "$bin_wanted"
  start_masters masters --data-servers 1
  IFS=, read -ra addresses <<< "$masters"
fi
write_client_configuration "$work/conf" "${addresses[@]}"
if $token; then
  add_client_settings "$work/conf" "${for_all[@]}" hadoop.rpc.protection=privacy yarn.resourcemanager.principal=yarn@JFS.TEST \
    dfs.encrypt.data.transfer.cipher.suites=AES/CTR/NoPadding
fi
# Otherwise Spark takes another Python, or another Spark.
export PYSPARK_PYTHON=$python/bin/python
unset SPARK_HOME

passed=0 failed=0
count() {
  case "$1" in
    'ok '*) passed=$((passed + 1)) ;;
    'FAILED '*) failed=$((failed + 1)) ;;
  esac
  echo "$1"
}

# job NAME ARGUMENTS...: runs one of the jobs in job.py; OPTIONS are those of spark-submit.
job() {
  local name=$1 line status=0
  "$python/bin/spark-submit" --master 'local[2]' --driver-memory 1g --conf spark.ui.enabled=false --conf spark.sql.shuffle.partitions=2 \
    --conf spark.local.dir="$work/spark" "${options[@]}" "$hadoop_tests/spark/job.py" "$@" \
    > "$work/$name.out" 2> "$work/$name.log" < /dev/null || status=$?
  while read -r line; do count "$line"; done < "$work/$name.out"
  if ((status == 0)); then count "ok the job ends"; else tail -n 20 "$work/$name.log"; count "FAILED job: exit status $status"; fi
}
hadoop_fs() { run_java -cp "$work/conf:$(hadoop_class_path)" org.apache.hadoop.fs.FsShell "$@"; }

options=(--properties-file "$work/conf/spark-defaults.conf")
job write jfs://test/tables

# Three parts, in the order of their names.
if hadoop_fs -cat 'jfs://test/tables/lines/part-*' | cmp - <(seq 0 199999); then
  count "ok the Hadoop client reads the lines"
else
  count "FAILED the Hadoop client reads other lines"
fi
if hadoop_fs -get jfs://test/tables/events "$work/copy" && [[ -e $work/copy/_SUCCESS ]]; then
  count "ok the Hadoop client copies the table"
else
  count "FAILED the Hadoop client does not copy the table, or it is not committed"
fi

options=()
export HADOOP_CONF_DIR=$work/conf
job read jfs://test/tables "$work/copy"

if $token; then
  list_logins() { grep -h /tables/ "$work"/masters/master-*/audit.log | cut -f 2 | sort -u | paste -s; }
  expect "all changes" '<ugi=alice@JFS.TEST (auth:TOKEN)>' echo "<$(list_logins)>"
fi

if ((failed > 0)); then leave_work=false; fi
echo "$passed passed, $failed failed"
((failed == 0))
