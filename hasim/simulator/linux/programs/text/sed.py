"""The ``sed`` stream editor."""

import re

from hasim.core.cib import Unsupported
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, command, getopt, read_inputs, resolve_operand
from hasim.simulator.linux.programs.text.sed_parser import SedAddress, SedCommand, SedError, parse_script
from hasim.util.execution_budget import spend
from hasim.util.posix_regex import PosixRegex, RegexMatch

_LONG = ("expression=", "quiet", "silent", "in-place?", "regexp-extended", "file=")


@command("sed")
def sed(context: MachineContext, arguments: list[str]) -> int:
    """Edit a text stream (``sed [-n] [-E|-r] [-i[SUFFIX]] [-e SCRIPT]... [SCRIPT] [FILE...]``)."""
    parsed = getopt(
        "sed", _expand_in_place(arguments), "ne:Erf:", _LONG, ignored="follow-symlinks", refused="s separate z u"
    )
    operands = list(parsed.operands)
    scripts = [*parsed.get_all("e"), *parsed.get_all("expression")]
    scripts += [
        context.tree.read(resolve_operand(context, name)) for name in (*parsed.get_all("f"), *parsed.get_all("file"))
    ]
    if not scripts:
        if not operands:
            raise CommandUsageError("Usage: sed [OPTION]... {script-only-if-no-other-script} [input-file]...")
        scripts = [operands.pop(0)]
    quiet, extended = parsed.has("n", "quiet", "silent"), parsed.has("E", "r", "regexp-extended")
    text = "\n".join(scripts)
    try:
        parse_script(text, extended)
        if "in-place" in parsed:
            return _edit_in_place(context, text, extended, quiet, operands, parsed.get("in-place"))
        texts, status = read_inputs(context, "sed", operands)
        editor = _Editor(context, parse_script(text, extended), quiet)
        editor.run("".join(item for _, item in texts))
        context.out(editor.output.text)
    except SedError as fault:
        raise CommandUsageError(f"sed: {fault}") from None
    return editor.status or 2 * status


def _expand_in_place(arguments: list[str]) -> list[str]:
    """Rewrite an option such as ``-ri.bak`` as ``-r --in-place=.bak``."""
    words = []
    for word in arguments:
        match = re.fullmatch(r"-([nrE]*)i(.*)", word)
        words += [*(f"-{letter}" for letter in match[1]), f"--in-place={match[2]}"] if match else [word]
    return words


def _edit_in_place(
    context: MachineContext, text: str, extended: bool, quiet: bool, operands: list[str], suffix: str
) -> int:
    if not operands:
        raise CommandUsageError("sed: no input files")
    status = 0
    for operand in operands:
        path = resolve_operand(context, operand)
        try:
            old = context.tree.read(path)
        except OSError as error:
            if context.tree.is_dir(path):
                context.err(f"sed: couldn't edit {operand}: not a regular file\n")
                status = 4
            else:
                context.err(f"sed: can't read {operand}: {error.strerror}\n")
                status = 2
            continue
        editor = _Editor(context, parse_script(text, extended), quiet)
        editor.run(old)
        if suffix:
            backup = suffix.replace("*", path.rpartition("/")[2]) if "*" in suffix else path + suffix
            context.files.write(resolve_operand(context, backup), old)
        context.files.write(path, editor.output.text)
        status = editor.status or status
    return status


class _Output:
    """The buffered output for one file. A missing line ending is added as soon as more text follows."""

    def __init__(self) -> None:
        self.pieces: list[str] = []
        self.unended = False

    @property
    def text(self) -> str:
        """The text written so far."""
        return "".join(self.pieces)

    def write(self, text: str, *, unended: bool = False) -> None:
        """Append text. ``unended`` means that its last line has no line ending."""
        self.pieces.append("\n" * self.unended + text)
        self.unended = unended


class _Quit(Exception):
    pass


class _NextCycle(Exception):
    pass


_STEPS_PER_COMMAND = 2
"""The number of budget steps charged per command."""


