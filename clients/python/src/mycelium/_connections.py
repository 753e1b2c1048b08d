"""HTTP requests to single nodes, over connections that are used again."""

import io
import os
import socket
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from http.client import HTTPException, HTTPResponse
from typing import Any, cast

from ._credentials import Address, Token
from ._errors import RefusedError
from ._trust import Trust

_CONNECT_SECONDS = 5.0
_PROBE_SECONDS = 2.0
_SUSPICION_SECONDS = 1.0
_SILENCE_SECONDS = 60.0
# Routers and nodes drop connections that are idle for long, and not all of them say so.
_IDLE_SECONDS = 4.0


@dataclass(frozen=True)
class Request:
    method: str
    target: str
    body: bytes = field(default=b"", repr=False)
    content_type: str = "application/json"
    accept: str = "*/*"

    def encode(self, node: Address, token: Token | None) -> memoryview:
        """The request as a view, which unlike bytes does not show the token in a traceback."""
        head = (
            f"{self.method} {self.target} HTTP/1.1\r\nHost: {node.authority}\r\n"
            f"Accept: {self.accept}\r\n"
        )
        if self.method == "POST":
            head += f"Content-Type: {self.content_type}\r\nContent-Length: {len(self.body)}\r\n"
        return memoryview(f"{head}{token.header() if token else ''}\r\n".encode() + self.body)


class NotSentError(ConnectionError):
    """No connection could be made, so the request has had no effect."""


class _Watched(io.RawIOBase):
    """A socket that asks `gives_up` whenever it has been silent for its timeout.

    A frozen node accepts connections and never answers, so only a probe tells it from a node that
    is busy with a slow request. The files of `http.client` can't be read on after a timeout.
    """

    def __init__(self, connection: socket.socket, gives_up: Callable[[], bool]) -> None:
        self._connection = connection
        self._gives_up = gives_up

    def exchange(self, request: memoryview) -> HTTPResponse:
        while request:
            request = request[self._patiently(self._connection.send, request) :]
        response = HTTPResponse(cast(socket.socket, self))
        response.begin()
        return response

    def makefile(self, _mode: str) -> io.BufferedIOBase:
        return io.BufferedReader(self)

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        return self._patiently(self._connection.recv_into, buffer)

    def _patiently(self, transfer: Callable[[memoryview], int], buffer: memoryview) -> int:
        start = time.monotonic()
        while True:
            try:
                return transfer(buffer)
            except TimeoutError:
                if time.monotonic() - start > _SILENCE_SECONDS or self._gives_up():
                    raise TimeoutError("the node seems frozen or overloaded") from None


class Connections:
    """The connections of a client. Threads and forked processes never share one."""

    def __init__(self, trust: Trust, token: Token) -> None:
        self._trust = trust
        self._token = token
        self._idle: dict[tuple[int, Address], list[tuple[float, socket.socket]]] = {}

    @contextmanager
    def send(
        self, node: Address, request: Request, gives_up: Callable[[], bool]
    ) -> Iterator[HTTPResponse]:
        idle = self._idle.setdefault((os.getpid(), node), [])
        try:
            connection = _fresh(idle) or self._trust.connect(node, _CONNECT_SECONDS)
        except OSError as e:
            raise NotSentError(str(e)) from None
        try:
            connection.settimeout(_SUSPICION_SECONDS)
            response = _Watched(connection, gives_up).exchange(request.encode(node, self._token))
            yield response
        except BaseException:
            connection.close()
            raise
        if response.isclosed() and not response.will_close:
            idle.append((time.monotonic(), connection))
        else:
            connection.close()

    def is_alive(self, node: Address) -> bool:
        """Any status counts: an overloaded node is alive."""
        try:
            with self._trust.connect(node, _PROBE_SECONDS) as connection:
                probe = Request("GET", "/health/live").encode(node, None)
                _Watched(connection, lambda: True).exchange(probe)
        except (OSError, HTTPException, RefusedError):
            return False
        return True

    def close(self) -> None:
        for idle in list(self._idle.values()):
            while connection := _fresh(idle):
                connection.close()


def _fresh(idle: list[tuple[float, socket.socket]]) -> socket.socket | None:
    """Takes the connection that was used last, and closes those that are too old."""
    with suppress(IndexError):
        while True:
            since, connection = idle.pop()
            if time.monotonic() - since < _IDLE_SECONDS:
                return connection
            connection.close()
    return None
