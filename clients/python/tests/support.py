"""The fleet that PythonClientEndToEnd has started, and a relay that disturbs its answers."""

import json
import logging
import os
import socket
import tempfile
import threading
import unittest
from contextlib import closing, contextmanager
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import NamedTuple
from unittest import mock

from mycelium import Fleet

if "TEST_FLEET" not in os.environ:
    raise RuntimeError("these tests need a fleet: run ./mycelium test --suite python")

DATA = Path(os.environ["TEST_FLEET"])
# This folder has the contexts `admin`, and `limited` as the current one, both over TLS.
CONFIG = Path(os.environ["TEST_CONFIG"])
ADMIN = json.loads((CONFIG / "contexts/admin.json").read_text())
WARDEN = json.loads((DATA / "warden.json").read_text())
PORTS = [node["ready"]["httpPort"] for node in WARDEN["nodes"]]
# With one node, a relay to it and the node itself are two addresses to a client.
NODES = [f"http://127.0.0.1:{port}" for port in PORTS]
LIMIT = 60

logging.getLogger("mycelium").addHandler(logging.NullHandler())


class Cut(NamedTuple):
    """Ends the connection after so many bytes of the answer's body; with None, before its head."""

    after: int | None = None


class Exchange(NamedTuple):
    path: str
    status: int
    answer: bytes


class FleetTest(unittest.TestCase):
    """Each test has an empty home folder, and none of the user's variables."""

    def setUp(self):
        self.work = Path(self.enter(tempfile.TemporaryDirectory())).resolve()
        self.enter(mock.patch.dict(os.environ, {"HOME": str(self.work)}, clear=True))
        self.enter(mock.patch("pwd.getpwuid")).return_value.pw_dir = str(self.work)
        # With timeout=0 or patience=0, a client gives up on a node that stalls for one probe.
        self.probe_for(LIMIT)
        self.enter(mock.patch("mycelium._connections._CONNECT_SECONDS", LIMIT))
        self.fleet = self.enter(Fleet(data=DATA))

    def probe_for(self, seconds):
        self.enter(mock.patch("mycelium._connections._PROBE_SECONDS", seconds))

    def enter(self, manager):
        entered = manager.__enter__()
        self.addCleanup(manager.__exit__, None, None, None)
        return entered

    def write(self, name, content):
        file = self.work / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(content.encode() if isinstance(content, str) else content)
        return file

    def tree(self, name):
        top = self.work / name
        files = (f for f in top.rglob("*") if f.is_file() and f.name != ".mycelium-fetched")
        return {str(f.relative_to(top)): f.read_bytes() for f in files}

    @contextmanager
    def raises(self, kind, code, *texts):
        with self.assertRaises(kind) as caught:
            yield caught
        self.assertEqual(caught.exception.code, code, caught.exception)
        for text in texts:
            self.assertIn(text, str(caught.exception))

    def client(self, *urls, **options):
        return self.enter(Fleet(url=urls, data=DATA, **options))

    def silent_port(self, *, listens):
        """The URL of a node that is frozen if it listens, and else dead."""
        port = self.enter(socket.create_server(("127.0.0.1", 0)) if listens else socket.socket())
        if not listens:
            port.bind(("127.0.0.1", 0))
        return f"http://127.0.0.1:{port.getsockname()[1]}"

    def serve(self, server):
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server.server_port

    def relay(self, alter, node=0):
        """The URL of a relay to a node. `alter` gets each Exchange when the node has answered.

        It returns None to pass the answer on, another Exchange, or a Cut.
        """
        server = ThreadingHTTPServer(("127.0.0.1", 0), _Relay)
        server.alter, server.node_port = alter, PORTS[node]
        return f"http://127.0.0.1:{self.serve(server)}"


class _Relay(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def handle(self):
        # A client resets a connection whose answer it no longer wants.
        try:
            super().handle()
        except ConnectionError:
            return

    def forward(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        with closing(HTTPConnection("127.0.0.1", self.server.node_port, LIMIT)) as node:
            node.request(self.command, self.path, body, dict(self.headers))
            response = node.getresponse()
            exchange = Exchange(self.path, response.status, response.read())
        # A client probes whenever an answer takes a second, which no test can foresee.
        is_probe = self.path == "/health/live"
        altered = exchange if is_probe else self.server.alter(exchange) or exchange
        length = None
        if isinstance(altered, Cut):
            self.close_connection = True
            if altered.after is None:
                return
            altered, length = exchange, altered.after
        self.send_response_only(altered.status)
        self.send_header("Content-Length", str(len(altered.answer)))
        self.end_headers()
        self.wfile.write(altered.answer[:length])

    def do_GET(self):
        self.forward()

    def do_POST(self):
        self.forward()
