"""The choice between a direct connection and HTTPS_PROXY. Every name here is 127.0.0.1."""

import os
import socket
import threading
import traceback
import unittest
from contextlib import ExitStack
from http.server import BaseHTTPRequestHandler, HTTPServer
from unittest import mock

from mycelium._credentials import Address
from mycelium._routes import Routes


class Proxy(BaseHTTPRequestHandler):
    def do_CONNECT(self):
        self.server.asked.append(self.path)
        is_known = self.headers["Proxy-Authorization"] == "Basic dTpzM2NyZXQv"
        self.send_response_only(200 if is_known else 407)
        self.end_headers()
        self.wfile.write(self.rfile.read(1).upper())


class RoutesTest(unittest.TestCase):
    def setUp(self):
        stack = ExitStack()
        self.addCleanup(stack.close)
        self.proxy = stack.enter_context(HTTPServer(("127.0.0.1", 0), Proxy))
        self.proxy.asked = []
        threading.Thread(target=self.proxy.serve_forever, args=(0.01,)).start()
        stack.callback(self.proxy.shutdown)
        self.member = stack.enter_context(socket.socket())
        self.member.bind(("127.0.0.1", 0))
        self.port = self.member.getsockname()[1]
        look_up = socket.getaddrinfo
        stack.enter_context(
            mock.patch("socket.getaddrinfo", lambda _, *rest: look_up("127.0.0.1", *rest))
        )
        stack.enter_context(mock.patch.dict(os.environ, clear=True))
        self.log_in("u:s3cret%2F")

    def log_in(self, login):
        os.environ["HTTPS_PROXY"] = f"http://{login}@127.0.0.1:{self.proxy.server_port}"

    def connect(self, host="a.fleet.invalid"):
        return Routes().connect(Address(True, host, self.port), 60)

    def test_a_member_without_a_direct_route_is_reached_through_the_proxy(self):
        with self.connect() as tunnel:
            tunnel.sendall(b"a")
            self.assertEqual(tunnel.recv(1), b"A")
        self.assertEqual(self.proxy.asked, [f"a.fleet.invalid:{self.port}"])

    def test_a_direct_route_comes_first(self):
        self.member.listen()
        with self.connect() as direct:
            self.assertEqual(direct.getpeername()[1], self.port)
        self.assertEqual(self.proxy.asked, [])

    def test_loopback_and_no_proxy_never_use_it(self):
        for host, no_proxy in [
            ("localhost", ""),
            ("127.0.0.2", ""),
            ("a.fleet.invalid", "*"),
            ("a.fleet.invalid", "other, .Fleet.invalid"),
            ("a.fleet.invalid", f"fleet.invalid:{self.port}"),
            ("192.0.2.7", "192.0.2.0/24"),
        ]:
            os.environ["NO_PROXY"] = no_proxy
            self.assertRaises(ConnectionRefusedError, self.connect, host)
        self.assertEqual(self.proxy.asked, [])

    def test_a_failure_has_a_remedy_and_no_password(self):
        for login, says in [("u:s3cret", "status 407"), ("u:1/s3cret", "percent-encoded")]:
            self.log_in(login)
            try:
                self.connect()
                self.fail("connected")
            except ConnectionError as e:
                frames = e.__traceback__.tb_next
                shown = traceback.TracebackException(type(e), e, frames, capture_locals=True)
                self.assertIn(says, str(e))
                self.assertNotIn("s3cret", "".join(shown.format()))
