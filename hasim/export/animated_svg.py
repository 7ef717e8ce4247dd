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
from hasim.i18n import say
from hasim.views.animation.frames import Frame
from hasim.views.cluster import InstanceView, NodeView
from hasim.views.connectivity import heard
from hasim.views.labels import label_client, label_instance, label_node, label_role, list_restrictions
from hasim.views.palette import LIGHT

WIDE: Final = 800
"""The width of the picture. All lengths are in its units, which are pixels unless it is scaled."""
EDGE, TOP, HEAD, ROW, GAP = 20, 78, 38, 36, 44
COLUMNS: Final = 4
NETWORK: Final = 2
"""The lines that say which of many machines hear each other."""
MOVE, HOLD = 0.7, 3.0
"""The seconds that a move takes, and for which the last frame stays before the film starts again."""
FONTS: Final = "system-ui,'DejaVu Sans','Noto Sans JP','Noto Sans CJK JP',sans-serif"
LOOKS: Final = {"running": LIGHT.ok, "pending": LIGHT.warning, "stopped": LIGHT.muted}
STATES: Final = {
    "online": LIGHT.ok,
    "standby": LIGHT.warning,
    "maintenance": LIGHT.warning,
    "pending": LIGHT.warning,
    "unclean": LIGHT.error,
    "fencing": LIGHT.error,
}

Place = tuple[float, float]


def animated(frames: Sequence[Frame], lang: str, sentence: str = "") -> str:
    """The SVG of some frames; `sentence` is its text for screen readers. Raises ValueError if there are no frames."""
    if not frames:
        raise ValueError("a film needs at least one frame")
    return _Animation(frames, lang).svg(sentence or frames[-1].text)


def _box(x: float, y: float, wide: float, high: float, colour: str, *, round: int, dashes: str = "") -> str:
    """A white box with a coloured edge."""
    size = f'x="{x:.0f}" y="{y:.0f}" width="{wide:.0f}" height="{high:.0f}" rx="{round}"'
    edge = f'stroke="{colour}" stroke-width="2"' + (f' stroke-dasharray="{dashes}"' if dashes else "")
    return f'<rect {size} fill="{LIGHT.background}" {edge}/>'


