"""`pcs stonith`: fence devices, fencing and its history."""

from hasim.core.cib import Unsupported
from hasim.simulator.tools.crm.language.agents import format_agent_hint, list_agent_names
from hasim.simulator.tools.pcs.arguments import group_by_keyword, parse_assignments, parse_operations
from hasim.simulator.tools.pcs.command_registry import command, register_unsupported
from hasim.simulator.tools.pcs.config_text import indent_lines
from hasim.simulator.tools.pcs.errors import PcsError, PcsUsageError
from hasim.simulator.tools.pcs.invocation import Invocation
from hasim.simulator.tools.pcs.resource.agent_metadata import AgentName, format_missing_agent, resolve_agent
from hasim.simulator.tools.pcs.resource.create import mark_stopped
from hasim.simulator.tools.pcs.resource.delete import delete_resources
from hasim.simulator.tools.pcs.resource.disable import disable
from hasim.simulator.tools.pcs.resource.primitive import make_primitive
from hasim.simulator.tools.pcs.resource.show import show_config, show_status
from hasim.simulator.tools.pcs.resource.state import cleanup, enable, refresh, show_failcounts
from hasim.simulator.tools.pcs.resource.update import add_op, delete_op, set_meta, update_resource
from hasim.simulator.tools.pcs.resource.wait import wait_for
from hasim.simulator.tools.pcs.stonith.deprecation import warn_about_resource
from hasim.simulator.tools.pcs.stonith.level import format_levels

_KEYWORDS = ("op", "meta", "clone", "promotable", "bundle")


@command(
    "stonith create",
    "<stonith id> <type> [<parameter>=<value>]... [op <action> <option>=<value>...]... [meta <name>=<value>...]",
    options="--before --after --group --force --disabled --no-default-ops --agent-validation --wait -f",
)
def create(run: Invocation, words: list[str]) -> None:
    """Create a fence device."""
    if "--group" in run.options:
        raise Unsupported("pcs stonith create --group")
    if len(words) < 2:
        raise PcsUsageError
    id, type_ = words[:2]
    groups = group_by_keyword(words[2:], _KEYWORDS)
    flat = {keyword: [word for word_list in lists for word in word_list] for keyword, lists in groups.items()}
    meta, parameters = parse_assignments(flat.get("meta", [])), parse_assignments(flat.get("", []))
    described = parse_operations(groups.get("op", []))
    if ":" in type_:
        run.fail(
            f"Invalid stonith agent name '{type_}'. Write it without a colon or a prefix, "
            "as 'pcs stonith list' shows it."
        )
    agent = resolve_agent(AgentName("stonith", "", type_))
    if agent.agent is None:
        run.report_unknown(format_missing_agent(agent.name))
        run.raise_if_failed(format_agent_hint(str(agent.name), omit="stonith:"))
    defaults = "--no-default-ops" not in run.options
    primitive = make_primitive(run, id, agent, parameters, described, meta, default_operations=defaults, kind="stonith")
    cib = run.cib
    if "--disabled" in run.options:
        primitive = mark_stopped(cib, primitive)
    run.store(cib.with_section(cib.resources.with_child(primitive)))
    wait_for(run, id, running="--disabled" not in run.options)


@command(
    "stonith update",
    "<stonith id> [<parameter>=<value>]...",
    options="-f --wait --force --agent-validation",
    min_args=1,
)
def update(run: Invocation, words: list[str]) -> None:
    """Change a fence device. An empty value removes a parameter."""
    warn_about_resource(run, [words[0]], "pcs resource update")
    update_resource(run, words)


@command("stonith meta", "<stonith id> <name>=<value>...", options="-f --force --wait", min_args=1)
def update_meta(run: Invocation, words: list[str]) -> None:
    """Set meta-attributes of a fence device."""
    warn_about_resource(run, [words[0]], "pcs resource meta")
    set_meta(run, words)


@command("stonith delete|remove", "<stonith id>...", options="-f --force")
def delete(run: Invocation, words: list[str]) -> None:
    """Delete a fence device."""
    warn_about_resource(run, words, "pcs resource delete")
    delete_resources(run, words)


@command("stonith op add", "<stonith id> <action> [<option>=<value>]...", options="-f --force", min_args=1)
def add_device_op(run: Invocation, words: list[str]) -> None:
    """Add an operation to a fence device."""
    warn_about_resource(run, [words[0]], "pcs resource op add")
    add_op(run, words)


@command(
    "stonith op delete|remove", "<stonith id> <action> [<option>=<value>]... | <operation id>", options="-f", min_args=1
)
def delete_device_op(run: Invocation, words: list[str]) -> None:
    """Remove an operation from a fence device."""
    warn_about_resource(run, [words[0]], "pcs resource op delete")
    delete_op(run, words)


