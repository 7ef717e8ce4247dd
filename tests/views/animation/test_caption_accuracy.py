"""What the sentence of a film says of where something runs is so at its end, and what a picture says is in it."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Final

import pytest

from hasim.analysis.faults import Disturbance, build_inputs, iter_admin_actions, iter_major_faults, iter_minor_faults
from hasim.i18n import get_template
from hasim.pacemaker.cluster_status import find_running
from hasim.session import Session
from hasim.views.animation import ClusterAnimation
from hasim.views.animation.caption_context import build_caption_context
from hasim.views.cluster import CLONE, FENCE, ClusterView
from tests.support.input_strategies import Data, start_session
from tests.views.animation.helpers import animate, run_and_settle

RUNS: Final = (
    *("again.failure", "over.failure", "gone.failure", "started", "again", "over", "single", "double", "brain"),
    *("gone", "waits", "unnoticed"),
)
"""The ends of the keys of sentences about where something runs; the last three say that it runs nowhere."""
QUIET: Final = (CLONE, FENCE)
LATER: Final = re.compile(r"^\d+ s later: ")
STOP: Final = "systemctl stop pacemaker corosync"


def _pattern(template: str) -> re.Pattern[str]:
    parts = re.split(r"\{(\w+)\}", template.rstrip("."))
    return re.compile("".join(f"(?P<{p}>.+)" if n % 2 else re.escape(p) for n, p in enumerate(parts)), re.IGNORECASE)


SAID: Final = {key: _pattern(get_template(f"film.{key}", "en")) for key in ("too", "live", "briefly")} | {
    key: _pattern(get_template(f"film.result.{key}", "en")) for key in RUNS
}


def _named(words: str) -> set[str]:
    return set(re.split(r", | and ", re.sub("the address ", "", words, flags=re.IGNORECASE)))


def claims(text: str) -> Iterator[tuple[str, str, set[str]]]:
    """Each (resource, key, nodes) that an English text says something of."""
    for clause in re.split(r"; |\. |\.$", LATER.sub("", text)):
        found = ((key, match) for key, each in SAID.items() if (match := each.fullmatch(clause)))
        key, match = next(found, ("", None))
        if match is not None and not clause.startswith("The cluster software") and "different nodes" not in clause:
            where = match.groupdict().get("node") if key not in ("waits", "unnoticed") else None
            for name in _named(match["what"]):
                yield name, key, _named(where) if where else set()


def _places(view: ClusterView) -> dict[str, set[str]]:
    found: dict[str, set[str]] = {}
    for instance in view.instances:
        if instance.state != "dead":
            found.setdefault(instance.resource.id, set()).add(instance.node.name)
    return found


def check(found: ClusterAnimation, session: Session) -> None:
    """Hold what a film says of places against its pictures, and against the machines at its end."""
    kinds = build_caption_context(session.world).kinds
    truth = {name: set(where) for name, where in find_running(session.world).items()}
    said = {name: (key, where) for name, key, where in claims(found.summary)}
    for name, (key, where) in said.items():
        now = truth.get(name, set())
        part = kinds.get(name) in QUIET or key == "too"  # which are said to have started on some of their machines
        assert where.isdisjoint(now) if key == "briefly" else where <= now if part else where == now, found.summary
    for frame in found.frames:
        seen = _places(frame.view)
        for name, key, where in claims(frame.text):
            now = seen.get(name, set())
            assert key == "briefly" or where <= now, frame.text
            assert key != "too" or len(now) > 1, frame.text


def _events(session: Session) -> list[Disturbance]:
    world = session.world
    return [*iter_major_faults(world), *iter_minor_faults(world), *iter_admin_actions(world, [*find_running(world)])]


@pytest.mark.parametrize("name", ["tutorial 2.1", "four 2.1", "rich 2.1", "fenced 2.1"])
def test_whatever_happens_the_sentence_is_true_at_the_end(name: str) -> None:
    origin = start_session(name)
    origin.settle()
    kinds = set()
    for event in _events(origin):
        session = origin.fork("")
        done = build_inputs(session.world, event)
        if done:
            check(animate(session, *done, {"settle": True}), session)
            if event.kind in kinds:
                continue
            kinds.add(event.kind)
            check(animate(session, *(each for node in session.nodes for each in run_and_settle(STOP, node))), session)


def _three() -> Session:
    configured = """
property stonith-enabled=false
primitive db ocf:pacemaker:Dummy op monitor interval=10s
location db-on-3 db 100: node3
"""
    session = Session("two-servers", nodes=["node1", "node2", "node3"], configure=configured)
    session.settle()
    return session


def test_what_moved_and_was_stopped_then_has_come_to_a_stop() -> None:
    session = Session("tutorial")
    found = animate(session, *({"at": node, "run": STOP} for node in session.nodes))
    assert found.summary.endswith("the address vip and httpd came to a stop.")


def test_what_runs_in_one_place_in_the_picture_did_not_start_there_as_well() -> None:
    session = _three()
    found = animate(session, {"fault": "unplug", "node": "node3"}, {"settle": True})
    assert found.frames[-1].text.startswith("db crossed over to node1.")
    assert not [frame for frame in found.frames if "as well" in frame.text]


def test_what_goes_on_without_cluster_software_is_in_the_picture() -> None:
    session = Session("tutorial")
    animate(session, *run_and_settle("crm configure property maintenance-mode=true"))
    found = animate(session, *({"at": node, "run": STOP} for node in session.nodes))
    assert _places(found.frames[-1].view)["httpd"] == {"node1"}
    assert found.summary == "The cluster software stopped on node1 and node2."


def test_cluster_software_that_systemd_starts_again_has_not_stopped() -> None:
    session = Session("tutorial")
    done: Data = {"at": "node2", "run": "kill -9 $(pidof pacemakerd)"}
    assert "stopped" not in animate(session, done, {"settle": True}).summary


def test_several_that_start_on_different_machines_are_not_said_to_run_on_each() -> None:
    session = start_session("rich 2.1")
    found = animate(session, *run_and_settle("kill -9 $(pidof pacemaker-based)"))
    assert "started on different nodes: " in " ".join(frame.text for frame in found.frames)
