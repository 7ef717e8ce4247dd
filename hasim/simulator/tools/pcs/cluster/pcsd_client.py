"""Requests from pcs to the pcsd daemon of a host.

A request needs a route to the host, an open port 2224/tcp, a running pcsd and a token from `pcs host auth`. The
prebuilt scenarios do not run pcsd (`World.has_implicit_pcsd`), and treat every host reachable by ssh as authenticated.
"""

import json
import shlex
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass
from hashlib import sha256

from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.network.reachability import ConnectFailure, connect, connect_ssh, resolve
from hasim.simulator.linux.process import find_pids
from hasim.simulator.linux.shell.state import CommandStreams, InputStream
from hasim.simulator.stack.world import Simulation
from hasim.simulator.tools.pcs.errors import PcsError
from hasim.simulator.tools.pcs.invocation import Invocation, format_quoted_list
from hasim.simulator.tools.runtime.live_access import require_node_context

PORT = 2224
KNOWN_HOSTS = "/var/lib/pcsd/known-hosts"
TOKENS = "/var/lib/pcsd/pcs_users.conf"
LOCAL = ""
"""The special host name that selects the local machine and bypasses pcsd."""
_NO_ROUTE_SECONDS = 3.0


class PcsdError(PcsError):
    """Raised when a pcsd request fails. `status` is the state that `pcs pcsd status` shows for the host."""

    def __init__(self, message: str, status: str = "Offline") -> None:
        super().__init__(message)
        self.status = status


@dataclass(frozen=True, slots=True)
class KnownHost:
    """The address and port of a host's pcsd, and the token that it has issued."""

    addr: str
    port: int = PORT
    token: str = ""


def get_simulation(run: Invocation) -> Simulation:
    """Return the simulation that pcs runs in."""
    return require_node_context(run.context).sim


def read_known_hosts(machine: Machine) -> dict[str, KnownHost]:
    """Return the hosts that a machine has authenticated with. The result is empty if the file is missing or corrupt."""
    try:
        entries = json.loads(machine.files.read(KNOWN_HOSTS))["known_hosts"]
        return {
            name: KnownHost(str(entry["dest_list"][0]["addr"]), int(entry["dest_list"][0]["port"]), entry["token"])
            for name, entry in entries.items()
        }
    except OSError, ValueError, LookupError, TypeError, AttributeError:
        return {}


def write_known_hosts(sim: Simulation, node: str, hosts: Mapping[str, KnownHost]) -> None:
    """Replace the known-hosts file of a machine."""
    entries = {}
    for name, host in sorted(hosts.items()):
        destination = asdict(host)
        entries[name] = {"dest_list": [destination], "token": destination.pop("token")}
    _write_json(sim, node, KNOWN_HOSTS, {"format_version": 1, "known_hosts": entries})


def get_known_hosts(run: Invocation) -> dict[str, KnownHost]:
    """Return the hosts that the local machine has authenticated against."""
    return read_known_hosts(get_simulation(run).machines[run.context.node])


def read_tokens(machine: Machine) -> list[str]:
    """Return the tokens that a machine's pcsd accepts."""
    try:
        return [entry["token"] for entry in json.loads(machine.files.read(TOKENS))]
    except OSError, ValueError, LookupError, TypeError:
        return []


def write_tokens(sim: Simulation, node: str, tokens: Iterable[str]) -> None:
    """Replace the tokens that a machine's pcsd accepts."""
    _write_json(sim, node, TOKENS, [{"username": "hacluster", "token": token} for token in tokens])


def issue_token(sim: Simulation, node: str) -> str:
    """Create and return a token, and register it with a machine's pcsd."""
    tokens = read_tokens(sim.machines[node])
    token = sha256(f"{node} {sim.time} {len(tokens)}".encode()).hexdigest()[:32]
    write_tokens(sim, node, [*tokens, token])
    return token


def _write_json(sim: Simulation, node: str, path: str, data: object) -> None:
    text = json.dumps(data, indent=2) + "\n"
    sim.machines[node] = sim.machines[node].with_file(path, text, now=sim.now, mode=0o600)


