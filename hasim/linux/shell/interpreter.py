"""The interpreter of parsed commands: lists, pipelines, control flow, and the search for programs in PATH."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field

from hasim.linux.execution_budget import nested, remembered, spend
from hasim.linux.filesystem import Kind, normal
from hasim.linux.posix_regex import PatternError, compile_pattern
from hasim.linux.shell import globbing
from hasim.linux.shell.arithmetic import ArithmeticFault
from hasim.linux.shell.conditions import NUMERIC, binary, unary
from hasim.linux.shell.expansion import Expander, ExpansionError
from hasim.linux.shell.parser import parse_lines
from hasim.linux.shell.redirection import RedirectionError, Redirector
from hasim.linux.shell.state import (
    FunctionReturn,
    Host,
    Input,
    LineGivenUp,
    LoopJump,
    ShellExit,
    State,
    Streams,
    collect,
)
from hasim.linux.shell.syntax_tree import (
    AndOr,
    Calculation,
    Case,
    Command,
    Condition,
    Conditional,
    Counting,
    For,
    Function,
    Group,
    If,
    Joined,
    Pipeline,
    Redirect,
    Sequence,
    Simple,
    While,
)
from hasim.linux.shell.word_parser import ShellSyntaxError, Unmodelled

_COMMAND = 40
"""The steps of the budget that every command costs."""
NOT_FOUND, NOT_EXECUTABLE = 127, 126


_Compound = Group | If | For | While | Case | Conditional | Calculation | Counting
Builtin = Callable[["Interpreter", list[str], Streams], int]
BUILTINS: dict[str, Builtin] = {}


def builtin(*names: str) -> Callable[[Builtin], Builtin]:
    """Register a function as a builtin of the shell under these names; its ``arguments`` begin with the name."""

    def register(function: Builtin) -> Builtin:
        BUILTINS.update(dict.fromkeys(names, function))
        return function

    return register


@dataclass
class Interpreter:
    """A running shell: its state and the machine that it runs on.

    ``loops`` is the number of loops that are being run, one inside another. While ``guarded`` is not 0, a condition is
    being run, in which a failure does not end the shell (``set -e``). ``substituted`` is the status of the last command
    substitution; ``saved`` has, for each running function, the earlier values of its local variables. ``sourced`` is
    the number of files that are being read by ``source``, one inside another.
    """

    host: Host
    state: State
    loops: int = 0
    guarded: int = 0
    substituted: int = 0
    saved: list[dict[str, str | None]] = field(default_factory=list)
    sourced: int = 0

    def run_text(self, text: str, streams: Streams) -> int:
        """Run a text line by line, up to a line that does not parse. Returns the exit status."""
        status = 0
        try:
            for tree in parse_lines(text):
                try:
                    status = self.sequence(tree, streams)
                except LineGivenUp:
                    status = self.state.status = 1
        except ShellSyntaxError as error:
            streams.err(f"{self.state.name}: {error}\n")
            status = self.state.status = 2
        return status

    # -- lists -------------------------------------------------------------------------------------------------

    def sequence(self, tree: Sequence, streams: Streams) -> int:
        """Run the lists of a sequence in order and return the status of the last."""
        if tree.background:
            raise Unmodelled("commands in the background (&)")
        for item in tree.items:
            self._and_or(item, streams)
        return self.state.status

    def _and_or(self, tree: AndOr, streams: Streams) -> None:
        self._pipeline(tree.first, streams)
        last = not tree.rest
        for index, (operator, pipeline) in enumerate(tree.rest):
            if (self.state.status == 0) == (operator == "&&"):
                self._pipeline(pipeline, streams)
                last = index == len(tree.rest) - 1
            else:
                last = False
        if last and self.state.status and "errexit" in self.state.options and not self.guarded:
            raise ShellExit(self.state.status)

    def _pipeline(self, tree: Pipeline, streams: Streams) -> None:
        begun = self.host.now
        if not tree.commands:
            status = 0
        elif len(tree.commands) == 1:
            status = self.command(tree.commands[0], streams)
        else:
            status = self._piped(tree, streams)
        self.state.status = int(status == 0) if tree.negated else status
        if tree.timed:
            if "TIMEFORMAT" in self.state.variables:
                raise Unmodelled("the variable TIMEFORMAT")
            streams.err(_times(self.host.now - begun, tree.timed == "-p"))

    def _piped(self, tree: Pipeline, streams: Streams) -> int:
        """Run each command of a pipeline in a subshell, one after the other; each reads what the one before wrote."""
        status, stdin = 0, streams.stdin
        failed = 0
        for index, command in enumerate(tree.commands):
            pieces: list[str] = []
            sinks = dict(streams.sinks)
            if index < len(tree.commands) - 1:
                sinks[1] = collect(pieces)
                if tree.errors[index]:
                    sinks[2] = sinks[1]
            status = self.subshell(_runner(command), Streams(stdin, sinks))
            failed = status or failed
            stdin = Input("".join(pieces))
        return failed if "pipefail" in self.state.options else status

    def subshell(self, body: Callable[[Interpreter, Streams], int], streams: Streams) -> int:
        """Run a function with a copy of this shell and return the exit status."""
        inner = Interpreter(self.host, self.state.copy(), self.loops, self.guarded)
        inner.saved, inner.sourced = [dict(each) for each in self.saved], self.sourced
        try:
            return body(inner, streams)
        except (ShellExit, FunctionReturn) as end:
            return end.status
        except LoopJump:
            return 0

    def substitute(self, body: Sequence, streams: Streams) -> str:
        """The standard output of commands, for ``$(...)``."""
        pieces: list[str] = []
        status = self.subshell(lambda inner, s: inner.sequence(body, s), streams.but(1, collect(pieces)))
        self.state.status = self.substituted = status
        return "".join(pieces)

    # -- commands ----------------------------------------------------------------------------------------------

    def command(self, tree: Command, streams: Streams) -> int:
        """Run one command and return its status. If an expansion fails, the rest of the line is skipped, as in bash."""
        spend(_COMMAND)
        try:
            with nested():
                if isinstance(tree, Simple):
                    return self._simple(tree, streams)
                if isinstance(tree, Function):
                    self.state.functions[tree.name] = tree.body
                    return 0
                return self._compound(tree, self._redirected(tree.redirects, streams))
        except RedirectionError as error:
            streams.err(f"{self.state.name}: {error}\n")
            return 1
        except OSError as error:
            streams.err(f"{self.state.name}: write error: {error.strerror}\n")
            return 1
        except (ExpansionError, ArithmeticFault) as error:
            streams.err(f"{self.state.name}: {error}\n")
            raise LineGivenUp(1) from None

    def _compound(self, tree: _Compound, streams: Streams) -> int:
        if isinstance(tree, Group):
            if tree.subshell:
                return self.subshell(lambda inner, s: inner.sequence(tree.body, s), streams)
            return self.sequence(tree.body, streams)
        if isinstance(tree, If):
            return self._if(tree, streams)
        if isinstance(tree, For):
            return self._for(tree, streams)
        if isinstance(tree, While):
            return self._while(tree, streams)
        if isinstance(tree, Case):
            return self._case(tree, streams)
        if isinstance(tree, Conditional):
            return self._conditional(tree, streams)
        if isinstance(tree, Calculation):
            return self._calculated(lambda: int(self._expander(streams).calculate(tree.expression) == 0), streams)
        return self._calculated(lambda: self._counting(tree, streams), streams)

    def _calculated(self, command: Callable[[], int], streams: Streams) -> int:
        """The status of ``((...))``; an expression that cannot be evaluated gives 1 and an error message."""
        try:
            return command()
        except ArithmeticFault as fault:
            streams.err(f"{self.state.name}: ((: {fault}\n")
            return 1

    def _conditional(self, tree: Conditional, streams: Streams) -> int:
        try:
            return int(not self._true(tree.condition, self._expander(streams), streams))
        except PatternError:
            return 2

    def _true(self, condition: Condition, expander: Expander, streams: Streams) -> bool:
        if isinstance(condition, Joined):
            holds = (self._true(part, expander, streams) for part in condition.parts)
            return not next(holds) if condition.operator == "!" else (any if condition.operator == "||" else all)(holds)
        left = expander.text(condition.operands[0])
        if len(condition.operands) == 1:
            operator = condition.operator or "-n"
            if operator == "-v":
                return left in self.state.variables
            return unary(self.host.tree, self.state.cwd, operator, left)
        if condition.operator in ("=", "==", "!="):
            return globbing.matches(expander.pattern(condition.operands[1]), left) == (condition.operator != "!=")
        if condition.operator == "=~":
            source = expander.expression(condition.operands[1])
            expression = remembered(("=~", source), lambda: compile_pattern(source, count=spend))
            return expression.found_in(left)
        right = expander.text(condition.operands[1])
        if condition.operator in NUMERIC:
            try:
                left, right = str(expander.number(left)), str(expander.number(right))
            except ArithmeticFault as fault:
                streams.err(f"{self.state.name}: [[: {fault}\n")
                return False
        return binary(self.host.tree, self.state.cwd, left, condition.operator, right)

    def _counting(self, tree: Counting, streams: Streams) -> int:
        expander = self._expander(streams)
        expander.calculate(tree.start)
        first = True

        def another() -> bool:
            nonlocal first
            if not first:
                expander.calculate(tree.step)
            first = False
            return expander.calculate(tree.condition) != 0 if tree.condition else True

        return self._loop(another, tree.body, streams)

    def _if(self, tree: If, streams: Streams) -> int:
        for condition, body in tree.clauses:
            if self._holds(condition, streams):
                return self.sequence(body, streams)
        self.state.status = 0
        return self.sequence(tree.otherwise, streams)

    def _holds(self, condition: Sequence, streams: Streams) -> bool:
        self.guarded += 1
        try:
            return self.sequence(condition, streams) == 0
        finally:
            self.guarded -= 1

    def _for(self, tree: For, streams: Streams) -> int:
        expander = self._expander(streams)
        values = list(self.state.positional) if tree.words is None else expander.fields(tree.words)
        remaining = iter(values)

        def another() -> bool:
            value = next(remaining, None)
            if value is not None:
                self.state.variables[tree.name] = value
            return value is not None

        return self._loop(another, tree.body, streams)

    def _while(self, tree: While, streams: Streams) -> int:
        return self._loop(lambda: self._holds(tree.condition, streams) != tree.until, tree.body, streams)

    def _loop(self, another: Callable[[], bool], body: Sequence, streams: Streams) -> int:
        self.loops += 1
        try:
            status = 0
            while another():
                try:
                    status = self.sequence(body, streams)
                except LoopJump as jump:
                    if jump.levels > 1 and self.loops > 1:
                        raise LoopJump(jump.levels - 1, again=jump.again) from None
                    if not jump.again:
                        return 0
            return status
        finally:
            self.loops -= 1

    def _case(self, tree: Case, streams: Streams) -> int:
        expander = self._expander(streams)
        subject = expander.text(tree.word)
        for choices, body in tree.clauses:
            if any(globbing.matches(expander.pattern(choice), subject) for choice in choices):
                self.state.status = 0
                return self.sequence(body, streams)
        return 0

    def _expander(self, streams: Streams) -> Expander:
        return Expander(self.state, lambda: self.host.tree, lambda body: self.substitute(body, streams))

    # -- simple commands ---------------------------------------------------------------------------------------

    def _simple(self, tree: Simple, streams: Streams) -> int:
        expander = self._expander(streams)
        self.substituted = 0
        words = self._unaliased(expander.fields(tree.words))
        inner = self._redirected(tree.redirects, streams)
        values = {}
        for each in tree.assignments:
            old = self.state.variables.get(each.name, "") if each.append else ""
            values[each.name] = old + expander.text(each.value)
        if not words:
            self.state.variables.update(values)
            return self.substituted
        if "xtrace" in self.state.options:
            streams.err("+ " + " ".join(words) + "\n")
        return self._call(words, values, inner)

    def _unaliased(self, words: list[str]) -> list[str]:
        if words and words[0] in self.state.aliases:
            return [*self.state.aliases[words[0]].split(), *words[1:]]
        return words

    def _call(self, words: list[str], values: dict[str, str], streams: Streams) -> int:
        name = words[0]
        if name in self.state.functions or name in BUILTINS:
            old = {key: self.state.variables.get(key) for key in values}
            self.state.variables.update(values)
            try:
                if name in self.state.functions:
                    return self._function(words, streams)
                return BUILTINS[name](self, words, streams)
            finally:
                self.restore(old)
        return self.external(words, streams, values)

    def restore(self, old: dict[str, str | None]) -> None:
        """Set variables back to earlier values; None unsets a variable."""
        for key, value in old.items():
            if value is None:
                self.state.variables.pop(key, None)
            else:
                self.state.variables[key] = value

    def _function(self, words: list[str], streams: Streams) -> int:
        positional, self.state.positional = self.state.positional, words[1:]
        self.saved.append({})
        try:
            return self.command(self.state.functions[words[0]], streams)
        except FunctionReturn as end:
            return end.status
        finally:
            self.restore(self.saved.pop())
            self.state.positional = positional

    def external(self, words: list[str], streams: Streams, values: dict[str, str] | None = None) -> int:
        """Run a program by name or path; ``values`` are variables added to its environment. Returns its exit status."""
        name = words[0]
        path = normal(name, self.state.cwd) if "/" in name else self.find_program(name)
        entry = self.host.tree.find(path) if path else None
        if entry is None:
            reason = "No such file or directory" if "/" in name else "command not found"
            streams.err(f"{self.state.name}: {name}: {reason}\n")
            return NOT_FOUND
        if entry.kind is Kind.DIRECTORY or not entry.mode & 0o111:
            reason = "Is a directory" if entry.kind is Kind.DIRECTORY else "Permission denied"
            streams.err(f"{self.state.name}: {name}: {reason}\n")
            return NOT_EXECUTABLE
        environment = {**self.state.environment(), **(values or {})}
        return self.host.execute(path, words, streams, environment, self.state)

    def find_program(self, name: str, *, executable: bool = True) -> str:
        """The path at which a program (or, for ``source``, any file) is found, through PATH if need be, or ""."""
        if not name:
            return ""
        folders = self.state.variables.get("PATH", "").split(":")
        for place in [name] if "/" in name else [f"{folder or '.'}/{name}" for folder in folders]:
            path = normal(place, self.state.cwd)
            entry = self.host.tree.find(path)
            if entry is not None and entry.kind is not Kind.DIRECTORY and (entry.mode & 0o111 or not executable):
                return path
        return ""

    def _redirected(self, redirects: tuple[Redirect, ...], streams: Streams) -> Streams:
        return Redirector(self.host, self.state, self._expander(streams)).apply(redirects, streams)


def _times(real: float, portable: bool) -> str:
    """What ``time`` prints for a command that took so many seconds. Programs here wait, and use no processor time."""
    form = "{0} {2:.2f}\n" if portable else "{0}\t{1:.0f}m{2:.3f}s\n"
    rows = [("real", real), ("user", 0.0), ("sys", 0.0)]
    return "\n" * (not portable) + "".join(
        form.format(name, seconds // 60, seconds if portable else seconds % 60) for name, seconds in rows
    )


def _runner(command: Command) -> Callable[[Interpreter, Streams], int]:
    return lambda inner, streams: inner.command(command, streams)
