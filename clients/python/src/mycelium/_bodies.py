"""Turns Python's values into the arguments, options and items of requests."""

import base64
import json
import re
from collections.abc import Iterable, Iterator, Mapping
from datetime import datetime, timedelta, timezone
from itertools import islice

from ._api import LOG
from ._credentials import Json
from ._errors import RefusedError
from ._job import Job
from ._task import Task
from ._values import TABLE_ADVICE, from_numpy, is_table, json_fields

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


def encode_input(args: Args, allows_shared: bool) -> str:
    if isinstance(args, bytes):
        return _base64(args)
    fields = _fields(args)
    if not allows_shared:
        _require_own_variables(fields, "")
    return _base64(_json(fields))


def _fields(args: object) -> dict[str, object]:
    if args is not None and not isinstance(args, Mapping):
        raise TypeError(f"args is a {type(args).__name__}; give a dict, or bytes as a raw input")
    return json_fields(args or {})


def _json(fields: Mapping[str, object]) -> bytes:
    """The same bytes as the command line makes under --reuse, so that both share their work."""
    ordered = dict(sorted(fields.items(), key=lambda field: f"{field[0]}="))
    return json.dumps(ordered, separators=(",", ":"), ensure_ascii=False).encode()


def _base64(content: bytes) -> str:
    if len(content) > _MAX_INPUT_BYTES:
        raise RefusedError(
            f"the input has {len(content)} bytes, the limit is {_MAX_INPUT_BYTES};"
            " put it into a file"
        )
    return base64.b64encode(content).decode()


def _require_own_variables(fields: Mapping[str, object], place: str) -> None:
    keys: dict[str, str] = {}
    for key, value in fields.items():
        escaped = "".join(char if char.isascii() else f"U{ord(char):04X}" for char in key)
        variable = re.sub("[^A-Z0-9]", "_", escaped.upper())
        if fields[other := keys.setdefault(variable, key)] != value:
            raise RefusedError(
                f"{place}{other!r} and {key!r} share the variable $MYCELIUM_INPUT_{variable},"
                " which holds only one of them; rename one, or pass allow_shared_variables=True"
                " if the operation does not read that variable"
            )


def encode_options(options: Mapping[str, Option]) -> dict[str, str]:
    texts = {}
    for name, given in options.items():
        value = from_numpy(given)
        if name in _DURATIONS and isinstance(value, int | float):
            value = timedelta(seconds=value)
        if value is not None and value is not False:
            texts[name.replace("_", "-")] = _text(value)
    return texts


def _text(value: object) -> str:
    match value := from_numpy(value):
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


def value_items(
    values: Iterable[object], key: str, args: Mapping[str, object], allows_shared: bool = False
) -> list[Json]:
    if isinstance(values, str | bytes | Mapping):
        raise TypeError(f"values is a {type(values).__name__}; give a list, or use map_files")
    if is_table(values):
        raise TypeError(f"values is a {type(values).__name__}; {TABLE_ADVICE}")
    common = _fields(args)
    items: list[Json] = []
    first_items: dict[str, str] = {}
    for number, value in enumerate(islice(values, _MAX_ITEMS + 1), 1):
        name = f"line-{number}"
        own = _item_fields(name, from_numpy(value), key)
        for warning in _hidden_values(common, own):
            first_items.setdefault(warning, name)
        if not allows_shared:
            _require_own_variables(common | own, f"item {name}: ")
        items.append({"name": name, "input": _base64(_json(common | own))})
    for warning, name in first_items.items():
        LOG.warning("%s (first in %s)", warning, name)
    if not 0 < len(items) <= _MAX_ITEMS:
        count = "too many" if items else "no"
        raise RefusedError(f"the job has {count} values; give 1 to {_MAX_ITEMS}")
    return items


def _item_fields(name: str, value: object, key: str) -> dict[str, object]:
    try:
        return json_fields(value if isinstance(value, Mapping) else {key: value})
    except TypeError as e:
        raise TypeError(f"item {name}: {e}") from None
    except ValueError as e:
        raise ValueError(f"item {name}: {e}") from None


def _hidden_values(common: dict[str, object], own: dict[str, object]) -> Iterator[str]:
    for key, value in own.items():
        if common.get(key, value) != value:
            yield f"an item replaces {key!r} of args; give it in only one place"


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
