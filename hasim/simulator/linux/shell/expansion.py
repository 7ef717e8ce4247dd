"""Expansion of words into arguments, in bash's order.

The order is: braces, tilde, parameters, commands and arithmetic, splitting into fields, file names, removal of quotes.
"""

import re
from collections.abc import Callable, Iterable, Iterator

from hasim.core.cib import is_number
from hasim.simulator.linux.shell import globbing
from hasim.simulator.linux.shell.arithmetic import evaluate
from hasim.simulator.linux.shell.state import ExpansionError, ShellHost, ShellState, UnsetParameterError
from hasim.simulator.linux.shell.syntax_tree import (
    ArithmeticExpansion,
    CommandList,
    CommandSubstitution,
    LiteralText,
    ParameterExpansion,
    Part,
    Word,
)
from hasim.simulator.linux.shell.word_parser import UnsupportedSyntaxError
from hasim.util.execution_budget import spend
from hasim.util.posix_regex import RegexMatch

_HOLE = "\ue000"
_EACH_ELEMENT = ((LiteralText("@"),), True, "")
"""The subscript, quoting and operator of ``"${name[@]}"``."""
_DYNAMIC_VARIABLES = frozenset({
    "RANDOM", "SRANDOM", "EPOCHSECONDS", "EPOCHREALTIME", "LINENO", "FUNCNAME", "BASH_SOURCE",
    "BASH_REMATCH", "BASHPID", "PIPESTATUS", "PPID", "-",
})  # fmt: skip
"""Special variables that bash computes dynamically and hasim does not simulate."""


