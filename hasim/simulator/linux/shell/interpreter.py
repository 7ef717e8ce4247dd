"""Execute parsed commands: lists, pipelines, control flow and PATH lookup."""

import re
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field

from hasim.simulator.linux.filesystem import FileType, normalize_path
from hasim.simulator.linux.shell import globbing, syntax_tree
from hasim.simulator.linux.shell.arithmetic import ShellArithmeticError
from hasim.simulator.linux.shell.conditions import NUMERIC, evaluate_binary, evaluate_unary
from hasim.simulator.linux.shell.expansion import WordExpander
from hasim.simulator.linux.shell.parser import parse_assignment, parse_lines
from hasim.simulator.linux.shell.redirection import RedirectionError, Redirector
from hasim.simulator.linux.shell.state import (
    CommandStreams,
    ExpansionError,
    FunctionReturn,
    InputStream,
    LineAborted,
    LoopJump,
    ShellExit,
    ShellHost,
    ShellState,
    UnsetParameterError,
    collect,
)
from hasim.simulator.linux.shell.tty import TerminalWait
from hasim.simulator.linux.shell.word_parser import ShellSyntaxError, UnsupportedSyntaxError
from hasim.util.execution_budget import enter_nested, get_cached, spend
from hasim.util.posix_regex import PatternError, compile_pattern

_STEPS_PER_COMMAND = 40
"""The number of budget steps charged per command."""
NOT_FOUND, NOT_EXECUTABLE = 127, 126
_DECLARATIONS = frozenset({"local", "export", "declare", "typeset", "readonly"})


_Compound = (
    syntax_tree.CommandGroup
    | syntax_tree.IfCommand
    | syntax_tree.ForLoop
    | syntax_tree.WhileLoop
    | syntax_tree.CaseCommand
    | syntax_tree.ConditionalCommand
    | syntax_tree.ArithmeticCommand
    | syntax_tree.ArithmeticForLoop
)
Builtin = Callable[["ShellInterpreter", list[str], CommandStreams], int]
BUILTINS: dict[str, Builtin] = {}


def builtin(*names: str) -> Callable[[Builtin], Builtin]:
    """Register a function as a shell builtin under the given names. Its first argument is the command name."""

    def register(function: Builtin) -> Builtin:
        BUILTINS.update(dict.fromkeys(names, function))
        return function

    return register


