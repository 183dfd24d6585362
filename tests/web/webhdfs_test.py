"""WebHDFS and the other pages of a NameNode, on real masters."""

import concurrent.futures
import http.client
import json
import pathlib
import random
import socket
import unittest
import urllib.parse

import conversation
from web_cluster import SUPERUSER, Cluster, ask, call, follow, wait_for

# tools/cluster listens on loopback only. So a proxy at this address plays another machine.
NAMED_HOST = "127.0.0.2"
PROXY = {"X-Forwarded-For": "192.0.2.1"}


class NameNodeTest(unittest.TestCase):
    def test_a_follower_answers_like_a_namenode(self):
        cluster = Cluster(self.addCleanup, "--set", "dfs.replication=3")
        with open(f"{conversation.FOLDER}/namenode_answers.txt", encoding="utf-8") as file:
            lines = [line.strip() for line in file]
        recorded = list(zip(lines[::2], lines[1::2]))
        ours = list(conversation.converse(cluster.origin(cluster.find_follower())))
        self.assertEqual([request for request, _ in ours], [request for request, _ in recorded], "record again")
        differences = [f"{request}\n  NameNode: {theirs}\n  here:     {answer}"
                       for (request, answer), (_, theirs) in zip(ours, recorded) if answer != theirs]
        self.assertFalse(len(differences), "\n" + "\n".join(differences))


class GatewayTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(cls.addClassCleanup, "--set", f"namespace.webhdfs.hosts={NAMED_HOST}")

    def setUp(self):
        self.origin = self.cluster.origin(self.cluster.find_follower())

    def url(self, path, query):
        return f"{self.origin}/webhdfs/v1{path}?{query}&user.name={SUPERUSER}"

    def assert_refused(self, answer, words):
        self.assertEqual(answer.status, 403, answer.body)
        self.assertIn(words, json.loads(answer.body)["RemoteException"]["message"])

    def test_files_of_many_blocks_pass_at_the_same_time(self):
        def copy(number):
            data = random.Random(number).randbytes(5_000_000 + number)
            # Pieces are sent in chunks, and bytes with their length.
            body = (data[at:at + 70_000] for at in range(0, len(data), 70_000)) if number % 2 else data
            call(self.origin, "PUT", f"/large/{number}", "CREATE", body, blocksize=1 << 20)
            self.assertTrue(call(self.origin, "GET", f"/large/{number}", "OPEN") == data)
            part = call(self.origin, "GET", f"/large/{number}", "OPEN", offset=1_000_001, length=2_000_000)
            self.assertTrue(part == data[1_000_001:3_000_001])

        with concurrent.futures.ThreadPoolExecutor(4) as threads:
            list(threads.map(copy, range(4)))

    def find_data_server(self):
        """Returns its origin, once the master redirects to it."""
        def redirect():
            origin = ask("PUT", self.url("/any", "op=CREATE")).headers["Location"].partition("/webhdfs")[0]
            return origin != self.origin and origin

        return wait_for("the master redirects to a data server", redirect)

    def test_a_data_server_serves_data_under_the_rules_of_the_masters(self):
        call(self.origin, "PUT", "/private", "CREATE", b"data", permission=600)
        call(self.origin, "PUT", "/private", "SETOWNER", owner="alice")
        read = self.url("/private", "op=OPEN").replace(self.origin, self.find_data_server())
        self.assertEqual(ask("GET", read).body, b"data")
        self.assert_refused(ask("GET", read, headers=PROXY), "namespace.webhdfs.hosts")
        self.assert_refused(ask("GET", read, headers=PROXY, source=NAMED_HOST), "only on the machine of a master")
        self.assert_refused(ask("GET", read, headers={"Host": "example.com"}), "does not know example.com")
        self.assertIn(b"Send LISTSTATUS to a master", ask("GET", read.replace("OPEN", "LISTSTATUS")).body)
        # Some clients look at the status of the first step only.
        self.assert_refused(ask("GET", self.url("/private", "op=OPEN").replace(f"={SUPERUSER}", "=bob")), "Permission denied")
        with self.assertRaises(http.client.IncompleteRead) as cut:
            ask("GET", read + "&namenoderpcaddress=127.0.0.1:1")
        self.assertIn(b"not known as a Router", cut.exception.partial)

    def test_the_master_serves_those_whom_no_data_server_would(self):
        failed = self.find_data_server().removeprefix("http://")
        for query, options in [(f"&excludedatanodes={failed}", {}), ("", {"headers": {"Referer": f"{self.origin}/browse"}}),
                               ("", {"headers": PROXY, "source": NAMED_HOST})]:
            self.assertIn(self.origin, ask("PUT", self.url("/any", "op=CREATE" + query), **options).headers["Location"])

    def test_a_refusal_reaches_a_client_that_sends_much(self):
        call(self.origin, "PUT", "/taken", "CREATE", b"first")
        self.assert_refused(follow("PUT", self.url("/taken", "op=CREATE"), bytes(4_000_000)), "already exists")

    def test_a_listing_has_all_pages(self):
        names = [f"{number:04}" for number in range(1100)]
        with concurrent.futures.ThreadPoolExecutor(16) as threads:
            list(threads.map(lambda name: call(self.origin, "PUT", f"/wide/{name}", "MKDIRS"), names))
        listed = call(self.origin, "GET", "/wide", "LISTSTATUS")["FileStatuses"]["FileStatus"]
        self.assertEqual([status["pathSuffix"] for status in listed], names)
        self.assertEqual(call(self.origin, "GET", "/wide", "LISTSTATUS_BATCH")["DirectoryListing"]["remainingEntries"], 100)

    def test_the_file_of_a_client_that_leaves_is_closed(self):
        address = urllib.parse.urlsplit(self.origin)
        target = self.url("/left", "op=CREATE&data=true").removeprefix(self.origin)
        with socket.create_connection((address.hostname, address.port)) as client:
            client.sendall(f"PUT {target} HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\npart".encode())
            wait_for("the file is there", lambda: ask("GET", self.url("/left", "op=GETFILESTATUS")).status == 200)
            # These bytes and the end of the connection arrive together.
            client.setsockopt(socket.IPPROTO_TCP, socket.TCP_CORK, 1)
            client.sendall(b"ly")
        wait_for("the file is closed", lambda: follow("GET", self.url("/left", "op=GETFILECHECKSUM")).status == 200)
        self.assertEqual(call(self.origin, "GET", "/left", "OPEN"), b"partly")

    def test_other_machines_must_be_named_and_are_no_superusers(self):
        call(self.origin, "PUT", "/secret", "MKDIRS", permission=700)
        call(self.origin, "PUT", "/secret", "SETOWNER", owner="alice")
        listing = self.url("/secret", "op=LISTSTATUS")
        self.assertEqual(ask("GET", listing).status, 200)
        self.assert_refused(ask("GET", listing, headers=PROXY), "namespace.webhdfs.hosts")
        self.assert_refused(ask("GET", listing, headers=PROXY, source=NAMED_HOST), "only on the machine of a master")
        as_alice = listing.replace(f"user.name={SUPERUSER}", "user.name=alice")
        self.assertEqual(ask("GET", as_alice, headers=PROXY, source=NAMED_HOST).status, 200)

        ask("PUT", as_alice.replace("?op=LISTSTATUS", "/new?op=MKDIRS"), headers=PROXY, source=NAMED_HOST)
        logs = list(pathlib.Path(self.cluster.folder).glob("master-*/audit.log"))
        wait_for("the audit log names the client", lambda: any(f"ip=/{NAMED_HOST}\tcmd=mkdirs" in log.read_text() for log in logs))

    def test_web_pages_change_nothing(self):
        call(self.origin, "PUT", "/kept", "CREATE", b"<script>")
        truncate = self.url("/kept", "op=TRUNCATE&newlength=0")
        self.assert_refused(ask("POST", truncate, headers={"Origin": "http://example.com"}), "web page")
        self.assertEqual(ask("GET", truncate).status, 400)
        self.assert_refused(ask("GET", self.url("/kept", "op=OPEN"), headers={"Referer": "http://example.com/"}), "web page")
        self.assert_refused(ask("GET", self.url("/", "op=LISTSTATUS"), headers={"Host": "example.com"}), "webhdfs.names")
        read = follow("GET", self.url("/kept", "op=OPEN"))
        self.assertEqual((read.body, read.headers["Content-Type"], read.headers["X-Content-Type-Options"]),
                         (b"<script>", "application/octet-stream", "nosniff"))

    def test_requests_go_on_without_the_leader(self):
        call(self.origin, "PUT", "/before", "MKDIRS")
        self.addCleanup(self.cluster.run, "start")
        self.cluster.run("kill-leader")
        self.assertEqual(call(self.origin, "PUT", "/before", "RENAME", destination="/after"), {"boolean": True})

    def test_fsck_ends_as_hdfs_fsck_expects(self):
        def fsck(query, **more):
            return ask("GET", f"{self.origin}/fsck?ugi={SUPERUSER}&{query}", **more).body.decode()

        call(self.origin, "PUT", "/checked/below", "MKDIRS")
        self.assertRegex(fsck("files=1&path=%2Fchecked"), r"(?s)/checked/below <dir>.*'/checked' is HEALTHY\n$")
        self.assertRegex(fsck("listcorruptfileblocks=1&path=%2Fchecked"), r"has no CORRUPT files\n$")
        self.assertRegex(fsck("path=%2Fnowhere"), r"does not exist\n$")
        self.assertRegex(fsck("delete=1&path=%2F"), r"(?s)-delete is not supported.*FAILED\n$")
        self.assertRegex(fsck("path=%2F", headers=PROXY), r"(?s)namespace.webhdfs.hosts.*FAILED\n$")

    def test_tools_of_hadoop_get_an_answer_or_a_sentence(self):
        def read_states():
            query = "/jmx?qry=Hadoop%3Aservice%3DNameNode%2Cname%3DNameNodeStatus"
            answers = [ask("GET", self.cluster.origin(master) + query) for master in (1, 2, 3)]
            return sorted(bean["State"] for one in answers if one.status == 200 for bean in json.loads(one.body)["beans"])

        wait_for("one master is active", lambda: read_states() == ["active", "standby", "standby"])
        self.assertEqual(len(json.loads(ask("GET", self.origin + "/jmx").body)["beans"]), 5)
        for query in "get=Hadoop:name=FSNamesystemState,service=NameNode::FSState", "qry=*:name=FS*State,*":
            self.assertEqual([bean["FSState"] for bean in json.loads(ask("GET", f"{self.origin}/jmx?{query}").body)["beans"]], ["Operational"])
        self.assertIn(b"nameraft backup", ask("GET", self.origin + "/imagetransfer?getimage=1").body)
        self.assertEqual(ask("GET", self.origin + "/explorer.html").headers["Location"], "/browse")


