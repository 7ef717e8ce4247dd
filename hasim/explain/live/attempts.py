"""The changes that the user has tried to make, and the refused ones that no later command made up for."""

import re
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from itertools import chain, product

from hasim.explain.live.changing_commands import CommandChange, find_change, is_typo
from hasim.simulator.stack.world import World
from hasim.simulator.tools.runtime.program_runs import ProgramRun
from hasim.simulator.tools.runtime.shell_runner import CommandResult

_KEYWORDS = ("op", "meta", "params", "interval")


@dataclass(frozen=True, slots=True)
class PastCommand:
    """A command line from the history, with its result and the world in which it was entered."""

    node: str
    line: str
    result: CommandResult
    before: World


@dataclass(frozen=True, slots=True)
class Attempt:
    """A program of a command line that was meant to change something.

    `changes` has its own change, followed by those that were skipped because it failed. `line` makes them all again.
    """

    changes: tuple[CommandChange, ...]
    line: str
    command: PastCommand

    @property
    def change(self) -> CommandChange:
        """What the program itself was meant to change."""
        return self.changes[0]

    @property
    def program(self) -> ProgramRun:
        """The record of the program."""
        return self.change.program

    @property
    def node(self) -> str:
        """The node on which the program ran."""
        return self.program.node

    @property
    def subject(self) -> str:
        """The line as it was typed if that is one pipeline, or else `line`."""
        first_programs = [each for each in self.command.result.programs if not (each.is_piped or each.is_substituted)]
        return self.command.line if len(first_programs) == 1 else self.line

    @property
    def before(self) -> World:
        """The world in which its command line was entered."""
        return self.command.before


def classify_attempts(commands: Sequence[PastCommand], names: Collection[str]) -> tuple[list[Attempt], list[Attempt]]:
    """Return the refused changes that no later command made up for, and the changes that succeeded.

    `names` are those of the existing nodes, resources, and constraints.
    """
    pending: dict[tuple[str, str], Attempt] = {}
    succeeded: list[Attempt] = []
    for attempt in chain.from_iterable(map(_iter_attempts, commands)):
        if not attempt.program.refusal:
            # A success settles the refusals that it makes up for.
            pending = {key: past for key, past in pending.items() if not _supersedes(attempt, past, succeeded, names)}
            succeeded.append(attempt)
        elif not _is_repetition(attempt, succeeded):  # If it succeeded before, its effect is not missing.
            pending[attempt.node, attempt.line] = attempt
    return list(pending.values()), succeeded


def _iter_attempts(command: PastCommand) -> Iterator[Attempt]:
    pipeline: list[ProgramRun] = []  # A program may need its input, as in "echo x | passwd --stdin u".
    for program in command.result.programs:
        pipeline = [*pipeline, program] if program.is_piped else [program]
        change = find_change(program)
        if change:
            skipped = list(filter(None, map(find_change, program.skipped)))
            first = " | ".join(each.format_line() for each in pipeline)
            line = " && ".join([first, *(each.program.format_line() for each in skipped)])
            yield Attempt((change, *skipped), line, command)


def _is_repetition(attempt: Attempt, succeeded: Sequence[Attempt]) -> bool:
    """Return whether the last successful command on the same topic was the same command."""
    for past in reversed(succeeded):
        if attempt.change.is_local and past.node != attempt.node:
            continue
        if past.change.topic == attempt.change.topic:
            return past.line == attempt.line
    return False


def _supersedes(attempt: Attempt, refused: Attempt, succeeded: Sequence[Attempt], names: Collection[str]) -> bool:
    """Return whether a successful command corrects, replaces, or reverses a refused one."""
    # Whether no other change has succeeded between the two commands.
    is_next_success = not succeeded or succeeded[-1].before.time <= refused.before.time
    for new, old in product(attempt.changes, refused.changes):
        if old.is_local and attempt.node != refused.node:
            continue  # A local change can only be made up for on its own node.
        if _deletes_subject(new, old):
            return True
        if (new.topic, new.edits_file) != (old.topic, old.edits_file):
            continue
        if attempt.line == refused.line or _makes_same_change(new, old, names):
            return True
        if is_next_success and old.topic in ("package", "unit") and old.verbs == new.verbs:
            return True  # The next attempt may use an entirely different name, such as httpd after apache.
    return False


def _deletes_subject(new: CommandChange, old: CommandChange) -> bool:
    """Return whether a change deletes the first operand of an earlier one."""
    return new.topic == "deletion" and bool(old.operands) and old.operands[0] in new.operands


def _makes_same_change(new: CommandChange, old: CommandChange, names: Collection[str]) -> bool:
    """Return whether a change replaces an earlier one on the same topic. `names` are the existing names."""
    # Any kill or pkill (the topic "signal") replaces an earlier one, whichever process it names.
    if old.topic == "signal" or not (old.operands or new.operands):
        return True
    # Examples of edits are "crm resource param vip set ip ..." and "pcs resource update vip ip=...".
    has_value = any("=" in operand for operand in old.program.resolved.operands)
    was_edit = "set" in old.verbs or ("update" in old.verbs and has_value)
    if old.topic == "resource" and was_edit and new.defines_resource:
        # The resource was edited before it existed, so its definition must include the edited settings.
        edited = split_words(*old.program.resolved.operands) - {"set"}
        return edited <= split_words(*new.program.resolved.operands)
    return _has_same_target(new, old, names)


def split_words(*texts: str) -> set[str]:
    """Return the names and values in operands or in XML, in lower case."""
    return set(re.findall(r"[\w./-]+", " ".join(texts).lower()))


def _has_same_target(new: CommandChange, old: CommandChange, names: Collection[str]) -> bool:
    """Return whether a change repeats enough operands of an earlier one to be about the same thing.

    Usually the first operand must recur. Resources, new elements, and units have their own rules.
    """
    repeated = [word for word in old.operands if _is_among(word, new.operands, names)]
    has_same_subject = not old.operands or old.operands[0] in repeated
    if old.topic == "resource":
        # The first word is the resource. An edit only replaces another one if they share a setting.
        settings = [word for word in old.operands if word not in _KEYWORDS][1:]
        if not settings or old.defines_resource or new.defines_resource:
            return has_same_subject
        return has_same_subject and not set(settings).isdisjoint(repeated)
    if old.has_flag("creates"):  # The first operand may be a new name, so most of the operands decide.
        return len(repeated) > len(old.operands) * 2 / 3
    if old.topic == "unit":  # Every unit must be named again.
        return len(repeated) == len(old.operands)
    return has_same_subject


def _is_among(word: str, operands: Sequence[str], names: Collection[str]) -> bool:
    """Return whether a word is one of the operands or a misspelling of one. An existing name is not misspelled."""
    if word in operands:
        return True
    return word not in names and any(is_typo(word, operand) for operand in operands)
