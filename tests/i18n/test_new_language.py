"""Tests that a partial translation works as soon as its ``.po`` file is added to the locale directory."""

import json
import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

import hasim
from hasim.course.lessons.previews import remove_previews
from hasim.i18n import catalog, format_list, translate

POLISH = r"""
msgid ""
msgstr ""
"Content-Type: text/plain; charset=utf-8\n"
"Plural-Forms: nplurals=3; plural=(n==1 ? 0 : n%10>=2 && n%10<=4 && (n%100<10 || n%100>=20) ? 1 : 2);\n"

msgid "list.last_separator"
msgstr " i "

msgid "list.serial_separator"
msgstr " i "

msgid "list.separator"
msgstr ""

#, fuzzy
msgid "node.online"
msgstr "niepewne"

msgid "plot.time"
msgstr "Czas symulacji (s)"

msgid "report.steps"
msgstr "Krok po kroku"

msgid "board.undo"
msgstr "Cofnij"

msgid "caption.names.nodes"
msgid_plural "caption.names.nodes"
msgstr[0] "{count} węzeł"
msgstr[1] "{count} węzły"
msgstr[2] "{count} węzłów"

msgid "caption.names.resources"
msgid_plural "caption.names.resources"
msgstr[0] "{count} zasób"
msgstr[1] ""
msgstr[2] ""
"""

SCRIPT = """
from ipywidgets import Widget

from hasim import Session
from hasim.cli import main
from hasim.lab import Board

labels = set()
Widget.on_widget_constructed(lambda widget: labels.add(getattr(widget, "description", "")))
polish, english = Session("tutorial", lang="pl"), Session("tutorial")
Board(polish, autosave=False)
assert any("Cofnij" in label for label in labels), labels
for session in (polish, english):
    session.kill("httpd")
assert str(polish.why("httpd")) == str(english.why("httpd"))
assert polish.plot.failcounts(x="time").get_xlabel() == "Czas symulacji (s)"
english.save("session.jsonl")
assert main(["report", "session.jsonl", "-o", "report.html", "--lang", "pl"]) == 0
assert "Krok po kroku" in open("report.html", encoding="utf-8").read()

import hasim.cli.lab

hasim.cli.lab.open_lab = lambda folder, notebook, lang, verbose: print(notebook.as_posix())
assert main(["lab", "1", "--lang", "pl"]) == 0
"""


def write_polish(locale_dir: Path) -> Path:
    po_file = locale_dir / "pl" / "LC_MESSAGES" / "hasim.po"
    po_file.parent.mkdir(parents=True)
    po_file.write_text(POLISH, encoding="utf-8")
    return po_file


@pytest.fixture
def po_file(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    monkeypatch.setitem(catalog.PO_FILES, "pl", write_polish(tmp_path))
    yield catalog.PO_FILES["pl"]
    catalog.load_catalog.cache_clear()


def test_missing_empty_and_fuzzy_entries_fall_back_to_english(po_file: Path) -> None:
    assert "a, b i c" == format_list(["a", "b", "c"], "pl")
    assert "online" == translate("node.online", "pl")
    assert translate("caption.undetected", "en") == translate("caption.undetected", "pl")
    assert ["1 zasób", "2 resources"] == [translate("caption.names.resources", "pl", count=n) for n in (1, 2)]


def test_plural_rule_comes_from_the_catalog(po_file: Path) -> None:
    assert ["1 węzeł", "2 węzły", "5 węzłów"] == [translate("caption.names.nodes", "pl", count=n) for n in (1, 2, 5)]


def test_edited_catalog_is_recompiled(po_file: Path) -> None:
    assert "Cofnij" == translate("board.undo", "pl")
    before = po_file.stat()
    po_file.write_text(POLISH.replace("Cofnij", "Wstecz"), encoding="utf-8")
    os.utime(po_file, ns=(before.st_atime_ns, before.st_mtime_ns))
    catalog.load_catalog.cache_clear()
    assert "Wstecz" == translate("board.undo", "pl")
    assert [catalog.get_mo_path(po_file)] == list(po_file.parent.glob("*.mo"))


def test_compiled_catalog_loads_without_babel(po_file: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    catalog.load_catalog("pl")
    catalog.load_catalog.cache_clear()
    monkeypatch.setitem(sys.modules, "babel.messages.pofile", None)
    assert "Cofnij" == translate("board.undo", "pl")


def test_catalog_loads_from_read_only_installation(po_file: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(*_: object) -> None:
        raise PermissionError

    monkeypatch.setattr(Path, "write_bytes", refuse)
    assert "Cofnij" == translate("board.undo", "pl")


@pytest.mark.slow
def test_new_language_works_in_board_plots_and_cli(tmp_path: Path) -> None:
    package = Path(hasim.__file__).parent
    shutil.copytree(package, tmp_path / "hasim")
    shutil.copytree(package.parent / "notebooks" / "en", tmp_path / "notebooks" / "en")
    write_polish(tmp_path / "hasim" / "i18n" / "locale")
    env = os.environ | {"PYTHONPATH": str(tmp_path), "HASIM_LESSONS": str(tmp_path / "lessons"), "MPLBACKEND": "agg"}
    result = subprocess.run([sys.executable, "-c", SCRIPT], cwd=tmp_path, env=env, capture_output=True, text=True)
    assert 0 == result.returncode, result.stderr
    english = tmp_path / "notebooks" / "en" / "01-failover.ipynb"
    assert f"pl/{english.name}" == result.stdout.splitlines()[-1]
    polish = tmp_path / "lessons" / "pl" / english.name
    assert json.loads(polish.read_bytes())["cells"] == remove_previews(json.loads(english.read_bytes()))["cells"]


@pytest.mark.parametrize("translation", ["Cofnij {wrong}", "Cofnij {", "Cofnij {0}"])
def test_invalid_placeholders_fall_back_to_english(
    translation: str, po_file: Path, caplog: pytest.LogCaptureFixture
) -> None:
    po_file.write_text(POLISH.replace("Cofnij", translation), encoding="utf-8")
    assert translate("board.undo", "pl") == "Undo"
    assert str(po_file) in caplog.text
