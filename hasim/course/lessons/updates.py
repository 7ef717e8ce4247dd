"""Bring a learner's notebook up to the installed version of its lesson, with a three-way merge by cell ID.

The merge base is a list of hashes in the notebook's metadata. It is written when the lesson is copied or first opened,
and not by the build, because ``git pull`` would then replace it. The record of the learner's work is never changed.
"""

import json
import re
from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from hashlib import blake2b
from typing import Any, Final, NamedTuple

from hasim.course.activities.factory import classify_table
from hasim.course.activities.revisions import compute_revision
from hasim.course.learner.record import DONE_PREFIX, MIME_TYPE, NotebookRecord
from hasim.course.lessons.cell_kinds import CARD_KINDS, METADATA_KEY, classify_cell
from hasim.course.lessons.registry import expand_id, list_tables
from hasim.course.variants import Table

BASE_KEY: Final = "hasim_base"
"""The key of the merge base in a notebook's metadata."""
NOTE_KEY: Final = "hasim_update"
"""The key of a cell's metadata that makes the page show a note: "changed" for a task, or "edited" for a conflict."""
_TRUST_KEY: Final = "trusted"
_ACTIVITY_CALL: Final = re.compile(r'(?:your_turn|exercise|incident)\("([\w/-]+)"')
_EXAM_NUMBER: Final = re.compile(r"\bNUMBER *= *\d+")
_GENERATED_ID: Final = re.compile(r"[0-9a-f]{8}(-[0-9a-f-]{27})?")

type Cell = dict[str, Any]
type Notebook = dict[str, Any]


class CellVersion(NamedTuple):
    """The hash of a cell's source as it was built, and the revision of the task that it opens, if any."""

    source: str
    revision: str


@dataclass(frozen=True, slots=True)
class LessonMerge:
    """An updated notebook, and the sources that it no longer has although the learner may have written them."""

    notebook: Notebook
    replaced_sources: list[str]


def hash_cells(cells: Iterable[Cell]) -> str:
    """Hash the types and the sources of cells."""
    contents = [(cell["cell_type"], _get_source(cell)) for cell in cells]
    return blake2b(json.dumps(contents).encode(), digest_size=6).hexdigest()


def merge_lesson(saved: Notebook, installed: Notebook, own_tables: Mapping[str, Table]) -> LessonMerge:
    """Apply the changes of a lesson to a learner's notebook. Neither argument is modified.

    The learner's own cells, edits, and deletions are kept. If both sides have changed a cell, the learner's version
    follows the lesson's. `own_tables` has the activities of an instructor's lesson.
    """
    tables = {**list_tables(), **own_tables}
    versions = {cell["id"]: _compute_version(cell, tables) for cell in installed["cells"]}
    metadata = saved["metadata"]
    build_info = installed["metadata"].get(METADATA_KEY)  # It includes a hash of the cells. The tour has none.
    is_same_build = build_info is not None and metadata.get(METADATA_KEY) == build_info
    replaced_sources = []
    # The base has the version of each of the lesson's cells when the notebook was last copied or merged.
    if BASE_KEY in metadata:
        base = {cell_id: CellVersion(*version) for cell_id, version in metadata[BASE_KEY].items()}
    elif is_same_build:
        base = versions
    else:
        # Without a base, an edit cannot be told from outdated text, so the lesson's version wins. The learner's own
        # cells are recognized by the random IDs that Jupyter gives them.
        built = [cell for cell in saved["cells"] if cell["id"] in versions or not _GENERATED_ID.fullmatch(cell["id"])]
        base = {cell["id"]: _compute_version(cell, tables) for cell in built}
        # The exam asks the learner to edit its number, and another number would give them other tasks.
        base |= {cell_id: versions[cell_id] for cell_id in _list_number_edits(built, installed["cells"])}
        replaced_sources = [_get_source(cell) for cell in built if base[cell["id"]] != versions.get(cell["id"])]

    base = base | _select_passed(saved, base, versions)
    cells = saved["cells"]
    if base != versions or not is_same_build:
        cells = _merge_cells(cells, installed["cells"], base, versions)
    new_base = {cell_id: list(version) for cell_id, version in versions.items()}
    metadata = metadata | {BASE_KEY: new_base}
    if build_info:
        metadata[METADATA_KEY] = build_info
    return LessonMerge(saved | {"cells": cells, "metadata": metadata}, replaced_sources)


def _select_passed(
    saved: Notebook, base: Mapping[str, CellVersion], versions: Mapping[str, CellVersion]
) -> dict[str, CellVersion]:
    """Return the new versions of the passed tasks whose cells are unchanged, so that they are not asked again."""
    try:
        keys = NotebookRecord.from_notebook(saved).answers
    except ValueError:  # The record is damaged.
        return {}
    done_ids = (key.rpartition(":")[2] for key in keys if key.startswith(DONE_PREFIX))
    kept_ids = (cell_id for cell_id in done_ids if cell_id in base and cell_id in versions)
    return {cell_id: versions[cell_id] for cell_id in kept_ids if base[cell_id].source == versions[cell_id].source}


