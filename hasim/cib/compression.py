"""Decompresses files: the scheduler's inputs are saved as ``pe-input-9.bz2``, and reports as ``.gz``."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Final

_BZIP2: Final = b"BZh"
_GZIP: Final = b"\x1f\x8b"


class DecompressionLimitError(ValueError):
    """The decompressed data is larger than allowed."""


def decompress(data: bytes, most: int) -> bytes:
    """Decompress the content of a bzip2 or gzip file; any other data is returned as it is.

    At most `most` bytes are decompressed, because a small file can contain gigabytes. Raises TooLarge if there are
    more, and ValueError for a damaged file.
    """
    if data.startswith(_BZIP2):
        from bz2 import BZ2Decompressor

        return _decompress_streams(data, most, BZ2Decompressor)
    if data.startswith(_GZIP):
        from zlib import MAX_WBITS, decompressobj

        return _decompress_streams(data, most, lambda: decompressobj(MAX_WBITS | 16))
    return data


def _decompress_streams(data: bytes, most: int, reader: Callable[[], Any]) -> bytes:
    """Decompress all streams of a file, one after the other."""
    found = b""
    while data:
        stream = reader()
        try:
            found += stream.decompress(data, most + 1 - len(found))
        except Exception as error:  # each library has its own exceptions
            raise ValueError(f"damaged: {error}") from None
        if len(found) > most:
            raise DecompressionLimitError
        if not stream.eof:
            raise ValueError("its end is missing")
        data = stream.unused_data.lstrip(b"\0")
    return found
