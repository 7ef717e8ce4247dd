"""Shared infrastructure for base system programs: registration, GNU-style option parsing and input files."""

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from functools import wraps

from hasim.core.cib import Unsupported, is_number
from hasim.data import load_toml
from hasim.simulator.linux.filesystem import ENDLESS_DEVICES, normalize_path
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.options import OptionArity, OptionError, read_options
from hasim.simulator.linux.programs.real_names import reject_real_file
from hasim.simulator.linux.programs.registry import program
from hasim.util.execution_budget import spend

_LETTERS = re.compile("(.)(:?)")
_CHARACTERS_PER_STEP = 50
"""The number of input characters per budget step, for programs that read line by line."""

_UNREADABLE = {
    ("head", False): "cannot open '{0}' for reading: {1}", ("head", True): "error reading '{0}': {1}",
    ("tail", False): "cannot open '{0}' for reading: {1}", ("tail", True): "error reading '{0}': {1}",
    ("tac", False): "failed to open '{0}' for reading: {1}", ("tac", True): "read error: {1}",
    ("sort", False): "cannot read: {0}: {1}", ("sort", True): "read failed: {0}: {1}",
    ("sed", False): "can't read {0}: {1}", ("sed", True): "couldn't read {0}: {1}",
}  # fmt: skip
"""Program-specific error messages for an unreadable file (key False) or directory (key True)."""

UnixProgram = Callable[[MachineContext, list[str]], int]


class CommandUsageError(Exception):
    """An invalid command line. ``str()`` is the message that the program prints, and ``status`` is its exit status."""

    def __init__(self, text: str, status: int = 1) -> None:
        super().__init__(text)
        self.status = status


def command(*names: str) -> Callable[[UnixProgram], UnixProgram]:
    """Register a function as a simulated program under the given names.

    If it raises a CommandUsageError or an OSError, the message is printed to standard error.
    """

    def register(function: UnixProgram) -> UnixProgram:
        @wraps(function)
        def run(context: ProgramContext, arguments: list[str]) -> int:
            if not isinstance(context, MachineContext):
                return context.fail(f"{names[0]}: works only on a simulated node", 3)
            machine = context
            try:
                return function(machine, arguments)
            except CommandUsageError as fault:
                context.err(f"{fault}\n")
                return fault.status
            except OSError as error:
                context.err(f"{names[0]}: {error.filename}: {error.strerror}\n")
                return 1

        program(*names)(run)
        return function

    return register


@dataclass(slots=True)
class ParsedOptions:
    """A parsed command line: the options as (name, value) pairs without dashes, and the operands."""

    options: list[tuple[str, str]] = field(default_factory=list)
    operands: list[str] = field(default_factory=list)

    def __contains__(self, name: str) -> bool:
        return any(option == name for option, _ in self.options)

    def has(self, *names: str) -> bool:
        """Return whether any of the named options was given."""
        return any(name in self for name in names)

    def get(self, name: str, default: str = "") -> str:
        """Return the last value of an option, or the default."""
        return next((value for option, value in reversed(self.options) if option == name), default)

    def get_either(self, short: str, long: str, *, default: str = "") -> str:
        """Return the value of an option that has two spellings. The short one takes precedence."""
        return self.get(short) or self.get(long, default)

    def get_all(self, name: str) -> list[str]:
        """Return all values of an option, in order."""
        return [value for option, value in self.options if option == name]


