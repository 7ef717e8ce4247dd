"""Measure click latency and typing latency of the Board in JupyterLab, using Chromium.

python benchmarks/click_latency.py [--clicks N] [--memory N] [--tutorial]

Each action is timed on the tutorial cluster and on 16 nodes with 100 resources, and then undone. The time from the
click to the first changed frame is split into three phases: until the step starts in the kernel, until the kernel sends
the first frame, and until the page draws it. The baseline is a plain ipywidgets button that changes its label, which
measures one round trip to the kernel. The time from the click until the new plot is shown is reported separately, and
so is the time from a click on Next until the diagram and the plots have been painted.

Typing in the terminal is timed from the key press to the next render, and must not send messages to the kernel.
"""

import argparse
import statistics
import sys
import tempfile
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from scripts import browser

WARM_UP_CLICKS = 1
ACTIONS = ("kill", "power-off", "standby")
UNDO_BUTTON = ".hasim-action-undo"
LARGE_CLUSTER_CELL = """\
from hasim import Session
from hasim.lab import Board

lines = [f"primitive r{index} ocf:pacemaker:Dummy op monitor interval=10s" for index in range(100)]
lines.append("property stonith-enabled=false")
session = Session.from_config("\\n".join(lines), nodes=[f"node{index}" for index in range(1, 17)])
board = Board(session)
board
"""
CLUSTERS = {"tutorial": (browser.BOARD, 50), "16 nodes, 100 resources": (LARGE_CLUSTER_CELL, 250)}
"""Maps each cluster name to the cell that creates it and its target median latency in milliseconds."""
TRACE_CELL = """\
import gc, re, time
from ipywidgets.widgets import widget

steps = []

def trace_step(*args, run_step=board.controller.run_step, **kwargs):
    steps.append([time.time() * 1000])
    run_step(*args, **kwargs)

def trace_send(message, buffers=None, send=board.view.cluster_widget._send):
    send(message, buffers)
    if steps and "view_data" in message.get("state", ()):
        steps[-1].append(time.time() * 1000)

def measure_memory():
    gc.collect()
    pss = int(re.search(r"^Pss: *([0-9]+)", open("/proc/self/smaps_rollup").read(), re.M)[1]) / 1024
    return pss, len(widget._instances)

board.controller.run_step = trace_step
board.view.cluster_widget._send = trace_send
"""
"""Kernel code that records when each step starts and sends its frames, in milliseconds since the epoch."""
WATCH_ECHO = """(screen) => {
  const kernel = window.jupyterapp.shell.currentWidget.sessionContext.session.kernel;
  const echo = window.echo = { times: [], messages: 0 };
  let pressed = 0;
  window.addEventListener('keydown', (event) => { pressed = event.timeStamp; }, true);
  screen.xterm.onRender(() => {
    if (pressed) echo.times.push(performance.now() - pressed);
    pressed = 0;
  });
  kernel.anyMessage.connect((_, { direction }) => { if (direction === 'send') echo.messages++; });
}"""
"""JavaScript that records the delay from each key press to the next render, and counts messages to the kernel."""
BASELINE_CELL = """\
import ipywidgets

baseline = ipywidgets.Button(description="0").add_class("baseline")
baseline.on_click(lambda _: setattr(baseline, "description", str(int(baseline.description) + 1)))
baseline
"""
CLICK_BASELINE = """(button) => new Promise((resolve) => {
  const before = button.textContent, start = performance.now();
  const poll = () => button.textContent === before ? requestAnimationFrame(poll) : resolve(performance.now() - start);
  button.click();
  requestAnimationFrame(poll);
})"""
WATCH_PLOT = """(plot) => {
  window.plotTime = null;
  new MutationObserver((_, observer) => {
    window.plotTime = performance.timeOrigin + performance.now();
    observer.disconnect();
  }).observe(plot, { childList: true });
}"""
"""JavaScript that records when the plot is next replaced, in milliseconds since the epoch."""
CLICK_NEXT = """(button) => new Promise((resolve, reject) => {
  const start = performance.now();
  button.click();
  if (document.querySelector('.hasim-plot').ariaBusy !== 'false') reject(new Error('the plots did not follow'));
  requestAnimationFrame(() => setTimeout(() => resolve(performance.now() - start)));
})"""
REACTION_TIME_MS = 250
"""The pause before each click, which mimics a user. The page may still be painting the previous change."""
CLICK_REPEATEDLY = """async ([buttons, times]) => {
  const animation = () => document.querySelector('.hasim-cluster-view').dataset.hasimAnimation;
  const until = (predicate) => new Promise((resolve) => {
    const poll = () => { const found = predicate(); if (found) resolve(found); else setTimeout(poll, 4); };
    poll();
  });
  for (let index = 0; index < times * buttons.length; index++) {
    const name = buttons[index % buttons.length];
    const button = await until(() => document.querySelector(name + ':not([disabled])'));
    const before = animation();
    button.click();
    await until(() => animation() !== before);
  }
}"""
"""JavaScript that clicks the buttons in turn, each as soon as the result of the previous click is shown."""
BATCH_SIZE = 50


