"""The items of the toolbar's overflow menu."""

from collections.abc import Callable, Iterable
from functools import partial
from typing import Final

from hasim.i18n import translate
from hasim.i18n.display import format_duration
from hasim.lab.model.context_menu import MenuItem
from hasim.lab.model.controller import BoardController
from hasim.views.cluster_builder import build_cluster_view

SUBMENU_KEYS: Final = ("events", "plots", "keys", "hidden")
"""The items that no lesson needs, which share a submenu."""
WAIT_SECONDS: Final = (60, 15 * 60, 7 * 86_400)


def list_overflow_items(
    controller: BoardController, panels: Iterable[str], open_panel: Callable[[str], None]
) -> list[MenuItem]:
    """Return the items of the overflow menu: the commands that currently apply, the panels, and the modes."""
    lang, items = controller.lang, []
    if controller.session.replay.can_redo:
        items.append(MenuItem("redo", translate("board.redo", lang), controller.redo))
    if not controller.auto:
        items.append(MenuItem("next", translate("board.next", lang), controller.step))
        items.append(MenuItem("settle", translate("board.settle", lang), controller.settle))
    waits = tuple(
        MenuItem(f"wait:{each}", format_duration(each, lang), partial(controller.wait, each)) for each in WAIT_SECONDS
    )
    modes = {"hidden": "lecture.hidden", "large": "lecture.projector"}
    items += [
        *(MenuItem(key, translate(f"panel.{key}", lang), partial(open_panel, key)) for key in panels),
        MenuItem("wait", translate("menu.wait", lang), submenu=waits),
        MenuItem("clock", translate("menu.clock", lang), controller.toggle_clock, checked=controller.clock_running),
        *(
            MenuItem(name, translate(key, lang), partial(controller.toggle, name), checked=getattr(controller, name))
            for name, key in modes.items()
        ),
    ]
    view = build_cluster_view(controller.session)
    if view.has_status:
        is_on = view.mechanisms.maintenance_mode
        switch = partial(controller.set_maintenance_mode, not is_on)
        items.append(MenuItem("maintenance", translate("diagram.maintenance", lang), switch, checked=is_on))
    submenu = tuple(item for item in items if item.key in SUBMENU_KEYS)
    other = MenuItem("other", translate("menu.other", lang), submenu=submenu)
    return [*(item for item in items if item not in submenu), other]
