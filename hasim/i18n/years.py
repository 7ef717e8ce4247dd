"""What `hasim availability` says: how long services are down in a year, what that comes from, and what it rests on."""

from hasim.i18n.message import Message

MESSAGES: dict[str, Message] = {
    "years.head": Message(
        en="{years} years were played, with failures drawn at random (seed {seed}).",
        ja="無作為に故障を起こしながら {years} 年分を動かした（シード {seed}）。",
    ),
    "years.stopped": Message(
        en="It was ended after {years} of {wanted} years; the intervals are wider for it.",
        ja="{wanted} 年のうち {years} 年で終えた。その分、区間は広い。",
    ),
    "years.none": Message(
        en="No service runs here, so there is nothing to measure.", ja="動いているサービスがないため測れない。"
    ),
    "years.title.down": Message(en="DOWN IN A YEAR", ja="■ 1年間の停止時間"),
    "years.title.causes": Message(en="WHAT IT COMES FROM", ja="■ 停止の原因"),
    "years.title.setting": Message(en="DOWN IN A YEAR, BY {setting}", ja="■ {setting} ごとの1年間の停止時間"),
    "years.title.rates": Message(en="WHAT THIS RESTS ON (--rates changes it)", ja="■ 前提（--rates で変更）"),
    "years.title.left": Message(en="WHAT THE FIGURES DO NOT CONTAIN", ja="■ 含まれないもの"),
    "years.down": Message(en="{mean} ({low} to {high})", ja="{mean}（{low}～{high}）"),
    "years.more": Message(en="served {percent} %, {outages} interruptions", ja="稼働率 {percent} %、中断 {outages} 回"),
    "years.sure": Message(
        en="In brackets: where the true mean lies in 95 of 100 cases, if the rates below are right.",
        ja="括弧内は、以下の前提が正しいとき、真の平均が100回中95回入る範囲。",
    ),
    "years.torn": Message(
        en="Two machines write the data of {service} {count} times a year. Restoring it takes time that is not counted "
        "here.",
        ja="{service} のデータに2台が同時に書き込む事故が年 {count} 回。復元にかかる時間は含まれない。",
    ),
    "years.now": Message(en="as it is", ja="現在の設定"),
    "years.cause": Message(en="{share} % {cause}", ja="{cause}（{share} %）"),
    "years.cause.machine": Message(en="a machine stops", ja="マシンの停止"),
    "years.cause.program": Message(en="a resource fails", ja="リソースの故障"),
    "years.cause.link": Message(en="a cable or path fails", ja="ケーブルや経路の障害"),
    "years.cause.host": Message(en="a pinged host or fence device is gone", ja="ping 先やフェンス装置の障害"),
    "years.cause.repair": Message(en="something is mended, and services move", ja="修理に伴うサービスの移動"),
    "years.rate.machine": Message(
        en="A machine stops every {every} and is on again after {lasts}: a part, the kernel or the power fails.",
        ja="マシンは {every} に1回止まり、{lasts} 後に再び動く（部品、カーネル、電源の故障）。",
    ),
    "years.rate.program": Message(
        en="A resource fails every {every}; its fail count is cleaned up after {lasts}, when somebody looks.",
        ja="リソースは {every} に1回故障し、故障回数は {lasts} 後に人が見てクリーンアップする。",
    ),
    "years.rate.link": Message(
        en="Each cable, and each path between two machines, fails every {every} and is mended after {lasts}.",
        ja="ケーブルと2台の間の経路は、それぞれ {every} に1回切れ、{lasts} 後に直る。",
    ),
    "years.rate.host": Message(
        en="A pinged host or a fence device does not answer every {every}, for {lasts}.",
        ja="ping 先とフェンス装置は {every} に1回、{lasts} の間応答しない。",
    ),
    "years.rate.call": Message(
        en="Where a service is down and the cluster cannot help, somebody has come after {lasts} and cleans up.",
        ja="クラスタが自力で直せない停止には、{lasts} 後に人が来てクリーンアップする。",
    ),
    "years.rate.never": Message(en="Never, as you said: {names}.", ja="指定により起こらないもの: {names}。"),
    "years.means": Message(
        en="All of these are means; times are drawn from exponential distributions.",
        ja="いずれも平均で、時間は指数分布から引く。",
    ),
    "years.left": Message(
        en="Planned work, mistakes of people, errors that hit all machines at once (the room's power, a bad update), "
        "full and slow disks, restoring data, a second failure while the cluster still reacts to the first, and what "
        "the machines' own files say (corosync.conf). Real figures are higher.",
        ja="計画作業、人の誤り、全マシンに同時に及ぶ障害（電源設備、不良な更新）、ディスクの満杯や遅延、データの復元、"
        "最初の障害への対応中に起きる次の障害、各マシンのファイルの内容（corosync.conf）。実際の停止時間はこれより長い。",
    ),
    # units
    "years.unit.s": Message(en="{count} s", ja="{count} 秒"),
    "years.unit.min": Message(en="{count} min", ja="{count} 分"),
    "years.unit.h": Message(en="{count} h", ja="{count} 時間"),
    "years.unit.d": Message(en="{count} days", ja="{count} 日"),
    "years.unit.y": Message(en="{count} years", ja="{count} 年"),
    # the picture
    "availability.title": Message(en="Estimated downtime", ja="推定停止時間"),
    "availability.axis": Message(en="Hours per year", ja="年間の停止時間（時間）"),
    "years.sentence": Message(en="{label} is down for {down} a year.", ja="{label} は1年に {down} 停止する。"),
}
