"""`pcs resource bundle`: bundles, which run a resource in containers."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from hasim.core.cib import Cib, Element
from hasim.simulator.tools.pcs.arguments import group_by_keyword, parse_assignments
from hasim.simulator.tools.pcs.cib_edits import make_nvset, set_values_in_first_set
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.config_text import find_container
from hasim.simulator.tools.pcs.error_messages import format_invalid_value
from hasim.simulator.tools.pcs.errors import PcsUsageError
from hasim.simulator.tools.pcs.ids import collect_used_ids, find_new_id_error, make_unique_id, sanitize_id
from hasim.simulator.tools.pcs.invocation import Invocation, format_quoted_list
from hasim.simulator.tools.pcs.lookup import get_resource, list_members, require_element
from hasim.simulator.tools.pcs.resource import bundle_validation
from hasim.simulator.tools.pcs.resource.wait import wait_for

_TYPES = ("docker", "podman", "rkt")
_MAPS = ("port-map", "storage-map")
_KEYWORDS = ("meta", "container", "network", *_MAPS)
_ARGUMENTS = (
    "[network <option>=<value>...] [port-map <option>=<value>...]... [storage-map <option>=<value>...]... "
    "[meta <name>=<value>...]"
)
Options = dict[str, str]


@dataclass(slots=True)
class _BundleOptions:
    """The bundle options given on the command line, by section.

    `ports` and `storage` hold the mappings to add. `removed_ports` and `removed_storage` hold the IDs to remove.
    """

    container: Options = field(default_factory=dict)
    network: Options = field(default_factory=dict)
    meta: Options = field(default_factory=dict)
    ports: list[Options] = field(default_factory=list)
    storage: list[Options] = field(default_factory=list)
    removed_ports: list[str] = field(default_factory=list)
    removed_storage: list[str] = field(default_factory=list)


def _group_arguments(words: list[str]) -> dict[str, list[list[str]]]:
    """Group the arguments by keyword. Raises PcsUsageError for a missing keyword or a keyword without arguments."""
    groups = group_by_keyword(words, _KEYWORDS)
    if "" in groups:
        raise PcsUsageError
    for keyword in _KEYWORDS:
        lists = groups.get(keyword, [])
        if keyword not in _MAPS and lists:
            groups[keyword] = lists = [[word for word_list in lists for word in word_list]]
        if any(not word_list for word_list in lists):
            raise PcsUsageError(f"No {keyword} options specified")
    return groups


def _parse_options(groups: dict[str, list[list[str]]]) -> _BundleOptions:
    container, network = (parse_assignments(groups.get(keyword, [[]])[0]) for keyword in ("container", "network"))
    ports, storage = ([parse_assignments(word_list) for word_list in groups.get(keyword, [])] for keyword in _MAPS)
    return _BundleOptions(container, network, parse_assignments(groups.get("meta", [[]])[0]), ports, storage)


@command(
    "resource bundle create",
    f"<bundle id> container <type> <option>=<value>... {_ARGUMENTS}",
    options="--force --disabled --wait -f",
    min_args=1,
)
def create(run: Invocation, words: list[str]) -> None:
    """Create an empty bundle."""
    id, groups = words[0], _group_arguments(words[1:])
    kind = ""
    if "container" in groups and "=" not in groups["container"][0][0]:
        kind = groups["container"][0].pop(0)
    wanted = _parse_options(groups)
    cib, used = run.cib, collect_used_ids(run.cib)
    problem = find_new_id_error(id, used, "bundle name")
    if problem:
        run.error(problem)
    used.add(id)
    if kind not in _TYPES:
        run.error(format_invalid_value("container type", kind, format_quoted_list(_TYPES)))
    else:
        bundle_validation.check_container(run, wanted.container)
    bundle_validation.check_network(run, wanted.network)
    _check_maps(run, wanted, used)
    run.raise_if_failed()
    bundle = Element("bundle", {"id": id}, (Element(kind).with_attributes(_to_attribute_changes(wanted.container)),))
    bundle = _apply_options(bundle, wanted, collect_used_ids(cib) | {id})
    if wanted.meta:
        bundle = bundle.with_child(make_nvset("meta_attributes", bundle, wanted.meta.items(), used))
    run.store(_apply_disabled(run, cib.with_section(cib.resources.with_child(bundle)), id))
    _wait(run, id, wanted)


def _check_maps(run: Invocation, wanted: _BundleOptions, used: set[str]) -> None:
    bundle_validation.check_ports(run, wanted.ports, used)
    bundle_validation.check_storage(run, wanted.storage, used)


def _to_attribute_changes(options: Mapping[str, str]) -> dict[str, str | None]:
    """Convert options to attribute changes, where an empty value deletes the attribute."""
    return {name: value or None for name, value in options.items()}


def _apply_options(bundle: Element, wanted: _BundleOptions, used: set[str]) -> Element:
    """Return the bundle with the requested network options and mappings applied."""
    used -= {*wanted.removed_ports, *wanted.removed_storage}
    network = bundle.first("network") or Element("network")
    ports = [mapping for mapping in network.all("port-mapping") if mapping.id not in wanted.removed_ports]
    for options in wanted.ports:
        number = options.get("port") or options.get("range", "")
        base_id = sanitize_id(f"{bundle.id}-port-map-{number}")
        ports.append(_build_mapping("port-mapping", options, base_id, used))
    others = [mapping for mapping in network.children if mapping.tag != "port-mapping"]
    network = network.with_attributes(_to_attribute_changes(wanted.network)).with_children((*others, *ports))
    bundle = _replace_part(bundle, network)
    storage = bundle.first("storage") or Element("storage")
    kept = [mapping for mapping in storage.children if mapping.id not in wanted.removed_storage]
    for options in wanted.storage:
        kept.append(_build_mapping("storage-mapping", options, f"{bundle.id}-storage-map", used))
    return _replace_part(bundle, storage.with_children(kept))


def _build_mapping(tag: str, options: Options, base_id: str, used: set[str]) -> Element:
    given = {**options} if "id" in options else {**options, "id": make_unique_id(base_id, used)}
    used.add(given["id"])
    return Element(tag).with_attributes(_to_attribute_changes(given))


def _replace_part(bundle: Element, part: Element) -> Element:
    """Return the bundle with `part` replacing the existing element of its type. A new part is added unless empty."""
    present = bundle.first(part.tag)
    if present is not None:
        return bundle.with_children(part if child is present else child for child in bundle.children)
    return bundle.with_child(part) if part.attributes or part.children else bundle


def _apply_disabled(run: Invocation, cib: Cib, id: str) -> Cib:
    """Return the CIB with the bundle's target-role set to Stopped if `--disabled` was given."""
    if "--disabled" not in run.options:
        return cib
    bundle = get_resource(cib, id)
    return set_values_in_first_set(cib, bundle, "meta_attributes", [("target-role", "Stopped")])


