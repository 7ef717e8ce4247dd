"""Converts a film to one animated SVG that plays in a page, a slide or a chat, without scripts or other files.

Everything is drawn once, at its last position. CSS rules show, hide and move it at the right time; viewers that do not
want or support motion show the last frame.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Sequence
from html import escape
from itertools import pairwise
from typing import Any, Final

from hasim.export._font_metrics import measure_character
from hasim.i18n import translate
from hasim.views.animation.frames import AnimationFrame
from hasim.views.cluster import InstanceView, NodeView
from hasim.views.connectivity import format_connectivity
from hasim.views.labels import label_client, label_instance, label_node, label_role, list_restrictions
from hasim.views.palette import LIGHT

WIDTH: Final = 800
"""The width of the picture. All lengths are in its units, which are pixels unless it is scaled."""
MARGIN, TOP, HEADER_HEIGHT, ROW_HEIGHT, GAP = 20, 78, 38, 36, 44
MAX_COLUMNS: Final = 4
NETWORK_LINES: Final = 2
"""The lines that say which of many machines hear each other."""
MOVE_SECONDS, HOLD_SECONDS = 0.7, 3.0
"""The seconds that a move takes, and for which the last frame stays before the film starts again."""
FONTS: Final = "system-ui,'DejaVu Sans','Noto Sans JP','Noto Sans CJK JP',sans-serif"
RESOURCE_COLORS: Final = {"running": LIGHT.ok, "pending": LIGHT.warning, "stopped": LIGHT.muted}
NODE_COLORS: Final = {
    "online": LIGHT.ok,
    "standby": LIGHT.warning,
    "maintenance": LIGHT.warning,
    "pending": LIGHT.warning,
    "unclean": LIGHT.error,
    "fencing": LIGHT.error,
}

Position = tuple[float, float]


def render_animated_svg(frames: Sequence[AnimationFrame], lang: str, sentence: str = "") -> str:
    """The SVG of some frames; `sentence` is its text for screen readers. Raises ValueError if there are no frames."""
    if not frames:
        raise ValueError("a film needs at least one frame")
    return _SvgRenderer(frames, lang).render(sentence or frames[-1].text)


def _draw_box(x: float, y: float, wide: float, high: float, colour: str, *, round: int, dashes: str = "") -> str:
    """A white box with a coloured edge."""
    size = f'x="{x:.0f}" y="{y:.0f}" width="{wide:.0f}" height="{high:.0f}" rx="{round}"'
    edge = f'stroke="{colour}" stroke-width="2"' + (f' stroke-dasharray="{dashes}"' if dashes else "")
    return f'<rect {size} fill="{LIGHT.background}" {edge}/>'


class _SvgRenderer:
    """The parts of the picture, and the CSS rules for when and where each is visible."""

    def __init__(self, frames: Sequence[AnimationFrame], lang: str) -> None:
        self._frames, self._lang, self._client_label = frames, lang, translate("live.visitor", lang)
        pauses = [max(frame.duration, 400) / 1000 for frame in frames]
        self._starts = [sum(pauses[:index]) for index in range(len(frames))]
        self._duration = sum(pauses) + HOLD_SECONDS
        self._rules: dict[tuple[Hashable, ...], str] = {}
        self._styles: list[str] = []
        names = [node.name for node in frames[-1].view.nodes]
        self._columns = max(1, min(MAX_COLUMNS, len(names)))
        self._node_width = (WIDTH - 2 * MARGIN - GAP * (self._columns - 1)) / self._columns
        rows = max(
            (_count_instances(f, name) + len(list_restrictions(f.view, name, lang)) for f in frames for name in names),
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
        """The CSS class of an animation; parts with the same animation share one."""
        key = (kind, *values)
        if key not in self._rules:
            name = self._rules[key] = f"{kind}{len(self._rules)}"
            marks = "".join(f"{100 * at / self._duration:.2f}%{{{what}}}" for at, what in steps)
            self._styles.append(
                f"@keyframes {name}{{{marks}}}.{name}{{animation:{name} {self._duration:.2f}s infinite}}"
            )
        return self._rules[key]

    def _animate_visibility(self, when: Sequence[bool], body: str) -> str:
        """A part that is visible only in the frames for which `when` is True."""
        if all(when):
            return body
        steps: list[tuple[float, str]] = []
        for index, (start, there) in enumerate(zip(self._starts, when, strict=True)):
            if index and there != when[index - 1]:
                steps.append((start, f"opacity:{int(not there)}"))
                steps.append((start + 0.15, f"opacity:{int(there)}"))
            elif not index:
                steps.append((0, f"opacity:{int(there)}"))
        steps.append((self._duration, f"opacity:{int(when[-1])}"))
        name = self._add_keyframes("s", tuple(when), steps)
        return f'<g class="{name}" opacity="{int(when[-1])}">{body}</g>'

    def _animate_position(self, places: Sequence[Position | None], body: str) -> str:
        """A part that has another position in some frames; None is for frames without it."""
        known = [each for each in places if each is not None]
        filled: list[Position] = []
        for each in places:
            filled.append(each or (filled[-1] if filled else known[0]))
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
        """Each value except None, with the frames in which it holds."""
        return [(each, [value == each for value in values]) for each in dict.fromkeys(values) if each is not None]

    # -- what is drawn ----------------------------------------------------------------------------------------------

    def render(self, sentence: str) -> str:
        """The whole picture as SVG."""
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
        high = f"{self._bottom:.0f}"
        size = f'viewBox="0 0 {WIDTH} {high}" width="{WIDTH}" height="{high}" role="img"'
        font = f'font-family="{FONTS}" font-size="15" fill="{LIGHT.text}"'
        motion = f"@media (prefers-reduced-motion:no-preference){{{''.join(self._styles)}}}"
        ground = f'<rect width="{WIDTH}" height="{high}" rx="12" fill="{LIGHT.background}" stroke="{LIGHT.divider}"/>'
        told = f"<title>{escape(sentence)}</title><style>{motion}</style>"
        return f'<svg xmlns="http://www.w3.org/2000/svg" {size} {font}>{told}{ground}{"".join(parts)}</svg>\n'

    def _draw_captions(self) -> Iterable[str]:
        clocks = [frame.view.clock for frame in self._frames]
        for text, when in self._list_variants(clocks):
            yield self._animate_visibility(when, _draw_text(MARGIN, 34, text, LIGHT.muted, 13))
        for text, when in self._list_variants([frame.text for frame in self._frames]):
            lines = _wrap_text(text, WIDTH - 2 * MARGIN - 74, 17)
            drawn = "".join(
                _draw_text(MARGIN + 74, 34 + 23 * row, line, LIGHT.text, 17) for row, line in enumerate(lines[:2])
            )
            yield self._animate_visibility(when, drawn)

    def _draw_client(self) -> Iterable[str]:
        clients = [frame.view.client for frame in self._frames]
        told = [(each.served, label_client(each, self._lang)) if each else None for each in clients]
        for (served, words), when in self._list_variants(told):
            colour, name = (LIGHT.ok if served else LIGHT.error), _measure_text(self._client_label, 15, bold=True)
            wide = name + _measure_text(words, 15) + 64
            left = -wide / 2
            frame = _draw_box(left, -17, wide, 34, colour, round=17, dashes="" if served else "5 4")
            head = f'<circle cx="{left + 20:.0f}" cy="-5" r="4.5"/><path d="M{left + 11:.0f} 9c1-8 17-8 18 0"/>'
            said = _draw_text(left + 38, 5, self._client_label, colour, 15, bold=True) + _draw_text(
                left + 46 + name, 5, words, colour, 15
            )
            body = f'{frame}<g fill="{colour}">{head}</g>{said}'
            yield self._animate_visibility(when, f'<g transform="translate({WIDTH / 2:.0f} {TOP + 20})">{body}</g>')

    def _draw_client_links(self) -> Iterable[str]:
        for name, (x, y) in self._corners.items():
            clients = [frame.view.client for frame in self._frames]
            for served, when in self._list_variants([c.served if c and name in c.servers else None for c in clients]):
                colour, dashes = (LIGHT.ok, "9 6") if served else (LIGHT.error, "3 6")
                start, end = WIDTH / 2, x + self._node_width / 2
                path = f"M{start:.0f} {TOP + 37}C{start:.0f} {y:.0f} {end:.0f} {TOP + 37} {end:.0f} {y:.0f}"
                look = f'fill="none" stroke="{colour}" stroke-width="3" stroke-dasharray="{dashes}"'
                yield self._animate_visibility(when, f'<path d="{path}" {look}/>')

    def _draw_nodes(self) -> Iterable[str]:
        for name, (x, y) in self._corners.items():
            states = [_find_node(frame, name) for frame in self._frames]
            labels = [node and (node.display_state, label_node(node, self._lang), node.dc) for node in states]
            for (state, words, dc), when in self._list_variants(labels):
                up, bold = state in NODE_COLORS, _measure_text(name, 16, bold=True)
                dashes = "" if up else "7 5"
                frame = _draw_box(
                    x,
                    y,
                    self._node_width,
                    self._node_height,
                    NODE_COLORS.get(state, LIGHT.muted),
                    round=10,
                    dashes=dashes,
                )
                title = _draw_text(x + 14, y + 25, name, LIGHT.text if up else LIGHT.muted, 16, bold=True)
                title += _draw_text(x + 22 + bold, y + 25, "DC" if dc else "", LIGHT.muted, 11)
                note = _shorten_text(words, self._node_width - bold - 56, 12)
                yield self._animate_visibility(
                    when,
                    frame + title + _draw_text(x + self._node_width - 12, y + 24, note, LIGHT.muted, 12, anchor="end"),
                )

    def _draw_node_links(self) -> Iterable[str]:
        names = list(self._corners)
        if self._has_many_nodes:
            yield from self._draw_connectivity()
            return
        for one, other in pairwise(names):
            (x, y), (right, _) = self._corners[one], self._corners[other]
            cuts = [frozenset((one, other)) in frame.view.cut for frame in self._frames]
            for is_cut, when in self._list_variants(cuts):
                look = (
                    f'stroke="{LIGHT.error}" stroke-width="3" stroke-dasharray="3 5"'
                    if is_cut
                    else f'stroke="{LIGHT.muted}"'
                )
                line = f'<path d="M{x + self._node_width:.0f} {y + self._node_height / 2:.0f}H{right:.0f}" {look}/>'
                yield self._animate_visibility(when, line)

    def _draw_connectivity(self) -> Iterable[str]:
        """Which of many machines hear each other, in a line below them."""
        for told, when in self._list_variants([format_connectivity(frame.view) for frame in self._frames]):
            colour = LIGHT.error if "✂" in told else LIGHT.muted
            rows = _wrap_text(told, WIDTH - 2 * MARGIN, 14)[:NETWORK_LINES]
            y = self._bottom - 20 - 20 * NETWORK_LINES
            drawn = (
                _draw_text(WIDTH / 2, y + 20 * (row + 1), each, colour, 14, anchor="middle")
                for row, each in enumerate(rows)
            )
            yield self._animate_visibility(when, "".join(drawn))

    def _draw_resources(self) -> Iterable[str]:
        """The resources on the machines, each drawn once, however often it moves, unless it runs twice."""
        seen: dict[str, list[tuple[Position, tuple[str, str, str]] | None]] = {}
        for index, frame in enumerate(self._frames):
            items: list[tuple[InstanceView, str, str]] = [
                (each, each.state, label_instance(each, self._lang)) for each in frame.view.instances
            ]
            items += [(each, "stopped", "") for each in frame.stopped]
            for name, (x, y) in self._corners.items():
                for row, (instance, state, note) in enumerate(item for item in items if item[0].node.name == name):
                    key = f"{instance.key}@{name}" if instance.state == "untracked" else instance.key
                    if key in seen and seen[key][index] is not None:  # it runs twice
                        key = f"{key}@{name}"
                    track = seen.setdefault(key, [None] * len(self._frames))
                    label = instance.resource.id, state, note or label_role(instance)
                    track[index] = (x + 10, y + HEADER_HEIGHT + ROW_HEIGHT * row), label
        for track in seen.values():
            places = [each and each[0] for each in track]
            looks = [each and each[1] for each in track]
            drawn = "".join(
                self._animate_visibility(when, self._draw_resource(*look)) for look, when in self._list_variants(looks)
            )
            yield self._animate_position(places, drawn)

    def _draw_resource(self, name: str, look: str, note: str) -> str:
        colour, wide = RESOURCE_COLORS.get(look, LIGHT.error), self._node_width - 20
        frame = _draw_box(0, 0, wide, 29, colour, round=6, dashes="5 4" if look in ("pending", "stopped") else "")
        bar = f'<rect width="6" height="29" rx="3" fill="{colour}"/>'
        ink = LIGHT.text if look == "running" else colour
        note = _shorten_text(note, wide - _measure_text(name, 15) - 36, 12)
        return frame + bar + _draw_text(16, 20, name, ink, 15) + _draw_text(wide - 8, 19, note, ink, 12, anchor="end")

    def _draw_restrictions(self) -> Iterable[str]:
        for name, (x, y) in self._corners.items():
            rows = [_list_restriction_rows(frame, name, self._lang) for frame in self._frames]
            for found, when in self._list_variants(rows):
                lines = (
                    _draw_text(
                        x + 14,
                        y + HEADER_HEIGHT + ROW_HEIGHT * row + 19,
                        _shorten_text(told, self._node_width - 24, 12),
                        LIGHT.error,
                        12,
                    )
                    for row, told in found
                )
                yield self._animate_visibility(when, "".join(lines))

    def _draw_progress_bar(self) -> str:
        """A thin line at the foot that grows while the film plays."""
        end = self._duration - HOLD_SECONDS
        steps = [(0.0, "transform:scaleX(0)"), (end, "transform:scaleX(1)"), (self._duration, "transform:scaleX(1)")]
        name = self._add_keyframes("p", (), steps)
        size = f'x="{MARGIN}" y="{self._bottom - 10:.0f}" width="{WIDTH - 2 * MARGIN}" height="3"'
        return f'<rect class="{name}" {size} fill="{LIGHT.muted}" opacity=".5"/>'


def _find_node(frame: AnimationFrame, name: str) -> NodeView | None:
    return next((node for node in frame.view.nodes if node.name == name), None)


def _count_instances(frame: AnimationFrame, node: str) -> int:
    return sum(instance.node.name == node for instance in (*frame.view.instances, *frame.stopped))


def _list_restriction_rows(frame: AnimationFrame, node: str, lang: str) -> tuple[tuple[int, str], ...]:
    """Return the row and the text of each resource that has failed on a node or is banned from it."""
    labels = (f"⊘ {name}: {note}" for name, note in list_restrictions(frame.view, node, lang))
    return tuple(enumerate(labels, _count_instances(frame, node)))


def _format_transform(place: Position) -> str:
    return f"transform:translate({place[0]:.0f}px,{place[1]:.0f}px)"


def _draw_text(x: float, y: float, text: str, colour: str, size: int, *, anchor: str = "", bold: bool = False) -> str:
    more = (f' text-anchor="{anchor}"' if anchor else "") + (' font-weight="700"' if bold else "")
    return (
        f'<text x="{x:.0f}" y="{y:.0f}" font-size="{size}" fill="{colour}"{more}>{escape(text)}</text>' if text else ""
    )


def _measure_text(text: str, size: float, *, bold: bool = False) -> float:
    """The approximate width of a text; the viewer may use another font."""
    return sum(measure_character(sign, bold) for sign in text) * size


def _shorten_text(text: str, room: float, size: float) -> str:
    """The text, or its beginning with an ellipsis where there is no room for all of it."""
    if _measure_text(text, size) <= room:
        return text
    while text and _measure_text(text + "…", size) > room:
        text = text[:-1]
    return text and text.rstrip() + "…"


def _wrap_text(text: str, room: float, size: float) -> list[str]:
    """The text in lines; a script without spaces is broken anywhere."""
    lines = [""]
    for word in text.replace(" ", " \0").split("\0"):
        for piece in [word] if _measure_text(word, size) <= room and word.isascii() else word:
            if _measure_text((lines[-1] + piece).rstrip(), size) > room:
                lines.append("")
            lines[-1] += piece
    return [line.strip() for line in lines if line.strip()]
