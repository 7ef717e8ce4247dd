"""The texts about the planned actions of a resource."""

from hasim.i18n.message import Message

MESSAGES: dict[str, Message] = {
    "why.close": Message(en="Close", ja="閉じる"),
    "why.scores": Message(en="Scores", ja="スコア"),
    "why.colon": Message(en=": ", ja=" ← "),
    "why.separator": Message(en="; ", ja="。"),
    "why.action": Message(en="{action} on {node}", ja="{node} で {action}"),
    "why.action.reason": Message(en="because of {reason}", ja="理由: {reason}"),
    "why.action.waits": Message(en="after {actions}", ja="{actions} のあと"),
    "why.action.impossible": Message(en="cannot be carried out now", ja="いまは実行できない"),
}
