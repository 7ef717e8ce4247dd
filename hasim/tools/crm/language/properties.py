"""The names and defaults of cluster properties, and the names of meta-attributes."""

from __future__ import annotations

from hasim.data import load_toml

PROPERTIES: dict[str, str | None] = {name: value or None for name, value in load_toml("crmsh")["properties"].items()}
"""The properties and defaults in the metadata of Pacemaker 2.1.5's daemons, in its order, or None for no default."""

WRITTEN_PROPERTIES = ("last-lrm-refresh",)
"""Properties that the cluster itself writes and that are in no daemon's metadata."""

META_ATTRIBUTES: dict[str, list[str]] = load_toml("crmsh")["meta"]
