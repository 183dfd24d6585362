"""Stock clients with Kerberos, on three masters with two data servers and on a NameNode with the same settings.

Both must serve and refuse Hadoop's clients alike, with tickets and with tokens. Then those clients, jindo and Debian's
hdfs-cli write and read blocks at each protection level. Needs tools/setup.sh --checks --shell --clients.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import shutil
import signal

from harness import DFSADMIN, SUPERUSER, random_file, run, wait_for

PRIVACY = "-Dhadoop.rpc.protection=privacy"


def check_authentication(check, kdc, client, who, uri, no_rule):
    """Returns the transcript of the token scenario."""
    def shell(user, *arguments, proxy_for=None):
        return client.fs(*kdc.FEW_RETRIES, "-fs", uri, *arguments, env=kdc.ticket(user, proxy_for))

    check.succeeds(f"{who}, superuser", shell("hdfs", "-mkdir", "-p", "/user/alice"))
    check.succeeds(f"{who}, privacy", shell("hdfs", PRIVACY, "-chown", "alice", "/user/alice"))
    check.prints(f"{who}, integrity", "Permission denied: user=alice",
                 shell("alice", "-Dhadoop.rpc.protection=integrity", "-mkdir", "/not-hers"))
    check.prints(f"{who}, SIMPLE", "SIMPLE authentication is not enabled.  Available:[TOKEN, KERBEROS]",
                 shell("nobody", "-Dhadoop.security.authentication=simple", "-ls", "/"))
    check.succeeds(f"{who}, proxy user", shell("hive", "-mkdir", "/user/alice/by-hive", proxy_for="alice"))
    for name, user, proxy_for, error in [
        ("no ticket", "nobody", None, "Client cannot authenticate via:[TOKEN, KERBEROS]"),
        ("no rule", "stray", None, no_rule),
        ("no proxy user", "alice", "bob", "User: alice@JFS.TEST is not allowed to impersonate bob"),
        ("outside the group", "hive", "carol", "User: hive@JFS.TEST is not allowed to impersonate carol"),
        ("wrong host", "oozie", "bob", "Unauthorized connection for super-user: oozie@JFS.TEST from IP /127.0.0.1"),
        ("blocked", "eve", None, "User eve@JFS.TEST (auth:KERBEROS) is not authorized for protocol interface "
                                 "org.apache.hadoop.hdfs.protocol.ClientProtocol: denied by configured ACL"),
    ]:
        check.prints(f"{who}, {name}", error, shell(user, "-ls", "/", proxy_for=proxy_for))
    return client.run("jfs.hadoop.TokenScenario", uri, kdc.directory, env=kdc.ticket("nobody"))


def test_kerberos(check, work, kdc, reference, cluster):
    namenode = reference(*kdc.master, "dfs.block.access.token.enable=true", groups=kdc.GROUPS)
    client = kdc.secure(cluster, data_servers=2)
    alice, bob, token = kdc.ticket("alice"), kdc.ticket("bob"), work / "token"

    def shell(*arguments, env):
        return client.fs(*kdc.FEW_RETRIES, "-fs", "hdfs://test", *arguments, env=env)

    def admin(command):
        return client.run(DFSADMIN, *kdc.FEW_RETRIES, command)

    def hdfs_cli(*arguments, env=None):
        return run("hdfs", *arguments, env={"HADOOP_CONF_DIR": work / "go", **(env or {})})

    check.prints("a service that is named like a data server's user", "Superuser privilege is required",
                 client.run(DFSADMIN, "-Ddfs.datanode.kerberos.principal=dn/localhost@JFS.TEST",
                            "-Dhadoop.security.auth_to_local=RULE:[2:$1] DEFAULT",
                            "-evictWriters", f"localhost:{cluster.data_port(1, 'ipc')}", env=kdc.ticket(SUPERUSER)))

    # Without a rule for the principal, a NameNode only closes the connection.
    theirs = check_authentication(check, kdc, client, "NameNode", f"hdfs://{namenode}", "EOFException")
    ours = check_authentication(check, kdc, client, "masters", "hdfs://test", "No rules applied to stray/localhost@JFS.TEST")
    check.prints("tokens, all steps", "a task of a proxy user => alice", ours)
    # A NameNode names the principal here, and the masters name its user.
    check.that("tokens, as on the NameNode", theirs.out.replace("@JFS.TEST is not authorized", " is not authorized") == ours.out,
               f"NameNode:\n{theirs.text}\nmasters:\n{ours.text}")
    check.succeeds("token, fetched", kdc.fetch_token(client, token))

    file = random_file(work / "file", 3_000_000)
    check.succeeds("data, written", shell("-put", file, "/user/alice/file", env=alice))
    check.reads("jindo, data", cluster.fs("-cat", "file", env=alice), file)
    check.prints("jindo, a proxy user's directory", " alice ", cluster.fs("-ls", "-d", "/user/alice/by-hive"))
    check.prints("jindo, no ticket", "run kinit", cluster.fs("-ls", "/", env=kdc.ticket("nobody")))
    check.prints("jindo, a superuser's name", "not allowed to impersonate hdfs", cluster.fs("--user", "hdfs", "-ls", "/", env=alice))
    check.prints("jindo, permissions", "Permission denied", cluster.fs("-mkdir", "/not-his", env=bob))
    check.prints("jindo, SIMPLE", "SIMPLE authentication is not enabled",
                 run(cluster.bin / "jindo", "fs", "--conf", "/dev/null", "--masters", cluster.masters, "-ls", "/"))
    (work / "go").mkdir()
    (work / "go/hdfs-site.xml").write_text((client.conf / "hdfs-site.xml").read_text().replace("127.0.0.1", "localhost"))
    shutil.copy(client.conf / "core-site.xml", work / "go")
    check.reads("hdfs-cli, data", hdfs_cli("cat", "/user/alice/file", env=alice), file)
    check.prints("hdfs-cli, permissions", "permission denied", hdfs_cli("mkdir", "/user/alice/bobs", env=bob))

    transfers = client.run("jfs.hadoop.SecureContents", "none", "authentication", "integrity", "privacy", "privacy+aes", env=alice)
    check.prints("data, each protection", "privacy+aes => the same bytes", transfers)
    check.prints("block token", "its own token => SUCCESS", transfers)
    for attempt in "no token", "a wrong password", "the token of another block", "the token of a listing":
        check.prints("block token", f"{attempt} => ERROR_ACCESS_TOKEN", transfers)

    check.prints("audit", "ugi=alice (auth:PROXY) via hive@JFS.TEST (auth:KERBEROS)", cluster.audit_log())
    check.prints("audit, token", "ugi=alice@JFS.TEST (auth:TOKEN)", cluster.audit_log())

    cluster("change", "security.client.protocol.acl.blocked=bob")
    check.succeeds("old ACLs until a refresh", cluster.fs("-ls", "/", env=bob))
    check.succeeds("refresh", admin("-refreshServiceAcl"))
    check.prints("new ACLs", "denied by configured ACL", cluster.fs("-ls", "/", env=bob))
    cluster.append("master-[23]", "security.clinet.protocol.acl=alice")
    check.prints("refresh with a typo", "keeping the old proxy users", admin("-refreshSuperUserGroupsConfiguration"))
    check.prints("ACLs after the typo", "denied by configured ACL",
                 cluster.fs("--masters", cluster.masters.split(",")[-1], "-ls", "/", env=bob))
    cluster.remove("security.")
    for master in cluster.files.masters():
        master.process.send(signal.SIGHUP)
    check.that("ACLs after SIGHUP", wait_for("the reload", lambda: cluster.fs("-ls", "/", env=bob).ok, 60))

    cluster("kill-leader")
    failover = [PRIVACY, "-Ddfs.client.failover.max.attempts=30"]
    check.succeeds("new leader, privacy", shell(*failover, "-cp", "/user/alice/file", "/user/alice/copy", env=alice))
    check.reads("new leader, data", cluster.fs("-cat", "/user/alice/copy"), file)
    check.reads("new leader, token", shell(*failover, "-cat", "/user/alice/copy", env=kdc.token(token)), file)

    cluster("change", "dfs.encrypt.data.transfer=true")
    cluster.append("data-*", "dfs.encrypt.data.transfer=true")
    cluster("restart")
    transfers = client.run("jfs.hadoop.SecureContents", "none", "none+aes", env=kdc.token(token))
    check.prints("encrypted, with a token from before the restart", "none+aes => the same bytes", transfers)
    check.prints("encrypted, unauthenticated", "its own token => ERROR this data server demands authentication", transfers)
    check.succeeds("encrypted, hdfs-cli writes", hdfs_cli("put", file, "/user/alice/by-go", env=alice))
    check.reads("encrypted, jindo reads", cluster.fs("-cat", "/user/alice/by-go"), file)
    check.succeeds("encrypted, jindo writes", cluster.fs("-put", file, "/user/alice/by-jindo"))
    check.reads("encrypted, hdfs-cli reads", hdfs_cli("cat", "/user/alice/by-jindo"), file)
