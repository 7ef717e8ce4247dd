"""The initial state and the result of an activity."""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from hasim._version import __version__
from hasim.core.cib import Cib
from hasim.course.solutions import parse_script
from hasim.replay.editions import RULES_EDITION, RULES_KEY, copy_simulator
from hasim.replay.files.autosave_journal import REVISION_KEY, VERSION_KEY, has_same_start
from hasim.replay.files.masking import mask_header
from hasim.replay.log.inputs import FORMAT_VERSION
from hasim.replay.log.steps import SETUP_KEY
from hasim.replay.scenarios.header_validation import DEFAULT_NODES, list_members
from hasim.session import Session

Inputs = tuple[Mapping[str, Any], ...]
"""Session inputs in file format, such as ``{"at": "node1", "run": "..."}`` or ``{"settle": True}``."""


@dataclass(frozen=True, slots=True)
class ExerciseSetup:
    """The initial state of an exercise.

    Parameters
    ----------
    scenario : str, default "tutorial"
        A scenario name accepted by `Session`.
    inputs : tuple of dict, optional
        Session inputs applied before the exercise begins. They are hidden from the history and cannot be undone.
    settings : mapping, optional
        Further keys of the session header, such as ``nodes`` or ``configure``.
    metadata : mapping, optional
        Header keys that identify the variant of the exercise, such as ``exam``.
    alternatives : tuple of ExerciseSetup, optional
        Other initial states that grading accepts, such as the same servers with another distribution.
    revision : str, optional
        Identifies the definition of the exercise, so that an attempt can still be graded after it has changed.

    Examples
    --------
    >>> setup = ExerciseSetup(inputs=({"fault": "power-off", "node": "node1"}, {"settle": True}))
    >>> session = setup.create_session()
    >>> session.running()["httpd"], session.replay.can_undo
    (['node2'], False)
    >>> setup.is_origin_of(session), setup.is_origin_of(Session("tutorial"))
    (True, False)
    """

    scenario: str = "tutorial"
    inputs: Inputs = ()
    settings: Mapping[str, Any] = field(default_factory=dict)
    metadata: Mapping[str, Any] = field(default_factory=dict)
    alternatives: tuple[ExerciseSetup, ...] = ()
    revision: str = field(default="", compare=False)

    @classmethod
    def from_table(cls, table: Mapping[str, Any] | str, node: str = "") -> ExerciseSetup:
        """Return the setup for `table`, the value of a ``setup`` key. Commands run on `node` or the first node."""
        settings: dict[str, Any] = {"scenario": table} if isinstance(table, str) else dict(table)
        if "import" in settings:
            from hasim.importers import parse_config  # Not needed for the first cluster view.

            imported = parse_config(settings.pop("import"))
            settings = {"scenario": "own", "cib": imported.cib.text(), "dialect": str(imported.dialect), **settings}
        is_configured = bool(settings.keys() & {"configure", "cib"})
        # A cluster with its own configuration has different defaults: it starts from two servers, and settles.
        scenario = settings.pop("scenario", "two-servers" if is_configured else "tutorial")
        script = settings.pop("inputs", [{"settle": True}] if is_configured else [])
        alternatives = tuple(map(cls.from_table, settings.pop("alternatives", ())))
        setup = cls(scenario, (), settings, alternatives=alternatives)
        return replace(setup, inputs=tuple(parse_script(script, setup.nodes, node)))

    @property
    def nodes(self) -> tuple[str, ...]:
        """The names of the cluster nodes."""
        members = list_members(Cib.parse(self.settings["cib"])) if "cib" in self.settings else None
        return tuple(self.settings.get("nodes") or members or DEFAULT_NODES)

    @property
    def stamp(self) -> dict[str, str]:
        """The header keys that record the version of hasim, the revision, and the edition of the shared rules."""
        if not self.revision:
            return {}
        return {VERSION_KEY: __version__, REVISION_KEY: self.revision, RULES_KEY: RULES_EDITION}

    def create_session(self, lang: str = "en", name: str = "") -> Session:
        """Create a session in the initial state.

        Parameters
        ----------
        lang : str, default "en"
            The session's language.
        name : str, optional
            The exercise id. If given, it is stored in the header with `metadata` and `stamp`, which allows grading.

        Returns
        -------
        Session
            A new session with an empty history.
        """
        session = Session._from_header(self._build_header(lang))
        if name:
            session.replay.header.update(self.metadata, exercise=name, **self.stamp)
        return session

    def _build_header(self, lang: str = "en") -> dict[str, Any]:
        header = {"hasim": FORMAT_VERSION, "scenario": self.scenario, "lang": lang, **self.settings}
        if self.inputs:
            header[SETUP_KEY] = [dict(entry) for entry in self.inputs]
        return header

    def matches_header(self, header: Mapping[str, Any], name: str) -> bool:
        """Return whether `header` describes this setup for the exercise `name`, without simulating anything."""
        return has_same_start(header, {**mask_header(self._build_header()), **self.metadata, "exercise": name})

    def is_origin_of(self, session: Session) -> bool:
        """Return whether `session` started from this setup or one of its alternatives.

        The initial worlds are compared rather than the headers, which a learner can edit.
        """
        headers = (copy_simulator(each._build_header(), session.replay.header) for each in (self, *self.alternatives))
        worlds = (Session._from_header(header).replay.initial_world for header in headers)
        return session.replay.initial_world in worlds


@dataclass(frozen=True, slots=True)
class ExerciseResult:
    """The result of evaluating an exercise. It is true if the exercise is solved.

    Attributes
    ----------
    done : bool or None
        Whether the exercise is solved. None if a quiz has not been answered.
    goals : tuple of (str, bool)
        The description of each goal and whether it is met. A quiz has one entry, which repeats the answer.
    misconception : str
        The id of the detected misconception, or ``""``.
    hint : str
        The hint for that misconception, the learner's change that explains an unmet goal, or else what was observed
        for that goal. An unsolved task always has one.
    trial : tuple of dict
        The session inputs that reproduce a failed test when applied to a fork of the evaluated session, if any.
    warnings : tuple of str
        The harm that a solved step has done, and the parts of the check that could not run. They do not affect `done`.
    next_hints : tuple of str
        What the Hint button of an unsolved step reveals, in order: the hints of the first unmet goal.
    is_diagnosed : bool
        Whether `hint` names a change of the learner.
    untested : tuple of int
        The numbers, from 1, of the goals that cannot be tested until an earlier one is met. They count as unmet.

    Examples
    --------
    >>> ExerciseResult(False, (("the site runs", True), ("no failures", False))).goals_met
    1
    """

    done: bool | None
    goals: tuple[tuple[str, bool], ...] = ()
    misconception: str = ""
    hint: str = ""
    trial: Inputs = field(default=(), repr=False, compare=False)
    warnings: tuple[str, ...] = field(default=(), repr=False)
    next_hints: tuple[str, ...] = field(default=(), repr=False, compare=False)
    is_diagnosed: bool = field(default=False, repr=False, compare=False)
    untested: tuple[int, ...] = field(default=(), repr=False, compare=False)

    def __bool__(self) -> bool:
        return bool(self.done)

    @property
    def goals_met(self) -> int:
        """The number of goals that are met."""
        return sum(met for _, met in self.goals)


class NoClusterError(LookupError):
    """Raised when no node can report the cluster status or the CIB."""
