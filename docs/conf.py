"""Sphinx configuration, which docs/build.py copies to the build directory."""

from __future__ import annotations

import hasim
from docs.publisher import address

project = "hasim"
author = "the hasim developers"
copyright = "the hasim developers"
version = release = hasim.__version__
extensions = ["myst_parser", "sphinx.ext.autodoc", "sphinx.ext.napoleon"]
root_doc = "index"
html_theme = "furo"
html_title = "hasim"
html_show_sphinx = False
html_copy_source = False
html_static_path = ["_static"]
html_css_files = ["site.css"]
html_js_files = ["site.js"]
html_baseurl = address()
html_favicon = "_static/hasim.svg"

myst_heading_anchors = 4
myst_enable_extensions = ["colon_fence"]

default_role = "literal"  # Render `name` in docstrings as code.
autodoc_member_order = "bysource"
autodoc_typehints = "description"
autodoc_typehints_description_target = "documented"
autodoc_default_options = {"members": True}
napoleon_use_ivar = True
