"""Read-only descriptions of the resources and constraints of a session."""

from collections import namedtuple
from typing import Any, NamedTuple

from hasim.core.cib import INFINITY, Cib
from hasim.core.cib.score import format_score, parse_score
from hasim.core.errors import check_name
from hasim.core.settings import get_settings, list_resource_settings, read_resource_setting
from hasim.replay.log.admin_node import read_resources
from hasim.simulator.stack import World
from hasim.simulator.stack.status.cluster_status import get_current_cib


def _format_value(value: object) -> str:
    """Return the ``repr`` of a value, with INFINITY for the number that stands for it."""
    return format_score(value) if isinstance(value, int) and abs(value) == INFINITY else repr(value)


def _format_summary(summary: ResourceSummary | ConstraintSummary) -> str:
    fields = ", ".join(f"{name}={_format_value(value)}" for name, value in summary._asdict().items())
    return f"{type(summary).__name__}({fields})"


def _format_cell(value: object) -> str:
    if isinstance(value, tuple):
        return ",".join(value) or "-"
    if value is None:
        return "-"
    return value if isinstance(value, str) else _format_value(value)


def _create_resource_tuple() -> Any:
    """Return the base class of `ResourceSummary`, whose fields follow the table of settings."""
    return namedtuple("ResourceSummary", ["id", "kind", "members", *list_resource_settings()])


class ResourceSummary(_create_resource_tuple()):  # type: ignore[misc]
    """A resource and its effective settings, which `Session.configure` describes and changes.

    `kind` is "primitive", "group", "clone", or "bundle". `members` lists the resources that it directly contains.
    Each setting that can differ between resources is a further field, such as `stickiness`.

    Examples
    --------
    >>> Session("tutorial").resources["web"].members
    ('vip', 'httpd')
    """

    id: str
    kind: str
    members: tuple[str, ...]

    def __repr__(self) -> str:
        return _format_summary(self)

    def __setattr__(self, name: str, value: Any) -> None:
        message = f"{name} is read-only"
        if name in get_settings():
            message += f"; call configure({self.id!r}, {name}={value!r}) on the cluster"
        raise AttributeError(message)


class ConstraintSummary(NamedTuple):
    """A constraint, whose `kind` is "location", "colocation", "order", or "ticket".

    `resources` are in the order of the arguments of `Session.add_colocation` and `Session.add_order`, or in that of
    the constraint's resource sets. `node` and `score` are None if the constraint has none or uses rules.

    Examples
    --------
    >>> Session("tutorial").constraints[0]
    ConstraintSummary(id='web_location', kind='location', resources=('web',), node=None, score=None)
    """

    id: str
    kind: str
    resources: tuple[str, ...]
    node: str | None
    score: int | None

    def __repr__(self) -> str:
        return _format_summary(self)


class Summaries[Summary: (ResourceSummary, ConstraintSummary)](tuple[Summary, ...]):
    """A tuple whose items can also be looked up by ID. It prints as a table."""

    def __repr__(self) -> str:
        if not self:
            return "()"
        rows = [self[0]._fields, *([_format_cell(value) for value in item] for item in self)]
        widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
        return "\n".join("  ".join(map(str.ljust, row, widths, strict=False)).rstrip() for row in rows)

    def __getitem__(self, key: Any) -> Any:
        if not isinstance(key, str):
            return super().__getitem__(key)
        by_id = {item.id: item for item in self}
        check_name("id", key, by_id, "en")
        return by_id[key]

    def __contains__(self, key: object) -> bool:
        return any(key in (item, item.id) for item in self)


def summarize_resources(world: World) -> Summaries[ResourceSummary]:
    """Return the configured resources, with each group or clone before its members."""
    cib = get_current_cib(world) or Cib.empty()
    setting_names = list_resource_settings()
    summaries = []
    for id, resource in read_resources(world).items():
        if cib.by_id(id) is None:  # For example, an instance of a clone, or a deleted resource that is still running.
            continue
        kind = type(resource).__name__.lower()
        members = tuple(child.id for child in resource.element.all("primitive", "group"))
        values = [read_resource_setting(cib, resource, name) for name in setting_names]
        summaries.append(ResourceSummary(id, kind, members, *values))
    return Summaries(summaries)


def summarize_constraints(cib: Cib | None) -> Summaries[ConstraintSummary]:
    """Return the constraints in the order of the configuration."""
    if cib is None:
        return Summaries()
    summaries = []
    for element in cib.constraints.all("rsc_location", "rsc_colocation", "rsc_order", "rsc_ticket"):
        kind = element.tag.removeprefix("rsc_")
        named = [name for name in map(element.get, ("rsc", "with-rsc", "first", "then")) if name]
        in_sets = [part.id for part in element.walk() if part.tag == "resource_ref"]
        score_text = element.get("score")
        score = parse_score(score_text) if score_text else None
        summaries.append(ConstraintSummary(element.id, kind, (*named, *in_sets), element.get("node"), score))
    return Summaries(summaries)
