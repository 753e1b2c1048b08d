"""Turns Python's values into the arguments, options and items of requests."""

import base64
import json
import os
import re
from collections.abc import Iterable, Iterator, Mapping
from datetime import datetime, timedelta, timezone
from itertools import islice

from ._credentials import Json
from ._errors import RefusedError
from ._job import Job
from ._task import Task

Args = Mapping[str, object] | bytes | None
Option = str | float | timedelta | datetime | Task | Job | Iterable[object] | None

_MAX_INPUT_BYTES = 64 << 10
_MAX_ITEMS = 1_000_000
_MAX_PAGE_ITEMS = 1_000
_MAX_PAGE_BYTES = 384 << 10
_DURATIONS = ("time_limit", "on_cut_off")


def checked_id(id: str, max_length: int = 128) -> str:
    if len(id) > max_length or not re.fullmatch(r"[A-Za-z0-9][A-Za-z0-9._-]*", id):
        raise RefusedError(
            f"the id {id!r} is not 1 to {max_length} letters, digits, '.', '_' and '-' that begin"
            " with a letter or digit"
        )
    return id


def encode_input(args: Args) -> str:
    """The same bytes as the command line makes under --reuse, so that both share their work."""
    if args is not None and not isinstance(args, Mapping | bytes):
        raise TypeError(f"args is a {type(args).__name__}; give a dict, or bytes as a raw input")
    if not isinstance(args, bytes):
        fields = dict(sorted((args or {}).items(), key=lambda field: f"{field[0]}="))
        text = json.dumps(
            fields, separators=(",", ":"), ensure_ascii=False, allow_nan=False, default=_refuse
        )
        args = text.encode()
    if len(args) > _MAX_INPUT_BYTES:
        raise RefusedError(
            f"the input has {len(args)} bytes, the limit is {_MAX_INPUT_BYTES}; put it into a file"
        )
    return base64.b64encode(args).decode()


def _refuse(value: object) -> None:
    is_path = isinstance(value, os.PathLike)
    remedy = "give files with files= or map_files" if is_path else "convert it"
    raise TypeError(f"a {type(value).__name__} is no JSON value; {remedy}")


def encode_options(options: Mapping[str, Option]) -> dict[str, str]:
    texts = {}
    for name, value in options.items():
        if name in _DURATIONS and isinstance(value, int | float):
            value = timedelta(seconds=value)
        if value is not None and value is not False:
            texts[name.replace("_", "-")] = _text(value)
    return texts


def _text(value: object) -> str:
    match value:
        case bool():
            return str(value).lower()
        case timedelta():
            return f"PT{value.total_seconds():.3f}S"
        case datetime():
            return value.astimezone(timezone.utc).isoformat().replace("+00:00", "Z")
        case Task() | Job():
            return value.id
        case Mapping():
            return ",".join(f"{key}={_text(each)}" for key, each in value.items())
        case Iterable() if not isinstance(value, str):
            return ",".join(map(_text, value))
    return str(value)


def value_items(values: Iterable[object], key: str, args: Mapping[str, object]) -> list[Json]:
    if isinstance(values, str | bytes | Mapping):
        raise TypeError(f"values is a {type(values).__name__}; give a list, or use map_files")
    items = [
        {
            "name": f"line-{number}",
            "input": encode_input({**args, **(each if isinstance(each, Mapping) else {key: each})}),
        }
        for number, each in enumerate(islice(values, _MAX_ITEMS + 1), 1)
    ]
    if not 0 < len(items) <= _MAX_ITEMS:
        count = "too many" if items else "no"
        raise RefusedError(f"the job has {count} values; give 1 to {_MAX_ITEMS}")
    return items


def pages(items: list[Json]) -> Iterator[list[Json]]:
    """Consecutive items that fit into one request."""
    page: list[Json] = []
    size = 0
    for item in items:
        more = len(json.dumps(item, separators=(",", ":")))
        if len(page) == _MAX_PAGE_ITEMS or size + more > _MAX_PAGE_BYTES:
            yield page
            page, size = [], 0
        page.append(item)
        size += more
    yield page
