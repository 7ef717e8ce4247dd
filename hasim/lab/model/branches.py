"""The branches of a Board: sessions that share their first inputs. A fork keeps the original's undone inputs."""

from collections.abc import Mapping

from hasim.i18n import say
from hasim.session import Session


class BranchError(ValueError):
    """A branch that cannot be made, renamed or deleted; the message says why, in the Board's language."""


class Branches:
    """The branches of a Board by name, and which of them is shown."""

    def __init__(self, session: Session, lang: str) -> None:
        self._lang = lang
        self.name = session.name or say("panel.travel.first", lang)
        self._known = {self.name: session}

    @classmethod
    def of(cls, branches: Mapping[str, Session], shown: str, lang: str) -> "Branches":
        """Create it from existing sessions by name, and the name of the one that is shown."""
        made = cls(branches[shown], lang)
        first = made.name
        made._known = {name or first: branch for name, branch in branches.items()}
        made.name = shown or first
        return made

    @property
    def all(self) -> Mapping[str, Session]:
        """The branches by name."""
        return self._known

    @property
    def names(self) -> tuple[str, ...]:
        """The names of the branches, oldest first."""
        return tuple(self._known)

    @property
    def present(self) -> Session:
        """The branch that is shown."""
        return self._known[self.name]

    def get(self, name: str) -> Session | None:
        """The branch of that name, None for an unknown one."""
        return self._known.get(name)

    def fork(self, name: str) -> Session:
        """Fork the present branch and switch to the new one. Raises BranchError for an empty name or one in use."""
        return self.add(name, self.present.fork(name))

    def add(self, name: str, session: Session) -> Session:
        """Add a session that was forked elsewhere and switch to it. Raises BranchError like `fork`."""
        session.name = name = self._free(name)
        self._known[name] = session
        self.name = name
        return session

    def switch(self, name: str) -> Session:
        """Switch to a branch. Raises KeyError for an unknown name."""
        self._known[name]
        self.name = name
        return self.present

    def rename(self, name: str) -> Session:
        """Rename the present branch. Raises BranchError for an empty name or one in use."""
        name = self._free(name)
        self.present.name = name
        self._known = {name if known == self.name else known: each for known, each in self._known.items()}
        self.name = name
        return self.present

    def delete(self) -> Session:
        """Delete the present branch and switch to the oldest other one. Raises BranchError if there is no other."""
        if len(self._known) == 1:
            raise BranchError(say("panel.travel.last", self._lang, name=self.name))
        del self._known[self.name]
        self.name = next(iter(self._known))
        return self.present

    def _free(self, name: str) -> str:
        name = name.strip()
        if not name:
            raise BranchError(say("panel.travel.nameless", self._lang))
        if name in self._known:
            raise BranchError(say("panel.travel.taken", self._lang, name=name))
        return name
