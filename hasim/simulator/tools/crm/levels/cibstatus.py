"""The ``crm cibstatus`` level, which edits a copy of the status section to simulate the cluster's response."""

from __future__ import annotations

from hasim.core.cib import Cib, CibError, write_xml
from hasim.core.cib.cluster_connection import NotConnectedError
from hasim.data import load_toml
from hasim.simulator.tools.common.shadow_cib import get_shadow_path
from hasim.simulator.tools.crm.arguments import parse_simulation_options
from hasim.simulator.tools.crm.command_tree import CommandError, CommandLevel, Function
from hasim.simulator.tools.crm.shell import CrmShell, EditableCibStatus

LEVEL = CommandLevel("cibstatus", "what-if: a copy of the cluster's status to change and to simulate")

_EXIT_CODES: dict[str, str] = load_toml("crmsh")["exit-codes"]
_STATUS_CODES = {"pending": "-1", "done": "0", "cancelled": "1", "timeout": "2", "notsupported": "3", "error": "4"}
_NODE_STATES = {"online": "-u", "offline": "-d", "unclean": "-f"}
_TICKET_ACTIONS = {"grant": "-g", "revoke": "-r", "standby": "-b", "activate": "-e"}
_FILE = "/tmp/crm-cibstatus.xml"
_TRUE, _FALSE = ("yes", "true", "on", "1"), ("no", "false", "off", "0")


def _get_scratch_status(shell: CrmShell) -> EditableCibStatus:
    """Return the editable status, loading it on first use. An unmodified copy of the live CIB is always reloaded."""
    state = shell.scratch_status
    if not state.origin:
        state.origin = f"shadow:{shell.shadow}" if shell.shadow else "live"
    if state.cib is None or (state.origin == "live" and not state.changes):
        state.cib = _read(shell, state.origin)
    return state


def _resolve_path(shell: CrmShell, source: str) -> str:
    if source.startswith("shadow:"):
        return get_shadow_path(shell.context, source.removeprefix("shadow:"))
    return shell.context.resolve_path(source)


def _read(shell: CrmShell, source: str) -> Cib | None:
    try:
        if source == "live":
            return shell.context.cluster.query()
        return Cib.parse(shell.context.files.read(_resolve_path(shell, source)))
    except (NotConnectedError, OSError, CibError):
        return None


@LEVEL.command("load", "org")
def load(shell: CrmShell, arguments: list[str]) -> bool:
    """Load the status from another source: ``load {FILE|shadow:SHADOW|live}``."""
    cib = _read(shell, arguments[0])
    if cib is None or cib.root.first("status") is None:
        shell.console.error("the cib contains no status")
        return False
    shell.scratch_status = EditableCibStatus(arguments[0], cib)
    return True


@LEVEL.command("save", "[dest]")
def save(shell: CrmShell, arguments: list[str]) -> bool:
    """Write the changed status to a file: ``save [FILE|shadow:SHADOW]``."""
    state = _get_scratch_status(shell)
    if not state.changes:
        shell.console.info("apparently you didn't modify status")
        return False
    target = arguments[0] if arguments else state.origin
    if target == "live" or state.cib is None:
        shell.console.warning("cannot save status to the cluster")
        return False
    path = _resolve_path(shell, target)
    present = _read(shell, target) if shell.context.files.exists(path) else state.cib
    if present is None:
        shell.console.error(f"{target} exists, but no cib inside")
        return False
    shell.context.files.write(path, present.with_section(state.cib.status).text())
    return True


@LEVEL.command("origin")
def show_origin(shell: CrmShell, arguments: list[str]) -> None:
    """Show the source of the status."""
    state = shell.scratch_status
    shell.console.out(state.origin + (" (modified)" if state.changes else ""))


@LEVEL.command("show", "[changed]")
def show(shell: CrmShell, arguments: list[str]) -> bool:
    """Show the status section or the changes to it."""
    if arguments and arguments[0] != "changed":
        raise CommandError(f"Expected 'changed', got '{arguments[0]}'")
    if arguments:
        for name, description in shell.scratch_status.changes.items():
            shell.console.out(f"{name} {description}")
        return True
    cib = _get_scratch_status(shell).cib
    if cib is None:
        return False
    shell.console.page(write_xml(cib.status) + "\n")
    return True


