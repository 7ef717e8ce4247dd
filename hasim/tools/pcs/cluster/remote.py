"""`pcs cluster node add-remote`, `add-guest` and their opposites: nodes that are served through a connection."""

from __future__ import annotations

from collections.abc import Iterable

from hasim.cib import Element
from hasim.pacemaker.primitives import list_primitives
from hasim.pacemaker.scheduler.remote import is_connection
from hasim.tools.pcs.arguments import group_by_keyword, parse_assignments, parse_operations
from hasim.tools.pcs.cib_edits import get_value, set_values
from hasim.tools.pcs.cluster.state import run_on_node
from hasim.tools.pcs.command_registry import command
from hasim.tools.pcs.error_messages import format_invalid_options
from hasim.tools.pcs.errors import PcsError, PcsUsageError
from hasim.tools.pcs.invocation import Invocation, format_quoted_list
from hasim.tools.pcs.lookup import find_resource
from hasim.tools.pcs.resource.agent_metadata import find_agent
from hasim.tools.pcs.resource.delete import delete_resource
from hasim.tools.pcs.resource.primitive import make_primitive
from hasim.tools.pcs.resource.wait import wait_for

KEY = "/etc/pacemaker/authkey"
SERVICE = "pacemaker_remote"
GUEST_OPTIONS = ("remote-addr", "remote-connect-timeout", "remote-port")
_REMOTE_OPTIONS = ("port", "reconnect_interval", "trace_file", "trace_ra")
_FILE = "the command does not run on a live cluster (e.g. -f was used)"
_UNREACHABLE = "pcs is unable to connect to the node(s)"


@command(
    "cluster node add-remote",
    "<node name> [<node address>] [port=<port>] [reconnect_interval=<time>] [op <action> <option>=<value>...]... "
    "[meta <name>=<value>...]",
    options="--wait --force --skip-offline --request-timeout --no-default-ops -f",
)
def add_remote(run: Invocation, words: list[str]) -> None:
    """Make a machine a remote node: it gets the common key, pacemaker_remote is started there, and the cluster connects
    to it."""
    if not words:
        raise PcsUsageError
    name, rest = words[0], words[1:]
    address = rest.pop(0) if rest and "=" not in rest[0] and rest[0] not in ("op", "meta") else ""
    found = group_by_keyword(rest, ("op", "meta"))
    flat = {keyword: [word for each in lists for word in each] for keyword, lists in found.items()}
    parameters = parse_assignments(flat.get("", []))
    reached = _check_reachable(run, name)
    address = address or _get_default_address(run, name)
    _check_unused(run, {name, address})
    strange = [each for each in parameters if each not in _REMOTE_OPTIONS]
    if strange:
        text = format_invalid_options(strange, _REMOTE_OPTIONS, "resource")
        run.error(text) if "server" in strange else run.error_unless_forced(text)
    run.raise_if_failed()
    agent = find_agent(run, "ocf:pacemaker:remote")
    given = dict(sorted({**parameters, "server": address}.items()))
    default = "--no-default-ops" not in run.options
    described = parse_operations(found.get("op", []))
    made = make_primitive(
        run, name, agent, given, described, parse_assignments(flat.get("meta", [])), default_operations=default
    )
    _prepare(run, name, reached)
    cib = run.cib
    run.store(cib.with_section(cib.resources.with_child(made)))
    wait_for(run, name)


@command(
    "cluster node add-guest",
    "<node name> <resource id> [remote-addr=<address>] [remote-port=<port>] [remote-connect-timeout=<time>]",
    options="--wait --force --skip-offline --request-timeout -f",
)
def add_guest(run: Invocation, words: list[str]) -> None:
    """Make the virtual machine that a resource runs a guest node, in which resources can run."""
    if len(words) < 2:
        raise PcsUsageError
    name, id, options = words[0], words[1], parse_assignments(words[2:])
    reached = _check_reachable(run, name)
    options.setdefault("remote-addr", "")
    options["remote-addr"] = options["remote-addr"] or _get_default_address(run, name)
    strange = [each for each in options if each not in GUEST_OPTIONS]
    if strange:
        run.error(format_invalid_options(strange, GUEST_OPTIONS, "guest"))
    _check_unused(run, [name, options["remote-addr"]])
    found = find_resource(run.cib, id, "primitive")
    if found is None:
        run.error(f"resource '{id}' does not exist")
    elif get_value(found, "meta_attributes", "remote-node"):
        run.error(f"the resource '{id}' is already a guest node")
    run.raise_if_failed()
    assert found is not None
    _prepare(run, name, reached)
    pairs = sorted({**options, "remote-node": name}.items())
    run.store(set_values(run.cib, found, "meta_attributes", pairs))
    wait_for(run, id)


def _check_reachable(run: Invocation, name: str) -> bool:
    """Whether the new node can be reached; without `--skip-offline` it has to be."""
    if run.on_file:
        run.err(f"Unable to check if there is a conflict with nodes set in corosync because {_FILE}")
        return False
    reached = run_on_node(run, name, "true")[0] == 0
    if not reached and "--skip-offline" not in run.options:
        run.error(
            f"Host '{name}' is not known to pcs, try to authenticate the host using 'pcs host auth {name}' command"
        )
        run.raise_if_failed()
    return reached


def _get_default_address(run: Invocation, name: str) -> str:
    run.err(f"No addresses specified for host '{name}', using '{name}'")
    return name


