"""The files that earlier fetches have put into a folder, and that are no part of this result.

A file is deleted only after the whole result has arrived, if it has the digest with which a fetch
wrote it, and if no link leads to it.
"""

import os
import unicodedata
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path

from . import _record
from ._errors import RefusedError
from ._files import digest_of
from ._text import printable

_MAX_NAMED = 10


@dataclass(frozen=True)
class EarlierOutputs:
    root: Path
    prune: bool
    keep_others: bool

    def __post_init__(self) -> None:
        if self.prune and self.keep_others:
            raise RefusedError("pass either prune=True or keep_others=True")

    def require_none(self, paths: Iterable[Path], *, is_whole: bool) -> None:
        """Refuses a result before it is fetched, unless the others may be pruned or kept."""
        others = self._others(_record.read(self.root), self._names(paths))
        if others and not self.keep_others and not (self.prune and is_whole):
            raise self._refusal(others, is_whole)

    def settle(self, paths: Iterable[Path], *, is_whole: bool) -> None:
        """Ends a fetch: records its files, and prunes, keeps or refuses the others."""
        result = self._names(paths)
        recorded = dict.fromkeys(result, _record.FOUND) | _record.read(self.root)
        others = self._others(recorded, result)
        if self.prune and is_whole:
            others = self._prune(others, recorded, result)
        _record.write(self.root, {name: recorded[name] for name in [*result, *others]})
        if others and not self.keep_others:
            raise self._refusal(others, is_whole)

    def fetched_among(self, digests: Mapping[Path, str]) -> list[Path]:
        """Those of these files that an earlier fetch has brought."""
        return [
            path
            for name, recorded in _record.read(self.root).items()
            if (path := self.root / name) in digests
            and path.exists()
            and (digests[path] == recorded or self._is_as_written(name, digests[path]))
        ]

    def _names(self, paths: Iterable[Path]) -> set[str]:
        return {path.relative_to(self.root).as_posix() for path in paths}

    def _others(self, recorded: Iterable[str], result: set[str]) -> list[str]:
        paths = {name: self.root / name for name in sorted(recorded) if name not in result}
        return [
            name
            for name, path in paths.items()
            if os.path.lexists(path) and (path.is_symlink() or not path.is_dir())
        ]

    def _prune(self, others: list[str], recorded: Mapping[str, str], result: set[str]) -> list[str]:
        """Returns the files that must not be deleted."""
        spellings: dict[str, list[Path]] = {}
        for name in result:
            spellings.setdefault(_folded(name), []).append(self.root / name)
        left = []
        for name in others:
            path = self.root / name
            if path.exists() and any(map(path.samefile, spellings.get(_folded(name), []))):
                continue
            if self._is_as_written(name, recorded[name]):
                self._delete(name)
            else:
                left.append(name)
        return left

    def _is_as_written(self, name: str, digest: str) -> bool:
        path, real = self.root / name, self.root.resolve() / name
        return (
            digest != _record.FOUND
            and path.is_file()
            and path.resolve() == real
            and digest_of(path) == digest
        )

    def _delete(self, name: str) -> None:
        """Also deletes the folders that this leaves empty."""
        (self.root / name).unlink()
        for above in Path(name).parents[:-1]:
            try:
                (self.root / above).rmdir()
            except OSError:
                return

    def _refusal(self, others: list[str], is_whole: bool) -> RefusedError:
        if not is_whole:
            remedy = "nothing is pruned for a partial result, so give another folder"
        elif self.prune:
            remedy = (
                "prune deletes only what is as a fetch wrote it, and follows no link, so move or"
                " delete these yourself"
            )
        else:
            remedy = "download again with prune=True to delete them"
        more = f" and {len(others) - _MAX_NAMED} more" if len(others) > _MAX_NAMED else ""
        return RefusedError(
            f"{self.root} has outputs of an earlier fetch that are no part of this result:"
            f" {printable(', '.join(others[:_MAX_NAMED]))}{more}; {remedy}, or pass"
            " keep_others=True to leave them",
            "exists",
        )


def _folded(name: str) -> str:
    """Some file systems take names that differ only in case or in composition for one."""
    return unicodedata.normalize("NFC", name).lower()
