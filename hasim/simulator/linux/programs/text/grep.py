"""The ``grep``, ``egrep`` and ``fgrep`` commands."""

import re
from collections.abc import Iterator

from hasim.core.cib import Unsupported
from hasim.simulator.linux.filesystem import normalize_path
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import (
    CommandUsageError,
    ParsedOptions,
    command,
    getopt,
    parse_integer,
    read,
    resolve_operand,
    split_lines,
)
from hasim.simulator.linux.programs.real_names import reject_real_file
from hasim.simulator.linux.shell import globbing
from hasim.util.posix_regex import BASIC, EGREP, PatternError, PosixRegex, compile_regex

_SHORT = "EFGPivnclLqshHrRowxe:f:m:A:B:C:"
_LONG = [
    "extended-regexp",
    "fixed-strings",
    "basic-regexp",
    "ignore-case",
    "invert-match",
    "line-number",
    "count",
    "files-with-matches",
    "quiet",
    "silent",
    "no-messages",
    "no-filename",
    "with-filename",
    "recursive",
    "only-matching",
    "word-regexp",
    "line-regexp",
    "regexp=",
    "max-count=",
    "after-context=",
    "before-context=",
    "context=",
    "include=",
    "exclude=",
]
_NAMES = {
    "extended-regexp": "E", "fixed-strings": "F", "basic-regexp": "G", "ignore-case": "i", "invert-match": "v",
    "line-number": "n", "count": "c", "files-with-matches": "l", "quiet": "q", "silent": "q", "no-messages": "s",
    "no-filename": "h", "with-filename": "H", "recursive": "r", "R": "r", "only-matching": "o", "word-regexp": "w",
    "line-regexp": "x", "regexp": "e", "max-count": "m", "after-context": "A", "before-context": "B", "context": "C",
}  # fmt: skip


@command("grep")
def grep(context: MachineContext, arguments: list[str]) -> int:
    """Print matching lines (``grep [-EFivnclLqshHrowx] [-m N] [-A N] [-B N] [-C N] PATTERN [FILE...]``).

    The exit status is 0 if a line matches, 1 if none does, and 2 for an error.
    """
    parsed = getopt(
        "grep",
        re.sub(r"(^|\0)-(\d+)(?=\0|$)", r"\1-C\2", "\0".join(arguments)).split("\0") if arguments else [],
        _SHORT,
        _LONG,
        ignored="color? colour? line-buffered",
        status=2,
    )
    return _Search(context, parsed).run()


@command("egrep")
def egrep(context: MachineContext, arguments: list[str]) -> int:
    """Run ``grep -E``."""
    return grep(context, ["-E", *arguments])


@command("fgrep")
def fgrep(context: MachineContext, arguments: list[str]) -> int:
    """Run ``grep -F``."""
    return grep(context, ["-F", *arguments])


