"""A cluster on MinIO from the one file of docs/start/configuration.md, which is lost and recovered.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import shutil

from harness import random_file, run, wait_for
from master_pool import HOSTS, MasterPool
from processes import Daemon


def test_one_file(check, request, monkeypatch, work, programs, store):
    pool = MasterPool(work, programs)
    request.addfinalizer(pool.kill)
    store.request("PUT", "lake").must()
    conf = work / "cluster.cfg"
    conf.write_text(f"name=prod\nmasters={pool.clients('abc')}\nstore.uri=s3://lake/prod\nstore.endpoint={store.endpoint}\n"
                    "dfs.blocksize=1m\nnamespace.mirror.seal-after-ms=1s\n")
    monkeypatch.setenv("NAMERAFT_STORE_ACCESS_KEY", store.key)
    monkeypatch.setenv("NAMERAFT_STORE_ACCESS_SECRET", store.secret)
    jfs = lambda *words: run(programs / "jindo", "jfs", *words, "--conf", conf)
    fs = lambda *words: run(programs / "jindo", "fs", "--conf", conf, *words)

    # The flags make up for the servers sharing one machine.
    def start(name, program, *flags):
        (work / name).mkdir(exist_ok=True)
        pool.daemons[name] = Daemon(name, [programs / program, "--conf", conf, "--dir", work / name, *flags], work / f"{name}.log")
        pool.daemons[name].start()

    def start_masters():
        for name in "abc":
            start(name, "namespaced", f"--namespace.backend.raft.hostname={HOSTS[name]}", f"--namespace.bind-host={HOSTS[name]}",
                  f"--namespace.http.port={pool.port + 4}")

    def start_cluster():
        start_masters()
        start("data", "storaged", *(f"--storage.{key}.port={pool.port + offset}" for offset, key in enumerate(["rpc", "ipc", "http"], 5)))
        wait_for("the cluster", lambda: jfs("-report").ok, 120)

    start_cluster()
    file = random_file(work / "file", 2_500_000)
    fs("-put", file, "jfs://prod/file").must()
    check.prints("sizes have units", "1048576", fs("-stat", "%o", "/file"))
    wait_for("the mirror", lambda: "_synced=1" in jfs("-metaStatus").text, 120)
    check.succeeds("jindo finds the mirror and the blocks", jfs("-rehearse"))

    pool.kill()
    for name in pool.daemons:
        shutil.rmtree(work / name)
    (work / "b").mkdir()
    run(programs / "jindo", "recover", "--from", "mirror", "--conf", conf, "--set", f"dir={work}/b",
        "--set", f"namespace.backend.raft.hostname={HOSTS['b']}").must()
    start_cluster()
    monkeypatch.setenv("NAMERAFT_MASTERS", pool.clients("abc"))
    check.reads("without a file, jindo follows the variable", run(programs / "jindo", "fs", "-cat", "/file"), file)
    monkeypatch.setenv("NAMERAFT_MASTERS", "localhost:1")  # the file wins
    check.reads("the file is back", fs("-cat", "/file"), file)
