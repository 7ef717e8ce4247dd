"""Render the Jinja2 templates in ``templates``. Jinja2 is imported on first use."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING, Final

from hasim.views.palette import PALETTE_CSS

if TYPE_CHECKING:
    from jinja2 import Environment

_CONTROL_CHARACTER: Final = re.compile(r"[\x00-\x08\x0b-\x1f\x7f\ud800-\udfff]")


class SafeHtml(str):
    """Markup that templates insert without escaping."""

    def __html__(self) -> str:
        return self


def render_template(name: str, /, **context: object) -> str:
    """Render a template. Values are escaped unless the template marks them as safe."""
    return _create_environment().get_template(name).render(context)


def render_table(
    headers: Iterable[str],
    rows: Iterable[Iterable[str]],
    *,
    cell_style: str | None = None,
    row_attributes: Sequence[Mapping[str, str]] = (),
    **attributes: str,
) -> str:
    """Render a table of plain text or `SafeHtml`. `attributes` are set on the ``table`` element."""
    styling = {"cell_style": cell_style, "row_attributes": row_attributes, "attributes": attributes}
    return render_template("table.html", headers=list(headers), rows=rows, **styling)


@cache
def _create_environment() -> Environment:
    from jinja2 import Environment, FileSystemLoader, StrictUndefined

    environment = Environment(
        loader=FileSystemLoader(Path(__file__).with_name("templates")),
        autoescape=True,
        finalize=_replace_control_characters,
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
    )
    environment.globals["palette_css"] = PALETTE_CSS
    return environment


def _replace_control_characters(value: object) -> object:
    if not isinstance(value, str) or hasattr(value, "__html__"):
        return value
    return _CONTROL_CHARACTER.sub("\ufffd", value.replace("\r\n", "\n").replace("\x1b", "^["))
