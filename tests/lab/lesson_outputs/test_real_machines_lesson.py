"""Tests that the results in the text of lesson 11 match the cell outputs."""

import pytest

from tests.support.lesson_runner import LessonRunner, get_cell_output, get_check_output

pytestmark = [pytest.mark.slow, pytest.mark.exhaustive(sample=1), pytest.mark.parametrize("edition", ["en", "en-pcs"])]


def test_script_domains_and_frozen_node(lessons: LessonRunner, edition: str) -> None:
    notebook = lessons.run(edition, "11-real-machines.ipynb")
    script = get_check_output(notebook, "export")
    assert ("pcs cluster setup" in script) == ("crm configure" not in script) == (edition == "en-pcs")
    assert "vm-a,\nvm-b," in get_cell_output(notebook, "list-domains")
    assert get_cell_output(notebook, "freeze").rstrip().endswith("? node1 was fenced")
