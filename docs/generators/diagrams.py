"""Record the cluster diagram for the documentation by running the lessons up to their key moments.

python -m docs.generators.diagrams docs/images [en|ja]
"""

import io
import json
import os
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import redirect_stdout
from pathlib import Path
from typing import Any, NamedTuple
from unittest.mock import patch

from PIL import Image

from hasim import Session
from hasim.course.lessons.notebooks import OPEN_NOTEBOOK
from hasim.i18n import LANGUAGES
from hasim.lab import Board, kernel
from hasim.lab.magics import shell
from hasim.lab.notebook import CELL
from hasim.lab.widgets.frontend_widget import STATIC
from scripts import ROOT, browser

SIZE = 640, 420
"""The size of the cluster view in pixels, about that of the side panel in a 1440 x 900 window."""
SCENE_SIZES = {"16-nodes": (640, 490)}
"""The scenes whose cards would scroll at that size."""

FRAME_INTERVAL_MS = 80
PAUSE_MS = 2000
ADVANCE_ANIMATIONS = """(elapsed) => {
  for (const animation of document.getAnimations()) {
    const time = animation.playState === "paused" ? animation.currentTime + elapsed : 0;
    animation.pause();
    if (time < animation.effect.getComputedTiming().endTime) animation.currentTime = time;
    else animation.finish();
  }
}"""
"""JavaScript that advances the CSS and script animations, which Playwright's clock does not control."""

RENDER_VIEW = """async ([source, traits]) => {
  const widget = await import(URL.createObjectURL(new Blob([source], { type: "text/javascript" })));
  Object.assign(window, { traits, listeners: {} });
  const model = { get: (name) => window.traits[name], on(event, call) { window.listeners[event] = call; }, off() {} };
  await widget.default.render({ model, el: document.body });
}"""
"""JavaScript that loads the standalone bundle and renders a view with a stub of the anywidget model."""

Traits = dict[str, Any]


class Moment(NamedTuple):
    """A point in a lesson to capture: the last animation frame of `cell` for which `matches` returns true."""

    lesson: str
    cell: str
    matches: Callable[[dict[str, Any]], bool] = lambda _: True


def has_watchdog_countdown(frame: dict[str, Any]) -> bool:
    """Return whether a watchdog is about to reset its node."""
    return any(fact["icon"] == "watchdog" and fact["countdown"] for facts in frame["facts"].values() for fact in facts)


def has_two_fencing_requests(frame: dict[str, Any]) -> bool:
    """Return whether two nodes are trying to fence each other."""
    return sum(item["phase"] == "pending" for item in frame["fencing"]) == 2


MOMENTS = {
    "failover": Moment("01-failover", "kill-3"),
    "scores": Moment("05-scores-and-constraints", "wish"),
    "quorum": Moment("07-quorum", "device-cut"),
    "fencing": Moment("08-fencing", "cut"),
    "fence-race": Moment("08-fencing", "cut", has_two_fencing_requests),
    "roles": Moment("12-clones", "crash"),
    "storage": Moment("16-storage", "cut"),
    "watchdog": Moment("17-watchdog", "unplug", has_watchdog_countdown),
    "links": Moment("18-links", "first"),
}
FAILOVER_CELLS = ("kill-1", "kill-2", "kill-3")


def run_cell(source: str, namespace: dict[str, Any]) -> None:
    """Run a lesson cell as a single animation, skipping its question and suppressing its output."""
    first, _, body = source.partition("\n")
    magic, _, arguments = first.partition(" ")
    if magic == "%%predict":
        run_cell(body, namespace)
        return
    with patch.object(CELL, "is_running", True), redirect_stdout(io.StringIO()):
        if magic.startswith("%%"):
            getattr(shell, magic.removeprefix("%%"))(arguments, body + "\n")
        else:
            exec(source, namespace)
        kernel.refresh_pending_boards()
    if kernel.CURRENT.view is not None:
        kernel.CURRENT.view.animator.finish()


def read_traits(matches: Callable[[dict[str, Any]], bool] = lambda _: True) -> Traits:
    """Return the traits of the current Board's cluster view, with its animation ending at the matching frame."""
    assert kernel.CURRENT.view is not None
    widget = kernel.CURRENT.view.cluster_widget
    data, frames = widget.view_data, widget.view_data["frames"]
    frame = [frame for frame in frames if matches(frame)][-1]
    if frame is not frames[-1]:
        data = data | {"frames": [frame], "summary": "", "moved": {}}
    return {"board": "docs", "view_data": data, "scores": widget.scores if frame is frames[-1] else None}


