"""Read the sessions in a learner's folders, notebooks and zip archives.

Everything here is untrusted. Notebooks are only parsed as JSON, links are not followed, and archives are read in
memory, so nothing is extracted.
"""

import errno
import json
import os
import re
import stat
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from io import BytesIO
from pathlib import Path, PurePath, PureWindowsPath
from typing import IO
from zipfile import ZIP_DEFLATED, ZIP_STORED, ZipFile, ZipInfo

from hasim.course.grading.autograde import shorten
from hasim.course.grading.autosaves import NOTEBOOK_SUFFIX, SESSION_SUFFIX, SubmittedFile, select_work
from hasim.course.learner.copies import parse_copy
from hasim.course.learner.record import DONE_PREFIX, PREDICTION_PREFIX, RECORD_SUFFIX, NotebookRecord, find_record_data
from hasim.course.learner.spaced_repetition import LOG_FILE
from hasim.course.lessons import checkpoints
from hasim.host_files import HIDDEN_FOLDER, read_bytes
from hasim.i18n import translate
from hasim.util.decoding import UnknownEncodingError, decode_bytes, decode_saved

ARCHIVE_SUFFIX = ".zip"
SIZE_LIMITS_MB = {SESSION_SUFFIX: 8, RECORD_SUFFIX: 8, NOTEBOOK_SUFFIX: 16, ARCHIVE_SUFFIX: 64}
"""The size limit of each kind of file that is read."""
MAX_LEARNER_MB = 128
"""The limit on the total size of a learner's files, after decompression."""
MAX_FILES = 1_000
"""The limit on a learner's files, and on the sessions in them. The full course has about 250 files."""
MAX_FOLDERS, MAX_DEPTH = 20_000, 20
"""The limits on the folders that are searched per learner."""
MAX_COMPRESSION_RATIO, MAX_ARCHIVE_DEPTH, MAX_ARCHIVE_ENTRIES = 100, 2, 50_000
"""The limits beyond which an archive is rejected as a bomb. The ratio applies to entries over 1 MiB."""
MAX_ANSWER_CHARACTERS = 200
IGNORED = (".ipynb_checkpoints", "lost+found", "__MACOSX")
_HIDDEN_ON_WINDOWS = ("desktop.ini", "Thumbs.db")
_UTF8_FLAG = 0x800
_ADDED_SUFFIX = re.compile(r"\.(json|txt)\Z")
"""Matches what some browsers append to the name of a file that they download."""
_NAME_ENCODINGS = ("cp932", "cp437")
"""The encodings, besides UTF-8, of the names in an archive that does not declare one."""


@dataclass(frozen=True, slots=True)
class SubmittedSession:
    """The text of a session file, with the name and modification time (Unix seconds) of the file that holds it.

    Sessions with different values of `source` come from files that only their names have given to one learner.
    """

    name: str
    text: str
    modified: float = 0.0
    source: str = ""

    @property
    def has_work(self) -> bool:
        """Whether there are inputs, which follow the header, or an answer, which is in it."""
        return "\n" in self.text.strip() or 'answer"' in self.text


@dataclass(frozen=True, slots=True)
class IdentifiedWork:
    """A session file with its entries of `NotebookRecord.ids` and `starts`. A checked attempt `is_frozen`."""

    exercise: str
    id: str
    text: str
    starts: Mapping[str, int]
    is_frozen: bool


@dataclass(frozen=True, slots=True)
class SubmittedAnswer:
    """A first answer. `key` identifies the question and `value` the choice, whatever the language of the texts."""

    key: str
    context: str
    question: str
    value: str
    label: str
    is_correct: bool
    correct_label: str = ""


@dataclass(slots=True)
class LearnerSubmission:
    """A learner's sessions, and any problems in collecting them.

    `files` are the real files that were read, and `unused` names the submitted files that hold no exercises. `sources`
    has the names of the files and folders that were assigned to the learner without a roster. `is_workspace` is true
    for a learner's own lesson folder, which has unopened lessons.
    `used_notebooks` names the notebooks that hold any work, graded or not. `identified` has the sessions of exercises
    that have a random ID. The learners of a `group` hand in the same files.
    """

    learner: str
    files: list[Path] = field(default_factory=list)
    sessions: list[SubmittedSession] = field(default_factory=list)
    remarks: list[str] = field(default_factory=list)
    unused: list[str] = field(default_factory=list)
    predictions: dict[str, SubmittedAnswer] = field(default_factory=dict)
    done_keys: set[str] = field(default_factory=set)
    sources: set[str] = field(default_factory=set, compare=False)
    is_workspace: bool = False
    used_notebooks: set[str] = field(default_factory=set, compare=False)
    identified: list[IdentifiedWork] = field(default_factory=list, compare=False)
    group: str = ""

    @property
    def is_empty(self) -> bool:
        """Whether there is no file, readable or not, that could hold the learner's work."""
        return not any((self.sessions, self.unused, self.remarks, self.predictions, self.done_keys))

    def extend(self, other: LearnerSubmission) -> None:
        """Add another submission of the same learner."""
        self.files += other.files
        self.sessions += other.sessions
        self.remarks += other.remarks
        self.unused += other.unused
        self.done_keys |= other.done_keys
        self.sources |= other.sources
        self.used_notebooks |= other.used_notebooks
        self.identified += other.identified
        self.is_workspace |= other.is_workspace
        self.predictions = other.predictions | self.predictions


