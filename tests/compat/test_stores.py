"""Object stores as they are deployed: with a host name, a private CA, a proxy, temporary credentials or a slow line.

test_requests, test_check_store, test_mirror and test_slow_line use the chosen store. The others need features of MinIO.

  --store KIND  minio (default), seaweedfs or swift, unless JFS_S3_ENDPOINT, JFS_S3_ACCESS_KEY and JFS_S3_SECRET name a store
  --bin DIR     directory of the programs (default: JFS_BIN, else they are built)
"""

import base64
import contextlib
import http.server
import json
import os
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import object_stores
import pytest
from harness import ROOT, Client, free_port, random_file, run, wait_for
from relay import relay, serving


def check_store(programs, work, settings, **variables):
    conf = work / "check.cfg"
    conf.write_text("\n".join(["storage.namespace.rpc.address=127.0.0.1:1", f"storage.temp-data-dirs={work}", *settings, ""]))
    return run(programs / "storaged", "--conf", conf, "--check-store", env={"HOME": work, "AWS_EC2_METADATA_DISABLED": "true", **variables})


def test_requests(check, option, programs, store):
    """The client of the data servers, without a cluster."""
    program = programs / "service_test"
    command = [program] if program.exists() else ["bazel", "run", "//tests/s3:service_test"]
    result = run(*command, env=store.variables, cwd=ROOT)
    check.succeeds("tests/s3/service_test.cc", result)
    if option("store", "minio") == "minio" and "JFS_S3_ENDPOINT" not in os.environ:
        check.that("MinIO passes the probe", "Parts go with CRC-32C" in result.out, result)


def test_check_store(check, programs, work, store):
    # curl resolves every name below localhost, so only the store's answer tells the styles apart.
    result = check_store(programs, work, store.settings("checked", endpoint=f"http://store.localhost:{store.port}"))
    print(result.out)
    check.that("a store with a host name passes", result.ok and "multipart upload  ok" in result.out, result)
    check.that("the check leaves no object", not store.objects("checked"))
    (work / "blocks").mkdir()
    check.succeeds("a directory passes", check_store(programs, work, [f"jfs.namespaces.test.oss.uri=file://{work}/blocks"]))
    for advice, changes in {
        "The secret does not belong to the access key": {"access_secret": "wrong"},
        "There is no such bucket": {"uri": "s3://absent/directory"},
        "Check the endpoint and the firewall": {"endpoint": "http://127.0.0.1:1"},
        "whether the endpoint speaks TLS": {"endpoint": store.endpoint.replace("http:", "https:")},
        "set oss.addressing=path": {"endpoint": f"http://localhost:{store.port}", "addressing": "host"},
        "AWS_ACCESS_KEY_ID is not set": {"access_key": None, "access_secret": None},
    }.items():
        result = check_store(programs, work, store.settings("checked", **changes))
        check.that(advice, result.returncode == 1 and advice in result.out and store.secret not in result.text, result)


def test_mirror(check, option, work, store, cluster):
    """Mirror and blocks share a bucket and a directory."""
    if option("store") == "swift":
        pytest.skip("Swift has no conditional writes")
    cluster.start(*store.mirror_settings("all"), "namespace.mirror.seal-after-ms=1000", masters=1, data_servers=1,
                  data_settings=store.settings("all"), groups=None)
    cluster.fs("-put", random_file(work / "file", 100_000), "/file").must()
    for command in "-metaBackfill", "-metaVerify", "-rehearse":
        check.succeeds(command, cluster.jfs(command))
    cluster("kill-all")
    cluster("wipe")
    cluster.recover(120)
    cluster.end_recovery()
    check.reads("the bucket is enough", cluster.fs("-cat", "/file"), work / "file")


def test_a_store_that_ignores_the_condition_is_refused(check, work, cluster):
    with object_stores.minio(work / "old", version="2024.02.06.21.36.22") as store:
        cluster.start(masters=1, groups=None)
        cluster("change", *store.mirror_settings("unfit"))
        cluster("restart")
        result = cluster.jfs("-metaBackfill")
        print(result.text)
        check.that("the refusal says why", not result.ok and "ignores the condition of a write" in result.text, result)
        check.that("nothing is stored", not store.objects("unfit"))


