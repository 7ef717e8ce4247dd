"""Build the site: `python docs/build.py [FOLDER]`. Warnings count as errors.

Only --live and --intersphinx use the network.

Examples:

    python docs/build.py                 the documentation and all lessons
    python docs/build.py --live          also the JupyterLite site, in the folder `live` (requires npm)
    python docs/build.py --intersphinx   link types such as pandas.DataFrame to their own documentation
    python docs/build.py --lessons 01,05 only the lessons whose names start with these prefixes; "" for none
"""

import argparse
import base64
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

from docs import examples, front, lessons, publisher  # noqa: E402

EXTERNAL_PAGES = {
    "CONTRIBUTING.md": "contributing.md",
    "CHANGELOG.md": "changes.md",
    "benchmarks/README.md": "benchmarks.md",
    "scripts/real_nodes/README.md": "how-to/replay-on-real-nodes.md",
    "scripts/real_nodes/results.md": "reference/real-nodes.md",
}
"""Maps the project's pages outside docs/ to their names on the site."""
README_LINK = re.compile(r"\[([^\]]+)\]\(\.\./\.\./README(?:\.ja)?\.md\)")


def copy_sources(source: Path, chosen: list[str], live: bool) -> None:
    """Copy the Sphinx sources to `source`, rewriting the links between pages to match the site layout."""
    shutil.copytree(HERE / "static", source / "_static")
    shutil.copytree(HERE / "templates", source / "_templates")
    shutil.copytree(HERE / "reference" / "api", source / "reference" / "api")
    shutil.copytree(HERE / "images", source / "images")
    shutil.copy(HERE / "conf.py", source)
    pages = {path: path.relative_to(HERE) for path in HERE.rglob("*.md")}
    pages |= {ROOT / old: Path(new) for old, new in EXTERNAL_PAGES.items()}
    for path, name in pages.items():
        (source / name).parent.mkdir(exist_ok=True)
        (source / name).write_text(_add_figures(_rewrite_links(path, pages), source / name), encoding="utf-8")
    for lang, name in front.FRONT_PAGES.items():
        page = source / name
        page.write_text(front.fill_page(page.read_text(encoding="utf-8"), lang, live), encoding="utf-8")
    lessons.write(source / "lessons", chosen, live)


def _rewrite_links(page: Path, pages: dict[Path, Path]) -> str:
    """Return the text of `page` with its links rewritten. `pages` maps each source file to its path on the site."""

    def rewrite(link: re.Match[str]) -> str:
        target = pages.get((page.parent / link[1]).resolve())
        return f"]({Path(os.path.relpath(target, pages[page].parent)).as_posix()}" if target else link[0]

    # The site has no source files, but its API reference shows the same docstring.
    text = page.read_text(encoding="utf-8").replace("../../hasim/core/__init__.py", "../reference/api/core.rst")
    # The READMEs are not on the site either. They stand for the repository, if it has an address.
    repository = "https://github.com/{}/{}".format(*publisher.publisher())
    text = README_LINK.sub(rf"[\1]({repository})" if publisher.address() else r"\1", text)
    return re.sub(r"\]\(([^)#\s]+\.md)", rewrite, text)


def _add_figures(text: str, page: Path) -> str:
    """Run the examples of a page that has figure markers, and insert each figure below its code."""
    blocks = examples.find_blocks(text)
    if not any("figure" in block.markers for block in blocks):
        return text
    lines = text.splitlines(keepends=True)
    for block, output in reversed(examples.run_blocks(blocks)):
        if "figure" in block.markers:
            (figure,) = output.figures
            image = page.with_name(f"{page.stem}-{block.start}.png")
            image.write_bytes(base64.b64decode(figure))
            lines.insert(block.end, f"\n![{block.markers['figure']}]({image.name})\n")
    return "".join(lines)


def build(target: Path, chosen: list[str], live: bool, intersphinx: bool) -> int:
    """Build the site in `target` and return Sphinx's exit status.

    With `live`, lessons link to JupyterLite. With `intersphinx`, types link to the documentation of other projects.
    """
    options = ["-W", "--keep-going", "-q", "-E", *(["--tag", "intersphinx"] if intersphinx else [])]
    with tempfile.TemporaryDirectory() as folder:
        source = Path(folder) / "source"
        source.mkdir()
        copy_sources(source, chosen, live)
        failed = build_main([*options, "-d", f"{folder}/trees", str(source), str(target)])
    if site_url := publisher.address():
        pages = sorted(path.relative_to(target).as_posix() for path in target.rglob("*.html"))
        (target / "sitemap.txt").write_text("".join(f"{site_url}{page}\n" for page in pages if "live/" not in page))
    return failed


def build_live(target: Path, work: Path | None) -> subprocess.Popen[bytes]:
    """Start building the JupyterLite site in `target`."""
    command = [sys.executable, str(ROOT / "binder" / "lite" / "build.py"), str(target)]
    return subprocess.Popen([*command, *(["--work", str(work)] if work else [])])


def main(argv: list[str] | None = None) -> int:
    """Build the site from the command line."""
    parser = argparse.ArgumentParser(description="Build the documentation site.")
    parser.add_argument("target", nargs="?", type=Path, default=ROOT / "site", help="output folder (default: site)")
    parser.add_argument("--lessons", help="comma-separated name prefixes of the lessons to include (default: all)")
    parser.add_argument("--live", action="store_true", help="also build the JupyterLite site")
    parser.add_argument("--intersphinx", action="store_true", help="link to the documentation of other projects")
    parser.add_argument("--work", type=Path, help="cache folder for the downloads of --live")
    options = parser.parse_args(argv)
    wanted = None if options.lessons is None else tuple(filter(None, options.lessons.split(",")))
    chosen = [name for name in lessons.list_names() if wanted is None or name.startswith(wanted or ("none",))]
    target = options.target.resolve()
    live = build_live(target / "live", options.work) if options.live else None
    failed = build(target, chosen, options.live, options.intersphinx)
    return (live.wait() if live else 0) or failed


if __name__ == "__main__":
    sys.exit(main())
