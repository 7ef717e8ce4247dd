"""Error messages of the Session API."""

from hasim.i18n.message import Message

MESSAGES: dict[str, Message] = {
    "session.unknown": Message(en="Unknown {kind} {name!r}.", ja="{kind} {name!r} はありません。"),
    "session.suggestion": Message(en=" Did you mean {name!r}?", ja="{name!r} の間違いではありませんか。"),
    "session.choices": Message(en=" Choose from: {names}.", ja="指定できるのは {names} です。"),
    "session.kind.node": Message(en="node", ja="ノード"),
    "session.kind.resource": Message(en="resource", ja="リソース"),
    "session.kind.subject": Message(en="resource or node", ja="リソースまたはノード"),
    "session.kind.fault": Message(en="fault", ja="障害の種類"),
    "session.kind.keyword": Message(en="keyword", ja="キーワード引数"),
    "session.kind.host": Message(en="host", ja="ホスト"),
    "session.kind.disk": Message(en="shared disk", ja="共有ディスク"),
    "session.kind.link": Message(en="link", ja="リンク"),
    "session.kind.tools": Message(en="tool", ja="ツール"),
    "session.kind.language": Message(en="language", ja="言語"),
    "session.kind.scenario": Message(en="scenario", ja="シナリオ"),
    "session.missing_keyword": Message(
        en="The fault {fault!r} needs the keyword {name!r}.",
        ja="障害 {fault!r} にはキーワード引数 {name!r} が必要です。",
    ),
    "session.between": Message(
        en="'between' needs two different nodes.", ja="'between' には異なる 2 つのノードを指定してください。"
    ),
    "session.boolean": Message(
        en="{name!r} must be True or False, not {value!r}.",
        ja="{name!r} には {value!r} ではなく True か False を指定してください。",
    ),
    "session.moment": Message(
        en="There is no moment {moment}; the history ends at {count}.",
        ja="時点 {moment} はありません。履歴は {count} までです。",
    ),
    "session.single_link": Message(
        en="There is no second network. Create the session with links=2.",
        ja="2 つ目のネットワークがありません。links=2 を指定してセッションを作成してください。",
    ),
    "session.cluster_down": Message(
        en="The cluster is not running on any node.", ja="クラスタが稼働しているノードがありません。"
    ),
    "session.command_failed": Message(
        en="`{command}` failed on {node} with exit status {status}:\n{output}",
        ja="{node} で `{command}` が失敗しました（終了ステータス {status}）:\n{output}",
    ),
    "session.not_running": Message(en="{resource} is not running.", ja="{resource} は稼働していません。"),
    "session.not_running_on": Message(
        en="{resource} is not running on {node}.", ja="{resource} は {node} で稼働していません。"
    ),
    "session.fence_device": Message(
        en="{resource} is a fence device and has no process to kill. To disable it, set its target-role to Stopped.",
        ja="{resource} はフェンスデバイスなので、落とすプロセスがありません。"
        "無効にするには target-role を Stopped に設定してください。",
    ),
    "own.error.nodes": Message(
        en="The configuration defines nodes that are missing from `nodes`: {names}.",
        ja="設定で定義されているノードが `nodes` に含まれていません: {names}",
    ),
}
