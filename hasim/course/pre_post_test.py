"""The short test that a class takes before and after the course: eight questions, each about one idea.

The two tests ask about the same ideas on clusters that differ in the one thing that matters. So the right answers differ,
and remembering the first test does not help. The model finds the right answer by playing what is asked about.
"""

from __future__ import annotations

from typing import Final

from hasim.course.predicates import place
from hasim.course.question import NOWHERE, Misreading, Question, where
from hasim.course.start import Inputs, Start
from hasim.course.tutorial import killed
from hasim.i18n.message import Message

BEFORE, AFTER = "before", "after"
MOMENTS: Final = (BEFORE, AFTER)
LESSONS: Final = (1, 7, 5, 6, 7, 9, 13, 10)
"""The lesson that is about the idea of each question."""
SETTLE: Final = {"settle": True}
PLAIN: Final = """\
property stonith-enabled=false
rsc_defaults resource-stickiness={}
primitive db ocf:pacemaker:Dummy op monitor interval=10s
primitive app ocf:pacemaker:Dummy op monitor interval=10s
"""
SWITCH: Final = (
    "crm configure primitive switch stonith:fence_apc params ip=192.168.0.250 username=apc password=apc "
    'pcmk_host_map="node1:1;node2:2" op monitor interval=60s'
)


def short_test(moment: str) -> tuple[Question, ...]:
    """The questions of the test `before` or `after` the course."""
    later = moment == AFTER
    made = (_limit, _memory, _scores, _follower, _start, _split, _ban, _fencing)
    return tuple(each(f"{moment}/{each.__name__.removeprefix('_')}", later) for each in made)


def _typed(*lines: str) -> Inputs:
    """Inputs that type these lines on node1, and let the cluster settle after each."""
    return tuple(each for line in lines for each in ({"at": "node1", "run": line}, SETTLE))


def _question(
    name: str, title: Message, text: Message, about: str, start: Start, then: Inputs, *wrong: Misreading
) -> Question:
    """Ask where the resource `about` will run."""
    return Question(
        name=name,
        title=title,
        text=text,
        start=start,
        then=(*then, SETTLE),
        options=where if about != "vip" else lambda session: (*session.nodes, ",".join(session.nodes), NOWHERE),
        truth=lambda before, after: place(after, about),
        about=about,
        slips=wrong,
    )


def _answer(name: str, answer: str, en: str, ja: str) -> Misreading:
    return Misreading(name, lambda before, after: answer, Message(en=en, ja=ja))


def _unpowered(answer: str) -> Misreading:
    return _answer("runs-without-power", answer, "That node has no power.", "そのノードには電源が入っていません。")


def _limit(name: str, later: bool) -> Question:
    limit, deaths = (5, 3) if later else (3, 2)
    change = _typed("crm resource meta web set migration-threshold 5") if later else ()
    return _question(
        name,
        Message(en="How often may it fail?", ja="何回まで落ちてよいか"),
        Message(
            en=f"`migration-threshold` is {limit}. The web server has died {deaths} times on node1, and was "
            "restarted there each time. It dies once more. Where will httpd run?",
            ja=f"`migration-threshold` は {limit} です。Web サーバは node1 で {deaths} 回落ち、そのたびにその場で再起動されました。"
            "もう 1 回落ちます。httpd はどこで動くでしょう。",
        ),
        "httpd",
        Start(inputs=(*change, *killed("node1", deaths))),
        killed("node1"),
        _answer(
            "any-failure-moves" if later else "always-repaired-in-place",
            "node2" if later else "node1",
            "Count the failures on node1, and compare them with the limit.",
            "node1 での故障の回数を数えて、上限と比べてください。",
        ),
        _answer(
            "given-up-everywhere",
            NOWHERE,
            "Failures are counted for each node. Has anything failed on the other one?",
            "故障はノードごとに数えられます。もう一方のノードで、何か故障がありましたか。",
        ),
    )


