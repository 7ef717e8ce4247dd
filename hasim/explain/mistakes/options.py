"""Detection of options that have no effect because they are misspelled, misplaced, or have an invalid value."""

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, replace
from difflib import get_close_matches
from functools import partial
from typing import Final

from hasim.core.cib import Cib, Element
from hasim.core.cib.duration import read_duration
from hasim.core.cib.schema.enumerations import has_legacy_schema
from hasim.core.cib.score import parse_score
from hasim.core.cib.secrets import MASK, is_secret
from hasim.core.cib.value_parsing import parse_boolean, parse_integer
from hasim.core.properties import OLDER_NAMES, has_older_dc, list_unknown_properties
from hasim.core.resource import Clone, Primitive, Resource
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.core.scheduler.working_set import WorkingSet
from hasim.data import load_table, load_toml, split_toml
from hasim.explain.mistakes.mistake import Mistake, Symptom
from hasim.explain.remedies import RemedyChange, changes, cib_edits
from hasim.explain.scheduling.what_if import keep_cib
from hasim.replay.files.masking import is_public_parameter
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
        clone = option.owner.in_clone if option.owner else None
        if option.place == "property" and option.name in OLDER_NAMES and has_older_dc(cluster.options.values):
            yield _build_error(cluster, option, replace(option, name=OLDER_NAMES[option.name]))
        elif option.place == "property" and option.name in list_unknown_properties(cluster.cib, cluster.options.values):
            error = _build_error(cluster, option, intended=option)
            yield replace(error, message="check.error.too-new", correction=None, fix=None)
        elif not _is_read_by_pacemaker(option, is_legacy=is_legacy):
            yield from _check_name(cluster, option)
        elif clone and option.name in _RULES["clone"] and option.name not in clone.meta:
            # An option of a clone is set on a resource inside it.
            intended = _Option("meta", clone, option.name, option.value)
            yield _build_error(cluster, option, intended, is_certain=False)
        else:
            yield from _check_value(cluster, option)


