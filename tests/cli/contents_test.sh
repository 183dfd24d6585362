#!/usr/bin/env bash
# Tests the commands that copy contents, with a real master and a data server: imports, copies that
# go on after an interruption, and the report about the cluster.
set -euo pipefail
# shellcheck source=tests/cli/test_cluster.sh
. tests/cli/test_cluster.sh

tree=$work/tree
mkdir -p "$tree/d/e" "$tree/many"
cp server/master/namespaced server/data/storaged cli/jindo ots_mock/server/ots_mock "$work/bin/"
# same PATH: checks that the cluster has the same tree there.
same() {
  rm -rf "$work/back"
  jindo fs -get "$1" "$work/back" || fail "$1 cannot be read"
  diff -r "$tree" "$work/back" || fail "$1 differs from its source"
  [[ $(jindo fs -find "$1" -name '*._COPYING_') == "" ]] || fail "$1 has unfinished files"
}

head -c 3000000 /dev/urandom > "$tree/d/large file"
echo something > "$tree/d/e/small"
touch "$tree/d/empty"
chmod 640 "$tree/d/e/small"
chmod 750 "$tree/d"
for ((i = 0; i < 150; i++)); do echo "$i" > "$tree/many/$i"; done
touch -d '2001-02-03 04:05:06 UTC' "$tree/d/e/small" "$tree/d/e" "$tree/d"

cluster start --masters 1 --data-servers 1 --mirror --set namespace.disk.reserve-bytes=0 --set namespace.log.segment-bytes=4194304 ||
  fail "the cluster does not start"
JINDO_MASTERS=$(cluster masters)
export JINDO_MASTERS

# ---- An import ----
wants 0 "153 files" jindo fs -import "$tree" /in
grep -qF "copied: equal" "$work/out" || fail "the counts are not compared: $(cat "$work/out")"
same /in
export TZ=UTC
wants 0 "2001-02-03 04:05:06 640" jindo fs -stat "%y %a" /in/d/e/small
wants 0 "2001-02-03 04:05:06 750" jindo fs -stat "%y %a" /in/d
wants 0 "there already: 153 files" jindo fs -import "$tree" /in
grep -q "^copied: 0 files" "$work/out" || fail "files were copied again: $(cat "$work/out")"

# The source has changed.
echo SOMETHING > "$tree/d/e/small"
wants 1 "--overwrite replaces such files" jindo fs -import "$tree" /in
wants 0 "copied: 1 files" jindo fs -import --overwrite "$tree" /in
same /in

# The contents follow the names.
wants 0 "0 refused" jindo fs -import --names-only "$tree" /names
wants 0 "copied: 152 files" jindo fs -import "$tree" /names
same /names

# ---- An interrupted import ----
"$work/bin/jindo" fs -import --parallel 1 "$tree" /later > "$work/import.out" 2>&1 &
import=$!
until [[ $(jindo fs -count /later 2> /dev/null | awk '{ print $2 }') -gt 20 ]]; do
  kill -0 "$import" 2> /dev/null || fail "the import ended too early: $(cat "$work/import.out")"
done
kill -INT "$import"
if wait "$import"; then fail "an interrupted import does not fail: $(cat "$work/import.out")"; fi
grep -qF "interrupted. What is copied stays. The same command goes on there" "$work/import.out" ||
  fail "it does not say how to go on: $(cat "$work/import.out")"
[[ $(jindo fs -find /later -name '*._COPYING_') == "" ]] || fail "the import left unfinished files"
wants 0 "failed: 0 files" jindo fs -import "$tree" /later
if grep -q "there already: 0 files" "$work/out"; then fail "everything was copied again"; fi
same /later

# ---- Copies go on ----
jindo fs -put "$tree" /put
jindo fs -rm /put/many/7 /put/d/e/small > /dev/null
wants 0 "2 files copied, 151 already there" jindo fs -put --resume "$tree" /put
same /put
rm "$work/back/many/8"
wants 0 "1 file copied, 152 already there" jindo fs -get --resume /put "$work/back"
diff -r "$tree" "$work/back" || fail "the copy on this machine differs"
jindo fs -cp /put/d /copy
wants 0 "0 files copied, 3 already there" jindo fs -cp --resume /put/d /copy

# ---- What was deleted comes back ----
past() { jindo jfs "$@" --conf "$work/cluster/conf/master-1.cfg"; }
describe() { jindo fs -stat '%n %a %u %g %Y %b %r %o' '/in/d/*' /in/d; jindo fs -getfacl -R /in/d; jindo fs -getfattr -R -d /in/d; jindo fs -count -q /in/d; }
# More blocks than the entry of a file has room for.
head -c 10000000 /dev/urandom > "$tree/d/blocks"
jindo fs -D dfs.blocksize=1048576 -put "$tree/d/blocks" /in/d/blocks
jindo fs -chown -R alice:staff /in/d/e
jindo fs -setfacl -m user:bob:rwx,mask::r--,default:user:carol:r-x /in/d
# A list that has nothing but a mask.
jindo fs -setfacl -m group::r--,mask::rwx /in/d/empty
jindo fs -setfattr -n user.key -v value /in/d/blocks
# What comes back must not inherit this.
jindo fs -setfacl -m default:user:eve:rwx /in
before=$(describe)
jindo fs -rm -r -skipTrash /in/d > /dev/null
deadline=$((SECONDS + 120))
until past -history /in/d/e/small > "$work/history" && grep -q "deleted with /in/d$" "$work/history"; do
  ((SECONDS < deadline)) || fail "the history lacks the deletion: $(cat "$work/history")"
  sleep 0.1
