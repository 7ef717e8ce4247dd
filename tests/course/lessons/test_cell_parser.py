"""Tests for reading the text of a cell as data."""

import ast
from contextlib import suppress

import pytest
from hypothesis import given
from hypothesis import strategies as st
from IPython.core.inputtransformer2 import TransformerManager

from hasim import Session, lab
from hasim.course.lessons import cell_parser
from hasim.course.lessons.cell_kinds import classify_data_cell
from hasim.course.lessons.cell_parser import CellSyntaxError, parse_actions, split_magic
from tests.support import ROOT
from tests.support.lesson_kernel import read_code_cells

FRAGMENTS = (
    *(
        "from hasim.lab import ",
        "your_turn",
        "demo",
        "board.",
        "kill",
        "__class__",
        " as ",
        "N = 1",
        "session, board = ",
    ),
    *('"a"', "(", ")", "[", "]", "{", "}", ",", ";", "=", "*", ".", "#", " ", "\n", "\r", "\0", "\f", "%%", "f'{x}'"),
)


def list_questions() -> list[str]:
    paths = sorted(ROOT.glob("notebooks/en*/*.ipynb"))
    sources = {source for path in paths for source in read_code_cells(path.parent.name, path.stem).values()}
    return sorted(source for source in sources if source.startswith("%%predict "))


def test_every_prediction_of_the_course_is_read_as_ipython_passes_it() -> None:
    """The key of a saved answer contains a hash of the body, whether the page or the user has opened the cell."""
    questions = list_questions()
    assert len(questions) > 50
    for source in questions:
        call = ast.parse(TransformerManager().transform_cell(source)).body[0].value
        magic = split_magic(source)
        assert magic == tuple(map(ast.literal_eval, call.args))
        assert parse_actions(magic.body)


def test_listed_functions_and_methods_exist() -> None:
    assert {*cell_parser.CARD_FUNCTIONS, *cell_parser.PAGE_FUNCTIONS} <= set(lab.__all__)
    assert all(hasattr(Session, name) or hasattr(lab.Board, name) for name in cell_parser.ACTIONS)


@pytest.mark.parametrize(
    "source",
    [
        'your_turn("a"); import os',
        'your_turn("a") #\rimport os',
        "exercise(open('x'))",
        "exercise(**options)",
        "exercise(*names)",
        "exercise(f'{name}')",
        "exercise('a', lang=open)",
        'from hasim.lab import __setattr__ as demo; demo("f")',
        "from hasim.lab import __setattr__",
        "from hasim.lab import *",
        "from .hasim.lab import demo",
        "from hasim.lab import install_extensions; install_extensions()",
        "from hasim.lab import demo; globals = 1",
        'open_playground(session="../private.jsonl")',
        r'start_lesson("\\\\server\\share")',
        "demo(SOURCE)",
        "%%bash\nls",
        "(" * 10_000,
        "",
    ],
    ids=lambda source: source[:40],
)
def test_code_is_left_to_the_user(source: str) -> None:
    assert classify_data_cell(source) is None


@pytest.mark.parametrize(
    "body",
    [
        "import os",
        "session.save('x')",
        "session.wait(open('x'))",
        "session.wait([1 for board.x in [1]][0])",
        "session.fork().wait(1)",
        "session.wait(SECONDS)",
        "session.wait({[]: 1})",
        "%%bash\nls",
        "%%predict dc\nimport os",
        "!ls",
    ],
)
def test_prediction_rejects_code_and_quotes_it(body: str) -> None:
    with pytest.raises(CellSyntaxError) as error:
        parse_actions(body)
    assert str(error.value) == body.splitlines()[0]


@given(st.lists(st.sampled_from(FRAGMENTS), max_size=12).map("".join))
def test_any_text_is_data_or_is_rejected(text: str) -> None:
    classify_data_cell(text)
    with suppress(CellSyntaxError):
        parse_actions(text)
