"""The ``crm maintenance`` level, which controls maintenance mode for the cluster or a resource."""

from __future__ import annotations

from hasim.simulator.tools.crm.command_tree import CommandError, CommandLevel, Function
from hasim.simulator.tools.crm.configure.commit import store
from hasim.simulator.tools.crm.language.create import create
from hasim.simulator.tools.crm.shell import CrmShell

LEVEL = CommandLevel("maintenance", "leave resources alone, and act on them by hand", needs_cib=True)


def _register_switch(value: str) -> Function:
    def run(shell: CrmShell, arguments: list[str]) -> bool:
        if arguments:
            return (
                shell.run_program("crm_resource", "-r", arguments[0], "--meta", "-p", "maintenance", "-v", value) == 0
            )
        draft = shell.get_draft()
        if draft is None:
            return False
        create(draft, ["property", f"maintenance-mode={value}"])
        shell.flush_messages(draft.messages)
        return store(shell, draft)

    return run


LEVEL.command("on", "[resource]", help="enable maintenance mode for a resource or the cluster: on [RESOURCE]")(
    _register_switch("true")
)
LEVEL.command("off", "[resource]", help="disable maintenance mode for a resource or the cluster: off [RESOURCE]")(
    _register_switch("false")
)


@LEVEL.command("action", "resource action [ssh]")
def run_action(shell: CrmShell, arguments: list[str]) -> bool:
    """Run an agent action manually while its resource is in maintenance mode: ``action RESOURCE ACTION [ssh]``."""
    from hasim.core.cib import Unsupported
    from hasim.simulator.tools.crm.language.object_kinds import RESOURCE_TAGS

    draft = shell.get_draft()
    item = draft.inventory.find(arguments[0]) if draft is not None else None
    if draft is None or item is None:
        raise CommandError(f"Resource not found: {arguments[0]}")
    if item.element.tag not in RESOURCE_TAGS:
        raise CommandError(f"Not a resource: {arguments[0]}")
    pairs = [pair for nvset in item.element.all("meta_attributes") for pair in nvset.all("nvpair")]
    values = [pair.get("value") for pair in pairs if pair.get("name") == "maintenance"]
    everything = draft.inventory.get_property("maintenance-mode") == "true"
    if not shell.preferences.force and not everything and (not values or any(value != "true" for value in values)):
        raise CommandError("Not in maintenance mode.")
    if len(arguments) > 2 and arguments[2] != "ssh":
        raise CommandError(f"Unknown argument: {arguments[2]}")
    raise Unsupported("crm maintenance action")
