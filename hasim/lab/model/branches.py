"""The named branches of a Board's history, each a fork of a session."""

from collections.abc import Mapping

from hasim.i18n import translate
from hasim.session import Session


class BranchError(ValueError):
    """Raised when a branch cannot be created or deleted. The message is translated."""


class BranchSet:
    """A collection of sessions by branch name. `name` is the name of the current branch."""

    def __init__(self, session: Session, lang: str) -> None:
        self._lang = lang
        self.name = session.name or translate("panel.history.main_branch", lang)
        self._sessions = {self.name: session}

    @classmethod
    def from_sessions(cls, branches: Mapping[str, Session], current_name: str, lang: str) -> BranchSet:
        """Create a branch set from existing sessions."""
        branch_set = cls(branches[current_name], lang)
        default_name = branch_set.name
        branch_set._sessions = {name or default_name: branch for name, branch in branches.items()}
        branch_set.name = current_name or default_name
        return branch_set

    @property
    def sessions(self) -> Mapping[str, Session]:
        """The sessions by branch name."""
        return self._sessions

    @property
    def names(self) -> tuple[str, ...]:
        """The names of the branches, oldest first."""
        return tuple(self._sessions)

    @property
    def current(self) -> Session:
        """The session of the current branch."""
        return self._sessions[self.name]

    def fork(self, name: str) -> Session:
        """Fork the current branch and switch to the fork. Raises BranchError if the name is empty or in use."""
        return self.add(name, self.current.fork(name))

    def add(self, name: str, session: Session, *, switch: bool = True) -> Session:
        """Add a session that was forked elsewhere and, by default, switch to it. Raises BranchError like `fork`."""
        session.name = name = self._validate_name(name)
        self._sessions[name] = session
        if switch:
            self.name = name
        return session

    def switch(self, name: str) -> Session:
        """Switch to a branch. Raises KeyError for an unknown name."""
        session = self._sessions[name]
        self.name = name
        return session

    def delete(self) -> Session:
        """Delete the current branch and switch to the oldest other branch. Raise BranchError if it is the only one."""
        if len(self._sessions) == 1:
            raise BranchError(translate("panel.history.only_branch", self._lang, name=self.name))
        del self._sessions[self.name]
        self.name = next(iter(self._sessions))
        return self.current

    def _validate_name(self, name: str) -> str:
        """Return a name without surrounding spaces. Raises BranchError if it is empty or in use."""
        name = name.strip()
        if not name:
            raise BranchError(translate("panel.history.name_required", self._lang))
        if name in self._sessions:
            raise BranchError(translate("panel.history.name_taken", self._lang, name=name))
        return name
