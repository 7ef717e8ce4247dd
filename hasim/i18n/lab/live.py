"""The texts of the live picture and of the buttons above it."""

from hasim.i18n.message import Message

MESSAGES: dict[str, Message] = {
    "live.region": Message(en="The cluster", ja="クラスタの様子"),
    "live.visitor": Message(en="Visitor", ja="利用者"),
    "live.gateway": Message(en="Gateway", ja="ゲートウェイ"),
    "live.network": Message(en="Who hears whom:", ja="通信できる相手:"),
    "live.nowhere": Message(en="Runs nowhere:", ja="どこでも動いていない:"),
    "live.again": Message(en="Play again", ja="もう一度見る"),
    "live.keep": Message(en="Save the film", ja="動画を保存"),
    "live.resource": Message(en="Resource", ja="リソース"),
    "live.kill": Message(en="Kill", ja="落とす"),
    "live.cleanup": Message(en="Clean up", ja="クリーンアップ"),
    "live.move": Message(en="Move to", ja="移動先:"),
    "live.more": Message(en="More", ja="その他"),
    "live.hint": Message(
        en="Click a machine, or what runs on it, to see what you can do with it.",
        ja="マシンやリソースをクリックすると、できる操作が表示されます。",
    ),
    "live.lesson": Message(en="Lesson", ja="レッスン"),
    "live.beside": Message(en="The cluster stands beside the text.", ja="クラスタは本文の横に表示されています。"),
}
