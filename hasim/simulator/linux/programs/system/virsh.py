"""The ``virsh`` command, which manages the virtual machines of a host."""

from collections.abc import Callable, Sequence

from hasim.core.cib import Unsupported
from hasim.simulator.linux.events import DomainShutdownDue
from hasim.simulator.linux.process import CONT, STOP, kill
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import command, getopt
from hasim.simulator.linux.services import libvirt
from hasim.simulator.linux.services.libvirt import DEFINED, DomainError, find_process, get_definition

Verb = Callable[[MachineContext, Sequence[str], frozenset[str]], None]
_URI = "qemu:///system"


@command("virsh")
def virsh(context: MachineContext, arguments: list[str]) -> int:
    """List, define, control or migrate libvirt domains."""
    long = ("all", "live", "name", "inactive", "persistent", "undefinesource", "quiet", "unsafe")
    parsed = getopt(
        "virsh", arguments, "q", long, ignored="connect= c= verbose p2p tunnelled security-info domain= mode="
    )
    verb, *rest = parsed.operands or [""]
    if verb not in _VERBS:
        raise Unsupported(f"virsh {verb}".strip())
    try:
        _VERBS[verb](context, rest, frozenset(name for name, _ in parsed.options))
    except DomainError as error:
        return context.fail(f"error: {error}")
    except OSError as error:
        return context.fail(f"error: Failed to open file '{error.filename}': {error.strerror}")
    return 0


def _get_domain(context: MachineContext, rest: Sequence[str]) -> str:
    """Return the domain named by the first operand, or raise DomainError if it does not exist."""
    if not rest:
        raise DomainError("command requires <domain> option")
    if not get_definition(context.machine, rest[0]) and find_process(context.machine, rest[0]) is None:
        raise DomainError(f"failed to get domain '{rest[0]}'")
    return rest[0]


def _list(context: MachineContext, rest: Sequence[str], options: frozenset[str]) -> None:
    running = [str(domain.data["domain"]) for domain in libvirt.list_domains(context.machine)]
    folder = context.tree.listdir(DEFINED) if context.tree.is_dir(DEFINED) else []
    defined = [name.removesuffix(".xml") for name in folder if name.endswith(".xml")]
    rows = [(str(number), name, "running") for number, name in enumerate(running, 1)]
    if "all" in options or "inactive" in options:
        rows += [("-", name, "shut off") for name in defined if name not in running]
    if "name" in options:
        context.out("".join(f"{name}\n" for _, name, _ in rows) + "\n")
        return
    width = max((len(name) for _, name, _ in rows), default=4) + 3
    context.out(f" Id   {'Name':<{width}}State\n{'-' * (width + 16)}\n")
    context.out("".join(f" {number:<4} {name:<{width}}{state}\n" for number, name, state in rows) + "\n")


def _start(context: MachineContext, rest: Sequence[str], options: frozenset[str]) -> None:
    name = _get_domain(context, rest)
    if find_process(context.machine, name) is not None:
        raise DomainError("Domain is already active")
    libvirt.start(context.sim, context.node, get_definition(context.machine, name))
    context.out(f"Domain '{name}' started\n\n")


def _create(context: MachineContext, rest: Sequence[str], options: frozenset[str]) -> None:
    text = context.tree.read(context.resolve_path(rest[0] if rest else ""))
    libvirt.start(context.sim, context.node, text)
    context.out(f"Domain '{libvirt.parse_name(text)}' created from {rest[0]}\n\n")


def _define(context: MachineContext, rest: Sequence[str], options: frozenset[str]) -> None:
    name = libvirt.define(context.sim, context.node, context.tree.read(context.resolve_path(rest[0] if rest else "")))
    context.out(f"Domain '{name}' defined from {rest[0]}\n\n")


def _undefine(context: MachineContext, rest: Sequence[str], options: frozenset[str]) -> None:
    name = _get_domain(context, rest)
    if get_definition(context.machine, name):
        context.sim.machines[context.node] = context.machine.without_file(f"{DEFINED}/{name}.xml")
    context.out(f"Domain '{name}' has been undefined\n\n")


def _get_active_domain(context: MachineContext, rest: Sequence[str]) -> str:
    name = _get_domain(context, rest)
    if find_process(context.machine, name) is None:
        raise DomainError("Requested operation is not valid: domain is not running")
    return name


def _shutdown(context: MachineContext, rest: Sequence[str], options: frozenset[str]) -> None:
    name = _get_active_domain(context, rest)
    context.sim.schedule(libvirt.SHUTDOWN_MS, DomainShutdownDue(name), context.node)
    context.out(f"Domain '{name}' is being shutdown\n\n")


def _destroy(context: MachineContext, rest: Sequence[str], options: frozenset[str]) -> None:
    name = _get_active_domain(context, rest)
    libvirt.destroy(context.sim, context.node, name)
    context.out(f"Domain '{name}' destroyed\n\n")


def _suspend(context: MachineContext, rest: Sequence[str], options: frozenset[str]) -> None:
    _signal(context, _get_active_domain(context, rest), STOP)


def _resume(context: MachineContext, rest: Sequence[str], options: frozenset[str]) -> None:
    _signal(context, _get_active_domain(context, rest), CONT)


def _signal(context: MachineContext, name: str, signal: int) -> None:
    process = find_process(context.machine, name)
    if process is not None:
        kill(context.sim, context.node, process.pid, signal)
    context.out(f"Domain '{name}' {'suspended' if signal == STOP else 'resumed'}\n\n")


def _state(context: MachineContext, rest: Sequence[str], options: frozenset[str]) -> None:
    process = find_process(context.machine, _get_domain(context, rest))
    if process is None:
        context.out("shut off\n\n")
    else:
        context.out("paused\n\n" if process.stopped else "running\n\n")


def _dump(context: MachineContext, rest: Sequence[str], options: frozenset[str]) -> None:
    name = _get_domain(context, rest)
    process = find_process(context.machine, name)
    context.out(get_definition(context.machine, name) or str(process.data["xml"] if process else ""))


def _migrate(context: MachineContext, rest: Sequence[str], options: frozenset[str]) -> None:
    name = _get_active_domain(context, rest)
    if len(rest) < 2:
        raise DomainError("command 'migrate' requires <desturi> option")
    host = rest[1].partition("://")[2].partition("/")[0].rpartition("@")[2]
    libvirt.migrate(context.sim, context.node, name, host)


def _uri(context: MachineContext, rest: Sequence[str], options: frozenset[str]) -> None:
    context.out(f"{_URI}\n\n")


_VERBS: dict[str, Verb] = {
    "list": _list,
    "start": _start,
    "create": _create,
    "define": _define,
    "undefine": _undefine,
    "shutdown": _shutdown,
    "destroy": _destroy,
    "suspend": _suspend,
    "resume": _resume,
    "domstate": _state,
    "dumpxml": _dump,
    "migrate": _migrate,
    "uri": _uri,
}
