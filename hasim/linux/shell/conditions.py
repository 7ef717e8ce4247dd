"""The tests of ``test``, ``[`` and ``[[`` on files, texts and numbers."""

from __future__ import annotations

import re

from hasim.linux.filesystem import FileSystem, FileType, normalize_path

UNARY = frozenset(f"-{letter}" for letter in "abcdefghkLnOGprsSuvwxzt")
NUMERIC = frozenset({"-eq", "-ne", "-lt", "-le", "-gt", "-ge"})
BINARY = NUMERIC | {"=", "==", "!=", "<", ">", "-nt", "-ot"}


class NotAnIntegerError(ValueError):
    """An operand is not an integer; ``str()`` is the operand."""


def evaluate_unary(tree: FileSystem, cwd: str, operator: str, operand: str) -> bool:
    """The result of a test with one operand: a text for ``-n`` and ``-z``, a file for all others."""
    if operator in ("-n", "-z"):
        return (operand != "") == (operator == "-n")
    entry = tree.find(normalize_path(operand, cwd), follow=operator not in ("-L", "-h")) if operand else None
    if entry is None:
        return False
    kinds = {
        "-f": FileType.FILE,
        "-d": FileType.DIRECTORY,
        "-c": FileType.DEVICE,
        "-L": FileType.LINK,
        "-h": FileType.LINK,
    }
    if operator in kinds:
        return entry.kind is kinds[operator]
    if operator == "-s":
        return entry.size > 0
    if operator == "-x":
        return bool(entry.mode & 0o111)
    return operator in ("-e", "-a", "-r", "-w", "-O", "-G")


def evaluate_binary(tree: FileSystem, cwd: str, left: str, operator: str, right: str) -> bool:
    """The result of a test with two operands, which are texts, integers or files whose ages are compared.

    Raises NotANumber if an operand should be an integer and is not.
    """
    if operator in ("=", "==", "!=", "<", ">"):
        results = {"!=": left != right, "<": left < right, ">": left > right}
        return results.get(operator, left == right)
    if operator in ("-nt", "-ot"):
        times = [tree.find(normalize_path(each, cwd)) for each in (left, right)]
        first, second = (entry.mtime if entry else -1.0 for entry in times)
        return first > second if operator == "-nt" else first < second
    one, two = _number(left), _number(right)
    results = {"-eq": one == two, "-ne": one != two, "-lt": one < two, "-le": one <= two, "-gt": one > two}
    return results.get(operator, one >= two)


def _number(text: str) -> int:
    if not re.fullmatch(r"\s*[-+]?\d+\s*", text):
        raise NotAnIntegerError(text)
    return int(text)
