"""Lesson 3: from bare servers to a cluster."""

import re
from typing import Final

from hasim.course.exercise import Goal, Slip, Task
from hasim.course.predicates import tried
from hasim.course.start import Inputs, Start
from hasim.course.tutorial import NODES
from hasim.i18n.message import Message
from hasim.session import Session

CONF: Final = """\
totem {
        version: 2
        token: 1000
        crypto_cipher: none
        crypto_hash: none
        interface {
                ringnumber: 0
                bindnetaddr: 192.168.0.0
                mcastaddr: 239.255.1.1
                mcastport: 5405
                ttl: 1
        }
}

logging {
        to_logfile: yes
        logfile: /var/log/cluster/corosync.log
        to_syslog: yes
        timestamp: on
}

quorum {
        provider: corosync_votequorum
        expected_votes: 2
        two_node: 1
}
"""
SETTINGS: Final = {"dialect": "1.1", "timezone": "Asia/Tokyo", "start": "2020-05-03T09:00:00+09:00"}


def both(line: str) -> Inputs:
    """The inputs that type the line on both nodes."""
    return tuple({"at": node, "run": line} for node in NODES)


def installed(conf: str) -> Inputs:
    """The inputs that install the packages and the same corosync.conf on both nodes."""
    return (
        *both("yum -y install pacemaker-repo-1.1.21-1.1.el7.x86_64.rpm"),
        *both("yum -y install pacemaker-all"),
        *({"at": node, "write": "/etc/corosync/corosync.conf", "text": conf} for node in NODES),
    )


def one_cluster(session: Session) -> bool:
    """Whether both nodes see each other, with quorum and the same DC."""
    views = [session.view(node) for node in NODES]
    return (
        all(
            view is not None and view.quorate and all(view.nodes.get(node) == "online" for node in NODES)
            for view in views
        )
        and len({view.dc for view in views if view is not None}) == 1
    )


def after_blackout(session: Session) -> Session:
    """The session after a power cut of both nodes, tried on a branch."""
    return tried(
        session,
        *({"fault": kind, "node": node} for kind in ("power-off", "power-on") for node in NODES),
    )


def firewalled(session: Session) -> bool:
    """Whether firewalld runs on node2 and keeps out what the cluster does not need, such as a database's clients."""
    return session.world.machines["node2"].blocks("mysql", "3306/tcp")


SILENCE: Final = Task(
    name="installation/silence",
    title=Message(en="Exercise 1: both healthy, both alone", ja="演習 1: どちらも正常、どちらも 1 台だけ"),
    text=Message(
        en="Packages and `corosync.conf` are in place, Pacemaker was started on both nodes, and each sees only itself. Make "
        "one cluster of them. node2 must keep its firewall (it is policy), and after a power cut of both machines the "
        "cluster must come back by itself. (*Check* tries the power cut on a copy.)",
        ja="パッケージも `corosync.conf` も揃い、両ノードで Pacemaker を起動しましたが、どちらにも自分しか見えません。1 つの"
        "クラスタにしてください。node2 のファイアウォールは動かしたままにすること（規則です）。また、2 台とも停電しても、"
        "クラスタが自分で復旧するようにしてください。（「答え合わせ」は、コピーの上で停電を試します。）",
    ),
    start=Start(
        "bare",
        (
            *installed(CONF),
            {"at": "node2", "run": "systemctl start firewalld; systemctl enable firewalld"},
            *both("systemctl start pacemaker"),
            {"settle": True},
        ),
        SETTINGS,
    ),
    goals=(
        Goal(
            Message(en="both nodes are online in one cluster", ja="両ノードが 1 つのクラスタでオンライン"), one_cluster
        ),
        Goal(Message(en="the firewall runs on node2", ja="node2 でファイアウォールが動いている"), firewalled),
        Goal(
            Message(en="the cluster comes back after a power cut", ja="停電のあと、クラスタが自分で復旧する"),
            lambda s: one_cluster(after_blackout(s)) and firewalled(after_blackout(s)),
        ),
    ),
    slips=(
        Slip(
            "firewall-off",
            lambda s: not firewalled(s),
            Message(
                en="They hear each other, because the firewall is gone. But it has to stay. What does the cluster need it to let "
                "through?",
                ja="つながったのは、ファイアウォールが止まったからです。しかし、動かしておくのが規則です。クラスタのために、何を許可すれば"
                "よいのでしょう。",
            ),
        ),
        Slip(
            "not-at-boot",
            lambda s: one_cluster(s) and any(after_blackout(s).view(node) is None for node in NODES),
            Message(
                en="It works now. After the power cut the cluster software was not started on every node: who should have done "
                "that?",
                ja="いまは動いています。でも停電のあと、クラスタソフトの起動しなかったノードがあります。起動するのは誰の役目でしょう。",
            ),
        ),
        Slip(
            "open-until-the-next-start",
            lambda s: one_cluster(s) and not one_cluster(after_blackout(s)),
            Message(
                en="The firewall lets them through now, but after the power cut it had forgotten that. Where does it keep what it "
                "is to remember?",
                ja="いまは通信できますが、停電のあと、ファイアウォールの許可は消えていました。次の起動にも効く許可は、どこに"
                "書くのでしょう。",
            ),
        ),
        Slip(
            "only-after-the-next-start",
            lambda s: firewalled(s) and not one_cluster(s) and one_cluster(after_blackout(s)),
            Message(
                en="After the power cut it would work: the firewall has been told what to remember, but it has not read that yet.",
                ja="停電のあとなら通じます。許可は設定に書かれましたが、ファイアウォールがまだ読み直していません。",
            ),
        ),
        Slip(
            "still-closed",
            lambda s: firewalled(s) and not one_cluster(s),
            Message(
                en="Each still sees only itself, although ping works. Which layer lets a ping pass and drops the rest?",
                ja="ping は通るのに、どちらにもまだ自分しか見えません。ping だけ通して残りを捨てるのは、どの層でしょう。",
            ),
        ),
    ),
)

