"""Find the changes to the CIB that an answer to a step makes beyond those of the solution."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterator, Sequence
from difflib import get_close_matches
from shlex import quote
from typing import Final, NamedTuple

from hasim.cib import INFINITY, Cib, Element
from hasim.cib.duration import parse_duration, read_duration
from hasim.cib.score import parse_score
from hasim.cib.value_parsing import parse_boolean
from hasim.cib.xml import write_xml_line
from hasim.cluster.primitive_lookup import read_parameters
from hasim.cluster.status.cluster_status import find_running, get_current_cib, read_statuses
from hasim.cluster.status.service_availability import FLOATING_IPV4_AGENTS
from hasim.cluster.support.settings import SETTINGS, SettingScope, SettingSupport, SettingUse
from hasim.cluster.world import World
from hasim.course.exercise import Inputs
from hasim.course.harm.graded import SideEffect
from hasim.course.harm.survey import Aspect
from hasim.data import load_toml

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

_SUPPORT_SCOPES: Final = {
    "property": SettingScope.CLUSTER,
    "meta": SettingScope.RESOURCE,
    "operation": SettingScope.OPERATION,
}
_OBSERVERS: Final = ("Dummy", "Stateful", "ping", "ethmonitor", "ClusterMon", "MailTo", "SysInfo", "HealthCPU")
"""The agents that provide no service and use no data."""
_EXCLUSIVE: Final = ("ip", "state", "pidfile")
"""The parameters that name something that only one resource can own."""


class Setting(NamedTuple):
    """One value in a configuration. An object such as a resource has the scope ``object``, and its tag as its name."""

    scope: str
    name: str
    owner: str
    value: str
    operation: str = ""


def list_settings_without_ids(world: World) -> set[object]:
    """List the settings that affect the cluster. A constraint is represented by what it says, whatever its ID."""
    if (cib := get_current_cib(world)) is None:
        return set()
    settings = (each for each, _ in _read_settings(cib.configuration))
    found: set[object] = {each for each in settings if each.name not in _CONSTRAINTS and not _is_label(each)}
    return found | {frozenset(each.with_attributes({"id": None}).attributes.items()) for each in cib.constraints.walk()}


def compare_cibs(world: World, start: World, solved: World, is_solved: Callable[[], bool]) -> Iterator[SideEffect]:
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
    planned = initial | {each.owner for each in after}
    extras = {each.owner for each, element in own.items() if _is_independent(element, cib, planned, world)}
    for setting in (each for each in own if each not in before and each.owner not in extras and not _is_label(each)):
        is_harmless = _is_harmless(setting, is_new=setting.owner not in initial | set(_SCOPES))
        if setting.scope == "attribute" and setting.name in mentioned:
            is_harmless = None
        # Even if the solution changes a setting, a value outside the harmless range must be its own.
        is_usual = is_harmless is None or (setting.name, setting.value) in used
        is_usual &= (setting.scope, setting.name) != ("object", "alert")  # No goal notices one that cannot run.
        old = next((each.value for each in before if each._replace(value=setting.value) == setting), None)
        # The harmless values cannot know what an existing resource needs.
        is_kept = old is not None and setting._replace(value=old) in after and _is_essential(setting, old)
        if not is_kept and (is_harmless or (is_usual and _classify(setting) in touched)):
            continue
        element = own[setting]
        if setting.scope != "object":
            undo = _list_cib_inputs(world, _restore(cib.configuration, element, setting.name, old))
            yield SideEffect(_describe_setting("set", setting), undo)
        elif not _is_judged_by_effect(element, cib, initial, world):
            undo = _list_cib_inputs(world, _restore(cib.configuration, element, "", None))
            yield SideEffect(Aspect("added", setting.owner), undo)
    present = {each._replace(value="") for each in own}
    owners = {each.owner for each in own if each.scope == "object"} | set(_SCOPES)
    replaced = {each.name for each in own if each.scope == "object" and each not in before}
    for setting in (each for each in before if each in after and each._replace(value="") not in present):
        if setting.scope == "object":
            if replaced & {setting.name, "group"} or setting.name == "group":
                continue
            aspect = Aspect("removed", setting.owner)
        elif setting.owner in owners and _classify(setting) not in touched and not _is_harmless(setting):
            aspect = _describe_setting("unset", setting)
        else:
            continue
        if start_cib is None or is_solved():
            yield SideEffect(aspect)
        else:
            restored = _reinsert(cib.configuration, start_cib.configuration, before[setting])
            yield SideEffect(aspect, _list_cib_inputs(world, restored))


def _is_label(setting: Setting) -> bool:
    """Return whether Pacemaker only stores a setting, because it is informational or has a name of the user's."""
    if (scope := _SUPPORT_SCOPES.get(setting.scope)) is None or setting.name.startswith("OCF_"):
        return False
    row = SettingUse(scope, setting.name, setting.value).find_setting()
    if row is None:  # A near miss is a setting that was meant to have an effect.
        names = [name.partition("=")[0] for table in SETTINGS.values() for name in table]
        return not get_close_matches(setting.name, names, cutoff=0.8)
    return row.support is SettingSupport.INFORMATIONAL


