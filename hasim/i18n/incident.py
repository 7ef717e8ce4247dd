"""The film of a real cluster's decisions."""

from hasim.i18n.message import Message

MESSAGES: dict[str, Message] = {
    "incident.title": Message(en="What the cluster decided", ja="クラスタの判断の記録"),
    "incident.span": Message(
        en="{count} decisions from {first} to {last}; in {busy} of them something was new or to be done.",
        ja="{first} から {last} まで、{count} 回の判断。そのうち {busy} 回で変化や動作がありました。",
    ),
    "incident.keys": Message(
        en="Click a decision, or go through them with the arrow keys. The pictures show what the cluster knew.",
        ja="判断をクリックするか、矢印キーで順に見られます。図はクラスタが把握していた状態です。",
    ),
    "incident.begins": Message(en="Here the record begins.", ja="ここから記録が始まります。"),
    "incident.time_axis": Message(en="Time since the first decision (s)", ja="最初の判断からの経過時間（秒）"),
    "incident.play": Message(en="Play", ja="再生"),
    "incident.by": Message(en="decided by {node}", ja="判断したノード: {node}"),
    "incident.nothing": Message(en="Nothing had to be done.", ja="することはありませんでした。"),
    "incident.actions": Message(en="What it decided", ja="判断の内容"),
    "incident.shows": Message(en="What shows the cause", ja="原因を示すもの"),
    "incident.on": Message(en="Go on from here, and do it differently:", ja="ここから別の道を試す:"),
    "incident.quiet": Message(en="{count} decisions in which nothing was new", ja="変化のなかった判断 {count} 回"),
    "incident.left_out": Message(en="Files that could not be used", ja="使えなかったファイル"),
    "incident.none": Message(
        en="no scheduler inputs there (pe-input-*.bz2). A DC keeps them in /var/lib/pacemaker/pengine; a crm_report "
        "has them, too, once it is unpacked",
        ja="スケジューラの入力（pe-input-*.bz2）がありません。DC の /var/lib/pacemaker/pengine か、"
        "展開した crm_report の中にあります",
    ),
    "incident.folder": Message(
        en="it is a folder; hasim incident {folder} makes a film of the scheduler inputs in it",
        ja="フォルダです。hasim incident {folder} で、中のスケジューラの入力を順に見られます",
    ),
}
