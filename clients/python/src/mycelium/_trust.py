"""Connects to a node, and verifies it before anything is sent."""

import hashlib
import re
import socket
import ssl
import sys
from typing import Any

from ._credentials import Address
from ._errors import RefusedError
from ._routes import Routes

_WORKER = re.compile(r"mycelium://[^/]+/worker/.*")


class Trust:
    """Trusts the members that have a certificate of the authority with this digest.

    Host names are not compared then: the authority certifies only the nodes of one fleet, and any
    member may answer at any address. Without a digest, the system's authorities verify a server.
    """

    def __init__(self, digest: str, *, or_system: bool = False) -> None:
        # Also reads the form that `openssl x509 -fingerprint -sha256` prints.
        self._digest = re.sub(r"^sha256:|^.*=|:", "", digest.strip().lower())
        if digest and not re.fullmatch(r"[0-9a-f]{64}", self._digest):
            raise RefusedError(
                f"ca_digest '{digest}' is not 64 hexadecimal digits; 'mycelium status' shows it"
            )
        self._or_system = or_system
        self._context: ssl.SSLContext | None = None
        self._routes = Routes()

    def connect(self, node: Address, seconds: float) -> socket.socket:
        if not node.is_secure:
            return self._routes.connect(node, seconds)
        self._context = self._context or self._context_for(node, seconds)
        try:
            secure = _handshake(self._routes, self._context, node, seconds)
        except ssl.SSLCertVerificationError as e:
            raise _untrusted(node, e.verify_message) from None
        certificate: Any = secure.getpeercert()
        if any(_WORKER.fullmatch(str(name)) for _, name in certificate.get("subjectAltName", ())):
            secure.close()
            raise _untrusted(node, "it has the certificate of a worker, which serves no API")
        return secure

    def _context_for(self, node: Address, seconds: float) -> ssl.SSLContext:
        if not self._digest:
            return ssl.create_default_context()
        authority = _authority_of(self._routes, node, seconds)
        shown = hashlib.sha256(authority).hexdigest()
        if shown == self._digest:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            context.check_hostname = False
            context.load_verify_locations(cadata=authority)
            return context
        if self._or_system:
            return ssl.create_default_context()
        raise _untrusted(node, f"its authority has the digest {shown}, expected {self._digest}")


def _authority_of(routes: Routes, node: Address, seconds: float) -> bytes:
    """The last certificate that a server shows. The connection serves for nothing else."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    with _handshake(routes, context, node, seconds) as unverified:
        if sys.version_info >= (3, 13):
            return unverified.get_unverified_chain()[-1]
        # Python 3.10 to 3.12 have the method only on this inner object.
        chain = unverified._sslobj.get_unverified_chain()  # type: ignore[attr-defined]
        return ssl.PEM_cert_to_DER_cert(chain[-1].public_bytes())


def _handshake(
    routes: Routes, context: ssl.SSLContext, node: Address, seconds: float
) -> ssl.SSLSocket:
    with routes.connect(node, seconds) as plain:
        try:
            return context.wrap_socket(plain, server_hostname=node.host)
        except OSError:
            routes.forget(node)
            raise


def _untrusted(node: Address, why: str) -> RefusedError:
    return RefusedError(
        f"{node} is not trusted: {why}; check the URL and both clocks, and log in again with the"
        " ca-digest that 'mycelium status' shows",
        "untrusted",
    )
