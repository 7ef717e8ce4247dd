"""The level ``crm configure assist``: commands that make several edits of the configuration at once."""

from __future__ import annotations

from hasim.cib import Element
from hasim.tools.crm.command_tree import CommandError, CommandLevel
from hasim.tools.crm.language.agents import get_agent_name
from hasim.tools.crm.language.create import create
from hasim.tools.crm.language.draft_cib import DraftCib
from hasim.tools.crm.language.formatter.clauses import format_agent
from hasim.tools.crm.language.object_index import CibObject
from hasim.tools.crm.shell import CrmShell

LEVEL = CommandLevel("assist", "several edits of the configuration in one command", needs_cib=True)


def _make_unused_id(draft: DraftCib, prefix: str) -> str:
    number = 1
    while draft.inventory.find(f"{prefix}{number}") is not None:
        number += 1
    return f"{prefix}{number}"


@LEVEL.command("template", "[primitives ...]")
def create_template(shell: CrmShell, arguments: list[str]) -> bool:
    """create a template shared by primitives with the same agent: template PRIMITIVE..."""
    if not arguments:
        raise CommandError("Expected at least one primitive argument")
    draft = shell.require_draft()
    items: list[CibObject] = []
    for name in arguments:
        item = draft.inventory.find_resource(name)
        if item is None:
            raise CommandError(f"Primitive {name} not found")
        items.append(item)
    if any(item.kind.keyword != "primitive" for item in items):
        raise CommandError("Cannot create a template for the given resources")
    if all(item.element.get("template") for item in items):
        return True
    if len({get_agent_name(item.element) for item in items}) != 1:
        raise CommandError("Cannot template the given primitives")
    first = items[0].element
    name = _make_unused_id(draft, f"template-{(first.get('type') or '').lower()}-")
    succeeded = create(draft, ["rsc_template", name, format_agent(first)])
    shell.flush_messages(draft.messages)
    if not succeeded:
        raise CommandError("Error creating template")
    for id_ in [item.id for item in items]:
        item = draft.inventory.find_resource(id_)
        assert item is not None
        draft.replace(item, _apply_template(item.element, name))
    shell.console.info(f"{shell.qualified_name}: Template created: {name}")
    return True


def _apply_template(primitive: Element, name: str) -> Element:
    removals: dict[str, str | None] = {"class": None, "provider": None, "type": None}
    return primitive.with_attributes({**removals, "template": name})


@LEVEL.command("weak-bond", "[nodes ...]", aliases=("weak_bond",))
def create_weak_bond(shell: CrmShell, arguments: list[str]) -> None:
    """keep primitives on the same node without making them depend on each other: weak-bond PRIMITIVE PRIMITIVE..."""
    if len(arguments) < 2:
        raise CommandError("Need at least two arguments")
    draft = shell.require_draft()
    for name in arguments:
        item = draft.inventory.find_resource(name)
        if item is None:
            raise CommandError(f"Object not found: {name}")
        if item.kind.keyword != "primitive":
            raise CommandError(f"Object not primitive: {name}")
    constraint, dummy = _make_unused_id(draft, "place-constraint-"), _make_unused_id(draft, "place-dummy-")
    shell.console.out("Create weak bond / independent colocation")
    shell.console.out("The following elements will be created:")
    shell.console.out(f"   * Colocation constraint, ID: {constraint}")
    shell.console.out(f"   * Dummy resource, ID: {dummy}")
    create(draft, ["primitive", dummy, "ocf:heartbeat:Dummy"])
    create(draft, ["colocation", constraint, "inf:", "(", *arguments, ")", dummy])
    shell.flush_messages(draft.messages)
