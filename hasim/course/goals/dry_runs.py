"""Check the changes that the learner has tried with ``crm_simulate``, and say why a dry run does not count."""

import re
from collections.abc import Iterator
from functools import partial

from hasim.core.cib import Cib
from hasim.core.scheduler.working_set import WorkingSet
from hasim.course.goals.changes import list_changed_ids
from hasim.course.goals.commands import is_help
from hasim.course.goals.constraints import list_leaf_ids, list_resources, unpack_with_constraints
from hasim.i18n import format_list, translate
from hasim.session import Session
from hasim.simulator.linux.program_notes import SimulatedCib
from hasim.simulator.tools.runtime.program_runs import ProgramRun


def iter_dry_runs(session: Session) -> Iterator[SimulatedCib]:
    """Yield each CIB that the learner has simulated, with the live CIB at that moment."""
    for run in _list_runs(session):
        yield from run.simulations


def _list_runs(session: Session) -> list[ProgramRun]:
    return [run for step in session.history for run in step.programs]


def has_simulated_location(session: Session, resource: str, on: str, score: float) -> bool:
    """Return whether a location score was simulated at a time when the live cluster did not have it."""
    has_score = partial(_has_score, session, resource, on, score)
    return any(has_score(cib) and not has_score(live) for cib, live in iter_dry_runs(session))


def has_simulated_first(session: Session, resource: str, on: str, score: float) -> bool:
    """Return whether a location score was simulated before the live cluster had it for the first time."""
    has_score = partial(_has_score, session, resource, on, score)
    for run in _list_runs(session):
        if run.has_intervened and run.is_cluster_wide and has_score(run.new_cib):
            return False
        if any(has_score(cib) for cib, _ in run.simulations):
            return True
    return False


def _has_score(session: Session, resource: str, on: str, score: float, cib: Cib | None) -> bool:
    return cib is not None and _sum_scores(unpack_with_constraints(cib, session.world), resource, on) == score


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


def describe_location_run(session: Session, lang: str, resource: str, on: str, score: float) -> str:
    """Say why no dry run had a location score as its only change, or return "" if one did."""
    has_score = partial(_has_score, session, resource, on, score)
    for dry_run in iter_dry_runs(session):
        if has_score(dry_run.cib) and not has_score(dry_run.live) and len(_list_changes(dry_run)) == 1:
            return ""
    return _describe_flaw(session, lang)


def describe_resource_run(session: Session, lang: str, resource: str) -> str:
    """Say why no dry run had a change to a resource as its only one, or return "" if one did."""
    if any(_list_changes(dry_run) == [resource] for dry_run in iter_dry_runs(session)):
        return ""
    return _describe_flaw(session, lang)


def _list_changes(dry_run: SimulatedCib) -> list[str]:
    """List the changes in a simulated copy. What the live cluster has gained since the copy was saved is not one."""
    cib, live = dry_run
    if live is None:
        return []
    return [name for name in list_changed_ids(live, cib) if cib.by_id(name) or not live.by_id(name)]


def _describe_flaw(session: Session, lang: str) -> str:
    """Say why the last run of ``crm_simulate`` on some file does not show the effect of exactly one change."""
    last_runs: dict[str, ProgramRun] = {}  # By file, with the latest at the end.
    for run in _list_runs(session):
        if run.name == "crm_simulate" and not run.status and not is_help(run.arguments):
            file = run.cib_file or next((word for word in run.arguments if not word.startswith("-")), "")
            last_runs.pop(file, None)
            last_runs[file] = run
    for index, run in enumerate(reversed(last_runs.values())):
        command = run.format_line()
        if not run.simulations:
            return translate("condition.dry_run.no_run", lang, command=command)
        changes = _list_changes(run.simulations[0])
        if len(changes) > 1:
            return translate("condition.dry_run.mixed", lang, command=command, names=format_list(changes, lang))
        if not changes and index == 0:  # An earlier one may only have been a look at the live cluster.
            return translate("condition.dry_run.same", lang, command=command)
    return translate("condition.not_run", lang)