def _memory(name: str, later: bool) -> Question:
    change = _typed("crm resource meta httpd set failure-timeout 60s") if later else ()
    return _question(
        name,
        Message(en="Weeks later", ja="何週間もたって"),
        Message(
            en="Three weeks ago the web server died three times on node1 (the limit is 3), and has been running on node2 since. "
            f"Nobody has cleaned up. {'`failure-timeout` is one minute.' if later else '`failure-timeout` is not set.'} Now "
            "node2 loses power. Where will httpd run?",
            ja="3 週間前、Web サーバは node1 で 3 回落ち（上限は 3）、それからは node2 で動いています。誰もクリーンアップしていません。"
            f"{'`failure-timeout` は 1 分です。' if later else '`failure-timeout` は設定されていません。'}"
            "ここで node2 の電源が落ちます。httpd はどこで動くでしょう。",
        ),
        "httpd",
        Start(inputs=(*change, *killed("node1", 3), {"wait": 1800})),
        ({"fault": "power-off", "node": "node2"},),
        _answer(
            "counted-forever" if later else "time-heals",
            NOWHERE if later else "node1",
            "How long does a failure count? Look for failure-timeout.",
            "故障はいつまで数えられますか。failure-timeout を確かめてください。",
        ),
        _unpowered("node2"),
    )


def _scores(name: str, later: bool) -> Question:
    stickiness = 50 if later else 200
    return _question(
        name,
        Message(en="A wish", ja="希望"),
        Message(
            en=f"`db` runs on node1, and `resource-stickiness` is {stickiness}. Somebody adds a location constraint: 100 for `db` "
            "on node2. Where will db run?",
            ja=f"`db` は node1 で動いていて、`resource-stickiness` は {stickiness} です。ここで location 制約により、node2 での `db` に "
            "100 が加わります。db はどこで動くでしょう。",
        ),
        "db",
        Start("two-servers", (SETTLE,), {"configure": PLAIN.format(stickiness)}),
        _typed("crm configure location wish db 100: node2"),
        _answer(
            "what-runs-stays" if later else "a-wish-is-an-order",
            "node1" if later else "node2",
            "Add up the scores of each node.",
            "ノードごとに、スコアを足してください。",
        ),
        _answer(
            "a-draw-stops-all",
            NOWHERE,
            "Every score here is above zero. Does any of them forbid a node?",
            "どのスコアも 0 より上です。ノードを禁止するものはありますか。",
        ),
    )


def _follower(name: str, later: bool) -> Question:
    stopped, asked = ("db", "app") if later else ("app", "db")
    return _question(
        name,
        Message(en="Who needs whom?", ja="どちらがどちらを必要とするか"),
        Message(
            en=f"A colocation says that `app` goes where `db` is. Somebody stops `{stopped}`. Where will {asked} run?",
            ja=f"コロケーションにより、`app` は `db` のいる所に行きます。誰かが `{stopped}` を止めました。{asked} はどこで動くでしょう。",
        ),
        asked,
        Start("two-servers", (SETTLE,), {"configure": f"{PLAIN.format(0)}colocation both inf: app db\n"}),
        _typed(f"crm resource stop {stopped}"),
        _answer(
            "needs-nobody" if later else "together-or-not-at-all",
            "node1" if later else NOWHERE,
            "Read the colocation as a sentence: which of the two follows the other?",
            "コロケーションを文として読んでください。どちらが、どちらのいる所に行くのですか。",
        ),
        _answer(
            "moves-away",
            "node2",
            "Is the other resource on that node?",
            "もう一方のリソースは、そのノードにいますか。",
        ),
    )


def _start(name: str, later: bool) -> Question:
    broken: Inputs = () if later else ({"at": "node1", "run": "echo Listenn 80 >> /etc/httpd/conf/httpd.conf"},)
    return _question(
        name,
        Message(en="One crash", ja="1 回だけ"),
        Message(
            en="The web server runs on node1, and three failures are the limit. "
            + (
                "Its configuration file is in order on both nodes. "
                if later
                else "Somebody has made a typing error in its configuration file on node1, and nobody has noticed. "
            )
            + "The web server dies once. Where will httpd run?",
            ja="Web サーバは node1 で動いていて、故障の上限は 3 回です。"
            + (
                "設定ファイルは両方のノードで正しく書かれています。"
                if later
                else "node1 の設定ファイルには誰かの打ち間違いがありますが、誰も気づいていません。"
            )
            + "Web サーバが 1 回落ちます。httpd はどこで動くでしょう。",
        ),
        "httpd",
        Start(inputs=broken),
        killed("node1"),
        _answer(
            "a-crash-moves" if later else "a-crash-is-restarted",
            "node2" if later else "node1",
            "What has to succeed for a restart in place, and what does it count if that fails?",
            "その場で再起動するには、何が成功しなければなりませんか。それが失敗したら、何回と数えられますか。",
        ),
        _answer(
            "broken-everywhere",
            NOWHERE,
            "What would happen if it were started on the other node?",
            "もう一方のノードで起動すると、どうなりますか。",
        ),
    )


