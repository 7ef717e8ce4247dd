"""Tests for joining claims into English and Japanese sentences."""

import pytest

from hasim.i18n.display import measure_width
from hasim.views.captions.claims import RESULT, Claim
from hasim.views.captions.context import CaptionContext
from hasim.views.captions.sentences import format_sentence

OFF, FENCED = (Claim(key, RESULT, nodes=("node1",)) for key in ("fault.power-off", "fenced"))
GATEWAY = Claim("fault.host-down.gateway", RESULT, values={"host": "gw"})
FAILURE = Claim("failure", RESULT, ("db",), ("node1",), {"failures": 1, "limit": 3})
MANY = Claim("role.stopped", RESULT, tuple(f"r{number}" for number in range(100)))


@pytest.mark.parametrize(
    ("claims", "english", "japanese"),
    [
        ([], "", ""),
        ([OFF, FENCED], "node1 lost power and was fenced.", "node1 が電源断で停止し、フェンシングされました。"),
        (
            [GATEWAY, OFF, FENCED],
            "The gateway gw went down, and node1 lost power and was fenced.",
            "ゲートウェイ gw が停止し、node1 が電源断で停止し、フェンシングされました。",
        ),
        ([FAILURE], "db failed on node1 (fail count 1 of 3).", "db が node1 で故障しました（フェイルカウント 1/3）。"),
        (
            [FAILURE, FENCED],
            "db failed on node1 (fail count 1 of 3), and node1 was fenced.",
            "db が node1 で故障し（フェイルカウント 1/3）、node1 がフェンシングされました。",
        ),
        ([MANY], "100 resources were disabled.", "100 個のリソースの停止が指示されました。"),
    ],
)
def test_captions_are_joined_into_sentence(claims: list[Claim], english: str, japanese: str) -> None:
    assert [format_sentence(claims, CaptionContext(), lang) for lang in ("en", "ja")] == [english, japanese]


def test_long_value_is_abbreviated() -> None:
    claim = Claim("set", RESULT, values={"name": "note", "value": "a|b\n" * 100})
    assert format_sentence([claim], CaptionContext(), "en") == f"note was set to {'a¦b ' * 7}a¦b…."


def test_full_width_characters_count_twice() -> None:
    assert measure_width("db が") == 5
