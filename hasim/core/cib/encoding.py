"""Detect the character encoding of an input file and decode it."""

from __future__ import annotations

import codecs
import re
from typing import Final

_UNICODE_SIGNATURES: Final = tuple(
    (re.compile(pattern), encoding)
    for pattern, encoding in (
        (rb"\xef\xbb\xbf", "utf-8"),
        # Without a byte order mark, the zero bytes of the leading ASCII characters identify the encoding.
        (rb"\xff\xfe\0\0|([\t-~]\0\0\0){2}", "utf-32-le"),
        (rb"\0\0\xfe\xff|(\0\0\0[\t-~]){2}", "utf-32-be"),
        (rb"\xff\xfe|([\t-~]\0){2}", "utf-16-le"),
        (rb"\xfe\xff|(\0[\t-~]){2}", "utf-16-be"),
    )
)
_XML_DECLARATION: Final = re.compile(rb"""\s*<\?xml\s[^>]{0,100}?encoding\s*=\s*["']([\w.:-]{1,40})["']""")
_WINDOWS_JAPANESE: Final = re.compile(r"(x-)?(shift[-_]?jis|sjis|windows-31j|ms_kanji)", re.IGNORECASE)
_DOUBLE_BYTE_RUN: Final = re.compile(r"[\u2010-\u9fff\uff01-\uff5e]+")
_CONTROL_OR_PRIVATE_USE: Final = re.compile(r"[\x80-\x9f\ue000-\uf8ff]")
_HALF_WIDTH_KANA: Final = re.compile(r"[\uff61-\uff9f]")
_ASCII_BYTES: Final = bytes(range(128))


class UnknownEncodingError(ValueError):
    """The data is not text in an encoding that can be identified."""

    def __init__(self) -> None:
        super().__init__("not text in a known encoding; save it as UTF-8")


def decode_bytes(data: bytes, *, cut: bool = False) -> str:
    """Decode text and remove its byte order mark.

    Parameters
    ----------
    data : bytes
        Text in UTF-8, UTF-16, UTF-32, the encoding that its XML declaration names, or Japanese text in cp932.
    cut : bool, default False
        Drop an incomplete final character, which an interrupted write can leave.

    Returns
    -------
    str
        The text, with its line endings unchanged.

    Raises
    ------
    UnknownEncodingError
        If the data is in none of these encodings.

    Examples
    --------
    >>> decode_bytes("予備のノード".encode("cp932")), decode_bytes("<cib/>".encode("utf-16"))
    ('予備のノード', '<cib/>')
    """
    by_signature = next((encoding for signature, encoding in _UNICODE_SIGNATURES if signature.match(data)), None)
    candidates = [by_signature] if by_signature else [*_find_declared_encoding(data), "utf-8"]
    for encoding in candidates:
        if (text := _try_decode(data, encoding, cut)) is not None:
            return text.removeprefix("\ufeff")
    if not by_signature and (text := _try_decode(data, "cp932", cut)) is not None and _is_japanese(text, data):
        return text
    raise UnknownEncodingError


def _find_declared_encoding(data: bytes) -> list[str]:
    """Return the encoding named in the XML declaration, provided that the declaration itself uses that encoding."""
    declaration = _XML_DECLARATION.match(data)
    if declaration is None:
        return []
    name = declaration[1].decode()
    encoding = "cp932" if _WINDOWS_JAPANESE.fullmatch(name) else name
    try:
        return [encoding] if declaration[0].decode(encoding) == declaration[0].decode("latin-1") else []
    except (LookupError, ValueError):
        return []


def _try_decode(data: bytes, encoding: str, cut: bool) -> str | None:
    try:
        return codecs.getincrementaldecoder(encoding)().decode(data, final=not cut)
    except ValueError:
        return None


def _is_japanese(text: str, data: bytes) -> bool:
    """Return whether `text`, which is `data` decoded as cp932, is plausible Japanese.

    Damaged UTF-8, EUC-JP, and Latin-1 often decode as cp932 without an error, so each is ruled out in turn.
    """
    # In damaged UTF-8, most of the non-ASCII bytes still form valid characters.
    valid_utf8 = data.decode(errors="ignore").encode()
    non_ascii_count = len(data.translate(None, _ASCII_BYTES))
    valid_count = len(valid_utf8.translate(None, _ASCII_BYTES))
    if 2 * valid_count > non_ascii_count:
        return False
    # Many bytes of EUC-JP are half-width kana in cp932, so these outnumber the double-byte characters.
    runs = _DOUBLE_BYTE_RUN.findall(text)
    if _CONTROL_OR_PRIVATE_USE.search(text) or len(_HALF_WIDTH_KANA.findall(text)) > sum(map(len, runs)):
        return False
    # Latin-1 text decodes to rare kanji, never to kana (first byte 0x82 or 0x83) or pairs of common kanji.
    kana_or_two_common_kanji = rb"[\x82\x83]|[\x88-\x98]{2}"  # Matched against the first byte of each character.
    return any(re.search(kana_or_two_common_kanji, run.encode("cp932")[::2]) for run in runs)
