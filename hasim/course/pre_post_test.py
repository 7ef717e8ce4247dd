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
        Message("Repeated failures"),
        Message(
            "`migration-threshold` is {limit}. The web server has crashed {deaths} times on node1 and was "
            "restarted there each time. Now it crashes again. Where will `httpd` run?",
            limit=limit,
            deaths=deaths,
        ),
        "httpd",
        ExerciseSetup(inputs=(*change, *kill_httpd("node1", deaths))),
        kill_httpd("node1"),
        _build_distractor(
            "any-failure-moves" if is_post_test else "always-repaired-in-place",
            "node2" if is_post_test else "node1",
            Message("Count the failures on node1, and compare the total with the migration threshold."),
        ),
        _build_distractor(
            "given-up-everywhere",
            NOWHERE,
            Message("Each node has its own fail count. Has httpd failed on the other node?"),
        ),
    )


def _ask_about_failure_timeout(name: str, is_post_test: bool) -> QuizExercise:
    change = _run_commands("crm resource meta httpd set failure-timeout 60s") if is_post_test else ()
    return _build_quiz(
        name,
        Message("Old failures"),
        Message(
            "Three weeks ago, the web server crashed three times on node1, reached its migration threshold, "
            "and failed over to node2. Nobody has cleaned up the failures. `failure-timeout` is one minute. "
            "Now node2 loses power. Where will `httpd` run?"
        )
        if is_post_test
        else Message(
            "Three weeks ago, the web server crashed three times on node1, reached its migration threshold, "
            "and failed over to node2. Nobody has cleaned up the failures. `failure-timeout` is not set. Now "
            "node2 loses power. Where will `httpd` run?"
        ),
        "httpd",
        ExerciseSetup(inputs=(*change, *kill_httpd("node1", 3), {"wait": 1800})),
        ({"fault": "power-off", "node": "node2"},),
        _build_distractor(
            "counted-forever" if is_post_test else "time-heals",
            NOWHERE if is_post_test else "node1",
            Message("A fail count expires only if failure-timeout is set."),
        ),
        _build_power_distractor("node2"),
    )


def _ask_about_scores(name: str, is_post_test: bool) -> QuizExercise:
    stickiness = 50 if is_post_test else 200
    return _build_quiz(
        name,
        Message("Location preference and stickiness"),
        Message(
            "`db` runs on node1, and `resource-stickiness` is {stickiness}. You add a location constraint "
            "that gives `db` a score of 100 on node2. Where will `db` run?",
            stickiness=stickiness,
        ),
        "db",
        ExerciseSetup("two-servers", (SETTLE,), {"configure": BASE_CONFIG.format(stickiness)}),
        _run_commands("crm configure location wish db 100: node2"),
        _build_distractor(
            "what-runs-stays" if is_post_test else "a-wish-is-an-order",
            "node1" if is_post_test else "node2",
            Message("Add up the scores for each node, and compare the totals."),
        ),
        _build_distractor(
            "a-draw-stops-all",
            NOWHERE,
            Message("Both scores are positive, so db is allowed to run on either node."),
        ),
    )


def _ask_about_colocation(name: str, is_post_test: bool) -> QuizExercise:
    stopped, asked = ("db", "app") if is_post_test else ("app", "db")
    return _build_quiz(
        name,
        Message("The direction of a colocation constraint"),
        Message(
            "`db` and `app` run on node1. A mandatory colocation constraint places `app` with `db`. You stop "
            "`{stopped}`. Where will `{asked}` run?",
            stopped=stopped,
            asked=asked,
        ),
        asked,
        ExerciseSetup("two-servers", (SETTLE,), {"configure": f"{BASE_CONFIG.format(0)}colocation both inf: app db\n"}),
        _run_commands(f"crm resource stop {stopped}"),
        _build_distractor(
            "needs-nobody" if is_post_test else "together-or-not-at-all",
            "node1" if is_post_test else NOWHERE,
            Message("A colocation constraint has a direction. Which resource depends on the other?"),
        ),
        _build_distractor(
            "moves-away",
            "node2",
            Message("The other resource is not running on node2 either, so moving there would change nothing."),
        ),
    )


