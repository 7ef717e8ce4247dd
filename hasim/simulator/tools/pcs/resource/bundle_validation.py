"""Validate bundle options."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence

from hasim.core.cib import Element
from hasim.simulator.tools.pcs.config_text import find_container
from hasim.simulator.tools.pcs.error_messages import (
    format_invalid_options,
    format_invalid_value,
    format_missing_options,
)
from hasim.simulator.tools.pcs.ids import find_new_id_error
from hasim.simulator.tools.pcs.invocation import Invocation, format_quoted_list
from hasim.simulator.tools.pcs.lookup import list_members

_CONTAINER = ("image", "masters", "network", "options", "promoted-max", "run-command", "replicas", "replicas-per-host")
_NETWORK = ("control-port", "host-interface", "host-netmask", "ip-range-start")
_PORT = ("id", "port", "internal-port", "range")
_STORAGE = ("id", "options", "source-dir", "source-dir-root", "target-dir")
_PORT_HINT = "a port number (1..65535)"
Options = Mapping[str, str]


def format_unsupported_container(id: str) -> str:
    """Return the message for a bundle whose container type pcs does not support."""
    return (
        f"Bundle '{id}' uses unsupported container type, therefore it is not possible to set its container options. "
        "Supported container types are: 'docker', 'podman', 'rkt'"
    )


def _is_within(text: str, low: int, high: int | None = None) -> bool:
    """Return whether a string is an integer between these limits."""
    return re.fullmatch(r"[+-]?\d+", text) is not None and int(text) >= low and (high is None or int(text) <= high)


def _check_names(run: Invocation, given: Options, known: Sequence[str], kind: str) -> None:
    unknown = [name for name in given if name not in known]
    if unknown:
        run.report_unknown(format_invalid_options(unknown, known, kind))


def _check_numbers(run: Invocation, given: Options, *, empty: bool) -> None:
    for name, low, hint in (
        ("masters", 0, "a non-negative integer"),
        ("promoted-max", 0, "a non-negative integer"),
        ("replicas", 1, "a positive integer"),
        ("replicas-per-host", 1, "a positive integer"),
    ):
        value = given.get(name)
        if value is not None and not (empty and not value) and not _is_within(value, low):
            run.error(format_invalid_value(name, value, hint))


def _check_one_of(run: Invocation, given: Options, names: Sequence[str], kind: str) -> None:
    if all(name in given for name in names):
        run.error(f"Only one of {kind} options {format_quoted_list(names, ' and ')} can be used")


def _warn_of_masters(run: Invocation) -> None:
    run.warn_deprecated("container option 'masters' is deprecated and should not be used, use 'promoted-max' instead")


def _check_image(run: Invocation, given: Options) -> None:
    if given.get("image") == "":
        run.error("image cannot be empty, use image name")


def check_container(run: Invocation, given: Options) -> None:
    """Validate the options of a new bundle's containers."""
    _check_names(run, given, _CONTAINER, "container")
    if "image" not in given:
        run.error(format_missing_options(["image"], "container"))
    _check_image(run, given)
    _check_numbers_in_order(run, given)
    if "masters" in given:
        _warn_of_masters(run)


def _check_numbers_in_order(run: Invocation, given: Options) -> None:
    """Report invalid numeric container options in the same order as the real pcs."""
    promoted = {name: value for name, value in given.items() if name in ("masters", "promoted-max")}
    _check_numbers(run, promoted, empty=False)
    _check_one_of(run, given, ("masters", "promoted-max"), "container")
    _check_numbers(run, {name: value for name, value in given.items() if name not in promoted}, empty=False)


def check_container_change(run: Invocation, bundle: Element, given: Options) -> None:
    """Validate changes of the container options of an existing bundle."""
    container = find_container(bundle)
    if container is None:
        run.error(format_unsupported_container(bundle.id))
        return
    _check_names(run, {name: value for name, value in given.items() if value}, _CONTAINER, "container")
    _check_image(run, given)
    _check_numbers(run, given, empty=True)
    if given.get("masters") and given.get("promoted-max"):
        _check_one_of(run, given, ("masters", "promoted-max"), "container")
    if given.get("masters"):
        _warn_of_masters(run)
    for name, other in (("masters", "promoted-max"), ("promoted-max", "masters")):
        if given.get(name) and container.get(other) and given.get(other) != "":
            run.error(f"Cannot set container option '{name}' because container option '{other}' is already set")


