"""Text that people have saved, and text that goes to their terminals."""

import codecs
from pathlib import Path

# UTF-32LE comes before UTF-16LE, whose mark is a prefix of its own.
_MARKS = {
    codecs.BOM_UTF32_LE: "utf-32",
    codecs.BOM_UTF32_BE: "utf-32",
    codecs.BOM_UTF16_LE: "utf-16",
    codecs.BOM_UTF16_BE: "utf-16",
}


def read_text(file: Path, errors: str = "strict") -> str:
    """The text without a byte order mark, and with LF for every line ending."""
    data = file.read_bytes()
    encoding = next((name for mark, name in _MARKS.items() if data.startswith(mark)), "utf-8-sig")
    return data.decode(encoding, errors).replace("\r\n", "\n").replace("\r", "\n")


def printable(line: str) -> str:
    """The line with escapes in place of control characters."""
    return "".join(each if each.isprintable() else ascii(each)[1:-1] for each in line)
