"""Tests for the dates of a Moodle worksheet."""

import pytest

from hasim.course.grading.moodle_dates import convert_date


@pytest.mark.parametrize(
    "cell",
    [
        "2027年 03月 8日(月曜日) 21:05",
        "2027年03月8日 星期一 下午9:05",
        "월요일, 8 3월 2027, 9:05 PM",
        "2027/3/8 21:05:30",
        "Montag, 8. März 2027, 21:05",
        "lundi 8 mars 2027, 21:05",
        "lunes, 8 de marzo de 2027, 9:05 p. m.",
        "maanantai, 8. maaliskuuta 2027, 21.05",
        "понедельник, 8 марта 2027, 21:05",
    ],
)
def test_date_is_rewritten(cell: str) -> None:
    assert convert_date(cell) == "2027-03-08 21:05"


def test_midnight_and_noon() -> None:
    dates = [convert_date(f"Montag, 8. März 2027, 12:05 {half}") for half in ("AM", "PM")]
    assert dates == ["2027-03-08 00:05", "2027-03-08 12:05"]


@pytest.mark.parametrize("cell", ["-", "", "Monday, 8 March 2027, 9:05 PM"])
def test_what_moodle_parses_is_unchanged(cell: str) -> None:
    assert convert_date(cell) == cell


@pytest.mark.parametrize("cell", ["8/3/2027 21:05", "2027年 13月 8日 21:05", "8 märts 2027, 21:05", "=1+1"])
def test_unclear_date_is_not_guessed(cell: str) -> None:
    assert convert_date(cell) is None
