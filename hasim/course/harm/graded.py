"""The goal that every task shares: nothing else was harmed.

An attempt is compared with the cluster before the task and after the reference solution, both as it is and after a
reboot of all nodes. It must keep each quality on which those agree, and have no hazard that the solution
lacks. Whatever else the reference solution or the fault of an incident changes is left to the task's own goals.
"""

from __future__ import annotations

import operator
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from functools import cached_property
from itertools import chain
from typing import Any, Final, NamedTuple

from hasim.cluster.settle import is_busy
from hasim.cluster.world import Simulation, World
from hasim.course.exercise import Inputs
from hasim.course.goals.conditions import Finding
from hasim.course.harm.damage import compare_files, compare_firewalls
from hasim.course.harm.survey import EITHER_NODE, Aspect, Survey
from hasim.explain.mistakes.checks import Mistake
from hasim.i18n import join_sentences, translate
from hasim.linux.services.unitfile import list_boot_units, normalize_unit_name
from hasim.replay.sandbox import Sandbox

Harm = Aspect | Mistake
_IS_AS_GOOD: Final[Mapping[str, Callable[[Any, Any], bool]]] = {
    **dict.fromkeys(("votes", "links", "running", "connectivity"), operator.ge),
    "monitor": lambda actual, expected: actual >= expected / 2,
    "unit": lambda actual, expected: True,
    "stickiness": lambda actual, expected: actual > 0,
    "fence_delay": lambda actual, expected: actual == expected or (bool(actual) and EITHER_NODE in (actual, expected)),
}
"""How the value of an attempt is compared with the expected one, if they need not be equal."""
_INHERITED_KINDS: Final = ("threshold", "expiry")
"""A value that the task gives to one resource may also reach the others through a group or the defaults."""
_OPTIONAL_KINDS: Final = ("parameter", "device_monitor")
"""A parameter may give way to its default, and a fence device to another one."""
_ORDER_KINDS: Final = {"order", "stop_order", "promotion_order"}
_LASTING_KINDS: Final = ("online", "running", "served", "unit", "replication", "encryption", "qnetd")
"""What the learner has started must return after a reboot, if it does with the reference solution."""


class SideEffect(NamedTuple):
    """A change, and the inputs that undo it. They are empty if the change cannot help to meet a goal."""

    aspect: Aspect
    undo: Inputs = ()