def _ask_about_start_failure(name: str, is_post_test: bool) -> QuizExercise:
    broken: Inputs = () if is_post_test else ({"at": "node1", "run": "echo Listenn 80 >> /etc/httpd/conf/httpd.conf"},)
    return _build_quiz(
        name,
        Message("A single crash"),
        Message(
            "The web server runs on node1 with a migration threshold of 3. Its configuration file is valid on "
            "both nodes. Now the web server crashes once. Where will `httpd` run?"
        )
        if is_post_test
        else Message(
            "The web server runs on node1 with a migration threshold of 3. While it was running, someone "
            "introduced a syntax error into its configuration file on node1. Now the web server crashes once. "
            "Where will `httpd` run?"
        ),
        "httpd",
        ExerciseSetup(inputs=broken),
        kill_httpd("node1"),
        _build_distractor(
            "a-crash-moves" if is_post_test else "a-crash-is-restarted",
            "node2" if is_post_test else "node1",
            Message(
                "The cluster first tries to restart httpd on node1. Does that start succeed, and how does a "
                "failed start affect the fail count?"
            ),
        ),
        _build_distractor(
            "broken-everywhere",
            NOWHERE,
            Message("Does anything prevent httpd from starting on the other node?"),
        ),
    )


def _ask_about_split_brain(name: str, is_post_test: bool) -> QuizExercise:
    return _build_quiz(
        name,
        Message("A network partition"),
        Message(
            "A two-node cluster has a working fence device. The link between the nodes fails, but clients can "
            "still reach both nodes. Where will the virtual IP address `vip` run?"
        )
        if is_post_test
        else Message(
            "Fencing is disabled in a two-node cluster. The link between the nodes fails, but clients can "
            "still reach both nodes. Where will the virtual IP address `vip` run?"
        ),
        "vip",
        ExerciseSetup(inputs=_enable_fencing() if is_post_test else ()),
        ({"fault": "cut", "between": ["node1", "node2"]}, SETTLE),
        _build_distractor(
            "nobody-may" if is_post_test else "they-agree",
            NOWHERE if is_post_test else "node1",
            Message(
                "Each node treats the other as failed. What, if anything, must it do before it takes over the "
                "resources?"
            ),
        ),
        _build_distractor(
            "both-go-on" if is_post_test else "a-cut-stops-all",
            "node1,node2" if is_post_test else NOWHERE,
            Message("In a two-node cluster, either node can continue on its own. Does it fence the other node first?"),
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
            "Last week, an administrator banned the website from node1 to move it to node2, and then cleared "
            "the ban the same evening. Nothing has changed since. Now node2 loses power. Where will `httpd` "
            "run?"
        )
        if is_post_test
        else Message(
            "Last week, an administrator banned the website from node1 to move it to node2. Nothing has "
            "changed since. Now node2 loses power. Where will `httpd` run?"
        ),
        "httpd",
        ExerciseSetup(inputs=_run_commands(*lines)),
        ({"fault": "power-off", "node": "node2"},),
        _build_distractor(
            "a-ban-is-for-ever" if is_post_test else "a-ban-is-over",
            NOWHERE if is_post_test else "node1",
            Message("A ban adds a location constraint, which stays in the configuration until you clear it."),
        ),
        _build_power_distractor("node2"),
    )


def _ask_about_fencing(name: str, is_post_test: bool) -> QuizExercise:
    dead: Inputs = () if is_post_test else ({"fault": "host-down", "host": "192.168.0.250"},)
    return _build_quiz(
        name,
        Message("An unresponsive node"),
        Message(
            "The cluster fences unresponsive nodes through a power switch, which is working. The website runs "
            "on node1. Now node1 loses power. Where will `httpd` run?"
        )
        if is_post_test
        else Message(
            "The cluster fences unresponsive nodes through a power switch, which has been unreachable since "
            "last night. The website runs on node1. Now node1 loses power. Where will `httpd` run?"
        ),
        "httpd",
        ExerciseSetup(inputs=(*_enable_fencing(), *dead)),
        ({"fault": "power-off", "node": "node1"},),
        _build_distractor(
            "waits-for-ever" if is_post_test else "lost-is-dead",
            NOWHERE if is_post_test else "node2",
            Message("node2 starts the website only after node1 has been fenced. Can fencing succeed here?"),
        ),
        _build_power_distractor("node1"),
    )
