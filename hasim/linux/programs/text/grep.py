"""The program grep, with egrep and fgrep."""

from __future__ import annotations

import re
from collections.abc import Iterator

from hasim.linux.filesystem import normalize_path
from hasim.linux.posix_regex import BASIC, EGREP, PatternError, PosixRegex
from hasim.linux.programs.command import (
    CommandUsageError,
    ParsedOptions,
    command,
    getopt,
    parse_integer,
    resolve_operand,
    split_lines,
)
from hasim.linux.programs.machine_context import MachineContext
from hasim.linux.programs.text.regex import compile_regex
from hasim.linux.shell import globbing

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
    """grep [-EFivnclLqshHrowx] [-m N] [-A N] [-B N] [-C N] PATTERN [FILE...]

    The status is 0 if a line matches, 1 if none does, 2 for an error.
    """
    given = getopt(
        "grep",
        re.sub(r"(^|\0)-(\d+)(?=\0|$)", r"\1-C\2", "\0".join(arguments)).split("\0") if arguments else [],
        _SHORT,
        _LONG,
        idle="color? colour?",
        status=2,
    )
    return _Search(context, given).run()


@command("egrep")
def egrep(context: MachineContext, arguments: list[str]) -> int:
    """grep -E"""
    return grep(context, ["-E", *arguments])


@command("fgrep")
def fgrep(context: MachineContext, arguments: list[str]) -> int:
    """grep -F"""
    return grep(context, ["-F", *arguments])


class _Search:
    def __init__(self, context: MachineContext, given: ParsedOptions) -> None:
        self.context = context
        self.given = ParsedOptions([(_NAMES.get(name, name), value) for name, value in given.options], given.operands)
        self.operands = list(given.operands)
        self.kind = next((name for name, _ in reversed(self.given.options) if name in ("E", "F", "G", "P")), "G")
        self.expressions = [self._pattern(text) for text in self._patterns()]
        self.recursive = "r" in self.given
        self.trouble = False

    def _patterns(self) -> list[str]:
        texts = self.given.get_all("e")
        for name in self.given.get_all("f"):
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
            raise CommandUsageError("grep: this version does not support Perl-compatible expressions (-P)", 2)
        grammar = BASIC if self.kind == "G" else EGREP
        try:
            source = globbing.escape_regex(text) if self.kind == "F" else text
            return compile_regex(source, grammar, ignore_case="i" in self.given)
        except PatternError as fault:
            raise CommandUsageError(f"grep: {fault}", 2) from None

    def run(self) -> int:
        """Search all inputs and return the exit status."""
        sources = list(self._sources())
        named = "H" in self.given or (("h" not in self.given) and (len(self.operands) > 1 or self.recursive))
        found = False
        for name, text in sources:
            found = self._file(name if named else "", name, text) or found
        if found and "q" in self.given:
            return 0
        return 2 if self.trouble else int(not found)

    def _sources(self) -> Iterator[tuple[str, str]]:
        for operand in self.operands or (["."] if self.recursive else ["-"]):
            if operand == "-":
                yield "(standard input)", self.context.stdin
                continue
            yield from self._named(operand)

    def _named(self, operand: str) -> Iterator[tuple[str, str]]:
        tree, path = self.context.tree, resolve_operand(self.context, operand)
        if tree.is_dir(path) and self.recursive:
            base = tree.resolve(path.rstrip("/") or "/")
            for each in tree.list_tree(base):
                if tree.is_file(each) and self._is_wanted(each.rpartition("/")[2]):
                    inside = each[len(base.rstrip("/")) :]
                    shown = operand.rstrip("/") + inside if self.operands else inside.lstrip("/")
                    yield shown, tree.read(each)
            return
        try:
            yield operand, tree.read(normalize_path(path))
        except OSError as error:
            self.trouble = True
            if "s" not in self.given:
                self.context.err(f"grep: {operand}: {error.strerror}\n")

    def _is_wanted(self, name: str) -> bool:
        """Whether a file found by a recursive search is to be searched, by --include and --exclude."""
        included = self.given.get_all("include")
        if included and not any(globbing.is_match(each, name) for each in included):
            return False
        return not any(globbing.is_match(each, name) for each in self.given.get_all("exclude"))

    def _file(self, prefix: str, name: str, text: str) -> bool:
        given, lines = self.given, split_lines(text)
        wanted = [i for i, line in enumerate(lines) if self._is_found(line) != ("v" in given)]
        if given.get("m"):
            wanted = wanted[: parse_integer("grep", given.get("m"), "invalid max count", 2)]
        if "q" in given:
            return bool(wanted)
        if "l" in given or "L" in given:
            if bool(wanted) == ("l" in given):
                self.context.out(name + "\n")
        elif "c" in given:
            self.context.out(f"{prefix}:{len(wanted)}\n" if prefix else f"{len(wanted)}\n")
        else:
            self._print(prefix, lines, wanted)
        return bool(wanted)

    def _print(self, prefix: str, lines: list[str], wanted: list[int]) -> None:
        before, after = (
            parse_integer(
                "grep", self.given.get(name) or self.given.get("C") or "0", "invalid context length argument", 2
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
            head = (f"{prefix}{mark}" if prefix else "") + (f"{number + 1}{mark}" if "n" in self.given else "")
            if "o" in self.given:
                self._matches(head, lines[number])
            else:
                self.context.out(f"{head}{lines[number]}\n")

    def _matches(self, head: str, line: str) -> None:
        if "v" in self.given:
            return
        place = 0
        while (found := self._next(line, place)) is not None:
            start, place = found
            if place > start:
                self.context.out(f"{head}{line[start:place]}\n")
            else:
                place += 1

    def _is_found(self, line: str) -> bool:
        if "x" in self.given:
            return any(each.is_full_match(line) for each in self.expressions)
        if "w" in self.given:
            return self._next(line, 0) is not None
        return any(each.is_found_in(line) for each in self.expressions)

    def _next(self, line: str, start: int) -> tuple[int, int] | None:
        """The start and end of the next match: of all expressions the first match, and of those the longest."""
        if "x" in self.given:
            return (0, len(line)) if start == 0 and self._is_found(line) else None
        if "w" not in self.given:
            found = [(match.start, -match.end) for each in self.expressions if (match := each.search(line, start))]
            return (min(found)[0], -min(found)[1]) if found else None
        for place in range(start, len(line) + 1):
            ends = [
                end for each in self.expressions for end in each.find_ends(line, place) if _is_word(line, place, end)
            ]
            if ends:
                return place, max(ends)
        return None


def _is_word(line: str, start: int, end: int) -> bool:
    """Whether a match is a whole word: no letter, digit or underscore is directly before or after it."""
    return not re.match(r"\w", line[end : end + 1]) and not re.match(r"\w", line[:start][-1:])