def main() -> None:
    """Start JupyterLab and a browser, and measure each cluster in a separate notebook."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--clicks", type=int, default=12, help="clicks per action (a third as many on 16 nodes)")
    parser.add_argument("--memory", type=int, default=0, help="additional clicks for measuring memory growth")
    parser.add_argument("--tutorial", action="store_true", help="leave out the large cluster")
    args = parser.parse_args()
    clusters = {"tutorial": CLUSTERS["tutorial"]} if args.tutorial else CLUSTERS
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        (folder / "work").mkdir()
        with (
            browser.serve_lab(folder / "work", folder / "settings") as server,
            browser.open_page(folder / "chromium", 1366, 680) as page,
        ):
            for index, (title, (cell, target)) in enumerate(clusters.items()):
                browser.write_notebook(server.folder / "en" / f"{index}.ipynb", cell, TRACE_CELL, BASELINE_CELL)
                browser.open_notebook(page, server, f"en/{index}.ipynb")
                browser.run_all(page)
                page.wait_for_selector(browser.PLOT)
                print(f"{title} (target: a median of at most {target} ms)")
                baseline = time_baseline(page, args.clicks)
                clicks = max(1, args.clicks // 3) if cell is LARGE_CLUSTER_CELL else args.clicks
                times = [ms for action in ACTIONS for ms in time_action(page, action, clicks, baseline)]
                print(f"  {'all clicks':10} median {statistics.median(times):4.0f} ms")
                time_next(page, clicks)
                if args.memory and cell is not LARGE_CLUSTER_CELL:
                    measure_growth(page, args.memory)
                time_echo(page)
                page.goto("about:blank")
                browser.shut_down_kernels(server)


def time_baseline(page: Any, clicks: int) -> float:
    """Print and return the median time of a click on the plain button."""
    timings = []
    for _ in range(clicks):
        page.wait_for_timeout(REACTION_TIME_MS)
        timings.append(page.locator(".baseline").evaluate(CLICK_BASELINE))
    median: float = statistics.median(timings)
    print(f"  {'baseline':10} median {median:4.0f} ms, maximum {max(timings):4.0f} ms of {clicks}")
    return median


def click_action(page: Any, action: str) -> dict[str, float]:
    """Click Kill, Undo, or an item in node1's menu, skip the animation, and return the timings."""
    button = f".hasim-action-{action}"
    if action not in ("kill", "undo"):
        page.click("[data-hasim-selection='node:node1']")
        button = f"[data-hasim-menu-item='{action}']"
    page.wait_for_selector(button)
    page.wait_for_timeout(REACTION_TIME_MS)
    page.locator(".hasim-plot-image").evaluate(WATCH_PLOT)
    timings = browser.click(page, button, skip=True)
    return timings | {"plot": page.wait_for_function("window.plotTime").json_value() - timings["at"]}


