"""The source from which an instructor starts: the template, or a copy of a built-in lesson."""

import json
import re
from collections.abc import Sequence
from dataclasses import replace

from hasim.course.authoring.compiler import OWN_DEFAULTS, LessonSource, choose_topic
from hasim.course.authoring.source import (
    ACTIVITY_KINDS,
    CODE_KINDS,
    TEXT,
    Block,
    SourceCell,
    Tags,
    format_source,
    parse_source,
    select_spans,
)
from hasim.course.authoring.stamps import write_stamps
from hasim.course.authoring.toml_lines import split_statements
from hasim.course.lessons.compiled import Edition
from hasim.course.variants import TOOLS, omit_keys
from hasim.i18n import LANGUAGES

_REPLACED_SETTINGS = {"languages", "tools", "topics", "minutes", "prerequisite", "is_core"}


def copy_source(source: LessonSource, name: str, edition: Edition | None) -> str:
    """Return a source for a new lesson with ids of its own. It has one edition or, with None, all of them."""
    if edition:
        languages: Sequence[str] = [edition.lang]
        tools: Sequence[str] = [edition.tools]
    else:
        languages = source.lesson.languages
        tools = source.lesson.tools
    names = _choose_names(source)
    cells = []
    for cell in source.cells:
        versions = [_keep_edition(source.select_version(cell, edition), edition)] if edition else cell.versions
        versions = [_detach_block(block, source, names, choose_topic(name)) for block in versions]
        if cell.original.kind == "lesson":
            versions = [_replace_settings(versions[0], languages=languages, tools=tools)]
        cells.append(SourceCell(versions))
    text = format_source(cells)
    # A stamp is a hash of a translation's original, and the changes above may have outdated it.
    has_stamps = any(block.tags.stamp for cell in cells for block in cell.versions)
    return write_stamps(text, parse_source(text), languages[0]) if has_stamps else text


def _choose_names(source: LessonSource) -> dict[str, str]:
    """Map the id of each activity to a unique name without a topic."""
    names: dict[str, str] = {}
    for old in source.activity_blocks:
        short = old.partition("/")[2]
        names[old] = old.replace("/", "-") if short in names.values() else short
    return names


def _detach_block(block: Block, source: LessonSource, names: dict[str, str], topic: str) -> Block:
    """Remove the links to other notebooks of the course, and rename the activities and the demos."""
    # "[Quorum](07-quorum.ipynb)" becomes "Quorum".
    body = re.sub(r"\[([^\[\]]+)\]\([\w-]+\.ipynb[^)]*\)", r"\1", block.body)
    argument = block.argument
    if block.kind in ACTIVITY_KINDS:
        old_id = source.get_activity_id(block)
        argument = names.get(old_id, old_id)
    elif block.kind == "demo":
        argument = re.sub(r"^\d+", topic, argument)  # "09-moving" becomes "TOPIC-moving".
    elif block.kind in ("lesson", "code-cell"):
        for old, new in names.items():
            body = body.replace(f'"{old}"', f'"{topic}/{new}"')
    return replace(block, body=body, argument=argument)


def _replace_settings(block: Block, **settings: object) -> Block:
    """Return the ``{lesson}`` block with new settings, and without those that tie it to the built-in course."""
    lines = [f"{key} = {json.dumps(value)}" for key, value in settings.items() if value != OWN_DEFAULTS[key]]
    lines += [each.text for each in split_statements(block.body) if _REPLACED_SETTINGS.isdisjoint(each.path[:1])]
    return replace(block, body="\n".join(lines))


def _keep_edition(block: Block, edition: Edition) -> Block:
    """Return a block with only the language and the tool of an edition, and without its tags and stamp."""
    body = block.body
    if block.kind == TEXT:
        body = select_spans(body, edition.tools)
    elif block.kind not in CODE_KINDS:
        body = _keep_variant(body, edition.tools, set(TOOLS))
        body = _keep_variant(body, edition.lang, set(LANGUAGES))
        if edition.lang != "en":  # These keys quote the English text.
            body = "\n".join(each.text for each in split_statements(body) if each.path[:1] != ("forbids",))
    options = omit_keys(block.options, "stamp")
    return replace(block, body=body, options=options, tags=Tags())


def _keep_variant(document: str, choice: str, variants: set[str]) -> str:
    """Reduce a TOML document to one of several languages or tools.

    With the choice "ja", for example, ``text.ja`` becomes ``text``, and ``text.en`` is dropped.
    """
    statements = list(split_statements(document))
    # The key paths that have a variant for `choice`. Their other variants are dropped.
    parents = {each.path[: each.path.index(choice)] for each in statements if choice in each.path}
    others = variants - {choice}
    kept = []
    for _, text, path, key in statements:
        has_counterpart = any(name in others and path[:depth] in parents for depth, name in enumerate(path))
        if not has_counterpart:
            plain_key = re.sub(rf"\.{choice}(?![\w-])", "", key)
            kept.append(plain_key + text.removeprefix(key))
    return "\n".join(kept)
