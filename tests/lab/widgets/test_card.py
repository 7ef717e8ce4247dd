"""The HTML of a card's goals and hints."""

from hasim.lab.widgets.card import render_checklist, render_hint


def test_goals_and_hints_render_only_code_spans() -> None:
    text, html = "`ls <b>` <i> *a* [b](c)", "<code>ls &lt;b&gt;</code> &lt;i&gt; *a* [b](c)"
    assert html in render_hint(text, "en")
    assert render_checklist([(text, False)], [text], "en").count(html) == 2
