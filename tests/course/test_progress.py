"""A state machine that mixes the first cells of lesson 1 with what a learner does in between."""

from functools import cache

import pytest
from hypothesis import settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, precondition, rule, run_state_machine_as_test

from hasim import Session
from hasim.course.checkpoints import RecordedCell, get_builtin_path, parse_cells
from hasim.course.progress import ClusterProgress, Credit, Keep, Reset
from tests.support.cib_strategies import make_settings

CELLS = parse_cells(get_builtin_path("01-failover", "crm").read_text(encoding="utf-8"))[:7]
KILLS_BEFORE = {1: 0, 2: 1, 3: 2, 4: 3, 5: 5, 6: 6, 7: 6}
"""How often httpd has been killed before each cell. Cell 4 is a step with two kills, and cell 6 only reads."""


@cache
def read_outcome(kills: int) -> tuple[object, ...]:
    """Return what the lesson's text says about the cluster after a number of kills."""
    session = Session("tutorial")
    for _ in range(kills):
        session.kill("httpd")
    return describe(session)


def describe(session: Session) -> tuple[object, ...]:
    return session.running(), session.view().failcounts


class Learner(RuleBasedStateMachine):
    """A model that counts kills, which is all that these cells do."""

    def __init__(self) -> None:
        super().__init__()
        self.session = Session.from_header(CELLS[0].header)
        self.progress = ClusterProgress(CELLS, 0, self.session)
        self.next_cell, self.kills, self.accounted = 1, 0, 0
        self.has_strayed = self.has_restarted = False
        self.will_tweak = self.is_tweaked = False
        """Whether the learner adds a harmless setting to their solution of a step."""
        self.accepted: set[int] = set()
        """The cells that may start with that setting."""
        self.own: list[str] = []
        """The actions that Undo may revert."""

    @precondition(lambda self: self.kills < 6 and not self.has_strayed)
    @rule(times=st.integers(1, 4))
    def click_kill(self, times: int) -> None:
        for _ in range(min(times, 6 - self.kills)):
            self.session.kill("httpd")
            self.kills += 1
            self.own.append("kill")

    @precondition(lambda self: not self.has_strayed)
    @rule()
    def change_configuration(self) -> None:
        with self.session.undo_group():
            self.session.run("node1", "crm configure rsc_defaults migration-threshold=9")
            self.session.settle()
        self.has_strayed = True
        self.own.append("stray")

    @rule()
    def look(self) -> None:
        self.session.run("node2", "crm_mon -1")
        self.own.append("look")

    @precondition(lambda self: self.own)
    @rule()
    def undo(self) -> None:
        self.session.undo()
        action = self.own.pop()
        self.kills -= action == "kill"
        self.has_strayed &= action != "stray"

    @precondition(lambda self: self.own)
    @rule()
    def restart_kernel(self) -> None:
        self.progress = ClusterProgress(CELLS, 0, self.session)
        self.own, self.accounted, self.has_restarted = [], self.kills, self.has_strayed

    @precondition(lambda self: self.next_cell < len(CELLS))
    @rule(is_attended=st.booleans(), kills=st.integers(0, 2), tweaks=st.booleans())
    def run_next_cell(self, is_attended: bool, kills: int, tweaks: bool) -> None:
        if not self.has_strayed:
            self.click_kill(kills)
        self.will_tweak = tweaks
        self.run_cell(self.next_cell, is_attended)

    @rule(index=st.integers(1, len(CELLS) - 1))
    def run_any_cell(self, index: int) -> None:
        self.run_cell(index, True)

    def run_cell(self, index: int, is_attended: bool) -> None:
        session, history = self.session, self.session.history
        first, last = KILLS_BEFORE[index], KILLS_BEFORE[index + 1]
        entry = self.progress.decide_entry(index, session, is_attended=is_attended, may_ask=False)
        assert session.history == history
        is_ahead = is_attended and self.accounted == first < self.kills
        is_configured = not self.has_strayed and (index in self.accepted or not self.is_tweaked)
        is_ahead = is_ahead and is_configured
        if self.kills == first and is_configured:
            assert isinstance(entry, Keep), "the cluster was replaced without need"
        elif is_ahead and self.kills >= last:
            assert isinstance(entry, Credit), "the learner got no credit"
            assert (describe(entry.before), describe(entry.after)) == (read_outcome(first), read_outcome(last))
        elif is_ahead:
            assert isinstance(entry, Keep), "a step that was begun early must go on"
            assert describe(entry.before) == read_outcome(first)
        else:
            assert isinstance(entry, Reset), "the text would be false"
            has_worked = self.kills != self.accounted or (self.has_strayed and not self.has_restarted)
            assert entry.is_in_use == (has_worked or entry.follows_solution)
            assert self.progress.has_own_work(session) or "kill" not in self.own, "work would be lost"
            session.restore(entry.checkpoint)
            self.kills, self.has_strayed, self.has_restarted, self.is_tweaked = first, False, False, False
        self.progress.enter(index, session, entry)
        if not isinstance(entry, Credit):
            self.finish_cell(index, last)
        if self.is_tweaked:
            self.accepted.add(index + 1)
        elif CELLS[index].kind == "step" or isinstance(entry, Credit) or (isinstance(entry, Keep) and entry.trial):
            self.accepted.discard(index + 1)
        self.next_cell, self.accounted, self.own = index + 1, last, []

    def finish_cell(self, index: int, kills: int) -> None:
        if CELLS[index].kind == "step":
            if self.will_tweak:
                self.session.run("node1", "crm configure property batch-limit=5")
                self.is_tweaked = True
            for _ in range(kills - self.kills):
                self.session.kill("httpd")
            self.progress.accept(index, self.session, self.session)
        else:
            for data in CELLS[index].inputs:
                self.session.apply(data)
        self.progress.mark_reached(self.session)
        self.kills = kills
        assert describe(self.session) == read_outcome(kills)


