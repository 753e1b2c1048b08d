"""The client's entry point."""

import uuid
from collections.abc import Callable, Iterable, Mapping, Sequence
from datetime import datetime, timezone
from pathlib import Path

from ._access import choose
from ._api import LOG, Api, concerning, route
from ._bodies import Args, Option, checked_id, encode_input, encode_options, pages, value_items
from ._credentials import Json, Token
from ._errors import RefusedError, UndecidedError
from ._inputs import Paths, StrPath, empty_folders, job_inputs, local_path, path_list, task_inputs
from ._job import Job
from ._progress import Meter, Progress, is_interactive
from ._steps import step_arguments, step_names
from ._task import ENDED, Task
from ._text import read_text
from ._uploads import Upload
from ._values import from_numpy

_MAX_JOB_ID = 100
_MAX_PARALLEL = 1_000


class Fleet:
    """A client of a fleet. It changes to another node when one fails, and threads may share it.

    Without arguments it uses the fleet that the command line would. The first that is given
    counts: `context`; `url` or MYCELIUM_URL; `data` or MYCELIUM_DATA; MYCELIUM_CONTEXT; the current
    context; the default directory. Nothing is sent yet.

    Args:
        context: A context of `mycelium login`, or "local" for the fleet directory.
        url: The API of a node, or those of several.
        data: The directory of a fleet on this machine.
        token: Replaces MYCELIUM_TOKEN, which replaces the token of the context or directory.
        ca_digest: The fleet's certificate authority, as `mycelium status` shows it.
        progress: Whether long uploads, waits and downloads print their progress to standard
            error; by default in a terminal or a notebook. A function gets each Progress instead.
        patience: For how many seconds a request is repeated while no node takes it.
    """

    # Debuggers also show a client whose constructor has failed.
    _name = "unknown"

    def __init__(
        self,
        context: str | None = None,
        *,
        url: str | Sequence[str] = (),
        data: StrPath | None = None,
        token: str | None = None,
        ca_digest: str | None = None,
        progress: bool | Callable[[Progress], object] | None = None,
        patience: float = 60,
    ) -> None:
        secret = None if token is None else Token(token)
        del token
        access = choose(context, [url] if isinstance(url, str) else url, data, secret, ca_digest)
        self._name = access.name
        self._api = Api(access, patience)
        self._listener = is_interactive() if progress is None else progress

    def __repr__(self) -> str:
        return f"<Fleet {self._name}>"

    def __enter__(self) -> "Fleet":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Closes idle connections. Tasks and jobs go on, and nothing waits for them."""
        self._api.close()

    def submit(
        self,
        component: str,
        operation: str,
        args: Args = None,
        *,
        files: Paths = (),
        id: str | None = None,
        versions: str = "*",
        allow_shared_variables: bool = False,
        **options: Option,
    ) -> Task:
        """Uploads the files, and starts one task.

        Args:
            args: The fields of the JSON input, or bytes as a raw input.
            files: Input files and folders.
            id: The same call with the same id returns the same task, even after a new release.
                Other work under that id is refused. With `reuse`, the task itself is named after
                its work.
            versions: The range of acceptable versions.
            allow_shared_variables: Accepts keys such as "n" and "N", which share a variable, for
                a program that reads standard input.
            options: Task options with `_` for `-`, such as `retries=2`, `cpus=0.5`, `reuse=True`,
                `memory="8G"`, `time_limit=60`, `after=[task]`, `after_job=job` or
                `where={"disk": "ssd"}`.
        """
        id = f"task-{uuid.uuid4()}" if id is None else checked_id(id)
        input = encode_input(args, allow_shared_variables)
        with concerning("task", id):
            body = self._work(component, operation, input, files, versions, options)
            return self.task(self._start("tasks", id, {"id": id, **body})["name"])

    def map(
        self,
        component: str,
        operation: str,
        values: Iterable[object],
        *,
        key: str = "line",
        args: Mapping[str, object] | None = None,
        files: Paths = (),
        id: str | None = None,
        versions: str = "*",
        parallel: int | None = None,
        allow_shared_variables: bool = False,
        **options: Option,
    ) -> Job:
        """Starts a job with one task for each value, as `mycelium run --each-line` does.

        A dict is added to `args`, and any other value becomes the field `key`. The items are
        named `line-1`, `line-2` and so on. `parallel` is the most tasks at a time, and
        The other arguments are those of `submit`.

        NumPy's arrays and scalars are converted. Give a DataFrame as `table.to_dict("records")`.
        An item that replaces a field of `args` causes a warning.
        """
        items = value_items(values, key, args or {}, allow_shared_variables)
        with concerning("job", id := _job_id(id)):
            job = self._check_job(component, operation, id, versions, parallel)
            work = self._work(component, operation, "", files, versions, options)
            return self._start_job(job, work, items)

    def map_files(
        self,
        component: str,
        operation: str,
        each: Paths,
        *,
        args: Args = None,
        files: Paths = (),
        id: str | None = None,
        versions: str = "*",
        parallel: int | None = None,
        allow_shared_variables: bool = False,
        **options: Option,
    ) -> Job:
        """Starts a job with one task for each file, as `mycelium run --each` does.

        `each` is a glob such as "books/**/*.txt", or a list of files. An item is named by its path
        from the glob's fixed part, or from the folder that holds all the files. Every task also
        gets `files`. The other arguments are those of `map`.
        """
        found = job_inputs(each)
        input = encode_input(args, allow_shared_variables)
        with concerning("job", id := _job_id(id)):
            job = self._check_job(component, operation, id, versions, parallel)
            work = self._work(component, operation, input, files, versions, options)
            items = [
                {"name": file.name, "files": [file._replace(name=Path(file.name).name).to_json()]}
                for file in Upload(self._api, self._listener, found).run()
            ]
            return self._start_job(job, work, items)

    def pipeline(
        self,
        file: StrPath,
        *,
        files: Paths = (),
        id: str | None = None,
        dry_run: bool = False,
        strict: bool = False,
        set: Mapping[str, object] | None = None,
        until: str | Iterable[str] = (),
        rerun: str | Iterable[str] = (),
        keep_going: bool = False,
    ) -> Task:
        """Starts the pipeline in a YAML file, with `files` as its source `input`.

        The outputs of the task are those of the pipeline. With `dry_run` no step starts, and the
        task's result says in JSON which would run, and why. A run fails if a source leaves out
        items. A wait logs other warnings; with `strict`, they fail the run too.

        Args:
            id: The same call with the same id returns the same run.
            set: Replaces arguments of steps, as in `{"align.seed": 7}`; `"+align.seed"` adds one.
                The values keep their types.
            until: Runs only these steps and those that they need. The outputs are then theirs.
            rerun: Runs all items of these steps again; later runs reuse the new results.
            keep_going: After a failure, still runs the items that do not depend on it.
        """
        try:
            text = read_text(local_path(file))
        except UnicodeDecodeError as e:
            raise RefusedError(f"{file} is not valid {e.encoding}; save it as UTF-8") from None
        operation = "plan" if dry_run else "run"
        paths = path_list(files)
        options = {
            "strict": bool(strict),
            "set": step_arguments(set or {}),
            "until": step_names(until),
            "rerun": step_names(rerun),
            "keep-going": bool(keep_going),
        }
        # A repeated id needs the same body, so these names stay as earlier clients sent them.
        field, versions = ("strict-text", "[0.2.0,)") if any(options.values()) else ("text", "*")
        extras = options | {"empty-folders": empty_folders(paths)}
        args = {field: text} | {name: value for name, value in extras.items() if value}
        try:
            return self.submit("pipelines", operation, args, files=paths, id=id, versions=versions)
        except RefusedError as e:
            if e.code != "not-found":
                raise
            remedy = "'mycelium release install-bundled pipelines' publishes it"
            raise RefusedError(f"{e.message}; {remedy}", e.code) from None

    def task(self, id: str) -> Task:
        """The task or pipeline run with this id. Nothing is sent yet."""
        return Task(self._api, self._listener, checked_id(id))

    def job(self, id: str) -> Job:
        """The job with this name. Nothing is sent yet."""
        return Job(self._api, self._listener, checked_id(id, _MAX_JOB_ID))

    def _work(
        self,
        component: str,
        operation: str,
        input: str,
        files: Paths,
        versions: str,
        options: Mapping[str, Option],
    ) -> Json:
        """The fields that a task and the template of a job share; uploads their files."""
        work: Json = {"component": component, "operation": operation, "versions": versions}
        work |= {"input": input, "options": encode_options(options)}
        stored = Upload(self._api, self._listener, task_inputs(files)).run_packed()
        return work | {"files": [file.to_json() for file in stored]}

    def _check_job(
        self, component: str, operation: str, id: str, versions: str, parallel: int | None
    ) -> Json:
        """The fields of a job itself. Refuses what would fail only after the upload."""
        job: Json = {"name": id}
        if parallel is not None:
            if not 1 <= parallel <= _MAX_PARALLEL:
                raise RefusedError(f"parallel is {parallel}; give 1 to {_MAX_PARALLEL}")
            job["parallel"] = from_numpy(parallel)
        known = self._api.get(route("components", component))["facts"].get("operations")
        # The operations are those of the latest release, and say nothing about another.
        if known and versions == "*" and operation not in known:
            raise RefusedError(
                f"there is no operation '{operation}'; {component} has: {', '.join(known)}"
            )
        return job

    def _start_job(self, job: Json, work: Json, items: list[Json]) -> Job:
        meter = Meter(self._listener, "items")
        digests = []
        stored = 0
        for page in pages(items):
            digests.append(self._api.post(route("job-items"), {"items": page})["name"])
            stored += len(page)
            meter.report(stored, len(items), f"{stored} sent", is_last=stored == len(items))
        self._start("jobs", job["name"], {**job, "task": work, "pages": digests})
        return self.job(job["name"])

    def _start(self, kind: str, id: str, body: Json) -> Json:
        try:
            answer = self._api.post(route(kind), body)
        except UndecidedError as e:
            raise UndecidedError(
                f"{id} may have been submitted: {e.message}. Repeat the call with id={id!r},"
                " which starts nothing twice",
                e.code,
            ) from None
        if answer["name"] == id and answer["facts"]["state"] in ENDED:
            LOG.warning("%s has already ended; for a new run, give another id", id)
        return answer


def _job_id(given: str | None) -> str:
    if given is None:
        return f"{datetime.now(timezone.utc):%Y%m%d-%H%M%S}-{uuid.uuid4().hex[:12]}"
    return checked_id(given, _MAX_JOB_ID)
