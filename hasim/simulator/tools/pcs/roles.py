"""Convert between the role names Promoted and Unpromoted and the legacy Master and Slave (schemas before 3.7)."""

import re

from hasim.core.cib import Cib

_NEWER = {"Master": "Promoted", "Slave": "Unpromoted"}
_OLDER = {newer: older for older, newer in _NEWER.items()}


def modernize_role(role: str) -> str:
    """Return the newer name of a role."""
    return _NEWER.get(role, role)


def restore_legacy_roles(text: str) -> str:
    """Replace Promoted and Unpromoted with the legacy role names in a constraint listing."""
    return re.sub(
        r"(role[:=] ?|^  )(Promoted|Unpromoted)\b", lambda match: match[1] + _OLDER[match[2]], text, flags=re.M
    )


def format_attribute_value(name: str, value: str) -> str:
    """Format an attribute value as pcs does, converting legacy role names to their current names."""
    return modernize_role(value) if name in ("role", "rsc-role", "with-rsc-role") else value


def get_schema_role(cib: Cib, role: str) -> str:
    """Return the name that the CIB's schema uses for a role."""
    return modernize_role(role) if get_schema_version(cib) >= (3, 7) else _OLDER.get(role, role)


def get_schema_version(cib: Cib) -> tuple[int, int]:
    """Return the version of a CIB's schema, or (0, 0) if the schema has no version number."""
    major, _, minor = (cib.root.get("validate-with") or "").removeprefix("pacemaker-").partition(".")
    return (int(major), int(minor)) if major.isdecimal() and minor.isdecimal() else (0, 0)
