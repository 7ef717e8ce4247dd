"""The ``sed`` stream editor."""

from __future__ import annotations

import re
from collections.abc import Iterator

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
        files = _Files(context)
        output = _Output(files.open("/dev/stdout").pieces)
        editor = _Editor(parse_script(text, extended), quiet, files, output)
        editor.run("".join(item for _, item in texts))
        files.save()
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
    status, files = 0, _Files(context)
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
        new = _Output()
        editor = _Editor(parse_script(text, extended), quiet, files, new)
        editor.run(old)
        if suffix:
            backup = suffix.replace("*", path.rpartition("/")[2]) if "*" in suffix else path + suffix
            context.files.write(resolve_operand(context, backup), old)
        context.files.write(path, new.text)
        status = editor.status or status
    files.save()
    return status


class _Output:
    """The buffered output for one file. A missing line ending is added as soon as more text follows."""

    def __init__(self, pieces: list[str] | None = None) -> None:
        self.pieces: list[str] = [] if pieces is None else pieces
        self.unended = False

    @property
    def text(self) -> str:
        """The text written so far."""
        return "".join(self.pieces)

    def write(self, text: str, *, unended: bool = False) -> None:
        """Append text. ``unended`` means that its last line has no line ending."""
        self.pieces.append("\n" * self.unended + text)
        self.unended = unended


class _Files:
    """The files that a script reads and writes. Output files start empty and are saved at the end."""

    def __init__(self, context: MachineContext) -> None:
        self.context = context
        self.written: dict[str, _Output] = {}

    def open(self, name: str) -> _Output:
        """Return the output buffer for a file."""
        return self.written.setdefault(resolve_operand(self.context, name), _Output())

    def read(self, name: str) -> str:
        """Read a file for the ``r`` command. An unreadable file is treated as empty."""
        path = resolve_operand(self.context, name)
        if path == "/dev/stdin":
            raise Unsupported("sed's command r with /dev/stdin")
        readable = path not in self.written and self.context.tree.is_file(path)
        text = self.context.tree.read(path) if readable else ""
        spend(1, len(text))
        return text

    def save(self) -> None:
        """Save the output files, mapping /dev/stdout and /dev/stderr to the program's streams."""
        for path, output in self.written.items():
            if path == "/dev/stdout":
                self.context.out(output.text)
            elif path == "/dev/stderr":
                self.context.err(output.text)
            else:
                self.context.files.write(path, output.text)


def _walk_commands(commands: list[SedCommand]) -> Iterator[SedCommand]:
    """Yield the commands of a script, including those nested in braces."""
    for instruction in commands:
        yield instruction
        yield from _walk_commands(instruction.body)


class _Quit(Exception):
    pass


class _NextCycle(Exception):
    pass


class _Restart(Exception):
    """Raised by ``D`` to rerun the script on the remaining pattern space without reading a line."""


class _Jump(Exception):
    """Raised by ``b``, ``t``, or ``T`` to jump to the label in ``str()``, or to the end if there is no label."""


_ESCAPES = {ord(char): f"\\{name}" for char, name in zip("\a\b\f\n\r\t\v\\", "abfnrtv\\", strict=True)}
_LINE_WIDTH = 70
_STEPS_PER_COMMAND = 2
"""The number of budget steps charged per command."""


