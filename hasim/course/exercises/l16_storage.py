"""Lesson 16: a disk that both nodes reach."""

from typing import Final

from hasim.course.exercise import ExerciseSetup, Inputs, Misconception, TaskExercise, TaskGoal
from hasim.course.predicates import find_element, get_cib, get_cluster_option, get_fail_count, get_location, tried
from hasim.course.question import NOWHERE, Distractor, QuizExercise, where
from hasim.i18n.message import Message
from hasim.session import Session

FENCING: Final = """\
property stonith-enabled=true
primitive switch stonith:fence_apc params ip=192.168.0.250 username=apc password=apc pcmk_host_map="node1:1;node2:2" \
op monitor interval=60s
rsc_defaults resource-stickiness=100
"""
VOLUME: Final[Inputs] = (
    *(
        {"at": node, "run": line}
        for node in ("node1", "node2")
        for line in (
            "sed -i 's/# system_id_source = .*/system_id_source = \"uname\"/' /etc/lvm/lvm.conf",
            "mkdir -p /srv/web",
        )
    ),
    *(
        {"at": "node1", "run": line}
        for line in (
            "pvcreate /dev/sdb1",
            "vgcreate --setautoactivation n data /dev/sdb1",
            "lvcreate -L 400 -n web data",
            "mkfs.xfs /dev/data/web",
            "vgchange -an data",
        )
    ),
    {"at": "node2", "run": "lvmdevices --adddev /dev/sdb1"},
)
"""A file system on a volume of the shared disk."""
DISK: Final = (
    "primitive disk LVM-activate params vgname=data vg_access_mode=system_id op monitor interval=30s timeout=90s\n"
)
FS: Final = "primitive fs Filesystem params device=/dev/data/web directory=/srv/web fstype=xfs op monitor interval=20s timeout=40s\n"
VIP: Final = "primitive vip IPaddr2 params ip=192.168.0.203 cidr_netmask=24 op monitor interval=10s\n"


def load_config(text: str) -> Inputs:
    """Inputs that store these crm commands on node1 and apply them."""
    file = "/root/store.crm"
    return (
        {"at": "node1", "write": file, "text": text},
        {"at": "node1", "run": f"crm configure load update {file}"},
        {"settle": True},
    )


def fails_over(session: Session) -> bool:
    """Whether the file system is mounted on the other node after the loss of either node."""
    ends = [tried(session, {"fault": "power-off", "node": node}) for node in session.nodes]
    return [get_location(end, "fs") for end in ends] == ["node2", "node1"] and get_location(ends[0], "vip") == "node2"


def is_colocated(session: Session) -> bool:
    """Whether everything runs on one node."""
    return get_location(session, "disk") == get_location(session, "fs") == get_location(session, "vip") != NOWHERE


