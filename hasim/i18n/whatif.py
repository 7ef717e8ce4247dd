"""The texts about what would bring a resource to a node: the changes and their effects."""

from hasim.i18n.message import Message

MESSAGES: dict[str, Message] = {
    "change.cleanup": Message(
        en="forget the failures of {resource} on {node}", ja="{node} での {resource} の故障をクリーンアップする"
    ),
    "change.follow": Message(
        en="let {resource} start only where {other} is and after it, then clean up {failed}",
        ja="{resource} を {other} と同じノードで、そのあとに起動させてから、{failed} をクリーンアップする",
    ),
    "change.repair": Message(
        en="repair what failed on {node} ({result}), then clean up {resource} there",
        ja="{node} の故障（{result}）を直してから、{resource} をクリーンアップする",
    ),
    "change.install": Message(
        en="install what is missing on {node} ({result}), then clean up {resource} there",
        ja="{node} に足りないもの（{result}）をインストールしてから、{resource} をクリーンアップする",
    ),
    "change.timeout": Message(
        en="give the {operation} of {resource} more time (timeout={value})",
        ja="{resource} の {operation} のタイムアウトを延ばす（timeout={value}）",
    ),
    "change.drop-cli": Message(
        en="remove {id}, which a move or ban left behind", ja="move や ban が残した制約 {id} を消す"
    ),
    "change.drop": Message(en="remove the constraint {id}", ja="制約 {id} を消す"),
    "change.online": Message(en="end the standby of {node}", ja="{node} のスタンバイを解除する"),
    "change.ready": Message(en="end the maintenance of {node}", ja="{node} のメンテナンスを終える"),
    "change.start": Message(
        en="ask for {resource} to run (target-role={value})", ja="{resource} の起動を指示する（target-role={value}）"
    ),
    "change.manage": Message(
        en="let the cluster manage {resource} again", ja="{resource} を再びクラスタの管理下に置く"
    ),
    "change.unmaintain": Message(en="end the maintenance of {resource}", ja="{resource} のメンテナンスを終える"),
    "change.stop-by-hand": Message(
        en="stop {resource} by hand on {node}, then have the cluster look again",
        ja="{node} の {resource} を手作業で止めてから、クラスタに再確認させる",
    ),
    "change.power-on": Message(
        en="switch {node} on, and start its cluster software if it does not start by itself",
        ja="{node} の電源を入れる（クラスタソフトウェアが自動で起動しなければ、それも起動する）",
    ),
    "change.start-node": Message(
        en="start {node}, the machine and its cluster software", ja="{node} のマシンとクラスタソフトウェアを起動する"
    ),
    "change.confirm-off": Message(
        en="make sure on the spot that {node} is off, then confirm that it is fenced",
        ja="{node} の電源が切れていることを現地で確かめてから、フェンス済みと伝える",
    ),
    "change.device-knows": Message(
        en="have the fence device {resource} know {node} by that name ({name})",
        ja="フェンスデバイス{resource} に {node} の名前を教える（{name}）",
    ),
    "change.fence-device": Message(
        en="configure a fence device for {nodes}", ja="{nodes} のフェンスデバイスを設定する"
    ),
    "change.ban": Message(en="ban {resource} from {node}", ja="{resource} を {node} で禁止する"),
    "change.move": Message(
        en="move {resource} to {node}, which makes a preference of INFINITY for it",
        ja="{resource} を {node} へ move する（スコア INFINITY の制約ができる）",
    ),
    "change.move-force": Message(
        en="move {resource} to {node} by force, which also bans it from {other}",
        ja="{resource} を {node} へ force 付きで move する（{other} での禁止もできる）",
    ),
    "change.prefer": Message(
        en="give {resource} a preference of {score} for {node}",
        ja="{resource} に {node} を優先するスコア {score} の配置制約を加える",
    ),
    "change.allow": Message(
        en="allow {resource} on {node} (a location constraint with the score {score})",
        ja="{node} で {resource} を許す（スコア {score} の配置制約）",
    ),
    "change.threshold": Message(
        en="allow {resource} more failures (migration-threshold={value})",
        ja="{resource} の許容故障回数を増やす（migration-threshold={value}）",
    ),
    "change.stickiness": Message(
        en="let {resource} stick less to where it runs (resource-stickiness={value})",
        ja="{resource} がいまの場所に留まる力を弱める（resource-stickiness={value}）",
    ),
    "change.attribute": Message(
        en="set the attribute {name} of {node} to {value}", ja="{node} の属性 {name} を {value} にする"
    ),
    "change.health": Message(
        en="declare {node} healthy ({name}={value})", ja="{node} を健全とみなす（{name}={value}）"
    ),
    "change.ticket": Message(en="grant the ticket {ticket}", ja="チケット {ticket} を付与する"),
    "change.capacity": Message(
        en="give {node} more capacity ({name}={value})", ja="{node} の容量を増やす（{name}={value}）"
    ),
    "change.clone-max": Message(
        en="allow more instances of {resource} (clone-max={value})",
        ja="{resource} のインスタンス数の上限を増やす（clone-max={value}）",
    ),
    "change.clone-node-max": Message(
        en="allow more instances of {resource} on one node (clone-node-max={value})",
        ja="1 ノードで動かす {resource} のインスタンス数の上限を増やす（clone-node-max={value}）",
    ),
    "change.property": Message(
        en="set {name}={value} for the whole cluster", ja="クラスタ全体で {name}={value} にする"
    ),
    "effect.moves": Message(
        en="{resource} moves from {before} to {after}", ja="{resource} は {before} から {after} へ移る"
    ),
    "effect.starts": Message(en="{resource} starts on {after}", ja="{resource} は {after} で起動する"),
    "effect.stops": Message(en="{resource} stops (now on {before})", ja="{resource} は停止する（いまは {before}）"),
    "effect.none": Message(en="nothing else moves", ja="ほかに動くものはない"),
    "whatif.already": Message(
        en="{resource} is on {node}, or will be, as it is.", ja="{resource} は何もしなくても {node} で動きます。"
    ),
    "whatif.nothing": Message(
        en="Of the {tried} combinations of up to {most} changes that were tried, none brings {resource} to {node}.",
        ja="最大 {most} 個の変更の組み合わせを {tried} 通り試しましたが、"
        "{resource} を {node} で動かせるものはありません。",
    ),
    "whatif.cut": Message(
        en="The search ended after {tried} trials: there may be other ways.",
        ja="{tried} 通り試したところで打ち切りました。ほかの方法もあるかもしれません。",
    ),
    # on the Board
    "ways.ask": Message(en="What would it take to have it on", ja="次のノードで動かすには"),
    "ways.nowhere": Message(en="–", ja="―"),
    "ways.offer": Message(en="Offer", ja="方法"),
    "ways.do": Message(en="Do it", ja="実行する"),
    "ways.try": Message(en="Try it on a branch", ja="ブランチで試す"),
    "ways.branch": Message(en="{resource} on {node}", ja="{resource} を {node} で"),
    "ways.besides": Message(en="Besides: {effects}.", ja="ほかへの影響: {effects}。"),
}