class SettingsTest(unittest.TestCase):
    def test_a_second_namespace_and_no_webhdfs(self):
        cluster = Cluster(self.addCleanup, "--masters", "1", "--data-servers", "0")
        origin = cluster.origin(1)
        free_port = urllib.parse.urlsplit(origin).port + 1
        cluster.run("change", "jfs.namespaces=test,other", f"jfs.namespaces.other.rpc.port={free_port}")
        cluster.run("restart")
        call(origin, "PUT", "/there", "MKDIRS", namespace="other")
        statuses = [ask("GET", f"{origin}/webhdfs/v1/there?op=GETFILESTATUS&namespace={name}").status
                    for name in ("other", "test", "", "third")]
        self.assertEqual(statuses, [200, 404, 404, 400])
        cluster.run("change", "dfs.webhdfs.enabled=false")
        cluster.run("restart")
        self.assertIn(b"dfs.webhdfs.enabled", ask("GET", f"{origin}/webhdfs/v1/?op=LISTSTATUS").body)

        def fsck():
            return ask("GET", f"{origin}/fsck?ugi={SUPERUSER}&files=1&path=%2F&namespace=other").body

        wait_for("fsck works without WebHDFS", lambda: fsck().endswith(b"is HEALTHY\n"))
        self.assertNotIn(b"/there", fsck())


if __name__ == "__main__":
    unittest.main()
