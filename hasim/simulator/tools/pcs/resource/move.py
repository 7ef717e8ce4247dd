"""`pcs resource move`, `move-with-constraint`, `ban` and `clear`, which use crm_resource."""

from dataclasses import replace

from hasim.core.cib import Cib, Element
from hasim.core.cib.value_parsing import is_true
from hasim.core.scheduler.unpack.resources import RESOURCE_TAGS
from hasim.simulator.tools.common.cib_file import CibFile
from hasim.simulator.tools.pacemaker.crm_resource.program import find_active_nodes
from hasim.simulator.tools.pcs.cib_edits import get_value
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.errors import PcsError, PcsUsageError
from hasim.simulator.tools.pcs.invocation import Invocation
from hasim.simulator.tools.pcs.lookup import find_any_resource, find_node, find_parent_clone, format_not_found
from hasim.simulator.tools.pcs.releases import PcsRelease
from hasim.simulator.tools.pcs.resource.state import is_managed
from hasim.simulator.tools.pcs.resource.wait import find_running_nodes, wait_for
from hasim.simulator.tools.pcs.simulation import simulate_transition
from hasim.simulator.tools.pcs.stonith.deprecation import warn_about_ability

_BAN = "using the clear option or by editing the CIB with an appropriate tool"
_PROMOTED = "when specifying --promoted you must use the promotable clone id"


@command(
    "resource move-with-constraint", "<resource id> [<node>] [lifetime=<lifetime>]", options="-f --promoted --wait"
)
def move_with_constraint(run: Invocation, words: list[str]) -> None:
    """Move a resource to a node or away from its current node by creating a constraint that remains afterward."""
    id, node, lifetime = _parse_arguments(words, "move")
    _check_move(run, _require_resource(run, id), node)
    _run_crm_resource(run, "move", id, node, lifetime)
    wait_for(run, id)


@command("resource ban", "<resource id> [<node>] [lifetime=<lifetime>]", options="-f --promoted --wait")
def ban(run: Invocation, words: list[str]) -> None:
    """Ban a resource from the given node or from its current node."""
    id, node, lifetime = _parse_arguments(words, "ban")
    _check_promoted(run, _require_resource(run, id), node)
    _run_crm_resource(run, "ban", id, node, lifetime)
    wait_for(run, id)


@command("resource clear", "<resource id> [<node>]", options="-f --expired --promoted --wait")
def clear(run: Invocation, words: list[str]) -> None:
    """Remove the constraints created by move and ban."""
    if not words:
        raise PcsUsageError("must specify a resource to clear")
    if len(words) > 2:
        raise PcsUsageError
    _check_promoted(run, _require_resource(run, words[0]))
    options = ["--node", words[1]] if len(words) > 1 else []
    options += _list_role_options(run)
    options += ["--expired"] if "--expired" in run.options else []
    status, text = run.run_program("crm_resource", "--clear", "--resource", words[0], *options)
    if status:
        raise PcsError(f"cannot clear resource '{words[0]}'\n{text.strip()}")
    if text.strip() or run.release is not PcsRelease.V0_9:
        run.err(text.strip())
    wait_for(run, words[0])


def _list_role_options(run: Invocation) -> list[str]:
    """Return the option of crm_resource that limits a constraint to the promoted role, if it was requested."""
    return ["--master" if run.release is PcsRelease.V0_9 else "--promoted"] if "--promoted" in run.options else []


def _parse_arguments(words: list[str], verb: str) -> tuple[str, str, str]:
    """Parse the resource, node, and lifetime arguments. Missing values are empty strings."""
    if not words:
        raise PcsUsageError(f"must specify a resource to {verb}")
    if len(words) > 3:
        raise PcsUsageError
    node, lifetime = "", ""
    for word in words[1:]:
        if word.startswith("lifetime=") and not lifetime:
            lifetime = word.split("=")[1]
            lifetime = f"P{lifetime}" if lifetime[:1].isdecimal() else lifetime
        elif not word.startswith("lifetime=") and not node:
            node = word
        else:
            raise PcsUsageError
    return words[0], node, lifetime


def _require_resource(run: Invocation, id: str) -> Element | None:
    """Return the resource with this ID. If it does not exist, report an error and return None."""
    resource = find_any_resource(run.cib, id)
    if resource is None:
        run.error(format_not_found(run.cib, id, RESOURCE_TAGS))
    elif resource.get("class") == "stonith":
        warn_about_ability(run, "stonith device")
    return resource


def _find_promotable(run: Invocation, element: Element) -> Element | None:
    """Return the element if it is a promotable clone, otherwise its promotable ancestor or None."""
    clone = element if element.tag in ("clone", "master") else find_parent_clone(run.cib, element)
    if clone is None:
        return None
    return clone if clone.tag == "master" or is_true(get_value(clone, "meta_attributes", "promotable")) else None


def _check_move(run: Invocation, element: Element | None, node: str = "") -> None:
    """Abort if the resource cannot be moved."""
    if element is None:
        return _check_promoted(run, None, node)
    promotable = _find_promotable(run, element)
    is_clone = element.tag in ("clone", "master") or find_parent_clone(run.cib, element) is not None
    if element.tag == "bundle":
        run.error("cannot move bundle resources")
    elif is_clone and promotable is None and run.release is not PcsRelease.V0_12:
        run.error("cannot move cloned resources")
    elif "--promoted" not in run.options and promotable is not None and promotable is not element:
        run.error(f"to move promotable clone resources you must use the promotable clone id ({promotable.id})")
    else:
        return _check_promoted(run, element, node)
    return _check_promoted(run, None, node)


