"""`ExpectedDowntime`, the result of `Session.expected_downtime`, and the history of `Session.simulate_failures`."""

from __future__ import annotations

import warnings
from collections.abc import Iterable, Iterator, Mapping, Sequence
from concurrent.futures import Executor
from itertools import product
from math import inf, isfinite, nan
from numbers import Integral
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from hasim.analysis.failure_model import (
    FAILURE_RATES,
    PROCESS_RATES,
    RATE_NAMES,
    FailureModel,
    MeanSeconds,
    list_enabled_services,
    list_failing_primitives,
    list_process_failures,
    prepare_cluster,
    restart_history,
)
from hasim.analysis.markov_chain import MAX_WORK, CauseTotal, MarkovChain
from hasim.analysis.random_failures import RandomHistory
from hasim.core.durations import Duration, read_seconds
from hasim.core.errors import SessionError, check_name
from hasim.core.roles import Role
from hasim.i18n import join_sentences, translate
from hasim.i18n.display import display_text
from hasim.replay.dataframes import build_frame
from hasim.replay.editing.alternative import AlternativeBuilder
from hasim.replay.editing.setting_changes import COMMAND, NODE_COUNT, SettingChange
from hasim.replay.history.state_sampling import StateSampler
from hasim.replay.log.admin_node import read_resources
from hasim.replay.replay import Replay
from hasim.views import downtime_caveats as caveats
from hasim.views import expected_downtime as wording
from hasim.views.expected_downtime import YEAR_SECONDS, DowntimeRow, PlotText
from hasim.views.outage_story import explain_story, tell_story
from hasim.views.progress import ProgressLine

if TYPE_CHECKING:
    import networkx as nx
    import pandas as pd
    from matplotlib.axes import Axes
    from matplotlib.figure import Figure


_MAX_DURATION_SECONDS: Final = 1000 * YEAR_SECONDS
_MIN_MTTF_SECONDS: Final = 3600
"""A failure must be rare compared with the cluster's reaction to it. Less usually means that days were meant."""
_MAX_HISTORY_SECONDS: Final = 50 * YEAR_SECONDS
_MAX_HISTORY_FAILURES: Final = 5000
"""The limit that keeps a random history within minutes."""


class _Design[ReplayT: Replay](NamedTuple):
    """A healthy cluster with one combination of settings."""

    settings: Mapping[str, Any]
    session: ReplayT
    chain: MarkovChain


