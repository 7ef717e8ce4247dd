"""A session: a world and the inputs that led to it.

A session *is* its list of inputs. All worlds on the way follow from them, so undoing, saving, forking and grading all
work in the same way: by replaying the inputs.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any, Self, overload

from hasim import __version__
from hasim.cib import Cib
from hasim.cib.secrets import masked, without_secrets
from hasim.explain.observed import witness
from hasim.linux.budget import Interrupted, limited, spend
from hasim.linux.clock import zone
from hasim.pacemaker import Stage, World
from hasim.pacemaker.telling import told
from hasim.pacemaker.view import View, cib, fingerprint, running, view, views
from hasim.session.errors import UnknownNameError, VerbError, check_name
from hasim.session.frames import build_frame
from hasim.session.inputs import (
    KEPT,
    Action,
    Input,
    Run,
    SessionError,
    Settle,
    Wait,
    Write,
    read_input,
    read_lines,
    write_lines,
)
from hasim.session.link import pack, unpack
from hasim.session.prepared import prepared
from hasim.session.scenarios import start_world
from hasim.session.steps import Step, count_joined, find_last_group, play
from hasim.session.storage import storage
from hasim.session.timeline import Timeline, TimelineBuilder
from hasim.session.verbs import VerbMixin
from hasim.tools.runner import Result

if TYPE_CHECKING:
    import networkx as nx
    import pandas as pd

    from hasim.explain import Receipt
    from hasim.explain.answer import Answer, Remedy
    from hasim.linux.world import Record
    from hasim.plotting.accessor import PlotAccessor

__all__ = [
    "Difference",
    "Result",
    "Session",
    "SessionError",
    "Step",
    "UnknownNameError",
    "Unplayable",
    "VerbError",
    "View",
]


_INPUTS = 20


@dataclass(frozen=True, slots=True)
class Difference:
    """A session that ends differently than when hasim `version` saved it; noticed first after so many `inputs`."""

    inputs: int
    version: str


class Unplayable(SessionError):
    """Raised for a line of a session file that cannot be played; `beginning` is the session up to that line."""

    def __init__(self, text: str, beginning: Session) -> None:
        super().__init__(text)
        self.beginning = beginning


class Session(VerbMixin):
    r"""A simulated cluster, and the history of what was done to it.

    >>> session = Session("two-servers")
    >>> session.run("node1", "hostname").stdout
    'node1\n'
    """

    differs: Difference | None = None
    """The first difference from the time when the session was saved; None if there is none."""

    def __init__(
        self,
        scenario: str = "tutorial",
        *,
        dialect: str | None = None,
        nodes: list[str] | None = None,
        remotes: list[str] | None = None,
        cib: str | None = None,
        configure: str | None = None,
        lang: str = "en",
        start: str | None = None,
        timezone: str | None = None,
        links: int | None = None,
    ) -> None:
        """Start from a scenario: ``bare``, ``two-servers`` or ``tutorial``, or ``own`` for machines that fit `cib`.

        `dialect` is the generation of the software (default 2.1), `cib` and `configure` are a configuration as XML or
        as crm commands, `start` is an ISO time. `remotes` are machines beside the cluster's nodes that can become its
        Pacemaker Remote nodes, `links` is 2 for a second network between the machines. Raises ValueError if one of them
        is invalid.
        """
        given: dict[str, Any] = {"dialect": dialect, "start": start, "timezone": timezone, "lang": lang, "nodes": nodes}
        given |= {"remotes": remotes, "links": links}
        given |= {"cib": cib, "configure": configure}
        head = {"hasim": 1, "scenario": scenario, **{name: value for name, value in given.items() if value is not None}}
        self._begin(head)

    @classmethod
    def start(cls, head: Mapping[str, Any]) -> Session:
        """Start the session that a session file's head describes, without any input. Raises ValueError, CibError."""
        session = object.__new__(cls)
        session._begin(head)
        return session

    def _begin(self, head: Mapping[str, Any]) -> None:
        self.head = _without_secrets(head)
        self.name = ""
        self._scene = start_world(self.head)
        self._earlier = prepared(self._scene, self.head)
        self._origin = self._earlier[-1].world if self._earlier else self._scene
        self._steps: list[Step] = []
        self._undone: list[Step] = []
        self._watchers: list[Callable[[], None]] = []
        self._begun: int | None = None
        self._timeline = TimelineBuilder()

    # -- state --------------------------------------------------------------------------------------------------------

    @property
    def world(self) -> World:
        """The present world."""
        return self._steps[-1].world if self._steps else self._origin

    @property
    def origin(self) -> World:
        """The world before the first input."""
        return self._origin

    @property
    def scene(self) -> World:
        """The world of the scenario, in which the steps that are `earlier` than the origin were done."""
        return self._scene

    @property
    def earlier(self) -> tuple[Step, ...]:
        """The steps that led to the origin, such as the fault in an exercise; nothing goes back to them."""
        return self._earlier

    @property
    def history(self) -> tuple[Step, ...]:
        """All inputs so far, each with its result and the world after it."""
        return tuple(self._steps)

    @property
    def future(self) -> tuple[Step, ...]:
        """The inputs that were taken back and can be redone, the next one first."""
        return tuple(reversed(self._undone))

    @property
    def scenario(self) -> str:
        """The name of the scenario that the session started from."""
        return str(self.head.get("scenario", "tutorial"))

    @property
    def lang(self) -> str:
        """The language of hasim's own messages: ``en`` or ``ja``."""
        return str(self.head.get("lang", "en"))

    @property
    def dialect(self) -> str:
        """The generation of the installed software."""
        return str(self.world.dialect)

    @property
    def nodes(self) -> tuple[str, ...]:
        """The names of the machines, in order."""
        return self.world.nodes

    @property
    def machines(self) -> tuple[str, ...]:
        """The names of all machines: the nodes, and the virtual machines and containers that have run on them."""
        return tuple(self.world.machines)

    @property
    def time(self) -> float:
        """Simulated seconds since the start."""
        return self.world.time / 1000

    def clock(self) -> float:
        """The simulated wall-clock time, epoch seconds."""
        return self.world.now

    def view(self, node: str | None = None) -> View | None:
        """The cluster as `node` sees it, or as the first node that can; None if no CIB manager is running."""
        if node is not None:
            return view(self.world, node)
        return next(iter(views(self.world).values()), None)

    def cib(self, node: str | None = None) -> Cib | None:
        """The copy of the CIB on `node`, or on the first node that has one; None if there is none."""
        names = [node] if node is not None else list(views(self.world))
        return cib(self.world, names[0]) if names else None

    def running(self) -> dict[str, list[str]]:
        """All configured primitives and the nodes on which each really runs."""
        return running(self.world)

    def placement_graph(self) -> nx.DiGraph[str]:
        """Return a graph with an edge from each primitive to each node on which it really runs.

        Returns
        -------
        networkx.DiGraph
            The vertices are resource ids and node names, with the flags ``is_resource`` and ``is_node``. A remote
            node has the name of its connection resource, so their shared vertex has both flags set.

            * Nodes have ``state``, ``dc``, ``quorate``, ``partition`` (0 unless the cluster is split) and
              ``node_type`` ("member", "remote" or "guest").
            * Resources have ``parents`` (outermost first), ``managed``, ``migration_threshold`` (None without a
              limit) and ``fail_counts`` (by node).
            * Edges have ``role`` (None if the cluster knows of none), ``fail_count`` and ``state``: "running",
              "duplicate", "untracked" (unknown to the cluster), "pending", "failed" or "blocked".

        Examples
        --------
        >>> graph = Session("tutorial").placement_graph()
        >>> list(graph.predecessors("node1"))
        ['vip', 'httpd', 'ping']
        >>> graph.edges["httpd", "node1"]["role"]
        'Started'
        """
        from hasim.views.placement import build_placement_graph

        return build_placement_graph(self)

    # -- inputs -------------------------------------------------------------------------------------------------------

    def run(self, node: str, line: str) -> Result:
        """Run a command line in the login shell of `node`; simulated time passes until it ends."""
        return self.do(Run(node, line)).result

    def write(self, node: str, path: str, text: str) -> Result:
        """Save a file on `node`, as an editor does."""
        return self.do(Write(node, path, text)).result

    def fault(self, kind: str, **where: Any) -> Step:
        """Cause or repair a fault: ``fault("cut", between=["node1", "node2"])``."""
        return self.input({"fault": kind, **where})

    def wait(self, seconds: float) -> Step:
        """Let simulated seconds pass."""
        return self.input({"wait": seconds})

    def settle(self) -> bool:
        """Let time pass until the cluster has nothing left to do; False if 600 simulated seconds are not enough."""
        return self.do(Settle()).settled

    def step(self, limit: float = 600) -> Step | None:
        """Wait until the next visible event, at most `limit` seconds; None, without waiting, if there is none."""
        stage = Stage(self.world)
        end = stage.time + int(limit * 1000)
        while not stage.records:
            due = stage.next_time()
            if due is None or due > end:
                return None
            stage.step()
        return self.do(Wait((stage.time - self.world.time) / 1000))

    def input(self, data: Mapping[str, Any]) -> Step:
        """Play an input, given as the JSON object of a session file. Raises SessionError if it is invalid."""
        given = read_input(dict(data), self.machines)
        return self._append(given if self._begun is None else given.join(len(self._steps) > self._begun))

    @contextmanager
    def together(self) -> Iterator[None]:
        """Mark the inputs within this context as belonging together, such as those of one click."""
        outer = self._begun
        self._begun = len(self._steps) if outer is None else outer
        try:
            yield
        finally:
            self._begun = outer

    @contextmanager
    def _open_transaction(self) -> Iterator[Self]:
        draft = self.fork()
        draft._begun = self._begun
        with draft.together():
            yield draft
        self._steps = draft._steps
        self._undone.clear()
        self._changed()

    def do(self, action: Action) -> Step:
        """Play an action and add it to the history. Raises SessionError for a node that does not exist."""
        return self.input(Input(action).to_json())

    def _append(self, given: Input) -> Step:
        step = play(self.world, given)
        end = f"{__version__} {fingerprint(step.world)}"
        version, _, seen = given.end.rpartition(" ")
        if seen and seen != end.rpartition(" ")[2] and self.differs is None:
            self.differs = Difference(len(self._steps) + 1, version)
        step = replace(step, input=replace(given, end=end))
        self._steps.append(step)
        self._undone.clear()
        self._changed()
        return step

    def remark(self, name: str, value: Any) -> None:
        """Store a remark in the session's head, such as the answer to a question; "" or None removes it."""
        self.head = {key: text for key, text in self.head.items() if key != name} | ({name: value} if value else {})
        self._changed()

    def watch(self, changed: Callable[[], None]) -> None:
        """Have a function called after every change: an input played, taken back or redone, or a remark."""
        self._watchers.append(changed)

    def unwatch(self, changed: Callable[[], None]) -> None:
        """Stop calling a function; one that is not registered is ignored."""
        self._watchers = [each for each in self._watchers if each != changed]

    def _changed(self) -> None:
        for each in tuple(self._watchers):
            each()

    # -- time travel ------------------------------------------------------------------------------------------------

    @property
    def can_undo(self) -> bool:
        """Whether there is an input to take back."""
        return bool(self._steps)

    @property
    def can_redo(self) -> bool:
        """Whether an input that was taken back can be redone."""
        return bool(self._undone)

    def undo(self) -> bool:
        """Take the last input back; False if there is none."""
        before = len(self._steps)
        self.travel(find_last_group(self._steps))
        return len(self._steps) < before

    def redo(self) -> bool:
        """Redo the input that was last taken back; False if there is none."""
        before = len(self._steps)
        self.travel(before + 1 + count_joined(self.future[1:]))
        return len(self._steps) > before

    def travel(self, moment: int) -> None:
        """Undo or redo until `moment` inputs are done, or as many as there are; inputs taken back can be redone."""
        before = len(self._steps)
        while len(self._steps) > max(moment, 0):
            self._undone.append(self._steps.pop())
        while len(self._steps) < moment and self._undone:
            self._steps.append(self._undone.pop())
        if len(self._steps) != before:
            self._changed()

    def reset(self) -> None:
        """Take all inputs back; they can be redone one by one."""
        self.travel(0)

    def fork(self, name: str = "") -> Self:
        """A new session with the same past; the two are then independent."""
        twin = object.__new__(type(self))
        twin.head = dict(self.head)
        twin.name = name
        twin._scene, twin._earlier, twin._origin = self._scene, self._earlier, self._origin
        twin._steps = list(self._steps)
        twin._undone = []
        twin._watchers = []
        twin._begun = None
        twin._timeline = TimelineBuilder(self._timeline)
        return twin

    # -- saving -------------------------------------------------------------------------------------------------------

    def dumps(self) -> str:
        """The session as the text of a session file."""
        return write_lines(self.head, (step.input for step in self._steps))

    def save(self, path: str) -> None:
        """Save the session to a file. Raises OSError if that fails; an existing file is then unchanged."""
        storage().write(str(path), self.dumps())

    @classmethod
    def loads(cls, text: str, progress: Callable[[int, int], None] | None = None) -> Session:
        """Load a session from the text of a session file and replay it. Raises SessionError, Unplayable.

        `progress` is called after each input with (inputs played, all inputs). All inputs together have the budget of
        `_INPUTS` single ones, so that loading a stranger's file takes a minute at most.
        """
        head, rows = read_lines(text)
        with limited(_INPUTS):
            try:
                session = cls.start({name: value for name, value in head.items() if name != KEPT})
            except Interrupted:
                raise SessionError("its configuration is more work than a session may be") from None
            for played, (number, data) in enumerate(rows, 1):
                try:
                    session.input(data)
                    spend()
                except SessionError as error:
                    raise Unplayable(f"line {number}: {error}", session) from None
                except Interrupted:
                    reason = "up to here it is more work than a session may be"
                    raise Unplayable(f"line {number}: {reason}", session) from None
                if progress is not None:
                    progress(played, len(rows))
        return session

    def link(self) -> str:
        """The session as a short text for a mail or a link. Raises LinkError (a SessionError) if it is too large.

        >>> Session.from_link(Session("bare").link()).scenario
        'bare'
        """
        return pack(self.dumps())

    @classmethod
    def from_link(cls, text: str) -> Session:
        """Load a session from such a text, or from a link or mail that contains it. Raises LinkError, SessionError."""
        return cls.loads(unpack(text))

    @classmethod
    def load(cls, path: str) -> Session:
        """Load a session from a file. Raises OSError or SessionError."""
        return cls.loads(storage().read(str(path)))

    # -- tables and explanations --------------------------------------------------------------------------------------

    def records(self) -> list[Record]:
        """The records of all visible events, oldest first; those that led to the starting point are the first."""
        return [record for step in (*self._earlier, *self._steps) for record in step.records]

    def timeline(self) -> Timeline:
        """Return the data behind `placement`, `failcounts`, `downtime` and the time plots, without using pandas.

        Returns
        -------
        hasim.session.timeline.Timeline
            Times are simulated seconds.

        Examples
        --------
        >>> Session("tutorial").timeline().services
        ('web',)
        """
        return self._timeline.build(self._scene, self._earlier, self._steps)

    @property
    def plot(self) -> PlotAccessor:
        """The matplotlib plots of this session; see :class:`hasim.plotting.accessor.PlotAccessor`."""
        from hasim.plotting.accessor import PlotAccessor

        return PlotAccessor(self)

    def events(self) -> pd.DataFrame:
        """Return the events that occurred since the session started.

        Returns
        -------
        pandas.DataFrame
            One row per event, oldest first. The columns are ``time`` (float, simulated seconds), ``node``, ``kind``
            (an identifier such as ``"monitor-failed"``) and ``text`` (a description in the session's language).

        Examples
        --------
        >>> session = Session("tutorial")
        >>> _ = session.run("node1", "pkill -9 httpd")
        >>> _ = session.settle()
        >>> session.events().query("kind == 'monitor-failed'")["node"].tolist()
        ['node1']
        """
        records = (record for step in self._steps for record in step.records)
        rows = [(record.time / 1000, record.node, record.kind, told(record, self.lang)) for record in records]
        return build_frame(rows, {"time": float, "node": str, "kind": str, "text": str})

    def placement(self) -> pd.DataFrame:
        """Return where each primitive really ran, regardless of what the cluster believed.

        Returns
        -------
        pandas.DataFrame
            One row per period, ordered by start. The columns are ``resource``, ``node``, ``role`` ("Started",
            "Promoted" or "Unpromoted"), ``start`` and ``end`` (float, simulated seconds). ``end`` is NaN while the
            resource still runs, so those rows equal `running`.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.standby("node1")
        >>> session.placement().query("resource == 'httpd'")["node"].tolist()
        ['node1', 'node2']
        """
        dtypes = {"resource": str, "node": str, "role": str, "start": float, "end": float}
        return build_frame(self.timeline().placement, dtypes)

    def failcounts(self) -> pd.DataFrame:
        """Return the history of the fail counts, as ``crm_failcount`` reported them on each node.

        Returns
        -------
        pandas.DataFrame
            One row per change. The columns are ``time`` (float, simulated seconds), ``node``, ``resource``,
            ``fail_count`` (int; INFINITY is 1000000) and ``cause``, which is one of:

            - "failure": an operation failed.
            - "cleanup" or "expired": it was cleared by a user or by ``failure-timeout``.
            - "lost": the node left the cluster or was fenced, which erases its transient attributes.
            - "initial": it was part of the starting state, such as an imported status.
            - "synchronized": it was taken over from another node's CIB.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.kill("httpd")
        >>> session.cleanup("httpd")
        >>> session.failcounts()[["node", "fail_count", "cause"]]
            node  fail_count    cause
        0  node1           1  failure
        1  node1           0  cleanup
        """
        dtypes = {"time": float, "node": str, "resource": str, "fail_count": "int64", "cause": str}
        return build_frame(self.timeline().fail_counts, dtypes)

    def downtime(self, resource: str | None = None) -> pd.DataFrame:
        """Return the periods in which a configured resource was not up.

        A resource is up if a machine that is connected to the network runs all of its members or, for a promotable
        clone, a promoted instance, and no second machine holds the same address or writes the same data. The plots and
        ``hasim check`` use the same rule. Planned stops count; firewalls and application errors do not.

        Parameters
        ----------
        resource : str, optional
            A primitive, group, clone or bundle. By default, all top-level resources except fence devices, monitoring
            agents such as ping, and resources that were disabled throughout.

        Returns
        -------
        pandas.DataFrame
            One row per outage of a resource. The columns are ``resource``, ``reason`` ("not running", "not promoted",
            "unreachable" or "multiple active", at the start), ``start``, ``end`` and ``seconds`` (float, simulated
            seconds). For an ongoing outage, ``end`` is NaN and ``seconds`` is the duration so far.

        Raises
        ------
        UnknownNameError
            If the resource was never configured.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.kill("httpd")
        >>> session.downtime("web")["reason"].tolist()
        ['not running']
        """
        timeline = self.timeline()
        if resource is not None:
            check_name("resource", resource, timeline.resources, self.lang)
        outages = timeline.select_outages(timeline.services if resource is None else [resource])
        rows = [(*outage, round(timeline.resolve_end(outage.end) - outage.start, 3)) for outage in outages]
        return build_frame(rows, {"resource": str, "reason": str, "start": float, "end": float, "seconds": float})

    def scores(self, node: str | None = None) -> pd.DataFrame:
        """Return the scores that the scheduler computes for the current CIB, as ``crm_simulate -s`` lists them.

        Parameters
        ----------
        node : str, optional
            The node whose copy of the CIB is used; by default, the first node that has one. The copies can differ
            while the cluster is partitioned.

        Returns
        -------
        pandas.DataFrame
            One row per score, in the order of computation; empty if there is no CIB. The columns are ``step`` (the
            Pacemaker function that reports the score), ``resource``, ``node`` and ``score`` (int; INFINITY is
            1000000). A resource and node can appear in several steps.

        Examples
        --------
        >>> scores = Session("tutorial").scores()
        >>> int(scores.query("resource == 'httpd' and node == 'node2'")["score"].iloc[-1])
        -1000000
        """
        from hasim.explain import score_rows

        found = self.cib(node)
        rows = score_rows(found, int(self.clock()), zone=zone(self.world.timezone)) if found is not None else []
        return build_frame(rows, {"step": str, "resource": str, "node": str, "score": "int64"})

    @overload
    def why(self, resource: str, *, moment: int | None = None, lang: str = "") -> Answer: ...

    @overload
    def why(self, resource: str, node: str, *, lang: str = "") -> Receipt: ...

    def why(
        self, resource: str, node: str | None = None, *, moment: int | None = None, lang: str = ""
    ) -> Answer | Receipt:
        """Explain the state of a resource or a node, with the true cause in the first line. KeyError for unknown names.

        `moment` asks about the past: the state after so many inputs. `lang` is by default the session's language. With
        `node`, the result is instead the resource's present score there, with each addition and its cause.
        """
        from hasim.explain import receipt
        from hasim.explain.why import answer

        if node is not None:
            return receipt(self._asked(), int(self.clock()), resource, node, zone=zone(self.world.timezone))
        steps = self._steps[:moment]
        records = [record for step in (*self._earlier, *steps) for record in step.records]
        return answer(steps[-1].world if steps else self._origin, records, resource, lang or self.lang)

    def constraint_graph(self) -> nx.MultiDiGraph[str]:
        """Return the constraints as a graph, with resource sets, tags and patterns expanded.

        Returns
        -------
        networkx.MultiDiGraph
            Resources, nodes and tickets by id, with an edge per constraint and pair.
            `hasim.views.constraints.build_constraint_graph` lists the attributes.

        Examples
        --------
        >>> Session("tutorial").constraint_graph().nodes["web"]["children"]
        ['vip', 'httpd']
        """
        from hasim.views.constraints import build_constraint_graph

        return build_constraint_graph(self)

    def transition_graph(self, number: int | None = None) -> nx.DiGraph[int]:
        """Return the actions of a transition, with an edge from each action to those that wait for it.

        Parameters
        ----------
        number : int, optional
            The transition number in the log. Defaults to the current transition or, on a settled cluster, to the
            most recent one that had actions.

        Returns
        -------
        networkx.DiGraph
            Actions by id. `hasim.views.transition.build_transition_graph` lists the attributes.

        Raises
        ------
        ValueError
            If no transition with this number was recorded.
        """
        from hasim.views.transition import build_transition_graph

        return build_transition_graph(self, number)

    def troubles(self, *, lang: str = "") -> list[Answer]:
        """The explanations of all resources and nodes that are not as they should be."""
        from hasim.explain.why import troubles

        return troubles(self.world, self.records(), lang or self.lang)

    def remedies(self, resource: str, node: str | None = None, *, lang: str = "") -> list[Remedy]:
        """What would help the resource, or bring it to `node`, the best remedy first. KeyError for unknown names."""
        from hasim.explain.asking import remedies

        if node is None:
            return list(self.why(resource, lang=lang).remedies)
        known, where = witness(self.world), zone(self.world.timezone)
        now, lang = int(self.clock()), lang or self.lang
        return remedies(self._asked(), now, resource, node, lang=lang, witness=known, zone=where)

    def _asked(self) -> Cib:
        found = self.cib()
        if found is None:
            raise KeyError("no node has a configuration now: the cluster is down everywhere")
        return found


def _without_secrets(head: Mapping[str, Any]) -> dict[str, Any]:
    """Remove the passwords of a user's own cluster from a head, in `cib` as well as in `configure`."""
    cleaned = dict(head)
    if cleaned.get("scenario") != "own":
        return cleaned  # the other scenarios have fence devices that need their passwords
    if isinstance(cleaned.get("cib"), str):
        cib, found = masked(Cib.parse(cleaned["cib"]))
        cleaned |= {"cib": cib.text()} if found else {}
    if isinstance(cleaned.get("configure"), str):
        cleaned["configure"] = without_secrets(cleaned["configure"])
    return cleaned
