"""Many open uploads and slow readers of one user over WebHDFS, while another user lists a directory and reads a file.

The second case has more requests than the data server serves at once, so they must wait.

  --files N  uploads, and also readers (default: 500)
  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import http.client
import statistics
import threading
import time
import urllib.parse
from concurrent.futures import ThreadPoolExecutor

import pytest
from harness import SUPERUSER, random_file, wait_for


def begin(method, url, headers=()):
    connection = http.client.HTTPConnection(urllib.parse.urlsplit(url).netloc, timeout=600)
    connection.putrequest(method, "/" + url.split("/", 3)[3])
    for header in headers:
        connection.putheader(*header)
    connection.endheaders()
    return connection


@pytest.mark.parametrize("limit", [2048, 40])
def test_web_load(check, option, work, cluster, limit):
    count = option("files", 500)
    cluster.start("dfs.webhdfs.enabled=true", data_servers=1, data_settings=[f"storage.webhdfs.max-requests={limit}"])
    master = f"http://127.0.0.1:{cluster.files.setting('namespace.http.port')}/webhdfs/v1"
    # More than the buffers between a data server and its reader can hold.
    large = random_file(work / "large", 12 << 20).read_bytes()
    cluster.fs("-put", work / "large", "/large").must()

    def locate(method, target, user=SUPERUSER):
        return begin(method, f"{master}{target}&user.name={user}").getresponse().headers["Location"]

    wait_for("a redirect to the data server", lambda: not locate("GET", "/large?op=OPEN").startswith(master))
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

    with ThreadPoolExecutor(2 * count) as pool:
        try:
            uploads, readers = pool.map(upload, range(count)), pool.map(read, range(count))
            wait_for("the requests to be served", lambda: opened() >= min(2 * count, limit - limit // 8), pause=1)
            times = []
            for _ in range(100):
                began = time.monotonic()
                assert begin("GET", f"{master}/?op=LISTSTATUS&user.name=alice").getresponse().status == 200
                times.append(time.monotonic() - began)
            check.that(f"with {opened()} requests open, another user lists in {statistics.median(times) * 1000:.1f} ms "
                       f"(at most {max(times) * 1000:.1f} ms)", True)
            if limit >= 2 * count:
                check.that("and reads a file", begin("GET", locate("GET", "/large?op=OPEN", "alice")).getresponse().read() == large)
        finally:
            go_on.set()
        check.that(f"{count} uploads succeed", all(uploads))
        check.that(f"{count} readers get the file", all(readers))
    check.prints("the uploads are complete", f" {count * 200_000} /uploads", cluster.fs("-count", "/uploads"))
