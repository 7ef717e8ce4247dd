"""The names and defaults of cluster properties, and the names of meta-attributes."""

from hasim.core.properties import NOT_IN_1_1
from hasim.data import load_toml
from hasim.simulator.linux.programs.context import ProgramContext

PROPERTIES: dict[str, str | None] = {name: value or None for name, value in load_toml("crmsh")["properties"].items()}
"""Maps each property in Pacemaker 2.1.5's daemon metadata, in order, to its default value or None."""

WRITTEN_PROPERTIES = ("last-lrm-refresh",)
"""Properties that the cluster sets itself and that do not appear in any daemon's metadata."""

META_ATTRIBUTES: dict[str, list[str]] = load_toml("crmsh")["meta"]


def list_properties(context: ProgramContext) -> list[str]:
    """Return the names in `PROPERTIES` that the release of a program has."""
    if context.dialect.has_priority_fencing or context.is_first_edition:
        return list(PROPERTIES)
    return [name for name in PROPERTIES if name not in NOT_IN_1_1]