class ExpectedDowntime[ReplayT: Replay]:
    """The expected downtime of one or more designs, with its causes. `Session.expected_downtime` creates it.

    Examples
    --------
    >>> from hasim import Cluster
    >>> cluster = Cluster(["node1", "node2"])
    >>> cluster.add_resource("web")
    >>> result = cluster.expected_downtime(node_mttf=365 * 86400, node_mttr=4 * 3600)
    >>> result.causes()["cause"].tolist()
    ['waiting for all nodes (wait_for_all)', 'all nodes down', 'failover']
    >>> result.session(0)
    <Cluster: web stopped; node2 off>
    """

    def __init__(
        self,
        session: ReplayT,
        rates: Mapping[str, Any],
        *,
        resource: str | None = None,
        duration: Duration = YEAR_SECONDS,
        settings: Mapping[str, Any] | None = None,
        lang: str = "",
    ) -> None:
        """Validate the arguments. Nothing is simulated before `refine`."""
        self.lang = lang = lang or session.lang
        self._original, self._resource = session.fork(), resource
        self._duration = _convert_duration(duration, _MAX_DURATION_SECONDS, lang)
        self._rates: dict[str, list[MeanSeconds]] = {}
        self._solved_rows: list[DowntimeRow] | None = None
        self._set_rates(**rates)
        if resource is not None:
            check_name("resource", resource, read_resources(session.world), lang)
        self._combinations = _list_combinations(session, settings or {}, lang)
        self._designs: list[_Design[ReplayT]] = []

    # Exploration

    def _set_rates(self, **rates: Any) -> None:
        """Change some of the mean times, and keep the states that were explored. An invalid one changes nothing."""
        changed = dict(self._rates)
        for name, value in rates.items():
            changed[name] = []
            for each in _list_values(name, value, self.lang):
                mean = _convert_rate(name, each, self._original, self.lang)
                if mean not in changed[name]:
                    changed[name].append(mean)
        self._models = _list_models(changed, self.lang)
        self._rates, self._solved_rows = changed, None

    def _explore(self, executor: Executor | None = None) -> Iterator[int]:
        """Do the work of `refine` in small steps, and yield the number of states after each."""
        if executor is not None and not isinstance(executor, Executor):
            raise SessionError(translate("downtime.invalid_executor", self.lang, value=executor))
        if not self._designs:
            self._designs = [self._prepare_design(settings) for settings in self._combinations]
            self._solved_rows = None
            yield self._count_states()
        for design in self._designs:
            design.chain.runner.executor = executor
            max_work = design.chain.work + MAX_WORK
            for model in self._models:
                for _ in design.chain.explore(model, self._duration, max_work):
                    self._solved_rows = None
                    yield self._count_states()

    def refine(self, executor: Executor | None = None) -> None:
        """Explore more states, for up to about a minute for each design, to narrow the bounds of the results.

        Parameters
        ----------
        executor : concurrent.futures.Executor, optional
            Where to simulate. By default, in this process.

        Warns
        -----
        UserWarning
            If a result still has no figure. An interrupt also keeps what has been explored.

        Examples
        --------
        >>> result = ExpectedDowntime(Session("tutorial"), {"node_mttf": 86400, "node_mttr": 3600})
        >>> result.refine()
        >>> result.is_complete
        True
        """
        progress = ProgressLine()
        try:
            for count in self._explore(executor):
                progress.update(translate("downtime.progress", self.lang, number=count))
        except KeyboardInterrupt:
            if not self._designs:
                raise
            self._solved_rows = None
        finally:
            progress.clear()
        if not self._has_figures:
            warnings.warn(self._describe_incompleteness(), stacklevel=2)

    def _prepare_design(self, settings: Mapping[str, Any]) -> _Design[ReplayT]:
        changes = {name: value for name, value in settings.items() if (name, value) != (COMMAND, None)}
        session = prepare_cluster(self._original, changes)
        return _Design(settings, session, MarkovChain(session, _select_services(session, self._resource, self.lang)))

    def _count_states(self) -> int:
        return sum(len(design.chain.states) for design in self._designs)

    # Results

    @property
    def _rows(self) -> Sequence[DowntimeRow]:
        """The data behind the tables and the plot, with one item for each row of `summary`, without using pandas."""
        if self._solved_rows is None:
            self._solved_rows = [self._solve(design, model) for design in self._designs for model in self._models]
        return self._solved_rows

    def _solve(self, design: _Design[ReplayT], model: FailureModel) -> DowntimeRow:
        rates = {name: getattr(model, name) for name, values in self._rates.items() if len(values) > 1}
        varied = {
            name: value
            for name, value in design.settings.items()
            if any(other[name] != value for other in self._combinations)
        }
        label = wording.format_values(varied | rates or {NODE_COUNT.name: len(design.session.nodes)}, self.lang)
        solution = design.chain.solve(model, self._duration)
        return DowntimeRow(label, {**design.settings, **rates}, model, design.chain, solution)

    @property
    def is_complete(self) -> bool:
        """Whether the bounds of each result are within 1% of each other."""
        return bool(self._rows) and all(row.solution.is_complete for row in self._rows)

    @property
    def _has_figures(self) -> bool:
        return bool(self._rows) and all(row.solution.is_reliable for row in self._rows)

    def summary(self) -> pd.DataFrame:
        """Return the expected downtime of each combination of settings and rates.

        Returns
        -------
        pandas.DataFrame
            The columns are the settings, the rates that have several values, and:

            - ``downtime``: the expected seconds of downtime in the period, including split brain.
            - ``availability``: the remaining fraction of the period.
            - ``downtime_low``, ``downtime_high``: bounds for ``downtime``. They assume that the service is always up,
              or always down, from the first event that was not explored, and include the estimated error in the
              failure timeouts. If they are more than 10% apart, ``downtime`` and ``availability`` are NaN.

        Examples
        --------
        >>> result = Session("tutorial").expected_downtime(node_mttf=365 * 86400, node_mttr=4 * 3600)
        >>> result.summary().columns.tolist()
        ['downtime', 'availability', 'downtime_low', 'downtime_high']
        """
        values = []
        for solution in (row.solution for row in self._rows):
            downtime = solution.downtime if solution.is_reliable else nan
            values.append((downtime, 1 - downtime / self._duration, solution.low, solution.high))
        frame = build_frame(values, dict.fromkeys(("downtime", "availability", "downtime_low", "downtime_high"), float))
        return _insert_values(frame, self._rows)

    def _list_causes(self) -> list[tuple[DowntimeRow, CauseTotal]]:
        """Return the rows of `causes` without using pandas."""
        causes = [(row, cause) for row in self._rows for cause in row.solution.causes]
        return sorted(causes, key=lambda pair: -pair[1].downtime)

    def causes(self) -> pd.DataFrame:
        """Return what makes the services unavailable, how often it happens, and what it costs.

        Returns
        -------
        pandas.DataFrame
            One row for each combination and cause, the largest first. The columns are those of the combination, as in
            `summary`, and:

            - ``cause``: a short name, such as "failover", "no quorum", "split brain", or "never recovers". In a
              group, it ends with the member that has failed, as in "recovery of a process (db)".
            - ``service``: the services that are unavailable together, separated by commas.
            - ``frequency``: the expected number of such outages in the period.
            - ``downtime``: their expected seconds. The rows of a combination add up to its downtime.

        Examples
        --------
        >>> result = Session("tutorial").expected_downtime(partition_mttf=365 * 86400, partition_mttr=3600)
        >>> result.causes().head(1).round()
                 cause service  frequency  downtime
        0  split brain     web        2.0    7206.0
        """
        causes = self._list_causes()
        values = [
            (
                wording.name_cause(each, each.services, self.lang),
                ", ".join(each.services),
                each.frequency,
                each.downtime,
            )
            for _, each in causes
        ]
        frame = build_frame(values, {"cause": str, "service": str, "frequency": float, "downtime": float})
        return _insert_values(frame, [row for row, _ in causes])

    def session(self, index: int) -> ReplayT:
        """Return an ordinary session whose history is a short and typical way into an outage.

        An outage that waits for a repair is still going on at the end. One that ends by itself, such as a failover,
        has just ended.

        Parameters
        ----------
        index : int
            The label of a row of `causes`.

        Returns
        -------
        Session
            A new session, which you can show on a Board, ask why, or plot. Each undo reverts one event.

        Raises
        ------
        IndexError
            If there is no such row.

        Examples
        --------
        >>> result = Session("tutorial").expected_downtime(partition_mttf=365 * 86400, partition_mttr=3600)
        >>> result.session(0).running()["httpd"]
        ['node1', 'node2']
        """
        return self._build_example(*_select_row(self._list_causes(), index, "causes", self.lang))

    def _build_example(self, row: DowntimeRow, cause: CauseTotal) -> ReplayT:
        session = restart_history(next(design.session for design in self._designs if design.chain is row.chain))
        path = tuple(edge.event for edge in cause.route)
        for inputs in row.chain.runner.state_space.list_example_inputs(path):
            with session.replay.undo_group():
                for data in inputs:
                    session.apply(data)
        return session

    def graph(self, index: int = 0) -> nx.MultiDiGraph[int]:
        """Return the part of the Markov chain that has been explored.

        Parameters
        ----------
        index : int, default 0
            The label of a row of `summary`.

        Returns
        -------
        networkx.MultiDiGraph
            The nodes are the numbers of the states, and 0 is the healthy cluster. Their attributes are ``nodes_up``
            and ``isolated`` (numbers of nodes), ``down`` (a tuple of services), ``cause`` (as in `causes`, or ""),
            ``seconds`` (the expected time in the state), and ``downtime`` (the expected downtime in the state and in
            the recoveries from it, which adds up to that of `summary`).
            The edges have ``event`` (such as "node failure"), ``rate``
            (per second), and ``downtime`` (the seconds until the services are up, if that needs no further event).

        Raises
        ------
        IndexError
            If there is no such row.

        Examples
        --------
        >>> graph = Session("tutorial").expected_downtime(node_mttf=365 * 86400, node_mttr=4 * 3600).graph()
        >>> {event for _, _, event in graph.out_edges(0, data="event")}
        {'node failure'}
        """
        return wording.build_chain_graph(_select_row(self._rows, index, "summary", self.lang), self.lang)

    def plot(self, *, figsize: tuple[float, float] | None = None, figure: Figure | None = None) -> Figure:
        """Plot the downtime of each combination on a logarithmic scale, and the shares of its causes.

        Parameters
        ----------
        figsize : tuple of float, optional
            The width and height in inches. By default, the height fits the rows.
        figure : matplotlib.figure.Figure, optional
            An empty figure to draw on, which keeps its size. By default, a new one.

        Returns
        -------
        matplotlib.figure.Figure
            A figure with two Axes. An incomplete result is drawn as the range between its bounds.

        Examples
        --------
        >>> figure = Session("tutorial").expected_downtime(node_mttf=365 * 86400, node_mttr=4 * 3600).plot()
        """
        from hasim.plotting.expected_downtime import plot_expected_downtime

        text = self._compose_text()
        examples = self._tell_largest_causes()
        return plot_expected_downtime(
            self._rows, self._duration, text, examples, self.lang, figsize=figsize, figure=figure
        )

    def _tell_largest_causes(self) -> list[str]:
        """Return a sentence for each cause that is the largest of a row, followed by how to replay one."""
        sentences = {}
        for row, cause in self._list_causes():
            name = wording.name_cause(cause, row.chain.services, self.lang)
            if not row.solution.is_reliable or cause is not row.solution.causes[0] or name in sentences:
                continue
            if story := tell_story(self._build_example(row, cause), cause, self.lang):
                sentences[name] = translate("plot.downtime.example", self.lang, cause=name, story=story)
        return [*sentences.values(), translate("downtime.replay", self.lang)] if sentences else []

    def _describe_example(self, row: DowntimeRow, cause: CauseTotal) -> str:
        """Return what happens in the example of a cause, and why."""
        example = self._build_example(row, cause)
        story = tell_story(example, cause, self.lang)
        sentence = translate("downtime.example", self.lang, story=story) if story else ""
        return join_sentences([sentence, explain_story(example, cause, self.lang)], self.lang)

    def plot_chain(self, index: int = 0, *, ax: Axes | None = None) -> Axes:
        """Draw the states of a small Markov chain, with the expected time and downtime in each.

        States with the same numbers of nodes and the same cause are merged, and the 8 likeliest are shown.

        Parameters
        ----------
        index : int, default 0
            The label of a row of `summary`.
        ax : matplotlib.axes.Axes, optional
            The Axes to draw on. By default, those of a new figure.

        Returns
        -------
        matplotlib.axes.Axes

        Examples
        --------
        >>> ax = Session("tutorial").expected_downtime(node_mttf=365 * 86400, node_mttr=4 * 3600).plot_chain()
        """
        from hasim.plotting.expected_downtime import plot_chain

        graph = self.graph(index)
        period = wording.format_period(self._duration, self.lang)
        row = self._rows[index]
        downtime = wording.format_parts(row.solution, self.lang)
        title = translate("plot.downtime.chain", self.lang, label=row.label, period=period, downtime=downtime)
        return plot_chain(graph, title, self.lang, ax)

    @property
    def notes(self) -> tuple[str, ...]:
        """The warnings about the results, followed by their assumptions and the failures that they leave out."""
        text = self._compose_text()
        return (*text.warnings, *text.assumptions)

    def _compose_text(self) -> PlotText:
        """Return the title, and the warnings and the assumptions of `notes` separately."""
        lang = self.lang
        cautions = [] if self._has_figures else [self._describe_incompleteness()]
        cautions += caveats.list_comparison_caveats(self._rows, lang)
        for row in self._rows:
            cautions += wording.describe_dead_ends(row, lang, is_labeled=len(self._rows) > 1)
            cautions += caveats.list_design_caveats(row, self._resource, lang)
            cautions += caveats.describe_lone_change(self._original.replay.initial_world, row.start, lang)

        assumptions = wording.describe_model(self._models, lang)
        is_unfenced = not all(caveats.read_protection(row.start).has_fencing for row in self._rows)
        assumptions.append(wording.describe_omissions(self._models, lang, is_unfenced=is_unfenced))
        if any(row.solution.is_reliable and not row.solution.is_complete for row in self._rows):
            assumptions.append(translate("downtime.approximate", lang))
        services = list(dict.fromkeys(name for design in self._designs for name in design.chain.services))
        period = wording.format_period(self._duration, lang)
        title = translate("downtime.title", lang, services=wording.format_services(services, lang), period=period)
        return PlotText(title, list(dict.fromkeys(cautions)), assumptions)

    def _describe_incompleteness(self) -> str:
        can_continue = any(row.solution.can_improve for row in self._rows if not row.solution.is_reliable)
        return translate("downtime.incomplete" if can_continue else "downtime.incomplete.final", self.lang)

    _repr_pretty_ = display_text

    def __repr__(self) -> str:
        figures = ", ".join(wording.format_downtime(row.solution, "en") for row in self._rows)
        return f"<ExpectedDowntime in {wording.format_period(self._duration, 'en')}: {figures}>"

    def __str__(self) -> str:
        text = self._compose_text()
        return "\n".join([text.title, *self._describe_rows(), *text.warnings, *text.assumptions])

    def _describe_rows(self) -> Iterator[str]:
        """Yield the indented lines of each combination and its main causes, and how to replay the largest."""
        examples = {""}
        for row in self._rows:
            yield f"  {wording.describe_row(row, self._duration, self.lang)}"
            for cause in wording.list_main_causes(row, self._rows):
                yield f"    {wording.describe_cause(row, cause, self._duration, self.lang)}"
                example = self._describe_example(row, cause)
                if example not in examples:
                    examples.add(example)
                    yield f"      {example}"
        if self._list_causes():
            yield translate("downtime.replay", self.lang)


