"""``crm configure`` commands for the whole CIB: schema, upgrade, and simulation."""

from __future__ import annotations

from hasim.core.cib import Unsupported
from hasim.simulator.tools.crm.arguments import parse_simulation_options
from hasim.simulator.tools.crm.command_tree import CommandError
from hasim.simulator.tools.crm.configure.level import LEVEL
from hasim.simulator.tools.crm.language.schema import SCHEMAS, CibSchema
from hasim.simulator.tools.crm.language.validation import expand_template
from hasim.simulator.tools.crm.shell import CrmShell


@LEVEL.command("schema", "[schema_st]")
def show_or_set_schema(shell: CrmShell, arguments: list[str]) -> bool:
    """Show or change the schema."""
    draft = shell.require_draft()
    name = draft.cib.root.get("validate-with") or ""
    if not arguments:
        shell.console.out(name)
        return True
    wanted = arguments[0]
    if wanted == name:
        shell.console.info(f"already using schema {name}")
        return True
    if wanted not in SCHEMAS:
        shell.report_missing_schema(wanted)
        shell.console.error(f"schema {wanted} does not exist")
        return False
    unsupported = [item for item in draft.inventory.items if not CibSchema(wanted).has_tag(item.kind.tag)]
    for item in unsupported:
        shell.console.error(f"Element '{item.element.tag}' is not supported by the RNG schema {wanted}")
    if unsupported:
        shell.console.error(f"Schema {wanted} conflicts with current configuration")
    else:
        draft.cib = draft.cib.with_root_attributes({"validate-with": wanted})
    return True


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


@LEVEL.command("validate-all", "rsc", aliases=("validate_all",))
def validate_all(shell: CrmShell, arguments: list[str]) -> bool:
    """Validate a primitive's parameters with its agent."""
    name = arguments[0]
    draft = shell.require_draft()
    item = draft.inventory.find(name)
    if item is None:
        raise CommandError(f"Not found: {name}")
    if item.kind.keyword != "primitive":
        raise CommandError(f"Not a primitive: {name}")
    expanded = expand_template(draft, item.element)
    if expanded is None:
        raise CommandError(f"No resource template {item.element.get('template')} for {name}")
    raise Unsupported("crm configure validate-all", "primitive", name)


@LEVEL.command("rsctest", "[args ...]")
def test_resources(shell: CrmShell, arguments: list[str]) -> bool:
    """test resources by starting and stopping them outside the cluster's control"""
    inventory = shell.require_draft().inventory
    missing = [argument for argument in arguments if inventory.find(argument) is None]
    for name in missing:
        shell.console.error(f"element {name} does not exist")
    if missing:
        return False
    if not arguments:
        shell.console.error("specify at least one resource")
        return False
    raise Unsupported("crm configure rsctest")
