"""The short test before and after the course, and exercises that come back after days."""

from hasim.i18n.message import Message

MESSAGES: dict[str, Message] = {
    "test.place": Message(en="Question {number} of {all}", ja="{all} 問中 {number} 問目"),
    "test.playing": Message(en="The model tries it out ...", ja="モデルで実際に試しています…"),
    "test.score": Message(en="{right} of {all} right.", ja="{all} 問中 {right} 問正解。"),
    "test.gain": Message(en="Before the course it was {right}.", ja="コース前の正解は {right} 問でした。"),
    "test.truth": Message(
        en="Your answer: {answer}. Right answer: {truth}.", ja="あなたの答え: {answer}。正解: {truth}。"
    ),
    "test.lesson": Message(en="See lesson {number}.", ja="レッスン {number} で扱います。"),
    "test.summary": Message(
        en="Short test: {before} % right before the course, {after} % after it ({learners} learners took both).",
        ja="小テスト: 正解率はコース前 {before} %、コース後 {after} %（両方を受けた {learners} 人）。",
    ),
    "practice.due": Message(en="{number} exercises are due today.", ja="今日の復習は {number} 問です。"),
    "practice.due.one": Message(en="One exercise is due today.", ja="今日の復習は 1 問です。"),
    "practice.again": Message(
        en="Days since you last tried this one: {days}.",
        ja="{days} 日前に取り組んだ演習です。",
    ),
    "practice.anew": Message(en="It starts from the beginning.", ja="最初の状態から始まります。"),
    "practice.none": Message(
        en="Nothing is due today; the next exercise comes back on {day}. Here is one that you have not seen yet.",
        ja="今日の復習はありません。次は {day} です。代わりに、まだ見たことのない課題を用意しました。",
    ),
    "practice.first": Message(
        en="Exercises that you have solved come back here after some days. None is solved yet: begin with this one.",
        ja="解いた演習は、日をおいてここに戻ってきます。まだ解いた演習がないので、まずこの課題から始めましょう。",
    ),
}
