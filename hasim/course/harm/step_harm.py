"""The goal "nothing else was harmed" for the steps of a lesson.

A step differs from an exercise in three ways. It starts from the learner's own cluster, which the solution may not
fit. It often breaks something on purpose. And it is checked after every command, so trials on a copy run only if the
attempt has changed what they test.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from functools import cache
from posixpath import basename, dirname
from typing import Any, Final

from hasim.cluster.corosync.conf import PATH, ConfError, CorosyncConf, read_conf
from hasim.cluster.status import http_client
from hasim.cluster.status.cluster_status import read_statuses
from hasim.cluster.status.records import FaultRecord, FenceSuccessRecord, KillRecord
from hasim.cluster.world import World
from hasim.course.goals.conditions import Finding
from hasim.course.goals.queries import has_rebooted
from hasim.course.harm.damage import compare_files
from hasim.course.harm.graded import Baseline, Harm, apply_inputs, describe_harm
from hasim.course.harm.regressions import Trials
from hasim.course.harm.survey import Aspect, Survey, read_corosync
from hasim.course.solutions import is_wait
from hasim.explain.mistakes.machine_hazards import find_corosync_hazards
from hasim.i18n import join_sentences, translate
from hasim.replay.sandbox import simulate
from hasim.session import Session, SessionError, Step

_ACTIVITY_KINDS: Final = ("online", "running", "served", "devices_running", "replication")
"""What depends on which of several equivalent faults the learner has chosen."""
_MACHINE_KINDS: Final = ("page", "unit", "selinux", "disk_name")
"""What only a running machine has."""
_GAINED_KINDS: Final = ("allowed", "running", "served")
"""What the attempt must reach if the solution does, even if the start lacks it."""
_FENCING_KINDS: Final = ("fence_monitor", "fence_action")
"""What fencing must have if the attempt sets it up."""
_OWN_AGENTS: Final = "/usr/lib/ocf/resource.d/local/"
_CIB_PATH: Final = "/var/lib/pacemaker/cib/cib.xml"
_FENCING_SECONDS: Final = 60


class StepBaseline(Baseline):
    """What an attempt at a step must preserve.

    Parameters
    ----------
    start, solved : World
        The cluster before the step, and after the reference solution.
    is_solved : callable
        Returns whether `solved` meets the goals. If it does not, only new hazards and leftovers count as harm.
    """

    def __init__(self, start: World, solved: World, is_solved: Callable[[], bool]) -> None:
        self._removable, self.is_solved = (), cache(is_solved)
        self._present = self._solved, self._start = [Survey(apply_inputs(solved, ())), Survey(start)]
        self.trials = Trials(solved)
        self._injects_fault = bool(
            _list_faults(solved) - _list_faults(start) or self._solved.powered_off - self._start.powered_off
        )

    def _find_present_harm(self, attempt: Survey) -> Iterator[Harm]:
        for harm in self._find_additions(attempt, self._present):
            if harm not in self._start.leftovers or self.is_solved():
                yield harm
        harms = (harm for harm in self._compare(attempt) if not self._is_intended(harm, attempt))
        if (first := next(harms, None)) and self.is_solved():
            yield first

    def _find_additions(self, attempt: Survey, surveys: Sequence[Survey]) -> Iterator[Harm]:
        """Leave the hazards of the start to the goals, and accept any move if the solution makes one."""
        known = {hazard.key for hazard in self._start.hazards}
        is_move = any(each.kind == "moved" and each not in self._start.leftovers for each in self._solved.leftovers)
        for harm in super()._find_additions(attempt, surveys):
            if isinstance(harm, Aspect):
                is_accepted = is_move and harm.kind == "moved"
            else:
                is_accepted = harm.key in known or (
                    harm.message == "hazard.writable" and self._is_new_log(harm.subject)
                )
            if not is_accepted:
                yield harm

    def _is_new_log(self, path: str) -> bool:
        """Return whether a path is a log file that the step creates. Its goals decide who may write to it."""
        start, solved = (
            [each.files.is_file(path) for each in survey.world.machines.values()]
            for survey in (self._start, self._solved)
        )
        return path.startswith("/var/log/") and any(solved) and not any(start)

    def _compare(self, attempt: Survey) -> Iterator[Aspect]:
        solved, start = self._solved, self._start
        if not self._injects_fault and _list_faults(attempt.world) - _list_faults(start.world):
            yield Aspect("fault")
        names = {aspect.name for aspect in start.qualities if aspect.kind == "resource"}
        if not solved.exhausted - start.exhausted:
            yield from sorted(each for each in attempt.exhausted - start.exhausted if each.name in names)
        added = attempt.restrictions - start.restrictions - solved.restrictions
        yield from sorted(each for each in added if each.kind != "stickiness" or each.name in names)
        overridden = (attempt.restrictions & start.restrictions) - solved.restrictions
        yield from sorted(each for each in overridden if each.kind == "stickiness")
        for aspect in (Aspect("failback", name) for name in sorted(names)):
            if [each.qualities.get(aspect) for each in (attempt, solved, start)] == [True, False, False]:
                yield aspect._replace(kind="stickiness")
        yield from self._find_needless_ties(attempt, names)
        gained = {
            aspect
            for aspect in solved.qualities
            if aspect.kind in _GAINED_KINDS
            and (aspect.kind == "served" or Aspect("resource", aspect.name) in attempt.qualities)
        }
        gained |= {aspect for aspect in attempt.qualities if aspect.kind in _FENCING_KINDS}
        gained |= {Aspect("encryption"), Aspect("qnetd")}
        yield from self._find_losses(attempt, self._present, gained)
        yield from compare_files(attempt.world, solved.world, start.world, start.world)
        if _has_saved_cib(solved.world) and not _has_saved_cib(attempt.world):
            yield Aspect("configuration")
        for node in attempt.world.nodes if any(aspect.kind == "served" for aspect in solved.qualities) else ():
            machines = (each.world.machines[node] for each in (attempt, solved))
            if [machine.is_blocking("80/tcp", http_client.ADDRESS) for machine in machines] == [True, False]:
                yield Aspect("firewall_closed", "80", node)
        if solved.fence_setup and attempt.fence_setup not in (start.fence_setup, solved.fence_setup):
            for node in attempt.world.nodes:
                if not _can_fence(attempt.world, node) and _can_fence(solved.world, node):
                    yield Aspect("unfenceable", node=node)
                if _resets_others(attempt.world, node) and not _resets_others(solved.world, node):
                    yield Aspect("wrong_target", node=node)

    def _find_needless_ties(self, attempt: Survey, names: set[str]) -> Iterator[Aspect]:
        """Yield the mandatory relations between initial resources that neither the start nor the solution calls for."""

        def classify(tie: Aspect) -> tuple[bool, frozenset[str]]:
            # An order and a colocation express the same dependency, so either one justifies the other.
            return tie.kind == "separated", frozenset((tie.name, tie.other))

        known = {classify(tie) for survey in self._present for tie in survey.ties}
        for tie in sorted(attempt.ties):
            is_optional = tie.kind == "waits" and tie.name in self._start.cloned  # Guides differ on this order.
            if {tie.name, tie.other} <= names and classify(tie) not in known and not is_optional:
                yield tie

    def _is_intended(self, aspect: Aspect, attempt: Survey) -> bool:
        """Return whether a difference from the solution is a legitimate way to do the step."""
        is_unobservable = aspect.kind in _MACHINE_KINDS and aspect.node in attempt.powered_off
        if self._injects_fault and (aspect.kind in _ACTIVITY_KINDS or is_unobservable):
            return True
        if aspect.kind == "votes":  # Lowering them is one way to let a node run alone.
            return bool(self._solved.powered_off)
        if aspect.kind == "parameter":  # A resource that the step repairs may be defined anew.
            changes = self._solved.qualities.items() ^ self._start.qualities.items()
            return any(each[:2] == aspect[:2] for each, _ in changes)
        if aspect.kind == "deleted":  # Scratch files, and the unit of a resource that the step deletes
            resource = Aspect("resource", basename(aspect.name).removesuffix(".service"))
            is_retired = resource in self._start.qualities and resource not in self._solved.qualities
            return is_retired or dirname(aspect.name) == "/root"
        return aspect.kind == "program" and aspect.name.startswith(_OWN_AGENTS)

    def _examine_reboot(self, present: Survey, lang: str) -> Finding:
        if not _has_own_files(present.world, self._solved.world):
            return Finding(True)
        if not self._injects_fault and read_statuses(self._solved.world):
            finding = super()._examine_reboot(present, lang)
        else:  # A step that takes nodes out of service may keep them from rejoining, so a reboot proves nothing.
            text = next(self._describe_boot_harm(present, lang), "")
            finding = Finding(not text, text)
        return finding if finding.met or self.is_solved() else Finding(True)

    def _describe_boot_harm(self, attempt: Survey, lang: str) -> Iterator[str]:
        """Describe the harm that the files of each node would do at its next boot."""
        for node in attempt.world.nodes:
            unit = Aspect("unit", "pacemaker.service", node)
            if attempt.qualities.get(unit) is False and all(each.qualities.get(unit) for each in self._present):
                yield translate("harm.boot", lang, node=node)
            own, *others = (_read_saved_conf(each.world, node) for each in (attempt, *self._present))
            if len(references := [conf for conf in others if conf]) < len(others):
                continue
            if own is None:
                yield translate("harm.corosync_conf", lang, node=node)
                continue
            qualities = dict(read_corosync([own]))
            harms: list[Harm] = [
                key for key, value in read_corosync(references) if _is_weaker(qualities.get(key), value)
            ]
            known = {hazard.key for hazard in find_corosync_hazards(references)}
            harms += [hazard for hazard in find_corosync_hazards([own]) if hazard.key not in known]
            for harm in harms:
                yield join_sentences([translate("harm.saved", lang, node=node), describe_harm(harm, lang)], lang)


def examine_crashes(attempt: Session, solved: Session, meets_goals: Callable[[Session], bool], lang: str) -> Finding:
    """Return whether an attempt also meets the goals without the inputs that made a node or a cluster daemon fail.

    A failure that only tests the result is therefore accepted, and so is any failure if the solution causes one or
    reboots a node.
    """
    crashes = _find_crashes(attempt.history)
    if not crashes or _find_crashes(solved.history):
        return Finding(True)
    if any(has_rebooted(solved, node) for node in solved.nodes) or not meets_goals(solved):
        return Finding(True)
    start = attempt.fork()
    start.reset()
    inputs = (step.input.to_json() for index, step in enumerate(attempt.history) if index not in crashes)
    with suppress(SessionError):  # A later input needs the failure.
        if not meets_goals(simulate(start, *inputs)):
            return Finding(False, translate("harm.crashed", lang, node=crashes[min(crashes)]))
    return Finding(True)


def _find_crashes(history: Sequence[Step]) -> dict[int, str]:
    """Return the node that each input made fail, by the index of the input.

    Fencing takes a while. It is attributed to the last fault or, if there was none, to the last input.
    """
    crashes: dict[int, str] = {}
    last_input, last_fault = None, None
    for index, step in enumerate(history):
        if not is_wait(step.input.to_json()):
            last_input = index
        for record in step.records:
            match record:
                case FaultRecord(fault="power-off" | "crash" | "broken") | KillRecord(pid=None) if record.node:
                    if index == last_input:  # Otherwise, it is a consequence.
                        crashes[index], last_fault = record.node, index
                case FaultRecord(fault="cut" | "unplug"):
                    last_fault = index
                case FenceSuccessRecord() if (cause := last_input if last_fault is None else last_fault) is not None:
                    crashes[cause] = record.target
    return crashes


def _is_weaker(actual: Any, expected: Any) -> bool:
    return actual != expected if isinstance(expected, frozenset) else bool((actual or 0) < expected)


def _read_saved_conf(world: World, node: str) -> CorosyncConf | None:
    """Return the configuration that Corosync would start with, or None if it is missing or invalid."""
    machine = world.machines[node]
    with suppress(ConfError):
        if file := machine.find_file(PATH):
            return read_conf(str(file.content), machine.dialect)
    return None


def _has_saved_cib(world: World) -> bool:
    return any(world.machines[node].files.is_file(_CIB_PATH) for node in world.nodes)


def _list_faults(world: World) -> set[object]:
    return {
        (number, fault)
        for number, link in enumerate(world.network.links)
        for fault in (*link.unplugged, *link.cuts, *link.unreachable, *link.down)
    }


def _has_own_files(world: World, solved: World) -> bool:
    """Return whether the nodes would boot with other files in /etc than after the solution."""
    for node in world.nodes:
        own, other = (each.machines[node].files.entries for each in (world, solved))
        for path in (path for path in {*own, *other} if path.startswith("/etc/")):
            first, second = own.get(path), other.get(path)
            if first is not second and not (first and second and str(first.content) == str(second.content)):
                return True
    return False


def _can_fence(world: World, node: str) -> bool:
    """Return whether isolating a node powers it off or reboots it."""
    after = apply_inputs(world, ({"fault": "unplug", "node": node}, {"wait": _FENCING_SECONDS})).machines[node]
    return not after.on or after.booted > world.machines[node].booted


def _resets_others(world: World, node: str) -> bool:
    """Return whether a request to fence a node also powers off or reboots another one."""
    others = [name for name in read_statuses(world) if name != node]
    request = ({"at": name, "run": f"stonith_admin --reboot {node}"} for name in others[:1])
    after = apply_inputs(world, tuple(request)).machines
    return any(not after[name].on or after[name].booted > world.machines[name].booted for name in others)
