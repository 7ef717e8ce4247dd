"""Discover, compile and load the gettext catalogs.

The name of a compiled catalog contains the checksum of its source, so it cannot shadow an edited ``.po`` file. Wheels
contain compiled catalogs; a source checkout compiles them on first use. Only compilation needs Babel.

The build hook runs this file on its own, so it must not import from hasim.
"""

import os
import zlib
from contextlib import suppress
from functools import cache
from gettext import GNUTranslations
from io import BytesIO
from pathlib import Path

LOCALE_DIR = Path(__file__).parent / "locale"
PO_FILES = {path.parents[1].name: path for path in sorted(LOCALE_DIR.glob("*/LC_MESSAGES/hasim.po"))}
LANGUAGES = ("en", *(lang for lang in PO_FILES if lang != "en"))
"""The codes of the languages that have a catalog, English first."""


class Catalog(GNUTranslations):
    """The compiled messages of one language."""

    _catalog: dict[str | tuple[str, int], str]

    def list_templates(self, prefixes: tuple[str, ...]) -> list[str]:
        """List every form of the messages whose keys start with one of the prefixes."""
        forms = ((key if isinstance(key, str) else key[0], text) for key, text in self._catalog.items())
        return [text for key, text in forms if key.startswith(prefixes)]

    def list_keys(self) -> list[str]:
        """Return the keys of the messages that have no plural forms."""
        return [key for key in self._catalog if isinstance(key, str)]


def get_mo_path(po_file: Path) -> Path:
    """Return the path of the compiled catalog for the current content of `po_file`."""
    return po_file.with_suffix(f".{zlib.crc32(po_file.read_bytes()):08x}.mo")


def compile_catalog(po_file: Path) -> bytes:
    """Compile `po_file` to the MO format, omitting empty and fuzzy entries."""
    from babel.messages.mofile import write_mo
    from babel.messages.pofile import read_po

    compiled = BytesIO()
    write_mo(compiled, read_po(BytesIO(po_file.read_bytes())), use_fuzzy=False)
    return compiled.getvalue()


@cache
def load_catalog(lang: str) -> Catalog:
    """Load the catalog of a language, compiling it if necessary. Raise ValueError for an unknown language."""
    if lang not in PO_FILES:
        raise ValueError(f"unknown language {lang!r}; choose from: {', '.join(LANGUAGES)}")
    mo_file = get_mo_path(PO_FILES[lang])
    try:
        compiled = mo_file.read_bytes()
    except OSError:
        compiled = compile_catalog(PO_FILES[lang])
        with suppress(OSError):  # The installation may be read-only.
            _replace_mo_files(mo_file, compiled)
    return Catalog(BytesIO(compiled))


def _replace_mo_files(mo_file: Path, compiled: bytes) -> None:
    """Write `mo_file` atomically and delete its outdated versions."""
    temporary = mo_file.with_suffix(f".{os.getpid()}.tmp")
    temporary.write_bytes(compiled)
    temporary.replace(mo_file)
    for outdated in set(mo_file.parent.glob("hasim.*.mo")) - {mo_file}:
        outdated.unlink()
