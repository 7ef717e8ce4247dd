"""Browser tests for the layout and keyboard handling of full-screen lectures."""

from collections import Counter
from itertools import cycle
from typing import Any

import pytest

from hasim.lab.lesson.demo import list_demos
from scripts import browser
from tests.lab.lab_page import IS_COMPLETELY_VISIBLE

pytestmark = pytest.mark.browser

PROJECTOR = {"width": 1280, "height": 720}
MIN_FONT_SIZE_PX = 20

FIND_CLIPPED_ELEMENTS = """async (smallest) => {
  const paint = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
  await paint();
  await paint();
  const board = [...document.querySelectorAll(".hasim-large")].find((each) => each.clientHeight);
  const cut = [];
  const all = (selector) => [...board.querySelectorAll(selector)].filter((each) => each.offsetParent);
  const within = (each, frame) => {
    const a = each.getBoundingClientRect(), b = frame.getBoundingClientRect();
    return a.top >= b.top - 1 && a.left >= b.left - 1 && a.bottom <= b.bottom + 1 && a.right <= b.right + 1;
  };
  const look = () => {
    const elements = all(".hasim-node, .hasim-resource, .hasim-client, .hasim-device, .hasim-restriction, "
      + ".hasim-inactive-resource, .hasim-node-state, .hasim-resource-note");
    cut.push(...elements.filter((each) => !within(each, board.querySelector(".hasim-viewport"))));
    cut.push(...all(".hasim-note, .hasim-caption, .hasim-viewport, .hasim-lecture button")
      .filter((each) => !within(each, board)));
    cut.push(...all(".hasim-previous-node").filter((each) => !within(each, each.closest(".hasim-node"))));
    cut.push(...all(".hasim-node-name, .hasim-resource-id").filter((each) => each.scrollWidth > each.clientWidth));
    // A busy plot may still have the image for its previous size.
    const boxes = ".hasim-caption, .hasim-node-body, .hasim-node-footer, .hasim-inactive, .hasim-plot[aria-busy=false]";
    cut.push(...all(boxes).filter(
      (each) => getComputedStyle(each).overflowY !== "visible" && each.scrollHeight > each.clientHeight + 2));
    const texts = document.createTreeWalker(board, NodeFilter.SHOW_TEXT);
    while (texts.nextNode()) {
      const { data, parentElement: parent } = texts.currentNode, { a, b } = parent.getScreenCTM?.() ?? { a: 1, b: 0 };
      const size = parseFloat(getComputedStyle(parent).fontSize) * Math.hypot(a, b);
      if (data.trim() && parent.getBoundingClientRect().width > 1 && size && size < smallest - 0.1) cut.push(parent);
    }
  };
  look();
  cut.push(...all(".hasim-on-script :is(.hasim-output, .hasim-log, .hasim-log > samp)").filter(
    (each) => getComputedStyle(each).overflowY === "auto" && each.scrollHeight > each.clientHeight + 2));
  do {
    board.querySelector(".hasim-step-next").click();
    await paint();  // If the cards have grown, the plot learns its new size only now.
    look();
  } while (board.querySelector(".hasim-step-counter").textContent.includes("/"));
  const names = new Set(cut.map((each) => each.textContent));
  // A crowded diagram may displace the plot, but the output of a command must not.
  if (all(".hasim-log").length && !all(".hasim-plots-pane").length) names.add("the plot");
  return [board.clientWidth === innerWidth && board.clientHeight === innerHeight, ...names];
}"""
LIST_PLOT_TEXTS = """() => [...document.querySelectorAll(".hasim-fullscreen .hasim-plot text")]
  .filter((each) => each.checkVisibility({ opacityProperty: true, visibilityProperty: true }))
  .map((each) => each.textContent)"""
OPEN_NOTEBOOK = "async (path) => { await window.jupyterapp.commands.execute('docmanager:open', { path }); }"


def kill_until_both_nodes_give_up(lab_page: Any) -> list[str]:
    """Click Kill six times, and return a message for each screen that clips something or omits a fail count."""
    page = lab_page.page
    expected: Counter[str] = Counter()
    found = []
    for number, fail_count in enumerate("123123", 1):
        previous_texts = page.evaluate(LIST_PLOT_TEXTS)
        browser.click(page, ".hasim-fullscreen .hasim-action-kill", skip=True)
        page.wait_for_function(f"(texts) => String(({LIST_PLOT_TEXTS})()) !== String(texts)", arg=previous_texts)
        page.wait_for_selector(f".hasim-fullscreen {browser.PLOT}")
        expected[fail_count] += 1
        missing = expected - Counter(page.evaluate(LIST_PLOT_TEXTS))
        filled, *cut = page.evaluate(FIND_CLIPPED_ELEMENTS, MIN_FONT_SIZE_PX)
        if missing or cut or not filled:
            found.append(f"kill {number}: {filled=}, {cut=}, missing={sorted(missing.elements())}")
    return found


