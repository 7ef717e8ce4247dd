"""A notebook that is reopened in a new kernel behaves as if it had stayed open."""

from itertools import cycle

import pytest

from hasim.course.lessons.compiled import GUIDED_NOTEBOOKS, LESSONS
from tests.support.lesson_runner import NOTEBOOKS
from tests.support.reopening import compare

pytestmark = pytest.mark.slow

NAMES = sorted({"23-exam", "26-playground", *(lesson.name for lesson in GUIDED_NOTEBOOKS)})
SAMPLED = ["23-exam", *(lesson.name for lesson in LESSONS if lesson.is_core)]
EDITIONS = ("en", "en-pcs")


@pytest.mark.parametrize(("name", "edition"), list(zip(SAMPLED, cycle(EDITIONS))))
def test_core_path_and_exam_go_on_as_if_they_had_stayed_open(name: str, edition: str) -> None:
    assert list(compare(NOTEBOOKS / edition / f"{name}.ipynb", [0.9])) == []


@pytest.mark.exhaustive
@pytest.mark.parametrize("edition", EDITIONS)
@pytest.mark.parametrize("name", NAMES)
def test_notebook_can_be_reopened_at_any_point(name: str, edition: str) -> None:
    assert list(compare(NOTEBOOKS / edition / f"{name}.ipynb", [0.2, 0.5, 0.9])) == []
