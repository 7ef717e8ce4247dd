"""`pcs status query resource`: queries the status of a resource, for use in scripts."""

from collections.abc import Callable, Iterable, Mapping

from hasim.core.cib import Element, Unsupported, parse_xml
from hasim.core.cib.value_parsing import is_true
from hasim.simulator.tools.pcs.cib_edits import get_value
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.errors import PcsError, PcsExit, PcsUsageError
from hasim.simulator.tools.pcs.invocation import Invocation
from hasim.simulator.tools.pcs.lookup import (
    find_any_resource,
    find_parent,
    find_parent_bundle,
    find_parent_clone,
    list_members,
)

_QUANTIFIERS: dict[str, Callable[[Iterable[bool]], bool]] = {"all": all, "any": any, "none": lambda it: not any(it)}
_STATES = {
    **{name: ("role", name.capitalize()) for name in ("started", "stopped", "promoted", "unpromoted")},
    **{name: (name, "true") for name in ("active", "blocked", "failed", "failure_ignored", "maintenance", "managed")},
    **{name: ("pending", name.capitalize()) for name in ("starting", "stopping", "promoting", "demoting", "migrating")},
    "monitoring": ("pending", "Monitoring"),
    "orphaned": ("orphaned", "true"),
    "unmanaged": ("managed", "false"),
    "disabled": ("target_role", "Stopped"),
}
"""Maps each state to the attribute and value that represent it in crm_mon's XML."""
_TAGS = ("resource", "group", "clone", "bundle", "replica")


@command(
    "status query resource",
    "<resource id> exists | is-stonith | is-type <type> | is-state <state> [on-node <node>] [members all|any|none] "
    "[instances all|any|none] | is-in-group|is-in-clone|is-in-bundle [<id>] | get-type | get-nodes | get-members | "
    "get-index-in-group",
    options="-f --quiet",
    min_args=2,
)
def query_resource(run: Invocation, words: list[str]) -> None:
    """Query the status of a resource. The exit status is 0 for True and 2 for False."""
    cib, id = run.cib, words[0]
    resource = find_any_resource(cib, id)
    if words[1:] == ["exists"]:
        return _answer(run, resource is not None)
    if resource is None:
        raise PcsError(f"Resource '{id}' does not exist")
    parent = find_parent(cib, resource)
    group = parent if parent is not None and parent.tag == "group" else None
    containers = {
        "is-in-group": group,
        "is-in-clone": find_parent_clone(cib, resource),
        "is-in-bundle": find_parent_bundle(cib, resource),
    }
    match words[1:]:
        case ["is-stonith"]:
            _answer(run, resource.get("class") == "stonith")
        case ["is-type", kind, *flags] if kind in ("primitive", "group", "clone", "bundle"):
            _answer(run, {kind, *flags} <= set(_list_type_words(resource)))
        case ["is-state", state, *rest]:
            _answer(run, _query_state(run, id, state, rest))
        case [question, *wanted] if question in containers and len(wanted) < 2:
            ids = [container.id] if (container := containers[question]) is not None else []
            _answer(run, bool(ids) and wanted in ([], ids), *ids)
        case ["get-type"]:
            run.out(" ".join(_list_type_words(resource)))
        case ["get-nodes"]:
            nodes = (node for instance in _list_instances(run, id) for node in instance.walk() if node.tag == "node")
            run.out("\n".join(sorted({node.get("name") or "" for node in nodes})))
        case ["get-members"]:
            if resource.tag == "primitive":
                raise PcsError(f"Resource '{id}' has unexpected type 'primitive'")
            run.out("\n".join(member.id for member in list_members(resource)))
        case ["get-index-in-group"]:
            if group is None:
                raise PcsError(f"Resource '{id}' is not in a group")
            run.out(str([member.id for member in list_members(group)].index(id)))
        case _:
            raise PcsUsageError
    return None


def _answer(run: Invocation, is_true_answer: bool, *details: str) -> None:
    if "--quiet" not in run.options:
        run.out("\n".join([str(is_true_answer), *details]))
    raise PcsExit(0 if is_true_answer else 2)


def _list_type_words(resource: Element) -> list[str]:
    if resource.tag == "master":
        return ["clone", "promotable"]
    flags = {"unique": "globally-unique", "promotable": "promotable"} if resource.tag == "clone" else {}
    return [
        resource.tag,
        *(flag for flag, name in flags.items() if is_true(get_value(resource, "meta_attributes", name))),
    ]


def _query_state(run: Invocation, id: str, state: str, words: list[str]) -> bool:
    """Return whether a resource is in a state. By default, all group members or any clone instance must match."""
    options = dict(zip(words[::2], words[1::2], strict=False))
    if state == "locked_to":
        raise Unsupported("pcs status query resource is-state locked_to")
    if (
        state not in (*_STATES, "enabled", "pending")
        or len(words) % 2
        or options.keys() - {"on-node", "members", "instances"}
    ):
        raise PcsUsageError
    if not {options.get("members", "all"), options.get("instances", "any")} <= _QUANTIFIERS.keys():
        raise PcsUsageError
    instances = _list_instances(run, id)
    return _QUANTIFIERS[options.get("instances", "any")](_is_in_state(item, state, options) for item in instances)


def _list_instances(run: Invocation, id: str) -> list[Element]:
    """Return a resource's elements in crm_mon's XML, one per instance if it is cloned."""
    status, text = run.run_program("crm_mon", "--one-shot", "--inactive", "--output-as", "xml")
    if status:
        raise PcsError("error running crm_mon, is pacemaker running?")
    elements = (element for section in parse_xml(text).all("resources") for element in section.walk())
    found = [element for element in elements if element.tag in _TAGS and element.id.partition(":")[0] == id]
    instances: list[Element] = []
    for element in found:
        if element.tag in ("clone", "bundle"):
            instances += element.all(*_TAGS)
        else:
            instances.append(element)
    return instances


def _is_in_state(element: Element, state: str, options: Mapping[str, str]) -> bool:
    if element.tag != "resource":
        members = (_is_in_state(member, state, options) for member in element.all("resource"))
        return _QUANTIFIERS[options.get("members", "all")](members)
    if "on-node" in options and options["on-node"] not in (node.get("name") for node in element.all("node")):
        return False
    if state == "pending":
        return element.get("pending") is not None
    name, value = _STATES["disabled" if state == "enabled" else state]
    return (element.get(name) == value) != (state == "enabled")
