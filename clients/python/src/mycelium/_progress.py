"""Reports the progress of uploads, waits and downloads."""

import sys
import time
from collections.abc import Callable
from dataclasses import dataclass

from ._text import printable

_BAR_WIDTH = 20


@dataclass(frozen=True)
class Progress:
    """How far something is.

    `subject` is "upload" or "download", which count bytes; "items", which counts those of a job
    that are sent; "job ID", which counts those that have ended; or "task ID", which counts percent,
    or the items of a pipeline's steps.
    """

    subject: str
    done: int
    total: int
    detail: str

    def __str__(self) -> str:
        part = min(1.0, self.done / self.total) if self.total else 0.0
        bar = "#" * int(part * _BAR_WIDTH)
        return printable(
            f"[{bar:<{_BAR_WIDTH}}] {int(part * 100):3}% {self.subject}: {self.detail}"
        )


Listener = Callable[[Progress], object] | bool


def is_interactive() -> bool:
    return "ipykernel" in sys.modules or (sys.stderr is not None and sys.stderr.isatty())


class Meter:
    """Passes each change of one activity to a function, or for True prints some of them.

    Nothing is printed in the first second, and the pauses then grow up to a minute.
    """

    def __init__(
        self, listener: Listener, subject: str, clock: Callable[[], float] = time.monotonic
    ) -> None:
        self._listener = listener
        self._subject = subject
        self._clock = clock
        self._start = clock()
        self._due = self._start + 1
        self._shown: Progress | None = None

    def report(self, done: int, total: int, detail: str, *, is_last: bool = False) -> None:
        progress = Progress(self._subject, done, total, detail)
        if progress == self._shown:
            return
        now = self._clock()
        if callable(self._listener):
            self._listener(progress)
        elif self._listener and (self._shown if is_last else now >= self._due):
            print(progress, file=sys.stderr, flush=True)
            self._due = now + min(60, max(1, (now - self._start) / 10))
        else:
            return
        self._shown = progress
