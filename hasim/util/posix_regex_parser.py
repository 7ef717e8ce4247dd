"""Parser for basic and extended POSIX regular expressions. Ambiguous syntax is read as GNU tools do."""

import re
from collections.abc import Callable
from dataclasses import dataclass

_MAX_INSTRUCTIONS = 20_000
"""The maximum number of instructions in a pattern. Nested repetitions multiply the count."""
_MAX_REPEATS = 32_767
_MAX_DEPTH = 100
_CLASSES: dict[str, Callable[[str], bool]] = {
    "alpha": str.isalpha,
    "digit": lambda sign: "0" <= sign <= "9",
    "alnum": str.isalnum,
    "upper": str.isupper,
    "lower": str.islower,
    "space": str.isspace,
    "blank": lambda sign: sign in " \t",
    "punct": lambda sign: sign.isprintable() and not sign.isalnum() and not sign.isspace(),
    "print": str.isprintable,
    "graph": lambda sign: sign.isprintable() and sign != " ",
    "cntrl": lambda sign: ord(sign) < 32 or ord(sign) == 127,
    "xdigit": lambda sign: sign in "0123456789abcdefABCDEF",
}
_SETS: dict[str, Callable[[str], bool]] = {
    "w": lambda sign: sign.isalnum() or sign == "_",
    "W": lambda sign: not (sign.isalnum() or sign == "_"),
    "s": str.isspace,
    "S": lambda sign: not sign.isspace(),
}
_EDGES = {"b": "b", "B": "B", "<": "<", ">": ">", "`": "^", "'": "$"}
_CONTROLS = {"n": "\n", "t": "\t", "r": "\r", "f": "\f", "v": "\v", "a": "\a"}


class PatternError(ValueError):
    """An invalid or oversized regular expression. ``str()`` is the C library's message."""


@dataclass(frozen=True, slots=True)
class RegexSyntax:
    """A dialect of regular expressions.

    `basic` means that operators need a backslash. `leading` selects how a repetition operator without an operand is
    treated: as an "error", as "itself" (a literal), or as "nothing" (ignored). `controls` enables escapes for control
    characters such as newline and tab, also in brackets. `escapes` means that a backslash in brackets makes the next
    character literal.
    """

    basic: bool = False
    leading: str = "error"
    controls: bool = False
    escapes: bool = False
    lone: bool = True
    """Whether an unmatched closing parenthesis is a literal character rather than an error."""


EXTENDED = RegexSyntax()
BASIC = RegexSyntax(basic=True, leading="itself")
EGREP = RegexSyntax(leading="nothing")
AWK = RegexSyntax(leading="itself", controls=True, escapes=True)


@dataclass(frozen=True, slots=True)
class RegexInstruction:
    """One instruction of a compiled pattern, which does one of five things.

    It consumes a character that `takes` accepts, stores the position as a group's start or end (`mark`), requires an
    anchor (`edge`), continues at one of several instructions (`targets`, relative to this one, the preferred first), or
    consumes the text that group `back` matched.
    """

    takes: Callable[[str], bool] | None = None
    mark: int = -1
    edge: str = ""
    targets: tuple[int, ...] = ()
    back: int = 0


def parse_pattern(text: str, grammar: RegexSyntax, ignore_case: bool) -> tuple[tuple[RegexInstruction, ...], int]:
    """Return the instructions of an expression and the number of its groups; raise PatternError."""
    parser = _Parser(text, grammar, ignore_case)
    steps = [RegexInstruction(mark=0), *parser.alternatives(), RegexInstruction(mark=1)]
    if parser.place < len(text):
        raise PatternError("Unmatched ) or \\)")
    return tuple(steps), parser.groups