class _Animation:
    """The parts of the picture, and the CSS rules for when and where each is visible."""

    def __init__(self, frames: Sequence[Frame], lang: str) -> None:
        self._frames, self._lang, self._who = frames, lang, say("live.visitor", lang)
        pauses = [max(frame.pause, 400) / 1000 for frame in frames]
        self._starts = [sum(pauses[:index]) for index in range(len(frames))]
        self._total = sum(pauses) + HOLD
        self._rules: dict[tuple[Hashable, ...], str] = {}
        self._styles: list[str] = []
        names = [node.name for node in frames[-1].view.nodes]
        self._columns = max(1, min(COLUMNS, len(names)))
        self._wide = (WIDE - 2 * EDGE - GAP * (self._columns - 1)) / self._columns
        rows = max(
            (_count_instances(f, name) + len(list_restrictions(f.view, name, lang)) for f in frames for name in names),
            default=0,
        )
        self._high = HEAD + ROW * max(2, rows) + 8
        self._visited = any(frame.view.client for frame in frames)
        top = TOP + (70 if self._visited else 10)
        self._corners = {
            name: (
                EDGE + (index % self._columns) * (self._wide + GAP),
                top + (index // self._columns) * (self._high + 20),
            )
            for index, name in enumerate(names)
        }
        self._many = len(names) > 2 and frames[-1].view.has_network
        self._bottom = max((y for _, y in self._corners.values()), default=top) + self._high + 24
        self._bottom += 20 * NETWORK if self._many else 0

    # -- when and where ---------------------------------------------------------------------------------------------

    def _rule(self, kind: str, values: tuple[Hashable, ...], steps: Iterable[tuple[float, str]]) -> str:
        """The CSS class of an animation; parts with the same animation share one."""
        key = (kind, *values)
        if key not in self._rules:
            name = self._rules[key] = f"{kind}{len(self._rules)}"
            marks = "".join(f"{100 * at / self._total:.2f}%{{{what}}}" for at, what in steps)
            self._styles.append(f"@keyframes {name}{{{marks}}}.{name}{{animation:{name} {self._total:.2f}s infinite}}")
        return self._rules[key]

    def _seen(self, when: Sequence[bool], body: str) -> str:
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
        steps.append((self._total, f"opacity:{int(when[-1])}"))
        name = self._rule("s", tuple(when), steps)
        return f'<g class="{name}" opacity="{int(when[-1])}">{body}</g>'

    def _moving(self, places: Sequence[Place | None], body: str) -> str:
        """A part that has another position in some frames; None is for frames without it."""
        known = [each for each in places if each is not None]
        filled: list[Place] = []
        for each in places:
            filled.append(each or (filled[-1] if filled else known[0]))
        x, y = filled[-1]
        if len(set(filled)) == 1:
            return f'<g transform="translate({x:.0f} {y:.0f})">{body}</g>'
        steps = [(0.0, _translate(filled[0]))]
        for index in range(1, len(filled)):
            if filled[index] != filled[index - 1]:
                steps.append((self._starts[index], _translate(filled[index - 1])))
                steps.append((self._starts[index] + MOVE, _translate(filled[index])))
        steps.append((self._total, _translate(filled[-1])))
        name = self._rule("m", tuple(filled), steps)
        return f'<g class="{name}" transform="translate({x:.0f} {y:.0f})">{body}</g>'

    def _variants(self, values: Sequence[Hashable]) -> list[tuple[Any, list[bool]]]:
        """Each value except None, with the frames in which it holds."""
        return [(each, [value == each for value in values]) for each in dict.fromkeys(values) if each is not None]

    # -- what is drawn ----------------------------------------------------------------------------------------------

    def svg(self, sentence: str) -> str:
        """The whole picture as SVG."""
        parts = [*self._captions(), *self._wires(), *self._machines(), *self._links(), *self._items(), *self._barred()]
        if self._visited:
            parts += self._visitor()
        parts.append(self._progress())
        high = f"{self._bottom:.0f}"
        size = f'viewBox="0 0 {WIDE} {high}" width="{WIDE}" height="{high}" role="img"'
        font = f'font-family="{FONTS}" font-size="15" fill="{LIGHT.text}"'
        motion = f"@media (prefers-reduced-motion:no-preference){{{''.join(self._styles)}}}"
        ground = f'<rect width="{WIDE}" height="{high}" rx="12" fill="{LIGHT.background}" stroke="{LIGHT.divider}"/>'
        told = f"<title>{escape(sentence)}</title><style>{motion}</style>"
        return f'<svg xmlns="http://www.w3.org/2000/svg" {size} {font}>{told}{ground}{"".join(parts)}</svg>\n'

    def _captions(self) -> Iterable[str]:
        clocks = [frame.view.clock for frame in self._frames]
        for text, when in self._variants(clocks):
            yield self._seen(when, _text(EDGE, 34, text, LIGHT.muted, 13))
        for text, when in self._variants([frame.text for frame in self._frames]):
            lines = wrap(text, WIDE - 2 * EDGE - 74, 17)
            drawn = "".join(_text(EDGE + 74, 34 + 23 * row, line, LIGHT.text, 17) for row, line in enumerate(lines[:2]))
            yield self._seen(when, drawn)

    def _visitor(self) -> Iterable[str]:
        clients = [frame.view.client for frame in self._frames]
        told = [(each.served, label_client(each, self._lang)) if each else None for each in clients]
        for (served, words), when in self._variants(told):
            colour, name = (LIGHT.ok if served else LIGHT.error), measured(self._who, 15, bold=True)
            wide = name + measured(words, 15) + 64
            left = -wide / 2
            frame = _box(left, -17, wide, 34, colour, round=17, dashes="" if served else "5 4")
            head = f'<circle cx="{left + 20:.0f}" cy="-5" r="4.5"/><path d="M{left + 11:.0f} 9c1-8 17-8 18 0"/>'
            said = _text(left + 38, 5, self._who, colour, 15, bold=True) + _text(left + 46 + name, 5, words, colour, 15)
            body = f'{frame}<g fill="{colour}">{head}</g>{said}'
            yield self._seen(when, f'<g transform="translate({WIDE / 2:.0f} {TOP + 20})">{body}</g>')

    def _wires(self) -> Iterable[str]:
        for name, (x, y) in self._corners.items():
            clients = [frame.view.client for frame in self._frames]
            for served, when in self._variants([c.served if c and name in c.servers else None for c in clients]):
                colour, dashes = (LIGHT.ok, "9 6") if served else (LIGHT.error, "3 6")
                start, end = WIDE / 2, x + self._wide / 2
                path = f"M{start:.0f} {TOP + 37}C{start:.0f} {y:.0f} {end:.0f} {TOP + 37} {end:.0f} {y:.0f}"
                look = f'fill="none" stroke="{colour}" stroke-width="3" stroke-dasharray="{dashes}"'
                yield self._seen(when, f'<path d="{path}" {look}/>')

    def _machines(self) -> Iterable[str]:
        for name, (x, y) in self._corners.items():
            states = [_find_node(frame, name) for frame in self._frames]
            labels = [node and (node.display_state, label_node(node, self._lang), node.dc) for node in states]
            for (state, words, dc), when in self._variants(labels):
                up, bold = state in STATES, measured(name, 16, bold=True)
                dashes = "" if up else "7 5"
                frame = _box(x, y, self._wide, self._high, STATES.get(state, LIGHT.muted), round=10, dashes=dashes)
                title = _text(x + 14, y + 25, name, LIGHT.text if up else LIGHT.muted, 16, bold=True)
                title += _text(x + 22 + bold, y + 25, "DC" if dc else "", LIGHT.muted, 11)
                note = cut(words, self._wide - bold - 56, 12)
                yield self._seen(
                    when, frame + title + _text(x + self._wide - 12, y + 24, note, LIGHT.muted, 12, anchor="end")
                )

    def _links(self) -> Iterable[str]:
        names = list(self._corners)
        if self._many:
            yield from self._network()
            return
        for one, other in pairwise(names):
            (x, y), (right, _) = self._corners[one], self._corners[other]
            cuts = [frozenset((one, other)) in frame.view.cut for frame in self._frames]
            for is_cut, when in self._variants(cuts):
                look = (
                    f'stroke="{LIGHT.error}" stroke-width="3" stroke-dasharray="3 5"'
                    if is_cut
                    else f'stroke="{LIGHT.muted}"'
                )
                line = f'<path d="M{x + self._wide:.0f} {y + self._high / 2:.0f}H{right:.0f}" {look}/>'
                yield self._seen(when, line)

    def _network(self) -> Iterable[str]:
        """Which of many machines hear each other, in a line below them."""
        for told, when in self._variants([heard(frame.view) for frame in self._frames]):
            colour = LIGHT.error if "✂" in told else LIGHT.muted
            rows = wrap(told, WIDE - 2 * EDGE, 14)[:NETWORK]
            y = self._bottom - 20 - 20 * NETWORK
            drawn = (
                _text(WIDE / 2, y + 20 * (row + 1), each, colour, 14, anchor="middle") for row, each in enumerate(rows)
            )
            yield self._seen(when, "".join(drawn))

    def _items(self) -> Iterable[str]:
        """The resources on the machines, each drawn once, however often it moves, unless it runs twice."""
        seen: dict[str, list[tuple[Place, tuple[str, str, str]] | None]] = {}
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
                    track[index] = (x + 10, y + HEAD + ROW * row), label
        for track in seen.values():
            places = [each and each[0] for each in track]
            looks = [each and each[1] for each in track]
            drawn = "".join(self._seen(when, self._chip(*look)) for look, when in self._variants(looks))
            yield self._moving(places, drawn)

    def _chip(self, name: str, look: str, note: str) -> str:
        colour, wide = LOOKS.get(look, LIGHT.error), self._wide - 20
        frame = _box(0, 0, wide, 29, colour, round=6, dashes="5 4" if look in ("pending", "stopped") else "")
        bar = f'<rect width="6" height="29" rx="3" fill="{colour}"/>'
        ink = LIGHT.text if look == "running" else colour
        note = cut(note, wide - measured(name, 15) - 36, 12)
        return frame + bar + _text(16, 20, name, ink, 15) + _text(wide - 8, 19, note, ink, 12, anchor="end")

    def _barred(self) -> Iterable[str]:
        for name, (x, y) in self._corners.items():
            rows = [_list_restriction_rows(frame, name, self._lang) for frame in self._frames]
            for found, when in self._variants(rows):
                lines = (
                    _text(x + 14, y + HEAD + ROW * row + 19, cut(told, self._wide - 24, 12), LIGHT.error, 12)
                    for row, told in found
                )
                yield self._seen(when, "".join(lines))

    def _progress(self) -> str:
        """A thin line at the foot that grows while the film plays."""
        end = self._total - HOLD
        steps = [(0.0, "transform:scaleX(0)"), (end, "transform:scaleX(1)"), (self._total, "transform:scaleX(1)")]
        name = self._rule("p", (), steps)
        size = f'x="{EDGE}" y="{self._bottom - 10:.0f}" width="{WIDE - 2 * EDGE}" height="3"'
        return f'<rect class="{name}" {size} fill="{LIGHT.muted}" opacity=".5"/>'


def _find_node(frame: Frame, name: str) -> NodeView | None:
    return next((node for node in frame.view.nodes if node.name == name), None)


def _count_instances(frame: Frame, node: str) -> int:
    return sum(instance.node.name == node for instance in (*frame.view.instances, *frame.stopped))


def _list_restriction_rows(frame: Frame, node: str, lang: str) -> tuple[tuple[int, str], ...]:
    """Return the row and the text of each resource that has failed on a node or is banned from it."""
    labels = (f"⊘ {name}: {note}" for name, note in list_restrictions(frame.view, node, lang))
    return tuple(enumerate(labels, _count_instances(frame, node)))


def _translate(place: Place) -> str:
    return f"transform:translate({place[0]:.0f}px,{place[1]:.0f}px)"


def _text(x: float, y: float, text: str, colour: str, size: int, *, anchor: str = "", bold: bool = False) -> str:
    more = (f' text-anchor="{anchor}"' if anchor else "") + (' font-weight="700"' if bold else "")
    return (
        f'<text x="{x:.0f}" y="{y:.0f}" font-size="{size}" fill="{colour}"{more}>{escape(text)}</text>' if text else ""
    )


def measured(text: str, size: float, *, bold: bool = False) -> float:
    """The approximate width of a text; the viewer may use another font."""
    return sum(measure_character(sign, bold) for sign in text) * size


def cut(text: str, room: float, size: float) -> str:
    """The text, or its beginning with an ellipsis where there is no room for all of it."""
    if measured(text, size) <= room:
        return text
    while text and measured(text + "…", size) > room:
        text = text[:-1]
    return text and text.rstrip() + "…"


def wrap(text: str, room: float, size: float) -> list[str]:
    """The text in lines; a script without spaces is broken anywhere."""
    lines = [""]
    for word in text.replace(" ", " \0").split("\0"):
        for piece in [word] if measured(word, size) <= room and word.isascii() else word:
            if measured((lines[-1] + piece).rstrip(), size) > room:
                lines.append("")
            lines[-1] += piece
    return [line.strip() for line in lines if line.strip()]