def test_slow_line(check, work, store, cluster):
    """Each writer waits for the store several times as long as its timeout."""
    with relay(store.port, bytes_per_second=2e6) as endpoint:
        cluster.start(masters=1, data_servers=2, data_settings=[*store.settings("slow", endpoint=endpoint), "storage.pipeline.timeout-seconds=4"])
        client = Client(work / "client", ",".join([cluster.masters] * 3), "dfs.client.socket-timeout=1000", "dfs.replication=2")
        (work / "files").mkdir()
        # One request, two parts, and more parts than may be on their way.
        files = [random_file(work / "files" / str(size), size) for size in (7_000_000, 9_000_000, 26_000_000)]
        with ThreadPoolExecutor() as pool:
            own = pool.submit(cluster.fs, "-put", files[0], "/own")
            stock = client.fs("-put", "-t", 3, work / "files", "/")
        check.that("the stock client needs no pipeline recovery", stock.ok and "Exception" not in stock.text, stock)
        check.succeeds("jindo writes", own.result())
        for file in files:
            check.reads(f"read {file.name}", cluster.fs("-cat", f"/files/{file.name}"), file)


def test_two_namespaces_behind_tls_and_a_proxy(check, programs, work, cluster):
    certs, heads = work / "far/certs", []
    object_stores.make_certificate(certs / "private.key", certs / "public.crt", "DNS:store.invalid")
    with object_stores.minio(work / "near") as near, object_stores.minio(work / "far", tls=True) as far, relay(far.port, heads=heads) as proxy:
        route = {"endpoint": "https://store.invalid", "proxy": proxy.replace("://", "://user:hush@")}
        result = check_store(programs, work, far.settings("far", **route))
        check.that("an unknown CA is refused", not result.ok and "set store.ca-file" in result.out and "hush" not in result.text, result)
        settings = [*near.settings("near"), *far.settings("far", "other", **route, ca_file=certs / "public.crt")]
        cluster.start("jfs.namespaces=test,other", f"jfs.namespaces.other.rpc.port={free_port()}",
                      masters=1, data_servers=1, data_settings=["jfs.namespaces=test,other", *settings])
        file = random_file(work / "file", 9_000_000)
        for namespace, store, bucket in ("test", near, "near"), ("other", far, "far"):
            check.succeeds(f"write in {namespace}", cluster.fs("-put", file, f"jfs://{namespace}/file"))
            check.reads(f"read in {namespace}", cluster.fs("-cat", f"jfs://{namespace}/file"), file)
            check.that(f"its block is in {bucket}", sum("_" in name for name in store.objects(bucket)) == 1)
        check.prints("the proxy gets its password", base64.b64encode(b"user:hush").decode(), heads[-1])


@pytest.mark.parametrize("kind, key, header", [("SSE-S3", None, "AES256"), ("SSE-KMS", "lake", "aws:kms"),
                                               ("SSE-C", base64.b64encode(b"c" * 32).decode(), "400 Bad Request")])
def test_encryption(check, work, cluster, kind, key, header):
    certs = work / "store/certs"
    object_stores.make_certificate(certs / "private.key", certs / "public.crt")
    with object_stores.minio(work / "store", tls=True, MINIO_KMS_SECRET_KEY=f"lake:{base64.b64encode(b'k' * 32).decode()}") as store:
        policy = {"ca_file": certs / "public.crt", "encryption": kind, "encryption.key": key,
                  "storage_class": "REDUCED_REDUNDANCY", "requester_pays": "true"}
        cluster.start(*store.mirror_settings("lake", **policy), masters=1, data_servers=1, data_settings=store.settings("lake", **policy))
        file = random_file(work / "file", 9_000_000)
        for _ in range(2):
            cluster.fs("-appendToFile", file, "/file").must()
        cluster.wait_for_synced(120)
        check.succeeds("mirror and blocks can be read", cluster.jfs("-rehearse"))
        run(cluster.bin / "jindo", "cache", "evict", "/file", "--conf", cluster.conf).must()
        check.that("a file with an append", cluster.fs("-cat", "/file").stdout == 2 * file.read_bytes())
        cluster("stop")
        heads = [store.request("HEAD", f"lake/{name}", "--head").out for name in store.objects("lake")]
        check.that("every object is encrypted", all(header in head for head in heads), heads)
        check.that("and has its class", "STANDARD" not in store.request("GET", "lake?list-type=2").must())


