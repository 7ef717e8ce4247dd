"""Export a session as a self-contained HTML report that needs no kernel, network, or scripts."""

import logging
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from itertools import chain, repeat
from typing import Final, NamedTuple

from hasim._version import __version__
from hasim.explain.context import Context
from hasim.explain.live.subject import explain_problems
from hasim.export.templating import render_table, render_template
from hasim.i18n import translate
from hasim.i18n.display import format_duration
from hasim.i18n.notices import translate_notices
from hasim.plotting.rendering import render_plot
from hasim.replay.log.inputs import FaultAction, InputAction, RunAction, SettleAction, WaitAction, WriteAction
from hasim.replay.log.steps import Step
from hasim.replay.replay import Replay
from hasim.replay.serialization import dumps, mask_secrets
from hasim.replay.terminal.shell_input import format_prompt
from hasim.simulator.linux.time_formats import to_local_time
from hasim.simulator.stack import World
from hasim.simulator.stack.status.event_text import describe_record
from hasim.simulator.stack.status.viewpoint import find_viewpoint
from hasim.util.execution_budget import WorkLimitExceeded, charge_work, limit_work
from hasim.views.alt_text import describe_failcounts, describe_history, describe_placement
from hasim.views.cluster import ClusterView
from hasim.views.cluster_builder import build_cluster_view

MAX_OUTPUT_LENGTH: Final = 20_000
"""The output of a step is truncated to this many characters."""
MAX_WORK_STEPS: Final = 20_000_000
"""The limit on the work for the time plots and the figures and causes of the steps. The rest is left out."""
_FIGURE_STEPS: Final = 150_000
_PREDICTION_COLUMNS: Final = ("predicted_at", "checked_at", "question", "answer", "actual", "outcome")


@dataclass(frozen=True, slots=True)
class PredictionRow:
    """A graded prediction in the report.

    Attributes
    ----------
    predicted_at, revealed_at : float
        When the prediction was made and graded, in simulated seconds.
    kind : str
        What was predicted, such as "where" or "fail_count".
    resource, node : str
        The subject of the prediction, or "" if `kind` does not need it.
    answer, truth : str
        The learner's answer and the correct one.
    hit : bool
        Whether the answer was correct.
    """

    predicted_at: float
    revealed_at: float
    kind: str
    resource: str
    node: str
    answer: str
    truth: str
    hit: bool


class _ReportFigure(NamedTuple):
    caption: str
    image: str = ""
    error: str = ""


def render_report(
    session: Replay,
    lang: str | None = None,
    *,
    predictions: Sequence[PredictionRow] = (),
    progress: Callable[[int, int], None] | None = None,
    acceptance_html: str = "",
) -> str:
    """Render a session as an HTML page.

    The page lists every input with its output and events, and plots the placement whenever it has changed. A very
    large session gets only some of its plots. Typed passwords are replaced; see `Session.mask_secrets`.

    Parameters
    ----------
    session : Session
        The session to report on. It is not modified.
    lang : str, optional
        The language of the page. Defaults to the session's language.
    predictions : sequence of PredictionRow, optional
        The learner's graded predictions.
    progress : callable, optional
        Called after each step with the number of rendered steps and their total.
    acceptance_html : str, optional
        The results of an acceptance test, with which the page then begins. They are inserted without escaping.

    Returns
    -------
    str
        The HTML document. A plot that cannot be drawn is replaced by the error message.

    Raises
    ------
    SessionError
        If the passwords cannot be masked.

    Examples
    --------
    >>> from hasim import Session
    >>> session = Session("tutorial")
    >>> _ = session.run("node1", "hostname")
    >>> "[root@node1 ~]# hostname" in render_report(session)
    True
    """
    session = mask_secrets(session)
    lang = lang or session.lang
    history = failcounts = _ReportFigure("", error=translate("report.too_large", lang))
    changes: list[dict[str, object]] = []
    with suppress(WorkLimitExceeded), limit_work(MAX_WORK_STEPS):
        timeline = session.replay.timeline()
        history = _render_figure("history", timeline, describe_history(timeline, lang), lang)
        failcounts = _render_figure("failcounts", timeline, describe_failcounts(timeline, lang), lang)
        for change in _describe_changes(session, lang):
            changes.append(change)
            if progress is not None:
                progress(len(changes), len(session.history))
    if len(changes) < len(session.history):
        changes.append({"notice": translate("report.no_more_figures", lang)})
    no_change: dict[str, object] = {"placement": None, "notice": ""}
    headers = [translate(f"report.column.{name}", lang) for name in _PREDICTION_COLUMNS]
    return render_template(
        "report.html",
        lang=lang,
        translate=partial(translate, lang=lang),
        acceptance_html=acceptance_html,
        version=__version__,
        summary=_summarize(session, lang),
        history=history,
        failcounts=failcounts,
        initial_placement=_render_placement(build_cluster_view(session.replay.initial_world), lang),
        final_placement=_render_placement(build_cluster_view(session.world), lang),
        steps=[
            no_change | step | change
            for step, change in zip(_describe_steps(session, lang), chain(changes, repeat({})), strict=False)
        ],
        predictions=predictions,
        prediction_table=render_table(headers, [_format_prediction(row, lang) for row in predictions]),
        session_file=dumps(session),
    )


