"""Render an animation as a self-contained SVG image without scripts.

Every element is drawn once, at its final position, and CSS animations show, hide and move it. Viewers that
disable or do not support motion show the last frame.
"""

from __future__ import annotations

import re
from bisect import bisect_right
from collections.abc import Hashable, Iterable, Sequence
from html import escape
from itertools import pairwise
from typing import Any, Final
from unicodedata import east_asian_width

from hasim.i18n import translate
from hasim.views.animation.frames import AnimationFrame
from hasim.views.cluster import InstanceView, NodeView
from hasim.views.connectivity import format_connectivity
from hasim.views.labels import label_client, label_instance, label_node, label_role, list_restrictions
from hasim.views.palette import LIGHT

# The printable ASCII characters of DejaVu Sans, in thousandths of the font size.
_PLAIN = (
    "318 401 460 838 636 950 780 275 390 390 500 838 318 361 318 337 636 636 636 636 636 636 636 636 636 636 337 "
    "337 838 838 838 531 1000 684 686 698 770 632 575 775 752 295 295 656 557 863 748 787 603 787 695 635 611 732 "
    "684 989 685 611 685 390 337 390 838 500 500 613 635 550 635 615 352 635 634 278 278 579 278 974 634 612 635 "
    "635 411 521 392 634 592 818 592 592 525 636 337 636 838"
)
_BOLD = (
    "348 456 521 838 696 1002 872 306 457 457 523 838 380 415 380 365 696 696 696 696 696 696 696 696 696 696 400 "
    "400 838 838 838 580 1000 774 762 734 830 683 683 821 837 372 372 775 637 995 837 850 733 850 770 720 682 812 "
    "774 1103 771 724 725 457 365 457 838 500 500 675 716 593 716 678 435 716 712 343 343 665 343 1042 712 687 "
    "716 716 493 595 478 712 652 924 645 652 582 712 365 712 838"
)
_WIDTHS = tuple(tuple(int(width) / 1000 for width in table.split()) for table in (_PLAIN, _BOLD))
_SYMBOL_WIDTH = 0.84


def measure_character(character: str, bold: bool = False) -> float:
    """Return the width of a character as a multiple of the font size."""
    if " " <= character <= "~":
        return _WIDTHS[bold][ord(character) - ord(" ")]
    return 1.0 if character == "…" or east_asian_width(character) in "WF" else _SYMBOL_WIDTH


WIDTH: Final = 800
"""All lengths are in SVG user units."""
MARGIN, TOP, HEADER_HEIGHT, ROW_HEIGHT, GAP = 20, 78, 38, 36, 44
MAX_COLUMNS: Final = 4
NETWORK_LINES: Final = 2
"""The number of text lines for the connectivity of more than two nodes."""
MOVE_SECONDS, HOLD_SECONDS = 0.7, 3.0
"""The duration of a move, and of the pause before the animation repeats."""
FONTS: Final = "system-ui,'DejaVu Sans','Noto Sans JP','Noto Sans CJK JP',sans-serif"
RESOURCE_COLORS: Final = {"running": LIGHT.ok, "pending": LIGHT.warning, "stopped": LIGHT.muted}
NODE_COLORS: Final = {
    "online": LIGHT.ok,
    "standby": LIGHT.warning,
    "maintenance": LIGHT.warning,
    "pending": LIGHT.warning,
    "inquorate": LIGHT.warning,
    "unclean": LIGHT.error,
    "fencing": LIGHT.error,
}

Position = tuple[float, float]


def render_animated_svg(frames: Sequence[AnimationFrame], lang: str, title: str = "") -> str:
    """Render animation frames as a looping SVG image.

    Parameters
    ----------
    frames : sequence of AnimationFrame
        The frames of one or more animations.
    lang : str
        The language of the labels.
    title : str, optional
        The text for screen readers. Defaults to the caption of the last frame.

    Returns
    -------
    str
        The SVG document.

    Raises
    ------
    ValueError
        If there are no frames.

    Examples
    --------
    >>> from hasim import Session
    >>> from hasim.views.animation import build_still
    >>> render_animated_svg(build_still(Session("tutorial").world).frames, "en")[:4]
    '<svg'
    """
    if not frames:
        raise ValueError("an animation needs at least one frame")
    return _SvgRenderer(frames, lang).render(title or frames[-1].text)