class WordExpander:
    """A word expander bound to a shell's state. ``substitute`` runs commands and returns their output."""

    def __init__(self, state: ShellState, host: ShellHost, substitute: Callable[[CommandList], str]) -> None:
        self.state = state
        self.host = host
        self.substitute = substitute

    def expand_fields(self, words: Iterable[Word]) -> list[str]:
        """Expand the words of a command into its arguments."""
        result: list[str] = []
        for word in words:
            for alternative in _expand_word_braces(word):
                for field in self._split(alternative):
                    result += self._file_names(field)
        return result

    def expand_text(self, word: Word) -> str:
        """Expand a word without field splitting or globbing, as in an assignment."""
        return "".join(self._value(part) for part in self._with_home(word))

    def expand_glob(self, word: Word) -> str:
        """Expand a word to a glob pattern in which quoted text matches literally."""
        pieces = []
        for part in self._with_home(word):
            value = self._value(part)
            pieces.append(globbing.escape(value) if part.quoted else value)
        return "".join(pieces)

    def expand_regex(self, word: Word) -> str:
        """Expand a word to a regular expression in which quoted text matches literally."""
        pieces = []
        for part in self._with_home(word):
            value = self._value(part)
            pieces.append(globbing.escape_regex(value) if part.quoted else value)
        return "".join(pieces)

    def _with_home(self, word: Word) -> Word:
        first = word[0] if word else None
        match = (
            re.match(r"~([\w.-]*)(?=/|$)", first.text) if isinstance(first, LiteralText) and not first.quoted else None
        )
        if isinstance(first, LiteralText) and match:
            home = self._home_of(match[1]) if match[1] else self.state.variables.get("HOME", "/root")
            return (LiteralText(home + first.text[match.end() :]), *word[1:]) if home else word
        return word

    def _home_of(self, user: str) -> str:
        """Return a user's home directory from /etc/passwd, or "" for an unknown user."""
        files = self.host.tree
        rows = (
            line.split(":") for line in (files.read("/etc/passwd") if files.is_file("/etc/passwd") else "").splitlines()
        )
        return next((row[5] for row in rows if row[0] == user and len(row) > 5), "")

    def _split(self, word: Word) -> list[str]:
        """Split a word into fields, each of which is still a glob pattern."""
        done: list[str] = []
        current: str | None = None
        for part, is_nested in self._flatten(word):
            if isinstance(part, LiteralText) and (part.quoted or not is_nested):
                current = (current or "") + (globbing.escape(part.text) if part.quoted else part.text)
            elif isinstance(part, ParameterExpansion) and (part.name, part.quoted, part.operator) == ("@", True, ""):
                pieces = [globbing.escape(argument) for argument in self.state.positional]
                done, current = _attach(done, current, pieces)
            elif isinstance(part, ParameterExpansion) and (part.subscript, part.quoted, part.operator) == _EACH_ELEMENT:
                pieces = [globbing.escape(element) for element in self.state.get_elements(part.name)]
                spend(len(pieces), sum(map(len, pieces)))
                done, current = _attach(done, current, pieces)
            elif part.quoted:
                current = (current or "") + globbing.escape(self._value(part))
            else:
                done, current = self._split_value(done, current, self._value(part))
        return done if current is None else [*done, current]

    def _flatten(self, word: Word, is_nested: bool = False) -> Iterator[tuple[Part, bool]]:
        """Yield a word's parts, inlining the operand of an unquoted ``${name:-word}`` or ``${name:+word}``."""
        for part in self._with_home(word):
            if (
                isinstance(part, ParameterExpansion)
                and not part.quoted
                and part.subscript is None
                and part.operator in (":-", "-", ":+", "+")
                and _is_absent(part, self._variable(part.name)) == part.operator.endswith("-")
            ):
                yield from self._flatten(part.argument, True)
            else:
                yield part, is_nested

    def _split_value(self, done: list[str], current: str | None, value: str) -> tuple[list[str], str | None]:
        """Split an unquoted value at the characters in IFS.

        Its first and last fields join the adjacent parts of the word. ``done`` holds the completed fields and
        ``current`` the unfinished field. Return the updated values of both.
        """
        place, value = 0, value.replace("\\", "\\\\")
        for between in re.finditer(compile_separators(self.state.variables.get("IFS", " \t\n")), value):
            spend()
            if between.start() > place:
                current = (current or "") + value[place : between.start()]
            if current is not None or between[0].strip():
                done.append(current or "")
            current, place = None, between.end()
        return done, (current or "") + value[place:] if place < len(value) else current

    def _file_names(self, field: str) -> list[str]:
        if globbing.is_pattern(field) and "noglob" not in self.state.options:
            paths = globbing.expand_pathnames(self.host.tree, self.state.cwd, field)
            if paths:
                return paths
        return [globbing.unescape(field)]

    def calculate(self, expression: Word) -> int:
        """Evaluate an arithmetic expression, which may assign to variables."""
        return self.evaluate_number(self.expand_text(expression).replace('"', ""))

    def evaluate_number(self, text: str) -> int:
        """Evaluate a string as an arithmetic expression."""
        return evaluate(text, lambda name: self._variable(name) or "", self.state.variables.__setitem__)

    def _value(self, part: Part) -> str:
        if isinstance(part, LiteralText):
            value = part.text
        elif isinstance(part, CommandSubstitution):
            value = self.substitute(part.body).rstrip("\n")
        elif isinstance(part, ArithmeticExpansion):
            value = str(self.calculate(part.expression))
        else:
            value = self._parameter(part)
        spend(1, len(value))
        return value

    def _variable(self, name: str) -> str | None:
        state = self.state
        if name == "?":
            return str(state.status)
        if name == "$":
            return state.variables.get("$", "1234")
        if name == "#":
            return str(len(state.positional))
        if name in "@*":
            separator = state.variables.get("IFS", " ")[:1] if name == "*" else " "
            return separator.join(state.positional) if state.positional else None
        if name == "0":
            return state.name
        if is_number(name):
            return state.positional[int(name) - 1] if int(name) <= len(state.positional) else None
        if name == "PWD":
            return state.cwd
        if name == "OLDPWD":
            return state.previous or None
        if name == "SECONDS":
            if (assigned := state.variables.get(name)) is not None:
                raise UnsupportedSyntaxError(f"the assignment SECONDS={assigned} in this form")
            return str(int(round(self.host.now - state.started, 3)))
        if name in _DYNAMIC_VARIABLES:  # Bash keeps computing these variables even after an assignment.
            raise UnsupportedSyntaxError(f"the shell variable ${name}")
        return state.variables.get(name)

    def _expand_element(self, part: ParameterExpansion, subscript: Word) -> str:
        """Expand ``${name[index]}``, ``${name[@]}`` or their length."""
        if part.operator not in ("", "length") or part.name in _DYNAMIC_VARIABLES:
            raise UnsupportedSyntaxError(f"this expansion of the array ${part.name}")
        elements, index = self.state.get_elements(part.name), self.expand_text(subscript)
        if index in ("@", "*"):
            separator = self.state.variables.get("IFS", " ")[:1] if index == "*" else " "
            return str(len(elements)) if part.operator else separator.join(elements)
        number = self.evaluate_number(index)
        value = elements[number] if -len(elements) <= number < len(elements) else ""
        return str(len(value)) if part.operator else value

    def _parameter(self, part: ParameterExpansion) -> str:
        if part.subscript is not None:
            return self._expand_element(part, part.subscript)
        value = self._variable(part.name)
        operator = part.operator
        if part.name in "@*" and operator and operator[-1] not in "-+?":
            raise UnsupportedSyntaxError(f"substrings and patterns of ${part.name}")
        if operator == "indirect":
            return (self._variable(value) or "") if value else ""
        if operator == "length":
            return str(len(value or ""))
        if not operator:
            if value is None and "nounset" in self.state.options and part.name not in "@*":
                raise UnsetParameterError(f"{part.name}: unbound variable")
            return value or ""
        if operator in (":-", "-", ":=", "=", ":+", "+", ":?", "?"):
            return self._conditional(part, value)
        return self._edited(part, value or "")

    def _conditional(self, part: ParameterExpansion, value: str | None) -> str:
        absent = _is_absent(part, value)
        kind = part.operator[-1]
        if kind == "+":
            return "" if absent else self.expand_text(part.argument)
        if not absent:
            return value or ""
        argument = self.expand_text(part.argument)
        if kind == "=":
            self.state.assign(part.name, argument)
        if kind == "?":
            raise UnsetParameterError(f"{part.name}: {argument or 'parameter null or not set'}")
        return argument

    def _edited(self, part: ParameterExpansion, value: str) -> str:
        operator = part.operator
        if operator == ":":
            return self._slice(part, value)
        if operator in ("^", "^^", ",", ",,"):
            change = str.upper if operator[0] == "^" else str.lower
            return change(value) if len(operator) == 2 else change(value[:1]) + value[1:]
        if operator in ("/", "//"):
            return self._replaced(part, value)
        pattern = globbing.compile_glob(self.expand_glob(part.argument))
        if operator in ("#", "##"):
            ends = pattern.find_ends(value)
            return value[next(ends, 0) if operator == "#" else max(ends, default=0) :]
        lengths = range(len(value) + 1) if operator == "%%" else range(len(value), -1, -1)
        return next((value[:n] for n in lengths if pattern.is_full_match(value, n)), value)

    def _slice(self, part: ParameterExpansion, value: str) -> str:
        start, _, length = self.expand_text(part.argument).partition(":")
        first = evaluate(start, lambda name: self._variable(name) or "")
        if not -len(value) <= first <= len(value) or self._variable(part.name) is None:
            return ""
        first = len(value) + first if first < 0 else first
        if not length:
            return value[first:]
        count = evaluate(length, lambda name: self._variable(name) or "")
        if count < 0 and len(value) + count < first:
            raise ExpansionError(f"{length}: substring expression < 0")
        return value[first:count] if count < 0 else value[first : first + count]

    def _replaced(self, part: ParameterExpansion, value: str) -> str:
        first, second = _split_at_slash(part.argument)
        old, new = self.expand_glob(first), self.expand_text(second)
        if old[:1] == "#" and part.operator == "/":
            end = max(globbing.compile_glob(old[1:]).find_ends(value), default=-1)
            return value if end < 0 else new + value[end:]
        if old[:1] == "%" and part.operator == "/":
            pattern = globbing.compile_glob(old[1:])
            start = next((n for n in range(len(value) + 1) if pattern.is_full_match(value, n)), None)
            return value if start is None else value[:start] + new
        if not old:
            return value

        def replacement(match: RegexMatch) -> str:
            spend(1, len(new))
            return new

        return globbing.compile_glob(old).replace(value, replacement, most=0 if part.operator == "//" else 1)[0]


