"""Tests for ``hasim new`` and ``hasim build``."""

import json
import re
from pathlib import Path

import nbformat
import pytest

from hasim.cli import main
from hasim.course.authoring.compiler import LessonSource
from hasim.course.authoring.source import parse_source
from hasim.course.authoring.stamps import write_stamps
from hasim.course.lessons.compiled import GUIDED_NOTEBOOKS, Edition, load_builtin, read_lesson
from hasim.course.lessons.notebooks import find_lessons_folder, find_sources_folder
from hasim.lab import demo
from tests.support.lesson_kernel import open_kernel

pytestmark = pytest.mark.slow

Capture = pytest.CaptureFixture[str]
SOURCE = Path("week-3.md")
BILINGUAL = """\
```{lesson}
languages = ["en", "ja"]
tools = ["crm", "pcs"]
```
% A comment.
Run `crm status`{.crm}`pcs status`{.pcs}.
+++ ja
実行します。
"""
STEP = """\
```{task} standby
text.en = "Put node2 in standby mode."
text.ja = "node2 をスタンバイにしてください。"
solution.crm = "crm node standby node2"
solution.pcs = "pcs node standby node2"

[[goals]]
node = { name = "node2", state = "standby" }
```
"""
DEMO = """\
```{demo}
[[scenes]]
note = "node1 loses power."
inputs = { fault = "power-off", node = "node1" }
running.httpd = ["node2"]
```
"""


@pytest.fixture(autouse=True)
def _work_in_empty_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def build(text: str, *options: str) -> int:
    SOURCE.write_text(text, encoding="utf-8")
    return main(["build", str(SOURCE), *options])


def read_cells(name: str = SOURCE.stem) -> dict[str, str]:
    return {cell.id: cell.source for cell in nbformat.read(f"{name}.ipynb", 4).cells}


def test_course_is_up_to_date() -> None:
    """If this test fails, run ``hasim build notebooks/source``."""
    assert main(["build", "--check", str(find_sources_folder())]) == 0
    names = {path.stem for path in find_sources_folder().glob("*.md")}
    assert {path.stem for path in find_lessons_folder().glob("[!.]*/*.ipynb")} == names
    assert load_builtin().keys() == {*names, "incidents"}
    ids = [name for compiled in load_builtin().values() for name in compiled["activities"]]
    assert len(ids) == len(set(ids))


def test_every_translation_of_the_course_is_stamped() -> None:
    for path in find_sources_folder().glob("*.md"):
        text = path.read_text(encoding="utf-8")
        assert write_stamps(text, parse_source(text), "en") == text, path


def test_step_for_both_languages_and_tools_changes_one_handwritten_file() -> None:
    assert build(BILINGUAL) == 0
    assert build(BILINGUAL + STEP) == 0
    assert [path for path in Path().iterdir() if path.suffix not in (".ipynb", ".json", ".jsonl")] == [SOURCE]
    note, text = read_cells("week-3-pcs")["about-title"].split("\n\n")
    assert "<code>hasim lab week-3-pcs.ipynb</code>" in note
    assert text == "Run `pcs status`."
    lesson = read_lesson(Path(), SOURCE.stem)
    assert len(lesson.editions) == 4
    for edition in lesson.editions:
        with open_kernel(read_cells(lesson.get_notebook_name(edition))) as kernel:
            output = kernel.run("start", "standby")
        assert f"{edition.tools} node standby node2" in output
        assert {"en": "Put node2", "ja": "スタンバイにして"}[edition.lang] in output


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(("lang", "tools"), [("en", "crm"), ("ja", "pcs")])
def test_template_builds_and_resumes_from_any_cell(lang: str, tools: str, capsys: Capture) -> None:
    assert main(["new", SOURCE.stem, "--lang", lang, "--tools", tools]) == 0
    assert len(SOURCE.read_text(encoding="utf-8").splitlines()) <= 60
    assert main(["build", str(SOURCE)]) == 0
    assert Path("week-3.ipynb").read_text(encoding="utf-8").count("hasim_title") == 2
    assert "warning" not in capsys.readouterr().err
    with open_kernel(read_cells()) as kernel:
        kernel.run("online")
        assert (kernel.session.lang, kernel.session.running()["httpd"]) == (lang, ["node2"])
        for name in ("exercise-move", "exercise-outage"):
            kernel.run_source(name, f"assert {kernel.cells[name]}.session.lang == {lang!r}")


