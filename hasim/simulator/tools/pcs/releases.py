"""The simulated pcs releases, and the command spellings that each one lacks."""

import re
from enum import StrEnum
from functools import cache

from hasim.core.cib import Dialect
from hasim.data import load_table


class PcsRelease(StrEnum):
    """A simulated release of pcs; the value is what ``pcs --version`` prints."""

    V0_9 = "0.9.168"
    V0_11 = "0.11.5"
    """pcs 0.11.5, extended with the syntax of later 0.11 releases that guides for EL 9 use."""
    V0_12 = "0.12.0"

    @classmethod
    def from_dialect(cls, dialect: Dialect) -> PcsRelease:
        """Return the pcs release that is distributed with a dialect's Pacemaker version."""
        return {Dialect.V1_1: cls.V0_9, Dialect.V2_1: cls.V0_11, Dialect.V3_0: cls.V0_12}[dialect]

    @property
    def roles(self) -> tuple[str, ...]:
        """The role names that this release accepts, sorted."""
        old = () if self is PcsRelease.V0_12 else ("Master", "Slave")
        new = () if self is PcsRelease.V0_9 else ("Promoted", "Unpromoted")
        return tuple(sorted(("Started", "Stopped", *old, *new)))

    def lacks(self, words: str) -> bool:
        """Return whether a command, given without ``pcs``, uses a spelling that this release does not have."""
        return any(re.match(rf"(?:{pattern})(?!\S)", words) for pattern in _load_missing(self))

    def find_spelling(self, words: str) -> str:
        """Return this release's spelling of a command from another release, or "" if there is none."""
        matches = ((re.match(rf"(?:{pattern})(?!\S)", words), text) for pattern, text in _load_missing(self).items())
        return next((match.expand(text) for match, text in matches if match), "")


@cache
def _load_missing(release: PcsRelease) -> dict[str, str]:
    """Map the patterns of the commands that a release lacks to its equivalent spelling, if any."""
    if release is PcsRelease.V0_9:
        return load_table("pcs", "missing in 0.9")
    missing = load_table("pcs", "missing since 0.10")
    return missing | load_table("pcs", "missing since 0.12") if release is PcsRelease.V0_12 else missing
