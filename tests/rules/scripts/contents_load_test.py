"""Tests what tools/contents_load.sh accepts after a recovery, and what it does not. A directory takes
the place of the cluster."""

import os
import subprocess
import tempfile
import unittest

# Instead of the programs: the cluster is the directory $CLUSTER.
PROGRAMS = """
jindo() { :; }
hadoop() { cp -r "$CLUSTER$5" "$6" && [[ ! -e $CLUSTER/unreadable ]]; }
. tools/contents_load.sh
"""


class ContentsTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR"))
        self.addCleanup(folder.cleanup)
        self.folder = folder.name
        # Two copies were acknowledged, at positions 1:100 and 1:200, and the third one was not.
        with open(self.path("load.log"), "w") as log:
            log.write(f"1 {2**48 + 100}\n2 {2**48 + 200}\n")
        for copy in "123":
            for name in "ab":
                for place in ("load", "cluster/load"):
                    self.write(f"{place}/{copy}/{name}", f"contents of {name} in {copy}")

    def path(self, name):
        return os.path.join(self.folder, name)

    def write(self, name, text):
        os.makedirs(os.path.dirname(self.path(name)), exist_ok=True)
        with open(self.path(name), "w") as file:
            file.write(text)

    def remove(self, *names):
        for name in names:
            os.unlink(self.path("cluster/load/" + name))

    def check(self, position):
        """Returns the exit status and the output of check_contents."""
        command = 'check_contents "$0/load" /load "$0/load.log" "$1" "$0/back"'
        run = subprocess.run(["bash", "-c", PROGRAMS + command, self.folder, position], text=True, capture_output=True,
                             env={"PATH": "/usr/bin:/bin", "CLUSTER": self.path("cluster")})
        return run.returncode, run.stdout + run.stderr

    def refuses(self, position, text):
        status, said = self.check(position)
        self.assertEqual(status, 1, said)
        self.assertIn(text, said)

    def accepts(self, position, text):
        status, said = self.check(position)
        self.assertEqual(status, 0, said)
        self.assertEqual(text, said.strip())

    def test_accepts_equal_files(self):
        self.accepts("1:250", "read 6 files with 108 bytes, 0 files are not there and were not promised")

    def test_accepts_that_files_after_the_position_are_lost(self):
        self.remove("2/a", "3/a", "3/b")
        os.rmdir(self.path("cluster/load/3"))
        self.accepts("1:199", "read 3 files with 54 bytes, 3 files are not there and were not promised")

    def test_refuses_that_an_acknowledged_file_is_missing(self):
        self.remove("2/a")
        self.refuses("1:200", "/load/2: a")
        self.refuses("2:1", "/load/2: a")

    def test_refuses_other_bytes(self):
        self.write("cluster/load/1/b", "contents of b in 2")
        self.refuses("1:250", "/back/1/b differ")

    def test_refuses_a_part_of_a_file_that_was_not_acknowledged(self):
        self.write("cluster/load/3/b", "contents")
        self.refuses("1:250", "/back/3/b differ")

    def test_refuses_files_from_after_the_position(self):
        self.refuses("1:150", "/load/3 is there, but was created after 1:150")

    def test_refuses_files_that_cannot_be_read(self):
        self.write("cluster/unreadable", "")
        self.refuses("1:250", "not all files in /load can be read")


if __name__ == "__main__":
    unittest.main()
