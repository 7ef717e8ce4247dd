"""Lesson 13: moving things on purpose."""

from typing import Final

from hasim.course.exercise import ExerciseSetup, Misconception, TaskExercise, TaskGoal
from hasim.course.predicates import (
    are_all_online,
    get_location,
    get_node_state,
    get_site_node,
    list_cli_constraints,
    list_constraints,
    simulate_crash,
    tried,
)
from hasim.course.question import Distractor, QuizExercise, where
from hasim.course.tutorial import get_peer, kill_httpd
from hasim.i18n.message import Message
from hasim.session import Session

SET_FINITE_STICKINESS: Final = (
    {"at": "node1", "run": "crm configure rsc_defaults resource-stickiness=100"},
    {"settle": True},
)


def is_safely_on_node2(session: Session) -> bool:
    """Whether the site runs on node2, and survives the death of either node."""
    return (
        get_site_node(session) == "node2"
        and bool(get_site_node(simulate_crash(session, "node2")))
        and bool(get_site_node(simulate_crash(session, "node1")))
    )


def avoids_failback(session: Session) -> bool:
    """Whether, after a failover to node1 and the cleanup, the site stays on node1."""
    failed = tried(session, *kill_httpd("node2", 3), {"at": "node1", "run": "crm resource cleanup web"})
    return get_site_node(failed) == "node1"


TIDY: Final = TaskExercise(
    name="moving/tidy",
    title=Message(en="Exercise 1: without a trace", ja="演習 1: 跡を残さず"),
    text=Message(
        en="Move the site to node2, once, for today, and leave no order behind: if it fails over to node1 next month, and is "
        "cleaned up, it shall **not** run back to node2 by itself. (*Check* tries that, and the death of each node.)",
        ja="サイトを node2 へ移してください。今日 1 回だけで、指示は何も残さないこと。来月 node1 へフェイルオーバーして クリーンアップされても、"
        "勝手に node2 へ戻っては**いけません**。（「答え合わせ」はそれと、各ノードが落ちた場合を試します。）",
    ),
    setup=ExerciseSetup(inputs=SET_FINITE_STICKINESS),
    goals=(
        TaskGoal(
            Message(
                en="the site runs on node2 and survives either death",
                ja="サイトは node2 で動き、どちらのノードが落ちても生き残る",
            ),
            is_safely_on_node2,
        ),
        TaskGoal(
            Message(en="no order is left behind", ja="指示は何も残っていない"), lambda s: not list_cli_constraints(s)
        ),
        TaskGoal(
            Message(
                en="after a failover and a cleanup it stays on node1",
                ja="フェイルオーバーと クリーンアップのあと、node1 にとどまる",
            ),
            avoids_failback,
        ),
        TaskGoal(
            Message(en="both nodes may run things", ja="両ノードともリソースを動かせる"),
            are_all_online,
        ),
    ),
    misconceptions=(
        Misconception(
            "a-ban-stays",
            lambda s: any(name.startswith("cli-ban-") for name in list_cli_constraints(s)),
            Message(
                en="It is there, but node1 is forbidden now. Let node2 die, and see.",
                ja="移りましたが、node1 が禁止されています。node2 を落として、見てみてください。",
            ),
        ),
        Misconception(
            "a-wish-stays",
            lambda s: any(name.startswith("cli-prefer-") for name in list_cli_constraints(s)),
            Message(
                en="It is there, and the order that brought it there is there, too. What will it say after the next failover?",
                ja="移りました。そして、移した指示も残っています。次のフェイルオーバーのあと、その指示はどう働くでしょう。",
            ),
        ),
        Misconception(
            "a-rule-instead-of-an-action",
            lambda s: len(list_constraints(s, "rsc_location")) > 1,
            Message(
                en="You have made a rule for always. Asked for was an action for today.",
                ja="これからずっとのルールを作りましたね。求められたのは、今日だけの操作です。",
            ),
        ),
        Misconception(
            "still-on-standby",
            lambda s: get_node_state(s, "node1") != "online",
            Message(
                en="Halfway: it went because node1 may not run anything. That cannot stay so.",
                ja="あと半分です。移ったのは、node1 が何も動かせないからです。そのままにはできません。",
            ),
        ),
        Misconception(
            "not-moved",
            lambda s: get_location(s, "httpd") == "node1",
            Message(
                en="The site is still on node1, or has run back to it. What makes a node give up what runs there, without a word "
                "that stays in the configuration?",
                ja="サイトはまだ node1 にいるか、戻ってしまいました。設定に何も残さずに、ノードで動いているものを手放させるには?",
            ),
        ),
    ),
)

WEEKEND: Final = QuizExercise(
    name="moving/weekend",
    title=Message(en="Exercise 2: just for the weekend", ja="演習 2: 週末だけ"),
    text=Message(
        en="resource-stickiness is 100. The site runs on node1. On Friday an administrator types `crm_resource --ban -r web "
        "-N node1 --lifetime P2D` and goes home. On Sunday morning (the ban is still in force) node2 loses power. Where does "
        "httpd run?",
        ja="resource-stickiness は 100、サイトは node1 で動いています。金曜日、管理者が `crm_resource --ban -r web -N node1 "
        "--lifetime P2D` と打って帰宅しました。日曜の朝（禁止はまだ有効）、node2 が停電で落ちます。httpd はどこで動くでしょう。",
    ),
    setup=ExerciseSetup(inputs=SET_FINITE_STICKINESS),
    inputs=(
        {"at": "node1", "run": "crm_resource --ban -r web -N node1 --lifetime P2D"},
        {"settle": True},
        {"wait": 36 * 3600},
        {"fault": "power-off", "node": "node2"},
        {"wait": 60},
    ),
    options=where,
    truth=lambda before, after: get_location(after, "httpd"),
    about="httpd",
    distractors=(
        Distractor(
            "the-last-node-is-allowed",
            lambda before, after: get_location(before, "httpd"),
            Message(
                en="It is the only node left, and healthy. What did the tool warn about when the ban was made?",
                ja="残っているのはそのノードだけで、しかも正常です。禁止を作ったとき、ツールは何を警告していましたか。",
            ),
        ),
        Distractor(
            "it-stays-where-it-was-sent",
            lambda before, after: get_peer(get_location(before, "httpd")),
            Message(en="That node has no power.", ja="そのノードには電気が来ていません。"),
        ),
    ),
)

EXERCISES: Final = (TIDY, WEEKEND)
