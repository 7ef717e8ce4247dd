"""The lessons of the course: their order, durations, prerequisites and initial clusters."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, Final

from hasim.course.exercise import ExerciseSetup
from hasim.i18n import Message


@dataclass(frozen=True, slots=True)
class Lesson:
    """An entry of the course index.

    Attributes
    ----------
    name : str
        The notebook's name without its extension, such as ``"05-scores"``.
    title : Message
        The title, without the lesson number.
    minutes : int
        The expected duration, including the exercises.
    topic : str
        The prefix of the lesson's exercise ids, such as ``"scores"`` for ``"scores/home"``.
    prerequisite : int or None
        The number of the lesson to take first.
    setup : ExerciseSetup or None
        The initial cluster, or None if the lesson creates its clusters later.
    is_core : bool
        Whether the lesson is on the core path. The other lessons are optional.
    pcs_setup : ExerciseSetup or None
        The initial cluster of the pcs edition, if it differs from `setup`.
    pause_seconds : float
        The simulated time that passes before each cell or click while the cluster is healthy. It can change when a
        monitor operation detects a failure, so check the lesson's text after changing it.
    """

    name: str
    title: Message
    minutes: int
    topic: str
    prerequisite: int | None
    setup: ExerciseSetup | None
    is_core: bool = False
    pcs_setup: ExerciseSetup | None = None
    pause_seconds: float = 60

    @property
    def number(self) -> int:
        """The lesson number, starting at 1."""
        return int(self.name.partition("-")[0])


def _build_setup(*configuration: str, **settings: Any) -> ExerciseSetup:
    """Return a settled cluster with the given lines of crm configuration."""
    return ExerciseSetup("two-servers", ({"settle": True},), {"configure": "\n".join(configuration) + "\n", **settings})


def _format_dummies(*names: str) -> str:
    return "\n".join(f"primitive {name} ocf:pacemaker:Dummy op monitor interval=10s" for name in names)


_WEB = ExerciseSetup("tutorial")
_CLOCK = {"timezone": "Asia/Tokyo", "start": "2020-05-03T09:00:00+09:00"}
_CENTOS_7 = {"dialect": "1.1", **_CLOCK}
_THREE_NODES = ["node1", "node2", "node3"]
_NO_FENCING = "property stonith-enabled=false"

LESSONS: Final = (
    Lesson(
        "01-failover",
        Message("Your first failover"),
        minutes=25,
        topic="failover",
        prerequisite=None,
        setup=ExerciseSetup("tutorial", settings=_CENTOS_7),
        is_core=True,
        pcs_setup=ExerciseSetup("tutorial", settings=_CLOCK),
        pause_seconds=45,
    ),
    Lesson(
        "02-building",
        Message("Building a two-node cluster"),
        minutes=30,
        topic="building",
        prerequisite=1,
        setup=ExerciseSetup("bare", settings=_CENTOS_7),
        pause_seconds=0,
    ),
    Lesson(
        "03-installation",
        Message("Troubleshooting an installation"),
        minutes=25,
        topic="installation",
        prerequisite=2,
        setup=ExerciseSetup("two-servers", settings=_CENTOS_7),
        pause_seconds=0,
    ),
    Lesson(
        "04-screens",
        Message("Reading cluster status and logs"),
        minutes=20,
        topic="screens",
        prerequisite=1,
        setup=ExerciseSetup("tutorial", settings={"timezone": "Asia/Tokyo"}),
        is_core=True,
    ),
    Lesson(
        "05-scores",
        Message("Scores and resource placement"),
        minutes=20,
        topic="scores",
        prerequisite=4,
        setup=_build_setup(_NO_FENCING, _format_dummies("db", "app", "mail"), nodes=_THREE_NODES),
        is_core=True,
    ),
    Lesson(
        "06-together",
        Message("Colocation, ordering, and groups"),
        minutes=25,
        topic="together",
        prerequisite=5,
        setup=_build_setup(_NO_FENCING, _format_dummies("ip", "db", "app"), nodes=_THREE_NODES),
        is_core=True,
    ),
    Lesson(
        "07-failures",
        Message("Failure handling"),
        minutes=25,
        topic="failures",
        prerequisite=6,
        setup=_WEB,
        is_core=True,
        pause_seconds=20,  # Longer pauses would let a failure expire before its cleanup.
    ),
    Lesson(
        "08-network",
        Message("Monitoring network connectivity"),
        minutes=25,
        topic="network",
        prerequisite=5,
        setup=_WEB,
        pause_seconds=45,
    ),
    Lesson(
        "09-quorum",
        Message("Quorum and split brain"),
        minutes=25,
        topic="quorum",
        prerequisite=7,
        setup=_WEB,
        is_core=True,
    ),
    Lesson("10-fencing", Message("Fencing"), minutes=20, topic="fencing", prerequisite=9, setup=_WEB, is_core=True),
    Lesson("11-maintenance", Message("Maintenance"), minutes=25, topic="maintenance", prerequisite=7, setup=_WEB),
    Lesson(
        "12-clones",
        Message("Clones and promotable clones"),
        minutes=25,
        topic="clones",
        prerequisite=6,
        setup=_build_setup(_NO_FENCING, _format_dummies("worker"), "clone workers worker", nodes=_THREE_NODES),
    ),
    Lesson(
        "13-moving",
        Message("Moving resources"),
        minutes=20,
        topic="moving",
        prerequisite=5,
        setup=ExerciseSetup(
            "tutorial", ({"at": "node1", "run": "crm configure rsc_defaults resource-stickiness=100"},)
        ),
    ),
    Lesson(
        "14-your-cluster", Message("Importing your own cluster"), minutes=20, topic="own", prerequisite=10, setup=None
    ),
    Lesson("15-incidents", Message("Diagnosing incidents"), minutes=30, topic="incidents", prerequisite=10, setup=None),
    Lesson(
        "16-storage",
        Message("Shared and replicated storage"),
        minutes=25,
        topic="storage",
        prerequisite=10,
        setup=_build_setup(
            "property stonith-enabled=true",
            "primitive switch stonith:fence_apc params ip=192.168.0.250 username=apc password=apc "
            'pcmk_host_map="node1:1;node2:2" op monitor interval=60s',
            "rsc_defaults resource-stickiness=100",
        ),
    ),
    Lesson(
        "17-watchdog",
        Message("Watchdogs and SBD"),
        minutes=20,
        topic="watchdog",
        prerequisite=10,
        setup=_build_setup(
            "property stonith-enabled=true", _format_dummies("db"), "location home db 100: node3", nodes=_THREE_NODES
        ),
    ),
    Lesson(
        "18-links",
        Message("Redundant links and alerts"),
        minutes=20,
        topic="links",
        prerequisite=9,
        setup=_build_setup(
            "property stonith-enabled=false no-quorum-policy=ignore",
            "primitive vip ocf:heartbeat:IPaddr2 params ip=192.168.0.203 cidr_netmask=24 op monitor interval=10s",
            links=2,
        ),
    ),
    Lesson(
        "19-remote",
        Message("Pacemaker Remote"),
        minutes=20,
        topic="remote",
        prerequisite=10,
        setup=_build_setup(
            _NO_FENCING, "rsc_defaults resource-stickiness=100", _format_dummies("app"), remotes=["web1"]
        ),
        pause_seconds=0,  # The text describes a failure that occurs soon after a monitor operation.
    ),
    Lesson(
        "20-tuning",
        Message("Tuning failure recovery"),
        minutes=25,
        topic="tuning",
        prerequisite=7,
        setup=_WEB,
        pause_seconds=0,
    ),
    Lesson(
        "21-ocf-agent",
        Message("Writing an OCF resource agent"),
        minutes=30,
        topic="agents",
        prerequisite=10,
        setup=_build_setup(
            "property stonith-enabled=false no-quorum-policy=ignore", "rsc_defaults migration-threshold=10"
        ),
    ),
)
"""All lessons, in order."""


def get_lesson(number: int) -> Lesson:
    """Return the lesson with the given number, or raise ValueError."""
    for lesson in LESSONS:
        if lesson.number == number:
            return lesson
    raise ValueError(f"There is no lesson {number!r}. Give a number from 1 to {len(LESSONS)}.")