def _is_absent(part: ParameterExpansion, value: str | None) -> bool:
    """Return whether a value counts as missing: unset or, for operators with a colon, empty."""
    return value is None or (part.operator.startswith(":") and value == "")


def compile_separators(marks: str) -> str:
    """Build the field separator pattern for IFS, which matches whitespace or a single other IFS character."""
    blanks = "".join(mark for mark in marks if mark in " \t\n")
    others = "".join(mark for mark in marks if mark not in " \t\n")
    blank = f"[{re.escape(blanks)}]" if blanks else "(?!)"
    return f"{blank}*[{re.escape(others)}]{blank}*|{blank}+" if others else f"{blank}+"


def _split_at_slash(word: Word) -> tuple[Word, Word]:
    """Return the parts of a word before and after its first unquoted slash."""
    for index, part in enumerate(word):
        if isinstance(part, LiteralText) and not part.quoted and "/" in part.text:
            before, _, behind = part.text.partition("/")
            return (*word[:index], LiteralText(before)), (LiteralText(behind), *word[index + 1 :])
    return word, ()


def _attach(done: list[str], current: str | None, pieces: list[str]) -> tuple[list[str], str | None]:
    """Append ``pieces`` as fields. The first piece extends the unfinished field, and the last remains unfinished."""
    if not pieces:
        return done, current
    pieces = [(current or "") + pieces[0], *pieces[1:]]
    return [*done, *pieces[:-1]], pieces[-1]


def _expand_word_braces(word: Word) -> list[Word]:
    """Apply brace expansion to a word, leaving quoted text and other expansions intact."""
    if not any(isinstance(part, LiteralText) and not part.quoted and "{" in part.text for part in word):
        return [word]
    holes: list[Part] = []
    text = ""
    for part in word:
        if isinstance(part, LiteralText) and not part.quoted:
            text += part.text
        else:
            text += f"{_HOLE}{len(holes)}{_HOLE}"
            holes.append(part)
    return [_filled(alternative, holes) for alternative in globbing.expand_braces(text)]


def _filled(text: str, holes: list[Part]) -> Word:
    pieces = re.split(f"{_HOLE}(\\d+){_HOLE}", text)
    parts: list[Part] = []
    for index, piece in enumerate(pieces):
        if index % 2:
            parts.append(holes[int(piece)])
        elif piece:
            parts.append(LiteralText(piece))
    return tuple(parts)
