"""The items of the toolbar's overflow menu."""

from collections.abc import Callable, Iterable, Iterator
from functools import partial
from typing import Final

from hasim.i18n import translate
from hasim.i18n.display import format_duration
from hasim.lab.model.context_menu import MenuItem
from hasim.lab.model.controller import BoardController
from hasim.views.cluster_builder import build_cluster_view

SUBMENU_KEYS: Final = ("events", "plots", "keys", "hidden")
"""The items that are rarely needed, which share a submenu."""
WAIT_SECONDS: Final = (60, 15 * 60, 7 * 86_400)


def list_overflow_items(
    controller: BoardController, panels: Iterable[str], open_panel: Callable[[str], None]
) -> list[MenuItem]:
    """Return the items of the overflow menu: the commands that currently apply, the panels, and the modes."""
    lang = controller.lang
    items: list[MenuItem] = []
    if controller.session.replay.can_redo:
        items.append(MenuItem("redo", translate("board.redo", lang), controller.redo))
    if not controller.auto:
        items.append(MenuItem("next", translate("board.next", lang), controller.step))
        items.append(MenuItem("settle", translate("board.settle", lang), controller.settle))
    for panel in panels:
        items.append(MenuItem(panel, translate(f"panel.{panel}", lang), partial(open_panel, panel)))
    waits = tuple(
        MenuItem(f"wait:{seconds}", format_duration(seconds, lang), partial(controller.wait, seconds))
        for seconds in WAIT_SECONDS
    )
    items.append(MenuItem("wait", translate("menu.wait", lang), submenu=waits))
    items += _iter_mode_items(controller)
    submenu = tuple(item for item in items if item.key in SUBMENU_KEYS)
    other = MenuItem("other", translate("menu.other", lang), submenu=submenu)
    top_level = [item for item in items if item not in submenu]
    return [*top_level, other]


def _iter_mode_items(controller: BoardController) -> Iterator[MenuItem]:
    """Yield the toggles for the clock, hidden results, projector mode, and maintenance mode."""
    lang = controller.lang
    yield MenuItem("clock", translate("menu.clock", lang), controller.toggle_clock, checked=controller.clock_running)
    for name, key in {"hidden": "lecture.hidden", "large": "lecture.projector"}.items():
        yield MenuItem(name, translate(key, lang), partial(controller.toggle, name), checked=getattr(controller, name))
    view = build_cluster_view(controller.session)
    if view.has_status:
        is_on = view.mechanisms.maintenance_mode
        switch = partial(controller.set_maintenance_mode, not is_on)
        yield MenuItem("maintenance", translate("diagram.maintenance", lang), switch, checked=is_on)
