"""Takes in a user's own configuration, to run it in a session or only to examine it with the scheduler."""

from __future__ import annotations

import re
from dataclasses import dataclass
from datetime import UTC, tzinfo
from enum import StrEnum
from typing import Final

from hasim.cib import Cib, CibError, Dialect, Unsupported
from hasim.cib.ids import find_invalid_ids
from hasim.cib.secrets import mask_cib, mask_text
from hasim.cib.xml import COMMENT
from hasim.importers import cib_xml, crmsh, pcs_commands, pcs_config
from hasim.importers.cib_explainer import CibExplainer
from hasim.importers.errors import ConfigImportError
from hasim.importers.format_detection import ConfigFormat, decode_text, detect_format
from hasim.importers.import_notes import (
    ImportNote,
    format_warnings,
    iter_common_notes,
    iter_live_notes,
    iter_static_notes,
    iter_status_notes,
)
from hasim.importers.operation_digests import recompute_digests
from hasim.importers.scheduler_forecast import (
    SchedulerForecast,
    forecast_transition,
    has_status,
    list_nodes,
    simulate_startup,
)
from hasim.pacemaker.primitives import list_primitives
from hasim.session import Session
from hasim.session.scenarios.options import MAX_NODES, NON_MEMBER_TYPES, is_host_name
from hasim.tools.crmsh.formatter.configuration import format_configuration
from hasim.tools.crmsh.schema import CibSchema

MAX_LIVE_SIZE: Final = 2_400
"""The maximum number of primitives times nodes; larger clusters would respond too slowly."""
MAX_PRIMITIVES: Final = 4_000

MAX_QUOTED_LENGTH: Final = 160
"""How much of a line that was left out is told."""

_COMMENT_START: Final = re.compile(r"(?m)<!--|^\s*#")


class ImportMode(StrEnum):
    """Whether a configuration can run on simulated machines (live), or only be examined with the scheduler (static)."""

    LIVE = "live"
    STATIC = "static"


@dataclass(frozen=True, slots=True)
class ImportedConfig:
    """A configuration that was taken in, and its differences from the cluster that it comes from.

    `cib` has no passwords.
    """

    format: ConfigFormat
    mode: ImportMode
    cib: Cib
    dialect: Dialect
    notes: tuple[ImportNote, ...]
    sanitized: Cib | None = None
    """The configuration without secrets, comments and surrounding text; None if the given text had none of these."""

    @property
    def nodes(self) -> tuple[str, ...]:
        """The names of the nodes."""
        return list_nodes(self.cib)

    @property
    def resource_count(self) -> int:
        """The number of configured primitives."""
        return len(list_primitives(self.cib))

    def create_session(self, lang: str = "en") -> Session:
        """Run the configuration in a new session, which continues from the status if there is one.

        Raises IntakeError if the configuration cannot run on simulated machines.
        """
        if self.mode is not ImportMode.LIVE:
            raise ConfigImportError("static")
        return Session("own", cib=self.cib.text(), dialect=str(self.dialect), lang=lang)

    def dump_sanitized(self) -> str | None:
        """The part of the given text that may be stored, without secrets and comments; None if that is all of it."""
        if self.sanitized is None:
            return None
        if self.format is not ConfigFormat.CRM:
            return self.sanitized.text()
        return (
            format_configuration(
                self.sanitized.configuration, CibSchema(self.sanitized.root.get("validate-with") or "")
            )
            + "\n"
        )

    def list_warnings(self, lang: str = "en", *, runs: bool = True) -> list[str]:
        """In short, what of the given text is missing, and, if the cluster `runs`, for which agents stand-ins act."""
        return format_warnings(self.notes, lang, runs=runs)

    def create_explainer(self, lang: str = "en", zone: tzinfo = UTC) -> CibExplainer:
        """The configuration with its recorded status, to ask why the real cluster was in this state."""
        return CibExplainer(self.cib, lang, zone)

    def forecast(self, *, dead: tuple[str, ...] = (), down: tuple[str, ...] = ()) -> SchedulerForecast:
        """Predict what the scheduler would do; see :func:`hasim.importers.scheduler_forecast.forecast_transition`."""
        return forecast_transition(self.cib, dead=dead, down=down)


