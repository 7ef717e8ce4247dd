"""Tests for the explanations and remedies of resources that are active on several nodes."""

import pytest

from hasim.explain.causes.resource import explain_resource
from hasim.i18n import LANGUAGES
from tests.explain.cib_builders import NOW, build_cluster, build_history, build_primitive


@pytest.mark.parametrize(
    ("response", "fate"),
    [
        ("stop_start", "d will be stopped on n1 and n2 and then started only on n1"),
        ("stop_unexpected", "d will be stopped on n2 and keep running on n1"),
        ("stop_only", "d will be stopped on n1 and n2"),
        ("block", "d is blocked"),
    ],
)
def test_explanation_names_nodes_and_recovery(response: str, fate: str) -> None:
    cib = build_cluster(
        build_primitive("d"), {"n1": build_history("d"), "n2": build_history("d")}, {"multiple-active": response}
    )
    explanation = explain_resource(cib, NOW, "d")
    assert explanation.cause.startswith(fate)
    assert explanation.cause.endswith(f"d was found active on n1 and n2 at the same time (multiple-active={response}).")
    assert explanation.is_proven


@pytest.mark.parametrize("lang", LANGUAGES)
def test_blocked_group_has_one_remedy_per_node(lang: str) -> None:
    both = build_history("d") + build_history("e")
    group = f'<group id="g">{build_primitive("d")}{build_primitive("e")}</group>'
    explanation = explain_resource(
        build_cluster(group, {"n1": both, "n2": both}, {"multiple-active": "block"}), NOW, "g", lang=lang
    )
    assert explanation.is_proven
    assert {remedy.commands for remedy in explanation.remedies} == {
        ("crm resource refresh g n1",),
        ("crm resource refresh g n2",),
    }
