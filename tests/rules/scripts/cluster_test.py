"""Tests tools/cluster with the real programs, on ports of this machine."""

import os
import subprocess
import tempfile
import unittest

AT_ONCE = 4


class ClusterTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR"))
        self.addCleanup(folder.cleanup)
        self.folder = folder.name
        self.bin = os.path.join(self.folder, "bin")
        os.mkdir(self.bin)
        for program in ["server/master/namespaced", "server/data/storaged", "cli/jindo"]:
            os.symlink(os.path.realpath(program), os.path.join(self.bin, os.path.basename(program)))

    def cluster(self, name, *arguments):
        command = ["tools/cluster", *arguments, "--dir", os.path.join(self.folder, name), "--bin", self.bin]
        return subprocess.Popen(
            command,
            env={"PATH": "/usr/bin:/bin", "TMPDIR": self.folder},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
        )

    def said(self, name, *arguments):
        run = self.cluster(name, *arguments)
        out, err = run.communicate()
        self.assertEqual(run.returncode, 0, out + err)
        return out

    def test_clusters_started_at_once_take_ports_of_their_own(self):
        names = [f"cluster-{number}" for number in range(AT_ONCE)]
        for name in names:
            self.addCleanup(lambda name=name: self.cluster(name, "stop").communicate())
        runs = [self.cluster(name, "start", "--masters", "1") for name in names]
        ends = [run.communicate() + (run.returncode,) for run in runs]
        for out, err, status in ends:
            self.assertEqual(status, 0, out + err)
        addresses = [self.said(name, "masters") for name in names]
        self.assertEqual(len(set(addresses)), AT_ONCE, addresses)
        # No cluster may mistake the master of another one for its own.
        for name in names:
            status = self.said(name, "status")
            self.assertIn("master-1: process", status)
            self.assertIn("data-1: process", status)


if __name__ == "__main__":
    unittest.main()
