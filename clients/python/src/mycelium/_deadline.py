"""Time limits."""

import math
import time


class Deadline:
    """The moment that lies so many seconds ahead; never for None."""

    def __init__(self, seconds: float | None) -> None:
        self.seconds = math.inf if seconds is None else seconds
        self.restart()

    def restart(self) -> None:
        self._end = time.monotonic() + self.seconds

    def left(self) -> float:
        return max(0.0, self._end - time.monotonic())

    def is_over(self) -> bool:
        return self.left() == 0

    def pause(self, seconds: float) -> None:
        """Sleeps for this time, but not beyond the deadline."""
        time.sleep(min(seconds, self.left()))