def connect_pcsd(run: Invocation, name: str, host: KnownHost) -> str:
    """Return the machine whose pcsd answers at a host's address, without logging in. Raises PcsdError."""
    sim, node = get_simulation(run), run.context.node
    is_implicit = sim.world.has_implicit_pcsd
    if is_implicit and host.addr == node:
        return node
    address = resolve(sim, node, host.addr)
    reason = f"Could not resolve host: {host.addr}"
    if address is not None:
        target = connect_ssh(sim, node, address) if is_implicit else connect(sim, node, address, host.port)
        if not isinstance(target, ConnectFailure):
            if is_implicit or (host.port == PORT and find_pids(sim, target, "pcsd")):
                return target
            target = ConnectFailure.REFUSED
        if target is ConnectFailure.NO_ROUTE:
            run.context.wait(_NO_ROUTE_SECONDS)
        reason = f"Failed to connect to {host.addr} port {host.port}: {target}"
    raise PcsdError(f"Unable to connect to {name}, check if pcsd is running there ({reason})")


def log_in(run: Invocation, name: str) -> str:
    """Authenticate to a host's pcsd with the stored token, and return the machine name. Raises PcsdError."""
    if name == LOCAL:
        return run.context.node
    sim, host = get_simulation(run), get_known_hosts(run).get(name, KnownHost(name))
    target = connect_pcsd(run, name, host)
    if not sim.world.has_implicit_pcsd and host.token not in read_tokens(sim.machines[target]):
        message = f"Unable to authenticate to {name} - (HTTP error: 401), try running '{_format_auth(run, [name])}'"
        raise PcsdError(message, "Unable to authenticate")
    return target


def _format_auth(run: Invocation, names: Iterable[str]) -> str:
    noun = "cluster" if run.release.lacks("host") else "host"
    return f"pcs {noun} auth {' '.join(sorted(names))}"


def require_known_hosts(run: Invocation, names: Sequence[str]) -> None:
    """Abort unless `pcs host auth` has succeeded for all these hosts."""
    if report_unknown_hosts(run, names):
        run.raise_if_failed()


def report_unknown_hosts(run: Invocation, names: Sequence[str]) -> set[str]:
    """Report an error for the hosts for which `pcs host auth` has not succeeded, and return them."""
    if get_simulation(run).world.has_implicit_pcsd:
        return set()
    unknown = set(names) - set(get_known_hosts(run))
    if unknown:
        hosts, verb = ("hosts", "are") if len(unknown) > 1 else ("host", "is")
        run.error(
            f"{hosts.capitalize()} {format_quoted_list(unknown)} {verb} not known to pcs, try to authenticate the "
            f"{hosts} using '{_format_auth(run, unknown)}' command"
        )
    return unknown


def select_reachable(run: Invocation, names: Sequence[str]) -> list[str]:
    """Return the hosts that accept requests. Abort if any host is unreachable, unless `--skip-offline` is given."""
    reachable = []
    for name in names:
        try:
            log_in(run, name)
        except PcsdError as error:
            if "--skip-offline" in run.options:
                run.warn(str(error))
            else:
                run.error(str(error))
        else:
            reachable.append(name)
    run.raise_if_failed()
    return reachable


def format_pcsd_status(run: Invocation, names: Iterable[str]) -> list[str]:
    """Return one line per host with the status of its pcsd."""
    lines = []
    for name in sorted(names):
        try:
            log_in(run, name)
        except PcsdError as error:
            lines.append(f"  {name}: {error.status}")
        else:
            lines.append(f"  {name}: Online")
    return lines


def run_on_node(run: Invocation, name: str, *words: str) -> tuple[int, str]:
    """Run a command through a host's pcsd and return its exit status and output.

    If the request fails, return 255 and the error message.
    """
    try:
        target = log_in(run, name)
    except PcsdError as error:
        return 255, str(error)
    if target == run.context.node:
        return run.run_program(*words)
    context = require_node_context(run.context)
    output: list[str] = []
    streams = CommandStreams(InputStream(""), {1: output.append, 2: output.append})
    return context.run_text(target, shlex.join(words), context.fresh_state(target), streams), "".join(output)


def write_on_node(run: Invocation, name: str, path: str, text: str, mode: int = 0o644) -> None:
    """Write a file through a host's pcsd. Raises PcsdError."""
    sim, target = get_simulation(run), log_in(run, name)
    sim.machines[target] = sim.machines[target].with_file(path, text, now=sim.now, mode=mode)


def send_known_hosts(run: Invocation, names: Iterable[str], hosts: Mapping[str, KnownHost | None]) -> None:
    """Update the known hosts on each reachable host, removing the entries that are None."""
    sim = get_simulation(run)
    if not hosts:
        return
    targets = []
    for name in names:
        try:
            targets.append(log_in(run, name))
        except PcsdError:
            continue
    for target in targets:
        merged = {**read_known_hosts(sim.machines[target]), **hosts}
        write_known_hosts(sim, target, {name: host for name, host in merged.items() if host is not None})
