"""The base class of the widgets whose views are in ``frontend/src/widgets``."""

from functools import cache
from pathlib import Path
from typing import Any, ClassVar, Final

import ipywidgets as widgets
import traitlets

from hasim.lab.autosave_folder import is_voila
from hasim.lab.notebook import PAGE, is_batch_run
from hasim.lab.private_api import read_anywidget_traits

STATIC: Final = Path(__file__).parents[1] / "static"
"""The folder with the views for pages without the extension, built by ``npm run build``."""
_MODULE: Final = "_hasim"
"""An export with widget state loads the npm package of this name. The underscore keeps anyone from publishing one."""
_NO_VIEW_TRAITS: Final = {
    "_model_name": "DOMWidgetModel",
    "_model_module": "@jupyter-widgets/base",
    "_model_module_version": "*",
}


def create_json_trait() -> Any:
    """Create a synced trait that is None by default. mypy and the front end take its type from its annotation."""
    return traitlets.Any(None).tag(sync=True)


class FrontendWidget(widgets.DOMWidget):  # type: ignore[misc]
    """A widget that the JupyterLab extension renders or, in a page without the extension, anywidget.

    The extension is preferred because anywidget receives the code with every model, and permanently drops the messages
    of a model that has not loaded within two seconds.
    """

    view: ClassVar[str]
    """The name of the view in ``frontend/src/widgets/index.ts``."""

    _model_name = traitlets.Unicode("HasimModel").tag(sync=True)
    _model_module = traitlets.Unicode(_MODULE).tag(sync=True)
    _model_module_version = traitlets.Unicode("1.0.0").tag(sync=True)
    _view_name = traitlets.Unicode("HasimView").tag(sync=True)
    _view_module = traitlets.Unicode(_MODULE).tag(sync=True)
    _view_module_version = traitlets.Unicode("1.0.0").tag(sync=True)
    _hasim_view = traitlets.Unicode().tag(sync=True)
    _anywidget_id = traitlets.Unicode("hasim-widgets").tag(sync=True)
    _esm = traitlets.Unicode().tag(sync=True)
    _css = traitlets.Unicode().tag(sync=True)

    def __init__(self, **traits: Any) -> None:
        # Voila loads extensions too, but runs the notebook before the page exists.
        has_extension = PAGE.has_extension or is_voila()
        if is_batch_run():  # Otherwise, an export would have a copy of the code for every widget that it does not show.
            traits |= _NO_VIEW_TRAITS
        elif not has_extension:
            traits |= _load_anywidget_traits()
        super().__init__(_hasim_view=self.view, **traits)

    def __repr__(self) -> str:
        return f"<{type(self).__name__}>"


@cache
def _load_anywidget_traits() -> dict[str, str]:
    """Return the traits that make anywidget render a widget."""
    return read_anywidget_traits() | {
        "_esm": (STATIC / "widgets.js").read_text(encoding="utf-8"),
        "_css": (STATIC / "widgets.css").read_text(encoding="utf-8"),
    }
