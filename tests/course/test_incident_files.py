"""Loading, verifying, and grading incidents, including an instructor's own files."""

from __future__ import annotations

from pathlib import Path

import pytest

from hasim.cli import main
from hasim.course import ExerciseError, grade_session, load_incident
from tests.support import ROOT

SAMPLE = (ROOT / "hasim" / "data" / "incidents" / "no-failover.toml").read_text(encoding="utf-8")


def write_incident(folder: Path, old: str = "", new: str = "") -> Path:
    assert old in SAMPLE
    path = folder / "mine.toml"
    path.write_text(SAMPLE.replace(old, new).partition("[ja]")[0], encoding="utf-8")
    return path


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("level = 1", "level = ", "line 2"),
        ("level = 1", "level = 4", "invalid level"),
        ("trigger =", "triger =", "unknown keys: triger"),
        ("notice =", "# notice =", "missing keys: notice"),
        ("--node {peer}", "--node {pear}", "unknown placeholder 'pear'"),
        ("repaired.not.", "repaired.never.", "unknown condition 'never'"),
        ("symptom.not.", "symptom.", "symptom is absent"),
        ('match = "cli-ban"', 'match = "cli-prefer"', "no line of"),
        ("pcs resource clear", "echo", "pcs solution fails Check"),
    ],
)
def test_mistake_in_file_is_reported(tmp_path: Path, old: str, new: str, message: str) -> None:
    with pytest.raises(ExerciseError, match=message):
        load_incident(write_incident(tmp_path, old, new)).verify()


def test_unknown_id_suggests_similar_one() -> None:
    with pytest.raises(KeyError, match="no-failover"):
        load_incident("no-failovr")


def test_grading_uses_the_seed_of_the_submission() -> None:
    incident = load_incident("no-failover", seed=41)
    assert grade_session("", incident.session.dumps()).points == 0
    incident.solve()
    assert grade_session("", incident.session.dumps()).points == 100
    for seed in (42, "41", None):
        incident.session.header["seed"] = seed
        grade = grade_session("", incident.session.dumps())
        assert grade.points == 0
        assert grade.remark


def test_submission_cannot_supply_its_own_definition(tmp_path: Path) -> None:
    path = write_incident(tmp_path)
    incident = load_incident(path)
    incident.solve()
    incident.session.header["exercise"] = str(path)
    assert grade_session("", incident.session.dumps()).points == 0


@pytest.mark.slow
def test_gradebook_includes_built_in_and_custom_incidents(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    path, folder = write_incident(tmp_path), tmp_path / "class" / "hanako"
    folder.mkdir(parents=True)
    for seed, source in enumerate(("no-failover", str(path)), 5):
        incident = load_incident(source, seed, lang="ja")
        assert "has not taken over" in incident.exercise.text.render("ja") or source == "no-failover"
        incident.solve()
        incident.session.save(folder / f"{seed}.session.jsonl")
    assert main(["grade", str(folder.parent), "--exercises", str(path), "--lang", "en"]) == 0
    heading, row = capsys.readouterr().out.splitlines()
    assert "incidents/no-failover,incidents/mine" in heading
    assert row.startswith("hanako,100,100,200")


def test_added_downtime_counts_only_new_outages() -> None:
    incident = load_incident("no-failover")
    session, group = incident.session, incident.exercise.values["group"]
    session.wait(500)
    incident.solve()
    assert incident.measure_added_downtime() == 0
    session.run(session.nodes[0], f"crm resource stop {group}; sleep 100; crm resource start {group}")
    session.settle()
    assert incident.measure_added_downtime() == pytest.approx(100, abs=5)


def test_check_does_not_reveal_the_cause() -> None:
    incident = load_incident("no-failover")
    incident.session.cleanup(incident.exercise.values["group"])
    result = incident.check()
    assert [met for _, met in result.goals] == [True, False, True, False]
    assert not any(word in repr(result) for word in ("ban", "constraint"))


def test_journal_of_earlier_boot_suggests_an_alternative() -> None:
    session = load_incident("no-failover").session
    assert "--since" in session.run(session.nodes[0], "journalctl -b -1").stderr


def test_check_names_unit_that_starts_a_second_instance() -> None:
    incident = load_incident("no-failover")
    incident.solve()
    incident.session.run(incident.session.nodes[0], "systemctl enable httpd")
    hint = incident.check().hint
    assert "systemctl disable httpd" in hint
    assert "fencing did not" not in hint
