"""The HTML page of the report, section by section."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from typing import Final

import hasim
from hasim.explain.live_cluster import explain_problems
from hasim.export.report.look import STYLE
from hasim.export.report.pieces import events, printed, render_figure, table, text, title
from hasim.i18n import translate
from hasim.linux.time_formats import to_local_time
from hasim.session import Session, Step
from hasim.views.alt_text import describe_placement
from hasim.views.cluster import ClusterView
from hasim.views.collect import build_cluster_view
from hasim.views.history import describe_failcounts, describe_history

Progress = Callable[[int, int], None]
SECTIONS: Final = ("summary", "over", "end", "steps", "predictions", "file")
COLUMNS: Final = ("said", "revealed", "about", "answer", "truth", "hit")


@dataclass(frozen=True, slots=True)
class PredictionRow:
    """A revealed prediction: when it was made and judged (s), what it is about, the answer, and the truth."""

    predicted_at: float
    revealed_at: float
    kind: str
    resource: str
    node: str
    answer: str
    truth: str
    hit: bool


def render_report(
    session: Session,
    lang: str | None = None,
    *,
    predictions: Sequence[PredictionRow] = (),
    progress: Progress | None = None,
) -> str:
    """The report as the text of an HTML file.

    It has each input with its output and its events, and a picture wherever that has changed. `progress` is called with
    (steps done, all steps).
    """
    return "".join(_Report(session, lang or session.lang, predictions, progress or (lambda *_: None)).parts())


class _Report:
    def __init__(self, session: Session, lang: str, predictions: Sequence[PredictionRow], progress: Progress) -> None:
        self.session, self.lang, self.predictions, self.progress = session, lang, predictions, progress

    def say(self, key: str, **fields: object) -> str:
        return text(translate(f"report.{key}", self.lang, **fields))

    def parts(self) -> Iterator[str]:
        name = self.say("title")
        yield f'<!DOCTYPE html>\n<html lang="{self.lang}"><head><meta charset="utf-8">'
        yield '<meta name="viewport" content="width=device-width, initial-scale=1">'
        yield f"<title>{name}</title><style>{STYLE}</style></head><body>"
        yield f'<a class="skip" href="#steps">{self.say("skip")}</a><header><h1>{name}</h1></header>'
        links = "".join(f'<li><a href="#{key}">{self.say(key)}</a></li>' for key in SECTIONS)
        yield f'<nav aria-label="{self.say("contents")}"><ul>{links}</ul></nav><main>'
        for key in SECTIONS:
            yield f'<section id="{key}" aria-labelledby="{key}-h"><h2 id="{key}-h">{self.say(key)}</h2>'
            yield from getattr(self, f"_{key}")()
            yield "</section>"
        yield f'</main><footer class="note"><p>{self.say("made", version=hasim.__version__)}</p></footer>'
        yield "</body></html>\n"

    def _summary(self) -> Iterator[str]:
        session, world = self.session, self.session.initial_world
        start = to_local_time(world.now, world.timezone)
        facts = {
            "scenario": session.scenario,
            "dialect": session.dialect,
            "nodes": ", ".join(session.nodes),
            "begin": f"{start:%Y-%m-%d %H:%M:%S} ({world.timezone})",
            "length": translate("report.seconds", self.lang, seconds=f"{session.time:,.0f}"),
            "inputs": str(len(session.history)),
            "events": str(len(session.records())),
        }
        yield "<dl>" + "".join(f"<dt>{self.say(k)}</dt><dd>{text(v)}</dd>" for k, v in facts.items()) + "</dl>"

    def _over(self) -> Iterator[str]:
        timeline, lang = self.session.timeline(), self.lang
        yield f"<h3>{self.say('lanes')}</h3>"
        yield render_figure("history", timeline, describe_history(timeline, lang), lang)
        yield f"<h3>{self.say('counts')}</h3>"
        yield render_figure("failcounts", timeline, describe_failcounts(timeline, lang), lang)

    def _end(self) -> Iterator[str]:
        yield self._placement(build_cluster_view(self.session.world))

    def _placement(self, view: ClusterView) -> str:
        return render_figure("placement", view, describe_placement(view, self.lang), self.lang)

    def _steps(self) -> Iterator[str]:
        steps = self.session.history
        before = self.session.initial_world
        shown = build_cluster_view(before)
        yield f"<h3>{self.say('start')}</h3>" + self._placement(shown)
        for number, step in enumerate(steps, 1):
            snapshot = build_cluster_view(step.world)
            drawn = self._placement(snapshot) + self._why(step, number) if snapshot != shown else ""
            yield self._step(number, step, title(step.input.action, before, self.lang), drawn)
            before, shown = step.world, snapshot
            self.progress(number, len(steps))

    def _why(self, step: Step, number: int) -> str:
        """The causes of everything that was wrong after a step."""
        steps = (*self.session.setup_steps, *self.session.history[:number])
        records = [record for each in steps for record in each.records]
        causes = dict.fromkeys(each.cause for each in explain_problems(step.world, records, self.lang))
        return "".join(f'<p class="why">{text(cause)}</p>' for cause in causes)

    def _step(self, number: int, step: Step, heading: str, drawn: str) -> str:
        time = self.say("at", seconds=f"{step.world.time / 1000:,.1f}")
        kind = ' class="changed"' if drawn else ""
        late = "" if step.settled else f'<p class="alert">{self.say("unsettled")}</p>'
        head = f'<h3>{self.say("step", number=number)}: {heading} <span class="time">{time}</span></h3>'
        body = printed(step, number, self.lang) + events(step, self.lang) + late + drawn
        return f'<article id="step-{number}"{kind}>{head}{body}</article>\n'

    def _predictions(self) -> Iterator[str]:
        if not self.predictions:
            yield f"<p>{self.say('predictions.none')}</p>"
            return
        hits = sum(each.hit for each in self.predictions)
        yield f"<p>{self.say('predictions.score', hits=hits, all=len(self.predictions))}</p>"
        names = [translate(f"report.column.{name}", self.lang) for name in COLUMNS]
        yield table(names, [self._prediction(each) for each in self.predictions])

    def _prediction(self, one: PredictionRow) -> tuple[str, ...]:
        about = translate(f"report.{one.kind}", self.lang, resource=one.resource, node=one.node)
        hit = translate("report.yes" if one.hit else "report.no", self.lang)
        return f"{one.predicted_at:.0f}", f"{one.revealed_at:.0f}", about, one.answer, one.truth, hit

    def _file(self) -> Iterator[str]:
        kept = text(self.session.dumps())
        yield f"<details><summary>{self.say('file.hint')}</summary>"
        yield f'<pre tabindex="0" role="region" aria-label="{self.say("file")}">{kept}</pre></details>'