def test_projector_shows_every_fail_count_and_captures_keyboard_until_escape(lab_page: Any) -> None:
    page, keys = lab_page.page, lab_page.page.keyboard
    page.set_viewport_size(PROJECTOR)
    lab_page.open_lab("1 + 1", "2 + 2")
    lab_page.add_cell("from hasim.lab import demo\nboard = demo('01-failover')\nboard")
    page.wait_for_selector(".hasim-fullscreen .hasim-diagram")
    for key in "dd":
        keys.press(key)
    keys.press("w")
    lab_page.wait_for_text(".hasim-why", "runs on")
    lab_page.save_screenshot("projector-why")
    keys.press("Escape")
    page.wait_for_selector(".hasim-why", state="hidden")
    keys.press("PageDown")
    page.wait_for_selector(".hasim-fullscreen .hasim-note")
    page.wait_for_selector(f".hasim-fullscreen {browser.PLOT}")
    view = page.locator(".hasim-fullscreen .hasim-cluster-view")
    view.focus()  # as when the button that had the focus is hidden
    assert view.evaluate("(view) => getComputedStyle(view).outlineStyle") == "none"
    keys.press("Tab")
    keys.press("Shift+Tab")
    assert view.evaluate("(view) => getComputedStyle(view).outlineStyle") != "none"
    problems = kill_until_both_nodes_give_up(lab_page)
    lab_page.save_screenshot("projector")
    assert "Placement" in page.evaluate(LIST_PLOT_TEXTS)
    assert not page.locator(".hasim-plot-switch").is_visible()
    keys.press("Escape")
    page.wait_for_selector(".hasim-fullscreen", state="detached")
    assert page.locator(".jp-Notebook .jp-CodeCell").count() == 3
    page.click(".jp-Notebook .cm-content >> nth=0")  # The notebook accepts input again.
    page.wait_for_selector(".jp-Notebook .cm-focused")
    assert problems == []


OWN_CLUSTER = """from hasim import Cluster
from hasim.lab import Board
cluster = Cluster(["db-prod-01", "db-prod-02", "db-prod-03"])
for name in ("postgresql-primary", "fs_pgdata_volume", "vip_webfront"):
    cluster.add_resource(name, migration_threshold=3)
cluster.add_group("grp_database", ["fs_pgdata_volume", "postgresql-primary"])
cluster.move("grp_database", "db-prod-03")
cluster.kill("postgresql-primary")
board = Board(cluster)
board.large = True
board"""
LIST_CUT_CONTROLS = """() => [...document.querySelectorAll(".hasim-large .hasim-toolbar :is(button, select)")]
  .filter((each) => {
    const shown = each.getBoundingClientRect().width;
    each.style.minWidth = "max-content";
    const needed = each.getBoundingClientRect().width;
    each.style.minWidth = "";
    return needed > shown + 1;
  }).map((each) => each.textContent)"""


@pytest.mark.exhaustive
def test_long_names_are_whole_on_a_projector(lab_page: Any) -> None:
    page = lab_page.page
    page.set_viewport_size(PROJECTOR)
    lab_page.open_lab(OWN_CLUSTER)
    page.wait_for_selector(f".hasim-fullscreen {browser.PLOT}")
    assert page.locator(".hasim-fullscreen .hasim-resource-id", has_text="postgresql-primary").is_visible()
    assert page.locator(".hasim-fullscreen .hasim-node.overflowing").count() == 0
    assert page.evaluate(LIST_CUT_CONTROLS) == page.evaluate(FIND_OBSCURED_CONTROLS) == []
    assert not any("…" in text for text in page.evaluate(LIST_PLOT_TEXTS))


MOVE_BETWEEN_LONG_NAMES = """from hasim import Cluster
from hasim.lab import Board
cluster = Cluster([f"erp-prod-tokyo-0{number}" for number in range(1, 6)])
cluster.add_resource("web")
cluster.move("web", "erp-prod-tokyo-02")
board = Board(cluster)
board.large = True
board"""


@pytest.mark.exhaustive
def test_origin_of_a_move_stays_within_its_card(lab_page: Any) -> None:
    page = lab_page.page
    page.set_viewport_size(PROJECTOR)
    lab_page.open_lab(MOVE_BETWEEN_LONG_NAMES)
    lab_page.wait_for_text(".hasim-fullscreen .hasim-previous-node", "erp-prod-tokyo-01")
    assert page.evaluate(FIND_CLIPPED_ELEMENTS, MIN_FONT_SIZE_PX) == [True]