def _draw_box(x: float, y: float, width: float, height: float, color: str, *, round: int, dashes: str = "") -> str:
    """Draw a box with a colored border."""
    size = f'x="{x:.0f}" y="{y:.0f}" width="{width:.0f}" height="{height:.0f}" rx="{round}"'
    stroke = f'stroke="{color}" stroke-width="2"' + (f' stroke-dasharray="{dashes}"' if dashes else "")
    return f'<rect {size} fill="{LIGHT.background}" {stroke}/>'


class _SvgRenderer:
    """Draws the elements of the image and collects the CSS rules that animate them."""

    def __init__(self, frames: Sequence[AnimationFrame], lang: str) -> None:
        self._frames, self._lang, self._client_label = frames, lang, translate("live.visitor", lang)
        durations = [max(frame.duration, 400) / 1000 for frame in frames]
        self._starts = [sum(durations[:index]) for index in range(len(frames))]
        self._duration = sum(durations) + HOLD_SECONDS
        self._rules: dict[tuple[Hashable, ...], str] = {}
        self._styles: list[str] = []
        names = [node.name for node in frames[-1].view.nodes]
        self._columns = max(1, min(MAX_COLUMNS, len(names)))
        self._node_width = (WIDTH - 2 * MARGIN - GAP * (self._columns - 1)) / self._columns
        rows = max(
            (
                _count_instances(frame, name) + len(list_restrictions(frame.view, name, lang))
                for frame in frames
                for name in names
            ),
            default=0,
        )
        self._node_height = HEADER_HEIGHT + ROW_HEIGHT * max(2, rows) + 8
        self._has_client = any(frame.view.client for frame in frames)
        top = TOP + (70 if self._has_client else 10)
        self._corners = {
            name: (
                MARGIN + (index % self._columns) * (self._node_width + GAP),
                top + (index // self._columns) * (self._node_height + 20),
            )
            for index, name in enumerate(names)
        }
        self._has_many_nodes = len(names) > 2 and frames[-1].view.has_network
        self._bottom = max((y for _, y in self._corners.values()), default=top) + self._node_height + 24
        self._bottom += 20 * NETWORK_LINES if self._has_many_nodes else 0

    # -- when and where ---------------------------------------------------------------------------------------------

    def _add_keyframes(self, kind: str, values: tuple[Hashable, ...], steps: Iterable[tuple[float, str]]) -> str:
        """Return the CSS class of an animation. Identical animations share a class."""
        key = (kind, *values)
        if key not in self._rules:
            name = self._rules[key] = f"{kind}{len(self._rules)}"
            keyframes = "".join(f"{100 * time / self._duration:.2f}%{{{declaration}}}" for time, declaration in steps)
            self._styles.append(
                f"@keyframes {name}{{{keyframes}}}.{name}{{animation:{name} {self._duration:.2f}s infinite}}"
            )
        return self._rules[key]

    def _animate_visibility(self, visibility: Sequence[bool], body: str) -> str:
        """Show `body` only in the frames for which `visibility` is true."""
        if all(visibility):
            return body
        steps: list[tuple[float, str]] = []
        for index, (start, visible) in enumerate(zip(self._starts, visibility, strict=True)):
            if index and visible != visibility[index - 1]:
                steps.append((start, f"opacity:{int(not visible)}"))
                steps.append((start + 0.15, f"opacity:{int(visible)}"))
            elif not index:
                steps.append((0, f"opacity:{int(visible)}"))
        steps.append((self._duration, f"opacity:{int(visibility[-1])}"))
        name = self._add_keyframes("s", tuple(visibility), steps)
        return f'<g class="{name}" opacity="{int(visibility[-1])}">{body}</g>'

    def _animate_position(self, positions: Sequence[Position | None], body: str) -> str:
        """Move `body` to its position in each frame. None keeps the previous position."""
        known = [position for position in positions if position is not None]
        filled: list[Position] = []
        for position in positions:
            filled.append(position or (filled[-1] if filled else known[0]))
        x, y = filled[-1]
        if len(set(filled)) == 1:
            return f'<g transform="translate({x:.0f} {y:.0f})">{body}</g>'
        steps = [(0.0, _format_transform(filled[0]))]
        for index in range(1, len(filled)):
            if filled[index] != filled[index - 1]:
                steps.append((self._starts[index], _format_transform(filled[index - 1])))
                steps.append((self._starts[index] + MOVE_SECONDS, _format_transform(filled[index])))
        steps.append((self._duration, _format_transform(filled[-1])))
        name = self._add_keyframes("m", tuple(filled), steps)
        return f'<g class="{name}" transform="translate({x:.0f} {y:.0f})">{body}</g>'

    def _list_variants(self, values: Sequence[Hashable]) -> list[tuple[Any, list[bool]]]:
        """Return each distinct value except None, with a mask of the frames that have it."""
        return [
            (variant, [value == variant for value in values])
            for variant in dict.fromkeys(values)
            if variant is not None
        ]

    # -- what is drawn ----------------------------------------------------------------------------------------------

    def render(self, title: str) -> str:
        """Return the SVG document."""
        parts = [
            *self._draw_captions(),
            *self._draw_client_links(),
            *self._draw_nodes(),
            *self._draw_node_links(),
            *self._draw_resources(),
            *self._draw_restrictions(),
        ]
        if self._has_client:
            parts += self._draw_client()
        parts.append(self._draw_progress_bar())
        height = f"{self._bottom:.0f}"
        size = f'viewBox="0 0 {WIDTH} {height}" width="{WIDTH}" height="{height}" role="img"'
        font = f'font-family="{FONTS}" font-size="15" fill="{LIGHT.text}"'
        motion = f"@media (prefers-reduced-motion:no-preference){{{''.join(self._styles)}}}"
        background = (
            f'<rect width="{WIDTH}" height="{height}" rx="12" fill="{LIGHT.background}" stroke="{LIGHT.divider}"/>'
        )
        head = f"<title>{escape(title)}</title><style>{motion}</style>"
        return f'<svg xmlns="http://www.w3.org/2000/svg" {size} {font}>{head}{background}{"".join(parts)}</svg>\n'

    def _draw_captions(self) -> Iterable[str]:
        clocks = [frame.view.clock for frame in self._frames]
        for text, mask in self._list_variants(clocks):
            yield self._animate_visibility(mask, _draw_text(MARGIN, 34, text, LIGHT.muted, 13))
        for text, mask in self._list_variants([frame.text for frame in self._frames]):
            lines = _wrap_text(text, WIDTH - 2 * MARGIN - 74, 17)
            drawn = "".join(
                _draw_text(MARGIN + 74, 34 + 23 * row, line, LIGHT.text, 17) for row, line in enumerate(lines[:2])
            )
            yield self._animate_visibility(mask, drawn)

    def _draw_client(self) -> Iterable[str]:
        clients = [frame.view.client for frame in self._frames]
        states = [(client.served, label_client(client, self._lang)) if client else None for client in clients]
        for (served, label), mask in self._list_variants(states):
            color, name_width = (LIGHT.ok if served else LIGHT.error), _measure_text(self._client_label, 15, bold=True)
            width = name_width + _measure_text(label, 15) + 64
            left = -width / 2
            frame = _draw_box(left, -17, width, 34, color, round=17, dashes="" if served else "5 4")
            head = f'<circle cx="{left + 20:.0f}" cy="-5" r="4.5"/><path d="M{left + 11:.0f} 9c1-8 17-8 18 0"/>'
            text = _draw_text(left + 38, 5, self._client_label, color, 15, bold=True) + _draw_text(
                left + 46 + name_width, 5, label, color, 15
            )
            body = f'{frame}<g fill="{color}">{head}</g>{text}'
            yield self._animate_visibility(mask, f'<g transform="translate({WIDTH / 2:.0f} {TOP + 20})">{body}</g>')

    def _draw_client_links(self) -> Iterable[str]:
        for name, (x, y) in self._corners.items():
            clients = [frame.view.client for frame in self._frames]
            for served, mask in self._list_variants([c.served if c and name in c.servers else None for c in clients]):
                color, dashes = (LIGHT.ok, "9 6") if served else (LIGHT.error, "3 6")
                start, end = WIDTH / 2, x + self._node_width / 2
                path = f"M{start:.0f} {TOP + 37}C{start:.0f} {y:.0f} {end:.0f} {TOP + 37} {end:.0f} {y:.0f}"
                style = f'fill="none" stroke="{color}" stroke-width="3" stroke-dasharray="{dashes}"'
                yield self._animate_visibility(mask, f'<path d="{path}" {style}/>')

    def _draw_nodes(self) -> Iterable[str]:
        for name, (x, y) in self._corners.items():
            states = [_find_node(frame, name) for frame in self._frames]
            labels = [node and (_classify_node(node), label_node(node, self._lang), node.dc) for node in states]
            for (state, label, dc), mask in self._list_variants(labels):
                is_up, name_width = state in NODE_COLORS, _measure_text(name, 16, bold=True)
                dashes = "" if is_up else "7 5"
                frame = _draw_box(
                    x,
                    y,
                    self._node_width,
                    self._node_height,
                    NODE_COLORS.get(state, LIGHT.muted),
                    round=10,
                    dashes=dashes,
                )
                title = _draw_text(x + 14, y + 25, name, LIGHT.text if is_up else LIGHT.muted, 16, bold=True)
                title += _draw_text(x + 22 + name_width, y + 25, "DC" if dc else "", LIGHT.muted, 11)
                note = _shorten_text(label, self._node_width - name_width - 56, 12)
                yield self._animate_visibility(
                    mask,
                    frame + title + _draw_text(x + self._node_width - 12, y + 24, note, LIGHT.muted, 12, anchor="end"),
                )

    def _draw_node_links(self) -> Iterable[str]:
        names = list(self._corners)
        if self._has_many_nodes:
            yield from self._draw_connectivity()
            return
        for first, second in pairwise(names):
            (x, y), (right, _) = self._corners[first], self._corners[second]
            cuts = [frozenset((first, second)) in frame.view.cut for frame in self._frames]
            for is_cut, mask in self._list_variants(cuts):
                style = (
                    f'stroke="{LIGHT.error}" stroke-width="3" stroke-dasharray="3 5"'
                    if is_cut
                    else f'stroke="{LIGHT.muted}"'
                )
                line = f'<path d="M{x + self._node_width:.0f} {y + self._node_height / 2:.0f}H{right:.0f}" {style}/>'
                yield self._animate_visibility(mask, line)

    def _draw_connectivity(self) -> Iterable[str]:
        """Draw the connectivity of more than two nodes as text below them."""
        for text, mask in self._list_variants([format_connectivity(frame.view) for frame in self._frames]):
            color = LIGHT.error if "✂" in text else LIGHT.muted
            rows = _wrap_text(text, WIDTH - 2 * MARGIN, 14)[:NETWORK_LINES]
            y = self._bottom - 20 - 20 * NETWORK_LINES
            drawn = (
                _draw_text(WIDTH / 2, y + 20 * (row + 1), line, color, 14, anchor="middle")
                for row, line in enumerate(rows)
            )
            yield self._animate_visibility(mask, "".join(drawn))

    def _draw_resources(self) -> Iterable[str]:
        """Draw each resource once and move it between nodes. A duplicate instance gets its own element."""
        tracks: dict[str, list[tuple[Position, tuple[str, str, str]] | None]] = {}
        for index, frame in enumerate(self._frames):
            items: list[tuple[InstanceView, str, str]] = [
                (entry, entry.state, label_instance(entry, self._lang)) for entry in frame.view.instances
            ]
            items += [(entry, "stopped", "") for entry in frame.stopped]
            for name, (x, y) in self._corners.items():
                for row, (instance, state, note) in enumerate(item for item in items if item[0].node.name == name):
                    key = f"{instance.key}@{name}" if instance.state == "untracked" else instance.key
                    if key in tracks and tracks[key][index] is not None:  # it runs twice
                        key = f"{key}@{name}"
                    track = tracks.setdefault(key, [None] * len(self._frames))
                    label = instance.resource.id, state, note or label_role(instance)
                    track[index] = (x + 10, y + HEADER_HEIGHT + ROW_HEIGHT * row), label
        for track in tracks.values():
            positions = [entry and entry[0] for entry in track]
            labels = [entry and entry[1] for entry in track]
            drawn = "".join(
                self._animate_visibility(mask, self._draw_resource(*variant))
                for variant, mask in self._list_variants(labels)
            )
            yield self._animate_position(positions, drawn)

    def _draw_resource(self, name: str, state: str, note: str) -> str:
        color, width = RESOURCE_COLORS.get(state, LIGHT.error), self._node_width - 20
        frame = _draw_box(0, 0, width, 29, color, round=6, dashes="5 4" if state in ("pending", "stopped") else "")
        bar = f'<rect width="6" height="29" rx="3" fill="{color}"/>'
        text_color = LIGHT.text if state == "running" else color
        note = _shorten_text(note, width - _measure_text(name, 15) - 36, 12)
        return (
            frame
            + bar
            + _draw_text(16, 20, name, text_color, 15)
            + _draw_text(width - 8, 19, note, text_color, 12, anchor="end")
        )

    def _draw_restrictions(self) -> Iterable[str]:
        for name, (x, y) in self._corners.items():
            rows = [_list_restriction_rows(frame, name, self._lang) for frame in self._frames]
            for restrictions, mask in self._list_variants(rows):
                lines = (
                    _draw_text(
                        x + 14,
                        y + HEADER_HEIGHT + ROW_HEIGHT * row + 19,
                        _shorten_text(text, self._node_width - 24, 12),
                        LIGHT.error,
                        12,
                    )
                    for row, text in restrictions
                )
                yield self._animate_visibility(mask, "".join(lines))

    def _draw_progress_bar(self) -> str:
        """Draw a thin bar at the bottom that grows during the animation."""
        end = self._duration - HOLD_SECONDS
        steps = [(0.0, "transform:scaleX(0)"), (end, "transform:scaleX(1)"), (self._duration, "transform:scaleX(1)")]
        name = self._add_keyframes("p", (), steps)
        size = f'x="{MARGIN}" y="{self._bottom - 10:.0f}" width="{WIDTH - 2 * MARGIN}" height="3"'
        return f'<rect class="{name}" {size} fill="{LIGHT.muted}" opacity=".5"/>'


def _find_node(frame: AnimationFrame, name: str) -> NodeView | None:
    return next((node for node in frame.view.nodes if node.name == name), None)


def _classify_node(node: NodeView) -> str:
    return "inquorate" if node.display_state == "online" and node.quorate is False else node.display_state


def _count_instances(frame: AnimationFrame, node: str) -> int:
    return sum(instance.node.name == node for instance in (*frame.view.instances, *frame.stopped))


def _list_restriction_rows(frame: AnimationFrame, node: str, lang: str) -> tuple[tuple[int, str], ...]:
    """Return the row and the text of each resource that has failed on a node or is banned from it."""
    labels = (f"⊘ {name}: {note}" for name, note in list_restrictions(frame.view, node, lang))
    return tuple(enumerate(labels, _count_instances(frame, node)))


def _format_transform(position: Position) -> str:
    return f"transform:translate({position[0]:.0f}px,{position[1]:.0f}px)"


def _draw_text(x: float, y: float, text: str, color: str, size: int, *, anchor: str = "", bold: bool = False) -> str:
    attributes = (f' text-anchor="{anchor}"' if anchor else "") + (' font-weight="700"' if bold else "")
    return (
        f'<text x="{x:.0f}" y="{y:.0f}" font-size="{size}" fill="{color}"{attributes}>{escape(text)}</text>'
        if text
        else ""
    )


def _measure_text(text: str, size: float, *, bold: bool = False) -> float:
    """Estimate the width of a text. The viewer may use a different font."""
    return sum(measure_character(character, bold) for character in text) * size


def _shorten_text(text: str, width: float, size: float) -> str:
    """Truncate a text with an ellipsis to fit into `width`."""
    if _measure_text(text, size) <= width:
        return text
    too_long = bisect_right(range(len(text)), width, key=lambda length: _measure_text(text[:length] + "…", size))
    text = text[: max(too_long - 1, 0)]
    return text and text.rstrip() + "…"


def _wrap_text(text: str, width: float, size: float) -> list[str]:
    """Wrap a text at spaces, or anywhere in non-ASCII words."""
    lines = [""]
    for word in re.sub(" +", " \0", text).split("\0"):
        for piece in [word] if _measure_text(word, size) <= width and word.isascii() else word:
            if _measure_text((lines[-1] + piece).rstrip(), size) > width:
                lines.append("")
            lines[-1] += piece
    return [line.strip() for line in lines if line.strip()]
