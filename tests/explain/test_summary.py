"""Tests for the short start of an explanation."""

from itertools import takewhile

import pytest

from hasim import Session
from hasim.course.lessons import checkpoints
from hasim.explain.summary import MAX_LEAD_WIDTH, split_lead
from hasim.i18n import LANGUAGES
from hasim.i18n.display import measure_width
from hasim.lab.panels.explanation import render_answer


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "expected"),
    [
        (
            "pkill -9 httpd",
            (
                "The cluster restarted httpd on node1 at 09:00:05 because httpd was killed on node1. The monitor, which"
                " runs every 10 s, found the failure, and the fail count (1) was below migration-threshold (3)."
            ),
        ),
        (
            "crm resource stop vip",
            (
                "The cluster stopped httpd on node1 at 09:00:02 because vip was disabled. httpd must run with vip;"
                " vip is disabled (target-role=Stopped)."
            ),
        ),
        (
            "crm -w configure property maintenance-mode=true; pkill -9 httpd",
            (
                "httpd is down on node1 and is not restarted because it is unmanaged: the cluster is in maintenance"
                " mode (maintenance-mode=true)."
            ),
        ),
    ],
)
def test_panel_starts_with_the_summary_and_folds_the_rest(line: str, expected: str) -> None:
    session = Session("tutorial")
    session.run("node1", line)
    session.settle()
    shown, _, folded = render_answer(session, "httpd", "en").partition("<details")
    forecast = session.why("httpd").forecast
    assert shown.removesuffix(f"<p>{forecast}</p>").endswith(f'"hasim-cause">{expected}</p>')
    assert forecast in shown
    assert session.why("httpd").evidence[0] in folded
    for lang in LANGUAGES:
        assert measure_width(session.why("httpd", lang=lang).summary) <= 1.25 * MAX_LEAD_WIDTH


def test_long_second_sentence_is_folded() -> None:
    second = "あ" * MAX_LEAD_WIDTH + "。"
    assert split_lead(f"故障しました（理由。詳細）。{second}", "ja") == ("故障しました（理由。詳細）。", second)


def test_connected_remote_node_is_not_said_to_be_down() -> None:
    cells = checkpoints.parse_cells(checkpoints.get_builtin_path("19-remote", "crm").read_text(encoding="utf-8"))
    session = Session._from_header(cells[0].header)
    for data in (data for cell in takewhile(lambda cell: cell.id != "web-dies", cells) for data in cell.inputs):
        session.apply(data)
    assert session.running()["app"] == ["web1"]
    assert "are down" not in session.why("app").cause


def test_lead_does_not_end_by_announcing_a_reason() -> None:
    announcement, long = "次の理由で外れます。", f"{'長' * MAX_LEAD_WIDTH}。"
    assert split_lead(f"{announcement}{long}続き。", "ja") == (announcement + long, "続き。")
    assert split_lead(f"短い。{announcement}理由。", "ja") == ("短い。", f"{announcement}理由。")
