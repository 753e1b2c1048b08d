"""Chooses the fleet, its token and its certificate authority by the command line's rules."""

import os
import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

from ._credentials import Address, Json, Token, read_private
from ._directory import LOGIN, Directory
from ._errors import RefusedError
from ._text import read_text
from ._trust import Trust

_LOCAL = "local"


@dataclass(frozen=True)
class Access:
    name: str
    nodes: Callable[[], Sequence[Address]]
    token: Token
    trust: Trust


def choose(
    context: str | None,
    urls: Sequence[str],
    data: str | os.PathLike[str] | None,
    token: Token | None,
    ca_digest: str | None,
) -> Access:
    """The first that is given counts: a context, a URL, a directory, MYCELIUM_CONTEXT, the
    current context, the default directory.
    """
    contexts = _Contexts(Path(_variable("CONFIG") or _home() / ".config" / "mycelium"))
    data = data or _variable("DATA")
    directory = Directory(Path(data or _home() / ".mycelium" / "fleet").absolute())
    # MYCELIUM_URL must not send the token of a named context to another server.
    if not urls and _variable("URL") and (context or _LOCAL).lower() == _LOCAL:
        urls = [_variable("URL")]
    given = [Address.parse(url) for url in urls]
    if given and not context:
        stored = contexts.listing(given)
    else:
        name = context or (_LOCAL if data else _variable("CONTEXT") or contexts.current())
        stored = None if name.lower() == _LOCAL else contexts.named(name)

    fixed = given or (_addresses(stored) if stored else [])

    def nodes() -> Sequence[Address]:
        return fixed or directory.nodes()

    # A directory without a running node is refused at once.
    nodes()
    if token is None:
        token = Token(_variable("TOKEN")) or (
            stored["token"] if stored else _token_of(directory, contexts)
        )
    if ca_digest is not None:
        trust = Trust(ca_digest)
    elif stored:
        trust = Trust(stored["caDigest"])
    else:
        # A fleet on this machine may be behind a proxy, whose certificate the system verifies.
        trust = Trust(directory.ca_digest(), or_system=True)
    shown = ", ".join(map(str, given)) or (stored["name"] if stored else str(directory.root))
    return Access(shown, nodes, token.checked(), trust)


def _home() -> Path:
    """Commands take the account's home folder, and $HOME only if the user has no account."""
    try:
        import pwd

        return Path(pwd.getpwuid(os.getuid()).pw_dir)
    except (ImportError, KeyError):
        return Path.home()


def _variable(name: str) -> str:
    return os.environ.get(f"MYCELIUM_{name}", "").strip()


def _addresses(context: Json) -> list[Address]:
    if not context["urls"]:
        raise RefusedError(f"the context '{context['name']}' names no node; {LOGIN}", "no-fleet")
    return [Address.parse(url) for url in context["urls"]]


@dataclass(frozen=True)
class _Contexts:
    folder: Path

    def current(self) -> str:
        file = self.folder / "current"
        return (read_text(file).strip() if file.exists() else "") or _LOCAL

    def names(self) -> list[str]:
        return sorted(file.stem for file in self.folder.glob("contexts/*.json"))

    def named(self, name: str) -> Json:
        file = self.folder / "contexts" / f"{name.lower()}.json"
        is_name = re.fullmatch(r"[a-z0-9][a-z0-9._-]{0,127}", name.lower())
        found = read_private(file, "name", "urls", "caDigest", "token") if is_name else None
        if found is None:
            known = ", ".join([_LOCAL, *self.names()])
            raise RefusedError(
                f"there is no context '{name}'; use one of {known}, or {LOGIN}", "no-fleet"
            )
        return found

    def all(self) -> list[Json]:
        return [self.named(name) for name in self.names()]

    def listing(self, nodes: Sequence[Address]) -> Json | None:
        """The context that lists all these nodes; the current one if several do."""
        found = [each for each in self.all() if set(nodes) <= set(_addresses(each))]
        return max(found, key=lambda each: each["name"] == self.current(), default=None)


def _token_of(directory: Directory, contexts: _Contexts) -> Token:
    token = directory.token()
    if token is None and (key := directory.root_key()):
        token = next((each["token"] for each in contexts.all() if each.get("rootKey") == key), None)
    if token is None:
        raise RefusedError(
            f"a token is needed, and {directory.root} has none; set MYCELIUM_TOKEN, or {LOGIN}",
            "unauthenticated",
        )
    return token
