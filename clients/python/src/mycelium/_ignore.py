"""The .myceliumignore files of a folder, which have the syntax and the rules of .gitignore."""

import itertools
import re
import unicodedata
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from ._errors import RefusedError
from ._text import read_text

NAME = ".myceliumignore"

_CLASSES = {
    "alnum": "a-zA-Z0-9",
    "alpha": "a-zA-Z",
    "blank": r" \t",
    "cntrl": r"\x00-\x1f\x7f",
    "digit": "0-9",
    "graph": "!-~",
    "lower": "a-z",
    "print": " -~",
    "punct": r"!-/:-@\[-`{-~",
    "space": r" \t-\r",
    "upper": "A-Z",
    "xdigit": "0-9a-fA-F",
}
_ELEMENT = re.compile(
    r"(?P<folders>(?<![^/])\*{2,}/)|(?P<rest>(?<![^/])\*{2,}$)|(?P<stars>\*+)|(?P<one>\?)"
    r"|\[(?P<negated>[!^]|(?![!^]))(?P<members>\]?(?:\[:[^\]]*:\]|\\.|[^\]\\])*)(?<!\[)\]"
    r"|\\(?P<escaped>.)|(?P<plain>[^\[\\])|(?P<malformed>.)"
)
_STARS = {"rest": ".*", "stars": "[^/]*?"}
_MEMBER = re.compile(r"\[:([^\]]*):\]|\\?(.)(?:-\\?(.))?")
_NOTHING = "(?!)"


@dataclass(frozen=True)
class _Line:
    regex: re.Pattern[str]
    folders_only: bool
    negated: bool
    names_files: bool


class IgnoreRules:
    """The last matching line of the nearest file decides. Each file is read once."""

    def __init__(self, top: Path) -> None:
        self.top = top
        self._lines: dict[Path, list[_Line]] = {}

    def ignores(self, path: Path, *, is_folder: bool) -> bool:
        """Whether a file or folder is ignored, given that the folders above it are not."""
        line = next(self._matching(path, is_folder=is_folder), None)
        return path.name == NAME or (line is not None and not line.negated)

    def ignores_with_folders(self, file: Path) -> bool:
        above = list(file.relative_to(self.top).parents)[:-1]
        return self.ignores(file, is_folder=False) or any(
            self.ignores(self.top / folder, is_folder=True) for folder in above
        )

    def allows(self, file: Path) -> bool:
        """Whether a line with '!' names this file. One for all files of a folder does not."""
        lines = self._matching(file, is_folder=False)
        return any(line.negated and line.names_files for line in lines)

    def _matching(self, path: Path, *, is_folder: bool) -> Iterator[_Line]:
        below = path.relative_to(self.top)
        for folder in below.parents:
            if folder not in self._lines:
                self._lines[folder] = _read(self.top / folder / NAME)
            for line in reversed(self._lines[folder]):
                name = unicodedata.normalize("NFC", below.relative_to(folder).as_posix())
                if (is_folder or not line.folders_only) and line.regex.fullmatch(name):
                    yield line


def _read(file: Path) -> list[_Line]:
    if file.is_file():
        lines = unicodedata.normalize("NFC", read_text(file, "surrogateescape")).split("\n")
        return [_parse(line) for line in lines if line.strip(" ") and not line.startswith("#")]
    if file.exists() or file.is_symlink():
        raise RefusedError(
            f"{file} is neither a file nor a link to one, so it would exclude nothing: replace it"
            " with a file, or delete it"
        )
    return []


def _parse(line: str) -> _Line:
    trimmed = re.sub(r"(\\.)| +$", r"\1", line)
    glob = trimmed.removeprefix("!").removesuffix("/")
    regex = _regex(glob.removeprefix("/"))
    return _Line(
        re.compile(regex if "/" in glob else f"(?:.*/)?(?=[^/]*$){regex}", re.DOTALL),
        folders_only=trimmed.endswith("/"),
        negated=trimmed.startswith("!"),
        names_files=not re.fullmatch(r"(.*/)?\*+", glob),
    )


def _regex(glob: str) -> str:
    """Each star begins an atomic group that lasts until the next, and so does each ** around those.

    The first match of a group is as good as any, and trying all takes exponential time.
    """
    groups = [[""]]
    for element in _ELEMENT.finditer(glob):
        if element.lastgroup == "folders":
            groups.append([""])
        elif element.lastgroup in _STARS:
            groups[-1].append(_STARS[element.lastgroup])
        else:
            groups[-1][-1] += _translate(element)
    groups[-1][-1] += r"\Z"
    numbers = itertools.count()

    def atomic(regex: str) -> str:
        # Python 3.10 has no syntax for these, but never backtracks into a lookahead.
        name = f"g{next(numbers)}"
        return f"(?=(?P<{name}>{regex}))(?P={name})"

    first, *others = ("".join(map(atomic, group)) for group in groups)
    return first + "".join(atomic(f"(?:.*?/)??{group}") for group in others)


def _translate(element: re.Match[str]) -> str:
    """A malformed element matches nothing, as in git."""
    kind = element.lastgroup or ""
    if kind in {"escaped", "plain"}:
        return re.escape(element[kind])
    if kind != "members":
        return "[^/]" if kind == "one" else _NOTHING
    members = ""
    for name, low, high in _MEMBER.findall(element[kind]):
        if low:
            members += re.escape(low) + (f"-{re.escape(high)}" if high >= low else "")
        elif name in _CLASSES:
            members += _CLASSES[name]
        else:
            return _NOTHING
    return f"(?!/)[{'^' if element['negated'] else ''}{members}]" if members else _NOTHING
