"""Corrupts, loses and rolls back the disks of stopped masters, and brings the cluster back from what is left."""

import shutil

from harness import wait_for
from masters import numbered

KEPT = numbered("/kept-", 50)


def filled(group):
    group.start().mkdirs(*KEPT)
    group.wait_for_success("jfs -stateHash")  # One master may lack what came last.
    return group


def flip_bit(path, offset):
    content = bytearray(path.read_bytes())
    content[offset] ^= 4
    path.write_bytes(content)


def corrupt_state(disk):
    tables = list(disk.glob("state/**/*.sst"))
    assert tables, "the state was not flushed when the master ended"
    for table in tables:
        flip_bit(table, 20)


def expect_whole(group):
    """The cluster has everything, and survives the death of any master."""
    assert group.exists(*KEPT)
    for number in group.all:
        group.mkdirs(f"/with-three-{number}")
        group.wait_for_success()
        group.kill(number)
        group.mkdirs(f"/with-two-{number}")
        group.start(only=number)


def test_one_whole_master_is_enough(plain):
    group = filled(plain(3))
    group.stop()
    corrupt_state(group.disks[0])
    group.wipe(2)
    assert group.start().exists(*KEPT)
    group.mkdirs("/more")
    group.wait_for_log("state restored from a snapshot")
    assert "block checksum mismatch" in group.log()
    group.wait_for_log("this master is voting again", 2)
    group.wait_for_success()
    group.kill(1)
    group.mkdirs("/without-the-second")
    assert group.exists(*KEPT)


def test_a_master_alone_goes_on_with_a_corrupt_log(plain):
    """After a clean stop, the state has everything."""
    group = filled(plain())
    group.stop()
    for block in range(2, 6):  # behind the segment's header
        flip_bit(min(group.disks[0].glob("log/segment-*")), block * 4096 + 100)
    for corrupt in True, False:
        group.start().mkdirs(f"/{corrupt}")
        assert group.exists(*KEPT) and ("the log is corrupt" in group.log()) == corrupt
        group.kill()


def test_a_master_alone_says_what_helps(plain):
    group = filled(plain())
    group.stop()
    corrupt_state(group.disks[0])
    assert "This master is alone, so no other one can replace its state" in group.run_to_exit(1)


def test_from_the_last_disk(plain):
    group = filled(plain(3))
    group.kill()
    group.wipe(0, 2)
    log = group.run_to_exit(0, "rescue", only=1)
    assert "this disk is prepared" in log and "the last changes may be missing" in log
    expect_whole(group.start())


def test_an_old_copy_of_a_disk_does_not_count(plain, work):
    """Together with a master that was away, it would be a majority that lacks an acknowledged write."""
    group = filled(plain(3))
    group.stop(1)
    shutil.copytree(group.disks[1], work / "copy")
    group.start(only=1).wait_for_success()
    group.kill(2)
    group.mkdirs("/acknowledged")
    group.kill()
    shutil.rmtree(group.disks[1])
    (work / "copy").rename(group.disks[1])
    group.start(only=1).start(only=2).wait_for_log("namespace.meta-dir was copied here", 1)
    wait_for("an election", lambda: "CANDIDATE" in group.jindo("jfs -metaStatus").out, pause=0.3)
    assert group.start(only=0).exists("/acknowledged")
    group.wait_for_log("this master is voting again", 1)
    expect_whole(group)


def test_an_empty_disk_rescues_nothing(plain):
    assert "is empty" in plain(3).run_to_exit(1, "rescue")


def test_from_a_backup(plain, work):
    group = filled(plain(3))
    group.expect(0, f"jfs -backup {work}/backup")
    group.mkdirs("/later")
    group.kill()
    assert "is not empty" in group.run_to_exit(1, f"restore={work}/backup")
    group.wipe()
    assert "are missing" in group.run_to_exit(0, f"restore={work}/backup")
    assert not group.start().exists("/later")
    expect_whole(group)
