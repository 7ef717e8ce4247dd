"""`Comparison`, the result of `Session.what_if`."""

from __future__ import annotations

from itertools import groupby
from typing import TYPE_CHECKING, Final

from hasim.i18n import translate
from hasim.i18n.display import display_text, format_duration
from hasim.replay.dataframes import build_frame
from hasim.replay.editing.alternative import AlternativeBuilder
from hasim.replay.editing.observation import has_added_downtime, observe_runs
from hasim.replay.replay import Replay
from hasim.views import comparison

if TYPE_CHECKING:
    import pandas as pd
    from matplotlib.figure import Figure

_SUMMARY_DTYPES: Final = {
    "resource": str,
    "state": str,
    "nodes": object,
    "promoted": object,
    "fail_count": "int64",
    "outages": "int64",
    "downtime": float,
    "duplicated": float,
    "unfenced_takeovers": "int64",
    "fencings": "int64",
    "fenced": object,
    "skipped": "int64",
}


class Comparison[ReplayT: Replay]:
    """A session beside the same actions on a cluster with other settings. `Session.what_if` creates it.

    Attributes
    ----------
    original, alternative : Session
        Independent sessions, which you can inspect, continue, save, or show on a Board. Both end equally long after
        the last action, so `original` can end later than the session that it repeats.
    resource : str
        The service that the outcomes, the explanation, and the summary describe as a whole. A service is a group, a
        clone, or a primitive outside of both. A different ending counts most, then time on too many nodes, then whether
        you acted on it, and then its downtime or final node. A promotable clone precedes an address.
    primitive : str
        The member of `resource` whose placement the plot shows.
    commands : tuple of str
        The commands that make the changes, in order. They recur if a later command of yours has undone a change.
    outcomes : tuple of str
        One line for the original and one for the alternative, with the same fields in the same order.
    explanation : str
        The services that end down or on too many nodes in both sessions; a fault that hit nothing in one of them; up to
        three facts that differ, each with its value in both; and a reason, if one is known. The facts are, in this
        order: how the service ends, its time on too many nodes, its takeovers without fencing, the fencings, the
        actions that were not possible, its time down, and its final nodes. If none differs, a fail count that does is
        given. The text has at most 50 English words, and names every service that ends down or on too many nodes. It
        says "No difference" only if no failure was skipped, the same nodes are fenced, and every resource ends on the
        same nodes after the same downtime and time on too many nodes, to within half a second.
    skips_failures : bool
        Whether something failed before your first action, as in a lesson's prepared incident. Such failures are not
        repeated, so the timelines and figures of both sessions begin after them, and the explanation says so.
    needs_quorum : bool
        Whether ``no-quorum-policy=ignore`` defeats added nodes: with ``stop``, the resource ends up running, with less
        duplication or fewer fenced nodes. The explanation then gives that as its reason.
    notes : tuple of str
        A sentence for each further fault that hit nothing, each reason why actions were no longer possible, each
        command that would have undone a change, and the side of a network partition that added nodes joined.
    action_times : tuple of tuple of float
        For each action, its time in the original and in the alternative, in simulated seconds.

    Examples
    --------
    >>> session = Session("tutorial")
    >>> session.kill("httpd")
    >>> for outcome in session.what_if(migration_threshold=1).outcomes:
    ...     print(outcome)
    web runs on node1, down for 5.2 s (1 outage)
    web runs on node2, down for 5.5 s (1 outage)
    """

    def __init__(
        self,
        builder: AlternativeBuilder[ReplayT],
        quorum_trial: AlternativeBuilder[ReplayT] | None = None,
        *,
        lang: str = "",
        is_on_board: bool = False,
    ) -> None:
        self.lang = lang = lang or builder.original.lang
        self.changes = tuple(builder.changes)
        self.commands = tuple(command for command, _ in groupby(builder.commands))
        self.original, self.alternative = runs = observe_runs(builder)
        self.skips_failures = builder.skips_failures
        is_continued = has_added_downtime(builder.original, self.original)
        self._added_seconds = self.original.time - builder.original.time if is_continued else 0
        writer = comparison.ComparisonWriter(builder, runs, lang, is_on_board=is_on_board)
        self.resource, self.primitive = writer.resource, writer.primitive
        self._summaries = writer.before, writer.after
        self.outcomes = writer.describe_outcomes()
        quorum_advice = writer.advise_quorum(quorum_trial) if quorum_trial else []
        self.needs_quorum = bool(quorum_advice)
        self.explanation = writer.explain(quorum_advice)
        self.notes = tuple(writer.list_notes())
        self.action_times = tuple((each.original.time / 1000, each.alternative.time / 1000) for each in builder.actions)

    @property
    def titles(self) -> tuple[str, str]:
        """The two `outcomes`, each after a label that tells the sessions apart.

        If the original was observed for longer than it ran, and that has added downtime, its label says for how long.
        """
        lang = self.lang
        original_key = "what_if.title.continued" if self._added_seconds else "what_if.title.original"
        if self.skips_failures:
            original_key += ".later"
        changes = translate("list.separator", lang).join(comparison.format_change(each, lang) for each in self.changes)
        return (
            translate(original_key, lang, outcome=self.outcomes[0], time=format_duration(self._added_seconds, lang)),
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

        Both have the same columns, one for each step. A step that only one of them has leaves a column of the other
        without a label. An action that was not possible has the symbol ∅.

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
        """Return what became of `resource` in each session.

        Returns
        -------
        pandas.DataFrame
            The rows "original" and "alternative". The columns are ``resource``; its final ``state`` ("running",
            "promoted", "unpromoted", "stopped", "blocked", "duplicated", "unavailable" to clients, or "absent" from the
            configuration); ``nodes`` and ``promoted``, tuples of the nodes on which it finally runs (or is blocked) and
            is promoted; ``fail_count``, its final count summed over all nodes; ``outages`` and ``downtime``
            (simulated seconds), as in `Session.downtime`; ``duplicated``, those of its seconds in which it was active
            on too many nodes; ``unfenced_takeovers``, how often it was taken over from a lost node with fencing
            disabled; ``fencings``, how often any node was fenced; ``fenced``, a tuple of those nodes; and ``skipped``,
            the number of actions that were not possible.

        Notes
        -----
        Write ``summary["duplicated"]``, because ``summary.duplicated`` is a method of every DataFrame.

        Do not rank the sessions by ``downtime`` alone. A split brain can also corrupt data, and an outage that has not
        ended counts only as far as it was observed. The `explanation` says whether a difference is due to chance.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.kill("httpd")
        >>> session.what_if(migration_threshold=1).summary()[["nodes", "outages"]]
                        nodes  outages
        original     (node1,)        1
        alternative  (node2,)        1
        """
        frame = build_frame(
            ([getattr(outcome, name) for name in _SUMMARY_DTYPES] for outcome in self._summaries), _SUMMARY_DTYPES
        )
        return frame.set_axis(["original", "alternative"])
