"""The handle that resizes the diagram and the tabs."""

import anywidget
import traitlets

from hasim.lab.widgets.base import STATIC


class Splitter(anywidget.AnyWidget):
    """A handle that is moved by dragging or with the arrow keys. `share` is the diagram's percentage of the space."""

    _esm = STATIC / "splitter.js"
    label = traitlets.Unicode().tag(sync=True)
    share = traitlets.Int(58).tag(sync=True)