FAILOVER_OF_A_FULL_CARD = """from hasim import Cluster
from hasim.lab import Board
cluster = Cluster([f"rhel9-node{number}" for number in range(1, 5)])
names = ["fs_pgdata_volume", "postgresql-primary", "vip_webfront", "ipaddr-replication"]
for name in names:
    cluster.add_resource(name, migration_threshold=1)
cluster.add_group("grp_database", names)
cluster.kill("postgresql-primary")
board = Board(cluster)
board.large = True
board"""


@pytest.mark.exhaustive
def test_full_card_does_not_scroll_at_any_event(lab_page: Any) -> None:
    page = lab_page.page
    page.set_viewport_size(PROJECTOR)
    lab_page.open_lab(FAILOVER_OF_A_FULL_CARD)
    page.wait_for_selector(f".hasim-fullscreen {browser.PLOT}")
    assert page.evaluate(FIND_CLIPPED_ELEMENTS, MIN_FONT_SIZE_PX) == [True]


@pytest.mark.exhaustive
def test_projector_does_not_cover_another_notebook(lab_page: Any) -> None:
    page = lab_page.page
    lab_page.open_lab("from hasim.lab import demo")
    open_demo(lab_page, "01-failover", "en")
    folder = lab_page.server("jupyter").folder
    browser.write_notebook(folder / "beside-a-demo.ipynb", "1 + 1")
    page.evaluate(OPEN_NOTEBOOK, "beside-a-demo.ipynb")
    page.wait_for_selector(".hasim-fullscreen", state="detached")
    page.click(".jp-Notebook:visible .cm-content")
    page.wait_for_selector(".jp-Notebook .cm-focused")
    page.click(f".lm-TabBar-tab:has-text('{lab_page.path.name}')")
    page.wait_for_selector(".hasim-fullscreen .hasim-diagram")


FIND_OBSCURED_CONTROLS = """() => {
  const controls = [...document.querySelectorAll(".hasim-large :is(.hasim-toolbar, .hasim-lecture) > *")];
  return controls.filter((each) => {
    if (!each.offsetParent) return false;
    const text = document.createRange();
    text.selectNodeContents(each.querySelector(".widget-html-content") ?? each);
    const { left, right, top, height } = (each.matches(".widget-html") ? text : each).getBoundingClientRect();
    return [left + 2, right - 2].some((x) => !each.contains(document.elementFromPoint(x, top + height / 2)));
  }).map((each) => each.textContent);
}"""


@pytest.mark.exhaustive
@pytest.mark.parametrize("lang", ["ja", "en"])
def test_presenter_can_improvise(lab_page: Any, lang: str) -> None:
    page, keys = lab_page.page, lab_page.page.keyboard
    page.set_viewport_size(PROJECTOR)
    lab_page.open_lab("from hasim.lab import demo")
    open_demo(lab_page, "01-failover", lang)
    page.press(".hasim-action-resource select", "PageDown")
    page.wait_for_selector(".hasim-plot [data-gid=lane]", state="attached")  # Only the timeline has one.
    note = page.inner_text(".hasim-note")
    page.click(".hasim-action-kill")
    page.wait_for_selector(".hasim-note", state="detached")
    page.wait_for_selector(".hasim-lecture-resume")
    for size in ({"width": 1024, "height": 768}, {"width": 1920, "height": 1200}, PROJECTOR):
        page.set_viewport_size(size)
        assert page.evaluate(FIND_OBSCURED_CONTROLS) == []
    lab_page.save_screenshot(f"projector-detour-{lang}")
    for _ in range(2):
        page.click(".hasim-action-terminal")
        page.wait_for_selector(".hasim-terminal-input:focus", state="attached")
        page.click(".hasim-terminal-close:visible")
        page.wait_for_selector(".hasim-terminal", state="detached")
    keys.type("m-")  # As a shortcut, the hyphen would end the presentation.
    page.wait_for_selector(".xterm .hasim-terminal-input:focus", state="attached")
    keys.press("Backspace")
    page.click(".hasim-action-undo")
    lab_page.wait_for_text(".hasim-note", note)
    keys.type("crm_mon -1\n")
    lab_page.wait_for_text(".hasim-terminal-log", "Current DC")
    page.click(".hasim-action-more")
    page.wait_for_selector(".hasim-menu-large")
    assert page.evaluate(FIND_OBSCURED_CONTROLS) == []
    lab_page.save_screenshot(f"projector-terminal-{lang}")


@pytest.fixture(scope="class")
def notebook(shared_lab_page: Any) -> Any:
    """An open notebook that has imported `demo`."""
    shared_lab_page.open_lab("from hasim.lab import demo")
    return shared_lab_page


