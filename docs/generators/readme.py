"""Generate the lesson tables and images of the READMEs.

Run ``python -m docs.generators.readme`` to update the images.
"""

import re
import shutil
import tempfile
from collections.abc import Iterator
from io import BytesIO
from itertools import zip_longest
from pathlib import Path
from typing import Any

from PIL import Image

from hasim.course.lessons.compiled import LESSONS
from hasim.i18n import translate
from scripts import ROOT, browser

READMES = {"en": ROOT / "README.md", "ja": ROOT / "README.ja.md"}
IMAGES = ROOT / "docs" / "images"


def render_lessons(lang: str) -> Iterator[str]:
    """Yield the lines of the table of lessons. A title links to its notebook."""
    columns = [
        [
            f"{lesson.number}. [{lesson.title.render(lang)}](notebooks/{lang}/{lesson.name}.ipynb)"
            for lesson in LESSONS
            if lesson.is_core == is_core
        ]
        for is_core in (True, False)
    ]
    yield from (f"| {translate('course.core', lang)} | {translate('course.optional', lang)} |", "| :-- | :-- |")
    for core, optional in zip_longest(*columns, fillvalue=""):
        yield f"| {core} | {optional} |"


def save_example_plot(lang: str) -> None:
    """Run the README's first Python example and save its plot."""
    code, *_ = re.findall(r"(?ms)^```python\n(.*?)^```", READMES[lang].read_text(encoding="utf-8"))
    namespace: dict[str, Any] = {}
    exec(code, namespace)
    namespace["cluster"].plot().savefig(IMAGES / f"example-{lang}.png", dpi=100)


def save_screenshot(lang: str) -> None:
    """Run lesson 1 in JupyterLab up to the failover and save a screenshot and an animation."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        shutil.copytree(ROOT / "notebooks", folder / "work")
        with (
            browser.serve_lab(folder / "work", folder / "settings") as server,
            browser.open_page(folder / "chromium", 1366, 680) as page,
        ):
            page.emulate_media(reduced_motion="reduce")
            browser.open_notebook(page, server, f"{lang}/01-failover.ipynb")
            for kind in ("setup", "shell"):
                page.locator(f"[data-hasim-cell={kind}] .hasim-run").first.click()
                page.wait_for_selector(browser.PLOT)
            page.wait_for_selector(".hasim-card")
            browser.click(page, ".hasim-action-kill")
            page.locator(".hasim-stop[data-hasim-cell=question]").scroll_into_view_if_needed()
            page.locator(".hasim-card").get_by_role("button", name="node2", exact=True).click()
            page.wait_for_selector("[data-hasim-playing=false] .hasim-node[data-node=node2] [data-key=httpd]")
            page.wait_for_selector(browser.PLOT)
            page.wait_for_timeout(3000)  # Let the plot and the fonts load.
            page.screenshot(path=IMAGES / f"lesson-{lang}.png")
            record_what_if(page, IMAGES / f"what-if-{lang}.webp")


def record_what_if(page: Any, path: Path) -> None:
    """Open the What if panel, lower the threshold step by step, and save the Board as an animated image."""
    board = page.locator(".hasim-controls:visible")
    images = [board.screenshot()]
    for control in (".hasim-action-what_if", ".hasim-what-if [data-value='2']", ".hasim-what-if [data-value='1']"):
        page.click(control)
        page.wait_for_timeout(1500)
        page.wait_for_selector(".hasim-what-if-plot[aria-busy=false] svg")
        images.append(board.screenshot())
    first, *others = (Image.open(BytesIO(image)) for image in images)
    first.save(path, save_all=True, append_images=others, duration=[2000, 1500, 2000, 4500], lossless=True)


if __name__ == "__main__":
    for language in READMES:
        save_example_plot(language)
        save_screenshot(language)
