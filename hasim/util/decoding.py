"""Turn the bytes of an input file into text."""

import codecs
import warnings
from collections.abc import Sequence
from contextlib import suppress
from typing import Final, NamedTuple

LEGACY_ENCODINGS: Final = ("cp932", "euc_jp", "cp1252")
"""The encodings that are considered besides Unicode. A short file cannot be told apart among more of them."""
_WIDE_ENCODINGS: Final = ("utf_16", "utf_16_le", "utf_16_be", "utf_32", "utf_32_le", "utf_32_be")
_DECLARATION_BYTES: Final = 100


class UnknownEncodingError(ValueError):
    """The data is not text in an encoding that can be identified."""

    def __init__(self) -> None:
        super().__init__("not text in a known encoding; save it as UTF-8")


class DecodedText(NamedTuple):
    """A text, and the name of its encoding unless that is Unicode. Such an encoding may be wrong, so show it."""

    text: str
    legacy_encoding: str = ""

    def warn_about_encoding(self, name: str) -> None:
        """Issue a UnicodeWarning that names the encoding of the file `name`, unless it is Unicode."""
        if self.legacy_encoding:
            message = f"{name}: read as {self.legacy_encoding}; if any characters look wrong, save it as UTF-8"
            warnings.warn(message, UnicodeWarning, stacklevel=2)


def decode_bytes(data: bytes, *, cut: bool = False, legacy: Sequence[str] = LEGACY_ENCODINGS) -> DecodedText:
    """Decode text and remove its byte order mark.

    Parameters
    ----------
    data : bytes
        Text in UTF-8, UTF-16, UTF-32, one of `legacy`, or the encoding that its XML declaration names.
    cut : bool, default False
        Drop an incomplete final character of UTF-8, which an interrupted write can leave.
    legacy : sequence of str, optional
        The encodings to consider besides Unicode.

    Returns
    -------
    DecodedText
        The text, with its line endings unchanged.

    Raises
    ------
    UnknownEncodingError
        If the data is in none of these encodings.

    Examples
    --------
    >>> decode_bytes("予備のノード".encode("cp932"))
    DecodedText(text='予備のノード', legacy_encoding='cp932')
    """
    is_wide = b"\0" in data[:4]  # Otherwise, UTF-16 needs its byte order mark.
    if not is_wide:
        # hasim writes UTF-8, and saved work must open whole however unlike prose it looks.
        with suppress(UnicodeDecodeError):
            return DecodedText(codecs.getincrementaldecoder("utf-8-sig")().decode(data, final=not cut))

    from charset_normalizer import from_bytes
    from charset_normalizer.utils import any_specified_encoding

    # This cannot be left to the XML parser, which rejects Shift_JIS and EUC-JP.
    declared = any_specified_encoding(data, _DECLARATION_BYTES)
    if declared and not declared.startswith(("utf", "ascii")):
        legacy = ["cp932" if declared == "shift_jis" else declared]  # Windows uses that name for its superset.
    candidates = _WIDE_ENCODINGS if is_wide else ("utf_8", "utf_16", *legacy)
    match = from_bytes(data, cp_isolation=list(candidates)).best()
    if match is None:
        raise UnknownEncodingError
    return DecodedText(str(match).removeprefix("\ufeff"), match.encoding if match.encoding in legacy else "")
