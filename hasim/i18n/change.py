"""What `hasim check OLD NEW` says: what a change makes of each fault."""

from hasim.i18n.message import Message

MESSAGES: dict[str, Message] = {
    "check.event.begins": Message(en="to begin with", ja="最初の状態"),
    "check.event.returns": Message(en="{node} is back in the cluster", ja="{node} がクラスタに戻る"),
    # the whole
    "change.things": Message(en="{count} things", ja="{count} 件"),
    "change.thing": Message(en="1 thing", ja="1 件"),
    "change.head.both": Message(
        en="This change makes {worse} worse and {better} better.", ja="この変更で {worse}が悪化し、{better}が改善する。"
    ),
    "change.head.worse": Message(
        en="This change makes {worse} worse and nothing better.", ja="この変更で {worse}が悪化する。改善はない。"
    ),
    "change.head.better": Message(
        en="This change makes {better} better and nothing worse.", ja="この変更で {better}が改善する。悪化はない。"
    ),
    "change.head.waits": Message(
        en="This change makes nothing worse and nothing better; only how long users wait changes.",
        ja="この変更による悪化も改善もない。利用者の待ち時間だけが変わる。",
    ),
    "change.head.same": Message(
        en="This change makes nothing worse and nothing better.", ja="この変更による悪化も改善もない。"
    ),
    "change.faults": Message(
        en="{faults} single faults were played on both configurations.",
        ja="単独の障害 {faults} 件を両方の構成で試した。",
    ),
    "change.moved": Message(
        en="To begin with {service} runs on {new} now, no longer on {old}; so what happens to {new} is compared with "
        "what happened to {old}.",
        ja="{service} は最初 {old} ではなく {new} で動く。そのため {new} の障害を、以前の {old} の障害と比べる。",
    ),
    "change.only.old": Message(en="Only in the old configuration: {names}.", ja="古い構成だけにあるもの: {names}。"),
    "change.only.new": Message(en="Only in the new configuration: {names}.", ja="新しい構成だけにあるもの: {names}。"),
    "change.silent": Message(
        en="Not compared, because it runs nowhere in either of them: {names}.",
        ja="どちらの構成でも動いていないため対象外: {names}。",
    ),
    "change.title.worse": Message(en="WORSE", ja="■ 悪化"),
    "change.title.better": Message(en="BETTER", ja="■ 改善"),
    "change.title.slower": Message(en="USERS WAIT LONGER", ja="■ 待ち時間が延びる"),
    "change.title.faster": Message(en="USERS WAIT LESS", ja="■ 待ち時間が縮む"),
    "change.title.added": Message(
        en="HARM THAT ONLY THE NEW CONFIGURATION CAN HAVE", ja="■ 新しい構成だけで起こりうる障害"
    ),
    "change.title.gone": Message(
        en="HARM THAT ONLY THE OLD CONFIGURATION COULD HAVE", ja="■ 古い構成だけで起こりえた障害"
    ),
    "change.line": Message(en="{faults}: {services} {old} -> {new}", ja="{faults}: {services} は {old} → {new}"),
    "change.alone": Message(en="{faults}: {services} {end}", ja="{faults}: {services} は {end}"),
    "change.interrupted": Message(
        en="Interrupted: {count} faults were not compared.", ja="中断: 障害 {count} 件は比べていない。"
    ),
    "change.left": Message(
        en="Compared is what single faults do. Series of them, and what is left out otherwise: hasim check NEW.",
        ja="比べたのは単独の障害だけ。連続する障害と、ほかの対象外については hasim check NEW。",
    ),
    "change.left.static": Message(
        en="One of them cannot run on simulated machines, so the scheduler was asked about both: only the loss and the "
        "leaving of a cluster node, without times.",
        ja="一方が模擬マシンでは動かせないため、両方をスケジューラに尋ねた。クラスタノードの喪失と離脱のみで、時間は不明。",
    ),
    # what became of a service in the old configuration
    "change.was.stays": Message(en="went on", ja="継続"),
    "change.was.back": Message(en="was back after {seconds} s", ja="{seconds} 秒で復旧"),
    "change.was.moves": Message(en="moved to {nodes} after {seconds} s", ja="{nodes} へ移動（{seconds} 秒）"),
    "change.was.moves.untimed": Message(en="moved to {nodes}", ja="{nodes} へ移動"),
    "change.was.down": Message(en="was down until somebody came", ja="停止したまま（人手が必要）"),
    "change.was.restless": Message(en="never came to rest", ja="いつまでも安定しない"),
    "change.was.twice.address": Message(
        en="ran twice ({nodes} answered for one address)", ja="二重に稼働（{nodes} が同じアドレスを持つ）"
    ),
    "change.was.twice.data": Message(
        en="lost data ({nodes} wrote it at the same time)", ja="データ破壊（{nodes} が同時に書き込む）"
    ),
    "change.was.twice.program": Message(en="ran on {nodes} at once", ja="{nodes} で同時に稼働"),
    "change.was.never": Message(en="had no such fault", ja="この障害は起こりえない"),
    # what becomes of it in the new one
    "change.is.stays": Message(en="goes on", ja="継続"),
    "change.is.back": Message(en="is back after {seconds} s", ja="{seconds} 秒で復旧"),
    "change.is.moves": Message(en="moves to {nodes} after {seconds} s", ja="{nodes} へ移動（{seconds} 秒）"),
    "change.is.moves.untimed": Message(en="moves to {nodes}", ja="{nodes} へ移動"),
    "change.is.down": Message(en="DOWN until somebody comes", ja="停止したまま（人手が必要）"),
    "change.is.restless": Message(en="NEVER COMES TO REST", ja="いつまでも安定しない"),
    "change.is.twice.address": Message(
        en="RUNS TWICE: {nodes} answer for one address", ja="二重に稼働（{nodes} が同じアドレスを持つ）"
    ),
    "change.is.twice.data": Message(
        en="LOSES DATA: {nodes} write it at the same time", ja="データ破壊（{nodes} が同時に書き込む）"
    ),
    "change.is.twice.program": Message(en="runs on {nodes} at once", ja="{nodes} で同時に稼働"),
    "change.is.never": Message(en="no longer has such a fault", ja="この障害は起こりえない"),
}
