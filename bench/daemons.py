"""Code that the benchmarks of this folder share: three masters and their metrics, the speed of the
disk, and a description of the machine."""
import argparse
import contextlib
import datetime
import fcntl
import json
import mmap
import os
import re
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import time
import urllib.request

REPOSITORY = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
# The benchmarks start masters with the modules of tools/cluster.
sys.path.append(os.path.join(REPOSITORY, "tools"))
from local_cluster import LocalCluster, master_ports  # noqa: E402
from processes import Daemon, Failure, is_free, stop_all, wait_until  # noqa: E402

# The package of each program.
TARGETS = {"namespaced": "server/master", "jindo": "cli", "ots_mock": "ots_mock/server", "ipc_load": "bench",
           "tree_load": "bench", "fill_mirror": "bench", "storaged": "server/data"}


def launch(name, command, log_path):
    """Returns a started daemon that ends together with this program."""
    daemon = Daemon(name, command, log_path)
    daemon.start()
    return daemon


def fetch(url):
    # The address is on loopback, so ignore the proxies of the environment.
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(url, timeout=3) as answer:
        return answer.read().decode()


def metric(text, name):
    """Returns the sum of a metric over its labels, or 0 if it does not exist."""
    total = 0.0
    for line in text.splitlines():
        match = re.match(rf"{name}(?:\{{[^}}]*\}})? (\S+)", line)
        if match:
            total += float(match.group(1))
    return total


def demand_free(ports):
    for port in ports:
        if not is_free(port):
            raise Failure(f"port {port} is not free; choose others with --port-base")



class Group:
    """Daemons that together are one service."""

    daemons: list

    def cpu_seconds(self):
        return sum(daemon.cpu_seconds() for daemon in self.daemons)

    def memory_bytes(self):
        return sum(daemon.memory_bytes() for daemon in self.daemons)

    def check(self):
        for daemon in self.daemons:
            daemon.check()

    def stop(self):
        stop_all(self.daemons, 10)


class Masters(Group):
    """`count` masters on loopback, with 30 ports from `port_base`. `settings` are more lines of
    configuration. `backend` is as in LocalCluster.create. With `wait`, they have a leader that serves."""

    def __init__(self, namespaced, settings, directory, port_base, backend=None, count=3, wait=True):
        ports = master_ports(port_base, count)
        demand_free(port for master in ports for port in master)
        self.addresses = [f"127.0.0.1:{master.rpc}" for master in ports]
        self.http = {f"127.0.0.1:{master.rpc}": f"http://127.0.0.1:{master.http}" for master in ports}
        cluster = LocalCluster(directory, namespaced)
        cluster.create(ports, settings, private=True, backend=backend)
        self.data = [cluster.data(number) for number in cluster.numbers()]
        self.daemons = cluster.masters(goes_on=False)
        for daemon in self.daemons:
            daemon.start()
        if wait:
            self.wait_for_leader()

    def wait_for_leader(self, seconds=60):
        return wait_until("the masters have no leader", self.daemons, seconds, self.leader)

    def leader(self):
        for address, url in self.http.items():
            if metric(fetch(url + "/metrics"), "jfs_serving") == 1:
                return address
        return None

    def counters(self):
        # The masters publish their metrics once a second. Wait until they include everything so
        # far.
        time.sleep(1.2)
        texts = {address: fetch(url + "/metrics") for address, url in self.http.items()}
        return {address: (metric(text, "jfs_commands_applied"), metric(text, "jfs_log_batches"))
                for address, text in texts.items()}