def test_lesson_follows_learner() -> None:
    run_state_machine_as_test(Learner, settings=settings(make_settings(400), stateful_step_count=10))


@pytest.mark.parametrize(
    ("setting", "is_kept"), [("property batch-limit=5", True), ("rsc_defaults migration-threshold=9", False)]
)
def test_correct_answer_is_kept_unless_it_changes_next_result(setting: str, is_kept: bool) -> None:
    session = Session.from_header(CELLS[0].header)
    progress = ClusterProgress(CELLS, 0, session)
    session.run("node1", f"crm configure {setting}")
    session.kill("httpd")
    session.kill("httpd")
    progress.accept(2, session, session)
    progress.mark_reached(session)
    entry = progress.decide_entry(3, session, is_attended=True, may_ask=True)
    assert (
        isinstance(entry, Keep) if is_kept else entry == Reset(entry.checkpoint, follows_solution=True, is_in_use=True)
    )
    if is_kept:  # The result of the cell is accepted only when it runs.
        assert entry.trial is None
        assert progress.decide_entry(3, session, is_attended=True).trial.running()["httpd"] == ["node2"]
    session.kill("vip")
    session.cleanup("httpd")
    assert not progress.decide_entry(3, session, is_attended=True).follows_solution


def test_cell_that_also_edits_file_is_not_credited() -> None:
    inputs = [{"at": "node1", "run": "touch /root/needed; pkill -9 httpd"}, {"settle": True}]
    session = Session.from_header(CELLS[0].header)
    progress = ClusterProgress([CELLS[0], RecordedCell("edit", "%%on node1\n...", inputs)], 0, session)
    session.kill("httpd")
    assert isinstance(progress.decide_entry(1, session, is_attended=True), Reset)


def test_opened_file_is_not_replaced_without_request() -> None:
    progress = ClusterProgress(CELLS, 0, Session.from_header(CELLS[0].header))
    entry = progress.decide_entry(1, Session("two-servers"), is_attended=True)
    assert isinstance(entry, Reset)
    assert entry.is_in_use


def test_undone_cell_is_not_redone_without_request() -> None:
    session = Session.from_header(CELLS[0].header)
    progress = ClusterProgress(CELLS, 0, session)
    session.kill("httpd")
    progress.mark_reached(session)
    session.undo()
    entry = progress.decide_entry(2, session, is_attended=True)
    assert isinstance(entry, Reset)
    assert entry.is_in_use


@pytest.mark.parametrize(("kills", "expected"), [(0, Keep), (1, Reset)])
def test_step_opens_on_own_configuration_unless_it_has_extra_failures(kills: int, expected: type) -> None:
    session = Session.from_header(CELLS[0].header)
    progress = ClusterProgress(CELLS, 0, session)
    session.run("node1", "crm configure rsc_defaults migration-threshold=2")  # The sample solution would fail over.
    session.kill("httpd")
    progress.accept(1, session, session)
    for _ in range(kills):
        session.kill("vip")
    assert isinstance(progress.decide_entry(2, session, is_attended=True, may_ask=True), expected)
    assert isinstance(progress.decide_entry(2, session, is_attended=True), Reset)
    assert isinstance(progress.decide_entry(2, session, is_attended=False, may_ask=True), Reset)


@pytest.mark.parametrize("is_anticipated", [False, True])
def test_question_is_not_judged_on_cluster_with_another_answer(is_anticipated: bool) -> None:
    inputs = [{"at": "node1", "run": "pkill -9 httpd"}, {"settle": True}]
    session = Session.from_header(CELLS[0].header)
    progress = ClusterProgress([CELLS[0], RecordedCell("ask", "%%predict downtime\n...", inputs)], 0, session)
    if is_anticipated:
        session.wait(3)  # The next monitor is closer, so the outage is shorter.
        session.kill("httpd")
    else:
        session.run("node1", "crm configure set httpd.monitor.interval 100s")
        session.settle()
        session.wait(5)
        progress.accept(0, session, session)
    assert isinstance(progress.decide_entry(1, session, is_attended=True), Reset)


@pytest.mark.parametrize("following", [[], [RecordedCell("look", "%%on node1\nls", [{"at": "node1", "run": "ls"}])]])
def test_credit_does_not_reach_past_last_cell_or_one_that_only_reads(following: list[RecordedCell]) -> None:
    session = Session.from_header(CELLS[0].header)
    progress = ClusterProgress([*CELLS[:2], *following, *CELLS[2:3] * len(following)], 0, session)
    session.kill("httpd")
    session.run("node1", "ls")
    session.kill("httpd")
    assert isinstance(progress.decide_entry(1, session, is_attended=True), Reset)
