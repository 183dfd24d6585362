"""Recovers the mirror and the backup of each release in samples/, which make_sample.py has written.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import json
import shutil
import tarfile

import pytest
from harness import random_file, run
from make_sample import SAMPLES, describe


def list_sources():
    for sample in sorted(SAMPLES.glob("*.tar.xz")):
        with tarfile.open(sample) as archive:
            yield from ((sample.name, source) for source in ("mirror", "backup") if source in archive.getnames())


@pytest.mark.parametrize("sample, source", list(list_sources()))
def test_sample(check, programs, work, cluster, sample, source):
    # Only for its configuration.
    cluster.start("namespace.mirror.seal-after-ms=1000", masters=1, data_servers=1, flags=["--mirror-dir"], groups=None)
    cluster("stop")
    cluster("wipe")
    for name in "blocks", "mirror":
        shutil.rmtree(cluster.directory / name, ignore_errors=True)
    with tarfile.open(SAMPLES / sample) as archive:
        archive.extractall(cluster.directory)
    (cluster.directory / "mirror").mkdir(exist_ok=True)
    stored = json.loads((cluster.directory / "expected.json").read_text())
    expected = stored["tree"]

    run(programs / "jindo", "recover", "--from", cluster.directory / source if source == "backup" else source, "--conf", cluster.conf).must()
    # The data server waits until the masters know the new place of the block store.
    data_conf, = cluster.configurations("data-*")
    aside = data_conf.rename(work / data_conf.name)
    cluster("start")
    run(programs / "jindo", "store", "move", stored["store"], f"file://{cluster.directory}/blocks", "--conf", cluster.conf).must()
    aside.rename(data_conf)
    cluster("start")
    for name, found in describe(cluster, work, expected["files"]).items():
        check.that(name, found == expected[name], f"{found} instead of {expected[name]}")
    file = random_file(work / "new", 1000)
    check.succeeds("a write", cluster.fs("-put", file, "/new"))
    check.reads("a read", cluster.fs("-cat", "/new"), file)
