"""`pcs config`, `pcs constraint`, `pcs property` and defaults in 0.9."""

import re

from hasim.core.cib import Cib, Element
from hasim.simulator.tools.pcs import node
from hasim.simulator.tools.pcs.alert import format_alerts
from hasim.simulator.tools.pcs.arguments import parse_assignments, parse_resource_reference
from hasim.simulator.tools.pcs.cib_edits import set_values
from hasim.simulator.tools.pcs.cluster.corosync_conf import load_corosync_conf
from hasim.simulator.tools.pcs.cluster.quorum import format_quorum
from hasim.simulator.tools.pcs.command_registry import Function, command
from hasim.simulator.tools.pcs.config import print_header
from hasim.simulator.tools.pcs.config_text import get_pairs, indent_lines
from hasim.simulator.tools.pcs.constraint import validation
from hasim.simulator.tools.pcs.constraint.colocation_and_order import add_colocation
from hasim.simulator.tools.pcs.constraint.config_text import LocationFormatter
from hasim.simulator.tools.pcs.constraint.general_commands import format_colocations, format_orders, format_tickets
from hasim.simulator.tools.pcs.invocation import Invocation
from hasim.simulator.tools.pcs.property import set_properties, show_config, unset_properties
from hasim.simulator.tools.pcs.release_0_9.resource import format_all_resources
from hasim.simulator.tools.pcs.releases import PcsRelease
from hasim.simulator.tools.pcs.resource.defaults import OVERRIDDEN
from hasim.simulator.tools.pcs.roles import restore_legacy_roles
from hasim.simulator.tools.pcs.stonith import sbd
from hasim.simulator.tools.pcs.stonith.level import format_levels

_ONLY = (PcsRelease.V0_9,)
_FORMATTERS = {"order": format_orders, "colocation": format_colocations, "ticket": format_tickets}


class _LegacyLocationFormatter(LocationFormatter):
    """A formatter that prints one line per location constraint, without headings for allowed and banned nodes."""

    def format_groups(self, constraints: list[Element], good: str, bad: str, *, by_node: bool) -> list[str]:
        lines = [
            line.replace("(role:", "(role: ") for line in super().format_groups(constraints, good, bad, by_node=by_node)
        ]
        if by_node:
            return [re.sub(r"Resource: (\S+)", r"\1", line) for line in lines]
        heading, merged = "", []
        for line in lines:
            if line.strip() in (good, bad):
                heading = line
            else:
                merged.append(f"{heading} {line.strip().removeprefix('Node: ')}")
        return merged


def _format_locations(run: Invocation, words: list[str], *, with_ids: bool) -> list[str]:
    formatter = _LegacyLocationFormatter(run.cib, run.context.now, with_ids=with_ids, expired=True, check=False)
    if words[:1] == ["nodes"]:
        return ["Location Constraints:", *formatter.format_by_node(set(words[1:]))]
    return ["Location Constraints:", *formatter.format_by_resource(set(map(parse_resource_reference, words[1:])))]


def _format_constraints(run: Invocation, *, with_ids: bool) -> list[str]:
    others = [line for formatter in _FORMATTERS.values() for line in formatter(run.cib, with_ids=with_ids)]
    return [*_format_locations(run, [], with_ids=with_ids), *others]


def _print_constraints(run: Invocation, lines: list[str]) -> None:
    run.out(restore_legacy_roles("\n".join(lines)))


@command("constraint show|list", options="-f --full", default_of="constraint", only=_ONLY)
def show_constraints(run: Invocation, words: list[str]) -> None:
    """Show all constraints."""
    _print_constraints(run, _format_constraints(run, with_ids="--full" in run.options))


@command(
    "constraint location show",
    "[resources [<resource>...] | nodes [<node>...]]",
    options="-f --full",
    default_of="constraint location",
    only=_ONLY,
)
def show_locations(run: Invocation, words: list[str]) -> None:
    """Show location constraints, by resource or by node."""
    _print_constraints(run, _format_locations(run, words, with_ids="--full" in run.options))


def _register_listing(kind: str) -> None:
    def show(run: Invocation, words: list[str]) -> None:
        _print_constraints(run, _FORMATTERS[kind](run.cib, with_ids="--full" in run.options))

    show.__doc__ = f"Show {kind} constraints."
    command(f"constraint {kind} show", options="-f --full", default_of=f"constraint {kind}", only=_ONLY)(show)


for _kind in _FORMATTERS:
    _register_listing(_kind)


