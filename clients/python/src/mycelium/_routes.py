"""Opens a connection to a node, directly or through the proxy of `HTTPS_PROXY`.

INVARIANT: no variable holds the proxy's password as text while an exception passes.
"""

import base64
import ipaddress
import os
import re
import socket
from contextlib import suppress
from dataclasses import dataclass, field
from http.client import HTTPException, HTTPResponse
from urllib.parse import unquote_to_bytes, urlsplit

from ._credentials import Address

_DIRECT_SECONDS = 1.0


@dataclass(frozen=True)
class _Proxy:
    host: str
    port: int
    login_header: bytes = field(repr=False)

    def __str__(self) -> str:
        return f"the proxy {self.host}:{self.port}"

    def request(self, node: Address) -> memoryview:
        head = f"CONNECT {node.authority} HTTP/1.1\r\nHost: {node.authority}\r\n".encode()
        return memoryview(head + self.login_header + b"\r\n")


class Routes:
    """The proxy may be meant for the Internet only, so a direct connection comes first."""

    def __init__(self) -> None:
        self._proxied: set[Address] = set()

    def connect(self, node: Address, seconds: float) -> socket.socket:
        if not node.is_secure or not _variable("HTTPS_PROXY") or _is_exempt(node):
            return _open(node.host, node.port, seconds)
        if node not in self._proxied:
            with suppress(OSError):
                direct = _open(node.host, node.port, min(seconds, _DIRECT_SECONDS))
                direct.settimeout(seconds)
                return direct
        try:
            tunnel = _tunnel(node, seconds)
        except OSError as refusal:
            self._proxied.discard(node)
            try:
                return _open(node.host, node.port, seconds)
            except OSError as e:
                raise ConnectionError(f"{e}; {refusal}") from None
        self._proxied.add(node)
        return tunnel

    def forget(self, node: Address) -> None:
        """Lets the next connection try the direct route first again."""
        self._proxied.discard(node)


def _open(host: str, port: int, seconds: float) -> socket.socket:
    plain = socket.create_connection((host, port), seconds)
    plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return plain


def _tunnel(node: Address, seconds: float) -> socket.socket:
    proxy = _proxy()
    if not proxy:
        raise ConnectionError(
            "HTTPS_PROXY is not http://[USER:PASSWORD@]HOST:PORT, with special characters"
            " percent-encoded"
        )
    try:
        with _open(proxy.host, proxy.port, seconds) as plain:
            plain.sendall(proxy.request(node))
            with HTTPResponse(plain, method="CONNECT") as answer:
                answer.begin()
            if answer.status // 100 == 2:
                return plain.dup()
    except (OSError, HTTPException) as e:
        raise ConnectionError(f"{proxy} does not answer: {e}") from None
    remedy = (
        "put USER:PASSWORD, percent-encoded, into HTTPS_PROXY"
        if answer.status in (401, 407)
        else "it must reach that port, and allow CONNECT to it"
    )
    raise ConnectionError(f"{proxy} refuses {node.authority} (status {answer.status}); {remedy}")


def _proxy() -> _Proxy | None:
    text = _variable("HTTPS_PROXY")
    with suppress(ValueError):
        url = urlsplit(text if "://" in text else f"http://{text}")
        # The beginning of a password with a bare '/' would pass for the port.
        if url.scheme == "http" and url.hostname and text.count("@") == url.netloc.count("@"):
            login = base64.b64encode(unquote_to_bytes(f"{url.username}:{url.password or ''}"))
            header = b"Proxy-Authorization: Basic " + login + b"\r\n" if "@" in text else b""
            return _Proxy(url.hostname, url.port or 80, header)
    return None


def _variable(name: str) -> str:
    return os.environ.get(name.lower(), "").strip() or os.environ.get(name, "").strip()


def _is_exempt(node: Address) -> bool:
    entries = re.findall(r"[^,\s]+", _variable("NO_PROXY").lower())
    local = ["localhost", "127.0.0.0/8", "0.0.0.0/32", "::/127"]
    return any(_matches(entry, node) for entry in local + entries)


def _matches(entry: str, node: Address) -> bool:
    """An entry is `*`, a domain, an IP address or a network, and may have a port."""
    if with_port := re.fullmatch(r"([^:]+|\[.+]):(\d+)", entry):
        return int(with_port[2]) == node.port and _matches(with_port[1], node)
    with suppress(ValueError):
        return ipaddress.ip_address(node.host) in ipaddress.ip_network(entry.strip("[]"), False)
    domain = entry.removeprefix("*").strip(".")
    return entry == "*" or f".{node.host.rstrip('.')}".endswith(f".{domain}")
