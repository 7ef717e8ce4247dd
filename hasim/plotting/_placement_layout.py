"""The content and geometry of the placement plot. Lengths are in multiples of the font size unless noted."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from math import ceil
from typing import Final

from hasim.cib import INFINITY
from hasim.i18n import translate
from hasim.plotting._axes import SMALL_FONT_SCALE, get_min_font_size, measure_text, shorten_text
from hasim.views.cluster import ClusterView, NodeView, ResourceView

ROW, LINE, TITLE, GAP, PADDING = 1.6, 1.2, 1.7, 0.5, 0.3
LEFT, RIGHT = 1.05, 0.45
"""The margins between a card and its entries."""
SYMBOLS: Final = {
    "running": "",
    "promoted": "★",
    "unpromoted": "☆",
    "pending": "↻",
    "duplicate": "‼",
    "untracked": "?",
    "dead": "†",
    "failed": "⚠",
    "blocked": "■",
    "failures": "✖",
    "threshold": "✖",
    "banned": "⊘",
}
"""Maps each entry state, in legend order, to a symbol that identifies it without relying on color."""
_ROLES: Final = {"Promoted": "promoted", "Master": "promoted", "Unpromoted": "unpromoted", "Slave": "unpromoted"}


@dataclass(frozen=True, slots=True)
class CardEntry:
    """A resource that runs on a node, has failed there or is banned from it."""

    resource: ResourceView
    state: str
    badge: str


@dataclass(frozen=True, slots=True)
class NodeCard:
    """The card for one node, with its status notes, its entries, and the number of omitted entries."""

    node: NodeView
    notes: Sequence[str]
    entries: Sequence[CardEntry]
    omitted: int = 0


@dataclass(frozen=True, slots=True)
class CardRow:
    """A row of node cards. For each card, `offsets` maps resources to their distance from the header."""

    cards: Sequence[NodeCard]
    offsets: Sequence[dict[str, float]]
    header: float
    height: float


@dataclass(frozen=True, slots=True)
class CardGrid:
    """A complete layout for a given width."""

    rows: Sequence[CardRow]
    card_width: float
    captions: bool
    footer: Sequence[str]
    legend_columns: int
    legend_height: float

    @property
    def height(self) -> float:
        """The total height."""
        return sum(row.height + GAP for row in self.rows) + LINE * len(self.footer) + self.legend_height


class PlacementLayout:
    """Arranges one card for each node in the available space."""

    def __init__(self, view: ClusterView, lang: str, *, legend: bool = True) -> None:
        self.view, self.lang = view, lang
        states = {(item.resource.id, item.node.name): item.state for item in view.instances}
        self.cards = [
            NodeCard(
                node,
                list(self._list_notes(node)),
                [e for r in view.resources if (e := self._create_entry(r, node.name, states.get((r.id, node.name))))],
            )
            for node in sorted(view.nodes, key=lambda node: (not node.partition, node.partition))
        ]
        active = {name for name, _ in states}
        self.stopped = [resource.id for resource in view.resources if resource.id not in active]
        entries = [entry for card in self.cards for entry in card.entries]
        shown = {entry.resource.id for entry in entries}
        self.resources = [resource for resource in view.resources if resource.id in shown]
        used = {entry.state for entry in entries}
        if any("✖" in entry.badge and entry.state != "threshold" for entry in entries):
            used.add("failures")
        self.legend = {
            state: f"{symbol} {translate(f'placement.legend.{state}', lang)}".strip()
            for state, symbol in SYMBOLS.items()
            if legend and state in used
        }
        widths = [
            measure_text(e.resource.id, 1) + measure_text(e.badge, SMALL_FONT_SCALE) + LEFT + RIGHT + 1.9
            for e in entries
        ]
        widths += [measure_text(node.name, 1, bold=True) + 1.5 for node in view.nodes]
        widths += [min(12, measure_text(note, SMALL_FONT_SCALE) + 1.5) for card in self.cards for note in card.notes]
        self.column_width = min(22, max([6.5, *widths]))

    def _list_notes(self, node: NodeView) -> Iterator[str]:
        lang = self.lang
        yield translate(f"node.{node.state}", lang)
        if node.dc:
            yield translate("placement.dc", lang)
        if node.fencing:
            yield translate("placement.fencing", lang)
        if node.host:
            yield translate("placement.guest_on", lang, host=node.host)
        elif node.kind:
            yield translate(f"placement.{node.kind}", lang)
        if node.partition:
            yield translate("placement.partition", lang, side=node.partition)
        if node.quorate is False or (node.quorate and node.partition):
            yield translate("placement.quorate" if node.quorate else "placement.inquorate", lang)
        peers = [host for name, host in self.view.unreachable if name == node.name]
        peers += [b if a == node.name else a for a, b in self.view.cut_within_partitions if node.name in (a, b)]
        if peers and node.state != "off":
            yield f"✂ {peers[0]}" + (f" +{len(peers) - 1}" if peers[1:] else "")

    def _create_entry(self, resource: ResourceView, node: str, state: str | None) -> CardEntry | None:
        count, role = resource.fail_counts.get(node, 0), _ROLES.get(resource.roles.get(node, ""))
        note = ""
        if state == "pending":
            note = resource.pending[node]
        elif state:
            if resource.orphan or not resource.managed:
                note = translate("placement.orphan" if resource.orphan else "placement.unmanaged", self.lang)
            state = role if role and state == "running" else state
        elif resource.has_reached_threshold(node):
            state = "threshold"
        elif node in resource.banned:
            state = "banned"
        elif count:
            state = "failures"
        else:
            return None
        parts = [SYMBOLS[state], note]
        if count:
            limit = f"/{resource.threshold}" if resource.threshold else ""
            parts += ["✖", "∞" if count >= INFINITY else f"{count}{limit}"]
        return CardEntry(resource, state, " ".join(dict.fromkeys(filter(None, parts))))

    def suggest_size(self) -> tuple[float, float]:
        """Return a width and height at which everything is shown at the full font size."""
        column_width = max(self.column_width, 13 if len(self.cards) < 4 else 10)
        columns = self._count_columns(max(66, 4 * column_width), column_width)
        width = max(24, columns * column_width) + 0.1
        return width, self.measure_height(width)

    def measure_height(self, width: float, *, compact: bool = False) -> float:
        """Return the height at which everything is shown. A `compact` layout has no captions or empty rows."""
        columns = self._count_columns(width, self.column_width)
        aligned = not compact and columns == len(self.cards) and len(self.resources) <= 12
        return self._arrange(self.cards, width, columns, aligned=aligned, captions=not compact).height + 0.1

    def fit(self, width: float, height: float, font_size: float) -> tuple[CardGrid, float]:
        """Return the most detailed layout that fits, and its font size. All arguments are in points."""
        smallest = get_min_font_size()
        sizes = [font_size - (font_size - smallest) * step / 9 for step in range(10)]
        # With one row per resource, a failover appears as a horizontal move, which justifies a slightly smaller font.
        for aligned, captions, candidates in ((True, True, sizes[:6]), (False, True, sizes[:8]), (False, False, sizes)):
            for size in dict.fromkeys(candidates):
                columns = self._count_columns(width / size, self.column_width)
                if aligned and (columns < len(self.cards) or len(self.resources) > 12):
                    continue
                grid = self._arrange(self.cards, width / size, columns, aligned=aligned, captions=captions)
                if grid.height * size <= height:
                    return grid, size
        return self._truncate(width / smallest, height / smallest), smallest

    def _truncate(self, width: float, height: float) -> CardGrid:
        """Shorten names, then omit entries, then omit nodes until the layout fits."""
        columns = self._count_columns(width, min(self.column_width, 9))
        for limit in range(max(2, int(height / ROW)), 1, -1):
            cards = [_limit_entries(card, limit) for card in self.cards]
            if (grid := self._arrange(cards, width, columns)).height <= height:
                return grid
        while grid.height > height and len(grid.rows) > 1:
            grid = self._arrange(cards[: columns * (len(grid.rows) - 1)], width, columns)
        return grid

    def _count_columns(self, width: float, column_width: float) -> int:
        count = max(1, len(self.cards))
        return ceil(count / ceil(count / max(1, int(width / column_width))))

    def _arrange(
        self, cards: Sequence[NodeCard], width: float, columns: int, *, aligned: bool = False, captions: bool = False
    ) -> CardGrid:
        card_width = min(width / columns, max(18, self.column_width)) - GAP
        rows = []
        for start in range(0, len(cards), columns):
            row = [replace(c, notes=_wrap(c.notes, card_width - 0.6)) for c in cards[start : start + columns]]
            offsets = [_stack(self.resources if aligned else [e.resource for e in c.entries], captions) for c in row]
            header = TITLE + LINE * max(len(card.notes) for card in row) + 0.45
            body = max(
                max(tops.values(), default=0) + ROW + LINE * bool(card.omitted)
                for card, tops in zip(row, offsets, strict=True)
            )
            rows.append(CardRow(row, offsets, header, header + body + PADDING))
        footer = self._list_stopped(0.9 * width, 4 if captions else 1) if self.stopped else []
        if not self.view.resources:
            footer.append(translate("placement.empty", self.lang))
        if len(cards) < len(self.cards):
            footer.append(translate("placement.more_nodes", self.lang, count=len(self.cards) - len(cards)))
        labels = sorted((measure_text(label, SMALL_FONT_SCALE) + 2.6 for label in self.legend.values()), reverse=True)
        across = max((n for n in range(1, len(labels) + 1) if sum(labels[:n]) <= width), default=1)
        return CardGrid(rows, card_width, captions, footer, across, 1.35 * ceil(len(labels) / across))

    def _list_stopped(self, width: float, max_lines: int) -> list[str]:
        words = [translate("placement.stopped", self.lang, resources=self.stopped[0]), *self.stopped[1:]]
        for count in range(min(len(words), 6 * max_lines), 0, -1):
            more = [translate("placement.more", self.lang, count=len(words) - count)] if words[count:] else []
            if len(lines := _wrap(words[:count] + more, width)) <= max_lines:
                break
        return lines


def _limit_entries(card: NodeCard, limit: int) -> NodeCard:
    """Reduce a card to `limit` lines, dropping bans, then healthy clones, then other healthy instances."""
    if len(card.entries) <= limit:
        return card
    ranked = sorted(
        card.entries, key=lambda entry: (entry.state == "banned", entry.badge in ("", "☆"), entry.resource.cloned)
    )
    kept = {entry.resource.id for entry in ranked[: limit - 1]}
    entries = [entry for entry in card.entries if entry.resource.id in kept]
    return replace(card, entries=entries, omitted=len(card.entries) - len(entries))


def _stack(resources: Sequence[ResourceView], captions: bool) -> dict[str, float]:
    """Return the top of each resource's row, leaving space above each group or clone."""
    offsets, y = {}, 0.0
    parents: tuple[str, ...] = ()
    for resource in resources:
        if resource.parents != parents:
            y += (0.3 if y else 0) + (LINE if captions and resource.parents else 0)
        offsets[resource.id], parents = y, resource.parents
        y += ROW
    return offsets


def _wrap(notes: Sequence[str], width: float) -> list[str]:
    lines: list[str] = []
    for note in notes:
        if lines and measure_text(joined := f"{lines[-1]} · {note}", SMALL_FONT_SCALE) <= width:
            lines[-1] = joined
        else:
            lines.append(shorten_text(note, width, SMALL_FONT_SCALE))
    return lines
