"""`pcs stonith sbd`: SBD, which resets a node on a shared disk message or on loss of quorum."""

from collections.abc import Iterator, Mapping, Sequence

from hasim.core.cib.duration import parse_duration
from hasim.simulator.linux.storage.device_paths import explain_missing_disk
from hasim.simulator.stack.sbd.disk import MESSAGES
from hasim.simulator.stack.sbd.state import DEFAULT_WATCHDOG_SECONDS, PATH, parse_devices, read_sysconfig
from hasim.simulator.tools.pcs.cib_edits import update_nvset
from hasim.simulator.tools.pcs.cluster.config import push
from hasim.simulator.tools.pcs.cluster.corosync_conf import (
    list_corosync_nodes,
    load_corosync_conf,
    remove_empty_sections,
    require_corosync_nodes,
    set_section_options,
    update_two_node,
)
from hasim.simulator.tools.pcs.cluster.pcsd_client import run_on_node, write_on_node
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.error_messages import format_invalid_value
from hasim.simulator.tools.pcs.errors import PcsError, PcsUsageError
from hasim.simulator.tools.pcs.ids import collect_used_ids
from hasim.simulator.tools.pcs.invocation import Invocation, format_quoted_list
from hasim.simulator.tools.runtime.live_access import require_node_context

WATCHDOG = "/dev/watchdog"
OPTIONS = ("SBD_DELAY_START", "SBD_STARTMODE", "SBD_TIMEOUT_ACTION", "SBD_WATCHDOG_TIMEOUT")
DEFAULTS = {
    "SBD_DELAY_START": "no",
    "SBD_PACEMAKER": "yes",
    "SBD_STARTMODE": "always",
    "SBD_WATCHDOG_DEV": WATCHDOG,
    "SBD_WATCHDOG_TIMEOUT": str(DEFAULT_WATCHDOG_SECONDS),
}
TIMES = {"watchdog-timeout": "-1", "allocate-timeout": "-2", "loop-timeout": "-3", "msgwait-timeout": "-4"}
MAX_DEVICES = 3
PROPERTY = "stonith-watchdog-timeout"
RESTART = "Cluster restart is required in order to apply these changes."


def _list_reachable(run: Invocation, nodes: Sequence[str]) -> list[str]:
    """Return the reachable nodes, and print a warning for each unreachable node."""
    reachable = []
    for node in nodes:
        code, text = run_on_node(run, node, "true")
        if code:
            run.warn(text.strip())
        else:
            reachable.append(node)
    return reachable


def _split(words: Sequence[str], repeated: Sequence[str]) -> tuple[dict[str, list[str]], dict[str, str]]:
    """Split ``name=value`` arguments into repeatable and non-repeatable options."""
    several: dict[str, list[str]] = {name: [] for name in repeated}
    single: dict[str, str] = {}
    for word in words:
        name, mark, value = word.partition("=")
        if not mark:
            raise PcsError(f"missing value of '{word}' option")
        if name in several:
            several[name].append(value)
        elif single.get(name, value) != value:
            raise PcsError(f"duplicate option '{name}' with different values '{single[name]}' and '{value}'")
        else:
            single[name] = value
    return several, single


def _group_by_node(values: Sequence[str], nodes: Sequence[str]) -> dict[str, list[str]]:
    """Group values by node. A node with no ``@NODE`` values of its own gets the values that have no suffix."""
    common = [value for value in values if "@" not in value]
    by_node: dict[str, list[str]] = {}
    for value in values:
        text, mark, node = value.rpartition("@")
        if mark:
            by_node.setdefault(node, []).append(text)
    return {node: by_node.get(node, common) for node in (*nodes, *(set(by_node) - set(nodes)))}


