"""`pcs resource config` and `status`, and the implementation of the same `pcs stonith` commands."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from hasim.core.cib import Cib, Element
from hasim.core.scheduler.unpack.resources import RESOURCE_TAGS
from hasim.simulator.tools.pcs.arguments import parse_allowed_assignments
from hasim.simulator.tools.pcs.command_registry import command, register_unsupported
from hasim.simulator.tools.pcs.config_text import find_container, format_resource
from hasim.simulator.tools.pcs.errors import PcsError, PcsUsageError
from hasim.simulator.tools.pcs.invocation import Invocation
from hasim.simulator.tools.pcs.lookup import find_parent
from hasim.simulator.tools.pcs.releases import PcsRelease

_LABELS = {True: "stonith device", False: "resource"}


@dataclass(frozen=True, slots=True)
class ResourceSelection:
    """The resources to print, by kind."""

    primitives: Sequence[Element]
    groups: Sequence[Element]
    clones: Sequence[Element]
    bundles: Sequence[Element]


def format_config(run: Invocation, *, stonith: bool) -> list[str]:
    """Format the configuration of all resources, or of all fence devices if `stonith` is true."""
    return _format_selection(
        run, _select_all(run.cib, stonith), lambda element: stonith or find_parent(run.cib, element) is None
    )


def _format_selection(run: Invocation, chosen: ResourceSelection, is_included: Callable[[Element], bool]) -> list[str]:
    """Format the chosen resources for which `is_included` is true."""
    everything = (*chosen.primitives, *chosen.groups, *chosen.clones, *chosen.bundles)
    dense = run.release is PcsRelease.V0_12
    return [line for element in everything if is_included(element) for line in format_resource(element, dense=dense)]


def _select_all(cib: Cib, stonith: bool) -> ResourceSelection:
    """Return all resources, or all fence devices, by kind."""
    resources = [element for element in cib.resources.walk() if element.tag in RESOURCE_TAGS]
    primitives = [element for element in resources if element.tag == "primitive"]
    devices = [primitive for primitive in primitives if primitive.get("class") == "stonith"]
    if stonith:
        return ResourceSelection(devices, (), (), ())
    others = [
        primitive for primitive in primitives if primitive not in devices or find_parent(cib, primitive) is not None
    ]
    clones = [element for tag in ("clone", "master") for element in resources if element.tag == tag]
    groups, bundles = ([element for element in resources if element.tag == tag] for tag in ("group", "bundle"))
    return ResourceSelection(others, groups, clones, bundles)


def _select_by_id(run: Invocation, chosen: ResourceSelection, ids: Sequence[str], label: str) -> ResourceSelection:
    """Return the resources with the given IDs and their members, sorted by ID. Warn about unknown IDs."""
    everything = {
        element.id: element
        for kind in (chosen.primitives, chosen.groups, chosen.clones, chosen.bundles)
        for element in kind
    }
    for id in dict.fromkeys(ids):
        if id not in everything:
            run.warn(f"Unable to find {label} '{id}'")
    wanted = {inner.id for id in ids if id in everything for inner in everything[id].walk()}
    if not wanted:
        raise PcsUsageError(f"No {label} found")
    kinds = (chosen.primitives, chosen.groups, chosen.clones, chosen.bundles)
    return ResourceSelection(
        *(
            sorted((element for element in kind if element.id in wanted), key=lambda element: element.id)
            for kind in kinds
        )
    )


def show_config(run: Invocation, ids: Sequence[str], *, stonith: bool) -> None:
    """Print the configuration of the given resources or fence devices, or of all of them if `ids` is empty."""
    chosen = _select_all(run.cib, stonith)
    for bundle in chosen.bundles:
        if find_container(bundle) is None:
            run.warn(
                f"Bundle '{bundle.id}' uses unsupported container type. Supported container types are: 'docker', "
                "'podman', 'rkt'"
            )
    if ids:
        chosen = _select_by_id(run, chosen, ids, _LABELS[stonith])
    tops = {element.id for element in run.cib.resources.walk() if stonith or find_parent(run.cib, element) is None}
    text = "\n".join(_format_selection(run, chosen, lambda element: element.id in (ids or tops)))
    if text:
        run.out(text)


@command("resource config", "[<resource id>...]", options="-f --output-format")
def show_resource_config(run: Invocation, words: list[str]) -> None:
    """Show the configuration of resources."""
    show_config(run, words, stonith=False)


@command("resource status", "[<resource or tag id>] [node=<node>]", options="-f --hide-inactive", default_of="resource")
def show_resource_status(run: Invocation, words: list[str]) -> None:
    """Show where resources run."""
    show_status(run, words, stonith=False)


def show_status(run: Invocation, words: list[str], *, stonith: bool) -> None:
    """Print the state of resources or fence devices, taken from crm_mon's output."""
    if len(words) > 2:
        raise PcsUsageError
    options = ["--one-shot"] + ([] if "--hide-inactive" in run.options else ["--inactive"])
    id = next((word for word in words if "=" not in word), "")
    node = parse_allowed_assignments([word for word in words if word != id], ("node",)).get("node")
    if node == "":
        raise PcsError("missing value of 'node' option")
    if id:
        options += ["--include", "none,resources", "--resource", id]
    options += ["--node", node] if node else []
    status, text = run.run_program("crm_mon", *options)
    if status:
        description = f"status of '{id}'" if id else "cluster status"
        raise PcsError(f"unable to get {description} from crm_mon\n{text.rstrip()}")
    _print_status(run, text.split("\n"), id, node or "", stonith)


def _print_status(run: Invocation, lines: list[str], id: str, node: str, stonith: bool) -> None:
    """Print the resources or fence devices from crm_mon's output."""
    nothing = "NO stonith devices configured" if stonith else "NO resources configured"
    header = inside = printed = False
    for line in lines:
        if line in ("  * No active resources", "No active resources"):
            return run.out("No active resources")
        if line in ("  * No resources", "No resources"):
            if id and not node:
                raise PcsError(f"resource or tag id '{id}' not found")
            return run.out("No active resources" if node else nothing)
        if line in ("Full List of Resources:", "Active Resources:"):
            inside = True
        elif line in ("Full list of resources:", "Active resources:"):
            header = True  # Pacemaker 1.1 prints an empty line after the header
        elif line == "" and header:
            header, inside = False, True
        elif line == "" and inside:
            return None if printed else run.out(nothing)
        elif inside and (id or ("stonith:" in line) == stonith):
            printed = True
            run.out(line)
    return None


def _register_removed_show(noun: str) -> None:
    """Register the `<noun> show` command, which only prints the name of its replacement."""

    def run_it(run: Invocation, words: list[str]) -> None:
        replacement = "config" if words or "--full" in run.options else "status"
        instead = "pcs resource group list" if "--groups" in run.options else f"pcs {noun} {replacement}"
        raise PcsUsageError(f"This command has been replaced with '{instead}'. See 'man pcs' -> Changes in pcs-0.11.")

    run_it.__doc__ = f"This command has been replaced by `{noun} status` and `{noun} config`."
    command(f"{noun} show", "...", options="-f --full --groups --hide-inactive")(run_it)


_register_removed_show("resource")
_register_removed_show("stonith")


register_unsupported("resource relations", "Show the relations of a resource as a tree.", "-f --full")
