"""Compress and decompress bzip2 and gzip files, such as scheduler inputs (``pe-input-9.bz2``) and reports."""

from io import BytesIO
from typing import Final

_SIGNATURES: Final = {".bz2": b"BZh", ".gz": b"\x1f\x8b"}


class DecompressionLimitError(ValueError):
    """The decompressed data is larger than allowed."""


def detect_compression(data: bytes) -> str:
    """Return ".bz2" or ".gz" if the data starts with that format's signature, or else an empty string."""
    return next((suffix for suffix, signature in _SIGNATURES.items() if data.startswith(signature)), "")


def compress(data: bytes, suffix: str) -> bytes:
    """Compress data if `suffix` is ".bz2" or ".gz", or else return it unchanged."""
    if suffix == ".bz2":
        import bz2

        return bz2.compress(data)
    if suffix == ".gz":
        import gzip

        return gzip.compress(data, mtime=0)
    return data


def decompress(data: bytes, most: int) -> bytes:
    """Decompress the content of a bzip2 or gzip file. Other data is returned unchanged.

    The output is limited to `most` bytes, because a small file can expand to gigabytes. Raises DecompressionLimitError
    if the limit is exceeded, and ValueError for a damaged file.
    """
    suffix = detect_compression(data)
    if not suffix:
        return data
    import bz2
    import gzip
    import zlib

    try:
        with bz2.BZ2File(BytesIO(data)) if suffix == ".bz2" else gzip.GzipFile(fileobj=BytesIO(data)) as file:
            content = file.read(most + 1)
    except EOFError:
        raise ValueError("the data is truncated") from None
    except (OSError, zlib.error) as error:
        raise ValueError(f"damaged: {error}") from None
    if len(content) > most:
        raise DecompressionLimitError
    return content
