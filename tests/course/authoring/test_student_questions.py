"""A student copy has no answer to a graded question, and the feedback page explains it."""

import json
from pathlib import Path

import pytest

from hasim.cli import main
from hasim.course.activities.factory import build_question
from hasim.course.lessons.compiled import read_lesson
from hasim.replay.files.autosave_journal import FIRST_ANSWER_KEY
from hasim.replay.log.inputs import format_session_file

pytestmark = pytest.mark.slow

LESSON = """```{lesson}
languages = ["en", "ja"]
```

```{question} power
title = "Power"
text = "{first} loses power. Where will `httpd` run?"
values.nodes = [{ first = "node1", second = "node2" }]
inputs = { fault = "power-off", node = "{first}" }
ask = "where httpd"
explanation.en = "SECRET: {second} takes over <at once>."
explanation.ja = "SECRET: {second} がすぐに引き継ぎます。"
misconceptions.SECRET-waits = { answer = "nowhere", hint = "SECRET: nothing waits for fencing." }
```
"""


def test_explanation_is_only_on_the_feedback_page(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(tmp_path)
    Path("mine.md").write_text(LESSON, "utf-8")
    assert main(["build", "mine.md", "--student", "out"]) == 0
    assert "mine.md:8: warning: the student copy keeps the values of {second}" in capsys.readouterr().err
    assert [path.name for path in Path("out").iterdir() if "SECRET" in path.read_text("utf-8")] == []

    quiz = build_question("mine/power", read_lesson(Path("out"), "mine").activities["mine/power"])
    Path("class").mkdir()
    for name, lang, answer in (("ann", "en", "node2"), ("bo", "en", "nowhere"), ("chie", "ja", "node1")):
        header = json.loads(quiz.setup.create_session(lang, name=quiz.name).dumps().splitlines()[0])
        Path("class", f"{name}.jsonl").write_text(format_session_file(header | {FIRST_ANSWER_KEY: answer}, ()), "utf-8")
    assert main(["grade", "class", "--exercises", "mine.md", "--lang", "en", "-o", "grades.csv"]) == 0
    pages = {path.stem: path.read_text("utf-8") for path in Path("grades-feedback").glob("*.html")}
    assert "20 / 20" in pages["ann"]
    assert all("node2 takes over &lt;at once&gt;" in pages[name] for name in ("ann", "bo"))
    assert "nothing waits for fencing" in pages["bo"]
    assert "node2 がすぐに引き継ぎます" in pages["chie"]
