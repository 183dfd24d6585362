#!/usr/bin/python3
"""Loses the disks of a cluster, and brings it back with the commands of docs/operating/restore.md, word for word.

    tests/restore/restore_page.py [--tree DIR] [--bin DIR]

It starts three masters and a data server, and copies DIR into them (default: core/ of this repository). Then it follows
"With the last disk" and "With a backup". After each of them, all names and contents must be there. DIR must not change
meanwhile.

--bin has the programs namespaced, storaged and jindo (default: JFS_BIN, else the last build).
"""

import argparse
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time

REPOSITORY = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
PAGE = "docs/operating/restore.md"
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
        self.masters = {}
        self.environment = {**os.environ, "PATH": f"{programs}:/usr/bin:/bin", "TMPDIR": folder}

    def cluster(self, *arguments):
        command = [f"{REPOSITORY}/tools/cluster", *arguments, "--dir", self.folder, "--bin", self.programs]
        return subprocess.run(command, env=self.environment, check=True, stdout=subprocess.PIPE, text=True).stdout

    def disk(self, machine):
        return f"{self.folder}/{machine}"

    def start(self, machine):
        log = open(f"{self.folder}/log/{machine}.log", "ab")
        command = [f"{self.programs}/namespaced", "--conf", f"{self.folder}/conf/{machine}.cfg"]
        self.masters[machine] = subprocess.Popen(command, stderr=log)
        log.close()

    def stop(self, machine, with_signal=signal.SIGTERM):
        master = self.masters.pop(machine, None)
        if master is not None:
            master.send_signal(with_signal)
            master.wait()

    def run(self, machine, command):
        """Runs a command of the page. There is no systemd, so this starts and stops masters itself."""
        say(f"{machine}$ {command}")
        if command == "systemctl start nameraft-master":
            return self.start(machine)
        if command == "systemctl stop nameraft-master":
            return self.stop(machine)
        places = {
            "/etc/jfs/namespace.cfg": f"{self.folder}/conf/{machine}.cfg",
            "/var/lib/jfs/master": self.disk(machine),
            "/backup/namespace": f"{self.folder}/backup",
        }
        for place, here in places.items():
            command = command.replace(place, here)
        # There is no user `jfs` either.
        command = command.replace("runuser -u jfs -- ", "")
        command = re.sub(r"^(install -d -o|chown -R) jfs ", rf"\1 {os.getuid()} ", command)
        # The data server keeps running, so its last heartbeat may name the role of the earlier cluster.
        if "-claimStore" in command:
            command += " | grep 'owns its block store now'"
        return subprocess.run(["bash", "-c", command], env=self.environment, check=True)

    def follow(self, page, section):
        for machine, command in commands(page, section):
            self.run(machine, command)

    def jindo(self, *arguments):
        return subprocess.run([f"{self.programs}/jindo", *arguments], env=self.environment, stdout=subprocess.PIPE)

    def wait_until_whole(self):
        """Waits until a leader serves and all masters follow it."""
        end = time.monotonic() + TIMEOUT
        while self.jindo("jfs", "-metaStatus").returncode != 0 or self.jindo("jfs", "-report").returncode != 0:
            if time.monotonic() > end:
                raise SystemExit(f"the cluster is not whole after {TIMEOUT} s; logs: {self.folder}/log")
            time.sleep(0.2)


def lose_all_but_one(machines):
    # One of the masters may lack what came last.
    if machines.jindo("jfs", "-stateHash", "--wait", str(TIMEOUT)).returncode != 0:
        raise SystemExit("the masters differ")
    for machine in ("master-1", "master-2", "master-3"):
        machines.stop(machine, signal.SIGKILL)
    for machine in ("master-1", "master-3"):
        shutil.rmtree(machines.disk(machine))
        os.mkdir(machines.disk(machine))
        machines.start(machine)  # an operator may try this first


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
    end = time.monotonic() + TIMEOUT
    while b"a backup or a running undelete holds" not in (report := machines.jindo("jfs", "-report").stdout):
        if time.monotonic() > end:
            raise SystemExit(f"the backup does not hold its objects:\n{report.decode()}")
        time.sleep(0.2)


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
        # From now on the masters are ours.
        for number in (1, 2, 3):
            machines.cluster("kill", str(number))
            machines.start(f"master-{number}")
        machines.wait_until_whole()
        if machines.jindo("fs", "-put", tree, "/tree").returncode != 0:
            raise SystemExit("the tree cannot be written")

        say("two of three disks are lost")
        lose_all_but_one(machines)
        machines.follow(page, "With the last disk")
        machines.wait_until_whole()
        machines.follow(page, "Check the cluster")
        compare(machines, tree)

        if machines.jindo("jfs", "-backup", f"{folder}/backup").returncode != 0:
            raise SystemExit("there is no backup")
        say("all disks are lost")
        lose_all_but_one(machines)
        shutil.rmtree(f"{machines.disk('master-2')}/log")
        machines.follow(page, "With a backup")
        machines.wait_until_whole()
        machines.follow(page, "Check the cluster")
        compare(machines, tree)
        check_hold(machines)
    finally:
        for machine in list(machines.masters):
            machines.stop(machine, signal.SIGKILL)
        if os.path.isdir(f"{folder}/conf"):
            machines.cluster("stop")
        if sys.exc_info()[0] is None:
            shutil.rmtree(folder)
        else:
            say(f"logs and data are left in {folder}")
    say("both ways of the page bring everything back")


if __name__ == "__main__":
    main()
