"""A mount under real programs and file system testers, also with faults; and the examples of docs/start/python.md.

It downloads the programs from PyPI, conda-forge, crates.io and Go's proxy, and needs cargo and Go.

  --bin DIR       directory of the programs (default: JFS_BIN, else they are built)
  --seconds N     how long faults go on (default: 180)
  --operations N  of fsx (default: 1,000,000)
"""

import concurrent.futures
import itertools
import os
import random
import re
import time

import pytest

from harness import CACHE, ROOT, Client, free_port, locked, run, spawn, virtualenv, wait_for
from mount_programs import PROGRAMS
from object_stores import installed
from processes import listens

HERE = ROOT / "tests/engines"


@pytest.fixture
def python(monkeypatch):
    """python(TEXT) returns the interpreter for a program or an example. PyPI's torch would bring CUDA along."""
    folders = [str(installed(package, "").resolve()) for package in ("rsync=3.4.4", "unzip=6.0", "fio=3.41")]
    monkeypatch.setenv("PATH", ":".join([os.environ["PATH"], *folders]))
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    plain, torch = virtualenv(HERE / "mount_requirements.txt") / "python", installed("pytorch-cpu=2.14.1", "python")
    run(torch, "-m", "pip", "install", "-q", "numpy==2.6.0", "hdfs-native==0.16.1").must()
    return lambda text: torch if "torch" in text else plain


@locked("cargo")
def crate(name, version):
    program = CACHE / f"{name}-{version}/bin" / name
    if not program.exists():
        run("cargo", "install", "-q", "--root", program.parent.parent, name, "--version", version).must()
    return program


def use(python, mode, directory, name):
    return run(python(name), HERE / "mount_programs.py", mode, directory, name)


def test_programs(check, cluster, mount, python, work):
    cluster.start(data_servers=1)
    one, other = mount(cluster), mount(cluster)
    for name in PROGRAMS:
        check.succeeds(name, use(python, "write", one / "all", name))
        check.succeeds(f"{name} through another mount", use(python, "check", other / "all", name))
    Client(work / "client", cluster.masters).fs("-get", "/all", work / "all").must()
    check.succeeds("Hadoop's client reads the same bytes", run("diff", "-r", one / "all", work / "all"))


def test_the_manual(check, cluster, mount, python, work):
    cluster.start(data_servers=1)
    top, client = mount(cluster).path, Client(work / "client", cluster.masters)
    for example in re.findall(r"```python\n(.*?)```", (ROOT / "docs/start/python.md").read_text(), re.S):
        # test_clients.py has WebHDFS.
        if "webhdfs://" not in example:
            check.succeeds(example.splitlines()[-1], run(python(example), "-c", example.replace("/mnt/lake", str(top)),
                                                         env={"HADOOP_CONF_DIR": client.conf}))


def test_faults_under_programs(check, option, cluster, mount, python):
    cluster.start("dfs.blocksize=8m", data_servers=3)
    one, dice, end = mount(cluster), random.Random(), time.monotonic() + option("seconds", 180)
    acknowledged, faults = [], []
    with concurrent.futures.ThreadPoolExecutor() as threads:
        for number, name in enumerate(itertools.takewhile(lambda _: time.monotonic() < end, itertools.cycle(PROGRAMS))):
            written = one.metric("jfs_mount_written_bytes_total")
            program = threads.submit(use, python, "write", one / str(number), name)
            while not program.done() and one.metric("jfs_mount_written_bytes_total") == written:
                time.sleep(0.01)
            time.sleep(dice.random() / 10)
            faults.append(dice.choice(["leader", "data server", "mount"]))
            if faults[-1] == "mount":
                one.process.kill()
                # Until the program has ended, it must not find the directory below the mount.
                program.result()
                one.kill()
                one.start()
            else:
                cluster(*["kill-leader"] if faults[-1] == "leader" else ["kill-data", dice.randint(1, 3)])
                cluster("start")
                check.succeeds(f"{name} while the {faults[-1]} is killed", program.result())
            if program.result().ok:
                acknowledged.append((number, name))
    fresh = mount(cluster)
    for number, name in acknowledged:
        check.succeeds(f"run {number}, {name}, afterwards", use(python, "check", fresh / str(number), name))
    print({fault: faults.count(fault) for fault in faults}, len(acknowledged), "acknowledged")


DELTA_WRITER = """
import sys, deltalake, pyarrow.parquet
for n in range(int(sys.argv[2]), int(sys.argv[3])):
    deltalake.write_deltalake(sys.argv[1], pyarrow.table({"n": [n]}), mode="append",
                              commit_properties=deltalake.CommitProperties(max_commit_retries=1000))
print(sorted(pyarrow.parquet.read_table(deltalake.DeltaTable(sys.argv[1]).file_uris())["n"].to_pylist()))
"""


