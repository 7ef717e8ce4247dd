"""Lesson 10: fencing."""

from typing import Final

from hasim.course.exercise import ExerciseSetup, Misconception, TaskExercise, TaskGoal
from hasim.course.predicates import get_cib, get_cluster_option, get_location, get_site_node, has_event
from hasim.course.question import ClusterQuestion
from hasim.course.quiz import Distractor, QuizExercise
from hasim.course.tutorial_inputs import get_peer
from hasim.i18n import Message
from hasim.pacemaker.records import ClientRecord
from hasim.session import Session
from hasim.session.sandbox import simulate

CUT: Final = {"fault": "cut", "between": ["node1", "node2"]}
SWITCH: Final = "192.168.0.250"


def simulate_cut(session: Session) -> tuple[Session, bool]:
    """Return a fork with the nodes partitioned, and whether it settles."""
    branch = simulate(session, CUT)
    return branch, branch.history[-1].settled


def keeps_one_copy(session: Session) -> bool:
    """Return whether a partition leaves the site up without ever duplicating its address."""
    branch, _ = simulate_cut(session)
    since = len(session.history)
    return bool(get_site_node(branch)) and not has_event(branch, ClientRecord, since=since, seen="double address")


def settles_after_cut(session: Session) -> bool:
    """Return whether the nodes stop fencing each other after a partition."""
    return simulate_cut(session)[1]


def fails_over(session: Session) -> bool:
    """Return whether the site survives the loss of its node."""
    branch = simulate(session, {"fault": "power-off", "node": get_location(session, "vip")})
    return bool(get_site_node(branch))


def list_fence_agents(session: Session) -> list[str]:
    """List the agent types of the configured fence devices."""
    devices = (element for element in get_cib(session).resources.walk() if element.get("class") == "stonith")
    return [element.get("type") or "" for element in devices]


def is_fencing_enabled(session: Session) -> bool:
    """Return whether stonith-enabled is true or unset."""
    return get_cluster_option(session, "stonith-enabled") in ("", "true")


BUILD: Final = TaskExercise(
    name="fencing/build",
    title=Message("Exercise 1: one copy, whatever happens"),
    text=Message(
        "The cluster of lesson 1, as it is found in the wild: no fencing, quorum ignored. At 192.168.0.250 there is a "
        "power switch of the kind `fence_apc`: outlet 1 is node1, outlet 2 is node2, user and password are `apc`. Make the "
        "cluster such that a cut between the nodes never leads to two copies of the site, that it comes to rest afterwards, "
        "and that the site survives the loss of its node. (*Check* tries it all.)"
    ),
    goals=(
        TaskGoal(Message("the site runs"), lambda s: bool(get_site_node(s))),
        TaskGoal(Message("a cut never leads to two copies"), keeps_one_copy),
        TaskGoal(Message("after a cut the cluster comes to rest"), settles_after_cut),
        TaskGoal(
            Message("the site survives the loss of its node"),
            fails_over,
        ),
        TaskGoal(
            Message("the power switch is in charge"),
            lambda s: is_fencing_enabled(s) and "fence_apc" in list_fence_agents(s),
        ),
    ),
    misconceptions=(
        Misconception(
            "only-a-claim",
            lambda s: (
                is_fencing_enabled(s)
                and bool({"fence_dummy", "null"} & set(list_fence_agents(s)))
                and not keeps_one_copy(s)
            ),
            Message("The device says that it has fenced, and the cluster believes it. Did anything lose its power?"),
        ),
        Misconception(
            "shooting-for-ever",
            lambda s: is_fencing_enabled(s) and bool(list_fence_agents(s)) and not settles_after_cut(s),
            Message(
                "They shoot at each other for ever: the one that comes back is alone, and acts as if that did not "
                "matter. What makes it think so?"
            ),
        ),
        Misconception(
            "never-switched-on",
            lambda s: bool(list_fence_agents(s)) and not is_fencing_enabled(s),
            Message("There is a device, but the cluster is told not to use any."),
        ),
        Misconception(
            "cannot-fence",
            lambda s: is_fencing_enabled(s) and not fails_over(s),
            Message(
                "The cluster wants to fence and cannot, so the lost node stays unclean and nothing is started. Which node "
                "can your device fence, and by which plug? Ask stonith_admin."
            ),
        ),
        Misconception(
            "stop-without-fencing",
            lambda s: not list_fence_agents(s) and get_cluster_option(s, "no-quorum-policy") != "ignore",
            Message("You have changed what a side without quorum does. But with two_node, is there a side without?"),
        ),
        Misconception(
            "nothing-to-fence-with",
            lambda s: not list_fence_agents(s),
            Message(
                "There is nothing yet with which a node could be switched off. First the device, then the permission."
            ),
        ),
    ),
)

ADD_FENCE_DEVICE: Final = (
    f"crm configure primitive switch stonith:fence_apc params ip={SWITCH} username=apc password=apc "
    'pcmk_host_map="node1:1;node2:2" op monitor interval=60s'
)

UNREACHABLE: Final = QuizExercise(
    name="fencing/unreachable",
    title=Message("Exercise 2: the cable in the cellar"),
    text=Message(
        "Fencing is configured, with the power switch as its only device, and it worked when it was tested. Last week "
        "somebody unplugged the switch's network cable. Now node1, where the site runs, loses power. Where does `vip` run "
        "when all has settled?"
    ),
    setup=ExerciseSetup(
        inputs=(
            {"at": "node1", "run": ADD_FENCE_DEVICE},
            {"settle": True},
            {"at": "node1", "run": "crm configure property stonith-enabled=true no-quorum-policy=stop"},
            {"settle": True},
            {"fault": "host-down", "host": SWITCH},
        )
    ),
    inputs=({"fault": "power-off", "node": "node1"}, {"settle": True}),
    question=ClusterQuestion("where", "vip"),
    distractors=(
        Distractor(
            "lost-is-dead",
            lambda before, after: get_peer(get_location(before, "vip")),
            Message(
                "You know that node1 is off. What does node2 know, and what must it be sure of before it starts anything?"
            ),
        ),
        Distractor(
            "what-the-screen-says",
            lambda before, after: get_location(before, "vip"),
            Message("crm_mon on node2 will say so, with a word behind it. But the machine has no power."),
        ),
    ),
)

EXERCISES: Final = (BUILD, UNREACHABLE)
