#!/usr/bin/env python3
"""Loses the disks of a cluster, and brings it back with the commands of docs/operating/recover.md, word for word.

    tests/restore/restore_page.py [--tree DIR] [--bin DIR]

It starts three masters and a data server, and copies DIR into them (default: core/ of this repository). Then it follows
the procedure with the last disk and with a backup. After each of them, all metadata and data must be there. DIR must not change
meanwhile.

--bin has the programs namespaced, storaged and jindo (default: JFS_BIN, else the last build).
"""

import argparse
import os
import re
import shutil
import subprocess
import sys
import tempfile

REPOSITORY = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, f"{REPOSITORY}/tools")
from local_cluster import LocalCluster  # noqa: E402
from processes import TooLate, kill_all, stop_all, wait_until  # noqa: E402

PAGE = "docs/operating/recover.md"
TIMEOUT = 300  # seconds, for a condition that holds within a few on an idle machine


def say(text):
    print(f"restore_page: {text}", flush=True)


def commands(page, section):
    """The commands of a section, in order: (machine, command)."""
    body = re.search(rf"^## {re.escape(section)}\n(.*?)(?=^## |\Z)", page, re.M | re.S)
    if body is None:
        raise SystemExit(f"{PAGE} has no section '{section}'")
    found = re.findall(r"^ *(master-[123])\$ (.+)$", body.group(1), re.M)
    if not found:
        raise SystemExit(f"section '{section}' of {PAGE} has no commands")
    return found


class Machines:
    """Three machines, as far as the page is about them. Each has its own paths in `folder`."""

    def __init__(self, folder, programs):
        self.folder = folder
        self.programs = programs
        self.source = "disk"
        self.files = LocalCluster(folder, f"{programs}/namespaced")
        self.environment = {**os.environ, "PATH": f"{programs}:{os.environ['PATH']}", "TMPDIR": folder}

    def cluster(self, *arguments):
        command = [f"{REPOSITORY}/tools/cluster", *arguments, "--dir", self.folder, "--bin", self.programs]
        return subprocess.run(command, env=self.environment, check=True, stdout=subprocess.PIPE, text=True).stdout

    def disk(self, machine):
        return f"{self.folder}/{machine}"

    def master(self, machine):
        return next(master for master in self.files.masters() if master.name == machine)

    def run(self, machine, command):
        """Runs a command of the page. There is no systemd, so this starts and stops masters itself."""
        say(f"{machine}$ {command}")
        if command == "systemctl start nameraft-master":
            return self.master(machine).start()
        if command == "systemctl stop nameraft-master":
            if stop_all([self.master(machine)], TIMEOUT):
                raise SystemExit(f"{machine} does not stop on SIGTERM")
            return None
        if "nameraft " in command:
            command = command.replace("nameraft ", f"jindo --conf {self.folder}/conf/{machine}.cfg ").replace("SOURCE", self.source)
        # There is no user `jfs` either.
        command = command.replace("runuser -u jfs -- ", "")
        # The data server keeps running, so its last heartbeat may name the role of the earlier cluster.
        if "store claim" in command:
            command += " | grep 'owns its block store now'"
        return subprocess.run(["bash", "-c", command], env=self.environment, check=True)

    def follow(self, page, section):
        for machine, command in commands(page, section):
            if machine == "master-2" and "reset" in command and self.source == "disk":
                continue
            self.run(machine, command)

    def jindo(self, *arguments):
        return subprocess.run([f"{self.programs}/jindo", *arguments], env=self.environment, stdout=subprocess.PIPE)

    def wait_until_whole(self):
        """Waits until a leader serves and all masters follow it."""
        wait_until("the cluster is not whole", self.files.masters(), TIMEOUT,
                   lambda: all(self.jindo("jfs", command).returncode == 0 for command in ("-metaStatus", "-report")) or None, 0.2)


