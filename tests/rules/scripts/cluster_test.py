"""Tests tools/cluster with the real programs, on ports of this machine."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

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
            env={"PATH": os.environ["PATH"], "TMPDIR": self.folder},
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

    def test_start_fails_if_another_cluster_took_the_ports(self):
        for name in "first", "second":
            self.addCleanup(lambda name=name: self.cluster(name, "stop").communicate())
        self.said("first", "start", "--masters", "1", "--data-servers", "0")
        port = self.said("first", "masters").strip().rpartition(":")[2]
        self.said("first", "kill-all")
        # A copy of the configuration gives the second cluster the same ports, whichever others are free.
        first, second = Path(self.folder, "first"), Path(self.folder, "second")
        for folder in "conf", "master-1":
            (second / folder).mkdir(parents=True)
        configuration = (first / "conf/master-1.cfg").read_text()
        (second / "conf/master-1.cfg").write_text(configuration.replace("/first/master-1", "/second/master-1"))
        self.said("second", "start")

        run = self.cluster("first", "start")
        out, err = run.communicate()
        self.assertEqual(run.returncode, 1, out + err)
        self.assertIn(f"master-1 cannot start: another process listens on port {port}", err)
        self.said("second", "stop")
        self.assertIn("a leader serves", self.said("first", "start"))

    def test_later_commands_find_the_programs_of_the_start(self):
        self.addCleanup(lambda: self.cluster("first", "stop").communicate())
        self.said("first", "start", "--masters", "1", "--data-servers", "0")
        subprocess.run(["tools/cluster", "status", "--dir", os.path.join(self.folder, "first")], check=True)

    def test_a_copy_of_the_directory_does_not_control_the_original(self):
        self.addCleanup(lambda: self.cluster("first", "stop").communicate())
        self.said("first", "start", "--masters", "1", "--data-servers", "0")
        for folder in "conf", "run":
            shutil.copytree(Path(self.folder, "first", folder), Path(self.folder, "copy", folder), symlinks=True)
        self.assertIn("was copied or moved from", self.cluster("copy", "kill-all").communicate()[1])
        self.said("first", "status")

    def test_a_new_cluster_avoids_the_ports_of_one_that_is_starting_again(self):
        for name in "first", "second":
            self.addCleanup(lambda name=name: self.cluster(name, "stop").communicate())
        self.said("first", "start", "--masters", "1", "--data-servers", "0")
        self.said("first", "kill-all")
        # The first cluster's master now takes its port only when the gate is gone.
        gate, master = Path(self.folder, "gate"), Path(self.bin, "namespaced")
        program = master.resolve()
        master.unlink()
        master.write_text(f'#!/bin/sh\ncase $2 in */first/*) while [ -e "{gate}" ]; do sleep 0.1; done ;; esac\nexec "{program}" "$@"\n')
        master.chmod(0o755)
        gate.touch()
        with self.cluster("first", "start") as run:
            self.assertIn("started master-1", run.stdout.readline())
            try:
                self.said("second", "start", "--masters", "1", "--data-servers", "0")
            finally:
                gate.unlink()
            out, err = run.communicate()
        self.assertNotEqual(self.said("first", "masters"), self.said("second", "masters"))
        self.assertEqual(run.returncode, 0, out + err)


if __name__ == "__main__":
    unittest.main()