@command(
    "constraint colocation add",
    "[master|slave] <resource> [with] [master|slave] <resource> [<score>] [<option>=<value>...] [id=<id>]",
    options="-f --force",
    only=_ONLY,
)
def colocate(run: Invocation, words: list[str]) -> None:
    """Run one resource on the node of another, or on a different node if the score is negative."""
    omits_with = len(words) == 2 or (len(words) > 2 and (validation.is_score(words[2]) or "=" in words[2]))
    add_colocation(run, [words[0], "with", *words[1:]] if omits_with else words)


@command("property set", "[--node <node>] <name>=<value>...", options="--force --node -f", only=_ONLY)
def set_property(run: Invocation, words: list[str]) -> None:
    """Set cluster properties or, with --node, node attributes. An empty value removes an attribute."""
    if "--node" in run.options and words:
        return node.manage_attributes(run, [run.options["--node"], *words])
    return set_properties(run, words)


@command("property unset", "[--node <node>] <name>...", options="--force --node -f", only=_ONLY)
def unset_property(run: Invocation, words: list[str]) -> None:
    """Remove cluster properties or, with --node, node attributes."""
    if "--node" in run.options:
        return set_property(run, [f"{word}=" for word in words])
    return unset_properties(run, words)


@command(
    "property list|show",
    "[<property> | --all | --defaults]",
    options="--defaults --all -f",
    default_of="property",
    only=_ONLY,
)
def show_properties(run: Invocation, words: list[str]) -> None:
    """Show the cluster properties and the node attributes."""
    show_config(run, words)
    if not words and any(
        get_pairs(nvset) for entry in run.cib.nodes.children for nvset in entry.all("instance_attributes")
    ):
        node.manage_attributes(run, [])


def _register_sbd_command(path: str, arguments: str, function: Function) -> None:
    """Register a command that takes its watchdog and device as options instead of arguments."""

    def run_it(run: Invocation, words: list[str]) -> None:
        given = [f"{name[2:]}={run.options[name]}" for name in ("--watchdog", "--device") if name in run.options]
        function(run, [*given, *words])

    run_it.__doc__ = function.__doc__
    command(f"stonith sbd {path}", arguments, options="--force", only=_ONLY)(run_it)


_register_sbd_command("enable", "[--watchdog=<path>] [--device=<path>] [<SBD option>=<value>...]", sbd.enable)
_register_sbd_command("device setup", "--device=<path> [<option>=<value>...]", sbd.set_up_device)


def _format_defaults(cib: Cib, section: str) -> list[str]:
    pairs = [pair for nvset in cib.section(section).all("meta_attributes") for pair in get_pairs(nvset)]
    return [f"{name}={value}" for name, value in pairs] or ["No defaults set"]


def _register_defaults(path: str, section: str) -> None:
    def manage(run: Invocation, words: list[str]) -> None:
        """Show the defaults, or set them; an empty value removes one."""
        cib, pairs = run.cib, list(parse_assignments(words).items())
        if not pairs:
            return run.out("\n".join(_format_defaults(cib, section)))
        run.warn(OVERRIDDEN)
        cib = cib.with_section(cib.section(section))
        return run.store(set_values(cib, cib.section(section), "meta_attributes", pairs, set_id=f"{section}-options"))

    command(f"{path} *", "[<name>=<value>...]", options="-f", default_of=path, only=_ONLY)(manage)


_register_defaults("resource defaults", "rsc_defaults")
_register_defaults("resource op defaults", "op_defaults")


@command("config show", options="-f --corosync_conf", default_of="config", only=_ONLY, nargs=0)
def show_all(run: Invocation, words: list[str]) -> None:
    """Show the whole configuration."""
    print_header(run)
    cib = run.cib
    lines = ["", "Resources:", *format_all_resources(run, stonith=False), ""]
    lines += ["Stonith Devices:", *format_all_resources(run, stonith=True)]
    run.out("\n".join([*lines, "Fencing Levels:", *indent_lines(format_levels(cib)), ""]))
    _print_constraints(run, _format_constraints(run, with_ids=True))
    lines = [
        "",
        *format_alerts(cib),
        "",
        "Resources Defaults:",
        *indent_lines(_format_defaults(cib, "rsc_defaults"), 1),
    ]
    run.out("\n".join([*lines, "Operations Defaults:", *indent_lines(_format_defaults(cib, "op_defaults"), 1), ""]))
    show_properties(run, [])
    if load_corosync_conf(run) is not None:
        run.out("\n".join(["", "Quorum:", *indent_lines(format_quorum(run))]))
