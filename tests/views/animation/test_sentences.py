"""How clauses become sentences in either language."""

from hasim.views.animation.sentences import join_clauses


def test_english_clauses_make_one_sentence() -> None:
    assert join_clauses(["the address moved", "", "it works", "it works"], "en") == "The address moved; it works."


def test_a_name_keeps_its_first_letter() -> None:
    assert join_clauses(["httpd died"], "en", {"httpd"}) == "httpd died."


def test_japanese_clauses_are_completed_at_the_end() -> None:
    assert join_clauses(["httpd が落ち", "監視が検知し"], "ja") == "httpd が落ち、監視が検知しました。"


def test_a_remark_stands_behind_the_ending() -> None:
    assert join_clauses(["再び起動し|（1 回目）"], "ja") == "再び起動しました（1 回目）。"
    assert join_clauses(["再び起動し|（1 回目）", "戻り"], "ja") == "再び起動し（1 回目）、戻りました。"


def test_a_finished_clause_ends_the_one_before_it() -> None:
    assert (
        join_clauses(["移動が指示され", "何も動きませんでした。"], "ja")
        == "移動が指示されました。何も動きませんでした。"
    )


def test_no_space_between_japanese_letters() -> None:
    assert join_clauses(["設定に アドレス vip が加わり"], "ja") == "設定にアドレス vip が加わりました。"


def test_nothing_to_say() -> None:
    assert [join_clauses([""], lang) for lang in ("en", "ja")] == ["", ""]
