"""A job that the fleet has accepted."""

import uuid
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

from ._api import LOG, Api, concerning, route
from ._credentials import Json
from ._deadline import Deadline
from ._earlier import EarlierOutputs
from ._errors import FailedError, RefusedError, WaitTimeoutError
from ._folder import Folder
from ._inputs import StrPath, local_path
from ._logs import log_end
from ._outputs import Outputs
from ._progress import Listener, Meter
from ._task import ENDED, Task
from ._usage import Reading

_MAX_RESULTS = 200


class Job:
    """One task for each of many items, which the fleet starts and retries by itself.

    The job goes on when your program ends; `Fleet.job(job.id)` returns to it. A `timeout` works as
    that of a Task.
    """

    def __init__(self, api: Api, listener: Listener, id: str) -> None:
        self.id = id
        self._api = api
        self._listener = listener
        self._warned: set[str] = set()

    def __repr__(self) -> str:
        return f"<Job {self.id}>"

    def facts(self) -> dict[str, Any]:
        """What `mycelium describe job` shows now, such as "state", "succeeded" and "failed"."""
        return dict(self._api.get(route("jobs", self.id))["facts"])

    def done(self) -> bool:
        """Whether the job has succeeded, has failed or was cancelled."""
        return self.facts()["state"] in ENDED

    def wait(self, timeout: float | None = None) -> str:
        """Waits, and returns "succeeded", "failed" or "cancelled"."""
        with concerning("job", self.id):
            for facts in self._watch(Deadline(timeout)):
                state: str = facts["state"]
        return state

    def results(self, timeout: float | None = None) -> list[bytes]:
        """Waits, and returns the results in the order of the items.

        Raises FailedError unless all have succeeded; `as_completed` then gives the others.
        """
        with concerning("job", self.id):
            results = {
                item["number"]: self._outputs(item).result()
                for item in self._succeeded(timeout, or_raise=True)
            }
        return [results[number] for number in sorted(results)]

    def as_completed(self, timeout: float | None = None) -> Iterator[tuple[str, Task]]:
        """Yields the name and the task of each item as it succeeds, and in the end those that
        have failed. Items that a cancelled job has not started are left out.
        """
        with concerning("job", self.id):
            for item in self._succeeded(timeout, or_raise=False):
                task = self._task_of(item)
                yield item["item"], Task(self._api, self._listener, task["name"], task["facts"])
            yield from self.tasks("failed").items()

    def download(
        self,
        folder: StrPath,
        *,
        overwrite: bool = False,
        prune: bool = False,
        keep_others: bool = False,
        timeout: float | None = None,
    ) -> list[Path]:
        """Fetches each item's outputs as it succeeds, and returns the paths in the items' order.

        An item gets a folder of its name, with its result as `stdout`, by the rules of
        `Task.download`. One that fails or is refused raises only after all others are there.
        """
        earlier = EarlierOutputs(local_path(folder), prune, keep_others)
        with concerning("job", self.id):
            paths = self._save(Folder(earlier.root, overwrite), timeout)
            earlier.settle(paths, is_whole=True)
            return paths

    def _save(self, root: Folder, timeout: float | None) -> list[Path]:
        root.root.mkdir(parents=True, exist_ok=True)
        paths: dict[int, list[Path]] = {}
        refused: list[RefusedError] = []
        # A folder that has files may have most of the outputs.
        contents = not any(root.root.iterdir())
        try:
            for item in self._succeeded(timeout, or_raise=True, contents=contents):
                try:
                    own = replace(root, item=item["item"])
                    paths[item["number"]] = self._outputs(item).save(own, item.get("contents", []))
                except RefusedError as e:
                    refused.append(RefusedError(f"{item['item']}: {e.message}", e.code))
        except FailedError:
            # A FailedError must mean that all items which have succeeded are there.
            if not refused:
                raise
        if refused:
            raise RefusedError(
                f"{len(refused)} of the items of job {self.id} were not fetched, first"
                f" {refused[0].message}",
                refused[0].code,
                self.id,
            )
        return [path for number in sorted(paths) for path in paths[number]]

    def tasks(self, state: str | None = None) -> dict[str, Task]:
        """The tasks by the names of their items, in order. A task exists once its item has started.

        `state` selects those that are "waiting", "running", "succeeded" or "failed" now.
        """
        tasks: dict[str, Task] = {}
        cursor = None
        while True:
            page = self._api.get(route("jobs", self.id, "items", state=state, cursor=cursor))
            for item in (each["facts"] for each in page["items"]):
                tasks[item["item"]] = Task(self._api, self._listener, item["task"])
            if not (cursor := page.get("next")):
                return tasks

    def usage(self) -> dict[str, Any]:
        """The figures of `Task.usage` over the ended items, each with its "median" and "max".

        The first call reads every item, which can take minutes in a large job.
        """
        meter = Meter(self._listener, f"job {self.id}")
        reading = Reading(f"job {self.id}")
        while True:
            facts = self._api.get(route("jobs", self.id, "usage"))["facts"]
            read, unread = facts["items"], facts["unread"]
            meter.report(read, read + unread, "reading usage", is_last=not unread)
            if not unread:
                return dict(facts)
            reading.goes_on(read)

    def cancel(self) -> bool:
        """Stops the open tasks, and starts no others. False if the job had ended before."""
        try:
            self._api.post(route("jobs", self.id, "cancel"))
        except RefusedError as e:
            if e.code != "conflict":
                raise
            return False
        return True

    def retry(self) -> None:
        """Runs an ended job's unsuccessful items, with the current releases and settings."""
        self._api.post(route("jobs", self.id, "retry", id=uuid.uuid4()))

    def _watch(self, deadline: Deadline) -> Iterator[Json]:
        """Yields the job's facts again and again, the last time after its end."""
        meter = Meter(self._listener, f"job {self.id}")
        pause = 0.1
        while True:
            is_late = deadline.is_over()
            facts = self._api.get(route("jobs", self.id), deadline)["facts"]
            has_ended = facts["state"] in ENDED
            done = facts["succeeded"] + facts["failed"]
            meter.report(done, facts["items"], _counts(facts), is_last=has_ended)
            for warning in facts.get("warnings") or []:
                if warning not in self._warned:
                    self._warned.add(warning)
                    LOG.warning("job %s: %s", self.id, warning)
            yield facts
            if has_ended:
                return
            if is_late:
                raise WaitTimeoutError(
                    f"job {self.id} has not ended after {deadline.seconds} s: {_counts(facts)};"
                    " wait again, or cancel it",
                    "timeout",
                    self.id,
                )
            deadline.pause(pause)
            # The node reads pages of items to name the failures.
            pause = min(pause * 1.2, 2 if facts["failed"] else 1)

    def _succeeded(
        self, timeout: float | None, *, or_raise: bool, contents: bool = False
    ) -> Iterator[Json]:
        """Yields the result of each item that succeeds, once."""
        seen: set[int] = set()
        failed: set[int] = set()
        deadline = Deadline(timeout)
        for facts in self._watch(deadline):
            if len(seen) >= facts["succeeded"]:
                continue
            # Items start in their order, except after a retry.
            has_ended = facts["state"] in ENDED
            started = range(1, 1 + facts["items"] - (0 if has_ended else facts["waiting"]))
            numbers = [n for n in started if n not in seen and (has_ended or n not in failed)]
            for item in self._results(numbers, contents, deadline):
                if item["state"] == "failed":
                    failed.add(item["number"])
                elif item["state"] == "succeeded":
                    seen.add(item["number"])
                    yield item
                if has_ended and len(seen) == facts["succeeded"]:
                    break
        if or_raise and facts["state"] != "succeeded":
            raise self._failure(facts)

    def _results(self, numbers: list[int], contents: bool, deadline: Deadline) -> Iterator[Json]:
        done = 0
        while done < len(numbers):
            asked = ",".join(map(str, numbers[done : done + _MAX_RESULTS]))
            target = route("jobs", self.id, "results", items=asked, contents=str(contents).lower())
            # A large answer ends early.
            for item in self._api.get(target, deadline)["items"]:
                done += 1
                yield item["facts"]

    def _task_of(self, item: Json) -> Json:
        task: Json | None = item.get("task")
        if not task:
            raise RefusedError(
                f"the fleet no longer has the task of the item '{item['item']}'; run the job again"
                " under a new id",
                "gone",
                self.id,
            )
        return task

    def _outputs(self, item: Json) -> Outputs:
        task = self._task_of(item)
        return Outputs(self._api, self._listener, task["name"], task["facts"])

    def _failure(self, facts: Json) -> FailedError:
        failures = "".join(
            f"\n  {each['item']} (task {each['task']}): {each['reason']}"
            + log_end(self._api, each["task"])
            for each in facts.get("failures") or []
        )
        return FailedError(
            f"job {self.id} {facts['state']}: {_counts(facts)}{failures}\n"
            "To run what has not succeeded, call retry() on the job.",
            facts["state"],
            self.id,
        )


def _counts(facts: Json) -> str:
    names = {"failed": "failed", "running": "waiting" if facts.get("unplaced") else "running"}
    others = [f", {facts[state]} {name}" for state, name in names.items() if facts[state]]
    reason = f" ({facts['reason']})" if facts.get("reason") else ""
    return f"{facts['succeeded']} of {facts['items']} succeeded{''.join(others)}{reason}"
