"""Messages shown in place of a plot when the plotting libraries are unavailable."""

from hasim.i18n.message import Message

MESSAGES: dict[str, Message] = {
    "libraries.loading": Message(
        en="Plots are not available yet: the plotting libraries are still loading.",
        ja="描画ライブラリを読み込み中のため、グラフはまだ表示できません。",
    ),
    "libraries.download_failed": Message(
        en="Plots are not available: {names} could not be downloaded. Check your connection and reload the page.",
        ja="{names} をダウンロードできず、グラフを表示できません。接続を確認してページを再読み込みしてください。",
    ),
    "libraries.not_installed": Message(
        en="Plots are not available: install {names} and restart the kernel.",
        ja="グラフを表示するには、{names} をインストールしてカーネルを再起動してください。",
    ),
}
