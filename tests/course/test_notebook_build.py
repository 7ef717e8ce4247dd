"""Tests for building notebooks from multilingual sources."""

from pathlib import Path

import pytest

from notebooks import build

SOURCE = """\
<!-- text hello -->
Hello.
<!-- ja {stamp} -->
こんにちは。

<!-- code one -->
```python
%%on node1
date
```
"""


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    """A folder with one lesson whose translation is up to date."""
    (tmp_path / "source").mkdir()
    put(tmp_path, SOURCE.format(stamp=build.compute_stamp("Hello.")))
    return tmp_path


def put(folder: Path, text: str) -> None:
    (folder / "source" / "01-x.md").write_text(text, encoding="utf-8")


def test_notebooks_are_up_to_date() -> None:
    assert build.check_notebooks() == []


def test_checkpoint_files_are_up_to_date() -> None:
    assert [path.name for path, _ in build.iter_recordings(outdated_only=True)] == []


def test_build_writes_one_notebook_per_language(folder: Path) -> None:
    assert build.build(folder) == []
    english, japanese = (build.nbformat.read(folder / lang / "01-x.ipynb", 4) for lang in ("en", "ja"))
    assert [c.source for c in english.cells] == ["Hello.", "%%on node1\ndate"]
    assert [c.source for c in japanese.cells] == ["こんにちは。", "%%on node1\ndate"]
    assert [c.id for c in english.cells] == [c.id for c in japanese.cells] == ["hello", "one"]
    assert build.check_notebooks(folder) == []


def test_changed_text_marks_translation_stale(folder: Path) -> None:
    put(folder, SOURCE.format(stamp=build.compute_stamp("Hello.")).replace("Hello.", "Hello, you."))
    assert ["01-x.md: hello: the 'ja' translation is out of date; update it, then run with --stamp"] == build.build(
        folder
    )
    build.restamp(folder)
    assert build.build(folder) == []


def test_stamp_ignores_line_breaks() -> None:
    assert build.compute_stamp("one two\nthree") == build.compute_stamp("one\ntwo three")


def test_missing_translation_is_reported(folder: Path) -> None:
    put(folder, "<!-- text hello -->\nHello.\n")
    assert build.build(folder) == ["01-x.md: hello: the 'ja' text is missing"]


def test_edited_notebook_is_reported(folder: Path) -> None:
    build.build(folder)
    (folder / "ja" / "01-x.ipynb").write_text("{}")
    (folder / "en" / "02-y.ipynb").write_text("{}")
    assert build.check_notebooks(folder) == [
        "ja/01-x.ipynb: out of date; run notebooks/build.py",
        "en/02-y.ipynb: no source file",
    ]


@pytest.mark.parametrize(
    ("text", "fault"),
    [
        ("Hello.", "must begin with"),
        ("<!-- text a -->\nx\n<!-- text a -->\ny", "a unique id"),
        ("<!-- code a -->\nx", "between ``` lines"),
        ("<!-- ja 1 -->\nx", "not expected here"),
    ],
)
def test_malformed_source_raises(text: str, fault: str) -> None:
    with pytest.raises(build.SourceError, match=fault):
        build.parse_source(text)


def test_source_round_trip() -> None:
    for source in build.list_sources():
        cells = build.parse_source(source.read_text(encoding="utf-8"))
        assert build.parse_source(build.format_source(cells)) == cells


def test_first_text_after_a_prediction_is_folded() -> None:
    codes = {"ask": "%%predict quorum\nsession.wait(1)", "look": "print(1)"}
    names = ["intro", "ask", "look", "why", "later"]
    cells = [build.SourceCell(name, codes.get(name), {"en": f"About {name}."}) for name in names]
    sources = {cell.id: cell.source for cell in build.build_notebook("01-x", cells, "en").cells}
    assert [name for name, source in sources.items() if "<details" in source] == ["why"]
    assert "\n\nAbout why.\n\n" in sources["why"]


def test_follow_up_of_an_explanation_is_folded_up_to_its_heading() -> None:
    codes = {"ask": "%%predict quorum\nsession.wait(1)", "look": "print(1)", "more": "print(2)"}
    names = ["ask", "why", "look", "result", "more", "later"]
    cells = [build.SourceCell(name, codes.get(name), {"en": f"About {name}.\n\n## Next"}) for name in names]
    sources = {cell.id: cell.source for cell in build.build_notebook("01-x", cells, "en").cells}
    assert [name for name, source in sources.items() if "<details" in source] == ["why", "result"]
    assert sources["result"].endswith("About result.\n\n</details>\n\n## Next")


def test_exercise_cell_has_its_title() -> None:
    cells = [build.SourceCell("task", 'exercise("fencing/build")')]
    assert "フェンシング" in build.build_notebook("example", cells, "ja").cells[0].metadata["hasim_title"]