def time_action(page: Any, action: str, clicks: int, baseline: float) -> list[float]:
    """Time an action and its undo, print a summary, and return all times.

    The kernel and the page are idle before each click.
    """
    timings = []
    for index in range(2 * (WARM_UP_CLICKS + clicks)):
        timings.append(click_action(page, "undo" if index % 2 else action))
        page.wait_for_function(browser.READY)
        page.wait_for_selector(browser.PLOT)
    steps = browser.evaluate_in_kernel(page, f"[step[:2] for step in steps[-{2 * clicks}:]]")
    timings = timings[2 * WARM_UP_CLICKS :]
    report(action, timings[::2], steps[::2], baseline)
    report("  undo", timings[1::2], steps[1::2], baseline)
    return [timing["ms"] for timing in timings]


def report(title: str, clicks: list[dict[str, float]], steps: list[list[float]], baseline: float) -> None:
    """Print the median, the maximum, the ratio to the baseline, and the medians of the phases and the plot."""
    rows = [
        (click["ms"], start - click["at"], sent - start, click["at"] + click["ms"] - sent)
        for click, (start, sent) in zip(clicks, steps, strict=True)
    ]
    total, before, within, after = map(statistics.median, zip(*rows, strict=True))
    plot = statistics.median(click["plot"] for click in clicks)
    print(
        f"  {title:10} median {total:4.0f} ms, maximum {max(rows)[0]:4.0f} ms of {len(rows)}, "
        f"{total / baseline:.1f} times the baseline "
        f"(request {before:.0f}, kernel {within:.0f}, render {after:.0f}), "
        f"blank frames {sum(click['blank'] for click in clicks):.0f}, "
        f"plot {plot:.0f} ms, {plot / baseline:.1f} times the baseline",
        flush=True,
    )


def time_next(page: Any, clicks: int) -> None:
    """Step through the events of a failover, and print the time per event."""
    click_action(page, "standby")
    timings = []
    for _ in range(clicks):
        page.wait_for_timeout(REACTION_TIME_MS)
        timings.append(page.locator(".hasim-step-next").evaluate(CLICK_NEXT))
    print(f"  {'next':10} median {statistics.median(timings):4.0f} ms, maximum {max(timings):4.0f} ms of {clicks}")
    click_action(page, "undo")


def time_echo(page: Any) -> None:
    """Type a line in the terminal and print the time until each character is rendered."""
    page.click(".hasim-action-terminal")
    pane = page.locator(".hasim-terminal[data-hasim-mode=prompt]:has(.xterm)").first
    pane.locator(".hasim-terminal-input").focus()
    page.wait_for_function(browser.READY)
    pane.locator(".hasim-terminal-screen").evaluate(WATCH_ECHO)
    page.keyboard.type("crm resource status httpd", delay=80)
    echo = page.evaluate("window.echo")
    print(
        f"  {'typing':10} median {statistics.median(echo['times']):4.0f} ms, maximum {max(echo['times']):4.0f} ms "
        f"of {len(echo['times'])}, messages to the kernel {echo['messages']}"
    )


def measure_growth(page: Any, clicks: int) -> None:
    """Click repeatedly, and print the growth in memory, widgets, and DOM elements."""
    before = (*browser.evaluate_in_kernel(page, "measure_memory()"), *measure_heap(page))
    for _ in range(clicks // (2 * BATCH_SIZE)):
        page.evaluate(CLICK_REPEATEDLY, [[".hasim-action-kill", UNDO_BUTTON], BATCH_SIZE])
    after = (*browser.evaluate_in_kernel(page, "measure_memory()"), *measure_heap(page))
    names = ("kernel MiB", "widgets", "page heap MiB", "page elements")
    growth = ", ".join(f"{name} {a:.0f} -> {b:.0f}" for name, a, b in zip(names, before, after, strict=True))
    print(f"  after {clicks} more clicks: {growth}")


def measure_heap(page: Any) -> tuple[float, float]:
    """Return the page's JavaScript heap size in MiB after garbage collection, and the number of DOM elements."""
    devtools = page.context.new_cdp_session(page)
    devtools.send("HeapProfiler.collectGarbage")
    used = devtools.send("Runtime.getHeapUsage")["usedSize"] / 2**20
    devtools.detach()
    return used, page.evaluate("() => document.querySelectorAll('*').length")


if __name__ == "__main__":
    main()
