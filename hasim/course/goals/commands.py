"""The commands that a step ran, as the simulator recorded them rather than as they were typed."""

import re
from collections.abc import Iterator
from typing import Final, NamedTuple

from hasim.core.cib import Cib
from hasim.core.scheduler.working_set import WorkingSet
from hasim.course.goals.constraints import list_leaf_ids, list_resources, unpack_with_constraints
from hasim.course.goals.queries import has_rebooted_into_cluster
from hasim.replay.log.steps import Step
from hasim.session import Session
from hasim.simulator.linux.program_notes import SimulatedCib
from hasim.simulator.tools.runtime.program_runs import ProgramRun

_HELP_OPTIONS: Final = frozenset({"--help", "-?", "--version", "-$"})


class Command(NamedTuple):
    """A command with its subcommand in full, its status, and its program. The line ends with any ``CIB_file=PATH``."""

    line: str
    status: int
    run: ProgramRun


def iter_commands(step: Step) -> Iterator[Command]:
    """Yield the programs of a step, or for crm the subcommands that it ran. Help is not a command."""
    for run in step.programs:
        if not _HELP_OPTIONS.isdisjoint(run.arguments):
            continue
        environment = [f"CIB_file={run.cib_file}"] if run.cib_file else []
        for each in run.subcommands:
            if _HELP_OPTIONS.isdisjoint(each.arguments):
                yield Command(" ".join([*each.path, *each.arguments, *environment]), each.status, run)
        if run.name != "crm" or not run.subcommands:
            path, operands, _ = run.resolved
            rest = [word for word in run.arguments if word in operands or word.startswith("-")]
            yield Command(" ".join([*path, *rest, *environment]), run.status, run)


def iter_dry_runs(session: Session) -> Iterator[SimulatedCib]:
    """Yield each CIB that the learner has simulated, with the live CIB at that moment."""
    for step in session.history:
        for run in step.programs:
            yield from run.simulations


def has_simulated_location(session: Session, resource: str, on: str, score: float) -> bool:
    """Return whether a location score was simulated at a time when the live cluster did not have it."""

    def has_score(cib: Cib | None) -> bool:
        return cib is not None and _sum_scores(unpack_with_constraints(cib, session.world), resource, on) == score

    return any(has_score(cib) and not has_score(live) for cib, live in iter_dry_runs(session))


def _sum_scores(cluster: WorkingSet, resource: str, node: str) -> int:
    """Add up the location scores that a resource and its members have on a node."""
    members = {name for each in list_resources(cluster) if each.id == resource for name in list_leaf_ids(each)}
    related = [each for each in cluster.locations if members.intersection(list_leaf_ids(each.resource))]
    return sum(entry.score for location in related for entry in location.entries if entry.node.name == node)


def has_simulated_after(session: Session, pattern: str) -> bool:
    """Return whether a simulated CIB had an element that the live one lacked, with attributes that match `pattern`."""
    for cib, live in iter_dry_runs(session):
        known = [element.attributes for element in live.configuration.walk()] if live else []
        added = [element.attributes for element in cib.configuration.walk() if element.attributes not in known]
        if re.search(pattern, " ".join(f"{name}={value}" for each in added for name, value in each.items())):
            return True
    return False


def has_started_at_boot(session: Session, node: str) -> bool:
    """Return whether a node has booted with Pacemaker enabled, at a time when another node ran Pacemaker."""
    return has_rebooted_into_cluster(session, node, unit="pacemaker.service")