@pytest.mark.exhaustive(sample=0)
@pytest.mark.parametrize("name", [lesson.name for lesson in GUIDED_NOTEBOOKS])
def test_copy_of_a_lesson_builds(name: str) -> None:
    assert main(["new", str(SOURCE), "--from", name, "--lang", "ja", "--tools", "pcs"]) == 0
    assert main(["build", str(SOURCE)]) == 0


@pytest.mark.parametrize("options", [[], ["--all-editions"]])
def test_copy_has_its_own_ids_and_is_never_replaced(options: list[str]) -> None:
    assert main(["new", "project.md", "--from", "10", *options]) == 0
    assert main(["new", "project.md"]) == 73
    text = Path("project.md").read_text(encoding="utf-8")
    assert ("text.ja" in text) == ("solution.pcs" in text) == bool(options)
    assert ".ipynb" not in text
    cells = LessonSource("project", text, Path()).list_cells(Edition("en", "crm"))
    assert 'exercise("my-project/acceptance", board=board)' in [cell.source for cell in cells]


@pytest.mark.parametrize(
    ("text", "line", "reason"),
    [
        ("", 1, "no text"),
        ("Hi\n```{tsak} a\n```", 2, "did you mean 'task'"),
        ("```task a\n```", 1, "needs braces"),
        ("```{run}\nls\n```", 1, "NODE"),
        ("```{run} node1\nls\n\n" + STEP, 1, "no closing"),
        ("```{run} node1\n:predikt: dc\nls\n```", 2, "did you mean 'predict'"),
        ("Hi\n```{run} node1\n:predict: where htpd\nls\n```", 3, "httpd"),
        ("Hi\n```{code-cell}\n1 / 0\n```", 3, "ZeroDivisionError"),
        ("```{code-cell}\nfrom hasim.lab import switch_cluster\nswitch_cluster('three')\n```", 3, "cluster 'three'"),
        ("```{code-cell}\nsession = session.fork()\n```", 1, "switch_cluster"),
        ("```{code-cell}\nsession.wait(1)\n```\n```{code-cell}\nsession.undo()\n```", 4, "undoes"),
        ("```{lesson}\n\nlanguage = 1\n```", 3, "languages"),
        ("Hi\n```{lesson}\nsetup.configure = 'primitve'\n```", 3, "primitve"),
        ("Hi\n```{lesson}\nsetup.timezone = 'x'\n```", 3, "time zone"),
        ("Hi\n:::{task} a\n:::", 2, "backticks"),
        ("(a)=\nx\n(a)=\ny", 4, "already in use"),
        ("Hi\n+++ ja\nやあ", 2, 'languages = ["en", "ja"]'),
        (BILINGUAL + "+++\nBye", 10, "not translated"),
        (BILINGUAL + "```{run} node1\ncrm status\n```", 9, "+++ pcs"),
        ("```{task} incidents/no-failovr\n```", 1, "'incidents/no-failover'"),
        (STEP + STEP, 10, "already defined at line 1"),
        (STEP.replace("} standby", "} failover/kill"), 1, "built-in"),
        (STEP.replace("text.ja =", "text.ja"), 3, "invalid TOML"),
        (STEP.replace('"Put node2 in standby mode."', "“Put”"), 2, "left double quotation mark"),
        (STEP.replace("text.ja =", "text.ja\u3000="), 3, "ideographic space"),
        (STEP.replace('"Put node2 in standby mode."', "Put"), 2, "straight double quotes"),
        (STEP.replace("text.ja =", "text.ja:"), 3, "key = value"),
        (STEP.replace('mode."', "mode."), 2, "close the quotes"),
        (STEP.replace("Put", "\\d"), 2, "backslashes"),
        (STEP.replace("in standby", 'in "standby"'), 2, "single quotes"),
        (STEP.replace('"Put', '"""Put'), 2, "not closed"),
        (STEP.replace('= "crm', '= ["crm'), 4, "not closed"),
        (STEP.replace('"crm node standby node2"', '["ls" "ls"]'), 4, "commas"),
        (STEP.replace("solution.pcs", "solution.crm"), 5, "already has a value"),
        (STEP.replace("[[goals]]", "[goals]\n[goals]"), 8, "double brackets"),
        (STEP.replace('", state', '" state'), 8, "commas"),
        ("```{run} node1\n[root@node1 ~]# ls\n```", 2, "prompt '[root@node1 ~]#'"),
        ("```{run} node1\n\n$ ls\n```", 3, "prompt '$'"),
        ("```{run} node1\nnode1:~ # ls\n```", 2, "prompt 'node1:~ #'"),
        ("```{run} node1\n# ls\n```", 2, "only comments"),
        ("```{run} node1\nls # all\n:predict: dc\n```", 3, "directly below"),
        (STEP.replace("node = ", "nod = "), 8, "node"),
        (STEP.replace("crm node standby node2", "ls"), 4, "solution"),
        (STEP.replace('"standby"', '"online"'), 7, "goals"),
        ("Hi\n" + DEMO.replace('["node2"]', "[]"), 3, "httpd runs on"),
        ("Hi\n```{demo}\n[[scenes]]\nnote = 'a'\ninputs = [\n'ls',\n'lss',\n]\n```", 7, "not found"),
    ],
    ids=lambda value: str(value)[-20:],
)
def test_mistake_names_its_line_and_writes_nothing(text: str, line: int, reason: str, capsys: Capture) -> None:
    assert build(text) == 65
    assert reason in capsys.readouterr().err.partition(f"hasim: {SOURCE}:{line}: ")[2]
    assert list(Path().iterdir()) == [SOURCE]


