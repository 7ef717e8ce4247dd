"""``crm configure default-timeouts``: set operation timeouts to those that the agent's metadata recommends."""

from __future__ import annotations

from hasim.cib import Element
from hasim.tools.crmsh.agents import AgentMetadata, get_agent, get_agent_name
from hasim.tools.crmsh.create import append_operation
from hasim.tools.crmsh.draft_cib import DraftCib
from hasim.tools.crmsh.ids import make_id
from hasim.tools.crmsh.message import DiagnosticList
from hasim.tools.crmsh.object_kinds import is_promotable
from hasim.tools.crmsh.validation import expand_template


def set_default_timeouts(draft: DraftCib, id_: str, messages: DiagnosticList) -> bool:
    """Set the recommended timeouts of a primitive; missing operations such as start and stop are added."""
    item = draft.inventory.find_resource(id_)
    if item is None:
        messages.error(f"object {id_} does not exist")
        return False
    if item.kind.keyword != "primitive":
        messages.warning(f"element {id_} is not a primitive")
        return False
    expanded = expand_template(draft, item.element)
    if expanded is None:
        messages.warning(f"template for {id_} not defined")
        return False
    name = get_agent_name(expanded)
    known = get_agent(name)
    if known is None:
        messages.error(f"{name}: got no meta-data, does this RA exist?")
        messages.error(f"{name}: no resource agent found for {id_}")
        return True
    promotable = item.parent is not None and is_promotable(item.parent.element)
    pairs = (
        element for element in expanded.walk() if element.tag == "nvpair" and element.get("name") == "allow-migrate"
    )
    migrates = any(pair.get("value") == "true" for pair in pairs)
    implied = ["start", "stop"]
    implied += [*(("migrate_to", "migrate_from") if migrates else ()), *(("promote", "demote") if promotable else ())]
    changed = _apply_timeouts(item.element, known, [*implied, "monitor"])
    present = [op.get("name") for block in changed.all("operations") for op in block.all("op")]
    used = draft.inventory.copy_ids()
    for action in (action for action in implied if action not in present):
        advised = known.get_advised(action, "timeout")
        if advised:
            operation = Element("op", {"name": action, "timeout": advised, "interval": "0"})
            changed = append_operation(changed, operation.with_attributes({"id": make_id(operation, id_, used)}))
    if changed != item.element:
        draft.replace(item, changed)
    return True


def _apply_timeouts(primitive: Element, known: AgentMetadata, actions: list[str]) -> Element:
    def timed(operation: Element) -> Element:
        name = operation.get("name") or ""
        advised = known.get_advised(name, "timeout", operation.get("role"), operation.get("depth"))
        return operation.with_attributes({"timeout": advised}) if name in actions and advised else operation

    children = [
        child.with_children(map(timed, child.children)) if child.tag == "operations" else child
        for child in primitive.children
    ]
    return primitive.with_children(children)
