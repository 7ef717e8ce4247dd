"""The items of the toolbar's overflow menu."""

from collections.abc import Callable, Iterable
from functools import partial

from hasim.i18n import translate
from hasim.lab.model.context_menu import MenuItem
from hasim.lab.model.controller import BoardController


def list_overflow_items(
    controller: BoardController, dialogs: Iterable[str], open_dialog: Callable[[str], None]
) -> list[MenuItem]:
    """Return the items of the overflow menu: commands, toggles, and one item per dialog."""
    session, lang = controller.session, controller.lang
    no_redo = "" if session.can_redo else translate("disabled.redo", lang)
    no_undo = "" if session.can_undo else translate("disabled.undo", lang)
    switches = {"auto": "board.auto", "hidden": "lecture.hidden", "large": "lecture.projector"}
    return [
        MenuItem("redo", translate("board.redo", lang), controller.redo, disabled_reason=no_redo),
        MenuItem("reset", translate("board.reset", lang), controller.reset, disabled_reason=no_undo),
        MenuItem("next", translate("board.next", lang), controller.step),
        MenuItem("settle", translate("board.settle", lang), controller.settle),
        *(
            MenuItem(name, translate(key, lang), partial(controller.toggle, name), checked=getattr(controller, name))
            for name, key in switches.items()
        ),
        *(MenuItem(key, translate(f"panel.{key}", lang) + "…", partial(open_dialog, key)) for key in dialogs),
    ]
