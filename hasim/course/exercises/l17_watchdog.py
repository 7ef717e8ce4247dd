"""Lesson 17: nodes that reset themselves."""

from typing import Final

from hasim.course.exercise import ExerciseSetup, Inputs, Misconception, TaskExercise, TaskGoal
from hasim.course.predicates import get_cluster_option, get_location, list_locations, tried
from hasim.course.question import Distractor, QuizExercise, where
from hasim.i18n.message import Message
from hasim.session import Session

NODES: Final = ("node1", "node2", "node3")
CLUSTER: Final = """\
property stonith-enabled=true
primitive db ocf:pacemaker:Dummy op monitor interval=10s
location home db 100: node3
"""
WATCHDOG: Final = "echo softdog > /etc/modules-load.d/watchdog.conf; modprobe softdog; systemctl enable sbd"


def run_on_all(*lines: str) -> Inputs:
    """Inputs that type each line on all nodes before the next one; then the cluster settles."""
    return (*({"at": node, "run": line} for line in lines for node in NODES), {"settle": True})


ENABLE_SBD: Final = run_on_all(WATCHDOG, "systemctl stop pacemaker corosync", "systemctl start pacemaker")
"""SBD without a disk on every node."""
SET_WATCHDOG_TIMEOUT: Final[Inputs] = (
    {"at": "node1", "run": "crm configure property stonith-watchdog-timeout=10"},
    {"settle": True},
)


def recovers_from_isolation(session: Session) -> bool:
    """Whether db goes on elsewhere when its node is cut off, and that node does not keep it."""
    home = get_location(session, "db")
    after = tried(session, {"fault": "unplug", "node": home}) if home in NODES else None
    return (
        after is not None and list_locations(after, "db") not in ([], [home]) and len(list_locations(after, "db")) == 1
    )


def is_sbd_running(session: Session) -> bool:
    """Whether sbd runs on every node."""
    return all(machine.processes.find_by_name("sbd") for machine in session.world.machines.values())


ENABLE: Final = TaskExercise(
    name="watchdog/enable",
    title=Message(en="Exercise 1: no power switch", ja="演習 1: 電源スイッチがない"),
    text=Message(
        en="You rent three servers, and the provider gives you no way to switch them off. `db` does not start: the cluster requires fencing, "
        "and there is none. Make `db` run. When its node is cut off, another node must take over, but `db` must never run twice.",
        ja="借りているサーバが 3 台あり、電源を切る手段は提供されていません。`db` は起動しません。フェンシングが必須なのに、その手段がない"
        "からです。`db` を動かしてください。`db` のあるノードが切り離されたら、別のノードが引き継ぐこと。ただし、二重に動いてはいけません。",
    ),
    setup=ExerciseSetup("two-servers", ({"settle": True},), {"nodes": list(NODES), "configure": CLUSTER}),
    goals=(
        TaskGoal(Message(en="db runs", ja="db が動いている"), lambda s: len(list_locations(s, "db")) == 1),
        TaskGoal(
            Message(
                en="if its node is cut off, another node takes over, and db runs only there",
                ja="ノードが切り離されたら、別の 1 台だけで動く",
            ),
            recovers_from_isolation,
        ),
        TaskGoal(
            Message(en="fencing is still required", ja="フェンシングは必須のまま"),
            lambda s: get_cluster_option(s, "stonith-enabled") == "true",
        ),
    ),
    misconceptions=(
        Misconception(
            "promise-without-a-guard",
            lambda s: s.view() is None,
            Message(
                en="Pacemaker has stopped on every node. You told it to rely on watchdogs: which program feeds them here?",
                ja="Pacemaker がすべてのノードで終了しました。ウォッチドッグに頼る設定ですが、それを巻き戻すプログラムは動いていますか。",
            ),
        ),
        Misconception(
            "switched-the-safety-off",
            lambda s: get_cluster_option(s, "stonith-enabled") != "true",
            Message(
                en="It runs, but when its node is cut off, it runs twice. How can a lost node be stopped without a power switch?",
                ja="動きはしますが、ノードが切り離されると二重に動きます。電源スイッチなしで、そのノードを止めるにはどうしますか。",
            ),
        ),
        Misconception(
            "never-told-how-long",
            is_sbd_running,
            Message(
                en="Each node would reset itself now. But the cluster does not know that it can rely on that, nor how long to wait.",
                ja="これで、どのノードも自分をリセットできます。しかしクラスタは、それに頼ってよいことも、何秒待てばよいかも知りません。",
            ),
        ),
    ),
)

LAST: Final = QuizExercise(
    name="watchdog/last",
    title=Message(en="Exercise 2: the last one", ja="演習 2: 最後の 1 台"),
    text=Message(
        en="Three nodes with SBD and no disk, `stonith-watchdog-timeout` is 10 seconds. `db` runs on node3. node1 and node2 lose power at the "
        "same time. node3 itself is fine. Where will db run five minutes later?",
        ja="ディスクなしの SBD を使う 3 台で、`stonith-watchdog-timeout` は 10 秒です。`db` は node3 で動いています。node1 と node2 の電源が"
        "同時に落ちました。node3 はまったく正常です。5 分後、db はどこで動いているでしょう。",
    ),
    setup=ExerciseSetup(
        "two-servers", (*ENABLE_SBD, *SET_WATCHDOG_TIMEOUT), {"nodes": list(NODES), "configure": CLUSTER}
    ),
    inputs=(
        {"fault": "power-off", "node": "node1"},
        {"fault": "power-off", "node": "node2"},
        {"wait": 300},
        {"settle": True},
    ),
    options=where,
    truth=lambda before, after: get_location(after, "db"),
    about="db",
    distractors=(
        Distractor(
            "the-survivor-keeps-it",
            lambda before, after: "node3",
            Message(
                en="It is alive, but can it know that the others are not? Count its votes: what does its sbd do then?",
                ja="node3 は生きています。でも、ほかの 2 台が落ちたと分かるでしょうか。票を数えて、sbd がどう判断するかを考えてください。",
            ),
        ),
        Distractor(
            "somebody-takes-over",
            lambda before, after: "node1",
            Message(en="That node has no power.", ja="そのノードには電源が入っていません。"),
        ),
    ),
)

EXERCISES: Final = (ENABLE, LAST)
