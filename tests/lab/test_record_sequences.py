"""Random histories of two learners on two computers, with real record keepers and real files.

Every input has a unique word that names its author, so the checks search for words and know nothing about versions.
"""

import json
import re
import shutil
from collections import defaultdict
from collections.abc import Sequence
from itertools import count
from pathlib import Path
from tempfile import mkdtemp

import pytest
from hypothesis import Verbosity, settings
from hypothesis import strategies as st
from hypothesis.stateful import (
    RuleBasedStateMachine,
    initialize,
    invariant,
    precondition,
    rule,
    run_state_machine_as_test,
)

from hasim.course.grading.submissions import find_submissions
from hasim.course.learner.record import NotebookRecord
from hasim.lab.record import RecordKeeper
from tests import support
from tests.support.cib_strategies import make_settings
from tests.support.record_page import HEADER, RecordPage, read_record, write_record

COMPUTERS = st.sampled_from(["home", "school"])
NAMES = st.sampled_from(["a.ipynb", "b.ipynb"])
LEARNERS = st.sampled_from(["ann", "bob"])
INDEXES = st.integers(0, 7)
CHANGES = st.lists(
    st.tuples(st.sampled_from(["command", "answer", "attempt"]), st.sampled_from(["journal", "page", "file", "all"])),
    max_size=2,
)
"""The kind of each change, and how far it gets. Most rules begin with some, because only fresh work is at risk."""
Changes = Sequence[tuple[str, str]]
WORD = re.compile(r"(?:ann|bob|handout|solution)_\d+_")


def find_words(data: object) -> set[str]:
    return set(WORD.findall(str(data)))


def remove_version(data: object) -> object:
    """Return a record without its version vector, like the one that kernels without the extension share."""
    if not isinstance(data, dict):
        return data
    return {name: value for name, value in data.items() if name not in ("changes", "checksum")}


