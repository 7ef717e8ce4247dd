"""`pcs host`, `pcs pcsd`, and `pcs client`, which authenticate with the pcsd daemon on each host."""

from collections.abc import Mapping, Sequence

from hasim.core.cib import Unsupported
from hasim.i18n.notices import format_notice
from hasim.simulator.linux.accounts import check_password
from hasim.simulator.linux.network.firewall import describe_bypass
from hasim.simulator.linux.program_notes import Refusal
from hasim.simulator.tools.pcs.cluster import pcsd_client
from hasim.simulator.tools.pcs.cluster.corosync_conf import PATH, list_corosync_nodes
from hasim.simulator.tools.pcs.cluster.pcsd_client import KnownHost, PcsdError, get_known_hosts, get_simulation
from hasim.simulator.tools.pcs.command_registry import command, register_unsupported
from hasim.simulator.tools.pcs.errors import PcsError, PcsExit, PcsUsageError
from hasim.simulator.tools.pcs.invocation import Invocation, format_quoted_list

_USER = "hacluster"
_CREDENTIALS = "[-u <user>] [-p <password>]"


@command("pcsd status", "[<node>...]", options="--request-timeout")
def show_status(run: Invocation, words: list[str]) -> None:
    """Show the status of pcsd on each node."""
    run.require_node()
    nodes = words or list_corosync_nodes(run)
    if not nodes:
        run.fail("No nodes found in corosync.conf")
    lines = pcsd_client.format_pcsd_status(run, nodes)
    run.out("\n".join(lines))
    if not all(line.endswith(": Online") for line in lines):
        raise PcsExit(2)


command("status pcsd", "[<node>...]", options="--request-timeout")(show_status)
command("cluster pcsd-status", "[<node>...]", options="--request-timeout")(show_status)


@command("host auth", f"(<host> [addr=<address>[:<port>]])... {_CREDENTIALS}", options="-u -p --token")
def auth(run: Invocation, words: list[str]) -> None:
    """Authenticate with pcsd on the given hosts so that pcs can manage them."""
    run.require_node()
    if not words:
        raise PcsUsageError("No host specified")
    if "--token" in run.options:
        raise Unsupported("pcs host auth --token")
    names: list[str] = []
    addresses: dict[str, KnownHost] = {}
    for word in words:
        key, is_option, value = word.partition("=")
        if not is_option:
            names.append(word)
        elif not names:
            raise PcsUsageError(f"Invalid character '=' in host name '{word}'")
        elif key != "addr":
            raise PcsUsageError(f"Unknown options {key} for host '{names[-1]}'")
        else:
            addresses[names[-1]] = _parse_address(value)
    authenticate_hosts(run, names, addresses)


def _parse_address(text: str) -> KnownHost:
    address, has_port, port = text.partition(":")
    if has_port and not (port.isdecimal() and 0 < int(port) < 65536):
        raise PcsUsageError(f"Invalid port number in address '{text}', use 1..65535")
    return KnownHost(address, int(port)) if has_port else KnownHost(address)


def authenticate_hosts(run: Invocation, names: Sequence[str], addresses: Mapping[str, KnownHost] | None = None) -> None:
    """Log in to the pcsd of hosts and store their tokens here and on the other nodes of the local cluster.

    The user is prompted for credentials not given with `-u` and `-p`. In a notebook cell, the account is
    hacluster and any password that has been set is accepted.

    Parameters
    ----------
    run : Invocation
        The current pcs invocation.
    names : sequence of str
        The host names.
    addresses : mapping of str to KnownHost, optional
        The address and port of each host that is not reached by its name.

    Raises
    ------
    PcsExit
        If a host cannot be reached or rejects the credentials. The other hosts are still stored.
    """
    user, password = _read_credentials(run)
    sim = get_simulation(run)
    accepted: dict[str, KnownHost] = {}
    for name in dict.fromkeys(names):
        host = (addresses or {}).get(name, KnownHost(name))
        try:
            target = pcsd_client.connect_pcsd(run, name, host)
        except PcsdError:
            run.context.notes.refuse(Refusal.UNREACHABLE, name)
            run.error(f"Unable to communicate with {name}")
            continue
        # pcsd accepts only members of the haclient group, and root is not a member.
        if sim.world.has_implicit_pcsd or (user != "root" and check_password(sim.machines[target], user, password)):
            accepted[name] = KnownHost(host.addr, host.port, pcsd_client.issue_token(sim, target))
            run.err(f"{name}: Authorized")
            if target != run.context.node:
                run.context.err(describe_bypass(sim, target, f"{host.port}/tcp"))
        else:
            run.error(f"{name}: Username and/or password is incorrect")
    if accepted:
        pcsd_client.write_known_hosts(sim, run.context.node, get_known_hosts(run) | accepted)
        pcsd_client.send_known_hosts(run, _list_known_nodes(run), get_known_hosts(run))
    run.exit_if_failed()


