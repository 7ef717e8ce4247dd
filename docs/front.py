"""What the site's front pages show and nobody types: the way into the first lesson, the course, the figures, a finding.

In `index.md` and `index-ja.md` a comment such as `<!-- course -->` marks the place of each part. It is made while the
site is built. `python docs/front.py` plays the films anew that these pages and the README show.
"""

from __future__ import annotations

import html
import json
import re
from collections.abc import Callable
from pathlib import Path

from hasim import Session
from hasim.export.animated_svg import render_animated_svg
from hasim.views.animation import build_animations

HERE = Path(__file__).resolve().parent
NOTEBOOKS = HERE.parent / "notebooks"
FRONT = {"en": "index.md", "ja": "index-ja.md"}
FILMS = {"en": "failover.svg", "ja": "failover-ja.svg"}
FIRST = "01-failover"
PLAY = {"en": "Break it now", "ja": "今すぐ壊してみる"}
HINT = {
    "en": "Opens in your browser. Nothing to install, no account.",
    "ja": "ブラウザで開きます。インストールもアカウントも要りません。",
}
FOUND_BY = {
    "en": "Learn Pacemaker and Corosync in your browser: a simulated high-availability cluster to break and repair "
    "with the real commands, 19 lessons, nothing to install.",
    "ja": "Pacemaker と Corosync をブラウザで学ぶ。壊して直せる高可用性クラスタと 19 のレッスン。インストール不要。",
}
"""What search engines show of a front page."""
MINUTES = {"en": "{} min", "ja": "{} 分"}


def button(lang: str, lesson: str, root: str) -> str:
    """The button that opens a lesson live; `root` leads from the page to the site's top."""
    address = f"{root}live/lab/index.html?path={lang}/{lesson}.ipynb"
    return f'<p class="hasim-play"><a href="{address}">{PLAY[lang]}</a> <span>{HINT[lang]}</span></p>'


def film(lang: str) -> str:
    """The web server dies three times, as an animated picture (SVG): lesson 1 without its words."""
    session = Session("tutorial", lang=lang)
    for _ in range(3):
        session.run("node1", "pkill -9 httpd")
        session.settle()
    found = build_animations(session.initial_world, session.history, lang)
    frames = [frame for each in found for frame in each.frames]
    return render_animated_svg(frames, lang, " ".join(each.summary for each in found))


def minutes() -> dict[str, int]:
    """How long each lesson takes, by its number, as the teacher's guide says."""
    guide = (HERE / "how-to/teach.md").read_text(encoding="utf-8")
    return {f"{int(number):02}": int(time) for number, time in re.findall(r"(?m)^\| (\d+) [^|]+\| (\d+) \|", guide)}


def title(lang: str, lesson: str) -> str:
    """The heading of a lesson, without the word for "lesson" and its number."""
    cells = json.loads((NOTEBOOKS / lang / f"{lesson}.ipynb").read_text(encoding="utf-8"))["cells"]
    heading = "".join(cells[0]["source"]).splitlines()[0].removeprefix("# ")
    name = re.sub(r"^\S+ \d+: ", "", heading)
    return name[:1].upper() + name[1:]


def course(lang: str, live: bool) -> str:
    """The lessons in order, each with its time, and a link to it: live if the site has that, else to read."""
    times, lines = minutes(), []
    for path in sorted((NOTEBOOKS / lang).glob("*.ipynb")):
        place = f"live/lab/index.html?path={lang}/{path.name}" if live else f"lessons/{lang}/{path.stem}.html"
        time = times.get(path.stem[:2])
        told = f" <span>{MINUTES[lang].format(time)}</span>" if time else ""
        lines.append(f'<li><a href="{place}">{html.escape(title(lang, path.stem))}</a>{told}</li>')
    return f'<ol class="hasim-course">{"".join(lines)}</ol>'


def figures() -> tuple[int, int]:
    """Of how many cases of Pacemaker's own regression suite every score is right, and how many there are."""
    page = (HERE / "reference/coverage.md").read_text(encoding="utf-8")
    rows = [(int(right), int(of)) for right, of in re.findall(r"(?m)^\| [^|]+ \| (\d+) \| (\d+) \|$", page)]
    return min(rows)


def finding(lang: str) -> str:
    """The first thing that `hasim check` says of the tutorial's cluster."""
    from hasim.analysis.check_command import CheckOptions, run_check
    from hasim.importers import parse_config

    taken = parse_config(Session("tutorial").run("node1", "cibadmin -Q").stdout.encode())
    chosen = CheckOptions(seconds=0, lang=lang)
    told = run_check(taken, chosen, None, lambda seconds: lambda: seconds > 0, lambda doing: None).text
    found = re.search(r"(?ms)^ 1\. .*?(?=^ 2\. |^$)", told)
    lines = (found[0] if found else told).splitlines()
    return "$ hasim check cib.xml\n" + "\n".join(lines)


def fill(text: str, lang: str, live: bool) -> str:
    """A front page with its computed parts in the places of their comments."""
    right, cases = figures()
    parts: dict[str, Callable[[], str]] = {
        "play": lambda: button(lang, FIRST, "") if live else "",
        "course": lambda: course(lang, live),
        "finding": lambda: f'<pre class="hasim-finding">{html.escape(finding(lang))}</pre>',
    }
    for name, made in parts.items():
        if f"<!-- {name} -->" in text:
            part = made()
            text = text.replace(f"<!-- {name} -->", f"```{{raw}} html\n{part}\n```" if part else "")
    head = f'---\nmyst:\n  html_meta:\n    "description lang={lang}": "{FOUND_BY[lang]}"\n---\n\n'
    return head + text.replace("<!-- right -->", f"**{right} / {cases}**")


if __name__ == "__main__":
    for lang, name in FILMS.items():
        (HERE / "images" / name).write_text(film(lang), encoding="utf-8")
