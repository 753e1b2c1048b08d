"""Fetches the result and the output files of a task, and verifies them."""

import base64
import hashlib
import re
from collections.abc import Iterable, Iterator
from http.client import HTTPResponse
from pathlib import Path

from ._api import LOG, Api, route
from ._connections import Request
from ._credentials import Json
from ._errors import RefusedError
from ._files import CHUNK_BYTES, MAX_FILES, MAX_GROUPED_BYTES, File, check_names
from ._folder import Folder
from ._progress import Listener, Meter

_MAX_FETCHED_FILES = 50
_MAX_RESULT_BYTES = 64 << 10
_MAX_LIST_BYTES = 335_000
_LIST = re.compile(r"(.+/)?\./list-[1-9][0-9]{0,2}")
_LISTED_FILE = re.compile(r"([0-9a-f]{64}) ([0-9]{1,13}) (.+)")
# The second name is for a program that has written a file with the first.
_STDOUT, _OTHER_STDOUT = "stdout", "stdout.mycelium"


def is_gone(facts: Json) -> bool:
    """Whether the task with these facts no longer names its outputs."""
    return facts.get("content") == "erased" or bool(facts.get("archived"))


class Outputs:
    """What an ended task with these facts has left."""

    def __init__(self, api: Api, listener: Listener, task: str, facts: Json) -> None:
        if is_gone(facts):
            raise RefusedError(
                f"task {task} is erased or archived; run its work again under a new id",
                "gone",
                task,
            )
        self._api = api
        self._meter = Meter(listener, "download")
        self._task = task
        exact = facts.get("result-base64")
        self._result = base64.b64decode(exact) if exact else facts.get("result", "").encode()
        self._files: list[File] = []
        for output in map(File.from_json, facts.get("outputs", [])):
            if len(self._files) <= MAX_FILES:
                self._files += self._expand(output)
        if any(file.name == ".mycelium-killed" for file in self._files):
            LOG.warning(
                "the result of task %s may be incomplete: processes that its program had left"
                " running were killed; let it 'wait' for them",
                task,
            )

    def result(self) -> bytes:
        """A large standard output is an output file."""
        named = {file.name: file for file in self._files if not self._result}
        if _OTHER_STDOUT in named:
            return self._read(named[_OTHER_STDOUT])
        if _STDOUT in named and named[_STDOUT].size > _MAX_RESULT_BYTES:
            return self._read(named[_STDOUT])
        return self._result

    def paths(self, folder: Folder) -> list[Path]:
        """Where the output files belong."""
        check_names([file.name for file in self._files])
        return [folder.path(file) for file in self._files]

    def files(self, folder: Folder) -> list[File]:
        """The files that belong into the folder. That of an item gets the result too."""
        if folder.item is None or not self._result:
            return list(self._files)
        is_taken = any(file.name.partition("/")[0] == _STDOUT for file in self._files)
        return [*self._files, File.of(_OTHER_STDOUT if is_taken else _STDOUT, self._result)]

    def save(self, folder: Folder, arrived: Iterable[str] = ()) -> list[Path]:
        """Downloads the files that the folder lacks, unless they have arrived in base64."""
        files = self.files(folder)
        known = _by_digest(arrived)
        if len(files) > len(self._files):
            known[files[-1].digest] = self._result
        lacking = folder.lacking(files)
        done, total = 0, sum(file.size for file in lacking)
        for first in range(0, len(lacking), _MAX_FETCHED_FILES):
            group = lacking[first : first + _MAX_FETCHED_FILES]
            small = known | self._fetch_small([f for f in group if f.digest not in known])
            for file in group:
                if file.digest in small:
                    folder.write(file, [small[file.digest]])
                else:
                    folder.write(file, self._download(file, done, total))
                done += file.size
                self._meter.report(done, total, file.name, is_last=file is lacking[-1])
        return [folder.path(file) for file in files]

    def _expand(self, output: File) -> list[File]:
        """The files of a stored list, or else the output itself."""
        is_list = _LIST.fullmatch(output.name)
        if not is_list:
            return [output]
        text = self._read(output) if output.size <= _MAX_LIST_BYTES else b""
        lines = text.decode(errors="replace").removesuffix("\n").split("\n")
        listed = [found for line in lines if (found := _LISTED_FILE.fullmatch(line))]
        if len(listed) < len(lines):
            raise RefusedError(
                f"a list of the outputs of task {self._task} is malformed; run it again", "damaged"
            )
        return [File((is_list[1] or "") + each[3], int(each[2]), each[1]) for each in listed]

    def _fetch_small(self, files: list[File]) -> dict[str, bytes]:
        asked = {f"{file.digest}:{file.size}" for file in files if file.size <= MAX_GROUPED_BYTES}
        if not asked:
            return {}
        answer = self._api.get(route("file-groups", files=",".join(asked), task=self._task))
        return _by_digest(answer["facts"]["contents"])

    def _read(self, file: File) -> bytes:
        return b"".join(self._download(file, 0, file.size))

    def _download(self, file: File, done: int, total: int) -> Iterator[bytes]:
        """Yields a file's bytes, and raises in the end if they have another digest."""
        offset = 0
        digest = hashlib.sha256()

        def rest() -> Request:
            target = route("files", file.digest, "content", offset=offset, task=self._task)
            return Request("GET", target)

        def chunks(response: HTTPResponse) -> Iterator[bytes]:
            while offset < file.size:
                chunk = response.read(min(CHUNK_BYTES, file.size - offset))
                if not chunk:
                    raise ConnectionError("the download broke off")
                yield chunk

        for chunk in self._api.stream(rest, chunks) if file.size else ():
            offset += len(chunk)
            digest.update(chunk)
            yield chunk
            self._meter.report(done + offset, total, file.name)
        if digest.hexdigest() != file.digest:
            raise RefusedError(
                f"the bytes of '{file.name}' do not have the digest {file.digest}; try again, or"
                " another node",
                "damaged",
            )


def _by_digest(contents: Iterable[str]) -> dict[str, bytes]:
    return {hashlib.sha256(each).hexdigest(): each for each in map(base64.b64decode, contents)}