def open_demo(lab_page: Any, name: str, lang: str) -> None:
    """Show a demo in place of the previous one, and wait until it accepts keys."""
    page = lab_page.page
    lab_page.add_cell(f"board = demo({name!r}, lang={lang!r})\nboard")
    # The previous Board may still be on the screen, and the key listener is a widget that loads separately.
    board = f".hasim-fullscreen .hasim-{browser.evaluate_in_kernel(page, 'board.view.name')}"
    page.wait_for_selector(f"{board} .hasim-diagram:visible")
    page.wait_for_selector(f"{board} .hasim-action-more[aria-haspopup]", state="attached")


def press_and_wait(page: Any, key: str, expression: str) -> Any:
    """Press a key, wait until the value of a kernel expression changes, and return the new value."""
    before = browser.evaluate_in_kernel(page, expression)
    page.keyboard.press(key)
    for _ in range(600):  # The key press and the query use separate channels.
        if (after := browser.evaluate_in_kernel(page, expression)) != before:
            return after
        page.wait_for_timeout(100)
    raise AssertionError(f"{expression} is still {before} after pressing {key}")


def present_remaining_scenes(lab_page: Any, label: str) -> list[str]:
    """Press Page Down until the demo ends, and return a message for each scene that does not fit."""
    page, progress = lab_page.page, "(board.controller.lecture.position, board.hidden)"
    last = browser.evaluate_in_kernel(page, "len(board.controller.lecture.scenes)")
    position, hidden = browser.evaluate_in_kernel(page, progress)
    found = []
    while hidden or position < last:
        position, hidden = press_and_wait(page, "PageDown", progress)
        filled, *cut = page.evaluate(FIND_CLIPPED_ELEMENTS, MIN_FONT_SIZE_PX)
        if cut or not filled:
            found.append(f"scene {position}, {hidden=}: {filled=}, {cut=}")
            lab_page.save_screenshot(f"projector-{label}-{position}")
    return found


@pytest.mark.exhaustive
def test_card_of_an_outage_is_not_cut_off_by_the_low_timeline(lab_page: Any) -> None:
    page = lab_page.page
    page.set_viewport_size(PROJECTOR)
    lab_page.open_lab("from hasim.lab import demo")
    open_demo(lab_page, "01-failover", "en")
    browser.click(page, ".hasim-fullscreen .hasim-action-kill", skip=True)
    page.click(".hasim-fullscreen .hasim-outage")
    lab_page.save_screenshot("projector-outage")
    assert page.locator(".hasim-outage-card:visible").evaluate(IS_COMPLETELY_VISIBLE)


@pytest.mark.exhaustive
class TestDemos:
    """The demos share a notebook, because opening one takes as long as checking a demo."""

    @pytest.mark.parametrize(("name", "lang"), list(zip(list_demos(), cycle(["ja", "en"]))))
    def test_every_scene_fits_in_viewport(self, name: str, lang: str, notebook: Any) -> None:
        notebook.page.set_viewport_size(PROJECTOR)
        open_demo(notebook, name, lang)
        assert present_remaining_scenes(notebook, f"{name}-{lang}") == []

    @pytest.mark.parametrize("name", ["07-quorum", "09-maintenance", "21-ocf-agent"])
    def test_output_of_a_scene_takes_no_room_from_the_plots(self, name: str, notebook: Any) -> None:
        notebook.page.set_viewport_size(PROJECTOR)
        open_demo(notebook, name, "en")
        plot = notebook.page.locator(f".hasim-fullscreen {browser.PLOT}")
        before = plot.bounding_box()
        assert present_remaining_scenes(notebook, f"{name}-plots") == []
        assert plot.bounding_box() == before
        assert "Placement" in notebook.page.evaluate(LIST_PLOT_TEXTS)

    @pytest.mark.parametrize(("lang", "title"), [("en", "Placement"), ("ja", "リソース配置")])
    def test_crowded_card_takes_no_room_from_the_plots(self, lang: str, title: str, notebook: Any) -> None:
        notebook.page.set_viewport_size(PROJECTOR)
        open_demo(notebook, "17-watchdog", lang)
        press_and_wait(notebook.page, "PageDown", "board.controller.lecture.position")
        plot = notebook.page.locator(f".hasim-fullscreen {browser.PLOT}")
        before = plot.bounding_box()
        assert present_remaining_scenes(notebook, "17-watchdog-placement") == []
        assert plot.bounding_box() == before
        assert title in notebook.page.evaluate(LIST_PLOT_TEXTS)

    @pytest.mark.parametrize("name", ["07-quorum", "08-fencing"])
    @pytest.mark.parametrize("lang", ["en", "ja"])
    def test_partitions_fit_on_a_narrow_projector(self, name: str, lang: str, notebook: Any) -> None:
        notebook.page.set_viewport_size({"width": 1024, "height": 768})
        open_demo(notebook, name, lang)
        assert present_remaining_scenes(notebook, f"{name}-{lang}-narrow") == []
