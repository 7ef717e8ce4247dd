"""`pcs cluster node add-remote`, `add-guest`, `remove-remote` and `remove-guest`."""

from collections.abc import Iterable

from hasim.core.cib import Element
from hasim.core.scheduler.remote import is_connection
from hasim.simulator.stack.primitive_lookup import list_primitives
from hasim.simulator.tools.pcs.arguments import group_by_keyword, parse_assignments, parse_operations
from hasim.simulator.tools.pcs.cib_edits import get_value, set_values
from hasim.simulator.tools.pcs.cluster.corosync_conf import list_corosync_nodes
from hasim.simulator.tools.pcs.cluster.pcsd_client import run_on_node, write_on_node
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.error_messages import format_invalid_options
from hasim.simulator.tools.pcs.errors import PcsError
from hasim.simulator.tools.pcs.invocation import Invocation, format_quoted_list
from hasim.simulator.tools.pcs.lookup import find_resource, get_resource
from hasim.simulator.tools.pcs.resource.agent_metadata import find_agent
from hasim.simulator.tools.pcs.resource.delete import delete_resource
from hasim.simulator.tools.pcs.resource.primitive import make_primitive
from hasim.simulator.tools.pcs.resource.wait import wait_for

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
    min_args=1,
)
def add_remote(run: Invocation, words: list[str]) -> None:
    """Add a remote node: copy the authentication key to the host, start pacemaker_remote there, and connect the
    cluster to it."""
    name, rest = words[0], words[1:]
    address = rest.pop(0) if rest and "=" not in rest[0] and rest[0] not in ("op", "meta") else ""
    groups = group_by_keyword(rest, ("op", "meta"))
    flat = {keyword: [word for word_list in lists for word in word_list] for keyword, lists in groups.items()}
    parameters = parse_assignments(flat.get("", []))
    reached = _check_reachable(run, name)
    address = address or _get_default_address(run, name)
    _check_unused(run, {name, address})
    unknown = [option for option in parameters if option not in _REMOTE_OPTIONS]
    if unknown:
        text = format_invalid_options(unknown, _REMOTE_OPTIONS, "resource")
        run.error(text) if "server" in unknown else run.error_unless_forced(text)
    run.raise_if_failed()
    agent = find_agent(run, "ocf:pacemaker:remote")
    given = dict(sorted({**parameters, "server": address}.items()))
    default = "--no-default-ops" not in run.options
    described = parse_operations(groups.get("op", []))
    primitive = make_primitive(
        run, name, agent, given, described, parse_assignments(flat.get("meta", [])), default_operations=default
    )
    _prepare(run, name, reached)
    cib = run.cib
    run.store(cib.with_section(cib.resources.with_child(primitive)))
    wait_for(run, name)


@command(
    "cluster node add-guest",
    "<node name> <resource id> [remote-addr=<address>] [remote-port=<port>] [remote-connect-timeout=<time>]",
    options="--wait --force --skip-offline --request-timeout -f",
    min_args=2,
)
def add_guest(run: Invocation, words: list[str]) -> None:
    """Turn a virtual machine resource into a guest node that can run resources."""
    name, id, options = words[0], words[1], parse_assignments(words[2:])
    reached = _check_reachable(run, name)
    options.setdefault("remote-addr", "")
    options["remote-addr"] = options["remote-addr"] or _get_default_address(run, name)
    unknown = [option for option in options if option not in GUEST_OPTIONS]
    if unknown:
        run.error(format_invalid_options(unknown, GUEST_OPTIONS, "guest"))
    _check_unused(run, [name, options["remote-addr"]])
    element = find_resource(run.cib, id, "primitive")
    if element is None:
        run.error(f"resource '{id}' does not exist")
    elif get_value(element, "meta_attributes", "remote-node"):
        run.error(f"the resource '{id}' is already a guest node")
    run.raise_if_failed()
    assert element is not None
    _prepare(run, name, reached)
    pairs = sorted({**options, "remote-node": name}.items())
    run.store(set_values(run.cib, element, "meta_attributes", pairs))
    wait_for(run, id)


def _check_reachable(run: Invocation, name: str) -> bool:
    """Return whether the new node is reachable, which is required unless `--skip-offline` is given."""
    if run.on_file:
        run.err(f"Unable to check if there is a conflict with nodes set in corosync because {_FILE}")
        return False
    reached = run_on_node(run, name, "true")[0] == 0
    if not reached and "--skip-offline" not in run.options:
        run.fail(
            f"Host '{name}' is not known to pcs, try to authenticate the host using 'pcs host auth {name}' command"
        )
    return reached


def _get_default_address(run: Invocation, name: str) -> str:
    run.err(f"No addresses specified for host '{name}', using '{name}'")
    return name


