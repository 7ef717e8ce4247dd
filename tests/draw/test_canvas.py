"""Figures as parts of a page: nothing in one of them disturbs another one, or the page."""

from __future__ import annotations

import re
from xml.etree import ElementTree

import pytest

from hasim.draw import PICTURES, svg
from hasim.draw.drawing.canvas import sheet
from tests.plotting.scenarios import story

SVG = "{http://www.w3.org/2000/svg}"


def hatched(name: str) -> str:
    plane = sheet(2, 1)
    for left in (0.0, 1.0):
        plane.rectangle((left, 0), 1, 1, facecolor="#ffffff", edgecolor="#123456", hatch="//")
    return svg(plane.figure, "x", name)


@pytest.mark.parametrize("name", PICTURES)
def test_a_picture_has_no_style_sheet_for_the_page_and_no_identifier_of_another(name: str) -> None:
    figure = PICTURES[name].draw(story("failover"), "ja")
    one, other = svg(figure, "x", "one"), svg(figure, "x", "other")
    assert "<style" not in one
    seen = [{each.get("id") for each in ElementTree.fromstring(text).iter()} - {None} for text in (one, other)]
    assert not seen[0] & seen[1]
    assert set(re.findall(r'(?:href="|url\()#(\w+)', one)) <= seen[0]


def test_hatchings_of_two_figures_on_a_page_keep_apart() -> None:
    used = [set(re.findall(r"url\(#([^)]+)\)", hatched(name))) for name in ("one", "other")]
    assert [len(each) for each in used] == [1, 1]
    assert used[0] != used[1]


def test_what_a_text_says_is_no_markup_and_no_formula() -> None:
    plane = sheet(2, 1)
    plane.text(0.1, 0.5, 'a < b & $c$ "d"')
    root = ElementTree.fromstring(svg(plane.figure, "x"))
    assert [each.text for each in root.iter(f"{SVG}text")] == ['a < b & $c$ "d"']
