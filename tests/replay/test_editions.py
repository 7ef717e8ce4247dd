"""A session keeps the edition of the simulator with which it began, however it is stored."""

import json
import pickle
from pathlib import Path

import pytest

from hasim import Session, __version__
from hasim.course import load_task
from hasim.course.grading.autograde import grade_session
from hasim.replay.editions import format_checksum, parse_checksum, set_simulator
from hasim.replay.files.share_link import decode_link, encode_link
from hasim.replay.scenarios import build_initial_world

pytestmark = pytest.mark.slow

# hasim 0.3.0 wrote these sessions, and the result of each input.
STORED = json.loads((Path(__file__).parents[1] / "data" / "first-edition.json").read_text(encoding="utf-8"))


def list_results(session: Session) -> list[list[object]]:
    return [[step.result.stdout, step.result.stderr, step.result.exit, step.world.time] for step in session.history]


def repeat_as_new(name: str) -> Session:
    rows = [json.loads(line) for line in STORED[name]["text"].splitlines()]
    return Session.loads("\n".join(json.dumps({key: row[key] for key in row if key != "end"}) for row in rows))


@pytest.mark.parametrize("name", STORED)
def test_stored_session_replays_as_it_did(name):
    session = Session.loads(STORED[name]["text"])
    assert list_results(session) == STORED[name]["results"]
    assert session.replay.mismatch is None
    assert list_results(Session.loads(session.dumps())) == STORED[name]["results"]


@pytest.mark.parametrize("name", STORED)
def test_new_session_follows_the_new_edition_and_keeps_it(name):
    session = repeat_as_new(name)
    assert list_results(session) != STORED[name]["results"]
    assert list_results(Session.loads(decode_link(encode_link(session.dumps())))) == list_results(session)


def test_edition_survives_links_pickles_and_further_inputs():
    text = STORED["clone in the header"]["text"]
    session = Session.loads(decode_link(encode_link(text)))
    session.replay.seek(0)
    session.run("node1", "crm_resource --locate -r ws")
    for copy in (Session.loads(session.dumps()), pickle.loads(pickle.dumps(session)), session.mask_secrets()):
        assert copy.history[0].result.stdout.count("is running") == 4


def test_adopted_session_brings_its_edition():
    session = repeat_as_new("lvm")
    session.replay.adopt(Session.loads(STORED["lvm"]["text"]))
    assert session._derive(session.replay.header).world.is_first_edition
    session.undo()
    assert not session._derive(session.replay.header).world.is_first_edition


@pytest.mark.parametrize("scenario", ["bare", "two-servers", "tutorial"])
def test_editions_that_share_a_started_cluster_stay_apart(scenario):
    for is_first_edition in (True, False, True):
        world = build_initial_world(set_simulator({"scenario": scenario}, is_first_edition=is_first_edition))
        assert {machine.is_first_edition for machine in world.machines.values()} == {is_first_edition}


@pytest.mark.parametrize("is_first_edition", [False, True])
def test_checksum_names_the_version(is_first_edition):
    assert parse_checksum(format_checksum("5c1f0a22", is_first_edition=is_first_edition)) == (__version__, "5c1f0a22")


def test_earlier_attempt_keeps_the_points_that_a_new_one_misses():
    task = load_task("updated-node-refuses", 18)
    task.session.run("west2", """echo 'system_id_source = "uname"' >> /etc/lvm/lvm.conf""")
    task.session.settle()
    text = task.session.dumps()
    earlier = grade_session("a", text.replace(f'"{__version__}+2 ', '"0.3.0 '))
    assert grade_session("a", text).points < earlier.points
