"""Joining clauses into English and Japanese sentences."""

from hasim.views.animation.summary import join_clauses


def test_english_clauses_form_one_sentence() -> None:
    assert join_clauses(["the address moved", "", "it works", "it works"], "en") == "The address moved; it works."


def test_names_are_not_capitalized() -> None:
    assert join_clauses(["httpd died"], "en", {"httpd"}) == "httpd died."


def test_japanese_ending_follows_last_clause() -> None:
    assert join_clauses(["httpd が落ち", "監視が検知し"], "ja") == "httpd が落ち、監視が検知しました。"


def test_remark_follows_ending() -> None:
    assert join_clauses(["再び起動し|（1 回目）"], "ja") == "再び起動しました（1 回目）。"
    assert join_clauses(["再び起動し|（1 回目）", "戻り"], "ja") == "再び起動し（1 回目）、戻りました。"


def test_complete_clause_ends_previous_sentence() -> None:
    assert (
        join_clauses(["移動が指示され", "何も動きませんでした。"], "ja")
        == "移動が指示されました。何も動きませんでした。"
    )


def test_no_space_between_japanese_characters() -> None:
    assert join_clauses(["設定に アドレス vip が加わり"], "ja") == "設定にアドレス vip が加わりました。"


def test_empty_clause() -> None:
    assert [join_clauses([""], lang) for lang in ("en", "ja")] == ["", ""]
