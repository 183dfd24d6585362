#!/usr/bin/env bash
# Tokens, time and the mirror. See --help.
set -euo pipefail
# shellcheck source=tests/hadoop/environment.sh
. "$(dirname "${BASH_SOURCE[0]}")/environment.sh"
# shellcheck source=tests/hadoop/secure_environment.sh
. "$hadoop_tests/secure_environment.sh"
# shellcheck source=tools/lost_cluster.sh
. "$repository/tools/lost_cluster.sh"

usage() {
  cat <<'TEXT'
usage: tests/hadoop/secure_recovery.sh [--bin DIR]

Starts three masters with Kerberos and a mirror. A deleted file must come back, and a token must
expire. Then all disks are lost, and the recovered cluster must refuse an old token. The last line
is 'N passed, N failed'. It takes two minutes, and needs: tools/setup.sh --checks --shell

  --bin DIR  directory of namespaced, storaged, jindo and ots_mock (default: JFS_BIN; without it,
             they are built)
TEXT
}

read_bin_option "$@"
"$hadoop_tests/setup.sh"
need_work
need_masters "$bin_wanted"
start_realm
start_secure_masters 1 --mirror
side=hdfs://test
jindo_jfs() { "$bin/jindo" jfs "$@" --conf "$work/masters/conf/master-1.cfg"; }
says() { [[ $("${@:2}" 2>&1 || true) == *"$1"* ]]; }

head -c 300000 /dev/urandom > "$work/file"
jindo_fs -put "$work/file" /file
jindo_fs -rm -skipTrash /file > /dev/null
expect "undelete" '' jindo_jfs -undelete /file
expect "undelete, contents" '' compare_with_file jindo_fs -cat /file

expect "token, fetched" '' with_ticket alice fetch_token "$work/old"
cluster change dfs.namenode.delegation.token.renew-interval=1000
cluster restart
expect "short token, fetched" '' with_ticket alice fetch_token "$work/short"
expect "short token, expired" '' retry says 'has expired' with_token "$work/short" shell -ls /
expect "token, still good" /file with_token "$work/old" shell -ls /
expect "mirror, complete" 'different 0' jindo_jfs -metaVerify

cluster kill-all
cluster wipe
begin_recovery
until says state=FINISH jindo_jfs -metaStatus; do
  ((SECONDS < 900)) || die "the recovery does not end"
  sleep 1
done
expect "recovery mode, the old token" "can't be found" with_token "$work/old" shell -ls /
end_recovery
retry jindo_fs -mkdir /new 2> /dev/null || die "the recovered cluster takes no changes"
expect "recovered, a ticket" /file with_ticket alice shell -ls /
expect "recovered, the old token" 'The cluster was recovered since then' with_token "$work/old" shell -ls /

echo "$passed passed, $failed failed"
((failed == 0))
