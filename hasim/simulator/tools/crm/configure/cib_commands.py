"""``crm configure`` commands for the whole CIB: upgrade and simulation."""

from hasim.simulator.tools.crm.arguments import parse_simulation_options
from hasim.simulator.tools.crm.command_tree import CommandError
from hasim.simulator.tools.crm.configure.level import LEVEL
from hasim.simulator.tools.crm.shell import CrmShell


@LEVEL.command("upgrade", "[force]")
def upgrade(shell: CrmShell, arguments: list[str]) -> bool:
    """Upgrade the configuration to the latest schema."""
    if arguments and arguments[0] != "force":
        raise CommandError("Expected 'force' or no argument")
    if not arguments and not shell.preferences.force:
        return True
    return shell.run_program("cibadmin", "--upgrade", "--force") == 0


@LEVEL.command("ptest", "[args ...]", aliases=("simulate",))
def simulate(shell: CrmShell, arguments: list[str]) -> bool:
    """Show what the cluster would do after a commit: ``simulate [scores] [utilization] [actions] [nograph]``."""
    draft = shell.require_draft()
    chosen = parse_simulation_options(shell, arguments)
    if chosen is None:
        return False
    path = "/tmp/crm-simulate.xml"
    options = ["-x", path, "-S", *chosen]
    shell.context.files.write(path, draft.cib.text())
    status, text, error = shell.capture("crm_simulate", *options)
    shell.context.files.remove(path)
    if status:
        shell.console.warning(f"Simulation was unsuccessful (RC={status}).")
    if text or error:
        shell.console.out((error + text).strip())
    return True
