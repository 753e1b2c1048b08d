"""Finds local input files, by the names that a task sees. Nothing is hashed yet."""

import glob
import os
import re
import stat
from collections.abc import Iterable, Iterator
from itertools import islice
from pathlib import Path

from . import _record, _secrets
from ._errors import RefusedError
from ._files import MAX_FILES, check_names
from ._ignore import IgnoreRules

StrPath = str | os.PathLike[str]
Paths = StrPath | Iterable[StrPath]

_MAX_FILE_BYTES = 1 << 40
# The names travel in a task's input, which has a size limit.
_MAX_EMPTY_FOLDERS = 50


def local_path(given: StrPath) -> Path:
    """No shell has replaced a leading '~/'. A name such as '~$draft.docx' stays."""
    path = Path(given)
    return path.expanduser() if path.parts[:1] == ("~",) else path


def path_list(paths: Paths) -> list[StrPath]:
    return [paths] if isinstance(paths, str | os.PathLike) else list(paths)


def empty_folders(paths: list[StrPath]) -> list[str]:
    """The outermost visible empty folders, which an upload leaves out, as a task would see them."""
    names = (
        found.relative_to(path.parent).as_posix()
        for path in (_absolute(given) for given in paths if os.fspath(given))
        for found in islice(_walk(path, IgnoreRules(path), with_empty=True), MAX_FILES + 1)
        if found.is_dir()
    )
    visible = sorted(name for name in names if "/." not in name)
    return sorted(visible, key=lambda name: name.count("/"))[:_MAX_EMPTY_FOLDERS]


def task_inputs(paths: Paths) -> dict[str, Path]:
    """A file keeps its last name, and the files of a folder their paths from its name on."""
    files: dict[str, Path] = {}
    listed = path_list(paths)
    named = {_absolute(given) for given in listed}
    for given in listed:
        if not os.fspath(given):
            raise RefusedError("a path is empty; name a file or a folder")
        path = _absolute(given)
        rules = IgnoreRules(path)
        found = sorted(islice(_walk(path, rules), MAX_FILES + 1))
        if not found:
            raise RefusedError(
                f"the folder {path} has no files, or only ignored ones; leave it out"
            )
        unnamed = [file for file in found if file not in named]
        _secrets.refuse(rules, unnamed, ", as does naming it among the files")
        for file in found:
            name = file.relative_to(path.parent).as_posix()
            if not files.setdefault(name, file).samefile(file):
                raise RefusedError(
                    f"{files[name]} and {file} would both be the input '{name}'; rename one, or"
                    " give the folders that hold them"
                )
    return _checked(dict(sorted(files.items())))


def job_inputs(each: Paths) -> dict[str, Path]:
    """The files by their paths from the glob's fixed part, or from the folder that has them all."""
    if isinstance(each, str | os.PathLike):
        if not local_path(each).is_file():
            return _checked(_matching(os.fspath(each)))
        each = [each]
    files = [_absolute(file) for file in islice(each, MAX_FILES + 1)]
    if not files:
        raise RefusedError("the job has no files; give at least one")
    base = os.path.commonpath([file.parent for file in files])
    names = [file.relative_to(base).as_posix() for file in files]
    check_names(names)
    return _checked(dict(zip(names, files, strict=True)))


def _absolute(given: StrPath) -> Path:
    path = local_path(given).absolute()
    # A link keeps its own name, but '..' after a link leads to the parent of its target.
    return path.resolve() if path.name == ".." else path.parent.resolve() / path.name


def _matching(pattern: str) -> dict[str, Path]:
    fixed = re.split(r"[*?\[]", pattern, maxsplit=1)[0]
    cut = max(fixed.rfind("/"), fixed.rfind(os.sep)) + 1
    base = local_path(pattern[:cut])
    _check_folders(base, pattern[cut:])
    found = glob.iglob(pattern[cut:], root_dir=base, recursive=True)  # noqa: PTH207
    # Unlike Path.glob, this leaves out hidden files, as a shell does.
    names = islice((Path(n).as_posix() for n in found if not (base / n).is_dir()), MAX_FILES + 1)
    files = {name: base / name for name in sorted(names)}
    if not files:
        raise RefusedError(
            f"'{pattern}' matches no file in {base.absolute()}; give a glob like 'books/*.txt',"
            " or 'books/**' with subfolders"
        )
    return files if fixed == pattern else _without_secrets(IgnoreRules(base), files, pattern)


def _without_secrets(rules: IgnoreRules, files: dict[str, Path], pattern: str) -> dict[str, Path]:
    """An ignore file decides only about likely secrets; other matches are items all the same."""
    secrets = {file for file in files.values() if _secrets.is_one(rules.top, file)}
    ignored = {file for file in secrets if rules.ignores_with_folders(file)}
    _secrets.refuse(rules, sorted(secrets - ignored))
    if len(ignored) == len(files):
        raise RefusedError(f"'{pattern}' matches only secrets that are ignored; give another glob")
    return {name: file for name, file in files.items() if file not in ignored}


def _check_folders(base: Path, pattern: str) -> None:
    """Python's glob skips a folder that it can't read, and repeats the files in a loop of links."""
    parts = Path(pattern).parts
    for depth in range(1, len(parts) + pattern.endswith("**")):
        entered = "/".join(parts[:depth]) + "/"
        for name in glob.iglob(entered, root_dir=base, recursive=True):  # noqa: PTH207
            folder = base / name
            os.scandir(folder).close()
            if any(folder.samefile(base / above) for above in Path(name).parents):
                raise _loop(folder)


def _loop(link: Path) -> RefusedError:
    return RefusedError(f"the link {link} leads to a folder that holds it; remove the link")


def _walk(
    path: Path,
    rules: IgnoreRules,
    above: frozenset[Path] = frozenset(),
    *,
    with_empty: bool = False,
) -> Iterator[Path]:
    if not path.is_dir() or (with_empty and not any(path.iterdir())):
        yield path
    elif (real := path.resolve()) in above:
        raise _loop(path)
    else:
        for child in path.iterdir():
            if child.name != _record.NAME and not rules.ignores(child, is_folder=child.is_dir()):
                yield from _walk(child, rules, above | {real}, with_empty=with_empty)


def _checked(files: dict[str, Path]) -> dict[str, Path]:
    check_names(files)
    for file in files.values():
        found = file.stat()
        if not stat.S_ISREG(found.st_mode):
            raise RefusedError(f"{file} is not a regular file; write its content to one")
        if found.st_size > _MAX_FILE_BYTES:
            raise RefusedError(
                f"{file} has {found.st_size} bytes; the limit is 1 TiB, so split or compress it"
            )
        file.open("rb").close()
    return files
