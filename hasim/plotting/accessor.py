"""The ``session.plot`` accessor. matplotlib is imported when the first plot is drawn."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import replace
from typing import TYPE_CHECKING, Any, TypeAlias

from hasim.replay.errors import check_name
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.timeline_series import select_primitives

if TYPE_CHECKING:
    from matplotlib.axes import Axes
    from matplotlib.figure import Figure

    from hasim.replay.replay import Replay
    from hasim.replay.timeline import Timeline

PLOT_KINDS = ("placement", "failcounts", "history", "constraints", "transition", "scores")
_AXES_PROPERTIES = ("xlabel", "ylabel", "xticks", "yticks", "xlim", "ylim")
_Names: TypeAlias = str | Iterable[str] | None


class PlotAccessor:
    """Plot a session with matplotlib.

    ``session.plot()`` shows placement and fail counts in one figure. The methods ``placement``, ``failcounts``,
    ``history``, ``constraints``, ``transition``, and ``scores`` draw one plot each. All of them follow ``rcParams``
    and return an Axes that you can edit. They accept ``lang`` ("en" or "ja") and these keywords of pandas plots:
    ``figsize``, ``title``, ``legend``, ``grid``, ``fontsize`` (of the tick labels), ``xlabel``, ``ylabel``,
    ``xticks``, ``yticks``, ``xlim``, and ``ylim``.

    Parameters
    ----------
    session : Session
        The session to plot.

    Examples
    --------
    >>> import matplotlib.pyplot as plt
    >>> from hasim import Session
    >>> session = Session("tutorial")
    >>> figure, (upper, lower) = plt.subplots(2, sharex=True, layout="constrained")
    >>> session.plot.history(ax=upper) is upper
    True
    >>> session.plot.failcounts(resource="web", title="Web server", figsize=(5, 3)).get_title()
    'Web server'
    """

    def __init__(self, session: Replay) -> None:
        self._session = session

    def __repr__(self) -> str:
        return f"<PlotAccessor: plot(), {', '.join(f'plot.{kind}()' for kind in PLOT_KINDS)}>"

    def __call__(
        self,
        *,
        figsize: tuple[float, float] | None = None,
        title: str | None = None,
        legend: bool = True,
        lang: str | None = None,
    ) -> Figure:
        """Plot the current placement and the fail-count timeline.

        Parameters
        ----------
        figsize : (float, float), optional
            The width and height in inches. By default, the size fits the cluster.
        title : str, optional
            A title above both plots.
        legend : bool, default True
            Whether to show the legends.
        lang : {"en", "ja"}, optional
            The language of the labels. Defaults to the session's language.

        Returns
        -------
        matplotlib.figure.Figure
            A new figure. The first Axes shows the placement, and the last one shows the fail counts.
        """
        from hasim.plotting._axes import resolve_figsize
        from hasim.plotting.overview import plot_overview

        width, height = resolve_figsize(figsize) or (None, None)
        return plot_overview(self._session, width=width, height=height, title=title, lang=lang, legend=legend)

    def placement(self, ax: Axes | None = None, *, resource: _Names = None, **kwargs: Any) -> Axes:
        """Plot the nodes and the resources that currently run on them.

        Parameters
        ----------
        ax : matplotlib.axes.Axes, optional
            The Axes to draw on. By default, a new figure is created.
        resource : str or list of str, optional
            The resources to show. A group or clone stands for its members.
        **kwargs
            The common keywords of `PlotAccessor`, and those of :func:`hasim.plotting.placement.plot_placement`.

        Returns
        -------
        matplotlib.axes.Axes
        """
        from hasim.plotting.placement import plot_placement

        view = build_cluster_view(self._session)
        if (names := self._find_primitives(resource)) is not None:
            view = replace(view, resources=tuple(item for item in view.resources if item.id in names))
        return self._draw(plot_placement, view, ax, **kwargs)

    def failcounts(self, ax: Axes | None = None, *, resource: _Names = None, **kwargs: Any) -> Axes:
        """Plot fail counts, migration thresholds, outages, and actions over time.

        Parameters
        ----------
        ax : matplotlib.axes.Axes, optional
            The Axes to draw on. By default, a new figure is created.
        resource : str or list of str, optional
            The resources to show. A group or clone stands for its members.
        **kwargs
            The common keywords of `PlotAccessor`, and those of :func:`hasim.plotting.failcounts.plot_failcounts`.

        Returns
        -------
        matplotlib.axes.Axes
        """
        from hasim.plotting.failcounts import plot_failcounts

        return self._draw(plot_failcounts, self._select_timeline(resource), ax, **kwargs)

    def history(self, ax: Axes | None = None, *, resource: _Names = None, **kwargs: Any) -> Axes:
        """Plot where each resource ran over time.

        Parameters
        ----------
        ax : matplotlib.axes.Axes, optional
            The Axes to draw on. By default, a new figure is created.
        resource : str or list of str, optional
            The resources to show. A group or clone stands for its members.
        **kwargs
            The common keywords of `PlotAccessor`, and those of :func:`hasim.plotting.history.plot_history`.

        Returns
        -------
        matplotlib.axes.Axes
        """
        from hasim.plotting.history import plot_history

        return self._draw(plot_history, self._select_timeline(resource), ax, **kwargs)

    def constraints(self, ax: Axes | None = None, **kwargs: Any) -> Axes:
        """Plot the location, colocation, ordering, and ticket constraints.

        Parameters
        ----------
        ax : matplotlib.axes.Axes, optional
            The Axes to draw on. By default, a new figure is created.
        **kwargs
            The common keywords of `PlotAccessor`, and those of :func:`hasim.plotting.constraints.plot_constraints`.

        Returns
        -------
        matplotlib.axes.Axes
        """
        from hasim.plotting.constraints import plot_constraints

        return self._draw(plot_constraints, self._session, ax, **kwargs)

    def transition(self, ax: Axes | None = None, *, number: int | None = None, **kwargs: Any) -> Axes:
        """Plot the actions of a transition and their order.

        Parameters
        ----------
        ax : matplotlib.axes.Axes, optional
            The Axes to draw on. By default, a new figure is created.
        number : int, optional
            The transition. Defaults to the one in progress, or else the most recent one with actions.
        **kwargs
            The common keywords of `PlotAccessor`, and those of :func:`hasim.plotting.transition.plot_transition`.

        Returns
        -------
        matplotlib.axes.Axes
        """
        from hasim.plotting.transition import plot_transition

        return self._draw(plot_transition, self._session, ax, number=number, **kwargs)

    def scores(self, ax: Axes | None = None, *, resource: _Names = None, **kwargs: Any) -> Axes:
        """Plot the score of each resource on each node.

        Parameters
        ----------
        ax : matplotlib.axes.Axes, optional
            The Axes to draw on. By default, a new figure is created.
        resource : str or list of str, optional
            The resources to show. A group or clone stands for its members.
        **kwargs
            The common keywords of `PlotAccessor`, and those of :func:`hasim.plotting.scores.plot_scores`.

        Returns
        -------
        matplotlib.axes.Axes
        """
        from hasim.plotting.scores import plot_scores

        return self._draw(plot_scores, self._session, ax, primitives=self._find_primitives(resource), **kwargs)

    def _find_primitives(self, resource: _Names) -> set[str] | None:
        if resource is None:
            return None
        names = [resource] if isinstance(resource, str) else list(resource)
        for name in names:
            check_name("resource", name, self._session.timeline().resources, self._session.lang)
        current = build_cluster_view(self._session).resources
        return {*names, *(item.id for item in current if not set(names).isdisjoint(item.parents))}

    def _select_timeline(self, resource: _Names) -> Timeline:
        timeline, names = self._session.timeline(), self._find_primitives(resource)
        return timeline if names is None else select_primitives(timeline, names)

    def _draw(self, plot: Callable[..., Axes], source: object, ax: Axes | None, **kwargs: Any) -> Axes:
        from hasim.plotting._axes import finish_axes, get_title, prepare_axes

        properties = {name: value for name in _AXES_PROPERTIES if (value := kwargs.pop(name, None)) is not None}
        title, grid, fontsize = (kwargs.pop(name, None) for name in ("title", "grid", "fontsize"))
        with prepare_axes(ax, kwargs.pop("figsize", None)) as target:
            ax = plot(source, ax=target, lang=kwargs.pop("lang", None) or self._session.lang, **kwargs)
        ax.set(**properties)
        finish_axes(ax, get_title(ax) if title is None else title, str(ax.get_label()))
        if grid is not None:
            ax.grid(grid)
        if fontsize is not None:
            ax.tick_params(labelsize=fontsize)
        return ax
