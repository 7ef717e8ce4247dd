"""Tests that crm_simulate matches the real 2.1.5 on injected changes.

The comparison covers the exit status, the resulting CIB, and the transition graph (each action with its ID, attributes,
and inputs). Text output and scores are excluded, because hasim follows a later release.
"""

import re
import shlex
import subprocess
from collections import Counter
from collections.abc import Iterator
from pathlib import Path, PurePath

import pytest

from hasim.core.cib import Element, parse_xml
from tests.simulator.tools.pacemaker import tool_sequences
from tests.simulator.tools.runner import ENVIRONMENT, HOME, PATH, SimulatedTools
from tests.support import oracle_cache, require_program

SHORT = {"fc": "fail-count", "lf": "last-failure"}
PAIRS = {f"status-1-{short}": f"status-1-{name}-httpd.monitor_10000" for short, name in SHORT.items()}
CHANGES = (
    *("-u node3", "-d node1", "-f node2", "-g site", "-r site", "-b site", "-e site", "-g other", "-r nosuch"),
    *("-w true", "-w false", "-u new1", "-d node1 -d node2"),
    *("-i vip_monitor_10000@node1=7", "-i vip_monitor_10000@node1=9", "-i httpd_monitor_10000@node1=7"),
    *("-i fs_start_0@node2=1", "-i vip_stop_0@node1=1", "-i vip_start_0@node2=0:1", "-i vip_cancel_10000@node1=0"),
    *("-i state_monitor_10000@node1=8", "-i ping_monitor_10000@node2=1", "-i unit_monitor_0@node3=7 -u node3"),
    *("-i nosuch_monitor_0@node1=0", "-i vip_monitor_10000@node1=bad", "-i vip", "-F vip"),
    *("-F vip_stop_0@node1=1 -d node1", "-F httpd_start_0@node2=1 -f node1"),
    *("-i fs_monitor_20000@node1=7 -F fs_stop_0@node1=1", "-t '2025-01-01 00:00:00'", "-t bad", "-a", "-A", "-c"),
    *("-s", "-U", "-Q", "--output-as=bogus", "--nosuch", "-d"),
)
MODES = ("-I out.xml", "-S -O out.xml", "-R -G out.xml", "-X")
_DATED = "last-rc-change|last-run|exec-time|queue-time|execution-date|last-granted"
_INNER = "crm-debug-origin|op-digest|crm_feature_set|transition-key|transition-magic|call-id"
_LOADED = "rsc-id|epoch|num_updates"


def cib() -> str:
    """Return the initial CIB of the tool sequences, with the fail count IDs that a real cluster would use."""
    text = tool_sequences.cib()
    for short, full in PAIRS.items():
        text = text.replace(f'"{short}"', f'"{full}"')
    return text


def normalize_document(text: str | None) -> object:
    """Return the elements of a CIB or graph without timestamps and release-specific attributes.

    2.1.5 increments version numbers, tags failed operations with their resource and node, and sets the fail count to 1
    after a fatal failure.
    """
    if text is None:
        return None
    text = re.sub(rf' ({_DATED}|{_INNER}|{_LOADED})="[^"]*"', "", text)
    text = re.sub(r'(<lrm_rsc_op[^>]*?) (uname|on_node)="[^"]*"', r"\1", text)
    text = re.sub(r'(name="fail-count-[^"]*_0" value=")(1|INFINITY)"', r"\1FATAL\"", text)
    text = re.sub(r'value="1[67]\d{8}"', 'value="NOW"', text)
    root = parse_xml(text)
    if root.tag == "transition_graph":
        return Counter(synapse for each in root.all("synapse") for synapse in synapses(each))
    return Counter((element.tag, *sorted(element.attributes.items())) for element in root.walk())


def synapses(synapse: Element) -> Iterator[object]:
    """Yield each action of a synapse with its attributes and the IDs of its inputs."""
    inputs = sorted(child.id for trigger in synapse.walk() if trigger.tag == "trigger" for child in trigger.children)
    for action in (child for actions in synapse.all("action_set") for child in actions.children):
        below = [(child.tag, *sorted(child.attributes.items())) for child in action.children]
        yield action.tag, tuple(sorted(action.attributes.items())), tuple(below), synapse.get("priority"), tuple(inputs)


def read(path: Path) -> str | None:
    return path.read_text(encoding="utf-8") if path.exists() else None


def read_simulated(files: SimulatedTools, path: PurePath) -> str | None:
    try:
        return files.files.read(str(path))
    except OSError:
        return None


def run_real_on_cib(line: str, cib_text: str, folder: Path) -> tuple[subprocess.CompletedProcess[str], SimulatedTools]:
    """Run the real program on a CIB. Return its result and a `SimulatedTools` instance with the same initial CIB."""
    (folder / "cib.xml").write_text(cib_text, encoding="utf-8")
    require_program("crm_simulate")
    done = oracle_cache.run_cached_program(shlex.split(line), [folder], {**ENVIRONMENT, "PATH": PATH}, folder=folder)
    ours = SimulatedTools(folder)
    ours.files.write(f"{folder}/cib.xml", cib_text)
    return done, ours


@pytest.mark.differential
@pytest.mark.exhaustive(sample=14)
@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize("change", CHANGES)
def test_scenario_matches_real_tool(change: str, mode: str, tmp_path: Path) -> None:
    line = f"crm_simulate -x cib.xml {mode} {change}"
    done, ours = run_real_on_cib(line, cib(), tmp_path)
    assert ours.run(line).status == done.returncode
    for name in ("out.xml", "cib.xml"):
        assert normalize_document(read_simulated(ours, tmp_path / name)) == normalize_document(read(tmp_path / name)), (
            name
        )


@pytest.mark.parametrize("change", ["-d nosuch", "-f nosuch", "-i vip_monitor_0@nosuch=0"])
def test_unknown_node_is_rejected(change: str) -> None:
    ours = SimulatedTools()
    ours.files.write(f"{HOME}/cib.xml", cib())
    assert ours.run(f"crm_simulate -x cib.xml -S {change}").status == 105


def test_quorum_option_is_written_to_saved_cib() -> None:
    ours = SimulatedTools()
    ours.files.write(f"{HOME}/cib.xml", cib())
    assert ours.run("crm_simulate -x cib.xml -q false -I out.xml -Q").status == 0
    assert 'have-quorum="false"' in ours.files.read(f"{HOME}/out.xml")


def test_output_to_writes_file() -> None:
    ours = SimulatedTools()
    result = ours.run(f"crm_simulate -L --output-to={HOME}/said.txt")
    assert (result.status, result.out) == (0, "")
    assert "Current cluster status" in ours.files.read(f"{HOME}/said.txt")
