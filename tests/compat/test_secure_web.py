"""HTTP with Kerberos and TLS.

curl and Hadoop's client use the status pages and WebHDFS with tickets and tokens, and then over HTTPS. Finally, a master
reaches its mirror through TLS. Needs tools/setup.sh --checks --shell.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import re
import subprocess
import sys
from pathlib import Path

import pytest
from harness import HADOOP, random_file, run, spawn, wait_for
from local_data_servers import LocalDataServers


@pytest.fixture
def certificates(work):
    for name, authority, extension in [
        ("ours", None, "keyUsage=keyCertSign"), ("theirs", None, "keyUsage=keyCertSign"),
        ("server", "ours", "subjectAltName=DNS:localhost"), ("monitor", "ours", "extendedKeyUsage=clientAuth"),
        ("mail", "ours", "extendedKeyUsage=emailProtection"), ("untrusted", "theirs", "extendedKeyUsage=clientAuth"),
    ]:
        signer = ["-CA", f"{authority}.pem", "-CAkey", f"{authority}.key", "-addext", "basicConstraints=CA:FALSE"] if authority else []
        run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc", "-days", "1", "-subj",
            f"/CN={name}", *signer, "-addext", extension, "-keyout", f"{name}.key", "-out", f"{name}.pem", cwd=work).must()


def test_secure_web(check, work, certificates, kdc, cluster):
    spnego = "hadoop.http.authentication.type=kerberos"
    client = kdc.secure(cluster, spnego, "dfs.webhdfs.enabled=true", data_servers=1, data_settings=[spnego, *kdc.web])
    master = f"localhost:{cluster.files.setting('namespace.http.port')}"

    def curl(*arguments, user=None, certificate=None):
        credentials = ["--negotiate", "--user", ":"] if user else []
        if certificate:
            credentials = ["--cert", work / f"{certificate}.pem", "--key", work / f"{certificate}.key"]
        return run("curl", "--silent", "--show-error", "--noproxy", "*", "--location", "--write-out", " status %{http_code}",
                   "--cacert", work / "ours.pem", *credentials, *arguments, env=kdc.ticket(user or "hdfs"))

    for server in master, f"localhost:{LocalDataServers(cluster.files, '').http_port(1)}":
        check.prints("a page without a ticket", "status 401", curl(f"http://{server}/metrics"))
        check.prints("a page with a ticket", "status 200", curl(f"http://{server}/metrics", user="bob"))
        check.prints("liveness", "status 200", curl(f"http://{server}/livez"))
    check.prints("a malformed ticket", "status 401", curl("--header", "Authorization: Negotiate AAAA", f"http://{master}/status"))
    web = f"http://{master}/webhdfs/v1"
    check.prints("a page with the prefix of WebHDFS", "status 401", curl("--path-as-is", f"{web}/../../status"))

    cluster.fs("-mkdir", "-p", "/user/alice").must()
    cluster.fs("-chown", "alice", "/user/alice").must()
    file = random_file(work / "file", 300_000)
    for name, user, flags, path, text in [
        ("only a name", None, [], "/?op=LISTSTATUS&user.name=hdfs", "status 401"),
        ("a ticket and a name", "alice", ["-XPUT"], "/x?op=MKDIRS&user.name=hdfs", "Permission denied: user=alice"),
        ("home", "alice", [], "/?op=GETHOMEDIRECTORY", '"/user/alice"'),
        ("write", "alice", ["--upload-file", file], "/user/alice/file?op=CREATE&data=true", "status 201"),
        ("a proxy user", "hive", ["-XPUT"], "/user/alice/by-hive?op=MKDIRS&doas=alice", "status 200"),
        ("no proxy user", "bob", [], "/?op=LISTSTATUS&doas=alice", "bob@JFS.TEST is not allowed to impersonate alice"),
        ("blocked", "eve", [], "/?op=LISTSTATUS", "denied by configured ACL"),
        ("no rule", "stray", [], "/?op=LISTSTATUS", "No rules applied"),
    ]:
        check.prints(f"WebHDFS, {name}", text, curl(*flags, web + path, user=user))
    data_server = f":{LocalDataServers(cluster.files, '').http_port(1)}/webhdfs/v1"

    def redirect(origin):
        return curl("--no-location", "--write-out", "%{redirect_url}", f"{origin}/user/alice/file?op=OPEN", user="alice").out

    location = wait_for("a redirect to the data server", lambda: data_server in (url := redirect(web)) and url)
    check.reads("WebHDFS, the redirect has a token", curl("--write-out", "", location), file)
    check.prints("WebHDFS, a data server without a token", "needs a delegation token", curl(location.replace("delegation=", "user.name=hdfs&x=")))
    check.prints("WebHDFS, write at the data server", "status 201", curl("--upload-file", file, f"{web}/user/alice/second?op=CREATE", user="alice"))
    check.reads("WebHDFS, read", curl("--write-out", "", f"{web}/user/alice/file?op=OPEN", user="alice"), file)
    tokens = client.run("jfs.hadoop.TokenScenario", f"webhdfs://{master}", kdc.directory, env=kdc.ticket("nobody"))
    for line in ["a task => alice", "the renewer renews => 24 hours", "the renewer cancels => done", "Mismatched response",
                 "a task of a proxy user => alice"]:
        check.that(f"WebHDFS, tokens: {line}", line in tokens.out, tokens)
    # A follower that lags lets the call in and sends it on. The gateway then cannot rule out that it was executed.
    check.that("WebHDFS, tokens: a cancelled token", re.search("cancelled token => (InvalidToken|IOException): .* can't be found", tokens.out), tokens)

    check.prints("the key of another certificate", "cannot be used", run(
        cluster.bin / "namespaced", "--conf", cluster.conf, "--check-config",
        f"--namespace.http.certificate-file={work}/server.pem", f"--namespace.http.key-file={work}/monitor.key"))
    cluster("change", f"namespace.http.certificate-file={work}/server.pem", f"namespace.http.key-file={work}/server.key",
            f"namespace.http.client-ca-file={work}/ours.pem")
    cluster("restart")
    https = f"https://{master}"
    check.prints("HTTPS, plain HTTP", "status 000", curl(f"http://{master}/livez"))
    check.prints("HTTPS, unauthenticated", "status 401", curl(f"{https}/status"))
    check.prints("HTTPS, a ticket", "status 200", curl(f"{https}/status", user="bob"))
    check.prints("HTTPS, a certificate", "status 200", curl(f"{https}/metrics", certificate="monitor"))
    check.prints("HTTPS, a certificate for mail", "status 401", curl(f"{https}/metrics", certificate="mail"))
    check.prints("HTTPS, another authority", "status 401", curl(f"{https}/metrics", certificate="untrusted"))
    check.prints("HTTPS, a certificate names no user", "status 401", curl(f"{https}/webhdfs/v1/?op=LISTSTATUS", certificate="monitor"))
    wait_for("the data server without TLS to leave WebHDFS", lambda: "not serving WebHDFS" in (cluster.directory / "log/data-1.log").read_text())
    check.that("HTTPS, no redirect to plain HTTP", redirect(f"{https}/webhdfs/v1").startswith(https))
    check.reads("HTTPS, WebHDFS", curl("--write-out", "", f"{https}/webhdfs/v1/user/alice/file?op=OPEN", user="alice"), file)
    cluster.append("data-1", f"storage.http.certificate-file={work}/server.pem\nstorage.http.key-file={work}/server.key")
    cluster("kill-data", 1)
    # By hand, because tools/cluster probes data servers with plain HTTP.
    command = [cluster.bin / "storaged", "--conf", LocalDataServers(cluster.files, "").configuration(1)]
    with subprocess.Popen(command, stderr=subprocess.DEVNULL) as server:
        try:
            location = wait_for("a redirect to HTTPS", lambda: data_server in (url := redirect(f"{https}/webhdfs/v1")) and url)
            check.reads("HTTPS, WebHDFS at the data server", curl("--write-out", "", location), file)
        finally:
            server.kill()


def test_renewed_certificates(check, work, certificates, cluster):
    files = {"certificate-file": "untrusted.pem", "key-file": "untrusted.key", "client-ca-file": "theirs.pem"}
    cluster.start(masters=1, groups=None)
    cluster("change", *(f"namespace.http.{key}={work / name}" for key, name in files.items()))
    cluster("restart")
    port = re.findall(r"namespace.http.port=(\d+)", Path(cluster.conf).read_text())[-1]
    scrape = lambda: run("curl", "--fail", "--noproxy", "*", "--cacert", "ours.pem", "--cert", "monitor.pem", "--key", "monitor.key",
                         f"https://localhost:{port}/metrics", cwd=work)
    check.prints("the old certificate", "SSL certificate problem", scrape())
    for old, new in zip(files.values(), ["server.pem", "server.key", "ours.pem"]):
        (work / old).write_text((work / new).read_text())
    check.that("new files take effect without a restart", wait_for("the new certificate", lambda: scrape().ok))
    (work / "untrusted.key").write_text("no key")
    log = cluster.directory / "log/master-1.log"
    check.that("unusable ones do not", wait_for("a warning", lambda: scrape().must() and "keeps its certificate" in log.read_text()))


def test_mirror_over_tls(check, work, certificates, cluster):
    cluster.start(masters=1, flags=["--mirror"])
    plain_port = cluster.files.setting("namespace.ots.endpoint").rpartition(":")[2]
    with spawn(sys.executable, HADOOP / "tls_front.py", work / "server.pem", work / "server.key", plain_port,
               stdin=subprocess.PIPE, stdout=subprocess.PIPE) as front:
        port = int(front.stdout.readline())

        def trust(authority):
            cluster("change", f"namespace.ots.endpoint=https://localhost:{port}", f"namespace.ots.ca-file={work}/{authority}.pem")
            cluster("kill", 1)
            cluster("start")

        trust("theirs")
        log = cluster.directory / "log/master-1.log"
        check.that("Tablestore, another authority", wait_for("a certificate error", lambda: "certificate" in log.read_text(), 60))
        trust("ours")
        check.prints("Tablestore, TLS", "different 0", cluster.jfs("-metaVerify"))
