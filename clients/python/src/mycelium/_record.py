"""The file in an output folder that lists what fetches have put there; commands share it.

A line has a digest, two spaces and a path from the folder; a path's last line counts. A digest is
added only after a fetch has written that file.
"""

import re
import uuid
from collections.abc import Mapping
from pathlib import Path

from ._errors import RefusedError
from ._files import is_storable

NAME = ".mycelium-fetched"
# Stands for the digest of an output that was there already, and so may be the user's file.
FOUND = "-"

_LINE = re.compile(r"([0-9a-f]{64}|-)  ([^\\\x00-\x1f\x7f]+)")


def require_other_name(path: str) -> None:
    """Refuses an output or an item that would pass for a record."""
    if NAME in path.lower().split("/"):
        raise RefusedError(
            f"{path!r} can't be stored, since the name {NAME} is reserved; let the program leave"
            " it out"
        )


def read(folder: Path) -> dict[str, str]:
    """The digests by path. Lines that are torn, or lead out of the folder, are left out."""
    file = _file(folder)
    text = file.read_bytes().decode(errors="replace") if file.exists() else ""
    lines = (found for line in text.split("\n") if (found := _LINE.fullmatch(line)))
    return {line[2]: line[1] for line in lines if _is_below(line[2])}


def add(folder: Path, written: Path, digest: str) -> None:
    """Adds a file at once, so that a fetch which is interrupted leaves it listed."""
    with _file(folder).open("ab") as out:
        out.write(_line(written.relative_to(folder).as_posix(), digest))


def write(folder: Path, digests: Mapping[str, str]) -> None:
    """Replaces the lines. They are sorted, so that equal results make equal folders."""
    file = _file(folder)
    content = b"".join(_line(*each) for each in sorted(digests.items()))
    if not content:
        file.unlink(missing_ok=True)
    elif not file.exists() or file.read_bytes() != content:
        draft = folder / f".{uuid.uuid4().hex}.part"
        try:
            draft.write_bytes(content)
            draft.replace(file)
        finally:
            draft.unlink(missing_ok=True)


def _line(path: str, digest: str) -> bytes:
    return f"{digest}  {path}\n".encode()


def _is_below(path: str) -> bool:
    return not {"", ".", ".."} & set(path.split("/")) and is_storable(path)


def _file(folder: Path) -> Path:
    file = folder / NAME
    if file.is_symlink() or (file.exists() and not file.is_file()):
        raise RefusedError(
            f"{file} is not a regular file; move it, or give another folder", "exists"
        )
    return file
