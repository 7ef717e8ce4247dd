"""Text filters: cat, head, tail, wc, sort, uniq, tr, cut, tee, tac, nl, less and more."""

import re
from collections.abc import Callable
from dataclasses import dataclass
from functools import cmp_to_key

from hasim.core.cib import Unsupported
from hasim.simulator.linux.filesystem import ENDLESS_DEVICES
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import (
    CommandUsageError,
    ParsedOptions,
    command,
    getopt,
    read,
    read_inputs,
    resolve_operand,
    split_lines,
)
from hasim.simulator.linux.programs.raw_data import generate_data
from hasim.util.execution_budget import spend


@command("cat")
def cat(context: MachineContext, arguments: list[str]) -> int:
    """Concatenate files (``cat [-nbsETA] [FILE...]``)."""
    parsed = getopt("cat", arguments, "nbsETAet", ("number", "show-all"), refused="v")
    if context.terminal and not arguments:
        while (typed := context.ask("")) is not None:
            context.out(typed + "\n")
        return 0
    texts, status = read_inputs(context, "cat", parsed.operands)
    number = 0
    for _, text in texts:
        if not parsed.options:
            context.out(text)
            continue
        blank = False
        for line in text.splitlines(keepends=True):
            again, blank = blank and line == "\n", line == "\n"
            if again and "s" in parsed:
                continue
            shown = line.replace("\t", "^I") if parsed.has("T", "A", "show-all", "t") else line
            shown = shown.replace("\n", "$\n") if parsed.has("E", "A", "show-all", "e") else shown
            if parsed.has("n", "number") or ("b" in parsed and line.strip("\n")):
                number += 1
                shown = f"{number:6d}\t{shown}"
            context.out(shown)
    return status


@command("less", "more")
def pager(context: MachineContext, arguments: list[str]) -> int:
    """Print the whole text without paging (``less``, ``more``)."""
    texts, status = read_inputs(
        context, "less", [argument for argument in arguments if not argument.startswith(("-", "+"))]
    )
    for _, text in texts:
        context.out(text)
    return status


def _parse_count(name: str, parsed: str) -> tuple[int, str]:
    match = re.fullmatch(r"([-+]?)(\d+)", parsed)
    if match is None:
        if re.fullmatch(r"[-+]?\d+(b|[kKMG](i?B)?)", parsed):
            raise Unsupported(f"{name} with the size {parsed}")
        raise CommandUsageError(f"{name}: invalid number of lines: '{parsed}'")
    return int(match[2]), match[1]


def _expand_count_options(arguments: list[str]) -> list[str]:
    """Replace an option such as ``-5`` by ``-n 5``, unless it is the value of ``-n`` or ``-c``."""
    before = ["", *arguments]
    plain = (last not in ("-n", "-c") for last in before)
    return [
        re.sub(r"^-(\d+)(f?)$", r"-\2n\1", word) if is_option else word
        for word, is_option in zip(arguments, plain, strict=False)
    ]


def _print_with_headings(
    context: MachineContext, parsed: ParsedOptions, texts: list[tuple[str, str]], cut: Callable[[str], str]
) -> None:
    for index, (name, text) in enumerate(texts):
        if "v" in parsed or (len(texts) > 1 and not parsed.has("q", "quiet")):
            shown = "standard input" if name == "-" else name
            context.out(f"{chr(10) if index else ''}==> {shown} <==\n")
        context.out(cut(text))


@command("head")
def head(context: MachineContext, arguments: list[str]) -> int:
    """Print the beginning of files (``head [-n NUMBER | -c NUMBER] [FILE...]``)."""
    parsed = getopt("head", _expand_count_options(arguments), "n:c:qv", ("lines=", "bytes=", "quiet"))
    size = parsed.get_either("c", "bytes")
    count, sign = _parse_count("head", size or parsed.get_either("n", "lines") or "10")
    if size and len(parsed.operands) == 1 and parsed.operands[0] in ENDLESS_DEVICES:
        context.out(generate_data(context, parsed.operands[0], count))
        return 0
    texts, status = read_inputs(context, "head", parsed.operands)

    def cut(text: str) -> str:
        if size:
            return text[: max(len(text) - count, 0) if sign == "-" else count]
        lines = text.splitlines(keepends=True)
        return "".join(lines[:-count] if sign == "-" and count else lines[: 0 if sign == "-" else count])

    _print_with_headings(context, parsed, texts, cut)
    return status


