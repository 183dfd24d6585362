"""Recovers the mirror and the backup of each release in samples/, which make_sample.py has written.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import json
import shutil
import tarfile

import pytest
from harness import random_file, run, wait_for
from local_cluster import OtsMock
from make_sample import MIRRORS, SAMPLES, describe
from processes import listens


def list_sources():
    for path in sorted(SAMPLES.glob("*.tar.xz")):
        sample = path.name.removesuffix(".tar.xz")
        yield sample, "mirror"
        with tarfile.open(path) as archive:
            if "backup" in archive.getnames():
                yield sample, "backup"


def install(cluster, sample, mirror):
    """Leaves stopped servers with empty disks, and the sample's stores."""
    seal = "namespace.mirror.seal-after-ms" if mirror == "directory" else "namespace.ots.seal-after-ms"
    cluster.start(f"{seal}=1000", masters=1, data_servers=1, flags=[MIRRORS[mirror]], groups=None)
    cluster("stop")
    cluster("wipe")
    for name in "blocks", "mirror", "ots_mock":
        shutil.rmtree(cluster.directory / name, ignore_errors=True)
        (cluster.directory / name).mkdir()
    with tarfile.open(SAMPLES / f"{sample}.tar.xz") as archive:
        archive.extractall(cluster.directory)
    if mirror != "directory":
        files = cluster.files
        mock = OtsMock(int(files.setting("namespace.ots.endpoint").rpartition(":")[2]))
        files.daemon("ots_mock-1", mock.command(str(cluster.bin / "ots_mock"), files.path("ots_mock"), files.path("conf", "ots_mock.secret"))).start()
        wait_for("Tablestore", lambda: listens(mock.port))


def start_and_compare(check, cluster, work):
    stored = json.loads((cluster.directory / "expected.json").read_text())
    if stored["store"]:
        # The data server waits until the masters know the new place of the block store.
        data_conf, = cluster.configurations("data-*")
        aside = data_conf.rename(work / data_conf.name)
        cluster("start")
        run(cluster.bin / "jindo", "store", "move", stored["store"], f"file://{cluster.directory}/blocks", "--conf", cluster.conf).must()
        aside.rename(data_conf)
    cluster("start")
    expected = stored["tree"]
    for name, found in describe(cluster, work, expected["files"]).items():
        check.that(name, found == expected[name], f"{found} instead of {expected[name]}")
    file = random_file(work / "new", 1000)
    check.succeeds("a write", cluster.fs("-put", file, "/new"))
    check.reads("a read", cluster.fs("-cat", "/new"), file)
    (work / "both").write_bytes(cluster.fs("-cat", "/d/appended").stdout + file.read_bytes())
    check.succeeds("an append to an old file", cluster.fs("-appendToFile", file, "/d/appended"))
    check.reads("its old and new bytes", cluster.fs("-cat", "/d/appended"), work / "both")


@pytest.mark.parametrize("sample, source", list(list_sources()))
def test_sample(check, work, cluster, sample, source):
    install(cluster, sample, "directory" if sample.endswith("-directory") else "tablestore")
    run(cluster.bin / "jindo", "recover", "--from", cluster.directory / source if source == "backup" else source, "--conf", cluster.conf).must()
    start_and_compare(check, cluster, work)


def test_ots_backend_continues_the_last_release(check, work, cluster):
    install(cluster, "0.4.0-ots", "ots")
    start_and_compare(check, cluster, work)


def test_ots_backend_refuses_an_older_release(check, cluster):
    def write_ahead_log():
        return [path.read_bytes() for path in sorted(cluster.directory.glob("ots_mock/*.log"))]

    install(cluster, "0.3.0-ots", "ots")
    before = write_ahead_log()
    for disk in "an empty disk", "the state that it has loaded":
        refused = run(cluster.bin / "namespaced", "--conf", cluster.conf, timeout=120)
        check.that(f"a master with {disk} exits", not refused.ok and "older than a finalized release 0.4.0" in refused.text, refused)
    check.that("Tablestore is unchanged", before and write_ahead_log() == before)