@command(
    "stonith sbd enable",
    "[watchdog=<path>[@<node>]]... [device=<path>[@<node>]]... [<SBD option>=<value>]...",
    options="--request-timeout --force --skip-offline --no-watchdog-validation",
)
def enable(run: Invocation, words: list[str]) -> None:
    """Enable SBD on all nodes. The change takes effect when the cluster restarts."""
    nodes = require_corosync_nodes(run)
    several, options = _split(words, ("watchdog", "device"))
    options = {name.upper(): value for name, value in options.items()}
    watchdogs = {node: paths or [WATCHDOG] for node, paths in _group_by_node(several["watchdog"], nodes).items()}
    if any(len(paths) > 1 for paths in watchdogs.values()):
        raise PcsError("Multiple watchdog definitions.")
    devices = _group_by_node(several["device"], nodes) if several["device"] else {}
    for node in sorted(set(watchdogs) | set(devices)):
        if node not in nodes:
            run.error(f"Node '{node}' does not appear to exist in configuration")
    _check_devices(run, devices)
    _check_options(run, options)
    run.raise_if_failed()
    if "--no-watchdog-validation" in run.options:
        run.warn("Not validating the watchdog")
    nodes = _list_reachable(run, nodes)
    run.err("Running SBD pre-enabling checks...")
    for node in nodes:
        _check_node(run, node, watchdogs[node][0], devices.get(node, []))
    run.raise_if_failed()
    if not devices:
        _enable_auto_tie_breaker(run)
    run.err("Distributing SBD config...")
    for node in nodes:
        _write(run, node, {**DEFAULTS, **options, "SBD_WATCHDOG_DEV": watchdogs[node][0]}, devices.get(node, []))
    _set_timeout(run, "")
    _switch(run, nodes, "enable", "Enabling", "enabled")


def _check_devices(run: Invocation, devices: Mapping[str, Sequence[str]]) -> None:
    for node, paths in devices.items():
        if not paths:
            run.error(f"No SBD device specified for node '{node}'")
        elif len(paths) > MAX_DEVICES:
            most = f"At most {MAX_DEVICES} SBD devices can be specified for a node"
            run.error(f"{most}, {format_quoted_list(paths)} specified for node '{node}'")
        for path in paths:
            if not path.startswith("/"):
                run.error(f"Device path '{path}' on node '{node}' is not absolute")


def _check_options(run: Invocation, options: Mapping[str, str]) -> None:
    invalid = sorted(set(options) - set(OPTIONS))
    banned = [name for name in invalid if name in ("SBD_WATCHDOG_DEV", "SBD_OPTS", "SBD_PACEMAKER", "SBD_DEVICE")]
    unknown = [name for name in invalid if name not in banned]
    allowed = f"allowed options are: {format_quoted_list(OPTIONS)}"
    for names, report in ((unknown, run.error_unless_forced), (banned, run.error)):
        if names:
            noun = "options" if len(names) > 1 else "option"
            report(f"invalid {noun} {format_quoted_list(names)}, {allowed}")
    timeout = options.get("SBD_WATCHDOG_TIMEOUT", "0")
    if not timeout.isdecimal():
        run.error(format_invalid_value("SBD_WATCHDOG_TIMEOUT", timeout, "a non-negative integer"))


def _check_node(run: Invocation, node: str, watchdog: str, devices: Sequence[str]) -> None:
    """Report an error if a node lacks sbd, its watchdog or a disk."""
    problems = list(_format_missing(run, node, watchdog, devices))
    for problem in problems:
        run.error(problem)
    if not problems:
        run.err(f"{node}: SBD pre-enabling checks done")


def _format_missing(run: Invocation, node: str, watchdog: str, devices: Sequence[str]) -> Iterator[str]:
    if run_on_node(run, node, "test", "-x", "/usr/sbin/sbd")[0]:
        yield f"{node}: Required cluster services not installed: 'sbd'"
    if "--no-watchdog-validation" not in run.options and run_on_node(run, node, "test", "-c", watchdog)[0]:
        yield f"Watchdog '{watchdog}' does not exist on node '{node}'"
    for path in devices:
        if run_on_node(run, node, "test", "-e", path)[0]:
            machine = require_node_context(run.context).sim.machines.get(node)
            yield f"{node}: device '{path}' not found{explain_missing_disk(machine, path) if machine else ''}"


def _enable_auto_tie_breaker(run: Invocation) -> None:
    """Set auto_tie_breaker for an even node count without a quorum device, so that one half survives a split."""
    tree = load_corosync_conf(run)
    if tree is None or len(list_corosync_nodes(run)) % 2:
        return
    quorum = tree.all("quorum")
    if any(section.keys.get("auto_tie_breaker") == "1" or section.all("device") for section in quorum):
        return
    run.warn(
        "auto_tie_breaker quorum option will be enabled to make SBD fencing effective. Cluster has to be offline to be "
        "able to make this change."
    )
    changed = set_section_options(tree, "quorum", {"auto_tie_breaker": "1"})
    push(run, remove_empty_sections(update_two_node(changed)), stopped=True)


