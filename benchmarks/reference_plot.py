"""The baseline of ``plots.py``: a minimal placement and fail-count figure in plain networkx, pandas and matplotlib."""

import matplotlib.pyplot as plt
import networkx as nx
import numpy as np
from matplotlib.colors import to_rgb
from matplotlib.patches import FancyBboxPatch
from matplotlib.ticker import MaxNLocator

from hasim.cib import INFINITY
from hasim.cluster.status.cluster_status import read_thresholds

GOOD, BAD, GREY = "#008060", "#d55e00", "#80868b"


def thresholds(session):
    cib = session.cib()
    return read_thresholds(cib, int(session.timestamp())) if cib else {}


def placement_graph(session) -> nx.DiGraph:
    """Build a graph from resources to nodes. An edge's kind is "runs", or "barred" at the migration threshold."""
    view, limits, graph = session.view(), thresholds(session), nx.DiGraph()
    for name in session.nodes:
        state = view.nodes.get(name, "offline") if view else "offline"
        graph.add_node(("node", name), kind="node", state=state, dc=bool(view) and view.dc == name)
    for name, places in session.running().items():
        graph.add_node(("resource", name), kind="resource", state="running" if places else "stopped")
        for node, count in (view.failcounts.get(name, {}) if view else {}).items():
            if count >= (limits.get(name) or INFINITY):
                graph.add_edge(("resource", name), ("node", node), kind="barred", fail_count=count)
        graph.add_edges_from(((("resource", name), ("node", node)) for node in places), kind="runs")
    return graph


def failcount_steps(session):
    """Return the fail counts with a column for each (resource, node) pair and a row for each change."""
    wide = session.failcounts().pivot_table("fail_count", "time", ["resource", "node"], aggfunc="last")
    return wide.reindex(wide.index.union(sorted({0.0, session.time}))).ffill().fillna(0)


def tint(colour, share=0.13):
    return tuple(share * np.array(to_rgb(colour)) + (1 - share) * np.array(to_rgb(plt.rcParams["figure.facecolor"])))


def plot_placement(session, *, ax=None):
    """Draw a column for each node and a row for each resource."""
    ax, graph, ink = ax or plt.gca(), placement_graph(session), plt.rcParams["text.color"]
    nodes, resources = ([each for each in graph if each[0] == kind] for kind in ("node", "resource"))
    if stopped := [each for each in resources if graph.nodes[each]["state"] == "stopped"]:
        nodes.append(("", "nowhere"))
        graph.add_edges_from(((each, nodes[-1]) for each in stopped), kind="stopped")
    pos = {node: (x, -1.35) for x, node in enumerate(nodes)}
    pos |= {(resource, node): (nodes.index(node), resources.index(resource)) for resource, node in graph.edges}
    stems = nx.Graph([((resource, node), node) for resource, node, kind in graph.edges(data="kind") if kind == "runs"])
    nx.draw_networkx_edges(stems, pos, edge_color=GOOD, width=2, ax=ax)
    text = {"font_size": plt.rcParams["font.size"], "clip_on": False, "ax": ax}
    for x, node in enumerate(nodes):
        state = graph.nodes[node].get("state", "")
        colour = GREY if state == "online" else BAD
        ax.add_patch(
            FancyBboxPatch(
                (x - 0.4, -2),
                0.8,
                len(resources) + 1.65,
                "round,pad=0.05",
                mutation_aspect=2.5,
                fc=tint(colour, 0.07),
                ec=tint(colour, 0.7),
                lw=1.3 if state else 0,
                zorder=0,
            )
        )
        ax.text(x, -1.6, node[1], weight="bold", size="large", ha="center", va="center", zorder=4)
        label = state + (" · DC" if graph.nodes[node].get("dc") else "")
        ax.text(x, -1.15, label, size="small", ha="center", va="center", bbox={"fc": tint(colour, 0.07), "lw": 0})
    for resource, node, data in graph.edges(data=True):
        runs, count = data["kind"] == "runs", data.get("fail_count", 0)
        label = resource[1] + (f" ✖ {'∞' if count >= INFINITY else count}" if count else "")
        box = {
            "boxstyle": "round,pad=0.5,rounding_size=0.9",
            "lw": 1.4,
            "ls": "-" if runs else "--",
            "fc": GOOD if runs else tint(BAD),
            "ec": GOOD if runs else BAD,
        }
        nx.draw_networkx_labels(
            stems,
            pos,
            {(resource, node): f" {label} "},
            bbox=box,
            **text,
            font_color="white" if runs else ink,
            font_weight="bold" if runs else "normal",
        )
    ax.plot([], [], "o", color=GOOD, label="runs here")
    ax.plot([], [], "X", color=BAD, label="failed too often here")
    ax.set(xlim=(-0.5, len(nodes) - 0.5), ylim=(len(resources) - 0.15, -2.2))
    ax.set_axis_off()
    return _titled(ax, "What runs where")