def lose_all_but_one(machines):
    # One of the masters may lack what came last.
    if machines.jindo("jfs", "-stateHash", "--wait", str(TIMEOUT)).returncode != 0:
        raise SystemExit("the masters differ")
    kill_all(machines.files.masters())
    for machine in ("master-1", "master-3"):
        shutil.rmtree(machines.disk(machine))
        os.mkdir(machines.disk(machine))
        machines.master(machine).start()  # an operator may try this first


def compare(machines, tree):
    """All of the tree is there, and every byte."""
    copy = f"{machines.folder}/copy"
    if machines.jindo("fs", "-get", "/tree", copy).returncode != 0:
        raise SystemExit("the tree cannot be read back")
    subprocess.run(["diff", "-r", "--no-dereference", tree, copy], check=True)
    files = sum(len(names) for _, _, names in os.walk(copy))
    shutil.rmtree(copy)
    say(f"all is there: {files} files with their contents")


def check_hold(machines):
    """The restored cluster owns the store now, and must not delete what its backup names."""
    if machines.jindo("fs", "-rm", "-r", "-skipTrash", "/tree").returncode != 0:
        raise SystemExit("the tree cannot be deleted")
    try:
        wait_until("the backup does not hold its objects", [], TIMEOUT,
                   lambda: b"a backup or a running restore holds" in machines.jindo("jfs", "-report").stdout or None, 0.2)
    except TooLate:
        print(machines.jindo("jfs", "-report").stdout.decode())
        raise


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--tree", default=f"{REPOSITORY}/core")
    parser.add_argument("--bin", default=os.environ.get("JFS_BIN"))
    options = parser.parse_args()
    folder = tempfile.mkdtemp(prefix="jfs-restore-", dir=os.environ.get("TMPDIR"))
    programs = options.bin
    if programs is None:
        programs = f"{folder}/bin"
        os.mkdir(programs)
        for program in ("server/master/namespaced", "server/data/storaged", "cli/jindo"):
            os.symlink(os.path.realpath(f"{REPOSITORY}/bazel-bin/{program}"), f"{programs}/{os.path.basename(program)}")
    with open(f"{REPOSITORY}/{PAGE}", encoding="utf-8") as file:
        page = file.read()
    machines = Machines(folder, programs)
    tree = f"{folder}/tree"
    try:
        # Links cannot be imported.
        subprocess.run(["cp", "-r", "--no-preserve=ownership", options.tree, tree], check=True)
        subprocess.run(["find", tree, "!", "-type", "d", "!", "-type", "f", "-delete"], check=True)
        machines.cluster("start", "--data-servers", "1", "--set", "namespace.gc.delay-seconds=1")
        machines.environment["JINDO_MASTERS"] = machines.cluster("masters").strip()
        machines.wait_until_whole()
        if machines.jindo("fs", "-put", tree, "/tree").returncode != 0:
            raise SystemExit("the tree cannot be written")

        say("two of three disks are lost")
        lose_all_but_one(machines)
        machines.follow(page, "Recover the cluster")
        machines.wait_until_whole()
        machines.follow(page, "Check the cluster")
        compare(machines, tree)

        if machines.jindo("jfs", "-backup", f"{folder}/backup").returncode != 0:
            raise SystemExit("there is no backup")
        say("all disks are lost")
        lose_all_but_one(machines)
        shutil.rmtree(f"{machines.disk('master-2')}/log")
        machines.source = f"{folder}/backup"
        machines.follow(page, "Recover the cluster")
        machines.wait_until_whole()
        machines.follow(page, "Check the cluster")
        compare(machines, tree)
        check_hold(machines)
    finally:
        kill_all(machines.files.masters())
        if os.path.isdir(f"{folder}/conf"):
            machines.cluster("stop")
        if sys.exc_info()[0] is None:
            shutil.rmtree(folder)
        else:
            say(f"logs and data are left in {folder}")
    say("both ways of the page bring everything back")


if __name__ == "__main__":
    main()
