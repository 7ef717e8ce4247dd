"""Tests that the real ``crm_simulate`` prints the sum of the remaining terms after a term's source is removed.

This holds as long as the other resources named in the breakdown do not move and no term appears or disappears as a side
effect. Otherwise, the new breakdown must match the real score.
"""

import random
import re
from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass, field
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from hasim.core.breakdown import ScoreIndex
from hasim.core.cib import Cib, Unsupported
from hasim.core.cib.score import parse_score
from hasim.core.scheduler import Decision, schedule
from hasim.core.scores import CauseKind, ScoreCause, sum_causes
from hasim.explain import ScoreBreakdown
from tests.explain.causes.scores.cause_removal import predict_score, remove_cause
from tests.support import list_recordings, require_program
from tests.support.cib_strategies import NOW, ClusterFeatures, clusters, make_settings
from tests.support.scheduler_oracle import run_real
from tests.support.score_corpus import corpus

SCORE = re.compile(r"(\S+) allocation score on (\S+): (\S+)")
KINDS = frozenset(CauseKind) - {
    CauseKind.LIMIT,  # Caused by the other instances of a clone.
    CauseKind.MULTIPLE_ACTIVE,  # A multiply active resource is stopped regardless of the configuration.
    CauseKind.REMOVED,  # A removed resource has no configuration left to remove.
    CauseKind.CAPACITY,  # Applied after the scores that the real program prints.
    CauseKind.FLOOR,
    CauseKind.LAUNCHER,
}
"""The kinds of score terms whose source can be removed."""


@dataclass(slots=True)
class BreakdownVerifier:
    """A verifier that compares score breakdowns with the real program before and after each term is removed."""

    path: Path
    tally: Counter[tuple[str, str]] = field(default_factory=Counter)

    def scores(self, cib: Cib) -> dict[tuple[str, str], int]:
        """Return the last score that the real program prints for each (resource, node)."""
        self.path.write_text(cib.text(), encoding="utf-8")
        lines = run_real("crm_simulate", ["-x", str(self.path), "-sQ"]).stdout.splitlines()
        matches = (SCORE.search(line) for line in lines)
        return {(match[1], match[2]): parse_score(match[3]) for match in matches if match is not None}

    def document(self, cib: Cib, now: int, chosen: Iterable[tuple[str, str]] | None = None) -> None:
        """Verify each term of the `chosen` (resource, node) breakdowns, or of all breakdowns by default.

        A breakdown is skipped if its total differs from the real score.
        """
        decision = schedule(cib, now, explain=True)
        index, real_scores = ScoreIndex(decision.scores), self.scores(cib)
        for resource, node in chosen if chosen is not None else list_pairs(decision):
            breakdown = index.get_breakdown(resource, node)
            if breakdown.score is None or real_scores.get((resource, node)) != breakdown.score:
                self.tally["", "other version"] += breakdown.score is not None
                continue
            assert sum_causes(breakdown.causes) == breakdown.score
            for cause in breakdown.causes:
                self.line(decision, breakdown, cause, now)

    def line(self, decision: Decision, breakdown: ScoreBreakdown, cause: ScoreCause, now: int) -> None:
        """Verify one term."""
        changed = remove_cause(decision.cluster, cause, breakdown.resource, breakdown.node)
        if changed is None:
            self.tally[cause.kind, "cannot go"] += 1
            return
        real_scores = self.scores(changed)
        if not real_scores:
            self.tally[cause.kind, "refused"] += 1
            return
        expected, actual = predict_score(breakdown, cause), real_scores.get((breakdown.resource, breakdown.node))
        if expected is not None and expected == actual:
            self.tally[cause.kind, "as predicted"] += 1
            return
        after = schedule(changed, now, explain=True)
        updated = ScoreIndex(after.scores).get_breakdown(breakdown.resource, breakdown.node)
        if updated.score != actual:  # Older Pacemaker versions number clone instances differently.
            assert decision.cluster.resource(breakdown.resource).in_clone is not None, (str(breakdown), cause, actual)  # type: ignore[union-attr]
            self.tally[cause.kind, "other version"] += 1
            return
        assert expected is None or _has_side_effects(decision, after, breakdown, updated, cause), (
            str(breakdown),
            cause,
            actual,
        )
        self.tally[cause.kind, "shifted"] += 1


