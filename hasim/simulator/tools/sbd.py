"""The ``sbd`` tool, which manages shared fencing disks, their messages, and a machine's watchdogs.

The daemon itself (``sbd watch``) is started by its service; see :mod:`hasim.simulator.stack.sbd`.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import Final

from hasim.core.cib import Unsupported, is_number
from hasim.data import load_table
from hasim.simulator.linux.kernel_modules import WATCHDOG, WATCHDOGS, has_watchdog
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.linux.programs.registry import program
from hasim.simulator.linux.storage.device_paths import explain_missing_disk
from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.sbd.disk import (
    EXIT,
    SLOT_COUNT,
    MessageSlot,
    SbdDisk,
    SbdTimeouts,
    find_readable_disk,
    get_disk,
    initialize,
    is_majority,
    resolve_disk_path,
    send,
    write,
)
from hasim.simulator.stack.sbd.state import DEFAULT_WATCHDOG_SECONDS, parse_devices
from hasim.simulator.tools.runtime.live_access import NodeContext, require_node_context

USAGE: str = load_table("texts", "usage")["sbd"]
FAILED = "sbd failed; please check the logs.\n"
IGNORED_OPTIONS: Final = frozenset("czDPRTWZv")
VALUE_OPTIONS: Final = frozenset("Cwdnp12345tIFSsr")
NUMERIC_OPTIONS: Final = frozenset("SsC12345tIF")
MAX_DISKS = 3
READ_TIMEOUT_SECONDS = 3.0
"""The timeout in seconds for reading an unresponsive disk."""


class SbdUsageError(Exception):
    """Raised for an invalid command line. The message may be empty. If `usage` is true, the usage text follows it."""

    def __init__(self, text: str = "", usage: bool = True) -> None:
        super().__init__(text)
        self.usage = usage


@dataclass
class SbdArgs:
    """A parsed command line."""

    devices: list[str] = field(default_factory=list)
    values: dict[str, str] = field(default_factory=dict)
    words: list[str] = field(default_factory=list)

    def get_number(self, option: str, default: int) -> int:
        """Return the value of a numeric option."""
        return int(self.values.get(option, default))


def _parse(arguments: Sequence[str], environment: str) -> SbdArgs:
    """Read the options, which may also follow the command."""
    given, queue = SbdArgs(), list(arguments)
    while queue:
        word = queue.pop(0)
        if word == "--":
            given.words += queue
            break
        if not word.startswith("-") or word == "-":
            given.words.append(word)
            continue
        letters = word[1:]
        while letters:
            letter, letters = letters[0], letters[1:]
            if letter == "h":
                raise SbdUsageError("help")
            if letter in VALUE_OPTIONS:
                if not letters and not queue:
                    raise SbdUsageError(f"sbd: option requires an argument -- '{letter}'")
                _store_option(given, letter, letters or queue.pop(0))
                break
            if letter not in IGNORED_OPTIONS:
                raise SbdUsageError(f"sbd: invalid option -- '{letter}'")
    given.devices = given.devices or list(parse_devices(environment))
    return given


def _store_option(given: SbdArgs, letter: str, value: str) -> None:
    if letter in NUMERIC_OPTIONS and not is_number(value.strip()):
        raise SbdUsageError(f'Invalid value "{value}" for option -{letter}')
    if letter == "d":
        if not value.startswith("/"):
            raise SbdUsageError(f"Invalid device: {value}", usage=False)
        if value not in given.devices:
            given.devices.append(value)
    given.values[letter] = value.strip()


@program("sbd")
def sbd(context: ProgramContext, arguments: list[str]) -> int:
    """Run one of sbd's commands."""
    node = require_node_context(context)
    try:
        given = _parse(arguments, node.environment.get("SBD_DEVICE", ""))
        if any(not device.startswith("/") for device in given.devices):
            raise SbdUsageError(f"Invalid device line: {node.environment.get('SBD_DEVICE', '')}", usage=False)
        if len(given.devices) > MAX_DISKS:
            raise SbdUsageError("You can specify up to 3 devices via the -d option.", usage=False)
        if not given.words:
            raise SbdUsageError("Not enough arguments.")
        return _dispatch(node, given)
    except SbdUsageError as fault:
        if str(fault) == "help":
            context.out(USAGE)
            return 0
        context.err((f"{fault}\n" if str(fault) else "") + (USAGE if fault.usage else FAILED))
        return 1


