"""The steps of a pipeline: their names and arguments in a request, and their items."""

import json
import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass

from ._api import Api, route
from ._errors import RefusedError
from ._values import json_fields


@dataclass(frozen=True)
class StepItem:
    """An item of a step that has started.

    `name` is empty if the step has only one task, and `task` if the fleet has refused the item.
    `state` is "running", "ran", "reused" or "failed".
    """

    step: str
    name: str
    state: str
    task: str


def step_names(steps: str | Iterable[str]) -> list[str]:
    return [steps] if isinstance(steps, str) else list(steps)


def step_arguments(values: Mapping[str, object]) -> list[str]:
    """Each as STEP.KEY:=JSON, so that the string "7" stays a string."""
    if not isinstance(values, Mapping):
        raise TypeError(f"set is a {type(values).__name__}; give a dict like {{'STEP.KEY': 7}}")
    arguments = []
    # The order must not make another run of the same id.
    for key, value in sorted(json_fields(values).items()):
        if not re.fullmatch(r"[^.=:]+\.[^=:]+", key):
            raise RefusedError(f"the key {key!r} of set is not like 'STEP.KEY', without = and :")
        arguments.append(f"{key}:={json.dumps(value, separators=(',', ':'), ensure_ascii=False)}")
    return arguments


def step_items(api: Api, run: str, step: str, state: str | None) -> Iterator[StepItem]:
    cursor = "0"
    while cursor:
        page = api.get(route("tasks", run, "steps", step, state=state, cursor=cursor))
        for facts in (each["facts"] for each in page["items"]):
            yield StepItem(step, facts["item"], facts["state"], facts["task"])
        cursor = page.get("next", "")
