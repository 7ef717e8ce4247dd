"""The settings of ``data/configure.toml`` as keyword arguments, for type checkers and for completion in Jupyter."""

from collections.abc import Callable, Iterable
from inspect import Parameter, signature
from typing import Any, TypedDict

from hasim.core.durations import Duration

Score = float | str
"""A whole number, an infinite float, or a text such as "INFINITY"."""


class ResourceSettings(TypedDict, total=False):
    """The settings that can differ between resources."""

    migration_threshold: Score
    failure_timeout: Duration | None
    monitor_interval: Duration
    on_fail: str
    stickiness: Score
    preferred_node: str | None


class ClusterSettings(ResourceSettings, total=False):
    """The settings of ``configure``."""

    start_failure_is_fatal: bool
    no_quorum_policy: str
    fencing: bool


class WhatIfSettings(ClusterSettings, total=False):
    """The settings of ``what_if``."""

    node_count: int
    command: str


class ComparedSettings(TypedDict, total=False):
    """The settings of ``expected_downtime``, each of which can have several values to compare."""

    migration_threshold: Score | Iterable[Score]
    failure_timeout: Duration | Iterable[Duration | None] | None
    monitor_interval: Duration | Iterable[Duration]
    on_fail: str | Iterable[str]
    stickiness: Score | Iterable[Score]
    preferred_node: str | Iterable[str | None] | None
    start_failure_is_fatal: bool | Iterable[bool]
    no_quorum_policy: str | Iterable[str]
    fencing: bool | Iterable[bool]
    node_count: int | Iterable[int]
    command: str | Iterable[str | None] | None


def show_keywords[Method: Callable[..., Any]](settings: type) -> Callable[[Method], Method]:
    """Return a decorator that shows the keys of a TypedDict in a method's signature, in place of ``**settings``.

    The method still receives only the keywords that were passed, in their order, and reports misspelled ones itself.
    """
    keywords = [
        Parameter(name, Parameter.KEYWORD_ONLY, default=_Unchanged(), annotation=annotation)
        for name, annotation in settings.__annotations__.items()
    ]

    def decorate(method: Method) -> Method:
        original = signature(method)
        *named, _ = original.parameters.values()
        method.__signature__ = original.replace(parameters=[*named, *keywords])  # type: ignore[attr-defined]
        return method

    return decorate


class _Unchanged:
    """The default in a signature. It cannot be None, which is a value of some settings."""

    def __repr__(self) -> str:
        return "..."
