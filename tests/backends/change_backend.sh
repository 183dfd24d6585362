#!/usr/bin/env bash
# Takes real files through all backends, as docs/operating/mirror.md says. See --help.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=tools/import_load.sh
. tools/import_load.sh
# shellcheck source=tools/lost_cluster.sh
. tools/lost_cluster.sh

usage() {
  cat <<'TEXT'
usage: tests/backends/change_backend.sh [--tree DIR] [--bin DIR]

Imports DIR (default: /usr/share/doc) with its contents into three masters with namespace.backend.type=raft. Then it changes
the backend: to ots, back to raft, to rocksdb, and to ots again. After each change, the listing and all contents must be as
before, and the cluster must take a new file.

  --bin DIR   take namespaced, storaged, jindo and ots_mock from DIR instead of building them
TEXT
}

tree=/usr/share/doc bin=''
while (($# > 0)); do
  case "$1" in
    --tree) tree=${2:?--tree needs a directory}; shift ;;
    --bin) bin=${2:?--bin needs a directory}; shift ;;
    -h | --help) usage; exit 0 ;;
    *) usage >&2; exit 2 ;;
  esac
  shift
done

work=$(mktemp -d "${TMPDIR:-/tmp}/jfs-backends-XXXXXX")
cluster() { tools/cluster "$@" --dir "$work"; }
jindo() { "$work/bin/jindo" "$@"; }
trap 'cluster stop > /dev/null || true; echo "change_backend: failed. Logs and data are left in $work" >&2' EXIT

# Prints all names, and a checksum of each file.
describe() {
  jindo fs -ls -R /
  jindo fs -get /data "$work/back"
  (cd "$work/back" && find . -type f -exec sha256sum {} + | sort)
  rm -rf "$work/back"
}

# change_to BACKEND: replaces all keys of the backend, and starts masters with empty disks.
change_to() {
  local backend=$1 number
  wait_for_synced 120
  cluster stop
  cluster wipe
  sed -i '/^namespace\.backend\./d' "$work"/conf/master-*.cfg
  case $backend in
    raft) for number in 1 2 3; do cat "$work/raft-$number.keys" >> "$work/conf/master-$number.cfg"; done ;;
    rocksdb)
      rm "$work"/conf/master-[23].cfg
      JINDO_MASTERS=${JINDO_MASTERS%%,*}
      cluster change "jfs.namespace.server.rpc-address=$JINDO_MASTERS"
      ;;
  esac
  cluster change "namespace.backend.type=$backend"
  if [[ $backend == ots ]]; then
    cluster change namespace.backend.ots.recovery.mode=true
    cluster start
    wait_for_synced 300
    cluster change namespace.backend.ots.recovery.mode=false
    cluster restart
  else
    begin_recovery
    wait_for_recovered 300
    end_recovery
  fi
}

if [[ -z $bin ]]; then build_programs "$work/bin"; else install -D -t "$work/bin" "$bin"/{namespaced,storaged,jindo,ots_mock}; fi
# The masters before have ended for certain, so the next ones need not wait long.
cluster start --mirror --set namespace.ots.seal-after-ms=3000 > "$work/steps.out"
for number in 1 2 3; do grep '^namespace\.backend\.' "$work/conf/master-$number.cfg" > "$work/raft-$number.keys"; done
JINDO_MASTERS=$(cluster masters)
export JINDO_MASTERS
jindo fs -import "$tree" /data --quiet

before=raft
for backend in ots raft rocksdb ots; do
  describe > "$work/before"
  began=$SECONDS
  change_to "$backend" >> "$work/steps.out"
  took=$((SECONDS - began))
  describe > "$work/after"
  diff "$work/before" "$work/after"
  jindo fs -put "$work/after" "/data/from-$before-to-$backend"
  echo "$before -> $backend in $took s: the same $(grep -c '^-' "$work/after") files and contents; position $(recovered_position)"
  before=$backend
done
cluster stop > /dev/null
trap - EXIT
rm -rf "$work"
echo "change_backend: all changes held"
