"""Tests for loading, checking, and grading tasks and incidents without a notebook."""

import pytest

from hasim.course import grade_session, load_incident, load_task

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(("name", "value"), [("exam/build", "ip"), ("exam/find", "peer"), ("no-failover", "banned")])
def test_task_has_the_values_of_its_variant(name: str, value: str) -> None:
    attempt = load_task(name, 11)
    assert attempt.values["home"] in attempt.session.nodes
    assert value in attempt.values


@pytest.mark.parametrize("name", ["failover/one-more", "../defaults"])
def test_only_tasks_can_be_loaded(name: str) -> None:
    with pytest.raises(KeyError):
        load_task(name)


def test_unknown_id_suggests_similar_one() -> None:
    with pytest.raises(KeyError, match="no-failover"):
        load_incident("no-failovr")


def test_grading_uses_the_seed_of_the_submission() -> None:
    incident = load_incident("no-failover", seed=41)
    assert grade_session("", incident.session.dumps()).points == 0
    incident.solve()
    assert grade_session("", incident.session.dumps()).points == 100
    for seed in (42, "41", None):
        incident.session.replay.header["seed"] = seed
        grade = grade_session("", incident.session.dumps())
        assert grade.points == 0
        assert grade.remark


def test_added_downtime_counts_only_new_outages() -> None:
    incident = load_incident("no-failover")
    session, group = incident.session, incident.exercise.values["group"]
    session.wait(500)
    incident.solve()
    assert incident.exercise.incident.measure_added_downtime(session) == (0, 0)
    session.run(session.nodes[0], f"crm resource stop {group}; sleep 100; crm resource start {group}")
    session.settle()
    assert incident.exercise.incident.measure_added_downtime(session) == pytest.approx((100, 0), abs=5)


def test_check_does_not_reveal_the_cause() -> None:
    incident = load_incident("no-failover")
    incident.session.cleanup(incident.exercise.values["group"])
    result = incident.check()
    assert [met for _, met in result.goals] == [True, False, False]
    assert not any(word in repr(result) for word in ("ban", "constraint"))


def test_check_names_unit_that_starts_a_second_instance() -> None:
    incident = load_incident("no-failover")
    incident.solve()
    incident.session.run(incident.session.nodes[0], "systemctl enable httpd")
    hint = incident.check().hint
    assert "systemctl disable httpd" in hint
    assert "fencing did not" not in hint
