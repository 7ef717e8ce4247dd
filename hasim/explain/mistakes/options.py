"""Detection of options that have no effect because they are misspelled, misplaced, or have an invalid value."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import dataclass, replace
from difflib import get_close_matches
from functools import partial
from typing import Final

from hasim.core.cib import Cib, Element
from hasim.core.cib.duration import read_duration
from hasim.core.cib.schema.enumerations import has_legacy_schema
from hasim.core.cib.score import parse_score
from hasim.core.cib.secrets import is_secret
from hasim.core.cib.value_parsing import parse_boolean
from hasim.core.resource import Primitive, Resource
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.core.scheduler.working_set import WorkingSet
from hasim.data import load_table, load_toml, split_toml
from hasim.explain.mistakes.mistake import Mistake, Symptom
from hasim.explain.remedies import RemedyChange, changes, cib_edits
from hasim.simulator.linux.programs.real_names import is_within_one_edit
from hasim.simulator.stack.support.settings import SETTINGS, SettingScope, SettingSupport, SettingUse
from hasim.simulator.tools.crm.language.agents import FENCING_PARAMETERS
from hasim.simulator.tools.equivalents.verbs import CRM, LOW, PCS, get_verb

MIN_SIMILARITY: Final = 0.85
"""The minimum `difflib` ratio at which an unknown name counts as a misspelling of a known one."""
_RULES: Final = load_toml("settings")["checks"]
_SCOPES: Final = {place: SettingScope[scope] for place, scope in _RULES["scopes"].items()}


@dataclass(frozen=True, slots=True)
class _Option:
    """A name-value pair. `place` is "parameter" or a key of `_SCOPES`, and `owner` is None for cluster-wide pairs."""

    place: str
    owner: Resource | None
    name: str
    value: str


def check_options(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield an error for each option that has no effect and resembles an option that would.

    Other unknown names are accepted, because agents and administrators use them to store their own data.
    """
    is_legacy = has_legacy_schema(cluster.cib)
    for option in _iter_options(cluster):
        scope, clone = _SCOPES.get(option.place), option.owner.in_clone if option.owner else None
        setting = SettingUse(scope, option.name, option.value).find_setting() if scope else None
        if setting is None or (setting.support is SettingSupport.IGNORED and not is_legacy):
            yield from _check_name(cluster, option)
        elif clone and option.name in _RULES["clone"] and option.name not in clone.meta:
            yield _build_error(cluster, option, _Option("meta", clone, option.name, option.value), is_certain=False)
        elif choices := _list_choices(option):
            for value in get_close_matches(option.value.lower(), choices, 1, cutoff=0):
                intended = _Option(option.place, option.owner, option.name, value)
                yield _build_error(cluster, option, intended, choices=", ".join(choices))
        elif kind := _find_wrong_type(option):
            error = _build_error(cluster, option, option)
            yield replace(error, message=f"check.error.{kind}", correction=None, fix=None)