def getopt(
    name: str,
    arguments: Sequence[str],
    short: str,
    long: Sequence[str] = (),
    *,
    ignored: str = "",
    refused: str = "",
    status: int = 1,
    permute: bool = True,
) -> ParsedOptions:
    """Parse options as GNU getopt does.

    In ``short``, a letter followed by ``:`` takes a value. In ``long``, a name followed by ``=`` requires a value, and
    a name followed by ``?`` has an optional value. ``ignored`` and ``refused`` are space-separated lists of short or
    long options, marked as in ``long``. Options in ``ignored`` have no effect, and options in ``refused`` raise
    Unsupported. Unknown options also raise Unsupported, unless ``real_names.toml`` shows that the real program lacks
    them too.

    ``status`` is the exit status for a CommandUsageError. Without ``permute``, options end at the first operand.
    """
    if not arguments and (usage := load_toml("real_names")["missing_arguments"].get(name)):
        raise CommandUsageError(usage["message"], usage["status"])
    marks = {"=": OptionArity.VALUE, "?": OptionArity.ATTACHED}
    specs = {
        f"-{letter}": (letter, OptionArity.VALUE if mark else OptionArity.NOTHING)
        for letter, mark in _LETTERS.findall(short)
    }
    for spec in (*long, *ignored.split(), *refused.split()):
        option = spec.rstrip("=?")
        specs[f"-{option}" if len(option) == 1 else f"--{option}"] = option, marks.get(spec[-1], OptionArity.NOTHING)
    try:
        options, operands = read_options(specs, arguments, getopt=True, permute=permute)
    except OptionError as error:
        if error.unknown:
            _reject_real_option(name, error.unknown)
        raise CommandUsageError(f"{name}: {error.getopt}{_format_help_hint(name)}", status) from None
    strange = {spec.rstrip("=?") for spec in refused.split()}
    for option, _ in options:
        if option in strange:
            raise Unsupported(f"{name} {'-' if len(option) == 1 else '--'}{option}")
    return ParsedOptions([(option, value or "") for option, value in options], operands)


def _reject_real_option(name: str, option: str) -> None:
    """Raise Unsupported unless the real program is known to lack the option too."""
    if option in ("--help", "--version"):
        raise Unsupported(f"{name} {option}")
    real = load_toml("real_names")["options"].get(name)
    if real is None:
        raise Unsupported(f"{name} {option} (or the option is mistyped)")
    letters, words = real["short"], real["long"]
    is_long = option.startswith("--")
    if any(word.startswith(option[2:]) for word in words) if is_long else option[1] in letters + "0123456789":
        raise Unsupported(f"{name} {option}")


def _format_help_hint(name: str) -> str:
    return f"\nTry '{name} --help' for more information."


def parse_integer(name: str, text: str, what: str, status: int = 1) -> int:
    """Parse an integer argument, raising CommandUsageError with the message ``what`` if it is invalid."""
    if not is_number(text.removeprefix("-")):
        raise CommandUsageError(f"{name}: {what}: '{text}'", status)
    return int(text)


def read_inputs(context: MachineContext, name: str, operands: Sequence[str]) -> tuple[list[tuple[str, str]], int]:
    """Return the names and contents of the input files, and an exit status that is 1 if any file is unreadable.

    Standard input is read if an operand is ``-`` or there are no operands.
    """
    texts, status = [], 0
    for operand in operands or ["-"]:
        try:
            texts.append((operand, context.read_stdin() if operand == "-" else read(context, operand)))
            spend(len(texts[-1][1]) // _CHARACTERS_PER_STEP)
        except OSError as error:
            reject_real_file(context.tree, resolve_operand(context, operand))
            form = _UNREADABLE.get((name, context.tree.is_dir(resolve_operand(context, operand))), "{0}: {1}")
            context.err(f"{name}: {form.format(operand, error.strerror)}\n")
            status = 1
    return texts, status


def resolve_operand(context: ProgramContext, operand: str) -> str:
    """Return an operand's absolute path, keeping a trailing slash because it requires a directory."""
    path = normalize_path(operand, context.cwd)
    return path + "/" if operand.endswith("/") and path != "/" else path


def read(context: MachineContext, operand: str) -> str:
    """Return the contents of the file that an operand names."""
    if operand in ENDLESS_DEVICES:
        raise Unsupported(f"reading all of {operand}; use dd with count= or head -c")
    path = resolve_operand(context, operand)
    if path.startswith("/proc/"):
        # Imported here to avoid an import cycle.
        from hasim.simulator.linux.programs.storage.block_devices import format_proc_file

        if (text := format_proc_file(context, path)) is not None:
            return text
    return context.tree.read(path)


def split_lines(text: str) -> list[str]:
    """Split text into lines without their line endings."""
    lines = text.split("\n")
    return lines[:-1] if lines[-1] == "" else lines
