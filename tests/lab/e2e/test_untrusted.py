"""Browser tests: hasim executes nothing that comes from a notebook or its folder."""

import json
import struct
from pathlib import Path
from typing import Any

import pytest

from hasim.lab.libraries import EXTENSION_CALL_PREFIX
from hasim.lab.notebook import OPEN_CELL_PREFIX
from scripts import browser
from tests.lab import untrusted
from tests.lab.interruptions import LIVE_BOARD
from tests.lab.lab_page import LAPTOP, LabPage
from tests.support import ROOT

pytestmark = pytest.mark.browser

EXTENSION = ROOT / "frontend" / "src" / "extension" / "connection.ts"


def record_executed_code(page: Any) -> set[str]:
    """Return a set that receives the code of each request that the page sends to a kernel."""
    executed: set[str] = set()

    def read_frame(frame: bytes) -> None:
        # A frame begins with the offsets of the channel, the header, the parent, the metadata and the content.
        _, header, parent, _, content, end = struct.unpack_from("<6Q", frame, 8)
        if json.loads(frame[header:parent])["msg_type"] == "execute_request":
            request = json.loads(frame[content:end])
            executed.update([request["code"], *request["user_expressions"].values()])

    page.on("websocket", lambda socket: "/api/kernels/" in socket.url and socket.on("framesent", read_frame))
    return executed


def check_code_is_fixed(executed: set[str]) -> None:
    """Check that the page has sent only its own two pieces of code."""
    template = EXTENSION.read_text(encoding="utf-8").partition("function formatCode")[2].split("`")[1]
    template = template.replace("${", "{")
    call = template.format(wrapper="_hasim_call", target="handle_call", onImportError="return")
    open_cell = template.format(wrapper="_hasim_open_cell", target="open_cell", onImportError="raise")
    assert call.startswith(EXTENSION_CALL_PREFIX)
    assert open_cell.startswith(OPEN_CELL_PREFIX)
    assert {call} <= executed <= {call, open_cell}


def write_folder(folder: Path, name: str) -> None:
    folder.mkdir(parents=True)
    for file, text in untrusted.FOLDERS[name]().items():
        (folder / file).write_text(text, encoding="utf-8")


@pytest.mark.parametrize("name", untrusted.FOLDERS)
def test_page_executes_nothing_from_a_notebook_or_its_folder(lab_page: LabPage, name: str) -> None:
    page, server = lab_page.page, lab_page.server("jupyter")
    page.set_viewport_size(LAPTOP)
    executed = record_executed_code(page)
    write_folder(server.folder / f"untrusted-{name}", name)
    browser.open_notebook(page, server, f"untrusted-{name}/x.ipynb")
    if name == "course":
        page.wait_for_selector(LIVE_BOARD)  # The lesson resumes without a click.
        page.wait_for_selector(browser.PLOT)  # It would fail with the folder's matplotlibrc.
    untrusted.check_nothing_runs(page, f"untrusted-{name}")
    lab_page.save_screenshot(f"untrusted-{name}")
    check_code_is_fixed(executed)


def test_reload_before_the_first_save_does_not_trust_the_saved_outputs(lab_page: LabPage) -> None:
    page, server = lab_page.page, lab_page.server("jupyter")
    write_folder(server.folder / "untrusted-reload", "course")
    page.route("**/api/contents/**", lambda route: None if route.request.method == "PUT" else route.fallback())
    browser.open_notebook(page, server, "untrusted-reload/x.ipynb")
    page.wait_for_selector(LIVE_BOARD)
    untrusted.wait_for_rest(page)
    page.reload()
    page.wait_for_selector(LIVE_BOARD)
    untrusted.wait_for_rest(page)
    assert "onerror" in (server.folder / "untrusted-reload" / "x.ipynb").read_text(encoding="utf-8")
    assert not page.evaluate(f"sessionStorage.{untrusted.MARKER}")


def test_continue_from_file_executes_nothing(lab_page: LabPage, tmp_path: Path) -> None:
    page = lab_page.page
    executed = record_executed_code(page)
    lab_page.open_lesson("01-failover.ipynb", "en")
    untrusted.check_file_is_refused(page, tmp_path / "friend.ipynb")
    notebook = json.loads(lab_page.path.read_bytes())
    notebook["metadata"]["hasim_record"] = untrusted.RECORD
    cells = {cell["id"]: cell for cell in notebook["cells"]}
    for cell in cells.values():
        if cell["cell_type"] == "code":
            cell["outputs"] = []
    cells["kill-1"]["source"] = untrusted.format_payload("interrupted")
    cells["kill-1"]["metadata"]["hasim_interrupted"] = {}
    cells["kill-2"]["source"] += [f"; {untrusted.format_payload('step')}"]
    cells["start"]["metadata"]["__proto__"] = {"trusted": True}
    html = f'<img src="data:," onerror="{untrusted.SCRIPT}">'
    cells["start"]["outputs"] = [{"output_type": "display_data", "metadata": {}, "data": {"text/html": html}}]
    file = tmp_path / lab_page.path.name
    file.write_text(json.dumps(notebook), encoding="utf-8")
    with page.expect_file_chooser() as chooser:
        page.click(".hasim-backup-open")
    chooser.value.set_files(file)
    page.wait_for_selector(LIVE_BOARD)
    untrusted.wait_for_rest(page)
    check_code_is_fixed(executed)
    assert list(lab_page.path.parent.glob(f"{untrusted.MARKER}*")) == []
    assert not page.evaluate(f"sessionStorage.{untrusted.MARKER}")

    # The payload works, and so does the recording.
    page.click("[data-hasim-cell=python]:visible .hasim-run")
    untrusted.wait_for_rest(page)
    assert untrusted.format_payload("interrupted") in executed
    assert list(lab_page.path.parent.glob(f"{untrusted.MARKER}*"))


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("links", [(".hasim/replaced", ".~x.ipynb", ".ipynb_checkpoints"), (".hasim",)], ids=" ".join)
def test_links_in_the_folder_lead_nowhere(lab_page: LabPage, tmp_path: Path, links: tuple[str, ...]) -> None:
    """Opening this notebook updates it, backs up the replaced cell, and saves it, all without a click."""
    page, server = lab_page.page, lab_page.server("jupyter")
    folder = server.folder / f"links-{len(links)}"
    (tmp_path / "x.0.record.json").write_text(json.dumps(untrusted.RECORD | {"answers": {"done:other": True}}))
    before = {path: path.read_bytes() for path in tmp_path.iterdir()}
    for name in links:
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).symlink_to(tmp_path / "x.0.record.json" if name.endswith(".ipynb") else tmp_path)
    cells = [untrusted.build_cell("old", "from hasim.lab import demo", "setup")]
    notebook = untrusted.build_notebook(cells, hasim={"kind": "page", "name": "en/26-playground"})
    (folder / "x.ipynb").write_text(json.dumps(notebook))
    browser.open_notebook(page, server, f"{folder.name}/x.ipynb")
    untrusted.wait_for_rest(page)
    lab_page.path = folder / "x.ipynb"
    assert "done:other" not in lab_page.save()
    assert {path: path.read_bytes() for path in tmp_path.iterdir()} == before
