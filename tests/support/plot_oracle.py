"""Compare the artists of the plots with ``crm_failcount`` and ``Session.running()``."""

import gc
import re
from collections.abc import Iterable
from dataclasses import replace
from typing import Any

from matplotlib.axes import Axes
from matplotlib.figure import Figure

from hasim import Session
from hasim.lab import kernel
from hasim.simulator.stack import Simulation
from hasim.simulator.tools.runtime.shell_runner import run_line
from hasim.views.timeline_blocks import build_blocks


def expand_lanes(names: Iterable[str]) -> dict[str, str]:
    """Return the value of each node, given the ends of gids such as "node1,node2=inquorate" or "db@node1=running"."""
    pairs = (name.rpartition("@")[2].split("=") for name in names)
    return {node: value for nodes, value in pairs for node in nodes.split(",")}


def read_current(ax: Axes, kind: str) -> dict[str, str]:
    """Return the current "count", "role" or "state" of each node in the timeline of one resource."""
    return expand_lanes(f"{lane}={value}" for lane, value in read_lanes(ax, kind).items())


def read_lanes(ax: Axes, kind: str) -> dict[str, str]:
    """Return the current "count" or "role" by "RESOURCE@NODE", omitting the lanes that have none."""
    marks = [(str(artist.get_gid()).partition(":"), artist) for artist in ax.get_children()]
    found = {name: artist for (prefix, _, name), artist in marks if prefix == f"current-{kind}"}
    if kind != "count":
        return dict(name.split("=") for name in found)
    counts = {
        node: re.split("[ /]", text.get_text().split(": ")[-1])[0].replace("∞", "INFINITY")
        for node, text in found.items()
    }
    return {node: count for node, count in counts.items() if count != "0"}


def query_failcounts(session: Session) -> dict[str, str]:
    """Run ``crm_failcount`` for each resource and node, using a quorate peer if the node is unavailable."""
    # Clear pending events so that the queries do not change the state.
    sim = Simulation(replace(session.world, agenda=(), dormant={}))
    members = [node for node in sorted(session.nodes) if session.view(node) is not None]
    members.sort(key=lambda node: not session.view(node).quorate)
    counts = {}
    for resource in session.replay.timeline().primitives if members else ():
        for node in session.world.machines:
            result = run_line(
                sim, node if node in members else members[0], f"crm_failcount -GQ -r {resource} -N {node}"
            )
            assert result.exit == 0, result
            if not result.stderr and result.stdout != "0\n":
                counts[f"{resource}@{node}"] = result.stdout.strip()
    return counts


def assert_plots_match(session: Session) -> None:
    """Check the placement, history and fail-count plots of the current state."""
    figure, expected = Figure(figsize=(24, 24)), query_failcounts(session)
    placement, history, timeline = figure.subplots(3)
    plotted = read_lanes(session.plot.failcounts(timeline, lang="en"), "count")
    assert plotted == expected, (plotted, expected, session.dumps()[-1500:])
    running = {f"{resource}@{node}" for resource, nodes in session.running().items() for node in nodes}
    lanes = {lane for lane, role in read_lanes(timeline, "role").items() if role != "workers"}
    # A service that only followed one that failed has just its strip.
    shown = {block.primitive for block in build_blocks(session.replay.timeline()) if block.lanes}
    assert {each for each in running if each.partition("@")[0] in shown} <= lanes <= running, session.dumps()[-1500:]

    gids = [str(artist.get_gid()) for artist in session.plot.placement(placement).get_children()]
    boxes = {each for gid in gids if gid.startswith("running:") for each in gid.removeprefix("running:").split(",")}
    assert boxes == running, (boxes, running, session.dumps()[-1500:])

    labels = {
        f"{text.get_gid().removeprefix('current:')}@{word}"
        for text in session.plot.history(history, lang="en").texts
        if str(text.get_gid()).startswith("current:")
        for word in text.get_text().replace(",", " ").split()
        if word not in ("stopped", "promoted", "+")
    }
    assert labels == running, (labels, running, session.dumps()[-1500:])


class NotebookVerifier:
    """A verifier that collects every state of a notebook's sessions and checks the plots for each state."""

    def __init__(self, shell: Any) -> None:
        self._shell = shell
        self._states: dict[int, Session] = {}
        shell.events.register("post_run_cell", self._collect)

    def _collect(self, _: object) -> None:
        candidates = [*self._shell.user_ns.values(), *(view.controller.session for view in kernel.VIEWS)]
        for session in (candidate for candidate in candidates if isinstance(candidate, Session)):
            session.replay.timeline()  # Compute the timeline first so that the forks can share its samples.
            cursor = session.fork()
            for position in range(len(session.history) + 1):
                cursor.replay.seek(position)
                if id(cursor.world) not in self._states:
                    self._states[id(cursor.world)] = cursor.fork()

    def verify(self) -> None:
        assert self._states or not kernel.VIEWS
        gc.freeze()  # Discarded figures trigger full collections, which would traverse all states.
        for session in self._states.values():
            assert_plots_match(session)
