"""Detect mistyped resource and node names in the goals that instructors write.

A name is valid if it exists in the initial cluster or the learner's cluster, or if the exercise declares that the
learner creates it. A missing valid name is the learner's mistake. An invalid name is the author's mistake.
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, Final, Self

from hasim.cluster.status.cluster_status import ClusterStatus, find_running
from hasim.core.errors import check_name
from hasim.i18n import translate
from hasim.replay.admin_node import read_resources
from hasim.session import Session

STATUS_VALUES: Final = {
    "state": ("online", "offline", "standby", "maintenance", "unclean", "pending"),
    "role": ("Started", "Stopped", "Promoted", "Unpromoted"),
}
"""The valid node states and resource roles that a goal may compare with values from `ClusterStatus`."""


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


@dataclass(frozen=True, slots=True)
class _Checker:
    """A name checker for the values that one goal reads. `namespace` holds the goal function's globals."""

    names: ValidNames
    namespace: object

    def check(self, kind: str, value: str) -> None:
        if kind not in STATUS_VALUES:
            self.names.check(kind, value)
        elif value not in STATUS_VALUES[kind]:
            choices = ", ".join(STATUS_VALUES[kind])
            raise ValueError(translate("author.impossible_value", self.names.lang, value=value, choices=choices))

    def wrap(self, value: Any, *kinds: str) -> Any:
        """Return a copy of `value` that validates names. `kinds` gives the kind of name at each nesting level."""
        if kinds and isinstance(value, dict):
            return _CheckedDict(value, self, kinds)
        if kinds and isinstance(value, list):
            return _CheckedList(value, self, kinds[0])
        if kinds and isinstance(value, str):
            text = _CheckedString(value)
            text.check, text.namespace = partial(self.check, kinds[0]), self.namespace
            return text
        return value


class _CheckedString(str):
    """A string that raises an error when a goal compares it with an invalid literal."""

    check: Callable[[str], None]
    namespace: object
    __hash__ = str.__hash__

    def __eq__(self, other: object) -> bool:
        return self._compare(other)

    def __ne__(self, other: object) -> bool:
        return not self._compare(other)

    def __reduce__(self) -> tuple[type[str], tuple[str]]:
        return str, (str(self),)

    def _compare(self, other: object) -> bool:
        if str(self) == (str(other) if isinstance(other, str) else other):
            return True
        # The goal may pass this string to the simulator or a library, whose comparisons must not be checked.
        caller = sys._getframe(2)
        is_own_code = caller.f_globals is self.namespace
        if is_own_code and type(other) is str and other and _has_literal(caller.f_code.co_consts, other):
            self.check(other)
        return False


def _has_literal(constants: Collection[object], text: str) -> bool:
    return any(_has_literal(item, text) if isinstance(item, tuple) else item is text for item in constants)


class _CheckedList(list[str]):
    """A list of names that rejects invalid names in ``==``, ``!=`` and ``in``."""

    def __init__(self, items: list[str], checker: _Checker, kind: str) -> None:
        self._checker, self._kind = checker, kind
        super().__init__(checker.wrap(item, kind) for item in items)

    def __contains__(self, item: object) -> bool:
        self._check(item)
        return super().__contains__(item)

    def __eq__(self, other: object) -> bool:
        if isinstance(other, str | tuple | set):
            raise TypeError(translate("author.not_a_list", self._checker.names.lang, value=other))
        for item in other if isinstance(other, list) else ():
            self._check(item)
        return list(self) == other

    def __ne__(self, other: object) -> bool:
        return not self == other

    def _check(self, item: object) -> None:
        if isinstance(item, str):
            self._checker.check(self._kind, item)


class _CheckedDict(dict[str, Any]):
    """A dict that rejects invalid keys even in `get`, ``in`` and ``==``."""

    def __init__(self, items: Mapping[str, Any], checker: _Checker, kinds: tuple[str, ...]) -> None:
        self._checker, self._kinds = checker, kinds
        super().__init__({key: checker.wrap(value, *kinds[1:]) for key, value in items.items()})

    def __missing__(self, key: str) -> Any:
        self._checker.check(self._kinds[0], key)
        raise KeyError(key)

    def __contains__(self, key: object) -> bool:
        if super().__contains__(key):
            return True
        if isinstance(key, str):  # None is the DC of a cluster that has not elected one.
            self._checker.check(self._kinds[0], key)
        return False

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, dict):
            return False
        for key in other.keys() - self.keys():
            self._checker.check(self._kinds[0], key)
        for key, value in other.items():
            if isinstance(value, str) and isinstance(super().get(key), _CheckedString) and self[key] != value:
                self[key].check(value)
        return dict(self) == dict(other)

    def __ne__(self, other: object) -> bool:
        return not self == other

    def get(self, key: str, default: Any = None) -> Any:
        if key in self:
            return self[key]
        return default if isinstance(default, str) else self._checker.wrap(default, *self._kinds[1:])


class CheckedSession(Session):
    """A session fork whose `running` and `view` results raise an error when a goal uses an invalid name."""

    _checker: _Checker

    @classmethod
    def wrap(cls, session: Session, names: ValidNames, predicate: Callable[..., object]) -> Self:
        """Return a checked fork of the session to pass to the predicate."""
        function = predicate.func if isinstance(predicate, partial) else predicate
        checked = object.__new__(cls)
        vars(checked).update(vars(session.fork()), _checker=_Checker(names, getattr(function, "__globals__", None)))
        return checked

    def fork(self, name: str = "") -> Self:
        """Return a fork that checks the same names."""
        duplicate = super().fork(name)
        duplicate._checker = self._checker
        return duplicate

    def running(self) -> dict[str, list[str]]:
        """Return where each primitive runs."""
        return _CheckedDict(super().running(), self._checker, ("resource", "node"))

    def view(self, node: str | None = None) -> ClusterStatus | None:
        """Return the cluster status as one node sees it."""
        view, wrap = super().view(node), self._checker.wrap
        if view is None:
            return None
        return replace(
            view,
            dc=wrap(view.dc, "node"),
            nodes=wrap(view.nodes, "node", "state"),
            resources=wrap(view.resources, "resource", "node", "role"),
            failcounts=wrap(view.failcounts, "resource", "node"),
            attributes=wrap(view.attributes, "node"),
        )
