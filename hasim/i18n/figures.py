"""The texts in and next to the figures."""

from hasim.i18n.message import Message

MESSAGES: dict[str, Message] = {
    # states of a node
    "node.online": Message(en="online", ja="オンライン"),
    "node.offline": Message(en="offline", ja="オフライン"),
    "node.standby": Message(en="standby", ja="スタンバイ"),
    "node.maintenance": Message(en="maintenance", ja="メンテナンス"),
    "node.unclean": Message(en="unclean", ja="UNCLEAN"),
    "node.pending": Message(en="joining", ja="参加待ち"),
    "node.off": Message(en="switched off", ja="電源オフ"),
    "node.booting": Message(en="booting", ja="起動中"),
    "node.stopped": Message(en="outside the cluster", ja="クラスタ未起動"),
    # the placement figure
    "placement.dc": Message(en="DC", ja="DC"),
    "placement.quorate": Message(en="quorum", ja="クォーラムあり"),
    "placement.inquorate": Message(en="no quorum", ja="クォーラムなし"),
    "placement.empty": Message(en="no resources configured", ja="リソースは未設定"),
    "placement.unmanaged": Message(en="unmanaged", ja="管理対象外"),
    "placement.orphan": Message(en="not configured", ja="設定なし"),
    "placement.remote": Message(en="remote node", ja="リモートノード"),
    "placement.guest": Message(en="guest node", ja="ゲストノード"),
    "placement.side": Message(en="partition {side}", ja="パーティション {side}"),
    "placement.fencing": Message(en="being fenced", ja="フェンシング中"),
    "placement.title": Message(en="Resource placement", ja="リソース配置"),
    "placement.no_nodes": Message(en="No nodes are configured.", ja="ノードが設定されていません。"),
    "placement.stopped": Message(en="Stopped: {resources}", ja="停止中: {resources}"),
    "placement.guest_on": Message(en="guest on {host}", ja="{host} 上のゲスト"),
    "placement.more": Message(en="+{count} more", ja="ほか {count} 件"),
    "placement.more_nodes": Message(en="Nodes not shown: {count}", ja="ほか {count} 台のノードは省略"),
    "placement.legend.running": Message(en="running", ja="稼働中"),
    "placement.legend.promoted": Message(en="promoted", ja="昇格済み"),
    "placement.legend.unpromoted": Message(en="unpromoted", ja="未昇格"),
    "placement.legend.pending": Message(en="in progress", ja="操作を実行中"),
    "placement.legend.duplicate": Message(en="multiple active", ja="二重起動"),
    "placement.legend.untracked": Message(en="unknown to the cluster", ja="稼働中（クラスタは未検知）"),
    "placement.legend.dead": Message(en="dead, not yet detected", ja="停止（未検知）"),
    "placement.legend.failed": Message(en="failed", ja="故障"),
    "placement.legend.blocked": Message(en="blocked", ja="ブロック"),
    "placement.legend.failures": Message(en="fail count", ja="フェイルカウント"),
    "placement.legend.threshold": Message(en="threshold reached", ja="しきい値に到達"),
    "placement.legend.banned": Message(en="banned", ja="配置禁止"),
    "placement.sentence.untracked": Message(
        en="the cluster does not know that {resource} runs on {node}",
        ja="{node} で {resource} が動いていることをクラスタは検知していない",
    ),
    "placement.sentence.promoted": Message(en="{resource} is promoted on {node}", ja="{resource} は {node} で昇格済み"),
    # the sentence next to the placement figure
    "placement.sentence.nothing": Message(
        en="No cluster is running on {nodes}.", ja="{nodes} ではまだクラスタが動いていません。"
    ),
    "placement.sentence.node": Message(en="{node} is {state}{dc}", ja="{node} は{state}{dc}"),
    "placement.sentence.dc": Message(en=" and the DC", ja="（DC）"),
    "placement.sentence.runs": Message(en="{resource} runs on {nodes}", ja="{resource} は {nodes} で動作中"),
    "placement.sentence.nowhere": Message(en="{resource} runs nowhere", ja="{resource} はどこでも動いていない"),
    "placement.sentence.dead": Message(
        en="{resource} died on {node}, which the cluster has not noticed yet",
        ja="{node} の {resource} は落ちているがクラスタはまだ気づいていない",
    ),
    "placement.sentence.failed": Message(
        en="{resource} failed {count} times on {node}", ja="{resource} は {node} で {count} 回故障"
    ),
    "placement.sentence.failed_once": Message(
        en="{resource} failed once on {node}", ja="{resource} は {node} で 1 回故障"
    ),
    "placement.sentence.failed_for_good": Message(
        en="{resource} may not start on {node} again (fail count INFINITY)",
        ja="{resource} は {node} で起動不可（フェイルカウント INFINITY）",
    ),
    "placement.sentence.banned": Message(
        en="{resource} is banned from {node} by {constraint}", ja="{resource} は {constraint} により {node} で禁止"
    ),
    "placement.sentence.blocked": Message(
        en="{resource} is blocked on {node}: the cluster does nothing more with it",
        ja="{resource} は {node} でブロックされ、クラスタはもう操作しない",
    ),
    "placement.sentence.failed_now": Message(
        en="{resource} has failed on {node} and waits for its recovery", ja="{resource} は {node} で故障し、復旧待ち"
    ),
    "placement.sentence.pending": Message(
        en="{operation} of {resource} is under way on {node}", ja="{node} で {resource} の {operation} が進行中"
    ),
    "placement.sentence.unmanaged": Message(en="{resource} is not managed", ja="{resource} は管理対象外"),
    "placement.sentence.orphan": Message(en="{resource} is no longer configured", ja="{resource} の設定はもうない"),
    "placement.sentence.side": Message(en="partition {side} is {nodes}", ja="パーティション {side} は {nodes}"),
    "placement.sentence.fencing": Message(en="{node} is being fenced", ja="{node} はフェンシング中"),
    "placement.sentence.client": Message(
        en="the client, which asks {address}, gets: {seen} (from {servers})",
        ja="{address} に問い合わせたクライアントの結果: {seen}（応答元 {servers}）",
    ),
    "placement.sentence.client.nobody": Message(
        en="the client, which asks {address}, gets: {seen}", ja="{address} に問い合わせたクライアントの結果: {seen}"
    ),
    "placement.sentence.unreachable": Message(
        en="{node} cannot reach the gateway", ja="{node} からゲートウェイに届かない"
    ),
    "placement.sentence.cut": Message(
        en="the link between {one} and {other} is cut", ja="{one} と {other} の間の通信は切れている"
    ),
    "placement.sentence.no_quorum": Message(en="there is no quorum on {nodes}", ja="{nodes} はクォーラムを失っている"),
    "sentence.join": Message(en="; ", ja="。"),
    "sentence.end": Message(en=".", ja="。"),
}
