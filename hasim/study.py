"""`FailureStudy`, the result of `Session.simulate_failures`."""

from __future__ import annotations

import sys
import warnings
from collections.abc import Iterable, Iterator, Mapping
from concurrent.futures import Executor, Future, as_completed
from datetime import timedelta
from functools import partial
from itertools import product
from math import isfinite, nan
from numbers import Integral, Real
from typing import TYPE_CHECKING, Any, Final, Generic

from hasim.analysis.availability_estimate import AvailabilityEstimate, estimate_availability
from hasim.analysis.random_failures import Design, FailureModel, measure_run, prepare_design, replay_run
from hasim.core.errors import SessionError, check_name
from hasim.i18n import translate
from hasim.i18n.display import display_text, format_duration
from hasim.replay.dataframes import build_frame
from hasim.replay.editing.alternative import AlternativeBuilder, SettingChange
from hasim.replay.history.outage_phases import PHASES
from hasim.replay.history.timeline import Downtime
from hasim.replay.serialization import ReplayT
from hasim.views.progress import ProgressLine
from hasim.views.study import YEAR_SECONDS, StudyRow, describe_model, describe_row, format_settings

if TYPE_CHECKING:
    import pandas as pd
    from matplotlib.figure import Figure

RESPONSE_SECONDS: Final = 3600
"""The default time after which the administrator attends to a service that is down."""
_MAX_DURATION_SECONDS: Final = 100 * YEAR_SECONDS
_MAX_FAILURES_PER_RUN: Final = 5000
"""The limit that keeps a run within minutes. More failures usually mean that days were given as seconds."""
_DOWNTIME_PARTS: Final = (*PHASES, "split_brain")


