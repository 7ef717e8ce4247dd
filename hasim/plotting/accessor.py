"""The ``session.plot`` accessor. matplotlib is imported when the first plot is drawn."""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from matplotlib.axes import Axes
    from matplotlib.figure import Figure

    from hasim.replay.replay import Replay

PLOT_KINDS = ("placement", "failcounts", "history", "constraints", "transition", "scores")


class PlotAccessor:
    """Plot a session with matplotlib.

    ``session.plot()`` shows placement and fail counts in one figure. The methods ``placement``, ``failcounts``,
    ``history``, ``constraints``, ``transition``, and ``scores`` draw one plot each. All of them follow ``rcParams``.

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
    """

    def __init__(self, session: Replay) -> None:
        self._session = session

    def __repr__(self) -> str:
        return f"<PlotAccessor: plot(), {', '.join(f'plot.{kind}()' for kind in PLOT_KINDS)}>"

    def __call__(self, *, lang: str | None = None) -> Figure:
        """Plot the current placement and the fail-count timeline.

        Parameters
        ----------
        lang : {"en", "ja"}, optional
            The language of the labels. Defaults to the session's language.

        Returns
        -------
        matplotlib.figure.Figure
            A new figure with two Axes.
        """
        from hasim.plotting.overview import plot_overview

        return plot_overview(self._session, lang=lang)

    def placement(self, ax: Axes | None = None, *, lang: str | None = None) -> Axes:
        """Plot the nodes and the resources that currently run on them.

        Parameters
        ----------
        ax : matplotlib.axes.Axes, optional
            The Axes to draw on. By default, a new figure is created.
        lang : {"en", "ja"}, optional
            The language of the labels. Defaults to the session's language.

        Returns
        -------
        matplotlib.axes.Axes
            See :func:`hasim.plotting.placement.plot_placement` for details and an example.
        """
        from hasim.plotting.placement import plot_placement

        return plot_placement(self._session, ax=ax, lang=lang)

    def failcounts(self, ax: Axes | None = None, *, lang: str | None = None) -> Axes:
        """Plot fail counts, migration thresholds, outages, and actions over time.

        Parameters
        ----------
        ax : matplotlib.axes.Axes, optional
            The Axes to draw on. By default, a new figure is created.
        lang : {"en", "ja"}, optional
            The language of the labels. Defaults to the session's language.

        Returns
        -------
        matplotlib.axes.Axes
            See :func:`hasim.plotting.failcounts.plot_failcounts` for details and an example.
        """
        from hasim.plotting.failcounts import plot_failcounts

        return plot_failcounts(self._session, ax=ax, lang=lang)

    def history(self, ax: Axes | None = None, *, lang: str | None = None) -> Axes:
        """Plot where each resource ran over time.

        Parameters
        ----------
        ax : matplotlib.axes.Axes, optional
            The Axes to draw on. By default, a new figure is created.
        lang : {"en", "ja"}, optional
            The language of the labels. Defaults to the session's language.

        Returns
        -------
        matplotlib.axes.Axes
            See :func:`hasim.plotting.history.plot_history` for details and an example.
        """
        from hasim.plotting.history import plot_history

        return plot_history(self._session, ax=ax, lang=lang)

    def constraints(self, ax: Axes | None = None, *, lang: str | None = None) -> Axes:
        """Plot the location, colocation, ordering, and ticket constraints.

        Parameters
        ----------
        ax : matplotlib.axes.Axes, optional
            The Axes to draw on. By default, a new figure is created.
        lang : {"en", "ja"}, optional
            The language of the labels. Defaults to the session's language.

        Returns
        -------
        matplotlib.axes.Axes
            See :func:`hasim.plotting.constraints.plot_constraints` for details and an example.
        """
        from hasim.plotting.constraints import plot_constraints

        return plot_constraints(self._session, ax=ax, lang=lang)

    def transition(self, ax: Axes | None = None, *, number: int | None = None, lang: str | None = None) -> Axes:
        """Plot the actions of a transition and their order.

        Parameters
        ----------
        ax : matplotlib.axes.Axes, optional
            The Axes to draw on. By default, a new figure is created.
        number : int, optional
            The transition. Defaults to the one in progress, or else the most recent one with actions.
        lang : {"en", "ja"}, optional
            The language of the labels. Defaults to the session's language.

        Returns
        -------
        matplotlib.axes.Axes
            See :func:`hasim.plotting.transition.plot_transition` for details and an example.
        """
        from hasim.plotting.transition import plot_transition

        return plot_transition(self._session, number, ax=ax, lang=lang)

    def scores(self, ax: Axes | None = None, *, lang: str | None = None) -> Axes:
        """Plot the score of each resource on each node.

        Parameters
        ----------
        ax : matplotlib.axes.Axes, optional
            The Axes to draw on. By default, a new figure is created.
        lang : {"en", "ja"}, optional
            The language of the labels. Defaults to the session's language.

        Returns
        -------
        matplotlib.axes.Axes
            See :func:`hasim.plotting.scores.plot_scores` for details and an example.
        """
        from hasim.plotting.scores import plot_scores

        return plot_scores(self._session, ax=ax, lang=lang)