class _Editor:
    """An interpreter that runs a sed script over one text and writes the result to ``output``."""

    def __init__(self, commands: list[SedCommand], quiet: bool, files: _Files, output: _Output) -> None:
        self.commands = commands
        self.quiet = quiet
        self.files = files
        self.output = output
        for instruction in _walk_commands(commands):
            if instruction.name == "w" or "w" in instruction.flags:
                files.open(instruction.text)
        self.status = 0
        self.hold = ""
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
                while self._run_once():
                    pass
        except _Quit:
            pass

    def _run_once(self) -> bool:
        """Run the script once, and return whether to rerun it without reading a line."""
        try:
            self._cycle()
        except _Restart:
            return True
        return False

    def _read(self) -> str:
        self.number += 1
        return self.lines[self.number - 1]

    @property
    def _at_last(self) -> bool:
        return self.number >= len(self.lines)

    def _cycle(self) -> None:
        self.appended: list[tuple[str, str]] = []
        self.changed = False
        try:
            self._script()
        except _Restart:
            self._flush()
            raise
        except _NextCycle:
            self._flush()
            return
        except _Quit:
            self._print_space()
            self._flush()
            raise
        self._print_space()
        self._flush()

    def _script(self) -> None:
        """Run the script, resuming at the target label after each jump."""
        start = 0
        while True:
            try:
                self._run(self.commands[start:])
                return
            except _Jump as jump:
                if not str(jump):
                    return
                start = self._label(str(jump))

    def _label(self, name: str) -> int:
        for index, instruction in enumerate(self.commands):
            if (instruction.name, instruction.text) == (":", name):
                return index
        raise SedError(f"-e expression #1, char 0: can't find label for jump to `{name}'")

    def _print_space(self) -> None:
        if not self.quiet:
            self._emit(self.space)

    def _emit(self, text: str, name: str = "") -> None:
        """Write a line to the named file or the output. The last line has no line ending if the input had none."""
        unended = self._at_last and self.unended
        (self.files.open(name) if name else self.output).write(text + "\n" * (not unended), unended=unended)

    def _flush(self) -> None:
        """Write the output queued by the a and r commands."""
        for name, text in self.appended:
            self.output.write(self.files.read(text) if name == "r" else text)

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
        if address.line or address.step:
            if address.step:
                return self.number >= address.line and (self.number - address.line) % address.step == 0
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
        elif name == "y":
            self.space = self.space.translate(each.table)
        elif name == "w":
            self._emit(self.space, each.text)
        elif name in "aicr":
            self._insert(each)
        elif name in "pP=l":
            self._show(name)
        elif name in ":btT":
            self._branch(each)
        elif name in "hHgGx":
            self._exchange(name)
        else:
            self._move(each)

    def _branch(self, each: SedCommand) -> None:
        if each.name == "b" or (each.name == "t" and self.changed) or (each.name == "T" and not self.changed):
            self.changed = False
            raise _Jump(each.text)

    def _insert(self, each: SedCommand) -> None:
        if each.name in "ar":
            self.appended.append((each.name, each.text))
        elif each.name == "i":
            self.output.write(each.text)
        else:
            if each.until is None or not each.active or each.negated:
                self.output.write(each.text)
            raise _NextCycle

    def _show(self, name: str) -> None:
        if name == "=":
            self.output.write(f"{self.number}\n")
        elif name == "l":
            self.output.write(_format_unambiguously(self.space))
        else:
            self._emit(self.space.partition("\n")[0] if name == "P" else self.space)

    def _exchange(self, name: str) -> None:
        if name == "x":
            self.space, self.hold = self.hold, self.space
        elif name in "hH":
            spend(1, len(self.hold) + len(self.space))
            self.hold = self.space if name == "h" else f"{self.hold}\n{self.space}"
        else:
            spend(1, len(self.hold) + len(self.space))
            self.space = self.hold if name == "g" else f"{self.space}\n{self.hold}"

    def _move(self, each: SedCommand) -> None:
        if each.name == "d":
            raise _NextCycle
        if each.name == "D":
            _, newline, rest = self.space.partition("\n")
            if newline:
                self.space = rest
                raise _Restart
            raise _NextCycle
        if each.name in ("q", "Q"):
            self.status = each.count
            if each.name == "Q":
                self.quiet = True
            raise _Quit
        if each.name in "nN":
            self._next(each.name)

    def _next(self, name: str) -> None:
        if self._at_last:
            if name == "N":
                raise _Quit
            self._print_space()
            raise _NextCycle
        if name == "n":
            self._print_space()
            self._flush()
            self.appended = []
            self.space = self._read()
        else:
            self.space += "\n" + self._read()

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
            self.changed = True
            self.space = "".join(result) + self.space[position:]
            if "p" in each.flags:
                self._emit(self.space)
            if "w" in each.flags:
                self._emit(self.space, each.text)


def _format_unambiguously(text: str) -> str:
    """Format text as the ``l`` command does, in printable ASCII with escapes and at most 70 characters per line."""
    lines, line = "", ""
    for byte in text.encode():
        shown = _ESCAPES.get(byte) or (chr(byte) if 32 <= byte < 127 else f"\\{byte:03o}")
        if len(line) + len(shown) >= _LINE_WIDTH:
            lines, line = f"{lines}{line}\\\n", ""
        line += shown
    return f"{lines}{line}$\n"


def _expand_replacement(pieces: tuple[str | int, ...], match: RegexMatch) -> str:
    result, case, once = "", "", ""
    for piece in pieces:
        if isinstance(piece, str) and len(piece) == 2 and piece[0] == "\\" and piece[1] in "ULEul":
            case, once = (piece[1], once) if piece[1] in "ULE" else (case, piece[1])
            continue
        text = match.group(piece) if isinstance(piece, int) else piece
        text = {"U": text.upper(), "L": text.lower()}.get(case, text)
        if once and text:
            text = (text[0].upper() if once == "u" else text[0].lower()) + text[1:]
            once = ""
        result += text
    return result
