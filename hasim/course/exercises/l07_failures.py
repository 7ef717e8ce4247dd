"""Lesson 7: failures and how they are remembered."""

from typing import Final

from hasim.cib import INFINITY
from hasim.course.exercise import ExerciseSetup, Misconception, TaskExercise, TaskGoal
from hasim.course.predicates import (
    get_fail_count,
    get_location,
    get_meta_attribute,
    get_node_state,
    get_site_node,
    get_view,
    tried,
    was_multiple_active,
)
from hasim.course.question import Distractor, QuizExercise, where
from hasim.course.tutorial import get_peer, kill_httpd
from hasim.i18n.message import Message
from hasim.session import Session

HOUR: Final = 3600
RECHECK: Final = 16 * 60
"""Seconds after which the cluster has checked its failures again."""


def expires_failures(session: Session) -> bool:
    """Whether a failure still counts after half an hour, and is forgotten a bit more than an hour after it."""
    soon = tried(session, kill_httpd("node1")[0], {"wait": HOUR / 2})
    late = tried(soon, {"wait": HOUR / 2 + RECHECK})
    return get_fail_count(soon, "httpd", "node1") > 0 and get_fail_count(late, "httpd", "node1") == 0


def fails_over(session: Session) -> bool:
    """Whether three crashes in a row still lead to the other node."""
    return get_site_node(tried(session, *kill_httpd("node1", 3))) == "node2"


def recovers_rare_crashes_in_place(session: Session) -> bool:
    """Whether crashes that are a day apart are all repaired in place."""
    day = ({"at": "node1", "run": "kill -9 $(cat /etc/httpd/run/httpd.pid)"}, {"wait": 24 * HOUR})
    return get_site_node(tried(session, *day, *day, *day)) == "node1"


FORGIVE: Final = TaskExercise(
    name="failures/forgive",
    title=Message(en="Exercise 1: forgive, but not everything", ja="演習 1: 許す、ただし何でもではなく"),
    text=Message(
        en="A leak makes httpd crash about once a day. Each crash is repaired in place within seconds, but every third day "
        "the site fails over for nothing. Until the leak is fixed: let the cluster forget a failure after **an hour**. "
        "Three crashes in quick succession must still lead to a failover, as today.",
        ja="メモリリークのせいで、httpd が 1 日に 1 回ほど落ちます。そのつど数秒で、その場で復旧しますが、3 日ごとに無駄な"
        "フェイルオーバーが起きます。リークが直るまで、失敗を **1 時間で**忘れるようにしてください。立て続けに 3 回落ちたら、"
        "いままでどおりフェイルオーバーしなければなりません。",
    ),
    goals=(
        TaskGoal(
            Message(en="httpd runs on node1", ja="httpd は node1 で動いている"), lambda s: get_site_node(s) == "node1"
        ),
        TaskGoal(
            Message(
                en="one crash a day is always repaired in place", ja="1 日 1 回のクラッシュは、いつもその場で復旧する"
            ),
            recovers_rare_crashes_in_place,
        ),
        TaskGoal(
            Message(
                en="a failure is remembered for half an hour, and forgotten after an hour",
                ja="失敗は 30 分後にはまだ覚えていて、1 時間で忘れる",
            ),
            expires_failures,
        ),
        TaskGoal(
            Message(en="three crashes in a row lead to node2", ja="立て続けに 3 回落ちたら node2 へ移る"), fails_over
        ),
    ),
    misconceptions=(
        Misconception(
            "forgets-too-fast",
            lambda s: get_fail_count(tried(s, kill_httpd("node1")[0], {"wait": HOUR / 2}), "httpd", "node1") == 0,
            Message(
                en="The cluster forgets, but so fast that it is gone within half an hour. In which unit is the number that "
                "you gave?",
                ja="忘れるようにはなりましたが、早すぎて 30 分もたたないうちに消えています。その数字の単位は何でしょう。",
            ),
        ),
        Misconception(
            "threshold-instead",
            lambda s: not fails_over(s),
            Message(
                en="Now three crashes in quick succession no longer lead to a failover: you have changed how many failures "
                "are too many. The question was how long they count.",
                ja="これでは、立て続けに 3 回落ちてもフェイルオーバーしません。変えたのは「何回で多すぎるか」です。"
                "求められているのは「どのくらいの間、数えるか」のほうです。",
            ),
        ),
        Misconception(
            "remembers-too-long",
            lambda s: get_meta_attribute(s, "httpd", "failure-timeout") not in ("", "0") and not expires_failures(s),
            Message(
                en="There is a time limit, but after an hour the failure still counts.",
                ja="期限は付きましたが、1 時間たってもまだ数えられています。",
            ),
        ),
        Misconception(
            "never-forgets",
            lambda s: get_meta_attribute(s, "httpd", "failure-timeout") in ("", "0"),
            Message(
                en="Nothing tells the cluster when to forget: a count stays until somebody cleans it up. You could clean up by "
                "hand every day, but the cluster can do it for you.",
                ja="いつ忘れるかを決めるものがありません。誰かが クリーンアップするまでカウントは残ります。毎日手で クリーンアップしても"
                "よいのですが、自動で済ませたいところです。",
            ),
        ),
    ),
)

BREAK_HTTPD: Final = "echo BrokenDirective on >> /etc/httpd/conf/httpd.conf"