def _write(run: Invocation, node: str, settings: Mapping[str, str], devices: Sequence[str]) -> None:
    """Write /etc/sysconfig/sbd on a node."""
    lines = {**settings, "SBD_OPTS": f'"-n {node}"'}
    if devices:
        lines["SBD_DEVICE"] = f'"{";".join(devices)}"'
    text = "".join(f"{name}={value}\n" for name, value in sorted(lines.items()))
    write_on_node(run, node, PATH, "# This file has been generated by pcs.\n" + text)
    run.err(f"{node}: SBD config saved")


def _set_timeout(run: Invocation, value: str) -> None:
    """Set or remove stonith-watchdog-timeout if the cluster is running."""
    if run.run_program("crm_mon", "-1")[0]:
        return
    cib = run.cib
    present = cib.crm_config.first("cluster_property_set")
    if present is not None and (value or any(pair.get("name") == PROPERTY for pair in present.all("nvpair"))):
        run.store(cib.edit(present, update_nvset(present, [(PROPERTY, value)], collect_used_ids(cib))))


def _switch(run: Invocation, nodes: Sequence[str], verb: str, doing: str, done: str) -> None:
    run.err(f"{doing} sbd...")
    for node in nodes:
        code, text = run_on_node(run, node, "systemctl", verb, "sbd")
        if code:
            run.error(f"{node}: {text.strip()}")
        else:
            run.err(f"{node}: sbd {done}")
    run.raise_if_failed()
    run.warn(RESTART)


@command("stonith sbd disable", "", options="--request-timeout --skip-offline", nargs=0)
def disable(run: Invocation, words: list[str]) -> None:
    """Disable SBD on all nodes. The change takes effect when the cluster restarts."""
    nodes = _list_reachable(run, require_corosync_nodes(run))
    _set_timeout(run, "0")
    _switch(run, nodes, "disable", "Disabling", "disabled")


@command("stonith sbd status", "[--full]", options="--full --request-timeout", nargs=0)
def show_status(run: Invocation, words: list[str]) -> None:
    """Show the status of SBD on each node and the messages on this node's SBD disks."""
    lines = ["SBD STATUS", "<node name>: <installed> | <enabled> | <running>"]
    for node in require_corosync_nodes(run):
        reached = run_on_node(run, node, "true")[0] == 0
        tests = (("test", "-x", "/usr/sbin/sbd"), *(("systemctl", verb, "sbd") for verb in ("is-enabled", "is-active")))
        states = ["N/A" if not reached else " NO" if run_on_node(run, node, *words)[0] else "YES" for words in tests]
        lines.append(f"{node}: {' | '.join(states)}")
    run.out("\n".join(lines))
    if run.run_program("systemctl", "is-enabled", "sbd")[0]:
        return
    for path in parse_devices(_read_settings(run, run.context.node).get("SBD_DEVICE", "")):
        _show_device(run, path)


def _show_device(run: Invocation, path: str) -> None:
    queries = [("Messages list on device", "list")] + [("SBD header on device", "dump")] * ("--full" in run.options)
    for title, verb in queries:
        code, text = run.run_program("sbd", "-d", path, verb)
        run.out(f"\n{title} '{path}':\n{'<unknown>' if code else text}")


def _read_settings(run: Invocation, node: str) -> dict[str, str]:
    """Return the variables in /etc/sysconfig/sbd of a node."""
    return read_sysconfig(require_node_context(run.context).sim.machines[node].files)


@command("stonith sbd config", "", options="--request-timeout", nargs=0)
def show_config(run: Invocation, words: list[str]) -> None:
    """Show the SBD settings."""
    by_node = {
        node: _read_settings(run, node)
        for node in require_corosync_nodes(run)
        if run_on_node(run, node, "true")[0] == 0
    }
    if not by_node:
        raise PcsError("No config obtained.")
    apart = ("SBD_WATCHDOG_DEV", "SBD_OPTS", "SBD_PACEMAKER", "SBD_DEVICE")
    first = next(iter(by_node.values()))
    lines = [f"{name}={value}" for name, value in first.items() if name not in apart]
    lines += [
        "",
        "Watchdogs:",
        *(f"  {node}: {settings.get('SBD_WATCHDOG_DEV', '<unknown>')}" for node, settings in by_node.items()),
    ]
    if "SBD_DEVICE" in first:
        lines += [
            "",
            "Devices:",
            *(f'  {node}: "{settings.get("SBD_DEVICE", "")}"' for node, settings in by_node.items()),
        ]
    run.out("\n".join(lines))


