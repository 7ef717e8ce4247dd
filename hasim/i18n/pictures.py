"""The texts in and next to the pictures of decisions and of the past: transition, constraints, scores, lanes."""

from hasim.i18n.message import Message

MESSAGES: dict[str, Message] = {
    "picture.no_cluster": Message(
        en="No cluster is running, so there is nothing to show.",
        ja="クラスタが動いていないので、示すものがありません。",
    ),
    "picture.more": Message(en="and {count} more", ja="ほか {count} 件"),
    "picture.items": Message(en="{items} and {count} more", ja="{items}、ほか {count} 件"),
    # the panel
    "panel.pictures": Message(en="Pictures", ja="図"),
    "panel.pictures.choice": Message(en="Picture", ja="図の種類"),
    "panel.pictures.large": Message(en="large", ja="大きく"),
    "panel.pictures.png": Message(en="Save as PNG", ja="PNG で保存"),
    "panel.pictures.svg": Message(en="Save as SVG", ja="SVG で保存"),
    "panel.pictures.latest": Message(en="now, or the last one", ja="現在、または最後の遷移"),
    "picture.name.placement": Message(en="What is where now", ja="いまの配置"),
    "picture.name.history": Message(en="Placement over time", ja="配置の推移"),
    "picture.name.failcounts": Message(en="Fail counts", ja="フェイルカウント"),
    "picture.name.transition": Message(en="Transition", ja="遷移"),
    "picture.name.constraints": Message(en="Constraints", ja="制約"),
    "picture.name.scores": Message(en="Scores", ja="スコア"),
    # the transition
    "transition.title.planned": Message(en="Next transition", ja="次の状態遷移"),
    "transition.title.running": Message(en="Transition {number} (in progress)", ja="状態遷移 {number}（実行中）"),
    "transition.title.past": Message(en="Transition {number} at {time} s", ja="状態遷移 {number}（{time} 秒時点）"),
    "transition.title.startup": Message(en="Transition {number} (startup)", ja="状態遷移 {number}（起動時）"),
    "transition.title.unavailable": Message(en="Transition", ja="状態遷移"),
    "transition.empty": Message(en="No actions are scheduled.", ja="実行予定のアクションはありません。"),
    "transition.unknown": Message(
        en="No transition {number} with actions was recorded. Available, latest first: {known}.",
        ja="アクションを含む状態遷移 {number} の記録はありません。指定できる番号（新しい順）: {known}。",
    ),
    "transition.no_history": Message(
        en="Cannot find transition {number}: no transitions were recorded.",
        ja="状態遷移 {number} が見つかりません。状態遷移の記録がありません。",
    ),
    "transition.state.pending": Message(en="pending", ja="実行待ち"),
    "transition.state.in-flight": Message(en="in flight", ja="実行中"),
    "transition.state.completed": Message(en="completed", ja="完了"),
    "transition.state.failed": Message(en="failed", ja="失敗"),
    "transition.state.skipped": Message(en="skipped", ja="未実行"),
    "transition.state.unconfirmed": Message(en="unconfirmed", ja="結果未確認"),
    "transition.legend.dc": Message(en="Scheduled by {dc}.", ja="{dc} が計算。"),
    "transition.legend.arrow": Message(en="A → B: B waits for A.", ja="A → B: B は A の完了を待ちます。"),
    "transition.legend.junction": Message(en="Dots are pseudo-actions.", ja="点は疑似アクションです。"),
    "transition.omitted": Message(
        en="{count} more not shown ({operations}).", ja="ほか {count} 件のアクションは省略（{operations}）。"
    ),
    "transition.blocked": Message(en="Currently blocked: {actions}.", ja="現在実行できないアクション: {actions}。"),
    "transition.action": Message(en="{operation} {target}", ja="{target} の {operation}"),
    "transition.action.on_node": Message(en="{operation} {target} on {node}", ja="{node} での {target} の {operation}"),
    "transition.alt": Message(en="{action}: {state}.", ja="{action}: {state}。"),
    "transition.alt.after": Message(
        en="{action} (after {inputs}): {state}.", ja="{action}（{inputs} の後）: {state}。"
    ),
    "scores.title": Message(en="Allocation scores", ja="配置スコア"),
    "scores.legend": Message(
        en="Outline: assigned node. −INF: cannot run there. Dot: not a candidate.",
        ja="枠: 配置先、−INF: 配置不可、点: 候補外。",
    ),
    "scores.source": Message(en="Computed from the CIB on {node}.", ja="{node} の CIB から計算。"),
    "scores.assigned": Message(en="Assigned to", ja="配置先"),
    "scores.unassigned": Message(en="none", ja="なし"),
    "scores.omitted.resources": Message(
        en="Resources: {count} more not shown.", ja="ほか {count} 個のリソースは省略。"
    ),
    "scores.omitted.nodes": Message(en="Nodes: {count} more not shown.", ja="ほか {count} 台のノードは省略。"),
    "scores.none": Message(en="No resources are configured.", ja="リソースは設定されていません。"),
    "scores.alt.assigned": Message(
        en="{resource} is assigned to {node} ({scores}).", ja="{resource} の配置先は {node} です（{scores}）。"
    ),
    "scores.alt.unassigned": Message(
        en="{resource} is unassigned ({scores}).", ja="{resource} の配置先はありません（{scores}）。"
    ),
    "scores.alt.score": Message(en="{score} on {node}", ja="{node} は {score}"),
    "scores.alt.no_candidates": Message(en="no candidate nodes", ja="候補ノードなし"),
    "constraints.title": Message(en="Constraints", ja="制約"),
    "constraints.legend.location": Message(
        en="Location: resource → node", ja="配置制約（location）: リソース → ノード"
    ),
    "constraints.legend.colocation": Message(
        en="Colocation: dependent → primary", ja="同居制約（colocation）: 依存するリソース → 依存先"
    ),
    "constraints.legend.order": Message(en="Order: first → then", ja="順序制約（order）: 先 → 後"),
    "constraints.legend.ticket": Message(
        en="Ticket: resource → required ticket", ja="チケット制約: リソース → 必要なチケット"
    ),
    "constraints.none": Message(en="No constraints are in effect.", ja="有効な制約はありません。"),
    "constraints.unmatched": Message(en="currently matches no node", ja="現在は該当ノードなし"),
    "constraints.omitted": Message(en="Constraints: {count} more not shown.", ja="ほか {count} 件の制約は省略。"),
    "constraints.unconstrained": Message(
        en="Without constraints: {resources}.", ja="制約のないリソース: {resources}。"
    ),
    "constraints.nodes": Message(en="{count} nodes", ja="ノード {count} 台"),
    "constraints.alt.location": Message(
        en="Location {id}: {sources} on {targets} ({details}).",
        ja="配置制約 {id}: {targets} 上の {sources}（{details}）。",
    ),
    "constraints.alt.unmatched": Message(
        en="Location {id} for {sources} currently matches no node ({details}).",
        ja="{sources} の配置制約 {id} に該当するノードは現在ありません（{details}）。",
    ),
    "constraints.alt.colocation": Message(
        en="Colocation {id}: {sources} with {targets} ({details}).",
        ja="同居制約 {id}: {sources} の配置は {targets} に依存（{details}）。",
    ),
    "constraints.alt.order": Message(
        en="Order {id}: {sources}, then {targets} ({details}).",
        ja="順序制約 {id}: {sources} の後に {targets}（{details}）。",
    ),
    "constraints.alt.ticket": Message(
        en="Ticket constraint {id}: {targets} is required by {sources} ({details}).",
        ja="チケット制約 {id}: {sources} には {targets} が必要（{details}）。",
    ),
    "constraints.kind.location": Message(en="location", ja="配置制約"),
    "constraints.kind.colocation": Message(en="colocation", ja="同居制約"),
    "constraints.kind.order": Message(en="order", ja="順序制約"),
    "constraints.kind.ticket": Message(en="ticket", ja="チケット"),
    "constraints.kind.primitive": Message(en="primitive", ja="プリミティブ"),
    "constraints.kind.group": Message(en="group", ja="グループ"),
    "constraints.kind.clone": Message(en="clone", ja="クローン"),
    "constraints.kind.promotable": Message(en="promotable clone", ja="昇格可能クローン"),
    "constraints.kind.bundle": Message(en="bundle", ja="バンドル"),
    "constraints.kind.node": Message(en="node", ja="ノード"),
    "constraints.ticket.granted": Message(en="granted", ja="付与済み"),
    "constraints.ticket.standby": Message(en="standby", ja="スタンバイ"),
    "constraints.ticket.revoked": Message(en="revoked", ja="未付与"),
    # the answers that the client gets
    "client.ok": Message(en="the page", ja="ページを表示"),
    "client.connection refused": Message(en="connection refused", ja="接続拒否"),
    "client.timeout": Message(en="no answer", ja="応答なし"),
    "client.error page": Message(en="error page", ja="エラーページ"),
    "client.double address": Message(en="two servers answer", ja="2 台が同じアドレスで応答"),
}
