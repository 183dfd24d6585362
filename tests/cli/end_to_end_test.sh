#!/usr/bin/env bash
# Tests the tools with three real masters. Imports a tree, and kills and restarts the leader. The
# checker must find nothing wrong. After some corruption, it must find exactly that.
set -euo pipefail
# shellcheck source=tests/cli/test_cluster.sh
. tests/cli/test_cluster.sh

mkdir -p "$work/tree/d/e" "$work/tree/full"
cp server/master/namespaced cli/jindo "$work/bin/"

echo something > "$work/tree/d/file with blanks"
echo more > "$work/tree/d/e/deep"
touch "$work/tree/d/co:lon"
ln -s file "$work/tree/link"
chmod 750 "$work/tree/d"
for ((i = 0; i < 1500; i++)); do echo "$i" > "$work/tree/full/$i"; done
touch -d '2001-02-03 04:05:06 UTC' "$work/tree/d/e" "$work/tree/d/e/deep" "$work/tree/d" "$work/tree"

# The sandbox may be small.
cluster start --data-servers 0 --set namespace.disk.reserve-bytes=0 --set namespace.log.segment-bytes=4194304 ||
  fail "the cluster does not start"
JINDO_MASTERS=$(cluster masters)
export JINDO_MASTERS

wants 0 "LEADER 127.0.0.1:" jindo jfs -metaStatus
wants 0 "counts: 4 directories, 1502 files" jindo fs -import --names-only "$work/tree" jfs://test/in --log "$work/in.ack" --skipped "$work/skipped"
grep -qx "$(printf "name with ':'\td/co:lon")" "$work/skipped" || fail "the skipped name is not listed"
grep -qx "$(printf 'symbolic link\tlink')" "$work/skipped" || fail "the skipped link is not listed"
TZ=UTC wants 0 "2001-02-03 04:05 /in/d" jindo fs -ls -d /in/d
wants 0 "drwxr-x---" jindo fs -ls -d /in/d
TZ=UTC wants 0 "2001-02-03 04:05:06" jindo fs -stat /in
wants 0 "           1            1                  5 /in/d/e" jindo fs -count /in/d/e
# This directory needs more than one page of a listing.
[[ $(jindo fs -ls -C /in/full | sort -u | wc -l) == 1500 ]] || fail "the listing of /in/full is incomplete"
wants 1 "ls: \`/nowhere': No such file or directory" jindo fs -ls /nowhere
wants 255 "Unknown command" jindo fs -frobnicate
wants 0 "-find <path> ... <expression> ... :" jindo fs -help find
wants 255 "-mkdir: Not enough arguments: expected 1 but got 0" jindo fs -mkdir
wants 0 "/in/d/e/deep" jindo fs -find /in -name 'd?ep'
# Reading ahead over several connections must not change the output.
[[ $(jindo fs -ls -R -C /in | md5sum) == $(jindo fs --parallel 0 -ls -R -C /in | md5sum) ]] ||
  fail "the listing of the tree depends on --parallel"
jindo fs -mkdir -p /own/sub
jindo fs -touchz /own/f /own/sub/g
jindo fs -chmod -R o-rwx /own
wants 0 "-rw-r-----" jindo fs -ls /own
jindo fs -setfacl -m user:bob:r-- /own/f
wants 0 "user:bob:r--" jindo fs -getfacl -R /own
jindo fs -setfattr -n user.key -v 0x76 /own/f
wants 0 'user.key="v"' jindo fs -getfattr -d /own/f
wants 1 "Permission denied: user=carol" jindo fs --user carol -ls /own
wants 0 "INFO fs.TrashPolicyDefault: Moved: 'jfs://test/own/sub' to trash" jindo fs -D fs.trash.interval=60 -rm -r /own/sub
wants 0 ".Trash/Current/own/sub/g" jindo fs -ls -R -C .Trash
wants 1 "4 refused" jindo fs -import --names-only "$work/tree/d" /guest --user guest --no-owner --log "$work/guest.ack"
wants 0 '{"path":"/own/f","type":"FILE",' jindo jfs -dumpMetadata -work-dir "$work"
wants 0 "/in/d/file with blanks|3|" jindo jfs -dumpMetadata -format delimited -delimiter '|' -work-dir "$work"
wants 1 "name one of these namespaces: test" jindo jfs -dumpMetadata -namespace other -work-dir "$work"
jindo jfs -dumpMetadata -work-dir "$work" 2> /dev/null | head -n 1 > /dev/null || true
[[ -z $(find "$work" -maxdepth 1 -name 'nameraft-dump-*') ]] || fail "-dumpMetadata leaves its download behind"
wants 1 "Superuser privilege is required" jindo jfs -dumpMetadata -work-dir "$work" --user carol

cluster kill-leader
wants 0 "wrong 0, refused-but-present 0" jindo fs -verify "$work/in.ack" "$work/guest.ack"
wants 1 "UNREACHABLE" jindo jfs -metaStatus
# One master is down. Later it has to catch up with this import.
wants 0 "0 refused" jindo fs -import --names-only "$work/tree" /again --log "$work/again.ack"
cluster start || fail "the killed master does not come back"
wants 0 "EQUAL" jindo jfs -stateHash --wait 30
cluster restart || fail "the cluster does not restart"
wants 0 "EQUAL" jindo jfs -stateHash --wait 30
wants 0 "missing 0, wrong 0, refused-but-present 0" jindo fs -verify "$work/in.ack" "$work/again.ack" "$work/guest.ack"
wants 0 "leads now" jindo jfs -transferLeadership

# The checker must find all corruption. Each change also changes the time of its directory.
jindo fs -rm /in/full/7
wants 1 "missing 1, wrong 1, refused-but-present 0" jindo fs -verify "$work/in.ack"
wants 1 "/in/full/7: acknowledged, but it does not exist" jindo fs -verify "$work/in.ack"
jindo fs -rm /in/full/8
jindo fs -touchz /in/full/8
wants 1 "missing 1, wrong 2, refused-but-present 0" jindo fs -verify "$work/in.ack"
wants 1 "length is 0, acknowledged was 2" jindo fs -verify "$work/in.ack"
jindo fs -mkdir /guest
wants 1 "refused-but-present 1" jindo fs -verify "$work/guest.ack"
# This changes the time of the last access, which -verify checks.
wants 1 "no data server has it" jindo fs -cat /again/d/e/deep

# Masters write the last lines of their audit logs when they end.
jindo fs --user carol -ls /own 2> /dev/null || true
cluster stop
find "$work/cluster" -name audit.log -exec cat {} + | tr '\t' ' ' > "$work/audit"
wants 0 "allowed=true ugi=$(id -un) (auth:SIMPLE) ip=/127.0.0.1 cmd=delete src=/in/full/7 dst=null" cat "$work/audit"
wants 0 "allowed=false ugi=carol (auth:SIMPLE) ip=/127.0.0.1 cmd=listStatus src=/own " cat "$work/audit"
wants 0 "cmd=create src=/again/d/e/deep " cat "$work/audit"
wants 0 "cmd=transferLeadership " cat "$work/audit"
echo "passed"
