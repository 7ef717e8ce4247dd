"""The eight-question test taken before and after the course.

Both phases cover the same concepts, but each question changes one detail so that the correct answer differs.
"""

from __future__ import annotations

from typing import Final

from hasim.course.exercise import ExerciseSetup, Inputs
from hasim.course.question import NOWHERE, ClusterQuestion
from hasim.course.quiz import Distractor, QuizExercise
from hasim.course.tutorial_inputs import NODES, kill_httpd
from hasim.i18n import Message

BEFORE, AFTER = "before", "after"
PHASES: Final = (BEFORE, AFTER)
LESSONS: Final = (1, 7, 5, 6, 7, 9, 13, 10)
"""The lesson that covers each question."""
SETTLE: Final = {"settle": True}
BASE_CONFIG: Final = """\
property stonith-enabled=false
rsc_defaults resource-stickiness={}
primitive db ocf:pacemaker:Dummy op monitor interval=10s
primitive app ocf:pacemaker:Dummy op monitor interval=10s
"""
ADD_FENCE_DEVICE: Final = (
    "crm configure primitive switch stonith:fence_apc params ip=192.168.0.250 username=apc password=apc "
    'pcmk_host_map="node1:1;node2:2" op monitor interval=60s'
)


def build_test(phase: str) -> tuple[QuizExercise, ...]:
    """Build the questions for the phase "before" or "after"."""
    builders = {
        "limit": _ask_about_threshold,
        "memory": _ask_about_failure_timeout,
        "scores": _ask_about_scores,
        "follower": _ask_about_colocation,
        "start": _ask_about_start_failure,
        "split": _ask_about_split_brain,
        "ban": _ask_about_ban,
        "fencing": _ask_about_fencing,
    }
    return tuple(build(f"{phase}/{topic}", phase == AFTER) for topic, build in builders.items())


def _run_commands(*lines: str) -> Inputs:
    """Return inputs that run the commands on node1, settling after each."""
    return tuple(entry for line in lines for entry in ({"at": "node1", "run": line}, SETTLE))


def _build_quiz(
    name: str,
    title: Message,
    text: Message,
    resource: str,
    setup: ExerciseSetup,
    inputs: Inputs,
    *distractors: Distractor,
) -> QuizExercise:
    """Build a quiz that asks where `resource` will run."""
    return QuizExercise(
        name=name,
        title=title,
        text=text,
        setup=setup,
        inputs=(*inputs, SETTLE),
        choices=(*NODES, ",".join(NODES), NOWHERE) if resource == "vip" else (),
        question=ClusterQuestion("where", resource),
        distractors=distractors,
    )


def _build_distractor(name: str, answer: str, hint: Message) -> Distractor:
    return Distractor(name, lambda before, after: answer, hint)


def _build_power_distractor(answer: str) -> Distractor:
    return _build_distractor("runs-without-power", answer, Message("That node has no power."))


def _ask_about_threshold(name: str, is_post_test: bool) -> QuizExercise:
    limit, deaths = (5, 3) if is_post_test else (3, 2)
    change = _run_commands("crm resource meta web set migration-threshold 5") if is_post_test else ()
    return _build_quiz(
        name,
        Message("How often may it fail?"),
        Message(
            "`migration-threshold` is {limit}. The web server has died {deaths} times on node1, and was restarted "
            "there each time. It dies once more. Where will httpd run?",
            limit=limit,
            deaths=deaths,
        ),
        "httpd",
        ExerciseSetup(inputs=(*change, *kill_httpd("node1", deaths))),
        kill_httpd("node1"),
        _build_distractor(
            "any-failure-moves" if is_post_test else "always-repaired-in-place",
            "node2" if is_post_test else "node1",
            Message("Count the failures on node1, and compare them with the limit."),
        ),
        _build_distractor(
            "given-up-everywhere",
            NOWHERE,
            Message("Failures are counted for each node. Has anything failed on the other one?"),
        ),
    )


def _ask_about_failure_timeout(name: str, is_post_test: bool) -> QuizExercise:
    change = _run_commands("crm resource meta httpd set failure-timeout 60s") if is_post_test else ()
    return _build_quiz(
        name,
        Message("Weeks later"),
        Message(
            "Three weeks ago the web server died three times on node1 (the limit is 3), and has been running on "
            "node2 since. Nobody has cleaned up. `failure-timeout` is one minute. Now node2 loses power. Where "
            "will httpd run?"
        )
        if is_post_test
        else Message(
            "Three weeks ago the web server died three times on node1 (the limit is 3), and has been running on "
            "node2 since. Nobody has cleaned up. `failure-timeout` is not set. Now node2 loses power. Where will "
            "httpd run?"
        ),
        "httpd",
        ExerciseSetup(inputs=(*change, *kill_httpd("node1", 3), {"wait": 1800})),
        ({"fault": "power-off", "node": "node2"},),
        _build_distractor(
            "counted-forever" if is_post_test else "time-heals",
            NOWHERE if is_post_test else "node1",
            Message("How long does a failure count? Look for failure-timeout."),
        ),
        _build_power_distractor("node2"),
    )


def _ask_about_scores(name: str, is_post_test: bool) -> QuizExercise:
    stickiness = 50 if is_post_test else 200
    return _build_quiz(
        name,
        Message("A wish"),
        Message(
            "`db` runs on node1, and `resource-stickiness` is {stickiness}. Somebody adds a location constraint: "
            "100 for `db` on node2. Where will db run?",
            stickiness=stickiness,
        ),
        "db",
        ExerciseSetup("two-servers", (SETTLE,), {"configure": BASE_CONFIG.format(stickiness)}),
        _run_commands("crm configure location wish db 100: node2"),
        _build_distractor(
            "what-runs-stays" if is_post_test else "a-wish-is-an-order",
            "node1" if is_post_test else "node2",
            Message("Add up the scores of each node."),
        ),
        _build_distractor(
            "a-draw-stops-all",
            NOWHERE,
            Message("Every score here is above zero. Does any of them forbid a node?"),
        ),
    )


