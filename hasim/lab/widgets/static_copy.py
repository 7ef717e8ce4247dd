"""Plain HTML that stands in for a widget where no kernel is running, as in an exported notebook."""

from uuid import uuid4
from weakref import WeakKeyDictionary

import ipywidgets as widgets

from hasim.lab.notebook import display_output, is_batch_run

WIDGET_MIME_TYPE = "application/vnd.jupyter.widget-view+json"
_DISCONNECTED = ".jp-OutputArea-child:has(> * > .hasim-live.jupyter-widgets-disconnected)"
_EXPORT = 'body:has(> script[type="application/vnd.jupyter.widget-state+json"])'
"""An exported page that renders widgets from their saved state."""
# The child combinators keep a copy inside an Output widget from hiding the outputs around that widget.
HIDE_DEAD_WIDGET = f""".jp-OutputArea-child:has(+ * > * > .hasim-static-copy):not(:has(.hasim-live)),
{_DISCONNECTED} {{ display: none; }}
{_DISCONNECTED} + .jp-OutputArea-child {{ display: flex; }}
{_DISCONNECTED} + * .hasim-static-copy {{ display: block; }}
{_EXPORT} :is(.hasim-live, .hasim-controls) {{ display: none !important; }}"""
HIDE_PREVIEW_NOTE = ".hasim-preview-note { display: none; }"
"""A notebook that has been run has results, so its export omits the line on how to get them."""
LIVE_WIDGETS: WeakKeyDictionary[widgets.Widget, StaticCopy] = WeakKeyDictionary()
"""The widgets that have been displayed in cells, and their copies."""


class StaticCopy:
    """An output that is saved with the notebook, and hidden for as long as its widget is connected to a kernel."""

    def __init__(self) -> None:
        self.display_id = f"hasim-copy-{uuid4().hex}"
        self._html = ""
        self._is_displayed = False

    def display(self, widget: widgets.Widget) -> None:
        """Display `widget` without its repr, followed by the copy. A batch run displays only the copy."""
        # The style that hides the copy is part of the widget, so the copy appears wherever the widget cannot.
        output = f":is(.jp-OutputArea-child, .output_area):has(> * > .{self.display_id})"  # JupyterLab or nbclassic
        page = f":where(body:not({_EXPORT}))"
        style = f"<style>{page} .{self.display_id}, {page} {output} {{ display: none; }}</style>"
        box = widgets.VBox([widget, widgets.HTML(style, layout={"display": "none"})]).add_class("hasim-live")
        LIVE_WIDGETS[widget] = self
        model = {"version_major": 2, "version_minor": 0, "model_id": box.model_id}
        if not is_batch_run():
            display_output({WIDGET_MIME_TYPE: model, "text/plain": ""})
        self._is_displayed = True
        self._publish(update=False)

    def update(self, html: str) -> None:
        """Replace the content of the copy. This can be called before `display`, and from widget callbacks."""
        is_changed = html != self._html
        self._html = html
        if is_changed and self._is_displayed:
            self._publish(update=True)

    def render(self) -> str:
        """Return the HTML of the output."""
        style = HIDE_DEAD_WIDGET + HIDE_PREVIEW_NOTE
        return f'<div class="hasim-static-copy {self.display_id}"><style>{style}</style>{self._html}</div>'

    def _publish(self, *, update: bool) -> None:
        display_output({"text/plain": "", "text/html": self.render()}, display_id=self.display_id, update=update)
