"""Answers are true: without the causes that they name, what was missing is there; the real program agrees."""

from __future__ import annotations

import os
import random
from itertools import islice
from pathlib import Path

import pytest
from hypothesis import given

from hasim.cib import Cib, CibError
from hasim.explain.resource import explain_resource, find_problem_resources
from hasim.importers.scheduler_forecast import read_timestamp
from hasim.pacemaker.scheduler.unpack.cib import unpack_cluster
from hasim.pacemaker.scheduler.version_policy import VersionPolicy
from tests.explain.verifier import ExplanationVerifier
from tests.support import list_recordings, require_program
from tests.support.cib_strategies import NOW, clusters, make_settings

SHARE = int(os.environ.get("HASIM_SHARE") or "20")
"""Of the recorded documents, every so many; 1 for all."""
MOST = 6
"""Resources that are asked about in one document."""
LARGE = 150_000
"""Bytes of a document whose troubles take too long to ask about all."""
LEAST = 0.8
"""The share of answers that is proven at least; of some thousand it is more than nine in ten."""
NAMED_SINCE = (3, 0, 13)


def ask_about(judge: ExplanationVerifier, name: str, cib: Cib, now: int, path: Path | None = None) -> None:
    """Ask about some resources of a document; with a path, let the real program confirm."""
    policy = VersionPolicy(failures_name_operation=cib.feature_set >= NAMED_SINCE)
    names = list(dict.fromkeys(leaf.id for leaf in unpack_cluster(cib, now).leaves()))
    for resource in random.Random(name).sample(names, min(MOST, len(names))):
        answer = judge.ask(name, cib, now, resource, policy=policy)
        if path is not None:
            judge.confirm(answer, cib, path)


def proven(judge: ExplanationVerifier) -> float:
    """The share of the answers about something amiss that could be proven."""
    amiss = {
        how: sum(count for (_, other), count in judge.tally.items() if other == how) for how in ("true", "not proven")
    }
    return amiss["true"] / max(sum(amiss.values()), 1)


@pytest.mark.conformance
def test_answers_about_recorded_clusters_are_true() -> None:
    documents = list_recordings("pacemaker-cts", "xml/*.xml")[::SHARE]
    judge = ExplanationVerifier()
    for path in documents:
        try:
            cib = Cib.parse(path.read_bytes())
            ask_about(judge, path.stem, cib, read_timestamp(cib))
        except CibError:  # refused by name
            continue
    assert judge.wrong == []
    assert proven(judge) > LEAST


@pytest.mark.conformance
def test_whatever_is_amiss_has_a_cause() -> None:
    """Of the recorded troubles, hasim has nothing to say about one in a hundred at most."""
    documents = [path for path in list_recordings("pacemaker-cts", "xml/*.xml") if path.stat().st_size < LARGE]
    asked, unknown = 0, []
    for path in documents:
        try:
            cib = Cib.parse(path.read_bytes())
            now = read_timestamp(cib)
            for name in find_problem_resources(cib, now)[:MOST]:
                asked += 1
                unknown += [(path.stem, name)] if not explain_resource(cib, now, name).causes else []
        except CibError:
            continue
    assert asked > 300
    assert len(unknown) <= asked / 100, unknown


@pytest.mark.slow
def test_answers_about_drawn_clusters_are_true() -> None:
    judge = ExplanationVerifier()

    @make_settings(25)
    @given(clusters())
    def check(cib: Cib) -> None:
        ask_about(judge, "drawn", cib, NOW)

    check()
    assert judge.wrong == []
    assert proven(judge) > LEAST


@pytest.mark.differential
def test_the_real_program_agrees(tmp_path: Path) -> None:
    require_program("crm_simulate")
    documents = list_recordings("pacemaker-cts", "xml/*.xml")[:: SHARE * 3]
    judge = ExplanationVerifier()
    for path in islice(documents, 40):
        try:
            cib = Cib.parse(path.read_bytes())
            ask_about(judge, path.stem, cib, read_timestamp(cib), tmp_path / "cib.xml")
        except CibError:
            continue
    assert [each for each in judge.wrong if each[0] == "real"] == []
