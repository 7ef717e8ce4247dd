"""The attributes with a fixed set of values, and the schema versions that allow each value.

The table reflects the RELAX NG schemas of Pacemaker 2.1.5. Later schemas are treated like the newest of these.
"""

import re
from collections.abc import Callable, Iterator
from functools import partial

from hasim.core.cib import Element
from hasim.core.cib.document import Cib
from hasim.core.cib.tree_search import search_tree
from hasim.data import load_table
from hasim.util.caching import cache_by_value

SchemaVersion = tuple[int, int]
_OLDEST, _NEWEST, _NEVER = (0, 0), (99, 0), (100, 0)

ENUMERATIONS: dict[str, dict[str, str]] = load_table("schema", "enumerated values")
"""The space-separated values that at least one schema version allows, keyed by element and attribute."""

_ADDED = {
    ("*", "Promoted"): (3, 7),
    ("*", "Unpromoted"): (3, 7),
    ("expression", "integer"): (3, 5),
    ("node", "remote"): (1, 3),
    ("op", "demote"): (3, 4),
    ("op", "restart-container"): (1, 2),
    ("op", "unfencing"): (1, 3),
    **{("primitive", name): (1, 2) for name in ("service", "systemd", "nagios")},
    **{("template", name): (2, 7) for name in ("service", "systemd", "nagios")},
}
_REMOVED = {("node", "normal"): (3, 0), **{("op", value): (3, 0) for value in ENUMERATIONS["op"]["requires"].split()}}


@cache_by_value(64)
def parse_schema_version(name: str) -> SchemaVersion:
    """Return the version of a schema such as ``pacemaker-3.9``. Other names count as newer than every release."""
    match = re.fullmatch(r"pacemaker-(\d+)\.(\d+)", name)
    return (int(match[1]), int(match[2])) if match else _NEWEST


def list_allowed_values(tag: str, attribute: str, version: SchemaVersion | None) -> tuple[str, ...]:
    """Return the values that a schema version allows for an attribute.

    If `version` is None, all versions are considered. The result is empty if the attribute is not an enumeration.

    Examples
    --------
    >>> list_allowed_values("expression", "type", (3, 4))
    ('string', 'number', 'version')
    """
    allowed = []
    for value in ENUMERATIONS.get(tag, {}).get(attribute, "").split():
        added = _ADDED.get((tag, value)) or _ADDED.get(("*", value), _OLDEST)
        removed = _REMOVED.get((tag, value), _NEVER)
        if version is None or added <= version < removed:
            allowed.append(value)
    return tuple(allowed)


def find_invalid_values(root: Element, version: SchemaVersion | None) -> Iterator[str]:
    """Yield a message for each enumerated attribute of a CIB whose value the schema version does not allow."""
    yield from _check_values(root, version)
    if (configuration := root.first("configuration")) is not None:
        yield from _make_value_search(version)(configuration)


@cache_by_value(4)
def _make_value_search(version: SchemaVersion | None) -> Callable[[Element], tuple[str, ...]]:
    return search_tree(partial(_check_values, version=version))


def _check_values(element: Element, version: SchemaVersion | None) -> Iterator[str]:
    tag = element.tag
    for name in ENUMERATIONS.get(tag, ()):
        value = element.get(name)
        if value is not None and value.strip() not in list_allowed_values(tag, name, version):
            yield f"element {tag}: Relax-NG validity error : Invalid attribute {name} for element {tag}"


def has_legacy_schema(cib: Cib) -> bool:
    """Return whether a CIB uses a Pacemaker 1.1 schema."""
    return parse_schema_version(cib.root.get("validate-with") or "") < (3, 0)