def _split(name: str, later: bool) -> Question:
    return _question(
        name,
        Message(en="A cut cable", ja="切れたケーブル"),
        Message(
            en="Two nodes, "
            + ("a fence device that works, " if later else "no fencing, ")
            + "and the line between them is cut. Both still reach the users. On which nodes will the address vip be?",
            ja="ノードは 2 台、"
            + ("フェンス装置は正しく動きます。" if later else "フェンシングはありません。")
            + "ノードのあいだの通信だけが切れました。どちらのノードも、利用者とは通信できます。アドレス vip はどのノードにあるでしょう。",
        ),
        "vip",
        Start(inputs=_fenced() if later else ()),
        ({"fault": "cut", "between": ["node1", "node2"]}, SETTLE),
        _answer(
            "nobody-may" if later else "they-agree",
            NOWHERE if later else "node1",
            "What does each node know of the other, and what does it do before it starts anything?",
            "それぞれのノードは相手について何を知っていますか。何かを起動する前に、何をしますか。",
        ),
        _answer(
            "both-go-on" if later else "a-cut-stops-all",
            "node1,node2" if later else NOWHERE,
            "With two nodes, each may go on alone. What does it do to the other one first?",
            "2 台なら、どちらも 1 台だけで続けられます。その前に、相手に何をしますか。",
        ),
    )


def _fenced() -> Inputs:
    return _typed(SWITCH, "crm configure property stonith-enabled=true no-quorum-policy=stop")


def _ban(name: str, later: bool) -> Question:
    lines = ["crm resource ban web node1", *(["crm resource clear web"] if later else [])]
    return _question(
        name,
        Message(en="After a ban", ja="禁止のあと"),
        Message(
            en="Last week somebody banned the site from node1, so that it moved to node2"
            + (", and cleared the ban on the same evening" if later else "")
            + ". All has been well since. Now node2 loses power. Where will httpd run?",
            ja="先週、誰かがサイトを node1 で禁止（ban）し、サイトは node2 へ移りました。"
            + ("その晩のうちに、禁止は取り消されました（clear）。" if later else "")
            + "それからは順調です。ここで node2 の電源が落ちます。httpd はどこで動くでしょう。",
        ),
        "httpd",
        Start(inputs=_typed(*lines)),
        ({"fault": "power-off", "node": "node2"},),
        _answer(
            "a-ban-is-for-ever" if later else "a-ban-is-over",
            NOWHERE if later else "node1",
            "What does a ban write into the configuration, and what takes it out again?",
            "禁止は設定に何を書きますか。それを取り除くのは何ですか。",
        ),
        _unpowered("node2"),
    )


def _fencing(name: str, later: bool) -> Question:
    dead: Inputs = () if later else ({"fault": "host-down", "host": "192.168.0.250"},)
    return _question(
        name,
        Message(en="A silent node", ja="返事のないノード"),
        Message(
            en="The cluster fences lost nodes through a power switch, "
            + ("which works" if later else "which lost its network connection last night")
            + ". node1, where the site runs, loses power. Where will httpd run?",
            ja="このクラスタは、応答しないノードの電源を電源スイッチで切ります。"
            + ("スイッチは正常です。" if later else "スイッチは昨夜からネットワークにつながっていません。")
            + "サイトの動いている node1 の電源が落ちます。httpd はどこで動くでしょう。",
        ),
        "httpd",
        Start(inputs=(*_fenced(), *dead)),
        ({"fault": "power-off", "node": "node1"},),
        _answer(
            "waits-for-ever" if later else "lost-is-dead",
            NOWHERE if later else "node2",
            "What must node2 be sure of before it starts the site, and who can tell it?",
            "node2 はサイトを起動する前に、何を確かめなければなりませんか。誰がそれを教えられますか。",
        ),
        _unpowered("node1"),
    )