def test_two_mounts_race_for_delta_commits(check, cluster, mount, python):
    cluster.start(data_servers=1)
    mounts = mount(cluster), mount(cluster)
    append = lambda number, *rows: run(python(""), "-c", DELTA_WRITER, mounts[number] / "table", *rows)
    append(0, 0, 1).must()
    with concurrent.futures.ThreadPoolExecutor() as threads:
        for writer in [threads.submit(append, 0, 1, 61), threads.submit(append, 1, 61, 121)]:
            check.succeeds("a writer", writer.result())
    check.prints("every row, once", str(list(range(121))), append(1, 0, 0))


def test_s3_clients_through_versitygw(check, cluster, mount, python):
    cluster.start(data_servers=1)
    gateway, port = CACHE / "versitygw-1.8.0/versitygw", free_port()
    run("go", "install", "github.com/versity/versitygw/cmd/versitygw@v1.8.0", env={"GOBIN": gateway.parent}).must()
    with spawn(gateway, "--quiet", "--port", f"127.0.0.1:{port}", "posix", mount(cluster).path, env={"ROOT_ACCESS_KEY": "key", "ROOT_SECRET_KEY": "secret"}):
        wait_for("the gateway", lambda: listens(port))
        check.succeeds("the clients", run(python(""), HERE / "s3_clients.py", f"http://127.0.0.1:{port}", mount(cluster).path))


def test_fsx(check, option, cluster, mount, work):
    cluster.start(data_servers=1)
    (work / "fsx.toml").write_text("nomsyncafterwrite = true\n[weights]\nread = 100\nwrite = 100\nmapread = 100\nmapwrite = 100\n"
                                   "truncate = 30\ninvalidate = 10\nclose_open = 3\nfsync = 3\n")
    file = mount(cluster) / "file"
    # It leaves memory maps behind, which make the kernel ever slower.
    for _ in range(option("operations", 1_000_000) // 10_000):
        check.succeeds("10,000 operations", run(crate("fsx", "0.3.2"), "-f", work / "fsx.toml", "-N", 10_000, "-P", work, file))


def test_fio(check, cluster, mount, python, work):
    cluster.start("dfs.blocksize=16m", data_servers=1)
    one, other = mount(cluster), mount(cluster)
    for pattern, size, direct in itertools.product(["write", "randwrite", "randrw"], ["4k", "1m"], [0, 1]):
        job = ["fio", f"--name={pattern}-{size}-{direct}", f"--rw={pattern}", f"--bs={size}", f"--direct={direct}", "--size=40m",
               "--numjobs=2", "--ioengine=libaio" if direct else "--ioengine=psync", "--iodepth=8", "--verify=crc32c", "--verify_state_save=0"]
        check.succeeds(job[1], run(*job, f"--directory={one.path}", cwd=work))
        if pattern != "randrw":
            check.succeeds("through another mount", run(*job, "--verify_only", f"--directory={other.path}", cwd=work))


def test_pjdfstest(check, cluster, mount, work):
    """Its root must be a superuser, so there is only one user here. test_mount.py has several."""
    cluster.start(data_servers=1)
    work.chmod(0o755)
    (work / "pjdfstest.toml").write_text('[features]\nutime_now = {}\nutimensat = {}\n[settings]\nnaptime = 0.01\n'
                                         '[dummy_auth]\nentries = [["daemon", "daemon"], ["bin", "bin"]]\n')
    top = mount(cluster, "--allow-other", "--cache-seconds", 0).path
    printed = run(crate("pjdfstest", "0.2.2"), "-c", work / "pjdfstest.toml", "-p", top, env={"NO_COLOR": 1}).out
    (work / "pjdfstest.txt").write_text(printed)
    results = dict(re.findall(r"^(\S+) +(ok|FAILED|skipped)$", printed, re.M))
    expected = [line for line in (HERE / "pjdfstest_failures.txt").read_text().splitlines() if line and not line.startswith("#")]
    failed = {name for name, result in results.items() if result == "FAILED"}
    check.that("it has run", len(results) > 300, printed[-2000:])
    check.that("other failures", not (rest := {name for name in failed if not any(re.fullmatch(one, name) for one in expected)}), sorted(rest))
    check.that("expected ones that pass", not (rest := [one for one in expected if not one.endswith("(?#race)") and
                                                        not any(re.fullmatch(one, name) for name in failed)]), rest)
    print({kind: list(results.values()).count(kind) for kind in results.values()})
