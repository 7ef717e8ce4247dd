"""Lesson 19: Pacemaker Remote nodes."""

from typing import Final

from hasim.course.exercise import ExerciseSetup, Misconception, TaskExercise, TaskGoal
from hasim.course.predicates import get_fail_count, get_location, list_locations
from hasim.course.question import Distractor, QuizExercise, where
from hasim.i18n.message import Message
from hasim.session import Session

KEY: Final = "/etc/pacemaker/authkey"
CLUSTER: Final = """\
property stonith-enabled=false
rsc_defaults resource-stickiness=100
primitive web1 ocf:pacemaker:remote params server={} op monitor interval=10s
primitive app ocf:pacemaker:Dummy op monitor interval=10s
location app-there app 500: web1
"""


def has_same_key(session: Session) -> bool:
    """Whether web1 and both nodes of the cluster have the same key."""
    machines = session.world.machines.values()
    return len({one.files.read(KEY) if one.files.is_file(KEY) else "" for one in machines}) == 1


SAME_KEY: Final = TaskExercise(
    name="remote/key",
    title=Message(en="Exercise 1: web1 stays offline", ja="演習 1: web1 がオフラインのまま"),
    text=Message(
        en="`web1` was reinstalled last night. Since then the cluster cannot connect to it, although ping works, and `app` runs on "
        "another node. Bring `app` back to web1.",
        ja="昨夜 `web1` を再インストールしました。それ以来、ping は通るのにクラスタからは接続できず、`app` は別のノードで動いています。"
        "`app` を web1 に戻してください。",
    ),
    setup=ExerciseSetup(
        "two-servers",
        (
            {"at": "web1", "run": f"echo 'made by the installer' > {KEY}"},
            {"at": "node1", "write": "/root/web1.crm", "text": CLUSTER.format("192.168.0.204")},
            {"at": "node1", "run": "crm configure load update /root/web1.crm"},
            {"settle": True},
        ),
        {"remotes": ["web1"]},
    ),
    goals=(
        TaskGoal(
            Message(en="app runs on web1", ja="app は web1 で動いている"), lambda s: get_location(s, "app") == "web1"
        ),
        TaskGoal(
            Message(en="the cluster is connected to web1", ja="クラスタは web1 につながっている"),
            lambda s: (
                len(list_locations(s, "web1")) == 1
                and not any(get_fail_count(s, "web1", node) for node in ("node1", "node2"))
            ),
        ),
    ),
    misconceptions=(
        Misconception(
            "cleaned-the-symptom",
            lambda s: not has_same_key(s),
            Message(
                en="The connection is tried and refused, again and again. How do the cluster and web1 recognise each other?",
                ja="何度試しても、接続は拒否されます。クラスタと web1 は、何を使って互いを確かめるのでしょう。",
            ),
        ),
        Misconception(
            "repaired-not-told",
            has_same_key,
            Message(
                en="web1 would accept the connection now. But the cluster remembers the failures, and does not try again.",
                ja="web1 は接続を受け付けるようになりました。しかしクラスタは失敗を覚えていて、もう試しません。",
            ),
        ),
    ),
)

QUORUM: Final = QuizExercise(
    name="remote/quorum",
    title=Message(en="Exercise 2: three of five", ja="演習 2: 5 台のうち 3 台"),
    text=Message(
        en="Three nodes with Corosync, node1 to node3, and two remote nodes, web1 and web2. `no-quorum-policy` is not set, and there is no fencing. "
        "`app` runs on web1. node2 and node3 lose power: three of five machines are left. Where will app run?",
        ja="Corosync のあるノードが node1 から node3 までの 3 台、リモートノードが web1 と web2 の 2 台です。`no-quorum-policy` は未設定で、"
        "フェンシングはありません。`app` は web1 で動いています。node2 と node3 の電源が落ち、5 台のうち 3 台が残りました。app はどこで動くでしょう。",
    ),
    setup=ExerciseSetup(
        "two-servers",
        ({"settle": True},),
        {
            "nodes": ["node1", "node2", "node3"],
            "remotes": ["web1", "web2"],
            "configure": CLUSTER.format("192.168.0.205")
            + "primitive web2 ocf:pacemaker:remote params server=192.168.0.206 op monitor interval=10s\n",
        },
    ),
    inputs=({"fault": "power-off", "node": "node2"}, {"fault": "power-off", "node": "node3"}, {"settle": True}),
    options=where,
    truth=lambda before, after: get_location(after, "app"),
    about="app",
    distractors=(
        Distractor(
            "machines-vote",
            lambda before, after: "web1",
            Message(
                en="Three of five would be a majority, if all of them had a vote. Who has one?",
                ja="全員に票があるなら、5 台のうち 3 台は過半数です。票を持っているのは誰ですか。",
            ),
        ),
        Distractor(
            "the-last-member-takes-it",
            lambda before, after: "node1",
            Message(
                en="node1 is alive. Count its votes: what does it do without quorum?",
                ja="node1 は生きています。票を数えてください。クォーラムがないとき、何をしますか。",
            ),
        ),
    ),
)

EXERCISES: Final = (SAME_KEY, QUORUM)
