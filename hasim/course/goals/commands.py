"""The commands that a step ran, as the simulator recorded them rather than as they were typed."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final, NamedTuple

from hasim.replay.log.inputs import RunAction
from hasim.replay.log.steps import Step
from hasim.simulator.tools.runtime.program_runs import ProgramRun
from hasim.simulator.tools.subcommands import resolve_command

_HELP_OPTIONS: Final = frozenset({"--help", "-?", "--version", "-$"})


class Command(NamedTuple):
    """A program that ran, and its line with the subcommand in full. The line ends with any ``CIB_file=PATH``."""

    line: str
    run: ProgramRun


def iter_commands(step: Step) -> Iterator[Command]:
    """Yield the programs of a step, and each line that crm read from its prompt or a script. Help is not a command."""
    action = step.input.action
    replies = action.typed or () if isinstance(action, RunAction) else ()
    for run in step.programs:
        if not _HELP_OPTIONS.isdisjoint(run.arguments):
            continue
        variants = [run.arguments]
        if run.name == "crm":
            for reply in (*replies, *run.script.splitlines()):
                words = tuple(str(reply).split())
                # An earlier line may have entered the level "configure".
                variants += [(*run.arguments, *words), ("configure", *words)]
        environment = [f"CIB_file={run.cib_file}"] if run.cib_file else []
        for arguments in variants:
            path, operands, _ = resolve_command(run.name, arguments, run.dialect)
            rest = [word for word in arguments if word in operands or word.startswith("-")]
            yield Command(" ".join([*path, *rest, *environment]), run)
