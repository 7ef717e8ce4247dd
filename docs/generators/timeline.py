"""Draw the annotated timeline of the page "Read the plots".

Run ``python -m docs.generators.timeline`` to update the image.
"""

from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.transforms import Bbox

from hasim import Cluster
from hasim.views.palette import LIGHT
from scripts import ROOT

IMAGE = ROOT / "docs" / "images" / "timeline-annotated.png"
NOTES = (
    ("Strip: red while the service was down", "outage:down", 0, (0.5, 1), (0, 26)),
    ("Its total downtime", "total", 0, (0.5, 1), (-26, 28)),
    ("At the threshold, web leaves the node.\nA cleanup resets the count.", "failcount:node1", 2, (1, 0.6), (135, 0)),
    ("Step line: the fail\ncount on this node", "failcount:node1", 1, (0.75, 1), (0, -76)),
    ("Bar: web ran\non this node", "role:web@node1=running", 0, (0.5, 0), (0, -38)),
    ("A constraint keeps\nweb off this node", "ban:web@node2", 0, (0.1, 0), (-92, -38)),
    ("Box: the state\nof the node", "current-state:node3=off", 0, (0, 0.4), (-54, 0)),
    ("Column: one step, with the cluster's reaction at its left", "", 1, (0.5, 0), (0, -26)),
)
"""Each note's text, the gid and the index of its mark, the point of the mark, and the text's offset in points."""


def play_story() -> Cluster:
    """Return a cluster whose timeline has each of the main marks."""
    cluster = Cluster(3)
    cluster.add_resource("web", migration_threshold=3)
    for _ in range(3):
        cluster.kill("web")
    cluster.cleanup("web", "node1")
    cluster.ban("web", "node2")
    cluster.power("node3", on=False)
    return cluster


def locate_mark(ax: Axes, gid: str, index: int) -> Bbox:
    """Return the extent of a mark, counted from the left, or that of a column's label if `gid` is empty."""
    marks: list[Artist] = (
        [each for each in ax.get_children() if each.get_gid() == gid] if gid else [*ax.get_xticklabels()]
    )
    return sorted((mark.get_window_extent() for mark in marks), key=lambda box: box.x0)[index]


def draw_timeline() -> Figure:
    """Return the timeline with a note and an arrow for each kind of mark."""
    figure = Figure(figsize=(9.5, 4.8), dpi=130)
    ax = play_story().plot.failcounts(figure.add_axes((0.06, 0.19, 0.935, 0.7)), title="", legend=False)
    figure.draw_without_rendering()
    arrow = {"arrowstyle": "-|>", "color": LIGHT.accent, "shrinkB": 1}
    frame = {"boxstyle": "round", "facecolor": LIGHT.background, "edgecolor": LIGHT.accent}
    for text, gid, index, (x, y), offset in NOTES:
        box = locate_mark(ax, gid, index).transformed(figure.transFigure.inverted())
        point = box.x0 + x * box.width, box.y0 + y * box.height
        note = ax.annotate(text, point, offset, "figure fraction", "offset points", arrow, ha="center", va="center")
        note.set(color=LIGHT.accent, bbox=frame, zorder=5)
    return figure


if __name__ == "__main__":
    draw_timeline().savefig(IMAGE)
