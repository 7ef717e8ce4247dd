"""Tests that check the facts in the verdicts on random predictions; see `VerdictEvidence`."""

from collections.abc import Iterator
from random import Random

import pytest

from hasim.course.questions.feedback import explain_answer
from hasim.course.questions.question import KINDS, ClusterQuestion, describe_truth, is_correct, list_choices
from hasim.explain.summary import split_lead
from hasim.session import Session
from tests import support
from tests.course.questions.test_feedback import play
from tests.support.input_strategies import start_session
from tests.support.verdict_evidence import VerdictEvidence
from tests.views.captions.test_claims import WORLDS, choose_inputs

pytestmark = pytest.mark.slow

RANDOM_SESSIONS, CELLS_PER_SESSION = 50, 7


def ask_randomly(seed: int) -> Iterator[tuple[ClusterQuestion, str, Session, Session]]:
    """Yield a question of each kind about each cell of a random session, a wrong answer, and the two states."""
    random, session = Random(f"{support.SEED} {seed}"), start_session(WORLDS[seed % len(WORLDS)])
    session.settle()
    for _ in range(CELLS_PER_SESSION):
        before = session.fork("")
        for data in choose_inputs(random, session.nodes):
            session.apply(data)
        for kind, definition in KINDS.items() if session.running() else ():
            resources = [*session.running()] if "RESOURCE" in definition.arguments else [""]
            resource = "" if kind == "downtime" and random.random() < 0.5 else random.choice(resources)
            node = random.choice(session.nodes) if "NODE" in definition.arguments else ""
            question = ClusterQuestion(kind, resource, node)
            truth = question.solve(session, before)
            wrong = [answer for answer in list_choices(question, before, "en") if not is_correct(answer, truth)]
            if truth and wrong:
                yield question, random.choice(wrong), before, session


def check_verdict(question: ClusterQuestion, answer: str, before: Session, after: Session) -> str:
    evidence, reason = VerdictEvidence(question, before, after), explain_answer(question, answer, before, after, "en")
    if question.kind in ("where", "role", "fail_count"):
        evidence.check(describe_truth(question, question.solve(after, before), "en", after))
    evidence.check(reason)
    lead = split_lead(explain_answer(question, answer, before, after, "ja"), "ja")[0]
    assert bool(lead) == bool(reason)
    assert "次の理由" not in "".join(lead.split("。")[-2:])
    return reason


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("seed", range(RANDOM_SESSIONS))
def test_every_fact_in_random_verdict_is_true(seed: int) -> None:
    reasons = [check_verdict(*case) for case in ask_randomly(seed)]
    assert sum(map(bool, reasons)) > len(reasons) / 2  # Silence would also pass the checks.


@pytest.mark.parametrize(
    "text",
    [
        "node1 is powered off.",
        "ping is not running on node1 and node2.",
        "On node1, vip scores 7.",
        "Nothing required httpd to stop, so it kept running on node1.",
        "The count was 0 before, and no operation of httpd has failed on node1 since.",
        "The monitor operation of httpd, which runs every 10 s, detected the failure after 30 s.",
        "A sentence that nothing checks.",
    ],
)
def test_false_fact_is_rejected(text: str) -> None:
    evidence = VerdictEvidence(ClusterQuestion("fail_count", "httpd", "node1"), *play("kill"))
    with pytest.raises(AssertionError):
        evidence.check(text)


def test_single_failure_that_counts_twice_is_not_called_repeated() -> None:
    session = start_session("tutorial 2.1")
    session.settle()
    before = session.fork("")
    session.run("node1", "crm_resource -F -r httpd -N node1")
    session.settle()
    reason = explain_answer(ClusterQuestion("restarted", "", ""), "vip", before, session, "en")
    assert "operation failed on node1 (error: Simulated failure, fail count 2)" in reason
