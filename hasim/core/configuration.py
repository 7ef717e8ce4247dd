"""Edits that build a configuration. Each function validates its arguments and returns a changed copy of the CIB."""

import re
from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from math import ceil, inf
from numbers import Real
from typing import Any, Final

from hasim.core.cib import INFINITY, Cib, Element
from hasim.core.cib.duration import parse_duration
from hasim.core.cib.edits.nvpairs import build_set
from hasim.core.cib.score import format_score
from hasim.core.cib.tree_search import search_tree
from hasim.core.durations import read_seconds
from hasim.core.errors import VerbError, check_name
from hasim.i18n import translate
from hasim.util.numpy_values import convert_timedelta64

MONITOR_SECONDS: Final = 10
"""The default monitor interval of a new resource."""
_MAX_START_SECONDS: Final = 86_400
_START_MARGIN_SECONDS: Final = 30
"""What a start timeout adds to the start time. crmsh warns about a timeout below this value for the Delay agent."""
RESOURCE_TAGS: Final = ("primitive", "group", "clone", "master", "bundle")
_REFERENCE_TAGS: Final = ("resource_ref", "obj_ref", "role", "node", "acl_target")
"""The elements whose ID names something that is defined elsewhere."""
_NAME: Final = re.compile(r"[A-Za-z_][\w.-]*", re.ASCII)


def add_primitive(cib: Cib, id: str, lang: str, interval: int = MONITOR_SECONDS, start_time: float = 0) -> Cib:
    """Add a resource that is monitored every `interval` seconds, and takes `start_time` seconds to start."""
    (id,) = convert_names([id], lang)
    agent = {"id": id, "class": "ocf", "provider": "pacemaker", "type": "Dummy"}
    parameters = []
    operations = [build_monitor(id, interval)]
    if seconds := convert_start_time(start_time, lang):
        # The op_sleep of Dummy would also slow down stops and monitors.
        agent |= {"provider": "heartbeat", "type": "Delay"}
        delays = {"startdelay": str(seconds).removesuffix(".0"), "stopdelay": "0", "mondelay": "0"}
        parameters.append(build_set("instance_attributes", f"{id}-instance_attributes", delays))
        timeout = f"{ceil(seconds) + _START_MARGIN_SECONDS}s"
        operations.append(
            Element("op", {"id": f"{id}-start-0s", "name": "start", "interval": "0s", "timeout": timeout})
        )
    primitive = Element("primitive", agent, (*parameters, Element("operations", {}, tuple(operations))))
    return _check_ids(append(cib, "resources", primitive), lang)


def convert_start_time(value: Any, lang: str) -> float:
    """Return a duration as seconds, rounded to milliseconds. Raises VerbError."""
    seconds = read_seconds(value)
    if seconds is None or not 0 <= seconds <= _MAX_START_SECONDS:
        fields = {"name": "start_time", "value": repr(value), "maximum": _MAX_START_SECONDS}
        raise VerbError(translate("session.duration", lang, **fields))
    return round(float(seconds), 3)


def add_group(cib: Cib, id: str, members: Iterable[str], lang: str) -> Cib:
    """Move top-level primitives into a new group."""
    (id,) = convert_names([id], lang)
    elements = [get_ungrouped(cib, name, lang) for name in convert_names(members, lang)]
    for element in elements:
        cib = cib.edit(element, None)
    return _check_ids(append(cib, "resources", Element("group", {"id": id}, tuple(elements))), lang)


def get_ungrouped(cib: Cib, id: str, lang: str) -> Element:
    """Return a primitive that belongs to no other resource. Raises ValueError for any other name."""
    element = get_resource_element(cib, id, lang)
    if element not in cib.resources.all("primitive"):
        raise VerbError(translate("session.grouped", lang, resource=id))
    return element


def check_clone(cib: Cib, id: str, resource: str, lang: str) -> None:
    """Raise ValueError unless a clone with this ID can be made of a resource."""
    convert_names([id], lang)
    if cib.by_id(id) is not None:
        raise VerbError(translate("session.name_in_use", lang, name=id))
    if get_resource_element(cib, resource, lang) not in cib.resources.all("primitive", "group"):
        raise VerbError(translate("session.not_clonable", lang, resource=resource))


def add_promoted_monitor(cib: Cib, primitive: Element, role: str) -> Cib:
    """Copy the first monitor of a primitive for the promoted role, which no other monitor covers."""
    for block in primitive.all("operations"):
        monitors = [each for each in block.all("op") if each.get("name") == "monitor"]
        if monitors:
            # Each role needs its own interval.
            seconds = max(parse_duration(each.get("interval")) for each in monitors) // 1000 + 1
            attributes = {**monitors[0].attributes, **build_monitor(primitive.id, seconds).attributes, "role": role}
            return cib.edit(block, block.with_child(Element("op", attributes)))
    return cib


def add_location(cib: Cib, resource: str, node: str, score: float, lang: str) -> Cib:
    """Add a location constraint. The caller validates `node`."""
    options = {"node": str(node), "score": convert_score(score, lang)}
    return _add_constraint(cib, "location", {"rsc": resource}, options, lang)


