"""Tests that leaving out routine histories changes the state of no node."""

import pytest

from hasim import Session
from hasim.replay.history import node_states
from hasim.replay.history.node_facts import extract_node_facts, remove_routine_histories
from hasim.replay.history.state_sampling import StateSampler

CONFIGURATION = """
node 1: node1
node 2: node2
node 3: node3
primitive fence stonith:fence_apc_snmp params ip=192.168.0.250
primitive far ocf:pacemaker:remote params server=192.168.0.90 op monitor interval=10s
primitive app Dummy op monitor interval=10s
primitive picky Dummy op monitor interval=10s on-fail=standby
primitive strict Dummy op monitor interval=10s on-fail=fence
location on-far app 100: far
"""


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore")
def test_node_states_are_those_of_the_whole_cib(monkeypatch: pytest.MonkeyPatch) -> None:
    def play() -> list[object]:
        session = Session.from_config(CONFIGURATION)
        facts = extract_node_facts(session.cib("node1"))
        assert "app" not in {element.id for element in remove_routine_histories(facts, ()).first("status").walk()}
        for name in ("app", "picky", "far", "strict"):
            session.kill(name)
        session.cleanup("picky")
        session.power("node2", on=False)
        worlds = [session.replay.initial_world, *(step.world for step in session.history)]
        samples = [StateSampler().sample_step(*pair) for pair in zip(worlds, session.history, strict=False)]
        return [(sample.time, sample.node_states, sample.fencing_states) for step in samples for sample in step]

    reduced = play()
    seen = {state for _, *tables in reduced for table in tables for state in table.values()}
    assert seen >= {"standby", "unclean", "offline", "fenced"}
    monkeypatch.setattr(node_states, "remove_routine_histories", lambda root, _: root)
    assert reduced == play()
