"""The ``sysctl`` command, which reads and sets kernel parameters."""

from hasim.core.cib import Unsupported
from hasim.simulator.linux import kernel_parameters as kernel
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, ParsedOptions, command, getopt, read


@command("sysctl")
def sysctl(context: MachineContext, arguments: list[str]) -> int:
    """Read or set kernel parameters (``sysctl [-nq] [-w] NAME[=VALUE]... | -p [FILE...] | --system | -a``)."""
    parsed = getopt("sysctl", arguments, "anpq", ("system", "load?"), ignored="w write e ignore")
    status, ineffective = 0, []
    for word in _list_requests(context, parsed):
        name, is_assignment, value = (part.strip() for part in word.partition("="))
        try:
            changed = kernel.with_parameter(context.machine, name, value)
        except KeyError:
            status = context.fail(f"sysctl: cannot stat {kernel.get_path(name)}: No such file or directory", 255)
            continue
        if is_assignment:
            context.sim.machines[context.node] = changed
            ineffective += [] if name in kernel.EFFECTIVE else [name]
        elif not (value := kernel.get_parameter(context.machine, name)):
            raise Unsupported(f"the kernel parameter {name}")
        if not (is_assignment and "q" in parsed):
            context.out(f"{value}\n" if "n" in parsed else f"{name} = {value}\n")
    if ineffective:
        context.report_no_effect(", ".join(ineffective), kind="sysctl")
    return status


def _list_requests(context: MachineContext, parsed: ParsedOptions) -> list[str]:
    """Return a ``NAME`` for each parameter to read, and a ``NAME=VALUE`` for each one to set."""
    if parsed.has("p", "load", "system"):
        paths = kernel.list_conf_files(context.tree) if "system" in parsed else parsed.operands or [parsed.get("load")]
        texts = [read(context, path or kernel.CONF) for path in paths]
        return [f"{name}={value}" for text in texts for name, value in kernel.parse_settings(text)]
    if "a" in parsed:
        paths = [path for path in context.tree.list_tree(kernel.ROOT) if context.tree.is_file(path)]
        return sorted(path.removeprefix(kernel.ROOT + "/").replace("/", ".") for path in paths)
    if not parsed.operands:
        raise CommandUsageError("sysctl: no variables specified")
    return parsed.operands
