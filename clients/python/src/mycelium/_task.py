"""A task that the fleet has accepted."""

from collections.abc import Iterable, Iterator
from itertools import chain, islice
from pathlib import Path
from typing import Any

from ._api import LOG, Api, concerning, route
from ._credentials import Json
from ._deadline import Deadline
from ._earlier import EarlierOutputs
from ._errors import FailedError, RefusedError, WaitTimeoutError
from ._folder import Folder
from ._inputs import StrPath, local_path
from ._logs import follow_log, log_end, read_log
from ._outputs import Outputs, is_gone
from ._progress import Listener, Meter
from ._steps import StepItem, step_items, step_names
from ._text import printable
from ._usage import Reading

ENDED = ("succeeded", "failed", "cancelled")

_MAX_FAILURES = 10
# Short enough that proxies keep a request open.
_WAIT_SECONDS = 20


class Task:
    """One run of an operation or a pipeline, much like a `concurrent.futures.Future`.

    The task goes on when your program ends; `Fleet.task(task.id)` returns to it. A method with a
    `timeout` waits for the task's end, also while no node answers. After that many seconds it
    raises WaitTimeoutError, or UndecidedError if the fleet is still away.
    """

    def __init__(self, api: Api, listener: Listener, id: str, facts: Json | None = None) -> None:
        self.id = id
        self._api = api
        self._listener = listener
        self._success = facts if facts and facts["state"] == "succeeded" else None
        self._warned: set[str] = set()

    def __repr__(self) -> str:
        return f"<Task {self.id}>"

    def facts(self) -> dict[str, Any]:
        """What `mycelium describe task` shows now, such as "state", "node" and "outputs"."""
        return dict(self._api.get(route("tasks", self.id))["facts"])

    def done(self) -> bool:
        """Whether the task has succeeded, has failed or was cancelled."""
        return self.facts()["state"] in ENDED

    def wait(self, timeout: float | None = None) -> str:
        """Waits, and returns "succeeded", "failed" or "cancelled"."""
        with concerning("task", self.id):
            return str(self._ended(timeout)["state"])

    def result(self, timeout: float | None = None) -> bytes:
        """Waits, and returns the result, which is a program's standard output.

        Raises FailedError, with the end of the log, unless the task has succeeded.
        """
        with concerning("task", self.id):
            return self._outputs(timeout, partial=False).result()

    def download(
        self,
        folder: StrPath,
        *,
        overwrite: bool = False,
        prune: bool = False,
        keep_others: bool = False,
        partial: bool = False,
        timeout: float | None = None,
    ) -> list[Path]:
        """Waits, fetches the output files into the folder, and returns their paths.

        A file appears only when it is whole and has its digest. Nothing is written if a link is in
        the way, or without `overwrite` a file with other content. Raises FailedError unless the
        task has succeeded; with `partial`, it fetches whatever such a task has left instead.
        A failed pipeline leaves nothing; see `download_steps`.

        Outputs of an earlier fetch that are no part of this result are refused. `prune` deletes
        those that are unchanged, once a whole result has arrived, and `keep_others` leaves them.
        """
        folder = local_path(folder)
        earlier = EarlierOutputs(folder, prune, keep_others)
        folder.mkdir(parents=True, exist_ok=True)
        with concerning("task", self.id):
            outputs, into = self._outputs(timeout, partial=partial), Folder(folder, overwrite)
            is_whole = self._success is not None
            earlier.require_none(outputs.paths(into), is_whole=is_whole)
            paths = outputs.save(into)
            earlier.settle(paths, is_whole=is_whole)
            return paths

    def logs(
        self, *, follow: bool = False, tail: int | None = None, attempt: int | None = None
    ) -> Iterator[str]:
        """The lines that the latest attempt has logged so far, or only the last `tail` of them.

        With `follow`, also further lines and attempts as they come, until the task ends.
        """
        return (follow_log if follow else read_log)(self._api, self.id, attempt, tail)

    def steps(self) -> dict[str, dict[str, Any]]:
        """The steps of a pipeline by name, each with "state", "ran", "reused" and "failed"."""
        return self._steps(None)

    def usage(self) -> dict[str, Any]:
        """The "duration-ms", "processor-ms" and "peak-memory-bytes" of the last attempt.

        Empty until that has ended. "sampled" names the figures that may be too low, and "missing"
        says why others are left out.
        """
        return dict(self.facts().get("usage", {}))

    def step_usage(self) -> dict[str, dict[str, Any]]:
        """The steps of a pipeline by name, each with the figures of `Job.usage`."""
        reading = Reading(f"task {self.id}")
        while True:
            steps = self._api.get(route("tasks", self.id, "usage"))["items"]
            if not any(step["facts"]["unread"] for step in steps):
                return {step["name"]: step["facts"] for step in steps}
            reading.goes_on(sum(step["facts"]["items"] for step in steps))

    def items(
        self, steps: str | Iterable[str] = (), *, state: str | None = None
    ) -> Iterator[StepItem]:
        """The items of a pipeline that have started, with their tasks; by default of all steps."""
        return chain.from_iterable(
            step_items(self._api, self.id, step, state) for step in self._chosen(steps)
        )

    def download_steps(
        self,
        folder: StrPath,
        steps: str | Iterable[str] = (),
        *,
        overwrite: bool = False,
        prune: bool = False,
        keep_others: bool = False,
        partial: bool = False,
        timeout: float | None = None,
    ) -> list[Path]:
        """Waits, and fetches the outputs of a pipeline's steps as STEP/ITEM/FILE; by default all.

        Raises FailedError unless the run has succeeded; with `partial`, it fetches the items that
        have instead. Files are written as by `download`.
        """
        folder = local_path(folder)
        earlier = EarlierOutputs(folder, prune, keep_others)
        folder.mkdir(parents=True, exist_ok=True)
        with concerning("task", self.id):
            self._require_success(timeout, unless=partial)
            chosen = self._chosen(steps)
            if not chosen and self._success is not None:
                raise RefusedError(
                    f"task {self.id} has recorded no steps; download() fetches its own outputs",
                    "not-found",
                )
            meter = Meter(self._listener, "download")
            total = sum(step["ran"] + step["reused"] for step in chosen.values())
            paths: list[Path] = []
            for done, (name, task) in enumerate(self._succeeded(chosen), 1):
                facts = self._api.get(route("tasks", task))["facts"]
                outputs = Outputs(self._api, self._listener, task, facts)
                paths += outputs.save(Folder(folder, overwrite, name))
                meter.report(done, total, name, is_last=done == total)
            if lacking := [name for name, step in chosen.items() if step["state"] != "succeeded"]:
                LOG.warning("task %s: these steps are incomplete: %s", self.id, ", ".join(lacking))
            kept = earlier.fetched_among(self._of_other_steps(chosen, folder))
            earlier.settle([*paths, *kept], is_whole=self._success is not None)
            return paths

    def warnings(self) -> list[str]:
        """The warnings so far, such as the items that a source of a pipeline leaves out."""
        return list(self.facts().get("warnings", []))

    def cancel(self) -> bool:
        """Asks the task to stop, also if it runs. False if it has succeeded or failed before."""
        try:
            self._api.post(route("tasks", self.id, "cancel"))
        except RefusedError as e:
            if e.code != "conflict":
                raise
            return bool(self.facts()["state"] == "cancelled")
        return True

    def _steps(self, deadline: Deadline | None) -> dict[str, Json]:
        steps = self._api.get(route("tasks", self.id, "steps"), deadline)["items"]
        return {step["name"]: step["facts"] for step in steps}

    def _succeeded(self, steps: Iterable[str]) -> Iterator[tuple[str, str]]:
        """The folder and the task of each item of these steps that has succeeded."""
        for step in steps:
            for item in step_items(self._api, self.id, step, None):
                if item.state in ("ran", "reused"):
                    yield f"{step}/{item.name}" if item.name else step, item.task

    def _of_other_steps(self, chosen: dict[str, Json], folder: Path) -> dict[Path, str]:
        """The digests of the outputs of the other steps, for the items that the folder has."""
        others = [step for step in self.steps() if step not in chosen and (folder / step).is_dir()]
        digests: dict[Path, str] = {}
        for name, task in self._succeeded(others):
            if (folder / name).is_dir():
                facts = self._api.get(route("tasks", task))["facts"]
                if not is_gone(facts):
                    into = Folder(folder, False, name)
                    files = Outputs(self._api, self._listener, task, facts).files(into)
                    digests |= {into.path(file): file.digest for file in files}
        return digests

    def _chosen(self, steps: str | Iterable[str]) -> dict[str, Json]:
        names, known = step_names(steps), self.steps()
        for name in names:
            if name not in known:
                raise RefusedError(
                    f"task {self.id} has no step {name!r}; it has: {', '.join(known) or 'none'}",
                    "not-found",
                )
        return {name: step for name, step in known.items() if name in names or not names}

    def _ended(self, timeout: float | None) -> Json:
        deadline = Deadline(timeout)
        meter = Meter(self._listener, f"task {self.id}")
        while self._success is None:
            pace = Deadline(0.15)
            wait = min(deadline.left(), 1 if self._listener else _WAIT_SECONDS)
            target = route("tasks", self.id, wait=f"{int(wait * 1000)}ms")
            facts: Json = self._api.get(target, deadline)["facts"]
            self._warn(facts)
            if self._listener:
                meter.report(*self._progress(facts, deadline), is_last=facts["state"] in ENDED)
            if facts["state"] == "succeeded":
                self._success = facts
            elif facts["state"] in ENDED:
                return facts
            elif deadline.is_over():
                raise WaitTimeoutError(
                    f"task {self.id} is {_state(facts)} after {timeout} s; wait again, or"
                    " cancel it",
                    "timeout",
                    self.id,
                )
            else:
                # A busy node answers without waiting.
                deadline.pause(pace.left())
        self._warn(self._success)
        return self._success

    def _warn(self, facts: Json) -> None:
        for text in facts.get("warnings", []):
            if text not in self._warned:
                self._warned.add(text)
                LOG.warning("task %s: %s", self.id, printable(text))

    def _progress(self, facts: Json, deadline: Deadline) -> tuple[int, int, str]:
        steps = self._steps(deadline) if _is_pipeline(facts) else {}
        if not steps:
            part = 1 if facts["state"] == "succeeded" else facts.get("progress", 0)
            return int(part * 100), 100, _state(facts)
        ended = {name: s["ran"] + s["reused"] + s["failed"] for name, s in steps.items()}
        counts = ", ".join(
            f"{name} {ended[name]}/{step['items']}{_waiting(step)}" for name, step in steps.items()
        )
        return sum(ended.values()), sum(step["items"] for step in steps.values()), counts

    def _outputs(self, timeout: float | None, *, partial: bool) -> Outputs:
        facts = self._require_success(timeout, unless=partial)
        return Outputs(self._api, self._listener, self.id, facts)

    def _require_success(self, timeout: float | None, *, unless: bool) -> Json:
        facts = self._ended(timeout)
        if facts["state"] != "succeeded" and not unless:
            why = facts.get("message") or facts.get("reason", "")
            logs = (
                "".join(islice(self._failed_items(), _MAX_FAILURES)) if _is_pipeline(facts) else ""
            )
            logs = logs or log_end(self._api, self.id)
            if _is_pipeline(facts) and any(s["ran"] + s["reused"] for s in self.steps().values()):
                logs += "\nTo fetch what has succeeded, call download_steps(folder, partial=True)."
            raise FailedError(
                f"task {self.id} {facts['state']}: {why}{logs}",
                facts.get("code") or facts["state"],
                self.id,
            )
        return facts

    def _failed_items(self) -> Iterator[str]:
        for name in (name for name, step in self.steps().items() if step["failed"]):
            failed = self._api.get(route("tasks", self.id, "steps", name, state="failed"))
            for item in (each["facts"] for each in failed["items"] if each["facts"]["task"]):
                label = f"{name} {item['item']}".strip()
                yield f"\n  {label} (task {item['task']}){log_end(self._api, item['task'])}"


def _state(facts: Json) -> str:
    reason = facts.get("reason", "").partition("\n")[0]
    return f"{facts['state']} ({reason})" if reason else str(facts["state"])


def _waiting(step: Json) -> str:
    return f" {_state(step)}" if step["state"] == "waiting" and step["reason"] else ""


def _is_pipeline(facts: Json) -> bool:
    return any(need.partition(" ")[0] == "pipelines" for need in facts.get("loads", [])[:1])
