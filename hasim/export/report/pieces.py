"""Parts of the report: pictures with their sentences, inputs with their output, tables."""

import re
from collections.abc import Iterable
from html import escape

from hasim.i18n import translate
from hasim.pacemaker import World
from hasim.pacemaker.event_text import describe_record
from hasim.plotting.rendering import render_plot
from hasim.session.inputs import Action, FaultAction, RunAction, SettleAction, WaitAction, WriteAction
from hasim.session.steps import Step

MAX_OUTPUT_LENGTH = 20_000
"""The greatest number of characters of an output that are shown."""
_CONTROL = re.compile(r"[\x00-\x08\x0b-\x1f\x7f]")


def text(raw: str) -> str:
    """A text as HTML, with control characters replaced."""
    return escape(_CONTROL.sub("\ufffd", raw.replace("\r\n", "\n").replace("\x1b", "^[")))


def render_figure(kind: str, source: object, caption: str, lang: str) -> str:
    """Return a plot with its caption. If it cannot be drawn, the reason replaces the image."""
    try:
        image = render_plot(kind, source, lang=lang, pixel_ratio=1.5).to_html()
    except Exception as error:  # the rest of the report is still useful
        image = (
            f'<p class="alert">{text(translate("report.failed", lang, error=f"{type(error).__name__}: {error}"))}</p>'
        )
    return f"<figure>{image}<figcaption>{text(caption)}</figcaption></figure>"


def title(action: Action, before: World, lang: str) -> str:
    """An input as a heading."""
    match action:
        case RunAction(at, line):
            cwd = before.machines[at].shell.cwd
            short = "~" if cwd == "/root" else cwd.rsplit("/", 1)[-1] or "/"
            return f"<code>{text(f'[root@{at} {short}]# {line}')}</code>"
        case WriteAction(at, path, _):
            return text(translate("report.write", lang, path=path, node=at))
        case WaitAction(seconds):
            return text(translate("report.wait", lang, seconds=f"{seconds:g}"))
        case SettleAction():
            return text(translate("report.settle", lang))
        case FaultAction(kind, where):
            named = ", ".join(str(each) for value in where.values() for each in _each(value))
            return text(translate("report.fault", lang, kind=_fault(kind, lang), where=named))


def _fault(kind: str, lang: str) -> str:
    """A fault as the Board's buttons call it."""
    return translate(f"board.{kind.replace('-', '_')}" if kind.startswith("power") else f"panel.faults.{kind}", lang)


def _each(value: object) -> Iterable[object]:
    return value if isinstance(value, list | tuple) else (value,)


def printed(step: Step, number: int, lang: str) -> str:
    """The output of an input, after the text of the file if it saved one."""
    raw = step.input.action.text if isinstance(step.input.action, WriteAction) else ""
    raw += step.result.stdout + step.result.stderr
    shown = text(raw[:MAX_OUTPUT_LENGTH].rstrip("\n"))
    if len(raw) > MAX_OUTPUT_LENGTH:
        shown += "\n" + text(translate("report.clipped", lang, count=len(raw) - MAX_OUTPUT_LENGTH))
    if step.result.exit:
        shown += ("\n" if shown else "") + "# " + text(translate("report.exit", lang, status=step.result.exit))
    name = text(translate("report.printed", lang, number=number))
    return f'<pre tabindex="0" role="region" aria-label="{name}">{shown}</pre>' if shown else ""


def events(step: Step, lang: str) -> str:
    """What happened during an input."""
    rows = [
        f'<li><span class="time">{record.time / 1000:.1f}</span> {text(describe_record(record, lang))}</li>'
        for record in step.records
    ]
    name = text(translate("report.happened", lang))
    return f'<ul class="events" aria-label="{name}">{"".join(rows)}</ul>' if rows else ""


def table(names: Iterable[str], rows: Iterable[Iterable[str]]) -> str:
    """A table with a heading for each column."""
    head = "".join(f'<th scope="col">{text(name)}</th>' for name in names)
    body = "".join("<tr>" + "".join(f"<td>{text(cell)}</td>" for cell in row) + "</tr>" for row in rows)
    return f'<div class="scroll" tabindex="0"><table><thead><tr>{head}</tr></thead><tbody>{body}</tbody></table></div>'
