"""Ranger's policies on real masters, from a stand-in for Ranger Admin and from files.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import base64
import json
import re
import subprocess

import pytest
from harness import Client, free_port, mirrored_position, random_file, run, spawn, wait_for
from object_stores import make_certificate
from ranger import Admin, item, policy, service

URL, FALLBACK = "ranger.plugin.hdfs.policy.rest.url", "xasecure.add-hadoop-authorization"
KEYS = ["ranger.plugin.hdfs.service.name=prod", "ranger.plugin.hdfs.policy.pollIntervalMs=1s"]
DENIED, WAITING = "Permission denied: user=", "Only superusers are served"
NOT_BOB = policy(1, "/data/secret", deny=[item("rwx", users="bob daemon")])


@pytest.fixture
def admin():
    with Admin("prod") as server:
        yield server
        server.release.set()
        server.shutdown()


class Site:
    """Commands for one cluster."""

    def __init__(self, nameraft, *flags):
        self.run = lambda *words: nameraft(*words, *flags)
        self.fs = lambda user, *words: nameraft("fs", *flags, "--user", user, "--timeout", 2, *words)
        self.root = lambda *words: nameraft("fs", *flags, *words).must()

    def status(self):
        return json.loads(self.run("policy", "status", "--json").out)

    def publish(self, admin, *policies, **more):
        admin.publish(*policies, **more)
        wait_for(f"version {admin.version}", lambda: (now := self.status())["version"] == admin.version and now["state"] == "enforced", 60)

    def await_problem(self, text):
        wait_for(text, lambda: text in self.status()["problem"], 60)

    def fill(self, file):
        """By their modes, everybody may do everything."""
        self.root("-mkdir", "-p", "/data/secret/inner", "/data/open", "/user/bob")
        for path in "/data/secret/file", "/data/open/file":
            self.root("-put", file, path)
        self.root("-chmod", "-R", "777", "/data", "/user")


def test_a_hostile_user(check, admin, cluster, nameraft, work):
    file, site = random_file(work / "file", 5000), Site(nameraft, "--conf", cluster.conf)
    cluster.start(f"{URL}={admin.url}", f"{FALLBACK}=true", *KEYS, "namespace.audit.level=all", "fs.trash.interval=60",
                  "dfs.webhdfs.enabled=true", data_servers=1)
    site.fill(file)
    for words in ["-cat", "/data/open/file"], ["-mkdir", "/data/open/new"]:
        check.prints("before the first policies", WAITING, site.fs("bob", *words))
    site.run("snapshot", "allow", "/data").must()
    site.root("-createSnapshot", "/data", "before")
    site.root("-put", file, "/data/secret/later")
    site.publish(admin, NOT_BOB)
    check.reads("another user", site.fs("alice", "-cat", "/data/secret/file"), file)
    check.reads("another path", site.fs("bob", "-cat", "/data/open/file"), file)

    http = f"http://127.0.0.1:{cluster.files.setting('namespace.http.port')}/webhdfs/v1"
    web = lambda path, op, user="bob", method="GET": run("curl", "-sSL", "--noproxy", "*", "-X", method, f"{http}{path}?op={op}&user.name={user}")
    inode = lambda path: f"/.reserved/.inodes/{json.loads(web(path, 'GETFILESTATUS', 'alice').out)['FileStatus']['fileId']}"
    for path in ["/data/secret/file", "/data//secret/./file", "/.reserved/raw/data/secret/file", inode("/data/secret/file"),
                 inode("/data") + "/secret/file", "/data/.snapshot/before/secret/file",
                 inode("/data") + "/.snapshot/before/secret/file"]:
        result = site.fs("bob", "-cat", path)
        check.that(f"-cat {path}", not result.ok and DENIED in result.text, result)
    check.that("an id reveals no name", "secret" not in (result := site.fs("bob", "-cat", inode("/data/secret/inner"))).text, result)
    for words in ["-mkdir /data/open/.replaced-2", "-ls /data/secret", "-count /data", "-du -s /data/.snapshot/before", "-mkdir -p /data/secret/a/b", "-touchz /data/secret/new",
                  f"-appendToFile {file} /data/secret/file", "-truncate 0 /data/secret/file", "-mv /data/secret/file /data/open/out",
                  "-mv /data/secret /data/open", "-mv /data/open/file /data/secret/in", "-rm -r -skipTrash /data", "-rm -r /data/secret",
                  "-getfattr -d /data/secret/file", "-checksum /data/secret/file", "-concat /data/open/file /data/secret/file /data/secret/later"]:
        check.prints(words, "Permission denied", site.fs("bob", *words.split()))
    check.prints("a diff", DENIED, site.run("snapshot", "diff", "/data", "before", ".", "--user", "bob"))
    usage = site.run("usage", "/data", "--user", "bob", "--json")
    check.that("usage", not usage.ok and "secret/inner" not in usage.out, usage)
    for path, op, method in [("/data/secret/file", "OPEN", "GET"), ("/data/secret", "LISTSTATUS", "GET"), ("/data", "GETCONTENTSUMMARY", "GET"),
                             ("/data/secret/file", "GETFILECHECKSUM", "GET"), ("/data/secret/file", "DELETE", "DELETE")]:
        check.prints(f"WebHDFS {op}", "AccessControlException", web(path, op, method=method))
    check.prints("Hadoop's client", 'Permission denied: user=bob, access=EXECUTE, inode="/data/secret"',
                 Client(work / "client", cluster.masters).fs("-cat", "/data/secret/file", env={"HADOOP_USER_NAME": "bob"}))
    for words in ["off", "--force"], ["accept", "--force"], ["status"], ["explain", "alice", "r", "/"]:
        check.prints(f"policy {words[0]}", "Superuser privilege is required", site.run("policy", *words, "--user", "bob"))

    check.prints("explain", "Denied by policy 1 (rule-1)", site.run("policy", "explain", "bob", "read", "/data/secret/file"))
    check.prints("explain", "Allowed by modes and ACLs", site.run("policy", "explain", "alice", "rw", "/data/secret/file"))
    wait_for("the audit log", lambda: re.search(r"allowed=false\tugi=bob .*src=/data/secret/file\t.*\tpolicy=1\tgeneration=1", cluster.audit_log()), 30)

    site.root("-chmod", "-R", "700", "/data")
    site.root("-mkdir", "-p", "/.replaced-1/table")
    site.root("-chmod", "700", "/.replaced-1")
    site.publish(admin, NOT_BOB, policy(2, "/", allow=[item("rwx", roles="readers")]), roles=[{"name": "readers", "groups": [{"name": "shared"}]}])
    check.reads("a role, below a closed directory", site.fs("bob", "-cat", "/data/open/file"), file)
    check.prints("no member of it", DENIED, site.fs("carol", "-cat", "/data/open/file"))
    check.prints("what a restore has replaced", DENIED, site.fs("bob", "-ls", "/.replaced-1/table"))
    check.prints("no policy allows chmod", "not the owner", site.fs("bob", "-chmod", "777", "/data/open"))
    wait_for("nor has one refused it", lambda: re.search(r"allowed=false\t.*cmd=setPermission.*\tpolicy=none", cluster.audit_log()), 30)
    cluster("kill-leader")
    admin.fault = 503, b""
    site.await_problem("HTTP status 503")
    check.prints("a new leader without Ranger Admin", DENIED, site.fs("bob", "-cat", "/data/secret/file"))
    check.succeeds("a recursive delete", site.fs("bob", "-rm", "-r", "-skipTrash", "/data/open"))


def test_the_mount(check, admin, cluster, mount, nameraft, work):
    work.chmod(0o755)
    site = Site(nameraft, "--conf", cluster.conf)
    cluster.start(f"{URL}={admin.url}", f"{FALLBACK}=true", *KEYS, masters=1, data_servers=1)
    site.fill(random_file(work / "file", 5000))
    site.publish(admin, {**NOT_BOB, "denyPolicyItems": [item("r", users="daemon")]})
    top = mount(cluster, "--multi-user").path
    for words in ["md5sum", top / "data/secret/file"], ["ls", top / "data/secret"]:
        check.succeeds("another user fills the caches", run(*words, user="bin"))
        check.prints(words[0], "Permission denied", run(*words, user="daemon"))


def test_ranger_admin_fails(check, admin, cluster, nameraft, work):
    site = Site(nameraft, "--conf", cluster.conf)
    cluster.start(f"{URL}=http://127.0.0.1:{free_port()},{admin.url}", f"{FALLBACK}=false", *KEYS, masters=1, data_servers=1)
    site.fill(random_file(work / "file", 100))
    everybody = policy(2, "/", allow=[item("rx", groups="public")])
    scripted = policy(3, "/data/open", deny=[{**item("r", users="alice"), "conditions": [{"type": "ip-range", "values": ["10.*"]}]}])
    admin.publish(everybody, scripted)
    site.await_problem("policy 3 (rule-3) has a condition")
    check.prints("an unsupported policy at the beginning", WAITING, site.fs("alice", "-ls", "/"))
    site.publish(admin, NOT_BOB, everybody, *(policy(10 + n, f"/warehouse/db{n}", allow=[item("r", users=f"user{n}")]) for n in range(3000)))
    wait_for("a conditional download", lambda: admin.requests[-1][1] == 304, 30)
    check.prints("without the fallback", DENIED, site.fs("alice", "-mkdir", "/data/open/new"))

    site.run("snapshot", "allow", "/data").must()
    site.root("-createSnapshot", "/data", "before")
    but_secret = policy(2, "/data/secret", allow=[item("rx", groups="public")])
    but_secret["resources"]["path"]["isExcludes"] = True
    site.publish(admin, but_secret)
    check.prints("a snapshot of what no policy allows", DENIED, site.fs("bob", "-cat", "/data/.snapshot/before/secret/file"))
    site.publish(admin, NOT_BOB, everybody)

    generation, good = site.status()["generation"], json.dumps(service("prod", [everybody], 99))
    for fault, problem in [((500, b""), "HTTP status 500"), ((404, b"RANGER_ERROR_SERVICE_NOT_FOUND"), "HTTP status 404"),
                           ((200, b"<html>Log in</html>"), "invalid JSON in line 1, column 1"), ((200, b"{}"), "has no serviceDef"),
                           ((200, good[:-1].encode()), "invalid JSON"), ((200, good.replace('"prod"', '"test"').encode()), "service 'test'"),
                           ((200, good.replace('"denyPolicyItems": []', '"denyPolicyItems": 1').encode()), "'denyPolicyItems' is not a list"),
                           ((200, b" " * (65 << 20)), "larger than 64 MiB"), ((200, b"[" * (8 << 20)), "more than 4000000 values")]:
        admin.fault = fault
        site.await_problem(problem)
        check.prints(problem, f"{admin.url}/service/plugins/policies/download/prod: ", site.run("policy", "status"))
        check.that("the last set stays", site.status()["generation"] == generation and DENIED in site.fs("bob", "-ls", "/data/secret").text)
    wait_for("the alarm", lambda: "Ranger's policies are missing, outdated" in site.run("status").text, 60)
    admin.fault = "hang"
    cluster("restart")
    check.succeeds("a restart while it hangs", site.fs("alice", "-ls", "/data/secret"))
    admin.fault = None
    admin.release.set()

    admin.version = 0
    site.publish(admin, everybody, scripted)
    check.succeeds("an earlier version counts", site.fs("bob", "-ls", "/data/secret"))
    check.prints("an unsupported policy later", DENIED, site.fs("alice", "-cat", "/data/open/file"))
    check.prints("its alarm", "Strictest reading: policy 3", site.run("policy", "status"))

    check.prints("off, with the key", "first remove", site.run("policy", "off", "--force"))
    cluster.remove("ranger.")
    cluster("change", "dfs.permissions.enabled=false")
    cluster("restart")
    site.await_problem("nameraft policy off")
    check.prints("a missing key ends nothing", DENIED, site.fs("alice", "-cat", "/data/open/file"))
    site.run("policy", "off", "--force").must()
    check.succeeds("off", site.fs("alice", "-cat", "/data/open/file"))


def test_revoked_rights_do_not_come_back(check, nameraft, home, work, port):
    site, file, source = Site(nameraft), random_file(work / "file", 5000), work / "hdfs_jfs-test.json"
    publish = lambda version, *policies: source.write_text(json.dumps(service("jfs-test", policies, version)))
    enforces = lambda where, version: wait_for("the policies", lambda: (now := where.status())["state"] == "enforced" and now["version"] == version, 60)
    site.fill(file)
    publish(1)
    check.prints("policy check", "All 0 policies of jfs-test are supported", nameraft("policy", "check", source))
    nameraft("local", "stop").must()
    for conf in home.glob("conf/master-*.cfg"):
        conf.write_text("\n".join([conf.read_text(), "jfs.namespaces.test.permission.method=ranger", f"{URL}=file://{work}", f"{FALLBACK}=true", KEYS[1], ""]))
    nameraft("local", "start").must()
    enforces(site, 1)
    allowed = mirrored_position(nameraft)
    nameraft("backup", work / "backup").must()
    publish(2, NOT_BOB)
    enforces(site, 2)
    mirrored_position(nameraft)

    source.unlink()
    with spawn("nameraft", "clone", "--work-dir", work, "--at", allowed, "--port", port + 70, stdout=subprocess.PIPE) as process:
        clone = Site(nameraft, "--masters", re.search(r"jfs://(\S+)/", process.stdout.readline().decode())[1])
        check.prints("a clone", WAITING, clone.fs("bob", "-cat", "/data/secret/file"))
        clone.run("policy", "accept", "--force").must()
        check.reads("with the policies of its moment", clone.fs("bob", "-cat", "/data/secret/file"), file)
        publish(2, NOT_BOB)
        enforces(clone, 2)
        check.prints("with today's", DENIED, clone.fs("bob", "-cat", "/data/secret/file"))
        process.terminate()
        process.wait()

    for origin in ["mirror", "--at", allowed], [work / "backup"]:
        source.unlink()
        nameraft("local", "stop").must()
        for conf in home.glob("conf/master-*.cfg"):
            nameraft("master", "reset", "--force", "--conf", conf).must()
        nameraft("recover", "--from", *origin).must()
        nameraft("local", "start").must()
        check.prints(f"after a recovery from {origin[0]}", WAITING, site.fs("bob", "-cat", "/data/secret/file"))
        check.prints("the status", "Ready: no, only superusers are served", nameraft("status"))
        check.prints("the way out", "nameraft policy accept", nameraft("policy", "status"))
        publish(2, NOT_BOB)
        enforces(site, 2)
        check.prints("with today's policies", DENIED, site.fs("bob", "-cat", "/data/secret/file"))
        check.reads("another user", site.fs("alice", "-cat", "/data/secret/file"), file)
    check.succeeds("the state", nameraft("master", "compare", "--wait", 60))


def test_https_and_basic_authentication(check, cluster, nameraft, work):
    make_certificate(work / "key.pem", work / "certificate.pem")
    (work / "password").write_text("secret\n")
    login = f"Basic {base64.b64encode(b'hdfs:secret').decode()}"
    with Admin("prod", (work / "certificate.pem", work / "key.pem"), lambda header: header == login) as admin:
        site = Site(nameraft, "--conf", cluster.conf)
        cluster.start(f"{URL}={admin.url.replace('localhost', '127.0.0.1')}", f"{FALLBACK}=true", *KEYS, masters=1)
        site.await_problem("certificate")
        cluster("change", f"namespace.ranger.ca-file={work}/certificate.pem")
        cluster("restart")
        site.await_problem("HTTP status 401")
        cluster("change", "ranger.plugin.hdfs.policy.rest.client.username=hdfs", f"namespace.ranger.password-file={work}/password")
        cluster("restart")
        site.publish(admin, NOT_BOB)
        check.that("the secure path", ("/service/plugins/secure/policies/download/prod", 200) in admin.requests, admin.requests)
        admin.shutdown()


def test_kerberos(check, admin, cluster, kdc, nameraft):
    """The stand-in does not verify the token. test_zones.py has the same code with a real KMS."""
    admin.accepts = lambda header: (header or "").startswith("Negotiate Y")
    kdc.secure(cluster, f"{URL}={admin.url}", f"{FALLBACK}=true", *KEYS)
    Site(nameraft, "--conf", cluster.conf).publish(admin, policy(1, "/", deny=[item("r", users="bob")]))
    check.prints("a denial", DENIED, cluster.fs("-ls", "/", env=kdc.ticket("bob")))
    check.succeeds("another user", cluster.fs("-ls", "/", env=kdc.ticket("alice")))
