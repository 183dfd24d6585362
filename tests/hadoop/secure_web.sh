#!/usr/bin/env bash
# HTTP with Kerberos and TLS. See --help.
set -euo pipefail
# shellcheck source=tests/hadoop/environment.sh
. "$(dirname "${BASH_SOURCE[0]}")/environment.sh"
# shellcheck source=tests/hadoop/secure_environment.sh
. "$hadoop_tests/secure_environment.sh"

usage() {
  cat <<'TEXT'
usage: tests/hadoop/secure_web.sh [--bin DIR]

Starts a KDC, and three masters with a data server. curl and Hadoop's client use the pages and
WebHDFS with tickets and tokens. Then the masters get certificates, and curl uses HTTPS. At the end, a
master reaches its mirror through TLS. The last line is 'N passed, N failed'.
It needs: tools/setup.sh --checks --shell

  --bin DIR  directory of namespaced, storaged, jindo and ots_mock (default: JFS_BIN; without it,
             they are built)
TEXT
}

read_bin_option "$@"
"$hadoop_tests/setup.sh"
need_work
need_masters "$bin_wanted"
start_realm
data_settings+=(hadoop.http.authentication.type=kerberos "${for_web[@]}")
start_secure_masters 1 hadoop.http.authentication.type=kerberos dfs.webhdfs.enabled=true
find_port() { sed -n 's/^[a-z]*\.http\.port=//p' "$work/masters/conf/$1.cfg"; }
master=localhost:$(find_port master-1) data=localhost:$(find_port data-1)
ask() { curl --silent --show-error --noproxy '*' --location --write-out ' status %{http_code}' "$@"; }
# as USER ARGUMENTS...
as() { with_ticket "$1" ask --negotiate --user : "${@:2}"; }

for port in "$master" "$data"; do
  expect "a page without a ticket" 'status 401' ask "http://$port/metrics"
  expect "a page with a ticket" 'status 200' as bob "http://$port/metrics"
  expect "liveness" 'status 200' ask "http://$port/livez"
done
expect "no ticket, but some bytes" 'status 401' ask --header 'Authorization: Negotiate AAAA' "http://$master/status"
expect "a page with the prefix of WebHDFS" 'status 401' ask --path-as-is "http://$master/webhdfs/v1/../../status"

jindo_fs -mkdir -p /user/alice
jindo_fs -chown alice /user/alice
head -c 300000 /dev/urandom > "$work/file"
web=http://$master/webhdfs/v1
expect "WebHDFS, only a name" 'status 401' ask "$web/?op=LISTSTATUS&user.name=hdfs"
expect "WebHDFS, a ticket and a name" 'Permission denied: user=alice' as alice -X PUT "$web/x?op=MKDIRS&user.name=hdfs"
expect "WebHDFS, home" '"/user/alice"' as alice "$web/?op=GETHOMEDIRECTORY"
expect "WebHDFS, write" 'status 201' as alice --upload-file "$work/file" "$web/user/alice/file?op=CREATE&data=true"
expect "WebHDFS, read" '' compare_with_file as alice --write-out '' "$web/user/alice/file?op=OPEN"
expect "WebHDFS, a proxy user" 'status 200' as hive -X PUT "$web/user/alice/by-hive?op=MKDIRS&doas=alice"
expect "WebHDFS, no proxy user" 'bob@JFS.TEST is not allowed to impersonate alice' as bob "$web/?op=LISTSTATUS&doas=alice"
expect "WebHDFS, blocked" 'denied by configured ACL' as eve "$web/?op=LISTSTATUS"
expect "WebHDFS, no rule" 'No rules applied' as stray "$web/?op=LISTSTATUS"
with_ticket nobody run_scenario TokenScenario "webhdfs://$master" "$realm" > "$work/tokens" 2> "$work/tokens.log" ||
  tail -n 20 "$work/tokens.log"
for line in 'a task => alice' 'the renewer renews => 24 hours' 'the renewer cancels => done' 'Mismatched response' \
  "a task with a cancelled token => InvalidToken" 'a task of a proxy user => alice'; do
  expect "WebHDFS, tokens" "$line" cat "$work/tokens"
done

# certify NAME AUTHORITY EXTENSION: without an authority, it signs itself.
certify() {
  local signer=()
  if [[ $2 ]]; then signer=(-CA "$work/$2.pem" -CAkey "$work/$2.key" -addext basicConstraints=CA:FALSE); fi
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 1 -subj "/CN=$1" "${signer[@]}" -addext "$3" \
    -keyout "$work/$1.key" -out "$work/$1.pem" 2> /dev/null
}
certify ours '' keyUsage=keyCertSign
certify theirs '' keyUsage=keyCertSign
certify server ours subjectAltName=DNS:localhost
certify monitor ours extendedKeyUsage=clientAuth
certify mail ours extendedKeyUsage=emailProtection
certify stranger theirs extendedKeyUsage=clientAuth
check_master() { "$bin/namespaced" --conf "$work/masters/conf/master-1.cfg" --check-config "$@"; }
expect "a key of another certificate" 'cannot be used' check_master \
  "--namespace.http.certificate-file=$work/server.pem" "--namespace.http.key-file=$work/monitor.key"
cluster change "namespace.http.certificate-file=$work/server.pem" "namespace.http.key-file=$work/server.key" \
  "namespace.http.client-ca-file=$work/ours.pem"
cluster restart
export CURL_CA_BUNDLE=$work/ours.pem
show() { ask --cert "$work/$1.pem" --key "$work/$1.key" "${@:2}"; }
expect "HTTPS, plain HTTP" 'status 000' ask "http://$master/livez"
expect "HTTPS, no login" 'status 401' ask "https://$master/status"
expect "HTTPS, a ticket" 'status 200' as bob "https://$master/status"
expect "HTTPS, a certificate" 'status 200' show monitor "https://$master/metrics"
expect "HTTPS, a certificate for mail" 'status 401' show mail "https://$master/metrics"
expect "HTTPS, another authority" 'status 401' show stranger "https://$master/metrics"
expect "HTTPS, a certificate names no user" 'status 401' show monitor "https://$master/webhdfs/v1/?op=LISTSTATUS"
expect "HTTPS, WebHDFS" '' compare_with_file as alice --write-out '' "https://$master/webhdfs/v1/user/alice/file?op=OPEN"

# One master whose Tablestore is behind TLS.
mirrored() { "$repository/tools/cluster" "$@" --dir "$work/mirrored" --bin "$bin"; }
masters_dirs+=("$work/mirrored")
mirrored start --masters 1 --data-servers 0 --mirror > /dev/null 2>&1
endpoint=$(mirrored setting namespace.ots.endpoint)
coproc front { exec python3 "$hadoop_tests/tls_front.py" "$work/server.pem" "$work/server.key" "${endpoint##*:}"; }
read -r port <&"${front[0]}"
# trust AUTHORITY
trust() {
  mirrored change "namespace.ots.endpoint=https://localhost:$port" "namespace.ots.ca-file=$work/$1.pem"
  mirrored kill 1
  mirrored start
}
verify() { "$bin/jindo" jfs -metaVerify --conf "$work/mirrored/conf/master-1.cfg"; }
trust theirs > /dev/null 2>&1
expect "Tablestore, another authority" '' retry grep -q 'certificate' "$work/mirrored/log/master-1.log"
trust ours > /dev/null 2>&1
expect "Tablestore, TLS" 'different 0' verify

echo "$passed passed, $failed failed"
((failed == 0))