def check_network(run: Invocation, given: Options, bundle: Element | None = None) -> None:
    """Validate network options. `bundle` is the bundle being updated, if any."""
    network = bundle.first("network") if bundle is not None else None
    known = given
    if bundle is not None and network is not None:
        known = {name: value for name, value in given.items() if value}
        _check_reachable(run, bundle, network, given)
    _check_names(run, known, _NETWORK, "network")
    port, mask = known.get("control-port"), known.get("host-netmask")
    if port is not None and not _is_within(port, 1, 65535):
        run.error(format_invalid_value("control-port", port, _PORT_HINT))
    if mask is not None and not _is_within(mask, 1, 32):
        run.error_unless_forced(format_invalid_value("host-netmask", mask, "a number of bits of the mask (1..32)"))


def _check_reachable(run: Invocation, bundle: Element, network: Element, given: Options) -> None:
    """Report an error, unless forced, if the change would make the bundle's resource unreachable for the cluster."""
    names = ("control-port", "ip-range-start")
    before = [name for name in names if network.get(name)]
    lost = before and all(given.get(name) == "" for name in before)
    gained = any(given.get(name) is not None for name in names if name not in before)
    if list_members(bundle) and lost and not gained:
        run.error_unless_forced(
            f"Resource '{list_members(bundle)[0].id}' will not be accessible "
            f"by the cluster inside bundle '{bundle.id}', "
            "at least one of bundle options 'control-port' or 'ip-range-start' has to be specified"
        )


def _check_id(run: Invocation, given: Options, kind: str, used: set[str]) -> None:
    id = given.get("id")
    if id is None:
        return
    problem = find_new_id_error(id, used, f"{kind} id")
    if problem:
        run.error(problem)
    used.add(id)


def _check_any_given(run: Invocation, given: Options, names: Sequence[str], kind: str) -> None:
    """Report an error if none of these options is given."""
    if not any(name in given for name in names):
        listed = " or ".join(f"'{name}'" for name in sorted(names))
        run.error(f"{kind} option {listed} has to be specified")


def check_ports(run: Invocation, maps: Sequence[Options], used: set[str]) -> None:
    """Validate port mappings; their ids are added to `used`."""
    for given in maps:
        _check_names(run, given, _PORT, "port-map")
        _check_id(run, given, "port-map", used)
        if "internal-port" in given and "port" not in given:
            run.error(
                "If port-map option 'internal-port' is specified, port-map option 'port' must be specified as well"
            )
        _check_any_given(run, given, ("port", "range"), "port-map")
        _check_one_of(run, given, ("port", "range"), "port-map")
        for name in ("port", "internal-port"):
            if name in given and not _is_within(given[name], 1, 65535):
                run.error(format_invalid_value(name, given[name], _PORT_HINT))
        if "range" in given and not _is_range(given["range"]):
            run.error_unless_forced(format_invalid_value("range", given["range"], "port-port"))


def _is_range(text: str) -> bool:
    return re.fullmatch(r"[0-9]+-[0-9]+", text) is not None and all(
        _is_within(bound, 1, 65535) for bound in text.split("-")
    )


def check_storage(run: Invocation, maps: Sequence[Options], used: set[str]) -> None:
    """Validate storage mappings; their ids are added to `used`."""
    for given in maps:
        _check_names(run, given, _STORAGE, "storage-map")
        _check_id(run, given, "storage-map", used)
        _check_any_given(run, given, ("source-dir", "source-dir-root"), "storage-map")
        _check_one_of(run, given, ("source-dir", "source-dir-root"), "storage-map")
        if "target-dir" not in given:
            run.error(format_missing_options(["target-dir"], "storage-map"))
