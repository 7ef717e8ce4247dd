"""Record what ``hasim grade`` has written, so that a later run can tell it from what the instructor has typed.

A page has its record in its last line. A spreadsheet would drop or show it, so a table has it in a hidden file.
"""

import json
import os
from base64 import b64decode, b64encode
from collections.abc import Sequence
from dataclasses import asdict, dataclass
from hashlib import sha256
from pathlib import Path

from hasim.course.grading.roster_columns import Row
from hasim.course.grading.scores import Scores
from hasim.host_files import read_bytes

SEAL_START = b"<!-- hasim record "
_SEAL_END = b" -->"


@dataclass(frozen=True, slots=True)
class Record:
    """The learners' points in an output, and the `rows` of a table or the `digest` of a page."""

    scores: Sequence[Scores] = ()
    rows: Sequence[Row] = ()
    digest: str = ""

    def format(self) -> str:
        """Return the record as JSON."""
        return json.dumps(asdict(self))


@dataclass(frozen=True, slots=True)
class Review:
    """What an existing output holds: the learners' points, and a line for each thing that hasim has not written.

    A file `is_doubtful` if it may have changes that cannot be listed, for example because it has no record.
    """

    scores: Sequence[Scores] = ()
    edits: Sequence[str] = ()
    is_doubtful: bool = False


def get_record_path(path: str) -> str:
    """Return the path of the record of a table."""
    table = Path(os.path.realpath(path))
    return str(table.parent / f".{table.name}.written")


def read_record(path: str) -> Record | None:
    """Return the record of a table, or None if it is missing or damaged."""
    try:
        return _parse_record(read_bytes(get_record_path(path), regular_only=True))
    except OSError:
        return None


def seal_page(page: str, scores: Sequence[Scores]) -> str:
    """Return a page with its record."""
    record = Record(scores, digest=_hash_page(page.encode(errors="backslashreplace")))
    seal = SEAL_START + b64encode(record.format().encode()) + _SEAL_END  # A name could otherwise end the comment.
    return f"{page}{seal.decode()}\n"


def read_seal(content: bytes) -> Record | None:
    """Return the record of a page, or None if it has none or has been changed since."""
    page, _, seal = content.rpartition(SEAL_START)
    try:
        record = _parse_record(b64decode(seal.strip().removesuffix(_SEAL_END), validate=True))
    except ValueError:
        return None
    return record if record and record.digest == _hash_page(page) else None


def _hash_page(content: bytes) -> str:
    return sha256(content.replace(b"\r\n", b"\n")).hexdigest()


def _parse_record(data: bytes) -> Record | None:
    try:
        fields = json.loads(data)
        scores = [
            Scores(
                str(each["name"]),
                {kind: str(value) for kind, value in each["ids"].items()},
                {task: float(points) for task, points in each["points"].items()},
                None if each["total"] is None else float(each["total"]),
                float(each["maximum"]),
                list(map(str, each["former_names"])),
            )
            for each in fields["scores"]
        ]
        return Record(scores, [list(map(str, row)) for row in fields["rows"]], str(fields["digest"]))
    except ValueError, TypeError, KeyError, AttributeError, RecursionError:
        return None
