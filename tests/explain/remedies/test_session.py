"""Tests that running a remedy's commands in a session has the predicted result."""

from collections.abc import Callable
from itertools import product

import pytest

from hasim import Session
from hasim.explain.remedies import Remedy, RemedyChange
from hasim.i18n import LANGUAGES
from tests.support.untranslated_text import find_english

KILL = "kill -9 $(cat /etc/httpd/run/httpd.pid)"
SetupStep = Callable[[Session], object]


def _kill(times: int) -> SetupStep:
    def setup_step(session: Session) -> None:
        for _ in range(times):
            session.run("node1", KILL)
            session.settle()

    return setup_step


def _run(*lines: str) -> SetupStep:
    def setup_step(session: Session) -> None:
        for line in lines:
            result = session.run("node1", line)
            assert result.exit == 0, result
        session.settle()

    return setup_step


def _fault(kind: str, **where: object) -> SetupStep:
    return lambda session: session.fault(kind, **where)


STATES: dict[str, tuple[SetupStep, ...]] = {
    "healthy": (),
    "failed-over": (_kill(3),),
    "failed-over-and-standby": (_kill(3), _run("crm node standby node1")),
    "standby": (_run("crm node standby node2"),),
    "maintenance": (_run("crm node maintenance node2"),),
    "stopped": (_run("crm resource stop web"),),
    "member-stopped": (_run("crm resource stop vip"),),
    "all-stopped": (_run("crm configure property stop-all-resources=true"),),
    "unmanaged": (_run("crm resource unmanage web", "crm resource stop web"),),
    "moved": (_run("crm resource move web node2 force"),),
    "banned": (_run("crm resource ban web node2"),),
    "preferred": (_run("crm configure rsc_defaults resource-stickiness=0", "crm configure location l web 7: node1"),),
    "sticky": (_run("crm configure rsc_defaults resource-stickiness=50"),),
    "no-gateway": (_fault("host-down", host="192.168.0.1"),),
    "off": (_fault("power-off", node="node2"),),
    "off-and-failed": (_kill(2), _fault("power-off", node="node2")),
    "opt-in": (_run("crm configure property symmetric-cluster=false"),),
    "anti": (
        _run(
            "crm configure primitive d ocf:pacemaker:Dummy",
            "crm configure rsc_defaults resource-stickiness=1",
            "crm configure colocation apart -inf: d web",
        ),
    ),
    "ordered": (
        _run(
            "crm configure primitive d ocf:pacemaker:Dummy meta target-role=Stopped",
            "crm configure order o Mandatory: d web",
        ),
    ),
}


@pytest.fixture(scope="module")
def start() -> Session:
    return Session("tutorial")


@pytest.fixture(scope="module")
def states(start: Session) -> dict[str, Session]:
    sessions = {}
    for name, setup_steps in STATES.items():
        session = sessions[name] = start.fork(name)
        for setup_step in setup_steps:
            setup_step(session)
        session.settle()
    return sessions


def apply_change(session: Session, change: RemedyChange, line: str) -> None:
    """Run the command for a change, or power its node on."""
    if change.key == "power-on":
        session.fault("power-on", node=change.fields["node"])
    else:
        at = change.node or next(name for name in session.nodes if session.view(name) is not None)
        result = session.run(at, line)
        assert result.exit == 0, (line, result)
    session.settle()


def apply_remedy(session: Session, remedy: Remedy, *, low: bool) -> Session:
    done = session.fork("tried")
    for change in remedy.changes:
        apply_change(done, change, change.low if low else change.crm)
    return done


@pytest.mark.slow
@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize(("state", "node"), list(product(STATES, ["node1", "node2"])))
def test_commands_place_resource_on_node(states: dict[str, Session], state: str, node: str) -> None:
    session = states[state]
    for resource in ("vip", "httpd", *(("d",) if state in ("anti", "ordered") else ())):
        remedies = session.remedies(resource, node)
        assert not remedies or session.running()[resource] != [node]
        for remedy in remedies:
            if remedy.is_manual:
                continue
            for low in (False, True):
                done = apply_remedy(session, remedy, low=low)
                assert node in done.running()[resource], (resource, [change.crm for change in remedy.changes], low)
                for effect in remedy.effects:
                    if effect.resource != "ping":
                        assert done.running()[effect.resource] == ([effect.after] if effect.after else []), effect


@pytest.mark.slow
@pytest.mark.parametrize("state", sorted(STATES.keys() - {"opt-in"}))
def test_remedy_is_found_for_every_sample_state(states: dict[str, Session], state: str) -> None:
    assert any(states[state].remedies("httpd", node) for node in ("node1", "node2"))


def test_satisfied_placement_has_no_remedies(start: Session) -> None:
    assert start.remedies("httpd", "node1") == []


@pytest.mark.slow
def test_all_texts_are_translated(states: dict[str, Session]) -> None:
    for session, node in product(states.values(), ["node1", "node2"]):
        remedies = session.remedies("vip", node, lang="ja")
        parts = [part for remedy in remedies for part in (*remedy.changes, *remedy.effects)]
        for lang in LANGUAGES:
            texts = [part.describe(lang) for part in parts]
            assert all(texts), lang
            if lang == "ja":
                assert [text for text in texts if find_english(text)] == []
