"""Bare Debian systems: plain root directories, and machines with their own systemd on a network
that reaches nothing else."""

import contextlib
import ctypes
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import uuid

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
CLONE_NEWNS, CLONE_NEWUTS, CLONE_NEWNET = 0x20000, 0x4000000, 0x40000000
TIMEOUT = 300  # seconds
ENVIRONMENT = ["PATH=/usr/sbin:/usr/bin:/sbin:/bin", "HOME=/root", "LANG=C.UTF-8", "DEBIAN_FRONTEND=noninteractive"]


class Failure(Exception):
    pass


def run(*command):
    done = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    if done.returncode != 0:
        raise Failure(f"{' '.join(command)} ended with {done.returncode}:\n{done.stdout}")
    return done.stdout


def expect(text, part):
    if part not in text:
        raise Failure(f"the output lacks '{part}'")


@contextlib.contextmanager
def workspace(*tools):
    """Frames a test: checks what it needs, yields a temporary directory, and exits on a Failure."""
    if os.geteuid() != 0:
        sys.exit("this needs root rights")
    for tool in tools:
        if not shutil.which(tool):
            sys.exit(f"there is no {tool}: run tools/setup.sh --checks --packages")
    sys.stdout.reconfigure(line_buffering=True)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    with tempfile.TemporaryDirectory(dir="/var/tmp", prefix="nameraft-install-") as work:
        os.chmod(work, 0o755)
        try:
            yield work
        except Failure as failure:
            sys.exit(f"FAILED: {failure}")


def unshare(namespaces=0):
    """Makes the mounts of this process private, and gives it these namespaces of its own."""
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNS | namespaces) != 0:
        raise Failure(f"cannot get namespaces of its own: {os.strerror(ctypes.get_errno())}")
    run("mount", "--make-rprivate", "/")


def wait_for(what, condition):
    deadline = time.monotonic() + TIMEOUT
    while not condition():
        if time.monotonic() > deadline:
            raise Failure(f"waited {TIMEOUT} s in vain for {what}")
        time.sleep(0.5)


def find_mirror():
    """Returns the mirror from which this machine's apt gets Debian."""
    listed = run("apt-get", "indextargets", "--format", "$(REPO_URI)", "Origin: Debian", "Label: Debian").split()
    if not listed:
        raise Failure("apt knows no mirror of Debian: run apt-get update, or give --mirror")
    return listed[0]


def bootstrap(root, mirror, release, *options):
    proxies = [f"--aptopt={line}" for line in run("apt-config", "dump").splitlines()
               if line.startswith(("Acquire::http::Proxy", "Acquire::https::Proxy", "Acquire::Check-"))]
    run("mmdebstrap", "--variant=minbase", *options, *proxies, release, root, f"deb {mirror} {release} main")


class Chroot:
    """A root directory without an init system. Enter it after unshare()."""

    def __init__(self, root):
        self.root = root

    def __enter__(self):
        run("mount", "-t", "proc", "proc", f"{self.root}/proc")
        return self

    def __exit__(self, *_):
        # Daemons, such as servers and Bazel, must not outlive the test.
        for pid in filter(str.isdigit, os.listdir("/proc")):
            with contextlib.suppress(OSError):
                if os.path.samefile(f"/proc/{pid}/root", self.root):
                    os.kill(int(pid), signal.SIGKILL)
        run("umount", "--lazy", f"{self.root}/proc")

    def do(self, script, user="0:0", home="/root", status=0):
        """Runs a script with sh, shows it with its output, checks its exit code, and returns the output."""
        print(("# " if user == "0:0" else "$ ") + script.strip().replace("\n", "\n> "))
        command = ["chroot", f"--userspec={user}", self.root, "env", "-i", "-C", home, *ENVIRONMENT, f"HOME={home}",
                   "sh", "-ec", script]
        output = ""
        with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              text=True) as process:
            for line in process.stdout:
                print("    " + line.rstrip())
                output += line
        if process.returncode != status:
            raise Failure(f"the exit code is {process.returncode}, not {status}")
        return output


def make_debian(root, mirror, packages):
    """Makes a bare Debian 12. What `packages` need is only downloaded, for apt on the machines."""
    bootstrap(root, mirror, "bookworm", "--include=systemd,systemd-sysv", "--skip=cleanup/apt")
    os.mkdir(f"{root}/download")
    copies = [shutil.copy(package, f"{root}/download").removeprefix(root) for package in packages]
    run("chroot", root, "apt-get", "install", "--yes", "--download-only", *copies)
    shutil.rmtree(f"{root}/download")


def find_own_cgroups():
    """Returns the directories of this process in the hierarchies that systemd uses."""
    with open("/proc/self/cgroup") as file:
        own = dict(line.strip().split(":", 2)[1:] for line in file)
    if os.path.exists("/sys/fs/cgroup/cgroup.controllers"):
        return ["/sys/fs/cgroup" + own[""]]
    return [f"/sys/fs/cgroup/{folder}{own[name]}" for folder, name in (("systemd", "name=systemd"), ("unified", ""))
            if name in own and os.path.isdir(f"/sys/fs/cgroup/{folder}")]


