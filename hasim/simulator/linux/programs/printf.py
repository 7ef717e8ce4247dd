"""The ``printf`` command, which behaves like the bash builtin."""

import re

from hasim.core.cib import Unsupported
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, command
from hasim.util.execution_budget import measure_format, spend

_ESCAPES = {"n": "\n", "t": "\t", "r": "\r", "a": "\a", "b": "\b", "f": "\f", "v": "\v", "\\": "\\", "e": "\x1b",
            '"': '"'}  # fmt: skip
_PIECE = re.compile(
    r"%%|%([-+ 0#]*)(\*|\d*)(?:(\.)(\*|-?\d*))?[hlLjzt]*(.?)|\\(?:x[0-9a-fA-F]{1,2}|[0-7]{1,3}|.)|[^%\\]+|\\$",
    re.DOTALL,
)
_WHOLE = re.compile(r"\s*([-+]?)(0[xX][0-9a-fA-F]+|\d+)")
_FLOAT = re.compile(r"\s*[-+]?(?:0[xX][0-9a-fA-F]+|(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?|inf|nan)", re.IGNORECASE)


def unescape(text: str) -> str:
    """Expand C escapes as ``echo -e`` and printf do."""

    def replaced(match: re.Match[str]) -> str:
        code = match[1]
        if code[0] == "x":
            return chr(int(code[1:], 16))
        if code[0] in "01234567":
            return chr(int(code, 8) % 256)
        return _ESCAPES.get(code, match[0])

    return re.sub(r"\\(x[0-9a-fA-F]{1,2}|0[0-7]{0,3}|[1-7][0-7]{0,2}|.)", replaced, text)


@command("printf")
def printf(context: MachineContext, arguments: list[str]) -> int:
    """Print formatted text (``printf [-v NAME] FORMAT [ARGUMENT...]``), repeating the format for extra arguments."""
    words, name = list(arguments), ""
    if words[:1] == ["-v"] and len(words) > 1:
        name, words = words[1], words[2:]
    words = words[1:] if words[:1] == ["--"] else words
    if not words:
        raise CommandUsageError("printf: usage: printf [-v var] format [arguments]", 2)
    job = _Formatter(context, words[1:])
    text = job.text(words[0])
    if name:
        context.shell.variables[name] = text
    else:
        context.out(text)
    return job.status


class _Stop(Exception):
    r"""Raised to end the output at ``\c`` in an argument of %b or at an invalid conversion.

    ``str()`` is the last text to print.
    """


class _Formatter:
    """The state of a printf run: the remaining arguments and the exit status, which is 1 after an invalid number."""

    def __init__(self, context: MachineContext, words: list[str]) -> None:
        self.context = context
        self.words = words
        self.status = 0

    def text(self, form: str) -> str:
        """Substitute the arguments into the format, repeating it until all arguments are consumed."""
        pieces: list[str] = []
        try:
            while True:
                before = len(self.words)
                for match in _PIECE.finditer(form):
                    spend()
                    pieces.append(self._piece(match))
                if not self.words or len(self.words) == before:
                    break
        except _Stop as end:
            pieces.append(str(end))
        return "".join(pieces)

    def _piece(self, match: re.Match[str]) -> str:
        if match[0] == "%%":
            return "%"
        return unescape(match[0]) if match[5] is None else self._conversion(match)

    def _word(self) -> str:
        return self.words.pop(0) if self.words else ""

    def _report_error(self, text: str) -> None:
        self.context.err(f"-bash: printf: {text}\n")
        self.status = 1

    def _conversion(self, match: re.Match[str]) -> str:
        flags, width, point, precision, letter = match.groups()
        if letter == "(":
            raise Unsupported("printf %(...)T")
        if letter not in tuple("diouxXeEfFgGaAcsbq"):
            shown = letter or match[0]
            self._report_error(f"`{shown}': {'invalid' if letter else 'missing'} format character")
            raise _Stop
        width = str(self._parse_integer(self._word())) if width == "*" else width
        precision = str(self._parse_integer(self._word())) if precision == "*" else precision
        spend(1, measure_format(width, precision))
        spec = f"%{flags}{width}{f'.{precision}' if point and not (precision or '').startswith('-') else ''}"
        value = self._word()
        if letter in "diouxX":
            return self._integer(spec, flags, letter, self._parse_integer(value))
        if letter in "eEfFgGaA":
            return f"{spec}{letter}" % self._float(value)
        return self._string(spec.replace("0", "", flags.count("0")), letter, value)

    def _string(self, spec: str, letter: str, value: str) -> str:
        if letter == "c":
            return f"{spec}s" % (value[:1] or "\0")
        if letter == "q":
            return f"{spec}s" % quote(value)
        if letter == "b":
            ended = re.match(r"((?:[^\\]|\\[^c])*)\\c", value, re.DOTALL)
            if ended:
                raise _Stop(f"{spec}s" % unescape(ended[1]))
            value = unescape(value)
        return f"{spec}s" % value

    def _integer(self, spec: str, flags: str, letter: str, value: int) -> str:
        if letter in "di":
            return f"{spec}d" % value
        value %= 2**64
        if "#" in flags and (value == 0 or letter == "o"):
            spec = spec.replace("#", "", 1)
            return f"{spec}s" % f"0{value:o}" if value else f"{spec}d" % 0
        return f"{spec}{'d' if letter == 'u' else letter}" % value

    def _parse_integer(self, text: str) -> int:
        """Return the integer prefix of an argument, printing an error if the argument is not an integer."""
        if text[:1] in ("'", '"') and len(text) > 1:
            return ord(text[1])
        match = _WHOLE.match(text)
        if match is None:
            if text:
                self._report_error(f"{text}: invalid number")
            return 0
        sign, digits = match.groups()
        octal = digits[0] == "0" and digits.isdecimal()
        if octal and set(digits) & set("89"):
            self._report_error(f"{text}: invalid octal number")
            digits = re.split("[89]", digits)[0]
        elif match.end() < len(text):
            self._report_error(f"{text}: invalid number")
        value = int(digits[:30], 8 if octal else 16 if digits[1:2] in ("x", "X") else 10)
        value = -value if sign == "-" else value
        if not -(2**63) <= value < 2**64:
            self.context.err(f"-bash: printf: warning: {text}: Numerical result out of range\n")
        return min(max(value, -(2**63)), 2**63 - 1)

    def _float(self, text: str) -> float:
        if text[:1] in ("'", '"') and len(text) > 1:
            return ord(text[1])
        match = _FLOAT.match(text)
        if text and (match is None or match.end() < len(text)):
            self._report_error(f"{text}: invalid number")
        if match is None:
            return 0.0
        return float(int(match[0], 16)) if "x" in match[0].lower() else float(match[0])


def quote(text: str) -> str:
    """Quote text for reuse as shell input, as bash does."""
    if not text:
        return "''"
    if not text.isprintable():
        codes = {ord(char): f"\\{letter}" for letter, char in _ESCAPES.items() if letter not in 'e"'}
        return "$'" + text.translate({**codes, 27: "\\E", ord("'"): "\\'"}) + "'"
    return re.sub(r"([][ \t!\"$&'()*,;<>?\\^`{|}]|^[~#])", r"\\\1", text)
