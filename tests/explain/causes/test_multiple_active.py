"""A resource that is active on several nodes at once: the answer says so, and what becomes of it."""

from __future__ import annotations

import pytest

from hasim.explain.resource import why
from hasim.i18n import LANGUAGES
from tests.explain.cib_builders import NOW, cluster, history, primitive


@pytest.mark.parametrize(
    ("response", "fate"),
    [
        ("stop_start", "d is to be stopped on n1 and n2, then started on n1 only"),
        ("stop_unexpected", "d is to be stopped on n2 and stays on n1"),
        ("stop_only", "d is to be stopped on n1 and n2"),
        ("block", "d is blocked"),
    ],
)
def test_the_answer_says_that_it_runs_twice_and_what_is_done_about_it(response: str, fate: str) -> None:
    cib = cluster(primitive("d"), {"n1": history("d"), "n2": history("d")}, {"multiple-active": response})
    answer = why(cib, NOW, "d")
    assert answer.cause.startswith(fate)
    assert answer.cause.endswith(f"d was found active on n1 and n2 at the same time (multiple-active={response}).")
    assert answer.proven


@pytest.mark.parametrize("lang", LANGUAGES)
def test_a_blocked_group_is_freed_by_stopping_it_on_one_node(lang: str) -> None:
    both = history("d") + history("e")
    group = f'<group id="g">{primitive("d")}{primitive("e")}</group>'
    answer = why(cluster(group, {"n1": both, "n2": both}, {"multiple-active": "block"}), NOW, "g", lang=lang)
    assert answer.proven
    assert {each.commands for each in answer.remedies} == {
        ("crm resource refresh g n1",),
        ("crm resource refresh g n2",),
    }