def _inject(shell: CrmShell, name: str, description: str, *options: str) -> bool:
    state = _get_scratch_status(shell)
    if state.cib is None:
        return False
    shell.context.files.write(_FILE, state.cib.text())
    code, _, _ = shell.capture("crm_simulate", "-x", _FILE, "-I", _FILE, *options)
    state.cib = Cib.parse(shell.context.files.read(_FILE))
    shell.context.files.remove(_FILE)
    if code == 0:
        state.changes[name] = description
    return code == 0


@LEVEL.command("quorum", "opt")
def set_quorum(shell: CrmShell, arguments: list[str]) -> bool:
    """Set whether the partition has quorum: ``quorum {yes|no}``."""
    word = arguments[0].lower()
    if word not in (*_TRUE, *_FALSE):
        raise CommandError(f"{arguments[0]}: bad boolean option")
    value = "true" if word in _TRUE else "false"
    return _inject(shell, "quorum:", value, f"--quorum={value}")


@LEVEL.command("node", "node state")
def set_node_state(shell: CrmShell, arguments: list[str]) -> bool:
    """Change the state of the node with this ID: ``node ID {online|offline|unclean}``."""
    name, wanted = arguments
    cib = _get_scratch_status(shell).cib
    if wanted not in _NODE_STATES:
        shell.console.error(f"unknown state {wanted}")
        return False
    states = (
        [node_state for node_state in cib.status.all("node_state") if node_state.id == name] if cib is not None else []
    )
    if not states:
        shell.console.info(f"node {name} created")
        return False
    return _inject(shell, name, wanted, _NODE_STATES[wanted], states[0].get("uname") or name)


@LEVEL.command("ticket", "ticket subcmd")
def set_ticket(shell: CrmShell, arguments: list[str]) -> bool:
    """Change a ticket: ``ticket TICKET {grant|revoke|activate|standby}``."""
    name, action = arguments
    if action not in _TICKET_ACTIONS:
        shell.console.error(f"unknown ticket command {action}")
        return False
    return _inject(shell, name, action, _TICKET_ACTIONS[action], name)


@LEVEL.command("op", "op rsc rc [op_status] [node]")
def set_operation_result(shell: CrmShell, arguments: list[str]) -> bool:
    """Change an operation's result: ``op OPERATION RESOURCE EXIT_CODE [STATUS] [NODE]``."""
    name, resource, code, *more = arguments
    number = _EXIT_CODES.get(code, code)
    if not number.isdecimal():
        raise CommandError(f"Invalid exit code '{number}'")
    status = _STATUS_CODES.get(more[0], more[0]) if more else ""
    if status and not status.isdecimal():
        raise CommandError(f"Invalid operation status '{status}'")
    node_name = more[1] if len(more) > 1 else ""
    action, _, interval = name.partition(":")
    if name == "monitor":  # The real crm fails to find a resource's only monitor because of a lookup bug.
        shell.console.error("need interval for the monitor op")
        return False
    if not node_name:
        shell.console.error(f"operation {name} not found")
        return False
    action, interval = ("monitor", "0") if name == "probe" else (action, interval or "0")
    how = "-i" if status == "0" else "-F"
    done = f"rc={number}" + (f",op-status={status}" if status else "")
    spec = f"{resource}_{action}_{interval}@{node_name}={number}"
    return _inject(shell, f"{node_name}:{resource}:{name}", done, how, spec)


def _run_simulation(flag: str) -> Function:
    def run(shell: CrmShell, arguments: list[str]) -> bool:
        options = parse_simulation_options(shell, arguments)
        state = _get_scratch_status(shell)
        if options is None or state.cib is None:
            return False
        shell.context.files.write(_FILE, state.cib.text())
        code = shell.run_program("crm_simulate", flag, "-x", _FILE, *options)
        shell.context.files.remove(_FILE)
        return code == 0

    return run


LEVEL.command("run", "[args ...]", help="show what the cluster would do: run [nograph] [scores] [utilization]")(
    _run_simulation("-R")
)
LEVEL.command(
    "simulate", "[args ...]", help="show what the cluster would do and the resulting status: simulate [scores]"
)(_run_simulation("-S"))
