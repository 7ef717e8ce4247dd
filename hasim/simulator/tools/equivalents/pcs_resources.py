"""Translate resources into the pcs commands that create them."""

from collections.abc import Iterator, Mapping, Sequence

from hasim.core.cib import Element
from hasim.simulator.tools.crm.language.agents import AgentMetadata, get_resource_agent
from hasim.simulator.tools.equivalents.config_equivalence import SET_TAGS, is_plain
from hasim.simulator.tools.equivalents.language import ShellCommand, make_command


def get_pcs_noun(element: Element) -> str:
    """Return the pcs command for a resource, which is `stonith` for a fence device and `resource` otherwise."""
    return "stonith" if element.get("class") == "stonith" else "resource"


def format_assignments(element: Element, without: Sequence[str]) -> list[str]:
    """Return the attributes of an element as `name=value`, except those in `without`."""
    return [f"{name}={value}" for name, value in element.attributes.items() if name not in without]


def _format_values(element: Element, tag: str) -> Mapping[str, str] | None:
    """Return the values in the plain sets with this tag, or None if any set is not plain or any value is empty."""
    values: dict[str, str] = {}
    for nvset in element.all(tag):
        if not is_plain(nvset):
            return None
        for pair in nvset.all("nvpair"):
            values[pair.get("name") or ""] = pair.get("value") or ""
    return values if all(values.values()) else None


def has_parameters(agent: AgentMetadata | None, names: Sequence[str]) -> bool:
    """Return whether the agent's metadata is known and has all these parameters."""
    return agent is not None and all(name in agent.parameters for name in names)


def build_resource_commands(element: Element) -> list[ShellCommand] | None:
    """Return the commands that create a resource with its members, or None if pcs cannot create it."""
    if element.tag == "primitive":
        return _build_primitive_commands(element)
    if element.tag not in ("group", "clone", "master"):
        return None
    commands: list[ShellCommand] = []
    for child in element.all("primitive", "group"):
        inner = build_resource_commands(child)
        if inner is None:
            return None
        commands += inner
    container_commands = build_container_commands(element)
    return commands + container_commands if container_commands is not None else None


def _build_primitive_commands(element: Element) -> list[ShellCommand] | None:
    allowed = {"id", "class", "provider", "type"}
    sets = {tag: _format_values(element, tag) for tag in SET_TAGS}
    operations = [operation for holder in element.all("operations") for operation in holder.all("op")]
    has_nested_sets = any(operation.children for operation in operations)
    has_named_block = any(block.attributes for block in element.all("operations"))
    if set(element.attributes) - allowed or None in sets.values() or has_nested_sets or has_named_block:
        return None
    creation = _build_create_command(
        element, sets["instance_attributes"] or {}, sets["meta_attributes"] or {}, operations
    )
    return [creation, *_iter_fixup_commands(element, sets["utilization"] or {}, operations)]


def _build_create_command(
    element: Element, parameters: Mapping[str, str], meta: Mapping[str, str], operations: Sequence[Element]
) -> ShellCommand:
    is_stonith = element.get("class") == "stonith"
    if is_stonith:
        words = ["pcs", "stonith", "create", element.id, element.get("type") or ""]
    else:
        name = ":".join(text for text in (element.get("class"), element.get("provider"), element.get("type")) if text)
        words = ["pcs", "resource", "create", element.id, name]
    words += [f"{key}={value}" for key, value in parameters.items()]
    for operation in operations:
        words += ["op", operation.get("name") or "", *format_assignments(operation, without=("name",))]
    if meta:
        words += ["meta", *(f"{key}={value}" for key, value in meta.items())]
    if not is_stonith:
        words.append("--no-default-ops")
    agent = get_resource_agent(element)
    known = agent.parameters.values() if agent is not None else ()
    lacks_required = any(parameter.required and parameter.name not in parameters for parameter in known)
    if lacks_required or not has_parameters(agent, list(parameters)):
        words.append("--force")
    return make_command(*words)


def _iter_fixup_commands(
    element: Element, utilization: Mapping[str, str], operations: Sequence[Element]
) -> Iterator[ShellCommand]:
    """Yield the follow-up commands that remove pcs's default monitor and set utilization attributes."""
    if not any(operation.get("name") == "monitor" for operation in operations):
        yield make_command("pcs", get_pcs_noun(element), "op", "delete", element.id, "monitor")
    if utilization:
        pairs = (f"{key}={value}" for key, value in utilization.items())
        yield make_command("pcs", "resource", "utilization", element.id, *pairs)


def build_container_commands(element: Element) -> list[ShellCommand] | None:
    """Return the commands that put existing resources into a new group or clone, or None if pcs cannot do it."""
    meta = _format_values(element, "meta_attributes")
    extra = [
        child for child in element.children if child.tag not in ("meta_attributes", "primitive", "group", "#comment")
    ]
    if meta is None or extra or set(element.attributes) - {"id"}:
        return None
    words = [f"{key}={value}" for key, value in meta.items()]
    members = [child.id for child in element.all("primitive", "group")]
    if element.tag == "group":
        commands = [make_command("pcs", "resource", "group", "add", element.id, *members)]
        return commands + ([make_command("pcs", "resource", "meta", element.id, *words)] if words else [])
    if element.tag == "master":
        return [make_command("pcs", "resource", "master", element.id, members[0], *words)]
    if meta.get("promotable") == "true":
        words.remove("promotable=true")
        more = ["meta", *words] if words else []
        return [
            make_command("pcs", "resource", "promotable", members[0], element.id, *more, *_get_force_option(element))
        ]
    return [make_command("pcs", "resource", "clone", members[0], element.id, *(["meta", *words] if words else []))]


def _get_force_option(clone: Element) -> list[str]:
    """Return `--force` if an agent in the clone has no promote action, because pcs would otherwise reject the clone."""
    agents = [get_resource_agent(descendant) for descendant in clone.walk() if descendant.tag == "primitive"]
    able = all(agent is not None and any(action.name == "promote" for action in agent.actions) for agent in agents)
    return [] if able else ["--force"]