def plot_failcounts(session, *, ax=None):
    """Plot the fail counts as steps, together with the migration thresholds and the downtime."""
    ax, wide, limits = ax or plt.gca(), failcount_steps(session), thresholds(session)
    shown = {limits.get(name) for name in ({name for name, _ in wide.columns} or limits)} - {None}
    top = int(max([1, *shown, *(count for count in wide.to_numpy().flat if count < INFINITY)]))
    ticks = {int(y): str(int(y)) for y in MaxNLocator(5, integer=True).tick_values(0, top) if 0 <= y <= top}
    if (wide >= INFINITY).any(axis=None):
        top += 1
        ticks[top] = "∞"
    for index, ((name, node), counts) in enumerate(wide.clip(upper=top).items()):
        ax.step(
            counts.index,
            counts,
            where="post",
            lw=2.2,
            marker="osD^"[index % 4],
            ls=("-", "--")[index % 2],
            markevery=list(counts.diff() > 0),
            label=f"{name} on {node}",
        )
    for at in session.failcounts().query("cause == 'cleanup'").time.round().unique():
        ax.annotate("cleanup", (at, 0), (5, 6), textcoords="offset points", size="small")
    for limit in shown:
        ax.axhline(limit, color=GREY, ls=(0, (4, 3)), lw=1.1, zorder=1)
        ax.annotate(f"migration-threshold = {limit}", (0, limit), (4, 4), textcoords="offset points", size="small")
    outages = session.downtime()
    for row in outages.itertuples():
        label = None if row.Index else f"site down, {outages.seconds.sum():.0f} s in all"
        ax.axvspan(row.start, row.start + row.seconds, color=BAD, alpha=0.16, lw=0, label=label)
    ax.set(xlim=(0, max(session.time * 1.02, 30)), ylim=(-0.05 * top, 1.2 * top))
    ax.set_yticks(list(ticks), ticks.values())
    ax.xaxis.set_major_locator(MaxNLocator(6, steps=[1, 1.5, 3, 6, 10]))
    ax.xaxis.set_major_formatter(lambda seconds, _: f"{seconds // 60:.0f}:{seconds % 60:02.0f}")
    ax.spines[["top", "right"]].set_visible(False)
    return _titled(ax, "Fail counts over time (min:s)")


def _titled(ax, title):
    ax.set_title(title, loc="left", weight="bold", y=1)
    if ax.get_legend_handles_labels()[0]:
        ax.legend(loc="upper center", bbox_to_anchor=(0.5, -0.11), ncols=3, frameon=False, fontsize="small")
    return ax


def plot_step(session):
    """Draw both plots side by side. Margins are fixed because a layout engine would draw everything twice."""
    margins = {"left": 0.02, "right": 0.98, "top": 0.88, "bottom": 0.2, "wspace": 0.12}
    figure, (left, right) = plt.subplots(1, 2, figsize=(10, 3.2), width_ratios=(4, 5), gridspec_kw=margins)
    plot_placement(session, ax=left)
    plot_failcounts(session, ax=right)
    return figure
