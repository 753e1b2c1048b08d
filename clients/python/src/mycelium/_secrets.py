"""Keeps likely secrets from being sent with their folder, by the command line's rules."""

import os
import re
from pathlib import Path

from ._errors import RefusedError
from ._ignore import NAME, IgnoreRules
from ._text import printable

_MAX_NAMED = 8
_MAX_SEARCHED_BYTES = 16 << 10

_SECRET_NAME = re.compile(
    r"(.*/)?([^/]*\.(env|envrc|p12|pfx)|\.env[._-](?![^/]*(example|sample|template|dist)$)[^/]+"
    r"|\.(netrc|pgpass|git-credentials|vault-token|aws/credentials|docker/config\.json"
    r"|kube/config))"
)
_KEY = re.compile(
    rb"-----BEGIN [A-Z0-9 ]*PRIVATE KEY( BLOCK)?-----(\s|\\[rn]){1,40}"
    rb"([A-Za-z0-9+/]{32}|[A-Z][\w-]+: )"
)
_CHANNELS = re.compile(
    r"(.*/)?(\.(conda|mamba|npm|pypi)rc|(environment|conda)[^/]*\.ya?ml|requirements[^/]*\.txt"
    r"|[^/]+\.lock|\.git/config)"
)
_LOGIN = re.compile(
    rb"https?://[^/\s:@]*:[^/\s$]+@|(?m:^)[^#\n]*?https?://[^/\s]+/t/[\w-]{20,}/"
    rb'|(?m:^password|_password|\b_auth|_authToken) *= *("[^\s$]|[^\s$"])'
)
# Libraries are public, and many have keys for their tests.
_LIBRARY = re.compile(r"(^|/)(node_modules|site-packages)/")


def refuse(rules: IgnoreRules, files: list[Path], other_way: str = "") -> None:
    """Refuses the likely secrets among these files, unless a line of the rules allows them."""
    found = [
        file.relative_to(rules.top).as_posix()
        for file in files
        if is_one(rules.top, file) and not rules.allows(file)
    ]
    if found:
        more = f" and {len(found) - _MAX_NAMED} more" if len(found) > _MAX_NAMED else ""
        line = "/" + re.sub(r"[*?\[\\]| \Z", r"\\\g<0>", found[0])
        raise RefusedError(
            printable(
                "these files look like secrets, and others could read them in the fleet:"
                f" {', '.join(found[:_MAX_NAMED])}{more}. Add a line for each to"
                f" {rules.top / NAME}: '{line}' leaves it out, and '!{line}' allows it{other_way}."
                " To give a component a secret, use 'mycelium secret set'"
            )
        )


def is_one(top: Path, file: Path) -> bool:
    """Whether a file below a folder looks like a secret, by its path or its first bytes."""
    # The folder's own name may be a part of the sign, as in .aws/credentials.
    path = f"{Path(os.path.normpath(top.absolute())).name}/{file.relative_to(top).as_posix()}"
    if _LIBRARY.search(path) or not file.is_file():
        return False
    if _SECRET_NAME.fullmatch(path):
        return not _is_installed(top, file)
    with file.open("rb") as content:
        start = content.read(_MAX_SEARCHED_BYTES)
    found = _KEY.search(start) or (_CHANNELS.fullmatch(path) and _LOGIN.search(start))
    return bool(found) and not _is_installed(top, file)


def _is_installed(top: Path, file: Path) -> bool:
    """Whether the file belongs to a package that pip has installed into a subfolder."""
    between = list(file.relative_to(top).parents)[1:-1]
    return any(any((top / folder).glob("*.dist-info")) for folder in between)
