"""`Comparison`, the result of `Session.what_if`."""

from __future__ import annotations

from typing import TYPE_CHECKING, Generic

from hasim.i18n import join_sentences, translate
from hasim.i18n.display import display_text
from hasim.replay.alternative import AlternativeBuilder
from hasim.replay.dataframes import build_frame
from hasim.replay.serialization import ReplayT
from hasim.views import comparison

if TYPE_CHECKING:
    import pandas as pd
    from matplotlib.figure import Figure


class Comparison(Generic[ReplayT]):
    """A session beside the same actions on a cluster with other settings. `Session.what_if` creates it.

    Attributes
    ----------
    original, alternative : Session
        Independent sessions, which you can inspect, continue, save, or show on a Board.
    resource : str
        The primitive that the outcomes, the summary, and the plot describe.
    commands : tuple of str
        The crm or pcs commands that make the changes.
    outcomes : tuple of str
        One line for the original and one for the alternative.
    explanation : str
        Where the sessions first differ, or why they do not.
    notes : tuple of str
        A sentence for each action that was no longer possible, and each setting that a later command overrode.
    action_times : tuple of tuple of float
        For each action, its time in the original and in the alternative, in simulated seconds.

    Examples
    --------
    >>> session = Session("tutorial")
    >>> session.kill("httpd")
    >>> session.what_if(migration_threshold=1).outcomes
    ('httpd runs on node1, 1 outage', 'httpd runs on node2, 1 outage')
    """

    def __init__(self, builder: AlternativeBuilder[ReplayT], *, resource: str = "", lang: str = "") -> None:
        self.lang = lang = lang or builder.original.lang
        self.resource = resource = resource or comparison.choose_subject(builder)
        self.changes = tuple(builder.changes)
        self.commands = tuple(dict.fromkeys(builder.commands))
        has_interval = any(change.name == "monitor_interval" for change in self.changes)
        sessions = builder.original, builder.alternative
        self.outcomes = tuple(
            comparison.describe_outcome(each, resource, lang, with_range=has_interval) for each in sessions
        )
        self.explanation = join_sentences(comparison.explain_comparison(builder, resource, lang), lang)
        self.notes = tuple(comparison.list_notes(builder, lang))
        self.action_times = tuple((each.original.time / 1000, each.alternative.time / 1000) for each in builder.actions)
        self.original, self.alternative = builder.original.fork(), builder.alternative.fork()

    @property
    def titles(self) -> tuple[str, str]:
        """The two `outcomes`, each after a label that tells the sessions apart."""
        lang = self.lang
        changes = translate("list.separator", lang).join(comparison.format_change(each, lang) for each in self.changes)
        return (
            translate("what_if.title.original", lang, outcome=self.outcomes[0]),
            translate(
                "what_if.title.alternative",
                lang,
                changes=changes or translate("what_if.no_change", lang),
                outcome=self.outcomes[1],
            ),
        )

    _repr_pretty_ = display_text

    def __repr__(self) -> str:
        return f"<Comparison: {' | '.join(self.outcomes)}>"

    def __str__(self) -> str:
        return "\n".join([*self.titles, self.explanation, *self.notes])

    def plot(self, *, figsize: tuple[float, float] | None = None) -> Figure:
        """Plot the two fail count timelines one above the other, followed by the `explanation` and the `notes`.

        The last ten actions are shown. Corresponding actions are aligned, so the time axis is not to scale. An action
        that was not possible has a dashed line and a cross.

        Parameters
        ----------
        figsize : tuple of float, optional
            The width and height in inches. By default, the height fits the clusters. A smaller figure omits the nodes
            on which least happened, and grows if that is not enough.

        Returns
        -------
        matplotlib.figure.Figure
            A figure with one Axes.

        Raises
        ------
        ValueError
            If `figsize` is negative or not finite.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.kill("httpd")
        >>> figure = session.what_if(migration_threshold=1).plot()
        """
        from hasim.plotting.comparison import plot_comparison

        return plot_comparison(self, figsize)

    def summary(self) -> pd.DataFrame:
        """Return the outcome of each session.

        Returns
        -------
        pandas.DataFrame
            The rows "original" and "alternative". The columns are ``resource``; ``nodes``, a tuple of the nodes on
            which it finally runs; ``fail_count``, its final count summed over all nodes; ``outages`` and ``downtime``
            (simulated seconds) of the service that contains it; ``fenced``, a tuple of nodes; and ``skipped``, the
            number of actions that were not possible.

        Notes
        -----
        The downtime of a failure depends on how long before the next monitor operation it happens, so a difference of
        less than the monitor interval per failure may be chance.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.kill("httpd")
        >>> session.what_if(migration_threshold=1).summary()[["nodes", "outages"]]
                        nodes  outages
        original     (node1,)        1
        alternative  (node2,)        1
        """
        rows = [comparison.measure_outcome(each, self.resource) for each in (self.original, self.alternative)]
        dtypes = str, object, "int64", "int64", float, object, "int64"
        frame = build_frame(rows, dict(zip(comparison.SessionOutcome._fields, dtypes, strict=True)))
        return frame.set_axis(["original", "alternative"])
