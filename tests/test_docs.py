"""Tests that the documentation is up to date, has no broken links, and builds without warnings."""

import os
import re
import runpy
import tomllib
from functools import cache
from importlib import import_module
from pathlib import Path
from urllib.parse import unquote, urlsplit

import pytest
from markdown_it import MarkdownIt

from docs import lessons
from docs.examples import find_blocks
from docs.generators import coverage
from docs.update import PAGES, SECTION, TABLES, update_tables
from hasim import Session
from hasim.course.lessons.compiled import LESSONS
from hasim.course.lessons.notebooks import resolve_lesson_language
from hasim.course.lessons.selections import list_incident_ids
from hasim.i18n import LANGUAGES
from tests.support import ROOT, conformance
from tests.support.public_names import PUBLIC_MODULES, list_public_names

DOCS = ROOT / "docs"
MAX_PAGES = 50


@pytest.mark.slow
@pytest.mark.parametrize(
    "page", [page for page in PAGES if SECTION.search(page.read_text("utf-8"))], ids=lambda page: page.stem
)
def test_generated_tables_are_up_to_date(page: Path) -> None:
    """If this test fails, regenerate the tables with ``python -m docs.update``."""
    text = page.read_text(encoding="utf-8")
    assert text == update_tables(text)


def test_every_generated_table_is_used() -> None:
    assert {match[2] for page in PAGES for match in SECTION.finditer(page.read_text(encoding="utf-8"))} == set(TABLES)


def test_pages_belong_to_known_sections_and_appear_in_menu() -> None:
    names = [page.relative_to(DOCS).with_suffix("").as_posix() for page in DOCS.rglob("*.md")]
    assert len(names) <= MAX_PAGES
    assert {name.partition("/")[0] for name in names} == {
        "index",
        "index-ja",
        "tutorials",
        "how-to",
        "reference",
        "explanation",
    }
    menu = (DOCS / "index.md").read_text(encoding="utf-8")
    assert [name for name in names if not re.search(rf"(?m)(^|<){name}>?$", menu)] == ["index"]


def list_api_entries() -> list[str]:
    """Return the qualified names that the API pages document, either in place or on a generated page."""
    directive = re.compile(r"(?m)^\.\. ([\w:]+)::(.*(?:\n .*|\n(?=\n ))*)")
    names = []
    for page in (DOCS / "reference" / "api").glob("*.rst"):
        module, entries = "", []
        for kind, body in directive.findall(page.read_text(encoding="utf-8")):
            if kind == "currentmodule":
                module = body.strip()
            elif kind == "autosummary":
                entries += [(module, name) for name in body.partition(":toctree: generated")[2].split()]
            elif kind in ("autoclass", "autofunction", "autoexception", "autodata", "py:data"):
                entries += [(module, name) for name in body.partition("\n\n")[0].split() if not name.startswith(":")]
        names += [name if name.startswith("hasim.") else f"{module}.{name}" for module, name in entries]
    return names


def test_api_reference_documents_every_public_name() -> None:
    """If this test fails, add the name to its page in docs/reference/api."""
    assert sorted(set(list_public_names()) - set(list_api_entries())) == []


def test_api_reference_lists_only_existing_names() -> None:
    names = [name.rpartition(".") for name in list_api_entries()]
    assert [(module, name) for module, _, name in names if not hasattr(import_module(module), name)] == []
    members = re.findall(r"(?m)^ +Session\.(\w+)$", (DOCS / "reference" / "api" / "session.rst").read_text("utf-8"))
    assert set(members) - set(dir(Session("tutorial"))) == set()


def test_dir_includes_lazily_imported_names() -> None:
    modules = [import_module(f"hasim.{module}") for module in PUBLIC_MODULES]
    assert [name for module in modules for name in module.__all__ if name not in dir(module)] == []


def test_japanese_pages_are_in_last_menu_section() -> None:
    """site.css shows either the last section or all the others, depending on the language of the page."""
    sections = (DOCS / "index.md").read_text(encoding="utf-8").split("```{toctree}")[1:]
    is_japanese = [
        {name.endswith("-ja") or "/ja/" in name for name in re.findall(r"(?m)^[\w/-]+$", section)}
        for section in sections
    ]
    assert is_japanese == [{False}] * (len(sections) - 1) + [{True}]


@pytest.mark.packaging
def test_intersphinx_is_enabled_only_by_its_tag() -> None:
    pytest.importorskip("sphinx")
    offline, online = (runpy.run_path(str(DOCS / "conf.py"), {"tags": tags}) for tags in ([], ["intersphinx"]))
    assert offline["intersphinx_mapping"] == {}
    assert set(online["intersphinx_mapping"]) == {"python", "pandas", "matplotlib", "networkx", "ipywidgets"}