class LoadedMasters(Masters):
    """Masters with bench/ipc_load as their client."""

    def __init__(self, namespaced, ipc_load, warm_up, settings, directory, port_base, backend=None):
        super().__init__(namespaced, settings, directory, port_base, backend)
        self.ipc_load, self.warm_up = ipc_load, warm_up
        self.runs = 0
        self.load_flags = []  # more flags of ipc_load

    def load_command(self, operation, clients, seconds, warm_up):
        root = "/bench/stat"
        if operation != "getFileInfo":
            self.runs += 1
            root = f"/bench/run-{self.runs}"
        return [self.ipc_load, "--addresses", ",".join(self.addresses), "--operation", operation,
                "--clients", str(clients), "--seconds", str(seconds), "--warm-up", str(warm_up),
                "--root", root, "--parents", "64", *self.load_flags]

    def run(self, operation, clients, seconds):
        command = self.load_command(operation, clients, seconds, self.warm_up)
        before = self.counters()
        cpu = self.cpu_seconds()
        threads = [daemon.thread_seconds() for daemon in self.daemons]
        done = subprocess.run(command, capture_output=True, text=True, timeout=seconds + 60)
        cpu = self.cpu_seconds() - cpu
        self.check()
        if done.returncode != 0:
            raise Failure(done.stderr.strip())
        load = json.loads(done.stdout)
        leader = self.addresses.index(load["leader"])
        used = [now - threads[leader].get(name, 0) for name, now in self.daemons[leader].thread_seconds().items()]
        after = self.counters()
        commands, batches = (after[load["leader"]][i] - before[load["leader"]][i] for i in range(2))
        # The 64 parents are created in the same time.
        operations = load["total_operations"] + 64
        return {"per_second": load["per_second"], "p50_us": load["p50_us"], "p99_us": load["p99_us"],
                "cpu_us": cpu * 1e6 / operations, "generator_cpu_us": load["generator_cpu_us"],
                "per_sync": commands / batches if operation == "mkdirs" and batches else None,
                "busiest_thread": max(used) / sum(used) if sum(used) else None,
                "busiest_thread_us": max(used) * 1e6 / operations, "operations": operations}


def start_kerberos(directory, port, stack):
    """Starts a KDC, and gives this process a superuser's ticket. Returns the masters' principal and
    their lines of configuration."""
    kdc = os.path.join(REPOSITORY, "net/security/testing/kdc.sh")
    principal, keytab = "nn/localhost@JFS.TEST", os.path.join(directory, "nn.keytab")
    demand_free([port])
    if subprocess.run([kdc, "start", directory, str(port), "nn/localhost"]).returncode != 0:
        raise Failure("the KDC did not start")
    stack.callback(subprocess.run, [kdc, "stop", directory])
    os.environ.update(KRB5_CONFIG=os.path.join(directory, "krb5.conf"), KRB5RCACHEDIR=directory,
                      KRB5CCNAME=os.path.join(directory, "tickets"), KRB5_CLIENT_KTNAME=keytab)
    return principal, ["hadoop.security.authentication=kerberos", "hadoop.rpc.protection=authentication,privacy",
                       f"dfs.namenode.kerberos.principal={principal}", f"dfs.namenode.keytab.file={keytab}"]


class Parser(argparse.ArgumentParser):
    """The options that all benchmarks have. `programs` are names in TARGETS; their paths become options too."""

    def __init__(self, name, description, programs, ports, note=""):
        self.programs = programs
        self.build = "bazel build --config=release " + " ".join(f"//{TARGETS[program]}:{program}" for program in programs)
        super().__init__(prog=f"bench/{name}", description=description, formatter_class=argparse.RawDescriptionHelpFormatter,
                         epilog=f"Build what it runs first:\n  {self.build}\n{note}")
        self.add_argument("--dir", default="/var/tmp", help="directory for all data, on the disk to be measured (default: %(default)s)")
        self.add_argument("--bin", default=os.path.join(REPOSITORY, "bazel-bin"),
                          help="directory of the build, or one with all programs (default: bazel-bin)")
        self.add_argument("--namespaced", help="path of namespaced, if it is not in --bin")
        self.add_argument("--port-base", type=int, default=ports.start,
                          help=f"first of the {len(ports)} ports that are used (default: %(default)s)")
        self.add_argument("--keep", action="store_true", help="keep data and logs")

    def check(self, options):
        """Checks these options and --old, and finds the programs."""
        if not 1024 <= options.port_base <= 65000:
            self.error("--port-base must be from 1024 to 65000")
        if getattr(options, "old", None) and not os.access(options.old, os.X_OK):
            self.error(f"--old {options.old} is not a program")
        for name in self.programs:
            built, flat = os.path.join(options.bin, TARGETS[name], name), os.path.join(options.bin, name)
            path = getattr(options, name, None) or (flat if os.path.isfile(flat) else built)
            if not os.access(path, os.X_OK):
                raise Failure(f"{path} does not exist; run {self.build}")
            setattr(options, name, path)
        demand_disk(options.dir)
        return options


def with_old_build(options):
    """Returns the options for a run of the build that --old names."""
    return argparse.Namespace(**{**vars(options), "namespaced": options.old, "set": [], "json": None})


