"""Tests for encoding sessions as links."""

import json
import re
import zlib
from base64 import urlsafe_b64encode
from hashlib import sha512

import pytest
from hypothesis import given
from hypothesis import strategies as st

from hasim.cli import main
from hasim.replay.files.share_link import MAX_CHARACTERS, LinkError, decode_link, encode_link, is_link
from hasim.session import Session, SessionError


def build_session() -> Session:
    session = Session("tutorial", lang="ja")
    session.run("node1", "kill -9 $(cat /var/run/httpd/httpd.pid)")
    session.settle()
    session.fault("power-off", node="node1")
    return session


@pytest.mark.slow
def test_session_round_trip() -> None:
    session = build_session()
    assert Session.from_link(session.to_link()).world == session.world
    assert Session.from_link(session.to_link()).dumps() == session.dumps()


@pytest.mark.slow
def test_link_is_short_and_url_safe() -> None:
    assert re.fullmatch(r"hasim1\.[A-Za-z0-9_-]+\.[A-Za-z0-9_-]{6}", build_session().to_link())
    assert len(build_session().to_link()) < 160


def test_version_1_format_is_stable() -> None:
    """Existing links must keep working."""
    assert decode_link(KNOWN) == KNOWN_FILE


KNOWN_FILE = (
    '{"hasim":1,"scenario":"tutorial"}\n{"at":"node1","run":"crm node standby node1"}\n{"settle":true}\n{"wait":30}\n'
)
KNOWN = "hasim1.IxR8eLSipHXcTocEvzEw-AE.8_Fx9A"


@pytest.mark.slow
@given(st.text(max_size=60), st.integers(min_value=0, max_value=10_000))
def test_arbitrary_text_round_trip(text: str, seconds: int) -> None:
    session = '{"hasim":1,"scenario":"bare","remark":' + f'"{text.encode("unicode_escape").hex()}"' + "}\n"
    session += f'{{"wait":{seconds}}}\n'
    assert decode_link(encode_link(session)) == session


@pytest.mark.slow
@given(st.data())
def test_modified_or_truncated_link_raises(data: st.DataObject) -> None:
    link = KNOWN
    place = data.draw(st.integers(min_value=8, max_value=len(link) - 1))
    changed = link[:place] + data.draw(st.sampled_from("AbZ09-_")) + link[place + 1 :]
    if changed != link:
        with pytest.raises(LinkError):
            decode_link(changed)
    with pytest.raises(LinkError):
        decode_link(link[:place])


@pytest.mark.parametrize("around", ["{}", "https://example.org/lab?x=1#{}", "See <{}>.\n", "look: {} (mine)"])
def test_link_is_found_in_surrounding_text(around: str) -> None:
    assert decode_link(around.format(KNOWN)) == KNOWN_FILE


def test_line_wrapping_is_tolerated() -> None:
    link = build_session().to_link()
    broken = "\n".join(link[at : at + 20] for at in range(0, len(link), 20))
    assert decode_link(broken) == decode_link(link)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("", "not a session link"),
        ("hello", "not a session link"),
        ("hasim1.", "truncated"),
        ("hasim1.abcdef", "truncated"),
        ("hasim7.abcdef.abcdef", "version 7"),
        ("hasim99999999999999999999.abcdef.abcdef", "version 999999999,"),
        ("hasim1.abcdef.abcdef", "checksum"),
    ],
)
def test_invalid_link_error_states_reason(text: str, expected: str) -> None:
    with pytest.raises(LinkError, match=expected):
        decode_link(text)


def forge_link(data: bytes) -> str:
    def encode(raw: bytes) -> str:
        return urlsafe_b64encode(raw).decode().rstrip("=")

    return f"hasim1.{encode(data)}.{encode(zlib.crc32(data).to_bytes(4, 'big'))}"


def test_decompression_bomb_raises() -> None:
    packer = zlib.compressobj(9, zlib.DEFLATED, -15)
    bomb = packer.compress(b" " * 5_000_000) + packer.flush()
    assert len(forge_link(bomb)) < MAX_CHARACTERS
    with pytest.raises(LinkError, match="more than 512 KiB"):
        decode_link(forge_link(bomb))


@pytest.mark.parametrize("data", [b"", b"\xff\xff\xff", b"\x03", b"\x4b\x4c"])
def test_corrupt_payload_with_valid_checksum_raises(data: bytes) -> None:
    with pytest.raises(LinkError):
        decode_link(forge_link(data) if data else "hasim1..AAAAAA")


@pytest.mark.slow
def test_oversized_session_reports_length() -> None:
    session = Session("bare")
    for number in range(200):
        session.write("node1", "/root/x", sha512(str(number).encode()).hexdigest() * 3)
    with pytest.raises(LinkError, match=rf"\d+ characters; the limit is {MAX_CHARACTERS}"):
        session.to_link()


def test_play_accepts_link(capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["play", KNOWN]) == 0
    assert "crm node standby node1" in capsys.readouterr().out
    assert main(["play", KNOWN[:-3]]) == 65
    assert "truncated" in capsys.readouterr().err


def test_is_link_distinguishes_links_from_paths() -> None:
    assert is_link(KNOWN)
    assert is_link(f"https://example.org/#{KNOWN}")
    assert not is_link("hasim1/session.jsonl")
    assert not is_link("/tmp/x.jsonl")


@pytest.mark.parametrize("key", ["scenario", "nodes", "dialect", "start", "timezone", "os", "addresses", "cib"])
@pytest.mark.parametrize("value", ["a b", ["a b", "c"], 7, {"a": 1}])
def test_link_with_invalid_header_raises_session_error(key: str, value: object) -> None:
    header = {"hasim": 1, "scenario": "two-servers", key: value}
    with pytest.raises(SessionError):
        Session.from_link(encode_link(json.dumps(header) + "\n"))
