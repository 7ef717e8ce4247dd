"""Sphinx configuration, which docs/build.py copies to the build directory."""

from typing import Any

from sphinx.application import Sphinx
from sphinx.pycode import ModuleAnalyzer

import hasim
from docs.publisher import address, publisher

project = "hasim"
author = "the hasim developers"
copyright = "the hasim developers"
version = release = hasim.__version__
extensions = [
    "myst_parser",
    "sphinx.ext.autodoc",
    "sphinx.ext.autosummary",
    "sphinx.ext.intersphinx",
    "sphinx.ext.napoleon",
    "sphinx.ext.viewcode",
]
templates_path = ["_templates"]
root_doc = "index"
html_theme = "furo"
html_title = "hasim"
html_show_sphinx = False
html_copy_source = False
html_static_path = ["_static"]
html_css_files = ["site.css"]
html_js_files = ["site.js"]
html_baseurl = address()
if html_baseurl:
    _icon = {"name": "GitHub", "html": "GitHub", "url": "https://github.com/{}/{}".format(*publisher()), "class": ""}
    html_theme_options = {"footer_icons": [_icon]}
html_favicon = "_static/hasim.svg"
html_sidebars = {
    "**": [
        f"sidebar/{name}.html" for name in ("brand", "languages", "search", "scroll-start", "navigation", "scroll-end")
    ]
}
toc_object_entries_show_parents = "hide"

myst_heading_anchors = 4
myst_enable_extensions = ["colon_fence"]

default_role = "literal"  # Render `name` in docstrings as code.
autodoc_member_order = "bysource"
autodoc_typehints = "description"
autodoc_typehints_description_target = "documented"
napoleon_use_ivar = True

EXTERNAL_DOCS = {
    "python": ("https://docs.python.org/3/", None),
    "pandas": ("https://pandas.pydata.org/docs/", None),
    "matplotlib": ("https://matplotlib.org/stable/", None),
    "networkx": ("https://networkx.org/documentation/stable/", None),
    "ipywidgets": ("https://ipywidgets.readthedocs.io/en/stable/", None),
}
# Sphinx downloads an inventory from each site, so the links are optional. Sphinx defines `tags`.
intersphinx_mapping = EXTERNAL_DOCS if "intersphinx" in tags else {}  # noqa: F821
intersphinx_timeout = 30


def set_page_language(app: Sphinx, page: str, template: str, context: dict[str, Any], doctree: object) -> None:
    """Set the language of a page, and the targets of its language switch: its translation or else a home page."""
    english = page.removesuffix("-ja").replace("lessons/ja/", "lessons/en/")
    japanese = english.replace("lessons/en/", "lessons/ja/") if english.startswith("lessons/") else f"{english}-ja"
    context["language"] = "ja" if page == japanese else "en"
    context["translations"] = {
        "en": english if page == english or english in app.env.found_docs else "index",
        "ja": japanese if japanese in app.env.found_docs else "index-ja",
    }


def find_source(app: Sphinx, module: str) -> tuple[str, dict[str, tuple[str, int, int]]] | None:
    """Return the code of a module and the locations of its definitions, or None to let viewcode find them."""
    if module == "builtins":  # It has no source, and the list of modules would have a broken link to it.
        return "", {}
    bases = {"hasim.replay.replay": "Replay.", "hasim.replay.undo": "UndoableLog.", "hasim.replay.step_log": "StepLog."}
    if module not in bases:
        return None
    # viewcode does not find the methods that Session inherits.
    analyzer = ModuleAnalyzer.for_module(module)
    analyzer.find_tags()
    return analyzer.code, {name.replace(bases[module], "Session."): tag for name, tag in analyzer.tags.items()}


def setup(app: Sphinx) -> None:
    """Register the event handlers."""
    app.connect("html-page-context", set_page_language)
    app.connect("viewcode-find-source", find_source)
