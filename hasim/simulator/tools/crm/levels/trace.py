"""The ``crm resource trace`` and ``untrace`` commands, which enable and disable resource agent tracing."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from hasim.core.cib import Element
from hasim.simulator.tools.crm.command_tree import CommandError
from hasim.simulator.tools.crm.configure.commit import store
from hasim.simulator.tools.crm.language.create import append_operation, find_operation
from hasim.simulator.tools.crm.language.draft_cib import DraftCib
from hasim.simulator.tools.crm.language.duration import parse_milliseconds
from hasim.simulator.tools.crm.language.ids import make_id
from hasim.simulator.tools.crm.language.object_index import CibObject
from hasim.simulator.tools.crm.language.schema import CibSchema
from hasim.simulator.tools.crm.levels.resource import LEVEL
from hasim.simulator.tools.crm.shell import CrmShell

_MARK = "trace_ra"
_FOLDER = "trace_dir"
_USAGE = "usage: trace <rsc> [<op>] [<interval>] [<log-dir>]"


def _find_primitive(shell: CrmShell, resource: str) -> tuple[DraftCib, CibObject] | None:
    shell.discard_draft()
    draft = shell.get_draft()
    item = draft.inventory.find(resource) if draft is not None else None
    if draft is None or item is None:
        shell.console.error(f"resource {resource} does not exist")
        return None
    if item.kind.keyword != "primitive":
        shell.console.error(f"element {resource} is not a primitive resource")
        return None
    return draft, item


@LEVEL.command("trace", "rsc_id [args ...]")
def trace(shell: CrmShell, arguments: list[str]) -> bool:
    """Trace a resource's agent: ``trace RSC [OPERATION] [INTERVAL] [FOLDER]``."""
    primitive = _find_primitive(shell, arguments[0])
    if primitive is None:
        return False
    draft, item = primitive
    name, interval, folder = _describe_target(arguments[1:])
    values = {_MARK: "1"} | ({_FOLDER: folder} if folder else {})
    element = _enable_trace(draft, item, name, interval, values)
    draft.replace(item, element)
    if not store(shell, draft):
        return False
    kind = item.element.get("type")
    suffix = f":{name}" if name else ""
    shell.console.info(f"Trace for {item.id}{suffix} is written to /var/lib/heartbeat/trace_ra/{kind}")
    description = f"the {name} operation" if name and name != "monitor" else "non-monitor operations"
    shell.console.info(f"Trace set, restart {item.id} to trace {description}")
    return True


def _describe_target(words: list[str]) -> tuple[str, str, str]:
    name = interval = folder = ""
    for word in words:
        if word == "force":
            continue
        if (folder if word.startswith("/") else interval if word.isdecimal() else name) or len(words) > 3:
            raise CommandError(_USAGE)
        if word.startswith("/"):
            folder = word
        elif word.isdecimal():
            interval = word
        else:
            name = word
    if name == "probe":
        name, interval = "monitor", interval or "0"
    return name, interval, folder


def _enable_trace(draft: DraftCib, item: CibObject, name: str, interval: str, values: dict[str, str]) -> Element:
    operations = [op for block in item.element.all("operations") for op in block.all("op")]
    if name and interval:
        exact = find_operation(item.element, name, interval)
        if exact is None and parse_milliseconds(interval) != 0:
            raise CommandError(f"Operation {name} with interval {interval} not found in {item.id}")
        chosen, missing = ([exact], []) if exact is not None else ([], [(name, interval)])
    elif name:
        chosen = [op for op in operations if op.get("name") == name]
        missing = [] if chosen else [(name, "0")]
        if not chosen and name == "monitor":
            raise CommandError(f"No monitor operation configured for {item.id}")
    else:
        chosen = operations
        present = [op.get("name") for op in operations]
        missing = [(action, "0") for action in ("start", "stop") if action not in present]
    element = item.element
    for action, every in missing:
        operation = Element("op", {"name": action, "interval": every})
        operation = operation.with_attributes({"id": make_id(operation, item.id, draft.inventory.copy_ids())})
        element = append_operation(element, _rebuild_operation(draft, item, operation, values))
    return _update_operations(element, chosen, lambda op: _rebuild_operation(draft, item, op, values))