def _ask_about_colocation(name: str, is_post_test: bool) -> QuizExercise:
    stopped, asked = ("db", "app") if is_post_test else ("app", "db")
    return _build_quiz(
        name,
        Message("Who needs whom?"),
        Message(
            "A colocation says that `app` goes where `db` is. Somebody stops `{stopped}`. Where will {asked} run?",
            stopped=stopped,
            asked=asked,
        ),
        asked,
        ExerciseSetup("two-servers", (SETTLE,), {"configure": f"{BASE_CONFIG.format(0)}colocation both inf: app db\n"}),
        _run_commands(f"crm resource stop {stopped}"),
        _build_distractor(
            "needs-nobody" if is_post_test else "together-or-not-at-all",
            "node1" if is_post_test else NOWHERE,
            Message("Read the colocation as a sentence: which of the two follows the other?"),
        ),
        _build_distractor(
            "moves-away",
            "node2",
            Message("Is the other resource on that node?"),
        ),
    )


def _ask_about_start_failure(name: str, is_post_test: bool) -> QuizExercise:
    broken: Inputs = () if is_post_test else ({"at": "node1", "run": "echo Listenn 80 >> /etc/httpd/conf/httpd.conf"},)
    return _build_quiz(
        name,
        Message("One crash"),
        Message(
            "The web server runs on node1, and three failures are the limit. Its configuration file is in order on "
            "both nodes. The web server dies once. Where will httpd run?"
        )
        if is_post_test
        else Message(
            "The web server runs on node1, and three failures are the limit. Somebody has made a typing error in "
            "its configuration file on node1, and nobody has noticed. The web server dies once. Where will httpd "
            "run?"
        ),
        "httpd",
        ExerciseSetup(inputs=broken),
        kill_httpd("node1"),
        _build_distractor(
            "a-crash-moves" if is_post_test else "a-crash-is-restarted",
            "node2" if is_post_test else "node1",
            Message("What has to succeed for a restart in place, and what does it count if that fails?"),
        ),
        _build_distractor(
            "broken-everywhere",
            NOWHERE,
            Message("What would happen if it were started on the other node?"),
        ),
    )


def _ask_about_split_brain(name: str, is_post_test: bool) -> QuizExercise:
    return _build_quiz(
        name,
        Message("A cut cable"),
        Message(
            "Two nodes, a fence device that works, and the line between them is cut. Both still reach the users. "
            "On which nodes will the address vip be?"
        )
        if is_post_test
        else Message(
            "Two nodes, no fencing, and the line between them is cut. Both still reach the users. On which nodes "
            "will the address vip be?"
        ),
        "vip",
        ExerciseSetup(inputs=_enable_fencing() if is_post_test else ()),
        ({"fault": "cut", "between": ["node1", "node2"]}, SETTLE),
        _build_distractor(
            "nobody-may" if is_post_test else "they-agree",
            NOWHERE if is_post_test else "node1",
            Message("What does each node know of the other, and what does it do before it starts anything?"),
        ),
        _build_distractor(
            "both-go-on" if is_post_test else "a-cut-stops-all",
            "node1,node2" if is_post_test else NOWHERE,
            Message("With two nodes, each may go on alone. What does it do to the other one first?"),
        ),
    )


def _enable_fencing() -> Inputs:
    return _run_commands(ADD_FENCE_DEVICE, "crm configure property stonith-enabled=true no-quorum-policy=stop")


def _ask_about_ban(name: str, is_post_test: bool) -> QuizExercise:
    lines = ["crm resource ban web node1", *(["crm resource clear web"] if is_post_test else [])]
    return _build_quiz(
        name,
        Message("After a ban"),
        Message(
            "Last week somebody banned the site from node1, so that it moved to node2, and cleared the ban on the "
            "same evening. All has been well since. Now node2 loses power. Where will httpd run?"
        )
        if is_post_test
        else Message(
            "Last week somebody banned the site from node1, so that it moved to node2. All has been well since. "
            "Now node2 loses power. Where will httpd run?"
        ),
        "httpd",
        ExerciseSetup(inputs=_run_commands(*lines)),
        ({"fault": "power-off", "node": "node2"},),
        _build_distractor(
            "a-ban-is-for-ever" if is_post_test else "a-ban-is-over",
            NOWHERE if is_post_test else "node1",
            Message("What does a ban write into the configuration, and what takes it out again?"),
        ),
        _build_power_distractor("node2"),
    )


def _ask_about_fencing(name: str, is_post_test: bool) -> QuizExercise:
    dead: Inputs = () if is_post_test else ({"fault": "host-down", "host": "192.168.0.250"},)
    return _build_quiz(
        name,
        Message("A silent node"),
        Message(
            "The cluster fences lost nodes through a power switch, which works. node1, where the site runs, loses "
            "power. Where will httpd run?"
        )
        if is_post_test
        else Message(
            "The cluster fences lost nodes through a power switch, which lost its network connection last night. "
            "node1, where the site runs, loses power. Where will httpd run?"
        ),
        "httpd",
        ExerciseSetup(inputs=(*_enable_fencing(), *dead)),
        ({"fault": "power-off", "node": "node1"},),
        _build_distractor(
            "waits-for-ever" if is_post_test else "lost-is-dead",
            NOWHERE if is_post_test else "node2",
            Message("What must node2 be sure of before it starts the site, and who can tell it?"),
        ),
        _build_power_distractor("node1"),
    )