def _wait(run: Invocation, id: str, wanted: _BundleOptions) -> None:
    wait_for(run, id, running="--disabled" not in run.options and wanted.meta.get("target-role") != "Stopped")


@command(
    "resource bundle reset",
    f"<bundle id> [container <option>=<value>...] {_ARGUMENTS}",
    options="--force --disabled --wait -f",
    min_args=1,
)
def reset(run: Invocation, words: list[str]) -> None:
    """Replace all options of a bundle, keeping its resource."""
    wanted = _parse_options(_group_arguments(words[1:]))
    bundle, cib = require_element(run.cib, "bundle", words[0]), run.cib
    if find_container(bundle) is None:
        run.fail(bundle_validation.format_unsupported_container(bundle.id))
    bare = bundle.with_children(_strip_options(child) for child in bundle.children)
    used = collect_used_ids(cib.edit(bundle, bare))
    bundle_validation.check_container(run, wanted.container)
    bundle_validation.check_network(run, wanted.network)
    _check_maps(run, wanted, set(used))
    run.raise_if_failed()
    _replace(run, bundle, bare, wanted, used)
    _wait(run, bundle.id, wanted)


def _strip_options(part: Element) -> Element:
    """Return a bundle part without its options, for `reset`. The container keeps its image."""
    kept = {"meta_attributes": ("id",), "network": (), "storage": (), **dict.fromkeys(_TYPES, ("image",))}
    if part.tag not in kept:
        return part
    return Element(part.tag, {name: value for name, value in part.attributes.items() if name in kept[part.tag]})