def simulate_history[ReplayT: Replay](
    session: ReplayT, duration: object, seed: object, rates: Mapping[str, Any]
) -> ReplayT:
    """Return a healthy copy of a session with a random history; see `Session.simulate_failures`."""
    lang = session.lang
    seconds = _convert_duration(duration, _MAX_HISTORY_SECONDS, lang)
    if not isinstance(seed, Integral) or isinstance(seed, bool):
        raise SessionError(translate("downtime.history.invalid_seed", lang, value=seed))
    (model,) = _list_models({name: [_convert_rate(name, value, session, lang)] for name, value in rates.items()}, lang)

    means = [model.node_mttf, model.partition_mttf] * len(session.nodes)
    catalog = StateSampler().sample(session.world).catalog
    means += [model.get_mean_seconds(event) for event in list_process_failures(catalog, session.nodes)]
    failures = round(sum(seconds / mean for mean in means if mean))
    if failures > _MAX_HISTORY_FAILURES:
        raise SessionError(translate("downtime.history.too_many", lang, failures=failures, limit=_MAX_HISTORY_FAILURES))

    history = restart_history(prepare_cluster(session, {}))
    progress = ProgressLine()
    try:
        for elapsed in RandomHistory(history, model, seconds, int(seed)).simulate():
            progress.update(translate("downtime.history.progress", lang, share=f"{elapsed / seconds:.0%}"))
    finally:
        progress.clear()
    return history


