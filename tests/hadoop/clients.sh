#!/usr/bin/env bash
# Other clients than Hadoop's, with a failover in the middle. `tests/hadoop/clients.sh --help` says which.
set -euo pipefail
# shellcheck source=tests/hadoop/environment.sh
. "$(dirname "${BASH_SOURCE[0]}")/environment.sh"

ALL=(hdfs-cli go python java-2.8.5 java-3.3.6)

usage() {
  cat <<TEXT
usage: tests/hadoop/clients.sh [--bin DIR] [--reference] [CLIENT]...

Runs a session of each given client, or of all clients, against three masters and two data servers. In the middle of the session,
the leader is killed (SIGKILL). The client goes on at once, and repeats its first call until it gets an answer. Later, a data
server is killed and started again, and the client goes on when it serves. After the session, the killed master is started again.
The last line is 'N passed, N failed', counting steps.

  hdfs-cli   Debian's \`hdfs\`, a new process for each command
  go         colinmarc/hdfs v2.4, a program that keeps its connection
  python     hdfs-native, a program that keeps its connection
  java-2.8.5, java-3.3.6
             Hadoop's own client in older versions. It also has files open when servers are killed, and goes on writing

  --reference    use a NameNode with a DataNode, and kill nothing. This shows that the sessions expect what HDFS does.
  --bin DIR  directory of namespaced, storaged and jindo (default: JFS_BIN; without it, they are built)

The script installs what the clients need: packages with tools/setup.sh --hadoop, modules with go and pip, and
jars with Maven, into $hadoop_cache.
If a client cannot be installed, it counts as failed.
TEXT
}

bin_wanted='' reference=false clients=()
while (($# > 0)); do
  case "$1" in
    --bin) bin_wanted=${2:?--bin needs a directory}; shift ;;
    --reference) reference=true ;;
    -h | --help) usage; exit 0 ;;
    *)
      [[ " ${ALL[*]} " == *" $1 "* ]] || { usage >&2; die "there is no client '$1'"; }
      clients+=("$1")
      ;;
  esac
  shift
done
if ((${#clients[@]} == 0)); then clients=("${ALL[@]}"); fi

# Each prepares a client and sets `session`, the command that is run with ADDRESSES and DIRECTORY.
prepare_hdfs() { session=("$hadoop_tests/clients/session.sh"); }
prepare_go() {
  mkdir -p "$hadoop_cache/go"
  (cd "$hadoop_tests/clients/go" && go build -o "$hadoop_cache/go/clients" .) || return 1
  session=("$hadoop_cache/go/clients")
}
prepare_python() {
  make_python "$hadoop_tests/clients/requirements.txt" || return 1
  session=("$python/bin/python" "$hadoop_tests/clients/session.py")
}
prepare_java() {
  local version=$1 pom=$hadoop_tests/clients/java/pom.xml jars
  jars=$hadoop_cache/client-$version-$(sha256sum < "$pom" | cut -c 1-12)
  # It ends its shell if it fails.
  (fetch_jars "$pom" "$jars" -Dhadoop.version="$version") || return 1
  # src/ has the configuration of Hadoop's log.
  session=(java -Xmx512m -cp "$hadoop_tests/src:$jars/*" "$hadoop_tests/clients/java/Session.java")
}

for command in hdfs go python3 javac mvn; do
  command -v "$command" > /dev/null || { "$repository/tools/setup.sh" --hadoop && break; }
done
export HADOOP_USER_NAME=$superuser
need_work
if $reference; then
  start_reference reference --data-node dfs.blocksize=1048576
  addresses=$reference_address
else
  need_masters "$bin_wanted"
  start_masters masters --data-servers 2 dfs.replication=3 dfs.blocksize=1048576
  addresses=$masters
fi
cluster() { "$repository/tools/cluster" "$@" --dir "$work/masters" --bin "$bin"; }
# Starts whatever was killed, and waits until it serves.
start_again() { cluster start > "$work/start.log" 2>&1 || { cat "$work/start.log"; die "what was killed does not start"; }; }

passed=0 failed=0
for client in "${clients[@]}"; do
  if ! "prepare_${client%%-*}" "${client#*-}" > "$work/prepare.log" 2>&1; then
    tail -n 5 "$work/prepare.log"
    echo "$client: FAILED: could not be installed"
    failed=$((failed + 1))
    continue
  fi
  # The session talks through a pipe in each direction.
  rm -f "$work/to" "$work/from"
  mkfifo "$work/to" "$work/from"
  timeout 300 "${session[@]}" "$addresses" "/$client" < "$work/to" > "$work/from" 2> "$work/session.log" &
  pid=$!
  exec {to}> "$work/to" {answers}< "$work/from"
  steps=0
  while read -r -u "$answers" line; do
    case "$line" in
      'ok '*) passed=$((passed + 1)) steps=$((steps + 1)) ;;
      'fail over now' | 'restart a data server now')
        if $reference; then
          echo "$client: goes on without that: $line"
        elif [[ $line == 'fail over now' ]]; then
          echo "$client: $(cluster kill-leader)"
        else
          echo "$client: $(cluster kill-data 1)"
          start_again
        fi
        echo "go on" >&"$to"
        ;;
      *)
        echo "$client: $line"
        if [[ $line == 'FAILED '* ]]; then failed=$((failed + 1)); fi
        ;;
    esac
  done
  exec {to}>&- {answers}<&-
  status=0
  wait "$pid" || status=$?
  echo "$client: $steps steps as they should be, exit status $status"
  # A program that ended early has fewer lines than it should, and no FAILED.
  if ((status != 0)); then
    tail -n 20 "$work/session.log"
    # Some clients give up if the leader changes once more, for example on a machine that is too busy.
    if ! $reference; then grep -H 'became leader' "$work"/masters/log/master-*.log | tail -n 5; fi
    failed=$((failed + 1))
  fi
  if ! $reference; then start_again; fi
done
if ((failed > 0)); then leave_work=false; fi
echo "$passed passed, $failed failed"
((failed == 0))
