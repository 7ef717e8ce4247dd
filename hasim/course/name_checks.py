"""Detect mistyped resource and node names in the goals that instructors write.

A name is valid if it exists in the initial cluster, exists in the learner's cluster, or is declared as one that the
learner creates. A valid name that is missing is the learner's problem; any other name is the author's.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import dataclass, replace
from difflib import get_close_matches
from functools import partial
from types import CodeType
from typing import Any, Final, Self

from hasim.pacemaker.cluster_status import ClusterStatus, find_running, get_current_cib
from hasim.session import Session
from hasim.session.errors import check_name
from hasim.session.verbs import read_resources

MIN_SIMILARITY: Final = 0.75
"""How closely a string must resemble a name to count as a misspelling of it, on the scale of `difflib`."""


@dataclass(frozen=True, slots=True)
class ValidNames:
    """The names that a goal may use, by kind: "node", "resource" (primitives only) and "subject" (all)."""

    by_kind: Mapping[str, Collection[str]]
    lang: str

    @classmethod
    def collect(cls, session: Session, declared: Collection[str], lang: str) -> Self:
        """Collect the names in the initial and the current state of a session, and add the declared ones."""
        worlds = session.initial_world, session.world
        nodes = {*declared, *(name for world in worlds for name in world.machines)}
        primitives = {*declared, *(name for world in worlds for name in find_running(world))}
        everything = {*nodes, *primitives, *(name for world in worlds for name in read_resources(world))}
        return cls({"node": sorted(nodes), "resource": sorted(primitives), "subject": sorted(everything)}, lang)

    def check(self, kind: str, name: object) -> None:
        """Raise UnknownNameError unless the name is valid."""
        check_name(kind, name, self.by_kind[kind], self.lang)


class _CheckedDict(dict[str, Any]):
    """A dict that rejects invalid keys even in `get` and ``in``. `kinds` has the kind of key at each depth."""

    def __init__(self, items: Mapping[str, Any], names: ValidNames, *kinds: str) -> None:
        self._names, self._kinds = names, kinds
        super().__init__({key: self._wrap(value) for key, value in items.items()})

    def _wrap(self, value: Any) -> Any:
        is_nested = isinstance(value, dict) and len(self._kinds) > 1
        return _CheckedDict(value, self._names, *self._kinds[1:]) if is_nested else value

    def __missing__(self, key: str) -> Any:
        self._names.check(self._kinds[0], key)
        raise KeyError(key)

    def __contains__(self, key: object) -> bool:
        if super().__contains__(key):
            return True
        self._names.check(self._kinds[0], key)
        return False

    def get(self, key: str, default: Any = None) -> Any:
        return self[key] if key in self else self._wrap(default)


class CheckedSession(Session):
    """A fork whose `running` and `view` raise UnknownNameError when an invalid name is looked up."""

    _names: ValidNames

    @classmethod
    def wrap(cls, session: Session, names: ValidNames) -> Self:
        """Return a checked fork of the session."""
        checked = object.__new__(cls)
        vars(checked).update(vars(session.fork()), _names=names)
        return checked

    def fork(self, name: str = "") -> Self:
        """Return a fork that checks the same names."""
        duplicate = super().fork(name)
        duplicate._names = self._names
        return duplicate

    def running(self) -> dict[str, list[str]]:
        """Return where each primitive runs."""
        return _CheckedDict(super().running(), self._names, "resource")

    def view(self, node: str | None = None) -> ClusterStatus | None:
        """Return the cluster status as one node sees it."""
        view = super().view(node)
        if view is None:
            return None
        return replace(
            view,
            nodes=_CheckedDict(view.nodes, self._names, "node"),
            resources=_CheckedDict(view.resources, self._names, "resource", "node"),
            failcounts=_CheckedDict(view.failcounts, self._names, "resource", "node"),
            attributes=_CheckedDict(view.attributes, self._names, "node"),
        )


def check_literals(predicate: Callable[..., object], start: Session, names: ValidNames) -> None:
    """Raise UnknownNameError if a string in the predicate's code looks like a misspelled name.

    This finds names that are compared rather than looked up, as in ``nodes == ["nod2"]``.
    """
    cib = get_current_cib(start.world)
    # Words such as "node" or an agent type can resemble names, but have their own meaning in the CIB.
    words = {"node", "nodes", *re.findall(r"[\w.-]+", cib.text() if cib is not None else "")}
    valid = [name.lower() for name in names.by_kind["subject"]]
    for text in _list_strings(predicate):
        is_candidate = re.fullmatch(r"[\w.-]+", text) and text not in words
        if is_candidate and get_close_matches(text.lower(), valid, 1, MIN_SIMILARITY):
            names.check("subject", text)


def _list_strings(value: object) -> Iterator[str]:
    """Yield the string constants of a function, including its defaults and the values that it has captured."""
    children: Collection[object] = ()
    if isinstance(value, str):
        yield value
    elif isinstance(value, tuple | list | frozenset):
        children = value
    elif isinstance(value, CodeType):
        children = value.co_consts
    elif isinstance(value, partial):
        children = value.func, value.args, tuple(value.keywords.values())
    elif code := getattr(value, "__code__", None):
        captured = [cell.cell_contents for cell in getattr(value, "__closure__", None) or ()]
        children = code, getattr(value, "__defaults__", None), [item for item in captured if isinstance(item, str)]
    for child in children:
        yield from _list_strings(child)
