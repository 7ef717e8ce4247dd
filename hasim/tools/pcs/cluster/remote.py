"""`pcs cluster node add-remote`, `add-guest` and their opposites: nodes that are served through a connection."""

from __future__ import annotations

from collections.abc import Iterable

from hasim.cib import Element
from hasim.pacemaker.primitives import primitives
from hasim.pacemaker.scheduler.remote import is_connection
from hasim.tools.pcs.arguments import assignments, groups, operations
from hasim.tools.pcs.cib_edits import value_of, with_values
from hasim.tools.pcs.cluster.state import on_node
from hasim.tools.pcs.command_registry import command
from hasim.tools.pcs.error_messages import invalid_options
from hasim.tools.pcs.errors import Failure, UsageFault
from hasim.tools.pcs.invocation import Run, quoted_list
from hasim.tools.pcs.lookup import resource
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
def add_remote(run: Run, words: list[str]) -> None:
    """Make a machine a remote node: it gets the common key, pacemaker_remote is started there, and the cluster connects
    to it."""
    if not words:
        raise UsageFault
    name, rest = words[0], words[1:]
    address = rest.pop(0) if rest and "=" not in rest[0] and rest[0] not in ("op", "meta") else ""
    found = groups(rest, ("op", "meta"))
    flat = {keyword: [word for each in lists for word in each] for keyword, lists in found.items()}
    parameters = assignments(flat.get("", []))
    reached = _begin(run, name)
    address = address or _default_address(run, name)
    _check_free(run, {name, address})
    strange = [each for each in parameters if each not in _REMOTE_OPTIONS]
    if strange:
        text = invalid_options(strange, _REMOTE_OPTIONS, "resource")
        run.error(text) if "server" in strange else run.forceable(text)
    run.check()
    agent = find_agent(run, "ocf:pacemaker:remote")
    given = dict(sorted({**parameters, "server": address}.items()))
    default = "--no-default-ops" not in run.options
    described = operations(found.get("op", []))
    made = make_primitive(
        run, name, agent, given, described, assignments(flat.get("meta", [])), default_operations=default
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
def add_guest(run: Run, words: list[str]) -> None:
    """Make the virtual machine that a resource runs a guest node, in which resources can run."""
    if len(words) < 2:
        raise UsageFault
    name, id, options = words[0], words[1], assignments(words[2:])
    reached = _begin(run, name)
    options.setdefault("remote-addr", "")
    options["remote-addr"] = options["remote-addr"] or _default_address(run, name)
    strange = [each for each in options if each not in GUEST_OPTIONS]
    if strange:
        run.error(invalid_options(strange, GUEST_OPTIONS, "guest"))
    _check_free(run, [name, options["remote-addr"]])
    found = resource(run.cib, id, "primitive")
    if found is None:
        run.error(f"resource '{id}' does not exist")
    elif value_of(found, "meta_attributes", "remote-node"):
        run.error(f"the resource '{id}' is already a guest node")
    run.check()
    assert found is not None
    _prepare(run, name, reached)
    pairs = sorted({**options, "remote-node": name}.items())
    run.store(with_values(run.cib, found, "meta_attributes", pairs))
    wait_for(run, id)


def _begin(run: Run, name: str) -> bool:
    """Whether the new node can be reached; without `--skip-offline` it has to be."""
    if run.on_file:
        run.say(f"Unable to check if there is a conflict with nodes set in corosync because {_FILE}")
        return False
    reached = on_node(run, name, "true")[0] == 0
    if not reached and "--skip-offline" not in run.options:
        run.error(
            f"Host '{name}' is not known to pcs, try to authenticate the host using 'pcs host auth {name}' command"
        )
        run.check()
    return reached


def _default_address(run: Run, name: str) -> str:
    run.say(f"No addresses specified for host '{name}', using '{name}'")
    return name


def _check_free(run: Run, names: Iterable[str]) -> None:
    """Report names and addresses that another node has."""
    taken = {one.get("uname") or "" for one in run.cib.nodes.all("node")} if not run.on_file else set()
    for one in primitives(run.cib):
        if is_connection(one):
            taken |= {one.id, value_of(one, "instance_attributes", "server")}
        taken |= {value_of(one, "meta_attributes", each) for each in ("remote-node", "remote-addr")}
    for each in sorted(names):
        if each in taken:
            run.error(f"'{each}' already exists")


def _prepare(run: Run, name: str, reached: bool) -> None:
    """Give the node the common key and start pacemaker_remote there; without a way to it, say what is left to do."""
    if not reached:
        why = _FILE if run.on_file else _UNREACHABLE
        _skipped(run, f"Distribution of 'pacemaker authkey' to '{name}'", why, "distribute the file(s)")
        _skipped(run, f"Running action(s) '{SERVICE} enable', '{SERVICE} start' on '{name}'", why, "run the action(s)")
        return
    active = [
        each
        for each in ("corosync", "pacemaker", SERVICE)
        if not on_node(run, name, "systemctl", "-q", "is-active", each)[0]
    ]
    if active:
        plural = len(active) > 1
        run.error(
            f"{name}: The host seems to be in a cluster already as the following service{'s' * plural} "
            f"{'are' if plural else 'is'} found to be running: {quoted_list(active)}. If the host is not part of a "
            f"cluster, stop the service{'s' * plural} and retry"
        )
        run.check()
    run.say(f"Sending 'pacemaker authkey' to '{name}'")
    run.program("scp", KEY, f"{name}:{KEY}")
    run.say(f"{name}: successful distribution of the file 'pacemaker authkey'")
    _service(run, name, "enable", "start")


def _skipped(run: Run, what: str, why: str, instead: str) -> None:
    run.say(f"{what} was skipped because {why}. Please, {instead} manually.")


def _service(run: Run, name: str, *verbs: str) -> None:
    listed = quoted_list([f"{SERVICE} {verb}" for verb in verbs])
    run.say(f"Requesting {listed} on '{name}'")
    for verb in verbs:
        on_node(run, name, "systemctl", verb, SERVICE)
        run.say(f"{name}: successful run of '{SERVICE} {verb}'")


@command(
    "cluster node delete-remote|remove-remote",
    "<node name or address>",
    options="--force --skip-offline --request-timeout -f",
)
def remove_remote(run: Run, words: list[str]) -> None:
    """Take a remote node out of the cluster, and stop pacemaker_remote there."""
    wanted = _only(words)
    found = [
        one
        for one in primitives(run.cib)
        if is_connection(one) and wanted in (one.id, value_of(one, "instance_attributes", "server"))
    ]
    _check_found(run, found, wanted, "remote")
    _dismantle(run, [one.id for one in found])
    for one in found:
        delete_resource(run, one.id)


@command(
    "cluster node delete-guest|remove-guest",
    "<node name, address or resource id>",
    options="--wait --force --skip-offline --request-timeout -f",
)
def remove_guest(run: Run, words: list[str]) -> None:
    """Make a guest node an ordinary virtual machine again."""
    wanted = _only(words)
    found = [
        one
        for one in primitives(run.cib)
        if (name := value_of(one, "meta_attributes", "remote-node"))
        and wanted in (one.id, name, value_of(one, "meta_attributes", "remote-addr"))
    ]
    _check_found(run, found, wanted, "guest")
    _dismantle(run, [value_of(one, "meta_attributes", "remote-node") for one in found])
    cib = run.cib
    for one in found:
        present = resource(cib, one.id, "primitive")
        assert present is not None
        cib = with_values(cib, present, "meta_attributes", [(name, "") for name in ("remote-node", *GUEST_OPTIONS)])
    run.store(cib)


def _only(words: list[str]) -> str:
    if len(words) != 1:
        raise UsageFault
    return words[0]


def _check_found(run: Run, found: list[Element], wanted: str, kind: str) -> None:
    if not found:
        raise Failure(f"{kind} node '{wanted}' does not appear to exist in configuration")
    if len(found) > 1:
        run.forceable(f"more than one resource for '{wanted}' found: {quoted_list([one.id for one in found])}")
        run.check()


def _dismantle(run: Run, names: list[str]) -> None:
    """Stop pacemaker_remote on nodes that leave, and take the key from them."""
    listed = quoted_list(names)
    if run.on_file:
        _skipped(
            run, f"Running action(s) '{SERVICE} disable', '{SERVICE} stop' on {listed}", _FILE, "run the action(s)"
        )
        _skipped(run, f"Removing 'pacemaker authkey' from {listed}", _FILE, "remove the file(s)")
        return
    for name in names:
        if on_node(run, name, "true")[0]:
            run.forceable(f"Unable to connect to {name}")
            run.check()
            continue
        _service(run, name, "disable", "stop")
        run.say(f"Requesting remove 'pacemaker_remote authkey' from '{name}'")
        on_node(run, name, "rm", "-f", KEY)
        run.say(f"{name}: successful removal of the file 'pacemaker_remote authkey'")
