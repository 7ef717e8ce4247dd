"""Shows what it would take to run a resource on a node, and carries that out, on this branch or a new one."""

from collections.abc import Sequence
from html import escape
from itertools import chain, count
from typing import TYPE_CHECKING

import ipywidgets as widgets

from hasim.explain.remedies import Change, Offer, Ways, ways
from hasim.i18n import join, say
from hasim.lab.model.user_actions import Deed, power, run
from hasim.lab.panels.base import SHEET, choose, label
from hasim.lab.widgets.base import button, change
from hasim.linux.time_formats import zone
from hasim.session.verbs import require_admin_node
from hasim.views.palette import LIGHT

if TYPE_CHECKING:
    from hasim.lab.board import Board

MONO = "font-family:'DejaVu Sans Mono','Noto Sans Mono CJK JP',monospace;font-size:12.5px;overflow-wrap:anywhere"
OFFER = (
    f"border:1px solid {LIGHT.divider};border-left:5px solid {{edge}};border-radius:4px;margin:4px 0;padding:3px 10px"
)
CHOSEN, OTHER = LIGHT.accent, LIGHT.muted


class WaysView:
    """A node to select, the offers for it, the selected offer, and two buttons that carry it out."""

    def __init__(self, board: "Board", lang: str) -> None:
        self._board, self._lang = board, lang
        self._resource: str | None = None
        self._found: Ways | None = None
        self._following = False
        self._node = widgets.Dropdown(options=[], layout=widgets.Layout(width="9em", margin="2px"))
        self._offer = widgets.Dropdown(options=[], layout=widgets.Layout(width="6em", margin="2px"))
        self._do = button(say("ways.do", lang), self.carry_out, icon="check")
        self._try = button(say("ways.try", lang), self.try_out, icon="code-fork")
        for each, kind in ((self._node, "node"), (self._offer, "offer"), (self._do, "do"), (self._try, "try")):
            each.add_class(f"hasim-ways-{kind}")
        self._node.observe(lambda _: self._ask(), "value")
        self._offer.observe(lambda _: self._show(), "value")
        self._page = widgets.HTML()
        asked = widgets.HBox([label(say("ways.ask", lang)), self._node])
        self._acts = widgets.HBox([label(say("ways.offer", lang)), self._offer, self._do, self._try])
        self.widget = widgets.VBox([asked, self._page, self._acts])

    def about(self, resource: str | None) -> None:
        """Set the resource that is asked about; the selected node stays."""
        self._resource = resource
        nothing = (say("ways.nowhere", self._lang), "")
        self._following = True
        try:
            choose(self._node, (nothing, *((name, name) for name in self._board.session.nodes)))
        finally:
            self._following = False
        self._ask()

    def _ask(self) -> None:
        """Compute the offers, if a node is selected."""
        if self._following:
            return
        session = self._board.session
        cib = session.cib()
        self._found = None
        if cib is not None and self._resource and self._node.value:
            now, where = int(session.clock()), zone(session.world.timezone)
            self._found = ways(cib, now, self._resource, self._node.value, zone=where)
        offers = self._found.offers if self._found is not None else ()
        self._following = True
        try:
            choose(self._offer, tuple((str(number), number) for number in range(1, len(offers) + 1)))
        finally:
            self._following = False
        self._show()

    def _show(self) -> None:
        if self._following:
            return
        chosen = self._chosen()
        change(self._acts.layout, display="none" if chosen is None else None)
        page = offers_html(self._found, self._offer.value, self._lang) if self._found is not None else ""
        change(self._page, value=page)

    def _chosen(self) -> Offer | None:
        found, number = self._found, self._offer.value
        return found.offers[number - 1] if found is not None and number and number <= len(found.offers) else None

    def carry_out(self) -> None:
        """Make the changes of the selected offer, one after the other; one Undo takes all of them back."""
        offer = self._chosen()
        if offer is not None:
            self._board.act(lambda: as_deed(self._board, offer.changes))

    def try_out(self) -> None:
        """Make the changes of the selected offer on a new branch; the present one stays as it is."""
        if self._chosen() is not None and self._found is not None:
            offer = self._chosen()
            self._board.fork(self._free_name(self._found))
            if offer is not None and not self._board.outcome.error:
                self._board.act(lambda: as_deed(self._board, offer.changes))

    def _free_name(self, found: Ways) -> str:
        name = say("ways.branch", self._lang, resource=found.resource, node=found.node)
        taken = self._board.branches.names
        return next(each for each in chain((name,), (f"{name} {number}" for number in count(2))) if each not in taken)


def as_deed(board: "Board", changes: Sequence[Change]) -> Deed:
    """The changes as one deed; the cluster settles between them."""
    deeds: list[Deed] = []
    for each in changes:
        settle = Deed({"settle": True}, say("board.settle.command", board.lang))
        deeds += [_one(board, each), settle]
    *first, last = deeds[:-1]
    return Deed(last.data, last.note, tuple(first))


def _one(board: "Board", change: Change) -> Deed:
    """The command of a change, typed on its node; if that machine is off, it is switched on instead."""
    if change.at and board.session.world.machines[change.at].power == "off":
        return power(change.at, True, board.lang)
    return run(change.at or require_admin_node(board.session.world, board.lang), change.crm)


def offers_html(found: Ways, chosen: int | None, lang: str) -> str:
    """The offers, with the selected one marked, and further remarks, as HTML."""
    parts = [_offer_html(offer, number, number == chosen, lang) for number, offer in enumerate(found.offers, 1)]
    parts += [f"<div>{escape(text)}</div>" for text in found.remarks(lang)]
    return f'<div class="hasim-ways" role="status" lang="{lang}" style="{SHEET}">{"".join(parts)}</div>'


def _offer_html(offer: Offer, number: int, chosen: bool, lang: str) -> str:
    rows = "".join(
        f'<li>{escape(each.text(lang))}<div style="{MONO}">{escape(each.crm)}</div>'
        f'<div style="{MONO};color:{LIGHT.muted}">{escape(each.low)}</div></li>'
        for each in offer.changes
    )
    moved = [each.text(lang) for each in offer.effects] or [say("effect.none", lang)]
    besides = escape(say("ways.besides", lang, effects=join(moved, lang)))
    mark = " ◀" if chosen else ""
    style = OFFER.format(edge=CHOSEN if chosen else OTHER)
    body = f'<b>{number}.{mark}</b><ul style="margin:0">{rows}</ul><div style="color:{LIGHT.muted}">{besides}</div>'
    return f'<div class="hasim-way" style="{style}">{body}</div>'