def run_lesson(moment: Moment, lang: str = "en") -> Traits:
    """Run a lesson up to a moment, and return the traits of its cluster view."""
    notebook = json.loads((ROOT / "notebooks" / lang / f"{moment.lesson}.ipynb").read_text(encoding="utf-8"))
    namespace: dict[str, Any] = {}
    # The lesson that ran before would otherwise decide the language.
    with patch.dict(os.environ, HASIM_LANG=lang, HASIM_PREDICT="off"), patch.object(OPEN_NOTEBOOK, "edition", None):
        for cell in notebook["cells"]:
            if cell["cell_type"] == "code":
                run_cell("".join(cell["source"]), namespace)
            if cell["id"] == moment.cell:
                return read_traits(moment.matches)
    raise ValueError(f"{moment.lesson} has no cell {moment.cell!r}")


def run_large_cluster(nodes: int, resources: int, lang: str = "en") -> Traits:
    """Power off one node of a large cluster, and return the traits of its cluster view."""
    kinds = ("web", "db", "app", "nfs", "mail")
    names = [f"{kinds[index % len(kinds)]}{index // len(kinds) + 1}" for index in range(resources)]
    lines = ["property stonith-enabled=false", "rsc_defaults resource-stickiness=100"]
    lines += [f"primitive {name} ocf:pacemaker:Dummy op monitor interval=10s" for name in names]
    hosts = [f"node{number + 1}" for number in range(nodes)]
    session = Session("two-servers", nodes=hosts, configure="\n".join(lines), lang=lang)
    session.settle()
    Board(session, autosave=False).power("node2", on=False)
    return read_traits()


def collect_scenes(lang: str) -> Iterator[tuple[str, Traits]]:
    """Yield the name and the traits of each screenshot."""
    for name, moment in MOMENTS.items():
        yield name, run_lesson(moment, lang)
    for nodes, resources in ((5, 20), (16, 100)):
        yield f"{nodes}-nodes", run_large_cluster(nodes, resources, lang)


def show_scene(page: Any, traits: Traits, size: tuple[int, int] = SIZE) -> None:
    """Render a cluster view that fills a page of the given size."""
    script, css = ((STATIC / name).read_text(encoding="utf-8") for name in ("widgets.js", "widgets.css"))
    page.set_viewport_size({"width": size[0], "height": size[1]})
    page.set_content(f'<style>{css}</style><body style="margin: 0; height: 100vh"></body>')
    page.evaluate(RENDER_VIEW, [script, traits | {"_hasim_view": "cluster_view"}])


def take_screenshot(page: Any) -> Image.Image:
    """Return an image of the page."""
    return Image.open(io.BytesIO(page.screenshot())).convert("RGB")


def record_animation(page: Any, scenes: list[Traits], path: Path) -> None:
    """Play the scenes in a page with a paused clock, and save them as an animated image."""
    show_scene(page, scenes[0])
    frames, durations = [], []
    for number, traits in enumerate(scenes, 1):
        page.evaluate(
            "(data) => { traits.view_data = data; listeners['change:view_data'](); }",
            traits["view_data"] | {"number": -number},  # Changing the number starts a new animation.
        )
        while page.locator("[data-hasim-playing=true]").count():
            page.evaluate(ADVANCE_ANIMATIONS, FRAME_INTERVAL_MS)
            frames.append(take_screenshot(page))
            durations.append(FRAME_INTERVAL_MS)
            page.clock.run_for(FRAME_INTERVAL_MS)
        for elapsed in (0, PAUSE_MS):
            page.evaluate(ADVANCE_ANIMATIONS, elapsed)
        frames.append(take_screenshot(page))
        durations.append(PAUSE_MS)
    durations[-1] *= 3
    # Reducing each channel to 16 levels halves the file size.
    frames = [frame.point(lambda level: round(level / 17) * 17) for frame in frames]
    frames[0].save(path, save_all=True, append_images=frames[1:], duration=durations, lossless=True, minimize_size=True)


def main() -> None:
    """Write one PNG file per scene, and the failover of lesson 1 as a WebP animation in each language."""
    folder, lang = Path(sys.argv[1]).resolve(), sys.argv[2] if len(sys.argv) > 2 else "en"
    with tempfile.TemporaryDirectory() as name:
        os.chdir(name)  # Boards save their sessions in the working directory.
        scenes = dict(collect_scenes(lang))
        failovers = {
            code: [run_lesson(Moment("01-failover", cell), code) for cell in FAILOVER_CELLS] for code in LANGUAGES
        }
        with browser.open_page(Path(name)) as page:
            page.emulate_media(reduced_motion="reduce")
            for scene, traits in scenes.items():
                show_scene(page, traits, SCENE_SIZES.get(scene, SIZE))
                image = take_screenshot(page).quantize(256, Image.Quantize.FASTOCTREE)
                image.save(folder / f"diagram-{scene}.png", optimize=True)
            for hours, (code, steps) in enumerate(failovers.items(), 1):
                with page.context.new_page() as recording:
                    recording.clock.pause_at(time.time() + 3600 * hours)  # The pages share one clock.
                    record_animation(recording, steps, folder / f"failover-{code}.webp")


if __name__ == "__main__":
    main()
