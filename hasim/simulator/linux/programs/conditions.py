"""The ``test`` and ``[`` commands, which evaluate conditions on files, strings, and numbers."""

import re

from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, command
from hasim.simulator.linux.shell.conditions import BINARY, UNARY, NotAnIntegerError, evaluate_binary, evaluate_unary


@command("test")
def test(context: MachineContext, arguments: list[str]) -> int:
    """Evaluate a test expression. The exit status is 0 for true, 1 for false, and 2 for an error."""
    return _test(context, "test", list(arguments))


@command("[")
def bracket(context: MachineContext, arguments: list[str]) -> int:
    """Evaluate a test expression in brackets (``[ EXPRESSION ]``)."""
    if not arguments or arguments[-1] != "]":
        raise CommandUsageError(f"{context.shell.name}: [: missing `]'", 2)
    return _test(context, "[", list(arguments[:-1]))


def _test(context: MachineContext, name: str, words: list[str]) -> int:
    if not words:
        return 1
    prefix = f"{context.shell.name}: {name}"
    if 2 <= len(words) <= 3 and words[0] != "(":
        _check_short(prefix, words)
    expression = _Expression(context, prefix, words)
    value = expression.either()
    if expression.words:
        raise CommandUsageError(f"{prefix}: too many arguments", 2)
    return int(not value)


def _check_short(name: str, words: list[str]) -> None:
    """Check the operator position in an expression of two or three words. Raises CommandUsageError."""
    if len(words) == 3 and words[1] in BINARY | {"-a", "-o"}:
        return
    rest = words[1:] if words[0] == "!" else words
    if len(rest) == 3:
        raise CommandUsageError(f"{name}: {rest[1]}: binary operator expected", 2)
    if len(rest) == 2 and rest[0] not in UNARY and rest[0] != "!":
        raise CommandUsageError(f"{name}: {rest[0]}: unary operator expected", 2)


class _Expression:
    """An evaluator for test expressions, which combine simple tests with ``!``, ``( )``, ``-a``, and ``-o``."""

    def __init__(self, context: MachineContext, name: str, words: list[str]) -> None:
        self.context, self.name, self.words = context, name, words

    def either(self) -> bool:
        value = self._both()
        while self.words[:1] == ["-o"]:
            self.words.pop(0)
            value = self._both() or value
        return value

    def _both(self) -> bool:
        value = self._one()
        while self.words[:1] == ["-a"]:
            self.words.pop(0)
            value = self._one() and value
        return value

    def _one(self) -> bool:
        words = self.words
        if len(words) >= 3 and words[1] in BINARY:
            left, operator, right = words[:3]
            del words[:3]
            return self._binary(left, operator, right)
        if words[:1] == ["!"] and len(words) > 1:
            words.pop(0)
            return not self._one()
        if words[:1] == ["("] and len(words) > 2:
            words.pop(0)
            value = self.either()
            if words[:1] == [")"]:
                words.pop(0)
            return value
        if len(words) >= 2 and re.fullmatch(r"-[a-zA-Z]", words[0]):
            operator, operand = words[:2]
            del words[:2]
            return self._unary(operator, operand)
        if not words:
            raise CommandUsageError(f"{self.name}: argument expected", 2)
        return words.pop(0) != ""

    def _unary(self, operator: str, operand: str) -> bool:
        if operator == "-v":
            return operand in self.context.shell.variables
        if operator not in UNARY:
            raise CommandUsageError(f"{self.name}: {operator}: unary operator expected", 2)
        processes = self.context.machine.processes.by_pid
        return evaluate_unary(self.context.tree, self.context.cwd, operator, operand, lambda pid: pid in processes)

    def _binary(self, left: str, operator: str, right: str) -> bool:
        try:
            return evaluate_binary(self.context.tree, self.context.cwd, left, operator, right)
        except NotAnIntegerError as fault:
            raise CommandUsageError(f"{self.name}: {fault}: integer expression expected", 2) from None
