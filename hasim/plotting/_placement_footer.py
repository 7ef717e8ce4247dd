"""The last lines of a placement plot, which have what found no room elsewhere. Lengths are in ems."""

from collections.abc import Sequence
from typing import NamedTuple

from hasim.i18n import translate
from hasim.plotting._axes import SMALL_FONT_SCALE, clamp, measure_text
from hasim.plotting._marks import LINE_HEIGHT, Box, Label, Mark
from hasim.plotting._placement_layout import FOOTER_HEIGHT, GraphLayout, wrap_text

_GAP, _MARGIN = 1, 0.1


class FooterNote(NamedTuple):
    """A note in the footer. Its `forms` are ordered from long to short."""

    forms: Sequence[str]
    color: str
    gid: str


def _wrap(text: str, width: float) -> list[str]:
    """Break a note into lines, but not within the words that follow its subject."""
    subject, colon, words = text.rpartition(": ")
    if not subject or measure_text(words, SMALL_FONT_SCALE) > width:
        return wrap_text(text, width)
    *lines, last = wrap_text(subject + colon, width)
    has_room = measure_text(f"{last} {words}", SMALL_FONT_SCALE) <= width
    return [*lines, f"{last} {words}"] if has_room else [*lines, last, words]


def _flow(layout: GraphLayout, notes: Sequence[FooterNote]) -> list[list[Label]]:
    """Return the lines that the first forms of some notes take, from the left edge of the plot."""
    width = layout.width - 2 * _MARGIN
    lines: list[list[Label]] = []
    used = width
    for forms, color, gid in notes:
        for index, text in enumerate(_wrap(forms[0], width)):
            text_width = measure_text(text, SMALL_FONT_SCALE)
            if index or used + text_width > width:
                lines.append([])
                used = 0
            lines[-1].append(Label(_MARGIN + used, 0, text, color, "left", gid=gid))
            used += text_width + _GAP
    return lines


def count_lines(layout: GraphLayout, notes: Sequence[FooterNote]) -> int:
    """Return the number of lines in which some notes need no shortening."""
    return len(_flow(layout, notes))


def _fits(layout: GraphLayout, notes: Sequence[FooterNote]) -> bool:
    lines = _flow(layout, notes)
    return len(lines) <= layout.footer_lines and all(line[-1].rect.is_within_width(layout.width) for line in lines)


def _shorten(layout: GraphLayout, notes: Sequence[FooterNote]) -> list[FooterNote] | None:
    """Return the notes in forms that fit, shortening the last ones first, or None if even the shortest do not."""
    shortened = list(notes)
    while not _fits(layout, shortened):
        indexes = [index for index, note in enumerate(shortened) if len(note.forms) > 1]
        if not indexes:
            return None
        note = shortened[indexes[-1]]
        shortened[indexes[-1]] = note._replace(forms=note.forms[1:])
    return shortened


def _select(layout: GraphLayout, notes: Sequence[FooterNote]) -> list[FooterNote]:
    """Return the first notes that fit, followed by one that counts the rest. Eliding a note could remove a "not"."""
    for kept in range(len(notes), -1, -1):
        selected = list(notes[:kept])
        if kept < len(notes):
            text = translate("placement.more_notes", layout.lang, count=len(notes) - kept)
            selected.append(FooterNote([text], layout.palette.muted, "more-notes"))
        if (shortened := _shorten(layout, selected)) is not None:
            return shortened
    return selected


def list_footer_marks(layout: GraphLayout, notes: Sequence[FooterNote], keys: Sequence[FooterNote]) -> list[Mark]:
    """Return the marks of the `notes`, followed by those of the `keys` that have room."""
    shown = _select(layout, notes)
    for key in keys:
        forms = (key._replace(forms=[form]) for form in key.forms)
        shown += [form for form in forms if _fits(layout, [*shown, form])][:1]

    marks: list[Mark] = []
    top = layout.height - layout.footer_height + FOOTER_HEIGHT / 2
    lines = _flow(layout, shown)[: layout.footer_lines]
    # The notes start under the graph, unless they need the room to its left.
    spare = layout.width - max((line[-1].rect.right for line in lines), default=0)
    shift = clamp(spare, 0, layout.left - _MARGIN)
    for row, line in enumerate(lines):
        labels = [label._replace(x=label.x + shift, y=top + row * LINE_HEIGHT) for label in line]
        marks += labels
        if labels[-1].gid == "more-notes":
            tooltip = "\n".join(note.forms[0] for note in notes)
            marks.append(Box(labels[-1].rect, "none", zorder=4, gid="more-notes", tooltip=tooltip))
    return marks
