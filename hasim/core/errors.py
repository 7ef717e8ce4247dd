"""Exceptions of the Cluster and Session APIs, and validation of names."""

from collections.abc import Iterable
from difflib import get_close_matches

from hasim.i18n import translate

MAX_CHOICES = 16


class SessionError(ValueError):
    """A session file or input is invalid. The message is one line that says what to correct."""


class UnknownNameError(SessionError, KeyError):
    """A resource, node, or other name does not exist. This is both a `ValueError` and a `KeyError`."""

    name: object = None
    """The name that was not found."""

    def __str__(self) -> str:
        return str(self.args[0])  # KeyError would quote the message.


class VerbError(SessionError):
    """An action such as `Session.move` is not possible in the current state, or its command failed."""

    def __init__(self, message: str, output: str = "") -> None:
        super().__init__(message)
        self.output = output
        """What the failed command printed, if there was one."""


def check_name(kind: str, name: object, known: Iterable[object], lang: str, *, similarity: float = 0.6) -> None:
    """Raise UnknownNameError, with the closest match or the valid choices, unless `name` is known."""
    choices = list(known)
    if name in choices:
        return
    message = translate("session.unknown", lang, kind=translate(f"session.kind.{kind}", lang), name=name)
    by_lowercase = {str(choice).lower(): choice for choice in choices}
    if matches := get_close_matches(str(name).lower(), by_lowercase, n=1, cutoff=similarity):
        message += translate("session.suggestion", lang, name=by_lowercase[matches[0]])
    if choices:
        names = ", ".join(map(str, choices[:MAX_CHOICES])) + (", …" if len(choices) > MAX_CHOICES else "")
        message += translate("session.choices", lang, names=names)
    error = UnknownNameError(message)
    error.name = name
    raise error