def _check_unused(run: Invocation, names: Iterable[str]) -> None:
    """Report names and addresses that another node has."""
    taken = {one.get("uname") or "" for one in run.cib.nodes.all("node")} if not run.on_file else set()
    for one in list_primitives(run.cib):
        if is_connection(one):
            taken |= {one.id, get_value(one, "instance_attributes", "server")}
        taken |= {get_value(one, "meta_attributes", each) for each in ("remote-node", "remote-addr")}
    for each in sorted(names):
        if each in taken:
            run.error(f"'{each}' already exists")


def _prepare(run: Invocation, name: str, reached: bool) -> None:
    """Give the node the common key and start pacemaker_remote there; without a way to it, say what is left to do."""
    if not reached:
        why = _FILE if run.on_file else _UNREACHABLE
        _report_skipped(run, f"Distribution of 'pacemaker authkey' to '{name}'", why, "distribute the file(s)")
        _report_skipped(
            run, f"Running action(s) '{SERVICE} enable', '{SERVICE} start' on '{name}'", why, "run the action(s)"
        )
        return
    active = [
        each
        for each in ("corosync", "pacemaker", SERVICE)
        if not run_on_node(run, name, "systemctl", "-q", "is-active", each)[0]
    ]
    if active:
        plural = len(active) > 1
        run.error(
            f"{name}: The host seems to be in a cluster already as the following service{'s' * plural} "
            f"{'are' if plural else 'is'} found to be running: {format_quoted_list(active)}. If the host is not part of a "
            f"cluster, stop the service{'s' * plural} and retry"
        )
        run.raise_if_failed()
    run.err(f"Sending 'pacemaker authkey' to '{name}'")
    run.run_program("scp", KEY, f"{name}:{KEY}")
    run.err(f"{name}: successful distribution of the file 'pacemaker authkey'")
    _control_service(run, name, "enable", "start")


def _report_skipped(run: Invocation, what: str, why: str, instead: str) -> None:
    run.err(f"{what} was skipped because {why}. Please, {instead} manually.")


def _control_service(run: Invocation, name: str, *verbs: str) -> None:
    listed = format_quoted_list([f"{SERVICE} {verb}" for verb in verbs])
    run.err(f"Requesting {listed} on '{name}'")
    for verb in verbs:
        run_on_node(run, name, "systemctl", verb, SERVICE)
        run.err(f"{name}: successful run of '{SERVICE} {verb}'")


@command(
    "cluster node delete-remote|remove-remote",
    "<node name or address>",
    options="--force --skip-offline --request-timeout -f",
)
def remove_remote(run: Invocation, words: list[str]) -> None:
    """Take a remote node out of the cluster, and stop pacemaker_remote there."""
    wanted = _require_single(words)
    found = [
        one
        for one in list_primitives(run.cib)
        if is_connection(one) and wanted in (one.id, get_value(one, "instance_attributes", "server"))
    ]
    _check_found(run, found, wanted, "remote")
    _tear_down(run, [one.id for one in found])
    for one in found:
        delete_resource(run, one.id)


@command(
    "cluster node delete-guest|remove-guest",
    "<node name, address or resource id>",
    options="--wait --force --skip-offline --request-timeout -f",
)
def remove_guest(run: Invocation, words: list[str]) -> None:
    """Make a guest node an ordinary virtual machine again."""
    wanted = _require_single(words)
    found = [
        one
        for one in list_primitives(run.cib)
        if (name := get_value(one, "meta_attributes", "remote-node"))
        and wanted in (one.id, name, get_value(one, "meta_attributes", "remote-addr"))
    ]
    _check_found(run, found, wanted, "guest")
    _tear_down(run, [get_value(one, "meta_attributes", "remote-node") for one in found])
    cib = run.cib
    for one in found:
        present = find_resource(cib, one.id, "primitive")
        assert present is not None
        cib = set_values(cib, present, "meta_attributes", [(name, "") for name in ("remote-node", *GUEST_OPTIONS)])
    run.store(cib)


def _require_single(words: list[str]) -> str:
    if len(words) != 1:
        raise PcsUsageError
    return words[0]


def _check_found(run: Invocation, found: list[Element], wanted: str, kind: str) -> None:
    if not found:
        raise PcsError(f"{kind} node '{wanted}' does not appear to exist in configuration")
    if len(found) > 1:
        run.error_unless_forced(
            f"more than one resource for '{wanted}' found: {format_quoted_list([one.id for one in found])}"
        )
        run.raise_if_failed()


def _tear_down(run: Invocation, names: list[str]) -> None:
    """Stop pacemaker_remote on nodes that leave, and take the key from them."""
    listed = format_quoted_list(names)
    if run.on_file:
        _report_skipped(
            run, f"Running action(s) '{SERVICE} disable', '{SERVICE} stop' on {listed}", _FILE, "run the action(s)"
        )
        _report_skipped(run, f"Removing 'pacemaker authkey' from {listed}", _FILE, "remove the file(s)")
        return
    for name in names:
        if run_on_node(run, name, "true")[0]:
            run.error_unless_forced(f"Unable to connect to {name}")
            run.raise_if_failed()
            continue
        _control_service(run, name, "disable", "stop")
        run.err(f"Requesting remove 'pacemaker_remote authkey' from '{name}'")
        run_on_node(run, name, "rm", "-f", KEY)
        run.err(f"{name}: successful removal of the file 'pacemaker_remote authkey'")
