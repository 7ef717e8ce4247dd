"""The base class of the widgets whose views are in ``frontend/src/widgets``."""

from functools import cache
from pathlib import Path
from typing import Any, ClassVar, Final

import ipywidgets as widgets
import traitlets

from hasim.lab.autosave_folder import is_voila
from hasim.lab.notebook import PAGE

STATIC: Final = Path(__file__).parents[1] / "static"
"""The folder with the views for pages without the extension, built by ``npm run build``."""
_HOST_TRAITS: Final = tuple(
    f"_{part}_{key}" for part in ("model", "view") for key in ("name", "module", "module_version")
)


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
    _model_module = traitlets.Unicode("hasim").tag(sync=True)
    _model_module_version = traitlets.Unicode("1.0.0").tag(sync=True)
    _view_name = traitlets.Unicode("HasimView").tag(sync=True)
    _view_module = traitlets.Unicode("hasim").tag(sync=True)
    _view_module_version = traitlets.Unicode("1.0.0").tag(sync=True)
    _hasim_view = traitlets.Unicode().tag(sync=True)
    _anywidget_id = traitlets.Unicode("hasim-widgets").tag(sync=True)
    _esm = traitlets.Unicode().tag(sync=True)
    _css = traitlets.Unicode().tag(sync=True)

    def __init__(self, **traits: Any) -> None:
        # Voila loads extensions too, but runs the notebook before the page exists.
        has_extension = PAGE.has_extension or is_voila()
        super().__init__(_hasim_view=self.view, **({} if has_extension else _load_anywidget_traits()), **traits)

    def __repr__(self) -> str:
        return f"<{type(self).__name__}>"


@cache
def _load_anywidget_traits() -> dict[str, str]:
    """Return the traits that make anywidget render a widget."""
    from anywidget import AnyWidget

    prototype = AnyWidget()  # In Google Colab, this also enables third-party widgets.
    return {name: getattr(prototype, name) for name in _HOST_TRAITS} | {
        "_esm": (STATIC / "widgets.js").read_text(encoding="utf-8"),
        "_css": (STATIC / "widgets.css").read_text(encoding="utf-8"),
    }