done
wants 0 "The journal goes from " cat "$work/history"
wants 1 "/in/d/e is missing" past -undelete /in/d/e/small
wants 1 "Superuser privilege is required" past -undelete /in/d --user bob
wants 0 "2 directories and 4 files" past -undelete /in/d
same /in
[[ $(describe) == "$before" ]] || fail "the attributes differ: $(diff <(echo "$before") <(describe))"
wants 1 "/in/d exists" past -undelete /in/d
wants 0 "1 file with" past -undelete /in/d/e/small -to /small
wants 0 "SOMETHING" jindo fs -cat /small
wants 1 "there is no such deletion" past -undelete /in/many

# Whoever may write the root can exchange the directory that -undelete works in.
# Runs the command in short slices, and leaves it stopped midway. Fails if it has finished before.
stop_undelete_midway() {
  jindo fs -rm -r -skipTrash /put/many > /dev/null || fail "/put/many cannot be deleted"
  "$work/bin/jindo" jfs -undelete /put/many --threads 1 --conf "$work/cluster/conf/master-1.cfg" > "$work/undelete.out" 2>&1 &
  undelete=$!
  while kill -STOP "$undelete" 2> /dev/null; do
    if [[ $(jindo fs -count '/.restoring-*/.restoring-tree' 2> /dev/null | awk '{ print $2 }') =~ ^[1-9][0-9]?$ ]]; then return 0; fi
    kill -CONT "$undelete"
    sleep 0.02
  done
  wait "$undelete" || fail "-undelete fails: $(cat "$work/undelete.out")"
  return 1
}
jindo fs -chmod 777 /
jindo fs -put "$tree/d/blocks" /put/d/blocks
until stop_undelete_midway; do :; done
staging=$(jindo fs -ls -C -d '/.restoring-*')
jindo fs --user eve -mv "$staging" /aside
jindo fs --user eve -mkdir "$staging"
kill -CONT "$undelete"
wait "$undelete" || fail "-undelete fails after the exchange: $(cat "$work/undelete.out")"
[[ $(jindo fs -ls "$staging") == "" ]] || fail "-undelete wrote into the directory of another user"
jindo fs -rmdir "$staging"
jindo fs -chmod 755 /
same /put

# ---- Backups hold objects ----
wants 0 "held in the block store until" jindo jfs -backup "$work/backup" -holdDays 1
wants 0 "The backup is in" jindo jfs -backup "$work/backup-without" -holdDays 0
if grep -q held "$work/out"; then fail "-holdDays 0 holds objects"; fi
wants 0 "owns its block store already" jindo jfs -claimStore

# ---- fsck ----
wants 0 "path '/in' is HEALTHY" jindo fs -fsck -verify /in /put
wants 0 "/in/d/e/small 10 bytes, 1 block(s):  OK" jindo fs -fsck -files /in/d
wants 2 "does not exist" jindo fs -fsck /nowhere
jindo fs -import --names-only "$tree" /bad > /dev/null
wants 0 "is HEALTHY" jindo fs -fsck /bad
for name in missing corrupt; do
  echo "the object is $name" | jindo fs -put - "/bad/$name"
done
rm "$(grep -rl 'the object is missing' "$work/cluster/blocks")"
object=$(grep -rl 'the object is corrupt' "$work/cluster/blocks")
printf X | dd of="$object" bs=1 seek="$(grep -abo 'corrupt' "$object" | cut -d : -f 1)" conv=notrunc status=none
wants 1 "/bad/missing: MISSING block" jindo fs -fsck /bad
wants 1 "/bad/corrupt: CORRUPT block" jindo fs -fsck -verify /bad
wants 1 "has 2 CORRUPT blocks" jindo fs -fsck -verify -list-corruptfileblocks /bad
deadline=$((SECONDS + 120))
until jindo jfs -report > "$work/out" && grep -qF "Missing Blocks: 1" "$work/out"; do
  ((SECONDS < deadline)) || fail "the report lacks the missing block: $(cat "$work/out")"
  sleep 0.2
done

# ---- The report ----
wants 0 "Ready: yes" jindo jfs -report
wants 0 "Live Nodes: 1" jindo jfs -report
wants 0 "kept for namespace.gc.delay-seconds" jindo jfs -report
wants 0 '"ready": true' jindo jfs -report --json
cluster kill-data 1 > /dev/null
wants 1 "Ready: no, no data server" jindo jfs -report
# The masters notice later that it is gone.
until grep -qF "Live Nodes: 0" "$work/out"; do
  sleep 0.3
  jindo jfs -report > "$work/out" || true
done
wants 1 "Ready: no, no data server is alive" jindo jfs -report
wants 2 "could not be checked" jindo fs -fsck /in/d
wants 1 "give --names-only" jindo fs -import "$tree" /never

# A mirror that is behind has only an earlier deletion.
jindo fs -rm /in/d/empty > /dev/null
wants 0 "1 file with" past -undelete /in/d/empty
jindo jfs -metaDisable -force > /dev/null
jindo fs -rm /in/d/empty > /dev/null
wants 1 "the mirror is at 1:" past -undelete /in/d/empty --timeout 2
echo "passed"
