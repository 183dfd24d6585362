"""Three real masters and a data server for a test, and requests to their HTTP ports."""

import collections
import getpass
import http.client
import json
import os
import re
import subprocess
import tempfile
import time
import urllib.parse

PROGRAMS = ["server/master/namespaced", "server/data/storaged", "cli/jindo", "ots_mock/server/ots_mock"]
SUPERUSER = getpass.getuser()
# As in tests/hadoop/environment.sh.
GROUPS = f"{SUPERUSER}=wheel;alice=staff,shared;bob=shared;carol=other"
TIMEOUT = 120

Answer = collections.namedtuple("Answer", "status headers body")


def ask(method, url, body=None, headers=None, source=None):
    """Makes one request. `source` is the address that it comes from."""
    parts = urllib.parse.urlsplit(url)
    connection = http.client.HTTPConnection(parts.netloc, timeout=TIMEOUT, source_address=source and (source, 0))
    try:
        connection.request(method, url.split(parts.netloc, 1)[1], body, headers or {})
        answer = connection.getresponse()
        return Answer(answer.status, answer.headers, answer.read())
    finally:
        connection.close()


def follow(method, url, body=None):
    """Makes both steps of an operation with contents, or the only step of another one."""
    answer = ask(method, url)
    if answer.status != 307:
        return answer
    return ask(method, answer.headers["Location"], body, {"Content-Type": "application/octet-stream"})


def wait_for(what, condition):
    """Returns the first true value of `condition`."""
    deadline = time.monotonic() + TIMEOUT
    while not (value := condition()):
        if time.monotonic() > deadline:
            raise AssertionError(f"waited in vain until {what}")
        time.sleep(0.1)
    return value


class Cluster:
    def __init__(self, add_cleanup, *options):
        folder = tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR"))
        add_cleanup(folder.cleanup)
        self.folder = folder.name
        os.mkdir(f"{self.folder}/bin")
        for program in PROGRAMS:
            os.symlink(os.path.realpath(program), f"{self.folder}/bin/{os.path.basename(program)}")
        add_cleanup(self.run, "stop")
        self.run("start", "--set", "dfs.webhdfs.enabled=true",
                 "--set", f"hadoop.user.group.static.mapping.overrides={GROUPS}", *options)

    def run(self, *arguments):
        run = subprocess.run(["tools/cluster", *arguments, "--dir", self.folder], stdin=subprocess.DEVNULL, text=True,
                             env={"PATH": os.environ["PATH"], "TMPDIR": self.folder}, capture_output=True)
        assert run.returncode == 0, run.stdout + run.stderr

    def origin(self, master):
        with open(f"{self.folder}/conf/master-{master}.cfg", encoding="utf-8") as file:
            return "http://127.0.0.1:" + re.search(r"^namespace\.http\.port=(\d+)$", file.read(), re.MULTILINE)[1]

    def is_active(self, master):
        try:
            return ask("GET", self.origin(master) + "/isActive").status == 200
        except OSError:
            return False

    def find_leader(self):
        return wait_for("a master serves", lambda: next(filter(self.is_active, (1, 2, 3)), None))

    def find_follower(self):
        return self.find_leader() % 3 + 1


def call(origin, method, path, op, body=None, user=SUPERUSER, **parameters):
    """Makes an operation of WebHDFS that must succeed. Returns its JSON or its bytes."""
    query = urllib.parse.urlencode({"op": op, "user.name": user, **parameters})
    answer = follow(method, f"{origin}/webhdfs/v1{urllib.parse.quote(path)}?{query}", body)
    assert answer.status in (200, 201), (op, path, answer.status, answer.body)
    return json.loads(answer.body) if answer.headers["Content-Type"] == "application/json" else answer.body
