"""Files of the fleet's store, and the rules for their names."""

import hashlib
import os
import re
from collections.abc import Collection
from pathlib import Path
from typing import NamedTuple

from ._credentials import Json
from ._errors import RefusedError

MAX_FILES = 200_000
MAX_NAMED_FILES = 1_000
MAX_GROUPED_BYTES = 64 << 10
CHUNK_BYTES = 1 << 20

_MAX_NAME_BYTES = 255
_FORBIDDEN = re.compile(r"[\\\x00-\x1f\x7f-\x9f\ud800-\udfff\ufffd]")


class File(NamedTuple):
    name: str
    size: int
    digest: str

    @staticmethod
    def of(name: str, content: bytes) -> "File":
        return File(name, len(content), hashlib.sha256(content).hexdigest())

    @staticmethod
    def from_json(file: Json) -> "File":
        return File(file["name"], file["size-bytes"], file["digest"])

    def to_json(self) -> Json:
        return {"name": self.name, "size-bytes": self.size, "digest": self.digest}


def check_names(names: Collection[str]) -> None:
    """Refuses names that can't all be files below one folder."""
    if len(names) > MAX_FILES:
        raise RefusedError(f"there are over {MAX_FILES} files; pack them into an archive")
    seen: set[str] = set()
    for name in names:
        if _FORBIDDEN.search(name):
            raise _refusal(name, "has a backslash, a control character or bytes that are not UTF-8")
        if len(name.encode()) > _MAX_NAME_BYTES:
            raise _refusal(name, f"has {len(name.encode())} bytes, the limit is {_MAX_NAME_BYTES}")
        if {"", ".", ".."} & set(name.split("/")):
            raise _refusal(name, "must be a relative path without an empty part, '.' or '..'")
        if name in seen:
            raise _refusal(name, "is given twice")
        seen.add(name)
    for name in names:
        while name := name.rpartition("/")[0]:
            if name in seen:
                raise _refusal(name, "is also the name of a folder")


def is_storable(name: str) -> bool:
    """Windows reads a colon as a drive, and drops the dots and spaces that end a name."""
    return os.name != "nt" or not any(":" in p or p[-1] in ". " for p in name.split("/"))


def digest_of(path: Path) -> str:
    digest = hashlib.sha256()
    with path.open("rb") as source:
        while chunk := source.read(CHUNK_BYTES):
            digest.update(chunk)
    return digest.hexdigest()


def _refusal(name: str, why: str) -> RefusedError:
    return RefusedError(f"the file name {name!r} {why}; choose another name")
