"""Tokens, the files that hold them, and the addresses that may receive them.

INVARIANT: no variable holds a token as text while an exception passes, since debuggers and test
runners print the variables of a traceback.
"""

import json
import re
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from ._errors import RefusedError

Json = dict[str, Any]

_LOOPBACK = re.compile(r"localhost|127(\.\d{1,3}){3}|::1")


class Token:
    """A secret whose text only `header` gives out."""

    def __init__(self, text: str) -> None:
        self._text = text.removeprefix("\ufeff").strip()

    def __repr__(self) -> str:
        return "Token(...)"

    def __bool__(self) -> bool:
        return bool(self._text)

    def checked(self) -> "Token":
        if not re.fullmatch(r"[!-~]+", self._text):
            raise RefusedError(
                "the token is empty, or has spaces or other characters that a token never has;"
                " 'mycelium token create' prints one"
            )
        return self

    def header(self) -> str:
        return f"Authorization: Bearer {self._text}\r\n"


def read_private(file: Path, *required: str) -> Json | None:
    """The object in a JSON file, with a Token for each secret; None if there is no such file."""

    def hide(fields: Json) -> Json:
        return {k: Token(str(v)) if k in ("token", "secret") else v for k, v in fields.items()}

    try:
        found = json.loads(file.read_bytes(), object_hook=hide)
    except (FileNotFoundError, NotADirectoryError):
        return None
    except ValueError:
        # The parser's exception holds the text, so it must not become the context of ours.
        found = None
    if isinstance(found, dict) and all(key in found for key in required):
        return found
    del found
    raise RefusedError(f"{file} is damaged; restore it, or log in again", "no-fleet")


@dataclass(frozen=True)
class Address:
    """Where a node serves the API."""

    is_secure: bool
    host: str
    port: int

    @staticmethod
    def parse(url: str) -> "Address":
        try:
            parts = urlsplit(url.strip())
            host, port = parts.hostname or "", parts.port
            is_valid = parts.scheme in ("http", "https") and "@" not in url
        except ValueError:
            is_valid = False
        if not is_valid or not re.fullmatch(r"[\w.:-]+", host, re.ASCII):
            shown = re.sub(r"[^/]*@", "...@", url)
            raise RefusedError(f"'{shown}' is not a URL like https://HOST:7480")
        is_secure = parts.scheme == "https"
        if not is_secure and not _LOOPBACK.fullmatch(host):
            raise RefusedError(f"{url} would send the token unencrypted; use https://")
        return Address(is_secure, host, port or (443 if is_secure else 80))

    @property
    def authority(self) -> str:
        return f"[{self.host}]:{self.port}" if ":" in self.host else f"{self.host}:{self.port}"

    def __str__(self) -> str:
        return f"{'https' if self.is_secure else 'http'}://{self.authority}"