def _dispatch(context: NodeContext, given: SbdArgs) -> int:
    name = given.words[0]
    if name == "watch":
        raise Unsupported("running sbd watch manually (the sbd service starts it with Corosync)")
    commands = {
        "create": _create,
        "dump": _dump,
        "list": _list,
        "allocate": _allocate,
        "message": _send_message,
        "query-watchdog": _query_watchdog,
        "test-watchdog": _test_watchdog,
    }
    if name not in commands:
        raise SbdUsageError
    done = commands[name](context, given)
    if not done:
        hints = (explain_missing_disk(context.sim.machines[context.node], path) for path in given.devices)
        context.err(FAILED.rstrip("\n") + "".join(hints) + "\n")
    return 0 if done else 1


def _read(context: NodeContext, path: str) -> SbdDisk | None:
    """Read the disk at a block device path; return None after a timeout if its storage does not respond."""
    disk = find_readable_disk(context.sim, context.node, path)
    if disk is None:
        context.wait(READ_TIMEOUT_SECONDS)
    return disk


def _find_disk(context: NodeContext, path: str) -> bool:
    return resolve_disk_path(context.sim, context.node, path) is not None


def _create(context: NodeContext, given: SbdArgs) -> bool:
    default = SbdTimeouts()
    times = SbdTimeouts(
        given.get_number("1", _get_watchdog_timeout(context)),
        given.get_number("2", default.allocate),
        given.get_number("3", default.loop),
        given.get_number("4", default.msgwait),
    )
    for path in given.devices:
        context.out(f"Initializing device {path}\n")
        if not _find_disk(context, path):
            return False
        if _read(context, path) is None:
            context.err(f"Failed to init device {path}\n")
            return False
        disk = initialize(context.sim, context.node, path, times)
        context.out(f"Creating version 2.1 header on device 3 (uuid: {disk.uuid})\n")
        context.out(f"Initializing {SLOT_COUNT} slots on device 3\nDevice {path} is initialized.\n")
    context.out("Did you check sbd service down on all nodes before? If not do so now and restart afterwards.\n")
    return True


def _get_watchdog_timeout(context: NodeContext) -> int:
    """Return the watchdog timeout from the environment, falling back to the default."""
    text = context.environment.get("SBD_WATCHDOG_TIMEOUT", "")
    return int(text) if is_number(text) else DEFAULT_WATCHDOG_SECONDS


def _dump(context: NodeContext, given: SbdArgs) -> bool:
    return all(_dump_one(context, path) for path in given.devices)


def _dump_one(context: NodeContext, path: str) -> bool:
    context.out(f"==Dumping header on disk {path}\n")
    if not _find_disk(context, path):
        context.err(f"== disk {path} unreadable!\n")
        disk = None
    else:
        disk = _read(context, path)
    if disk is None or not disk.uuid:
        context.err(f"==Header on disk {path} NOT dumped\n")
        return False
    rows = {
        "Header version": "2.1",
        "UUID": disk.uuid,
        "Number of slots": SLOT_COUNT,
        "Sector size": 512,
        "Timeout (watchdog)": disk.times.watchdog,
        "Timeout (allocate)": disk.times.allocate,
        "Timeout (loop)": disk.times.loop,
        "Timeout (msgwait)": disk.times.msgwait,
    }
    context.out("".join(f"{name:<19}: {value}\n" for name, value in rows.items()))
    context.out(f"==Header on disk {path} is dumped\n")
    return True


