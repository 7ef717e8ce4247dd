"""Regenerate the tables and the quoted output in the documentation: ``python -m docs.update [PAGE ...]``."""

import argparse
import re
import runpy
from collections.abc import Callable, Iterable
from functools import partial
from pathlib import Path

from docs import examples
from docs.generators import (
    command_table,
    coverage,
    equivalents,
    option_specs,
    readme,
    real_lessons,
    settings,
    timelines,
)
from scripts import ROOT

PAGES = [
    page
    for pattern in ("*.md", "docs/**/*.md", "benchmarks/README.md", "scripts/real_nodes/*.md")
    for page in sorted(ROOT.glob(pattern))
]
TABLES: dict[str, Callable[[], Iterable[str]]] = {
    "tools": command_table.render_tools,
    "crm": command_table.render_crm,
    "pcs": command_table.render_pcs,
    "programs": command_table.render_programs,
    "ignored-options": option_specs.render_ignored_options,
    "setting-statuses": settings.render_statuses,
    "settings": settings.render_settings,
    "corosync-keys": settings.render_corosync_keys,
    "agents": coverage.render_agents,
    "import-notes": coverage.render_import_notes,
    "tool-counts": coverage.render_tool_counts,
    "real-lessons": real_lessons.render_lessons,
    "real-tasks": real_lessons.render_tasks,
    "real-incidents": real_lessons.render_incidents,
    "real-slips": real_lessons.render_slips,
    "real-repeats": real_lessons.render_repeats,
    "timelines": timelines.render_timelines,
    **{f"equivalents-{lang}": partial(equivalents.render_tables, lang) for lang in readme.READMES},
    **{f"lessons-{lang}": partial(readme.render_lessons, lang) for lang in readme.READMES},
}
"""The functions that yield the lines of each generated section."""
SECTION = re.compile(r"(?ms)^(<!-- generated: ([\w-]+) -->\n).*?^(<!-- end generated -->)")
SCRIPTS = ("questions", "misconceptions")
"""The modules in `docs.generators` that write complete pages instead of sections."""


def update_tables(text: str) -> str:
    """Return a page with its generated sections up to date."""
    return SECTION.sub(lambda match: "\n".join([match[1], *TABLES[match[2]](), "", match[3]]), text)


def main(argv: list[str] | None = None) -> None:
    """Update the pages named on the command line, or all pages if none are named."""
    parser = argparse.ArgumentParser(description="Regenerate the tables and the quoted output in the documentation.")
    parser.add_argument("pages", nargs="*", type=Path, metavar="PAGE", help="Markdown files (default: all)")
    pages = parser.parse_args(argv).pages
    for name in () if pages else SCRIPTS:
        runpy.run_module(f"docs.generators.{name}", run_name="__main__")
    for page in pages or PAGES:
        old = page.read_text(encoding="utf-8")
        new = examples.update_outputs(update_tables(old))
        if new != old:
            page.write_text(new, encoding="utf-8")
            print(f"Updated {page}")


if __name__ == "__main__":
    main()
