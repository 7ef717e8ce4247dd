"""Validate bundle options."""

import re
from collections.abc import Mapping, Sequence

from hasim.simulator.tools.pcs.error_messages import (
    format_invalid_options,
    format_invalid_value,
    format_missing_options,
)
from hasim.simulator.tools.pcs.ids import find_new_id_error
from hasim.simulator.tools.pcs.invocation import Invocation, format_quoted_list

_CONTAINER = ("image", "masters", "network", "options", "promoted-max", "run-command", "replicas", "replicas-per-host")
_NETWORK = ("control-port", "host-interface", "host-netmask", "ip-range-start")
_PORT = ("id", "port", "internal-port", "range")
_STORAGE = ("id", "options", "source-dir", "source-dir-root", "target-dir")
_PORT_HINT = "a port number (1..65535)"
Options = Mapping[str, str]


def _is_within(text: str, low: int, high: int | None = None) -> bool:
    """Return whether a string is an integer between these limits."""
    return re.fullmatch(r"[+-]?\d+", text) is not None and int(text) >= low and (high is None or int(text) <= high)


def _check_names(run: Invocation, given: Options, known: Sequence[str], kind: str) -> None:
    unknown = [name for name in given if name not in known]
    if unknown:
        run.report_unknown(format_invalid_options(unknown, known, kind))


def _check_numbers(run: Invocation, given: Options) -> None:
    for name, low, hint in (
        ("masters", 0, "a non-negative integer"),
        ("promoted-max", 0, "a non-negative integer"),
        ("replicas", 1, "a positive integer"),
        ("replicas-per-host", 1, "a positive integer"),
    ):
        value = given.get(name)
        if value is not None and not _is_within(value, low):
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
    _check_numbers(run, promoted)
    _check_one_of(run, given, ("masters", "promoted-max"), "container")
    _check_numbers(run, {name: value for name, value in given.items() if name not in promoted})


def check_network(run: Invocation, given: Options) -> None:
    """Validate network options."""
    _check_names(run, given, _NETWORK, "network")
    port, mask = given.get("control-port"), given.get("host-netmask")
    if port is not None and not _is_within(port, 1, 65535):
        run.error(format_invalid_value("control-port", port, _PORT_HINT))
    if mask is not None and not _is_within(mask, 1, 32):
        run.error_unless_forced(format_invalid_value("host-netmask", mask, "a number of bits of the mask (1..32)"))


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