def _list(context: NodeContext, given: SbdArgs) -> bool:
    return all(_list_one(context, path) for path in given.devices)


def _list_one(context: NodeContext, path: str) -> bool:
    if not _find_disk(context, path):
        context.err(f"== disk {path} unreadable!\n")
        return False
    disk = _read(context, path)
    if disk is None or not disk.uuid:
        context.err(f"== Slots on disk {path} NOT dumped\n")
        return False
    rows = (f"{number}\t{slot.node}\t{slot.message}\t{slot.sender}\n" for number, slot in enumerate(disk.slots))
    context.out("".join(rows))
    return True


def _allocate(context: NodeContext, given: SbdArgs) -> bool:
    name = given.words[1] if len(given.words) > 1 else ""
    for path in given.devices:
        context.out(f"Trying to allocate slot for {name or '(null)'} on device {path}.\n")
        if not _find_disk(context, path):
            return False
        if not name:
            context.err("slot_allocate(): No name specified.\n")
            return False
        disk = _read(context, path)
        if disk is None or not disk.uuid:
            return False
        if disk.slot(name) is None:
            context.out(f"slot {len(disk.slots)} is unused - trying to own\n")
            write(context.sim, context.node, path, disk.with_slot(MessageSlot(name)))
            context.wait(disk.times.allocate)
        context.out(f"Slot for {name} has been allocated on {path}.\n")
    return True


def _send_message(context: NodeContext, given: SbdArgs) -> bool:
    """Write a message to all disks, and wait until it counts as delivered."""
    if len(given.words) < 3:
        return False
    target, text = given.words[1:3]
    sender = given.values.get("n", context.node)
    target = sender if target == "LOCAL" else target
    reached = [path for path in given.devices if send(context.sim, context.node, path, target, text, sender)]
    if text != EXIT and reached:
        context.wait(max(disk.times.msgwait for disk in _require_disks(context, reached)))
    return bool(given.devices) and is_majority(len(reached), len(given.devices))


def _require_disks(context: NodeContext, paths: Sequence[str]) -> Iterator[SbdDisk]:
    disks = (resolve_disk_path(context.sim, context.node, path) for path in paths)
    return (get_disk(context.sim, path) for path in disks if path is not None)


def _query_watchdog(context: NodeContext, given: SbdArgs) -> bool:
    """Show the watchdog, or the process that has opened it."""
    machine, running = context.machine, context.sim.stacks[context.node].sbd
    present = has_watchdog(machine)
    context.out(f"\nDiscovered {int(present)} watchdog devices:\n")
    if present:
        driver = next(name for name in WATCHDOGS if name in machine.modules)
        busy = running is not None and running.armed
        identity = f"Busy: PID {running.pid} (sbd)" if running is not None and busy else WATCHDOGS[driver]
        context.out(f"\n[1] {WATCHDOG}\nIdentity: {identity}\nDriver: {driver}\n")
        if driver == "softdog":
            context.out("CAUTION: Not recommended for use with sbd.\n")
    return True


def _test_watchdog(context: NodeContext, given: SbdArgs) -> bool:
    """Open the watchdog without feeding it, so that it resets the machine."""
    path, running = given.values.get("w", WATCHDOG), context.sim.stacks[context.node].sbd
    seconds = given.get_number("1", _get_watchdog_timeout(context))
    context.out(f"Initializing {path} with a reset countdown of {seconds} seconds ...\n")
    if not has_watchdog(context.machine, path) or running is not None:
        context.out("Failed to initialize watchdog!!!\n")
        _query_watchdog(context, given)
        return False
    booted = context.machine.booted
    context.sim.schedule(1000 * seconds, events.WatchdogExpired(booted), context.node)
    for left in range(seconds, 0, -1):
        context.out(f"Reset countdown ... {left} seconds\n")
        context.wait(1)
    context.wait(1)
    return False
