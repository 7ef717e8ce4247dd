"""The part of ``hasim grade`` that replaces the files of an earlier run only if that loses nothing."""

import csv
import os
import shutil
import stat
import sys
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial
from glob import escape, glob
from io import StringIO
from itertools import islice
from pathlib import Path

from hasim.cli.console import CommandError, ExitStatus, escape_control_characters, report_write_errors
from hasim.course.grading.feedback_pages import format_page_mark, name_pages
from hasim.course.grading.gradebook import BOM
from hasim.course.grading.gradebook_edits import review_gradebook
from hasim.course.grading.records import SEAL_START, Record, Review, get_record_path, read_record, read_seal, seal_page
from hasim.course.grading.roster_columns import Row
from hasim.course.grading.saved_tables import read_saved_table
from hasim.course.grading.scores import Scores, describe_changed_totals, describe_falls
from hasim.host_files import is_stream, read_allowed_mode, read_bytes, refuse_links, write_text
from hasim.i18n import format_list, translate

_BACKUP_INFIX = ".backup-"
_REPORT_MARK = b'<div class="scroll" tabindex="0"><table class="points">'
"""What tells a class report that has no record from other pages."""


@dataclass(frozen=True, slots=True)
class Output:
    """The new `text` of a file, or None to remove it, and what the file holds now.

    A table has a `record`. A feedback page has its `folder`, beside which its backup goes.
    """

    path: str
    text: str | None
    review: Review
    record: Record | None = None
    folder: str = ""


def plan_table(
    path: str,
    text: str | None,
    record: Record,
    review: Callable[[list[Row], Record | None], Review | None],
    lang: str,
) -> Output:
    """Return the output for a table. `review` gets the saved rows and their record, and returns None if foreign."""
    if not _is_file(path):
        return Output(path, text, Review(), None if _is_special(path) else record)
    earlier = read_record(path)
    rows = read_saved_table(path, [*record.rows, *(earlier.rows if earlier else ())])
    found = review(rows, earlier) if rows else None
    if found is None and (rows is None or rows):
        found = Review(edits=[translate("regrade.foreign", lang)])
    return Output(path, text, found or Review(), record)


def plan_gradebook(path: str, text: str, scores: Sequence[Scores], report_path: str, lang: str) -> Output:
    """Return the output for the gradebook."""
    record = Record(scores, list(csv.reader(StringIO(text.removeprefix(BOM)))))
    report = (_read_file(report_path) or b"").decode(errors="replace")
    return plan_table(path, text, record, partial(review_gradebook, new=record, report=report, lang=lang), lang)


def plan_report(path: str, page: str, scores: Sequence[Scores], lang: str) -> Output:
    """Return the output for the class report."""
    return Output(path, seal_page(page, _hide_details(scores)), _review_page(path, page, _REPORT_MARK, lang))


def plan_feedback(
    folder: str, pages: Sequence[str], scores: Sequence[Scores], lang: str, *, is_shared: bool
) -> list[Output]:
    """Return the outputs for the learners' `pages`, and for those of an earlier run that are left over.

    A folder that `is_shared` may have the pages of another gradebook, so a page is replaced only by one with points.
    """
    outputs = []
    names = list(name_pages(learner.name for learner in scores))
    for name, html, learner in zip(names, pages, scores, strict=True):
        path = os.path.join(folder, name)
        if learner.points or not (is_shared and os.path.exists(path)):
            page = f"{html}\n{format_page_mark(name)}"
            review = _review_page(path, page, _encode_mark(name), lang)
            outputs.append(Output(path, seal_page(page, _hide_details([learner])), review, folder=folder))
    return outputs if is_shared else _plan_removals(folder, names, lang) + outputs


def _plan_removals(folder: str, kept: Collection[str], lang: str) -> list[Output]:
    """Return the outputs that remove hasim's other pages. One that the instructor has edited or renamed stays."""
    others = [path for path in sorted(Path(folder).glob("*.html")) if path.name not in kept]
    reviews = {str(path): _review_page(str(path), "", _encode_mark(path.name), lang) for path in others}
    own = {path: review for path, review in reviews.items() if review.scores or review.is_doubtful}
    return [Output(path, None, review, folder=folder) for path, review in own.items()]


def _encode_mark(name: str) -> bytes:
    return format_page_mark(name).strip().encode(errors="replace")


def _hide_details(scores: Iterable[Scores]) -> list[Scores]:
    """Return the scores for a page, which others may get. One ID is enough to follow a learner."""
    return [replace(learner, ids=dict(islice(learner.ids.items(), 1)), former_names=()) for learner in scores]


def _review_page(path: str, page: str, mark: bytes, lang: str) -> Review:
    """Compare a file with its record. `mark` is what hasim's pages of this kind have even without a record."""
    content = _read_file(path) if _is_file(path) else b""
    if content in (b"", page.encode(errors="backslashreplace")):
        return Review()
    if content is None or mark not in content:
        return Review(edits=[translate("regrade.foreign", lang)])
    if record := read_seal(content):
        return Review(record.scores)
    if SEAL_START in content or not content.rstrip().endswith((mark, b"</html>")):
        return Review(edits=[translate("regrade.edited", lang)])
    return Review(is_doubtful=True)


def _read_file(path: str) -> bytes | None:
    with suppress(OSError):
        return read_bytes(path, regular_only=True)
    return None


