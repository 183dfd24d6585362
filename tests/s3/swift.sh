#!/usr/bin/env bash
# Runs a test against a real store with S3: OpenStack Swift, from Debian's packages. See --help.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

usage() {
  cat <<'TEXT'
usage: tests/s3/swift.sh COMMAND...

Starts OpenStack Swift with its S3 interface on the loopback interface, runs the command, and ends Swift. The command
finds the store in JFS_S3_ENDPOINT, JFS_S3_ACCESS_KEY and JFS_S3_SECRET. Swift checks signatures, and refuses what
Amazon refuses.

Needs root: to install Swift's packages if they are missing, and to give Swift a configuration of its own.
TEXT
}

case ${1:-} in
  -h | --help) usage; exit 0 ;;
  "" | -*) usage >&2; exit 2 ;;
esac

KINDS=(account container object)
packages=(swift-proxy "${KINDS[@]/#/swift-}")
dpkg-query -W "${packages[@]}" > /dev/null 2>&1 ||
  DEBIAN_FRONTEND=noninteractive apt-get -q install -y --no-install-recommends "${packages[@]}"

# Swift keeps metadata in extended attributes, which /tmp may not have.
work=$(mktemp -d /var/tmp/jfs-swift-XXXXXX)
port=${JFS_SWIFT_PORT:-18080} servers=()
cleanup() {
  for server in "${servers[@]}"; do kill "$server" 2> /dev/null || true; done
  wait
  rm -rf "$work"
}
trap cleanup EXIT

# Writes the configuration of one server. Arguments: name, port, and the lines for [DEFAULT]; the rest comes from stdin.
configure() {
  {
    printf '[DEFAULT]\nbind_ip = 127.0.0.1\nbind_port = %s\nworkers = 0\nuser = root\nlog_level = ERROR\n%s\n' "$2" "$3"
    cat
  } > "$work/etc/$1-server.conf"
}

# Each server sees the configuration in the place where it looks for it.
start() {
  # shellcheck disable=SC2016  # the inner shell expands
  unshare --mount sh -c 'mount --bind "$1/etc" /etc/swift && exec "swift-$2-server" "/etc/swift/$2-server.conf"' \
    sh "$work" "$1" > "$work/$1.log" 2>&1 &
  servers+=($!)
}

mkdir -p "$work/etc" "$work/node/disk"
printf '[swift-hash]\nswift_hash_path_suffix = s\nswift_hash_path_prefix = p\n' > "$work/etc/swift.conf"
for i in "${!KINDS[@]}"; do
  kind=${KINDS[$i]} kind_port=$((port + 1 + i))
  configure "$kind" $kind_port "devices = $work/node
mount_check = false" <<< "[pipeline:main]
pipeline = $kind-server
[app:$kind-server]
use = egg:swift#$kind"
  (
    cd "$work/etc"
    swift-ring-builder "$kind.builder" create 4 1 0
    swift-ring-builder "$kind.builder" add "r1z1-127.0.0.1:$kind_port/disk" 1
    swift-ring-builder "$kind.builder" rebalance
  ) > /dev/null
  start "$kind"
done
filters=(catch_errors gatekeeper cache listing_formats bulk s3api tempauth copy slo dlo versioned_writes)
declare -A options=(
  [s3api]="location = us-east-1"
  [tempauth]="user_test_tester = testing .admin"
  [versioned_writes]="allow_versioned_writes = true"
)
{
  printf '[pipeline:main]\npipeline = %s proxy-server\n' "${filters[*]}"
  printf '[app:proxy-server]\nuse = egg:swift#proxy\naccount_autocreate = true\n'
  for filter in "${filters[@]}"; do
    printf '[filter:%s]\nuse = egg:swift#%s\n%s\n' "$filter" "${filter/#cache/memcache}" "${options[$filter]:-}"
  done
} | configure proxy "$port" ""
start proxy

curl -s -o "$work/answer" --retry 60 --retry-delay 1 --retry-connrefused "http://127.0.0.1:$port/" || {
  cat "$work"/*.log >&2
  echo "swift: the servers did not start within a minute" >&2
  exit 1
}
JFS_S3_ENDPOINT=http://127.0.0.1:$port JFS_S3_ACCESS_KEY=test:tester JFS_S3_SECRET=testing "$@"