def _summarize(session: Replay, lang: str) -> dict[str, object]:
    world = session.replay.initial_world
    return {
        "scenario": session.replay.scenario,
        "dialect": session.dialect,
        "nodes": ", ".join(session.nodes),
        "start_time": f"{to_local_time(world.now, world.timezone):%Y-%m-%d %H:%M:%S} ({world.timezone})",
        "duration": format_duration(session.time, lang),
        "inputs": len(session.history),
        "events": len(session.records()),
    }


def _describe_changes(session: Replay, lang: str) -> Iterator[dict[str, object]]:
    """Yield the figure and the causes of each step. They are empty if the cluster did not change."""
    previous = build_cluster_view(session.replay.initial_world)
    records = [record for step in session.replay.setup_steps for record in step.records]
    for step in session.history:
        records += step.records
        view = build_cluster_view(step.world)
        has_changed, previous = view != previous, view
        charge_work(_FIGURE_STEPS + 15_000 * len(view.nodes) if has_changed else 1_000)
        viewpoint = find_viewpoint(step.world) if has_changed else None
        problems = explain_problems(Context(step.world, records, viewpoint, lang)) if viewpoint else ()
        causes = list(dict.fromkeys(problem.cause for problem in problems))
        yield {"placement": _render_placement(view, lang) if has_changed else None, "causes": causes}


def _describe_steps(session: Replay, lang: str) -> Iterator[dict[str, object]]:
    """Yield the input, output, and events of each step."""
    before = session.replay.initial_world
    for step in session.history:
        yield {
            "title": _format_action(step.input.action, before, lang),
            "is_command": isinstance(step.input.action, RunAction),
            "seconds": step.world.time / 1000,
            "output": _format_output(step, lang),
            "events": [(record.time / 1000, describe_record(record, lang)) for record in step.records],
            "settled": step.settled,
        }
        before = step.world


def _render_placement(view: ClusterView, lang: str) -> _ReportFigure:
    return _render_figure("placement", view, describe_placement(view, lang), lang)


def _render_figure(kind: str, source: object, caption: str, lang: str) -> _ReportFigure:
    try:
        return _ReportFigure(caption, render_plot(kind, source, lang=lang, pixel_ratio=1.5).to_html())
    except Exception as error:  # The rest of the report is still useful.
        logging.getLogger(__name__).debug("Cannot draw the %s plot", kind, exc_info=True)
        return _ReportFigure(caption, error=f"{type(error).__name__}: {error}")


def _format_action(action: InputAction, before: World, lang: str) -> str:
    match action:
        case RunAction(node, line):
            return format_prompt(before, node) + line
        case WriteAction(node, path, _):
            return translate("report.write", lang, path=path, node=node)
        case WaitAction(seconds):
            return translate("report.wait", lang, seconds=f"{seconds:g}")
        case SettleAction():
            return translate("report.settle", lang)
        case FaultAction(kind, where):
            key = f"board.{kind.replace('-', '_')}" if kind.startswith("power") else f"panel.faults.{kind}"
            groups = (value if isinstance(value, list | tuple) else (value,) for value in where.values())
            targets = ", ".join(str(target) for group in groups for target in group)
            return translate("report.fault", lang, kind=translate(key, lang), where=targets)


def _format_output(step: Step, lang: str) -> str:
    """Return the text that a step wrote or printed, followed by its exit status unless that is 0."""
    output = step.input.action.text if isinstance(step.input.action, WriteAction) else ""
    output += translate_notices(step.result.stdout + step.result.stderr, lang)
    lines = [output[:MAX_OUTPUT_LENGTH].rstrip("\n")]
    if len(output) > MAX_OUTPUT_LENGTH:
        lines.append(translate("report.truncated", lang, count=len(output) - MAX_OUTPUT_LENGTH))
    if step.result.exit:
        lines.append("# " + translate("report.exit", lang, status=step.result.exit))
    return "\n".join(filter(None, lines))


def _format_prediction(row: PredictionRow, lang: str) -> tuple[str, ...]:
    name = translate("predict.subject" if row.resource else "predict.service", lang, resource=row.resource)
    subject = translate(f"report.{row.kind}", lang, resource=row.resource, node=row.node, subject=name)
    verdict = translate("report.correct" if row.hit else "report.incorrect", lang)
    return f"{row.predicted_at:.0f}", f"{row.revealed_at:.0f}", subject, row.answer, row.truth, verdict
