"""Tests that each kind of problem is explained by its root cause, and that the first remedy addresses that cause."""

from dataclasses import dataclass

import pytest

from hasim import Session
from hasim.i18n import LANGUAGES, translate
from hasim.importers import parse_config

NODES = "node 1: n1\nnode 2: n2\n"
NO_FENCING = "property stonith-enabled=false"
LOST = ("fault", "n1")


@dataclass(frozen=True, slots=True)
class ProblemCase:
    """A test case for one problem, with the expected `cause` and `remedy` texts.

    `steps` holds the commands (run on n1) and power failures that break the configured cluster.
    """

    name: str
    configure: str
    about: str
    cause: str
    remedy: str = ""
    steps: tuple[str | tuple[str, str], ...] = ()

    def session(self) -> Session:
        """Return the broken cluster."""
        session = Session._from_header(parse_config((NODES + self.configure).encode()).build_header())
        session.settle()
        for step in self.steps:
            if isinstance(step, str):
                assert session.run("n1", step).exit == 0
            else:
                session.fault("power-off", node=step[1])
                session.wait(60)
            session.settle()
        return session


DUMMY = f"primitive d Dummy op monitor interval=10\n{NO_FENCING}"
DEVICE = 'primitive f stonith:fence_ipmilan params ip=10.0.0.9 username=x pcmk_host_list="{hosts}"\n'
PROBLEMS = (
    ProblemCase(
        "no fence device",
        "primitive d Dummy\nproperty cluster-name=c",
        "d",
        "no fence device is configured",
        "as a fence device",
    ),
    ProblemCase("unmanaged", DUMMY, "d", "is-managed=false", "manage d again", ("crm resource unmanage d",)),
    ProblemCase(
        "maintenance", DUMMY, "d", "n1 is in maintenance", "take n1 out of maintenance", ("crm node maintenance n1",)
    ),
    ProblemCase("disabled", DUMMY, "d", "target-role=Stopped", "enable d", ("crm resource stop d",)),
    ProblemCase("ticket", f"primitive d Dummy\nrsc_ticket t T: d\n{NO_FENCING}", "d", "ticket T", "grant the ticket T"),
    ProblemCase(
        "utilization",
        "primitive d Dummy utilization cpu=4\nproperty stonith-enabled=false placement-strategy=utilization",
        "d",
        "enough cpu capacity",
        "increase the capacity",
    ),
    ProblemCase(
        "health",
        "primitive d Dummy\nproperty stonith-enabled=false node-health-strategy=only-green",
        "d",
        "#health-disk is red",
        "healthy",
        tuple(f"crm_attribute -N {node} -n '#health-disk' -v red" for node in ("n1", "n2")),
    ),
    ProblemCase(
        "attribute", f"primitive d Dummy\nlocation l d rule -inf: kind ne web\n{NO_FENCING}", "d", "kind is not set", ""
    ),
    ProblemCase(
        "a bond to what is banned",
        f"primitive a Dummy\nprimitive b Dummy\ncolocation c inf: b a\nlocation l a -inf: n1\nlocation m b -inf: n2\n"
        f"{NO_FENCING}",
        "b",
        "the constraint l bans a from n1",
        "remove the constraint",
    ),
    ProblemCase(
        "a lost node that no device knows",
        "primitive d Dummy\n" + DEVICE.format(hosts="other"),
        "d",
        "no fence device lists it as a target (devices checked: f)",
        "add n1 to the targets of the fence device f",
        (LOST,),
    ),
    ProblemCase(
        "a device that may not be used",
        "primitive d Dummy\n" + DEVICE.format(hosts="n1 n2") + "location l f -inf: n1\nlocation m f -inf: n2",
        "d",
        "(f) is banned from all remaining nodes",
        "remove the constraint m",
        (LOST,),
    ),
    ProblemCase(
        "a group's member",
        f"primitive a Dummy meta target-role=Stopped\nprimitive b Dummy\ngroup g a b\n{NO_FENCING}",
        "b",
        "a is disabled",
        "enable a",
    ),
)


@pytest.mark.slow
@pytest.mark.parametrize("problem", PROBLEMS, ids=lambda problem: problem.name)
def test_cause_and_remedy_come_first(problem: ProblemCase) -> None:
    session = problem.session()
    explanation = session.why(problem.about)
    assert explanation.is_problem
    assert explanation.is_proven
    assert problem.cause in str(explanation).splitlines()[0]
    assert not problem.remedy or problem.remedy in str(explanation.remedies[0])


@pytest.mark.slow
def test_unsafe_remedy_is_omitted_if_safe_one_exists() -> None:
    configure = f"primitive db Dummy meta target-role=Stopped\nprimitive app Dummy\norder o db app\n{NO_FENCING}"
    session = ProblemCase("", configure, "", "").session()
    offered = [str(remedy) for remedy in (*session.remedies("app"), *session.remedies("app", "n1"))]
    assert offered
    assert not any("remove the constraint" in text for text in offered)


@pytest.mark.slow
def test_why_explains_state_at_earlier_time() -> None:
    session = Session("tutorial")
    session.run("node1", "crm node standby node1")
    session.settle()
    session.run("node1", "crm node online node1")
    session.settle()
    assert "vip runs on node1" in session.why("vip", moment=0).cause
    assert "to node2 at 09:00:02 because node1 was put in standby" in session.why("vip", moment=2).cause
    assert "node1 was put in standby mode. It stays on node2: stickiness" in session.why("vip").cause


def test_actual_placement_is_reported_during_split_brain() -> None:
    session = Session._from_header(parse_config((NODES + DUMMY).encode()).build_header())
    session.settle()
    session.fault("cut", between=["n1", "n2"])
    session.settle()
    assert "Fencing is disabled" in session.why("d").cause
    assert "d is running on n1 and n2" in session.why("d").cause
    assert "because of a network partition" in session.why("n2").cause
    assert [remedy.changes[0].key for remedy in session.remedies("n2")] == ["reconnect"]


def test_why_raises_for_unknown_name() -> None:
    session = Session("tutorial")
    with pytest.raises(KeyError, match="Unknown resource or node 'nobody'"):
        session.why("nobody")


@pytest.mark.slow
@pytest.mark.parametrize("lang", LANGUAGES)
def test_diagnose_lists_all_problems(lang: str) -> None:
    session = Session("tutorial", lang=lang)
    assert session.diagnose() == []
    session.run("node1", "crm resource stop web")
    session.settle()
    session.run("node1", "crm node standby node2")
    session.settle()
    assert [explanation.subject for explanation in session.diagnose()] == ["vip", "node2"]


@pytest.mark.parametrize(
    ("operation", "expected"),
    [
        ("op monitor interval=3600", translate("explain.monitor-interval", "en", resource="b", seconds=3600)),
        ("", translate("explain.unmonitored", "en", resource="b")),
    ],
)
def test_undetected_failure_is_not_explained_by_scores(operation: str, expected: str) -> None:
    session = Session.from_config(
        f"property stonith-enabled=false\nprimitive a Dummy\nprimitive b ocf:acme:b {operation}\n"
        "group both a b meta resource-stickiness=3000"
    )
    session.run("node1", "kill -9 $(cat /run/resource-agents/b.pid)")
    assert session.why("both").cause == "Group both is partly down. " + translate(
        "situation.undetected", "en", subject="b", nodes="node1", causes=expected
    )
