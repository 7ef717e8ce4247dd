"""The editions of the rules that all tasks share, and of the simulator. A session keeps those with which it began."""

from collections.abc import Mapping
from typing import Any, Final

from hasim._version import __version__

RULES_KEY: Final = "rules"
"""The header key of the edition. An attempt under the first one lacks it."""
RULES_EDITION: Final = "2"
FIRST_SIMULATOR_KEY: Final = "first_simulator"
"""The header key that is true for a session that hasim 0.3.0 or earlier began. See `Machine.is_first_edition`."""
_SIMULATOR_SUFFIX: Final = "+2"
"""What follows the version in a checksum, unless the first edition of the simulator ran the input."""


def has_first_rules(header: Mapping[str, Any]) -> bool:
    """Return whether a header is that of an attempt from hasim 0.2.0 or earlier."""
    return "revision" in header and RULES_KEY not in header


def format_checksum(fingerprint: str, *, is_first_edition: bool) -> str:
    """Return the checksum of an input, such as ``0.3.0+2 5c1f0a22``."""
    suffix = "" if is_first_edition else _SIMULATOR_SUFFIX
    return f"{__version__}{suffix} {fingerprint}"


def parse_checksum(checksum: str) -> tuple[str, str]:
    """Return the version of hasim and the fingerprint in a checksum. Both are empty for a new input."""
    version, _, fingerprint = checksum.rpartition(" ")
    return version.removesuffix(_SIMULATOR_SUFFIX), fingerprint


def is_from_first_simulator(checksum: str) -> bool:
    """Return whether the first edition of the simulator wrote a checksum."""
    return f"{_SIMULATOR_SUFFIX} " not in checksum


def set_simulator(header: Mapping[str, Any], *, is_first_edition: bool) -> dict[str, Any]:
    """Return a copy of a header that selects an edition of the simulator."""
    if is_first_edition:
        return {**header, FIRST_SIMULATOR_KEY: True}
    return {name: value for name, value in header.items() if name != FIRST_SIMULATOR_KEY}


def copy_simulator(header: Mapping[str, Any], source: Mapping[str, Any]) -> dict[str, Any]:
    """Return a copy of a header that selects the same edition of the simulator as `source`."""
    return set_simulator(header, is_first_edition=source.get(FIRST_SIMULATOR_KEY) is True)