class _Parser:
    def __init__(self, text: str, grammar: RegexSyntax, ignore_case: bool) -> None:
        self.text = text
        self.grammar = grammar
        self.ignore_case = ignore_case
        self.place = 0
        self.groups = 0
        self.closed: set[int] = set()
        self.depth = 0

    def _peek_operator(self) -> str:
        """Return the operator at the current position, without the backslash of basic syntax, or ""."""
        here, following = self.text[self.place : self.place + 1], self.text[self.place + 1 : self.place + 2]
        if here == "*":
            return here
        if self.grammar.basic:
            return following if here == "\\" and following and following in "(){}|+?" else ""
        return here if here and here in "(){|+?" else ""

    def _skip(self, operator: str) -> None:
        self.place += 1 + (self.grammar.basic and operator != "*")

    def alternatives(self) -> list[RegexInstruction]:
        """Parse branches separated by ``|``."""
        branches = [self._parse_branch()]
        while self._peek_operator() == "|":
            self._skip("|")
            branches.append(self._parse_branch())
        program = branches.pop()
        while branches:
            first = branches.pop()
            jump = RegexInstruction(targets=(len(program) + 1,))
            program = self._checked([RegexInstruction(targets=(1, len(first) + 2)), *first, jump, *program])
        return program

    def _parse_branch(self) -> list[RegexInstruction]:
        program: list[RegexInstruction] = []
        start = self.place
        while self.place < len(self.text):
            operator = self._peek_operator()
            if operator == "|" or (operator == ")" and (self.depth or self.grammar.basic or not self.grammar.lone)):
                break
            program += self._parse_piece(start)
            self._checked(program)
        return program

    def _checked(self, program: list[RegexInstruction]) -> list[RegexInstruction]:
        if len(program) > _MAX_INSTRUCTIONS:
            raise PatternError("Regular expression too big")
        return program

    def _parse_piece(self, start: int) -> list[RegexInstruction]:
        program = self._parse_atom(start)
        anchor = len(program) == 1 and program[0].edge == "^"
        while not anchor and (operator := self._peek_operator()) in ("*", "+", "?", "{"):
            bounds = self._parse_bounds(operator)
            if bounds is None:
                break
            program = self._repeated(program, *bounds)
        return program

    def _repeated(self, program: list[RegexInstruction], least: int, most: int | None) -> list[RegexInstruction]:
        size = len(program)
        if size * (least if most is None else most) > _MAX_INSTRUCTIONS:
            raise PatternError("Regular expression too big")
        result = program * least
        if most is None:
            return [*result, RegexInstruction(targets=(1, size + 2)), *program, RegexInstruction(targets=(-size - 1,))]
        for left in range(most - least, 0, -1):
            result += [RegexInstruction(targets=(1, left * (size + 1))), *program]
        return result

    def _parse_bounds(self, operator: str) -> tuple[int, int | None] | None:
        """Parse the minimum and maximum (None if unbounded) repetition counts, or return None for a literal brace."""
        if operator != "{":
            self._skip(operator)
            return {"*": (0, None), "+": (1, None), "?": (0, 1)}[operator]
        end = r"\\}" if self.grammar.basic else "}"
        match = re.compile(rf"\\?{{(\d*)(,?)(\d*){end}").match(self.text, self.place)
        if match is None or not (match[1] or match[2]):
            if self.grammar.basic or self.grammar.leading == "error":
                ended = "}" in self.text[self.place :]
                raise PatternError("Invalid content of \\{\\}" if ended else "Unmatched \\{")
            return None
        least, most = (int(digits[:6] or 0) for digits in (match[1], match[3]))
        if max(least, most) > _MAX_REPEATS:
            raise PatternError("Regular expression too big")
        if match[3] and most < least:
            raise PatternError("Invalid content of \\{\\}")
        self.place = match.end()
        if match[3]:
            return least, most
        return least, None if match[2] else least

    def _parse_atom(self, start: int) -> list[RegexInstruction]:
        operator = self._peek_operator()
        if operator == "(":
            return self._group()
        if operator in ("*", "+", "?", "{"):
            return self._parse_leading_operator(operator)
        sign = self.text[self.place]
        self.place += 1
        if sign == "\\":
            return [self._parse_escape()]
        if (sign == "^" and self._is_start_anchor(start)) or (sign == "$" and self._is_end_anchor()):
            return [RegexInstruction(edge=sign)]
        if sign == ".":
            return [RegexInstruction(takes=lambda _: True)]
        return [RegexInstruction(takes=self._parse_bracket() if sign == "[" else self._same(sign))]

    def _parse_leading_operator(self, operator: str) -> list[RegexInstruction]:
        """Parse a repetition operator that has no operand."""
        if self.grammar.leading == "error":
            raise PatternError("Invalid preceding regular expression")
        if self.grammar.leading == "nothing" and self._parse_bounds(operator) is not None:
            return []
        self._skip(operator)
        return [RegexInstruction(takes=self._same(operator))]

    def _is_start_anchor(self, start: int) -> bool:
        """Return whether the ``^`` just read is an anchor. In basic syntax, it is an anchor only at the beginning."""
        return not self.grammar.basic or self.place - 1 == start

    def _is_end_anchor(self) -> bool:
        return not self.grammar.basic or self.place == len(self.text) or self._peek_operator() in (")", "|")

    def _same(self, wanted: str) -> Callable[[str], bool]:
        if self.ignore_case and wanted.lower() != wanted.upper():
            folded = wanted.lower()
            return lambda sign: sign.lower() == folded
        return wanted.__eq__

    def _parse_escape(self) -> RegexInstruction:
        if self.place == len(self.text):
            raise PatternError("Trailing backslash")
        sign = self.text[self.place]
        self.place += 1
        if sign in _SETS:
            return RegexInstruction(takes=_SETS[sign])
        if sign in _EDGES:
            return RegexInstruction(edge=_EDGES[sign])
        if sign in "123456789" and not self.grammar.escapes:
            if int(sign) not in self.closed:
                raise PatternError("Invalid back reference")
            return RegexInstruction(back=int(sign))
        return RegexInstruction(takes=self._same(self._decode_control(sign) or sign))

    def _decode_control(self, sign: str) -> str:
        """Return the control character for the escape letter just read, or "" if the letter is not a control escape."""
        if not self.grammar.controls:
            return ""
        number = re.compile("[0-9A-Fa-f]{1,2}").match(self.text, self.place) if sign == "x" else None
        if number:
            self.place = number.end()
            return chr(int(number[0], 16))
        return _CONTROLS.get(sign, "")

    def _group(self) -> list[RegexInstruction]:
        self._skip("(")
        self.groups += 1
        number, self.depth = self.groups, self.depth + 1
        if self.depth > _MAX_DEPTH:
            raise PatternError("Regular expression too big")
        inside = self.alternatives()
        if self._peek_operator() != ")":
            raise PatternError("Unmatched ( or \\(")
        self._skip(")")
        self.closed.add(number)
        self.depth -= 1
        return [RegexInstruction(mark=2 * number), *inside, RegexInstruction(mark=2 * number + 1)]

    def _parse_bracket(self) -> Callable[[str], bool]:
        inverted = self.text.startswith("^", self.place)
        self.place += inverted
        tests: list[Callable[[str], bool]] = []
        while not tests or not self.text.startswith("]", self.place):
            tests.append(self._parse_bracket_item())
        self.place += 1
        if self.ignore_case:
            return lambda sign: any(t(sign.lower()) or t(sign.upper()) for t in tests) is not inverted
        return lambda sign: any(test(sign) for test in tests) is not inverted

    def _parse_bracket_item(self) -> Callable[[str], bool]:
        if self.text.startswith("[:", self.place):
            name, closed, _ = self.text[self.place + 2 :].partition(":]")
            if closed:
                if name not in _CLASSES:
                    raise PatternError("Invalid character class name")
                self.place += len(name) + 4
                return _CLASSES[name]
        low = high = self._parse_bracket_character()
        if self.text.startswith("-", self.place) and self.text[self.place + 1 : self.place + 2] not in ("", "]"):
            self.place += 1
            high = self._parse_bracket_character()
        if low > high:
            raise PatternError("Invalid range end")
        return lambda sign: low <= sign <= high

    def _parse_bracket_character(self) -> str:
        """Parse one character of a bracket expression, including ``[.a.]``, ``[=a=]``, and backslash escapes."""
        match = re.compile(r"\[([.=])(.)\1\]", re.DOTALL).match(self.text, self.place)
        if match:
            self.place = match.end()
            return match[2]
        if self.place >= len(self.text):
            raise PatternError("Unmatched [, [^, [:, [., or [=")
        sign = self.text[self.place]
        self.place += 1
        if sign == "\\" and self.grammar.controls and self.place < len(self.text):
            following = self.text[self.place]
            self.place += 1
            if control := self._decode_control(following):
                return control
            if self.grammar.escapes:
                return following
            self.place -= 1
        return sign
