"""Lesson 1: failover and failback."""

from typing import Final

from hasim.course.exercise import ExerciseSetup, Misconception, TaskExercise, TaskGoal
from hasim.course.predicates import (
    are_all_online,
    get_fail_count,
    get_location,
    get_meta_attribute,
    get_node_state,
    get_site_node,
    list_cli_constraints,
    list_constraints,
)
from hasim.course.question import Distractor, QuizExercise, where
from hasim.course.tutorial import NODES, get_peer, kill_httpd
from hasim.i18n.message import Message
from hasim.session import Session

BRING_BACK = TaskExercise(
    name="failover/bring-back",
    title=Message(en="Exercise 1: bring the site home", ja="演習 1: サイトを元のノードへ戻す"),
    text=Message(
        en="During the night httpd died three times on node1, and the site failed over to node2. The machine is "
        "repaired. Bring the site back to node1, and leave the cluster as if nothing had happened: ready for the "
        "next failover, in both directions.",
        ja="夜のあいだに node1 の httpd が 3 回落ち、サイトは node2 へフェイルオーバーしました。node1 の修理は"
        "済んでいます。サイトを node1 に戻し、クラスタを何事もなかったかのような状態にしてください。"
        "次のフェイルオーバーは、どちら向きにもできなければなりません。",
    ),
    setup=ExerciseSetup(inputs=kill_httpd("node1", 3)),
    goals=(
        TaskGoal(
            Message(en="the site runs on node1", ja="サイトは node1 で動いている"),
            lambda s: get_site_node(s) == "node1",
        ),
        TaskGoal(
            Message(en="no failures are remembered", ja="失敗の記録が残っていない"),
            lambda s: not any(get_fail_count(s, "httpd", node) for node in NODES),
        ),
        TaskGoal(
            Message(en="no constraint keeps it from either node", ja="どちらのノードも制約で縛られていない"),
            lambda s: not list_cli_constraints(s) and len(list_constraints(s, "rsc_location")) == 1,
        ),
        TaskGoal(
            Message(en="both nodes may run things", ja="両ノードともリソースを動かせる"),
            are_all_online,
        ),
        TaskGoal(
            Message(
                en="what runs stays where it is, and three failures are too many, as before",
                ja="動いているリソースはその場にとどまり、3 回故障したら別のノードへ移る。どちらも以前のまま",
            ),
            lambda s: has_infinite_stickiness(s) and has_original_threshold(s),
        ),
    ),
    misconceptions=(
        Misconception(
            "move-too-weak",
            lambda s: get_site_node(s) == "node2" and bool(list_cli_constraints(s)),
            Message(
                en="You have asked for a move, and nothing moved: your wish stands in the configuration (look for cli-), but "
                "resource-stickiness holds the site more strongly. Which kind of move does not ask, but forbids the old node? "
                "And what is to be removed afterwards?",
                ja="移動を頼みましたが、何も動きませんでした。希望は設定に書かれています（cli- を探してください）が、"
                "resource-stickiness がサイトをより強く引き留めています。頼むのではなく、元のノードを禁止する移動はどれでしょう。"
                "そして、そのあと何を消す必要がありますか。",
            ),
        ),
        Misconception(
            "move-without-clear",
            lambda s: bool(list_cli_constraints(s)),
            Message(
                en="A move is carried out by a constraint, and the constraint is still there. Look for cli- in the "
                "configuration: what would it do at the next failure of node1?",
                ja="移動は制約によって行われ、その制約がまだ残っています。設定の中の cli- を探してください。"
                "次に node1 で故障が起きたとき、それは何をするでしょう。",
            ),
        ),
        Misconception(
            "standby-for-good",
            lambda s: get_node_state(s, "node2") == "standby",
            Message(
                en="The site is where it belongs, but node2 still may run nothing. If node1 dies now, who takes over?",
                ja="サイトは戻りましたが、node2 はまだ何も動かせません。いま node1 が落ちたら、誰が引き継ぎますか。",
            ),
        ),
        Misconception(
            "inertia-gone",
            lambda s: not has_infinite_stickiness(s),
            Message(
                en="You have taken away what keeps things in place, for good. At the next failure or repair the site will move "
                "by itself, in the middle of the day. Can you bring it back without changing that?",
                ja="サイトをその場にとどめていた設定を、外したままにしています。次の故障や修理のとき、サイトは業務時間中に勝手に移ってしまいます。"
                "その設定を変えずに、node1 へ戻すことはできませんか。",
            ),
        ),
        Misconception(
            "limit-raised",
            lambda s: not has_original_threshold(s),
            Message(
                en="node1 is allowed again because the limit was raised, not because the failures are forgotten. And from now on "
                "a bad node is given up later.",
                ja="node1 がまた候補になったのは、故障を忘れたからではなく、上限を上げたからです。これからは、調子の悪いノードを"
                "避けるのも遅くなります。",
            ),
        ),
        Misconception(
            "a-rule-instead-of-an-action",
            lambda s: len(list_constraints(s, "rsc_location")) > 1,
            Message(
                en="There is a new constraint now, and it will count for ever. You were asked for one move, today.",
                ja="新しい制約ができました。これはずっと効き続けます。求められたのは、今日 1 回の移動です。",
            ),
        ),
        Misconception(
            "counted-forever",
            lambda s: get_site_node(s) == "node2" and get_fail_count(s, "httpd", "node1") >= 3,
            Message(
                en="The cluster still remembers three failures on node1, and migration-threshold is 3: it will not go "
                "there. A repaired machine does not tell the cluster that it is repaired; somebody has to.",
                ja="クラスタは node1 での 3 回の故障をまだ覚えています。migration-threshold は 3 なので、node1 には"
                "行きません。修理したことをクラスタは知りません。誰かが教える必要があります。",
            ),
        ),
        Misconception(
            "cleanup-moves-back",
            lambda s: get_site_node(s) == "node2" and get_fail_count(s, "httpd", "node1") == 0,
            Message(
                en="The failures are forgotten, so node1 is allowed again. But allowed is not preferred: look at what "
                "resource-stickiness says about leaving a node where things run well.",
                ja="失敗の記録は消え、node1 はまた候補になりました。ただし「動ける」と「動きたい」は別です。"
                "うまく動いている場所を離れることについて、resource-stickiness はどう働くでしょう。",
            ),
        ),
    ),
)


