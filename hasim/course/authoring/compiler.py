"""Validate a lesson source, and convert it to the content of its compiled file and to the cells of its editions."""

import json
import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from difflib import get_close_matches
from itertools import chain, count
from pathlib import Path
from typing import Any, Final

from hasim.course.activities.factory import classify_table
from hasim.course.activities.incidents import INCIDENT_PREFIX
from hasim.course.authoring.schema import (
    STRING,
    compile_activity,
    describe_demo,
    describe_lesson,
    describe_table,
    validate_table,
)
from hasim.course.authoring.source import (
    ACTIVITY_KINDS,
    TEXT,
    Block,
    SourceCell,
    SourceError,
    Tags,
    parse_source,
    select_spans,
)
from hasim.course.authoring.stamps import compute_stamp
from hasim.course.errors import TableError, describe_unknown
from hasim.course.lessons.compiled import CELL_FUNCTIONS, COMPILED_FORMAT, Edition, Lesson
from hasim.course.lessons.graded_work import RENAMED_KEY, WITHDRAWN_KEY
from hasim.course.lessons.registry import expand_id, get_table, list_tables
from hasim.course.solutions import list_items
from hasim.course.variants import TOOLS, omit_keys, resolve_tools
from hasim.simulator.tools.equivalents.verbs import CRM

NAME_PATTERN: Final = re.compile(r"[\w-]+", re.ASCII)
NAME_RULE: Final = "the name of a lesson consists of ASCII letters, digits, hyphens, and underscores, and ends in .md"
COURSE_DEFAULTS: Final = {"languages": ["en", "ja"], "tools": list(TOOLS)}
OWN_DEFAULTS: Final = {"languages": ["en"], "tools": [CRM], "setup": {"scenario": "tutorial"}}
SETUP_ID: Final = "start"
_LAB_CALL = re.compile(rf"(?<![\w.])({'|'.join(CELL_FUNCTIONS)})\(")
_CRM_COMMAND = re.compile(r"(?<![\w/-])crm (?:-\w+ )*(?:cib|cluster|configure|corosync|node|ra|resource|status)\b")


@dataclass(frozen=True, slots=True)
class EditionCell:
    """A cell of one notebook, and the block that it comes from."""

    id: str
    source: str
    block: Block

    @property
    def is_code(self) -> bool:
        """Whether it is a code cell."""
        return self.block.kind != TEXT


