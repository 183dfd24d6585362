"""Hadoop's KMS, for the fixture `kms`."""

import json
import socket

from harness import HADOOP, JVM, SUPERUSER, free_port, jars, run
from processes import Daemon, wait_until


class Kms:
    def __init__(self, home):
        self.home, self.port, self.daemon = home, free_port(), None
        home.mkdir()

    def configure(self, name, settings):
        properties = "".join(f"<property><name>{key}</name><value>{value}</value></property>" for key, value in settings.items())
        (self.home / f"{name}.xml").write_text(f"<configuration>{properties}</configuration>")

    def start(self, settings=(), scheme="http"):
        """Returns the setting for masters. Their first server is down."""
        self.url = f"{scheme}://localhost:{self.port}/kms/v1"
        self.configure("kms-site", {"hadoop.kms.http.host": "127.0.0.1", "hadoop.kms.http.port": self.port, "hadoop.http.temp.dir": self.home / "tmp",
                                    "hadoop.kms.key.provider.uri": f"jceks://file@{self.home}/keys", **dict(settings)})
        self.configure("core-site", {})
        self.configure("kms-acls", {"hadoop.kms.blacklist.DECRYPT_EEK": "nn", "hadoop.kms.blacklist.GET": "nn",
                                    **{f"default.key.acl.{right}": "*" for right in ("MANAGEMENT", "GENERATE_EEK", "DECRYPT_EEK", "READ")}})
        log = self.home / "log4j.properties"
        log.write_text("log4j.rootLogger=WARN,out\nlog4j.appender.out=org.apache.log4j.ConsoleAppender\n"
                       "log4j.appender.out.layout=org.apache.log4j.SimpleLayout\n")
        self.daemon = Daemon("the KMS", [*JVM, "--add-opens=java.base/java.lang=ALL-UNNAMED", f"-Dkms.config.dir={self.home}",
                                         f"-Dlog4j.configuration=file://{log}", "-cp", f"{self.home}:{jars(HADOOP / 'kms.xml', 'kms')}/*",
                                         "org.apache.hadoop.crypto.key.kms.server.KMSWebServer"], f"{self.home}.log")
        self.daemon.start()
        wait_until("the KMS does not serve", [self.daemon], 300, lambda: socket.create_connection(("127.0.0.1", self.port))).close()
        return f"hadoop.security.key.provider.path=kms://{scheme}@127.0.0.2;localhost:{self.port}/kms"

    def post(self, resource, **body):
        run("curl", "-sSfk", "--noproxy", "*", "--negotiate", "-u:", "--json", json.dumps(body), f"{self.url}/{resource}?user.name={SUPERUSER}").must()

    def create(self, name):
        self.post("keys", name=name, cipher="AES/CTR/NoPadding", length=128)

    def roll(self, name):
        self.post(f"key/{name}")
        self.post(f"key/{name}/_invalidatecache")
