"""The import behind `Session.from_config`."""

from __future__ import annotations

import warnings
from collections.abc import Sequence
from os import PathLike, fspath

from hasim.host_files import read_bytes
from hasim.i18n import LANGUAGES
from hasim.importers.config import Mode, Taken, take
from hasim.importers.errors import IntakeError
from hasim.importers.remarks import remarks
from hasim.session.errors import check_name
from hasim.session.scenarios.options import validate_nodes


def import_config(source: str | bytes | PathLike[str], nodes: Sequence[str] | None, lang: str) -> Taken:
    """Import a configuration that can be simulated, and warn about the lines that were skipped."""
    check_name("language", lang, LANGUAGES, "en")
    data = source if isinstance(source, str | bytes) else read_bytes(fspath(source))
    try:
        taken = take(data, () if nodes is None else validate_nodes(nodes))
        if taken.mode is not Mode.LIVE:
            raise IntakeError("static")
    except IntakeError as error:
        error.args = (error.said(lang),)
        raise
    if skipped := [finding for finding in taken.findings if finding.key in ("failed", "dropped")]:
        warnings.warn("\n".join(remarks(skipped, lang, runs=False)), stacklevel=3)
    return taken