def get_file_kind(name: str) -> str:
    """Return the key of `SIZE_LIMITS_MB` for a file name, or "" if such a file is not read."""
    if name == LOG_FILE or name.endswith(checkpoints.SUFFIX) or name.startswith(("._", ".~")):  # macOS and Jupyter
        return ""
    names = (name.lower(), _ADDED_SUFFIX.sub("", name.lower()))
    return next((suffix for suffix in SIZE_LIMITS_MB for each in names if each.endswith(suffix)), "")


def is_incidental(path: PurePath) -> bool:
    """Return whether a file is hidden and holds no work, so that nobody has meant to submit it."""
    is_hidden = path.name.startswith((".", "~$")) or path.name in _HIDDEN_ON_WINDOWS
    return (is_hidden or HIDDEN_FOLDER in path.parent.parts) and not get_file_kind(path.name)


def open_archive(file: Path | IO[bytes], lang: str) -> ZipFile:
    """Open a zip archive. Raise OSError if it is damaged, or if it has too many or overlapping entries."""
    size = file.stat().st_size if isinstance(file, Path) else file.seek(0, os.SEEK_END)
    try:
        archive = ZipFile(file, metadata_encoding=_find_name_encoding(file))
    except Exception as error:  # zipfile raises many types for damaged data.
        reason = getattr(error, "strerror", None) or translate("grade.damaged-archive", lang)
        raise OSError(errno.EINVAL, reason, str(file)) from None
    entries = archive.infolist()
    # The entries can be larger than the whole file only if they share data, as in a zip bomb.
    has_overlaps = sum(entry.compress_size for entry in entries) > size
    if len(entries) > MAX_ARCHIVE_ENTRIES or has_overlaps:
        archive.close()
        raise OSError(errno.EFBIG, translate("grade.bomb", lang), str(file))
    return archive


def _find_name_encoding(file: Path | IO[bytes]) -> str | None:
    """Return the encoding of the names in an archive, which Windows and macOS do not declare."""
    with ZipFile(file) as archive:  # zipfile assumes cp437, which can be undone.
        names = [entry.orig_filename for entry in archive.infolist() if not entry.flag_bits & _UTF8_FLAG]
    try:
        decoded = decode_bytes("\n".join(names).encode("cp437"), legacy=_NAME_ENCODINGS)
    except UnknownEncodingError:
        return None
    if isinstance(file, Path):  # The names in a learner's own archive decide nothing.
        decoded.warn_about_encoding(f"the file names in {file.name}")
    return decoded.legacy_encoding or "utf-8"


def split_entry_name(entry: ZipInfo) -> list[str]:
    """Return the parts of an entry's path."""
    name = entry.filename
    return [part for part in name.replace("\\", "/").split("/") if part not in ("", ".")]


def escapes_archive(entry: ZipInfo) -> bool:
    """Return whether extracting an entry would write outside the target folder."""
    path = PureWindowsPath(entry.filename)
    return bool(path.anchor) or ".." in path.parts