SECRET: Final = CONF.replace("cipher: none", "cipher: aes256").replace("hash: none", "hash: sha1")
KEY: Final = "/etc/corosync/authkey"
CONF_FILE: Final = "/etc/corosync/corosync.conf"


def keys(session: Session) -> set[str]:
    """The different authkeys on the nodes."""
    found = (session.world.machines[node].files for node in NODES)
    return {files.read(KEY) if files.is_file(KEY) else "" for files in found}


def encrypted(session: Session) -> bool:
    """Whether Corosync encrypts on both nodes, whatever the files say, and will do so after its next start."""
    running = [session.world.stacks[node].corosync for node in NODES]
    files = [session.world.machines[node].files for node in NODES]
    return all(one is not None and one.conf.cipher == "aes256" for one in running) and all(
        re.search(r"^\s*crypto_cipher:\s*aes256\s*$", each.read(CONF_FILE), re.MULTILINE) for each in files
    )


KEYS: Final = Task(
    name="installation/keys",
    title=Message(en="Exercise 2: encrypted and alone", ja="演習 2: 暗号化したら 1 台だけ"),
    text=Message(
        en="Encryption is switched on, every node has a key, everything was started, there is no firewall. Still each node "
        "is alone. Make one cluster of them, encrypted.",
        ja="暗号化は有効、どのノードにも鍵があり、すべて起動済み、ファイアウォールもありません。それでも、どちらも 1 台だけです。"
        "暗号化したまま、1 つのクラスタにしてください。",
    ),
    start=Start(
        "bare",
        (*installed(SECRET), *both("corosync-keygen -l"), *both("systemctl start pacemaker"), {"settle": True}),
        SETTINGS,
    ),
    goals=(
        Goal(
            Message(en="both nodes are online in one cluster", ja="両ノードが 1 つのクラスタでオンライン"), one_cluster
        ),
        Goal(Message(en="encryption is on", ja="暗号化は有効"), encrypted),
        Goal(Message(en="both nodes have the same key", ja="両ノードの鍵が同じ"), lambda s: len(keys(s)) == 1),
    ),
    slips=(
        Slip(
            "in-the-clear",
            lambda s: not encrypted(s),
            Message(
                en="Without a cipher the keys do not matter, that is true. But it was asked for.",
                ja="暗号化しなければ鍵は関係ない、そのとおりです。でも求められているのは暗号化です。",
            ),
        ),
        Slip(
            "copied-but-not-read",
            lambda s: len(keys(s)) == 1 and not one_cluster(s),
            Message(
                en="The keys are the same now. When does Corosync read its key?",
                ja="鍵は同じになりました。Corosync が鍵を読むのは、いつでしょう。",
            ),
        ),
        Slip(
            "each-its-own",
            lambda s: len(keys(s)) > 1,
            Message(
                en="Compare the checksums of what must be equal on both nodes.",
                ja="両ノードで同じでなければならないもののチェックサムを比べてみてください。",
            ),
        ),
    ),
)

EXERCISES: Final = (SILENCE, KEYS)
