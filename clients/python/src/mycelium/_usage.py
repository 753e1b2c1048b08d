"""Ends a reading of usage that a node begins again and again."""

from ._errors import RefusedError

_MAX_RESTARTS = 10


class Reading:
    """Follows the number of items that a node has read, which falls when it forgets them."""

    def __init__(self, subject: str) -> None:
        self._subject = subject
        self._read = 0
        self._restarts = 0

    def goes_on(self, read: int) -> None:
        """Takes the number of an answer that leaves items unread."""
        if read <= self._read:
            self._restarts += 1
        self._read = read
        if self._restarts >= _MAX_RESTARTS:
            raise RefusedError(
                f"the node has begun to read the usage of {self._subject} anew {_MAX_RESTARTS} "
                "times: ask it about at most 16 jobs and 16 runs at a time, or try again later",
                "overloaded",
            )
