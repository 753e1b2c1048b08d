"""Refuses an id that names earlier work, if new work might give other results."""

from collections.abc import Iterator

from ._api import Api, route
from ._credentials import Json
from ._errors import RefusedError


def require_current(api: Api, kind: str, id: str) -> None:
    """`kind` is "task", which includes the run of a pipeline, or "job"."""
    work = _found(api, route(f"{kind}s", id)).get("facts")
    if not work:
        return
    for release in _releases(api, kind, id, work):
        if change := next(_changes(api, release, work["submitted"]), None):
            raise RefusedError(
                f"the {kind} {id} already exists, and since it began with {release}, {change};"
                f" for a new run, give another id, or return to it with fleet.{kind}({id!r})",
                "conflict",
                id,
            )


def _releases(api: Api, kind: str, id: str, work: Json) -> list[str]:
    """Those whose results the work has or will have. The first result stands for a job."""
    if kind == "job":
        items = api.get(route("jobs", id, "items", state="succeeded", limit=1))["items"]
        tasks = [_found(api, route("tasks", item["facts"]["task"])) for item in items]
        users = [task["facts"] for task in tasks if task]
    elif work["state"] in ("failed", "cancelled"):
        users = []
    else:
        steps = _found(api, route("tasks", id, "steps")).get("items", [])
        users = [step["facts"] for step in steps] or [work]
    return sorted({user["release"] for user in users if user.get("release")})


def _changes(api: Api, release: str, submitted: str) -> Iterator[str]:
    component, _, version = release.partition("@")
    pinned = _found(api, route("components", component)).get("facts", {}).get("pinned")
    if pinned and pinned != version:
        yield f"{pinned} was pinned"
    is_later = False
    # The list is in the order of publication.
    for other in _listed(api, "releases", component=component):
        if other["release"] == release:
            is_later = True
            if other["state"] != "published":
                yield f"that release was {other['state']}"
        elif is_later and not pinned and other["state"] == "published" and _after(other, submitted):
            yield f"{other['release']} was published"
    for setting in _listed(api, "config", "history", release=release):
        if _after(setting, submitted):
            yield f"the setting {setting['key']} was changed"


def _after(change: Json, time: str) -> bool:
    """A change without a time may be later. Times in UTC sort as text, without their Z."""
    return not change.get("time") or str(change["time"]).rstrip("Z") > time.rstrip("Z")


def _listed(api: Api, *parts: str, **query: str) -> Iterator[Json]:
    cursor = None
    while True:
        page = _found(api, route(*parts, **query, cursor=cursor))
        yield from (item["facts"] for item in page.get("items", []))
        if not (cursor := page.get("next")):
            return


def _found(api: Api, target: str) -> Json:
    """Empty for what is missing or hidden; the submission explains why an id can't be used."""
    try:
        return api.get(target)
    except RefusedError as e:
        if e.code not in ("not-found", "forbidden"):
            raise
        return {}