class FailureStudy(Generic[ReplayT]):
    """The availability of one or more designs under random failures. `Session.simulate_failures` creates it.

    Attributes
    ----------
    total_runs : int
        The number of runs that were requested, over all designs.

    Examples
    --------
    >>> from datetime import timedelta
    >>> from hasim import Cluster
    >>> cluster = Cluster(["a", "b", "c"])
    >>> cluster.add_resource("web")
    >>> days = timedelta(days=1)
    >>> study = cluster.simulate_failures(30 * days, node_mttf=20 * days, node_mttr=2 * days, runs=2)
    >>> worst = study.session(study.runs.downtime.idxmax())
    >>> bool(round(worst.downtime().seconds.sum(), 3) == study.runs.downtime.max())
    True
    """

    def __init__(
        self,
        session: ReplayT,
        duration: float | timedelta,
        *,
        node_mttf: float | timedelta | None = None,
        node_mttr: float | timedelta | None = None,
        resource_mttf: float | timedelta | None = None,
        runs: int = 1,
        seed: int = 0,
        response_time: float | timedelta | None = RESPONSE_SECONDS,
        resource: str | None = None,
        settings: Mapping[str, Any] | None = None,
        lang: str = "",
    ) -> None:
        """Validate the arguments. Nothing is simulated before `simulate`."""
        self.lang = lang = lang or session.lang
        self._original, self._resource = session.fork(), resource
        means = {"node_mttf": node_mttf, "node_mttr": node_mttr, "resource_mttf": resource_mttf}
        optional = {
            name: None if value is None else _convert_seconds(name, value, lang)
            for name, value in (means | {"response_time": response_time}).items()
        }
        self._model = FailureModel(
            duration=_convert_seconds("duration", duration, lang),
            seed=_convert_integer("seed", seed, 0, lang),
            **optional,
        )
        self._run_count = _convert_integer("runs", runs, 1, lang)
        if resource is not None:
            check_name("resource", resource, session.timeline().configuration.resources, lang)
        self._combinations = _list_combinations(session, settings or {}, lang)
        node_count = max(each.get("node_count", len(session.nodes)) for each in self._combinations)
        _check_model(self._model, node_count, len(session.running()), lang)

        self.total_runs = self._run_count * len(self._combinations)
        self._designs: list[Design] = []
        # The downtime or the error message, by the index of the design and the number of the run.
        self._results: dict[tuple[int, int], Downtime | str] = {}

    # Simulation

    def simulate(self, executor: Executor | None = None) -> Iterator[tuple[int, int]]:
        """Simulate the remaining runs one at a time, such as those that an interrupt left out.

        Parameters
        ----------
        executor : concurrent.futures.Executor, optional
            Where to simulate. By default, in this process.

        Yields
        ------
        tuple of int
            The number of finished runs and `total_runs`. The study can be read, or abandoned, after each.

        Raises
        ------
        ValueError
            Before the first run, if a setting cannot be applied or the cluster has no service.

        Examples
        --------
        >>> study = FailureStudy(Session("tutorial"), 3600, resource_mttf=3600, runs=2)
        >>> list(study.simulate())[-1]
        (2, 2)
        """
        if executor is not None and not isinstance(executor, Executor):
            raise SessionError(translate("study.invalid_executor", self.lang, value=executor))
        for settings in self._combinations[len(self._designs) :]:
            self._designs.append(self._prepare_design(settings))
            yield len(self._results), self.total_runs
        # Taking the designs in turn keeps them comparable if the study is interrupted.
        keys = [(index, run) for run in range(self._run_count) for index in range(len(self._designs))]
        tasks = {
            (index, run): partial(measure_run, self._designs[index], self._model, run)
            for index, run in keys
            if (index, run) not in self._results
        }
        futures: dict[Future[Downtime], tuple[int, int]] = {}
        try:
            if executor is None:
                outcomes: Iterable[Any] = tasks.items()
            else:
                for key, task in tasks.items():
                    futures[executor.submit(task.func, *task.args)] = key
                outcomes = ((futures[future], future.result) for future in as_completed(futures))
            for key, get_result in outcomes:
                try:
                    self._results[key] = get_result()
                except Exception as error:  # One run must not cost the others.
                    self._results[key] = f"{type(error).__name__}: {error}"
                yield len(self._results), self.total_runs
        finally:
            for future in futures:
                future.cancel()

    def _prepare_design(self, settings: Mapping[str, Any]) -> Design:
        session = self._original
        if settings:
            builder = AlternativeBuilder(session, [SettingChange(name, value) for name, value in settings.items()])
            for _ in builder.build():
                pass
            session = builder.alternative
        return prepare_design(session, self._resource, self._model)

    def _simulate_with_progress(self, executor: Executor | None) -> None:
        """Simulate until done or interrupted, and warn if the results are incomplete."""
        progress = ProgressLine()
        try:
            for done, total in self.simulate(executor):
                progress.update(translate("study.progress", self.lang, done=done, total=total))
        except KeyboardInterrupt:
            if not self._results:
                raise
        finally:
            progress.clear()
        if problems := self._list_problems():
            warnings.warn("\n".join(problems), stacklevel=3)

    # Results

    @property
    def runs(self) -> pd.DataFrame:
        """One row for each finished run of each design.

        The columns are the settings, and:

        - ``run``: its number, from 0. Runs with the same number meet the same failures.
        - ``availability``: the fraction of the duration in which the service was up and not in split brain.
        - ``downtime``: the remaining seconds.
        - ``outages``: the number of uninterrupted periods of downtime.
        - ``detection``, ``fencing``, ``recovery``, ``waiting``, ``split_brain``: seconds that add up to ``downtime``.
          If ``fencing`` is among the settings, the phase is called ``fencing_time``.
        - ``ideal_downtime``: the seconds in which too few nodes were up, or NaN where the textbook does not apply.
        - ``error``: why the run could not be simulated, or "". The figures of such a run are missing.
        """
        rows = []
        for (index, run), result in sorted(self._results.items()):
            design, ideal = self._designs[index], nan
            if design.needed is not None:
                ideal = round(self._model.compute_ideal_downtime(run, design.nodes, design.needed), 3)
            if isinstance(result, str):
                rows.append((run, nan, nan, None, *(nan for _ in _DOWNTIME_PARTS), ideal, result))
            else:
                availability = max(0.0, 1 - result.seconds / self._model.duration)
                parts = (getattr(result, part) for part in _DOWNTIME_PARTS)
                rows.append((run, availability, result.seconds, result.outages, *parts, ideal, ""))
        dtypes = {"run": "int64", "availability": float, "downtime": float}
        dtypes["outages"] = "Int64" if self._list_errors() else "int64"
        dtypes |= dict.fromkeys((*_DOWNTIME_PARTS, "ideal_downtime"), float) | {"error": str}
        return self._add_settings(build_frame(rows, dtypes), [index for index, _ in sorted(self._results)])

    def summary(self) -> pd.DataFrame:
        """Return the estimate for each design.

        Returns
        -------
        pandas.DataFrame
            One row for each combination of settings. The columns are the settings, and:

            - ``runs``, ``failed_runs``: the runs that the estimate uses, and those that could not be simulated.
            - ``availability``: the mean.
            - ``availability_low``, ``availability_high``: its 95% confidence interval, or NaN for a single run.
            - ``nines``: the number of leading nines of ``availability_low``, which is what the sample supports.
            - ``textbook``: the availability by the k-out-of-n formula, or NaN where it does not apply.
            - ``downtime``, ``outages``, and the parts of the downtime: the means per run, as in `runs`.

        Notes
        -----
        The interval is Student's t interval of the runs. Its lower end also allows for three long outages that
        happened not to occur in the sample (the rule of three), so a short study cannot claim many nines.

        The formula applies if only nodes fail, each has one vote, and the service can run on any of them.

        Examples
        --------
        >>> study = Session("tutorial").simulate_failures(3600, resource_mttf=3600, migration_threshold=[1, 3])
        >>> study.summary()[["migration_threshold", "runs"]]
           migration_threshold  runs
        0                    1     1
        1                    3     1
        """
        rows = []
        for index in range(len(self._designs)):
            results = self._select_results(index)
            failed = sum(design == index for design, _ in self._results) - len(results)
            estimate = self._estimate(index)
            means = [
                sum(getattr(result, name) for result in results) / len(results) if results else nan
                for name in ("seconds", "outages", *_DOWNTIME_PARTS)
            ]
            rows.append((len(results), failed, *estimate, estimate.nines, self._compute_textbook(index), *means))
        dtypes: dict[str, Any] = {"runs": "int64", "failed_runs": "int64"}
        dtypes |= dict.fromkeys(("availability", "availability_low", "availability_high"), float) | {"nines": "Int64"}
        dtypes |= dict.fromkeys(("textbook", "downtime", "outages", *_DOWNTIME_PARTS), float)
        return self._add_settings(build_frame(rows, dtypes), range(len(self._designs)))

    def find_worst_run(self) -> int:
        """Return the label of the row of `runs` with the most downtime. This does not need pandas.

        Raises
        ------
        ValueError
            If no run has finished.

        Examples
        --------
        >>> study = Session("tutorial").simulate_failures(3600, resource_mttf=3600, runs=2)
        >>> bool(study.find_worst_run() == study.runs.downtime.idxmax())
        True
        """
        results = (result for _, result in sorted(self._results.items()))
        seconds = {index: result.seconds for index, result in enumerate(results) if isinstance(result, Downtime)}
        if not seconds:
            raise SessionError(translate("study.availability.unknown", self.lang))
        return max(seconds, key=seconds.__getitem__)

    def session(self, index: int) -> ReplayT:
        """Simulate a run again, and return it as an ordinary session, whose history is that run.

        Its ``what_if`` repeats the failures of this run, so a node that it adds never fails. To compare numbers of
        nodes, pass ``node_count`` to the study.

        Parameters
        ----------
        index : int
            The label of a row of `runs`.

        Returns
        -------
        Session
            A new session, which you can plot, ask why, save, or show on a Board.

        Raises
        ------
        IndexError
            If there is no such row.

        Examples
        --------
        >>> study = Session("tutorial").simulate_failures(3600, resource_mttf=3600)
        >>> bool(study.session(0).availability() == study.runs.availability[0])
        True
        """
        keys = sorted(self._results)
        if not isinstance(index, Integral) or not -len(keys) <= int(index) < len(keys):
            raise IndexError(translate("study.no_row", self.lang, index=index, last=len(keys) - 1))
        design, run = keys[index]
        session = replay_run(type(self._original), self._designs[design], self._model, run)
        session.tools = self._original.tools
        return session

    def plot(self, *, figsize: tuple[float, float] | None = None, figure: Figure | None = None) -> Figure:
        """Plot the downtime per year of each design: its mean, confidence interval, runs, and textbook value.

        Parameters
        ----------
        figsize : tuple of float, optional
            The width and height in inches. By default, the height fits the designs.
        figure : matplotlib.figure.Figure, optional
            An empty figure to draw on, which keeps its size. By default, a new one.

        Returns
        -------
        matplotlib.figure.Figure
            A figure with one Axes.

        Examples
        --------
        >>> figure = Session("tutorial").simulate_failures(3600, resource_mttf=3600).plot()
        """
        from hasim.plotting.study import plot_study

        return plot_study(
            self._list_rows(), self._model, self._list_problems(), self.lang, figsize=figsize, figure=figure
        )

    @property
    def notes(self) -> tuple[str, ...]:
        """The assumptions of the study, and a sentence for anything that makes its results incomplete."""
        return (*self._list_problems(), *describe_model(self._model, self.lang))

    _repr_pretty_ = display_text

    def __repr__(self) -> str:
        duration = format_duration(self._model.duration, "en")
        return f"<FailureStudy: {len(self._results)} of {self.total_runs} runs of {duration}>"

    def __str__(self) -> str:
        return "\n".join([*(describe_row(row, self.lang) for row in self._list_rows()), *self.notes])

    def _select_results(self, index: int) -> list[Downtime]:
        results = (self._results.get((index, run)) for run in range(self._run_count))
        return [result for result in results if isinstance(result, Downtime)]

    def _estimate(self, index: int) -> AvailabilityEstimate:
        return estimate_availability([result.seconds for result in self._select_results(index)], self._model)

    def _compute_textbook(self, index: int) -> float:
        design = self._designs[index]
        if design.needed is None:
            return nan
        return self._model.compute_textbook_availability(len(design.nodes), design.needed)

    def _list_rows(self) -> list[StudyRow]:
        return [
            StudyRow(
                label=format_settings(self._combinations[index] or {"node_count": len(design.nodes)}, self.lang),
                estimate=self._estimate(index),
                availabilities=tuple(1 - each.seconds / self._model.duration for each in self._select_results(index)),
                textbook=self._compute_textbook(index),
            )
            for index, design in enumerate(self._designs)
        ]

    def _list_errors(self) -> list[str]:
        return [result for _, result in sorted(self._results.items()) if isinstance(result, str)]

    def _list_problems(self) -> list[str]:
        problems = []
        if len(self._results) < self.total_runs:
            problems.append(translate("study.incomplete", self.lang, done=len(self._results), total=self.total_runs))
        if errors := self._list_errors():
            fields = {"failed": len(errors), "total": len(self._results), "error": errors[0]}
            problems.append(translate("study.failed", self.lang, **fields))
        handicaps = dict.fromkeys(key for design in self._designs for key in design.handicaps)
        problems += [translate(key, self.lang) for key in handicaps]
        return problems

    def _add_settings(self, frame: pd.DataFrame, designs: Iterable[int]) -> pd.DataFrame:
        combinations = [self._combinations[index] for index in designs]
        for position, name in enumerate(self._combinations[0]):
            # The phase "fencing" has the name of a setting, which takes precedence.
            frame = frame.rename(columns={name: f"{name}_time"})
            frame.insert(position, name, [settings[name] for settings in combinations])
        return frame


