"""The ``awk`` command, which applies a program's rules to each input record."""

import re

from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import (
    CommandUsageError,
    command,
    getopt,
    read,
    resolve_operand,
    split_lines,
)
from hasim.simulator.linux.programs.text.awk_parser import AwkRule, parse_program
from hasim.simulator.linux.programs.text.awk_runtime import AwkRuntime, NextRecord, ProgramExit
from hasim.simulator.linux.programs.text.awk_values import AwkError, InputText, is_true


@command("awk", "gawk")
def awk(context: MachineContext, arguments: list[str]) -> int:
    """Run an awk program (``awk [-F SEPARATOR] [-v NAME=VALUE]... [-f FILE | PROGRAM] [FILE...]``)."""
    parsed = getopt("awk", arguments, "F:v:f:", status=2, permute=False)
    operands = list(parsed.operands)
    if not parsed.get("f") and not operands:
        raise CommandUsageError("Usage: awk [POSIX or GNU style options] -f progfile [--] file ...", 2)
    source = context.tree.read(resolve_operand(context, parsed.get("f"))) if parsed.get("f") else operands.pop(0)
    run = AwkRuntime(context.out)
    if "F" in parsed:
        run.variables["FS"] = {"t": "\t"}.get(parsed.get("F"), parsed.get("F").replace("\\t", "\t"))
    for assignment in parsed.get_all("v"):
        name, _, value = assignment.partition("=")
        run.variables[name] = InputText(value.replace("\\n", "\n").replace("\\t", "\t"))
    try:
        return _Interpreter(context, run, parse_program(source)).go(operands)
    except AwkError as fault:
        raise CommandUsageError(f"awk: {fault}", fault.status) from None


class _Interpreter:
    def __init__(self, context: MachineContext, run: AwkRuntime, rules: list[AwkRule]) -> None:
        self.context = context
        self.run = run
        self.rules = rules
        self.inside: set[int] = set()

    def go(self, operands: list[str]) -> int:
        """Run the BEGIN, record, and END rules, and return the exit status.

        The END rules also run after an ``exit`` in a BEGIN or record rule.
        """
        status = 0
        try:
            self._all("BEGIN")
            if any(rule.kind != "BEGIN" for rule in self.rules):
                self._records(operands)
        except ProgramExit as end:
            status = end.status
        try:
            self._all("END")
        except ProgramExit as end:
            status = end.status or status
        return status

    def _all(self, kind: str) -> None:
        for rule in self.rules:
            if rule.kind == kind:
                rule.action(self.run)

    def _records(self, operands: list[str]) -> None:
        """Run the rules on the records of all operands, which are files or assignments such as `name=value`."""
        count = 0
        if all(re.match(r"[A-Za-z_]\w*=", operand) for operand in operands):
            operands = [*operands, "-"]
        for operand in operands:
            if re.match(r"[A-Za-z_]\w*=", operand):
                name, _, value = operand.partition("=")
                self.run.variables[name] = InputText(value)
                continue
            self.run.variables["FILENAME"] = "" if operand == "-" else operand
            for number, line in enumerate(split_lines(self._text(operand)), 1):
                count += 1
                self.run.variables.update(NR=float(count), FNR=float(number))
                self.run.read(line)
                self._record()

    def _text(self, operand: str) -> str:
        try:
            return self.context.stdin if operand == "-" else read(self.context, operand)
        except OSError as error:
            raise AwkError(f"fatal: cannot open file `{operand}' for reading: {error.strerror}") from None

    def _record(self) -> None:
        try:
            for index, rule in enumerate(self.rules):
                if rule.kind in ("", "range") and self._selected(index, rule):
                    rule.action(self.run)
        except NextRecord:
            pass

    def _selected(self, index: int, rule: AwkRule) -> bool:
        if rule.first is None:
            return True
        if rule.last is None:
            return is_true(rule.first(self.run))
        if index not in self.inside:
            if not is_true(rule.first(self.run)):
                return False
            self.inside.add(index)
        if is_true(rule.last(self.run)):
            self.inside.discard(index)
        return True
