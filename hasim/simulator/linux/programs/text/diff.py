"""The ``diff`` and ``cmp`` commands, which compare files."""

from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import (
    CommandUsageError,
    ParsedOptions,
    command,
    getopt,
    parse_integer,
    read,
    read_inputs,
    resolve_operand,
    split_lines,
)

_CONTEXT_LINES = 3


@command("diff")
def diff(context: MachineContext, arguments: list[str]) -> int:
    """Compare two files (``diff [-uqbwi] FILE FILE``). Exit with 0 if equal, 1 if different, and 2 on error."""
    parsed = getopt(
        "diff", arguments, "uqbwisU:", ("unified?", "brief", "ignore-case"), ignored="a text", refused="B r N", status=2
    )
    if len(parsed.operands) != 2:
        raise CommandUsageError("diff: missing operand\ndiff: Try 'diff --help' for more information.", 2)
    first, second = parsed.operands
    if context.tree.is_dir(resolve_operand(context, second)) and first != "-":
        second = f"{second.rstrip('/')}/{first.rpartition('/')[2]}"
    texts = []
    for name in (first, second):
        try:
            texts.append(context.stdin if name == "-" else read(context, name))
        except OSError as error:
            raise CommandUsageError(f"diff: {name}: {error.strerror}", 2) from None
    return _compare(context, parsed, (first, second), texts)


def _compare(context: MachineContext, parsed: ParsedOptions, names: tuple[str, str], texts: list[str]) -> int:
    old, new = split_lines(texts[0]), split_lines(texts[1])
    changes = _compute_changes(
        [_normalize_line(parsed, line) for line in old], [_normalize_line(parsed, line) for line in new]
    )
    if not changes:
        if "s" in parsed:
            context.out(f"Files {names[0]} and {names[1]} are identical\n")
        return 0
    if parsed.has("q", "brief"):
        context.out(f"Files {names[0]} and {names[1]} differ\n")
    elif parsed.has("u", "U", "unified"):
        for mark, name in zip(("---", "+++"), names, strict=True):
            entry = context.tree.find(resolve_operand(context, name))
            stamp = context.format_ctime(entry.mtime if entry else context.now)
            context.out(f"{mark} {name}\t{stamp}\n")
        _print_unified(
            context,
            old,
            new,
            changes,
            parse_integer("diff", parsed.get("U") or str(_CONTEXT_LINES), "invalid context length", 2),
        )
    else:
        _print_normal(context, old, new, changes)
    return 1


def _normalize_line(parsed: ParsedOptions, line: str) -> str:
    if "w" in parsed:
        line = "".join(line.split())
    elif "b" in parsed:
        line = " ".join(line.split())
    return line.lower() if parsed.has("i", "ignore-case") else line


_Change = tuple[int, int, int, int]
"""A change, as the half-open line range in the old text followed by the range that replaces it in the new text."""


def _compute_changes(old: list[str], new: list[str]) -> list[_Change]:
    """Compute a minimal set of changes from the longest common subsequence of lines."""
    head = 0
    while head < min(len(old), len(new)) and old[head] == new[head]:
        head += 1
    tail = 0
    while tail < min(len(old), len(new)) - head and old[-1 - tail] == new[-1 - tail]:
        tail += 1
    a, b = old[head : len(old) - tail], new[head : len(new) - tail]
    table = _measure_common_subsequences(a, b)
    changes: list[_Change] = []
    i = j = 0
    while i < len(a) or j < len(b):
        if i < len(a) and j < len(b) and a[i] == b[j]:
            i, j = i + 1, j + 1
            continue
        start_i, start_j = i, j
        while (i < len(a) or j < len(b)) and not (i < len(a) and j < len(b) and a[i] == b[j]):
            if j >= len(b) or (i < len(a) and table[i + 1][j] >= table[i][j + 1]):
                i += 1
            else:
                j += 1
        changes.append((start_i + head, i + head, start_j + head, j + head))
    return changes


def _measure_common_subsequences(a: list[str], b: list[str]) -> list[list[int]]:
    """Return the length of the longest common subsequence of ``a[i:]`` and ``b[j:]``, indexed by i and j."""
    table = [[0] * (len(b) + 1) for _ in range(len(a) + 1)]
    for i in range(len(a) - 1, -1, -1):
        for j in range(len(b) - 1, -1, -1):
            table[i][j] = table[i + 1][j + 1] + 1 if a[i] == b[j] else max(table[i + 1][j], table[i][j + 1])
    return table


def _print_normal(context: MachineContext, old: list[str], new: list[str], changes: list[_Change]) -> None:
    for first, last, start, end in changes:
        if first == last:
            letter = "a"
        elif start == end:
            letter = "d"
        else:
            letter = "c"
        left = _format_range(first, last) if letter != "a" else str(first)
        right = _format_range(start, end) if letter != "d" else str(start)
        context.out(f"{left}{letter}{right}\n")
        context.out("".join(f"< {line}\n" for line in old[first:last]))
        context.out("---\n" if letter == "c" else "")
        context.out("".join(f"> {line}\n" for line in new[start:end]))


def _format_range(first: int, last: int) -> str:
    return str(last) if last == first + 1 else f"{first + 1},{last}"


def _print_unified(
    context: MachineContext, old: list[str], new: list[str], changes: list[_Change], around: int
) -> None:
    groups: list[list[_Change]] = []
    for change in changes:
        if groups and change[0] - groups[-1][-1][1] <= 2 * around:
            groups[-1].append(change)
        else:
            groups.append([change])
    for group in groups:
        first, start = max(group[0][0] - around, 0), max(group[0][2] - around, 0)
        last, end = min(group[-1][1] + around, len(old)), min(group[-1][3] + around, len(new))
        context.out(f"@@ -{_format_hunk_range(first, last)} +{_format_hunk_range(start, end)} @@\n")
        position = first
        for change in group:
            context.out("".join(f" {line}\n" for line in old[position : change[0]]))
            context.out("".join(f"-{line}\n" for line in old[change[0] : change[1]]))
            context.out("".join(f"+{line}\n" for line in new[change[2] : change[3]]))
            position = change[1]
        context.out("".join(f" {line}\n" for line in old[position:last]))


def _format_hunk_range(first: int, last: int) -> str:
    count = last - first
    return f"{first + 1}" if count == 1 else f"{first + (1 if count else 0)},{count}"


@command("cmp")
def cmp(context: MachineContext, arguments: list[str]) -> int:
    """Compare two files byte by byte (``cmp [-s] FILE FILE``)."""
    parsed = getopt("cmp", arguments, "s", ("quiet", "silent"), refused="l b", status=2)
    texts, status = read_inputs(context, "cmp", parsed.operands[:2])
    if status or len(texts) < 2:
        return 2
    (first, first_text), (second, second_text) = texts
    if first_text == second_text:
        return 0
    if not parsed.has("s", "quiet", "silent"):
        same = next((i for i, (a, b) in enumerate(zip(first_text, second_text, strict=False)) if a != b), None)
        if same is None:
            context.err(f"cmp: EOF on {first if len(first_text) < len(second_text) else second}\n")
        else:
            context.out(f"{first} {second} differ: char {same + 1}, line {first_text[:same].count(chr(10)) + 1}\n")
    return 1
