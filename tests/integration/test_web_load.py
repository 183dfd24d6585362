"""Many open uploads and slow readers of one user over WebHDFS, while another user lists a directory and reads a file.

With a limit of 40, the data server must let 120 requests wait. Of 1,000, it may shed some, depending on how many files it
may open. A DataNode 3.5.0 with dfs.datanode.max.transfer.threads=40 lets none wait: it answers the excess with status 403.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import contextlib
import http.client
import threading
import urllib.parse
from concurrent.futures import ThreadPoolExecutor

import pytest
from harness import SUPERUSER, random_file, wait_for

MIN_QUEUE = 96  # Beyond the limit, so many more requests may wait on any machine.


def begin(method, url, headers=()):
    connection = http.client.HTTPConnection(urllib.parse.urlsplit(url).netloc, timeout=600)
    connection.putrequest(method, "/" + url.split("/", 3)[3])
    for header in headers:
        connection.putheader(*header)
    connection.endheaders()
    return connection


@pytest.mark.parametrize("limit, count, may_shed", [(2048, 500, False), (40, 60, False), (40, 500, True)])
def test_web_load(check, work, cluster, limit, count, may_shed):
    cluster.start("dfs.webhdfs.enabled=true", data_servers=1, data_settings=[f"storage.webhdfs.max-requests={limit}"])
    master = f"http://127.0.0.1:{cluster.files.setting('namespace.http.port')}/webhdfs/v1"
    # More than the buffers between a data server and its reader can hold.
    large = random_file(work / "large", 12 << 20).read_bytes()
    cluster.fs("-put", work / "large", "/large").must()

    def locate(method, target, user=SUPERUSER):
        return begin(method, f"{master}{target}&user.name={user}").getresponse().headers["Location"]

    wait_for("a redirect to the data server", lambda: not locate("GET", "/large?op=OPEN").startswith(master))
    served = limit - limit // 8  # at once, for one user
    go_on, reading = threading.Event(), []

    def upload(number):
        connection = begin("PUT", locate("PUT", f"/uploads/{number}?op=CREATE"), [("Content-Length", 200_000)])
        connection.send(large[:100_000])
        go_on.wait()
        connection.send(large[100_000:200_000])
        return connection.getresponse().status == 201

    def read(_):
        answer = begin("GET", locate("GET", "/large?op=OPEN")).getresponse()
        same = answer.read(1) == large[:1]
        reading.append(True)
        go_on.wait()
        return all([same, *(answer.read(1 << 20) == large[at:at + (1 << 20)] for at in range(1, len(large), 1 << 20))])

    def opened():
        return cluster.fs("-ls", "/uploads").out.count("/uploads/") + len(reading)

    def attempt(request, number):
        """Returns None if the request was shed."""
        with contextlib.suppress(ConnectionError if may_shed else ()):
            return request(number)

    with ThreadPoolExecutor(2 * count) as pool:
        try:
            results = [pool.map(attempt, [request] * count, range(count)) for request in (upload, read)]
            wait_for("the requests to be served", lambda: opened() >= min(2 * count, served), pause=1)
            check.that("another user lists a directory", begin("GET", f"{master}/?op=LISTSTATUS&user.name=alice").getresponse().status == 200)
            check.that("and reads a file", begin("GET", locate("GET", "/large?op=OPEN", "alice")).getresponse().read() == large)
        finally:
            go_on.set()
        uploads, readers = map(list, results)
    check.that(f"{uploads.count(True)} uploads and {readers.count(True)} reads succeed, and no response is wrong", False not in uploads + readers)
    check.that("none of those that fit into the queue is shed", (uploads + readers).count(True) >= min(2 * count, served + limit + MIN_QUEUE))
    check.prints("only those uploads are there, and complete", f" {uploads.count(True) * 200_000} /uploads", cluster.fs("-count", "/uploads"))
    if None in uploads + readers:
        check.prints("the log explains the closed connections", f"overloaded, closing a connection of user {SUPERUSER}",
                     (cluster.directory / "log/data-1.log").read_text())
