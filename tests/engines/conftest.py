"""The fixture `site`. A test can override `security` and `scheme` with its parameters."""

import processes
import pytest
from engines import Site


@pytest.fixture
def security():
    return "simple"


@pytest.fixture
def scheme():
    """The scheme of the default file system."""
    return "hdfs"


@pytest.fixture
def site(request, work, cluster, security, scheme, monkeypatch):
    kdc = request.getfixturevalue("kdc") if security == "kerberos" else None
    monkeypatch.delenv("HADOOP_USER_NAME", raising=False)
    started = Site(work, cluster, kdc, scheme)
    yield started
    processes.kill_all(started.daemons.values())