@command("tail")
def tail(context: MachineContext, arguments: list[str]) -> int:
    """Print the end of files (``tail [-n NUMBER] [-f] [FILE...]``). ``-f`` waits for more text only on a terminal."""
    parsed = getopt(
        "tail", _expand_count_options(arguments), "n:c:qv", ("lines=", "quiet"), ignored="f F follow? retry"
    )
    texts, status = read_inputs(context, "tail", parsed.operands)
    size = parsed.get("c")
    count, sign = _parse_count("tail", size or parsed.get_either("n", "lines") or "10")

    def cut(text: str) -> str:
        if size:
            return text[count - 1 :] if sign == "+" else text[-count:]
        lines = text.splitlines(keepends=True)
        return "".join(lines[max(count - 1, 0) :] if sign == "+" else lines[len(lines) - min(count, len(lines)) :])

    def render(later: MachineContext) -> None:
        _print_with_headings(later, parsed, texts, cut)
        seen = dict(texts)
        for name in parsed.operands:
            if not later.tree.is_file(resolve_operand(later, name)) or not (name in seen or "F" in parsed):
                continue
            old, text = seen.get(name, ""), read(later, name)
            if not text.startswith(old):
                later.err(f"tail: {name}: file truncated\n")
            if text != old and len(texts) > 1 and not parsed.has("q", "quiet"):
                later.out(f"\n==> {name} <==\n")
            later.out(text.removeprefix(old))

    if parsed.operands and ("F" in parsed or (texts and parsed.has("f", "follow"))):
        context.follow(render)
    _print_with_headings(context, parsed, texts, cut)
    return status


@command("wc")
def wc(context: MachineContext, arguments: list[str]) -> int:
    """Count lines, words and characters (``wc [-lwcm] [FILE...]``)."""
    parsed = getopt("wc", arguments, "lwcm", ("lines", "words", "bytes", "chars"))
    texts, status = read_inputs(context, "wc", parsed.operands)
    rows = [(name if parsed.operands else "", _count_text(text)) for name, text in texts]
    total = tuple(map(sum, zip(*(counts for _, counts in rows), strict=True))) if rows else (0, 0, 0, 0)
    if len(parsed.operands) > 1:
        rows.append(("total", (total[0], total[1], total[2], total[3])))
    columns = [
        index
        for index, names in enumerate((("l", "lines"), ("w", "words"), ("m", "chars"), ("c", "bytes")))
        if parsed.has(*names)
    ]
    columns = columns or [0, 1, 3]
    single = len(columns) == 1 and len(rows) == 1
    if single:
        width = 1
    elif not parsed.operands or "-" in parsed.operands:
        width = 7
    else:
        width = len(str(total[3]))
    for name, counts in rows:
        context.out(" ".join(f"{counts[index]:{width}d}" for index in columns) + (f" {name}" if name else "") + "\n")
    return status


def _count_text(text: str) -> tuple[int, int, int, int]:
    return text.count("\n"), len(text.split()), len(text), len(text.encode())


_STEPS_PER_COMPARISON = 2
"""The number of budget steps charged per line comparison."""
_BLANKS = r"[ \t\n]*[^ \t\n]+"


@command("sort")
def sort(context: MachineContext, arguments: list[str]) -> int:
    """Sort lines as in the C locale (``sort [-nrufVhbs] [-k KEY] [-t SEPARATOR] [-o FILE] [FILE...]``)."""
    parsed = getopt("sort", arguments, "nrufbVhsk:t:o:", ("unique", "reverse", "numeric-sort", "key="), status=2)
    texts, status = read_inputs(context, "sort", parsed.operands)
    lines = [line for _, text in texts for line in split_lines(text)]
    long = {"unique": "u", "reverse": "r", "numeric-sort": "n"}
    flags = frozenset(long.get(name, name) for name, _ in parsed.options)
    keys = [_SortKey.parse(text, flags) for text in (*parsed.get_all("k"), *parsed.get_all("key"))]
    order = _Order(keys or [_SortKey(0, None, flags)], flags, parsed.get("t"))
    spend(_STEPS_PER_COMPARISON * len(lines) * len(lines).bit_length())
    lines.sort(key=cmp_to_key(order.compare))
    if "u" in flags:
        lines = [line for index, line in enumerate(lines) if not index or order.by_keys(lines[index - 1], line)]
    text = "".join(line + "\n" for line in lines)
    if parsed.get("o"):
        context.files.write(resolve_operand(context, parsed.get("o")), text)
    else:
        context.out(text)
    return 2 if status else 0