def test_gallery_shows_every_plot() -> None:
    from hasim.plotting.accessor import PlotAccessor

    page = (DOCS / "reference" / "gallery.md").read_text(encoding="utf-8")
    figures = "".join(block.code for block in find_blocks(page) if "figure" in block.markers)
    calls = ["plot(", *(f"plot.{name}(" for name in vars(PlotAccessor) if not name.startswith("_"))]
    assert [call for call in calls if call not in figures] == []


def test_glossary_is_sorted_and_bilingual() -> None:
    page = (DOCS / "reference" / "glossary.md").read_text(encoding="utf-8")
    entries = re.findall(r"(?m)^## (.+?)(?: / (.+))?\n\n(.+\.)\n\n(.+。)$", page)
    assert len(entries) == page.count("\n## ") >= 60
    terms = [entry[0].lower() for entry in entries]
    assert terms == sorted(set(terms))


@pytest.mark.conformance
def test_coverage_page_includes_entire_suite() -> None:
    available = set(conformance.list_cases())
    if not available:
        pytest.skip("the regression suite is absent")
    if "HASIM_CTS" in os.environ:
        pytest.skip("not applicable: HASIM_CTS selects another regression suite")
    assert available <= coverage.cases()


def test_accuracy_page_quotes_current_figures() -> None:
    accuracy = (DOCS / "explanation" / "accuracy.md").read_text(encoding="utf-8")
    results = (ROOT / "scripts" / "real_nodes" / "results.md").read_text(encoding="utf-8")
    verified = re.findall(r"(?m)^\| `([\w-]+)` \| Verified.* \| Verified", results)
    figures = [
        count_suite_matches(),
        (sum(lesson.name in verified for lesson in LESSONS), len(LESSONS)),
        (int(re.findall(r"incidents, (\d+) have been replayed", results)[0]), len(list_incident_ids())),
    ]
    assert [figure for figure in figures if "| {} of {} ".format(*figure) not in accuracy] == []


def count_suite_matches() -> tuple[int, int]:
    """Return how many cases of the regression suite pass its least successful comparison, and how many there are."""
    return min(len(names) for names in conformance.load_baseline().values()), len(coverage.cases())


@pytest.mark.parametrize(("name", "wording"), [("README.md", "{0} of {1}"), ("README.ja.md", "{1} 件中 {0}")])
def test_readme_quotes_current_headline_figure(name: str, wording: str) -> None:
    assert wording.format(*count_suite_matches()) in (ROOT / name).read_text(encoding="utf-8")


def test_pages_do_not_link_to_notebooks_without_output() -> None:
    for page in (*PAGES, *ROOT.glob("notebooks/*.ipynb")):
        for link in re.findall(r"\]\(([^):]+\.ipynb)\)", page.read_text(encoding="utf-8")):
            assert '"output_type"' in (page.parent / link).read_text(encoding="utf-8"), f"{page.name}: {link}"


@cache
def list_anchors(page: Path) -> frozenset[str]:
    """Return the anchors that GitHub and MyST derive from the headings of a page."""
    tokens = MarkdownIt().parse(page.read_text(encoding="utf-8"))
    headings = [tokens[index + 1].content for index, token in enumerate(tokens) if token.type == "heading_open"]
    return frozenset(re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-") for heading in headings)


@pytest.mark.slow
@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.relative_to(ROOT).as_posix())
def test_relative_links_resolve(page: Path) -> None:
    tokens = [child for token in MarkdownIt().parse(page.read_text(encoding="utf-8")) for child in token.children or ()]
    dead = []
    for link in {unquote(str(token.attrs[key])) for token in tokens for key in ("href", "src") if key in token.attrs}:
        path, _, anchor = link.partition("#")
        target = (page.parent / path).resolve() if path else page
        if ":" in path or target.is_relative_to(DOCS / "lessons"):  # Lesson pages are generated during the build.
            continue
        if not target.exists() or (anchor and anchor not in list_anchors(target)):
            dead.append(link)
    assert dead == []


def list_site_pages(site: Path) -> list[Path]:
    """Return the pages of a built site, excluding the JupyterLite pages."""
    return [page for page in site.rglob("*.html") if not page.is_relative_to(site / "live")]


def find_broken_links(site: Path) -> list[str]:
    """Return the links of a built site whose file or anchor is missing. Lessons that were not built are ignored."""
    pages = {page.resolve(): page.read_text(encoding="utf-8") for page in list_site_pages(site)}
    ids = {page: {"", *re.findall(r' id="([^"]+)"', text)} for page, text in pages.items()}
    broken = []
    seen = set()  # The pages of a folder repeat the links of the menu.
    for page, text in pages.items():
        for url in set(re.findall(r'<(?:a|img)\b[^>]* (?:href|src)="([^"]+)"', text)):
            if not url.startswith("#") and (page.parent, url) in seen:
                continue
            seen.add((page.parent, url))
            link = urlsplit(url)
            if link.scheme:
                continue
            target = (page.parent / unquote(link.path)).resolve() if link.path else page
            is_lesson = (ROOT / "notebooks" / target.parent.name / f"{target.stem}.ipynb").exists()
            if not (unquote(link.fragment) in ids.get(target, {""}) if target.exists() else is_lesson):
                broken.append(f"{page.name}: {link.geturl()}")
    return broken


