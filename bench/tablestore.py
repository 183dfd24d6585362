"""The Tablestore of a benchmark: an ots_mock of its own."""
import contextlib
import os
import secrets
import urllib.request

from daemons import Group, demand_free, fetch, launch, wait_until
from local_cluster import OtsMock, write_file


class Tablestore(Group):
    """ots_mock with its control port."""

    def __init__(self, ots_mock, directory, port):
        demand_free((port, port + 1))
        home = os.path.join(directory, "ots_mock")
        os.makedirs(home)
        self.mock = OtsMock(port)
        self.control = f"http://{self.mock.control}"
        self.secret = secrets.token_urlsafe(24)
        self.secret_file = os.path.join(home, "secret")
        write_file(self.secret_file, self.secret + "\n", 0o600)
        self.daemons = [launch("ots_mock", self.mock.command(ots_mock, os.path.join(home, "data"), self.secret_file),
                               os.path.join(home, "log"))]
        wait_until("ots_mock does not answer", self.daemons, 30, self.requests)

    def settings(self, backend):
        return self.mock.settings(self.secret, backend)

    def requests(self):
        """Returns the number of requests so far, by operation."""
        counts = dict(line.split(" ") for line in fetch(self.control + "/requests").splitlines())
        del counts["faults"]
        return {operation: int(count) for operation, count in counts.items()}

    def change_faults(self, method, body=None):
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        request = urllib.request.Request(self.control + "/faults", data=body, method=method)
        with opener.open(request, timeout=10):
            pass

    @contextlib.contextmanager
    def outage(self):
        """Ends every connection without an answer."""
        self.change_faults("POST", b"outage")
        try:
            yield
        finally:
            # If ots_mock has ended, there is no outage to end.
            with contextlib.suppress(OSError):
                self.change_faults("DELETE")
