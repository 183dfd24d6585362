#!/usr/bin/env bash
# Runs a whole cluster on a real store with S3, whose answers are disturbed. See --help.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

usage() {
  cat <<'TEXT'
usage: tests/s3/cluster.sh [--bin DIR] [--share PART] [--seed N]

Runs a master and two data servers that keep blocks in a bucket. fault_proxy.py is between them and the store, and disturbs
requests. Writes, appends and reads files of 1 byte to 100 MiB, also while data servers are killed and while the store is away.
Every file that was closed must read back as it was, also with faults. Deleted files must disappear from the bucket, which takes
ten minutes. The last line is 'N passed, N failed'.

The store is that of JFS_S3_ENDPOINT, JFS_S3_ACCESS_KEY and JFS_S3_SECRET. Without them, tests/s3/swift.sh starts one.

  --bin DIR     directory of namespaced, storaged and jindo (default: JFS_BIN, else the last build)
  --share PART  disturbs this part of all requests (default: 0.15)
  --seed N      seed of the faults, and of the moments at which data servers are killed
TEXT
}

arguments=("$@") bin=${JFS_BIN:-} share=0.15 seed=$$
while (($# > 0)); do
  case "$1" in
    --bin) bin=${2:?--bin needs a directory}; shift ;;
    --share) share=${2:?--share needs a number}; shift ;;
    --seed) seed=${2:?--seed needs a number}; shift ;;
    -h | --help) usage; exit 0 ;;
    *) usage >&2; echo "cluster.sh: unknown option '$1'" >&2; exit 1 ;;
  esac
  shift
done
if [[ -z ${JFS_S3_ENDPOINT:-} ]]; then exec tests/s3/swift.sh --run tests/s3/cluster.sh "${arguments[@]}"; fi
RANDOM=$seed
echo "seed $seed"

work=$(mktemp -d "${TMPDIR:-/var/tmp}/jfs-s3-cluster-XXXXXX")
proxy_pid=''
at_end() {
  local status=$?
  trap - EXIT
  if [[ -d $work/cluster/conf ]]; then cluster stop > /dev/null 2>&1 || true; fi
  if [[ -n $proxy_pid ]]; then kill "$proxy_pid" 2> /dev/null || true; fi
  wait
  if ((status == 0)); then rm -rf "$work"; else echo "cluster.sh: logs and data are left in $work" >&2; fi
  exit "$status"
}
trap at_end EXIT
die() {
  echo "cluster.sh: $*" >&2
  exit 1
}
cluster() { tools/cluster "$@" --dir "$work/cluster" ${bin:+--bin "$bin"}; }
# A command that waits for ever must not stop the test.
jindo() { timeout 900 "${bin:-bazel-bin/cli}/jindo" "$@"; }

# ---- the proxy and the bucket ----

python3 tests/s3/fault_proxy.py --to "${JFS_S3_ENDPOINT#http://}" --seed "$seed" > "$work/proxy.out" 2> "$work/proxy.log" &
proxy_pid=$!
until [[ -s $work/proxy.out ]]; do
  kill -0 "$proxy_pid" 2> /dev/null || die "the proxy does not start: $(cat "$work/proxy.log")"
  sleep 0.1
done
proxy=$(head -n 1 "$work/proxy.out")
# tell_proxy share PART, tell_proxy outage SECONDS
tell_proxy() { curl -sf -X POST "$proxy/-/$1/$2"; }
# count GROUP NAME: prints how often the proxy has seen this.
count() { curl -sf "$proxy/-/counts" | python3 -c 'import json, sys; print(json.load(sys.stdin)[sys.argv[1]].get(sys.argv[2], 0))' "$@"; }

