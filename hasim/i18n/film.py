"""The sentences about the moments of a film, and the texts in its pictures.

Most messages are clauses for use within a sentence (see `hasim.views.animation.sentences`). English ones are in the
past tense, with verbs that fit singular and plural; Japanese ones end where ました completes them.
"""

from hasim.i18n.message import Message

MESSAGES: dict[str, Message] = {
    # the texts in the picture
    "film.node.of_kind": Message(en="{kind}, {state}", ja="{kind}・{state}"),
    "film.node.online": Message(en="online", ja="オンライン"),
    "film.node.offline": Message(en="offline: not in the cluster", ja="オフライン（クラスタ外）"),
    "film.node.standby": Message(en="standby: may run nothing", ja="スタンバイ（何も動かさない）"),
    "film.node.maintenance": Message(en="maintenance: left alone", ja="メンテナンス（クラスタは手を出さない）"),
    "film.node.unclean": Message(en="UNCLEAN: may still be running", ja="UNCLEAN（まだ動いているかもしれない）"),
    "film.node.pending": Message(en="joining", ja="参加待ち"),
    "film.node.off": Message(en="switched off", ja="電源オフ"),
    "film.node.booting": Message(en="off, starting up", ja="停止（OS 起動中）"),
    "film.node.stopped": Message(en="no cluster software running", ja="クラスタソフトウェア未起動"),
    "film.node.fencing": Message(en="being fenced", ja="フェンシング中"),
    "film.node.no_quorum": Message(en="no quorum", ja="クォーラムなし"),
    "film.doing.start": Message(en="starting", ja="起動中"),
    "film.doing.stop": Message(en="stopping", ja="停止中"),
    "film.doing.promote": Message(en="being promoted", ja="昇格中"),
    "film.doing.demote": Message(en="being demoted", ja="降格中"),
    "film.doing.migrate_to": Message(en="moving away", ja="移動中"),
    "film.doing.migrate_from": Message(en="moving here", ja="移動中"),
    "film.dead": Message(en="down with its machine", ja="マシンごと停止"),
    "film.dead.unnoticed": Message(en="dead, not noticed yet", ja="停止（未検知）"),
    "film.twice": Message(en="runs twice", ja="二重に稼働"),
    "film.stray": Message(en="runs, unknown to the cluster", ja="稼働中（クラスタは知らない）"),
    "film.failed": Message(en="failed", ja="故障"),
    "film.blocked": Message(en="blocked: needs your help", ja="ブロック（人手が必要）"),
    "film.fails": Message(en="failures: {count}", ja="故障 {count} 回"),
    "film.given_up": Message(en="given up after {count} failures", ja="{count} 回故障したため動けない"),
    "film.given_up.once": Message(en="given up after a failure", ja="故障したため動けない"),
    "film.fails.once": Message(en="has failed here", ja="故障歴あり"),
    "film.forbidden": Message(en="forbidden by {constraint}", ja="{constraint} により禁止"),
    "film.connection": Message(en="its connection", ja="への接続"),
    "film.unmanaged": Message(en="not managed", ja="管理対象外"),
    "film.client.ok": Message(en="gets the page from {servers}", ja="{servers} からページが届く"),
    "film.client.connection refused": Message(en="is refused by {servers}", ja="{servers} に接続を拒否される"),
    "film.client.timeout": Message(en="gets no answer", ja="応答がない"),
    "film.client.error page": Message(en="gets an error page from {servers}", ja="{servers} からエラーページが届く"),
    "film.client.double address": Message(en="reaches one or the other, by chance", ja="どちらに届くかは運次第"),
    # names
    "film.names.address": Message(en="the address {id}", ja="アドレス {id}"),
    "film.names.pair": Message(en="{one} and {other}", ja="{one} と {other}"),
    "film.names.gateway": Message(en="the gateway {host}", ja="ゲートウェイ {host}"),
    "film.names.resources": Message(en="{count} resources", ja="{count} 個のリソース"),
    "film.names.apart": Message(en="different nodes: {node}", ja="別々のノード（{node}）"),
    "film.names.nodes": Message(en="{count} nodes", ja="{count} 台のノード"),
    # faults and their repair
    "film.killed": Message(en="{process} on {node} died", ja="{node} の {process} が落ち"),
    "film.killed.daemon": Message(
        en="{process}, part of the cluster software, died on {node}",
        ja="{node} でクラスタソフトウェアの {process} が落ち",
    ),
    "film.fault.power-off": Message(en="{node} lost power", ja="{node} の電源が切れ"),
    "film.fault.broken": Message(en="{node} broke down", ja="{node} が故障し"),
    "film.fault.power-on": Message(en="power came back to {node}", ja="{node} の電源が入り"),
    "film.fault.unplug": Message(en="the network cable of {node} came off", ja="{node} の LAN ケーブルが抜け"),
    "film.fault.plug": Message(en="the network cable of {node} came back", ja="{node} の LAN ケーブルがつながり"),
    "film.fault.cut": Message(en="the connection between {node} broke", ja="{node} の間の通信が切れ"),
    "film.fault.heal": Message(en="the connection between {node} came back", ja="{node} の間の通信が戻り"),
    "film.fault.unreachable": Message(en="{node} could no longer reach {host}", ja="{node} から {host} に届かなくなり"),
    "film.fault.reachable": Message(en="{node} reached {host} again", ja="{node} から {host} に再び届くようになり"),
    "film.fault.host-down": Message(en="{host} went down", ja="{host} が停止し"),
    "film.fault.disk-lost": Message(
        en="{node} lost its path to a shared disk", ja="{node} から共有ディスクに届かなくなり"
    ),
    "film.fault.disk-found": Message(en="{node} reached the shared disk again", ja="{node} から共有ディスクに再び届き"),
    "film.fault.host-up": Message(en="{host} came back", ja="{host} が復旧し"),
    "film.reset": Message(en="an emergency reset hit {node}", ja="{node} が自らリセットし"),
    "film.reset.quorum": Message(
        en="{node} lost quorum, and the watchdog reset it", ja="{node} がクォーラムを失い、ウォッチドッグでリセットされ"
    ),
    "film.reset.disks": Message(
        en="{node} lost the SBD disks, and the watchdog reset it",
        ja="{node} が SBD のディスクを失い、ウォッチドッグでリセットされ",
    ),
    "film.reset.software": Message(
        en="{node} lost part of the cluster software, and the watchdog reset it",
        ja="{node} でクラスタソフトウェアの一部が失われ、ウォッチドッグでリセットされ",
    ),
    "film.reset.message": Message(
        en="{node} obeyed the message on the SBD disk and went down",
        ja="{node} が SBD のディスクのメッセージに従って停止し",
    ),
    "film.fatal": Message(
        en="Pacemaker went down for good on {node}", ja="{node} の Pacemaker が停止し、自動では戻らなくなり"
    ),
    # actions of the user
    "film.machine.restarted": Message(en="{node} went into a restart", ja="{node} が再起動に入り"),
    "film.machine.off": Message(en="{node} shut down", ja="{node} がシャットダウンし"),
    "film.software.started": Message(
        en="the cluster software started on {node}", ja="{node} でクラスタソフトウェアが起動し"
    ),
    "film.software.restarted": Message(
        en="the cluster software restarted on {node}", ja="{node} でクラスタソフトウェアが再起動し"
    ),
    "film.software.stopped": Message(
        en="the cluster software stopped on {node}", ja="{node} でクラスタソフトウェアが停止し"
    ),
    "film.service.started": Message(en="{service} started on {node}", ja="{node} で {service} が起動し"),
    "film.service.stopped": Message(en="{service} stopped on {node}", ja="{node} で {service} が停止し"),
    "film.packages": Message(en="{node} got new software", ja="{node} に新しいソフトウェアが入り"),
    "film.node.standby.on": Message(en="{node} went on standby", ja="{node} がスタンバイに入り"),
    "film.node.standby.off": Message(en="{node} came off standby", ja="{node} がスタンバイから戻り"),
    "film.node.maintenance.on": Message(en="{node} went into maintenance", ja="{node} がメンテナンスに入り"),
    "film.node.maintenance.off": Message(en="{node} came out of maintenance", ja="{node} がメンテナンスから戻り"),
    "film.maintenance.on": Message(
        en="maintenance mode began: the cluster keeps its hands off",
        ja="メンテナンスモードが始まり、クラスタは手を出さなくなり",
    ),
    "film.maintenance.off": Message(
        en="maintenance mode ended: the cluster is in charge again",
        ja="メンテナンスモードが終わり、クラスタの管理に戻り",
    ),
    "film.role.stopped": Message(en="{what} got the order to stop", ja="{what} に停止が指示され"),
    "film.role.started": Message(en="{what} got the order to run", ja="{what} に起動が指示され"),
    "film.managed": Message(en="the cluster took charge of {what} again", ja="{what} がクラスタの管理に戻り"),
    "film.unmanaged.now": Message(en="the cluster let go of {what}", ja="{what} がクラスタの管理から外れ"),
    "film.prefer": Message(en="{what} got the order to move to {node}", ja="{what} に {node} への移動が指示され"),
    "film.ban": Message(en="{node} became forbidden for {what}", ja="{what} が {node} で禁止され"),
    "film.allowed": Message(en="{node} became open for {what} again", ja="{what} が {node} で再び許可され"),
    "film.cleared": Message(en="{what} became free to choose its node again", ja="{what} の移動指示が取り消され"),
    "film.added": Message(en="the configuration gained {what}", ja="設定に {what} が加わり"),
    "film.removed": Message(en="the configuration lost {what}", ja="設定から {what} が消え"),
    "film.wrapped": Message(en="{what} went into {id}", ja="{what} が {id} にまとまり"),
    "film.rule.added": Message(
        en="the configuration gained the {kind} rule {id}", ja="設定に {kind} 制約 {id} が加わり"
    ),
    "film.rule.removed": Message(
        en="the configuration lost the {kind} rule {id}", ja="設定から {kind} 制約 {id} が消え"
    ),
    "film.of.set": Message(en="{name} of {what} became {value}", ja="{what} の {name} が {value} になり"),
    "film.of.unset": Message(en="{name} of {what} went back to its default", ja="{what} の {name} が既定値に戻り"),
    "film.set": Message(en="{name} became {value}", ja="{name} が {value} になり"),
    "film.unset": Message(en="{name} went back to its default", ja="{name} が既定値に戻り"),
    "film.changed": Message(en="the configuration changed (changes: {count})", ja="設定が {count} か所変わり"),
    "film.cleaned.on": Message(
        en="the failures of {what} on {node} were forgotten", ja="{node} での {what} の故障記録が消され"
    ),
    # actions of the cluster
    "film.noticed": Message(
        en="the monitor of {what} on {node} noticed: failure {count} of {limit}",
        ja="監視が {node} の {what} の故障を検知し|（上限 {limit} 回のうち {count} 回目）",
    ),
    "film.noticed.any": Message(
        en="the monitor of {what} on {node} noticed: failure {count}",
        ja="監視が {node} の {what} の故障を検知し|（{count} 回目）",
    ),
    "film.left": Message(en="{node} lost contact with {others}", ja="{node} が {others} と連絡できなくなり"),
    "film.split": Message(en="{node} lost sight of each other", ja="{node} が互いに見えなくなり"),
    "film.split.sides": Message(
        en="the cluster split: {one} on one side, {other} on the other",
        ja="クラスタが分断され|（片側は {one}、もう片側は {other}）",
    ),
    "film.split.parts": Message(en="the cluster split into {count} parts", ja="クラスタが {count} つに分断され"),
    "film.leaves": Message(en="{node} left the cluster", ja="{node} がクラスタを離れ"),
    "film.joined": Message(en="{node} joined the cluster", ja="{node} がクラスタに加わり"),
    "film.up": Message(en="{node} started again", ja="{node} が再び起動し"),
    "film.met": Message(en="{node} found each other", ja="{node} が互いを認識し"),
    "film.leader": Message(en="{node} took the lead (DC)", ja="{node} が判断役（DC）になり"),
    "film.fencing": Message(
        en="{by} ordered fencing: {node} had to be off for certain",
        ja="{by} が {node} のフェンシング（強制的な電源断）を要求し",
    ),
    "film.fenced.said": Message(en="{node} counted as off", ja="{node} が停止済みとみなされ"),
    "film.fenced": Message(en="fencing switched {node} off", ja="フェンシングで {node} の電源が切られ"),
    "film.fencing.failed": Message(en="fencing of {node} failed", ja="{node} のフェンシングに失敗し"),
    "film.fenced.alive": Message(
        en="{node} heard that it had been fenced and left the cluster",
        ja="{node} がフェンシング済みと知らされ、クラスタを離れ",
    ),
    "film.attribute": Message(en="{name} of {node} became {value}", ja="{node} の {name} が {value} になり"),
    "film.stops": Message(en="{what} began to stop on {node}", ja="{node} で {what} の停止が始まり"),
    "film.started": Message(en="{what} started on {node}", ja="{what} が {node} で起動し"),
    "film.too": Message(en="{what} started on {node} as well", ja="{what} が {node} でも起動し"),
    "film.briefly": Message(en="{what} ran on {node} for a moment", ja="{what} が {node} で一時的に動き"),
    "film.spread": Message(en="{what} started on {node}", ja="{what} が {node} で起動し"),
    "film.over": Message(en="{what} crossed over to {node}", ja="{what} が {node} に移り"),
    "film.again": Message(en="{what} started again on {node}", ja="{what} が {node} で再び起動し"),
    "film.live": Message(en="{what} moved to {node} without a stop", ja="{what} が止まらずに {node} へ移り"),
    "film.promoted": Message(en="{what} on {node} became the promoted one", ja="{node} の {what} が昇格し"),
    "film.failed.start": Message(en="{what} could not start on {node}", ja="{node} で {what} の起動に失敗し"),
    "film.failed.stop": Message(en="{what} could not stop on {node}", ja="{node} で {what} の停止に失敗し"),
    "film.failed.other": Message(en="{task} of {what} failed on {node}", ja="{node} で {what} の {task} に失敗し"),
    "film.mounted": Message(
        en="{node} mounted {device} at the same time, which destroys its data",
        ja="{node} が {device} を同時にマウントし、データが壊れ",
    ),
    "film.torn": Message(
        en="the copies of {what} on {node} had drifted apart (split brain)",
        ja="{node} の {what} の内容が食い違い（スプリットブレイン）と判明し",
    ),
    # whole sentences about what else a picture shows
    "film.unnoticed": Message(en="Nobody has noticed yet.", ja="まだ誰も気づいていません。"),
    "film.quorum.lost": Message(
        en="{node}: no quorum, too few votes to go on.", ja="{node} にはクォーラム（定足数）がありません。"
    ),
    "film.visitors.connection refused": Message(en="Visitors are refused.", ja="利用者は接続を拒否されます。"),
    "film.visitors.timeout": Message(en="Visitors get no answer.", ja="利用者には応答がありません。"),
    "film.visitors.error page": Message(en="Visitors get an error page.", ja="利用者にはエラーページが返ります。"),
    "film.visitors.double address": Message(
        en="Visitors reach one or the other, by chance.", ja="利用者がどちらに届くかは運次第です。"
    ),
    "film.visitors.back": Message(en="Visitors are served again.", ja="利用者に再びページが届きます。"),
    # what keeps visitors from the page while nothing happens
    "film.nowhere.why": Message(
        en="No machine runs {what}: {why}.", ja="{what} を動かしているマシンがありません（{why}）。"
    ),
    "film.nowhere.ask": Message(
        en="No machine runs {what}. Click a name to ask why.",
        ja="{what} を動かしているマシンがありません。名前をクリックすると理由を聞けます。",
    ),
    "film.kept.failed": Message(en="failed on {node}", ja="{node} で故障"),
    "film.kept.forbidden": Message(en="forbidden on {node}", ja="{node} では禁止"),
    "film.kept.standby": Message(en="{node} on standby", ja="{node} はスタンバイ"),
    "film.kept.absent": Message(en="{node} not in the cluster", ja="{node} はクラスタ外"),
    # the summary
    "film.times": Message(en="{text} ({count} times)", ja="{count} 回にわたって {text}"),
    "film.more": Message(en="{count} other things were done", ja="ほかに {count} 件の操作があり"),
    "film.monitor.after": Message(en="its monitor noticed after {seconds} s", ja="{seconds} 秒後に監視が検知し"),
    "film.monitor": Message(en="its monitor noticed", ja="監視が検知し"),
    "film.silence": Message(en="{node} noticed after {seconds} s", ja="{seconds} 秒後に {node} が気づき"),
    "film.result.started": Message(en="{what} started on {node}", ja="{what} が {node} で起動し"),
    "film.result.again": Message(en="{what} started again on {node}", ja="{what} が {node} で再び起動し"),
    "film.result.again.failure": Message(
        en="{what} started again on {node}, failure {count} of {limit}",
        ja="{what} が {node} で再び起動し|（故障は上限 {limit} 回のうち {count} 回目）",
    ),
    "film.result.over": Message(en="{what} crossed over to {node}", ja="{what} が {node} に移り"),
    "film.result.over.failure": Message(
        en="the limit of {limit} failures was reached, so {what} crossed over to {node}",
        ja="故障が上限の {limit} 回に達したため、{what} が {node} に移り",
    ),
    "film.result.gone": Message(en="{what} came to a stop", ja="{what} がどこでも動かなくなり"),
    "film.result.unnoticed": Message(
        en="nobody noticed that {what} went down", ja="{what} が止まったことに誰も気づかないままになり"
    ),
    "film.result.blocked": Message(
        en="{what} came to be blocked, until somebody helps", ja="{what} がブロックされて人手を待つ状態になり"
    ),
    "film.result.waits": Message(
        en="{what} had to wait, because {node} might still be running",
        ja="{node} がまだ動いているかもしれないため、{what} は待たされ",
    ),
    "film.result.brain": Message(
        en="split brain: {node} each run {what}.",
        ja="スプリットブレイン: {node} がそれぞれ {what} を動かしています。",
    ),
    "film.result.double": Message(
        en="{what} came to run twice: on {node}", ja="{what} が {node} で二重に動く事態になり"
    ),
    "film.result.single": Message(en="{what} came to run on {node} alone", ja="{what} が {node} だけで動く状態に戻り"),
    "film.result.quorum": Message(
        en="{node} had no quorum (too few votes)", ja="{node} はクォーラム（定足数）がない状態になり"
    ),
    "film.result.stays": Message(en="nothing moved", ja="何も動きませんでした。"),
    "film.result.gone.failure": Message(
        en="the limit of {limit} failures was reached, and {what} came to a stop",
        ja="故障が上限の {limit} 回に達し、{what} がどこでも動かなくなり",
    ),
    "film.felt.connection refused": Message(
        en="visitors were refused for {seconds} s", ja="利用者は {seconds} 秒間、接続を拒否され"
    ),
    "film.felt.timeout": Message(
        en="visitors got no answer for {seconds} s", ja="利用者には {seconds} 秒間、応答がなくなり"
    ),
    "film.felt.error page": Message(
        en="visitors got an error page for {seconds} s", ja="利用者には {seconds} 秒間、エラーページが返り"
    ),
    "film.felt.double address": Message(
        en="for {seconds} s visitors reached one or the other, by chance",
        ja="利用者は {seconds} 秒間、どちらに届くか運次第になり",
    ),
    "film.felt.mixed": Message(
        en="visitors went without the page for {seconds} s", ja="利用者は {seconds} 秒間、ページを見られなくなり"
    ),
    "film.now.connection refused": Message(en="visitors are refused now", ja="利用者は今、接続を拒否されています。"),
    "film.now.timeout": Message(en="visitors get no answer now", ja="利用者には今、応答がありません。"),
    "film.now.error page": Message(
        en="visitors get an error page now", ja="利用者には今、エラーページが返っています。"
    ),
    "film.now.double address": Message(
        en="visitors reach one or the other, by chance", ja="利用者がどちらに届くかは運次第です。"
    ),
    "film.felt.still": Message(en="visitors still do not get the page", ja="利用者はまだページを見られません。"),
    "film.felt.again": Message(en="visitors get the page again", ja="利用者は再びページを見られるようになり"),
    # joining clauses and sentences
    "film.later": Message(en="{seconds} s later: {text}", ja="{seconds} 秒後: {text}"),
    "film.back": Message(en="Back to this moment.", ja="この時点に戻りました。"),
}
