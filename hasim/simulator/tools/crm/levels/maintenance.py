"""The ``crm maintenance`` level, which controls maintenance mode for the cluster or a resource."""

from hasim.simulator.tools.crm.command_tree import CommandLevel, Function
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
