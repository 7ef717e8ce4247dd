"""The handle that resizes the diagram and the tabs."""

import traitlets

from hasim.lab.widgets.frontend_widget import FrontendWidget


class Splitter(FrontendWidget):
    """A handle that is moved by dragging or with the arrow keys. `share` is the diagram's percentage of the space."""

    view = "splitter"
    label = traitlets.Unicode().tag(sync=True)
    share = traitlets.Int(58).tag(sync=True)
