"""A learner who works through lesson 1, and reloads or closes it at random moments."""

from random import Random
from typing import Any

from scripts import browser
from tests.lab.lab_page import SHOW_CELL_BUTTON

RUN, KILL, ANSWER = ".hasim-stop .hasim-run", ".hasim-action-kill", ".hasim-stop .hasim-predict-choice"
SHOW_ME = ".hasim-stop .hasim-step-show"
CLICKS = [
    ("kill-1", RUN),
    ("kill-2", KILL),
    ("kill-3", ANSWER),
    ("kill-node2-2", SHOW_ME),
    ("kill-node2-3", ANSWER),
    ("treacherous", RUN),
    ("mon-both", RUN),
    ("cleanup-node2", ANSWER),
    ("cleanup-node1", SHOW_ME),
    ("move-force", SHOW_ME),
    ("trap-3", ANSWER),
    ("show", RUN),
    ("unmove", SHOW_ME),
]
"""The cells at which the lesson waits, and the button that finishes each."""
INTERRUPTIONS_PER_SEED = 4
SEEDS = range(5)
CLOSE_ICON = ".lm-DockPanel-tabBar .jp-mod-current .lm-TabBar-tabCloseIcon"
OPEN_FILE = "(path) => void window.jupyterapp.commands.execute('docmanager:open', {path})"
HAS_NO_SESSIONS = "() => ![...window.jupyterapp.serviceManager.sessions.running()].length"
WAITS_AT = """(id) => window.jupyterapp?.shell.currentWidget?.content?.widgets
  ?.some((cell) => cell.hasClass('hasim-stop') && cell.model.id === id)"""
SCROLL_UNTIL_SHOWN = """(selector) => {
  document.querySelector('.hasim-stop')?.scrollIntoView({block: 'nearest'});
  return document.querySelector(selector);
}"""
OPEN_CARD = ".hasim-stop .hasim-live:not(.jupyter-widgets-disconnected) [data-hasim-card=open]"
LIVE_BOARD = ".hasim-dock:not(.hasim-disconnected) .hasim-diagram"
PRINTED = ".jp-OutputArea pre:visible:has-text('root@')"
ANSWER_KEYS = "Object.keys(window.jupyterapp.shell.currentWidget.model.getMetadata('hasim_record').answers)"


def close_tab(page: Any) -> None:
    panel = page.evaluate_handle("window.jupyterapp.shell.currentWidget")
    page.click(CLOSE_ICON)
    page.wait_for_function("(panel) => panel.isDisposed", arg=panel)


def close_and_reopen(page: Any) -> None:
    """Close the notebook, and open it again when its kernel has been shut down."""
    path = page.evaluate("window.jupyterapp.shell.currentWidget.context.path")
    close_tab(page)
    page.wait_for_function(HAS_NO_SESSIONS)
    page.evaluate(OPEN_FILE, path)


def wait_for_stop(page: Any, position: int) -> None:
    """Wait until the lesson is ready for one of `CLICKS`. This scrolls, as a reader would, but never clicks."""
    cell, button = CLICKS[position]
    page.wait_for_selector(LIVE_BOARD)
    page.wait_for_function(WAITS_AT, arg=cell)
    page.hover(".jp-Notebook:visible", position={"x": 5, "y": 100})
    page.mouse.wheel(0, 10)
    page.wait_for_function(SCROLL_UNTIL_SHOWN, arg=RUN if button == RUN else OPEN_CARD)
    page.wait_for_function(browser.READY)
    assert page.locator(f"{SHOW_CELL_BUTTON}, .jp-Dialog, .hasim-deferral").count() == 0


def check_interruptions(page: Any, seed: int, *, reload_ends_kernel: bool = False) -> None:
    """Interrupt a lesson that has just started. Each seed begins two cells further on."""
    random, first = Random(seed), 2 * seed
    wait_for_stop(page, 0)
    for position, (cell, button) in enumerate(CLICKS[: first + INTERRUPTIONS_PER_SEED]):
        page.locator(button).first.click()
        if position >= first:
            delay_ms = random.uniform(0, random.choice([300, 300, 2000]))
            is_reload = random.random() < 0.6
            print(f"{'reload' if is_reload else 'close'} {delay_ms:.0f} ms after the click at {cell}")
            if is_reload and reload_ends_kernel and button in (KILL, SHOW_ME):
                page.wait_for_function(WAITS_AT, arg=CLICKS[position + 1][0])  # Such a click would end with the kernel.
            page.wait_for_timeout(delay_ms)
            if is_reload:
                page.reload()
            else:
                close_and_reopen(page)
        wait_for_stop(page, position + 1)
        if button == ANSWER:
            assert any(key.endswith(f":{cell}") for key in page.evaluate(ANSWER_KEYS))
            page.locator("[data-hasim-cell=question][data-hasim-state=finished]").last.locator(PRINTED).first.wait_for()
