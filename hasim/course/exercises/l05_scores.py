"""Lesson 5: scores."""

from typing import Final

from hasim.course.exercise import ExerciseSetup, Misconception, TaskExercise, TaskGoal
from hasim.course.predicates import (
    get_location,
    get_meta_attribute,
    list_constraints,
    list_locations,
    simulate_crash,
    simulate_crash_and_return,
)
from hasim.course.question import NOWHERE, Distractor, QuizExercise, where
from hasim.i18n.message import Message
from hasim.session import Session

NODES: Final = ["node1", "node2", "node3"]
CONFIG: Final = """\
property stonith-enabled=false
primitive db ocf:pacemaker:Dummy op monitor interval=10s
primitive app ocf:pacemaker:Dummy op monitor interval=10s
primitive mail ocf:pacemaker:Dummy op monitor interval=10s
rsc_defaults resource-stickiness=200
"""


def fails_back(session: Session) -> bool:
    """Whether db is on node1 again after a crash of node1 and its return."""
    return get_location(simulate_crash_and_return(session, "node1"), "db") == "node1"


def keeps_others_in_place(session: Session) -> bool:
    """Whether a crash and return of any node leaves app and mail where the crash has put them, and running."""
    return all(
        get_location(simulate_crash(session, node), name)
        == get_location(simulate_crash_and_return(session, node), name)
        != NOWHERE
        for node in session.nodes
        for name in ("app", "mail")
    )


HOME: Final = TaskExercise(
    name="scores/home",
    title=Message(en="Exercise 1: a home for the database", ja="演習 1: データベースの定位置"),
    text=Message(
        en="node1 has the fast disks. `db` should live there: if node1 dies it may run elsewhere, but as soon as node1 "
        "is back, `db` should return to it by itself. `app` and `mail` should **not** wander: wherever a failure has "
        "put them, they stay. (*Check* tries it: it crashes each node on a copy of your cluster and lets it return.)",
        ja="高速なディスクがあるのは node1 です。`db` の定位置は node1 とし、node1 が落ちたらほかで動いてもよいが、"
        "node1 が復帰したらすぐ自分で戻るようにしてください。`app` と `mail` は**動き回らない**こと。故障で移った先に"
        "とどまります。（「答え合わせ」は、コピーしたクラスタで各ノードを落としては復帰させ、実際に試します。）",
    ),
    setup=ExerciseSetup("two-servers", ({"settle": True},), {"nodes": NODES, "configure": CONFIG}),
    goals=(
        TaskGoal(
            Message(en="db runs on node1", ja="db は node1 で動いている"), lambda s: get_location(s, "db") == "node1"
        ),
        TaskGoal(
            Message(en="when node1 dies, db runs elsewhere", ja="node1 が落ちたら、db はほかのノードで動く"),
            lambda s: bool(list_locations(simulate_crash(s, "node1"), "db")),
        ),
        TaskGoal(Message(en="when node1 is back, so is db", ja="node1 が復帰したら、db も戻る"), fails_back),
        TaskGoal(
            Message(en="app and mail stay where a failure has put them", ja="app と mail は故障で移った先にとどまる"),
            keeps_others_in_place,
        ),
    ),
    misconceptions=(
        Misconception(
            "pinned",
            lambda s: not list_locations(simulate_crash(s, "node1"), "db"),
            Message(
                en="Now db cannot run without node1: the other nodes are forbidden, not merely less loved. What is the "
                "difference between a lower score and a negative one?",
                ja="これでは db は node1 なしで動けません。ほかのノードは「優先度が低い」のではなく「禁止」されています。"
                "低いスコアと負のスコアの違いは何でしょう。",
            ),
        ),
        Misconception(
            "everybody-wanders",
            lambda s: fails_back(s) and not keeps_others_in_place(s),
            Message(
                en="db comes back, but the others wander, too: they have lost what kept them in place. Does the stickiness "
                "of db have to be that of all?",
                ja="db は戻りますが、ほかのリソースまで動き回ります。とどまらせていたものが失われたからです。"
                "db の stickiness と、全体の stickiness は、同じでなければなりませんか。",
            ),
        ),
        Misconception(
            "outbid",
            lambda s: bool(list_constraints(s, "rsc_location", "db", "node1")) and not fails_back(s),
            Message(
                en="There is a wish for node1, but when node1 comes back, the node where db runs bids more. Compare the "
                "two numbers.",
                ja="node1 への希望はあります。しかし node1 が復帰したとき、db が動いているノードのほうがスコアが高いのです。"
                "2 つの数を比べてみてください。",
            ),
        ),
        Misconception(
            "no-inertia",
            lambda s: (
                not list_constraints(s, "rsc_location", "db")
                and get_meta_attribute(s, "db", "resource-stickiness") in ("0", "")
            ),
            Message(
                en="Without inertia db is free to move, but nothing draws it to node1: at zero everywhere, only the "
                "number of resources decides.",
                ja="stickiness がなければ db は移れますが、node1 に引き寄せるものがありません。どこも 0 なら、決めるのは"
                "リソースの数だけです。",
            ),
        ),
        Misconception(
            "no-wish",
            lambda s: not list_constraints(s, "rsc_location", "db"),
            Message(
                en="Today db is on node1 by the luck of a tie. Once it has run elsewhere, which number would call it back?",
                ja="いま db が node1 にいるのは、同点だったからにすぎません。ほかで動いたあと、呼び戻す数はどこにありますか。",
            ),
        ),
    ),
)