class Network:
    """Takes this process out of the network of its machine, and makes its mounts private."""

    def __init__(self, work, debian, names, domain):
        self.work, self.debian, self.domain = work, debian, domain
        self.addresses = {name: f"10.77.0.{10 + place}" for place, name in enumerate(names)}
        self.machines = []
        unshare(CLONE_NEWNET)
        run("mount", "-t", "tmpfs", "none", "/run")  # for ip netns and systemd-nspawn
        run("ip", "link", "add", "name", "switch", "up", "type", "bridge")

    def boot(self, name):
        """Returns a new machine with an empty disk."""
        machine = Machine(self, name, f"m{len(self.machines)}")
        self.machines.append(machine)
        machine.boot()
        return machine

    def close(self):
        for machine in self.machines:
            machine.cut_power()


class Machine:
    def __init__(self, network, name, tag):
        self.network, self.name, self.tag = network, name, tag
        self.root = os.path.join(network.work, tag, "root")
        self.nspawn, self.init, self.cgroups = None, None, []

    def boot(self):
        network, folder = self.network, os.path.dirname(self.root)
        for part in ("root", "upper", "work"):
            os.makedirs(f"{folder}/{part}")
        run("mount", "-t", "overlay", "none", self.root,
            "-o", f"lowerdir={network.debian},upperdir={folder}/upper,workdir={folder}/work")
        self.write("/etc/hostname", f"{self.name}.{network.domain}\n")
        self.write("/etc/machine-id", uuid.uuid4().hex + "\n")
        self.write("/etc/hosts", "127.0.0.1 localhost\n" + "".join(
            f"{address} {name}.{network.domain} {name}\n" for name, address in network.addresses.items()))
        run("ip", "netns", "add", self.tag)
        run("ip", "link", "add", "name", self.tag, "type", "veth", "peer", "name", "eth0", "netns", self.tag)
        run("ip", "link", "set", "dev", self.tag, "master", "switch", "up")
        run("ip", "-n", self.tag, "address", "add", network.addresses[self.name] + "/24", "dev", "eth0")
        run("ip", "-n", self.tag, "link", "set", "dev", "eth0", "up")
        run("ip", "-n", self.tag, "link", "set", "dev", "lo", "up")
        # Without a systemd around it, systemd-nspawn needs a control group that it has for itself.
        self.cgroups = [f"{own}/nameraft-{os.getpid()}-{self.tag}" for own in find_own_cgroups()]
        for cgroup in self.cgroups:
            os.mkdir(cgroup)
        enter = "".join(f"echo $$ > '{cgroup}/cgroup.procs'; " for cgroup in self.cgroups)
        with open(f"{folder}/console", "w") as console:
            self.nspawn = subprocess.Popen(
                ["sh", "-ec", enter + 'exec "$@"', "sh", "systemd-nspawn", "--boot", "--directory", self.root,
                 "--machine", self.tag, "--register=no", "--keep-unit", "--resolv-conf=off", "--link-journal=no",
                 f"--network-namespace-path=/run/netns/{self.tag}"],
                stdin=subprocess.DEVNULL, stdout=console, stderr=console, start_new_session=True)
        wait_for(f"{self.name} to boot", self.has_booted)

    def has_booted(self):
        if self.nspawn.poll() is not None:
            with open(os.path.join(os.path.dirname(self.root), "console")) as console:
                raise Failure(f"{self.name} does not boot:\n{console.read()}")
        children = subprocess.run(["pgrep", "-P", str(self.nspawn.pid), "-x", "systemd"], capture_output=True).stdout
        self.init = int(children) if children else None
        return self.init is not None and self.call("systemctl is-system-running")[1].strip() in ("running", "degraded")

    def write(self, path, text):
        with open(self.root + path, "w") as file:
            file.write(text)

    def call(self, script):
        """Returns the exit code and the output of a script, which runs as root in /root."""
        done = subprocess.run(
            ["nsenter", "--target", str(self.init), "--mount", "--uts", "--ipc", "--net", "--pid",
             "env", "-i", "-C", "/root", *ENVIRONMENT, "bash", "-e", "-o", "pipefail", "-c", script],
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=3 * TIMEOUT)
        return done.returncode, done.stdout

    def cut_power(self):
        if self.nspawn is not None:
            # The cable goes first, so that the others do not see connections end.
            run("ip", "link", "delete", "dev", self.tag)
            if self.nspawn.poll() is None:
                os.kill(self.init or self.nspawn.pid, signal.SIGKILL)
            self.nspawn.wait()
            self.nspawn = None
        for cgroup in self.cgroups:
            for directory, _, _ in os.walk(cgroup, topdown=False):
                os.rmdir(directory)
        self.cgroups = []
        if os.path.ismount(self.root):
            run("umount", self.root)
