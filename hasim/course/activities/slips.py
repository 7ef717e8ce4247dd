"""The changes that miss the repair of an incident narrowly, such as a right value in the wrong place."""

from collections.abc import Iterator
from itertools import product
from posixpath import basename, dirname
from typing import Final

from hasim.core.cib.score import parse_score
from hasim.core.cib.secrets import mask_text
from hasim.core.moves import is_from_move
from hasim.course.activities.loose_ends import LooseEnd, find_failures
from hasim.course.activities.sample_repair import SampleRepair
from hasim.course.activities.site_settings import (
    FileVersion,
    Settings,
    SiteSetting,
    is_on_other_primitive,
    is_same_kind_of_constraint,
    read_site_settings,
)
from hasim.explain.live.changing_commands import find_change, is_typo
from hasim.replay.log.inputs import RunAction
from hasim.replay.log.steps import Step
from hasim.session import Session
from hasim.simulator.linux.filesystem import FileType
from hasim.simulator.stack.world import World

_CONF_FOLDERS: Final = ("/etc/modules-load.d", "/etc/httpd/conf.d", "/etc/nginx/conf.d")
"""The folders in which only the files that end in ``.conf`` are read."""
_CLEARING_WORDS: Final = {"clear", "unmove", "unmigrate", "unban", "--clear", "-U"}
_PAIRED_ATTRIBUTES: Final = (("rsc", "with-rsc"), ("first", "then"))


def find_stray_file(session: Session, sample: SampleRepair, setting: SiteSetting) -> str:
    """Return the path of a new file that is the solution's file `setting` in another folder or by another name."""
    original, wanted = sample.start.get(setting), sample.solved.get(setting)
    if not isinstance(wanted, FileVersion) or not wanted.text.strip():
        return ""
    old = session.replay.initial_world.machines[setting.place].files.entries
    for path, entry in session.world.machines[setting.place].files.entries.items():
        if path in old or entry.kind is not FileType.FILE or setting._replace(name=path).topic == setting.topic:
            continue
        if path.startswith(("/tmp/", "/var/tmp/", "/usr/")) or (original and not path.startswith("/etc/")):
            continue  # It may have been fetched for a comparison, or belong to a package.
        name, text = basename(path), str(entry.content)
        is_namesake = name == basename(setting.name) or is_typo(name, basename(setting.name))
        is_backup = isinstance(original, FileVersion) and text == original.text
        if text == wanted.text or (is_namesake and not is_backup):
            return path
    return ""


def find_ignored_files(edits: list[SiteSetting], start: Settings, now: Settings) -> Iterator[LooseEnd]:
    """Yield the new files that are not read because of their names. A backup or a renamed file is meant that way."""
    for own in edits:
        if own.kind == "file" and dirname(own.name) in _CONF_FOLDERS and not own.name.endswith(".conf"):
            is_backup = any(old.place == own.place and now.get(own) == value for old, value in start.items())
            if own in now and own not in start and not is_backup:
                yield LooseEnd("ignored_file", own.name, own.place)


def is_misnamed(own: SiteSetting, setting: SiteSetting, *, has_same_value: bool) -> bool:
    """Return whether an option has the value of another one of the same resource, or a similar name."""
    if own.kind not in ("parameter", "meta") or (own.kind, own.place) != (setting.kind, setting.place):
        return False
    short, long = sorted((own.name, setting.name), key=len)
    return has_same_value or (len(short) > 3 and short in long)


def is_misspelling(own: SiteSetting, setting: SiteSetting) -> bool:
    """Return whether the name of an option is that of another one with a typo."""
    return not (own.is_local or setting.is_local) and is_typo(own.name, setting.name)


def find_wrong_targets(edits: list[SiteSetting], sample: SampleRepair) -> Iterator[LooseEnd]:
    """Yield the changes of the solution's kind to another resource or operation, without naming the right one."""
    owners = {setting.place for setting in sample.settings}
    for own, setting in product(edits, sample.settings):
        if own.is_local or own in sample.settings:
            continue
        if own[:2] == setting[:2] and own.place not in owners and is_on_other_primitive(own, setting, sample.start):
            yield LooseEnd("other_resource", own.place)
        elif setting.kind == "operation" and own.place == setting.place:
            words, wanted = own.name.split(), setting.name.split()  # Such as "monitor timeout".
            if words == wanted[-1:]:
                yield LooseEnd("not_on_operation", own.place, detail=own.name)
            elif words[-1:] == wanted[-1:] and words[0] != wanted[0]:
                yield LooseEnd("other_operation", own.place, detail=words[0])


def find_wrong_properties(deviations: list[SiteSetting], sample: SampleRepair) -> Iterator[LooseEnd]:
    """Yield the cluster properties with the name of a parameter that the solution sets."""
    parameters = {setting.name for setting in sample.settings if setting.kind == "parameter"}
    for own in deviations:
        if own.kind == "option" and not own.place and own.name in parameters:
            yield LooseEnd("not_property", own.name)