# Arguments


def _convert_seconds(name: str, value: object, lang: str) -> float:
    seconds = read_seconds(value)
    if seconds is not None and isfinite(seconds) and seconds >= 1:
        return round(float(seconds), 3)
    raise SessionError(translate("downtime.invalid_duration", lang, name=name, value=value))


def _convert_duration(value: object, max_seconds: int, lang: str) -> float:
    seconds = _convert_seconds("duration", value, lang)
    if seconds > max_seconds:
        raise SessionError(translate("downtime.too_long", lang, years=max_seconds // YEAR_SECONDS))
    return seconds


def _convert_rate(name: str, value: object, session: Replay, lang: str) -> MeanSeconds:
    check_name("setting", name, RATE_NAMES, lang)
    if value is None:
        return None
    if not (name in PROCESS_RATES and isinstance(value, Mapping)):
        return _convert_mean(name, value, lang)
    primitives = list_failing_primitives(StateSampler().sample(session.world).catalog)
    for primitive in value:
        if primitive not in primitives:
            names = ", ".join(primitives)
            raise SessionError(translate("downtime.not_primitive", lang, name=name, value=primitive, names=names))
    return {primitive: _convert_mean(name, mean, lang) for primitive, mean in value.items() if mean is not None}


def _convert_mean(name: str, value: object, lang: str) -> float:
    if name.endswith("_mttr") and value == inf:
        return inf
    seconds = _convert_seconds(name, value, lang)
    if name in FAILURE_RATES and seconds < _MIN_MTTF_SECONDS:
        raise SessionError(translate("downtime.too_frequent", lang, name=name, value=value))
    return seconds


def _list_values(name: str, value: object, lang: str) -> list[Any]:
    """Return the values to compare. A value that is not a list stands for itself."""
    if not isinstance(value, Iterable) or isinstance(value, str | bytes | Mapping):
        return [value]
    if not (values := list(value)):
        raise SessionError(translate("downtime.no_values", lang, name=name))
    return values


def _list_models(rates: Mapping[str, Sequence[Any]], lang: str) -> list[FailureModel]:
    """Return every combination of the rates. Raises SessionError if one is missing."""
    models = [FailureModel(**dict(zip(rates, means, strict=True))) for means in product(*rates.values())]
    for failure, repair in (("node_mttf", "node_mttr"), ("partition_mttf", "partition_mttr")):
        failures, repairs = rates.get(failure, [None]), rates.get(repair, [None])
        if (any(failures) and not all(repairs)) or (any(repairs) and not any(failures)):
            raise SessionError(translate("downtime.needs_both", lang, failure=failure, repair=repair))
    if not any(getattr(model, name) for model in models for name in FAILURE_RATES):
        raise SessionError(translate("downtime.no_failures", lang))
    return models


def _list_combinations(session: Replay, settings: Mapping[str, Any], lang: str) -> list[dict[str, Any]]:
    """Return every distinct combination of validated values. A command of None stands for the unchanged cluster."""
    for name in settings:
        if name.endswith(("_mttf", "_mttr", "_mtbf")):
            check_name("setting", name, RATE_NAMES, lang)
    combinations: list[dict[str, Any]] = []
    for values in product(*(_list_values(name, value, lang) for name, value in settings.items())):
        combination = dict(zip(settings, values, strict=True))
        changes = [
            SettingChange(name, value) for name, value in combination.items() if name != COMMAND or value is not None
        ]
        combination |= {change.name: change.value for change in AlternativeBuilder(session, changes).changes}
        if combination not in combinations:
            combinations.append(combination)
    return combinations


def _select_services(session: Replay, resource: str | None, lang: str) -> tuple[str, ...]:
    """Return the resources to measure. Raises SessionError if there are none, or `resource` is disabled."""
    sample = StateSampler().sample(session.world)
    if resource is None:
        if services := list_enabled_services(sample.catalog):
            return services
        raise SessionError(translate("downtime.no_service", lang))
    check_name("resource", resource, sample.catalog.resources, lang)
    leaves = read_resources(session.world)[resource].leaves()
    if resource in sample.down and any(leaf.target_role is Role.STOPPED for leaf in leaves):
        raise SessionError(translate("downtime.disabled", lang, resource=resource))
    return (resource,)


# Results


def _select_row[RowT](rows: Sequence[RowT], index: object, table: str, lang: str) -> RowT:
    if not isinstance(index, Integral) or not -len(rows) <= int(index) < len(rows):
        raise IndexError(translate("downtime.no_row", lang, index=index, table=table, last=len(rows) - 1))
    return rows[int(index)]


def _insert_values(frame: pd.DataFrame, rows: Sequence[DowntimeRow]) -> pd.DataFrame:
    for position, name in enumerate(rows[0].values if rows else ()):
        frame.insert(position, name, [row.values[name] for row in rows])
    return frame
