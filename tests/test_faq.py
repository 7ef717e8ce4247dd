"""Tests that each FAQ entry is reproduced in five lines and that its answer starts with the actual cause."""

import pytest

from docs.generators.questions import PAGES, QUESTIONS, FaqEntry, render_page
from hasim.i18n import LANGUAGES

pytestmark = pytest.mark.slow

MAX_LINES = 5


@pytest.mark.parametrize("question", QUESTIONS, ids=lambda each: each.symptom["en"])
def test_answer_starts_with_actual_cause(question: FaqEntry) -> None:
    assert question.code("en").count("\n") < MAX_LINES
    # The next test verifies that the page quotes the actual output.
    _, _, rest = PAGES["en"].read_text(encoding="utf-8").partition(question.code("en"))
    _, _, answer = rest.partition("```text\n")
    assert question.cause in answer.partition("\n")[0]


@pytest.mark.parametrize("lang", LANGUAGES)
def test_faq_pages_are_up_to_date(lang: str) -> None:
    """If this test fails, regenerate the pages with ``python -m docs.generators.questions``."""
    assert PAGES[lang].read_text(encoding="utf-8") == render_page(lang)
