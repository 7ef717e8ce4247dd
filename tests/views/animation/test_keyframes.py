"""Which lines share a picture, and which pictures are kept."""

from hasim.views.animation.captions import CAUSE, HINT, MINOR, RESULT, Caption
from hasim.views.animation.keyframes import MAX_KEYFRAMES, select_keyframes


def started(name: str, node: str, time: int) -> Caption:
    return Caption("started", RESULT, (name,), (node,), time=time)


def keys(lines: list[Caption]) -> list[list[str]]:
    return [[line.key for line in shot.captions] for shot in select_keyframes(lines)]


def test_two_starts_can_be_watched_one_by_one() -> None:
    assert keys([started("vip", "node2", 0), started("web", "node2", 250)]) == [["started"], ["started"]]


def test_many_starts_are_one_picture() -> None:
    (shot,) = select_keyframes([started(f"r{number}", "node2", 250 * number) for number in range(10)])
    assert shot.captions[0].what == tuple(f"r{number}" for number in range(10))
    assert shot.time == 2250


def test_starts_on_many_nodes_are_one_line() -> None:
    (shot,) = select_keyframes([started(f"r{number}", f"node{number % 5}", 100 * number) for number in range(20)])
    assert [(len(line.what), len(line.nodes)) for line in shot.captions] == [(20, 5)]


def test_a_stop_is_told_where_visitors_feel_it() -> None:
    stop = Caption("stops", MINOR, ("web",), ("node1",), time=1000)
    refused = Caption("", MINOR, time=1900)
    cause = Caption("prefer", CAUSE, ("web",), ("node2",), time=900)
    end = started("web", "node2", 2500)
    assert keys([cause, stop, end]) == [["prefer"], ["started"]]
    assert keys([cause, stop, refused, end]) == [["prefer"], ["stops", ""], ["started"]]


def test_a_hint_stands_where_it_explains_something() -> None:
    hint, end = Caption("attribute", HINT, (), ("node1",), time=0), started("web", "node2", 500)
    assert keys([hint, end]) == [["attribute"], ["started"]]
    assert keys([end, hint]) == [["started"]]
    assert keys([hint]) == [["attribute"]]


def test_a_long_story_keeps_its_beginning_and_its_end() -> None:
    lines = [Caption("killed", CAUSE, (), (f"node{n}",), {"n": n}, time=10_000 * n) for n in range(20)]
    found = select_keyframes(lines)
    assert len(found) == MAX_KEYFRAMES
    assert (found[0].time, found[-1].time) == (0, 190_000)
