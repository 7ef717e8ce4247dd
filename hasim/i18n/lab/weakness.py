"""The texts of the search for what takes the Board's cluster down."""

from hasim.i18n.message import Message

MESSAGES: dict[str, Message] = {
    "weak.find": Message(en="Find what takes it down", ja="弱点を探す"),
    "weak.find.tip": Message(
        en="Tries every fault on a copy of this cluster, then series of ordinary events",
        ja="このクラスタの複製で、あらゆる障害と日常の操作の組み合わせを試します",
    ),
    "weak.stop": Message(en="Stop", ja="中断"),
    "weak.go_on": Message(en="Search on", ja="さらに探す"),
    "weak.table": Message(en="What each fault does", ja="障害ごとの影響"),
    "weak.table.caption": Message(
        en="What each fault does, and how long users wait", ja="障害ごとの結果と利用者の待ち時間"
    ),
    "weak.table.fault": Message(en="What happens", ja="起きること"),
    "weak.table.end": Message(en="What becomes of it", ja="結果"),
    "weak.play": Message(en="Play it", ja="再生"),
    "weak.back": Message(en="Back to where I was", ja="元の状態に戻る"),
    "weak.branch": Message(en="what takes it down {number}", ja="弱点 {number}"),
    # how far it is
    "weak.begins": Message(en="A copy of the cluster comes to rest ...", ja="複製が安定するのを待っています…"),
    "weak.faults": Message(
        en="Trying every single fault: {done} of {count}", ja="障害を 1 つずつ試しています: {done}/{count}"
    ),
    "weak.series": Message(
        en="Every single fault was tried. Now series of {length}: {tried} events tried",
        ja="単独の障害はすべて試しました。いまは {length} 件続きの組み合わせ: {tried} 件試行",
    ),
    "weak.stopped.faults": Message(
        en="Stopped after {done} of {count} single faults.",
        ja="中断しました。単独の障害 {count} 件中 {done} 件を試行。",
    ),
    "weak.stopped.series": Message(
        en="Every single fault was tried, and {tried} events in series of up to {length}.",
        ja="単独の障害すべてと、最大 {length} 件続きの組み合わせ {tried} 件を試しました。",
    ),
    "weak.ended": Message(
        en="Everything was tried: every single fault, and every series of up to {length} events.",
        ja="単独の障害と、{length} 件続きまでの組み合わせをすべて試しました。",
    ),
    "weak.idle": Message(
        en="No service runs here, so there is nothing to take down.",
        ja="動いているサービスがないので、止まるものもありません。",
    ),
    "weak.earlier": Message(
        en="The cluster has changed since; this is about {clock}.",
        ja="クラスタはその後変わりました。これは {clock} 時点の結果です。",
    ),
}