class LessonSource:
    """A parsed and validated lesson source. `folder` is None for a built-in one. Mistakes raise SourceError."""

    def __init__(self, name: str, text: str, folder: Path | None) -> None:
        self.name = name
        self.text = text
        self.folder = folder
        self.cells = parse_source(text)
        settings_blocks = self._list_blocks("lesson")
        if len(settings_blocks) > 1:
            raise SourceError(settings_blocks[1].line, "a lesson has only one {lesson} block")
        self.settings_block = settings_blocks[0] if settings_blocks else Block("lesson", "")
        self._settings = self._read_settings()
        self.activity_blocks: dict[str, Block] = {}
        self.demo_blocks: dict[str, Block] = {}
        self._activities = dict(self._compile_activities())
        self._shown = [cell for cell in self.cells if is_shown(cell.original)]
        if not self._shown:
            raise SourceError(1, "the lesson has no text and no cells")
        self.compiled: dict[str, Any] = {
            "format": COMPILED_FORMAT,
            "lesson": self._compile_settings(),
            "activities": self._activities,
            "demos": dict(self._compile_demos()),
            **self._compile_former_tasks(),
        }
        with self.settings_block.locate_errors("setup"):
            self.lesson = Lesson.from_compiled(name, self.compiled, folder)
        for setup in self.lesson.setups.values():
            if "exercise" in setup.settings:
                self.get_table(self.settings_block, setup.settings["exercise"])  # Raises if the id is unknown.

    def _list_blocks(self, *kinds: str) -> list[Block]:
        return [block for cell in self.cells for block in cell.versions if block.kind in kinds]

    def _read_settings(self) -> dict[str, Any]:
        """Return the validated settings with their defaults. They must list every language and tool that a tag uses."""
        table = self.settings_block.parse_table()
        with self.settings_block.locate_errors():
            for tools in TOOLS:
                setup = resolve_tools(table.get("setup", {}), tools)
                validate_table(table | {"setup": setup}, describe_lesson())
        # Only an instructor's lesson has a folder. The topic is the prefix of the lesson's activity ids.
        topic = choose_topic(self.name) if self.folder else self.name
        defaults = OWN_DEFAULTS if self.folder else COURSE_DEFAULTS
        settings: dict[str, Any] = {"topics": [topic], **defaults, **table}
        for cell in self.cells:
            for block in cell.versions:
                _check_tags(block.tags, settings)
        return settings

    def _compile_settings(self) -> dict[str, Any]:
        """Return the ``lesson`` entry of the compiled file, with a title per language and a setup per tool."""
        settings = omit_keys(self._settings, RENAMED_KEY, WITHDRAWN_KEY)
        setup = settings.pop("setup", None)
        tools = settings["tools"]
        code = "\n".join(self._format_code(block) for block in self._list_blocks("task", "code-cell"))
        if any(re.search(r"\bDC\b", block.body, re.ASCII) for cell in self._shown for block in cell.versions):
            settings["mentions_dc"] = True
        return {
            "title": {lang: self._find_title(Edition(lang, tools[0])) for lang in settings["languages"]},
            **settings,
            "setups": {name: resolve_tools(setup, name) for name in tools if setup is not None},
            # The names in calls such as incident("no-failover").
            "incidents": re.findall(r'\bincident\("([\w-]+)"', code),
        }

    def _compile_former_tasks(self) -> dict[str, Any]:
        """Return the entries of the compiled file for the graded activities that were renamed or withdrawn."""
        blocks = [block for block in self._list_blocks(*ACTIVITY_KINDS) if not self.is_step(block)]
        present = [self.get_activity_id(block) for block in blocks]
        defined = [name for name in present if name in self._activities]
        renamed: dict[str, str] = {}
        withdrawn: list[str] = []
        with self.settings_block.locate_errors():
            for old, new in self._settings.get(RENAMED_KEY, {}).items():
                if self._qualify(old) in present:
                    raise TableError((RENAMED_KEY, old), f'the lesson still has {old!r}; write renamed.OLD = "NEW"')
                if self._qualify(new) not in defined:
                    raise TableError((RENAMED_KEY, old), describe_unknown("graded task", self._qualify(new), defined))
                renamed[self._qualify(old)] = self._qualify(new)
            for old in list_items(self._settings.get(WITHDRAWN_KEY, [])):
                if self._qualify(old) in present:
                    raise TableError((WITHDRAWN_KEY,), f"the lesson still has {old!r}; delete its block")
                if self._qualify(old) in renamed:
                    raise TableError((WITHDRAWN_KEY,), f"{old!r} cannot be both renamed and withdrawn")
                withdrawn.append(self._qualify(old))
        entries = {RENAMED_KEY: renamed, WITHDRAWN_KEY: withdrawn}
        return {key: value for key, value in entries.items() if value}

    def _find_title(self, edition: Edition) -> str:
        """Return the first heading of an edition without a prefix such as "Lesson 3: ", or else the lesson's name."""
        heading = re.match(r"# (?:\S+ \d+: )?(.+)", self.select_version(self._shown[0], edition).body)
        return heading[1] if heading else self.name

    def _compile_activities(self) -> Iterator[tuple[str, Any]]:
        """Yield the id and the compiled table of each activity that the lesson defines, and record its block."""
        for block in self._list_blocks(*ACTIVITY_KINDS):
            if not block.body:  # It only refers to an activity that is defined elsewhere.
                continue
            name = self.get_activity_id(block)
            _add_block(self.activity_blocks, name, block)
            is_builtin = self.folder is None
            if not is_builtin and name in list_tables():
                raise SourceError(block.line, f"{name} is the ID of a built-in activity; choose another name")
            with block.locate_errors():
                table = compile_activity(name, block.parse_table(), block.kind)
            yield name, table

    def _compile_demos(self) -> Iterator[tuple[str, Any]]:
        """Yield the name and the validated table of each demo, and record its block."""
        for block in self._list_blocks("demo"):
            name = block.argument or self.name
            table = block.parse_table()
            _add_block(self.demo_blocks, name, block)
            with block.locate_errors():
                for tools in self._settings["tools"]:
                    validate_table(resolve_tools(table, tools), describe_demo())
            yield name, {"setup": self._settings.get("setup", "tutorial"), **table}

    def get_activity_id(self, block: Block) -> str:
        """Return the full id of the activity that a block defines or refers to."""
        return self._qualify(block.argument)

    def _qualify(self, name: str) -> str:
        return name if "/" in name else f"{self._settings['topics'][0]}/{name}"

    def get_table(self, block: Block, name: str = "") -> Any:
        """Return the table of the activity that a block defines or refers to, or that its code calls by `name`."""
        name = name or self.get_activity_id(block)
        with suppress(KeyError):
            return self._activities.get(name) or get_table(expand_id(name))
        known = [*self._activities, *get_close_matches(name, list_tables())]
        raise SourceError(block.line, describe_unknown("activity", name, known))

    def is_step(self, block: Block) -> bool:
        """Return whether a block is a task on the lesson's cluster."""
        return block.kind in ACTIVITY_KINDS and classify_table(self.get_table(block)) == "step"

    def select_version(self, cell: SourceCell, edition: Edition) -> Block:
        """Return the version of a cell for an edition."""
        lang = "" if edition.lang == self._settings["languages"][0] else edition.lang
        return cell.select_version(Tags(lang, edition.tools))

    def list_cells(self, edition: Edition) -> list[EditionCell]:
        """Return the cells of an edition. A lesson gets a set-up cell below its introduction."""
        cells = []
        for cell_id, cell in zip(self._assign_ids(), self._shown, strict=True):
            block = self.select_version(cell, edition)
            source = select_spans(block.body, edition.tools) if block.kind == TEXT else self._format_code(block)
            is_shared_with_crm = CRM in self.lesson.tools and not block.tags.tools
            if edition.tools != CRM and is_shared_with_crm:
                _reject_crm_commands(source, block)
            cells.append(EditionCell(cell_id, source, block))

        # A notebook with neither a cluster nor a duration, such as the glossary, needs no set-up cell.
        if self.lesson.setups or self.lesson.minutes:
            code = "\n".join(cell.source for cell in cells if cell.is_code)
            # The set-up cell imports the functions that the other cells call, such as your_turn.
            functions = set(_LAB_CALL.findall(code))
            setup = EditionCell(SETUP_ID, self.lesson.format_setup_cell(edition, functions), self.settings_block)
            cells.insert(0 if cells[0].is_code else 1, setup)
        return cells

    def _assign_ids(self) -> list[str]:
        """Name the cells after their content, so that saved work still finds its cell when others are inserted."""
        # Reserve the labels that the author has chosen, so that no derived ID takes one.
        used = {SETUP_ID} if self.lesson.setups else set()
        for cell in self._shown:
            if cell.label in used:
                raise SourceError(cell.original.line, f"the cell ID {cell.label!r} is already in use")
            if cell.label:
                used.add(cell.label)
        stems = [cell.label or self._derive_id(cell.original) for cell in self._shown]
        ids: list[str] = []
        following_stems = [*stems[1:], ""]
        for cell, stem, following in zip(self._shown, stems, following_stems, strict=True):
            if cell.label:
                cell_id = cell.label
            elif stem:
                cell_id = _choose_unused_id(stem, used)
            else:  # A text is named after the cell below it.
                is_first_cell = not ids
                subject = "title" if is_first_cell else (following or "text")
                cell_id = _choose_unused_id(f"about-{subject}", used)
            ids.append(cell_id)
            used.add(cell_id)
        return ids

    def _derive_id(self, block: Block) -> str:
        """Return a cell ID based on the name of a block's activity or on a hash of its code, or "" for a text."""
        if block.kind in ACTIVITY_KINDS:
            name = block.argument.rpartition("/")[2]
            return name if self.is_step(block) else f"exercise-{name}"
        return "" if block.kind == TEXT else f"{block.kind}-{compute_stamp(self._format_code(block))}"

    def _format_code(self, block: Block) -> str:
        """Return the source of the code cell that a directive stands for."""
        if block.kind in ACTIVITY_KINDS:
            return self._format_call(block)
        if block.kind == "fault":
            code = _format_fault(block)
        elif block.kind == "code-cell":
            code = block.body
        else:
            magic = "%%on" if block.kind == "run" else "%%write"
            code = f"{magic} {block.argument}\n{block.body}"
        if "predict" in block.options:
            return f"%%predict {block.options['predict']}\n{code}"
        return code

    def _format_call(self, block: Block) -> str:
        """Return the call that opens a block's activity."""
        name = self.get_activity_id(block)
        kind = classify_table(self.get_table(block))
        if kind == "step":
            return f'your_turn("{name}")'
        if kind == "incident":
            return f'incident("{name.removeprefix(INCIDENT_PREFIX)}")'
        setup = self._settings.get("setup")
        uses_lesson_cluster = isinstance(setup, dict) and setup.get("exercise") == name
        if uses_lesson_cluster:
            return f'exercise("{name}", board=board)'
        return f'exercise("{name}")'