@command(
    "stonith sbd device setup",
    "device=<path>... [watchdog-timeout=<seconds>] [allocate-timeout=<seconds>] [loop-timeout=<seconds>] "
    "[msgwait-timeout=<seconds>]",
    options="--force --yes",
)
def set_up_device(run: Invocation, words: list[str]) -> None:
    """Initialize disks for SBD. Without a terminal, --force is required."""
    run.require_node()
    several, options = _split(words, ("device",))
    devices = several["device"]
    if not devices:
        raise PcsUsageError("No device defined")
    run.confirm(f"All current content on device(s) {format_quoted_list(devices)} will be overwritten")
    unknown = sorted(set(options) - set(TIMES))
    if unknown:
        noun = "options" if len(unknown) > 1 else "option"
        run.error(f"invalid {noun} {format_quoted_list(unknown)}, allowed options are: {format_quoted_list(TIMES)}")
    for name in sorted(set(options) & set(TIMES)):
        if not options[name].isdecimal():
            run.error(format_invalid_value(name, options[name], "a non-negative integer"))
    run.raise_if_failed()
    plural = "s" if len(devices) > 1 else ""
    run.err(f"Initializing device{plural} {format_quoted_list(devices)}...")
    given = [word for name in sorted(options) for word in (TIMES[name], options[name])]
    code, text = run.run_program("sbd", *(word for path in devices for word in ("-d", path)), *given, "create")
    if code:
        raise PcsError(f"Initialization of device{plural} {format_quoted_list(devices)} failed: {text.strip()}")
    run.err(f"Device{plural} initialized successfully")


@command("stonith sbd device message", "<device> <node> <message>")
def send_device_message(run: Invocation, words: list[str]) -> None:
    """Write a message to a node's slot on a disk."""
    run.require_node()
    if len(words) != 3:
        raise PcsUsageError
    device, node, message = words
    if message not in MESSAGES:
        run.fail(format_invalid_value("message", message, format_quoted_list(MESSAGES)))
    code, text = run.run_program("sbd", "-d", device, "message", node, message)
    if code:
        raise PcsError(f"Unable to set message '{message}' for node '{node}' on device '{device}': {text}")


@command("stonith sbd watchdog list", "")
def list_watchdogs(run: Invocation, words: list[str]) -> None:
    """Show the watchdogs of this node."""
    run.require_node()
    if words:
        raise PcsUsageError
    watchdogs = [
        line.split()[-1] for line in run.run_program("sbd", "query-watchdog")[1].splitlines() if line.startswith("[")
    ]
    if watchdogs:
        run.out("\n".join(["Available watchdog(s):", *(f"  {path}" for path in sorted(watchdogs))]))
    else:
        run.err("No available watchdog")


@command("stonith sbd watchdog test", "[<watchdog>]", options="--force --yes")
def trigger_watchdog(run: Invocation, words: list[str]) -> None:
    """Test a watchdog by letting it reset this node. Without a terminal, --force is required."""
    run.require_node()
    if len(words) > 1:
        raise PcsUsageError
    run.confirm("This operation is expected to force-reboot this system without following any shutdown procedures")
    run.err("System will reset shortly")
    _, text = run.run_program("sbd", *(("-w", words[0]) if words else ()), "test-watchdog")
    raise PcsError(f"Unable to initialize test of the watchdog: {text.strip()}")


def check_timeout(run: Invocation, value: str) -> None:
    """Report an error if sbd cannot guarantee the given stonith-watchdog-timeout."""
    if run.is_tolerant:
        return
    seconds = parse_duration(value) // 1000
    if run.on_file or run.run_program("systemctl", "is-enabled", "sbd")[0]:
        if seconds:
            run.error(f"{PROPERTY} can only be unset or set to 0 while SBD is disabled")
        return
    settings = _read_settings(run, run.context.node)
    watchdog_timeout = settings.get("SBD_WATCHDOG_TIMEOUT", "")
    least = int(watchdog_timeout) if watchdog_timeout.isdecimal() else DEFAULT_WATCHDOG_SECONDS
    if parse_devices(settings.get("SBD_DEVICE", "")):
        if seconds:
            run.error_unless_forced(f"{PROPERTY} can only be unset or set to 0 while SBD is enabled with devices")
    elif not seconds:
        run.error_unless_forced(f"{PROPERTY} cannot be unset or set to 0 while SBD is enabled without devices")
    elif seconds <= least:
        run.error_unless_forced(
            f"The {PROPERTY} must be greater than SBD watchdog timeout '{least}', entered '{value}'"
        )
