"""Fixtures for masters that a test starts itself."""

import os
import re
from pathlib import Path

import pytest

pytest.register_assert_rewrite("masters")
from masters import SECRET, Group, Tablestore


def pytest_collection_modifyitems(items):
    """Keeps only the tests of this Bazel shard."""
    if shards := int(os.environ.get("TEST_TOTAL_SHARDS", "0")):
        Path(os.environ["TEST_SHARD_STATUS_FILE"]).touch()
        items[:] = items[int(os.environ["TEST_SHARD_INDEX"])::shards]


@pytest.fixture
def own(work, programs):
    """own(CLASS, ARGUMENT...) creates servers in a directory of their own, and kills them after the test."""
    servers = []

    def create(kind, *arguments):
        servers.append(kind(work / f"{kind.__name__.lower()}-{len(servers)}", programs, *arguments))
        return servers[-1]

    yield create
    for each in servers:
        each.kill()
    for log in [*work.glob("*.log"), *work.glob("*/log/*.log")]:
        assert not re.search(f"{SECRET}|Sanitizer:|runtime error:", text := log.read_text(errors="replace")), text


@pytest.fixture
def tablestore(own):
    return own(Tablestore)


@pytest.fixture
def plain(own):
    """plain(COUNT) returns masters without Tablestore, which are not started yet."""
    return lambda count=1: own(Group, count, "raft" if count > 1 else "rocksdb", [])


@pytest.fixture
def masters(own, tablestore):
    """Like plain, for masters that know the Tablestore instance."""
    return lambda count=1, backend="raft", store=tablestore: own(Group, count, backend, store.settings)