ORDER: Final = TaskExercise(
    name="storage/order",
    title=Message(en="Exercise 1: the wrong way round", ja="演習 1: 順番が逆"),
    text=Message(
        en="A colleague has built a file server: volume group `disk`, file system `fs`, address `vip`. It has never run. Make it "
        "run, and see to it that it survives the loss of either node.",
        ja="同僚がファイルサーバを作りました。ボリュームグループ `disk`、ファイルシステム `fs`、アドレス `vip` です。しかし、一度も動いたことが"
        "ありません。動かしてください。どちらのノードを失っても、動き続けなければなりません。",
    ),
    setup=ExerciseSetup(
        "two-servers",
        ({"settle": True}, *VOLUME, *load_config(f"{DISK}{FS}{VIP}group store fs disk vip\n")),
        {"configure": FENCING},
    ),
    goals=(
        TaskGoal(
            Message(en="the file server runs on one node", ja="ファイルサーバが 1 台のノードで動いている"), is_colocated
        ),
        TaskGoal(
            Message(en="either node can take it over", ja="どちらのノードもそれを引き継げる"),
            fails_over,
        ),
        TaskGoal(
            Message(en="lost nodes are still fenced", ja="応答しないノードは、これまでどおりフェンスされる"),
            lambda s: get_cluster_option(s, "stonith-enabled") == "true" and find_element(s, "switch") is not None,
        ),
    ),
    misconceptions=(
        Misconception(
            "switched-the-safety-off",
            lambda s: get_cluster_option(s, "stonith-enabled") != "true",
            Message(
                en="Now nothing keeps two nodes from mounting the same disk. Fencing was not the reason why the file server did not run.",
                ja="これで、2 台が同じディスクをマウントするのを止めるものがなくなりました。動かなかった原因は、フェンシングではありません。",
            ),
        ),
        Misconception(
            "repaired-not-told",
            lambda s: (
                not _is_misordered(s)
                and any(get_fail_count(s, name, node) for name in ("fs", "disk") for node in s.nodes)
            ),
            Message(
                en="The order is right now. But the cluster remembers the failures, and will not try again by itself.",
                ja="順番は正しくなりました。しかしクラスタは失敗を覚えていて、自分からはもう試しません。",
            ),
        ),
        Misconception(
            "cleaned-the-symptom",
            lambda s: _is_misordered(s),
            Message(
                en="It fails again wherever it is tried. What has to be there before a file system can be mounted?",
                ja="どこで試しても失敗します。ファイルシステムをマウントする前に、何がなければなりませんか。",
            ),
        ),
        Misconception(
            "on-its-own",
            lambda s: get_location(s, "fs") != NOWHERE and not (is_colocated(s) and fails_over(s)),
            Message(
                en="It is mounted for now. What makes sure that the volume, the file system and the address stay together after "
                "the next failure?",
                ja="今はマウントされています。次に故障が起きても 3 つが同じノードで動くことを、何が保証しますか。",
            ),
        ),
    ),
)


def _is_misordered(session: Session) -> bool:
    """Whether the group still mounts the file system before its volume is there."""
    group = next((each for each in _list_group_members(session) if {"fs", "disk"} <= set(each)), None)
    return group is not None and group.index("fs") < group.index("disk")


def _list_group_members(session: Session) -> list[list[str]]:
    """The members of each group, in order."""
    groups = [each for each in get_cib(session).resources.walk() if each.tag == "group"]
    return [[one.id for one in group.children if one.tag == "primitive"] for group in groups]


BLIND: Final = QuizExercise(
    name="storage/blind",
    title=Message(en="Exercise 2: is it mounted?", ja="演習 2: マウントされているか"),
    text=Message(
        en="node1 runs a group: the file system `fs`, made directly on the partition `/dev/sdb1`, and the address `vip`. Then node1 "
        "loses its connection to the disk. The monitor of `fs` only looks at the list of mounts. Where will vip run ten minutes later?",
        ja="node1 でグループが動いています。パーティション `/dev/sdb1` に直接作ったファイルシステム `fs` と、アドレス `vip` です。node1 から"
        "ディスクに届かなくなりました。`fs` の監視は、マウントの一覧を調べるだけです。10 分後、vip はどこで動いているでしょう。",
    ),
    setup=ExerciseSetup(
        "two-servers",
        (
            {"settle": True},
            {"at": "node1", "run": "mkfs.xfs /dev/sdb1; mkdir -p /srv/web"},
            {"at": "node2", "run": "mkdir -p /srv/web"},
            *load_config(
                f"{FS.replace('/dev/data/web', '/dev/sdb1')}{VIP}group store fs vip\nlocation home store 50: node1\n"
            ),
        ),
        {"configure": FENCING},
    ),
    inputs=({"fault": "disk-lost", "node": "node1", "disk": "/dev/sdb"}, {"wait": 600}, {"settle": True}),
    options=where,
    truth=lambda before, after: get_location(after, "vip"),
    about="vip",
    distractors=(
        Distractor(
            "the-disk-is-watched",
            lambda before, after: "node2",
            Message(
                en="That would be right if the monitor read from the disk. What does a list of mounts say about a cable?",
                ja="監視がディスクを読んでいれば、そうなります。マウントの一覧を見て、ケーブルの状態が分かりますか。",
            ),
        ),
        Distractor(
            "a-lost-disk-stops-it",
            lambda before, after: NOWHERE,
            Message(
                en="Somebody would have to notice first. Who looks, and at what?",
                ja="その前に、誰かが気づかなければなりません。誰が、何を見ていますか。",
            ),
        ),
    ),
)

EXERCISES: Final = (ORDER, BLIND)
