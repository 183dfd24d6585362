"""Masters with namespace.backend.type=ots, whose log is in Tablestore."""

from masters import RECOVER, SEAL_SOON, UPLOAD, WAIT, numbered


def test_another_master_goes_on_and_nothing_is_lost(masters):
    group = masters(3, "ots").start()
    group.mkdirs("/a")
    group.wait_for_success()
    for path in numbered("/a/", 3):
        group.kill(leader := group.leader())
        group.mkdirs(path)
        if path == "/a/1":
            group.wipe(leader)
        group.start(only=leader)
    group.kill()
    group = masters(1, "ots").start()
    assert group.exists(*numbered("/a/", 3))
    group.mkdirs("/b")
    group.stop()


def test_the_mirror_of_another_backend_is_left_alone(masters):
    owner = masters(1, "rocksdb").start(UPLOAD).mirror("/a")
    group = masters(1, "ots").start()
    group.wait_for_log("has the mirror of a cluster with another namespace.backend.type")
    group.expect(2, "jfs -metaStatus", "LEARNER ")
    group.stop()
    owner.mirror("/b").stop()


def test_goes_on_with_the_mirror_of_masters_with_raft(masters):
    group = masters(3).start(UPLOAD, WAIT)
    group.mkdirs(*numbered("/a/", 30))
    group.kill()
    group = masters(2, "ots").start(RECOVER, SEAL_SOON)
    group.mkdirs("/b")
    group.wait_for_success()
    group.kill()
    # From now on, neither the key nor a disk is needed.
    assert masters(1, "ots").start().exists("/a/29", "/b")


def test_a_recovery_does_not_begin_an_empty_tree(masters):
    group = masters(1, "ots").start(RECOVER)
    group.wait_for_log("there is no mirror to load")
    assert group.status() == ""


def test_masters_with_raft_go_on_with_its_mirror(masters):
    group = masters(1, "ots").start()
    group.mkdirs(*numbered("/a/", 30))
    group.expect(1, "jfs -metaDisable", "with namespace.backend.type=ots", answer="yes\n")
    group.stop()
    group = masters(3).recover()
    group.claim("/b")
    assert group.exists("/a/29")
