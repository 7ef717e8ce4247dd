"""Resources as the pcs commands that create them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from hasim.cib import Element
from hasim.tools.crmsh.agents import AgentMetadata, get_resource_agent
from hasim.tools.equivalents.equivalence import SET_TAGS, is_plain
from hasim.tools.equivalents.language import ShellCommand, make_command

__all__ = [
    "build_container_commands",
    "build_resource_commands",
    "format_assignments",
    "get_pcs_noun",
    "has_parameters",
]


def get_pcs_noun(element: Element) -> str:
    """The noun of pcs for a resource: `stonith` for fence devices, `resource` for all others."""
    return "stonith" if element.get("class") == "stonith" else "resource"


def format_assignments(element: Element, without: Sequence[str]) -> list[str]:
    """The attributes of an element as `name=value`, except those in `without`."""
    return [f"{name}={value}" for name, value in element.attributes.items() if name not in without]


def _format_values(element: Element, tag: str) -> Mapping[str, str] | None:
    """The values of the plain sets with this tag; None if a set is not plain or a value is empty."""
    found: dict[str, str] = {}
    for each in element.all(tag):
        if not is_plain(each):
            return None
        for pair in each.all("nvpair"):
            found[pair.get("name") or ""] = pair.get("value") or ""
    return found if all(found.values()) else None


def has_parameters(agent: AgentMetadata | None, names: Sequence[str]) -> bool:
    """Whether the agent's metadata is known and has all these parameters."""
    return agent is not None and all(name in agent.parameters for name in names)


def build_resource_commands(element: Element) -> list[ShellCommand] | None:
    """The commands that create a resource with its members; None if pcs cannot create it."""
    if element.tag == "primitive":
        return _build_primitive_commands(element)
    if element.tag not in ("group", "clone"):
        return None
    said: list[ShellCommand] = []
    for child in element.all("primitive", "group"):
        inner = build_resource_commands(child)
        if inner is None:
            return None
        said += inner
    own = build_container_commands(element)
    return said + own if own is not None else None


def _build_primitive_commands(element: Element) -> list[ShellCommand] | None:
    allowed = {"id", "class", "provider", "type"}
    sets = {tag: _format_values(element, tag) for tag in SET_TAGS}
    operations = [each for holder in element.all("operations") for each in holder.all("op")]
    plain = not any(each.children for each in operations) and not any(
        each.attributes for each in element.all("operations")
    )
    if set(element.attributes) - allowed or any(values is None for values in sets.values()) or not plain:
        return None
    name = ":".join(text for text in (element.get("class"), element.get("provider"), element.get("type")) if text)
    stonith = element.get("class") == "stonith"
    parameters = sets["instance_attributes"] or {}
    words = (
        ["pcs", "stonith", "create", element.id, element.get("type") or ""]
        if stonith
        else ["pcs", "resource", "create", element.id, name]
    )
    words += [f"{key}={value}" for key, value in parameters.items()]
    for each in operations:
        words += ["op", each.get("name") or "", *format_assignments(each, without=("name",))]
    meta = [f"{key}={value}" for key, value in (sets["meta_attributes"] or {}).items()]
    words += ["meta", *meta] if meta else []
    agent = get_resource_agent(element)
    required = [each.name for each in agent.parameters.values() if each.required] if agent is not None else []
    good = has_parameters(agent, list(parameters)) and all(each in parameters for each in required)
    words += ["--no-default-ops"] if not stonith else []
    said = [make_command(*words, *([] if good else ["--force"]))]
    return said + list(_iter_fixup_commands(element, sets["utilization"] or {}, operations))


def _iter_fixup_commands(
    element: Element, utilization: Mapping[str, str], operations: Sequence[Element]
) -> Iterator[ShellCommand]:
    """Yield the commands that delete the monitor which pcs adds by itself, and that set utilization."""
    if not any(each.get("name") == "monitor" for each in operations):
        yield make_command("pcs", "resource", "op", "delete", element.id, "monitor")
    if utilization:
        pairs = (f"{key}={value}" for key, value in utilization.items())
        yield make_command("pcs", "resource", "utilization", element.id, *pairs)


def build_container_commands(element: Element) -> list[ShellCommand] | None:
    """The commands that put existing resources into a new group or clone; None if pcs cannot do it."""
    meta = _format_values(element, "meta_attributes")
    extra = [each for each in element.children if each.tag not in ("meta_attributes", "primitive", "group", "#comment")]
    if meta is None or extra or set(element.attributes) - {"id"}:
        return None
    words = [f"{key}={value}" for key, value in meta.items()]
    members = [each.id for each in element.all("primitive", "group")]
    if element.tag == "group":
        said = [make_command("pcs", "resource", "group", "add", element.id, *members)]
        return said + ([make_command("pcs", "resource", "meta", element.id, *words)] if words else [])
    if meta.get("promotable") == "true":
        words.remove("promotable=true")
        more = ["meta", *words] if words else []
        return [
            make_command("pcs", "resource", "promotable", members[0], element.id, *more, *_get_force_option(element))
        ]
    return [make_command("pcs", "resource", "clone", members[0], element.id, *(["meta", *words] if words else []))]


def _get_force_option(clone: Element) -> list[str]:
    """`--force`, if an agent in the clone has no promote action: pcs refuses to make it promotable otherwise."""
    agents = [get_resource_agent(each) for each in clone.walk() if each.tag == "primitive"]
    able = all(agent is not None and any(each.name == "promote" for each in agent.actions) for agent in agents)
    return [] if able else ["--force"]
