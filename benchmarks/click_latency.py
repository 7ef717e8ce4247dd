"""The Board in JupyterLab in a real Chromium: milliseconds from a click to the changed picture, and memory.

python benchmarks/click_latency.py [CLICKS [MORE]]

CLICKS kills (50 by default), each with its undo, are timed, with the parts of the time before, in and after the kernel.
Then MORE clicks (1000 by default) are made, to measure how much the memory of the page and of the kernel and the number
of widgets grow. The kernel's memory, given as PSS, is also measured for a new lesson.
"""

from __future__ import annotations

import json
import statistics
import sys
import tempfile
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from scripts import browser

WARM_UP = 4
TRACE = """\
import time

steps = []

def traced(step=board.controller.run_step):
    def run(*given, **more):
        begin = time.time()
        step(*given, **more)
        steps.append((begin * 1000, time.time() * 1000))
    return run

board.controller.run_step = traced()
"""
"""Records when the kernel begins and ends each step, in milliseconds since the epoch."""
TELL = """\
import gc, json, re
from ipywidgets.widgets import widget
gc.collect()
pss = int(re.search(r'^Pss: *([0-9]+)', open('/proc/self/smaps_rollup').read(), re.M)[1]) / 1024
print('KERNEL', round(pss, 1), len(widget._instances), json.dumps(steps[-2000:]).replace(' ', ''))
steps.clear()
"""
CYCLES = """async ([buttons, times]) => {
  const film = () => document.querySelector('.hasim-cluster-view').dataset.hasimAnimation;
  const until = (made) => new Promise((resolve) => {
    const look = () => { const found = made(); if (found) resolve(found); else setTimeout(look, 4); };
    look();
  });
  for (let index = 0; index < times * buttons.length; index++) {
    const name = buttons[index % buttons.length];
    const button = await until(() => document.querySelector(name + ':not([disabled])'));
    const before = film();
    button.click();
    await until(() => film() !== before);
  }
}"""
"""Clicks the buttons in turn, each as soon as the page shows the result of the click before."""
CHUNK = 50


def main() -> None:
    """Start JupyterLab and a browser, then kill httpd and undo it, again and again."""
    clicks = int(sys.argv[1]) if len(sys.argv) > 1 else 50
    more = int(sys.argv[2]) if len(sys.argv) > 2 else 1000
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        browser.write_notebook(folder / "work" / "en" / "board.ipynb", browser.BOARD, TRACE, TELL)
        with (
            browser.serve_lab(folder / "work", folder / "settings") as server,
            browser.open_page(folder / "chromium") as page,
        ):
            browser.open_notebook(page, server, "en/board.ipynb")
            browser.run_all(page)
            page.emulate_media(reduced_motion="reduce")
            page.wait_for_selector(".hs-diagram")
            memory, widgets, _ = kernel(page)
            print(f"kernel of a fresh lesson: {memory:.0f} MiB (its share of what is shared), {widgets} widgets")
            time_clicks(page, clicks)
            time_plots(page, min(clicks, 10))
            grow(page, more)


def time_clicks(page: Any, clicks: int) -> None:
    """Time the clicks and print the results."""
    buttons = [".hasim-act-kill", ".hasim-act-undo"] * (WARM_UP + clicks)
    found = [browser.click(page, button) for button in buttons][2 * WARM_UP :]
    steps = kernel(page)[2][2 * WARM_UP :]
    for title, first in (("kill", 0), ("undo", 1)):
        taken = found[first::2]
        report(title, [each["ms"] for each in taken], sum(each["blank"] for each in taken))
        parts(taken, steps[first::2])


def time_plots(page: Any, clicks: int) -> None:
    """Print the time from a click to the updated plot, with animations turned off."""
    times = []
    for button in [".hasim-act-kill", ".hasim-act-undo"] * clicks:
        start = browser.click(page, button)["at"]
        end = page.wait_for_function("(plot) => document.querySelector(plot) && Date.now()", arg=browser.PLOT)
        times.append(end.json_value() - start)
    print(f"click to plot: median {statistics.median(times):.0f} ms of {len(times)} clicks")


def parts(taken: list[dict[str, float]], steps: list[list[float]]) -> None:
    """Print the medians of the parts of the time: before the kernel, in it, and after it."""
    pairs = list(zip(taken, steps, strict=True))
    before = statistics.median(begin - click["at"] for click, (begin, _) in pairs)
    within = statistics.median(end - begin for _, (begin, end) in pairs)
    after = statistics.median(click["at"] + click["ms"] - end for click, (_, end) in pairs)
    print(f"  medians: to the kernel {before:.0f} ms, in it {within:.0f} ms, from it to the page {after:.0f} ms")


def report(title: str, milliseconds: list[float], blank: float) -> None:
    """Print the median and the 95th percentile of the times."""
    ordered = sorted(milliseconds)
    high = ordered[min(len(ordered) - 1, round(0.95 * len(ordered)) - 1)]
    middle = statistics.median(ordered)
    clicks = f"of {len(ordered)} clicks, blank frames {blank:.0f}"
    print(f"{title}: median {middle:.0f} ms, 95th percentile {high:.0f} ms {clicks}")


def grow(page: Any, more: int) -> None:
    """Click many times, and print how much memory, widgets and elements of the page have grown."""
    before = (*kernel(page)[:2], *heap(page))
    for _ in range(more // (2 * CHUNK)):
        page.evaluate(CYCLES, [[".hasim-act-kill", ".hasim-act-undo"], CHUNK])
    after = (*kernel(page)[:2], *heap(page))
    names = ("kernel MiB", "widgets", "page heap MiB", "page elements")
    grown = ", ".join(f"{name} {a:.0f} -> {b:.0f}" for name, a, b in zip(names, before, after, strict=True))
    print(f"after {more} more clicks: {grown}")


def kernel(page: Any) -> tuple[float, int, list[list[float]]]:
    """The kernel's memory in MiB, its number of widgets, and its steps since the last call.

    They are printed by the last cell of the notebook, which is run for this.
    """
    page.evaluate("""async () => {
      const notebook = window.jupyterapp.shell.currentWidget.content;
      notebook.activeCellIndex = notebook.widgets.length - 1;
      await window.jupyterapp.commands.execute('notebook:run-cell');
    }""")
    page.wait_for_function(browser.READY)
    page.wait_for_timeout(500)
    _, memory, widgets, steps = page.locator(".jp-OutputArea-output", has_text="KERNEL").last.inner_text().split()
    return float(memory), int(widgets), json.loads(steps)


def heap(page: Any) -> tuple[float, float]:
    """The page's JavaScript heap in MiB after a garbage collection, and its number of elements."""
    devtools = page.context.new_cdp_session(page)
    devtools.send("HeapProfiler.collectGarbage")
    used = devtools.send("Runtime.getHeapUsage")["usedSize"] / 2**20
    devtools.detach()
    return used, page.evaluate("() => document.querySelectorAll('*').length")


if __name__ == "__main__":
    main()
