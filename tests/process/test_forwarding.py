"""Followers pass a client's retries on to the leader."""

import signal
import threading

from harness import wait_for
from masters import RpcClient, read_message


def attempt(client, port, retry, method, *fields):
    """Returns the response, or the class of the error. All attempts of a client are one call."""
    client.ports = [port]
    try:
        answer = client.attempt(1, retry, method, fields)
    except OSError:
        return b"no answer"
    return read_message(answer).get(4) or read_message(answer)


def test_a_retry_through_any_follower_is_executed_once(plain):
    group, client = plain(3).start(), RpcClient([], 15)
    group.mkdirs("/old")
    leader = group.leader()
    followers = [ports.rpc for number, ports in enumerate(group.own_ports) if number != leader]
    assert attempt(client, followers[0], 0, "rename", "/old", "/new").endswith(b"StandbyException")
    assert group.exists("/old")
    for port in followers:
        wait_for("the result of the first execution", lambda: attempt(client, port, 1, "rename", "/old", "/new") == {1: 1}, 120)
    assert group.exists("/new")


def test_a_retry_that_has_waited_at_a_frozen_follower_is_not_executed(plain):
    group, client = plain(3).start(), RpcClient([], 15)
    group.mkdirs("/kept")
    follower = (group.leader() + 1) % 3
    port, process = group.own_ports[follower].rpc, group.daemons[follower].child
    wait_for("forwarding", lambda: attempt(client, port, 1, "getFileInfo", "/none") == {}, 120)
    process.send_signal(signal.SIGSTOP)
    threading.Timer(5, process.send_signal, [signal.SIGCONT]).start()
    attempt(client, port, 1, "delete", "/kept", True)
    assert group.exists("/kept")
