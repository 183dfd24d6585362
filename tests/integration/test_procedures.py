"""The manual's procedures in random order, on a master and two data servers with mirror and blocks
in MinIO.

Stock clients create, append, sync, close and delete. They go on during procedures that keep the
cluster, and die with their files open in the others. After each procedure, all files are compared
with the test's own record: no synced or closed byte may be lost or wrong.

  --seconds N  duration (default: 1200); every procedure runs at least once
  --seed S     chooses the procedures and the workload, but not their timing (default: 1)
  --bin DIR    directory of the programs (default: JFS_BIN, else they are built)
"""

import collections
import contextlib
import itertools
import random
import re
import shutil
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from subprocess import PIPE
from urllib.parse import quote

from harness import java, run, spawn, wait_for
from local_cluster import master_ports
from local_data_servers import LocalDataServers, data_ports
from processes import is_free, kill_all

PROCEDURES = "restart back_up restore rescue recover go_back look clone drill revive".split()
BLOCK = 65536
# The retention ends within the test, so only moments of the last RECENT seconds are chosen.
RECENT = 150
MASTER = ["namespace.mirror.retention-minutes=5", "namespace.mirror.seal-after-ms=15000",
          "namespace.gc.delay-seconds=4", "namespace.log.segment-bytes=4194304",
          f"dfs.namenode.fs-limits.min-block-size={BLOCK}"]
DATA = ["storage.gc.interval-seconds=2", "storage.replica-cleanup.seconds=5"]
# The retries are Hadoop's defaults, which Binding cuts too much for a restart of the master.
CLIENT = [f"dfs.blocksize={BLOCK}", "dfs.replication=2",
          "dfs.client.block.write.locateFollowingBlock.retries=5",
          "dfs.client.block.write.locateFollowingBlock.initial.delay.ms=400"]

# `files` has the synced bytes of each path. `source` is a position, or the directory of a backup.
Moment = collections.namedtuple("Moment", "files open source time")


class Writers:
    """The clients, and the record of what was acknowledged to them."""

    def __init__(self, process, cluster, seed):
        self.process, self.cluster, self.draw = process, cluster, random.Random(seed)
        self.files, self.open, self.versions = {}, set(), collections.defaultdict(list)
        self.lock, self.counts = threading.Lock(), collections.Counter()

    def ask(self, command, path, data=b"", cluster=None):
        with self.lock:
            master = (cluster or self.cluster).masters
            print(master, command, path, data.hex(), file=self.process.stdin, flush=True)
            status, _, answer = self.process.stdout.readline().strip().partition(" ")
            self.counts[command] += 1
        assert status == "ok", f"{command} {path}: {answer}"
        return answer

    def step(self):
        draw, closed = self.draw, sorted(self.files.keys() - self.open)
        if len(self.open) < 4:
            appends = closed and draw.random() < 0.4
            path = draw.choice(closed) if appends else f"/files/{self.counts['create']}"
            self.ask("append" if appends else "create", path)
            self.files.setdefault(path, b"")
            self.open.add(path)
        path = draw.choice(sorted(self.open))
        data = draw.randbytes(draw.choice([1, 512, BLOCK, *draw.sample(range(1, 20000), 5)]))
        self.ask("sync", path, data)
        self.files[path] += data
        self.versions[path].append(self.files[path])
        if draw.random() < 0.25:
            self.ask("close", path)
            self.open.remove(path)
        if len(self.files) > 20:
            path = draw.choice(sorted(self.files.keys() - self.open))
            self.ask("delete", path)
            del self.files[path]

    def write(self):
        for _ in range(self.draw.randrange(5, 20)):
            self.step()

    @contextlib.contextmanager
    def running(self):
        def loop():
            while not done.wait(0.5):
                self.step()

        done = threading.Event()
        with ThreadPoolExecutor(1) as pool:
            writing = pool.submit(loop)
            try:
                yield
            finally:
                done.set()
            writing.result()

    def moment(self, source=None):
        return Moment(dict(self.files), set(self.open), source, time.monotonic())

    def verify(self, moment, cluster, only_stored=False):
        """Returns all files. Open ones may have later bytes and, with `only_stored`, may lack their
        last block."""
        listed = cluster.fs("-ls", "-C", "/files").must()
        assert set(re.findall(r"/files/\d+", listed)) == set(moment.files)
        files = {}
        for path, synced in moment.files.items():
            command = "read-stored" if only_stored and path in moment.open else "read"
            found = files[path] = bytes.fromhex(self.ask(command, path, cluster=cluster))
            right = found == synced
            if path in moment.open and not right:
                least = max(len(synced) - 1, 0) // BLOCK * BLOCK if only_stored else len(synced)
                right = len(found) >= least and any(
                    version.startswith(synced) and version.startswith(found)
                    for version in self.versions[path])
            assert right, (f"{path} (open: {path in moment.open}) has {len(found)} bytes that do "
                           f"not match the {len(synced)} synced ones")
        return files

    def resume(self, moment):
        """Recovers the leases in a cluster that has come back at this moment."""
        for path in moment.open:
            self.ask("recover", path)
        wait_for("the recovery of the leases",
                 lambda: all(self.ask("closed", path) == "true" for path in moment.open), pause=1)
        self.files, self.open = self.verify(moment, self.cluster), set()


