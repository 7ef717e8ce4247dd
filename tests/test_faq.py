"""Each FAQ entry is reproduced in five lines, and the first line of its answer names the true cause."""

from __future__ import annotations

import pytest

from docs.generators.questions import PAGES, QUESTIONS, FaqEntry, render_page
from hasim.i18n import LANGUAGES

MOST_LINES = 5


@pytest.mark.parametrize("question", QUESTIONS, ids=lambda each: each.en[0])
def test_the_first_line_is_the_true_cause(question: FaqEntry) -> None:
    assert question.code("en").count("\n") < MOST_LINES
    assert question.true in question.answer("en").splitlines()[0]


@pytest.mark.parametrize("lang", LANGUAGES)
def test_the_pages_are_up_to_date(lang: str) -> None:
    """Regenerate with ``python -m docs.generators.questions``."""
    assert PAGES[lang].read_text(encoding="utf-8") == render_page(lang)
