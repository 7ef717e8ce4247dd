"""Tests for grouping claims into keyframes and limiting their number."""

from hasim.views.animation.keyframes import MAX_KEYFRAMES, select_keyframes
from hasim.views.captions.claims import CAUSE, HINT, MINOR, RESULT, Claim


def create_start(name: str, node: str, time: int) -> Claim:
    return Claim("started", RESULT, (name,), (node,), time=time)


def select_keys(claims: list[Claim]) -> list[list[str]]:
    return [[claim.key for claim in keyframe.claims] for keyframe in select_keyframes(claims)]


def test_two_starts_get_separate_keyframes() -> None:
    assert select_keys([create_start("vip", "node2", 0), create_start("web", "node2", 250)]) == [
        ["started"],
        ["started"],
    ]


def test_many_starts_share_keyframe() -> None:
    (keyframe,) = select_keyframes([create_start(f"r{number}", "node2", 250 * number) for number in range(10)])
    assert keyframe.claims[0].resources == tuple(f"r{number}" for number in range(10))
    assert keyframe.time == 2250


def test_starts_on_many_nodes_share_caption() -> None:
    (keyframe,) = select_keyframes(
        [create_start(f"r{number}", f"node{number % 5}", 100 * number) for number in range(20)]
    )
    assert [(len(claim.resources), len(claim.nodes)) for claim in keyframe.claims] == [(20, 5)]


def test_stop_is_shown_when_it_affects_clients() -> None:
    stop = Claim("stops", MINOR, ("web",), ("node1",), time=1000)
    refused = Claim("", MINOR, time=1900)
    cause = Claim("move_requested", CAUSE, ("web",), ("node2",), time=900)
    end = create_start("web", "node2", 2500)
    assert select_keys([cause, stop, end]) == [["move_requested"], ["started"]]
    assert select_keys([cause, stop, refused, end]) == [["move_requested"], ["stops", ""], ["started"]]


def test_hint_is_dropped_if_it_follows_its_consequence() -> None:
    hint, end = Claim("attribute", HINT, (), ("node1",), time=0), create_start("web", "node2", 500)
    assert select_keys([hint, end]) == [["attribute"], ["started"]]
    assert select_keys([end, hint]) == [["started"]]
    assert select_keys([hint]) == [["attribute"]]


def test_long_sequence_keeps_first_and_last_keyframes() -> None:
    claims = [Claim("killed", CAUSE, (), (f"node{n}",), {"n": n}, time=10_000 * n) for n in range(20)]
    keyframes = select_keyframes(claims)
    assert len(keyframes) == MAX_KEYFRAMES
    assert (keyframes[0].time, keyframes[-1].time) == (0, 190_000)
