"""The starting point of an exercise."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from hasim.session import Session
from hasim.session.inputs import FORMAT
from hasim.session.setup_steps import PREPARED

Inputs = tuple[Mapping[str, Any], ...]
"""Inputs as the lines of a session file: ``{"at": "node1", "run": "..."}``, ``{"settle": True}``, ..."""


@dataclass(frozen=True, slots=True)
class Start:
    """A scenario, the settings for :class:`~hasim.session.Session`, and inputs that are done before it begins.

    These inputs are part of the session's starting point: no Undo takes them back, and no list of what was done shows
    them.
    `remarks` are added to the head of the session beside the exercise's name, such as the number of an exam.
    """

    scenario: str = "tutorial"
    inputs: Inputs = ()
    settings: Mapping[str, Any] = field(default_factory=dict)
    remarks: Mapping[str, Any] = field(default_factory=dict)

    def session(self, lang: str = "en", name: str = "") -> Session:
        """A new session at the start; `name` is that of the exercise, and is saved with the session."""
        head = {"hasim": FORMAT, "scenario": self.scenario, "lang": lang, **self.settings}
        session = Session.start(head | ({PREPARED: [dict(each) for each in self.inputs]} if self.inputs else {}))
        if name:
            session.head.update(self.remarks, exercise=name)
        return session

    def begins(self, session: Session) -> bool:
        """Whether the session began at this start.

        The worlds themselves are compared, because the head of a session file can contain anything, even a
        configuration.
        """
        return session.origin == self.session().origin