@dataclass(frozen=True, slots=True)
class _SortKey:
    """A sort key on the fields from ``first`` up to ``last`` (None for the end), compared according to ``flags``."""

    first: int
    last: int | None
    flags: frozenset[str]

    @classmethod
    def parse(cls, text: str, common: frozenset[str]) -> _SortKey:
        key_flags = frozenset(re.sub(r"[\d.,]", "", text))
        first, _, last = re.sub(r"[a-zA-Z]", "", text).partition(",")
        if not re.fullmatch(r"[1-9]\d*(\.\d+)?", first) or not re.fullmatch(r"(\d+(\.\d+)?)?", last):
            raise CommandUsageError(f"sort: invalid number at field start: invalid count at start of '{text}'", 2)
        return cls(int(first.split(".")[0]) - 1, int(last.split(".")[0]) if last else None, key_flags or common)


@dataclass(frozen=True, slots=True)
class _Order:
    keys: list[_SortKey]
    flags: frozenset[str]
    separator: str

    def compare(self, one: str, other: str) -> int:
        """Compare two lines by their keys. Unless -s or -u is given, break ties by comparing the whole lines."""
        result = self.by_keys(one, other)
        if result or self.flags & {"s", "u"}:
            return result
        plain = (one > other) - (one < other)
        return -plain if "r" in self.flags else plain

    def by_keys(self, one: str, other: str) -> int:
        """Compare two lines by the sort keys, returning a negative number, zero, or a positive number."""
        for key in self.keys:
            left, right = self._value(one, key), self._value(other, key)
            if left != right:
                result = -1 if left < right else 1
                return -result if "r" in key.flags else result
        return 0

    def _value(self, line: str, key: _SortKey) -> tuple[float, str]:
        fields = line.split(self.separator) if self.separator else re.findall(_BLANKS, line)
        text = line if (key.first, key.last) == (0, None) else (self.separator or "").join(fields[key.first : key.last])
        if key.flags & {"n", "h"}:
            match = re.match(r"\s*(-?\d*\.?\d+)([KMGT]?)", text)
            scale = 1024 ** " KMGT".index(match[2] or " ") if match and "h" in key.flags else 1
            return (float(match[1]) * scale if match else 0.0, "")
        if "V" in key.flags:
            return 0.0, re.sub(r"\d+", lambda m: m[0].lstrip("0").rjust(20, "0"), text)
        text = text.lstrip() if "b" in key.flags else text
        return 0.0, text.upper() if "f" in key.flags else text


@command("uniq")
def uniq(context: MachineContext, arguments: list[str]) -> int:
    """Filter adjacent duplicate lines (``uniq [-cdui] [FILE]``)."""
    parsed = getopt("uniq", arguments, "cdui", ("count", "repeated", "unique", "ignore-case"))
    texts, status = read_inputs(context, "uniq", parsed.operands[:1])
    runs: list[tuple[str, int]] = []
    for line in (line for _, text in texts for line in split_lines(text)):
        fold = parsed.has("i", "ignore-case")
        if runs and (runs[-1][0] == line or (fold and runs[-1][0].lower() == line.lower())):
            runs[-1] = (runs[-1][0], runs[-1][1] + 1)
        else:
            runs.append((line, 1))
    for line, count in runs:
        if (parsed.has("d", "repeated") and count == 1) or (parsed.has("u", "unique") and count > 1):
            continue
        context.out(f"{count:7d} {line}\n" if parsed.has("c", "count") else f"{line}\n")
    return status


_TR_CLASSES = {
    "lower": "abcdefghijklmnopqrstuvwxyz", "upper": "ABCDEFGHIJKLMNOPQRSTUVWXYZ", "digit": "0123456789",
    "space": " \t\n\v\f\r", "blank": " \t", "punct": "!\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~",
}  # fmt: skip
_TR_CLASSES["alpha"] = _TR_CLASSES["upper"] + _TR_CLASSES["lower"]
_TR_CLASSES["alnum"] = _TR_CLASSES["digit"] + _TR_CLASSES["alpha"]


def _expand_tr_set(text: str) -> str:
    escapes = {"n": "\n", "t": "\t", "r": "\r", "\\": "\\"}
    result, position = "", 0
    while position < len(text):
        if match := re.compile(r"\[:(\w+):\]").match(text, position):
            result += _TR_CLASSES.get(match[1], "")
            position = match.end()
            continue
        char = text[position]
        if char == "\\" and position + 1 < len(text):
            position += 1
            char = escapes.get(text[position], text[position])
        if text[position + 1 : position + 2] == "-" and position + 2 < len(text):
            result += "".join(map(chr, range(ord(char), ord(text[position + 2]) + 1)))
            position += 2
        else:
            result += char
        position += 1
    return result


