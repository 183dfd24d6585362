"""Kerberos with a mirror: -undelete, token expiry, and a token from before a recovery. Takes two minutes.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

from harness import random_file, wait_for


def test_secure_recovery(check, work, kdc, cluster):
    client = kdc.secure(cluster, data_servers=1, flags=["--mirror"])
    old, short = work / "old", work / "short"

    def ls(env):
        return client.fs(*kdc.FEW_RETRIES, "-ls", "/", env=env)

    file = random_file(work / "file", 300_000)
    cluster.fs("-put", file, "/file").must()
    cluster.fs("-rm", "-skipTrash", "/file").must()
    check.succeeds("undelete", cluster.jfs("-undelete", "/file"))
    check.reads("undelete, data", cluster.fs("-cat", "/file"), file)

    check.succeeds("token, fetched", kdc.fetch_token(client, old))
    cluster("change", "dfs.namenode.delegation.token.renew-interval=1000")
    cluster("restart")
    check.succeeds("short token, fetched", kdc.fetch_token(client, short))
    check.that("short token, expired", wait_for("the expiry", lambda: "has expired" in ls(kdc.token(short)).text))
    check.prints("token, still valid", "/file", ls(kdc.token(old)))
    check.prints("mirror, complete", "different 0", cluster.jfs("-metaVerify"))

    cluster("kill-all")
    cluster("wipe")
    cluster.recover(900)
    check.prints("recovery mode, the old token", "can't be found", ls(kdc.token(old)))
    cluster.end_recovery()
    check.succeeds("recovered, a change right after the restart", cluster.fs("-mkdir", "/new"))
    check.prints("recovered, a ticket", "/file", ls(kdc.ticket("alice")))
    check.prints("recovered, the old token", "The cluster was recovered since then", ls(kdc.token(old)))
