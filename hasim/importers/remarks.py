"""What somebody has to know before reading an answer about a configuration: what of it is missing, and stand-ins."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from hasim.i18n import say
from hasim.importers.import_notes import SHOWN, Finding

MISSING: Final = ("failed", "dropped", "part", "shown", "nodes.status", "nodes.guessed")
"""The findings about parts of the configuration that are not there, or were made up."""


def remarks(findings: Iterable[Finding], lang: str, *, runs: bool) -> list[str]:
    """The findings without which an answer misleads, a line for each kind and for each command that failed."""
    found = list(findings)
    told: list[str] = []
    for one in (each for key in MISSING for each in found if each.key == key):
        told.append(say("own.remark", lang, done=one.done(lang), means=one.means(lang)))
        told += [f"  {id}" for id in one.ids[:SHOWN]]
        if len(one.ids) > SHOWN:
            told.append(f"  {say('own.more', lang, count=len(one.ids) - SHOWN)}")
    agents = [
        str(one.fields.get("agent") or one.fields["agents"]) for one in found if one.key in ("stand-in", "fencing")
    ]
    if agents and runs:
        more = say("own.more", lang, count=len(agents) - SHOWN) if len(agents) > SHOWN else ""
        told.append(say("own.stand-ins", lang, agents=" ".join(filter(None, [", ".join(agents[:SHOWN]), more]))))
    return told
