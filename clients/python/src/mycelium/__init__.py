"""Runs tasks, jobs and pipelines on a Mycelium fleet. Begin with `Fleet`."""

from ._errors import FailedError, MyceliumError, RefusedError, UndecidedError, WaitTimeoutError
from ._fleet import Fleet
from ._job import Job
from ._progress import Progress
from ._steps import StepItem
from ._task import Task

__all__ = [
    "FailedError",
    "Fleet",
    "Job",
    "MyceliumError",
    "Progress",
    "RefusedError",
    "StepItem",
    "Task",
    "UndecidedError",
    "WaitTimeoutError",
]
