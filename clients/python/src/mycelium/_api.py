"""Sends requests to whichever node answers.

INVARIANT: every request is safe to repeat. A task, a job or a retry gets its id before it is first
sent, and the fleet takes an id only once.
"""

import json
import logging
import weakref
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from http.client import HTTPException, HTTPResponse
from typing import TypeVar
from urllib.parse import quote, urlencode

from ._access import Access
from ._connections import Connections, NotSentError, Request
from ._credentials import Address, Json
from ._deadline import Deadline
from ._errors import MyceliumError, RefusedError, UndecidedError

T = TypeVar("T")

LOG = logging.getLogger("mycelium")
MAX_ANSWER_BYTES = 32 << 20

_PASSING = ("unreachable", "unavailable", "not-ready", "overloaded", "no-fleet")
_DENIED = ("unauthenticated", "forbidden")
_MAX_PAUSE_SECONDS = 2.0
_DOCTOR = "check the URL, or run 'mycelium doctor' on that machine"


def route(*parts: object, **query: object) -> str:
    """The path below /v1, with the query's parameters that are not None."""
    given = urlencode({name: value for name, value in query.items() if value is not None})
    path = "/".join(quote(str(part), safe="") for part in parts)
    return f"/v1/{path}?{given}" if given else f"/v1/{path}"


@contextmanager
def concerning(kind: str, id: str) -> Iterator[None]:
    """Names the task or job that may go on after a call has broken off, lest it be run twice."""
    try:
        yield
    except UndecidedError as e:
        e.id = id
        raise
    except KeyboardInterrupt:
        LOG.warning("nothing is cancelled; if it was submitted, fleet.%s(%r) finds it", kind, id)
        raise


class Api:
    def __init__(self, access: Access, patience: float) -> None:
        self._nodes = access.nodes
        self._patience = patience
        self._connections = Connections(access.trust, access.token)
        self._last: Address | None = None
        self._was_reached = False
        weakref.finalize(self, self._connections.close)

    def close(self) -> None:
        self._connections.close()

    def get(self, target: str, deadline: Deadline | None = None) -> Json:
        [answer] = self.stream(lambda: Request("GET", target), _read_json, deadline)
        return answer

    def post(self, target: str, body: Json | bytes = b"") -> Json:
        if isinstance(body, bytes):
            request = Request("POST", target, body, "application/octet-stream")
        else:
            request = Request("POST", target, json.dumps(body).encode())
        [answer] = self.stream(lambda: request, _read_json)
        return answer

    def stream(
        self,
        request: Callable[[], Request],
        read: Callable[[HTTPResponse], Iterator[T]],
        deadline: Deadline | None = None,
    ) -> Iterator[T]:
        """Yields what `read` takes from the answer. After a failure, `request` asks for the rest.

        All nodes are tried in rounds until the deadline, or else until nothing has arrived for as
        long as the client's patience.
        """
        patience = Deadline(self._patience)
        deadline = deadline or patience
        may_have_effect = False
        pause = 0.0
        while True:
            nodes, failures = self._in_order()
            for node in nodes:
                try:
                    for item in self._ask(node, request(), read, deadline):
                        yield item
                        patience.restart()
                        pause = 0.0
                    return
                except MyceliumError as failure:
                    if failure.code in _DENIED and may_have_effect:
                        raise UndecidedError(failure.message, failure.code) from None
                    if failure.code not in (*_PASSING, "untrusted"):
                        raise
                    may_have_effect |= isinstance(failure, UndecidedError)
                    failures.append(failure)
            # A fleet that this client has never reached is more likely mistyped than restarting.
            may_pass = self._was_reached and any(each.code in _PASSING for each in failures)
            is_read = request().method == "GET" and may_pass
            summary = _summary(failures, is_undecided=may_have_effect or is_read)
            if not may_pass or deadline.is_over():
                raise summary
            if not pause:
                LOG.warning("waiting for the fleet: %s", summary.message)
            pause = min(2 * pause or 0.1, _MAX_PAUSE_SECONDS)
            deadline.pause(pause)

    def _in_order(self) -> tuple[list[Address], list[MyceliumError]]:
        """The nodes, beginning with the one that has answered last, or else why there are none."""
        try:
            return sorted(self._nodes(), key=lambda node: node != self._last), []
        except RefusedError as none_is_ready:
            return [], [none_is_ready]

    def _ask(
        self,
        node: Address,
        request: Request,
        read: Callable[[HTTPResponse], Iterator[T]],
        deadline: Deadline,
    ) -> Iterator[T]:
        gives_up = partial(self._gives_up, node, deadline)
        try:
            with self._connections.send(node, request, gives_up) as response:
                self._was_reached = True
                if response.status != 200:
                    raise _refusal(node, response)
                self._last = node
                yield from read(response)
        except NotSentError as e:
            raise RefusedError(f"{node} does not answer: {e}", "unreachable") from None
        except (OSError, HTTPException) as e:
            self._was_reached = True
            raise UndecidedError(f"{node} did not finish its answer: {e}", "unreachable") from None

    def _gives_up(self, silent: Address, deadline: Deadline) -> bool:
        """A node that fails a probe is left only for one that passes it, or at the deadline."""
        is_alive = self._connections.is_alive
        if deadline.is_over():
            return not is_alive(silent)
        others = [node for node in self._in_order()[0] if node != silent]
        return bool(others) and not is_alive(silent) and any(map(is_alive, others))


def _summary(failures: list[MyceliumError], *, is_undecided: bool) -> MyceliumError:
    # A node's own answer says more than the silence of others.
    told = next((each for each in failures if each.code != "unreachable"), None)
    message = told.message if told else "; ".join(each.message for each in failures)
    kind = UndecidedError if is_undecided else RefusedError
    return kind(message, told.code) if told else kind(f"{message}; {_DOCTOR}", "unreachable")


def _read_body(response: HTTPResponse) -> bytes:
    body = response.read(MAX_ANSWER_BYTES + 1)
    if len(body) > MAX_ANSWER_BYTES:
        raise UndecidedError(f"an answer exceeds {MAX_ANSWER_BYTES} bytes; {_DOCTOR}", "damaged")
    if response.length:
        raise ConnectionError("the connection broke off")
    return body


def parse(text: bytes) -> Json:
    try:
        answer = json.loads(text)
    except ValueError:
        answer = None
    if not isinstance(answer, dict):
        raise UndecidedError(f"the server did not answer with JSON; {_DOCTOR}", "damaged")
    return answer


def _read_json(response: HTTPResponse) -> Iterator[Json]:
    yield parse(_read_body(response))


def _refusal(node: Address, response: HTTPResponse) -> MyceliumError:
    status = response.status
    try:
        error = json.loads(_read_body(response))["error"]
        code, message = str(error["code"]), str(error["message"])
    except (ValueError, KeyError, TypeError):
        # A proxy answers in its own way for a node that it can't reach.
        code = "overloaded" if status == 429 else "unavailable" if status >= 500 else "invalid"
        message = f"{node} answered with the status {status}, and not as a node does; {_DOCTOR}"
    if code == "unauthenticated":
        message += "; log in again, or set MYCELIUM_TOKEN to a valid token"
    # After a fault of the node, the request may still take effect.
    kind = UndecidedError if status >= 500 and code != "not-ready" else RefusedError
    return kind(message, code)
