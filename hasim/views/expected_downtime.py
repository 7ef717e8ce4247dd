"""The wording of the expected downtime, and the graphs of its Markov chain."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from math import floor, inf, log10
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from hasim.analysis.failure_model import FAILURE_RATES, RATE_NAMES, FailureModel, MeanSeconds
from hasim.analysis.markov_chain import TOLERANCE, CauseTotal, MarkovChain, Solution
from hasim.analysis.outage_causes import OutageCause
from hasim.i18n import format_list, translate
from hasim.i18n.display import UNIT_SECONDS, choose_time_unit, format_downtime_parts, format_duration, format_seconds
from hasim.replay.editing.setting_changes import COMMAND, NODE_COUNT, SettingChange, get_alternative_settings
from hasim.simulator.linux.shell.command_secrets import mask_command
from hasim.simulator.stack import World
from hasim.views.comparison import format_change, format_setting

if TYPE_CHECKING:
    import networkx as nx

YEAR_SECONDS: Final = 365 * UNIT_SECONDS["days"]
_MAX_NAMED_SERVICES: Final = 3
_MAIN_CAUSE_SHARE: Final = 0.2


class DowntimeRow(NamedTuple):
    """The result for one combination of settings and rates. `values` has those that the tables show."""

    label: str
    values: Mapping[str, Any]
    model: FailureModel
    chain: MarkovChain
    solution: Solution

    @property
    def start(self) -> World:
        """The healthy cluster with which the period starts."""
        return self.chain.runner.state_space.start


class PlotText(NamedTuple):
    """The title of a result, what makes it easy to misread, and what it assumes."""

    title: str
    warnings: Sequence[str]
    assumptions: Sequence[str]


def format_period(seconds: float, lang: str) -> str:
    """Format a duration that the user has chosen, in the largest unit of which it is a multiple."""
    if seconds % YEAR_SECONDS == 0:
        return translate("downtime.years", lang, count=int(seconds // YEAR_SECONDS))
    for unit in ("days", "hours"):
        if seconds % UNIT_SECONDS[unit] == 0:
            return translate(f"duration.{unit}", lang, number=int(seconds // UNIT_SECONDS[unit]))
    return format_duration(seconds, lang)


def format_values(values: Mapping[str, Any], lang: str) -> str:
    """Return the label of a combination of settings and rates.

    `values` maps the name of a setting to its value, and that of a rate, such as "node_mttf", to its mean seconds.
    """
    labels = []
    for name, value in values.items():
        if name == NODE_COUNT.name:
            labels.append(translate("downtime.nodes", lang, count=value))
        elif name in RATE_NAMES:
            labels.append(translate(f"downtime.rate.{name}", lang, mean=_format_mean(value, lang)))
        elif name == COMMAND and value is None:
            labels.append(translate("downtime.no_command", lang))
        elif name == COMMAND:  # Any part of it can be the one that matters.
            labels.append(mask_command(value))
        elif name != COMMAND and value and get_alternative_settings()[name].unit == "seconds":
            labels.append(f"{format_setting(SettingChange(name, value), lang)}: {format_period(value, lang)}")
        else:
            labels.append(format_change(SettingChange(name, value), lang))
    return translate("list.separator", lang).join(labels)


def _format_mean(mean: MeanSeconds, lang: str) -> str:
    if not mean or mean == inf:
        return translate("downtime.never", lang)
    if isinstance(mean, Mapping):
        parts = [f"{name} {format_period(seconds, lang)}" for name, seconds in mean.items()]
        return translate("list.separator", lang).join(parts)
    return format_period(mean, lang)


def format_services(services: Sequence[str], lang: str) -> str:
    """Name a few services, or count many."""
    if len(services) > _MAX_NAMED_SERVICES:
        return translate("downtime.services", lang, count=len(services))
    return format_list(services, lang)


def format_availability(fraction: float) -> str:
    """Return a percentage with one digit after its leading nines, rounded down.

    >>> [format_availability(fraction) for fraction in (0.5, 0.972, 0.999, 0.99977, 0.99999898, 1)]
    ['50%', '97.2%', '99.9%', '99.97%', '99.9998%', '100%']
    """
    if fraction >= 1:
        return "100%"
    nines = floor(-log10(1 - fraction))
    decimals = max(1, nines - 1)  # Two of the nines come before the decimal point.
    # The inner rounding keeps a floating-point error from turning 99.9 into 99.8.
    percent = floor(round(100 * fraction * 10**decimals, 4)) / 10**decimals
    return f"{percent:.{decimals}f}".rstrip("0").rstrip(".") + "%"


def format_downtime(solution: Solution, lang: str) -> str:
    """Return the downtime or, if there is no reliable figure, its bounds."""
    if solution.is_reliable:
        return format_rounded(solution.downtime, lang)
    low, high = format_rounded(solution.low, lang), format_rounded(solution.high, lang)
    return translate("downtime.bounds", lang, low=low, high=high)


def format_rounded(seconds: float, lang: str) -> str:
    """Format a duration without a decimal that its tolerance does not support."""
    unit = choose_time_unit(1.01 * seconds)  # What would be rounded to 120 minutes is 2 hours.
    if unit == "days" and seconds < 10 * UNIT_SECONDS["days"]:
        unit = "hours"
    number = seconds / UNIT_SECONDS[unit]
    return translate(f"duration.{unit}", lang, number=format_seconds(round(number) if number >= 10 else number))


def name_cause(cause: CauseTotal, measured: Sequence[str], lang: str) -> str:
    """Return the name of a cause, and of its services unless they are all of the `measured` ones.

    The fullest form is "CAUSE (httpd) for web", where httpd is the member of the service web that has failed.
    """
    name = translate(f"downtime.cause.{cause.cause}", lang)
    if cause.members and set(cause.members) != set(cause.services):
        members = translate("list.separator", lang).join(cause.members)
        name = translate("downtime.cause_in", lang, cause=name, members=members)
    if len(cause.services) == len(measured):
        return name
    return translate("downtime.cause_of", lang, cause=name, services=format_services(cause.services, lang))


def describe_frequency(frequency: float, duration: float, lang: str) -> str:
    """Say how often something happens that is expected `frequency` times in `duration` seconds.

    The result has the form "3 times in PERIOD" or "once in PERIOD".
    """
    if round(frequency, 1) == 1:
        return translate("downtime.frequency.rare", lang, period=format_period(duration, lang))
    if frequency > 1:
        count = round(frequency) if frequency >= 10 else format_seconds(frequency)  # At most one decimal.
        return translate("downtime.frequency.often", lang, number=count, period=format_period(duration, lang))
    interval = duration / frequency
    if interval >= 2 * YEAR_SECONDS:
        years = int(float(f"{interval / YEAR_SECONDS:.2g}"))  # At most two significant digits.
        period = translate("downtime.years", lang, count=years)
    else:
        period = format_rounded(interval, lang)
    return translate("downtime.frequency.rare", lang, period=period)


def describe_row(row: DowntimeRow, duration: float, lang: str) -> str:
    """Return the downtime of a combination."""
    solution = row.solution
    if not solution.is_reliable:
        return translate("downtime.row.incomplete", lang, label=row.label, downtime=format_downtime(solution, lang))
    availability = format_availability(1 - solution.downtime / duration)
    return translate(
        "downtime.row", lang, label=row.label, downtime=format_parts(solution, lang), availability=availability
    )


def format_parts(solution: Solution, lang: str) -> str:
    """Return the downtime, with its two parts if a service can run on too many nodes."""
    duplicated = sum(cause.downtime for cause in solution.causes if cause.cause is OutageCause.SPLIT_BRAIN)
    if not duplicated or not solution.is_reliable:
        return format_downtime(solution, lang)
    return format_downtime_parts(solution.downtime, duplicated, lang, format_rounded)


def list_main_causes(row: DowntimeRow, rows: Sequence[DowntimeRow]) -> list[CauseTotal]:
    """Return the largest cause of a row, and others that account for much of it or of its difference from `rows`."""
    solution = row.solution
    if not solution.is_reliable:
        return []
    best = min((each.solution for each in rows if each.solution.is_reliable), key=lambda each: each.downtime)
    difference = solution.downtime - best.downtime
    is_different = difference > TOLERANCE * solution.downtime
    best_seconds = {(cause.cause, cause.members): cause.downtime for cause in best.causes}
    main = solution.causes[:1]
    for cause in solution.causes[1:]:
        added = cause.downtime - best_seconds.get((cause.cause, cause.members), 0)
        is_decisive = is_different and added >= _MAIN_CAUSE_SHARE * difference
        if is_decisive or cause.downtime >= _MAIN_CAUSE_SHARE * solution.downtime:
            main.append(cause)
    return main


def describe_cause(row: DowntimeRow, cause: CauseTotal, duration: float, lang: str) -> str:
    """Return the name and the share of a cause, how often it happens, how long it lasts, and what ends it."""
    key = "downtime.largest_cause" if cause is row.solution.causes[0] else "downtime.next_cause"
    share = f"{min(cause.downtime / row.solution.downtime, 1):.0%}"
    if cause.cause in (OutageCause.NEVER_RECOVERS, OutageCause.NO_MONITOR):  # It happens at most once.
        chance = f"{min(cause.frequency, 1):.0%}" if cause.frequency >= 0.01 else "< 1%"
        figures = translate("downtime.probability", lang, share=chance, period=format_period(duration, lang))
    else:
        frequency = describe_frequency(cause.frequency, duration, lang)
        mean = format_rounded(cause.downtime / cause.frequency, lang)
        figures = translate("downtime.cause_figures", lang, frequency=frequency, mean=mean)
    if cause.ending:
        figures = translate(f"downtime.until.{cause.ending.name.lower()}", lang, figures=figures)
    return translate(key, lang, cause=name_cause(cause, row.chain.services, lang), share=share, figures=figures)


def describe_dead_ends(row: DowntimeRow, lang: str, *, is_labeled: bool) -> list[str]:
    """Return a sentence if a service can be down for good."""
    causes = [cause for cause in row.solution.causes if cause.cause is OutageCause.NEVER_RECOVERS]
    if not causes:
        return []
    services = format_services(causes[0].services, lang)
    # The route is the events that lead to the outage. Without any, the service is down from the start.
    sentence = translate(
        "downtime.never_recovers" if causes[0].route else "downtime.never_starts", lang, services=services
    )
    return [translate("downtime.about_row", lang, label=row.label, text=sentence) if is_labeled else sentence]


def describe_model(models: Sequence[FailureModel], lang: str) -> list[str]:
    """Return a sentence for the mean times of each kind of failure or repair that are the same in all models."""
    sentences = []
    kinds = {
        "nodes": ("node_mttf", "node_mttr"),
        "partitions": ("partition_mttf", "partition_mttr"),
        "processes": ("resource_mttf",),
        "crash_loops": ("crash_loop_mttf",),
        "administrator": ("response_time",),
    }
    for kind, names in kinds.items():
        shared_means = {}
        for name in names:
            first, *others = (getattr(model, name) for model in models)
            if first and all(other == first for other in others):
                shared_means[name] = first
        # The sentence of a kind needs one number for each of its means. A mean may also be a mapping by resource.
        if all(isinstance(shared_means.get(name), float) for name in names) and inf not in shared_means.values():
            fields = {name: format_period(mean, lang) for name, mean in shared_means.items()}
            sentences.append(translate(f"downtime.model.{kind}", lang, **fields))
        elif shared_means:
            sentences.append(translate("downtime.model.other", lang, rates=format_values(shared_means, lang)))
    return sentences


def describe_omissions(models: Iterable[FailureModel], lang: str, *, is_unfenced: bool) -> str:
    """Return the sentence that names the kinds of failure that no model includes."""
    names = FAILURE_RATES
    included = {name for model in models for name in names if getattr(model, name)}
    omitted = [translate(f"downtime.omitted.{name}", lang) for name in (*names, "devices") if name not in included]
    if is_unfenced:  # Otherwise, quorum alone would seem to make a cluster safe.
        omitted.append(translate("downtime.omitted.hangs", lang))
    return translate("downtime.omitted", lang, kinds=translate("list.separator", lang).join(omitted))


def build_chain_graph(row: DowntimeRow, lang: str) -> nx.MultiDiGraph[int]:
    """Return the explored states and events; see `hasim.expected_downtime.ExpectedDowntime.graph`."""
    import networkx as nx

    chain, solution = row.chain, row.solution
    graph: nx.MultiDiGraph[int] = nx.MultiDiGraph()
    downtimes = chain.list_state_downtimes(solution)
    for number, (state, cause) in enumerate(zip(chain.states, solution.state_causes, strict=True)):
        graph.add_node(
            number,
            nodes_up=state.nodes_up,
            isolated=state.isolated,
            down=state.down,
            cause=translate(f"downtime.cause.{cause}", lang) if cause else "",
            seconds=float(solution.occupancy[number]),
            downtime=downtimes[number],
        )
    for edge, rate in zip(chain.edges, solution.rates.tolist(), strict=True):
        if rate and edge.target in graph:
            downtime = sum(chain.get_recovery_seconds(edge).values())
            graph.add_edge(edge.source, edge.target, event=str(edge.event.kind), rate=rate, downtime=downtime)
    return graph