SUM: Final = QuizExercise(
    name="scores/sum",
    title=Message(en="Exercise 2: do the sum", ja="演習 2: 足し算"),
    text=Message(
        en="`db` runs on node1, and resource-stickiness is 100. Three constraints exist: 60 for node2, INFINITY for node3, "
        "and -INFINITY for node3. Now somebody adds one more: again 60 for node2. Where will `db` run?",
        ja="`db` は node1 で動いていて、resource-stickiness は 100 です。制約は 3 つ。node2 に 60、node3 に INFINITY、"
        "同じ node3 に -INFINITY。ここで誰かがもう 1 つ、node2 に 60 を追加しました。`db` はどこで動くでしょう。",
    ),
    setup=ExerciseSetup(
        "two-servers",
        (
            {"settle": True},
            # Only when db runs on node1: at the first start, without inertia, the 60 would take it to node2.
            {"at": "node1", "run": "crm configure location one db 60: node2"},
            {"settle": True},
        ),
        {
            "nodes": NODES,
            "configure": "property stonith-enabled=false\n"
            "primitive db ocf:pacemaker:Dummy op monitor interval=10s\n"
            "rsc_defaults resource-stickiness=100\n"
            "location two db inf: node3\nlocation three db -inf: node3\n",
        },
    ),
    inputs=({"at": "node1", "run": "crm configure location four db 60: node2"}, {"settle": True}),
    options=where,
    truth=lambda before, after: get_location(after, "db"),
    about="db",
    distractors=(
        Distractor(
            "largest-constraint-wins",
            lambda before, after: "node1",
            Message(
                en="Each constraint alone loses against 100. But does the scheduler compare constraints, or nodes?",
                ja="1 つずつなら、どの制約も 100 に負けます。でもスケジューラが比べるのは制約でしょうか、ノードでしょうか。",
            ),
        ),
        Distractor(
            "infinity-always-wins",
            lambda before, after: "node3",
            Message(
                en="node3 has both INFINITY and -INFINITY. What is their sum?",
                ja="node3 には INFINITY と -INFINITY の両方があります。足すといくつですか。",
            ),
        ),
        Distractor(
            "a-ban-stops-everything",
            lambda before, after: "nowhere",
            Message(
                en="A ban speaks about one node only. Which nodes are left, and with which sums?",
                ja="禁止が効くのはそのノードだけです。残りのノードと、その合計は?",
            ),
        ),
    ),
)

EXERCISES: Final = (HOME, SUM)