@command("stonith config", "[<stonith id>...]", options="-f --output-format")
def show_device_config(run: Invocation, words: list[str]) -> None:
    """Show the configuration of fence devices."""
    show_config(run, words, stonith=True)
    _show_levels(run)


@command("stonith status", "[<stonith id>] [node=<node>]", options="-f --hide-inactive", default_of="stonith")
def show_device_status(run: Invocation, words: list[str]) -> None:
    """Show where fence devices run."""
    show_status(run, words, stonith=True)
    if not words:
        _show_levels(run)


def _show_levels(run: Invocation) -> None:
    levels = format_levels(run.cib)
    if levels:
        run.out("\n".join(["", "Fencing Levels:", *indent_lines(levels, 1)]))


@command("stonith enable", "<stonith id>...", options="--wait -f")
def enable_devices(run: Invocation, words: list[str]) -> None:
    """Enable fence devices."""
    warn_about_resource(run, words, "pcs resource enable")
    enable(run, words)


@command("stonith disable", "<stonith id>...", options="--wait -f")
def disable_devices(run: Invocation, words: list[str]) -> None:
    """Disable fence devices, so that the cluster cannot use them."""
    warn_about_resource(run, words, "pcs resource disable")
    disable(run, words)


command("stonith cleanup", "[<stonith id>] [node=<node>]", options="--strict")(cleanup)
command("stonith refresh", "[<stonith id>] [node=<node>]", options="--force --full --strict")(refresh)
command("stonith failcount show", "[<stonith id>] [node=<node>]", options="--full -f", default_of="stonith failcount")(
    show_failcounts
)


@command("stonith list", "[<text in the name>]", options="--nodesc", max_args=1)
def list_agents(run: Invocation, words: list[str]) -> None:
    """List fence agents. Only their names are shown, because descriptions are not simulated."""
    names = [name.removeprefix("stonith:") for name in list_agent_names() if name.startswith("stonith:")]
    chosen = [name for name in names if not words or words[0].lower() in name.lower()]
    if not chosen:
        raise PcsError("No stonith agents matching the filter.")
    run.out("\n".join(chosen))


@command("stonith fence", "<node>", options="--off")
def fence(run: Invocation, words: list[str]) -> None:
    """Fence a node by rebooting it or, with --off, by powering it off."""
    if len(words) != 1:
        raise PcsError("must specify one (and only one) node to fence")
    action = "-F" if "--off" in run.options else "-B"
    code, text = run.run_program("stonith_admin", action, words[0])
    if code:
        raise PcsError(f"unable to fence '{words[0]}'\n{text}")
    run.err(f"Node: {words[0]} fenced")


@command("stonith confirm", "<node>", options="--force --yes")
def confirm(run: Invocation, words: list[str]) -> None:
    """Confirm that a node is powered off. Without a terminal, --force is required."""
    if len(words) != 1:
        raise PcsError("must specify one (and only one) node to confirm fenced")
    danger = format_confirm_warning(words[0])
    run.confirm(danger)
    if run.is_confirmed:
        run.warn(danger)
    confirm_fencing(run, words[0])


def format_confirm_warning(node: str) -> str:
    """Return the warning about confirming that a node is powered off."""
    return (
        f"If node '{node}' is not powered off or it does have access to shared resources, data corruption and/or "
        "cluster failure may occur"
    )


def confirm_fencing(run: Invocation, node: str) -> None:
    """Tell the fencer that a node is powered off."""
    code, text = run.run_program("stonith_admin", "-C", node)
    if code:
        raise PcsError(f"unable to confirm fencing of node '{node}'\n{text}")
    run.out(f"Node: {node} confirmed fenced")


@command("stonith history", "[show [<node>]] | cleanup [<node>] | update", options="", default_of=None)
def manage_history(run: Invocation, words: list[str]) -> None:
    """Show or clear the fencing history."""
    verb = words[0] if words else "show"
    node = words[1] if len(words) > 1 else "*"
    if verb not in ("show", "cleanup", "update") or len(words) > 2:
        raise PcsUsageError
    options = ["--history", node, "--verbose"] if verb == "show" else ["--history", node, "--cleanup"]
    if verb == "update":
        options = ["--history", "*", "--broadcast"]
    code, text = run.run_program("stonith_admin", *options)
    if code:
        raise PcsError(text.strip() or "unable to read the fencing history")
    run.out(text.rstrip("\n"))


register_unsupported(
    "stonith update-scsi-devices",
    "Update the disks of a SCSI fence device without restarting resources.",
    "--skip-offline",
)
