"""The texts in the gradebook of `hasim grade`."""

from hasim.i18n.message import Message

MESSAGES: dict[str, Message] = {
    "grade.learner": Message(en="learner", ja="受講者"),
    "grade.total": Message(en="total", ja="合計"),
    "grade.misconceptions": Message(en="misconceptions", ja="残っている誤解"),
    "grade.same": Message(en="same work as", ja="同じ内容の提出者"),
    "grade.remarks": Message(en="remarks", ja="備考"),
    "grade.nothing": Message(en="nothing handed in", ja="提出なし"),
    "grade.no-folder": Message(en="no folder of lessons", ja="レッスンのフォルダがない"),
    "grade.many": Message(
        en="more than {most} files; the others were left out", ja="ファイルが {most} 個を超え、残りは除外"
    ),
    "grade.no-session": Message(en="no session: {reason}", ja="セッションではない: {reason}"),
    "grade.unreadable": Message(en="cannot be read: {reason}", ja="読めない: {reason}"),
    "grade.long": Message(en="more than {most} inputs", ja="入力が {most} 個を超えている"),
    "grade.no-exercise": Message(en="a session without an exercise", ja="演習のセッションではない"),
    "grade.unknown": Message(en="no such exercise", ja="そのような演習はない"),
    "grade.other-exam": Message(
        en="begun with another number of the exam than {number}", ja="試験の番号が {number} ではない"
    ),
    "grade.elsewhere": Message(
        en="it does not begin where the exercise begins", ja="演習の最初の状態から始まっていない"
    ),
    "grade.no-answer": Message(en="no answer", ja="解答なし"),
    "grade.slow": Message(
        en="took more than {seconds} seconds of processor time", ja="処理時間が {seconds} 秒を超えた"
    ),
    "grade.large": Message(en="took more than {megabytes} MiB of memory", ja="メモリ使用量が {megabytes} MiB を超えた"),
    "grade.fault": Message(en="cannot be judged: {reason}", ja="採点できない: {reason}"),
}
