"""Small servers on threads of a test."""

import contextlib
import socket
import socketserver
import threading
import time


@contextlib.contextmanager
def serving(handler):
    """Yields the URL of a server with this handler."""
    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), handler) as server:
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_address[1]}"
        server.shutdown()


def relay(port, bytes_per_second=1e12, heads=None, source="127.0.0.1", delay=lambda: 0):
    """Passes connections on to a port, all over one line and from the address `source`. With `heads` it is an HTTP proxy,
    and notes its requests there. `delay` returns the seconds for which it holds back each piece of a response."""
    line = threading.Lock()

    def copy(sender, to, rate, pause=lambda: 0):
        with contextlib.suppress(OSError):
            while piece := sender.recv(65536):
                time.sleep(pause())
                with line:
                    time.sleep(len(piece) / rate)
                to.sendall(piece)
            to.shutdown(socket.SHUT_WR)

    class Relay(socketserver.BaseRequestHandler):
        def handle(self):
            if heads is not None:
                heads.append(self.request.recv(65536).decode())
                self.request.sendall(b"HTTP/1.1 200 Connection established\r\n\r\n")
            with socket.create_connection(("127.0.0.1", port), source_address=(source, 0)) as server:
                threading.Thread(target=copy, args=(self.request, server, bytes_per_second), daemon=True).start()
                copy(server, self.request, 1e12, delay)

    return serving(Relay)
