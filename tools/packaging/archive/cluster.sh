#!/bin/sh
# The archive's bin/nameraft-cluster. Unlike tools/cluster, it needs only a POSIX shell and flock(1).
set -eu

usage() {
  cat <<'TEXT'
usage: nameraft-cluster init|start|stop|status [--dir DIR] [--port PORT]

Runs three masters and a data server on this machine, as the current user.

  init         writes the configuration to DIR/conf, so that you can edit it before the first start
  start        runs init if necessary, starts every server that is not running, and waits until
               clients can read and write
  stop         stops all servers, and keeps their data
  status       prints the processes, and the role of each master

  --dir DIR    configuration, data and logs (default: $JFS_CLUSTER_DIR, else ~/nameraft-cluster)
  --port PORT  for a new cluster: the first of the 54 ports that it may use (default: 8101)

Exit status: 0 done (status: the cluster is healthy), 1 failed, 2 wrong usage.
TEXT
}

say() { printf 'nameraft-cluster: %s\n' "$*"; }
die() { say "$*" >&2; exit 1; }
misuse() { say "$*; see --help" >&2; exit 2; }

home=$(readlink -f -- "$0")
home=${home%/bin/*}
servers='master-1 master-2 master-3 data-1'
action='' dir=${JFS_CLUSTER_DIR:-${HOME:-.}/nameraft-cluster} port=''
while [ $# -gt 0 ]; do
  case $1 in
    init | start | stop | status) [ -z "$action" ] || misuse "give only one command"; action=$1 ;;
    --dir) [ -n "${2:-}" ] || misuse "--dir needs a directory"; dir=$2; shift ;;
    --port)
      case ${2:-} in '' | 0* | *[!0-9]* | ??????*) port=0 ;; *) port=$2 ;; esac
      [ $((port >= 1024 && port <= 65482)) = 1 ] || misuse "--port needs a number from 1024 to 65482"
      shift
      ;;
    -h | --help) usage; exit 0 ;;
    *) misuse "unknown argument '$1'" ;;
  esac
  shift
done
[ -n "$action" ] || { usage >&2; exit 2; }
case $dir in /*) ;; *) dir=$PWD/$dir ;; esac
umask go-w

configured() { [ -f "$dir/conf/client.cfg" ]; }
jfs() { "$home/bin/jindo" jfs "$@" --conf "$dir/conf/client.cfg"; }

# Prints the start time of a process, which tells it from a later one with the same pid. Fails if
# the process has exited, reaped or not.
start_time() {
  { read -r stat < "/proc/$1/stat"; } 2> /dev/null || return 1
  # shellcheck disable=SC2086  # The fields after the name are wanted.
  set -- ${stat##*) }
  # The main thread is a zombie while the other threads still hold the ports and the disk.
  { [ "$1" != Z ] || [ "${18}" -gt 1 ]; } && echo "${20}"
}

# running SERVER: also sets $pid.
running() {
  [ -f "$dir/run/$1.pid" ] && read -r pid since < "$dir/run/$1.pid" &&
    now=$(start_time "$pid") && [ "$now" = "$since" ]
}

# The files in $dir say which processes get signals and where the servers write, so they must be
# this user's, and not a copy that still names those of the original.
check_directory() {
  [ -n "$(find "$dir/." -prune -user "$(id -u)" ! -perm -020 ! -perm -002)" ] ||
    die "$dir must belong to you, and must not be writable by others"
  here=$(readlink -f -- "$dir")
  [ -f "$dir/run/directory" ] || return 0
  original=$(cat "$dir/run/directory")
  [ "$original" = "$here" ] ||
    die "$dir was copied or moved from $original. To use it, change the paths in conf/, and delete run/"
}

in_use() { grep -Eqs ":$(printf %04X "$1") 0+:0000 0A " /proc/net/tcp /proc/net/tcp6; }

init() {
  if configured; then die "$dir already has a cluster; its ports and other settings are in $dir/conf"; fi
  case $dir in *,*) die "'$dir' contains a comma, which separates directories in the configuration" ;; esac
  port=${port:-8101}
  for n in 0 2 3 10 12 13 20 22 23 50 51 53; do
    if in_use $((port + n)); then die "port $((port + n)) is in use; choose other ports with --port"; fi
  done
  masters=127.0.0.1:$port,127.0.0.1:$((port + 10)),127.0.0.1:$((port + 20))
  for folder in conf/hadoop log blocks mirror $servers; do mkdir -p "$dir/$folder"; done
  for n in 1 2 3; do
    own=$((port + 10 * (n - 1)))
    cat > "$dir/conf/master-$n.cfg" <<TEXT
namespace.backend.type=raft
namespace.backend.raft.initial-conf=127.0.0.1:$((port + 2)):0,127.0.0.1:$((port + 12)):0,127.0.0.1:$((port + 22)):0
namespace.backend.raft.hostname=127.0.0.1:$((own + 2))
jfs.namespace.server.rpc-address=$masters
namespace.bind-host=127.0.0.1
namespace.rpc.port=$own
namespace.http.port=$((own + 3))
namespace.meta-dir=$dir/master-$n
namespace.mirror.uri=file://$dir/mirror
jfs.namespaces=test
TEXT
  done
  cat > "$dir/conf/data-1.cfg" <<TEXT
storage.namespace.rpc.address=$masters
storage.bind-host=127.0.0.1
storage.advertised-hostname=localhost
storage.rpc.port=$((port + 50))
storage.ipc.port=$((port + 51))
storage.http.port=$((port + 53))
storage.temp-data-dirs=$dir/data-1
jfs.namespaces=test
jfs.namespaces.test.oss.uri=file://$dir/blocks
TEXT
  for file in core-site.xml hdfs-site.xml; do
    sed -e "s/master-1.example.com:8101/127.0.0.1:$port/" -e "s/master-2.example.com:8101/127.0.0.1:$((port + 10))/" \
      -e "s/master-3.example.com:8101/127.0.0.1:$((port + 20))/" "$home/examples/hadoop/$file" > "$dir/conf/hadoop/$file"
  done
  # Last, because it marks the configuration as complete.
  echo "jfs.namespace.server.rpc-address=$masters" > "$dir/conf/client.cfg"
  say "wrote the configuration to $dir/conf"
}

launch() {
  # Otherwise another cluster on these ports could answer the health check in place of this one.
  # shellcheck disable=SC2013  # Each line is one word.
  for wanted in $(sed -n 's/^[a-z.]*\.port=\([1-9][0-9]*\)$/\1/p' "$dir/conf/$1.cfg"); do
    if in_use "$wanted"; then die "port $wanted of $1 is in use by another process"; fi
  done
  case $1 in master-*) program=namespaced ;; *) program=storaged ;; esac
  nohup "$home/bin/$program" --conf "$dir/conf/$1.cfg" < /dev/null >> "$dir/log/$1.log" 2>&1 9<&- &
  echo "$! $(start_time $!)" > "$dir/run/$1.pid"
  say "started $1 (process $!)"
}

# Fails with the end of the log of a server that has exited.
demand_servers() {
  for server in $servers; do
    running "$server" && continue
    tail -n 10 "$dir/log/$server.log" >&2
    die "$server has exited; see $dir/log/$server.log. Use 'stop' to end the other servers"
  done
}

start() {
  if ! configured || { [ -n "$port" ] && ! grep -qx "namespace.rpc.port=$port" "$dir/conf/master-1.cfg"; }; then init; fi
  # The masters count a killed data server as live for a while, so wait for the log of the new one.
  skip=''
  running data-1 || grep -q '^logger\.' "$dir/conf/data-1.cfg" ||
    skip=$(: >> "$dir/log/data-1.log" && wc -c < "$dir/log/data-1.log")
  for server in $servers; do running "$server" || launch "$server"; done
  deadline=$(($(date +%s) + 120))
  until answer="data-1 is not ready" &&
    { [ -z "$skip" ] || tail -c +$((skip + 1)) "$dir/log/data-1.log" | grep -q 'ready for clients$'; } &&
    answer=$(jfs -metaStatus 2>&1 && jfs -report --timeout 5 2>&1); do
    demand_servers
    [ "$(date +%s)" -lt $deadline ] || die "not ready after 2 minutes; the servers keep running, and log to $dir/log:
$answer"
    sleep 1
  done
  demand_servers
  cat <<TEXT
nameraft-cluster: ready. Try:
  "$home/bin/jindo" fs --conf "$dir/conf/client.cfg" -ls /
  hadoop --config "$dir/conf/hadoop" fs -ls /
The status page is /status on port $(sed -n 's/^namespace\.http\.port=//p' "$dir/conf/master-1.cfg").
TEXT
}

stop() {
  result=0
  # The data server goes first, because it reports its stored blocks to the masters as it ends.
  for server in data-1 master-1 master-2 master-3; do
    running "$server" || continue
    kill "$pid"
    left=90
    while running "$server"; do
      if [ $((left -= 1)) = 0 ]; then
        say "$server is still running 90 s after SIGTERM, and gets SIGKILL" >&2
        kill -s KILL "$pid"
        result=1
      fi
      sleep 1
    done
    say "stopped $server"
  done
  return $result
}

status() {
  up=0
  for server in $servers; do
    if running "$server"; then echo "$server: process $pid"; up=$((up + 1)); else echo "$server: not running"; fi
  done
  [ $up -gt 0 ] && jfs -metaStatus && [ $up = 4 ] || exit 1
}

case $action in
  stop | status) configured || die "there is no cluster in $dir; 'start' creates one" ;;
  *) mkdir -p "$dir" || die "cannot create $dir; choose another directory with --dir" ;;
esac
check_directory
if [ "$action" != status ]; then
  exec 9< "$dir"
  flock -n 9 || { say "waiting for another nameraft-cluster in $dir"; flock 9; }
  mkdir -p "$dir/run"
  [ -f "$dir/run/directory" ] || printf '%s\n' "$here" > "$dir/run/directory"
fi
"$action"
