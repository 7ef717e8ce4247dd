"""Separate the output of ``crm_mon``, ``crm status``, and ``pcs status`` from a pasted configuration."""

import re
from typing import Final

from hasim.importers.crmsh import PROMPT
from hasim.importers.pcs_config import SECTION_START
from hasim.simulator.tools.crm.language.parser.statement import KEYWORDS

_START: Final = re.compile(
    r"[\s*]*(Cluster (name|Summary|Status):|Stack: |Current DC: |Last updated: |Status of pacemakerd:|Node List:"
    r"|Online: \[|Full [Ll]ist of [Rr]esources:|={12}$)"
)
_BODY: Final = re.compile(
    r"$|[\s*]|\d+ (\w+ ){1,2}configured|\S+\s+\(\S+:\S+\):|Node \S+( \(.*\))?:|\w+: \[|(Last change|Version|WARNING): "
    r"|No (stonith|(in)?active )|No resources|(Resource Group|\S+ Set): |(Failed [\w ]+|Node Attributes|WARNINGS"
    r"|(Daemon|PCSD) Status|Migration [Ss]ummary|(Ina|A)ctive [Rr]esources|Fencing History|Operations|Tickets):$"
)
_NODES: Final = re.compile(
    r"\b(?:Online|OFFLINE): \[(.*?)\]|\bNode (\S+)(?: \(\S+\))?: (?:online|standby|maintenance|pending|OFFLINE|UNCLEAN)"
)


def split_status(text: str) -> tuple[str, str]:
    """Return the status output in a text, and the remaining lines."""
    status: list[str] = []
    others: list[str] = []
    is_status = False
    for line in text.split("\n"):
        ends_status = line.lstrip().partition(" ")[0] in (*KEYWORDS, "pcs", "crm", "sudo") or PROMPT.match(line)
        is_status = is_status and not ends_status and not SECTION_START.match(line) and bool(_BODY.match(line))
        is_status = is_status or bool(_START.match(line))
        (status if is_status else others).append(line)
    return "\n".join(status), "\n".join(others)


def list_status_nodes(status: str) -> tuple[str, ...]:
    """Return the sorted names of the cluster nodes in status output."""
    names = (name for match in _NODES.findall(status) for name in "".join(match).split())
    return tuple(sorted({name for name in names if not name.startswith("(")}))
