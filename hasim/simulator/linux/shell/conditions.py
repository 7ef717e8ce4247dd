"""File, string and integer tests for ``test``, ``[`` and ``[[``."""

import re
from collections.abc import Callable

from hasim.core.cib import Unsupported
from hasim.simulator.linux.filesystem import FileSystem, FileType, normalize_path

UNARY = frozenset(f"-{letter}" for letter in "abcdefghkLnOGprsSuvwxzt")
NUMERIC = frozenset({"-eq", "-ne", "-lt", "-le", "-gt", "-ge"})
BINARY = NUMERIC | {"=", "==", "!=", "<", ">", "-nt", "-ot"}


class NotAnIntegerError(ValueError):
    """Raised for an operand that is not an integer. The message is the operand."""


def reject_process_path(path: str) -> None:
    """Raise Unsupported for ``/proc/PID``, so that a running process is not reported as missing."""
    if re.match(r"/proc/\d+(/|$)", path):
        raise Unsupported(f"{path} (to check a process, use kill -0 PID or ps -p PID)")


def evaluate_unary(tree: FileSystem, cwd: str, operator: str, operand: str, has_process: Callable[[int], bool]) -> bool:
    """Evaluate a unary test. The operand is a string for ``-n`` and ``-z``, otherwise a path."""
    if operator in ("-n", "-z"):
        return (operand != "") == (operator == "-n")
    process = re.fullmatch(r"/proc/([1-9]\d{0,8})", normalize_path(operand, cwd))
    if process and operator in ("-a", "-d", "-e", "-r"):
        return has_process(int(process[1]))
    reject_process_path(normalize_path(operand, cwd))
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
    """Compare two strings, integers or file ages; raise NotAnIntegerError for an invalid integer."""
    if operator in ("=", "==", "!=", "<", ">"):
        results = {"!=": left != right, "<": left < right, ">": left > right}
        return results.get(operator, left == right)
    if operator in ("-nt", "-ot"):
        times = [tree.find(normalize_path(operand, cwd)) for operand in (left, right)]
        first, second = (entry.mtime if entry else -1.0 for entry in times)
        return first > second if operator == "-nt" else first < second
    left_number, right_number = _number(left), _number(right)
    results = {
        "-eq": left_number == right_number,
        "-ne": left_number != right_number,
        "-lt": left_number < right_number,
        "-le": left_number <= right_number,
        "-gt": left_number > right_number,
    }
    return results.get(operator, left_number >= right_number)


def _number(text: str) -> int:
    if not re.fullmatch(r"\s*[-+]?\d+\s*", text):
        raise NotAnIntegerError(text)
    return int(text)