def _list_known_nodes(run: Invocation) -> list[str]:
    return [name for name in list_corosync_nodes(run) if name in get_known_hosts(run)]


def _read_credentials(run: Invocation) -> tuple[str, str | None]:
    """Return the user name and password. The password is None if there is no terminal for a prompt."""
    user, password = run.options.get("-u"), run.options.get("-p")
    if run.context.terminal is not None:
        user = user if user is not None else run.context.ask("Username: ") or ""
        return user, password if password is not None else run.context.ask("Password: ", echo=False) or ""
    piped = iter(run.context.stdin.splitlines())
    user = user if user is not None else next(piped, _USER)
    password = password if password is not None else next(piped, None)
    if password is None:
        run.err(format_notice("known-password", user=user))
    return user, password


@command("host deauth", "[<host>...]")
def deauth(run: Invocation, words: list[str]) -> None:
    """Delete the tokens of these hosts, or of all hosts, on all nodes of the cluster."""
    run.require_node()
    if get_simulation(run).world.has_implicit_pcsd:
        raise Unsupported("pcs host deauth in a prebuilt scenario, where all hosts are authenticated (use 'bare')")
    known = get_known_hosts(run)
    if missing := set(words) - set(known):
        raise PcsError(f"Following hosts were not found: {format_quoted_list(missing)}")
    removed = dict.fromkeys(words or known)
    pcsd_client.send_known_hosts(run, _list_known_nodes(run), removed)
    kept = {name: host for name, host in known.items() if name not in removed}
    pcsd_client.write_known_hosts(get_simulation(run), run.context.node, kept)


@command("cluster auth", _CREDENTIALS, options="-u -p", nargs=0)
def authenticate_cluster(run: Invocation, words: list[str]) -> None:
    """Authenticate with pcsd on all nodes of the local cluster."""
    run.require_node()
    nodes = list_corosync_nodes(run)
    if not nodes:
        raise PcsError(f"Unable to read Corosync configuration '{PATH}': No such file or directory: '{PATH}'")
    pending = []
    for name in nodes:
        is_authorized = pcsd_client.run_on_node(run, name, "true")[0] == 0
        run.err(f"{name}: {'Already authorized' if is_authorized else 'Not authorized'}")
        pending += [] if is_authorized else [name]
    if pending:
        run.out(f"Nodes to authorize: {', '.join(pending)}")
        authenticate_hosts(run, pending, get_known_hosts(run))
    else:
        run.err("Sending cluster config files to the nodes...")
        pcsd_client.send_known_hosts(run, nodes, get_known_hosts(run))


@command("pcsd certkey|sync-certificates", "...", options="--force --skip-offline")
def ignore_certificates(run: Invocation, words: list[str]) -> None:
    """This command has no effect because TLS is not simulated."""
    run.context.report_no_effect(kind="pcsd-certificate")


register_unsupported("pcsd deauth", "Revoke tokens that the local pcsd has issued.")
register_unsupported("client local-auth", "Authenticate with the local pcsd.", "-u -p")
register_unsupported("cluster certkey", "Deprecated alias for `pcsd certkey`.", "--force")
