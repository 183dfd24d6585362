"""Followers pass a client's retries on to the leader."""

from harness import wait_for
from masters import RpcClient, read_message


def test_a_retry_through_any_follower_is_executed_once(plain):
    group = plain(3).start()
    group.mkdirs("/old")
    leader = group.leader()
    followers = [ports.rpc for number, ports in enumerate(group.own_ports) if number != leader]
    client = RpcClient([], 15)

    def rename(port, retry):
        """Returns the response, or the class of the error."""
        client.ports = [port]
        try:
            answer = client.attempt(1, retry, "rename", ("/old", "/new"))
        except ConnectionError:
            return b"no answer"
        return read_message(answer).get(4) or read_message(answer)

    assert rename(followers[0], retry=0).endswith(b"StandbyException")
    assert group.exists("/old")
    for port in followers:
        wait_for("the result of the first execution", lambda: rename(port, retry=1) == {1: 1})
    assert group.exists("/new")
