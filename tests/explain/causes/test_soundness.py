"""Tests that removing the reported causes solves the problem, both in hasim and in the real ``crm_simulate``."""

import os
import random
from itertools import islice
from pathlib import Path

import pytest
from hypothesis import given

from hasim.core.cib import Cib, CibError
from hasim.core.scheduler import schedule
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.core.scheduler.version_policy import VersionPolicy
from hasim.explain.causes.resource import _list_problems, explain_resource
from hasim.explain.scheduling.transition_prediction import TransitionPrediction
from hasim.importers.scheduler_forecast import read_timestamp
from tests.explain.verifier import ExplanationVerifier
from tests.support import list_recordings, require_program
from tests.support.cib_strategies import NOW, clusters, make_settings

STRIDE = int(os.environ.get("HASIM_SHARE") or "20")
"""The sampling interval: one in this many recorded CIBs is tested."""
MAX_RESOURCES = 6
"""The number of resources to explain per CIB."""
MAX_BYTES = 150_000
"""The size in bytes above which a CIB takes too long to explain completely."""
MIN_PROVEN_SHARE = 0.8
"""The minimum fraction of explanations that must be proven. Large samples exceed 0.9."""
NAMED_SINCE = (3, 0, 13)


def verify_sample(verifier: ExplanationVerifier, name: str, cib: Cib, now: int, path: Path | None = None) -> None:
    """Verify the explanations for a sample of resources. If `path` is given, also check with the real program."""
    policy = VersionPolicy(failures_name_operation=cib.feature_set >= NAMED_SINCE)
    names = list(dict.fromkeys(leaf.id for leaf in unpack_cluster(cib, now).leaves()))
    for resource in random.Random(name).sample(names, min(MAX_RESOURCES, len(names))):
        explanation = verifier.ask(name, cib, now, resource, policy=policy)
        if path is not None:
            verifier.confirm(explanation, cib, path)


def compute_proven_share(verifier: ExplanationVerifier) -> float:
    """Return the fraction of problems whose explanation was proven."""
    counts = {
        verdict: sum(count for (_, other), count in verifier.tally.items() if other == verdict)
        for verdict in ("true", "not proven")
    }
    return counts["true"] / max(sum(counts.values()), 1)


@pytest.mark.conformance
def test_explanations_are_sound_on_regression_cases() -> None:
    documents = list_recordings("pacemaker-cts", "xml/*.xml")[::STRIDE]
    verifier = ExplanationVerifier()
    for path in documents:
        try:
            cib = Cib.parse(path.read_bytes())
            verify_sample(verifier, path.stem, cib, read_timestamp(cib))
        except CibError:  # The CIB uses an unsupported feature.
            continue
    assert verifier.wrong == []
    assert compute_proven_share(verifier) > MIN_PROVEN_SHARE


@pytest.mark.conformance
@pytest.mark.exhaustive
def test_nearly_all_problems_have_a_cause() -> None:
    """At most one percent of the recorded problems have no cause."""
    documents = [path for path in list_recordings("pacemaker-cts", "xml/*.xml") if path.stat().st_size < MAX_BYTES]
    asked, unknown = 0, []
    for path in documents:
        try:
            cib = Cib.parse(path.read_bytes())
            now = read_timestamp(cib)
            for name in _list_problems(TransitionPrediction(schedule(cib, now)))[:MAX_RESOURCES]:
                asked += 1
                unknown += [(path.stem, name)] if not explain_resource(cib, now, name).causes else []
        except CibError:
            continue
    assert asked > 300
    assert len(unknown) <= asked / 100, unknown


@pytest.mark.slow
def test_explanations_are_sound_on_generated_clusters() -> None:
    verifier = ExplanationVerifier()

    @make_settings(25)
    @given(clusters())
    def check(cib: Cib) -> None:
        verify_sample(verifier, "drawn", cib, NOW)

    check()
    assert verifier.wrong == []
    assert compute_proven_share(verifier) > MIN_PROVEN_SHARE


@pytest.mark.differential
@pytest.mark.exhaustive
def test_explanations_are_confirmed_by_crm_simulate(tmp_path: Path) -> None:
    require_program("crm_simulate")
    documents = list_recordings("pacemaker-cts", "xml/*.xml")[:: STRIDE * 3]
    verifier = ExplanationVerifier()
    for path in islice(documents, 40):
        try:
            cib = Cib.parse(path.read_bytes())
            verify_sample(verifier, path.stem, cib, read_timestamp(cib), tmp_path / "cib.xml")
        except CibError:
            continue
    assert [error for error in verifier.wrong if error[0] == "real"] == []