def _check_unused(run: Invocation, names: Iterable[str]) -> None:
    """Report names and addresses that are already used by another node."""
    taken = {entry.get("uname") or "" for entry in run.cib.nodes.all("node")} if not run.on_file else set()
    for primitive in list_primitives(run.cib):
        if is_connection(primitive):
            taken |= {primitive.id, get_value(primitive, "instance_attributes", "server")}
        taken |= {get_value(primitive, "meta_attributes", attribute) for attribute in ("remote-node", "remote-addr")}
    for candidate in sorted(names):
        if candidate in taken:
            run.error(f"'{candidate}' already exists")


def _prepare(run: Invocation, name: str, reached: bool) -> None:
    """Copy the authentication key to the node and start pacemaker_remote. An unreachable node is skipped."""
    if not reached:
        why = _FILE if run.on_file else _UNREACHABLE
        _report_skipped(run, f"Distribution of 'pacemaker authkey' to '{name}'", why, "distribute the file(s)")
        _report_skipped(
            run, f"Running action(s) '{SERVICE} enable', '{SERVICE} start' on '{name}'", why, "run the action(s)"
        )
        return
    active = [
        service
        for service in ("corosync", "pacemaker", SERVICE)
        if not run_on_node(run, name, "systemctl", "-q", "is-active", service)[0]
    ]
    if active:
        plural = len(active) > 1
        run.fail(
            f"{name}: The host seems to be in a cluster already as the following service{'s' * plural} "
            f"{'are' if plural else 'is'} found to be running: "
            f"{format_quoted_list(active)}. If the host is not part of a "
            f"cluster, stop the service{'s' * plural} and retry"
        )
    run.err(f"Sending 'pacemaker authkey' to '{name}'")
    if not run.context.files.exists(KEY):
        _create_key(run)
    write_on_node(run, name, KEY, run.context.files.read(KEY), 0o640)
    run.err(f"{name}: successful distribution of the file 'pacemaker authkey'")
    _control_service(run, name, "enable", "start")


def _create_key(run: Invocation) -> None:
    """Create a Pacemaker Remote key and distribute it to all cluster nodes."""
    run.run_program("corosync-keygen", "-l", "-k", KEY)
    for node in list_corosync_nodes(run):
        write_on_node(run, node, KEY, run.context.files.read(KEY), 0o640)


def _report_skipped(run: Invocation, description: str, why: str, instead: str) -> None:
    run.err(f"{description} was skipped because {why}. Please, {instead} manually.")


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
    nargs=1,
)
def remove_remote(run: Invocation, words: list[str]) -> None:
    """Remove a remote node from the cluster and stop pacemaker_remote on it."""
    wanted = words[0]
    matches = [
        primitive
        for primitive in list_primitives(run.cib)
        if is_connection(primitive) and wanted in (primitive.id, get_value(primitive, "instance_attributes", "server"))
    ]
    _check_found(run, matches, wanted, "remote")
    _tear_down(run, [primitive.id for primitive in matches])
    for primitive in matches:
        delete_resource(run, primitive.id)


@command(
    "cluster node delete-guest|remove-guest",
    "<node name, address or resource id>",
    options="--wait --force --skip-offline --request-timeout -f",
    nargs=1,
)
def remove_guest(run: Invocation, words: list[str]) -> None:
    """Turn a guest node back into an ordinary virtual machine."""
    wanted = words[0]
    matches = [
        primitive
        for primitive in list_primitives(run.cib)
        if (name := get_value(primitive, "meta_attributes", "remote-node"))
        and wanted in (primitive.id, name, get_value(primitive, "meta_attributes", "remote-addr"))
    ]
    _check_found(run, matches, wanted, "guest")
    _tear_down(run, [get_value(primitive, "meta_attributes", "remote-node") for primitive in matches])
    cib = run.cib
    for primitive in matches:
        present = get_resource(cib, primitive.id)
        cib = set_values(cib, present, "meta_attributes", [(name, "") for name in ("remote-node", *GUEST_OPTIONS)])
    run.store(cib)


def _check_found(run: Invocation, matches: list[Element], wanted: str, kind: str) -> None:
    if not matches:
        raise PcsError(f"{kind} node '{wanted}' does not appear to exist in configuration")
    if len(matches) > 1:
        run.error_unless_forced(
            f"more than one resource for '{wanted}' found: "
            f"{format_quoted_list([primitive.id for primitive in matches])}"
        )
        run.raise_if_failed()


def _tear_down(run: Invocation, names: list[str]) -> None:
    """Stop pacemaker_remote on the departing nodes and delete their authentication key."""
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
