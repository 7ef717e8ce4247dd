"""Parser for sed scripts: addresses and commands."""

import re
from dataclasses import dataclass, field

from hasim.core.cib import Unsupported, is_number
from hasim.util.posix_regex import PatternError, PosixRegex, RegexSyntax, compile_regex

_BASIC = RegexSyntax(basic=True, leading="itself", controls=True)
_EXTENDED = RegexSyntax(controls=True, lone=False)


class SedError(Exception):
    """An invalid sed script. The message is sed's error text without the program name."""


@dataclass(frozen=True, slots=True)
class SedAddress:
    """A sed address: a line number, the last line, or a pattern. A pattern of None reuses the last pattern."""

    line: int = 0
    last: bool = False
    pattern: PosixRegex | None = None


@dataclass(slots=True)
class SedCommand:
    """A sed command with its addresses, arguments, and runtime range state.

    ``first`` and ``until`` are the addresses. ``count`` is the number in ``,+N`` or the exit status of ``q``. ``text``
    is the text for ``a``, ``i`` or ``c``, or the file name for ``r``. ``active``,
    ``begun`` and ``end_line`` track whether the current line is in the range.
    """

    name: str
    first: SedAddress | None = None
    until: SedAddress | None = None
    count: int = 0
    negated: bool = False
    text: str = ""
    pattern: PosixRegex | None = None
    replacement: tuple[str | int, ...] = ()
    flags: str = ""
    occurrence: int = 1
    body: list[SedCommand] = field(default_factory=list)
    active: bool = False
    begun: bool = False
    end_line: int = 0


def parse_script(text: str, extended: bool) -> list[SedCommand]:
    """Parse a sed script. Raises SedError."""
    return _Reader(text, extended).block(False)


