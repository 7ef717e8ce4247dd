"""Run the cases in this folder with hasim's scheduler, and confirm their expected results with the real one."""

from collections.abc import Iterable
from pathlib import Path

import pytest

from hasim.core.cib import Element, parse_xml
from hasim.core.scheduler import schedule
from hasim.core.scheduler.summary_text import format_summary
from hasim.core.scores import sum_causes
from hasim.simulator.tools.pacemaker.crm_simulate.graph_output import render_transition_xml
from tests.support import require_program
from tests.support.rule_cases import RuleCase, build_cib, describe_graph, describe_scores, load_cases
from tests.support.scheduler_inputs import NOW
from tests.support.scheduler_oracle import get_real_version, run_real

CASES = [pytest.param(case, id=case.name) for case in load_cases()]


def describe(summary: Iterable[str], scores: list[str], graph: Element) -> dict[str, object]:
    return {
        "summary": [" ".join(line.split()) for line in summary],
        "scores": describe_scores(scores),
        "graph": describe_graph(graph),
    }


def run_hasim(case: RuleCase) -> dict[str, object]:
    decision = schedule(build_cib(case), NOW, explain=True)
    for record in decision.scores:
        assert sum_causes(record.causes) == record.score, record
    scores = [record.text() for record in decision.scores]
    return describe(format_summary(decision.summary), scores, parse_xml(render_transition_xml(decision.graph)))


def run_pacemaker(case: RuleCase, program: str, folder: Path) -> dict[str, object]:
    cib, graph = folder / "cib.xml", folder / "graph.xml"
    cib.write_text(build_cib(case).text(), encoding="utf-8")
    result = run_real(program, ["--xml-file", str(cib), "--run", "--show-scores", "--save-graph", str(graph)])
    assert result.exit == 0, result.stderr
    # The summary follows the last score. Pacemaker 2.1.5 gives it neither a title nor bullets.
    summary = result.stdout.rpartition(" score ")[2].splitlines()[1:]
    rows = [line.lstrip(" *") for line in summary if line not in ("", "Transition Summary:")]
    return describe(rows, result.stdout.splitlines(), parse_xml(graph.read_text(encoding="utf-8")))


def assert_parts_match(actual: dict[str, object], case: RuleCase, parts: Iterable[str]) -> None:
    for part in parts:
        # A case lists the actions of its graph in the order in which they can run.
        expected = sorted(case.expect[part]) if part == "graph" else case.expect[part]
        assert actual[part] == expected, f"wrong {part} for:\n{case.config}status: {case.status}"


@pytest.mark.parametrize("case", CASES)
def test_rule(case: RuleCase) -> None:
    assert_parts_match(run_hasim(case), case, case.expect)


@pytest.mark.differential
@pytest.mark.exhaustive(sample=40)
@pytest.mark.parametrize("case", CASES)
def test_rule_holds_in_pacemaker(case: RuleCase, tmp_path: Path) -> None:
    program = require_program("crm_simulate")
    parts = set(case.expect)
    if get_real_version(program).startswith("2."):
        parts -= set(case.changed_since_2_1_5)
    if not parts:
        pytest.skip("not applicable: this rule has changed since Pacemaker 2.1.5")
    assert_parts_match(run_pacemaker(case, program, tmp_path), case, parts)
