"""A mirror in Tablestore: outages, synchronous mirroring, wrong settings, and `nameraft mirror rebuild`."""

import re
from concurrent.futures import ThreadPoolExecutor

from harness import wait_for
from masters import RECOVER, UPLOAD, WAIT, RpcClient, Tablestore, numbered, refusal
from processes import stop_all


def rebuild(group, flags=""):
    group.expect(0, f"jfs -metaBackfill {flags}", "The mirror is complete.")


def test_an_outage_holds_no_write_up(masters, tablestore):
    group = masters().start(UPLOAD).mirror("/before")
    tablestore.kill()
    group.mkdirs(*numbered("/during/", 50))
    assert "_synced=0" in group.status() and "mirror_lag=0 " not in group.status()
    group.wait_for_status("mirror_problem=")
    tablestore.start("throttle:percent=20")
    group.wait_for_status("_synced=1")


def test_what_was_answered_survives_the_loss_of_all_masters(masters, tablestore):
    tablestore.add_fault("delay:ms=200")  # An asynchronous mirror would lag.
    group = masters(3).start(UPLOAD, WAIT)
    group.mkdirs(*numbered("/a/", 10))
    group.kill()
    tablestore.clear_faults()
    assert masters(3).recover().exists(*numbered("/a/", 10))


def test_who_waits_for_the_mirror_is_told_why(masters, tablestore):
    group = masters().start(UPLOAD, WAIT)
    group.mkdirs("/before")
    tablestore.kill()
    assert "until the mirror has the latest changes" in refusal(RpcClient(group.ports, 10).mkdirs, "/during")
    tablestore.start()
    group.mkdirs("/during")
    assert group.exists("/before")


def test_ends_at_once_while_calls_are_under_way(masters, tablestore):
    group = masters().start(UPLOAD)
    group.mkdirs("/before")
    tablestore.add_fault("delay:ms=20000")
    group.mkdirs("/during")
    assert not stop_all(group.daemons, 15) and group.daemons[0].child.wait() == 0


def test_wrong_configurations_are_refused(masters, plain):
    assert f"namespace.ots.instance: is needed with namespace.backend.rocksdb{UPLOAD}" in plain().run_to_exit(2, UPLOAD)
    assert "are both true" in masters(1, "rocksdb").run_to_exit(2, UPLOAD, RECOVER)


def test_a_wrong_secret_is_named_and_not_shown(masters):
    group = masters(1, "rocksdb").start(UPLOAD, "namespace.ots.accessSecret=wrongsecret4711")
    group.wait_for_log("OTSAuthFailed")
    assert "wrongsecret4711" not in group.log()


def test_who_differs_is_named_and_nothing_is_written(masters):
    group = masters(3).start(UPLOAD, only=0).start(UPLOAD, only=1).start(only=2)
    assert "serving=1" not in group.wait_for_status("master 3: upload off")
    group.stop(2)
    group.start(UPLOAD, only=2).mirror("/a").wait_for_success("jfs -stateHash")
    # A typo in one file must not end the mirror.
    group.kill(1)
    assert "mirror disable" in group.run_to_exit(1, only=1)


def test_gives_a_cluster_its_first_mirror_while_clients_write(masters):
    group = masters(3).start()
    group.mkdirs(*numbered("/before/", 300))
    group.expect(1, "jfs -metaBackfill", "does not keep a mirror", "async.ots.enabled", "restart")
    group.restart(UPLOAD).wait_for_status("mirror=off")
    group.wait_for_log("mirror rebuild", 1)
    with ThreadPoolExecutor() as pool:
        writer = pool.submit(group.mkdirs, *numbered("/meanwhile/", 200))
        rebuild(group)
        writer.result()
    # A master that starts now must know the rows that only backfills have.
    group.mirror().kill()
    group.start(UPLOAD).mirror("/after").kill()
    assert masters().recover().exists("/before/0", "/before/299", "/meanwhile/199", "/after")


def test_moves_the_mirror_to_another_instance(masters, own):
    group, other = masters().start(UPLOAD).mirror(*numbered("/d/", 20)), own(Tablestore)
    group.restart(UPLOAD, *other.settings).wait_for_status("mirror_stopped=1", "mirror rebuild")
    rebuild(group)
    group.kill()
    assert masters(store=other).recover().exists("/d/19")


def test_replaces_the_mirror_of_another_cluster_only_if_it_is_named(masters):
    masters().start(UPLOAD).mirror("/theirs").kill()
    group = masters().start()
    group.mkdirs("/ours")
    flag = re.search(r"--replace \w{16}", group.restart(UPLOAD).expect(1, "jfs -metaBackfill"))[0]
    assert masters().recover().exists("/theirs")
    rebuild(group, flag)
    group.kill()
    assert masters().recover().exists("/ours")


def test_begins_by_itself_after_a_long_outage(masters, tablestore):
    group = masters(3).start(UPLOAD, "namespace.ots.outbox-bytes=1m").mirror("/before")
    tablestore.kill()
    paths = []

    def overflows():
        # Long names fill the outbox sooner.
        paths.extend(3 * name for name in numbered(f"/{'n' * 200}-{len(paths)}-", 50))
        group.mkdirs(*paths[-50:])
        return "mirror=stale" in group.status()

    wait_for("a full outbox", overflows)
    tablestore.start()
    group.mirror().mirror("/after").kill()
    assert masters().recover().exists("/before", "/after", paths[0], paths[-1])
