#!/usr/bin/env bash
# Stock clients with Kerberos, at our masters and at a NameNode. See --help.
set -euo pipefail
# shellcheck source=tests/hadoop/environment.sh
. "$(dirname "${BASH_SOURCE[0]}")/environment.sh"
# shellcheck source=tests/hadoop/secure_environment.sh
. "$hadoop_tests/secure_environment.sh"

usage() {
  cat <<'TEXT'
usage: tests/hadoop/kerberos.sh [--bin DIR]

Starts a KDC, three masters with two data servers, and a NameNode. All have the same settings for
Kerberos, proxy users and services. Hadoop's clients must be served and refused alike by both, with
tickets and with tokens. Then they, jindo and Debian's hdfs-cli write and read blocks with each
protection. The last line is 'N passed, N failed'.
It needs: tools/setup.sh --checks --shell --clients

  --bin DIR  directory of namespaced, storaged and jindo (default: JFS_BIN; without it, they are
             built)
TEXT
}

read_bin_option "$@"
"$hadoop_tests/setup.sh"
need_work
need_masters "$bin_wanted"
start_realm
start_reference reference "${for_servers[@]}" dfs.block.access.token.enable=true
start_secure_masters 2

# Both sides must do the same.
for side in "hdfs://$reference_address" hdfs://test; do
  who=masters no_rule='No rules applied to stray/localhost@JFS.TEST'
  # A NameNode only closes the connection.
  if [[ $side != hdfs://test ]]; then who=NameNode no_rule=EOFException; fi
  expect "$who, superuser" '' shell -mkdir -p /user/alice
  expect "$who, privacy" '' shell -Dhadoop.rpc.protection=privacy -chown alice /user/alice
  expect "$who, integrity" 'Permission denied: user=alice' \
    with_ticket alice shell -Dhadoop.rpc.protection=integrity -mkdir /not-hers
  expect "$who, no ticket" 'Client cannot authenticate via:[TOKEN, KERBEROS]' with_ticket nobody shell -ls /
  expect "$who, SIMPLE" 'SIMPLE authentication is not enabled.  Available:[TOKEN, KERBEROS]' \
    with_ticket nobody shell -Dhadoop.security.authentication=simple -ls /
  expect "$who, no rule" "$no_rule" with_ticket stray shell -ls /
  expect "$who, proxy user" '' with_ticket hive acting_for alice shell -mkdir /user/alice/by-hive
  expect "$who, no proxy user" 'User: alice@JFS.TEST is not allowed to impersonate bob' \
    with_ticket alice acting_for bob shell -ls /
  expect "$who, outside the group" 'User: hive@JFS.TEST is not allowed to impersonate carol' \
    with_ticket hive acting_for carol shell -ls /
  expect "$who, wrong host" 'Unauthorized connection for super-user: oozie@JFS.TEST from IP /127.0.0.1' \
    with_ticket oozie acting_for bob shell -ls /
  expect "$who, blocked" "User eve@JFS.TEST (auth:KERBEROS) is not authorized for protocol interface \
org.apache.hadoop.hdfs.protocol.ClientProtocol: denied by configured ACL" with_ticket eve shell -ls /
  with_ticket nobody run_scenario TokenScenario "$side" "$realm" > "$work/$who.tokens" 2> "$work/$who.log" ||
    tail -n 20 "$work/$who.log"
done
sed 's/^/       /' "$work/masters.tokens"
expect "tokens, all steps" 'a task of a proxy user => alice' cat "$work/masters.tokens"
# Here a NameNode names the principal, and we name its user.
sed -i 's/@JFS.TEST is not authorized/ is not authorized/' "$work/NameNode.tokens"
expect "tokens, as at the NameNode" '' diff "$work/NameNode.tokens" "$work/masters.tokens"
expect "token, fetched" '' with_ticket alice fetch_token "$work/token"

head -c 3000000 /dev/urandom > "$work/file"
expect "contents, written" '' with_ticket alice shell -put "$work/file" /user/alice/file
expect "jindo, contents" '' compare_with_file with_ticket alice jindo_fs -cat file
expect "jindo, a proxy user's directory" ' alice ' jindo_fs -ls -d /user/alice/by-hive
expect "jindo, no ticket" 'run kinit' with_ticket nobody jindo_fs -ls /
expect "jindo, the name of a superuser" 'not allowed to impersonate hdfs' \
  with_ticket alice jindo_fs --user hdfs -ls /
expect "jindo, permissions" 'Permission denied' \
  with_ticket bob jindo_fs -mkdir /not-his
expect "jindo, SIMPLE" 'SIMPLE authentication is not enabled' \
  "$bin/jindo" fs --conf /dev/null --masters "$masters" -ls /
mkdir "$work/go"
sed 's/127\.0\.0\.1/localhost/' "$work/client/hdfs-site.xml" > "$work/go/hdfs-site.xml"
cp "$work/client/core-site.xml" "$work/go"
run_go() { HADOOP_CONF_DIR=$work/go hdfs "$@"; }
expect "hdfs-cli, contents" '' compare_with_file with_ticket alice run_go cat /user/alice/file
expect "hdfs-cli, permissions" 'permission denied' with_ticket bob run_go mkdir /user/alice/bobs

with_ticket alice run_scenario SecureContents none authentication integrity privacy privacy+aes > "$work/contents" \
  2> "$work/contents.log" || tail -n 20 "$work/contents.log"
expect "contents, each protection" 'privacy+aes => the same bytes' cat "$work/contents"
expect "block token" 'its own token => SUCCESS' cat "$work/contents"
for attempt in 'no token' 'a wrong password' 'the token of another block' 'the token of a listing'; do
  expect "block token" "$attempt => ERROR_ACCESS_TOKEN" cat "$work/contents"
done

read_audit() { cat "$work"/masters/master-*/audit.log; }
expect "audit" 'ugi=alice (auth:PROXY) via hive@JFS.TEST (auth:KERBEROS)' read_audit
expect "audit, token" 'ugi=alice@JFS.TEST (auth:TOKEN)' read_audit

cluster change security.client.protocol.acl.blocked=bob
expect "old lists until a refresh" '' with_ticket bob jindo_fs -ls /
expect "refresh" '' run_tool hdfs.tools.DFSAdmin -refreshServiceAcl
expect "new lists" 'denied by configured ACL' with_ticket bob jindo_fs -ls /
echo security.clinet.protocol.acl=alice | tee -a "$work"/masters/conf/master-[23].cfg > /dev/null
expect "refresh with a slip" 'lists of services stay' \
  run_tool hdfs.tools.DFSAdmin -refreshSuperUserGroupsConfiguration
expect "lists after the slip" 'denied by configured ACL' \
  with_ticket bob jindo_fs --masters "${masters##*,}" -ls /
sed -i '/^security\./d' "$work"/masters/conf/master-*.cfg
pkill -HUP -f "namespaced.*$work/masters/"
expect "lists after SIGHUP" '' retry with_ticket bob jindo_fs -ls /

cluster kill-leader
expect "new leader, privacy" '' with_ticket alice shell -Dhadoop.rpc.protection=privacy \
  -Ddfs.client.failover.max.attempts=30 -cp /user/alice/file /user/alice/copy
expect "new leader, contents" '' compare_with_file jindo_fs -cat /user/alice/copy
expect "new leader, token" '' compare_with_file with_token "$work/token" shell -Dhadoop.rpc.protection=privacy \
  -Ddfs.client.failover.max.attempts=30 -cat /user/alice/copy

cluster change dfs.encrypt.data.transfer=true
echo dfs.encrypt.data.transfer=true | tee -a "$work"/masters/conf/data-*.cfg > /dev/null
cluster restart
with_token "$work/token" run_scenario SecureContents none none+aes > "$work/contents" 2> "$work/contents.log" ||
  tail -n 20 "$work/contents.log"
expect "encrypted, by a token from before the start" 'none+aes => the same bytes' cat "$work/contents"
expect "encrypted, without a login" 'its own token => ERROR this data server demands authentication' cat "$work/contents"
expect "encrypted, hdfs-cli writes" '' with_ticket alice run_go put "$work/file" /user/alice/by-go
expect "encrypted, jindo reads" '' compare_with_file jindo_fs -cat /user/alice/by-go
expect "encrypted, jindo writes" '' jindo_fs -put "$work/file" /user/alice/by-jindo
expect "encrypted, hdfs-cli reads" '' compare_with_file run_go cat /user/alice/by-jindo

echo "$passed passed, $failed failed"
((failed == 0))
