"""Uploads the content that the fleet lacks: small files in groups, and others in parts."""

import base64
import hashlib
import io
from collections.abc import Mapping
from pathlib import Path
from typing import BinaryIO, NamedTuple

from ._api import Api, route
from ._errors import RefusedError
from ._files import CHUNK_BYTES, MAX_GROUPED_BYTES, MAX_NAMED_FILES, File
from ._progress import Listener, Meter

_MAX_GROUP_FILES = 256
_MAX_GROUP_BYTES = 512 << 10
# A larger file is hashed only after the fleet has said that it fits.
_UNCHECKED_BYTES = 10 << 30


class _Stamp(NamedTuple):
    """Shows whether something has written to a file."""

    size: int
    modified_ns: int
    inode: int

    @staticmethod
    def of(file: Path) -> "_Stamp":
        found = file.stat()
        return _Stamp(found.st_size, found.st_mtime_ns, found.st_ino)


class Upload:
    """One upload of some files, by their names. Refuses them if one changes before its end."""

    def __init__(self, api: Api, listener: Listener, files: Mapping[str, Path]) -> None:
        self._api = api
        self._meter = Meter(listener, "upload")
        self._files = files
        self._stamps = {name: _Stamp.of(file) for name, file in files.items()}
        self._total = sum(stamp.size for stamp in self._stamps.values())
        self._done = 0
        self._group: dict[str, bytes] = {}

    def run(self) -> list[File]:
        stored = []
        for name, path in self._files.items():
            self._report(0, name)
            with path.open("rb") as source:
                start = source.read(MAX_GROUPED_BYTES + 1)
                is_small = len(start) <= MAX_GROUPED_BYTES
                stored.append(self._add(name, start) if is_small else self._in_parts(name, source))
            self._done += stored[-1].size
        if stored:
            self._send_group()
            for name in self._files:
                self._require_unchanged(name)
            self._meter.report(self._done, self._done, "done", is_last=True)
        return stored

    def run_packed(self) -> list[File]:
        """The inputs for a task: the files, or stored lists of them if they are too many."""
        files = self.run()
        if len(files) <= MAX_NAMED_FILES:
            return files
        lists: list[File] = []
        for first in range(0, len(files), MAX_NAMED_FILES):
            part = files[first : first + MAX_NAMED_FILES]
            text = "".join(f"{file.digest} {file.size} {file.name}\n" for file in part).encode()
            lists.append(File.of(f"./list-{len(lists) + 1}", text))
            self._send(lists[-1], io.BytesIO(text))
        return lists

    def _require_unchanged(self, name: str) -> None:
        if name in self._files and _Stamp.of(self._files[name]) != self._stamps[name]:
            raise RefusedError(
                f"{self._files[name]} has changed while it was read; wait until nothing writes to"
                " it, or give a copy"
            )

    def _report(self, more: int, detail: str) -> None:
        if self._done + more < self._total:
            self._meter.report(self._done + more, self._total, detail)

    def _add(self, name: str, content: bytes) -> File:
        room = _MAX_GROUP_BYTES - sum(map(len, self._group.values()))
        if len(self._group) == _MAX_GROUP_FILES or len(content) > room:
            self._send_group()
        file = File.of(name, content)
        self._group[file.digest] = content
        return file

    def _send_group(self) -> None:
        group, self._group = self._group, {}
        if not group:
            return
        files = [{"digest": digest, "size-bytes": len(group[digest])} for digest in group]
        answer = self._api.post(route("file-groups", "missing"), {"files": files})
        if missing := answer["facts"]["missing"]:
            contents = [base64.b64encode(group[digest]).decode() for digest in missing]
            self._api.post(route("file-groups"), {"contents": contents})

    def _in_parts(self, name: str, source: BinaryIO) -> File:
        self._require_room(source.seek(0, io.SEEK_END))
        digest = hashlib.sha256()
        source.seek(0)
        while chunk := source.read(CHUNK_BYTES):
            digest.update(chunk)
            self._report(0, f"reading {name}, {source.tell() >> 20} MiB")
        file = File(name, source.tell(), digest.hexdigest())
        self._send(file, source)
        return file

    def _require_room(self, size: int) -> None:
        if size > _UNCHECKED_BYTES:
            self._api.post(route("file-room", size))

    def _send(self, file: File, source: BinaryIO) -> None:
        """Each answer names the offset to continue at, also that of another node."""
        store = route("files", file.digest, file.size, "store")
        state = self._api.post(store)["facts"]
        while not state["done"]:
            offset = state["received-bytes"]
            self._report(offset, file.name)
            if offset >= file.size:
                state = self._api.post(store)["facts"]
                continue
            source.seek(offset)
            part = source.read(min(CHUNK_BYTES, file.size - offset))
            self._require_unchanged(file.name)
            target = route("files", file.digest, file.size, "parts", offset)
            state = self._api.post(target, part)["facts"]
