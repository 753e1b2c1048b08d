"""Writes outputs into a local folder. No link below that folder is followed."""

import os
import uuid
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from . import _record
from ._errors import RefusedError
from ._files import File, check_names, digest_of, is_storable


@dataclass(frozen=True)
class Folder:
    """The folder `root`, or the one below it for an item of a job."""

    root: Path
    overwrite: bool
    item: str | None = None

    def path(self, file: File) -> Path:
        return self.root / (self.item or "") / file.name

    def lacking(self, files: list[File]) -> list[File]:
        """The files that are not there yet. Refuses them all if something is in the way of one."""
        names = [file.name for file in files]
        items = [] if self.item is None else [self.item]
        check_names(names)
        check_names(items)
        for name in [*names, *items]:
            _record.require_other_name(name)
            if not is_storable(name):
                raise RefusedError(f"Windows can't store the output {name!r}; rename it")
        return [file for file in files if self._lacks(file)]

    def _lacks(self, file: File) -> bool:
        target = self.path(file)
        for above in reversed(target.relative_to(self.root).parents[:-1]):
            folder = self.root / above
            if folder.is_symlink() or (folder.exists() and not folder.is_dir()):
                raise _in_the_way(folder, f"is a link or a file, but '{file.name}' needs a folder")
        if not os.path.lexists(target):
            return True
        if target.is_symlink() or not target.is_file():
            raise _in_the_way(target, "exists and is not a regular file")
        if _holds(target, file):
            return False
        if not self.overwrite:
            raise _other_content(target)
        return True

    def write(self, file: File, content: Iterable[bytes]) -> None:
        """The file gets its name only when `content` has ended without an exception."""
        target = self.path(file)
        target.parent.mkdir(parents=True, exist_ok=True)
        draft = target.with_name(f".{uuid.uuid4().hex}.part")
        try:
            with draft.open("xb") as out:
                out.writelines(content)
            if self._lacks(file):
                draft.replace(target)
                _record.add(self.root, target, file.digest)
        finally:
            draft.unlink(missing_ok=True)


def _holds(path: Path, file: File) -> bool:
    return path.stat().st_size == file.size and digest_of(path) == file.digest


def _in_the_way(path: Path, why: str) -> RefusedError:
    return RefusedError(f"{path} {why}; move it, or give another folder", "exists")


def _other_content(path: Path) -> RefusedError:
    return RefusedError(
        f"{path} exists with other content; pass overwrite=True, or give another folder", "exists"
    )