def parse_config(data: str | bytes, nodes: tuple[str, ...] = ()) -> ImportedConfig:
    """Take in a CIB, the output of ``cibadmin -Q``, ``crm configure show`` or ``pcs config``, or crm or pcs commands.

    `nodes` are the cluster nodes, which are otherwise read from the text or guessed.

    Raises IntakeError if the text is something else or invalid, and Unsupported (with the feature and the element) if
    not even the scheduler supports the configuration.
    """
    given = detect_format(data)
    notes: list[ImportNote] = []
    if given.format is ConfigFormat.CRM:
        cib, guessed = crmsh.parse_statements(given.text)
        if given.dropped:
            notes.append(_note_skipped_lines("dropped", "line", given.dropped))
    elif given.format is ConfigFormat.SCRIPT:
        (cib, failed), guessed = pcs_commands.run_script(given.text, nodes), ()
        if failed:
            notes.append(_note_skipped_lines("failed", "command", failed))
    elif given.format is ConfigFormat.PCS:
        cib, strange = pcs_config.parse_pcs_config(given.text)
        notes.append(ImportNote("shown" if cib.crm_config.children else "part", "pcs config"))
        if strange:
            notes.append(_note_skipped_lines("dropped", "line", strange))
        cib, guessed = crmsh.add_guessed_nodes(cib)
    else:
        cib, part = cib_xml.parse_cib(given.text)
        if part:
            notes.append(ImportNote("part", cib.root.tag))
        cib, from_status = cib_xml.add_status_nodes(cib)
        if from_status:
            notes.append(ImportNote("nodes.status", "node", from_status))
        guessed = () if from_status or cib.nodes.all("node") else crmsh.find_mentioned_nodes(cib) or crmsh.DEFAULT_NODES
        cib = cib_xml.upgrade_failcounts(crmsh.add_nodes(cib, guessed))
    if nodes:
        cib = _complete_nodes(cib.with_section(cib.nodes.with_children(())) if guessed else cib, nodes)
    elif guessed:
        notes.append(ImportNote("nodes.guessed", "node", guessed))
    bare = given.format not in (ConfigFormat.SCRIPT, ConfigFormat.PCS)  # a script may contain passwords of users
    bare = bare and given.text.strip() == decode_text(data).strip() and _COMMENT_START.search(given.text) is None
    return _validate_config(given.format, cib, notes, bare)


def _complete_nodes(cib: Cib, nodes: tuple[str, ...]) -> Cib:
    """Add the nodes that a CIB lacks. Raises IntakeError if it defines others."""
    defined = [one.get("uname") or "" for one in cib.nodes.all("node") if one.get("type") not in NON_MEMBER_TYPES]
    if missing := [name for name in defined if name not in nodes]:
        raise ConfigImportError("nodes", names=", ".join(missing))
    return crmsh.add_nodes(cib, tuple(name for name in nodes if name not in defined))


def _note_skipped_lines(key: str, tag: str, lines: tuple[str, ...]) -> ImportNote:
    """The finding about lines of a text that are not part of the configuration."""
    return ImportNote(key, tag, tuple(mask_text(line)[:MAX_QUOTED_LENGTH] for line in lines), {"count": len(lines)})


def _validate_config(kind: ConfigFormat, cib: Cib, notes: list[ImportNote], bare: bool) -> ImportedConfig:
    """Check a configuration and find its differences; `bare` says that the text had nothing else, not even comments."""
    wrong = next(find_invalid_ids(cib.configuration), None)
    if wrong is not None:
        raise ConfigImportError("id", tag=wrong.tag, id=repr(wrong.id))
    given, (cib, secrets) = cib, mask_cib(cib)
    if secrets:
        notes.append(ImportNote("secrets", "nvpair", secrets, {"count": len(secrets)}))
        cib = recompute_digests(given, cib) if cib.status.children else cib
    comments = sum(1 for one in given.root.walk() if one.tag == COMMENT)
    if comments:
        notes.append(ImportNote("comments", fields={"count": comments}))
    cleaned = None if bare and not secrets else cib
    dialect = cib_xml.infer_dialect(cib)
    notes.append(ImportNote("dialect", "cib", fields={"dialect": dialect}))
    static = [*iter_static_notes(cib), *_check_limits(cib)]
    mode = ImportMode.STATIC if static else ImportMode.LIVE
    if static:
        findings = [*static, *iter_status_notes(cib, live=False)]
        cib = _ensure_schedulable(cib)
    else:
        findings = list(iter_live_notes(cib))
    return ImportedConfig(kind, mode, cib, dialect, (*findings, *iter_common_notes(cib), *notes), cleaned)


def _check_limits(cib: Cib) -> list[ImportNote]:
    """The findings about size and node names that prevent simulated machines; IntakeError for a huge CIB."""
    names = [one.get("uname") or "" for one in cib.nodes.all("node") if one.get("type") not in ("remote", "ping")]
    count = len(list_primitives(cib))
    if count > MAX_PRIMITIVES:
        raise ConfigImportError("primitives", count=count, most=MAX_PRIMITIVES)
    strange = tuple(name for name in names if not is_host_name(name))
    found = [ImportNote("static.names", "node", strange)] if strange else []
    if len(set(names)) != len(names):
        found.append(ImportNote("static.twice", "node", tuple(sorted({n for n in names if names.count(n) > 1}))))
    if len(names) > MAX_NODES or count * len(names) > MAX_LIVE_SIZE:
        fields = {"nodes": len(names), "resources": count, "most": MAX_NODES, "product": MAX_LIVE_SIZE}
        found.append(ImportNote("static.large", "node", (), fields))
    return found


def _ensure_schedulable(cib: Cib) -> Cib:
    """Return the CIB with a status, after a test that the scheduler can make a decision for it."""
    try:
        cib = cib if has_status(cib) else simulate_startup(cib)
        forecast_transition(cib)
        return cib
    except Unsupported:
        raise
    except CibError as error:
        raise ConfigImportError("xml", error=error) from None