def _list_number_edits(saved: list[Cell], installed: list[Cell]) -> list[str]:
    """List the IDs of the saved cells that differ from the lesson's in nothing but the exam number."""
    sources = {cell["id"]: _get_source(cell) for cell in installed}
    edited = []
    for cell in saved:
        source = sources.get(cell["id"], "")
        number = _EXAM_NUMBER.search(source)
        if number and _EXAM_NUMBER.sub(number[0], _get_source(cell)) == source:
            edited.append(cell["id"])
    return edited


def _compute_version(cell: Cell, tables: Mapping[str, Table]) -> CellVersion:
    revision = ""
    if call := _ACTIVITY_CALL.match(_get_source(cell)):
        table = tables.get(expand_id(call[1]))
        if table and classify_table(table) != "quiz":  # Only the first answer to a quiz counts.
            revision = compute_revision(table)
    return CellVersion(hash_cells([cell]), revision)


def _merge_cells(
    saved: list[Cell], installed: list[Cell], base: Mapping[str, CellVersion], versions: Mapping[str, CellVersion]
) -> list[Cell]:
    """Return the lesson's cells in their new order, each followed by the learner's cells that followed it before.

    `base` and `versions` have the version of each of the lesson's cells before and after the update, by ID.
    """
    own_cells = _group_own_cells(saved, base, versions)
    saved_by_id = {cell["id"]: cell for cell in saved}
    merged = own_cells[""]  # Those above the lesson's first cell.
    for cell in map(_remove_trust, installed):
        cell_id = cell["id"]
        previous = saved_by_id.get(cell_id)
        if base.get(cell_id) != versions[cell_id]:
            merged.append(_update_cell(previous, cell))
        elif previous is not None:  # Otherwise, the learner has deleted it.
            merged.append(previous | {"metadata": previous["metadata"] | cell["metadata"]})
        merged += own_cells[cell_id]
    return merged


def _group_own_cells(
    saved: list[Cell], base: Mapping[str, CellVersion], versions: Mapping[str, CellVersion]
) -> defaultdict[str, list[Cell]]:
    """Return the learner's cells and conflicting edits, by the ID of the lesson's cell above them ("" at the top).

    `base` and `versions` have the version of each of the lesson's cells before and after the update, by ID.
    """
    groups = defaultdict(list)
    anchor = ""
    # Git can merge a new source into a cell and still keep the old ID, which is a hash of the old source.
    new_sources = {version.source for cell_id, version in versions.items() if version != base.get(cell_id)}
    for cell in saved:
        old, new = base.get(cell["id"]), versions.get(cell["id"])
        if new:
            anchor = cell["id"]
        source = hash_cells([cell])
        is_edited = source not in new_sources and (old is None or source != old.source)
        if old is None and new is None:  # The learner has added the cell.
            groups[anchor].append(cell)
        elif is_edited and old != new:  # Both the learner and the lesson have changed it.
            own_id = _derive_own_id(cell, saved)
            groups[anchor].append(cell | {"id": own_id, "metadata": _get_trust(cell) | {NOTE_KEY: "edited"}})
        elif new is None and _list_record_outputs(cell):  # The lesson has dropped it, but it holds saved work.
            groups[anchor].append(cell)
    return groups


def _derive_own_id(cell: Cell, saved: list[Cell]) -> str:
    """Return an unused ID in the format of a UUID, by which the page recognizes a learner's cell."""
    ids = [each["id"] for each in (cell, *saved)]
    digits = blake2b(json.dumps(ids).encode(), digest_size=16).hexdigest()
    return "-".join([digits[:8], digits[8:12], digits[12:16], digits[16:20], digits[20:]])


def _update_cell(previous: Cell | None, installed: Cell) -> Cell:
    """Return the new version of a cell, without the outputs that no longer apply."""
    if installed["cell_type"] != "code":
        return installed
    cell: Cell = installed | {"outputs": []}
    if previous is None or not previous.get("outputs"):
        return cell
    kind = classify_cell(_get_source(cell))
    if kind == "setup":  # Its output tells the page that there is a session to resume.
        return previous | {"source": cell["source"]}
    # Keep only the outputs that hold the learner's saved work, along with Jupyter's mark that they are trusted.
    cell["outputs"] = _list_record_outputs(previous)
    cell["metadata"] = cell["metadata"] | _get_trust(previous)
    if kind in (*CARD_KINDS, "exercise"):  # The page tells the learner that the task has changed.
        cell["metadata"] = cell["metadata"] | {NOTE_KEY: "changed"}
    return cell


def _remove_trust(cell: Cell) -> Cell:
    """Return a cell without the mark that lets its outputs run scripts, because anyone can write a compiled lesson."""
    metadata = {key: value for key, value in cell["metadata"].items() if key != _TRUST_KEY}
    return cell | {"metadata": metadata}


def _get_trust(cell: Cell) -> dict[str, bool]:
    """Return the metadata that must stay with a cell's outputs. Without it, Jupyter would not sign the notebook."""
    return {key: value for key, value in cell["metadata"].items() if key == _TRUST_KEY}


def _list_record_outputs(cell: Cell) -> list[Any]:
    """List the outputs in which a front end without the extension has saved the learner's work."""
    return [output for output in cell.get("outputs", ()) if MIME_TYPE in output.get("data", ())]


def _get_source(cell: Cell) -> str:
    return "".join(cell["source"])