def is_shown(block: Block) -> bool:
    """Return whether a block becomes a cell of the notebook."""
    return block.kind not in ("lesson", "demo") and "hidden" not in block.options


def choose_topic(name: str) -> str:
    """Return the default prefix of the activity ids in an instructor's lesson, which the course does not use."""
    return f"my-{name}" if any(known.startswith(f"{name}/") for known in list_tables()) else name


def _check_tags(tags: Tags, settings: dict[str, Any]) -> None:
    """Raise SourceError if a tag names the lesson's default language or tool, or one that the lesson does not list."""
    for key, tag in (("languages", tags.lang), ("tools", tags.tools)):
        listed = settings[key]
        if tag == listed[0]:
            raise SourceError(tags.line, f"remove {tag!r}: the first of the lesson's {key} needs no tag")
        if tag and tag not in listed:
            setting = f"{key} = {json.dumps([*listed, tag])}"
            raise SourceError(tags.line, f"to use {tag!r}, add {setting} to the {{lesson}} block")


def _choose_unused_id(stem: str, used: set[str]) -> str:
    """Return the start of `stem`, followed by a number if it is already in use."""
    short = stem[:60]  # A cell ID has at most 64 characters.
    names = chain([short], (f"{short}-{number}" for number in count(2)))
    return next(name for name in names if name not in used)


def _format_fault(block: Block) -> str:
    """Return the call that injects the fault of a ``{fault}`` block.

    For example, ``{fault} crash`` with the body ``node = "node1"`` becomes ``board.fault("crash", node="node1")``.
    """
    table = block.parse_table()
    arguments = [f"{key}={json.dumps(value, default=str)}" for key, value in table.items()]
    if block.argument == "kill":
        with block.locate_errors():
            validate_table(table, describe_table({"resource": STRING, "node": STRING}, "resource"))
        return f"board.kill({', '.join(arguments)})"
    return f"board.fault({', '.join([json.dumps(block.argument), *arguments])})"


def _add_block(blocks: dict[str, Block], name: str, block: Block) -> None:
    if blocks.setdefault(name, block) is not block:
        raise SourceError(block.line, f"{name} is already defined at line {blocks[name].line}")


def _reject_crm_commands(source: str, block: Block) -> None:
    if command := _CRM_COMMAND.search(source):
        advice = "write `...`{.crm}`...`{.pcs}" if block.kind == TEXT else 'add a "+++ pcs" version'
        raise SourceError(block.line, f"the pcs edition of this cell would contain {command[0]!r}; {advice}")