def _check_promoted(run: Invocation, element: Element | None, node: str = "") -> None:
    """Abort if an error was reported, `--promoted` does not apply to the resource, or the node does not exist."""
    promotable = _find_promotable(run, element) if element is not None else None
    if element is not None and "--promoted" in run.options and promotable is not element:
        more = f" ({promotable.id})" if promotable is not None else ""
        run.error(_PROMOTED + more)
    if node and find_node(run.cib, node) is None:
        run.error(f"Node '{node}' does not appear to exist in configuration")
    run.raise_if_failed()


def _run_crm_resource(run: Invocation, verb: str, id: str, node: str, lifetime: str) -> None:
    """Move or ban the resource with crm_resource, and print its warnings as pcs does."""
    options = ["--node", node] if node else []
    options += _list_role_options(run)
    options += ["--lifetime", lifetime] if lifetime else []
    status, text = run.run_program("crm_resource", f"--{verb}", "--resource", id, *options)
    if status:
        if "not moved: active in" in text and "specify a node" in text:
            raise PcsError("You must specify a node when moving/banning a stopped resource")
        raise PcsError(f"cannot {verb} resource '{id}'\n{text.strip()}")
    warning = _reword_warning(text)
    if warning:
        run.warn(warning)
    if verb == "move" and node and run.release is not PcsRelease.V0_9:
        run.warn(
            f"A move constraint has been created and the resource '{id}' may or may not move depending on other "
            "configuration"
        )


def _reword_warning(text: str) -> str:
    """Convert a crm_resource warning to the wording that pcs uses."""
    warning = text.replace("WARNING: Creating rsc_location constraint", "Creating location constraint")
    lines = [line.replace(f" {_BAN}", "").rstrip() for line in warning.split("\n")]
    lines = [f"{line}." if "with a score of" in line and not line.endswith(".") else line for line in lines]
    return "\n".join(line for line in lines if line)


@command("resource move", "<resource id> [<node>]", options="--autodelete --promoted --strict --wait")
def move(run: Invocation, words: list[str]) -> None:
    """Move a resource to a node or away from its current node, then remove the constraint."""
    if not words:
        raise PcsUsageError("must specify a resource to move")
    if len(words) > 2:
        raise PcsUsageError
    if len(words) > 1 and words[1].startswith("lifetime="):
        run.warn_deprecated("Option 'lifetime' has been removed. See 'man pcs' -> Changes in pcs-0.11.")
    if "--autodelete" in run.options:
        run.warn_deprecated(
            "Option '--autodelete' is deprecated. There is no need to use it as its functionality is default now."
        )
    run.require_node()
    _move(run, words[0], words[1] if len(words) > 1 else "")


def _move(run: Invocation, id: str, node: str) -> None:
    _check_move(run, _require_resource(run, id), node)
    if not is_managed(run, id):
        raise PcsError(f"'{id}' is unmanaged")
    before = find_running_nodes(run, id)
    if not before:
        raise PcsError(f"It is not possible to move resource '{id}' as it is not running at the moment")
    moved = _dry_run(run, run.cib, "--move", id, node)
    _check_outcome(run, moved, id, node, before)
    run.store(moved)
    run.err(f"Location constraint to move resource '{id}' has been created")
    run.err("Waiting for the cluster to apply configuration changes...")
    run.run_program("crm_resource", "--wait")
    _check_outcome(run, run.cib, id, node, before)  # If the move has failed, pcs leaves the constraint in place.
    run.store(_dry_run(run, run.cib, "--clear", id, node))
    run.err(f"Location constraint created to move resource '{id}' has been removed")
    run.err("Waiting for the cluster to apply configuration changes...")
    run.run_program("crm_resource", "--wait")
    _report_location(run, id, node, before)


def _check_outcome(run: Invocation, moved: Cib, id: str, node: str, before: list[str]) -> None:
    """Raise PcsError if a simulation shows that the resource would not move, or would not stay there."""
    played = simulate_transition(run, moved).after
    locations = _get_locations(run, played, id)
    if (node and node not in locations) or (not node and locations == before):
        raise PcsError(
            f"Unable to move resource '{id}' using a location constraint. Current location of the resource may be "
            "affected by some other constraint."
        )
    if _get_locations(run, simulate_transition(run, _dry_run(run, played, "--clear", id, node)).after, id) != locations:
        raise PcsError(
            f"Unable to ensure that moved resource '{id}' will stay on the same node after a constraint used for "
            "moving it is removed."
        )


def _get_locations(run: Invocation, cib: Cib, id: str) -> list[str]:
    return sorted(find_active_nodes(cib, id, int(run.context.now), run.dialect))


def _dry_run(run: Invocation, cib: Cib, action: str, id: str, node: str) -> Cib:
    """Return the CIB as crm_resource would change it with this action."""
    copy = CibFile(cib.text())
    trial = Invocation(replace(run.context, cluster=copy), run.options)
    options = ["--node", node] if node else []
    options += _list_role_options(run)
    status, text = trial.run_program("crm_resource", action, "--resource", id, *options)
    if status:
        verb = "move" if action == "--move" else "clear"
        raise PcsError(f"cannot {verb} resource '{id}'\n{text.strip()}")
    return copy.query().with_root_attributes(dict(cib.root.attributes))


def _report_location(run: Invocation, id: str, node: str, before: list[str]) -> None:
    """Print where the resource runs. Raises PcsError if it has not moved."""
    now = find_running_nodes(run, id)
    if not now:
        raise PcsError(f"resource '{id}' is not running on any node")
    listed = ", ".join(f"'{location}'" for location in now)
    text = f"resource '{id}' is running on node{'s' * (len(now) > 1)} {listed}"
    if (node and node not in now) or (not node and now == before):
        raise PcsError(text)
    run.err(text)
