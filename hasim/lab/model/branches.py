"""The branches of a Board: sessions that share their first inputs. A fork keeps the original's undone inputs."""

from collections.abc import Mapping

from hasim.i18n import translate
from hasim.session import Session


class BranchError(ValueError):
    """A branch that cannot be made, renamed or deleted; the message says why, in the Board's language."""


class BranchSet:
    """The branches of a Board by name, and which of them is shown."""

    def __init__(self, session: Session, lang: str) -> None:
        self._lang = lang
        self.name = session.name or translate("panel.travel.first", lang)
        self._sessions = {self.name: session}

    @classmethod
    def from_sessions(cls, branches: Mapping[str, Session], shown: str, lang: str) -> "BranchSet":
        """Create it from existing sessions by name, and the name of the one that is shown."""
        made = cls(branches[shown], lang)
        first = made.name
        made._sessions = {name or first: branch for name, branch in branches.items()}
        made.name = shown or first
        return made

    @property
    def sessions(self) -> Mapping[str, Session]:
        """The branches by name."""
        return self._sessions

    @property
    def names(self) -> tuple[str, ...]:
        """The names of the branches, oldest first."""
        return tuple(self._sessions)

    @property
    def current(self) -> Session:
        """The branch that is shown."""
        return self._sessions[self.name]

    def get(self, name: str) -> Session | None:
        """The branch of that name, None for an unknown one."""
        return self._sessions.get(name)

    def fork(self, name: str) -> Session:
        """Fork the present branch and switch to the new one. Raises BranchError for an empty name or one in use."""
        return self.add(name, self.current.fork(name))

    def add(self, name: str, session: Session) -> Session:
        """Add a session that was forked elsewhere and switch to it. Raises BranchError like `fork`."""
        session.name = name = self._validate_name(name)
        self._sessions[name] = session
        self.name = name
        return session

    def switch(self, name: str) -> Session:
        """Switch to a branch. Raises KeyError for an unknown name."""
        self._sessions[name]
        self.name = name
        return self.current

    def rename(self, name: str) -> Session:
        """Rename the present branch. Raises BranchError for an empty name or one in use."""
        name = self._validate_name(name)
        self.current.name = name
        self._sessions = {name if known == self.name else known: each for known, each in self._sessions.items()}
        self.name = name
        return self.current

    def delete(self) -> Session:
        """Delete the present branch and switch to the oldest other one. Raises BranchError if there is no other."""
        if len(self._sessions) == 1:
            raise BranchError(translate("panel.travel.last", self._lang, name=self.name))
        del self._sessions[self.name]
        self.name = next(iter(self._sessions))
        return self.current

    def _validate_name(self, name: str) -> str:
        name = name.strip()
        if not name:
            raise BranchError(translate("panel.travel.nameless", self._lang))
        if name in self._sessions:
            raise BranchError(translate("panel.travel.taken", self._lang, name=name))
        return name
