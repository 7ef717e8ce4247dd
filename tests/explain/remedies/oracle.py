"""Compute the placement after a transition with the real ``crm_simulate``."""

import re
from collections import defaultdict
from pathlib import Path

from hasim.core.cib import Cib
from hasim.core.cib.xml import parse_xml
from tests.support.scheduler_oracle import run_real

_NEWER = re.compile(r'name="fencing-(enabled|action|timeout)"')
"""A pattern for the option names introduced in Pacemaker 3.0, which the installed version may not recognize."""


def simulate_placement(cib: Cib, path: Path) -> dict[str, set[str]]:
    """Write the CIB to `path`, run ``crm_simulate``, and return the nodes on which each primitive runs.

    The result is empty if the CIB is rejected. Exit status 1 means that some actions form a cycle, but the remaining
    actions still run.
    """
    path.write_text(_NEWER.sub(r'name="stonith-\1"', cib.text()), encoding="utf-8")
    result = run_real("crm_simulate", ["-x", str(path), "-S", "--output-as=xml"])
    placement: dict[str, set[str]] = defaultdict(set)
    status = parse_xml(result.stdout).first("revised_cluster_status") if result.exit in (0, 1) else None
    for resource in status.walk() if status is not None else ():
        if resource.tag == "resource" and resource.get("role") != "Stopped":
            placement[resource.id.partition(":")[0]] |= {node.get("name") or "" for node in resource.all("node")}
    return placement