class IdentityProvider:
    """Signs OpenID tokens, as Kubernetes does for its pods."""

    def __init__(self, work):
        self.key, self.token_file = work / "signing.key", work / "token"
        run("openssl", "genrsa", "-out", self.key, 2048).must()
        modulus = bytes.fromhex(run("openssl", "rsa", "-in", self.key, "-noout", "-modulus").must().strip().partition("=")[2])
        keys = [{"kty": "RSA", "alg": "RS256", "kid": "k", "e": "AQAB", "n": self.encode(modulus)}]

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response(200)
                self.end_headers()
                self.wfile.write(json.dumps({"jwks_uri": f"http://{self.headers['Host']}/keys", "keys": keys}).encode())

            def log_message(self, *_):
                pass

        self.handler = Handler

    @staticmethod
    def encode(data):
        return base64.urlsafe_b64encode(data).decode().rstrip("=")

    def issue(self, seconds):
        """Replaces the token file. MinIO lets credentials expire together with the token."""
        claims = {"sub": "data-server", "aud": "minio", "policy": "readwrite", "exp": int(time.time()) + seconds}
        draft = self.token_file.with_suffix(".new")
        draft.write_text(".".join(self.encode(json.dumps(part).encode()) for part in ({"alg": "RS256", "kid": "k"}, claims)))
        draft.write_text(f"{draft.read_text()}.{self.encode(run('openssl', 'dgst', '-sha256', '-sign', self.key, draft).stdout)}")
        draft.replace(self.token_file)


def test_credentials_that_expire_under_load(check, work, cluster, monkeypatch):
    lifetime, provider = 8, IdentityProvider(work)
    with serving(provider.handler) as url, object_stores.minio(
            work / "store", MINIO_IDENTITY_OPENID_CONFIG_URL=url, MINIO_IDENTITY_OPENID_CLIENT_ID="minio") as store:
        monkeypatch.setenv("AWS_WEB_IDENTITY_TOKEN_FILE", str(provider.token_file))
        monkeypatch.setenv("AWS_ENDPOINT_URL_STS", store.endpoint)
        file, log = random_file(work / "file", 9_000_000), cluster.directory / "log/data-1.log"
        renewing, ended = threading.Event(), threading.Event()

        def renew():
            while not ended.wait(1):
                if renewing.is_set():
                    provider.issue(lifetime)

        def write(writer):
            results = []
            while not ended.is_set():
                results.append(cluster.fs("-put", "-f", file, f"/{writer}"))
            return results

        with ThreadPoolExecutor() as pool, contextlib.ExitStack() as stack:
            stack.callback(ended.set)
            renewing.set()
            pool.submit(renew)
            cluster.start(masters=1, data_servers=1, data_settings=store.settings("temporary", access_key=None, access_secret=None))
            writers = pool.map(write, range(2))
            time.sleep(2 * lifetime)
            renewing.clear()
            wait_for("the store to reject the credentials", lambda: "cannot be read" in log.read_text())
            renewing.set()
            wait_for("new credentials", lambda: "is back" in log.read_text())
        results = [result for results in writers for result in results]
        print("".join(line for line in log.read_text().splitlines(True) if "s3://" in line))
        check.that(f"{len(results)} writes, none failed", all(result.ok for result in results), [result for result in results if not result.ok])
        check.reads("read", cluster.fs("-cat", "/0"), file)
