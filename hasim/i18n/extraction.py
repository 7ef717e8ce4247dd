"""A Babel extractor for the keys of the English catalog."""

from collections.abc import Iterator
from typing import IO, Any

from babel.messages.pofile import read_po


def extract_keys(po_file: IO[bytes], *_: object, **__: object) -> Iterator[tuple[int, str, Any, list[str]]]:
    """Yield each key with its English text as a comment for translators."""
    for message in read_po(po_file):
        if message.id and message.string:
            forms = [message.string] if isinstance(message.string, str) else dict.fromkeys(message.string)
            comments = [*(f'"{form}"'.replace("\n", r"\n") for form in forms), *message.user_comments]
            yield message.lineno or 0, "ngettext" if message.pluralizable else "gettext", message.id, comments