def find_wrong_rules(deviations: list[SiteSetting], sample: SampleRepair, now: Settings) -> Iterator[LooseEnd]:
    """Yield the ports and services that have been opened instead of those that the solution opens on a node."""
    for own in deviations:
        old, new, solved = (settings.get(own) for settings in (sample.start, now, sample.solved))
        if isinstance(old, frozenset) and isinstance(new, frozenset) and isinstance(solved, frozenset):
            for zone, kind, name in sorted(new - solved - old):
                if kind in ("port", "service") and solved - old - new:
                    yield LooseEnd("other_rule", name, own.place, zone)


def find_wrong_types(edits: list[SiteSetting], sample: SampleRepair, now: Settings) -> Iterator[LooseEnd]:
    """Yield the new order constraints between two resources for which the solution has a colocation, and vice versa."""
    for own, setting in product(edits, sample.settings):
        mine, wanted = now.get(own), sample.solved.get(setting)
        if own.kind == setting.kind == "constraint" and isinstance(mine, tuple) and isinstance(wanted, tuple):
            pair = _get_pair(dict(mine[1]))
            if mine[0] != wanted[0] and pair and pair == _get_pair(dict(wanted[1])):
                yield LooseEnd(f"only_{mine[0]}", own.name)


def _get_pair(attributes: dict[str, str]) -> set[str]:
    """Return the two resources of an order or a colocation constraint, or else nothing."""
    return {attributes[name] for names in _PAIRED_ATTRIBUTES if set(names) <= attributes.keys() for name in names}


def find_constraint_slips(deviations: list[SiteSetting], sample: SampleRepair, now: Settings) -> Iterator[LooseEnd]:
    """Yield the first difference between each of the learner's constraints and the solution's of the same type."""
    for own in deviations:
        for setting in sample.settings:
            mine, wanted = now.get(own), sample.solved.get(setting)
            is_comparable = is_same_kind_of_constraint((own, mine), (setting, wanted))
            if is_comparable and isinstance(mine, tuple) and isinstance(wanted, tuple):
                if difference := _compare_constraints(dict(mine[1]), dict(wanted[1]), now):
                    yield LooseEnd(difference[0], own.name, detail=difference[1])
                break


def _compare_constraints(own: dict[str, str], wanted: dict[str, str], now: Settings) -> tuple[str, str] | None:
    """Return the message key and the value for the attribute in which a constraint differs from the wanted one."""
    for first, second in _PAIRED_ATTRIBUTES:
        if first in own and second in own and (own[first], own[second]) == (wanted.get(second), wanted.get(first)):
            if _is_negative(own) == _is_negative(wanted):
                return f"reversed_{first}", own[first]
    if _is_negative(own) != _is_negative(wanted):
        is_comparable = "score" in own and "score" in wanted and own.get("node") == wanted.get("node")
        if is_comparable and parse_score(own["score"]):
            return "negative_score" if _is_negative(own) else "positive_score", own["score"]
        return None
    if "node" not in own or "node" not in wanted:
        return None
    group = now.get(SiteSetting("resource", wanted.get("rsc", "")))
    is_member = isinstance(group, tuple) and own.get("rsc") in group[1:]
    if own["node"] != wanted["node"] and (is_member or own.get("rsc") == wanted.get("rsc")):
        return "other_node", own["node"]
    return ("only_member", own["rsc"]) if is_member else None


def _is_negative(attributes: dict[str, str]) -> bool:
    return (parse_score(attributes.get("score", "0")) or 0) < 0


def find_missed_command(
    commands: list[tuple[World, RunAction, Step]], world: World, solved: Settings
) -> LooseEnd | None:
    """Return the last clear or cleanup of a resource, if what it was meant to remove belongs to another one."""
    seen = set()
    for before, action, step in reversed(commands):
        for program in step.programs:
            words = set(program.arguments)
            change = find_change(program)
            is_clear = program.name in ("crm", "pcs", "crm_resource") and bool(words & _CLEARING_WORDS)
            is_cleanup = bool(change and change.topic == "cleanup")
            if program.refusal or not (is_clear or is_cleanup) or is_clear in seen:
                continue
            seen.add(is_clear)
            if _has_missed_move(before, world, solved) if is_clear else _has_missed_failure(words, before, world):
                return LooseEnd("missed_clear" if is_clear else "missed_cleanup", mask_text(action.line))
    return None


def _has_missed_move(before: World, world: World, solved: Settings) -> bool:
    """Return whether all the moves and bans have outlasted a clear, including one that the solution removes."""
    old, new = read_site_settings(before), read_site_settings(world)
    moves = [setting for setting in old if setting.kind == "constraint" and is_from_move(setting.name)]
    return all(move in new for move in moves) and any(move not in solved for move in moves)


def _has_missed_failure(words: set[str], before: World, world: World) -> bool:
    """Return whether a cleanup has named a primitive without a failure, while that of another one remains."""
    settings = read_site_settings(before)
    resources = (settings.get(SiteSetting("resource", word)) for word in words)
    failed = {end.name for end in find_failures(before)}
    groups = (
        value[1:] for setting, value in settings.items() if setting.kind == "resource" and isinstance(value, tuple)
    )
    cleaned = words.union(*(members for members in groups if words.intersection(members)))  # It covers a whole group.
    if cleaned & failed or not any(isinstance(resource, tuple) and resource[0] for resource in resources):
        return False
    return any(end.name in failed for end in find_failures(world))