def _is_special(path: str) -> bool:
    """Return whether a path is a pipe or a device, or cannot be written at all."""
    with suppress(OSError):
        return is_stream(path)
    return True


def _is_file(path: str) -> bool:
    return os.path.exists(path) and not _is_special(path)


class Replacement:
    """The outputs of a run, the gradebook first, and what writing them would lose.

    `scores` has the new points, and `renamed` the present id of each task that had another.
    """

    def __init__(
        self, outputs: Sequence[Output], scores: Sequence[Scores], renamed: Mapping[str, str], lang: str
    ) -> None:
        self._outputs = outputs
        self._scores = scores
        self._lang = lang
        self._earlier: list[Scores] = []
        self._losses = [f"{output.path}: {edit}" for output in outputs for edit in output.review.edits]
        self._lossy = {output.path for output in outputs if output.review.edits}
        named = set()
        # A learner appears once in each of these groups.
        pages = [output for output in outputs if output.folder]
        for group in (*([output] for output in outputs if not output.folder), pages):
            earlier = [learner for output in group for learner in output.review.scores]
            paths = [output.path for output in group for _ in output.review.scores]
            self._earlier = self._earlier or earlier
            for index, fall in describe_falls(earlier, scores, renamed, lang).items():
                self._lossy.add(paths[index])
                if earlier[index].name not in named:
                    self._losses.append(f"{paths[index]}: {fall}")
                    named.add(earlier[index].name)

    def refuse_losses(self) -> None:
        """Raise a CommandError that lists the losses, if there are any."""
        if self._losses:
            lines = [translate("regrade.refused", self._lang), *(f"  {loss}" for loss in self._losses)]
            raise CommandError("\n".join([*lines, translate("regrade.advice", self._lang)]), ExitStatus.CANNOT_WRITE)

    def back_up(self, also: str = "") -> None:
        """Copy each file that loses something or may do so, and the one at the path `also`. No backup is replaced."""
        outputs = [
            output
            for output in self._outputs
            if output.path in self._lossy or output.review.is_doubtful or (output.path == also and _is_changed(output))
        ]
        places = list(dict.fromkeys(output.folder or output.path for output in outputs))
        numbers = [int(number) for place in places for number in _find_backups(place).values()]
        number = max(numbers, default=0) + 1
        for output in outputs:
            backup = _name_backup(output.folder or output.path, str(number))
            with report_write_errors(backup):
                if output.folder:
                    os.makedirs(backup, exist_ok=True)
                    backup = os.path.join(backup, os.path.basename(output.path))
                _copy_file(output.path, backup)
        lines = []
        if places:
            backups = [_name_backup(place, str(number)) for place in places]
            lines = [translate("regrade.backup", self._lang, paths=format_list(backups, self._lang))]
        for line in (*lines, *(f"  {loss}" for loss in self._losses)):
            print(escape_control_characters(line), file=sys.stderr)

    def print_changes(self) -> None:
        """Print whose totals have changed, unless this is the first run."""
        if self._earlier:
            changes = describe_changed_totals(self._earlier, self._scores, self._lang)
            print(escape_control_characters(changes), file=sys.stderr)


def _is_changed(output: Output) -> bool:
    """Return whether an output replaces a file that has other contents."""
    text = (output.text or "").encode(errors="backslashreplace")
    return _is_file(output.path) and _read_file(output.path) not in (b"", text)


def _name_backup(path: str, number: str) -> str:
    """Return "grades.backup-1.csv" for "grades.csv"."""
    file = Path(path)
    if file.name in ("", ".."):
        file /= "feedback"
    return str(file.with_stem(f"{file.stem}{_BACKUP_INFIX}{number}"))


def _find_backups(path: str) -> dict[str, str]:
    """Return the number of each backup of a file or folder, by path."""
    start, _, end = _name_backup(path, "\0").partition("\0")
    numbers = {found: found.removeprefix(start).removesuffix(end) for found in glob(f"{escape(start)}*{escape(end)}")}
    return {found: number for found, number in numbers.items() if number.isdecimal()}


def list_backups(paths: Iterable[str]) -> list[str]:
    """List the backups of some outputs, which are no learner's work."""
    return [backup for path in paths if path for backup in _find_backups(path)]


def _copy_file(path: str, backup: str) -> None:
    """Make a new file that is as private as the original."""
    mode = stat.S_IMODE(os.stat(path).st_mode)
    with open(path, "rb") as source, open(backup, "xb", opener=partial(os.open, mode=mode)) as copy:
        shutil.copyfileobj(source, copy)
        copy.flush()
        os.fsync(copy.fileno())


def write_outputs(outputs: Iterable[Output], sources: Sequence[str]) -> None:
    """Write or remove the files, each with its record. Raise a CommandError."""
    # Comparing every page with every source would take quadratic time.
    allowed_mode = read_allowed_mode(sources)
    real_sources = set(map(os.path.realpath, sources))
    for output in outputs:
        with report_write_errors(output.path):
            if output.text is None:
                Path(output.path).unlink(missing_ok=True)
                Path(get_record_path(output.path)).unlink(missing_ok=True)
                continue
            if output.folder:
                os.makedirs(output.folder, exist_ok=True)
            same_sources = real_sources & {os.path.realpath(output.path)}
            write_text(output.path, output.text, sources=same_sources, allowed_mode=allowed_mode)
            if output.record:
                record_path = get_record_path(output.path)
                refuse_links(record_path)
                write_text(record_path, output.record.format(), sources=[output.path])
