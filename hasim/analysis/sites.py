"""Machines that stand in one place, and can so be lost together: as node attributes such as ``site=tokyo`` tell."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Mapping
from typing import Final

from hasim.cib import Cib

_PLACE: Final = re.compile(
    r"(?:^|[-_.])(?:site|data-?cent(?:er|re)|dc|zone|az|region|location|building|room|rack)$", re.I
)
"""Names of node attributes that say where a machine stands. Others, such as a role, say nothing of that."""


def sites(known: Cib | None, machines: Collection[str]) -> Mapping[str, tuple[str, ...]]:
    """The machines of each place, by ``attribute=value``: where several of them stand, but not all."""
    found: dict[str, list[str]] = defaultdict(list)
    for node in known.nodes.all("node") if known is not None else ():
        pairs = (pair for block in node.all("instance_attributes") for pair in block.all("nvpair"))
        for pair in pairs:
            if _PLACE.search(pair.get("name") or "") and node.get("uname") in machines:
                found[f"{pair.get('name')}={pair.get('value')}"].append(node.get("uname") or "")
    return {place: tuple(names) for place, names in found.items() if 1 < len(names) < len(machines)}