def check_instances_per_node(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield an error for each anonymous clone whose ``clone-node-max`` is ignored."""
    for clone in cluster.resources:
        count = parse_integer(clone.meta.get("clone-node-max")) or 0
        if isinstance(clone, Clone) and not clone.unique and count > 1:
            yield Mistake(
                key=f"resource:{clone.id} clone-node-max",
                subject=clone.id,
                related=frozenset({clone.id}),
                message="check.error.clone-node-max",
                fields={"value": str(count)},
                fix=changes.set_meta_attribute(clone.id, "clone-node-max", "1"),
            )


def _is_read_by_pacemaker(option: _Option, *, is_legacy: bool) -> bool:
    """Return whether Pacemaker reads an option's name in its place. `is_legacy` is True for an old CIB schema."""
    scope = _SCOPES.get(option.place)
    setting = SettingUse(scope, option.name, option.value).find_setting() if scope else None
    if setting is None:
        return False
    return is_legacy or setting.support is not SettingSupport.IGNORED


def _check_value(cluster: WorkingSet, option: _Option) -> Iterator[Mistake]:
    """Yield an error if an option's value is not one of its choices, or not the duration or score that it needs."""
    choices = _list_choices_if_invalid(option)
    if choices:
        (closest,) = get_close_matches(option.value.lower(), choices, n=1, cutoff=0)
        yield _build_error(cluster, option, replace(option, value=closest), choices=", ".join(choices))
        return
    expected_type = _find_wrong_type(option)
    if expected_type:  # The intended value cannot be guessed, so there is no fix.
        error = _build_error(cluster, option, intended=option)
        yield replace(error, message=f"check.error.{expected_type}", correction=None, fix=None)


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
        is_undeclared = known and option.name not in known and not is_generic
        if is_undeclared and not any(_check_name(cluster, option)):
            yield Mistake(
                key=f"resource:{leaf.configured_id} {option.name}",
                subject=leaf.configured_id,
                related=frozenset({leaf.top.id}),
                message="check.error.unknown",
                fields={"name": option.name, "agent": _format_agent(leaf)},
                is_certain=False,
            )


def _format_agent(leaf: Primitive) -> str:
    """Return the full name of a primitive's agent, such as ``ocf:heartbeat:apache``."""
    return ":".join(filter(None, leaf.agent))


def _iter_options(cluster: WorkingSet) -> Iterator[_Option]:
    """Yield the cluster-wide options, and then those of each configured resource and its operations."""
    cib = cluster.cib
    yield from _read_options("property", None, cib.crm_config.all("cluster_property_set"))
    yield from _read_options("rsc_defaults", None, cib.rsc_defaults.all("meta_attributes"))
    yield from _read_options("op_defaults", None, cib.op_defaults.all("meta_attributes"))
    resources = (item for top in cluster.resources for item in top.walk() if not item.removed and not item.implied)
    one_per_id = {resource.configured_id: resource for resource in resources}  # The instances of a clone are alike.
    for resource in one_per_id.values():
        element = resource.element
        yield from _read_options("meta", resource, element.all("meta_attributes"))
        yield from _read_options("parameter", resource, element.all("instance_attributes"))
        for section in element.all("operations"):
            for operation in section.children:
                yield from _read_options("operation", resource, operation.all("meta_attributes", "instance_attributes"))


def _read_options(place: str, owner: Resource | None, blocks: list[Element]) -> Iterator[_Option]:
    for block in blocks:
        for pair in block.all("nvpair"):
            name = pair.get("name")
            if name:
                yield _Option(place, owner, name, pair.get("value") or "")


def _list_choices_if_invalid(option: _Option) -> list[str]:
    """Return the valid values of an option if it has another value, and an empty list otherwise."""
    value = option.value.lower()
    if value in ("", "default", "#default"):
        return []
    if option.name in _RULES["booleans"]:
        return ["true", "false"] if parse_boolean(option.value) is None else []
    choices: list[str] = _RULES["choices"].get(option.name, [])
    return [] if value in map(str.lower, choices) else choices


def _find_wrong_type(option: _Option) -> str:
    """Return "duration" or "score" if an option needs such a value but has another one, otherwise ""."""
    # Pacemaker accepts the node health colors as scores.
    if option.value.lower() in ("", "default", "#default", "red", "yellow", "green"):
        return ""
    if option.name in _RULES["durations"] and read_duration(option.value.removeprefix("-")) is None:
        return "duration"
    is_word = option.value.isalpha() and not parse_score(option.value)  # "high" parses as 0, unlike "INFINITY".
    return "score" if option.name in _RULES["scores"] and is_word else ""


def _list_parameters(resource: Resource) -> set[str]:
    """Return the parameters that the agents of a resource accept, as far as they are known."""
    names: set[str] = set()
    for leaf in resource.leaves():
        agent = _format_agent(leaf)
        if agent in split_toml("agents"):
            names.update(load_table("agents", agent).get("parameters", ()))
        if leaf.is_fence_device:
            names.update(FENCING_PARAMETERS, _RULES["fence_parameters"])
    return names


def _check_name(cluster: WorkingSet, option: _Option) -> Iterator[Mistake]:
    """Yield an error if an option that has no effect was probably meant to be another one."""
    parameters = _list_parameters(option.owner) if option.owner else set()
    if option.place in ("parameter", "operation") and option.name in parameters:
        return
    # An unknown parameter may be valid in another release of the agent. A hyphen rules that out, because it is typical
    # of Pacemaker's own options (target-role), whereas agents use underscores (cidr_netmask).
    is_certain = option.place != "parameter" or "-" in option.name
    names_by_place = {"parameter": parameters}
    # If the agent's parameters are unknown, any name without a hyphen may be one of them.
    if is_certain or parameters:
        names_by_place |= _list_settings_by_place(option)
    match = _find_intended_name(option, names_by_place)
    if match:
        place, name = match
        owner = None if place == "property" else option.owner
        intended = _Option(place, owner, name, option.value)
        yield _build_error(cluster, option, intended, is_certain=is_certain)


def _list_settings_by_place(option: _Option) -> dict[str, set[str]]:
    """Return the names of Pacemaker's own options in each place that an option may have been meant for."""
    places = ("meta", "property", "operation")
    if option.owner is None:  # The option is cluster-wide.
        places = ("rsc_defaults", "property", "op_defaults")
    known = {}
    for place in places:
        settings = SETTINGS[_SCOPES[place]].values()
        # Entries such as "no-quorum-policy=stop" describe a value rather than an option.
        names = {item.name for item in settings if "=" not in item.name and item.support is not SettingSupport.IGNORED}
        if place != option.place:
            # Names such as "description" are too common to be taken for a misplaced option.
            names.difference_update(_RULES["generic"])
        known[place] = names
    return known


def _find_intended_name(option: _Option, known: Mapping[str, set[str]]) -> tuple[str, str] | None:
    """Return the place and the name of the intended option, found by its exact name or else by similarity.

    `known` holds the valid names by place. For example, "target-rol" gives ("meta", "target-role").
    """
    places = sorted(known, key=lambda place: place != option.place)  # Its own place comes first.
    for place in places:
        if option.name in known[place]:
            return place, option.name
    for place in places:
        similar = _find_similar(option.name, known[place])
        if similar:
            return place, similar
    if option.place == "parameter":  # The similarity of a short name, such as ip, is low after a single typo.
        for parameter in sorted(known["parameter"]):
            if is_within_one_edit(option.name, parameter):
                return "parameter", parameter
    return None


def _find_similar(name: str, known: Collection[str]) -> str:
    """Return the known name that was probably meant by `name`, or "".

    This is a close spelling or, failing that, the only name that has one more word in front, such as
    ``resource-stickiness`` for ``stickiness``.
    """
    word = name.lower().replace("_", "-").removeprefix("default-")
    spellings = {item.lower().replace("_", "-"): item for item in sorted(known)}
    matches = get_close_matches(word, spellings, n=1, cutoff=MIN_SIMILARITY)
    if matches:
        return spellings[matches[0]]
    completions = [item for item in spellings if item.partition("-")[2] == word]
    return spellings[completions[0]] if len(completions) == 1 else ""


def _build_error(
    cluster: WorkingSet, option: _Option, intended: _Option, *, is_certain: bool = True, choices: str = ""
) -> Mistake:
    """Return the error for an option that should be `intended`. `choices` are given if only its value is wrong."""
    if choices:
        kind = "value"
    elif (option.place, option.owner) == (intended.place, intended.owner):
        kind = "misspelled"
    else:
        kind = "misplaced"

    # Choose the fix, and how to tell whether the mistake matters. For a Pacemaker option, the scheduler is run with
    # the correction. It does not interpret agent parameters, so for those a failed operation is the only sign.
    symptom = None
    correction = None
    existing = _find_existing_values(cluster, intended, kind)
    if existing:  # An option that is also set correctly explains no failure and needs no correction.
        fix_key = "option.remove" if option.value in existing else "option.conflict"
    else:
        fix_key = f"option.{kind}"
        if intended.place == "parameter":
            symptom = Symptom.FAILURE
        elif intended.place in ("meta", "property", "rsc_defaults"):
            correction = partial(_set_option, intended)

    # "where" is the place of the option, and "instead" is the place where it belongs.
    owner = option.owner.configured_id if option.owner else ""
    fields = {
        "where": option.place,
        "instead": intended.place if intended.owner in (None, option.owner) else "clone",
        "owner": owner,
        "name": intended.name,
        "choices": choices,
    }
    return Mistake(
        key=f"option:{owner or option.place} {option.name}",
        # A parameter can hold a password, so only the values of Pacemaker's own options are shown.
        subject=option.name if intended.place == "parameter" else f"{option.name}={option.value}",
        related=_list_affected(cluster, option, intended),
        message=f"check.error.{kind}",
        fields=fields,
        symptom=symptom,
        is_certain=is_certain,
        correction=correction,
        fix=_build_fix(cluster.cib, option, intended, fix_key),
    )


def _find_existing_values(cluster: WorkingSet, intended: _Option, kind: str) -> set[str]:
    """Return the values that the intended option already has, which a correction would overwrite.

    For example, a resource may have both the misspelled ``target-rol`` and the intended ``target-role``.
    """
    if intended.place == "parameter" and intended.owner:
        parameter_sets = map(get_parameters, intended.owner.leaves())
        return {values[intended.name] for values in parameter_sets if intended.name in values}
    if intended.place != "parameter" and kind == "misspelled":
        target = intended.place, intended.owner, intended.name
        return {item.value for item in _iter_options(cluster) if (item.place, item.owner, item.name) == target}
    return set()


def _list_affected(cluster: WorkingSet, option: _Option, intended: _Option) -> frozenset[str]:
    """Return the IDs of the top-level resources that an option was meant for."""
    if option.owner:
        return frozenset({option.owner.top.id})
    if intended.place == "property":
        return frozenset()
    return frozenset(resource.top.id for resource in cluster.resources)


def _build_fix(cib: Cib, option: _Option, intended: _Option, key: str) -> RemedyChange:
    """Return the change that deletes an option and sets the intended one. Operations and secrets get no command."""
    steps = []
    if "operation" not in (option.place, intended.place) and _can_show_value(intended):
        if key != "option.value":  # A wrong value is simply overwritten.
            steps.append(_format_commands(f"remedy.delete-{option.place}", option))
        if key not in ("option.remove", "option.conflict"):  # In these cases, the intended option is already set.
            steps.append(_format_commands(f"remedy.{intended.place}", intended))
    lines = {}
    for tools in (CRM, LOW, PCS):
        lines[tools] = " && ".join(step[tools] for step in steps)
    shown_value = intended.value if key == "option.value" else ""
    fields = {"wrong": option.name, "name": intended.name, "value": shown_value}
    change = RemedyChange(key, crm=lines[CRM], low=lines[LOW], pcs=lines[PCS], edit=keep_cib, fields=fields)
    return changes.adapt_changes([change], cib)[0]


def _can_show_value(option: _Option) -> bool:
    """Return whether a command may contain an option's value. A masked one would destroy the real value."""
    if is_secret(option.name) or MASK in option.value:
        return False
    return option.place != "parameter" or is_public_parameter(option.name, option.value)


def _format_commands(verb: str, option: _Option) -> dict[str, str]:
    """Return the command that applies a verb to an option, for each set of tools."""
    target = option.owner.configured_id if option.owner else ""
    arguments = {"target": target, "name": option.name, "value": option.value, "pair": f"{option.name}={option.value}"}
    return {tools: get_verb(verb).format(tools, arguments) for tools in (CRM, LOW, PCS)}


def _set_option(option: _Option, cib: Cib) -> Cib:
    if option.owner is not None:
        return cib_edits.set_meta_attribute(cib, option.owner.configured_id, option.name, option.value)
    if option.place == "property":
        return cib_edits.set_property(cib, option.name, option.value)
    cib = cib.with_section(cib.rsc_defaults)
    return cib_edits.set_nvpair(cib, cib.rsc_defaults, "meta_attributes", option.name, option.value, "rsc-options")
