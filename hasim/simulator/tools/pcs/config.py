"""`pcs config`: prints the whole configuration."""

from hasim.core.cib import Cib
from hasim.simulator.tools.pcs.alert import format_alerts
from hasim.simulator.tools.pcs.cluster.corosync_conf import get_cluster_name, load_corosync_conf
from hasim.simulator.tools.pcs.cluster.quorum import format_quorum
from hasim.simulator.tools.pcs.command_registry import command, register_unsupported
from hasim.simulator.tools.pcs.config_text import indent_lines
from hasim.simulator.tools.pcs.constraint.config_text import format_locations
from hasim.simulator.tools.pcs.constraint.general_commands import format_colocations, format_orders, format_tickets
from hasim.simulator.tools.pcs.errors import PcsError
from hasim.simulator.tools.pcs.invocation import Invocation
from hasim.simulator.tools.pcs.property import get_configured_properties
from hasim.simulator.tools.pcs.resource.defaults import format_defaults
from hasim.simulator.tools.pcs.resource.show import format_config
from hasim.simulator.tools.pcs.status.show import show_configured_nodes
from hasim.simulator.tools.pcs.stonith.level import format_levels
from hasim.simulator.tools.pcs.tag import format_tags


@command("config show", "", options="-f --corosync_conf", default_of="config", nargs=0)
def show(run: Invocation, words: list[str]) -> None:
    """Show the whole configuration."""
    print_header(run)
    run.out("")
    cib = run.cib
    lines = ["Resources:", *indent_lines(format_config(run, stonith=False)), "", "Stonith Devices:"]
    lines += [*indent_lines(format_config(run, stonith=True)), "Fencing Levels:", *indent_lines(format_levels(cib)), ""]
    run.out(
        "\n".join(
            [*lines, *_format_constraints(run, cib), "", *format_alerts(cib), "", *_format_remaining_sections(run, cib)]
        )
    )
    if load_corosync_conf(run) is not None:
        run.out("\n".join(["", "Quorum:", *indent_lines(format_quorum(run))]))


def print_header(run: Invocation) -> None:
    """Print the name of the cluster and its nodes."""
    run.out(f"Cluster Name: {_format_name(run)}")
    show_configured_nodes(run)
    load_corosync_conf(run)  # This raises PcsError if the --corosync_conf file is missing.


def _format_name(run: Invocation) -> str:
    try:
        return get_cluster_name(run)
    except PcsError:
        return ""


def _format_constraints(run: Invocation, cib: Cib) -> list[str]:
    locations = format_locations(cib, run.context.now, with_ids=True, expired=True, check=False)
    return [
        *locations,
        *format_orders(cib, with_ids=True),
        *format_colocations(cib, with_ids=True),
        *format_tickets(cib, with_ids=True),
    ]


def _format_defaults(run: Invocation, section: str) -> list[str]:
    return format_defaults(run, section, with_ids=True, expired=False, check=False)


def _format_remaining_sections(run: Invocation, cib: Cib) -> list[str]:
    lines = ["Resources Defaults:", *indent_lines(_format_defaults(run, "rsc_defaults"))]
    lines += ["Operations Defaults:", *indent_lines(_format_defaults(run, "op_defaults")), ""]
    lines += [
        "Cluster Properties:",
        *(f" {name}: {value}" for name, value in get_configured_properties(cib).items()),
        "",
        "Tags:",
    ]
    tags = cib.section("tags").all("tag")
    return [*lines, *(indent_lines(format_tags(tags), 1) if tags else [" No tags defined"])]


register_unsupported("config backup|restore", "Back up or restore the configuration.", "--force --local")
register_unsupported("config checkpoint", "List, view, or restore earlier versions of the CIB.", "-f")
