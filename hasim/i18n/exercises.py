"""The messages around an exercise's own text: buttons, goals, results."""

from hasim.i18n.message import Message

MESSAGES: dict[str, Message] = {
    "exercise.check": Message(en="Check", ja="答え合わせ"),
    "exercise.again": Message(en="Start over", ja="最初からやり直す"),
    "exercise.play": Message(en="Let it happen", ja="実際に起こしてみる"),
    "exercise.another": Message(en="Another one", ja="別の問題"),
    "exercise.tries": Message(en="Every fault is tried on a copy ...", ja="複製であらゆる障害を試しています…"),
    "exercise.number": Message(en="(cluster number {number})", ja="（{number} 番のクラスタ）"),
    "exercise.goals": Message(en="At the end:", ja="めざす状態:"),
    "exercise.met": Message(en="reached", ja="達成"),
    "exercise.open": Message(en="not yet", ja="まだ"),
    "exercise.done": Message(en="Done. Every goal is reached.", ja="できました。すべて達成です。"),
    "exercise.partly": Message(
        en="Not yet: {met} of {of} goals are reached.", ja="まだです。{of} 個中 {met} 個を達成。"
    ),
    "exercise.right": Message(en="Right.", ja="正解です。"),
    "exercise.wrong": Message(
        en="Not so. Let it happen and look, or think again.",
        ja="違います。実際に起こして見てみるか、もう一度考えてみましょう。",
    ),
    "exercise.choose": Message(en="Choose an answer, then check it.", ja="答えを選んで、答え合わせをしてください。"),
    "exercise.said": Message(en="Your answer: {answer}", ja="あなたの答え: {answer}"),
    "exercise.as_good": Message(
        en="Your answer: {answer}. It came to {node}: both were equally good, and then the first one by name is taken.",
        ja="あなたの答え: {answer}。実際は {node} です。条件は同じで、その場合は名前順で先のノードが選ばれます。",
    ),
    "exercise.hint": Message(en="Hint: {hint}", ja="ヒント: {hint}"),
    "exercise.replaced": Message(
        en="{names}: still the service that it was at the start", ja="{names}: 最初と同じサービスのまま"
    ),
    "exercise.left": Message(
        en="This is as you left it. “Start over” begins anew.",
        ja="前回のままの状態です。「最初からやり直す」で、はじめから解き直せます。",
    ),
    "exercise.unknown": Message(
        en="There is no exercise {name!r}; there are {names}.", ja="演習 {name!r} はありません。あるのは {names} です。"
    ),
}
