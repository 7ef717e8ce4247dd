"""Takes in a user's own configuration, to run it in a session or only to examine it with the scheduler."""

from __future__ import annotations

import re
from dataclasses import dataclass
from datetime import UTC, tzinfo
from enum import StrEnum
from typing import Final

from hasim.cib import Cib, CibError, Dialect, Unsupported
from hasim.cib.ids import wrong_ids
from hasim.cib.secrets import masked, without_secrets
from hasim.cib.xml import COMMENT
from hasim.importers import cib_xml, crmsh, pcs_commands, pcs_config
from hasim.importers.cib_explainer import Asked
from hasim.importers.errors import IntakeError
from hasim.importers.format_detection import Kind, decoded, recognise
from hasim.importers.import_notes import Finding, common_findings, live_findings, static_findings, status_findings
from hasim.importers.operation_digests import redigested
from hasim.importers.remarks import remarks
from hasim.importers.scheduler_forecast import Forecast, forecast, has_status, members, started
from hasim.pacemaker.primitives import primitives
from hasim.session import Session
from hasim.session.scenarios.options import MOST_NODES, OTHER_NODES, is_host_name
from hasim.tools.crmsh.formatter.configuration import show
from hasim.tools.crmsh.schema import Schema

MOST_LIVE: Final = 2_400
"""The maximum number of primitives times nodes; larger clusters would respond too slowly."""
MOST_PRIMITIVES: Final = 4_000

MOST_LETTERS: Final = 160
"""How much of a line that was left out is told."""

_REMARK: Final = re.compile(r"(?m)<!--|^\s*#")


class Mode(StrEnum):
    """Whether a configuration can run on simulated machines (live), or only be examined with the scheduler (static)."""

    LIVE = "live"
    STATIC = "static"


@dataclass(frozen=True, slots=True)
class Taken:
    """A configuration that was taken in, and its differences from the cluster that it comes from.

    `cib` has no passwords.
    """

    kind: Kind
    mode: Mode
    cib: Cib
    dialect: Dialect
    findings: tuple[Finding, ...]
    cleaned: Cib | None = None
    """The configuration without secrets, comments and surrounding text; None if the given text had none of these."""

    @property
    def nodes(self) -> tuple[str, ...]:
        """The names of the nodes."""
        return members(self.cib)

    @property
    def resources(self) -> int:
        """The number of configured primitives."""
        return len(primitives(self.cib))

    def session(self, lang: str = "en") -> Session:
        """Run the configuration in a new session, which continues from the status if there is one.

        Raises IntakeError if the configuration cannot run on simulated machines.
        """
        if self.mode is not Mode.LIVE:
            raise IntakeError("static")
        return Session("own", cib=self.cib.text(), dialect=str(self.dialect), lang=lang)

    def text(self) -> str | None:
        """The part of the given text that may be stored, without secrets and comments; None if that is all of it."""
        if self.cleaned is None:
            return None
        if self.kind is not Kind.CRM:
            return self.cleaned.text()
        return show(self.cleaned.configuration, Schema(self.cleaned.root.get("validate-with") or "")) + "\n"

    def remarks(self, lang: str = "en", *, runs: bool = True) -> list[str]:
        """In short, what of the given text is missing, and, if the cluster `runs`, for which agents stand-ins act."""
        return remarks(self.findings, lang, runs=runs)

    def asked(self, lang: str = "en", zone: tzinfo = UTC) -> Asked:
        """The configuration with its recorded status, to ask why the real cluster was in this state."""
        return Asked(self.cib, lang, zone)

    def forecast(self, *, dead: tuple[str, ...] = (), down: tuple[str, ...] = ()) -> Forecast:
        """Predict what the scheduler would do; see :func:`hasim.importers.scheduler_forecast.forecast`."""
        return forecast(self.cib, dead=dead, down=down)


