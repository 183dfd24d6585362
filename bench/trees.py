"""Code that the benchmarks of large trees share: their client, restarts and failovers."""
import contextlib
import json
import os
import subprocess
import sys
import time

from daemons import Failure

# The shape of a warehouse: tables with many partitions, which have few files of one block each.
PARTITIONS_IN_A_TABLE = 50_000
FILES_IN_A_DIRECTORY = 10
FILE_BYTES = 100 << 20


def say(text):
    print(text, file=sys.stderr, flush=True)


def run(command, seconds, env=None, output=None):
    began = time.monotonic()
    done = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=output or subprocess.PIPE, stderr=subprocess.PIPE,
                          text=True, timeout=seconds, env=env)
    took = time.monotonic() - began
    if done.returncode != 0:
        raise Failure(f"{os.path.basename(command[0])} {' '.join(command[1:6])} failed: {done.stderr.strip()[-1500:]}")
    return took, done.stdout


class Client:
    """Runs bench/tree_load on one of the two."""

    def __init__(self, program, addresses):
        self.program, self.addresses = program, ",".join(addresses)

    def command(self, what, root, **options):
        command = [self.program, what, "--addresses", self.addresses, "--root", root]
        for name, value in options.items():
            command += ["--" + name.replace("_", "-"), str(value)]
        return command

    def __call__(self, what, root, **options):
        return json.loads(run(self.command(what, root, **options), 1800)[1])

    def start(self, what, root, **options):
        return subprocess.Popen(self.command(what, root, **options), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                stderr=subprocess.PIPE, text=True)


def on_disk(directory):
    """Returns the bytes that the files under a directory occupy."""
    total = 0
    for folder, _, names in os.walk(directory):
        for name in names:
            with contextlib.suppress(FileNotFoundError):
                total += os.lstat(os.path.join(folder, name)).st_blocks * 512
    return total


def start_masters(masters, client, root, clean):
    """Restarts all masters. Returns the seconds from the start of the processes to the first
    answered write."""
    if clean:
        masters.stop()
    else:
        for daemon in masters.daemons:
            daemon.kill()
    began = time.monotonic()
    for daemon in masters.daemons:
        daemon.start()
    client("await", root, seconds=300, write=True)
    return time.monotonic() - began


def fail_over(masters, client, root, number):
    """Kills the leader. Returns the longest time for which the writes of a client stood still."""
    writer = client.start("gap", f"/failover-{number}", seconds=8)
    try:
        time.sleep(2)
        leader = masters.addresses.index(masters.wait_for_leader())
        masters.daemons[leader].kill()
        out, error = writer.communicate(timeout=120)
    finally:
        if writer.poll() is None:
            writer.kill()
            writer.wait()
    if writer.returncode != 0:
        raise Failure(f"the writer of a failover failed: {error.strip()}")
    masters.daemons[leader].start()
    client("await", root, seconds=60)
    # The killed master has to catch up first. The next kill must leave a majority.
    time.sleep(3)
    return json.loads(out)["longest_seconds"]