def _is_independent(element: Element, cib: Cib, planned: Collection[str], world: World) -> bool:
    """Return whether an element is an additional primitive that runs, and that takes nothing from the planned ones."""
    if element.tag != "primitive" or element.id in planned or element.get("class") == "stonith":
        return False
    for group in (each for each in cib.resources.walk() if each.tag == "group" and element in each.children):
        if any(each.id in planned for each in group.children[group.children.index(element) :]):
            return False
    others = [each for each in cib.resources.walk() if each.tag == "primitive" and each is not element]
    taken = {value for each in others for key, value in read_parameters(each).items() if key in _EXCLUSIVE}
    taken |= {*world.network.hosts, *(address for link in world.network.links for address in link.addresses.values())}
    claimed = {value for key, value in read_parameters(element).items() if key in _EXCLUSIVE}
    if element.get("type") in _OBSERVERS or element.get("type") in FLOATING_IPV4_AGENTS:
        return not claimed & taken and bool(find_running(world).get(element.id) or not claimed)
    return False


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


def _is_judged_by_effect(element: Element, cib: Cib, initial: Collection[str], world: World) -> bool:
    """Return whether the survey of the cluster decides if a new object is acceptable."""
    if element.tag == "rsc_location":
        resource = cib.by_id(element.get("rsc") or "")
        is_free = resource is not None and (resource.id not in initial or resource.get("class") == "stonith")
        return is_free or element.id.startswith("cli-") or 0 < abs(parse_score(element.get("score") or "0")) < INFINITY
    if element.tag in ("clone", "master"):
        return not any(each.id in initial for each in element.children)
    if element.tag == "primitive":
        return element.get("class") == "stonith"
    if element.tag in ("rsc_colocation", "rsc_order"):  # No dependency on a fence device or a newer resource
        dependent, primary = (element.get(a) or element.get(b) for a, b in (("rsc", "then"), ("with-rsc", "first")))
        is_mandatory = parse_score(element.get("score") or "INFINITY") >= INFINITY and element.get("kind") != "Optional"
        is_device = (found := cib.by_id(primary or "")) is not None and found.get("class") == "stonith"
        return not (is_mandatory and (is_device or (dependent in initial and primary not in initial)))
    if element.tag == "alert":
        agents = (world.machines[node].find_file(element.get("path") or "") for node in world.nodes)
        return all(agent and agent.mode & 0o111 for agent in agents)
    return element.tag in ("group", "fencing-level", "node", "recipient")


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


def _reinsert(parent: Element, original: Element, target: Element) -> Element:
    """Return a tree that again has the element `target` of the tree `original`."""
    source = next(child for child in original.children if any(each is target for each in child.walk()))
    match = next((child for child in parent.children if (child.tag, child.id) == (source.tag, source.id)), None)
    if match is None:
        return parent.with_children([*parent.children, source])
    restored = source if source is target else _reinsert(match, source, target)
    return parent.with_children([restored if child is match else child for child in parent.children])


def _list_cib_inputs(world: World, configuration: Element) -> Inputs:
    command = f"cibadmin --replace --scope configuration --xml-text {quote(write_xml_line(configuration))}"
    return tuple({"at": node, "run": command} for node in list(read_statuses(world))[:1])