class Operator:
    """Has a method for each of PROCEDURES."""

    def __init__(self, new_cluster, store, work, process, seed):
        self.new_cluster, self.store, self.work = new_cluster, store, work
        self.draw, self.numbers = random.Random(seed), itertools.count()
        self.bucket = f"procedures-{int(time.time())}"
        self.mirror = store.mirror_settings(self.bucket)
        self.moments, self.backups, self.old_disks = [], [], []
        self.cluster = self.configure("production", self.mirror, data_servers=2)
        self.cluster("start")
        self.writers = Writers(process, self.cluster, seed)

    def new_path(self, name):
        return self.work / f"{name}-{next(self.numbers)}"

    def configure(self, name, settings, data_servers=1):
        # Outside the range of tools/cluster, where another test could take a stopped master's port.
        base = next(base for base in range(25000, 26000, 100)
                    if all(map(is_free, range(base, base + 100))))
        cluster = self.new_cluster(self.new_path(name).name)
        cluster.files.create(master_ports(base, 1), [*MASTER, *settings])
        LocalDataServers(cluster.files, cluster.bin / "storaged").create(
            data_ports(base, data_servers), cluster.masters,
            [*DATA, *self.store.settings(self.bucket)])
        return cluster

    @contextlib.contextmanager
    def beside(self, name, settings):
        """A second cluster on production's blocks, while production's writers go on."""
        cluster = self.configure(name, settings)
        with self.writers.running():
            yield cluster
            self.writers.ask("die", "/", cluster=cluster)
            cluster.kill()
        cluster.files.wipe()

    def mark(self):
        self.cluster.wait_for_synced(300)
        self.moments.append(self.writers.moment(self.cluster.leader()["position"]))
        return self.moments[-1]

    def recent(self, moments):
        moments = [each for each in moments if time.monotonic() - each.time < RECENT]
        return self.draw.choice(moments) if moments else None

    def crash(self):
        """Kills the master, the writers and sometimes the data servers. Returns that moment."""
        present = self.mark()
        self.cluster(*self.draw.choice([["kill", 1], ["kill-all"]]))
        self.writers.ask("die", "/")
        return present

    def replace_disk(self):
        self.old_disks.append(shutil.move(self.cluster.files.data(1), self.new_path("disk")))
        self.cluster.files.wipe()

    def load(self, moment=None):
        self.cluster.remove("namespace.mirror.recover-at")
        self.cluster.set_recovery_mode(True)
        if moment:
            self.cluster("change", f"namespace.mirror.recover-at={moment.source}")
        self.cluster.recover(300)

    def enable_writes(self, cluster):
        cluster.remove("namespace.mirror.recover-at")
        cluster.set_recovery_mode(False)
        kill_all(cluster.files.masters())
        cluster("start")
        wait_for("Ready: yes", lambda: "Ready: yes" in cluster.jfs("-report").out, pause=1)

    def start_from(self, *flags):
        cluster = self.cluster
        run(cluster.bin / "namespaced", "--conf", cluster.conf, *flags).must()
        self.enable_writes(cluster)
        cluster.jfs("-claimStore", "-force").must()
        owner = wait_for("the advice to replace the mirror", lambda: re.search(
            r"--replace ([\w:/-]+)", cluster.jfs("-metaStatus", "-explain").text), pause=1)
        cluster.jfs("-metaBackfill", "--replace", owner[1]).must()
        self.moments.clear()

    def copy_mirror(self, target):
        """Returns false if an object has expired meanwhile."""
        root, last = "some/directory/", ""
        while keys := re.findall(r"<Key>([^<]*)", self.store.request(
                "GET", f"{self.bucket}?list-type=2&max-keys=200&prefix={quote(root, safe='')}mirror"
                f"&start-after={quote(last, safe='')}").must()):
            names, last = ",".join(key.removeprefix(root) for key in keys), keys[-1]
            if not self.store.request("GET", f"{self.bucket}/{root}{{{names}}}", "--fail-early",
                                      "--create-dirs", "-o", target / "#1").ok:
                shutil.rmtree(target)
                return False
        return True

    def vandalize(self, cluster):
        """Tries to delete all files, and leaves time for the garbage collection."""
        cluster.fs("-rm", "-r", "-skipTrash", "/files")
        time.sleep(12)

    def restart(self):
        with self.writers.running():
            self.cluster("kill", 1)
            time.sleep(self.draw.uniform(0, 3))
            self.cluster("start")

    def back_up(self):
        self.backups.append(self.writers.moment(self.new_path("backup")))
        self.cluster.jfs("-backup", self.backups[-1].source).must()
        self.writers.write()
        return self.backups[-1]

    def restore(self):
        backup = self.recent(self.backups) or self.back_up()
        self.crash()
        self.replace_disk()
        self.start_from("--restore", backup.source)
        self.writers.resume(backup)

    def rescue(self):
        present = self.crash()
        self.start_from("--rescue")
        self.writers.resume(present)

    def recover(self, moment=None):
        present = self.crash()
        self.replace_disk()
        self.load(moment)
        self.enable_writes(self.cluster)
        self.writers.resume(moment or present)

    def go_back(self):
        self.recover(self.recent(self.moments))

    def look(self):
        """Loads an earlier moment, and then returns to the present."""
        moment, present = self.recent(self.moments), self.crash()
        self.replace_disk()
        self.load(moment)
        time.sleep(12)  # The data servers ask about their replicas.
        self.writers.verify(moment, self.cluster, only_stored=True)
        self.cluster("kill", 1)
        self.cluster.files.wipe()
        self.load()
        self.enable_writes(self.cluster)
        self.writers.resume(present)

    def clone(self):
        moment = self.recent(self.moments)
        settings = ["namespace.mirror.clone=true", f"namespace.mirror.recover-at={moment.source}"]
        with self.beside("clone", [*self.mirror, *settings]) as clone:
            clone("start")
            clone.wait_for_recovery(300)
            wait_for("its data server", lambda: "guest" in clone.jfs("-report").out, pause=1)
            self.writers.verify(moment, clone, only_stored=True)

    def drill(self):
        moment, copy = self.mark(), self.new_path("mirror")
        wait_for("a copy of the mirror", lambda: self.copy_mirror(copy))
        with self.beside("drill", [f"namespace.mirror.uri=file://{copy}"]) as drill:
            drill("change", "namespace.mirror.retention-minutes=0")
            drill.recover(300)
            self.writers.verify(moment, drill, only_stored=True)
            self.enable_writes(drill)
            drill.jfs("-releaseHolds", "-force").must()
            drill.fs("-put", __file__, "/files/of-the-drill").must()
            self.vandalize(drill)

    def revive(self):
        if not self.old_disks:
            self.recover()
        with self.beside("revived", self.mirror) as old:
            disk = self.old_disks.pop(self.draw.randrange(len(self.old_disks)))
            disk.replace(old.files.data(1))
            servers = LocalDataServers(old.files, old.bin / "storaged")
            for daemon in old.files.masters() + servers.daemons():
                daemon.start()
            self.vandalize(old)
            wait_for("the old cluster to refuse writes", lambda: "has taken over" in old.fs(
                "-mkdir", f"/{next(self.numbers)}").text, 60, pause=1)


def test_procedures(check, option, work, store, new_cluster):
    seed, counts, began = option("seed", 1), collections.Counter(), time.monotonic()
    command = java("jfs.hadoop.CommandedWriter", *CLIENT)
    with open(work / "writers.log", "w") as log, spawn(
            *command, stdin=PIPE, stdout=PIPE, stderr=log, text=True) as process:
        operator = Operator(new_cluster, store, work, process, seed)
        writers, draw = operator.writers, random.Random(seed)
        due = draw.sample(PROCEDURES, len(PROCEDURES))
        while due or time.monotonic() - began < option("seconds", 1200):
            name = due.pop() if due else draw.choice(PROCEDURES)
            writers.write()
            operator.mark()
            writers.write()
            print(f"{time.monotonic() - began:4.0f} s {name}, {len(writers.open)} files are open")
            getattr(operator, name)()
            files = writers.verify(writers.moment(), operator.cluster)
            # Unlike a reader, fsck is not served from a cache.
            check.succeeds(f"{name}: {len(files)} files, {sum(map(len, files.values()))} bytes",
                           operator.cluster.fs("-fsck", "/"))
            counts[name] += 1
    print(f"seed {seed}, procedures: {dict(counts)}\nclient calls: {dict(writers.counts)}")
