"""Generate the launch button, lesson list, and example finding of the front pages.

A comment such as `<!-- course -->` in `index.md` or `index-ja.md` marks where the site build inserts each part.
"""

import html
import re
from collections.abc import Callable

from hasim import Session
from hasim.course.lessons.compiled import LESSONS
from hasim.i18n import translate

FRONT_PAGES = {"en": "index.md", "ja": "index-ja.md"}
FIRST_LESSON = "01-failover"
PLAY = {"en": "Start the lesson", "ja": "レッスンを始める"}
HINT = {
    "en": "The lesson runs in your browser. You do not need to install anything or sign in.",
    "ja": "レッスンはブラウザ上で動作します。インストールやログインは必要ありません。",
}
DESCRIPTION = {
    "en": "Learn Pacemaker and Corosync in your browser. Run real commands on a simulated high-availability cluster "
    f"in {len(LESSONS)} interactive lessons.",
    "ja": "Pacemaker と Corosync をブラウザで学べる教材です。"
    f"全 {len(LESSONS)} レッスンを通じて、シミュレートされた高可用性クラスタを実際のコマンドで操作します。",
}
"""The summary that search engines show."""


def render_button(lang: str, lesson: str, root: str, hint: str) -> str:
    """Return a button that opens a lesson in JupyterLite. `root` is the relative URL of the site's root."""
    address = f"{root}live/lab/index.html?path={lang}/{lesson}.ipynb"
    return f'<p class="hasim-play"><a href="{address}">{PLAY[lang]}</a> <span>{hint}</span></p>'


def render_lesson_list(lang: str, live: bool) -> str:
    """Return the list of lessons, with the core path in bold. If `live`, the links open the lessons in JupyterLite."""
    items = []
    for lesson in LESSONS:
        url = f"live/lab/index.html?path={lang}/{lesson.name}.ipynb" if live else f"lessons/{lang}/{lesson.name}.html"
        link = f'<a href="{url}">{html.escape(lesson.title.render(lang))}</a>'
        duration = translate("course.minutes", lang, count=lesson.minutes)
        items.append(f"<li>{f'<strong>{link}</strong>' if lesson.is_core else link} <span>{duration}</span></li>")
    return f'<ol class="hasim-course">{"".join(items)}</ol>'


def render_finding(lang: str) -> str:
    """Return the first finding of `hasim check` for the tutorial's cluster."""
    from hasim.analysis.check_command import CheckOptions, run_check
    from hasim.importers import parse_config

    config = parse_config(Session("tutorial").run("node1", "cibadmin -Q").stdout.encode())
    options = CheckOptions(seconds=0, lang=lang)
    report = run_check(config, options, None, lambda seconds: lambda: seconds > 0, lambda doing: None).text
    found = re.search(r"(?ms)^ 1\. .*?(?=^ 2\. |^$)", report)
    lines = (found[0] if found else report).splitlines()
    return "$ hasim check cib.xml\n" + "\n".join(lines)


def fill_page(text: str, lang: str, live: bool) -> str:
    """Return the text of a front page with each placeholder comment replaced by its generated content."""
    parts: dict[str, Callable[[], str]] = {
        "play": lambda: render_button(lang, FIRST_LESSON, "", HINT[lang]) if live else "",
        "course": lambda: render_lesson_list(lang, live),
        "finding": lambda: f'<pre class="hasim-finding">{html.escape(render_finding(lang))}</pre>',
    }
    for name, render in parts.items():
        if f"<!-- {name} -->" in text:
            part = render()
            text = text.replace(f"<!-- {name} -->", f"```{{raw}} html\n{part}\n```" if part else "")
    head = f'---\nmyst:\n  html_meta:\n    "description lang={lang}": "{DESCRIPTION[lang]}"\n---\n\n'
    return head + text
