# shellcheck shell=bash disable=SC2034,SC2154
# Sourced after environment.sh, by the scripts that test a cluster with Kerberos.

# Starts a KDC, and gets a ticket for each user. The one of the superuser becomes the default.
start_realm() {
  local user
  realm=$work/realm
  start_kdc "$realm" nn/localhost dn/localhost HTTP/localhost hdfs alice bob hive oozie yarn eve stray/localhost
  for user in hdfs alice bob hive oozie yarn eve; do kinit -c "$work/$user" -kt "$realm/$user.keytab" "$user"; done
  kinit -c "$work/stray" -kt "$realm/stray.keytab" stray/localhost
  export KRB5CCNAME=$work/hdfs

  user_groups='hdfs=supergroup;alice=staff;bob=staff;carol=other;hive=tools;oozie=tools;yarn=tools;eve=other'
  for_all=(hadoop.security.authentication=kerberos dfs.namenode.kerberos.principal=nn/_HOST@JFS.TEST)
  for_web=(dfs.web.authentication.kerberos.principal=HTTP/localhost@JFS.TEST
    "dfs.web.authentication.kerberos.keytab=$realm/HTTP.keytab")
  # shellcheck disable=SC2016
  for_servers=("${for_all[@]}" "${for_web[@]}" "dfs.namenode.keytab.file=$realm/nn.keytab"
    'hadoop.rpc.protection=authentication,integrity,privacy'
    'hadoop.security.auth_to_local=RULE:[2:$1@$0]([nd]n@JFS.TEST)s/.*/hdfs/ RULE:[1:$1@$0](.*@JFS.TEST)s/@.*//'
    hadoop.proxyuser.hive.groups=staff hadoop.proxyuser.hive.hosts=127.0.0.1
    'hadoop.proxyuser.oozie.users=*' hadoop.proxyuser.oozie.hosts=192.0.2.1
    hadoop.security.authorization=true security.client.protocol.acl.blocked=eve)
  data_settings=("${for_all[@]}" 'hadoop.rpc.protection=authentication,privacy'
    dfs.datanode.kerberos.principal=dn/localhost@JFS.TEST "dfs.datanode.keytab.file=$realm/dn.keytab")
}

# add_client_settings DIRECTORY KEY=VALUE...
add_client_settings() {
  local setting
  for setting in "${@:2}"; do
    sed -i "/<configuration>/a <property><name>${setting%%=*}</name><value>${setting#*=}</value></property>" \
      "$1/core-site.xml"
  done
}

# start_secure_masters DATA_SERVERS [--mirror] [KEY=VALUE]...: also writes the files of a client to $work/client.
start_secure_masters() {
  start_masters masters --data-servers "$@" "${for_servers[@]}"
  # shellcheck disable=SC2086
  write_client_configuration "$work/client" ${masters//,/ }
  add_client_settings "$work/client" "${for_all[@]}" hadoop.security.service.user.name.key=nn/_HOST@JFS.TEST
}

passed=0 failed=0
# expect NAME TEXT COMMAND...: the output must have TEXT. Without one, the command must succeed.
expect() {
  local name=$1 text=$2 got status=0
  got=$("${@:3}" 2>&1) || status=$?
  if [[ $text && $got == *"$text"* ]] || [[ -z $text && $status == 0 ]]; then
    passed=$((passed + 1))
    echo "ok     $name${text:+: $text}"
  else
    failed=$((failed + 1))
    echo "FAILED $name: expected '${text:-success}', got:"
    grep -v '^	at ' <<< "$got" | tail -n 5 | cut -c 1-400 || true
  fi
}

# with_ticket USER COMMAND...
with_ticket() { KRB5CCNAME=$work/$1 "${@:2}"; }
run_tool() {
  run_java -cp "$work/client:$(hadoop_class_path)" "org.apache.hadoop.$1" \
    -Dipc.client.connect.max.retries.on.sasl=0 -Ddfs.client.failover.max.attempts=3 "${@:2}"
}
jindo_fs() { "$bin/jindo" fs --conf "$work/masters/conf/master-1.cfg" "$@"; }

fetch_token() { run_tool hdfs.tools.DelegationTokenFetcher --renewer yarn "$1"; }
