"""Tests for line-based text diffs."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from hasim.lab.widgets.text_diff import DiffLine, diff_lines, render_diff

TEXTS = st.lists(st.text("ab <&", max_size=4), max_size=8).map("\n".join)


@pytest.mark.slow
@given(TEXTS, TEXTS)
def test_both_texts_can_be_reconstructed_from_diff(before: str, after: str) -> None:
    lines = diff_lines(before, after)
    assert [each.text for each in lines if each.sign != "+"] == before.splitlines()
    assert [each.text for each in lines if each.sign != "-"] == after.splitlines()
    assert all(0 <= a < b <= len(each.text) for each in lines for a, b in each.marks)


def test_changed_line_marks_differing_characters() -> None:
    assert diff_lines("keep\nvalue=3", "keep\nvalue=25") == [
        DiffLine(" ", "keep"),
        DiffLine("-", "value=3", ((6, 7),)),
        DiffLine("+", "value=25", ((6, 8),)),
    ]


def test_html_shows_signs_and_context_lines() -> None:
    before = "\n".join(f"<{number}>" for number in range(20))
    shown = render_diff(diff_lines(before, before.replace("<10>", "<ten>")))
    assert "- &lt;<b>10</b>&gt;" in shown
    assert "+ &lt;<b>ten</b>&gt;" in shown
    assert "&lt;8&gt;" in shown
    assert "&lt;7&gt;" not in shown
    assert render_diff(diff_lines(before, before)) == ""
