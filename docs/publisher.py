"""Set the address of the published repository: ``python docs/publisher.py OWNER/NAME``.

The address is stored in ``pyproject.toml``, where ``hasim link``, the wheel and the site read it. This script also adds
it to ``CITATION.cff`` and gives the READMEs their launch badges and their links to the site. It uses only the standard
library, so that it can run before hasim is installed.
"""

import re
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
READMES = {
    "README.md": ("en", "Run in your browser", "Open in Binder", "Playground", "Documentation", ""),
    "README.ja.md": ("ja", "ブラウザで実行", "Binder で開く", "プレイグラウンド", "ドキュメント", "index-ja.html"),
}
"""The language of each README, the alt texts of its badges, and the name and path of its front page on the site."""
FILES = ("pyproject.toml", "CITATION.cff", *READMES)
REPOSITORY = r'(?m)^Repository = "https://github\.com/([\w.-]+)/([\w.-]+)"$'


def publisher(root: Path = ROOT) -> tuple[str, str]:
    """Return the repository's owner and name."""
    owner, name = re.findall(REPOSITORY, (root / "pyproject.toml").read_text(encoding="utf-8"))[0]
    return owner, name


def address(root: Path = ROOT) -> str:
    """Return the URL of the documentation site, or "" if the repository address is not set."""
    owner, name = publisher(root)
    return "" if owner == "OWNER" else f"https://{owner.lower()}.github.io/{name}/"


def link_pages(text: str, site: str) -> str:
    """Link each element with ``data-page="NAME"`` to that page of the site. Without a site, make it plain text."""
    element = rf'<a data-page="\1" href="{site}\1.html">\2</a>' if site else r'<span data-page="\1">\2</span>'
    return re.sub(r'<(?:a|span) data-page="([\w/-]+)"[^>]*>(.*?)</(?:a|span)>', element, text)


def rename(owner: str, name: str, root: Path = ROOT) -> None:
    """Point all links to the repository `owner`/`name`."""
    repository = f"https://github.com/{owner}/{name}"
    _replace(root / "pyproject.toml", REPOSITORY, f'Repository = "{repository}"')
    site = address(root)
    links = f"repository-code: {repository}\nurl: {site}\n" if site else ""
    _replace(root / "CITATION.cff", r"(?m)(^repository-code: .*\nurl: .*\n)?(?=^keywords:)", links)
    notebooks = f"https://mybinder.org/v2/gh/{owner}/{name}/main?urlpath=lab/tree/notebooks"
    for file, (lang, live, binder, playground, documentation, front_page) in READMES.items():
        lesson = f"{lang}/01-failover.ipynb"
        badges = (
            f"[![{live}](docs/images/live.svg)]({site}live/lab/index.html?path={lesson})\n"
            f"[![{binder}](https://mybinder.org/badge_logo.svg)]({notebooks}/{lesson})\n"
            f"[{playground}]({notebooks}/{lang}/26-playground.ipynb) ·\n"
            f"[{documentation}]({site}{front_page})\n"
        )
        _replace(root / file, r"(?s)(?<=<!-- badges -->\n).*?(?=<!-- end badges -->)", badges if site else "")
        (root / file).write_text(link_pages((root / file).read_text(encoding="utf-8"), site), encoding="utf-8")


def _replace(path: Path, pattern: str, text: str) -> None:
    path.write_text(re.sub(pattern, text, path.read_text(encoding="utf-8"), count=1), encoding="utf-8")


def main(argv: list[str]) -> int:
    """Set the address given on the command line, and return the exit status."""
    given = re.fullmatch(r"([A-Za-z0-9][\w.-]*)/([\w.-]+)", argv[0]) if len(argv) == 1 else None
    if not given or given[1] == "OWNER":
        print("Usage: python docs/publisher.py OWNER/NAME, for example alice/hasim", file=sys.stderr)
        return 64
    rename(given[1], given[2])
    print(f"Updated {', '.join(FILES)}.")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