bucket=jfs-cluster-$(date +%s)
# ask_store METHOD QUERY: prints the answer of the store itself about the bucket. The key is in the address, because it may
# have a colon.
ask_store() {
  curl -sS --fail-with-body -X "$1" --aws-sigv4 aws:amz:us-east-1:s3 -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' \
    "http://${JFS_S3_ACCESS_KEY//:/%3A}:$JFS_S3_SECRET@${JFS_S3_ENDPOINT#http://}/$bucket$2"
}
# Prints the names of all objects with blocks.
objects() {
  ask_store GET '?list-type=2' > "$work/objects.xml" || return
  if grep -q '<IsTruncated>true' "$work/objects.xml"; then die "there are more than 1,000 objects"; fi
  grep -o '<Key>[^<]*' "$work/objects.xml" | cut -c 6- | grep -v '/volume$' | sort || true
}
ask_store PUT '' || die "cannot make a bucket"

# ---- checks ----

passed=0 failed=0
# check WHAT COMMAND...: the command succeeds.
check() {
  local what=$1 output began=$SECONDS
  shift
  if output=$("$@" 2>&1 < /dev/null); then
    echo "ok: $what ($((SECONDS - began)) s)"
    passed=$((passed + 1))
  else
    echo "FAILED: $what: $* ($((SECONDS - began)) s)"
    tail -n 20 <<< "$output"
    failed=$((failed + 1))
  fi
}

# same NAME...: the cluster has the same bytes as the directory or file $work/NAME.
same() {
  local name
  for name in "$@"; do
    rm -rf "$work/back"
    jindo fs -get "/$name" "$work/back" && diff -r "$work/$name" "$work/back" || return
  done
}

# make_file NAME BYTES: makes a file that is unlike all others.
make_file() { head -c "$2" /dev/urandom > "$work/$1"; }

# put_all NAME...: copies several at once. Each must succeed.
put_all() {
  local name pids=() pid status=0
  for name in "$@"; do jindo fs -put "$work/$name" "/$name" & pids+=($!); done
  for pid in "${pids[@]}"; do wait "$pid" || status=1; done
  return "$status"
}

cluster start --masters 1 --data-servers 2 --set-data "jfs.namespaces.test.oss.uri=s3://$bucket/some/directory" \
  --set-data "jfs.namespaces.test.oss.endpoint=$proxy" --set-data "jfs.namespaces.test.oss.access.key=$JFS_S3_ACCESS_KEY" \
  --set-data "jfs.namespaces.test.oss.access.secret=$JFS_S3_SECRET" > "$work/start.out" 2>&1 || die "$(cat "$work/start.out")"
JINDO_MASTERS=$(cluster masters)
export JINDO_MASTERS

tell_proxy share "$share"

# ---- delete, and look at the bucket at the end ----

mkdir "$work/deleted"
for bytes in 1 1000 1000000 20000000; do make_file "deleted/$bytes" "$bytes"; done
check 'write files, to delete them' put_all deleted
objects > "$work/deleted.objects"
check 'they are in the bucket' test "$(wc -l < "$work/deleted.objects")" -eq 4
check 'delete them' jindo fs -rm -r -skipTrash /deleted

# ---- files of all lengths ----

mkdir "$work/lengths"
# An object is a bit longer than its block. Those around 8 MiB change from one request to several.
part=$((8 << 20))
for bytes in 1 511 512 513 65536 1000000 $((part - 66000)) $((part - 65000)) $part $((part + 1)) 50000000; do
  make_file "lengths/$bytes" "$bytes"
done
make_file large $((100 << 20))
check 'write files of all lengths, several at once' put_all lengths large
check 'read them' same lengths
check 'read a large one' same large

append_all() {
  local file pids=() pid status=0
  for file in "$work"/lengths/*; do
    jindo fs -appendToFile "$work/more" "/lengths/${file##*/}" & pids+=($!)
    cat "$work/more" >> "$file"
  done
  for pid in "${pids[@]}"; do wait "$pid" || status=1; done
  return "$status"
}
for bytes in 3 700000; do
  make_file more "$bytes"
  check "append $bytes bytes to each" append_all
  check 'read what was appended' same lengths
done

# ---- data servers are killed ----