def _replace(run: Invocation, bundle: Element, base: Element, wanted: _BundleOptions, used: set[str]) -> None:
    """Apply the requested options to `base`, and store the result in place of the bundle."""
    container = find_container(base)
    if container is not None:
        base = _replace_part(base, container.with_attributes(_to_attribute_changes(wanted.container)))
    cib = run.cib.edit(bundle, _apply_options(base, wanted, used))
    if wanted.meta:
        now = get_resource(cib, bundle.id)
        cib = set_values_in_first_set(cib, now, "meta_attributes", wanted.meta.items())
    run.store(_apply_disabled(run, cib, bundle.id))


@command(
    "resource bundle update",
    "<bundle id> [container <option>=<value>...] [network <option>=<value>...] "
    "[port-map (add <option>=<value>...) | (delete|remove <id>...)]... "
    "[storage-map (add <option>=<value>...) | (delete|remove <id>...)]... [meta <name>=<value>...]",
    options="--force --wait -f",
    min_args=1,
)
def update(run: Invocation, words: list[str]) -> None:
    """Change a bundle. An empty value removes an option."""
    groups = _group_arguments(words[1:])
    ports, removed_ports = _parse_map_changes(groups.pop("port-map", []), "port-map")
    storage, removed_storage = _parse_map_changes(groups.pop("storage-map", []), "storage-map")
    wanted = _parse_options(groups)
    wanted.ports, wanted.removed_ports = ports, removed_ports
    wanted.storage, wanted.removed_storage = storage, removed_storage
    bundle, used = require_element(run.cib, "bundle", words[0]), collect_used_ids(run.cib)
    if wanted.container:
        bundle_validation.check_container_change(run, bundle, wanted.container)
    bundle_validation.check_network(run, wanted.network, bundle)
    _check_maps(run, wanted, set(used))
    for tag, label, ids in (
        ("port-mapping", "port-map", removed_ports),
        ("storage-mapping", "storage-map", removed_storage),
    ):
        for id in ids:
            _check_mapping(run, bundle, tag, label, id)
    run.raise_if_failed()
    _replace(run, bundle, bundle, wanted, used)
    wait_for(run, bundle.id)


def _parse_map_changes(groups: Sequence[list[str]], name: str) -> tuple[list[Options], list[str]]:
    """Parse `add <options>` and `delete <ids>` into new mappings and ids of mappings to remove."""
    new: list[Options] = []
    removed: list[str] = []
    for words in groups:
        if len(words) > 1 and words[0] == "add":
            new.append(parse_assignments(words[1:]))
        elif len(words) > 1 and words[0] in ("delete", "remove"):
            removed += words[1:]
        else:
            raise PcsUsageError(
                f"When using '{name}' you must specify either 'add' and options or either of 'delete' or 'remove' and "
                "id(s)"
            )
    return new, removed


def _check_mapping(run: Invocation, bundle: Element, tag: str, label: str, id: str) -> None:
    everywhere = [element for element in run.cib.configuration.walk() if element.id == id]
    if any(element.tag == tag and element.id == id for element in bundle.walk()):
        return
    if not everywhere:
        run.error(f"there is no {label} '{id}' in the bundle '{bundle.id}'")
    elif everywhere[0].tag == tag:
        run.error(f"{tag} '{id}' exists but does not belong to bundle '{bundle.id}'")
    else:
        run.error(f"'{id}' is not a {label}")


def check_accessible(run: Invocation, bundle: Element, id: str) -> None:
    """Report an error, unless forced, if the cluster could not reach a resource inside the bundle."""
    network = bundle.first("network")
    if network is None or not (network.get("control-port") or network.get("ip-range-start")):
        run.error_unless_forced(
            f"Resource '{id}' will not be accessible by the cluster inside bundle '{bundle.id}', at least one of "
            "bundle options 'control-port' or 'ip-range-start' has to be specified"
        )


def add_to_bundle(run: Invocation, cib: Cib, primitive: Element, id: str) -> Cib:
    """Return the CIB with a new primitive added to the bundle. Abort if the bundle already has a primitive."""
    bundle = require_element(run.cib, "bundle", id)
    check_accessible(run, bundle, primitive.id)
    run.raise_if_failed()
    if list_members(bundle):
        run.abort(
            f"bundle '{id}' already contains resource '{list_members(bundle)[0].id}', a bundle may contain at most one "
            "resource"
        )
    return cib.edit(bundle, bundle.with_child(primitive))
