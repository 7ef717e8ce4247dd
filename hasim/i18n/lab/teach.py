"""The texts for teaching with the Board: large type, hiding and revealing, the script, the keys."""

from hasim.i18n.message import Message

MESSAGES: dict[str, Message] = {
    "panel.teach": Message(en="Teach", ja="授業"),
    "panel.keys": Message(en="? Keys", ja="? キー操作"),
    "teach.large": Message(en="large, for a class", ja="授業用に大きく表示"),
    "teach.hidden": Message(en="hide what happens next", ja="これから起きることを隠す"),
    "teach.script": Message(en="Script", ja="台本"),
    "teach.load": Message(en="from a session file", ja="セッションファイルから読み込む"),
    "teach.none": Message(
        en="No script yet. Give the Board one with Board(session, script=[...]), or load a session file: each input "
        'with a "note" begins a scene.',
        ja="台本はまだありません。Board(session, script=[...]) で渡すか、セッションファイルを読み込んでください。"
        '"note" の付いた入力から新しい場面が始まります。',
    ),
    "teach.not_read": Message(en="This is no script for this Board: {error}", ja="この台本は使えません: {error}"),
    "teach.other_start": Message(
        en='it begins with another "{part}" than this session', ja='このセッションとは "{part}" が異なります'
    ),
    "teach.next": Message(en="Next", ja="次の場面"),
    "teach.back": Message(en="Back", ja="前の場面"),
    "teach.reveal": Message(en="Reveal", ja="結果を見る"),
    "teach.resume": Message(en="Back to the script", ja="台本に戻る"),
    "teach.astray": Message(en="Off the script.", ja="台本から外れています。"),
    "teach.both": Message(en="日本語 + English", ja="日本語 + English"),
    "teach.text": Message(en="Back to the text", ja="本文に戻る"),
    "teach.where": Message(en="scene {position} of {last}", ja="場面 {position} / {last}"),
    "teach.end": Message(en="(the script is at its end)", ja="（台本はここまでです）"),
    "teach.back.command": Message(en="(back to the scene before)", ja="（前の場面に戻る）"),
    "teach.veil": Message(
        en="This is how it was before. What do you say?", ja="これは操作前の状態です。どうなると思いますか？"
    ),
    # the keys
    "key.where": Message(
        en="Keys act while the focus is on the Board (click on its pictures), and never while you type a text.",
        ja="キー操作は、ボードにフォーカスがあるとき（図をクリックした後など）だけ働きます。文字の入力中は働きません。",
    ),
    "key.next": Message(en="next event", ja="次のイベントまで進める"),
    "key.settle": Message(en="settle", ja="安定するまで進める"),
    "key.undo": Message(en="undo", ja="元に戻す"),
    "key.redo": Message(en="redo", ja="やり直す"),
    "key.auto": Message(
        en="wait until all is quiet after each click, or not",
        ja="クリックごとに、動きがなくなるまで進めるかを切り替える",
    ),
    "key.back": Message(en="one input back", ja="1 つ前の時点へ"),
    "key.forth": Message(en="one input forth", ja="1 つ後の時点へ"),
    "key.earlier": Message(en="previous moment of interest", ja="前の注目のイベントへ"),
    "key.later": Message(en="next moment of interest", ja="次の注目のイベントへ"),
    "key.play": Message(en="play what was recorded, or stop", ja="記録を再生・停止"),
    "key.live": Message(en="let time run, or stop", ja="時間を進め続ける・停止"),
    "key.script_next": Message(
        en="reveal, or back to the script, or its next scene", ja="結果を見る・台本に戻る・次の場面へ"
    ),
    "key.script_back": Message(en="back to the scene before", ja="前の場面に戻る"),
    "key.hidden": Message(en="hide what happens next, or reveal it", ja="これから起きることを隠す・見せる"),
    "key.both": Message(en="notes in both languages, or in one", ja="説明を日英両方で・一方だけで"),
    "key.large": Message(en="large for a class, or beside the text", ja="授業用に大きく・本文の横に"),
    "key.weak": Message(en="find what takes the cluster down, or stop", ja="クラスタの弱点を探す・中断"),
    "key.close": Message(en="close the panel, or go back to the text", ja="パネルを閉じる・本文に戻る"),
    "key.panel": Message(en="open or close: {panel}", ja="パネルの開閉: {panel}"),
    "key.node": Message(en="what can be done with that machine", ja="その番号のマシンのメニュー"),
    "key.tab": Message(en="go through the picture and choose", ja="図の中を順に移動して選ぶ"),
    "teach.no_demo": Message(
        en="there is no lecture {name!r}; there are {names}",
        ja="「{name}」という講義台本はありません。あるのは: {names}",
    ),
}