# put_and_kill SERVER NAME...: kills a data server while files are written, and starts it again.
put_and_kill() {
  local server=$1 pid status=0
  shift
  put_all "$@" &
  pid=$!
  sleep "$((RANDOM % 4)).$((RANDOM % 10))"
  cluster kill-data "$server"
  sleep "$((RANDOM % 3))"
  cluster start || status=$?
  wait "$pid" || status=$?
  return "$status"
}
for round in 1 2 3 4; do
  for n in 1 2 3; do make_file "killed-$round-$n" $((RANDOM * 1000)); done
  check "kill a data server while files are written" put_and_kill $((round % 2 + 1)) "killed-$round"-{1,2,3}
  check 'read them' same "killed-$round"-{1,2,3}
done

# ---- the writer and all data servers are killed ----

# What a reader has seen of an open file must stay. jindo sends its bytes at the latest when it has waited for 30 s for more.
make_file open 3000000
make_file more 1000
lose_writer() {
  local writer bytes=0 deadline=$((SECONDS + 300))
  mkfifo "$work/pipe"
  "${bin:-bazel-bin/cli}/jindo" fs -appendToFile - /open < "$work/pipe" &
  writer=$!
  exec {pipe}> "$work/pipe"
  cat "$work/open" >&"$pipe"
  until ((bytes == 3000000)); do
    if ((SECONDS > deadline)); then echo "a reader sees only $bytes bytes"; return 1; fi
    sleep 1
    bytes=$(jindo fs -cat /open 2> /dev/null | wc -c)
  done
  kill -KILL "$writer"
  cluster kill-data 1 && cluster kill-data 2 && cluster start || return
  exec {pipe}>&-
  # Another writer gets the file when the lease of the first one has ended.
  until jindo fs -appendToFile "$work/more" /open; do
    if ((SECONDS > deadline)); then return 1; fi
    sleep 5
  done
  cat "$work/more" >> "$work/open"
}
check 'kill a writer and all data servers, and append to the open file' lose_writer
check 'read it' same open

# ---- the store is away ----

make_file short-outage 30000000
put_during_outage() { tell_proxy outage 40 && put_all short-outage; }
check 'write while the store is away for 40 s' put_during_outage
check 'read it' same short-outage

# In a longer outage, the command tries several times, and then fails with a reason.
make_file long-outage 1000000
tell_proxy outage 1000
began=$SECONDS
if jindo fs -put "$work/long-outage" /long-outage > "$work/outage.out" 2>&1; then
  check 'nothing is acknowledged without the store' false
else
  check 'the error without the store has a reason' grep -i 'store\|data server' "$work/outage.out"
  echo "  after $((SECONDS - began)) s: $(tail -n 1 "$work/outage.out")"
fi
tell_proxy outage 0
check 'write it again' jindo fs -put -f "$work/long-outage" /long-outage
check 'read it' same long-outage

# ---- the cache ----

# Only one server is left, and its cache is empty.
cluster kill-data 1 > /dev/null
cluster start > /dev/null
cluster kill-data 2 > /dev/null
tell_proxy share 0
before=$(count requests 'GET object')
check 'read a file for the first time' same short-outage
first=$(count requests 'GET object')
check 'it comes from the store' test "$first" -gt "$before"
check 'read it again' same short-outage
second=$(count requests 'GET object')
check 'it comes from the cache' test "$second" -eq "$first"
cluster start > /dev/null
tell_proxy share "$share"

# ---- the end ----

check 'read everything once more' same lengths large open short-outage long-outage killed-{1..4}-{1..3}
for fault in late lost answer-lost doubled cut busy outage; do
  check "there were faults: $fault" test "$(count faults "$fault")" -gt 0
done
deleted_are_gone() {
  local deadline=$((SECONDS + 1800))
  until objects > "$work/now.objects" && [[ -z $(comm -12 "$work/deleted.objects" "$work/now.objects") ]]; do
    if ((SECONDS > deadline)); then comm -12 "$work/deleted.objects" "$work/now.objects"; return 1; fi
    sleep 5
  done
}
check 'the deleted files are not in the bucket any more' deleted_are_gone
echo "unfinished uploads in the bucket: $(ask_store GET '?uploads=' | grep -o '<UploadId>' | wc -l)"
echo "the proxy: $(curl -s "$proxy/-/counts")"
echo "$passed passed, $failed failed"
((failed == 0))
