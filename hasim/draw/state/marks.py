"""Marks places in the placement figure, such as those that differ from another figure."""

from hasim.draw.drawing import style
from hasim.draw.drawing.canvas import Plane
from hasim.views.cluster import Snapshot
from hasim.views.selection import Pick


def mark(plane: Plane, snapshot: Snapshot, pick: Pick, box: tuple[float, float, float, float]) -> None:
    """Frame a place (x, y, width, height) and add the sign ≠, if its pick is in `snapshot.marked`."""
    if str(pick) in snapshot.marked:
        x, y, width, height = box
        colours = {"facecolor": "none", "edgecolor": style.VERMILLION}
        plane.rectangle((x, y), width, height, linewidth=1.6, linestyle="--", zorder=9, **colours)
        plane.text(x, y + 0.09, "≠", fontsize=12, color=style.VERMILLION, ha="center", zorder=9)
