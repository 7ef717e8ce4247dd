"""Compare the real and the simulated crm_mon on a CIB file, with various option sets."""

import difflib
import re
import shlex
import time
from collections.abc import Callable
from pathlib import Path

from hasim.core.cib import Unsupported
from hasim.simulator.tools.common.cib_file import CibFile
from tests.simulator.tools.pacemaker.harness import run_tool
from tests.support import oracle_cache, require_program

__all__ = ["OPTION_SETS", "diff_output", "fill_in_names"]

OPTION_SETS = (
    *("-1", "-1 -r", "-1 -A", "-1 -f", "-1 -n", "-1 -nr", "-1 -o", "-1 -ot", "-1 -D", "-1 -b", "-1 -br", "-1 -bn"),
    *("-1 -bnr", "-1 -R", "-1 -RrAf", "-1 -Rn", "-1 -Rnr", "-1 -Rot", "-1 -rL", "-1 -c", "-1 -s", "-s", "-1 -bR"),
    *("-1 -brR", "-1 -nbR", "-1 --include=all", "-1 -r --include=all", "-1 -R --include=all -r", "-1 -i 5"),
    *("-1 --include=none,nodes", "-1 --exclude=all --include=options", "-1 -rn --exclude=nodes", "-N -1 -r"),
    *("-1 -m3", "-1 -m0", "-1 -L cli", "-1 --output-as=text -r", "-1 -Q -r", "-1 -f -o", "-1 -j", "-1 -V -r"),
    *("-1 --include=failcounts -R", "-1 --exclude=summary", "-1 --include=none,bans:cli,attributes -R"),
    *("--output-as=xml", "-X", "--output-as=xml -n", "--output-as=xml --include=none,resources", "-1 -X -rnRfb"),
    *("--output-as=xml --exclude=nodes,operations", "--output-as=xml -D", "-1 --node={node}", "-1 -r --node={node} -A"),
    *("-1 -n --node={node}", "-1 --output-as=xml --node={node}", "-1 --resource={resource}"),
    *("-1 -r --resource={resource}", "-1 -rn --resource={resource}", "--output-as=xml --resource={resource}"),
    *("-1 -Rr --resource={resource}", "-1 -b --node={node}", "-1 -rf --node=nosuch", "-1 -r --resource=nosuch"),
    "-X --resource=nosuch --node=nosuch",
)
"""The option sets to compare. `{node}` and `{resource}` are replaced with names from the CIB."""


DIFFERENCES: dict[str, Callable[[str, str], bool]] = {
    # 2.1.5 resets globally-unique when it reaches a member whose agent does not support instances, but the earlier
    # members of the last instance keep their numbers.
    "the-last-group-stays-unique": lambda text, line: (
        re.search("xml|-X|-[a-z1]*R", line) is not None
        and re.search("<(clone|master)[^>]*>[^{]*<group", text) is not None
        and re.search("globally-unique|force", text) is not None
        and re.search('class="(lsb|systemd|service|upstart|nagios)"', text) is not None
    ),
    # Later releases ignore Heartbeat's ping nodes.
    "ping-nodes": lambda text, line: re.search('<node [^>]*type="ping"', text) is not None,
    # Later releases write timestamps instead of booleans and omit node names, which only hasim can read.
    "states-of-later-releases": lambda text, line: (
        re.search('in_ccm="[0-9]{6}|<node_state id="[^"]*" in_ccm', text) is not None
    ),
}
"""Maps each known difference to a predicate that takes the CIB text and the command line."""


def fill_in_names(options: str, text: str, turn: int) -> str:
    """Replace the placeholders in `options` with node and resource names from the CIB. `turn` selects the names."""
    nodes = re.findall(r'<node [^>]*uname="([^"]+)"', text) or ["nosuch"]
    resources = re.findall(r'<(?:primitive|group|clone|master|bundle) [^>]*?\bid="([^"]+)"', text) or ["nosuch"]
    node, resource = nodes[turn % len(nodes)], resources[turn % len(resources)]
    return options.format(node=shlex.quote(node), resource=shlex.quote(resource))


def _mask_dates(text: str) -> str:
    return re.sub(r'(Last updated: |last_update time="|Last updated: </span><span>).*', r"\1", text)


def _run_real(path: Path, line: str) -> tuple[int, str]:
    """Return the real tool's exit status and output. The status is a negative signal number after a crash or hang."""
    environment = {"CIB_file": str(path), "PATH": "/usr/sbin:/usr/bin", "TZ": "UTC", "LC_ALL": "C.UTF-8"}
    require_program("crm_mon")
    done = oracle_cache.run_cached_program(["crm_mon", *shlex.split(line)], [path], environment, timeout=30)
    return done.returncode, _mask_dates(done.stdout)


def _run_simulated(path: Path, line: str) -> tuple[int, str]:
    try:
        ran = run_tool(f"crm_mon {line}", CibFile(path.read_text(encoding="utf-8")), now=int(time.time()))
    except Unsupported as refusal:
        return 3, f"refused: {refusal}"
    return ran.status, _mask_dates(ran.out)


def diff_output(path: Path, line: str) -> str:
    """Return the lines that differ, or "" if the outputs match or if the real tool crashes or hangs."""
    theirs, ours = _run_real(path, line), _run_simulated(path, line)
    if (
        ours == theirs
        or theirs[0] < 0
        or any(holds(path.read_text(encoding="utf-8"), line) for holds in DIFFERENCES.values())
    ):
        return ""
    pieces = theirs[1].split("\n"), ours[1].split("\n")
    lines = [f"exit status: real {theirs[0]}, ours {ours[0]}"] if theirs[0] != ours[0] else []
    return "\n".join([*lines, *difflib.unified_diff(*pieces, "real", "ours", n=0, lineterm="")])