class Baseline:
    """What an attempt at a task must preserve.

    Parameters
    ----------
    start : World
        The cluster that the learner receives.
    solution : tuple of dict
        The inputs of the reference solution.
    healthy : World, optional
        The cluster before the fault of an incident.
    removable : collection of str, optional
        The primitives that the learner may delete or replace.
    """

    def __init__(
        self, start: World, solution: Inputs, healthy: World | None = None, removable: Collection[str] = ()
    ) -> None:
        self._removable = removable
        self._present = [Survey(world) for world in (apply_inputs(start, solution), start, *filter(None, [healthy]))]

    @cached_property
    def _rebooted(self) -> list[Survey]:
        return [Survey(apply_inputs(each.world, _list_reboot_inputs(each.world))) for each in self._present]

    def examine(self, world: World, lang: str) -> Finding:
        """Return whether a cluster is unharmed and, if it is not, a description of the first harm."""
        present = Survey(apply_inputs(world, ()))
        if harm := next(self._find_present_harm(present), None):
            return Finding(False, describe_harm(harm, lang))
        return self._examine_reboot(present, lang)

    def _examine_reboot(self, present: Survey, lang: str) -> Finding:
        reboot = _list_reboot_inputs(present.world)
        lasting = {aspect for aspect in present.qualities if aspect.kind in _LASTING_KINDS}
        rebooted = Survey(apply_inputs(present.world, reboot))
        added = self._find_additions(rebooted, self._rebooted)
        if harm := next(chain(added, self._find_losses(rebooted, self._rebooted, lasting)), None):
            sentences = [translate("harm.rebooted", lang), describe_harm(harm, lang)]
            if isinstance(harm, Aspect) and (unit := _find_disabled_unit(harm, rebooted.world)):
                sentences.append(translate("harm.not_enabled", lang, name=unit, node=harm.node))
            return Finding(False, join_sentences(sentences, lang), reboot)
        return Finding(True)

    def _find_present_harm(self, attempt: Survey) -> Iterator[Harm]:
        yield from self._find_additions(attempt, self._present)
        yield from self._find_losses(attempt, self._present)
        yield from compare_files(attempt.world, *(self._present[index].world for index in (0, 1, -1)))

    def _find_additions(self, attempt: Survey, surveys: Sequence[Survey]) -> Iterator[Harm]:
        """Yield the leftovers and hazards of an attempt. Those of the start must go, too, if the solution has none."""
        sound = [survey for each in (surveys, self._present) for survey in (each[0], *each[2:])]
        yield from (aspect for aspect in attempt.leftovers if all(aspect not in each.leftovers for each in sound))
        known = {hazard.key for survey in sound for hazard in survey.hazards}
        yield from (hazard for hazard in attempt.hazards if hazard.key not in known)

    def _find_losses(
        self, attempt: Survey, surveys: Sequence[Survey], own: Collection[Aspect] = ()
    ) -> Iterator[Aspect]:
        """Yield the qualities that an attempt has lost. Those in `own` count even if the start lacks them."""
        solved, *earlier = surveys
        references = [survey.world for survey in (earlier[0], *self._present[:2])]
        yield from compare_firewalls(attempt.world, solved.world, references)
        changed = {(aspect.kind, value) for aspect, value in solved.qualities.items() - earlier[0].qualities.items()}
        # A task that takes an order apart leaves the new one to the learner.
        lost = {aspect.kind for aspect, value in earlier[-1].qualities.items() - solved.qualities.items() if value}
        dead = attempt.powered_off & earlier[0].powered_off  # The goals say whether such a node must return.
        for aspect, expected in solved.qualities.items():
            if (aspect.kind in _ORDER_KINDS and "order" in lost) or aspect.node in dead:
                continue
            values = {survey.qualities[aspect] for survey in earlier if aspect in survey.qualities}
            is_preserved = values == {expected} if values else aspect in own
            if not (expected and is_preserved) or any(name in self._removable for name in (aspect.name, aspect.other)):
                continue
            actual = attempt.qualities.get(aspect)
            is_inherited = aspect.kind in _INHERITED_KINDS and (aspect.kind, actual) in changed
            if is_inherited or (actual is None and aspect.kind in _OPTIONAL_KINDS):
                continue
            is_as_good = _IS_AS_GOOD.get(aspect.kind)
            if actual is None or not (is_as_good(actual, expected) if is_as_good else actual == expected):
                yield aspect


def describe_harm(aspect: Harm, lang: str) -> str:
    """Describe a lost quality, a leftover, or a hazard."""
    if isinstance(aspect, Mistake):
        return aspect.describe_briefly(lang)
    return translate(f"harm.{aspect.kind}", lang, name=aspect.name, node=aspect.node, other=aspect.other)


def _find_disabled_unit(aspect: Aspect, rebooted: World) -> str:
    """Return the unit that an aspect needs and that a reboot did not start because it is disabled, or ""."""
    if aspect.kind not in ("online", "unit"):
        return ""
    machine = rebooted.machines[aspect.node]
    unit = aspect.name or ("pacemaker" if "pacemaker" in machine.packages else "pacemaker_remote")
    name = normalize_unit_name(unit)
    return unit if machine.on and not machine.is_active(name) and name not in list_boot_units(machine.files) else ""


def _list_reboot_inputs(world: World) -> Inputs:
    faults = ({"fault": fault, "node": node} for fault in ("power-off", "power-on") for node in world.nodes)
    return (*faults, {"settle": True})


def apply_inputs(world: World, inputs: Inputs) -> World:
    """Apply inputs to a copy, ignoring failed commands, and let the cluster finish its work."""
    sandbox = Sandbox(world)
    for data in inputs:
        sandbox.apply(data)
    if is_busy(Simulation(sandbox.world)):
        sandbox.settle()
    return sandbox.world
