"""Select the entries of the glossary that the Board explains. `scripts.frontend_types` writes them to the front end."""

import re

from scripts import ROOT

PATTERNS = {
    "Ban": "bans?|banned|配置は?禁止",
    "Blocked": "blocked|ブロック",
    "CIB": "CIB",
    "Cleanup": "cleanup|cleaned up|クリーンアップ",
    "Clone": "clones?|クローン",
    "Colocation constraint": "colocation|colocated|同居制約",
    "Corosync": "Corosync",
    "Demote": "demoted?|Unpromoted|降格",
    "Designated Controller (DC)": "DC",
    "Fail count": "fail counts?|フェイルカウント",
    "Failover": "failover|failed over|フェイルオーバー",
    "Failure timeout": "failure[- ]timeout",
    "Fence device": "fence devices?|フェンスデバイス",
    "Fencing (STONITH)": "fencing|fenced|fence(?! device)|フェンシング",
    "Group": "(?<!volume )group|(?<!ボリューム)グループ",
    "INFINITY": "INFINITY",
    "Location constraint": "location constraints?|配置制約",
    "Maintenance mode": "maintenance|メンテナンス",
    "Membership": "membership|メンバーシップ|メンバー再構成",
    "Migration threshold": "migration[- ]threshold|しきい値",
    "Monitor": "monitor|監視",
    "Network partition": "partitions?|パーティション",
    "Promote": "promoted?|promotion|(?<!非)昇格",
    "Quorum": "quorum(?! device)|クォーラム(?!デバイス)",
    "Quorum device": "quorum device|クォーラムデバイス",
    "SBD": "SBD",
    "Score": "scores?|スコア",
    "Split brain": "split[- ]brain|スプリットブレイン",
    "Standby": "standby|スタンバイ",
    "Stickiness": "(?:resource-)?stickiness|スティッキネス",
    "Token timeout": "token timeout|token lost|トークンタイムアウト|トークン喪失",
    "Unclean": "UNCLEAN",
    "Unmanaged": "unmanaged|管理対象外",
    "Vote": "votes?|票",
    "Watchdog": "watchdog|ウォッチドッグ",
}
"""The regular expression that finds each entry on the Board, in any language, by the entry's English heading."""


def list_board_terms() -> list[dict[str, object]]:
    """Return the pattern of each term, and its title and definition in each language."""
    page = (ROOT / "docs" / "reference" / "glossary.md").read_text(encoding="utf-8").replace("`", "")
    entries = {}
    for heading, english, japanese in re.findall(r"(?m)^## (.+)\n\n(.+)\n\n(.+)", page):
        titles = heading.split(" / ")
        entries[titles[0]] = {"en": [titles[0], english], "ja": [titles[-1], japanese]}
    return [{"pattern": pattern, **entries[title]} for title, pattern in PATTERNS.items()]