def _convert_seconds(name: str, value: object, lang: str) -> float:
    numpy = sys.modules.get("numpy")
    if numpy and isinstance(value, numpy.timedelta64):  # It would pass for a number, whatever its unit.
        value = value.astype("timedelta64[ms]").item()
    seconds = value.total_seconds() if isinstance(value, timedelta) else value
    if isinstance(seconds, Real) and not isinstance(seconds, bool) and isfinite(seconds) and float(seconds) >= 0.001:
        return round(float(seconds), 3)
    raise SessionError(translate("study.invalid_duration", lang, name=name, value=value))


def _convert_integer(name: str, value: object, minimum: int, lang: str) -> int:
    if isinstance(value, Integral) and not isinstance(value, bool) and int(value) >= minimum:
        return int(value)
    raise SessionError(translate("study.invalid_integer", lang, name=name, value=value, minimum=minimum))


def _check_model(model: FailureModel, node_count: int, resource_count: int, lang: str) -> None:
    if (model.node_mttf is None) != (model.node_mttr is None):
        raise SessionError(translate("study.needs_both", lang))
    if model.node_mttf is None and model.resource_mttf is None:
        raise SessionError(translate("study.no_failures", lang))
    if model.duration > _MAX_DURATION_SECONDS:
        raise SessionError(translate("study.too_long", lang, years=_MAX_DURATION_SECONDS // YEAR_SECONDS))
    failures_per_second = resource_count / model.resource_mttf if model.resource_mttf else 0.0
    if model.node_mttf and model.node_mttr:
        failures_per_second += node_count / (model.node_mttf + model.node_mttr)
    if (failures := round(failures_per_second * model.duration)) > _MAX_FAILURES_PER_RUN:
        raise SessionError(translate("study.too_many", lang, failures=failures, limit=_MAX_FAILURES_PER_RUN))


def _list_combinations(session: ReplayT, settings: Mapping[str, Any], lang: str) -> list[dict[str, Any]]:
    """Return every distinct combination of validated values. A value that is not a list stands for itself."""
    choices = []
    for name, value in settings.items():
        is_list = isinstance(value, Iterable) and not isinstance(value, str | bytes)
        values = value if is_list else [value]
        choices.append([SettingChange(name, each) for each in values])
        if not choices[-1]:
            raise SessionError(translate("study.no_values", lang, name=name))
    distinct = dict.fromkeys(tuple(AlternativeBuilder(session, changes).changes) for changes in product(*choices))
    return [{change.name: change.value for change in changes} for changes in distinct]
