"""A resource that is active on several nodes at once: the answer says so, and what becomes of it."""

from __future__ import annotations

import pytest

from hasim.explain.resource import explain_resource
from hasim.i18n import LANGUAGES
from tests.explain.cib_builders import NOW, build_cluster, build_history, build_primitive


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
    cib = build_cluster(
        build_primitive("d"), {"n1": build_history("d"), "n2": build_history("d")}, {"multiple-active": response}
    )
    answer = explain_resource(cib, NOW, "d")
    assert answer.cause.startswith(fate)
    assert answer.cause.endswith(f"d was found active on n1 and n2 at the same time (multiple-active={response}).")
    assert answer.is_proven


@pytest.mark.parametrize("lang", LANGUAGES)
def test_a_blocked_group_is_freed_by_stopping_it_on_one_node(lang: str) -> None:
    both = build_history("d") + build_history("e")
    group = f'<group id="g">{build_primitive("d")}{build_primitive("e")}</group>'
    answer = explain_resource(
        build_cluster(group, {"n1": both, "n2": both}, {"multiple-active": "block"}), NOW, "g", lang=lang
    )
    assert answer.is_proven
    assert {each.commands for each in answer.remedies} == {
        ("crm resource refresh g n1",),
        ("crm resource refresh g n2",),
    }
