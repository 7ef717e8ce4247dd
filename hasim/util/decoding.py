"""Turn the bytes of an input file into text."""

import codecs
import warnings
from collections.abc import Sequence
from typing import Final, NamedTuple

LEGACY_ENCODINGS: Final = ("cp932", "euc_jp", "cp1252")
"""The encodings that are considered besides Unicode. A short file cannot be told apart among more of them."""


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


def decode_bytes(data: bytes, *, legacy: Sequence[str] = LEGACY_ENCODINGS) -> DecodedText:
    """Decode a text that a person has saved, and remove its byte order mark.

    Parameters
    ----------
    data : bytes
        Text in UTF-8, in UTF-16 or UTF-32 with a byte order mark, or in one of `legacy`.
    legacy : sequence of str, optional
        The encodings to consider besides Unicode.

    Returns
    -------
    DecodedText
        The text, with its line endings unchanged.

    Raises
    ------
    UnknownEncodingError
        If the data is in none of these encodings, or has a NUL character.

    Examples
    --------
    >>> decode_bytes("予備のノード".encode("cp932"))
    DecodedText(text='予備のノード', legacy_encoding='cp932')
    """
    try:
        decoded = DecodedText(data.decode("utf-8-sig"))  # The library takes some UTF-8 with many accents for cp932.
    except UnicodeDecodeError:
        from charset_normalizer import from_bytes

        match = from_bytes(data, cp_isolation=["utf_16", "utf_32", *legacy]).best()
        if match is None:
            raise UnknownEncodingError from None
        decoded = DecodedText(str(match).removeprefix("\ufeff"), match.encoding if match.encoding in legacy else "")
    if "\0" in decoded.text:  # It is binary, or UTF-16 without a byte order mark.
        raise UnknownEncodingError
    return decoded


def decode_saved(data: bytes) -> str:
    """Decode what hasim has written, which is UTF-8, or raise UnknownEncodingError.

    An incomplete final character, which an interrupted write can leave, is dropped.
    """
    try:
        return codecs.getincrementaldecoder("utf-8-sig")().decode(data)
    except UnicodeDecodeError:
        raise UnknownEncodingError from None
