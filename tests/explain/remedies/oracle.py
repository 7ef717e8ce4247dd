"""The placement that the real ``crm_simulate`` reaches after a transition."""

from __future__ import annotations

import re
from collections import defaultdict
from pathlib import Path

from hasim.cib import Cib
from hasim.cib.xml import parse_xml
from tests.support.scheduler_oracle import run_real

_NEWER = re.compile(r'name="fencing-(enabled|action|timeout)"')
"""Options that were renamed in Pacemaker 3.0, whose new names the installed version may not recognize."""


def simulate_placement(cib: Cib, path: Path) -> dict[str, set[str]]:
    """Write the CIB to `path` and return the simulated nodes of each primitive; empty if the CIB is rejected.

    Exit status 1 means that some actions form a cycle; the others still run.
    """
    path.write_text(_NEWER.sub(r'name="stonith-\1"', cib.text()), encoding="utf-8")
    result = run_real("crm_simulate", ["-x", str(path), "-S", "--output-as=xml"])
    placement: dict[str, set[str]] = defaultdict(set)
    status = parse_xml(result.stdout).first("revised_cluster_status") if result.exit in (0, 1) else None
    for resource in status.walk() if status is not None else ():
        if resource.tag == "resource" and resource.get("role") != "Stopped":
            placement[resource.id.partition(":")[0]] |= {node.get("name") or "" for node in resource.all("node")}
    return placement
