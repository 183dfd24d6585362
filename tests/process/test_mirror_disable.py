"""`nameraft mirror disable`, and what the masters do afterwards with each configuration."""

from harness import wait_for
from masters import UPLOAD, numbered

NOTHING_TO_COMPARE = "metaVerify: this cluster has no mirror to compare with: it was set up without one, or has given it up"


def serves_without_mirror(group, path):
    group.mkdirs(path)
    assert "_synced" not in group.wait_for_status()


def test_gives_the_mirror_up_for_good(masters):
    group = masters(3).start(UPLOAD).mirror("/mirrored")
    group.expect(1, "jfs -metaDisable", "gives up the mirror", "nothing was done", answer="no\n")
    group.expect(1, "jfs -metaDisable -force --user guest", "uperuser")
    group.wait_for_status("mirror=on")
    group.expect(0, "jfs -metaDisable", "The mirror is given up. Remove namespace.mirror.uri or set", answer="yes\n")
    group.expect(0, "jfs -metaStatus -detail -explain", "this cluster has no mirror yet: ", "mirror rebuild")
    group.expect(0, "jfs -metaDisable", "This cluster has no mirror.")
    serves_without_mirror(group, "/behind")
    serves_without_mirror(group.restart(UPLOAD), "/with-the-key")
    group.wait_for_log("has no effect yet", 1)
    group.kill()
    serves_without_mirror(group.start(), "/without-the-key")
    assert group.exists("/behind")
    wait_for("the explanation", lambda: group.status().endswith("this cluster has no mirror"))
    group.stop()

    # The remaining mirror has the state at the time of the command.
    recovered = masters().recover()
    assert recovered.exists("/mirrored") and not recovered.exists("/behind")
    recovered.expect(1, "jfs -metaDisable -force", "recovery mode")
    recovered.claim("/next")
    serves_without_mirror(group.start(), "/beside")


def test_is_heard_of_in_the_log_of_a_killed_master(masters):
    """Only the log has the change, and the master needs several steps to apply it up to there."""
    group = masters().start(UPLOAD).mirror("/flushed").restart(UPLOAD).mirror(*numbered("/mirrored/", 600))
    group.expect(0, "jfs -metaDisable -force")
    group.kill()
    serves_without_mirror(group.start(), "/behind")
    assert group.exists("/mirrored/599")


def test_without_it_a_killed_master_is_refused(masters):
    group = masters().start(UPLOAD).mirror("/mirrored")
    group.kill()
    log = group.run_to_exit(1)
    assert "async.ots.enabled is false" in log and "mirror disable" in log and "is started with the key once" in log


def test_who_was_away_hears_of_it_or_is_started_once_more_with_the_key(masters):
    """It starts if it gets the change together with the end of its log. Otherwise it says what to do."""
    group = masters(3).start(UPLOAD).mirror("/mirrored")
    group.stop(2)
    group.wait_for_success("jfs -metaDisable -force")
    away = group.start(only=2).daemons[2]
    # It may report its status before it has got the entry that makes it refuse.
    wait_for("its decision", lambda: not away.running() or group.jindo("jfs -stateHash").ok)
    if not away.running():
        assert "is started with the key once" in group.log(2)
        group.start(UPLOAD, only=2)
    group.wait_for_success()
    group.wait_for_success("jfs -stateHash")
    group.stop(2)
    group.start(only=2).wait_for_success()


def test_before_it_is_decided_the_key_is_the_way_out(masters):
    """A new cluster that finds the mirror of another one has none that it could give up."""
    masters().start(UPLOAD).mirror("/mirrored").kill()
    group = masters().start(UPLOAD)
    group.wait_for_status("belongs to another cluster", "A new cluster needs another")
    group.expect(1, "jfs -metaDisable -force", "set ...async.ots.enabled to false on all masters")
    serves_without_mirror(group.restart(), "/a")


def test_verify_says_that_a_mirror_was_given_up(masters, tablestore):
    group = masters().start(UPLOAD).mirror("/mirrored")
    group.expect(0, "jfs -metaDisable -force")
    group.mkdirs("/not-mirrored")
    tablestore.kill()
    group.expect(1, "jfs -metaVerify", NOTHING_TO_COMPARE)


def test_verify_says_that_there_never_was_a_mirror(plain):
    group = plain().start()
    group.mkdirs("/a")
    group.expect(1, "jfs -metaVerify", NOTHING_TO_COMPARE)
