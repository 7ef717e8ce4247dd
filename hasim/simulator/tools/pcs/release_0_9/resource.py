"""`pcs resource` and `pcs stonith` in 0.9."""

from dataclasses import replace

from hasim.core.cib import Element
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.config_text import format_bundle, get_pairs, indent_lines
from hasim.simulator.tools.pcs.errors import PcsError, PcsUsageError
from hasim.simulator.tools.pcs.invocation import Invocation
from hasim.simulator.tools.pcs.lookup import find_any_resource, list_members
from hasim.simulator.tools.pcs.quoting import format_pairs
from hasim.simulator.tools.pcs.releases import PcsRelease
from hasim.simulator.tools.pcs.resource import state
from hasim.simulator.tools.pcs.resource.clone import clone_resource
from hasim.simulator.tools.pcs.resource.create import create
from hasim.simulator.tools.pcs.resource.group import list_groups
from hasim.simulator.tools.pcs.resource.move import move_with_constraint
from hasim.simulator.tools.pcs.resource.show import show_status
from hasim.simulator.tools.pcs.stonith.level import format_levels

_ONLY = (PcsRelease.V0_9,)
_SETS = {"instance_attributes": "Attributes", "meta_attributes": "Meta Attrs", "utilization": "Utilization"}
_FAILCOUNT = "[<resource id> [<node> [<operation> [<interval>]]]]"
_SHOW_OPTIONS = "-f --full --groups --hide-inactive"

command("resource move", "<resource id> [<node>] [lifetime=<lifetime>]", options="-f --promoted --wait", only=_ONLY)(
    move_with_constraint
)
command(
    "resource create",
    "<resource id> [<standard>:[<provider>:]]<type> [<parameter>=<value>]... [op <action> <option>=<value>...]... "
    "[meta <name>=<value>...] [clone [<name>=<value>...] | master [<name>=<value>...]]",
    options="--before --after --group --force --disabled --no-default-ops --wait -f",
    only=_ONLY,
)(create)
command("status groups", options="-f", only=_ONLY)(list_groups)


@command("resource clone", "<resource or group id> [<name>=<value>...]", options="-f --wait", only=_ONLY)
def make_clone(run: Invocation, words: list[str]) -> None:
    """Run a resource or group on several nodes."""
    if words[1:] and "=" not in words[1] and words[1] not in ("meta", "op"):
        raise PcsUsageError(f"missing value of '{words[1]}' option")
    clone_resource(run, words)


@command("resource master", "[<master id>] <resource or group id> [<name>=<value>...]", options="-f --wait", only=_ONLY)
def make_master(run: Invocation, words: list[str]) -> None:
    """Run a resource or group on several nodes, as the master on some of them."""
    has_id = len(words) > 1 and "=" not in words[1] and words[1] != "meta"
    clone_resource(run, [words[1], words[0], *words[2:]] if has_id else words, tag="master")


@command("resource show", "[<resource id>...]", options=_SHOW_OPTIONS, default_of="resource", only=_ONLY)
def show_resources(run: Invocation, words: list[str]) -> None:
    """Show the status of resources or, with IDs or --full, their configuration."""
    _show(run, words, stonith=False)


command("status resources", "[<resource id>...]", options=_SHOW_OPTIONS, only=_ONLY)(show_resources)


@command("stonith show", "[<stonith id>...]", options="-f --full", default_of="stonith", only=_ONLY)
def show_devices(run: Invocation, words: list[str]) -> None:
    """Show the status of fence devices or, with IDs or --full, their configuration."""
    _show(run, words, stonith=True)
    for line in indent_lines(format_levels(run.cib), 1):
        run.out(line)


def _show(run: Invocation, ids: list[str], *, stonith: bool) -> None:
    if "--groups" in run.options:
        list_groups(run, ids)
    elif "--full" in run.options:
        for line in format_all_resources(run, stonith=stonith):
            run.out(line)
    elif not ids:
        show_status(run, [], stonith=stonith)
    else:
        for id in ids:
            element = find_any_resource(run.cib, id)
            if element is None or (element.get("class") == "stonith") != stonith:
                raise PcsError(f"unable to find resource '{id}'")
            run.out("\n".join(_format_resource(element)))


def format_all_resources(run: Invocation, *, stonith: bool) -> list[str]:
    """Return the configuration of all fence devices, or of all other resources, as lines."""
    chosen = (element for element in list_members(run.cib.resources) if (element.get("class") == "stonith") == stonith)
    return [line for element in chosen for line in _format_resource(element)]


def _list_attributes(element: Element, *hidden: str) -> list[tuple[str, str]]:
    return sorted((name, value) for name, value in element.attributes.items() if name not in ("id", *hidden))


def _format_resource(element: Element) -> list[str]:
    label = "Resource" if element.tag == "primitive" else element.tag.capitalize()
    attributes = " ".join(format_pairs(_list_attributes(element)))
    lines = format_bundle(element) if element.tag == "bundle" else []
    for tag, title in _SETS.items():
        if pairs := [pair for nvset in element.all(tag) for pair in get_pairs(nvset)]:
            lines.append(" ".join([f"{title}:", *format_pairs(sorted(pairs))]))
    title = "Operations:"
    for index, operation in enumerate(op for holder in element.all("operations") for op in holder.all("op")):
        pairs = _list_attributes(operation, "name") + [
            pair for nvset in operation.children for pair in get_pairs(nvset)
        ]
        lead = " " * len(title) if index else title
        lines.append(" ".join([lead, operation.get("name") or "", *format_pairs(pairs), f"({operation.id})"]))
    members = [line for member in list_members(element) for line in _format_resource(member)]
    heading = f"{label}: {element.id}" + (attributes and f" ({attributes})")
    return indent_lines([heading, *indent_lines(lines, 1), *members], 1)


def _add_node_argument(run: Invocation, words: list[str]) -> list[str]:
    """Convert the `--node` option to the argument that later releases use."""
    if len(words) > 1 or any("=" in word for word in words):
        raise PcsUsageError
    return [*words, f"node={run.options['--node']}"] if "--node" in run.options else words


def clean_up(run: Invocation, words: list[str]) -> None:
    """Forget the failed operations of all resources, or of one."""
    state.cleanup(run, _add_node_argument(run, words))


def refresh(run: Invocation, words: list[str]) -> None:
    """Forget the history of all resources, or of one, and probe them again."""
    options = {**run.options, "--strict": ""} if "--full" in run.options else run.options
    state.refresh(replace(run, options=options), _add_node_argument(run, words))


for _noun in ("resource", "stonith"):
    command(f"{_noun} cleanup", f"[<{_noun} id>] [--node <node>]", options="--node", only=_ONLY)(clean_up)
    command(f"{_noun} refresh", f"[<{_noun} id>] [--node <node>]", options="--node --full", only=_ONLY)(refresh)


def _name_arguments(words: list[str]) -> list[str]:
    """Convert the positional arguments of `failcount` to the named arguments that later releases use."""
    names = ("node", "operation", "interval")
    if len(words) > len(names) + 1:
        raise PcsUsageError
    return [*words[:1], *(f"{name}={word}" for name, word in zip(names, words[1:], strict=False))]


@command("resource failcount show", _FAILCOUNT, options="-f --full", only=_ONLY)
def show_failcounts(run: Invocation, words: list[str]) -> None:
    """Show fail counts."""
    state.show_failcounts(run, _name_arguments(words))


@command("resource failcount reset", _FAILCOUNT, only=_ONLY)
def reset_failcounts(run: Invocation, words: list[str]) -> None:
    """Reset fail counts."""
    state.cleanup(run, _name_arguments(words))
