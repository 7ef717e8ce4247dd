"""Tell the faults with which a learner has tested an answer from those that are a part of it.

A fault is a test if the attempt also meets its goals without it. What a test costs, such as downtime, is no detour.
"""

from collections.abc import Callable, Iterator
from contextlib import suppress
from typing import Final, NamedTuple

from hasim.course.goals.queries import fork_at_start, iter_records, list_inputs
from hasim.course.harm.conduct import list_cluster_victims
from hasim.course.solutions import is_wait
from hasim.replay.log.steps import Step
from hasim.replay.sandbox import simulate
from hasim.session import Session, SessionError
from hasim.simulator.stack.status.cluster_status import find_running
from hasim.simulator.stack.status.records import (
    FaultRecord,
    FenceSuccessRecord,
    KillRecord,
    MonitorFailureRecord,
    TransitionRecord,
)
from hasim.simulator.stack.world import World
from hasim.views.service import is_website_down

_REPAIRS: Final = ("power-on", "plug", "heal", "reachable", "host-up", "disk-found", "crash-loop-end")


class _Episode(NamedTuple):
    """An input with the waits that follow it, and the world before it."""

    before: World
    steps: list[Step]


def omit_tests(attempt: Session, meets_goals: Callable[[Session], bool]) -> Session:
    """Return an attempt as it would be without its tests. If it has none, that is the attempt itself."""
    # Each kind is looked for in the result of the last, because a repair may only complete what a fault has begun.
    for is_test in (_is_fault, _is_takedown, _leads_to_failure, _is_switchover):
        kept: list[Step] = []
        for episode in _iter_episodes(attempt):
            first, *waits = episode.steps
            kept += waits if not is_wait(first.input.to_json()) and is_test(episode) else episode.steps
        if len(kept) == len(attempt.history):
            continue
        with suppress(SessionError):
            trial = simulate(fork_at_start(attempt), *list_inputs(kept), settle=False)
            if meets_goals(trial):
                attempt = trial
    return attempt


def _iter_episodes(session: Session) -> Iterator[_Episode]:
    episode = _Episode(session.replay.initial_world, [])
    for step in session.history:
        if episode.steps and not is_wait(step.input.to_json()):
            yield episode
            episode = _Episode(episode.steps[-1].world, [])
        episode.steps.append(step)
    if episode.steps:
        yield episode


def _is_fault(episode: _Episode) -> bool:
    """Return whether the input itself hit a machine, a network, or a daemon of the cluster."""
    for record in episode.steps[0].records:
        match record:
            case FaultRecord() if record.fault not in _REPAIRS:
                return True
            case KillRecord(is_cluster_daemon=True) | FenceSuccessRecord():
                return True
    return False


def _is_takedown(episode: _Episode) -> bool:
    step = episode.steps[0]
    return any(list_cluster_victims(run, step.world) for run in step.programs)


def _leads_to_failure(episode: _Episode) -> bool:
    """Return whether a command that left the configuration alone, such as ``ip link set down``, was followed by one."""
    runs = episode.steps[0].programs
    if not any(run.has_intervened for run in runs):
        return False
    if any(run.old_cib and run.new_cib and run.old_cib.configuration != run.new_cib.configuration for run in runs):
        return False
    return any(isinstance(record, FenceSuccessRecord | MonitorFailureRecord) for record in iter_records(episode.steps))


def _is_switchover(episode: _Episode) -> bool:
    """Return whether a resource has changed nodes, as after a standby or a reboot, and the website is up again."""
    after = episode.steps[-1].world
    old, new = find_running(episode.before), find_running(after)
    moved = {name for name, nodes in old.items() if nodes and new.get(name) and set(nodes).isdisjoint(new[name])}
    # A resource that was stopped and started again may also end up on another node.
    transitions = (record for record in iter_records(episode.steps) if isinstance(record, TransitionRecord))
    stopped = {row.resource for transition in transitions for row in transition.actions if row.verb == "Stop"}
    return bool(moved - stopped) and not is_website_down(after)
