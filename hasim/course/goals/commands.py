"""The commands that a step ran, as the simulator recorded them rather than as they were typed."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Final, NamedTuple

from hasim.core.moves import BAN_PREFIX, PREFERENCE_PREFIX
from hasim.course.goals.queries import has_rebooted_into_cluster
from hasim.replay.log.steps import Step
from hasim.replay.sandbox import Sandbox
from hasim.session import Session
from hasim.simulator.tools.runtime.program_runs import ProgramRun

_HELP_OPTIONS: Final = frozenset({"--help", "-?", "--version", "-$"})


class Command(NamedTuple):
    """A command with its subcommand in full, its status, and its program. The line ends with any ``CIB_file=PATH``."""

    line: str
    status: int
    run: ProgramRun


def is_help(arguments: Sequence[str]) -> bool:
    """Return whether the arguments of a command ask for its help or its version."""
    return not _HELP_OPTIONS.isdisjoint(arguments)


def iter_commands(step: Step) -> Iterator[Command]:
    """Yield the programs of a step, or for crm the subcommands that it ran. Help is not a command."""
    for run in step.programs:
        if is_help(run.arguments):
            continue
        environment = [f"CIB_file={run.cib_file}"] if run.cib_file else []
        for each in run.subcommands:
            if not is_help(each.arguments):
                yield Command(" ".join([*each.path, *each.arguments, *environment]), each.status, run)
        if run.name != "crm" or not run.subcommands:
            path, operands, _ = run.resolved
            rest = [word for word in run.arguments if word in operands or word.startswith("-")]
            yield Command(" ".join([*path, *rest, *environment]), run.status, run)


def read_echoed_text(step: Step) -> str:
    """Return the text that the learner has typed into ``echo`` or ``printf`` to have it printed."""
    if any(run.is_substituted for run in step.programs):  # The text may come from another program.
        return ""
    echoes = (run for run in step.programs if run.name in ("echo", "printf"))
    return "\n".join(" ".join(run.arguments).replace("\\n", "\n") for run in echoes)


def iter_unfiltered_outputs(step: Step) -> Iterator[tuple[str, str]]:
    """Yield each program of a step whose output went to a pipe or a file, and what it prints without that."""
    for run, following in zip(step.programs, [*step.programs[1:], None], strict=False):
        is_filtered = run.redirection or (following and following.is_piped)
        if is_filtered and not run.is_piped and step.world.machines[run.node].on:
            line = replace(run, redirection=()).format_line()
            yield line, Sandbox(step.world).run(run.node, line).stdout


def has_moved_without_ban(session: Session) -> bool:
    """Return whether the configuration has had the preference that a move leaves, at a time when it had no ban."""
    for step in session.history:
        for run in step.programs:
            ids = [each.id for each in run.new_cib.constraints.children] if run.new_cib else []
            has_ban = any(name.startswith(BAN_PREFIX) for name in ids)
            if not has_ban and any(name.startswith(PREFERENCE_PREFIX) for name in ids):
                return True
    return False


def has_started_at_boot(session: Session, node: str) -> bool:
    """Return whether a node has booted with Pacemaker enabled, at a time when another node ran Pacemaker."""
    return has_rebooted_into_cluster(session, node, unit="pacemaker.service")
