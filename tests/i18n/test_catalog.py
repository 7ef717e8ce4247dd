"""Tests that the message catalogs are consistent with each other and with the source code."""

import ast
import re
from collections.abc import Iterator
from pathlib import Path
from string import Formatter

import pytest
from babel.messages.pofile import read_po

import hasim
from hasim.i18n import LANGUAGES, format_list, has_message, join_sentences, translate
from hasim.i18n.catalog import PO_FILES

PACKAGE = Path(hasim.__file__).parent


def read_entries(lang: str) -> dict[str, tuple[str, ...]]:
    """Return the singular and plural forms of each translated entry in a catalog."""
    with PO_FILES[lang].open("rb") as file:
        messages = [message for message in read_po(file, abort_invalid=True) if message.id and not message.fuzzy]
    entries = {m.id[0] if m.pluralizable else m.id: m.string if m.pluralizable else (m.string,) for m in messages}
    return {key: forms for key, forms in entries.items() if all(forms)}


def get_fields(*templates: str) -> set[str]:
    return {name for template in templates for _, name, _, _ in Formatter().parse(template) if name}


def find_literal_keys(argument: ast.expr) -> list[str]:
    if isinstance(argument, ast.IfExp):
        return find_literal_keys(argument.body) + find_literal_keys(argument.orelse)
    return [argument.value] if isinstance(argument, ast.Constant) else []


def find_calls() -> Iterator[tuple[str, set[str | None]]]:
    """Yield the key and the keyword argument names of each `translate` call that has a literal key."""
    for path in PACKAGE.rglob("*.py"):
        source = path.read_text(encoding="utf-8")
        for node in ast.walk(ast.parse(source)) if "translate(" in source else ():
            if isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and node.func.id == "translate":
                for key in find_literal_keys(node.args[0]):
                    yield key, {keyword.arg for keyword in node.keywords}


@pytest.fixture(scope="module")
def english() -> dict[str, tuple[str, ...]]:
    """The English forms of all messages."""
    return read_entries("en")


@pytest.mark.parametrize("lang", LANGUAGES)
def test_every_message_can_be_formatted(lang: str) -> None:
    for key, forms in read_entries("en").items():
        values = {name: f"<{name}>" for name in get_fields(*forms)}
        text = translate(key, lang, **values)
        assert all(value in text for value in values.values()), key


@pytest.mark.parametrize("lang", LANGUAGES)
def test_every_language_uses_the_same_fields(lang: str, english: dict[str, tuple[str, ...]]) -> None:
    for key, forms in read_entries(lang).items():
        assert get_fields(*english[key]) == get_fields(*forms), key
        assert all(get_fields(*forms) - get_fields(form) <= {"count"} for form in forms), key


def test_calls_use_known_keys_and_pass_all_fields(english: dict[str, tuple[str, ...]]) -> None:
    calls = list(find_calls())
    assert len(calls) > 300
    assert [] == [key for key, _ in calls if not has_message(key)]
    required = {key: get_fields(*forms) | ({"count"} if forms[1:] else set()) for key, forms in english.items()}
    assert [] == [key for key, keywords in calls if None not in keywords and required[key] - keywords]


def test_every_key_is_used() -> None:
    """A key must appear in the source, either in full or as a prefix that is completed at run time."""
    paths = [*PACKAGE.rglob("*.py"), *PACKAGE.rglob("*.html")]
    source = "".join(path.read_text(encoding="utf-8") for path in paths)
    literals = set(re.findall(r"""(?=["']([\w.-]+)["'])""", source))
    prefixes = tuple(re.findall(r"""["']([\w.-]+\.)(?:\{|" ~)""", source))
    assert [key for key in read_entries("en") if key not in literals and not key.startswith(prefixes)] == []


def test_japanese_is_complete(english: dict[str, tuple[str, ...]]) -> None:
    assert english.keys() == read_entries("ja").keys()


def test_japanese_messages_and_lessons_use_the_same_terms() -> None:
    variants = re.compile(
        "サーバー|プロバイダー|パラメーター|クラスター|インターフェイス|コロケーション制約|オペレーション|閾値"
    )
    sources = (path for path in (PACKAGE.parent / "notebooks" / "source").rglob("*.*") if path.is_file())
    texts = {path.name: path.read_text(encoding="utf-8") for path in sources}
    assert texts
    texts |= {key: forms[0] for key, forms in read_entries("ja").items()}
    assert {name: found for name, text in texts.items() if (found := variants.findall(text))} == {}


def test_japanese_messages_contain_japanese_text() -> None:
    same = {"placement.dc", "node.unclean", "timeline.threshold", "sentence.join", "sentence.pair"}
    same |= {"fact.clone-max", "fact.clone-node-max", "fact.on-fail", "fact.node", "fact.unmanaged"}
    same |= {"panel.history.main_branch", "command.tool.crm", "command.tool.pcs", "command.tool.python"}
    same |= {
        "caption.clause.continued",
        "caption.ms_per_character",
        "predict.subject",
        "check.colon",
        "plot.count_of_threshold",
        "placement_reason.reason",
        "reaction.text",
    }
    japanese = read_entries("ja")
    assert [] == [key for key in read_entries("en").keys() - same if japanese[key][0].isascii()]


def test_unknown_keys_languages_and_missing_fields_raise() -> None:
    with pytest.raises(KeyError, match="no-such-key"):
        translate("no-such-key", "ja")
    with pytest.raises(KeyError, match="count"):
        translate("caption.names.nodes", "en")
    with pytest.raises(ValueError, match="unknown language 'xx'"):
        translate("list.separator", "xx")


def test_count_selects_the_plural_form() -> None:
    assert "(open a session with 1 step)" == translate("save.opened", "en", count=1)
    assert "(open a session with 0 steps)" == translate("save.opened", "en", count=0)
    assert ["1 node", "1.5 nodes"] == [translate("import.count.nodes", "en", count=count) for count in ("1", "1.5")]


def test_messages_with_counted_nouns_have_plural_forms() -> None:
    entries = read_entries("en").items()
    assert [] == [key for key, forms in entries if len(forms) == 1 and re.search(r"\{count\} \w{2,}s\b", forms[0])]


def test_format_list_uses_locale_separators() -> None:
    lists = ([], ["a"], ["a", "b"], ["a", "b", "c"])
    assert ["", "a", "a and b", "a, b, and c"] == [format_list(items, "en") for items in lists]
    assert "a、b、c" == format_list(["a", "b", "c"], "ja")
    assert "a と b" == format_list(["a", "b"], "ja")
    assert "a が起動、b が停止" == format_list(["a が起動", "b が停止"], "ja")


def test_join_sentences_uses_locale_spacing() -> None:
    assert "A. B." == join_sentences(["A.", "", "B."], "en")
    assert "あ。い。" == join_sentences(["あ。", "い。"], "ja")