class _Editor:
    """An interpreter that runs a sed script over one text and writes the result to ``output``."""

    def __init__(self, context: MachineContext, commands: list[SedCommand], quiet: bool) -> None:
        self.commands = commands
        self.quiet = quiet
        self.context = context
        self.output = _Output()
        self.status = 0
        self.last_pattern: PosixRegex | None = None

    def run(self, text: str) -> None:
        """Apply the script to a text."""
        self.lines = text.split("\n")
        self.unended = bool(self.lines[-1])
        if not self.unended:
            self.lines.pop()
        self.number = 0
        try:
            while self.number < len(self.lines):
                self.space = self._read()
                self._cycle()
        except _Quit:
            pass

    def _read(self) -> str:
        self.number += 1
        return self.lines[self.number - 1]

    @property
    def _at_last(self) -> bool:
        return self.number >= len(self.lines)

    def _cycle(self) -> None:
        self.appended: list[tuple[str, str]] = []
        try:
            self._run(self.commands)
        except _NextCycle:
            self._flush()
            return
        except _Quit:
            self._print_space()
            self._flush()
            raise
        self._print_space()
        self._flush()

    def _print_space(self) -> None:
        if not self.quiet:
            self._emit(self.space)

    def _emit(self, text: str) -> None:
        """Write a line to the output. The last line has no line ending if the input had none."""
        unended = self._at_last and self.unended
        self.output.write(text + "\n" * (not unended), unended=unended)

    def _flush(self) -> None:
        """Write the output queued by the a and r commands."""
        for name, text in self.appended:
            self.output.write(self._read_file(text) if name == "r" else text)

    def _read_file(self, name: str) -> str:
        """Read a file for the ``r`` command. An unreadable file is treated as empty."""
        path = resolve_operand(self.context, name)
        if path == "/dev/stdin":
            raise Unsupported("sed's command r with /dev/stdin")
        text = self.context.tree.read(path) if self.context.tree.is_file(path) else ""
        spend(1, len(text))
        return text

    def _run(self, commands: list[SedCommand]) -> None:
        for instruction in commands:
            spend(_STEPS_PER_COMMAND, len(self.space) // 10)
            if self._selected(instruction) != instruction.negated:
                self._do(instruction)

    # -- addresses ---------------------------------------------------------------------------------------------

    def _selected(self, each: SedCommand) -> bool:
        if each.first is None:
            return True
        if each.until is None:
            return self._matches(each.first)
        if each.first == SedAddress() and not each.begun:
            each.active = each.begun = True
        if each.active:
            each.active = not self._range_ends(each)
            return each.end_line == 0 or self.number <= each.end_line
        if each.first == SedAddress() or not self._matches(each.first):
            return False
        each.end_line = self.number + each.count if each.until == SedAddress() else each.until.line
        each.active = self.number < each.end_line if each.end_line or each.until == SedAddress() else not self._at_last
        return True

    def _range_ends(self, each: SedCommand) -> bool:
        if each.end_line:
            return self.number >= each.end_line
        return each.until is None or self._matches(each.until)

    def _matches(self, address: SedAddress) -> bool:
        if address.last:
            return self._at_last
        if address.line:
            return self.number == address.line
        pattern = self._used(address.pattern)
        return pattern.is_found_in(self.space)

    def _used(self, pattern: PosixRegex | None) -> PosixRegex:
        self.last_pattern = pattern or self.last_pattern
        if self.last_pattern is None:
            raise SedError("-e expression #1, char 0: no previous regular expression")
        return self.last_pattern

    # -- commands ----------------------------------------------------------------------------------------------

    def _do(self, each: SedCommand) -> None:
        name = each.name
        if name == "{":
            self._run(each.body)
        elif name == "s":
            self._substitute(each)
        elif name == "p":
            self._emit(self.space)
        elif name == "=":
            self.output.write(f"{self.number}\n")
        elif name == "n":
            self._next()
        elif name == "d":
            raise _NextCycle
        elif name == "q":
            self.status = each.count
            raise _Quit
        else:
            self._insert(each)

    def _insert(self, each: SedCommand) -> None:
        if each.name in "ar":
            self.appended.append((each.name, each.text))
        elif each.name == "i":
            self.output.write(each.text)
        else:
            if each.until is None or not each.active or each.negated:
                self.output.write(each.text)
            raise _NextCycle

    def _next(self) -> None:
        self._print_space()
        if self._at_last:
            raise _NextCycle
        self._flush()
        self.appended = []
        self.space = self._read()

    def _substitute(self, each: SedCommand) -> None:
        pattern = self._used(each.pattern)
        result: list[str] = []
        position, count, changed = 0, 0, False
        for match in pattern.find_all(self.space):
            count += 1
            if count < each.occurrence:
                continue
            new = _expand_replacement(each.replacement, match)
            spend(1, len(new))
            result += [self.space[position : match.start], new]
            position, changed = match.end, True
            if "g" not in each.flags:
                break
        if changed:
            self.space = "".join(result) + self.space[position:]
            if "p" in each.flags:
                self._emit(self.space)


def _expand_replacement(pieces: tuple[str | int, ...], match: RegexMatch) -> str:
    return "".join(match.group(piece) if isinstance(piece, int) else piece for piece in pieces)
