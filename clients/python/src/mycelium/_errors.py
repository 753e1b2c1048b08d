"""The exceptions of the client. A local file that can't be used raises its own OSError."""

from ._text import printable


class MyceliumError(Exception):
    """The root of the client's exceptions. Its message names the cause and the remedy.

    `code` is stable: the API's error code, a task's failure code, or one of the client's own,
    which are `no-fleet`, `unreachable`, `untrusted`, `damaged`, `exists`, `gone` and `timeout`.
    `id` names the task or job whose submission or wait is undecided, has failed or has timed out.
    """

    def __init__(self, message: str, code: str = "invalid", id: str = "") -> None:
        self.message = "\n".join(map(printable, message.split("\n")))
        self.code = code
        self.id = id
        super().__init__(self.message)

    def __str__(self) -> str:
        return f"[{self.code}] {self.message}"


class RefusedError(MyceliumError):
    """The fleet or the client has refused the call."""


class UndecidedError(MyceliumError):
    """No answer came, and the call may have taken effect. Repeat a submission with this `id`."""


class FailedError(MyceliumError):
    """A task or a job has failed, or was cancelled."""


class WaitTimeoutError(MyceliumError, TimeoutError):
    """A wait has reached its timeout. The task or job goes on."""