class Classroom(RuleBasedStateMachine):
    """One notebook is in use at a time, but the kernels of closed ones may still be running.

    Both computers' folders have notebooks of the same names, and the tabs of earlier notebooks stay open.
    """

    def __init__(self) -> None:
        super().__init__()
        self.root = Path(mkdtemp())
        self.numbers = count()
        self.learners: dict[Path, str] = {}
        self.kernels: dict[Path, RecordKeeper] = {}
        self.autosaved: dict[Path, set[str]] = defaultdict(set)
        """The words that have been autosaved for each path, and not yet announced or destroyed by the test."""
        self.old_autosaves: list[tuple[Path, bytes]] = []
        self.old_tabs: list[RecordPage] = []

    def teardown(self) -> None:
        shutil.rmtree(self.root)

    @initialize(kind=st.sampled_from(["empty", "record", "unversioned"]))
    def make_handout(self, kind: str) -> None:
        """The instructor tries the notebook at the path that Ann will use, and then goes on to solve it."""
        path = self.root / "home" / "a.ipynb"
        page = RecordPage(path)
        if kind != "empty":
            page.type_command("handout_0_")
        self.handout = remove_version(page.record) if kind == "unversioned" else page.record
        page.type_command("solution_0_")
        page.save()
        self.hand_out("home", "a.ipynb", "ann", ())

    # -- the checks -------------------------------------------------------------------------------------------------

    def open(self, path: Path, previous: RecordPage | None = None, also_expected: frozenset[str] = frozenset()) -> None:
        expected = find_words(read_record(path)) | also_expected
        if previous:
            expected |= find_words(previous.record)
        self.page = RecordPage(path, self.kernels.get(path), previous)
        self.check_resumed(expected)

    def check_resumed(self, expected: set[str], *, switches: bool = False) -> None:
        """Check that nothing is missing from the resumed work and the announced backups together."""
        page, path = self.page, self.page.path
        self.kernels[path] = page.keeper
        announced: set[str] = set()
        while page.backup:
            words = find_words(page.read_backup())
            announced |= words
            if switches and page.backup["can_switch"] and not self.select_foreign(words):
                switches = False
                page.switch()
                assert find_words(page.record) == words
            else:
                page.dismiss()
        resumed = find_words(page.keeper._record)
        assert resumed <= find_words(page.record)
        assert expected | self.autosaved[path] <= resumed | announced
        for other in self.autosaved:
            if other.parent == path.parent and not other.exists():  # It may have been this notebook's former name.
                self.autosaved[other] -= resumed | announced
        self.autosaved[path] = resumed

    def select_foreign(self, words: set[str], path: Path | None = None) -> set[str]:
        return {word for word in words if not word.startswith(("handout", self.learners[path or self.page.path]))}

    @invariant()
    def check_that_nobody_has_the_work_of_another(self) -> None:
        assert not self.select_foreign(find_words([self.page.record, self.page.keeper._record]))
        for path in self.learners:
            assert not self.select_foreign(find_words(read_record(path)), path)

    @invariant()
    def check_that_nobody_is_graded_for_the_work_of_another(self) -> None:
        folder = self.page.path.parent
        submissions = find_submissions([str(self.root)]).submissions
        (submission,) = (each for each in submissions if each.learner == folder.name)
        graded = find_words(submission.sessions)
        owners = [learner for path, learner in self.learners.items() if path.parent == folder]
        is_readable = not any(".ipynb" in remark for remark in submission.remarks)
        assert not is_readable or all(word.startswith(("handout", *owners)) for word in graded)

    # -- work -------------------------------------------------------------------------------------------------------

    @rule(changes=CHANGES)
    def work(self, changes: Changes) -> None:
        for kind, reach in changes:
            self.make_change(kind, reach)

    def make_change(self, kind: str, reach: str) -> None:
        """Make a change, which gets as far as `reach` before the next thing happens."""
        page = self.page
        word = f"{self.learners[page.path]}_{next(self.numbers)}_"
        is_delivered = reach != "journal"
        if kind == "command":
            page.type_command(word, is_delivered=is_delivered)
        with page.use_kernel(is_delivered=is_delivered) as kernel:
            if kind == "answer":
                kernel.keep_answer(word, True)
            elif kind == "attempt":
                kernel.keep_attempt(word, HEADER)
        self.autosaved[page.path].add(word)
        if reach in ("file", "all"):
            page.save(tells_kernel=reach == "all")

    @rule()
    def come_back_the_next_day(self) -> None:
        page = self.page
        page.reconnect(page.keeper)
        page.save()
        self.crash(())
        self.page.save()
        words = find_words(self.page.keeper._record)
        self.page = RecordPage(page.path)
        self.kernels[page.path] = self.page.keeper
        assert find_words(self.page.keeper._record) == words
        assert self.page.backup is None or self.page.keeper._record.is_empty  # An unreadable record is still there.

    # -- interruptions ----------------------------------------------------------------------------------------------

    @rule(changes=CHANGES)
    def crash(self, changes: Changes) -> None:
        self.work(changes)
        del self.kernels[self.page.path]
        self.open(self.page.path)

    @rule(ends_kernel=st.booleans(), changes=CHANGES)
    def reload(self, ends_kernel: bool, changes: Changes) -> None:
        self.work(changes)
        if ends_kernel:
            del self.kernels[self.page.path]
        self.open(self.page.path, self.page)

    @rule(changes=CHANGES)
    def restart_kernel(self, changes: Changes) -> None:
        self.work(changes)
        expected = find_words(self.page.record)
        self.page.reconnect(RecordKeeper())
        self.check_resumed(expected)

    @rule(index=INDEXES, ends_kernel=st.booleans(), switches=st.booleans(), changes=CHANGES)
    def open_notebook(self, index: int, ends_kernel: bool, switches: bool, changes: Changes) -> None:
        self.work(changes)
        path = list(self.learners)[index % len(self.learners)]
        if ends_kernel:
            self.kernels.pop(path, None)
        self.page = RecordPage(path, self.kernels.get(path))
        self.check_resumed(find_words(read_record(path)), switches=switches)

    # -- stale tabs -------------------------------------------------------------------------------------------------

    @rule(computer=COMPUTERS, learner=LEARNERS, is_blank=st.booleans(), changes=CHANGES)
    def leave_tab_for_next_submission(self, computer: str, learner: str, is_blank: bool, changes: Changes) -> None:
        """Stop the server, and open a notebook of the same name, either in another folder or in place of this one."""
        self.work(changes)
        self.page.is_stale = True
        self.old_tabs.append(self.page)
        self.kernels.clear()
        path = self.root / computer / self.page.path.name
        write_record(path, None if is_blank else self.handout)
        self.learners[path] = learner
        self.open(path)

    @precondition(lambda self: self.old_tabs)
    @rule(index=INDEXES, changes=CHANGES)
    def reload_old_tab(self, index: int, changes: Changes) -> None:
        """Reload a tab, which gets the notebook of its name in the folder that is being served."""
        self.work(changes)
        tab = self.old_tabs.pop(index % len(self.old_tabs))
        path = self.page.path.with_name(tab.path.name)
        if not path.exists():
            return
        unsaved = find_words(tab._format_unsaved()) if path == tab.path else set()
        self.page = RecordPage(path, self.kernels.get(path), tab)
        self.check_resumed(find_words(read_record(path)) | unsaved)

    # -- notebook files ---------------------------------------------------------------------------------------------

    @rule(computer=COMPUTERS, name=NAMES, learner=LEARNERS, changes=CHANGES)
    def hand_out(self, computer: str, name: str, learner: str, changes: Changes) -> None:
        self.work(changes)
        path = self.root / computer / name
        write_record(path, self.handout)
        self.learners[path] = learner
        self.open(path)

    @rule(index=INDEXES, computer=COMPUTERS, name=NAMES, switches=st.booleans(), changes=CHANGES)
    def copy_notebook(self, index: int, computer: str, name: str, switches: bool, changes: Changes) -> None:
        self.work(changes)
        source = list(self.learners)[index % len(self.learners)]
        path = self.root / computer / name
        write_record(path, read_record(source))
        self.learners[path] = self.learners[source]
        self.page = RecordPage(path, self.kernels.get(path))
        self.check_resumed(find_words(read_record(path)), switches=switches)

    @rule(changes=CHANGES)
    def rename_notebook(self, changes: Changes) -> None:
        self.work(changes)
        source = self.page.path
        path = source.with_stem("b" if source.stem == "a" else "a")
        # Only a history that the notebook shares can tie the old name's autosave to it.
        data = read_record(source)
        version = data.get("changes") if isinstance(data, dict) else None
        is_traceable = isinstance(version, dict) and self.has_intact_journal(source, version)
        source.replace(path)
        self.learners[path] = self.learners.pop(source)
        self.kernels.pop(source)
        self.open(path, also_expected=frozenset(self.autosaved[source] if is_traceable else ()))

    def has_intact_journal(self, path: Path, writers: dict[str, int]) -> bool:
        kernel_record = self.kernels[path]._record
        texts = [file.read_text("utf-8") for file in path.parent.glob(f".hasim/{path.stem}.*.record.json")]
        is_journaled = any(kernel_record.compute_checksum() in text for text in texts)
        return is_journaled and not writers.keys().isdisjoint(kernel_record.changes)

    @rule(damage=st.sampled_from(["entry", "last input", "version", "all"]))
    def damage_notebook(self, damage: str) -> None:
        path = self.page.path
        data = read_record(path)
        if not isinstance(data, dict):
            return
        text = data["sessions"].get("cell", HEADER)
        changes = {
            "entry": data | {"sessions": {"cell": "\0" * 9}},
            "last input": data | {"sessions": {"cell": "".join(text.splitlines(keepends=True)[:-1])}},
            "version": data | {"changes": "?"},
            "all": "?",
        }
        write_record(path, changes[damage])
        self.crash(())

    @rule(changes=CHANGES)
    def work_without_extension(self, changes: Changes) -> None:
        """Leave the work only in the files that a kernel without the extension writes, and drop its version vector."""
        self.work(changes)
        path, work = self.page.path, self.page.keeper._record
        folder = path.parent / ".hasim"
        folder.mkdir(exist_ok=True)
        for journal in folder.glob(f"{path.stem}.*.record.json"):
            journal.unlink()
        for key, text in work.sessions.items():
            (folder / f"{path.stem}.{key}.hasim.jsonl").write_text(text, "utf-8")
        shared = NotebookRecord(attempts=work.attempts, answers=work.answers)
        (folder / f"{path.stem}.record.json").write_text(json.dumps(shared.to_json()), "utf-8")
        write_record(path, remove_version(read_record(path)))
        self.crash(())

    # -- autosave files ---------------------------------------------------------------------------------------------

    def list_autosaves(self) -> list[Path]:
        """List the journals and Boards' files of the open notebook, in an order that random IDs do not affect."""
        path = self.page.path
        files = [file for file in path.parent.glob(f".hasim/{path.stem}.*") if ".backup." not in file.name]
        return sorted(files, key=lambda file: (file.suffix, sorted(find_words(file.read_bytes()))))

    def overwrite(self, file: Path, data: bytes) -> None:
        """Overwrite an autosave file, and stop expecting the words that this destroys."""
        notebook = file.parent.with_name(f"{file.name.partition('.')[0]}.ipynb")
        if file.exists():
            self.autosaved[notebook] -= find_words(file.read_bytes()) - find_words(data)
        file.write_bytes(data)

    @rule()
    def remember_autosaves(self) -> None:
        self.old_autosaves = [(file, file.read_bytes()) for file in self.list_autosaves()]

    @precondition(lambda self: self.old_autosaves)
    @rule()
    def bring_back_old_autosaves(self) -> None:
        for file, data in self.old_autosaves:
            self.overwrite(file, data)
        self.crash(())

    @rule(index=INDEXES, damage=st.sampled_from(["nulls", "cut", "empty", "changed"]), ends_kernel=st.booleans())
    def damage_autosave(self, index: int, damage: str, ends_kernel: bool) -> None:
        files = self.list_autosaves()
        if not files:
            return
        file = files[index % len(files)]
        data = file.read_bytes()
        changes = {
            "nulls": b"\0" * len(data),
            "cut": data[: len(data) // 2],
            "empty": b"",
            "changed": data.replace(b"echo", b"ecno"),
        }
        self.overwrite(file, changes[damage])
        if ends_kernel:
            del self.kernels[self.page.path]
        self.open(self.page.path)


@pytest.mark.slow
def test_work_is_resumed_or_announced_and_never_reaches_another_learner(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("os.fsync", lambda _: None)  # No power fails here, and waiting for the disk is slow.
    sequences = 2000 if support.EXHAUSTIVE else 200
    chosen = settings(make_settings(sequences), stateful_step_count=20, verbosity=Verbosity.normal)
    run_state_machine_as_test(Classroom, settings=chosen)  # type: ignore[no-untyped-call]
