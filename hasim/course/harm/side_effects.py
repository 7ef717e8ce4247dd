"""Find the changes that an answer to a step makes beyond what the step calls for.

No list of hazards is complete, so an unknown change to something that the cluster, its services, or the system reads
is not assumed to be safe. It is accepted if the reference solution makes one of its kind, if ``harmless_changes.toml``
lists it, or if the goals are no longer met without it. What nothing reads, such as a note or a backup, is accepted.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from contextlib import suppress
from itertools import chain

from hasim.cluster.status.cluster_status import get_current_cib
from hasim.cluster.world import World
from hasim.course.goals.conditions import Finding
from hasim.course.harm.cib_changes import compare_cibs, list_settings_without_ids
from hasim.course.harm.file_changes import add_packages, compare_access, compare_configuration_files, list_changed_paths
from hasim.course.harm.graded import SideEffect
from hasim.course.harm.survey import Aspect
from hasim.data import load_toml
from hasim.i18n import join_sentences, translate
from hasim.linux.machine import Machine
from hasim.replay.sandbox import simulate
from hasim.session import Session, SessionError


class SideEffects:
    """The changes that an attempt has made, apart from those of the solution.

    Parameters
    ----------
    attempt : Session
        A session that begins with the step and meets its goals.
    solved : World
        The cluster after the reference solution.
    is_solved : callable
        Returns whether `solved` meets the goals. If it does not, they may also need something to be removed.
    """

    def __init__(self, attempt: Session, solved: World, is_solved: Callable[[], bool]) -> None:
        self._attempt, self._is_solved = attempt, is_solved
        world = attempt.world
        self._worlds = world, add_packages(attempt.initial_world, world), add_packages(solved, world)

    def exist(self) -> bool:
        """Return whether the configuration of the cluster or of a node is neither the initial nor the solved one."""
        own, before, after = map(list_settings_without_ids, self._worlds)
        if own - before - after or (before & after) - own:
            return True
        world, *references = self._worlds
        watched = load_toml("harmless_changes")["files"]["watched"]
        for node in (node for node in world.nodes if all(node in each.machines for each in references)):
            first, second = (list_changed_paths(world.machines[node], each.machines[node]) for each in references)
            if any(re.match(watched, path) for path in {*first} & {*second}):
                return True
        return False

    def examine(self, meets_goals: Callable[[Session], bool], lang: str) -> Finding:
        """Return whether each change is needed or known to be harmless and, if one is neither, its description."""
        found = chain(
            compare_cibs(*self._worlds, self._is_solved),
            compare_configuration_files(*self._worlds, self._attempt.initial_world),
            compare_access(*self._worlds),
            _compare_networks(*self._worlds),
            _compare_devices(*self._worlds),
        )
        for aspect, undo in found:
            with suppress(SessionError):  # The node that would undo the change is off.
                if undo and not meets_goals(simulate(self._attempt, *undo, {"settle": True}, settle=False)):
                    continue
            fields = {"name": aspect.name, "node": aspect.node, "other": aspect.other}
            change = translate(f"side_effect.{aspect.kind}", lang, **fields)
            return Finding(False, join_sentences([change, translate("side_effect.advice", lang)], lang))
        return Finding(True)


def _compare_networks(world: World, start: World, solved: World) -> Iterator[SideEffect]:
    """Yield the addresses, default routes, and blocking packet filter rules that were changed by hand."""
    cib = get_current_cib(world)
    managed = {each.get("value") for each in cib.resources.walk() if each.get("name") == "ip"} if cib else set()
    is_cut = any(solved.network.links[number] != link for number, link in enumerate(start.network.links))
    for node in world.nodes:
        machine, references = world.machines[node], [each.machines[node] for each in (start, solved)]
        if not (machine.on and all(each.on for each in references)):
            continue
        for address in machine.addresses:
            holders = [each for each in world.machines.values() if each.on and address in each.addresses]
            if all(address not in each.addresses for each in references) and (address not in managed or holders[1:]):
                yield SideEffect(Aspect("address", address, node))
        if all(machine.gateway != each.gateway for each in references):
            yield SideEffect(Aspect("gateway", node=node))
        own, *others = (_list_blocking_rules(each) for each in (machine, *references))
        # firewalld rejects whatever its zone does not admit.
        is_new = own.difference(*others) and any(machine.zones == each.zones for each in references)
        saved, *initial = (_count_saved_blocks(each) for each in (machine, *references))
        if not is_cut and ((is_new and others[0] >= others[1]) or saved > max(initial)):
            yield SideEffect(Aspect("packet_filter", node=node))


def _compare_devices(world: World, start: World, solved: World) -> Iterator[SideEffect]:
    """Yield the kernel modules that were unloaded, and the disks that were overwritten."""
    for node in world.nodes:
        machine, before, after = (each.machines[node] for each in (world, start, solved))
        for name in sorted((before.modules & after.modules) - machine.modules) if machine.on else ():
            yield SideEffect(Aspect("module", name, node))
    own, expected = (
        [path for path, disk in each.disks.items() if path in start.disks and disk.uuid and not start.disks[path].uuid]
        for each in (world, solved)
    )
    if len(own) > len(expected):
        yield SideEffect(Aspect("disk", next(path for path in own if path not in expected)))


def _count_saved_blocks(machine: Machine) -> int:
    """Count the permanent rich rules of firewalld that block traffic."""
    zones = (entry for path, entry in machine.files.entries.items() if re.fullmatch(r"/etc/firewalld/.*\.xml", path))
    return sum(len(re.findall(r"\b(?:drop|reject)\b", str(entry.content))) for entry in zones)


def _list_blocking_rules(machine: Machine) -> set[object]:
    return {rule for rules in machine.chains.values() for rule in rules if rule.target in ("DROP", "REJECT")}