def test_site_lists_lessons_in_every_language() -> None:
    menu = (ROOT / "docs" / "index.md").read_text(encoding="utf-8")
    languages = [lang for lang in LANGUAGES if resolve_lesson_language(lang) == lang]
    assert [set(languages)] * 2 == [set(lessons.LANGUAGES), set(lessons.LIVE)]
    assert [f"lessons/{lang}/index" for lang in languages] == re.findall(r"(?m)^lessons/\w+/index$", menu)


@pytest.mark.packaging
def test_site_builds_with_lesson_in_each_language(built_site: Path) -> None:
    """Sphinx warnings, such as broken links, invalid pages, and missing API names, are treated as errors."""
    loaded = re.compile(
        r'(?:<script[^>]* src|<link[^>]* rel="(?:stylesheet|preload)"[^>]* href|<img[^>]* src)="(\w+:)?//'
    )
    for page in list_site_pages(built_site):
        assert loaded.findall(page.read_text(encoding="utf-8")) == [], page.name
    assert find_broken_links(built_site) == []
    gallery = (built_site / "reference" / "gallery.html").read_text(encoding="utf-8")
    assert gallery.count('src="../_images/gallery-') == (DOCS / "reference" / "gallery.md").read_text("utf-8").count(
        "<!-- figure"
    )
    for lang in lessons.LANGUAGES:
        text = (built_site / "lessons" / lang / "05-scores-and-constraints.html").read_text(encoding="utf-8")
        assert text.count('<img src="data:image/png') > 2
        assert "[root@node1 ~]# " in text
        assert 'class="hasim-preview-note"' not in text
        assert "your_turn" not in text
        assert re.search("<b>(Exercise|演習) ?1", text)  # The statement of an exercise.


@pytest.mark.packaging
def test_site_documents_public_names_with_source_links(built_site: Path) -> None:
    api = "".join(page.read_text(encoding="utf-8") for page in (built_site / "reference" / "api").rglob("*.html"))
    assert [name for name in list_public_names() if f'id="{name}"' not in api] == []
    assert 'href="generated/hasim.session.Session.html#hasim.session.Session.kill"' in api
    assert '_modules/hasim/session.html#Session.kill"' in api
    assert '_modules/hasim/replay/undo.html#Session.undo"' in api  # an inherited method


@pytest.mark.packaging
@pytest.mark.parametrize(
    ("page", "lang", "targets"),
    [
        ("how-to/teach.html", "en", ["#", "teach-ja.html"]),
        ("how-to/teach-ja.html", "ja", ["teach.html", "#"]),
        ("lessons/ja/index.html", "ja", ["../en/index.html", "#"]),
        ("reference/api.html", "en", ["#", "../index-ja.html"]),
    ],
)
def test_language_switch_leads_to_translation(built_site: Path, page: str, lang: str, targets: list[str]) -> None:
    text = (built_site / page).read_text(encoding="utf-8")
    assert re.findall(r'<html [^>]*lang="(\w+)"', text) == [lang]
    assert re.findall(r'<a href="([^"]*)" lang=', text) == targets


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.relative_to(ROOT).as_posix())
def test_mentioned_modules_exist(page: Path) -> None:
    """A module may be named relative to the project root, to the package, or by its file name alone."""
    folders = ("hasim", "tests", "notebooks", "docs", "benchmarks", "binder", "scripts")
    known = [path.as_posix() for folder in folders for path in (ROOT / folder).rglob("*.py")]
    known += re.findall(r"(?m)^(?:<!-- file:|%%writefile) (\S+)", page.read_text(encoding="utf-8"))
    named = re.findall(r"`((?:[a-z_]+/)*[a-z_]+\.py)`", page.read_text(encoding="utf-8"))
    assert [name for name in named if not any(path == name or path.endswith(f"/{name}") for path in known)] == []


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.relative_to(ROOT).as_posix())
def test_names_imported_in_docs_exist(page: Path) -> None:
    imports = re.findall(r"from (hasim[\w.]*) import ([\w, ]+)", page.read_text(encoding="utf-8"))
    named = [(module, name.strip()) for module, names in imports for name in names.split(",")]
    assert [(module, name) for module, name in named if not hasattr(import_module(module), name)] == []


def test_architecture_page_lists_enforced_layers() -> None:
    rows = re.findall(
        r"(?m)^\| ((?:`[a-z0-9_]+(?:/|\.py)`(?:, )?)+) \|",
        (ROOT / "docs" / "explanation/architecture.md").read_text(encoding="utf-8"),
    )
    contract = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["tool"]["importlinter"][
        "contracts"
    ][0]
    assert [" | ".join(re.findall(r"`([a-z0-9_]+)", row)) for row in rows] == contract["layers"]
