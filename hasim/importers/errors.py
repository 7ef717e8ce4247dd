"""The error for texts that cannot be taken in."""

from __future__ import annotations

from hasim.i18n import translate


class ConfigImportError(ValueError):
    """Raised for a text that is not a valid configuration; the message says what it is, or what is wrong with it."""

    def __init__(self, key: str, **fields: object) -> None:
        self.key, self.fields = f"own.error.{key}", fields
        super().__init__(self.describe("en"))

    def describe(self, lang: str) -> str:
        """The message in this language."""
        return translate(self.key, lang, **self.fields)
