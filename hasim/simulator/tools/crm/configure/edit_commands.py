"""Commands of ``crm configure`` that change a part of an existing object."""

from hasim.core.cib import Element
from hasim.simulator.tools.crm.command_tree import CommandError
from hasim.simulator.tools.crm.configure.level import LEVEL
from hasim.simulator.tools.crm.language.draft_cib import DraftCib
from hasim.simulator.tools.crm.language.load import replace_objects
from hasim.simulator.tools.crm.language.object_index import CibObject
from hasim.simulator.tools.crm.language.parser.tokenizer import tokenize
from hasim.simulator.tools.crm.shell import CrmShell


@LEVEL.command("modgroup", "group_id subcmd prim_id [args ...]")
def modify_group(shell: CrmShell, arguments: list[str]) -> bool:
    """Change a group's members: ``modgroup GROUP {add ID [before|after ID] | remove ID}``."""
    group_id, action, resource, *place = arguments
    if action not in ("add", "remove"):
        shell.console.error(f"modgroup subcommand {action} unknown")
        return False
    draft = shell.require_draft()
    group, before, neighbor = _find_group_position(draft, group_id, action, resource, place)
    formatter = shell.make_formatter(draft)
    item = formatter.inventory.find(group_id)
    assert item is not None
    words = [word.text for word in tokenize(formatter.format_object(item, broken=False))]
    if action == "remove":
        words.remove(resource)
    else:
        index = words.index(neighbor, 2)
        words.insert(index if before else index + 1, resource)
    succeeded = replace_objects(draft, [group], " ".join(_format_arguments(word) for word in words))
    shell.flush_messages(draft.messages)
    return succeeded


def _format_arguments(word: str) -> str:
    return (
        "'" + word.replace("'", "'\\''") + "'" if not word or any(character in word for character in " \"'\\") else word
    )


def _find_group_position(
    draft: DraftCib, group_id: str, action: str, resource: str, place: list[str]
) -> tuple[CibObject, bool, str]:
    if place and action != "add":
        raise CommandError(f"Expected add (found {action})")
    if place and place[0] not in ("after", "before"):
        raise CommandError(f"Expected after|before (found {place[0]})")
    if place and len(place) != 2:
        raise CommandError(f"Expected 'after|before <id>' ({len(place)} arguments given)")
    group = draft.inventory.find(group_id)
    if group is None:
        raise CommandError(f"group {group_id} does not exist")
    if group.element.tag != "group":
        raise CommandError(f"element {group_id} is not a group")
    members = draft.list_members(group)
    neighbor = place[1] if place else members[-1]
    if neighbor not in members:
        raise CommandError(f"{neighbor} is not member of {group_id}")
    if action == "remove" and resource not in members:
        raise CommandError(f"{resource} is not member of {group_id}")
    return group, bool(place) and place[0] == "before", neighbor


@LEVEL.command("set", "path value")
def set_value(shell: CrmShell, arguments: list[str]) -> bool:
    """Set one value: ``set ID.[OPERATION.][INTERVAL.]NAME VALUE``."""
    path, value = arguments
    parts = path.split(".")
    if not 2 <= len(parts) <= 4:
        raise CommandError(f'Invalid path: "{path}"; Valid path: "id.[op_type.][interval.]name"')
    draft = shell.require_draft()
    item = draft.inventory.find(parts[0])
    if item is None:
        raise CommandError(f"Object {parts[0]} not found")
    owner, name = _find_value_owner(item, parts, path)
    changes = {"value": value} if len(parts) == 2 else {name: value}
    draft.cib = draft.cib.edit(owner, owner.with_attributes(changes))
    draft.touch(item)
    return True


def _find_value_owner(item: CibObject, parts: list[str], path: str) -> tuple[Element, str]:
    inner = [element for element in item.element.walk() if element is not item.element]
    name = parts[-1]
    if len(parts) == 2:
        pairs = [child for child in inner if child.tag == "nvpair" and child.get("name") == name]
        if not pairs:
            raise CommandError(f"Attribute not found: {path}")
        if len(pairs) != 1:
            raise CommandError(f"Expected 1 attribute named {name}, found {len(pairs)}")
        return pairs[0], name
    operations = [child for child in inner if child.tag == "op"]
    if len(parts) == 3:
        named = [operation for operation in operations if operation.get("name") == parts[1]]
        if not named:
            raise CommandError(f'Operation "{parts[1]}" not found for resource {parts[0]}')
        if len(named) > 1:
            raise CommandError(f"Should specify interval of {parts[1]}")
        return named[0], name
    exact = [operation for operation in operations if operation.id == "-".join(parts[:3])]
    if not exact:
        raise CommandError(f'Operation "{parts[1]}" interval "{parts[2]}" not found for resource {parts[0]}')
    return exact[0], name
