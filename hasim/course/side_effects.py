"""Find the changes that an answer to a step makes beyond what the step calls for.

No list of hazards is complete, so an unknown change is not assumed to be safe. A change is accepted if the reference
solution makes one of its kind, if ``harmless_changes.toml`` lists it, or if the goals are no longer met without it.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from itertools import chain, pairwise
from posixpath import basename, dirname, splitext
from shlex import quote
from typing import Any, Final, NamedTuple

from hasim.cib import INFINITY, Cib, Element
from hasim.cib.duration import parse_duration, read_duration
from hasim.cib.score import parse_score
from hasim.cib.value_parsing import parse_boolean
from hasim.cib.xml import write_xml_line
from hasim.cluster.status.cluster_status import get_current_cib, read_statuses
from hasim.cluster.world import World
from hasim.course.conditions import Finding
from hasim.course.exercise import Inputs
from hasim.course.survey import Aspect
from hasim.data import load_toml
from hasim.explain.hazards.machines import VOLATILE_FOLDERS, list_settings
from hasim.i18n import join_sentences, translate
from hasim.linux.filesystem import FileEntry, FileType
from hasim.linux.machine import Machine
from hasim.linux.services.unitfile import LOCAL
from hasim.replay.sandbox import simulate
from hasim.session import Session, SessionError

_RESOURCES: Final = ("primitive", "group", "clone", "master", "bundle", "template")
_CONSTRAINTS: Final = ("rsc_location", "rsc_colocation", "rsc_order", "rsc_ticket")
_OBJECTS: Final = ("primitive", "clone", "master", "node", "alert", "recipient", "fencing-level", "acl_target")
_OPTIONS: Final = ("resource-discovery", "influence", "symmetrical", "node-attribute", "rsc-pattern", "require-all")
"""The options of a constraint that change its usual meaning."""
_TUNABLES: Final = "attempts|dampen|delay|netmask|pcmk_|statusurl|timeout"
"""The parameters that have many good values, or whose effect is tested."""
_SCOPES: Final = {
    **dict.fromkeys((*_RESOURCES, "rsc_defaults"), "meta"),
    **dict.fromkeys(("op", "op_defaults"), "operation"),
    "crm_config": "property",
    "node": "attribute",
}
"""The scope of a name-value pair, by the tag of the element that holds its set."""


class Setting(NamedTuple):
    """One value in a configuration. An object such as a resource has the scope ``object``, and its tag as its name."""

    scope: str
    name: str
    owner: str
    value: str
    operation: str = ""


class SideEffect(NamedTuple):
    """A change, and the inputs that undo it. They are empty if the change cannot help to meet a goal."""

    aspect: Aspect
    undo: Inputs = ()


def examine_side_effects(attempt: Session, solved: World, meets_goals: Callable[[Session], bool], lang: str) -> Finding:
    """Return whether each change is needed or known to be harmless and, if one is neither, its description.

    Parameters
    ----------
    attempt : Session
        A session that begins with the step and meets its goals.
    solved : World
        The cluster after the reference solution.
    meets_goals : callable
        Returns whether a session meets the goals of the step.
    lang : str
        The language of the description.
    """
    start, world = attempt.initial_world, attempt.world
    found = chain(
        _compare_cibs(world, start, solved),
        _compare_files(world, start, solved, _list_packaged_paths(attempt)),
        _compare_networks(world, start, solved),
    )
    for aspect, undo in found:
        with suppress(SessionError):  # The node that would undo the change is off.
            if undo and not meets_goals(simulate(attempt, *undo, {"settle": True}, settle=False)):
                continue
        change = translate(f"side_effect.{aspect.kind}", lang, name=aspect.name, node=aspect.node, other=aspect.other)
        return Finding(False, join_sentences([change, translate("side_effect.advice", lang)], lang))
    return Finding(True)


def _compare_cibs(world: World, start: World, solved: World) -> Iterator[SideEffect]:
    cib, start_cib, solved_cib = map(get_current_cib, (world, start, solved))
    if cib is None or solved_cib is None:
        return
    own, before, after = (
        dict(_read_settings(each.configuration)) if each else {} for each in (cib, start_cib, solved_cib)
    )
    touched = {_classify(each) for each in before.keys() ^ after.keys()}
    touched |= {_classify(each) for each in before if each.name == "rsc_location" and each not in own}  # Rewritten
    initial = {each.owner for each in before if each.scope == "object"}
    used = {(each.name, each.value) for each in after}
    mentioned = {
        each.get(key) for each in cib.constraints.walk() for key in ("attribute", "score-attribute", "node-attribute")
    }
    for setting in (each for each in own if each not in before):
        is_harmless = _is_harmless(setting, is_new=setting.owner not in initial | set(_SCOPES))
        if setting.scope == "attribute" and setting.name in mentioned:
            is_harmless = None
        # Even if the solution changes a setting, a value outside the harmless range must be its own.
        is_usual = is_harmless is None or (setting.name, setting.value) in used
        old = next((each.value for each in before if each._replace(value=setting.value) == setting), None)
        # The harmless values cannot know what an existing resource needs.
        is_kept = old is not None and setting._replace(value=old) in after and _is_essential(setting, old)
        if not is_kept and (is_harmless or (is_usual and _classify(setting) in touched)):
            continue
        element = own[setting]
        if setting.scope != "object":
            undo = _list_cib_inputs(world, _restore(cib.configuration, element, setting.name, old))
            yield SideEffect(_describe_setting("set", setting), undo)
        elif not _is_judged_by_effect(element, cib, initial):
            undo = _list_cib_inputs(world, _restore(cib.configuration, element, "", None))
            yield SideEffect(Aspect("added", setting.owner), undo)
    present = {each._replace(value="") for each in own}
    owners = {each.owner for each in own if each.scope == "object"} | set(_SCOPES)
    replaced = {each.name for each in own if each.scope == "object" and each not in before}
    for setting in (each for each in before if each in after and each._replace(value="") not in present):
        if setting.scope == "object":
            if not replaced & {setting.name, "group"} and setting.name != "group":
                yield SideEffect(Aspect("removed", setting.owner))
        elif setting.owner in owners and _classify(setting) not in touched and not _is_harmless(setting):
            yield SideEffect(_describe_setting("unset", setting))


def _read_settings(parent: Element, owner: str = "", operation: str = "") -> Iterator[tuple[Setting, Element]]:
    """Yield the settings below an element, each with the element that holds its value."""
    for element in parent.children:
        tag, name, task = element.tag, owner, operation
        if tag in (*_OBJECTS, *_CONSTRAINTS, "group"):
            name = element.get("uname") or element.id
            yield Setting("object", tag, name, element.get("type") or "" if tag == "primitive" else ""), element
            options = (key for key in _OPTIONS if key in element.attributes)
            yield from ((Setting("constraint", key, name, element.attributes[key]), element) for key in options)
        elif tag == "op":
            task = element.get("name") or ""
            values = ((key, value) for key, value in element.attributes.items() if key not in ("id", "name", "role"))
            yield from ((Setting("operation", key, name, value, task), element) for key, value in values)
        elif tag == "select":
            yield Setting("alert", tag, name, ",".join(each.tag for each in element.children)), element
        elif tag in _SCOPES:
            name = element.id if tag in _RESOURCES else tag
        scope = _SCOPES.get(parent.tag, parent.tag)
        if tag == "utilization" or (tag == "instance_attributes" and scope == "meta"):
            scope = "utilization" if tag == "utilization" else "parameter"
        for pair in element.all("nvpair"):
            yield Setting(scope, pair.get("name") or "", name, pair.get("value") or "", task), pair
        if tag == "date_expression":
            yield Setting("object", tag, element.id, ""), element
        yield from _read_settings(element, name, task)


def _classify(setting: Setting) -> tuple[str, ...]:
    """Return the kind of a setting. If the solution changes one of a kind, the goals judge them all."""
    return (setting.scope, setting.name, setting.value if setting.scope == "object" else "")


def _is_harmless(setting: Setting, *, is_new: bool = False) -> bool | None:
    """Return whether a value is listed as harmless, or None if the setting is not listed."""
    tables = load_toml("harmless_changes")
    table = tables.get(setting.scope, {}) | (tables["new"].get(setting.scope, {}) if is_new else {})
    return next((_is_in(setting.value, each) for name, each in table.items() if re.fullmatch(name, setting.name)), None)


def _is_essential(setting: Setting, old: str) -> bool:
    """Return whether a new value replaces a parameter that names something, or shortens a timeout."""
    if setting.scope == "parameter":
        return not re.search(_TUNABLES, setting.name) and setting.value.rstrip("/") != old.rstrip("/")
    return setting.name == "timeout" and parse_duration(setting.value) < parse_duration(old)


def _is_in(text: str, allowed: str | Sequence[float]) -> bool:
    if isinstance(allowed, str):
        spellings = [text] if (truth := parse_boolean(text)) is None else [text, str(truth)]
        return any(re.fullmatch(allowed, each, re.IGNORECASE | re.DOTALL) for each in spellings)
    milliseconds = read_duration(text)
    return allowed[0] <= (parse_score(text) if milliseconds is None else milliseconds / 1000) <= allowed[1]


def _is_judged_by_effect(element: Element, cib: Cib, initial: Collection[str]) -> bool:
    """Return whether the survey of the cluster decides if a new object is acceptable."""
    if element.tag == "rsc_location":
        resource = cib.by_id(element.get("rsc") or "")
        is_free = resource is not None and (resource.id not in initial or resource.get("class") == "stonith")
        return is_free or element.id.startswith("cli-") or 0 < parse_score(element.get("score") or "0") < INFINITY
    if element.tag in ("clone", "master"):
        return not any(each.id in initial for each in element.children)
    if element.tag == "primitive":
        is_experiment = element.get("type") == "Dummy" and element in cib.resources.children
        return is_experiment or element.get("class") == "stonith" or element.get("type") == "ping"
    if element.tag in ("rsc_colocation", "rsc_order"):  # No dependency on a fence device or a newer resource
        dependent, primary = (element.get(a) or element.get(b) for a, b in (("rsc", "then"), ("with-rsc", "first")))
        is_mandatory = parse_score(element.get("score") or "INFINITY") >= INFINITY and element.get("kind") != "Optional"
        is_device = (found := cib.by_id(primary or "")) is not None and found.get("class") == "stonith"
        return not (is_mandatory and (is_device or (dependent in initial and primary not in initial)))
    return element.tag in ("group", "fencing-level", "node", "alert", "recipient")


def _describe_setting(kind: str, setting: Setting) -> Aspect:
    text = f"op {setting.operation} " * bool(setting.operation) + f"{setting.name}={setting.value}"
    return Aspect(f"{kind}_property", text) if setting.scope == "property" else Aspect(kind, text, other=setting.owner)


def _restore(parent: Element, target: Element, name: str, value: str | None) -> Element:
    """Return a tree in which the setting `name` of `target` has another value. None removes the setting."""
    children = []
    for child in parent.children:
        if child is not target:
            children.append(_restore(child, target, name, value))
        elif name and (value is not None or child.tag != "nvpair"):
            children.append(child.with_attributes({"value" if child.tag == "nvpair" else name: value}))
    return parent.with_children(children)


def _list_cib_inputs(world: World, configuration: Element) -> Inputs:
    command = f"cibadmin --replace --scope configuration --xml-text {quote(write_xml_line(configuration))}"
    return tuple({"at": node, "run": command} for node in list(read_statuses(world))[:1])


def _list_packaged_paths(attempt: Session) -> set[str]:
    """List the files that changed along with the installed packages."""
    paths: set[str] = set()
    worlds = [attempt.initial_world, *(step.world for step in attempt.history)]
    for before, after in pairwise(worlds):
        for node, machine in after.machines.items():
            if (earlier := before.machines.get(node)) and machine.packages.keys() - earlier.packages.keys():
                paths.update(_list_changed_paths(machine, earlier))
    return paths


def _list_changed_paths(machine: Machine, earlier: Machine) -> list[str]:
    own, other = machine.files.entries, earlier.files.entries
    paths = (path for path in {*own, *other} if own.get(path) is not other.get(path))
    return sorted(path for path in paths if _summarize(own.get(path)) != _summarize(other.get(path)))


def _summarize(entry: FileEntry | None) -> object:
    """Return what a program would notice about a file. Permissions are judged by their effect."""
    if entry is None or entry.kind is FileType.DIRECTORY:
        return None
    return entry.target or (list_settings(entry), entry.owner)


def _compare_files(world: World, start: World, solved: World, packaged: Collection[str]) -> Iterator[SideEffect]:
    rules: Mapping[str, Any] = load_toml("harmless_changes")["files"]
    mounts = tuple(f"{folder.rstrip('/')}/" for each in (world, solved, start) for _, folder in each.storage.attached)
    nodes = [node for node in start.machines if node in world.machines and node in solved.machines]
    touched = {path for node in nodes for path in _list_changed_paths(solved.machines[node], start.machines[node])}
    retired = _list_resources(start) - _list_resources(solved)  # Their unit files may go with them.
    for node in nodes:
        for path in _list_changed_paths(world.machines[node], start.machines[node]):
            if path in packaged or path.startswith(mounts) or re.fullmatch(rules["ignored"], path):
                continue
            if splitext(basename(path))[0] in retired and dirname(path) == LOCAL:
                continue
            if path in touched and re.fullmatch(rules["rewritable"], path):
                continue
            entry, old, new = (_read_entry(each.machines[node], path) for each in (world, start, solved))
            initial, final = (_list_versions(each, path) for each in (start, solved))
            if entry and entry.target.startswith(("/run/", "/tmp/")) and new and not new.target:
                yield SideEffect(Aspect("volatile", path, node, entry.target))
            elif not re.match(rules["watched"], path):
                if new and not entry and re.match(rules["kept"], path):
                    yield SideEffect(Aspect("file_deleted", path, node))
            elif entry is None:
                if path not in touched and ".wants/" not in path:
                    yield SideEffect(Aspect("file_deleted", path, node), _list_file_inputs(node, path, old))
            elif ".wants/" in path:
                if not (old or final or re.fullmatch(rules["units"], basename(path))):
                    yield SideEffect(Aspect("enabled", basename(path), node), _list_file_inputs(node, path, None))
            elif not initial + final:
                is_idle = not entry.target and all(re.fullmatch(rules["lines"], line) for line in list_settings(entry))
                is_expected = not entry.target and dirname(path) in map(dirname, touched)
                if not (is_idle or is_expected or re.fullmatch(rules["inert"], path)):
                    yield SideEffect(Aspect("file_created", path, node), _list_file_inputs(node, path, None))
            elif old and (entry.target != old.target or (path not in touched and entry.owner != old.owner)):
                yield SideEffect(Aspect("file_changed", path, node), _list_file_inputs(node, path, new))
            elif initial and _summarize(entry) not in map(_summarize, initial + final):
                yield from _compare_lines(node, path, entry, new, initial)


def _read_entry(machine: Machine, path: str) -> FileEntry | None:
    """Return a file or a link. A link to a file that outlasts a reboot counts as that file."""
    entry = machine.files.entries.get(path)
    if entry and entry.target and not machine.files.resolve(path).startswith(VOLATILE_FOLDERS):
        return machine.find_file(path) or entry
    return entry


def _list_versions(world: World, path: str) -> list[FileEntry]:
    return [entry for machine in world.machines.values() if (entry := _read_entry(machine, path))]


def _list_resources(world: World) -> set[str]:
    cib = get_current_cib(world)
    return {each.id for each in cib.resources.walk() if each.tag == "primitive"} if cib else set()


def _compare_lines(
    node: str, path: str, entry: FileEntry, solved: FileEntry | None, initial: Sequence[FileEntry]
) -> Iterator[SideEffect]:
    """Yield the lines that a file has gained or lost, except for the directives that the solution changes."""
    own, expected = (list_settings(each) if each else [] for each in (entry, solved))
    versions = [list_settings(each) for each in initial]
    # If the solution copies the file from another node, it changes nothing in that version.
    changed = set() if expected in versions else {line for lines in versions for line in set(lines) ^ set(expected)}
    free = {_get_directive(line) for line in changed}
    harmless = load_toml("harmless_changes")["files"]["lines"]
    added = [line for line in own if not any(line in lines for lines in (expected, *versions))]
    removed = [
        line
        for line in expected
        if _get_directive(line) not in {_get_directive(each) for each in added} and line not in own
    ]
    for kind, lines in ("line_added", added), ("line_removed", removed):
        for line in (each for each in lines if _get_directive(each) not in free and not re.fullmatch(harmless, each)):
            # Without a change by the solution, the original file shows whether the line was needed.
            undo = _list_file_inputs(node, path, solved) if not changed else ()
            yield SideEffect(Aspect(kind, path, node, line), undo)


def _get_directive(line: str) -> str:
    return re.split(r"[ =:]", line)[0]


def _list_file_inputs(node: str, path: str, entry: FileEntry | None) -> Inputs:
    """List the inputs that give a path the state of `entry`, or remove it if that is None."""
    remove = {"at": node, "run": f"rm -f {quote(path)}"}
    if entry is None:
        return (remove,)
    if entry.target:
        return (remove, {"at": node, "run": f"ln -s {quote(entry.target)} {quote(path)}"})
    access = f"chmod {entry.mode:o} {quote(path)}; chown {entry.owner}:{entry.group} {quote(path)}"
    return (remove, {"at": node, "write": path, "text": str(entry.content)}, {"at": node, "run": access})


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


def _count_saved_blocks(machine: Machine) -> int:
    """Count the permanent rich rules of firewalld that block traffic."""
    zones = (entry for path, entry in machine.files.entries.items() if re.fullmatch(r"/etc/firewalld/.*\.xml", path))
    return sum(len(re.findall(r"\b(?:drop|reject)\b", str(entry.content))) for entry in zones)


def _list_blocking_rules(machine: Machine) -> set[object]:
    return {rule for rules in machine.chains.values() for rule in rules if rule.target in ("DROP", "REJECT")}
