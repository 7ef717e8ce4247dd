"""Lesson 2: building a cluster."""

from typing import Final

from hasim.course.exercise import Goal, Slip, Task
from hasim.course.predicates import constraints, count, crashed, place, site, tried
from hasim.course.start import Start
from hasim.course.tutorial import NODES, killed
from hasim.i18n.message import Message
from hasim.session import Session

STATUS: Final = "/etc/httpd/conf.d/server-status.conf"
HALF: Final = """\
property no-quorum-policy=ignore stonith-enabled=false
rsc_defaults resource-stickiness=INFINITY migration-threshold=3
primitive httpd ocf:heartbeat:apache params configfile=/etc/httpd/conf/httpd.conf \
statusurl=http://127.0.0.1/server-status op monitor interval=10s
primitive vip ocf:heartbeat:IPaddr2 params ip=192.168.0.203 nic=ens33 cidr_netmask=24 op monitor interval=10s
"""


def survives(session: Session) -> bool:
    """Whether the whole site runs on the other node when either node is dead."""
    return all(site(crashed(session, node)) in set(NODES) - {node} for node in NODES)


def stays_whole(session: Session) -> bool:
    """Whether the address and the web server are still together after httpd has failed three times."""
    node = place(session, "httpd")
    return node in NODES and site(tried(session, *killed(node, 3))) in NODES


def prepared(session: Session) -> bool:
    """Whether both nodes have the status page with which the cluster monitors Apache."""
    return all(session.world.machines[node].files.is_file(STATUS) for node in NODES)


FINISH: Final = Task(
    name="building/finish",
    title=Message(en="Exercise: finish what somebody began", ja="演習: 途中で止まった構築を仕上げる"),
    text=Message(
        en="A colleague has built a cluster for a web site and has gone on holiday. The address `vip` and Apache (`httpd`) are "
        "configured, and yet visitors get no page. Finish it: visitors are served, and go on being served when either node "
        "dies, or when httpd fails three times. (*Check* tries all of that on a copy.)",
        ja="同僚が Web サイト用のクラスタを組み、休暇に入りました。アドレス `vip` と Apache（`httpd`）は設定済みなのに、利用者には"
        "ページが届きません。仕上げてください。ページが届き、どちらのノードが落ちても、httpd が 3 回故障しても、届き続けるように。"
        "（「答え合わせ」は、コピーしたクラスタですべてを試します。）",
    ),
    start=Start(
        "two-servers",
        ({"at": "node2", "run": f"rm {STATUS}"}, {"settle": True}),
        {"configure": HALF},
    ),
    goals=(
        Goal(
            Message(en="vip and httpd run on the same node", ja="vip と httpd が同じノードで動いている"),
            lambda s: site(s) in NODES,
        ),
        Goal(
            Message(en="the site survives the death of either node", ja="どちらのノードが落ちてもサイトは生き残る"),
            survives,
        ),
        Goal(
            Message(
                en="when httpd has failed three times, the address goes with it",
                ja="httpd が 3 回故障したら、アドレスも一緒に移る",
            ),
            stays_whole,
        ),
    ),
    slips=(
        Slip(
            "one-server-unprepared",
            lambda s: site(s) in NODES and not prepared(s),
            Message(
                en="They are together, on the one node where that works. What does the cluster fetch to see whether Apache is "
                "well? Compare the two servers.",
                ja="一緒になりましたが、動けるのは片方のノードだけです。Apache が正常かどうかを、クラスタは何を見て確かめるのでしょう。"
                "2 台のサーバを比べてみてください。",
            ),
        ),
        Slip(
            "repaired-not-told",
            lambda s: prepared(s) and any(count(s, "httpd", node) for node in NODES),
            Message(
                en="Both servers are in order now. But the cluster remembers that httpd has failed, and holds it against a node.",
                ja="2 台ともきちんと準備できました。しかしクラスタは httpd が失敗したことを覚えていて、そのノードを避けています。",
            ),
        ),
        Slip(
            "together-by-hand",
            lambda s: site(s) in NODES and not stays_whole(s),
            Message(
                en="They are together because somebody has put them there. Let httpd fail three times: who tells the address to "
                "go along?",
                ja="いま一緒にいるのは、手でそう置いたからです。httpd を 3 回落としてみてください。一緒に移るようアドレスに伝えるものは"
                "ありますか。",
            ),
        ),
        Slip(
            "too-weak",
            lambda s: bool(constraints(s, "rsc_colocation", "vip", "httpd")) and site(s) not in NODES,
            Message(
                en="There is a wish that they be together. What runs has a stronger one: to stay where it is.",
                ja="「一緒に」という希望はあります。でも動いているリソースには、それより強く「その場にとどまる」という設定があります。",
            ),
        ),
    ),
)

EXERCISES: Final = (FINISH,)
