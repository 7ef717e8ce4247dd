"""Browser tests for slow computers, interrupted connections, failing views, and pages without the extension."""

from typing import Any

import pytest

from scripts import browser
from tests.lab.lab_page import KERNEL_STATE, SHOWS_STATE, LabPage

pytestmark = pytest.mark.browser

CPU_SLOWDOWN = 2
SLOW_LINK = {"offline": False, "latency": 100, "downloadThroughput": 5_000_000, "uploadThroughput": 5_000_000}
STALL_AFTER_EACH_IMPORT = """{
  const create = URL.createObjectURL;
  URL.createObjectURL = (blob) => {
    if (blob.type === "text/javascript") for (const end = Date.now() + 2100; Date.now() < end; );
    return create(blob);
  };
}"""
"""JavaScript that freezes the page while a widget loads its code, for longer than anywidget waits."""


def check_kill_reaches_board(page: Any) -> None:
    """Click Kill, and wait until the diagram shows the kernel's new state and the plots have been drawn."""
    before = browser.evaluate_in_kernel(page, KERNEL_STATE)
    page.click(".hasim-action-kill:visible")
    [(title, time)] = after = browser.evaluate_in_kernel(page, KERNEL_STATE)
    assert after != before
    page.wait_for_function(SHOWS_STATE, arg=[title, time, True, "false"])
    page.wait_for_selector(f"{browser.PLOT}:visible")


def check_terminal_works(page: Any, name: str) -> None:
    page.locator(".hasim-terminal-slot [data-hasim-mode=prompt] .xterm").click()
    page.keyboard.insert_text(f"touch {name}")
    page.keyboard.press("Enter")
    page.wait_for_function(
        "(text) => JSON.stringify(window.jupyterapp.shell.currentWidget.model.metadata).includes(text)",
        arg=f"touch {name}",
    )


@pytest.mark.exhaustive
def test_lesson_exercise_incident_and_reload_on_slow_laptop(lab_page: LabPage) -> None:
    page = lab_page.page
    page.set_viewport_size({"width": 1366, "height": 680})
    page.add_init_script(STALL_AFTER_EACH_IMPORT)
    devtools = page.context.new_cdp_session(page)
    devtools.send("Emulation.setCPUThrottlingRate", {"rate": CPU_SLOWDOWN})
    devtools.send("Network.enable")
    devtools.send("Network.emulateNetworkConditions", SLOW_LINK)
    lab_page.open_lesson("01-failover.ipynb", "en")
    lab_page.run_cell("start")
    check_kill_reaches_board(page)

    lab_page.add_cell("exercise('failover/bring-back')")
    browser.run_lab_command(page, "notebook:run-cell")
    check_kill_reaches_board(page)

    lab_page.add_cell("from hasim.lab import incident; incident('no-failover', seed=0)")
    page.wait_for_selector(".hasim-investigating:visible")
    check_terminal_works(page, "before")

    lab_page.save()
    page.reload()
    page.wait_for_selector(".hasim-investigating:visible")
    check_terminal_works(page, "after")
    page.locator(".hasim-dock-bar").get_by_role("button", name="Lesson").click()
    check_kill_reaches_board(page)


@pytest.mark.exhaustive
def test_board_catches_up_after_lost_messages(lab_page: LabPage) -> None:
    page, sockets, link = lab_page.page, [], {"drops": False}

    def forward(socket: Any) -> None:
        sockets.append(socket)
        socket.connect_to_server().on_message(lambda message: link["drops"] or socket.send(message))

    page.route_web_socket("**/api/kernels/**", forward)
    lab_page.open_lab()
    page.wait_for_selector(browser.PLOT)
    link["drops"] = True
    page.click(".hasim-action-kill")
    page.wait_for_timeout(2000)
    link["drops"] = False
    for socket in tuple(sockets):
        socket.close(code=4000)
    lab_page.wait_for_resource("httpd", "node1", "1/3")
    check_kill_reaches_board(page)


@pytest.mark.exhaustive
def test_failed_view_says_so_and_recovers_with_next_state(lab_page: LabPage) -> None:
    lab_page.open_lab()
    lab_page.wait_for_board()
    lab_page.add_cell("view = board.view.cluster_widget; view.view_data = {**view.view_data, 'frames': [{}]}")
    lab_page.page.wait_for_selector(".hasim-retry")
    lab_page.save_screenshot("failed-view")
    check_kill_reaches_board(lab_page.page)
    lab_page.errors[:] = [error for error in lab_page.errors if not error.startswith("A hasim view failed")]


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    "action", ["shutdown()", "session.kernel.requestExecute({code: 'import os; os._exit(1)'})"], ids=["stop", "crash"]
)
def test_board_without_kernel_looks_disconnected_and_can_be_restored(lab_page: LabPage, action: str) -> None:
    page = lab_page.page
    lab_page.open_lab()
    check_kill_reaches_board(page)
    page.evaluate(f"() => void window.jupyterapp.shell.currentWidget.sessionContext.{action}")
    page.wait_for_selector(".hasim-disconnected [inert] .hasim-action-kill")
    if "_exit" in action:
        page.click(".jp-Dialog .jp-mod-accept")
        lab_page.errors[:] = [error for error in lab_page.errors if "Canceled future" not in error]  # The test's own.
    lab_page.resume_by_hand()
    lab_page.wait_for_resource("httpd", "node1", "1/3")
    check_kill_reaches_board(page)


@pytest.mark.exhaustive
def test_anywidget_renders_board_for_kernel_without_extension(lab_page: LabPage) -> None:
    lab_page.remove_extension()
    lab_page.open_lab()
    assert browser.evaluate_in_kernel(lab_page.page, "board.view.cluster_widget._model_module") == "anywidget"
    check_kill_reaches_board(lab_page.page)


@pytest.mark.exhaustive
def test_opening_notebook_imports_nothing_from_its_folder(lab_page: LabPage) -> None:
    jupyter = lab_page.server("jupyter")
    folder = jupyter.folder / "submissions"
    browser.write_notebook(folder / "ann.ipynb", browser.BOARD)
    for name in ("hasim", "ipywidgets", "elementpath"):
        (folder / f"{name}.py").write_text("open('imported', 'w').close()")
    browser.open_notebook(lab_page.page, jupyter, "submissions/ann.ipynb")
    assert browser.evaluate_in_kernel(lab_page.page, "'hasim.lab.page' in __import__('sys').modules")
    assert not (folder / "imported").exists()