@LEVEL.command("untrace", "rsc_id [op] [interval]")
def untrace(shell: CrmShell, arguments: list[str]) -> bool:
    """Stop tracing a resource's agent."""
    primitive = _find_primitive(shell, arguments[0])
    if primitive is None:
        return False
    draft, item = primitive
    name, interval, _ = _describe_target(arguments[1:])
    operations = [op for block in item.element.all("operations") for op in block.all("op")]
    if name and interval:
        exact = find_operation(item.element, name, interval)
        if exact is None:
            raise CommandError(f"Operation {name} with interval {interval} not found in {item.id}")
        chosen = [exact]
    elif name:
        chosen = [op for op in operations if op.get("name") == name]
        if not chosen:
            raise CommandError(f"Operation {name} not found in {item.id}")
    else:
        chosen = [op for op in operations if any(pair.get("name") == _MARK for pair in op.walk())]
    values = dict.fromkeys((_MARK, _FOLDER))
    untraced = _update_operations(item.element, chosen, lambda op: _rebuild_operation(draft, item, op, values))
    draft.replace(item, _remove_placeholder_operations(untraced))
    if not store(shell, draft):
        return False
    shell.console.info(f"Stop tracing {item.id}{f' for operation {name}' if name else ''}")
    return True


def _update_operations(primitive: Element, chosen: list[Element], change: Callable[[Element], Element]) -> Element:
    """Return the primitive with `change` applied to the chosen operations, which are moved to the end."""
    children = []
    for child in primitive.children:
        if child.tag == "operations":
            kept = [op for op in child.children if not any(op is operation for operation in chosen)]
            moved = [change(op) for op in child.children if any(op is operation for operation in chosen)]
            child = child.with_children([*kept, *moved])
        children.append(child)
    return primitive.with_children(children)


def _rebuild_operation(
    draft: DraftCib, item: CibObject, operation: Element, values: Mapping[str, str | None]
) -> Element:
    """Return an operation with updated values, removing those that are None.

    As in the real crm, the operation is rebuilt with a new ID and a single set of instance attributes. Any other
    content of the old operation is lost.
    """
    sets = operation.all("instance_attributes")
    pairs = {pair.get("name") or "": pair.get("value") for nvset in sets for pair in nvset.all("nvpair")}
    updates: dict[str, str | None] = {"name": None, **operation.attributes, **pairs}
    updates.update(values)
    op_attributes = CibSchema(draft.cib.root.get("validate-with") or "").op_attributes
    attributes = {
        name: value for name, value in updates.items() if name in op_attributes and name != "id" and value is not None
    }
    used = draft.inventory.copy_ids() - {element.id for element in operation.walk()}
    id_ = make_id(Element("op", attributes), item.id, used)
    rest = {name: value for name, value in updates.items() if name not in op_attributes and value is not None}
    own_set = f"{id_}-instance_attributes"
    kept = [
        Element("nvpair", {"name": name, "value": value, "id": f"{own_set}-{name}"}) for name, value in rest.items()
    ]
    inner = [Element("instance_attributes", {"id": own_set}, tuple(kept))] if kept else []
    return Element("op", {**attributes, "id": id_}, tuple(inner))


def _remove_placeholder_operations(primitive: Element) -> Element:
    """Remove the operations that have only a name and interval 0, which tracing may have added."""

    def is_dummy(op: Element) -> bool:
        plain = not op.children and set(op.attributes) == {"id", "name", "interval"}
        return plain and parse_milliseconds(op.get("interval")) == 0

    children = []
    for child in primitive.children:
        if child.tag == "operations":
            child = child.with_children([op for op in child.children if not is_dummy(op)])
            if not child.children:
                continue
        children.append(child)
    return primitive.with_children(children)
