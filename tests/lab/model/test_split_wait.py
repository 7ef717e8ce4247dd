"""Tests for splitting a wait into single events on a new branch."""

from dataclasses import fields
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from hasim.i18n import LANGUAGES
from hasim.lab.model.controller import BoardController
from hasim.lab.model.history import can_split_wait, split_wait
from hasim.session import Session

KILL = {"at": "node1", "run": "kill -9 $(cat /var/run/httpd/httpd.pid)"}
INTERVENTIONS: list[dict[str, Any]] = [
    KILL,
    {"at": "node2", "run": "crm node standby node1"},
    {"fault": "power-off", "node": "node1"},
    {"fault": "power-on", "node": "node1"},
    {"fault": "cut", "between": ["node1", "node2"]},
    {"fault": "heal", "between": ["node1", "node2"]},
    {"wait": 7.5},
]
IGNORED_FIELDS = {"records", "agenda", "dormant", "number", "stacks"}
"""The World fields that depend on how time is split into inputs, such as event numbers and dormant monitors."""


def get_observable_state(session: Session) -> dict[str, Any]:
    world = session.world
    return {each.name: getattr(world, each.name) for each in fields(world) if each.name not in IGNORED_FIELDS}


@settings(deadline=None, max_examples=15)
@given(
    st.lists(st.sampled_from(INTERVENTIONS), min_size=1, max_size=3), st.sampled_from([{"settle": True}, {"wait": 45}])
)
def test_split_wait_preserves_records_and_state(interventions: list[dict[str, Any]], last: dict[str, Any]) -> None:
    session = Session("tutorial")
    for intervention in (*interventions, last):
        session.apply(intervention)
    if not can_split_wait(session):
        return
    branch, moment = session.fork("events"), len(session.history) - 1
    split_wait(branch)
    assert len(branch.history) == moment
    times = {record.time for record in session.history[-1].records}
    assert len(times) <= len(branch.redo_stack) <= len(times) + 1
    branch.seek(moment + len(branch.redo_stack))
    assert branch.records() == session.records()
    assert get_observable_state(branch) == get_observable_state(session)


@pytest.mark.parametrize("lang", LANGUAGES)
def test_split_creates_branch_and_leaves_original_unchanged(lang: str) -> None:
    controller = BoardController(Session("tutorial", lang=lang), lang)
    controller.kill("httpd", "node1")
    main, moment = controller.session, len(controller.session.history)
    controller.split_last_wait()
    assert controller.session is not main
    assert len(controller.session.history) == moment - 1
    assert len(controller.session.redo_stack) > 2
    assert len(main.history) == moment
    assert controller.branches.name in "\n".join(controller.outcome.lines)
    name = controller.branches.name
    controller.seek_by(1)
    controller.switch_branch(controller.branches.names[0])
    controller.split_last_wait()
    assert name in controller.outcome.error  # The branch already exists.


def test_split_without_elapsed_time_creates_no_branch() -> None:
    controller = BoardController(Session("tutorial"), "en")
    controller.split_last_wait()
    controller.session.apply(KILL)
    controller.split_last_wait()
    assert len(controller.branches.names) == 1
    assert controller.outcome.lines == ["The last step has no events to replay."]
