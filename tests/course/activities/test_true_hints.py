"""Tests that a hint is shown only while it is true, and that a start by hand solves nothing."""

from typing import Any

import pytest

from hasim import Session
from hasim.course import TaskAttempt, grade_session, load_task
from hasim.course.activities.factory import build_task
from hasim.course.lessons.registry import find_revisions

pytestmark = pytest.mark.slow


def play(attempt: TaskAttempt, answer: Any) -> TaskAttempt:
    for data in attempt.exercise.parse_inputs(answer, nodes=attempt.session.nodes):
        attempt.session.apply(data)
    return attempt


@pytest.mark.exhaustive(sample=3)
@pytest.mark.parametrize(
    ("name", "answer", "stale"),
    [
        ("constraints/outweigh", "crm configure location m mail inf: node2", "tie"),
        ("resources/fix-typo", "crm resource param httpd set configfile /etc/httpd/conf/httpd.conf", "repeats"),
        ("resources/create-mailer", "crm configure primitive mailer systemd:mailer", "Create it as"),
        ("failures/timeout", ["crm resource param slow set op_sleep 5", {"cleanup": "slow"}], "repeats"),
        ("failures/stray-copy", "pkill -9 httpd", "runs on both nodes"),
        ("project/kill", ["crm resource meta httpd set migration-threshold 2", {"kill": "httpd"}], "clean up"),
        ("project/power", [{"cleanup": "httpd"}, {"fault": "power-off", "node": "node2"}], "fail count"),
        (
            "machines/device",
            (
                "crm configure primitive mine stonith:fence_virsh ip=192.168.0.251 username=root"
                " identity_file=/root/.ssh/fence_key pcmk_host_map='node1:vm-b;node2:vm-a'"
                "; crm configure property stonith-enabled=true"
            ),
            "Identity file",
        ),
    ],
)
def test_hint_is_not_stale(name: str, answer: Any, stale: str) -> None:
    result = play(load_task(name), answer).check()
    assert not result
    assert stale not in " ".join([result.hint, *result.next_hints])


@pytest.mark.parametrize("lang", ["en", "ja"])
def test_start_by_hand_does_not_pass_a_step(lang: str) -> None:
    result = play(load_task("building/cleanup", lang=lang), {"at": "node2", "run": "systemctl start httpd"}).check()
    assert [is_met for _, is_met in result.goals] == [True, True, False]
    assert "`crm_resource --force-stop -r httpd`" in result.hint


@pytest.mark.exhaustive
def test_stopped_resource_for_the_same_unit_is_no_stray_copy() -> None:
    answer = [
        "pcs resource create mail systemd:mailer --disabled",
        "pcs resource create mailer systemd:mailer --group web",
    ]
    assert play(load_task("resources/create-mailer"), answer).check()


@pytest.mark.exhaustive
@pytest.mark.parametrize("standard", ["systemd", "service"])
def test_stray_unit_can_be_stopped_as_the_hint_says(standard: str) -> None:
    answer = [f"pcs resource create mailer {standard}:mailer --group web --disabled", "systemctl start mailer"]
    attempt = play(load_task("resources/create-mailer"), answer)
    _, command, _ = attempt.exercise.evaluate(attempt.session).hint.split("`")
    assert attempt.session.run("node1", command).exit == 0
    assert not attempt.session.running()["mailer"]


@pytest.mark.exhaustive
def test_unmanaged_resource_may_be_started_by_hand() -> None:
    result = play(load_task("maintenance/unmanage"), ["crm resource refresh httpd", "httpd -k start"]).check()
    assert "maintenance-mode is true" in result.hint


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("command", "is_unchanged"),
    [
        ("crm resource manage app", True),
        ("crm resource unmanage app; crm resource manage app", True),
        ("crm resource maintenance app off", True),
        ("crm configure property maintenance-mode=false", True),
        ("crm resource unmanage app", False),
        ("crm resource maintenance app on", False),
        ("crm configure property maintenance-mode=true", False),
    ],
)
def test_default_mode_is_no_change_of_the_configuration(command: str, is_unchanged: bool) -> None:
    result = play(load_task("remote/reconnect"), ["crm resource cleanup web1", command]).check()
    assert bool(result) == is_unchanged


@pytest.mark.exhaustive
def test_stray_copy_in_an_incident_is_named_and_can_be_stopped() -> None:
    attempt = play(load_task("incidents/not-installed"), {"at": "all", "run": "systemctl start httpd"})
    assert not attempt.check().goals[1][1]
    attempt.solve()
    for _ in attempt.session.nodes:
        if result := attempt.check():
            break
        _, command, place = result.hint.split("`")
        assert attempt.session.run(place.removeprefix(" on ").rstrip("."), command).exit == 0
        attempt.session.settle()
    assert attempt.check()


@pytest.mark.parametrize(
    ("line", "counts"),
    [
        ("ssh node2 sudo crm_verify -L | cat", True),
        ("crm conf verify", True),
        ("echo verify | sudo crm configure", True),
        ("echo configure verify > check.crm; crm -f check.crm", True),
        ("echo verify | crm status", False),
        ("crm_verify --help", False),
        ("echo crm_verify", False),
        ("crm_verify -x missing.xml; true", False),
    ],
)
def test_command_counts_by_what_ran(line: str, counts: bool) -> None:
    attempt = play(load_task("installation/valid"), ["crm configure property stonith-enabled=false", line])
    assert bool(attempt.check()) == counts


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(
    ("name", "revision", "mistake"),
    [
        ("links/told", "74f5ea35", "root-only"),
        ("incidents/database-without-standby", "63c8fd07", "as-root"),
        ("own/sign", "113494cc", "crossed"),
    ],
)
def test_attempt_from_before_a_stricter_simulator_keeps_its_points(name: str, revision: str, mistake: str) -> None:
    old = build_task(name, find_revisions(name)[revision], 1)
    current = load_task(name, 1)
    answer = current.exercise.variant["wrong"][mistake]
    assert not play(current, answer).check()
    session = Session.loads(old.setup.create_session(name=name).dumps())
    grade = grade_session("", play(TaskAttempt(old, session), answer).session.dumps())
    assert grade.points == grade.max_points


def list_unmet_goals(attempt: TaskAttempt) -> list[str]:
    return [text for text, is_met in attempt.check().goals if not is_met]


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(
    ("name", "answer", "goal"),
    [
        (
            "storage/nfs",
            [
                "pcs resource create nfs nfsserver nfs_shared_infodir=/srv/data/info --group store --before fs",
                (
                    "pcs resource create share exportfs directory=/srv/data/share clientspec=192.168.0.0/24 fsid=1"
                    " --group store --before vip"
                ),
            ],
            "the state of the NFS server is on the shared disk",
        ),
        (
            "storage/write",
            {
                "at": "node1",
                "run": "scp /srv/web/news node2:/srv/web/; mkfs.xfs /dev/sdc && mount /dev/sdc /srv/web",
            },
            "no stray copy is left",
        ),
    ],
)
def test_mount_does_not_hide_a_file_from_a_goal(name: str, answer: Any, goal: str) -> None:
    attempt = play(load_task(name), answer)
    assert not any(step.result.exit for step in attempt.session.history)
    assert goal in list_unmet_goals(attempt)


@pytest.mark.exhaustive
def test_missing_page_is_a_cause_that_remains() -> None:
    attempt = load_task("incidents/after-housekeeping")
    play(attempt, attempt.exercise.variant["wrong"]["file-only"])
    assert list_unmet_goals(attempt)[0].startswith("every cause is removed")
