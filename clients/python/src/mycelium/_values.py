"""Turns values into those that JSON can hold. Knows NumPy and tables without importing them."""

import json
import math
import os
import sys
from collections.abc import Mapping
from typing import Any

TABLE_ADVICE = (
    "for one item per row give the rows as dicts, in pandas with table.to_dict('records'),"
    " or give one column, as table['name']"
)
_DOUBLE_BYTES = 8


def is_table(value: object) -> bool:
    """Iterating over a table of pandas, Polars or Arrow gives its columns, not its rows."""
    # The result of a database query may have a method of that name, and gives rows.
    columns = getattr(type(value), "columns", None)
    return columns is not None and not callable(columns)


def from_numpy(value: Any) -> object:
    """Python's equivalent of a NumPy value; any other value, and one without any, as it is."""
    numpy = sys.modules.get("numpy")
    if numpy is None or not isinstance(value, numpy.generic | numpy.ndarray):
        return value
    if value.ndim:
        # The rows of a matrix would be matrices again.
        return list(value.A if isinstance(value, numpy.matrix) else value)
    if value.dtype.names:
        return {name: value[name] for name in value.dtype.names}
    return value if numpy.ma.is_masked(value) else _scalar(value)


def _scalar(value: Any) -> object:
    if value.dtype.kind == "f" and value.itemsize < _DOUBLE_BYTES:
        # item() would make 0.10000000149011612 of the float32 0.1.
        return float(str(value))
    # For a time, item() may give a number without its unit.
    return value.item() if value.dtype.kind in "biufUO" else value


def json_value(value: object) -> object:
    value = from_numpy(value)
    if isinstance(value, float) and not math.isfinite(value):
        raise ValueError(f"{value} is no JSON number; replace it with None or a string")
    if value is None or isinstance(value, str | int | float):
        return value
    if isinstance(value, Mapping):
        return json_fields(value)
    if isinstance(value, list | tuple):
        return [json_value(each) for each in value]
    raise TypeError(f"a {type(value).__name__} is no JSON value; {_remedy(value)}")


def json_fields(fields: Mapping[Any, object]) -> dict[str, object]:
    result: dict[str, object] = {}
    for key, value in fields.items():
        name = json_value(key)
        if isinstance(name, list | dict):
            raise TypeError(f"the key {key!r} is no JSON key; make it a string")
        name = name if isinstance(name, str) else json.dumps(name)
        if name in result:
            raise ValueError(f"a dict would have the key {name!r} twice; rename one")
        result[name] = json_value(value)
    return result


def _remedy(value: object) -> str:
    if isinstance(value, os.PathLike):
        return "give files with files= or map_files"
    if hasattr(value, "to_dict"):
        return "convert it with to_dict(), or a whole table with to_dict('records')"
    return "convert it to a string, a number or None"
