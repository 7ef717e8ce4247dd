"""`pcs config` and `pcs property config` in 0.12, which omit empty sections."""

from hasim.core.cib import Cib
from hasim.simulator.tools.pcs.alert import format_alerts
from hasim.simulator.tools.pcs.cluster.corosync_conf import load_corosync_conf
from hasim.simulator.tools.pcs.cluster.quorum import format_quorum
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.config import print_header
from hasim.simulator.tools.pcs.config_text import format_nvset, indent_lines
from hasim.simulator.tools.pcs.errors import PcsError
from hasim.simulator.tools.pcs.invocation import Invocation
from hasim.simulator.tools.pcs.property import get_configured_properties, get_default_properties, show_defaults
from hasim.simulator.tools.pcs.quoting import format_pairs
from hasim.simulator.tools.pcs.release_0_12.constraint import ConstraintListing
from hasim.simulator.tools.pcs.releases import PcsRelease
from hasim.simulator.tools.pcs.resource.defaults import format_defaults
from hasim.simulator.tools.pcs.resource.show import format_config
from hasim.simulator.tools.pcs.stonith.level import format_levels
from hasim.simulator.tools.pcs.tag import format_tags

_ONLY = (PcsRelease.V0_12,)


def _format_properties(cib: Cib) -> list[str]:
    nvset = cib.crm_config.first("cluster_property_set")
    return [] if nvset is None else format_nvset("Cluster Properties", nvset)


@command("property config", "[<property>... | --all]", options="--defaults --all -f", default_of="property", only=_ONLY)
def show_properties(run: Invocation, words: list[str]) -> None:
    """Show the properties that are set, or the named ones, or all of them."""
    if "--defaults" in run.options:
        return show_defaults(run, words)
    if words and "--all" in run.options:
        raise PcsError("cannot specify properties when using '--all'")
    lines = _format_properties(run.cib)
    if words or "--all" in run.options:
        configured = get_configured_properties(run.cib)
        pairs = sorted(
            item for item in (get_default_properties() | configured).items() if item[0] in words or not words
        )
        texts = (format_pairs([pair])[0] + " (default)" * (pair[0] not in configured) for pair in pairs)
        lines = [lines[0] if lines else "Cluster Properties:", *indent_lines(texts)]
    for line in lines:
        run.out(line)
    return None


@command("config show", options="-f --corosync_conf", default_of="config", only=_ONLY, nargs=0)
def show_all(run: Invocation, words: list[str]) -> None:
    """Show the whole configuration."""
    print_header(run)
    cib = run.cib
    resource_defaults, operation_defaults = (
        format_defaults(run, section, with_ids=True, expired=False, check=False)
        for section in ("rsc_defaults", "op_defaults")
    )
    quorum = format_quorum(run) if load_corosync_conf(run) is not None else []
    sections = (
        ["Resources:", *indent_lines(format_config(run, stonith=False))],
        ["Stonith Devices:", *indent_lines(format_config(run, stonith=True))],
        ["Fencing Levels:", *indent_lines(format_levels(cib))],
        ConstraintListing(run, with_ids=True, expired=True).format_kinds(),
        format_alerts(cib) if cib.section("alerts").all("alert") else [],
        ["Resources Defaults:", *indent_lines(resource_defaults)],
        ["Operations Defaults:", *indent_lines(operation_defaults)],
        _format_properties(cib),
        ["Tags:", *indent_lines(format_tags(cib.section("tags").all("tag")), 1)],
        ["Quorum:", *indent_lines(quorum)] if len(quorum) > 1 else [],
    )
    for lines in sections:
        if len(lines) > 1:
            run.out("\n".join(["", *lines]))
