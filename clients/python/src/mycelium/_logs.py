"""Reads and follows the log of a task."""

from collections.abc import Iterator
from http.client import HTTPResponse

from ._api import MAX_ANSWER_BYTES, Api, parse, route
from ._connections import Request
from ._credentials import Json
from ._deadline import Deadline
from ._errors import MyceliumError


def read_log(api: Api, task: str, attempt: int | None, tail: int | None) -> Iterator[str]:
    page: Json = {"more": True, "next": None}
    while page.get("more"):
        page = api.get(route("tasks", task, "log", attempt=attempt, tail=tail, after=page["next"]))
        yield from (line["facts"]["line"] for line in page["items"])


def follow_log(api: Api, task: str, attempt: int | None, tail: int | None) -> Iterator[str]:
    """On another node, it continues after the last line."""
    after = None

    def rest() -> Request:
        target = route("tasks", task, "log", attempt=attempt, tail=tail, after=after)
        return Request("GET", target, accept="text/event-stream")

    for line in api.stream(rest, _events, Deadline(None)):
        after = line["name"]
        yield line["facts"]["line"]


def _events(response: HTTPResponse) -> Iterator[Json]:
    while (line := response.readline(MAX_ANSWER_BYTES)) != b"event: end\n":
        if not line.endswith(b"\n"):
            raise ConnectionError("the stream broke off")
        if line.startswith(b"data: "):
            yield parse(line.removeprefix(b"data: "))


def log_end(api: Api, task: str) -> str:
    """The last lines of a log, each after a line break, for the message of a failure."""
    try:
        return "".join(f"\n    | {line}" for line in read_log(api, task, None, 5))
    except MyceliumError as e:
        # An item that was refused has no task.
        return "" if e.code == "not-found" else f"\n    (no log: {e.message})"
