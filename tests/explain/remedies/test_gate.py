"""Tests that the gate rejects each kind of lost protection, on every route that knows only a CIB."""

from collections.abc import Callable
from functools import partial

import pytest

from hasim.core import moves
from hasim.core.cib import Cib, Element
from hasim.explain.causes.resource import explain_resource, suggest_remedies
from hasim.explain.remedies import Remedy, changes, cib_edits
from hasim.explain.remedies.gate import Protection
from hasim.explain.scheduling.what_if import WhatIfScheduler
from hasim.importers.cib_explainer import CibExplainer
from tests.support.scheduler_inputs import NOW, cib, primitive

RULE = """<rsc_location id="rule" rsc="a"><rule id="r" score="-INFINITY">
<expression id="e" attribute="#uname" operation="eq" value="n9"/></rule></rsc_location>"""
APART = {"id": "apart", "rsc": "a", "with-rsc": "b", "score": "-INFINITY"}
EDITS: dict[str, tuple[Callable[[Cib], Cib], bool]] = {
    "preference": (partial(moves.add_move, resource="a", node="n2"), True),
    "ban": (partial(moves.add_ban, resource="a", node="n9"), False),
    "ban of a role": (partial(moves.add_ban, resource="a", node="n2", role="Promoted"), False),
    "rule": (partial(cib_edits.remove_element, id="rule"), False),
    "instance": (partial(cib_edits.set_meta_attribute, resource="b", name="target-role", value="Stopped"), False),
    "failover": (partial(cib_edits.put_constraint, constraint=Element("rsc_colocation", APART)), False),
}


@pytest.mark.parametrize("name", EDITS)
def test_gate_judges_an_edit(name: str) -> None:
    edit, is_allowed = EDITS[name]
    document = cib(primitive("a") + primitive("b"), RULE, running={"a": "n1", "b": "n2"})
    remedy = Remedy((changes.advise("move", {}, edit),))
    assert Protection(WhatIfScheduler(document, NOW)).allows(remedy) == is_allowed


@pytest.mark.parametrize(
    ("constraints", "count"), [("", 1), ('<rsc_colocation id="c" rsc="b" with-rsc="a" score="-INFINITY"/>', 0)]
)
def test_fix_that_would_stop_another_resource_is_not_offered_for_a_file(constraints: str, count: int) -> None:
    resources = primitive("a", target_role="Stopped") + primitive("b")
    document = cib(resources, constraints, nodes=["n1"], running={"b": "n1"})
    assert len(CibExplainer(document).why("a").remedies) == count
    assert len(explain_resource(document, NOW, "a").remedies) == count
    assert len(suggest_remedies(document, NOW, "a")) == count


def test_deleting_a_written_location_always_has_a_warning() -> None:
    document = cib(primitive("a"), '<rsc_location id="no" rsc="a" node="n1" score="-5"/>', nodes=["n1"])
    (remedy,) = CibExplainer(document).why("a").remedies
    assert (remedy.commands, remedy.risk) == (("crm configure delete no",), "protection")


def test_deleting_a_written_ban_comes_after_a_safe_fix() -> None:
    ban = '<rsc_location id="no" rsc="a" node="n1" score="-INFINITY"/>'
    remedies = CibExplainer(cib(primitive("a"), ban, offline=["n2"])).why("a").remedies
    kinds = [(remedy.changes[0].key, remedy.risk) for remedy in remedies]
    assert kinds == [("start-node", ""), ("remove-constraint", "protection")]
