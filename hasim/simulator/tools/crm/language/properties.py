"""The names and defaults of cluster properties, and the names of meta-attributes."""

from hasim.data import load_toml

PROPERTIES: dict[str, str | None] = {name: value or None for name, value in load_toml("crmsh")["properties"].items()}
"""Maps each property in Pacemaker 2.1.5's daemon metadata, in order, to its default value or None."""

WRITTEN_PROPERTIES = ("last-lrm-refresh",)
"""Properties that the cluster sets itself and that do not appear in any daemon's metadata."""

META_ATTRIBUTES: dict[str, list[str]] = load_toml("crmsh")["meta"]