@command("tr")
def tr(context: MachineContext, arguments: list[str]) -> int:
    """Translate or delete characters (``tr [-cds] SET1 [SET2]``)."""
    parsed = getopt("tr", arguments, "cCds", ("delete", "squeeze-repeats", "complement"), refused="t")
    if not parsed.operands:
        raise CommandUsageError("tr: missing operand\nTry 'tr --help' for more information.")
    first = _expand_tr_set(parsed.operands[0])
    second = _expand_tr_set(parsed.operands[1]) if len(parsed.operands) > 1 else ""
    delete, squeeze = parsed.has("d", "delete"), parsed.has("s", "squeeze-repeats")
    if not second and not delete and not squeeze:
        shown = parsed.operands[0]
        raise CommandUsageError(f"tr: missing operand after '{shown}'\nTwo strings must be given when translating.")
    inverted = parsed.has("c", "C", "complement")
    squeezed = second or first
    table = _map_characters(first, second) if second else {}
    result: list[str] = []
    spend(len(context.stdin) // 2)
    for char in context.stdin:
        inside = (char in first) != inverted
        if inside and delete:
            continue
        new = char
        if inside and second:
            new = second[-1] if inverted else table[char]
        held = new in squeezed if second or not inverted else inside
        if squeeze and held and result and result[-1] == new:
            continue
        result.append(new)
    context.out("".join(result))
    return 0


def _map_characters(first: str, second: str) -> dict[str, str]:
    """Pair the characters of two sets. The last character of the second is repeated as needed."""
    return {char: second[min(index, len(second) - 1)] for index, char in reversed(list(enumerate(first)))}


def _parse_cut_ranges(text: str) -> Callable[[int], bool]:
    ranges = []
    for part in text.split(","):
        match = re.fullmatch(r"(\d*+)(-?)(\d*)", part)
        if match is None or not (match[1] or match[3]):
            raise CommandUsageError("cut: invalid field value\nTry 'cut --help' for more information.")
        first = int(match[1] or 1)
        last = int(match[3] or 10**9) if match[2] else first
        ranges.append((first, last))
    return lambda number: any(first <= number <= last for first, last in ranges)


@command("cut")
def cut(context: MachineContext, arguments: list[str]) -> int:
    """Print selected fields or characters (``cut -d SEPARATOR -f LIST | -c LIST [FILE...]``)."""
    parsed = getopt("cut", arguments, "d:f:c:b:s", ("delimiter=", "fields=", "characters=", "only-delimited"))
    separator = parsed.get_either("d", "delimiter", default="\t")
    fields = parsed.get_either("f", "fields")
    characters = parsed.get_either("c", "characters") or parsed.get("b")
    if not fields and not characters:
        raise CommandUsageError(
            "cut: you must specify a list of bytes, characters, or fields\nTry 'cut --help' for more information."
        )
    ranges = _parse_cut_ranges(fields or characters)
    texts, status = read_inputs(context, "cut", parsed.operands)
    for line in (line for _, text in texts for line in split_lines(text)):
        if characters:
            context.out("".join(char for number, char in enumerate(line, 1) if ranges(number)) + "\n")
        elif separator in line:
            parts = [part for number, part in enumerate(line.split(separator), 1) if ranges(number)]
            context.out(separator.join(parts) + "\n")
        elif not parsed.has("s", "only-delimited"):
            context.out(line + "\n")
    return status


@command("tee")
def tee(context: MachineContext, arguments: list[str]) -> int:
    """Copy standard input to files and standard output (``tee [-a] [FILE...]``)."""
    parsed = getopt("tee", arguments, "a", ("append",), ignored="i")
    text = context.read_stdin()
    context.out(text)
    status = 0
    for operand in parsed.operands:
        try:
            if parsed.has("a", "append"):
                context.files.append(resolve_operand(context, operand), text)
            else:
                context.files.write(resolve_operand(context, operand), text)
        except OSError as error:
            context.err(f"tee: {operand}: {error.strerror}\n")
            status = 1
    return status


@command("tac")
def tac(context: MachineContext, arguments: list[str]) -> int:
    """Print lines in reverse order (``tac [FILE...]``)."""
    texts, status = read_inputs(context, "tac", getopt("tac", arguments, "").operands)
    for _, text in texts:
        context.out("".join(line + "\n" for line in reversed(split_lines(text))))
    return status


@command("nl")
def nl(context: MachineContext, arguments: list[str]) -> int:
    """Number lines (``nl [-b a|t] [FILE...]``)."""
    parsed = getopt("nl", arguments, "b:")
    texts, status = read_inputs(context, "nl", parsed.operands)
    number = 0
    for line in (line for _, text in texts for line in split_lines(text)):
        if line or parsed.get("b") == "a":
            number += 1
            context.out(f"{number:6d}\t{line}\n")
        else:
            context.out("       \n")
    return status
