"""`pcs resource bundle`: bundles, which run a resource in containers."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from hasim.core.cib import Cib, Element
from hasim.simulator.tools.pcs.arguments import group_by_keyword, parse_assignments
from hasim.simulator.tools.pcs.cib_edits import make_nvset, set_values_in_first_set
from hasim.simulator.tools.pcs.command_registry import command, register_unsupported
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
    """The bundle options given on the command line, by section."""

    container: Options = field(default_factory=dict)
    network: Options = field(default_factory=dict)
    meta: Options = field(default_factory=dict)
    ports: list[Options] = field(default_factory=list)
    storage: list[Options] = field(default_factory=list)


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
    ports = []
    for options in wanted.ports:
        number = options.get("port") or options.get("range", "")
        base_id = sanitize_id(f"{bundle.id}-port-map-{number}")
        ports.append(_build_mapping("port-mapping", options, base_id, used))
    network = Element("network", {}, tuple(ports)).with_attributes(_to_attribute_changes(wanted.network))
    if network.attributes or ports:
        bundle = bundle.with_child(network)
    storage = [_build_mapping("storage-mapping", each, f"{bundle.id}-storage-map", used) for each in wanted.storage]
    if storage:
        bundle = bundle.with_child(Element("storage", {}, tuple(storage)))
    return bundle


def _build_mapping(tag: str, options: Options, base_id: str, used: set[str]) -> Element:
    given = {**options} if "id" in options else {**options, "id": make_unique_id(base_id, used)}
    used.add(given["id"])
    return Element(tag).with_attributes(_to_attribute_changes(given))


def _apply_disabled(run: Invocation, cib: Cib, id: str) -> Cib:
    """Return the CIB with the bundle's target-role set to Stopped if `--disabled` was given."""
    if "--disabled" not in run.options:
        return cib
    bundle = get_resource(cib, id)
    return set_values_in_first_set(cib, bundle, "meta_attributes", [("target-role", "Stopped")])


def _wait(run: Invocation, id: str, wanted: _BundleOptions) -> None:
    wait_for(run, id, running="--disabled" not in run.options and wanted.meta.get("target-role") != "Stopped")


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


register_unsupported("resource bundle reset|update", "Change a bundle.", "--force --disabled --wait -f")
