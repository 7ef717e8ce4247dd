"""Build the site: `python docs/build.py [FOLDER]`. Warnings count as errors. Only --live uses the network.

The command line:

    python docs/build.py                 the docs; runs all lessons, which takes some minutes
    python docs/build.py --live          also the lessons to play in the browser, in the folder `live` (takes npm)
    python docs/build.py --lessons 1    only lessons whose names begin like this, comma-separated; "" for none
"""

from __future__ import annotations

import argparse
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from sphinx.cmd.build import build_main

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent
sys.path.insert(0, str(ROOT))

from docs import front, lessons, publisher  # noqa: E402

EXTERNAL_PAGES = {
    "CONTRIBUTING.md": "contributing.md",
    "CHANGELOG.md": "changes.md",
    "benchmarks/README.md": "benchmarks.md",
}
"""Pages of the project outside docs/, and their names on the site."""


def gather(source: Path, chosen: list[str], live: bool) -> None:
    """Copy everything that Sphinx reads to `source`, with the links between pages changed to those of the site."""
    shutil.copytree(HERE / "static", source / "_static")
    shutil.copytree(HERE / "images", source / "images")
    shutil.copy(HERE / "conf.py", source)
    pages = {path: path.relative_to(HERE) for path in HERE.rglob("*.md")}
    pages |= {ROOT / old: Path(new) for old, new in EXTERNAL_PAGES.items()}
    for path, name in pages.items():
        (source / name).parent.mkdir(exist_ok=True)
        (source / name).write_text(_rewrite_links(path, pages), encoding="utf-8")
    for lang, name in front.FRONT.items():
        page = source / name
        page.write_text(front.fill(page.read_text(encoding="utf-8"), lang, live), encoding="utf-8")
    lessons.write(source / "lessons", chosen, live)


def _rewrite_links(page: Path, pages: dict[Path, Path]) -> str:
    """Return the text of `page` with its links adjusted to where `pages` puts each file on the site."""

    def rewrite(link: re.Match[str]) -> str:
        target = pages.get((page.parent / link[1]).resolve())
        return f"]({Path(os.path.relpath(target, pages[page].parent)).as_posix()}" if target else link[0]

    return re.sub(r"\]\(([^)#\s]+\.md)", rewrite, page.read_text(encoding="utf-8"))


def build(target: Path, chosen: list[str], live: bool) -> int:
    """Build the site in `target`; returns the exit status of Sphinx. `live`: its lessons can also be played."""
    with tempfile.TemporaryDirectory() as folder:
        source = Path(folder) / "source"
        source.mkdir()
        gather(source, chosen, live)
        failed = build_main(["-W", "--keep-going", "-q", "-E", "-d", f"{folder}/trees", str(source), str(target)])
    if top := publisher.address():
        pages = sorted(path.relative_to(target).as_posix() for path in target.rglob("*.html"))
        (target / "sitemap.txt").write_text("".join(f"{top}{page}\n" for page in pages if "live/" not in page))
    return failed


def build_live(target: Path, work: Path | None) -> subprocess.Popen[bytes]:
    """Start building the lessons to play in the browser, in `target`."""
    command = [sys.executable, str(ROOT / "binder" / "lite" / "build.py"), str(target)]
    return subprocess.Popen([*command, *(["--work", str(work)] if work else [])])


def main(argv: list[str] | None = None) -> int:
    """Build the site from the command line."""
    parser = argparse.ArgumentParser(description="Make the site.")
    parser.add_argument("target", nargs="?", type=Path, default=ROOT / "site", help="where to (default: site)")
    parser.add_argument("--lessons", help="the lessons to run: how their names begin, comma-separated")
    parser.add_argument("--live", action="store_true", help="also the lessons to play in the browser")
    parser.add_argument("--work", type=Path, help="a folder to keep what --live fetches in")
    options = parser.parse_args(argv)
    wanted = None if options.lessons is None else tuple(filter(None, options.lessons.split(",")))
    chosen = [name for name in lessons.names() if wanted is None or name.startswith(wanted or ("none",))]
    target = options.target.resolve()
    live = build_live(target / "live", options.work) if options.live else None
    failed = build(target, chosen, options.live)
    return (live.wait() if live else 0) or failed


if __name__ == "__main__":
    sys.exit(main())