def take(data: str | bytes, nodes: tuple[str, ...] = ()) -> Taken:
    """Take in a CIB, the output of ``cibadmin -Q``, ``crm configure show`` or ``pcs config``, or crm or pcs commands.

    `nodes` are the cluster nodes, which are otherwise read from the text or guessed.

    Raises IntakeError if the text is something else or invalid, and Unsupported (with the feature and the element) if
    not even the scheduler supports the configuration.
    """
    given = recognise(data)
    notes: list[Finding] = []
    if given.kind is Kind.CRM:
        cib, guessed = crmsh.cib_of(given.text)
        if given.dropped:
            notes.append(_left_out("dropped", "line", given.dropped))
    elif given.kind is Kind.SCRIPT:
        (cib, failed), guessed = pcs_commands.cib_of(given.text, nodes), ()
        if failed:
            notes.append(_left_out("failed", "command", failed))
    elif given.kind is Kind.PCS:
        cib, strange = pcs_config.cib_of(given.text)
        notes.append(Finding("shown" if cib.crm_config.children else "part", "pcs config"))
        if strange:
            notes.append(_left_out("dropped", "line", strange))
        cib, guessed = crmsh.with_guessed_nodes(cib)
    else:
        cib, part = cib_xml.parse(given.text)
        if part:
            notes.append(Finding("part", cib.root.tag))
        cib, from_status = cib_xml.named_members(cib)
        if from_status:
            notes.append(Finding("nodes.status", "node", from_status))
        guessed = () if from_status or cib.nodes.all("node") else crmsh.mentioned(cib) or crmsh.USUAL_NODES
        cib = cib_xml.with_named_failures(crmsh.with_nodes(cib, guessed))
    if nodes:
        cib = _complete_nodes(cib.with_section(cib.nodes.with_children(())) if guessed else cib, nodes)
    elif guessed:
        notes.append(Finding("nodes.guessed", "node", guessed))
    bare = given.kind not in (Kind.SCRIPT, Kind.PCS)  # a script may contain passwords of users
    bare = bare and given.text.strip() == decoded(data).strip() and _REMARK.search(given.text) is None
    return _judged(given.kind, cib, notes, bare)


def _complete_nodes(cib: Cib, nodes: tuple[str, ...]) -> Cib:
    """Add the nodes that a CIB lacks. Raises IntakeError if it defines others."""
    defined = [one.get("uname") or "" for one in cib.nodes.all("node") if one.get("type") not in OTHER_NODES]
    if missing := [name for name in defined if name not in nodes]:
        raise IntakeError("nodes", names=", ".join(missing))
    return crmsh.with_nodes(cib, tuple(name for name in nodes if name not in defined))


def _left_out(key: str, tag: str, lines: tuple[str, ...]) -> Finding:
    """The finding about lines of a text that are not part of the configuration."""
    return Finding(key, tag, tuple(without_secrets(line)[:MOST_LETTERS] for line in lines), {"count": len(lines)})


def _judged(kind: Kind, cib: Cib, notes: list[Finding], bare: bool) -> Taken:
    """Check a configuration and find its differences; `bare` says that the text had nothing else, not even comments."""
    wrong = next(wrong_ids(cib.configuration), None)
    if wrong is not None:
        raise IntakeError("id", tag=wrong.tag, id=repr(wrong.id))
    given, (cib, secrets) = cib, masked(cib)
    if secrets:
        notes.append(Finding("secrets", "nvpair", secrets, {"count": len(secrets)}))
        cib = redigested(given, cib) if cib.status.children else cib
    comments = sum(1 for one in given.root.walk() if one.tag == COMMENT)
    if comments:
        notes.append(Finding("comments", fields={"count": comments}))
    cleaned = None if bare and not secrets else cib
    dialect = cib_xml.dialect_of(cib)
    notes.append(Finding("dialect", "cib", fields={"dialect": dialect}))
    static = [*static_findings(cib), *_too_much(cib)]
    mode = Mode.STATIC if static else Mode.LIVE
    if static:
        findings = [*static, *status_findings(cib, live=False)]
        cib = _decided(cib)
    else:
        findings = list(live_findings(cib))
    return Taken(kind, mode, cib, dialect, (*findings, *common_findings(cib), *notes), cleaned)


def _too_much(cib: Cib) -> list[Finding]:
    """The findings about size and node names that prevent simulated machines; IntakeError for a huge CIB."""
    names = [one.get("uname") or "" for one in cib.nodes.all("node") if one.get("type") not in ("remote", "ping")]
    count = len(primitives(cib))
    if count > MOST_PRIMITIVES:
        raise IntakeError("primitives", count=count, most=MOST_PRIMITIVES)
    strange = tuple(name for name in names if not is_host_name(name))
    found = [Finding("static.names", "node", strange)] if strange else []
    if len(set(names)) != len(names):
        found.append(Finding("static.twice", "node", tuple(sorted({n for n in names if names.count(n) > 1}))))
    if len(names) > MOST_NODES or count * len(names) > MOST_LIVE:
        fields = {"nodes": len(names), "resources": count, "most": MOST_NODES, "product": MOST_LIVE}
        found.append(Finding("static.large", "node", (), fields))
    return found


def _decided(cib: Cib) -> Cib:
    """Return the CIB with a status, after a test that the scheduler can make a decision for it."""
    try:
        cib = cib if has_status(cib) else started(cib)
        forecast(cib)
        return cib
    except Unsupported:
        raise
    except CibError as error:
        raise IntakeError("xml", error=error) from None
