"""The exception raised by the importers."""

from hasim.i18n import translate


class ConfigImportError(ValueError):
    """Raised for input that is not a valid configuration.

    Examples
    --------
    >>> from hasim.importers import parse_config
    >>> try:
    ...     parse_config("")
    ... except ConfigImportError as error:
    ...     print(error.key)
    import.error.empty
    """

    def __init__(self, key: str, **fields: object) -> None:
        self.key, self.fields = f"import.error.{key}", fields
        super().__init__(self.describe("en"))

    def describe(self, lang: str) -> str:
        """Return the message in the language `lang`."""
        return translate(self.key, lang, **self.fields)