def add_colocation(cib: Cib, resource: str, with_resource: str, score: float, lang: str) -> Cib:
    """Add a colocation constraint."""
    resources = {"rsc": resource, "with-rsc": with_resource}
    return _add_constraint(cib, "colocation", resources, {"score": convert_score(score, lang)}, lang)


def add_order(cib: Cib, first: str, then: str, lang: str) -> Cib:
    """Add a mandatory ordering constraint."""
    return _add_constraint(cib, "order", {"first": first, "then": then}, {"kind": "Mandatory"}, lang)


def _add_constraint(cib: Cib, kind: str, resources: Mapping[str, str], options: Mapping[str, str], lang: str) -> Cib:
    """Add a constraint between distinct, existing resources, with an ID such as ``order-vip-web``.

    `resources` and `options` both become XML attributes, such as ``{"first": "vip"}`` and ``{"kind": "Mandatory"}``.
    """
    references = {key: get_resource_element(cib, name, lang).id for key, name in resources.items()}
    names = list(references.values())
    if len(set(names)) < len(names):
        key = "session.colocated_with_itself" if kind == "colocation" else "session.ordered_after_itself"
        raise VerbError(translate(key, lang, name=names[0]))
    if "node" in options:
        names.append(options["node"])
    id = choose_id(cib, "-".join([kind, *names]))
    return append(cib, "constraints", Element(f"rsc_{kind}", {"id": id, **references, **options}))


def remove_constraints(cib: Cib, ids: Collection[str]) -> Cib:
    """Remove the constraints that have these IDs, ignoring unknown ones."""
    section = cib.constraints
    return cib.with_section(section.with_children(child for child in section.children if child.id not in ids))


def get_resource_element(cib: Cib, id: str, lang: str) -> Element:
    """Return the configuration of a resource. Raises UnknownNameError."""
    resources = {element.id: element for element in cib.resources.walk() if element.tag in RESOURCE_TAGS}
    check_name("resource", id, resources, lang)
    return resources[id]


def choose_id(cib: Cib, preferred: str) -> str:
    """Return `preferred`, with a number appended if it is in use."""
    id, number = preferred, 0
    while cib.by_id(id) is not None:
        number += 1
        id = f"{preferred}-{number}"
    return id


def append(cib: Cib, section: str, *elements: Element) -> Cib:
    """Append elements to a section of the configuration."""
    parent = cib.section(section)
    return cib.with_section(parent.with_children([*parent.children, *elements]))


def build_monitor(resource: str, seconds: int) -> Element:
    """Return a recurring monitor operation."""
    return Element("op", {"id": f"{resource}-monitor-{seconds}s", "name": "monitor", "interval": f"{seconds}s"})


_list_defined_ids = search_tree(
    lambda element: [element.id] if element.id and element.tag not in _REFERENCE_TAGS else []
)


def _check_ids(cib: Cib, lang: str) -> Cib:
    """Return the CIB, or raise VerbError if it defines an ID twice."""
    id, uses = Counter(_list_defined_ids(cib.configuration)).most_common(1)[0]
    if uses > 1:
        raise VerbError(translate("session.name_in_use", lang, name=id))
    return cib


def convert_names(value: Iterable[str], lang: str) -> list[str]:
    """Return a list of one or more valid, distinct names. Raises VerbError."""
    names = list(value) if isinstance(value, Iterable) and not isinstance(value, str) else []
    if not names:
        raise VerbError(translate("session.name_list", lang, value=value))
    for index, name in enumerate(names):
        if not (isinstance(name, str) and _NAME.fullmatch(name)):
            raise VerbError(translate("session.invalid_name", lang, name=name))
        if name.lower() in map(str.lower, names[:index]):
            raise VerbError(translate("session.name_in_use", lang, name=name))
    return list(map(str, names))  # NumPy strings would show their type in the results.


def complete_partitions(groups: Iterable[Iterable[str]], nodes: Sequence[str], lang: str) -> list[list[str]]:
    """Validate lists of nodes, and append a list of the remaining nodes, which may be empty."""
    remaining, partitions = list(nodes), []
    for group in groups:
        names: list[Any] = list(group) if isinstance(group, Iterable) and not isinstance(group, str) else [group]
        for name in names:
            check_name("node", name, nodes, lang)
            if name not in remaining:
                raise VerbError(translate("session.name_in_use", lang, name=name))
            remaining.remove(name)
        partitions.append(list(map(str, names)))
    return [*partitions, remaining]


def read_whole_number(value: Any) -> float | None:
    """Return an integer or an infinity of any numeric type as a built-in number, and None for other values."""
    if isinstance(value, str):
        return {"INFINITY": inf, "-INFINITY": -inf}.get(value)
    value = convert_timedelta64(value)
    if isinstance(value, bool) or not isinstance(value, Real):
        return None
    if abs(value) == inf:
        return float(value)
    return round(float(value)) if value % 1 == 0 else None


def convert_score(score: float, lang: str) -> str:
    """Return a score as the CIB stores it. Raises VerbError."""
    number = read_whole_number(score)
    if number is None:
        raise VerbError(translate("session.invalid_score", lang, value=score))
    return format_score(int(max(-INFINITY, min(number, INFINITY))))