def has_infinite_stickiness(session: Session) -> bool:
    """Whether the resource-stickiness of httpd is still INFINITY."""
    return get_meta_attribute(session, "httpd", "resource-stickiness").upper().lstrip("+") in (
        "INFINITY",
        "INF",
        "1000000",
    )


def has_original_threshold(session: Session) -> bool:
    """Whether the migration-threshold of httpd is still 3."""
    return get_meta_attribute(session, "httpd", "migration-threshold") == "3"


THIRD_DEATH = QuizExercise(
    name="failover/one-more",
    title=Message(en="Exercise 2: once more", ja="演習 2: もう 1 回"),
    text=Message(
        en="httpd has died three times on node1 and, after the failover, twice on node2. Nobody has cleaned up. "
        "Now it dies on node2 once more. Where will httpd run when everything has settled?",
        ja="httpd は node1 で 3 回、フェイルオーバー後に node2 で 2 回落ちました。誰も クリーンアップしていません。"
        "ここで node2 の httpd がもう 1 回落ちます。安定したあと、httpd はどこで動いているでしょう。",
    ),
    setup=ExerciseSetup(inputs=(*kill_httpd("node1", 3), *kill_httpd("node2", 2))),
    inputs=kill_httpd("node2"),
    options=where,
    truth=lambda before, after: get_location(after, "httpd"),
    about="httpd",
    distractors=(
        Distractor(
            "restarted-in-place",
            lambda before, after: get_location(before, "httpd"),
            Message(
                en="It was restarted in place after the first and the second failure. What does migration-threshold=3 "
                "say about the third?",
                ja="1 回目と 2 回目はその場で再起動されました。migration-threshold=3 なら、3 回目はどうなりますか。",
            ),
        ),
        Distractor(
            "other-node-is-fresh",
            lambda before, after: get_peer(get_location(before, "httpd")),
            Message(
                en="It would go there, if it were allowed to. A fail count does not heal with time unless "
                "failure-timeout says so: what is the fail count on that node?",
                ja="許されていれば、そこへ行ったでしょう。failure-timeout がないかぎり、"
                "フェイルカウントは時間がたっても消えません。そのノードのカウントはいくつですか。",
            ),
        ),
    ),
)

EXERCISES: Final = (BRING_BACK, THIRD_DEATH)