@dataclass
class ShellInterpreter:
    """A running shell with its state and host machine.

    ``loops`` and ``sourced`` are the nesting depths of loops and of ``source``. ``guarded`` is nonzero inside a
    condition, where ``set -e`` does not apply. ``substituted`` is the status of the last command substitution.
    ``saved`` holds, for each active function, the values that its local variables shadow.
    """

    host: ShellHost
    state: ShellState
    loops: int = 0
    guarded: int = 0
    substituted: int = 0
    saved: list[dict[str, str | None]] = field(default_factory=list)
    sourced: int = 0

    def run_text(self, text: str, streams: CommandStreams) -> int:
        """Run shell source line by line until a syntax error occurs, and return the exit status."""
        status = 0
        try:
            for tree in parse_lines(text):
                try:
                    status = self.run_sequence(tree, streams)
                except LineAborted:
                    status = self.state.status = 1
        except ShellSyntaxError as error:
            streams.err(f"{self.state.name}: {error}\n")
            status = self.state.status = 2
        return status

    def run_script(self, text: str, streams: CommandStreams) -> int:
        """Run a script as the shell's entire input, then run its EXIT trap, and return the exit status."""
        self.state.started = self.host.now
        return self._run_to_exit(lambda shell, own: shell.run_text(text, own), streams)

    def _run_to_exit(self, body: Callable[[ShellInterpreter, CommandStreams], int], streams: CommandStreams) -> int:
        try:
            status = body(self, streams)
        except (ShellExit, FunctionReturn) as end:
            status = end.status
        except LoopJump:
            status = 0
        if self.state.exit_trap:
            self.state.status = status
            try:
                self.run_text(self.state.exit_trap, streams)
            except ShellExit as end:
                return end.status
        return status

    # -- lists -------------------------------------------------------------------------------------------------

    def run_sequence(self, tree: syntax_tree.CommandList, streams: CommandStreams) -> int:
        """Run a command list in order and return the last exit status."""
        if tree.background and not self.state.is_script:
            raise UnsupportedSyntaxError("commands in the background (&)")
        for index, item in enumerate(tree.items):
            try:
                (self._start_background if index in tree.background else self._run_and_or)(item, streams)
            except TerminalWait as wait:
                wait.has_later_commands |= item is not tree.items[-1]
                raise
        return self.state.status if tree.items else 0

    def _start_background(self, tree: syntax_tree.AndOrList, streams: CommandStreams) -> None:
        command = tree.first.commands[0] if len(tree.first.commands) == 1 and not tree.rest else None
        if not isinstance(command, syntax_tree.SimpleCommand):
            raise UnsupportedSyntaxError("compound commands in the background (&)")

        def start(inner: ShellInterpreter, own: CommandStreams) -> int:
            with inner._report_errors(own):
                inner._redirected(command.redirects, own)
                pid = self.host.start_background(inner._expand_words(command.words, inner._expander(own)))
                self.state.variables["!"] = str(pid)
            return 0

        self.run_subshell(start, streams)
        self.state.status = 0

    def _run_and_or(self, tree: syntax_tree.AndOrList, streams: CommandStreams) -> None:
        for index, (operator, pipeline) in enumerate((("", tree.first), *tree.rest)):
            if operator and (self.state.status == 0) != (operator == "&&"):
                if operator == "&&" and (words := syntax_tree.read_literal_words(pipeline)):
                    self.host.note_skipped(words)
                continue
            last = index == len(tree.rest)
            is_condition = not last or pipeline.negated
            self.guarded += is_condition
            try:
                self._run_pipeline(pipeline, streams)
            except TerminalWait as wait:
                wait.has_later_commands |= not last
                raise
            finally:
                self.guarded -= is_condition
            is_checked = "errexit" in self.state.options and not (is_condition or self.guarded)
            if is_checked and self.state.status and syntax_tree.has_own_status(pipeline):
                raise ShellExit(self.state.status)

    def _run_pipeline(self, tree: syntax_tree.Pipeline, streams: CommandStreams) -> None:
        begun = self.host.now
        if not tree.commands:
            status = 0
        elif len(tree.commands) == 1:
            status = self.run_command(tree.commands[0], streams)
        else:
            status = self._run_piped(tree, streams)
        self.state.status = int(status == 0) if tree.negated else status
        if tree.timed:
            if "TIMEFORMAT" in self.state.variables:
                raise UnsupportedSyntaxError("the variable TIMEFORMAT")
            streams.err(_format_times(self.host.now - begun, tree.timed == "-p"))

    def _run_piped(self, tree: syntax_tree.Pipeline, streams: CommandStreams) -> int:
        """Run the commands of a pipeline sequentially in subshells, passing each command's output to the next."""
        status, stdin = 0, streams.stdin
        failed = 0
        for index, command in enumerate(tree.commands):
            pieces: list[str] = []
            sinks = dict(streams.sinks)
            if index < len(tree.commands) - 1:
                sinks[1] = collect(pieces)
                if tree.errors[index]:
                    sinks[2] = sinks[1]
                if stdin.terminal is not None and streams.out in stdin.terminal.outputs:
                    stdin.terminal.outputs.append(sinks[1])
            try:
                status = self.run_subshell(_runner(command), CommandStreams(stdin, sinks))
            except TerminalWait as wait:
                wait.filters += [(self.host, self.state, later) for later in tree.commands[index + 1 :]]
                raise
            failed = status or failed
            stdin = InputStream("".join(pieces), is_pipe=True)
        return failed if "pipefail" in self.state.options else status

    def run_subshell(self, body: Callable[[ShellInterpreter, CommandStreams], int], streams: CommandStreams) -> int:
        """Run a function with a copy of this shell and return the exit status."""
        inner = ShellInterpreter(self.host, self.state.copy(), self.loops, self.guarded)
        inner.saved, inner.sourced = [dict(frame) for frame in self.saved], self.sourced
        return inner._run_to_exit(body, streams)

    def substitute(self, body: syntax_tree.CommandList, streams: CommandStreams) -> str:
        """Return the standard output of commands, for ``$(...)``."""
        pieces: list[str] = []

        def run(inner: ShellInterpreter, own: CommandStreams) -> int:
            inner.state.is_substitution = True
            if not inner.state.is_posix:
                inner.state.options.discard("errexit")
            return inner.run_sequence(syntax_tree.expand_file_shorthand(body), own)

        status = self.run_subshell(run, streams.with_sink(1, collect(pieces)))
        self.state.status = self.substituted = status
        return "".join(pieces)

    # -- commands ----------------------------------------------------------------------------------------------

    def run_command(self, tree: syntax_tree.Command, streams: CommandStreams) -> int:
        """Run one command and return its status. If an expansion fails, the rest of the line is skipped, as in bash."""
        spend(_STEPS_PER_COMMAND)
        with self._report_errors(streams), enter_nested():
            if isinstance(tree, syntax_tree.SimpleCommand):
                return self._run_simple(tree, streams)
            if isinstance(tree, syntax_tree.FunctionDefinition):
                self.state.functions[tree.name] = tree.body
                return 0
            return self._run_compound(tree, self._redirected(tree.redirects, streams))
        return 1

    @contextmanager
    def _report_errors(self, streams: CommandStreams) -> Iterator[None]:
        """Print a command's fatal error, and abort the line or script in the cases where bash does."""
        try:
            yield
        except RedirectionError as error:
            streams.err(f"{self.state.name}: {error}\n")
        except OSError as error:
            streams.err(f"{self.state.name}: write error: {error.strerror}\n")
        except (ExpansionError, ShellArithmeticError) as error:
            streams.err(f"{self.state.name}: {error}\n")
            is_fatal = self.state.is_posix or isinstance(error, UnsetParameterError) or "errexit" in self.state.options
            raise (ShellExit if is_fatal and self.state.is_script else LineAborted)(1) from None

    def _run_compound(self, tree: _Compound, streams: CommandStreams) -> int:
        if isinstance(tree, syntax_tree.CommandGroup):
            if tree.subshell:
                return self.run_subshell(lambda inner, s: inner.run_sequence(tree.body, s), streams)
            return self.run_sequence(tree.body, streams)
        if isinstance(tree, syntax_tree.IfCommand):
            return self._run_if(tree, streams)
        if isinstance(tree, syntax_tree.ForLoop):
            return self._run_for(tree, streams)
        if isinstance(tree, syntax_tree.WhileLoop):
            return self._run_while(tree, streams)
        if isinstance(tree, syntax_tree.CaseCommand):
            return self._run_case(tree, streams)
        if isinstance(tree, syntax_tree.ConditionalCommand):
            return self._run_conditional(tree, streams)
        if isinstance(tree, syntax_tree.ArithmeticCommand):
            return self._run_arithmetic(lambda: int(self._expander(streams).calculate(tree.expression) == 0), streams)
        return self._run_arithmetic(lambda: self._run_arithmetic_for(tree, streams), streams)

    def _run_arithmetic(self, command: Callable[[], int], streams: CommandStreams) -> int:
        """Return the status of ``((...))``; an expression that cannot be evaluated gives 1 and an error message."""
        try:
            return command()
        except ShellArithmeticError as fault:
            streams.err(f"{self.state.name}: ((: {fault}\n")
            return 1

    def _run_conditional(self, tree: syntax_tree.ConditionalCommand, streams: CommandStreams) -> int:
        try:
            return int(not self._evaluate_condition(tree.condition, self._expander(streams), streams))
        except PatternError:
            return 2

    def _evaluate_condition(
        self, condition: syntax_tree.Condition, expander: WordExpander, streams: CommandStreams
    ) -> bool:
        if isinstance(condition, syntax_tree.CompoundCondition):
            holds = (self._evaluate_condition(part, expander, streams) for part in condition.parts)
            return not next(holds) if condition.operator == "!" else (any if condition.operator == "||" else all)(holds)
        left = expander.expand_text(condition.operands[0])
        if len(condition.operands) == 1:
            operator = condition.operator or "-n"
            if operator == "-v":
                return left in self.state.variables
            return evaluate_unary(self.host.tree, self.state.cwd, operator, left, self.host.has_process)
        if condition.operator in ("=", "==", "!="):
            return globbing.is_match(expander.expand_glob(condition.operands[1]), left) == (condition.operator != "!=")
        if condition.operator == "=~":
            source = expander.expand_regex(condition.operands[1])
            expression = get_cached(("=~", source), lambda: compile_pattern(source, count=spend))
            return expression.is_found_in(left)
        right = expander.expand_text(condition.operands[1])
        if condition.operator in NUMERIC:
            try:
                left, right = str(expander.evaluate_number(left)), str(expander.evaluate_number(right))
            except ShellArithmeticError as fault:
                streams.err(f"{self.state.name}: [[: {fault}\n")
                return False
        return evaluate_binary(self.host.tree, self.state.cwd, left, condition.operator, right)

    def _run_arithmetic_for(self, tree: syntax_tree.ArithmeticForLoop, streams: CommandStreams) -> int:
        expander = self._expander(streams)
        expander.calculate(tree.start)
        first = True

        def another() -> bool:
            nonlocal first
            if not first:
                expander.calculate(tree.step)
            first = False
            return expander.calculate(tree.condition) != 0 if tree.condition else True

        return self._run_loop(another, tree.body, streams)

    def _run_if(self, tree: syntax_tree.IfCommand, streams: CommandStreams) -> int:
        for condition, body in tree.clauses:
            if self._test_condition(condition, streams):
                return self.run_sequence(body, streams)
        return self.run_sequence(tree.otherwise, streams)

    def _test_condition(self, condition: syntax_tree.CommandList, streams: CommandStreams) -> bool:
        self.guarded += 1
        try:
            return self.run_sequence(condition, streams) == 0
        finally:
            self.guarded -= 1

    def _run_for(self, tree: syntax_tree.ForLoop, streams: CommandStreams) -> int:
        expander = self._expander(streams)
        values = list(self.state.positional) if tree.words is None else expander.expand_fields(tree.words)
        remaining = iter(values)

        def another() -> bool:
            value = next(remaining, None)
            if value is not None:
                self.state.variables[tree.name] = value
            return value is not None

        return self._run_loop(another, tree.body, streams)

    def _run_while(self, tree: syntax_tree.WhileLoop, streams: CommandStreams) -> int:
        return self._run_loop(lambda: self._test_condition(tree.condition, streams) != tree.until, tree.body, streams)

    def _run_loop(self, another: Callable[[], bool], body: syntax_tree.CommandList, streams: CommandStreams) -> int:
        self.loops += 1
        try:
            status = 0
            while another():
                try:
                    status = self.run_sequence(body, streams)
                except LoopJump as jump:
                    if jump.levels > 1 and self.loops > 1:
                        raise LoopJump(jump.levels - 1, again=jump.again) from None
                    if not jump.again:
                        return 0
            return status
        finally:
            self.loops -= 1

    def _run_case(self, tree: syntax_tree.CaseCommand, streams: CommandStreams) -> int:
        expander = self._expander(streams)
        subject = expander.expand_text(tree.word)
        for choices, body in tree.clauses:
            if any(globbing.is_match(expander.expand_glob(choice), subject) for choice in choices):
                return self.run_sequence(body, streams)
        return 0

    def _expander(self, streams: CommandStreams) -> WordExpander:
        return WordExpander(self.state, self.host, lambda body: self.substitute(body, streams))

    # -- simple commands ---------------------------------------------------------------------------------------

    def _run_simple(self, tree: syntax_tree.SimpleCommand, streams: CommandStreams) -> int:
        expander = self._expander(streams)
        self.substituted = 0
        words = self._unaliased(self._expand_words(tree.words, expander))
        is_function = bool(words) and words[0] in self.state.functions
        with self.host.observe_command(words, is_function=is_function) as command:
            inner = self._redirected(tree.redirects, streams)
            values = self._assign(tree, expander, is_permanent=not words)
            inner = command.connect(inner, self.state, values)
            if words and "xtrace" in self.state.options:
                streams.err("+ " + " ".join(words) + "\n")
            command.status = self._call(words, values, inner) if words else self.substituted
        return command.status

    def _assign(self, tree: syntax_tree.SimpleCommand, expander: WordExpander, *, is_permanent: bool) -> dict[str, str]:
        """Return the values of a command's assignments. If `is_permanent`, also set them in the shell."""
        values = {}
        for assignment in tree.assignments:
            if assignment.elements is not None:
                kept = self.state.get_elements(assignment.name) if assignment.append else []
                self.state.set_elements(assignment.name, kept + expander.expand_fields(assignment.elements))
                continue
            old = self.state.variables.get(assignment.name, "") if assignment.append else ""
            values[assignment.name] = old + expander.expand_text(assignment.value)
            if is_permanent and assignment.name == "SECONDS" and re.fullmatch("[0-9]{1,9}", values["SECONDS"]):
                self.state.started = self.host.now - int(values["SECONDS"])
            elif is_permanent:
                self.state.assign(assignment.name, values[assignment.name])
        return values

    def _expand_words(self, words: tuple[syntax_tree.Word, ...], expander: WordExpander) -> list[str]:
        """Expand a command's words. Assignments after ``local`` and similar builtins are not split into fields."""
        fields = expander.expand_fields(words[:1])
        is_declaration = len(fields) == 1 and fields[0] in _DECLARATIONS
        for word in words[1:]:
            is_assignment = is_declaration and parse_assignment(word) is not None
            fields += [expander.expand_text(word)] if is_assignment else expander.expand_fields([word])
        return fields

    def _unaliased(self, words: list[str]) -> list[str]:
        if words and words[0] in self.state.aliases:
            return [*self.state.aliases[words[0]].split(), *words[1:]]
        return words

    def _call(self, words: list[str], values: dict[str, str], streams: CommandStreams) -> int:
        name = words[0]
        if name in self.state.functions or name in BUILTINS:
            old = {key: self.state.variables.get(key) for key in values}
            added = values.keys() - self.state.exported
            self.state.variables.update(values)
            self.state.exported |= added
            try:
                if name in self.state.functions:
                    return self._run_function(words, streams)
                return BUILTINS[name](self, words, streams)
            finally:
                self.restore(old)
                self.state.exported -= added
        return self._run_program(words, streams, values)

    def restore(self, old: dict[str, str | None]) -> None:
        """Restore the previous values of variables. None unsets a variable."""
        for key, value in old.items():
            if value is None:
                self.state.variables.pop(key, None)
            else:
                self.state.variables[key] = value

    def _run_function(self, words: list[str], streams: CommandStreams) -> int:
        positional, self.state.positional = self.state.positional, words[1:]
        self.saved.append({})
        try:
            return self.run_command(self.state.functions[words[0]], streams)
        except FunctionReturn as end:
            return end.status
        finally:
            self.state.readonly = self.state.readonly.difference(self.saved[-1])
            self.restore(self.saved.pop())
            self.state.positional = positional

    def run_external(self, words: list[str], streams: CommandStreams, values: dict[str, str] | None = None) -> int:
        """Run a program by name or path; ``values`` are variables added to its environment. Returns its exit status."""
        values = values or {}
        with self.host.observe_command(words) as command:
            command.status = self._run_program(words, command.connect(streams, self.state, values), values)
        return command.status

    def _run_program(self, words: list[str], streams: CommandStreams, values: dict[str, str]) -> int:
        name = words[0]
        path = normalize_path(name, self.state.cwd) if "/" in name else self.find_program(name)
        entry = self.host.tree.find(path) if path else None
        if entry is None:
            reason = "No such file or directory" if "/" in name else "command not found"
            hint = self.host.explain_missing(name)
            streams.err(f"{self.state.name}: {name}: {reason}\n{'' if self.state.is_script else hint}")
            return NOT_FOUND
        if entry.kind is FileType.DIRECTORY or not entry.mode & 0o111:
            reason = "Is a directory" if entry.kind is FileType.DIRECTORY else "Permission denied"
            streams.err(f"{self.state.name}: {name}: {reason}\n")
            return NOT_EXECUTABLE
        environment = {**self.state.build_environment(), **values}
        return self.host.execute(path, words, streams, environment, self.state)

    def find_program(self, name: str, *, executable: bool = True) -> str:
        """Return the path of a program, searching PATH if needed, or "". If not `executable`, any file matches."""
        if not name:
            return ""
        if "/" in name:
            places = [name]
        else:
            folders = self.state.variables.get("PATH", "").split(":")
            places = [f"{folder or '.'}/{name}" for folder in folders]
        for place in places:
            path = normalize_path(place, self.state.cwd)
            entry = self.host.tree.find(path)
            if entry is not None and entry.kind is not FileType.DIRECTORY and (entry.mode & 0o111 or not executable):
                return path
        return ""

    def _redirected(self, redirects: tuple[syntax_tree.Redirect, ...], streams: CommandStreams) -> CommandStreams:
        return Redirector(self.host, self.state, self._expander(streams)).apply(redirects, streams)


def _format_times(real: float, portable: bool) -> str:
    """Format the output of ``time``. Simulated programs use no CPU time."""
    form = "{0} {2:.2f}\n" if portable else "{0}\t{1:.0f}m{2:.3f}s\n"
    rows = [("real", real), ("user", 0.0), ("sys", 0.0)]
    return "\n" * (not portable) + "".join(
        form.format(name, seconds // 60, seconds if portable else seconds % 60) for name, seconds in rows
    )


def _runner(command: syntax_tree.Command) -> Callable[[ShellInterpreter, CommandStreams], int]:
    return lambda inner, streams: inner.run_command(command, streams)