def print_beside_old(rows):
    """Prints two builds side by side. A row is: what, this build, the old one, whether more is better."""
    print("\n| what | this build | old build | times better |\n| --- | --- | --- | --- |")
    for what, new, old, more_is_better in rows:
        better, worse = (new, old) if more_is_better else (old, new)
        digits = 0 if min(new, old) >= 100 else 2
        print(f"| {what} | {new:,.{digits}f} | {old:,.{digits}f} | {f'{better / worse:.2f}' if worse else ''} |")


def with_retry(what, run):
    """Runs a round. A change of the leader ends it early; then prints that and repeats the round.
    """
    try:
        return run()
    except Failure as failure:
        print(f"{what}: {failure}; trying again", file=sys.stderr)
        time.sleep(3)
        return run()


def disk_rate(directory):
    """Measures durable 4 KiB writes for a second: one at a time, with O_DIRECT if possible, to a file that was written before."""
    block_bytes, file_bytes = 4096, 16 << 20
    with (tempfile.NamedTemporaryFile(dir=directory) as named, mmap.mmap(-1, block_bytes) as block,
          open(os.open(named.name, os.O_WRONLY | os.O_DSYNC), "wb", buffering=0) as file):
        file.write(b"x" * file_bytes)
        block.write(b"x" * block_bytes)
        with contextlib.suppress(OSError):
            fcntl.fcntl(file, fcntl.F_SETFL, os.O_DIRECT)
        times = [time.perf_counter()]
        while times[-1] - times[0] < 1:
            os.pwrite(file.fileno(), block, len(times) * block_bytes % file_bytes)
            times.append(time.perf_counter())
    micros = sorted((after - before) * 1e6 for before, after in zip(times, times[1:]))
    return {"per_second": len(micros) / (times[-1] - times[0]), "p50_us": micros[len(micros) // 2],
            "p99_us": micros[len(micros) * 99 // 100]}


def median_of(samples):
    keys = samples[0].keys()
    return {key: statistics.median(values) if (values := [s[key] for s in samples if s[key] is not None]) else None
            for key in keys}


def machine():
    model = "unknown CPU"
    with open("/proc/cpuinfo") as lines:
        for line in lines:
            if line.startswith("model name"):
                model = line.partition(":")[2].strip()
                break
    return {"CPU": model, "cores": os.cpu_count(), "kernel": os.uname().release}


def demand_disk(directory):
    """Checks that the directory is on a disk. It makes no sense to measure durability in memory."""
    if not os.path.isdir(directory):
        raise Failure(f"--dir {directory} is not a directory")
    kind = subprocess.run(["stat", "--file-system", "--format=%T", directory], capture_output=True, text=True)
    if kind.stdout.strip() in ("tmpfs", "ramfs"):
        raise Failure(f"{directory} is in memory ({kind.stdout.strip()}): choose a directory on a disk with --dir")


def write_json(path, load_before, results):
    """Writes the results, with the conditions of the run, if --json has given a path."""
    if path:
        with open(path, "w") as out:
            json.dump({"machine": machine(), "date": datetime.datetime.now().isoformat(timespec="seconds"),
                       "load_average": [load_before, os.getloadavg()[0]], **results}, out, indent=1)


def conditions(load_before):
    """Describes the machine and its load, for the line below a table."""
    about = machine()
    return (f"{datetime.date.today()}, {about['CPU']}, {about['cores']} cores, Linux {about['kernel']}; "
            f"load average {load_before:.1f} before, {os.getloadavg()[0]:.1f} after")


@contextlib.contextmanager
def work_directory(parent, prefix, keep):
    """Makes a directory for data and logs. It is kept if `keep` is true, and after a failure. Also
    gives an ExitStack for everything that must end before the directory is deleted."""
    directory = tempfile.mkdtemp(prefix=prefix, dir=parent)
    # A signal ends the run like an error, so that everything is cleaned up.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    try:
        with contextlib.ExitStack() as stack:
            yield directory, stack
    except (Failure, subprocess.TimeoutExpired):
        keep = True
        raise
    finally:
        if keep:
            print(f"data and logs: {directory}", file=sys.stderr)
        else:
            shutil.rmtree(directory, ignore_errors=True)


def run_main(name, main):
    try:
        sys.exit(main(sys.argv[1:]))
    except KeyboardInterrupt:
        sys.exit(130)
    except (Failure, OSError, subprocess.TimeoutExpired) as failure:
        print(f"{name}: {failure}", file=sys.stderr)
        sys.exit(1)
