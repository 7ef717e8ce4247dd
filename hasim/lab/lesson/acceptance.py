"""Play the acceptance test of a project on the Board, and tabulate its results."""

import asyncio
from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import Final

from hasim.course.activities.acceptance import AcceptanceCase, find_improvement, sum_downtime
from hasim.export.markdown import render_code_spans
from hasim.export.templating import SafeHtml, render_table
from hasim.i18n import join_sentences, translate
from hasim.i18n.display import format_seconds
from hasim.lab.board_view import BoardView
from hasim.lab.notebook import CELL
from hasim.lab.widgets.card import render_verdict
from hasim.plotting.rendering import RENDER_LOCK
from hasim.session import Session

READING_SECONDS: Final = 3.0
"""How long the result of a fault stays on the Board."""


class AcceptancePlayer:
    """A player that shows one case after another on the Board's current branch, which must be a temporary one."""

    def __init__(self, view: BoardView, cases: Sequence[AcceptanceCase], on_change: Callable[[], None]) -> None:
        self._view = view
        self._cases = cases
        self._on_change = on_change
        self._copy: Session = view.controller.session
        self._timer: asyncio.TimerHandle | None = None
        self.index = -1
        """The index of the case on the Board."""
        self.is_revealed = False
        """Whether the animation of that case has ended."""
        self.is_finished = False

    @property
    def is_paused(self) -> bool:
        """Whether the player waits for a call of `advance`."""
        return self._timer is None

    def advance(self) -> None:
        """Play the next fault, or finish after the last one."""
        if self.index == len(self._cases) - 1:
            self.skip()
            return
        self._show_case(self.index + 1)
        data = self._view.cluster_widget.view_data
        # The animation ends when its last frame appears. Durations are in milliseconds.
        frames = data["frames"][:-1] if data else []
        animation_seconds = sum(frame["duration"] for frame in frames) / 1000
        self._schedule(animation_seconds, self._reveal)
        self._on_change()

    def pause(self) -> None:
        """Stay at the current fault."""
        self._cancel()
        self.is_revealed = True
        self._on_change()

    def skip(self) -> None:
        """Finish at once. A fault that was not survived remains on the Board."""
        self._cancel()
        last = len(self._cases) - 1
        if self.index != last and not self._cases[last].trial.is_survived:
            self._show_case(last)
        self.is_finished = self.is_revealed = True
        self._on_change()

    def _reveal(self) -> None:
        """Show the result of the current fault. Continue after a delay if it was survived, or else finish."""
        if not self._cases[self.index].trial.is_survived:
            self.skip()
            return
        self.is_revealed = True
        self._schedule(READING_SECONDS, self.advance)
        self._on_change()

    def _show_case(self, index: int) -> None:
        """Animate the fault of a case on the Board."""
        controller = self._view.controller
        case = self._cases[index]
        self.index = index
        self.is_revealed = False
        controller.trial_note = translate("acceptance.note", controller.lang, number=index + 1, fault=case.trial.name)
        # Jump to the state before the fault, so that only the change from there is animated.
        self._view.animator.forget()
        controller.restore(case.before)
        controller.restore(case.after)

    def _schedule(self, seconds: float, action: Callable[[], None]) -> None:
        self._cancel()
        with suppress(RuntimeError):  # Without an event loop, the player is paused.
            self._timer = asyncio.get_running_loop().call_later(seconds, self._handle_timeout, action)

    def _handle_timeout(self, action: Callable[[], None]) -> None:
        """Run a scheduled action, or pause if the learner has started to do something else."""
        with RENDER_LOCK:  # Keeps a cell from starting in the kernel's other thread.
            controller = self._view.controller
            is_untouched = controller.session is self._copy and self._copy.world is self._cases[self.index].after.world
            if is_untouched and not (CELL.is_running or controller.panel):
                action()
            else:
                self.pause()

    def _cancel(self) -> None:
        if self._timer is not None:
            self._timer.cancel()
        self._timer = None


def summarize_results(cases: Sequence[AcceptanceCase], lang: str) -> str:
    """Return a sentence with the number of faults in a passed test and their total downtime."""
    return translate("acceptance.total", lang, count=len(cases), seconds=format_seconds(sum_downtime(cases)))


def render_conclusion(cases: Sequence[AcceptanceCase], lang: str) -> str:
    """Render the totals of a passed test and the change that would have helped most. This takes a few seconds."""
    sentences = [summarize_results(cases, lang)]
    if improvement := find_improvement(cases, lang):
        seconds = format_seconds(improvement.downtime_seconds)
        sentences.append(translate("acceptance.improvement", lang, change=improvement.description, seconds=seconds))
    return f"<p>{render_code_spans(join_sentences(sentences, lang))}</p>"


def render_results(cases: Sequence[AcceptanceCase], lang: str, *, is_last_running: bool = False) -> str:
    """Render a table with the outcome and the downtime of each fault, unless there are none."""
    rows = []
    for number, case in enumerate(cases, 1):
        is_survived = case.trial.is_survived
        downtime = ""
        if is_last_running and number == len(cases):
            outcome = translate("acceptance.running", lang)
        else:
            text = translate("acceptance.survived" if is_survived else "acceptance.failed", lang)
            outcome = SafeHtml(render_verdict(text, is_survived))
            if is_survived:
                downtime = translate("acceptance.seconds", lang, seconds=format_seconds(case.downtime_seconds))
        rows.append((f"{number}. {case.trial.name}", outcome, downtime))
    headers = [translate(key, lang) for key in ("acceptance.fault", "acceptance.result", "acceptance.downtime")]
    style = "width:100%;margin:8px 0 4px;font-size:13px;line-height:1.3;border-collapse:collapse;table-layout:auto"
    return render_table(headers, rows, style=style) if rows else ""