def find_unknown_parameters(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield a possible error for each parameter that an OCF agent does not declare and that resembles no option.

    `check_options` accepts these, because a real cluster may have another release of the agent.
    """
    for option in _iter_options(cluster):
        leaf = option.owner
        if option.place != "parameter" or not isinstance(leaf, Primitive) or leaf.agent_class != "ocf":
            continue
        known = _list_parameters(leaf)
        is_generic = option.name.startswith(("trace_", "OCF_", "CRM_"))
        if known and option.name not in known and not is_generic and not any(_check_name(cluster, option)):
            name, fields = leaf.configured_id, {"name": option.name, "agent": ":".join(filter(None, leaf.agent))}
            key, related = f"resource:{name} {option.name}", frozenset({leaf.top.id})
            yield Mistake(key, name, related, "check.error.unknown", fields, is_certain=False)


def _iter_options(cluster: WorkingSet) -> Iterator[_Option]:
    cib = cluster.cib
    blocks: list[tuple[str, Resource | None, list[Element]]] = [
        ("property", None, cib.crm_config.all("cluster_property_set")),
        ("rsc_defaults", None, cib.rsc_defaults.all("meta_attributes")),
        ("op_defaults", None, cib.op_defaults.all("meta_attributes")),
    ]
    resources = (item for top in cluster.resources for item in top.walk() if not item.removed and not item.implied)
    for resource in {resource.configured_id: resource for resource in resources}.values():
        element = resource.element
        blocks.append(("meta", resource, element.all("meta_attributes")))
        blocks.append(("parameter", resource, element.all("instance_attributes")))
        for operation in (op for section in element.all("operations") for op in section.children):
            blocks.append(("operation", resource, operation.all("meta_attributes", "instance_attributes")))
    for place, owner, elements in blocks:
        for pair in (pair for block in elements for pair in block.all("nvpair") if pair.get("name")):
            yield _Option(place, owner, pair.get("name") or "", pair.get("value") or "")


def _list_choices(option: _Option) -> list[str]:
    """Return the valid values of an option if it has another value, and an empty list otherwise."""
    if option.name in _RULES["booleans"] and parse_boolean(option.value) is not None:
        return []
    choices = ["true", "false"] if option.name in _RULES["booleans"] else _RULES["choices"].get(option.name, [])
    return [] if option.value.lower() in ("", "default", "#default", *map(str.lower, choices)) else choices


def _find_wrong_type(option: _Option) -> str:
    """Return "duration" or "score" if an option needs such a value but has another one, otherwise ""."""
    if option.value.lower() in ("", "default", "#default", "red", "yellow", "green"):
        return ""
    if option.name in _RULES["durations"] and read_duration(option.value.removeprefix("-")) is None:
        return "duration"
    is_word = option.value.isalpha() and not parse_score(option.value)
    return "score" if option.name in _RULES["scores"] and is_word else ""


def _list_parameters(resource: Resource) -> set[str]:
    """Return the parameters that the agents of a resource accept, as far as they are known."""
    names: set[str] = set()
    for leaf in resource.leaves():
        agent = ":".join(filter(None, leaf.agent))
        names.update(load_table("agents", agent).get("parameters", ()) if agent in split_toml("agents") else ())
        names.update((*FENCING_PARAMETERS, *_RULES["fence_parameters"]) if leaf.is_fence_device else ())
    return names


def _check_name(cluster: WorkingSet, option: _Option) -> Iterator[Mistake]:
    """Look for the intended option, first by its exact name and then by similarity."""
    owner, name = option.owner, option.name
    parameters = _list_parameters(owner) if owner else set()
    if option.place in ("parameter", "operation") and name in parameters:
        return
    known: dict[str, Collection[str]] = {"parameter": parameters}
    # Another release of the agent may have more parameters, but their names do not contain hyphens.
    is_certain = option.place != "parameter" or "-" in name
    for place in ("meta", "property", "operation") if owner else ("rsc_defaults", "property", "op_defaults"):
        settings = SETTINGS[_SCOPES[place]].values() if is_certain or parameters else ()
        usable = {item.name for item in settings if "=" not in item.name and item.support is not SettingSupport.IGNORED}
        known[place] = usable if place == option.place else usable.difference(_RULES["generic"])
    places = sorted(known, key=lambda place: place != option.place)
    exact = [(place, name) for place in places if name in known[place]]
    similar = [(place, match) for place in places for match in _find_similar(name, known[place])]
    if option.place == "parameter":  # The similarity of a short name, such as ip, is low after a single typo.
        similar += [("parameter", match) for match in sorted(parameters) if is_within_one_edit(name, match)]
    for place, match in (exact or similar)[:1]:
        intended = _Option(place, None if place == "property" else owner, match, option.value)
        yield _build_error(cluster, option, intended, is_certain=is_certain)


def _find_similar(name: str, known: Collection[str]) -> list[str]:
    """Return the known names that resemble a name or are its only completion by one word, as ``stickiness`` has."""
    word = name.lower().replace("_", "-").removeprefix("default-")
    spellings = {item.lower().replace("_", "-"): item for item in sorted(known)}
    longer = [item for item in spellings if item.partition("-")[2] == word]
    matches = get_close_matches(word, spellings, 1, MIN_SIMILARITY) or (longer if len(longer) == 1 else [])
    return [spellings[match] for match in matches]


def _build_error(
    cluster: WorkingSet, option: _Option, intended: _Option, *, is_certain: bool = True, choices: str = ""
) -> Mistake:
    is_in_place = (option.place, option.owner) == (intended.place, intended.owner)
    if choices:
        kind = "value"
    elif is_in_place:
        kind = "misspelled"
    else:
        kind = "misplaced"
    owner = option.owner.configured_id if option.owner else ""
    affected = [option.owner] if option.owner else cluster.resources if intended.place != "property" else []
    # A parameter that is also set correctly cannot be the reason for a failure.
    leaves = intended.owner.leaves() if intended.owner and intended.place == "parameter" else ()
    values = {get_parameters(leaf)[intended.name] for leaf in leaves if intended.name in get_parameters(leaf)}
    if intended.place != "parameter" and kind == "misspelled":  # Renaming it would overwrite the correct option.
        target = intended.place, intended.owner, intended.name
        values = {item.value for item in _iter_options(cluster) if (item.place, item.owner, item.name) == target}
    is_redundant = bool(values)
    removal = "option.remove" if option.value in values else "option.conflict"
    fields = {
        "where": option.place,
        "instead": "clone" if intended.owner not in (None, option.owner) else intended.place,
        "owner": owner,
        "name": intended.name,
        "choices": choices,
    }
    return Mistake(
        f"option:{owner or option.place} {option.name}",
        # A parameter can hold a password, so only the values of Pacemaker's own options are shown.
        option.name if intended.place == "parameter" else f"{option.name}={option.value}",
        frozenset(resource.top.id for resource in affected),
        f"check.error.{kind}",
        fields,
        Symptom.FAILURE if intended.place == "parameter" and not is_redundant else None,
        is_certain,
        partial(_set_option, intended)
        if intended.place in ("meta", "property", "rsc_defaults") and not is_redundant
        else None,
        _build_fix(cluster.cib, option, intended, removal if is_redundant else f"option.{kind}"),
    )


def _build_fix(cib: Cib, option: _Option, intended: _Option, key: str) -> RemedyChange:
    """Return the change that deletes an option and sets the intended one. Operations and passwords get no command."""
    verbs = [] if key == "option.value" else [(f"remedy.delete-{option.place}", option)]
    verbs += [] if key in ("option.remove", "option.conflict") else [(f"remedy.{intended.place}", intended)]
    steps = []
    for verb, item in () if "operation" in (option.place, intended.place) or is_secret(intended.name) else verbs:
        target = item.owner.configured_id if item.owner else ""
        arguments = {"target": target, "name": item.name, "value": item.value, "pair": f"{item.name}={item.value}"}
        steps.append({tools: get_verb(verb).format(tools, arguments) for tools in (CRM, LOW, PCS)})
    crm, low, pcs = (" && ".join(step[tools] for step in steps) for tools in (CRM, LOW, PCS))
    fields = {"wrong": option.name, "name": intended.name, "value": intended.value if key == "option.value" else ""}
    return changes.adapt_changes([RemedyChange(key, crm, low, lambda cib: cib, fields, pcs=pcs)], cib)[0]


def _set_option(option: _Option, cib: Cib) -> Cib:
    if option.owner is not None:
        return cib_edits.set_meta_attribute(cib, option.owner.configured_id, option.name, option.value)
    if option.place == "property":
        return cib_edits.set_property(cib, option.name, option.value)
    cib = cib.with_section(cib.rsc_defaults)
    return cib_edits.set_nvpair(cib, cib.rsc_defaults, "meta_attributes", option.name, option.value, "rsc-options")
