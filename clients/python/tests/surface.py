"""Lists the public API of the `mycelium` on the path. A compatible change only adds lines."""

import dis
import inspect

import mycelium


def _parameters(name, function):
    required = []
    for index, parameter in enumerate(inspect.signature(function).parameters.values()):
        if parameter.kind in (parameter.VAR_POSITIONAL, parameter.VAR_KEYWORD):
            yield f"{name} {parameter.kind.name}"
            continue
        if parameter.kind != parameter.KEYWORD_ONLY:
            yield f"{name} #{index} {parameter.name}"
        if parameter.kind != parameter.POSITIONAL_ONLY:
            yield f"{name} {parameter.name}="
        if parameter.default is parameter.empty:
            required.append(parameter.name)
    yield f"{name} requires {','.join(required)}"


def _members(name, kind):
    yield from (f"{name} is {base.__name__}" for base in kind.__mro__)
    attributes = list(inspect.get_annotations(kind))
    for member, value in vars(kind).items():
        attributes.append(member)
        if not inspect.isfunction(value):
            continue
        # Only the client makes tasks, jobs and errors, so their constructors may change.
        if member == "__init__":
            steps = dis.get_instructions(value)
            attributes += [step.argval for step in steps if step.opname == "STORE_ATTR"]
            public = kind is mycelium.Fleet
        else:
            public = member in ("__enter__", "__iter__", "__len__") or not member.startswith("_")
        if public:
            yield from _parameters(f"{name}.{member}", value)
    yield from (f"{name}.{each}" for each in attributes if not each.startswith("_"))


def lines():
    """The classes with their bases and attributes, and the parameters of their methods."""
    return {line for name in mycelium.__all__ for line in _members(name, getattr(mycelium, name))}


if __name__ == "__main__":
    print("\n".join(sorted(lines())))
