"""What `hasim check` says: events, what becomes of services, why, and what would have prevented it."""

from hasim.i18n.message import Message

MESSAGES: dict[str, Message] = {
    # what happens
    "check.event.power-off": Message(en="{node} loses power", ja="{node} の電源が落ちる"),
    "check.event.broken": Message(en="{node} breaks down for good", ja="{node} が故障し、電源も入らなくなる"),
    "check.event.power-on": Message(en="{node} is switched on", ja="{node} の電源を入れる"),
    "check.event.site-off": Message(
        en="{among} lose power together ({other})", ja="{among} の電源が同時に落ちる（{other}）"
    ),
    "check.event.site-cut": Message(
        en="{among} are cut off from the others ({other})", ja="{among} とほかのマシンの間が切れる（{other}）"
    ),
    "check.event.unplug": Message(en="{node}'s cable is pulled", ja="{node} のケーブルが抜ける"),
    "check.event.plug": Message(en="{node}'s cable is plugged in", ja="{node} のケーブルを挿す"),
    "check.event.cut": Message(en="{node} and {other} lose each other", ja="{node} と {other} の間が切れる"),
    "check.event.heal": Message(en="{node} and {other} see each other again", ja="{node} と {other} の間が直る"),
    "check.event.unreachable": Message(en="{node} no longer reaches {other}", ja="{node} から {other} に届かなくなる"),
    "check.event.reachable": Message(en="{node} reaches {other} again", ja="{node} から {other} に再び届く"),
    "check.event.host-down": Message(en="{other} no longer answers", ja="{other} が応答しなくなる"),
    "check.event.host-up": Message(en="{other} answers again", ja="{other} が再び応答する"),
    "check.event.reboot": Message(en="{node} is rebooted", ja="{node} を再起動する"),
    "check.event.leaves": Message(en="{node} leaves in good order", ja="{node} が正常に離脱する"),
    "check.event.killed": Message(en="{other} dies on {node}", ja="{node} で {other} が落ちる"),
    "check.event.fails": Message(en="{other} fails on {node}", ja="{node} で {other} が故障する"),
    "check.event.fails-often": Message(
        en="{other} fails {times} times on {node}", ja="{node} で {other} が {times} 回故障する"
    ),
    "check.event.standby": Message(en="{node} is put into standby", ja="{node} をスタンバイにする"),
    "check.event.online": Message(en="{node} is put online again", ja="{node} をオンラインに戻す"),
    "check.event.move": Message(
        en="{other} is moved away and the ban forgotten", ja="{other} を移動し、禁止制約を消し忘れる"
    ),
    "check.event.clear": Message(en="the ban of {other} is lifted", ja="{other} の禁止制約を消す"),
    "check.event.cleanup": Message(en="{other}'s failures are cleaned up", ja="{other} の故障をクリーンアップする"),
    "check.event.maintenance-on": Message(en="maintenance mode begins", ja="メンテナンスモードに入る"),
    "check.event.maintenance-off": Message(en="maintenance mode ends", ja="メンテナンスモードを終える"),
    # why
    "check.why.nobody": Message(
        en="The cluster software is up on no machine that could say why.",
        ja="理由を答えられるクラスタソフトウェアが、どのマシンでも動いていない。",
    ),
    "check.why.twice": Message(en="{nodes} run it at the same time.", ja="{nodes} が同時に動かしている。"),
    "check.why.unfenced": Message(
        en="No longer seeing each other, {blind} went on alone, and no fencing makes sure that only one does.",
        ja="{blind} は相手が見えないまま単独で続行した。フェンシングがないので、1台だけになる保証がない。",
    ),
    "check.why.blind": Message(
        en="No longer seeing each other, {blind} went on alone, and fencing switched neither off.",
        ja="{blind} は相手が見えないまま単独で続行し、フェンシングはどちらも落とさなかった。",
    ),
    "check.why.unwatched": Message(
        en="{resource} has no monitor, so the cluster has not noticed that it is dead.",
        ja="{resource} に監視がないため、落ちたことにクラスタが気づいていない。",
    ),
    # what would have prevented it
    "check.prevent.monitor": Message(en="a monitor for {resource} ({command})", ja="{resource} の監視（{command}）"),
    "check.prevent.quorum": Message(
        en="no-quorum-policy=stop: a machine that boots alone then leaves the others alone",
        ja="no-quorum-policy=stop: 単独で起動したマシンが相手を落とさなくなる",
    ),
    # settings that bite
    "check.title.bites": Message(
        en="SETTINGS THAT COST SOMETHING WHEN NOTHING IS DOWN", ja="■ 止まらなくても損をする設定"
    ),
    "check.bite.moves-back": Message(
        en="{events}: {service} is taken from where it runs and moves to {nodes}, and users wait another {seconds} s",
        ja="{events} → 動いている {service} が {nodes} へ移り、利用者がもう一度 {seconds} 秒待つ",
    ),
    "check.bite.restarts-everywhere": Message(
        en="{events}: {service} is restarted on {nodes} too, which had nothing to do with it",
        ja="{events} → 無関係な {nodes} でも {service} が再起動する",
    ),
    "check.bite.at-rest": Message(en="Without any fault", ja="障害がなくても"),
    "check.bite.astray": Message(
        en="{events}: {service} is on {nodes} while {last} is promoted on {there}, so users reach a machine that is "
        "not promoted",
        ja="{events} → {service} は {nodes} にあるが、{last} は {there} で昇格している。"
        "利用者は昇格していないマシンに届く",
    ),
    "check.bite.tried": Message(en="Not so (tried) with: {line}", ja="避ける方法（試行済み）: {line}"),
    "check.prevent.outside": Message(
        en="a second fence device with a power supply of its own, such as a switched power strip, or SBD",
        ja="マシンと電源を共有しない2つ目のフェンスデバイス（電源タップなど）または SBD",
    ),
    "check.prevent.quorum-device": Message(
        en="one more vote from outside: a quorum device, with its host (corosync-qnetd) at a third place",
        ja="外部からもう1票: クォーラムデバイス（そのホスト corosync-qnetd は第三の場所に置く）",
    ),
    "check.prevent.fencing": Message(
        en="fencing: a fence device for every machine, and stonith-enabled=true",
        ja="フェンシング: 全マシンのフェンスデバイスと stonith-enabled=true",
    ),
    "check.prevent.fencing-and-quorum": Message(
        en="fencing with quorum: a fence device for every machine, stonith-enabled=true, and no-quorum-policy=stop "
        "(without that, a machine that boots alone shoots the other)",
        ja="フェンシングとクォーラム: 全マシンのフェンスデバイス、stonith-enabled=true、no-quorum-policy=stop"
        "（これがないと、単独で起動したマシンが相手を落とす）",
    ),
    "check.prevent.remedy": Message(en="{what} ({commands})", ja="{what}（{commands}）"),
    # the whole
    "check.head": Message(
        en="{machines} machines, serving {services}. {faults} single faults were tried.",
        ja="マシン {machines} 台、サービス: {services}。単独の障害 {faults} 件を試した。",
    ),
    "check.names": Message(en="{names} and {count} more", ja="{names} ほか {count} 件"),
    "check.none": Message(en="nothing", ja="なし"),
    "check.silent": Message(
        en="Not checked, because it runs nowhere to begin with: {names}.",
        ja="最初から動いていないため対象外: {names}。",
    ),
    "check.safe": Message(
        en="No single fault takes a service down for good.", ja="単独の障害で止まったままになるサービスはない。"
    ),
    "check.title.single": Message(en="ONE FAULT IS ENOUGH", ja="■ 障害1つで止まる"),
    "check.title.series": Message(en="THE SHORTEST WAYS TO AN OUTAGE", ja="■ 停止に至る最短の道筋"),
    "check.title.table": Message(
        en="WHAT EACH FAULT DOES, AND FOR HOW LONG USERS WAIT", ja="■ 障害ごとの結果と利用者の待ち時間"
    ),
    "check.colon": Message(en=": ", ja=" → "),
    "check.semicolon": Message(en="; ", ja="、"),
    "check.or": Message(en="{names} or {last}", ja="{names} または {last}"),
    "check.then": Message(en=", then ", ja="、次に "),
    "check.of": Message(en="{names} {end}", ja="{names} は{end}"),
    "check.as": Message(en="As when {events}: {why}", ja="「{events}」と同様: {why}"),
    "check.of.more": Message(en="other services that are hit: {count}", ja="ほか {count} サービスにも影響"),
    "check.row.like": Message(
        en="{faults} (and {count} more like this)", ja="{faults}（同様の障害がほかに {count} 件）"
    ),
    "check.why": Message(en="Why: {words}", ja="理由: {words}"),
    "check.prevent": Message(en="Would have prevented it (tried): {words}", ja="防げた方法（試行済み）: {words}"),
    "check.helps": Message(en="What helps (tried): {words}", ja="対処（試行済み）: {words}"),
    "check.too": Message(en="The same happens when {events}.", ja="次の場合も同じ: {events}。"),
    "check.like": Message(en="(and {count} more like this)", ja="（同様の道筋がほかに {count} 件）"),
    "check.file": Message(en="Play it: hasim play {file}", ja="再生: hasim play {file}"),
    "check.quiet": Message(en="No user notices: {faults}.", ja="利用者への影響なし: {faults}。"),
    "check.refused": Message(en="The baseline does not accept:", ja="ベースラインにないもの:"),
    "check.more": Message(
        en="{count} more findings are in the output of --format json.",
        ja="ほかの {count} 件は --format json で出力される。",
    ),
    # what becomes of a service
    "check.end.stays": Message(en="stays", ja="継続"),
    "check.end.back": Message(en="is back after {seconds} s", ja="{seconds} 秒で復旧"),
    "check.end.moves": Message(en="moves to {nodes}, {seconds} s", ja="{nodes} へ移動、{seconds} 秒"),
    "check.end.moves.untimed": Message(en="moves to {nodes}", ja="{nodes} へ移動"),
    "check.end.down": Message(en="is DOWN until somebody comes", ja="停止したまま（人手が必要）"),
    "check.end.restless": Message(en="NEVER COMES TO REST", ja="いつまでも安定しない"),
    "check.end.twice.address": Message(
        en="RUNS TWICE: {nodes} answer for one address", ja="二重に稼働: {nodes} が同じアドレスを持つ"
    ),
    "check.end.twice.data": Message(
        en="LOSES DATA: {nodes} write it at the same time", ja="データ破壊: {nodes} が同時に書き込む"
    ),
    "check.end.twice.program": Message(en="runs on {nodes} at once", ja="{nodes} で同時に稼働"),
    "check.end.stays.many": Message(en="stay", ja="継続"),
    "check.end.back.many": Message(en="are back after {seconds} s", ja="{seconds} 秒で復旧"),
    "check.end.moves.many": Message(en="move to {nodes}, {seconds} s", ja="{nodes} へ移動、{seconds} 秒"),
    "check.end.moves.untimed.many": Message(en="move to {nodes}", ja="{nodes} へ移動"),
    "check.end.down.many": Message(en="are DOWN until somebody comes", ja="停止したまま（人手が必要）"),
    "check.end.restless.many": Message(en="NEVER COME TO REST", ja="いつまでも安定しない"),
    "check.end.twice.address.many": Message(
        en="RUN TWICE: {nodes} answer for the same addresses", ja="二重に稼働: {nodes} が同じアドレスを持つ"
    ),
    "check.end.twice.data.many": Message(
        en="LOSE DATA: {nodes} write it at the same time", ja="データ破壊: {nodes} が同時に書き込む"
    ),
    "check.end.twice.program.many": Message(en="run on {nodes} at once", ja="{nodes} で同時に稼働"),
    # what was left out
    "check.left.faults": Message(
        en="Interrupted: {count} single faults were not tried.", ja="中断: 単独の障害 {count} 件は未試行。"
    ),
    "check.left.series": Message(
        en="{tried} further events were tried. Time ran out among series of {length}, with {left} situations not gone "
        "on from (--seconds N gives more).",
        ja="さらに {tried} 件の出来事を試した。{length} 件続きの途中で時間切れとなり、{left} 通りの状況が残っている"
        "（--seconds N で延長）。",
    ),
    "check.left.causes": Message(
        en="Time ran out, or it was interrupted: {count} causes, or costs of settings, were not worked out "
        "(--seconds with more than 60 gives more).",
        ja="時間切れまたは中断: 原因と設定による損のうち {count} 件は未調査（60 を超える --seconds で延長）。",
    ),
    "check.left.always": Message(
        en="Not tried: more than {longest} events in a row, two things at the same moment, slow disks, full disks, "
        "wrong data, and what the machines' own files say (corosync.conf).",
        ja="対象外: {longest} 件を超える連続、同時に起きる障害、ディスクの遅延や満杯、データの誤り、"
        "各マシンのファイルの内容（corosync.conf）。",
    ),
    "check.left.static": Message(
        en="This configuration cannot run on simulated machines, so the scheduler was asked instead: only the loss and "
        "the leaving of a node, without times; nothing of guest nodes.",
        ja="この構成は模擬マシンでは動かせないため、スケジューラに尋ねた。ノードの喪失と離脱のみで、時間は不明。ゲストノードは対象外。",
    ),
    # what is being done; each has to fit into one line of a terminal
    "check.doing.start": Message(en="Starting the cluster", ja="クラスタを起動中"),
    "check.doing.faults": Message(
        en="Single faults: {done} of {count} (Ctrl-C tells what was found until now)",
        ja="単独の障害: {done} / {count} 件（Ctrl-C でここまでの結果を表示）",
    ),
    "check.doing.series": Message(
        en="Series of {length} events: {tried} tried (Ctrl-C tells what was found)",
        ja="{length} 件続きの出来事: {tried} 件試行済み（Ctrl-C でここまでの結果を表示）",
    ),
    "check.doing.causes": Message(
        en="Causes, and what helps: {done} of {count} (Ctrl-C leaves the rest out)",
        ja="原因と対策: {done} / {count} 件（Ctrl-C で残りを省略）",
    ),
}
