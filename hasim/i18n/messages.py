"""Look up and format translated messages."""

import logging
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import lru_cache, reduce

from hasim.i18n.catalog import PO_FILES, Catalog, load_catalog

logger = logging.getLogger(__name__)


def translate(key: str, lang: str, **fields: object) -> str:
    """Return a message in the given language, or in English if its translation is missing or invalid.

    Parameters
    ----------
    key : str
        The ``msgid`` of the message in the English catalog.
    lang : str
        One of `LANGUAGES`.
    **fields
        Values for the placeholders of the message. `count` also selects the plural form.

    Returns
    -------
    str
        The formatted message.

    Raises
    ------
    KeyError
        If the key is unknown or a field is missing.
    ValueError
        If the language is unknown.

    Examples
    --------
    >>> translate("caption.names.nodes", "en", count=3)
    '3 nodes'
    """
    count = str(fields.get("count", 1))
    # gettext has plural rules for integers only. Other values, such as "1.5", use the plural form for 2.
    number = int(count) if count.isdecimal() else 2
    return _format(get_template(key, lang, number), fields, lang, lambda: get_template(key, "en", number))


def _format(template: str, fields: Mapping[str, object], lang: str, get_english: Callable[[], str]) -> str:
    """Fill in a translation, or the English text if the translation's placeholders are invalid."""
    try:
        return template.format_map(fields)
    except LookupError, ValueError, AttributeError:
        english = get_english().format_map(fields)  # Raises again if the caller is at fault.
        logger.warning("%s: invalid placeholders in %r", PO_FILES[lang], template)
        return english


def get_template(key: str, lang: str, count: int = 1) -> str:
    """Return the unformatted message in its plural form for `count`. Raise KeyError for an unknown key."""
    template = _find_template(key, lang, count) or _find_template(key, "en", count)
    if template is None:
        raise KeyError(key)
    return template


def has_message(key: str) -> bool:
    """Return whether a message with this key exists."""
    return _find_template(key, "en", 1) is not None


def _find_template(key: str, lang: str, count: int) -> str | None:
    return _look_up(load_catalog(lang), key, count)


@lru_cache(maxsize=2048)
def _look_up(catalog: Catalog, key: str, count: int) -> str | None:
    # For an entry without plural forms, ngettext returns its first argument if count is 1, otherwise its second.
    template = catalog.ngettext(key, "", count)
    if template == (key if count == 1 else ""):
        template = catalog.gettext(key)
    return template if key and template != key else None


def format_list(items: Sequence[str], lang: str) -> str:
    """Join items as running text, such as "a and b" or "a, b, and c"."""
    if len(items) < 2:
        return "".join(items)
    if len(items) > 2:
        last = translate("list.serial_separator", lang)
    else:  # Japanese joins two names with a particle that does not suit phrases.
        last = translate("list.name_separator" if "".join(items).isascii() else "list.last_separator", lang)
    return translate("list.separator", lang).join(items[:-1]) + last + items[-1]


def join_sentences(sentences: Iterable[str], lang: str) -> str:
    """Join complete sentences with the spacing of the language, skipping empty ones."""
    parts = list(filter(None, sentences)) or [""]
    return reduce(lambda first, second: translate("sentence.pair", lang, first=first, second=second), parts)


def split_sentences(text: str) -> list[str]:
    """Split a text at the full stops that are not in parentheses.

    >>> split_sentences("It failed (error: No file. Retry.) after 1.5 s. node2 took over.")
    ['It failed (error: No file. Retry.) after 1.5 s.', 'node2 took over.']
    """
    sentences, start, depth = [], 0, 0
    for index, character in enumerate(text):
        depth = max(0, depth + (character in "(（") - (character in ")）"))
        if not depth and (character == "。" or text.startswith(". ", index)):
            sentences.append(text[start : index + 1])
            start = index + 1
    return [sentence.strip() for sentence in (*sentences, text[start:]) if sentence.strip()]
