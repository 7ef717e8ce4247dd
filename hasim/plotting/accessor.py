"""The ``session.plot`` accessor. matplotlib is imported when the first plot is drawn."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from importlib import import_module
from typing import TYPE_CHECKING, Any, overload

from hasim.core.errors import check_name
from hasim.replay.log.admin_node import choose_viewpoint
from hasim.simulator.stack.status.viewpoint import append_viewpoint
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.timeline_series import select_primitives

if TYPE_CHECKING:
    from matplotlib.axes import Axes
    from matplotlib.figure import Figure

    from hasim.replay.history.timeline import Timeline
    from hasim.replay.replay import Replay

PLOT_KINDS = ("placement", "failcounts", "history", "constraints", "transition", "scores")
_VIEWPOINT_KINDS = ("constraints", "transition", "scores")
_STYLE_KEYWORDS = ("xlabel", "ylabel", "xticks", "yticks", "xlim", "ylim", "grid", "fontsize")
type _Names = str | Iterable[str] | None


class PlotAccessor:
    """Plot a session with matplotlib.

    ``session.plot()`` shows placement and fail counts in one figure. The methods ``placement``, ``failcounts``,
    ``history``, ``constraints``, ``transition``, and ``scores`` draw one plot each. All of them follow ``rcParams``
    and return an Axes that you can edit. They accept ``lang`` ("en" or "ja") and these keywords of pandas plots:
    ``figsize``, ``title``, ``legend``, ``grid``, ``fontsize`` (of the tick labels), ``xlabel``, ``ylabel``,
    ``xticks``, ``yticks``, ``xlim``, and ``ylim``. The label of the Axes is a description for use as alternative
    text. If some items do not fit, a note shows how many.

    ``constraints``, ``transition``, and ``scores`` also accept ``seen_from``, the node whose view is used. It defaults
    to a node of the quorate partition, or else of the largest one. If the cluster is partitioned, the title names it.

    Parameters
    ----------
    session : Session
        The session to plot.

    Examples
    --------
    >>> import matplotlib.pyplot as plt
    >>> from hasim import Session
    >>> session = Session("tutorial")
    >>> figure, (upper, lower) = plt.subplots(2, layout="constrained")
    >>> session.plot.history(ax=upper) is upper
    True
    >>> session.plot.failcounts(resource="web", title="Web server", figsize=(5, 3)).get_title()
    'Web server'
    """

    def __init__(self, session: Replay) -> None:
        self._session = session

    def __repr__(self) -> str:
        return f"<PlotAccessor: plot(), {', '.join(f'plot.{kind}()' for kind in PLOT_KINDS)}>"

    @overload
    def __call__(self, kind: None = None, **kwargs: Any) -> Figure: ...

    @overload
    def __call__(self, kind: str, **kwargs: Any) -> Axes: ...

    def __call__(
        self,
        kind: str | None = None,
        *,
        figsize: tuple[float, float] | None = None,
        title: str | None = None,
        legend: bool = True,
        lang: str | None = None,
        resource: _Names = None,
        x: str | None = None,
        **kwargs: Any,
    ) -> Figure | Axes:
        """Plot the placement graph and the fail count timeline of the whole session.

        Parameters
        ----------
        kind : {"placement", "failcounts", "history", "constraints", "transition", "scores"}, optional
            Draw only this plot, by calling the method of the same name.
        figsize : (float, float), optional
            The width and height in inches. By default, the size fits the cluster.
        title : str, optional
            A title above both plots.
        legend : bool, default True
            Whether to label the edges and to show the key of the timeline.
        lang : {"en", "ja"}, optional
            The language of the labels. Defaults to the session's language.
        resource : str or list of str, optional
            The resources that the timeline shows. By default, it shows every service that failed or was down.
        x : {"step", "time"}, optional
            The x axis of the timeline; see `failcounts`.
        **kwargs
            The other common keywords of `PlotAccessor`, which apply to the timeline. With `kind`, any argument of that
            method, such as `ax`.

        Returns
        -------
        matplotlib.figure.Figure or matplotlib.axes.Axes
            A new figure, whose first Axes shows the placement and whose last one shows the fail counts. With `kind`,
            the Axes of that plot.
        """
        if kind is not None:
            check_name("plot", kind, PLOT_KINDS, self._session.lang)
            if resource is not None:  # Not every plot accepts this keyword.
                kwargs["resource"] = resource
            if x is not None:
                kwargs["x"] = x
            ax: Axes = getattr(self, kind)(figsize=figsize, title=title, legend=legend, lang=lang, **kwargs)
            return ax
        for name in kwargs.keys() - set(_STYLE_KEYWORDS):
            raise TypeError(f"plot() got an unexpected keyword argument {name!r}; it may require kind")
        from hasim.plotting._axes import resolve_figsize, select_fonts
        from hasim.plotting.overview import plot_overview

        width, height = resolve_figsize(figsize) or (None, None)
        figure = plot_overview(
            self._session,
            width=width,
            height=height,
            title=title,
            lang=lang,
            legend=legend,
            resources=self._check_resources(resource),
            x=x,
        )
        if kwargs:
            timeline = figure.axes[-1]
            _style_axes(timeline, **kwargs)
            select_fonts([timeline.xaxis.label, timeline.yaxis.label])
        return figure

    def placement(self, ax: Axes | None = None, *, resource: _Names = None, **kwargs: Any) -> Axes:
        """Plot a graph of what runs where, and of the constraints that hold it there.

        The plot draws ``Session.placement_graph(constraints=True)``. Solid lines are running instances, and dotted
        lines are instances that are changing or blocked. Dashed lines are failed instances, bans, reached migration
        thresholds, and preferences. Arrows are ordering and colocation constraints, and read from tail to head: "app
        with, after db". Fence devices and ping resources are pale while they simply run, and a label
        may replace their lines.

        A resource and a node have at most one line. Its label stands under the node, after the name of its resource,
        or at the bottom if there is no room. In a crowded plot, idle fence devices are counted instead of drawn.

        Parameters
        ----------
        ax : matplotlib.axes.Axes, optional
            The Axes to draw on. By default, a new figure is created.
        resource : str or list of str, optional
            The resources to show. A group or clone stands for its members.
        **kwargs
            The common keywords of `PlotAccessor`.

        Returns
        -------
        matplotlib.axes.Axes
            The edge of each running instance has the gid ``running:RESOURCE@NODE``.
        """
        view = build_cluster_view(self._session)
        names = self._find_primitives(resource)
        if names is not None:
            view = replace(view, resources=tuple(item for item in view.resources if item.id in names))
        return self._draw("placement", view, ax, **kwargs)

    def failcounts(
        self, ax: Axes | None = None, *, resource: _Names = None, x: str | None = None, **kwargs: Any
    ) -> Axes:
        """Plot the timeline, with a column for each step and a block for each service that failed or was down.

        A step is an action, a wait, or something that the cluster did by itself, such as an expiry. Its column shows
        the reaction in about its first half, and then the state in which it ended. All rows share one time scale, so a
        vertical line is one moment.

        A block has a strip that shows when the service was down. A service that failed has a lane for every node, and
        one that only followed it has none unless `resource` names it. A lane shows the fail count as a step line that
        rises to the migration threshold, whether the resource ran on that node, its bans, and the state of the node.

        A new figure grows until every step has its words and every lane fits. A smaller Axes has symbols for the
        most common actions. Notes count the steps, services, lanes and fail counts that still do not fit.

        Parameters
        ----------
        ax : matplotlib.axes.Axes, optional
            The Axes to draw on. By default, a new figure is created.
        resource : str or list of str, optional
            Show only these resources. Members of the same group share a block, whose strip is that of the group.
        x : {"step", "time"}, optional
            Whether the x axis has equal columns, or is linear in time. The default is "step" for up to 40 columns.
        **kwargs
            The common keywords of `PlotAccessor`. Use ``xlim`` to enlarge a part.

        Returns
        -------
        matplotlib.axes.Axes
            Column n is centered on x = n, and column 0 is the start. Five or more identical steps share a column,
            and so do consecutive commands that neither act on the cluster nor change anything in the plot.
            Actions also share one if the next begins before the previous has taken effect.
            On a time axis, x is in simulated seconds, even if the ticks show minutes, hours, or days.
            The y axis has no scale; `Session.failcounts` returns the numbers.
            The plot replaces its artists when the Axes is resized or zoomed, which discards changes made to them.

        Raises
        ------
        ValueError
            If the resource was never configured, or `x` is unknown.
        """
        return self._draw("failcounts", self._session, ax, resources=self._check_resources(resource), x=x, **kwargs)

    def history(self, ax: Axes | None = None, *, resource: _Names = None, **kwargs: Any) -> Axes:
        """Plot where each primitive actually ran over time.

        A bar names its nodes, and has the color of the node on which the resource runs or is promoted. It is pale green
        for a clone on several nodes, gray while the resource is stopped, and red while it is active more than once
        although it is not a clone. If the rows do not fit, resources with the same history share a row, and those that
        the last action affected are kept.

        Parameters
        ----------
        ax : matplotlib.axes.Axes, optional
            The Axes to draw on. By default, a new figure is created.
        resource : str or list of str, optional
            The resources to show. A group or clone stands for its members.
        **kwargs
            The common keywords of `PlotAccessor`.

        Returns
        -------
        matplotlib.axes.Axes
            x is in simulated seconds, even if the ticks show minutes, hours, or days.
            The y axis has no scale.
            The plot replaces its artists when the Axes is resized or zoomed, which discards changes made to them.
        """
        return self._draw("history", self._select_timeline(resource), ax, **kwargs)

    def constraints(self, ax: Axes | None = None, **kwargs: Any) -> Axes:
        """Plot the location, colocation, ordering, and ticket constraints as labeled arrows.

        Parameters
        ----------
        ax : matplotlib.axes.Axes, optional
            The Axes to draw on. By default, a new figure is created.
        **kwargs
            The common keywords of `PlotAccessor`.

        Returns
        -------
        matplotlib.axes.Axes
        """
        return self._draw("constraints", self._session, ax, **kwargs)

    def transition(self, ax: Axes | None = None, *, number: int | None = None, **kwargs: Any) -> Axes:
        """Plot the actions of a transition in one lane per node, with their order and results.

        Parameters
        ----------
        ax : matplotlib.axes.Axes, optional
            The Axes to draw on. By default, a new figure is created.
        number : int, optional
            The transition. Defaults to the one in progress, or else the most recent one with actions.
            A number that is not in the log raises ValueError.
        **kwargs
            The common keywords of `PlotAccessor`.

        Returns
        -------
        matplotlib.axes.Axes
        """
        return self._draw("transition", self._session, ax, number=number, **kwargs)

    def scores(self, ax: Axes | None = None, *, resource: _Names = None, **kwargs: Any) -> Axes:
        """Plot the allocation and promotion scores of each resource on each node, and outline the chosen nodes.

        Parameters
        ----------
        ax : matplotlib.axes.Axes, optional
            The Axes to draw on. By default, a new figure is created.
        resource : str or list of str, optional
            The resources to show. A group or clone stands for its members.
        **kwargs
            The common keywords of `PlotAccessor`.

        Returns
        -------
        matplotlib.axes.Axes
        """
        return self._draw("scores", self._session, ax, primitives=self._find_primitives(resource), **kwargs)

    def _check_resources(self, resource: _Names) -> list[str] | None:
        """Return the `resource` argument as a list of names or None. Raise ValueError for an unknown name."""
        if resource is None:
            return None
        names = [resource] if isinstance(resource, str) else list(resource)
        for name in names:
            check_name("resource", name, self._session.replay.timeline().resources, self._session.lang)
        return names

    def _find_primitives(self, resource: _Names) -> set[str] | None:
        """Return the names in the `resource` argument together with their members, or None for all resources."""
        names = self._check_resources(resource)
        if names is None:
            return None
        current = build_cluster_view(self._session).resources
        return {*names, *(item.id for item in current if not set(names).isdisjoint(item.parents))}

    def _select_timeline(self, resource: _Names) -> Timeline:
        timeline = self._session.replay.timeline()
        names = self._find_primitives(resource)
        return timeline if names is None else select_primitives(timeline, names)

    def _draw(self, kind: str, source: object, ax: Axes | None, **kwargs: Any) -> Axes:
        """Call the plot function of a kind, and apply the keywords that all plots share."""
        from hasim.plotting._axes import finish_axes, get_title, prepare_axes

        plot = getattr(import_module(f"hasim.plotting.{kind}"), f"plot_{kind}")
        # Take out the common keywords. The remaining ones belong to the plot function.
        style = {name: kwargs.pop(name, None) for name in _STYLE_KEYWORDS}
        title = kwargs.pop("title", None)
        figsize = kwargs.pop("figsize", None)
        lang = kwargs.pop("lang", None) or self._session.lang

        # In a partitioned cluster, the title says whose view the plot shows.
        seen_from = ""
        if kind in _VIEWPOINT_KINDS:
            viewpoint = choose_viewpoint(self._session.world, kwargs.get("seen_from"), self._session.lang)
            seen_from = viewpoint.label if viewpoint else ""
        with prepare_axes(ax, figsize) as target:
            result: Axes = plot(source, ax=target, lang=lang, **kwargs)

        _style_axes(result, **style)
        if title is None:
            title = append_viewpoint(get_title(result), seen_from, lang)
        finish_axes(result, title, str(result.get_label()))
        return result


def _style_axes(ax: Axes, *, grid: bool | None = None, fontsize: float | None = None, **properties: Any) -> None:
    """Apply those of the `_STYLE_KEYWORDS` that are not None."""
    ax.set(**{name: value for name, value in properties.items() if value is not None})
    if grid is not None:
        ax.grid(grid)
    if fontsize is not None:
        ax.tick_params(labelsize=fontsize)
