"""The documentation is up to date, has no broken links, and builds without warnings."""

from __future__ import annotations

import os
import re
import subprocess
import sys
import tomllib
import xml.etree.ElementTree as ET
from importlib import import_module
from pathlib import Path

import pytest

from docs import lessons
from docs.generators import modelled
from hasim.course.notebooks import resolve_lesson_language
from hasim.i18n import LANGUAGES
from scripts.fetch_suite import NEWER_CASES
from tests.support import ROOT, conformance
from tests.support.doc_pages import PAGES

LINK = re.compile(r"!?\[[^\]]*\]\(([^)\s]+)\)")


def test_what_is_modelled_is_up_to_date() -> None:
    """Regenerate with ``python -m docs.generators.modelled``."""
    assert modelled.PAGE.read_text(encoding="utf-8") == modelled.render_page()


@pytest.mark.conformance
def test_the_page_tells_of_the_whole_suite() -> None:
    at_hand = set(conformance.list_cases())
    if not at_hand:
        pytest.skip("the regression suite is absent")
    if "HASIM_CTS" in os.environ:
        pytest.skip("not applicable: HASIM_CTS selects another regression suite")
    assert at_hand | NEWER_CASES == modelled.cases()


def test_the_readme_tells_of_as_many_cases() -> None:
    right = min(len(names) for names in conformance.load_baseline().values())
    assert f"| {right} of {len(modelled.cases())} cases |" in (ROOT / "README.md").read_text(encoding="utf-8")


def anchors(page: Path) -> set[str]:
    """Return the headings of a page as links name them."""
    headings = re.findall(r"(?m)^#+ (.*)$", page.read_text(encoding="utf-8"))
    return {re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-") for heading in headings}


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.relative_to(ROOT).as_posix())
def test_every_relative_link_leads_somewhere(page: Path) -> None:
    text = re.sub(r"(?ms)^```.*?^```|`[^`\n]*`", "", page.read_text(encoding="utf-8"))
    dead = []
    for link in LINK.findall(text):
        path, _, anchor = link.partition("#")
        target = (page.parent / path).resolve() if path else page
        made = path.startswith("lessons/")  # while the site is built
        if ":" not in path and not made and not (target.exists() and (not anchor or anchor in anchors(target))):
            dead.append(link)
    assert dead == []


def test_the_lessons_are_on_the_site_in_every_language() -> None:
    menu = (ROOT / "docs" / "index.md").read_text(encoding="utf-8")
    languages = [lang for lang in LANGUAGES if resolve_lesson_language(lang) == lang]
    assert [set(languages)] * 2 == [set(lessons.LANGUAGES), set(lessons.LIVE)]
    assert [f"lessons/{lang}/index" for lang in languages] == re.findall(r"(?m)^lessons/\w+/index$", menu)


@pytest.mark.packaging
def test_the_site_is_built_with_a_lesson_in_each_language(tmp_path: Path) -> None:
    """Sphinx warnings are errors: dead links, unreadable pages and missing API names."""
    pytest.importorskip("sphinx")
    command = [sys.executable, str(ROOT / "docs" / "build.py"), str(tmp_path / "site"), "--lessons", "06"]
    told = subprocess.run(command, capture_output=True, text=True, env=os.environ | {"PYTHONPATH": str(ROOT)})
    assert 0 == told.returncode, told.stderr
    site = tmp_path / "site"
    loaded = re.compile(
        r'(?:<script[^>]* src|<link[^>]* rel="(?:stylesheet|preload)"[^>]* href|<img[^>]* src)="(\w+:)?//'
    )
    for page in site.rglob("*.html"):
        assert loaded.findall(page.read_text(encoding="utf-8")) == [], page.name
    for lang in lessons.LANGUAGES:
        text = (site / "lessons" / lang / "06-together.html").read_text(encoding="utf-8")
        shown = re.findall(r'<figure class="hasim-result".*?</figure>', text)
        assert len(shown) > 4
        assert {ET.fromstring(each)[1].tag for each in shown} == {"img"}
        assert "[root@node1 ~]# " in text


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.relative_to(ROOT).as_posix())
def test_every_module_that_is_named_is_there(page: Path) -> None:
    """A module may be named relative to the project root, to the package, or by its file name alone."""
    folders = ("hasim", "tests", "notebooks", "docs", "benchmarks", "binder", "scripts")
    known = [path.as_posix() for folder in folders for path in (ROOT / folder).rglob("*.py")]
    named = re.findall(r"`((?:[a-z_]+/)*[a-z_]+\.py)`", page.read_text(encoding="utf-8"))
    assert [name for name in named if not any(path == name or path.endswith(f"/{name}") for path in known)] == []


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.relative_to(ROOT).as_posix())
def test_every_name_that_is_imported_is_there(page: Path) -> None:
    imports = re.findall(r"from (hasim[\w.]*) import ([\w, ]+)", page.read_text(encoding="utf-8"))
    named = [(module, name.strip()) for module, names in imports for name in names.split(",")]
    assert [(module, name) for module, name in named if not hasattr(import_module(module), name)] == []


def test_the_architecture_page_lists_the_enforced_layers() -> None:
    rows = re.findall(
        r"(?m)^\| ((?:`[a-z0-9_]+(?:/|\.py)`(?:, )?)+) \|",
        (ROOT / "docs" / "explanation/architecture.md").read_text(encoding="utf-8"),
    )
    contract = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["tool"]["importlinter"][
        "contracts"
    ][0]
    assert [" | ".join(re.findall(r"`([a-z0-9_]+)", row)) for row in rows] == contract["layers"]


def test_the_scheduler_is_told_module_by_module() -> None:
    """docs/explanation/scheduler.md names each of its modules once, with what it answers to."""
    rows = re.findall(
        r"^\| `(.+?\.py)` \| (.+) \|$", (ROOT / "docs" / "explanation/scheduler.md").read_text(encoding="utf-8"), re.M
    )
    scheduler = ROOT / "hasim" / "pacemaker" / "scheduler"
    modules = [path.relative_to(scheduler).as_posix() for path in scheduler.rglob("*.py") if path.name != "__init__.py"]
    assert sorted(name for name, _ in rows) == sorted(modules)