class _Search:
    def __init__(self, context: MachineContext, parsed: ParsedOptions) -> None:
        self.context = context
        self.parsed = ParsedOptions(
            [(_NAMES.get(name, name), value) for name, value in parsed.options], parsed.operands
        )
        self.operands = list(parsed.operands)
        self.kind = next((name for name, _ in reversed(self.parsed.options) if name in ("E", "F", "G", "P")), "G")
        self.expressions = [self._pattern(text) for text in self._patterns()]
        self.recursive = "r" in self.parsed
        self.trouble = False

    def _patterns(self) -> list[str]:
        texts = self.parsed.get_all("e")
        for name in self.parsed.get_all("f"):
            texts += split_lines(self.context.tree.read(resolve_operand(self.context, name)))
        if not texts:
            if not self.operands:
                raise CommandUsageError(
                    "Usage: grep [OPTION]... PATTERN [FILE]...\nTry 'grep --help' for more information.", 2
                )
            texts = [self.operands.pop(0)]
        return [line for text in texts for line in text.split("\n")]

    def _pattern(self, text: str) -> PosixRegex:
        if self.kind == "P":
            raise Unsupported("grep -P")
        grammar = BASIC if self.kind == "G" else EGREP
        try:
            source = globbing.escape_regex(text) if self.kind == "F" else text
            return compile_regex(source, grammar, ignore_case="i" in self.parsed)
        except PatternError as fault:
            raise CommandUsageError(f"grep: {fault}", 2) from None

    def run(self) -> int:
        """Search all inputs and return the exit status."""
        sources = list(self._sources())
        named = "H" in self.parsed or (("h" not in self.parsed) and (len(self.operands) > 1 or self.recursive))
        matched = False
        for name, text in sources:
            matched = self._file(name if named else "", name, text) or matched
        if matched and "q" in self.parsed:
            return 0
        return 2 if self.trouble else int(not matched)

    def _sources(self) -> Iterator[tuple[str, str]]:
        for operand in self.operands or (["."] if self.recursive else ["-"]):
            if operand == "-":
                yield "(standard input)", self.context.read_stdin()
                continue
            yield from self._named(operand)

    def _named(self, operand: str) -> Iterator[tuple[str, str]]:
        tree, path = self.context.tree, resolve_operand(self.context, operand)
        if tree.is_dir(path) and self.recursive:
            base = tree.resolve(path.rstrip("/") or "/")
            for descendant in tree.list_tree(base):
                if tree.is_file(descendant) and self._is_wanted(descendant.rpartition("/")[2]):
                    inside = descendant[len(base.rstrip("/")) :]
                    shown = operand.rstrip("/") + inside if self.operands else inside.lstrip("/")
                    yield shown, str(tree.get_entry(descendant).content)  # A compressed file has no text to match.
            return
        try:
            yield operand, read(self.context, normalize_path(path))
        except OSError as error:
            reject_real_file(tree, normalize_path(path))
            self.trouble = True
            if "s" not in self.parsed:
                self.context.err(f"grep: {operand}: {error.strerror}\n")

    def _is_wanted(self, name: str) -> bool:
        """Return whether --include and --exclude select a file found by a recursive search."""
        included = self.parsed.get_all("include")
        if included and not any(globbing.is_match(pattern, name) for pattern in included):
            return False
        return not any(globbing.is_match(pattern, name) for pattern in self.parsed.get_all("exclude"))

    def _file(self, prefix: str, name: str, text: str) -> bool:
        parsed, lines = self.parsed, split_lines(text)
        selected = [i for i, line in enumerate(lines) if self._is_found(line) != ("v" in parsed)]
        if parsed.get("m"):
            selected = selected[: parse_integer("grep", parsed.get("m"), "invalid max count", 2)]
        if "q" in parsed:
            return bool(selected)
        if "l" in parsed or "L" in parsed:
            if bool(selected) == ("l" in parsed):
                self.context.out(name + "\n")
        elif "c" in parsed:
            self.context.out(f"{prefix}:{len(selected)}\n" if prefix else f"{len(selected)}\n")
        else:
            self._print(prefix, lines, selected)
        return bool(selected)

    def _print(self, prefix: str, lines: list[str], wanted: list[int]) -> None:
        before, after = (
            parse_integer(
                "grep", self.parsed.get(name) or self.parsed.get("C") or "0", "invalid context length argument", 2
            )
            for name in "BA"
        )
        hits, last = set(wanted), -1
        shown = sorted({n for i in wanted for n in range(max(i - before, 0), min(i + after, len(lines) - 1) + 1)})
        for number in shown:
            if (before or after) and last >= 0 and number > last + 1:
                self.context.out("--\n")
            last = number
            mark = ":" if number in hits else "-"
            head = (f"{prefix}{mark}" if prefix else "") + (f"{number + 1}{mark}" if "n" in self.parsed else "")
            if "o" in self.parsed:
                self._matches(head, lines[number])
            else:
                self.context.out(f"{head}{lines[number]}\n")

    def _matches(self, head: str, line: str) -> None:
        if "v" in self.parsed:
            return
        position = 0
        while (span := self._next(line, position)) is not None:
            start, position = span
            if position > start:
                self.context.out(f"{head}{line[start:position]}\n")
            else:
                position += 1

    def _is_found(self, line: str) -> bool:
        if "x" in self.parsed:
            return any(regex.is_full_match(line) for regex in self.expressions)
        if "w" in self.parsed:
            return self._next(line, 0) is not None
        return any(regex.is_found_in(line) for regex in self.expressions)

    def _next(self, line: str, start: int) -> tuple[int, int] | None:
        """Return the span of the leftmost-longest match among all patterns."""
        if "x" in self.parsed:
            return (0, len(line)) if start == 0 and self._is_found(line) else None
        if "w" not in self.parsed:
            spans = [(match.start, -match.end) for regex in self.expressions if (match := regex.search(line, start))]
            return (min(spans)[0], -min(spans)[1]) if spans else None
        for position in range(start, len(line) + 1):
            ends = [
                end
                for regex in self.expressions
                for end in regex.find_ends(line, position)
                if _is_word(line, position, end)
            ]
            if ends:
                return position, max(ends)
        return None


def _is_word(line: str, start: int, end: int) -> bool:
    """Return whether a match is a whole word, with no adjacent letter, digit, or underscore."""
    return not re.match(r"\w", line[end : end + 1]) and not re.match(r"\w", line[:start][-1:])