class _Reader:
    def __init__(self, text: str, extended: bool) -> None:
        self.text = text
        self.place = 0
        self.extended = extended

    def fault(self, reason: str) -> SedError:
        return SedError(f"-e expression #1, char {min(self.place, len(self.text))}: {reason}")

    def _peek(self) -> str:
        return self.text[self.place : self.place + 1]

    def _skip(self, chars: str) -> None:
        while self._peek() and self._peek() in chars:
            self.place += 1

    def block(self, nested: bool) -> list[SedCommand]:
        commands: list[SedCommand] = []
        while True:
            self._skip(" \t\n;")
            if not self._peek():
                if nested:
                    raise SedError("-e expression #1, char 0: unmatched `{'")
                return commands
            if self._peek() == "}":
                if not nested:
                    self.place += 1
                    raise self.fault("unexpected `}'")
                self.place += 1
                return commands
            if self._peek() == "#":
                end = self.text.find("\n", self.place)
                self.place = len(self.text) if end < 0 else end
                continue
            commands.append(self._parse_command())

    def _parse_command(self) -> SedCommand:
        command = SedCommand("")
        command.first = self._parse_address()
        self._skip(" \t")
        if command.first is not None and self._peek() == ",":
            self.place += 1
            self._skip(" \t")
            if self._peek() == "+":
                self.place += 1
                command.count = self._parse_number()
                command.until = SedAddress()
            elif self._peek() == "~":
                raise Unsupported("sed's address ,~N")
            else:
                command.until = self._parse_address()
            if command.until is None:
                raise self.fault("unexpected `,'")
        self._skip(" \t")
        while self._peek() == "!":
            command.negated = True
            self.place += 1
            self._skip(" \t")
        command.name = self._peek()
        self.place += 1
        self._parse_arguments(command)
        return command

    def _parse_number(self) -> int:
        match = re.compile(r"\d+").match(self.text, self.place)
        if match is None:
            raise self.fault("expected number")
        self.place = match.end()
        return int(match.group())

    def _parse_address(self) -> SedAddress | None:
        char = self._peek()
        if is_number(char):
            line = self._parse_number()
            if self._peek() == "~":
                raise Unsupported("sed's address FIRST~STEP")
            return SedAddress(line)
        if char == "$":
            self.place += 1
            return SedAddress(last=True)
        if char in ("/", "\\"):
            self.place += 1
            delimiter = char
            if char == "\\":
                delimiter = self._peek()
                self.place += 1
            text = self._read_until(delimiter, "unterminated address regex")
            fold = self._peek() == "I"
            self.place += fold
            return SedAddress(pattern=self._parse_regex(text, fold))
        return None

    def _parse_regex(self, text: str, fold: bool = False) -> PosixRegex | None:
        if not text:
            return None
        try:
            return compile_regex(text, _EXTENDED if self.extended else _BASIC, ignore_case=fold)
        except PatternError as fault:
            raise self.fault(str(fault)) from None

    def _read_until(self, delimiter: str, missing: str) -> str:
        """Read up to the next unescaped delimiter."""
        result = ""
        while self.place < len(self.text):
            char = self.text[self.place]
            if char == "\\" and self.place + 1 < len(self.text):
                following = self.text[self.place + 1]
                result += following if following == delimiter else char + following
                self.place += 2
                continue
            if char == delimiter:
                self.place += 1
                return result
            result += char
            self.place += 1
        self.place = len(self.text)
        raise self.fault(missing)

    def _parse_arguments(self, command: SedCommand) -> None:
        name = command.name
        if name == "s":
            self._parse_substitution(command)
        elif name in ("a", "i", "c"):
            command.text = self._read_inserted_text()
            return
        elif name == "{":
            command.body = self.block(True)
        elif name == "r":
            command.text = self._read_file_name()
            return
        elif name == "q":
            self._skip(" \t")
            command.count = self._parse_number() if is_number(self._peek()) else 0
        elif name == "":
            raise self.fault("missing command")
        elif name in ":bDeFgGhHlNPQRtTvwWxyz":
            raise Unsupported(f"sed's command {name}")
        elif name not in "dpn=":
            raise self.fault(f"unknown command: `{name}'")
        self._parse_end_of_command()

    def _read_file_name(self) -> str:
        """Read a file name, which extends to the end of the line."""
        self._skip(" \t")
        name, _, _ = self.text[self.place :].partition("\n")
        if not name:
            raise self.fault("missing filename in r/R/w/W commands")
        self.place += len(name)
        return name

    def _parse_end_of_command(self) -> None:
        self._skip(" \t")
        if self._peek() not in ("", ";", "\n", "}", "#"):
            self.place += 1
            raise self.fault("extra characters after command")

    def _read_inserted_text(self) -> str:
        """Read the text of a, i or c, to the end of the line.

        It follows a backslash and a newline or, as in GNU sed, is on the same line.
        """
        self._skip(" \t")
        if self._peek() == "\\":
            self.place += 1
            self._skip(" \t")
            if self._peek() == "\n":
                self.place += 1
        if not self._peek():
            raise self.fault("expected \\ after `a', `c' or `i'")
        result = ""
        while self.place < len(self.text) and self.text[self.place] != "\n":
            char = self.text[self.place]
            if char == "\\" and self.place + 1 < len(self.text):
                self.place += 1
                char = self._decode_escape()
            result += char
            self.place += 1
        return result + "\n"

    def _decode_escape(self) -> str:
        """Decode the character after a backslash in inserted text."""
        if re.match(r"x[0-9A-Fa-f]|d\d|o[0-7]", self.text[self.place : self.place + 2]):
            raise Unsupported("numeric escapes in sed")
        char = self.text[self.place]
        return {"a": "\a", "f": "\f", "n": "\n", "r": "\r", "t": "\t", "v": "\v"}.get(char, char)

    def _parse_substitution(self, command: SedCommand) -> None:
        delimiter = self._peek()
        self.place += 1
        if not delimiter or delimiter in "\n\\":
            raise self.fault("unterminated `s' command")
        pattern = self._read_until(delimiter, "unterminated `s' command")
        replacement = self._read_until(delimiter, "unterminated `s' command")
        match = re.compile(r"[gpIieMm0-9]*w?").match(self.text, self.place)
        command.flags = match.group() if match else ""
        self.place += len(command.flags)
        number = re.search(r"\d+", command.flags)
        command.occurrence = int(number.group()) if number else 1
        if strange := set(command.flags) & set("eMmw"):
            raise Unsupported(f"the flag {min(strange)} of sed's command s")
        command.pattern = self._parse_regex(pattern, "I" in command.flags or "i" in command.flags)
        command.replacement = _parse_replacement(replacement)
        if self._peek() not in ("", ";", "\n", "}", " ", "\t", "#"):
            self.place += 1
            raise self.fault("unknown option to `s'")
        groups = command.pattern.groups if command.pattern else 9
        for piece in command.replacement:
            if isinstance(piece, int) and piece > groups:
                raise self.fault(f"invalid reference \\{piece} on `s' command's RHS")


def _parse_replacement(text: str) -> tuple[str | int, ...]:
    """Parse the replacement of ``s`` into strings and group numbers (0 for ``&``)."""
    pieces: list[str | int] = []
    position, plain = 0, ""
    while position < len(text):
        char = text[position]
        if char == "&" or (char == "\\" and is_number(text[position + 1 : position + 2])):
            if plain:
                pieces.append(plain)
            plain = ""
            pieces.append(0 if char == "&" else int(text[position + 1]))
            position += 1 if char == "&" else 2
        elif char == "\\" and position + 1 < len(text):
            following = text[position + 1]
            if following in "ULEul":
                raise Unsupported("case conversion in sed")
            plain += {"n": "\n", "t": "\t"}.get(following, following)
            position += 2
        else:
            plain += char
            position += 1
    return (*pieces, plain) if plain else tuple(pieces)