def _has_side_effects(
    before: Decision, after: Decision, old: ScoreBreakdown, new: ScoreBreakdown, gone: ScoreCause
) -> bool:
    """Return whether other resources moved or other terms appeared."""
    if new.score is None:
        return True
    own = before.cluster.resource(old.resource)
    named = {cause.resource for _, cause in old.flatten() if cause.resource}
    if own is not None and own.in_clone is not None:
        named |= {leaf.id for leaf in own.top.leaves()} - {own.id}
    if own is not None and _list_active_nodes(before, own.id) != _list_active_nodes(after, own.id):
        return True
    if any(_list_assigned_nodes(before, name) != _list_assigned_nodes(after, name) for name in named):
        return True
    lines = {(cause.kind, cause.id, cause.resource, cause.detail) for cause in old.causes}
    return any((cause.kind, cause.id, cause.resource, cause.detail) not in lines for cause in new.causes)


def _list_active_nodes(decision: Decision, name: str) -> list[str]:
    resource = decision.cluster.resource(name)
    return [node.name for node in resource.active_on] if resource is not None else []


def _list_assigned_nodes(decision: Decision, name: str) -> list[str]:
    resource = decision.cluster.resource(name)
    return [node.name for node in resource.assigned_nodes] if resource is not None else []


def list_pairs(decision: Decision) -> list[tuple[str, str]]:
    """Return all (primitive, node) pairs."""
    return [(leaf.id, node.name) for leaf in decision.cluster.leaves() for node in decision.cluster.nodes]


def count_predicted(tally: Counter[tuple[str, str]]) -> int:
    """Return the number of terms that were predicted exactly."""
    return sum(count for (_, verdict), count in tally.items() if verdict == "as predicted")


@pytest.fixture
def verifier(tmp_path: Path) -> BreakdownVerifier:
    require_program("crm_simulate")
    return BreakdownVerifier(tmp_path / "cib.xml")


@pytest.mark.differential
@pytest.mark.exhaustive
def test_terms_match_crm_simulate_on_handwritten_clusters(verifier: BreakdownVerifier) -> None:
    for cib in corpus().values():
        verifier.document(cib.with_root_attributes({"execution-date": str(NOW)}), NOW)
    shown = {kind for (kind, verdict), count in verifier.tally.items() if verdict == "as predicted" and count}
    assert shown == {str(kind) for kind in KINDS}, verifier.tally
    assert count_predicted(verifier.tally) >= 100, (count_predicted(verifier.tally), verifier.tally)
    assert verifier.tally["", "other version"] < 5


@pytest.mark.differential
@pytest.mark.exhaustive
def test_terms_match_crm_simulate_on_generated_clusters(verifier: BreakdownVerifier) -> None:
    @make_settings(60)
    @given(clusters(ClusterFeatures(max_nodes=4, max_resources=4)), st.randoms(use_true_random=False))
    def check(cib: Cib, chance: random.Random) -> None:
        found = list_pairs(schedule(cib, NOW))
        verifier.document(cib, NOW, chance.sample(found, min(4, len(found))))

    check()
    lines = sum(count for (_, verdict), count in verifier.tally.items() if verdict in ("as predicted", "shifted"))
    assert count_predicted(verifier.tally) >= max(100, 0.85 * lines), verifier.tally


@pytest.mark.differential
@pytest.mark.exhaustive
@pytest.mark.unpublished
def test_terms_match_crm_simulate_on_recorded_clusters(verifier: BreakdownVerifier) -> None:
    recorded = [*list_recordings("real-cluster", "*/cib.xml"), *list_recordings("pacemaker-cts", "xml/*.xml")[::9]]
    chance = random.Random(1)
    for path in recorded:
        cib = Cib.parse(path.read_text(encoding="utf-8"))
        now = int(cib.root.get("execution-date") or NOW)
        cib = cib.with_root_attributes({"execution-date": str(now)})
        try:
            found = list_pairs(schedule(cib, now))
        except Unsupported:
            continue
        verifier.document(cib, now, chance.sample(found, min(6, len(found))))
    assert count_predicted(verifier.tally) >= 100, verifier.tally
