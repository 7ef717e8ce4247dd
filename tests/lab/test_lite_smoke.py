"""Smoke test of a built site with the real libraries from Pyodide's CDN. The publishing workflow runs it."""

import os
from base64 import b64decode
from io import BytesIO
from pathlib import Path
from typing import Any

import pytest
from matplotlib.image import imread

from scripts import jupyterlite
from tests.lab.board_plots import check_first_failover_is_plotted

SITE = os.environ.get("HASIM_ONLINE_SITE", "")
pytestmark = pytest.mark.browser


def check_notebook_api(page: Any, lang: str) -> None:
    jupyterlite.run_cell(page, "import warnings; warnings.filterwarnings('error', 'Glyph .* missing')")
    jupyterlite.run_cell(
        page, f"from hasim import Session; smoke = Session('tutorial', lang={lang!r}); smoke.kill('httpd')"
    )
    pixels = imread(BytesIO(b64decode(jupyterlite.run_cell(page, "smoke.plot()")["image/png"])))
    assert min(pixels.shape[:2]) > 100
    assert pixels.std(axis=(0, 1)).max() > 0.01, "the image is blank"
    page.wait_for_selector(".jp-Cell.jp-mod-active .jp-RenderedImage img")
    assert "<td>httpd</td>" in jupyterlite.run_cell(page, "smoke.failcounts().reset_index()")["text/html"]
    assert jupyterlite.run_cell(page, "smoke.placement_graph().has_edge('httpd', 'node1')")["text/plain"] == "True"


@pytest.mark.exhaustive
def test_same_checks_pass_in_jupyterlab(lab_page: Any) -> None:
    """Keep the smoke test in sync with the API on machines without internet access."""
    lab_page.open_lab(lang="ja")
    check_notebook_api(lab_page.page, "ja")


@pytest.mark.skipif(not SITE, reason="not applicable: needs internet access and a built site in HASIM_ONLINE_SITE")
@pytest.mark.parametrize("lang", ["en", "ja"])
def test_site_displays_both_plots(page: Any, lang: str) -> None:
    with jupyterlite.serve_site(Path(SITE), isolated=False) as site:
        page.goto(f"{site.address}/live/lab/index.html?path={lang}/01-failover.ipynb")
        page.wait_for_selector(".hasim-diagram", timeout=240_000)
        check_first_failover_is_plotted(page)
        check_notebook_api(page, lang)
