"""The choice of the fleet, its certificate authority, and the secrecy of tokens."""

import hashlib
import json
import os
import shutil
import ssl
import subprocess
import traceback
from http.server import BaseHTTPRequestHandler, HTTPServer
from unittest import mock

from support import ADMIN, CONFIG, DATA, LIMIT, NODES, WARDEN, Cut, FleetTest

from mycelium import Fleet, MyceliumError, RefusedError

OPENSSL = shutil.which("openssl")
FOUNDER = json.loads((DATA / "client.json").read_text())


class AccessTest(FleetTest):
    def submitter(self, variables, **arguments):
        """The name of the token that a client uses."""
        named = {f"MYCELIUM_{name}": str(value) for name, value in variables.items()}
        with mock.patch.dict(os.environ, named), Fleet(**arguments) as fleet:
            task = fleet.submit("probe", "echo")
            task.wait(LIMIT)
            return task.facts()["principal"]

    def test_fleet_and_token_are_chosen_as_by_the_command_line(self):
        dead = self.silent_port(listens=False)
        config = {"CONFIG": CONFIG}
        cases = [
            ("limited", config, {}),
            ("admin", {**config, "CONTEXT": "Admin"}, {}),
            ("admin", {**config, "TOKEN": f"\ufeff{ADMIN['token']}\r\n"}, {}),
            (FOUNDER["name"], {**config, "CONTEXT": "admin", "DATA": DATA}, {}),
            ("limited", {**config, "DATA": DATA, "URL": ADMIN["urls"][0] + "/"}, {}),
            ("admin", {**config, "DATA": DATA, "URL": dead}, {"context": "admin"}),
            (FOUNDER["name"], {"DATA": DATA, "URL": ADMIN["urls"][0]}, {}),
            ("admin", {"TOKEN": "wrong"}, {"url": NODES[0], "token": ADMIN["token"]}),
        ]
        for number, (expected, variables, arguments) in enumerate(cases):
            with self.subTest(number):
                self.assertEqual(self.submitter(variables, **arguments), expected)

    def test_default_folders_and_a_machine_that_has_joined(self):
        os.environ["HOME"] = str(self.work / "ignored-by-commands")
        with self.raises(RefusedError, "no-fleet", "mycelium up", "mycelium login"):
            Fleet()
        home = self.write(".mycelium/fleet/root.pub", (DATA / "root.pub").read_bytes()).parent
        self.write(home / "warden.json", json.dumps({**WARDEN, "root": str(home)}))
        with self.raises(RefusedError, "unauthenticated", "MYCELIUM_TOKEN"):
            Fleet()
        self.write(".config/mycelium/contexts/admin.json", json.dumps(ADMIN))
        self.write(".config/mycelium/current", "\ufefflocal\r\n")

        self.assertEqual(self.submitter({}), "admin")
        with self.raises(RefusedError, "no-fleet", "'other'", "local, admin"):
            Fleet("other")

    def test_copied_directory_and_ended_processes_have_no_nodes(self):
        earlier = [{**n, "process": {**n["process"], "start": "x/1"}} for n in WARDEN["nodes"]]
        for state in (WARDEN, {"root": str(self.work), "nodes": earlier}):
            self.write("warden.json", json.dumps(state))
            with self.raises(RefusedError, "no-fleet", "no node is ready"):
                Fleet(data=self.work, token="any")

    def test_limited_token_fetches_its_own_files_over_tls(self):
        os.environ["MYCELIUM_CONFIG"] = str(CONFIG)
        fleet = self.enter(Fleet("limited"))
        files = {"small": b"small", "large": b"large" * 300_000}

        task = fleet.submit("probe", "copy", files=[self.write(*file) for file in files.items()])
        task.download(self.work / "out", timeout=LIMIT)

        self.assertEqual(self.tree("out"), files)
        with self.raises(RefusedError, "forbidden", "limited to the components"):
            fleet.submit("books", "count")

    def test_bad_addresses_are_refused(self):
        with self.raises(RefusedError, "invalid", "unencrypted"):
            Fleet(url="http://fleet.invalid", token="any")
        for url in (
            "localhost:7480",
            "https://localhost:port",
            "https://",
            "https://a:b@localhost",
        ):
            with self.raises(RefusedError, "invalid", "https://HOST:7480"):
                Fleet(url=url, token="any")

    def test_other_authority_is_not_trusted(self):
        with self.raises(RefusedError, "untrusted", ADMIN["caDigest"]):
            self.client(*ADMIN["urls"], ca_digest="0" * 64).task("any").facts()
        with self.raises(RefusedError, "untrusted", "mycelium status"):
            self.client(*ADMIN["urls"], ca_digest="").task("any").facts()

    def test_worker_and_server_that_only_shows_the_authority_get_no_request(self):
        own = self.certificate("own")
        signed = ["-CA", own, "-CAkey", own.with_suffix(".key"), "-addext"]
        member = self.certificate("member", *signed, "subjectAltName=URI:mycelium://f/node/n")
        worker = self.certificate("worker", *signed, "subjectAltName=URI:mycelium://f/worker/n")
        requests = []

        for leaf, authority in [(worker, own), (member, DATA / "authority/authority.crt")]:
            with self.raises(RefusedError, "untrusted"):
                self.pinned(leaf, authority, requests).task("any").facts()
        self.assertEqual(requests, [])
        with self.raises(RefusedError, "invalid", "404"):
            self.pinned(member, own, requests).task("any").facts()
        self.assertEqual(requests, ["/v1/tasks/any"])

    def certificate(self, name, *options):
        file = self.work / f"{name}.crt"
        new = [OPENSSL, "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", f"/CN={name}"]
        files = ["-out", file, "-keyout", file.with_suffix(".key")]
        subprocess.run([*new, *files, *options], check=True, capture_output=True)
        return file

    def pinned(self, leaf, authority, requests):
        """A client that trusts an authority, of a server that shows it after this certificate."""

        class Noting(BaseHTTPRequestHandler):
            def do_GET(self):
                requests.append(self.path)
                self.send_response_only(404)
                self.send_header("Content-Length", "0")
                self.end_headers()

        class Server(HTTPServer):
            def handle_error(self, *_):
                """A client that refuses the certificate resets its connection."""

        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        chain = self.write("chain", leaf.read_text() + authority.read_text())
        context.load_cert_chain(chain, leaf.with_suffix(".key"))
        server = Server(("127.0.0.1", 0), Noting)
        server.socket = context.wrap_socket(server.socket, server_side=True)
        digest = hashlib.sha256(ssl.PEM_cert_to_DER_cert(authority.read_text())).hexdigest()
        return self.client(f"https://127.0.0.1:{self.serve(server)}", token="t", ca_digest=digest)

    def test_tokens_are_in_no_message_and_no_variable_of_a_traceback(self):
        self.write(".config/mycelium/contexts/cut.json", json.dumps(ADMIN)[:-1])
        self.write(".config/mycelium/contexts/bare.json", json.dumps({"token": ADMIN["token"]}))
        dropping = self.relay(lambda _: Cut())

        def with_token(suffix, url):
            with mock.patch.dict(os.environ, MYCELIUM_CONFIG=str(self.work)):
                return Fleet(url=url, token=ADMIN["token"] + suffix, patience=0)

        def interrupted():
            with mock.patch("socket.socket.send", side_effect=KeyboardInterrupt):
                self.fleet.task("any").facts()

        for expected, call in [
            ("damaged", lambda: Fleet("cut")),
            ("damaged", lambda: Fleet("bare")),
            ("never has", lambda: with_token("\nX: y", NODES[0])),
            ("not a URL", lambda: with_token("", "nowhere")),
            ("log in again", lambda: with_token("x", NODES[0]).task("any").facts()),
            ("unreachable", lambda: with_token("", dropping).task("any").facts()),
            ("KeyboardInterrupt", interrupted),
        ]:
            shown = everything_about(call)
            self.assertIn(expected, shown)
            self.assertNotIn(ADMIN["token"], shown)
            self.assertNotIn(FOUNDER["token"], shown)
        self.assertEqual(repr(with_token("", NODES[0])), f"<Fleet {NODES[0]}>")


def everything_about(call):
    """The tracebacks of a call's exception and of its hidden contexts, with all variables."""
    lines = []
    try:
        call()
    except (MyceliumError, KeyboardInterrupt) as e:
        error = e
        while error:
            lines += traceback.TracebackException.from_exception(
                error, capture_locals=True
            ).format()
            lines.append(repr(vars(error)))
            error = error.__context__
    return "".join(lines)
