"""The XML document that the tools print with `--output-as=xml`."""

import shlex
from collections.abc import Iterable, Sequence

from hasim.core.cib import Dialect, Element, write_xml
from hasim.core.cib.xml import escape_non_ascii

_API = {Dialect.V1_1: "2.2", Dialect.V2_1: "2.25", Dialect.V3_0: "2.38"}
"""The output schema version (`api-version`) of each dialect."""


def format_boolean(value: bool) -> str:
    """Format a boolean as "true" or "false"."""
    return "true" if value else "false"


def render_xml_result(
    program: str,
    arguments: Sequence[str],
    content: Iterable[Element],
    dialect: Dialect,
    *,
    code: int = 0,
    message: str = "OK",
    errors: Sequence[str] = (),
) -> str:
    """Render the result document: the command line as `request`, the content, and the status with any errors."""
    listed = Element("errors", {}, tuple(Element("error", {}, (), text) for text in errors))
    status = Element("status", {"code": str(code), "message": message}, (listed,) if errors else ())
    request = " ".join([program, *(_quote_word(word) for word in arguments)])
    head = {"api-version": _API[dialect], "request": request}
    return escape_non_ascii(write_xml(Element("pacemaker-result", head, (*content, status))))


def _quote_word(word: str) -> str:
    """Quote a command-line word if a shell would require it."""
    return shlex.quote(word) if any(letter.isspace() for letter in word) else word