def test_build_runs_only_what_has_changed(capsys: Capture) -> None:
    text = "Hi\n```{run} node1\nlss\n```\n```{lesson}\nsetup.inputs = 'false'\n```\n" + DEMO
    assert build(text) == 0
    assert re.findall(r":(\d): warning: '(\w+)' fails", capsys.readouterr().err) == [("6", "false"), ("3", "lss")]
    assert demo(SOURCE.stem).controller.lecture.scenes[0].note == "node1 loses power."
    before = read_cells()
    assert build("Title\n+++\n" + text, "--check") == 1
    assert read_cells() == before
    assert build("Title\n+++\n" + text) == 0
    assert capsys.readouterr().err == "hasim: week-3.ipynb is out of date\nhasim: week-3.lesson.json is out of date\n"
    assert read_cells().keys() > before.keys()


def test_changed_original_makes_a_stamped_translation_stale(capsys: Capture) -> None:
    assert build(BILINGUAL + STEP, "--stamp") == 0
    stamped = SOURCE.read_text(encoding="utf-8")
    assert build(stamped.replace("Run ", "Run\n")) == 0
    assert build(stamped.replace("Run", "Type").replace("Put", "Place")) == 65
    assert ":7: the translation is out of date (see also line 9)" in capsys.readouterr().err
    assert build(stamped.replace("Run", "Type"), "--stamp") == 0
    assert main(["build", "--check", "."]) == 0


@pytest.mark.parametrize("name", ["week-3.ipynb", "week-3.lesson.json"])
def test_unrecognized_file_is_not_replaced(name: str) -> None:
    Path(name).write_text("{}")
    assert build("Hi") == 65
    assert Path(name).read_text() == "{}"


def test_checkpoint_file_cannot_run_code() -> None:
    assert build("(a)=\n```{code-cell}\nx = 1\n```\n(b)=\n```{code-cell}\nTrue or x\n```") == 0
    path = Path("week-3.crm.checkpoints.jsonl")
    *rows, last = map(json.loads, path.read_text().splitlines())
    path.write_text("\n".join(map(json.dumps, [*(row | {"source": "x = 2"} for row in rows), last])))
    with open_kernel(read_cells()) as kernel:
        kernel.run("b")
        assert kernel.shell.user_ns.keys() & {"session", "x"} == {"session"}


def test_explanation_and_follow_up_of_a_prediction_are_folded() -> None:
    run = "```{run} node1\nls\n```\n"
    assert build(run.replace("ls", ":predict: dc\nls") + f"Why.\n{run}Result.\n\n## Next\n{run}Later.") == 0
    why, result = (source for source in read_cells().values() if "<details" in source)
    assert "\n\nWhy.\n\n" in why
    assert result.endswith("Result.\n\n</details>\n\n## Next")


@pytest.mark.parametrize(("first", "helps"), [('{ kill = "httpd" }', True), ('"crm resource stop httpd"', False)])
def test_error_advises_settling_only_if_that_helps(first: str, helps: bool, capsys: Capture) -> None:
    source = f"""\
```{{lesson}}
setup = "tutorial"
```
# Monday
```{{task}} down
title = "Down"
text = "Bring the website back."
setup.inputs = [{first}, {{ kill = "httpd" }}]
goals.runs = "web"
solution = "crm resource cleanup httpd"
```
"""
    assert build(source) != 0
    error = capsys.readouterr().err
    assert "httpd is not running" in error
    assert ("{ settle = true }" in error) == helps
