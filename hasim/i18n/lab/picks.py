"""The texts for the things that can be selected in a figure, and for the actions on them."""

from hasim.i18n.message import Message

MESSAGES: dict[str, Message] = {
    "pick.resource": Message(en="{resource} on {node}", ja="{node} の {resource}"),
    "offer.freeze-sbd": Message(en="Freeze sbd: its watchdog fires", ja="sbd を止める（ウォッチドッグが作動）"),
    "offer.move": Message(en="Move {resource} to {node}", ja="{resource} を {node} へ移動"),
    "offer.force": Message(en="Move {resource} to {node} by force", ja="{resource} を {node} へ強制移動"),
    "offer.unreachable": Message(en="Hide it from {node}", ja="{node} から届かなくする"),
    "offer.second": Message(en="{what} (second network)", ja="{what}（2 つ目のネットワーク）"),
    "offer.reachable": Message(en="Show it to {node}", ja="{node} から届くようにする"),
    "pick.link": Message(en="path between {one} and {other}", ja="{one} と {other} の間の通信経路"),
}
