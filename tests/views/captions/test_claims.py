"""Tests that check every claim of every caption in the lessons and in random sessions; see `Evidence`."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from random import Random
from typing import Any

import pytest

from hasim.course.lessons import checkpoints
from hasim.replay.log.steps import Step
from hasim.session import Session
from hasim.simulator.stack import World
from hasim.views.captions.headline import compose_headline
from hasim.views.captions.narrative import build_narrative
from tests import support
from tests.support.caption_oracle import check_narration
from tests.support.claim_evidence import Evidence
from tests.support.input_strategies import COMMANDS, DAEMONS, GATEWAY, ONE_NODE, SWITCH, Data, start_session
from tests.views.animation.helpers import animate, run_and_settle

Cell = tuple[World, Sequence[Step]]
RECORDINGS = sorted(path.name.removesuffix(checkpoints.SUFFIX) for path in checkpoints.FOLDER.iterdir())
WORLDS = ("tutorial 2.1", "rich 2.1", "fenced 2.1", "tutorial 1.1", "four 2.1")
SETTLE: Data = {"settle": True}
RANDOM_SESSIONS, STEPS_PER_SESSION = 50, 20


def play_lesson(name: str) -> Iterator[Cell]:
    """Yield the state before each cell of a recorded lesson, and the steps of the cell."""
    for cell in checkpoints.parse_cells((checkpoints.FOLDER / f"{name}{checkpoints.SUFFIX}").read_text("utf-8")):
        if cell.header:
            session = Session._from_header(cell.header)
        before, steps = session.world, [session.apply(data) for data in cell.inputs]
        if steps and steps[0].input.is_pause:
            before, steps = steps[0].world, steps[1:]
        if steps:
            yield before, steps


def choose_inputs(random: Random, nodes: Sequence[str]) -> list[Data]:
    """Return one to three commands or faults, each of which is followed by a wait or by settling."""
    inputs: list[Data] = []
    for _ in range(random.choice([1, 1, 1, 2, 3])):
        node, other = random.sample(nodes, 2)
        first, second = random.sample(COMMANDS, 2)
        actions: list[Data] = [
            *[{"at": node, "run": first}] * 5,
            {"at": node, "run": f"{first}; sleep 20; {second}"},
            {"at": node, "run": "pkill -9 httpd"},
            {"at": node, "run": f"kill -9 $(pidof {random.choice(DAEMONS)})"},
            *[{"fault": random.choice(ONE_NODE), "node": node}] * 2,
            {"fault": random.choice(["cut", "heal", "heal"]), "between": [node, other]},
            {"fault": random.choice(["host-down", "host-up", "host-up"]), "host": random.choice([GATEWAY, SWITCH])},
        ]
        pauses: list[Data] = [*[{"settle": True}] * 4, {"wait": random.choice([0.3, 2.5, 7, 30])}]
        inputs += [random.choice(actions), random.choice(pauses)]
    return inputs


def play_randomly(seed: int) -> Iterator[Cell]:
    """Yield the state before each of `STEPS_PER_SESSION` random cells, and the steps of the cell."""
    random = Random(f"{support.SEED} {seed}")
    for number in range(STEPS_PER_SESSION):
        if number % 7 == 0:  # Little happens in a cluster that is thoroughly broken.
            session = start_session(WORLDS[seed % len(WORLDS)])
            session.settle()
        before = session.world
        yield before, [session.apply(data) for data in choose_inputs(random, session.nodes)]


@pytest.mark.slow
@pytest.mark.parametrize(
    "name",
    [name if name == "09-maintenance.crm" else pytest.param(name, marks=pytest.mark.exhaustive) for name in RECORDINGS],
)
def test_every_claim_in_lesson_is_true(name: str) -> None:
    for before, steps in play_lesson(name):
        check_narration(before, steps, "ja" if name.endswith("pcs") else "en")


@pytest.mark.slow
@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("seed", range(RANDOM_SESSIONS))
def test_every_claim_in_random_session_is_true(seed: int) -> None:
    for before, steps in play_randomly(seed):
        check_narration(before, steps, "ja" if seed % 2 else "en")


LESSON_9 = ("crm resource move web node2; sleep 15", *["pkill -9 httpd; sleep 15"] * 3, "crm resource cleanup web")


@pytest.mark.slow
@pytest.mark.parametrize("lines", [LESSON_9, ["; ".join(LESSON_9)]], ids=["several lines", "one line"])
def test_headline_tells_only_the_last_episode(lines: Sequence[str]) -> None:
    session = Session("tutorial")
    session.run("node1", "crm configure rsc_defaults resource-stickiness=100")
    animation = animate(session, *({"at": "node2", "run": line} for line in lines), {"settle": True})
    assert animation.summary.startswith("The history of httpd was cleared on node2. vip and httpd moved to node2.")


@pytest.mark.slow
def test_change_after_a_pause_is_the_last_cause() -> None:
    line = "pkill -9 httpd; sleep 30; crm node standby node1"
    summary = animate(Session("tutorial"), *run_and_settle(line)).summary
    assert summary == "node1 was put in standby mode. vip and httpd moved to node2."


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("crm_resource -r httpd -p statusurl -v http://127.0.0.1/missing", "httpd failed to start on node1"),
        ("crm_attribute -t rsc_defaults -n resource-stickyness -v 200", "(Pacemaker has no such option there)"),
        ("crm_attribute -n resource-stickiness -v 200", "(Pacemaker has no such option there)"),
        ("crm_resource -r vip -p netmask -v 24", "(its agent has no such parameter)"),
        ("crm_attribute -N node2 -n site -v east", "site of node2 was set to east."),
        ("crm -w resource stop web clone_ping; crm configure erase", "vip, httpd, and ping were deleted"),
        ("crm_attribute -t rsc_defaults -n migration-threshold -D", "The migration-threshold setting was removed."),
    ],
)
def test_command_is_captioned_with_what_it_did(line: str, expected: str) -> None:
    animation = animate(Session("tutorial"), *run_and_settle(line))
    assert expected in animation.summary
    assert not [event.text for frame in animation.frames for event in frame.events if "killed" in event.text]


PAIR = ["node1", "node2"]
UNPLUG, CUT, HEAL = (
    {"fault": "unplug", "node": "node2"},
    {"fault": "cut", "between": PAIR},
    {"fault": "heal", "between": PAIR},
)
BLOCK = {"fault": "unreachable", "node": "node2", "host": GATEWAY}
MAINTENANCE = "crm configure property maintenance-mode=true"
DATABASE = "property stonith-enabled=false\nprimitive db ocf:pacemaker:Dummy\n"
SLOW = "crm configure primitive slow ocf:pacemaker:Dummy params op_sleep=15 op start timeout=30s op stop timeout=10s"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("world", "earlier", "cell", "expected"),
    [
        ("tutorial", [UNPLUG, CUT], [HEAL], "One fault between node1 and node2 was repaired (another remains)."),
        ("tutorial", [BLOCK, UNPLUG], [{**BLOCK, "fault": "reachable"}], f"and {GATEWAY} was repaired (another"),
        ("tutorial", [CUT], [MAINTENANCE], "Maintenance mode was enabled (on node1's side only)."),
        ("tutorial", [], ["crm resource stop httpd", MAINTENANCE], "enabled. httpd remains stopped"),
        ("tutorial", [], [UNPLUG], "node2 was disconnected from the network, and default_ping_set changed to 0"),
        ("tutorial", [], [f"stonith_admin --fence node2; sleep 20; {MAINTENANCE}"], "fenced, and maintenance mode"),
        ("tutorial", [], [f"crm configure location {name} web 10: node1" for name in "ab"], "2 constraints were"),
        ("tutorial", [], ["ip link set ens33 down"], "ens33 was brought down on node1"),
        ("tutorial", ["crm resource stop vip"], ["crm resource restart web"], "target-role of web was set to Started"),
        ("rich", [], ["crm resource move web node2 force"], "two, vip, and web moved to node2"),
        ("fenced", ["systemctl start httpd"], ["pkill -9 httpd"], "httpd was killed on node1."),
        (
            "fenced",
            [f"{SLOW}; crm configure location only slow -inf: node1; crm configure location also slow -inf: node2"],
            ["crm node standby node3"],
            "node3 was fenced after slow failed to stop",
        ),
    ],
)
def test_caption_keeps_the_fact_that_prevents_a_wrong_reading(
    world: str, earlier: list[Data | str], cell: list[Data | str], expected: str
) -> None:
    def expand(items: list[Data | str]) -> list[Data]:
        return [data for item in items for data in (run_and_settle(item) if isinstance(item, str) else [item, SETTLE])]

    session = start_session(f"{world} 2.1")
    for data in (SETTLE, *expand(earlier)):
        session.apply(data)
    assert expected in animate(session, *expand(cell)).summary


@pytest.mark.slow
def test_resource_that_also_ran_elsewhere_has_not_moved_away() -> None:
    session = start_session("tutorial 1.1")
    session.settle()
    summary = animate(session, *run_and_settle("ip link set ens33 down", "node2")).summary
    assert "vip and httpd now run only on node1" in summary


@pytest.mark.slow
@pytest.mark.parametrize("line", ["crm_resource -F -r db -N {}", "crm_resource --force-start -r db; crm_resource -R"])
@pytest.mark.parametrize(("home", "other"), [PAIR, PAIR[::-1]])
def test_resource_that_is_also_stopped_on_another_node_has_not_moved(line: str, home: str, other: str) -> None:
    session = Session("two-servers", configure=f"{DATABASE}location home db 100: {home}")
    assert f"db restarted on {home}" in animate(session, *run_and_settle(line.format(other), other)).summary


@pytest.mark.slow
@pytest.mark.parametrize(("home", "other"), [PAIR, PAIR[::-1]])
def test_resource_that_starts_where_a_failure_was_only_reported_has_moved(home: str, other: str) -> None:
    session = Session("two-servers", configure=f"{DATABASE}location home db 100: {home}")
    session.run(home, "crm configure location away db rule 200: defined fail-count-db#asyncmon_0")
    assert f"db moved to {other}" in animate(session, *run_and_settle(f"crm_resource -F -r db -N {other}")).summary


@pytest.mark.slow
def test_refresh_of_all_resources_names_the_fail_count_that_it_resets() -> None:
    summary = animate(Session("tutorial"), *run_and_settle("pkill -9 httpd; sleep 20; crm_resource -R")).summary
    assert summary == "The fail count of httpd was reset on node1. httpd is running on node1."


@pytest.mark.slow
def test_start_before_the_stated_cause_is_not_its_result() -> None:
    inputs: list[Data] = [{"at": "node1", "run": "reboot"}, {"wait": 0.3}, {"wait": 0.3}, {"wait": 0.3}, SETTLE]
    summary = animate(Session("tutorial"), *run_and_settle("pkill -9 httpd"), *inputs).summary
    assert "running on node2" in summary


@pytest.mark.slow
def test_probe_that_finds_a_running_resource_is_not_a_failure() -> None:
    summary = animate(Session("tutorial"), *run_and_settle("kill -9 $(pidof pacemaker-controld)")).summary
    assert "vip and httpd moved to node2" in summary


@pytest.mark.slow
def test_resource_that_leaves_a_healthy_node_has_not_failed_over() -> None:
    primitives = "".join(f"primitive {name} ocf:pacemaker:Dummy\n" for name in ("db", "app"))
    configure = f"property stonith-enabled=false\n{primitives}location home db 100: node3"
    session = Session("two-servers", nodes=["node1", "node2", "node3"], configure=configure)
    summary = animate(session, {"fault": "unplug", "node": "node3"}, {"settle": True}).summary
    assert "db failed over to node1, and app moved to node2." in summary


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "sentence", "change"),
    [
        ("crm node standby node1", "results", {"key": "failed_over"}),
        ("crm node standby node1", "results", {"key": "restarted"}),
        ("crm node standby node1", "results", {"nodes": ("node1",)}),
        ("crm node standby node1", "causes", {"nodes": ("node2",)}),
        ("crm node standby node1", "causes", {"key": "node.standby.off"}),
        ("pkill -9 httpd", "causes", {"values": {"failures": 2, "limit": 3}}),
        ("pkill -9 httpd", "causes", {"key": "failure.threshold"}),
        ("pkill -9 httpd", "results", {"key": "moved"}),
    ],
)
def test_false_claim_is_rejected(line: str, sentence: str, change: dict[str, Any]) -> None:
    session = Session("tutorial")
    before, steps = session.world, [session.apply(data) for data in run_and_settle(line)]
    narrative, evidence = build_narrative(before, steps), Evidence(before, steps)
    headline = compose_headline(narrative, "en")
    evidence.check_headline(headline, narrative.last)
    claims: dict[str, Any] = {sentence: [replace(claim, **change) for claim in getattr(headline, sentence)]}
    with pytest.raises(AssertionError):
        evidence.check_headline(replace(headline, **claims), narrative.last)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "is_restart"),
    [("crm resource restart vip", True), ("pcs resource restart vip", True), ("pcs resource delete vip", False)],
)
def test_temporary_stop_is_a_restart_unless_the_resource_is_deleted(line: str, is_restart: bool) -> None:
    session = Session("tutorial")
    summary = animate(session, *run_and_settle(line)).summary
    assert ("restart of vip was requested" in summary) == is_restart
    assert ("restart of vip was requested" in session.why("httpd").cause) == is_restart


@pytest.mark.slow
def test_group_with_a_disabled_member_is_restarted() -> None:
    session = Session("tutorial")
    for line in ("pcs resource disable httpd", "pcs resource restart web"):
        session.run("node1", line)
        session.settle()
    assert "because a restart of web was requested" in session.why("vip").cause