class SubmissionReader:
    """A reader that collects one learner's sessions, with a remark for each unusable file."""

    def __init__(self, submission: LearnerSubmission, lang: str) -> None:
        self.submission = submission
        self.source = ""
        """The `SubmittedSession.source` of the files that are read next."""
        self._sources: dict[PurePath, str] = {}
        self._lang = lang
        self._file_count = self._byte_count = 0
        self._files: list[SubmittedFile] = []
        self._notebooks: list[PurePath] = []
        """The paths of the notebooks, including the damaged ones."""

    def finish(self) -> LearnerSubmission:
        """Add the work that counts to the submission, and return it. Call this once, after all files are read."""
        for file in select_work(self._files, self._notebooks):
            work = file.work
            self._add_sessions(file.path, [*work.attempts.values(), *work.sessions.values()], file.modified)
            self._add_predictions(work)
            self._add_ids(work)
            if file.kind == NOTEBOOK_SUFFIX and not work.is_empty:
                self.submission.used_notebooks.add(file.path.name)
            # These keys mark the lesson cards that the learner has finished.
            done_keys = list(work.select(DONE_PREFIX).answers)
            self.submission.done_keys.update(done_keys[:MAX_FILES])
        return self.submission

    def read_path(self, path: Path) -> None:
        """Read a file, or all files in a folder."""
        if os.path.islink(path) or not os.path.isdir(path):
            if not is_incidental(path):
                self._read_file(path)
            return
        for count, (folder, subfolders, names) in enumerate(os.walk(path, onerror=self._report_folder), 1):
            links = [name for name in subfolders if os.path.islink(Path(folder, name))]
            # os.walk descends only into the folders that remain in this list.
            subfolders[:] = sorted(name for name in subfolders if name not in (*IGNORED, *links))
            for name in sorted((*names, *links)):
                # `_read_file` reports a link instead of following it.
                if name in links or get_file_kind(name):
                    self._read_file(Path(folder, name))
                elif not is_incidental(Path(folder, name)):
                    self.submission.unused.append(name)
            depth = len(Path(folder).parts) - len(path.parts)
            if subfolders and (count >= MAX_FOLDERS or depth >= MAX_DEPTH):
                subfolders.clear()
                self.report("", "grade.too-many-folders")

    def read_entries(self, archive: ZipFile, entries: Iterable[ZipInfo], path: PurePath, depth: int = 0) -> None:
        """Read entries of the archive at `path`. `depth` counts the archives that the learner has put around them."""
        for entry in entries:
            parts = split_entry_name(entry)
            if escapes_archive(entry):
                self.report(entry.filename, "grade.outside-archive")
            elif not parts or any(part in IGNORED for part in parts):
                continue
            elif stat.S_ISLNK(entry.external_attr >> 16):  # The upper 16 bits are the Unix file mode.
                self.report(parts[-1], "grade.link")
            elif is_incidental(PurePath(*parts)):
                continue
            elif not entry.is_dir():
                self._read_entry(archive, entry, path.joinpath(*parts), depth)

    def _read_file(self, path: Path) -> None:
        """Read a file within the size limits, or report why it cannot be read. A link is not followed."""
        try:
            status = path.lstat()
            if stat.S_ISLNK(status.st_mode):
                self.report(path.name, "grade.link")
            elif self._reserve_quota(path.name, status.st_size):
                self.submission.files.append(path)
                data = read_bytes(str(path), regular_only=True)
                # Decompression can make the data larger than the file, and then the limits apply again.
                if len(data) <= status.st_size or self._reserve_quota(path.name, len(data)):
                    self._parse(path, data, status.st_mtime, depth=0)
        except OSError as error:
            self.report(path.name, "grade.unreadable", reason=error.strerror or error)

    def _read_entry(self, archive: ZipFile, entry: ZipInfo, path: PurePath, depth: int) -> None:
        """Read a file in an archive within the size limits, or report why it cannot be read."""
        name = path.name
        max_plausible_bytes = max(2**20, MAX_COMPRESSION_RATIO * entry.compress_size)
        if get_file_kind(name) and entry.file_size > max_plausible_bytes:
            self.report(name, "grade.bomb")
        elif self._reserve_quota(name, entry.file_size):
            try:
                if entry.compress_type not in (ZIP_STORED, ZIP_DEFLATED):  # zipfile does not limit the other methods.
                    raise NotImplementedError("unsupported compression method")
                with archive.open(entry) as file:
                    data = file.read(entry.file_size)  # The declared size may be false.
            except Exception as error:  # zipfile raises many types for damaged or encrypted data.
                self.report(name, "grade.unreadable", reason=error)
            else:
                self._parse(path, data, modified=0.0, depth=depth)

    def _reserve_quota(self, name: str, size: int) -> bool:
        """Return whether to read a file of `size` bytes, and count it toward the learner's limits."""
        kind = get_file_kind(name)
        if not kind:
            self.submission.unused.append(name)
        elif size > SIZE_LIMITS_MB[kind] * 2**20:
            self.report(name, "grade.too-large", megabytes=SIZE_LIMITS_MB[kind])
        elif self._byte_count + size > MAX_LEARNER_MB * 2**20:
            self.report("", "grade.too-large-in-total", megabytes=MAX_LEARNER_MB)
        elif self._file_count >= MAX_FILES:
            self.report("", "grade.too-many-files", count=MAX_FILES)
        else:
            self._file_count += 1
            self._byte_count += size
            return True
        return False

    def _parse(self, path: PurePath, data: bytes, modified: float, depth: int) -> None:
        """Collect the work in a file. `depth` counts the archives around the file."""
        name = path.name
        kind = get_file_kind(name)
        self._sources[path] = self.source
        if kind == NOTEBOOK_SUFFIX:
            self._notebooks.append(path)
        try:
            if kind != ARCHIVE_SUFFIX:
                work, record_data = _extract_work(kind, data)
                self._files.append(SubmittedFile(path, kind, modified, work, parse_copy(record_data)))
            elif depth >= MAX_ARCHIVE_DEPTH:
                self.report(name, "grade.bomb")
            else:
                with open_archive(BytesIO(data), self._lang) as archive:
                    self.read_entries(archive, archive.infolist(), path, depth + 1)
        except json.JSONDecodeError, RecursionError:
            self.report(name, "grade.unreadable", reason=translate("grade.damaged-notebook", self._lang))
        except (OSError, ValueError) as error:
            self.report(name, "grade.unreadable", reason=getattr(error, "strerror", None) or error)

    def _add_sessions(self, path: PurePath, texts: list[str], modified: float) -> None:
        """Add the sessions from a file, up to a limit. One without an exercise is unused, unless it is an autosave."""
        name = path.name
        room = MAX_FILES - len(self.submission.sessions)
        self.submission.sessions += [
            SubmittedSession(name, text, modified, self._sources[path]) for text in texts[:room]
        ]
        if len(texts) > room:
            self.report("", "grade.too-many-files", count=MAX_FILES)
        if HIDDEN_FOLDER not in path.parts and all(read_exercise_name(text) == "" for text in texts):
            self.submission.unused.append(name)

    def _add_ids(self, record: NotebookRecord) -> None:
        """Add the sessions of a record that have a random ID, up to a limit. Each ID counts once."""
        room = MAX_FILES - len(self.submission.identified)
        keys = {work_id: key for key, work_id in record.ids.items()}
        for work_id, key in list(keys.items())[: max(room, 0)]:
            text = record.attempts.get(key) or record.sessions.get(key, "")
            if exercise := read_exercise_name(text):
                starts = record.starts.get(key, {})
                work = IdentifiedWork(exercise, work_id, text, starts, is_frozen=key in record.attempts)
                self.submission.identified.append(work)

    def _add_predictions(self, record: NotebookRecord) -> None:
        """Add the well-formed predictions of a record, up to a limit. An existing one is not replaced."""
        predictions = self.submission.predictions
        for key, data in record.select(PREDICTION_PREFIX).answers.items():
            if len(predictions) >= MAX_FILES:
                return
            match data:
                case {"question": str(question), "answer": str(value), "correct": bool(is_correct)}:
                    answer = SubmittedAnswer(
                        key=_clean_text(key),
                        context=_clean_text(data.get("cell")),
                        question=_clean_text(question),
                        value=_clean_text(value),
                        label=_clean_text(data.get("label", value)),
                        is_correct=is_correct,
                        correct_label=_clean_text(data.get("truth")),
                    )
                    predictions.setdefault(answer.key, answer)

    def _report_folder(self, error: OSError) -> None:
        self.report("", "grade.unreadable", reason=f"{error.strerror} ({Path(str(error.filename)).name})")

    def report(self, name: str, key: str, **fields: object) -> None:
        """Add the message `key` as a remark on the file `name`, or with "" on the whole submission."""
        remark = (f"{name}: " if name else "") + translate(key, self._lang, **fields)
        if len(self.submission.remarks) < MAX_FILES and remark not in self.submission.remarks:
            self.submission.remarks.append(remark)


def _clean_text(value: object) -> str:
    return shorten(value, MAX_ANSWER_CHARACTERS) if isinstance(value, str) else ""


def _extract_work(kind: str, data: bytes) -> tuple[NotebookRecord, object]:
    """Return the work in a session file, journal or notebook, and the JSON data of its record if it has one."""
    text = decode_saved(data)
    if kind == SESSION_SUFFIX:
        return NotebookRecord({"": text.replace("\r\n", "\n").replace("\r", "\n")}), None
    content = json.loads(text)
    if kind == NOTEBOOK_SUFFIX:
        return NotebookRecord.from_notebook(content), find_record_data(content)
    return NotebookRecord.from_json(content), content


def read_exercise_name(text: str) -> str | None:
    """Return the exercise id from a session file's header: "" if absent, None if the header is invalid."""
    try:
        header = json.loads(text.lstrip().partition("\n")[0])
    except ValueError, RecursionError:
        return None
    if not isinstance(header, dict) or "hasim" not in header:
        return None
    name = header.get("exercise", "")
    return name if isinstance(name, str) else None
