"""Find what takes a cluster down, and mend it: another cluster for every number."""

from __future__ import annotations

from typing import Final

from hasim.course.exam.variants import build_setup as numbered
from hasim.course.exercise import Inputs, Misconception, TaskExercise, TaskGoal
from hasim.course.generated.base_cluster import choose_cluster
from hasim.course.generated.defects import choose_defect
from hasim.course.generated.injected_faults import (
    has_all_services,
    has_fatal_fault,
    list_faults,
    survives_single_faults,
)
from hasim.course.predicates import are_all_online, get_cluster_option
from hasim.i18n.message import Message
from hasim.importers import parse_config

NAME: Final = "own/weak-spot"
WAIT_AND_SETTLE: Final = ({"wait": 60}, {"settle": True})


def build_task(number: int) -> TaskExercise:
    """The exercise of that number."""
    made = choose_defect(number)(choose_cluster(number))
    taken = parse_config(made.text)
    inputs: Inputs = (*WAIT_AND_SETTLE, *made.inputs, *WAIT_AND_SETTLE)
    start = numbered(number, "own", inputs, cib=taken.cib.text(), dialect=str(taken.dialect))
    return TaskExercise(
        name=NAME,
        title=Message(en="The weak spot", ja="弱点はどこか"),
        text=Message(
            en="This cluster was made for you. It runs well, and yet **a single fault** takes its service down until somebody "
            "comes, or runs it twice.\n\n"
            "1. **Find that fault.** Let something happen on the Board: a machine without power, a pulled cable, a cut line, a "
            "gateway that is silent, a process that dies (perhaps more than once). If the cluster copes with it, *Undo*, and go "
            "on looking.\n"
            "2. **Repair the cluster** such that no single fault does that any more. *Undo* first: what you have found is "
            "remembered.\n\n"
            "*Check* lets every fault happen on a copy. *Another one* makes another cluster.",
            ja="このクラスタは、あなたのために作られました。正常に動いていますが、**たった 1 つの障害**でサービスが止まったままになるか、"
            "二重に動いてしまいます。\n\n"
            "1. **その障害を見つけてください。** ボードで何かを起こします。マシンの電源断、ケーブル抜け、ノード間の切断、応答しない"
            "ゲートウェイ、プロセスの停止（何度か必要かもしれません）。クラスタが自力で乗り切ったら「元に戻す」で戻し、次を試します。\n"
            "2. **クラスタを直してください。** どの障害が 1 つ起きても、そうならないようにします。先に「元に戻す」で戻してかまいません。"
            "見つけたことは記録されています。\n\n"
            "「答え合わせ」は、あらゆる障害を複製で試します。「別の問題」で、別のクラスタになります。",
        ),
        setup=start,
        goals=(
            TaskGoal(Message(en="what takes it down is found", ja="止めてしまう障害が見つかった"), has_fatal_fault),
            TaskGoal(Message(en="every service runs", ja="すべてのサービスが動いている"), has_all_services),
            TaskGoal(
                Message(
                    en="no single fault takes a service down for good, or runs it twice",
                    ja="どの障害が 1 つ起きても、サービスは止まったままにも二重にもならない",
                ),
                survives_single_faults,
            ),
        ),
        misconceptions=(
            Misconception(
                "nothing-has-happened",
                lambda s: not list_faults(s),
                Message(
                    en="All is well, and nothing has happened yet. Click a machine, a line or a resource, and break it.",
                    ja="まだ何も起きていないので、すべて正常です。マシンや線やリソースをクリックして、壊してみてください。",
                ),
            ),
            Misconception(
                "a-failover-is-no-outage",
                lambda s: not has_fatal_fault(s),
                Message(
                    en="The cluster has coped with that: a short wait is what it is there for. What would it not cope with? Read "
                    "the configuration, and break what nobody seems to have thought of.",
                    ja="それはクラスタが自力で乗り切りました。短い中断で済ませるのが、クラスタの役目です。乗り切れないのは何でしょう。"
                    "設定を読み、誰も考えていなかったように見えるところを壊してみてください。",
                ),
            ),
            Misconception(
                "fencing-switched-off",
                lambda s: get_cluster_option(s, "stonith-enabled") == "false",
                Message(
                    en="Two machines that no longer hear each other: each believes that the other is dead. Who makes sure of it?",
                    ja="互いの声が聞こえなくなった 2 台は、どちらも相手が落ちたと思います。それを確実にするのは誰でしょう。",
                ),
            ),
            Misconception(
                "one-is-left-out",
                lambda s: not are_all_online(s),
                Message(
                    en="A machine that may not run anything takes nothing over.",
                    ja="何も動かしてはいけないマシンは、何も引き継げません。",
                ),
            ),
            Misconception(
                "seen-and-not-repaired",
                has_all_services,
                Message(
                    en="One fault is still enough. Let it happen once more, click the service that is down, and ask *Why?*",
                    ja="まだ 1 つの障害で止まります。もう一度起こして、止まったサービスをクリックし、「なぜ？」と尋ねてみてください。",
                ),
            ),
        ),
    )
