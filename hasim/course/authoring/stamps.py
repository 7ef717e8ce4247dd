"""Detect stale translations. A stamp is a hash of the original text at the time when its translation was reviewed."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from hashlib import blake2b
from typing import Any

from hasim.course.authoring.source import DIRECTIVES, TEXT, Block, SourceCell, SourceError, Tags


def compute_stamp(text: str) -> str:
    """Hash a text, ignoring differences in whitespace."""
    return blake2b(" ".join(text.split()).encode(), digest_size=4).hexdigest()


def check_stamps(cells: Sequence[SourceCell], lang: str) -> None:
    """Raise SourceError if a text in the original language `lang` has changed since its translation was stamped."""
    lines = []
    for block, current in _compute_stamps(cells, lang):
        # A directive has its stamp in an option, and a text in its "+++" line. A block without one is not checked.
        written = block.options.get("stamp", block.tags.stamp)
        if written not in ("", current):
            lines.append(block.tags.line or block.line)
    if lines:  # Name all of them, because --stamp accepts all of them.
        first, *others = lines
        see_also = f" (see also line {', '.join(map(str, others))})" if others else ""
        raise SourceError(first, f"the translation is out of date{see_also}; update it, then build with --stamp")


def write_stamps(text: str, cells: Sequence[SourceCell], lang: str) -> str:
    """Return the source of `cells` with a current stamp on every translation, and no other change.

    Line numbers start at 1, so ``lines[block.line]`` is the line below a directive's opening, where its options begin.
    """
    lines = text.split("\n")
    # Work from the end, so that an inserted line does not shift the remaining blocks.
    for block, stamp in reversed(list(_compute_stamps(cells, lang))):
        if block.kind == TEXT:  # A text has its stamp in its break, and a directive in an option.
            lines[block.tags.line - 1] = str(replace(block.tags, stamp=stamp))
        elif "stamp" in block.options:
            option_index = list(block.options).index("stamp")
            lines[block.line + option_index] = f":stamp: {stamp}"
        else:
            lines.insert(block.line, f":stamp: {stamp}")
    return "\n".join(lines)


def _compute_stamps(cells: Sequence[SourceCell], lang: str) -> Iterator[tuple[Block, str]]:
    """Yield each block that has a translation, with the stamp of its present original.

    A translated text is a block of its own, with a language tag. A directive has all languages in its table, as in
    ``text.en`` and ``text.ja``. `lang` is the original language.
    """
    for cell in cells:
        for block in cell.versions:
            if block.kind == TEXT:
                if block.tags.lang:
                    original = cell.select_version(Tags(tools=block.tags.tools))
                    yield block, compute_stamp(original.body)
                continue
            _, _, valid_options = DIRECTIVES[block.kind]
            if "stamp" not in valid_options:
                continue
            texts = sorted(_list_originals(block.parse_table(), lang))
            if texts:
                yield block, compute_stamp(" ".join(texts))


def _list_originals(value: Any, lang: str) -> Iterator[str]:
    """Yield the text in `lang` from each table of languages inside a value."""
    if isinstance(value, dict) and lang in value:
        yield str(value[lang])
    elif isinstance(value, dict):
        for item in value.values():
            yield from _list_originals(item, lang)
    elif isinstance(value, list):
        for item in value:
            yield from _list_originals(item, lang)
