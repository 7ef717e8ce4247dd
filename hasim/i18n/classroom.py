"""The table of learners that `hasim class` shows a teacher."""

from hasim.i18n.message import Message

MESSAGES: dict[str, Message] = {
    "class.idle": Message(en="idle (min)", ja="無操作（分）"),
    "class.learner": Message(en="learner", ja="受講者"),
    "class.notebook": Message(en="notebook", ja="ノートブック"),
    "class.done": Message(en="done", ja="完了"),
    "class.open": Message(en="open exercise: misconception", ja="未完了の演習: 誤解"),
    "class.last": Message(en="last input", ja="最後の入力"),
    "class.nothing": Message(en="(nothing yet)", ja="（まだなし）"),
}
