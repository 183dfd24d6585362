"""Real stores with S3 on the loopback interface. MinIO and SeaweedFS come from conda-forge, Swift from Debian."""

import contextlib
import json
import os
import re
import shutil
import urllib.parse
from subprocess import PIPE, STDOUT

from harness import CACHE, ROOT, free_port, locked, run, spawn, wait_for

VARIABLES = ["JFS_S3_ENDPOINT", "JFS_S3_ACCESS_KEY", "JFS_S3_SECRET"]
KEY, SECRET = "tester", "only-for-tests"
MINIO_VERSION = "2025.01.20.14.49.07"


class Store:
    def __init__(self, endpoint, key=KEY, secret=SECRET):
        self.endpoint, self.key, self.secret = endpoint, key, secret
        self.port = urllib.parse.urlsplit(endpoint).port
        self.variables = dict(zip(VARIABLES, (endpoint, key, secret)))

    def request(self, method, target, *flags):
        # A key may contain a colon, which curl's --user cannot express.
        url = self.endpoint.replace("://", f"://{urllib.parse.quote(self.key)}:{urllib.parse.quote(self.secret, safe='')}@")
        return run("curl", "-sSk", "--noproxy", "*", "--max-time", 60, "--fail-with-body", "-X", method, "--aws-sigv4", "aws:amz:us-east-1:s3",
                   "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", *flags, f"{url}/{target}")

    def objects(self, bucket):
        listing = self.request("GET", f"{bucket}?list-type=2").must()
        assert "<IsTruncated>true" not in listing
        return set(re.findall(r"<Key>([^<]*)", listing))

    def settings(self, bucket, namespace="test", **changes):
        """Creates a bucket, and returns the data servers' settings for it. A change to None removes a setting."""
        self.request("PUT", bucket)
        values = {"uri": f"s3://{bucket}/some/directory", "endpoint": self.endpoint, "access_key": self.key, "access_secret": self.secret, **changes}
        return [f"jfs.namespaces.{namespace}.oss.{name.replace('access_', 'access.').replace('_', '-')}={value}"
                for name, value in values.items() if value is not None]

    def mirror_settings(self, bucket, **changes):
        """Does the same for the masters' mirror."""
        return [line.replace("jfs.namespaces.test.oss.", "namespace.mirror.") for line in self.settings(bucket, **changes)]

    def await_writes(self):
        """A store opens its port before it can write. SeaweedFS can take 20 seconds more for its second bucket."""
        def writes(bucket):
            self.request("PUT", bucket)
            return self.request("PUT", f"{bucket}/yes", "--data-binary", "yes", "-H", "Content-Type: text/plain").ok

        wait_for("the store to accept writes", lambda: writes("ready") and writes("ready-too"), pause=0.5)
        return self


@locked("micromamba")
def installed(package, program):
    home = CACHE / package.replace("=", "-")
    if not (home / "ready").exists():
        assert shutil.which("micromamba"), f"{package} is installed with micromamba, which is not on the PATH"
        run("micromamba", "create", "-q", "-y", "-p", home, "-c", "conda-forge", package).must()
        (home / "ready").touch()
    return home / "bin" / program


def make_certificate(key, certificate, host="IP:127.0.0.1"):
    """Writes a self-signed certificate for a store. Both paths may be the same."""
    key.parent.mkdir(parents=True, exist_ok=True)
    run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=store", "-addext", f"subjectAltName={host}",
        "-keyout", key, "-out", certificate).must()


@contextlib.contextmanager
def minio(home, tls=False, version=MINIO_VERSION, host="127.0.0.1", **variables):
    """With `tls`, HOME/certs has public.crt and private.key."""
    port, program = free_port(), installed(f"minio-server={version}", "minio")
    home.mkdir(exist_ok=True)
    variables = {"HOME": home, "MINIO_ROOT_USER": KEY, "MINIO_ROOT_PASSWORD": SECRET, "MINIO_BROWSER": "off", "MINIO_UPDATE": "off", **variables}
    with open(f"{home}.log", "w") as log, spawn(program, "server", "--address", f"{host}:{port}", "--certs-dir", home / "certs", home / "data",
                                                env=variables, stdout=log, stderr=STDOUT):
        yield Store(f"{'https' if tls else 'http'}://{host}:{port}").await_writes()


@contextlib.contextmanager
def seaweedfs(home):
    program = installed("seaweedfs=4.18", "weed")
    home.mkdir()
    (home / "keys.json").write_text(json.dumps({"identities": [
        {"name": KEY, "actions": ["Admin", "Read", "Write", "List"], "credentials": [{"accessKey": KEY, "secretKey": SECRET}]}]}))
    ports = {f"{part}.port{kind}": free_port() for part in ("s3", "master", "filer", "volume") for kind in ("", ".grpc")}
    # Each bucket takes several volumes of its own, so there must be many small ones.
    flags = ("-dir=. -ip=127.0.0.1 -ip.bind=127.0.0.1 -s3 -s3.config=keys.json -s3.port.iceberg=0 -master.telemetry=false "
             "-master.volumeSizeLimitMB=256 -volume.max=500").split()
    with open(f"{home}.log", "w") as log, spawn(program, "-logtostderr", "server", *flags, *(f"-{name}={port}" for name, port in ports.items()),
                                                cwd=home, stdout=log, stderr=STDOUT):
        yield Store(f"http://127.0.0.1:{ports['s3.port']}").await_writes()


@contextlib.contextmanager
def swift(_):
    script = f"echo store ${' $'.join(VARIABLES)}; cat"
    with spawn(ROOT / "tests/s3/swift.sh", "sh", "-c", script, stdin=PIPE, stdout=PIPE, text=True) as process:
        yield Store(*next(line for line in process.stdout if line.startswith("store ")).split()[1:])
        process.communicate(timeout=60)


def start(kind, home):
    """Returns a context with the store of VARIABLES if they are set, and otherwise with a new one."""
    if VARIABLES[0] in os.environ:
        return contextlib.nullcontext(Store(*(os.environ[name] for name in VARIABLES)))
    return {"minio": minio, "seaweedfs": seaweedfs, "swift": swift}[kind](home)
