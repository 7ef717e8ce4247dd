"""Generate the crmsh and pcs reference from the equivalents that the Board displays."""

import re
import tomllib
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from hasim.core.cib import Cib
from hasim.session import Session
from hasim.simulator.tools.equivalents import CommandLanguage, translate_change, translate_runtime_command
from hasim.simulator.tools.equivalents.verbs import CRM, PCS, get_verb, select_optional_parts

SECTIONS = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))["section"]
TASK_HEADINGS = {"en": "Task", "ja": "操作"}
OPTIONAL_WORDS = re.compile(r" (id=\S+|--no-default-ops)")
"""The arguments that only make pcs write exactly the same XML as crmsh."""


def render_tables(lang: str) -> Iterator[str]:
    """Yield a heading and a table for each section."""
    session = Session("two-servers", configure="property stonith-enabled=false")
    for section in SECTIONS:
        yield from ("", f"## {section[lang]}", "", f"| {TASK_HEADINGS[lang]} | crmsh | pcs |", "|---|---|---|")
        for row in section["rows"]:
            crm, pcs = _find_commands(row, session)
            yield f"| {row[lang]} | `{crm}` | `{pcs}` |"


def _find_commands(row: Mapping[str, Any], session: Session) -> tuple[str, str]:
    if "verb" in row:
        templates = get_verb(row["verb"]).get_templates()
        names = {"target": row["verb"].partition(".")[0].upper(), "node": "NODE", "name": "NAME", "value": "VALUE"}
        crm, pcs = (select_optional_parts(templates[tools], ()).format_map(names) for tools in (CRM, PCS))
        return crm, pcs
    if "run" in row:
        (command,) = translate_runtime_command(row["run"])[CommandLanguage.PCS]
        return row["run"], command.line
    session = session.fork() if row.get("is_undone") else session
    before = _read_cib(session)
    session.run("node1", row["change"])
    (command,) = translate_change(before, _read_cib(session))[CommandLanguage.PCS]
    return row["change"], OPTIONAL_WORDS.sub("", command.line)


def _read_cib(session: Session) -> Cib:
    return Cib.parse(session.run("node1", "cibadmin --query").stdout)