BOTH_BROKEN: Final = QuizExercise(
    name="failures/both-broken",
    title=Message(en="Exercise 2: the careful rollout", ja="演習 2: 慎重な展開"),
    text=Message(
        en="The same mistake was copied into Apache's configuration on **both** nodes. Everything runs, no failures are "
        "counted. Then httpd crashes on node1, once. migration-threshold is 3. Where will httpd run when all has settled?",
        ja="同じ間違いが**両方の**ノードの Apache の設定にコピーされました。いまはすべて動いていて、失敗の記録もありません。"
        "そこで node1 の httpd が 1 回落ちます。migration-threshold は 3 です。安定したあと、httpd はどこで動いているでしょう。",
    ),
    setup=ExerciseSetup(inputs=({"at": "node1", "run": BREAK_HTTPD}, {"at": "node2", "run": BREAK_HTTPD})),
    inputs=kill_httpd("node1"),
    options=where,
    truth=lambda before, after: get_location(after, "httpd"),
    about="httpd",
    distractors=(
        Distractor(
            "a-crash-is-restarted",
            lambda before, after: get_location(before, "httpd"),
            Message(
                en="The crash itself counts only 1 of 3. But to be repaired, httpd has to start. What does a failed start "
                "count?",
                ja="クラッシュそのものは 3 回のうちの 1 回です。でも復旧するには、起動しなければなりません。"
                "起動の失敗はいくつと数えられますか。",
            ),
        ),
        Distractor(
            "the-other-is-fine",
            lambda before, after: get_peer(get_location(before, "httpd")),
            Message(
                en="It will be tried there. What will the start find in the configuration file of that node?",
                ja="そこでも試されます。そのノードの設定ファイルを読んだとき、起動はどうなるでしょう。",
            ),
        ),
    ),
)

SLOW_STOP_CONFIG: Final = """\
property stonith-enabled=false no-quorum-policy=ignore
primitive batch ocf:pacemaker:Dummy params op_sleep=15 \
op start timeout=30s interval=0 op stop timeout=10s interval=0 op monitor interval=60s timeout=30s
"""


def moves_on_standby(session: Session) -> bool:
    """Whether `batch` moves to the other node when its node is put into standby."""
    at = get_location(session, "batch")
    return get_location(tried(session, {"at": at, "run": f"crm node standby {at}"}), "batch") == get_peer(at)


def has_failed_again(session: Session) -> bool:
    """Whether the stop has failed again after a cleanup, and its fail count is still INFINITY."""
    records = [record.details for record in session.records() if record.kind == "fail-count"]
    failures = [one for one in records if one["resource"] == "batch" and one["value"] >= INFINITY]
    return len(failures) > 1 and get_fail_count(session, "batch", "node1") >= INFINITY


UNBLOCK: Final = TaskExercise(
    name="failures/unblock",
    title=Message(en="Exercise 3: blocked", ja="演習 3: ブロック"),
    text=Message(
        en="`batch` needs 15 seconds to stop, and was given 10. Somebody put node1 on standby, the stop failed, and now "
        "`batch` is blocked on node1. Bring it to node2 in good health, let node1 work again, and see to it that the next "
        "standby does not end the same way. At no moment may it run twice.",
        ja="`batch` は停止に 15 秒かかるのに、与えられたのは 10 秒でした。誰かが node1 をスタンバイにし、停止が失敗して、"
        "`batch` は node1 でブロックされています。`batch` を正常な状態で node2 に移し、node1 も使えるように戻し、次の"
        "スタンバイで同じことが起きないようにしてください。どの瞬間も二重に動いてはいけません。",
    ),
    setup=ExerciseSetup(
        "two-servers",
        ({"settle": True}, {"at": "node1", "run": "crm node standby node1"}, {"settle": True}),
        {"configure": SLOW_STOP_CONFIG},
    ),
    goals=(
        TaskGoal(
            Message(en="batch runs on node2", ja="batch は node2 で動いている"),
            lambda s: get_location(s, "batch") == "node2",
        ),
        TaskGoal(
            Message(en="no failures are remembered", ja="失敗の記録が残っていない"),
            lambda s: not get_view(s).failcounts,
        ),
        TaskGoal(
            Message(en="both nodes are online", ja="両ノードともオンライン"),
            lambda s: all(get_node_state(s, node) == "online" for node in s.nodes),
        ),
        TaskGoal(Message(en="the next standby works", ja="次のスタンバイはうまくいく"), moves_on_standby),
        TaskGoal(
            Message(en="batch never ran twice", ja="batch は一度も二重に動いていない"),
            lambda s: not was_multiple_active(s, "batch"),
        ),
    ),
    misconceptions=(
        Misconception(
            "node-left-out",
            lambda s: get_node_state(s, "node1") == "standby" and get_location(s, "batch") == "node2",
            Message(
                en="batch is where it should be. But if node2 dies now, who is there to take over?",
                ja="batch はあるべき所にいます。でもいま node2 が落ちたら、誰が引き継ぎますか。",
            ),
        ),
        Misconception(
            "cleanup-alone",
            lambda s: (
                has_failed_again(s) or (not moves_on_standby(s) and get_fail_count(s, "batch", "node1") < INFINITY)
            ),
            Message(
                en="The failure was forgotten, but its cause is not removed: each stop has as little time as the last.",
                ja="失敗は忘れられましたが、原因は残っています。停止に与えられる時間は、毎回前回と同じだけです。",
            ),
        ),
        Misconception(
            "repaired-not-told",
            lambda s: get_fail_count(s, "batch", "node1") >= INFINITY,
            Message(
                en="The cluster still believes that the stop has failed, and will touch nothing. Who tells it to look again?",
                ja="クラスタは停止が失敗したとまだ思っていて、何にも触ろうとしません。調べ直すように伝えるのは誰でしょう。",
            ),
        ),
    ),
)

EXERCISES: Final = (FORGIVE, BOTH_BROKEN, UNBLOCK)
