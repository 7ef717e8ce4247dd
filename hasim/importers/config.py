"""Parse and validate a configuration in any supported format."""

import json
import re
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from datetime import UTC, tzinfo
from enum import StrEnum
from functools import cached_property
from typing import Any, Final

from hasim.core.cib import Cib, CibError, Dialect, Unsupported
from hasim.core.cib.dialect import infer_dialect
from hasim.core.cib.ids import find_invalid_ids
from hasim.core.cib.schema.enumerations import has_legacy_schema
from hasim.core.cib.schema.structure import has_removed_options
from hasim.core.cib.secrets import mask_cib, mask_text
from hasim.core.cib.xml import COMMENT
from hasim.i18n import translate
from hasim.importers import cib_xml, crmsh, pcs_commands, pcs_config
from hasim.importers.cib_explainer import CibExplainer
from hasim.importers.config_remarks import list_remarks
from hasim.importers.corosync_conf import import_corosync_conf, iter_setting_notes, iter_stack_notes, list_named_nodes
from hasim.importers.errors import ConfigImportError
from hasim.importers.forecast_comparison import ForecastComparison, ForecastDifference, format_differences
from hasim.importers.format_detection import ConfigFormat, DetectedConfig, decode_text, detect_format
from hasim.importers.import_notes import (
    ImportNote,
    format_assumptions,
    format_gaps,
    format_warnings,
    iter_common_notes,
    iter_live_notes,
    iter_static_notes,
    iter_status_notes,
)
from hasim.importers.pcs_corosync import StackSettings
from hasim.importers.scheduler_forecast import (
    SchedulerForecast,
    forecast_transition,
    has_status,
    list_nodes,
    simulate_startup,
)
from hasim.importers.status_text import list_status_nodes
from hasim.replay.files.digests import recompute_digests
from hasim.replay.files.masking import strip_cib
from hasim.replay.log.inputs import INCOMPLETE_KEY
from hasim.replay.replay import Replay
from hasim.replay.scenarios.header_validation import MAX_NODES, NON_MEMBER_TYPES, list_members
from hasim.replay.scenarios.sbd import validate_sbd_variables
from hasim.replay.scenarios.site_network import is_host_name
from hasim.simulator.stack.daemons.cibstore import SCHEMAS
from hasim.simulator.stack.daemons.election import put_property
from hasim.simulator.stack.primitive_lookup import list_primitives
from hasim.simulator.tools.crm.language.formatter.configuration import format_configuration
from hasim.simulator.tools.crm.language.schema import CibSchema

MAX_LIVE_SIZE: Final = 2_400
"""The maximum number of primitives multiplied by nodes. Larger clusters are too slow to simulate."""
MAX_PRIMITIVES: Final = 4_000

MAX_QUOTED_LENGTH: Final = 160
"""The maximum number of characters of a skipped line that are quoted in a note."""

_STACK_COMMENT: Final = re.compile(r"<!-- hasim stack options: (\{.*\}) -->")
"""The comment in which `ImportedConfig.dump_sanitized` stores the settings that a CIB cannot hold."""
_COMMENT_START: Final = re.compile(r"(?m)<!--|^[^\S\n]*#")


class ImportMode(StrEnum):
    """Whether a configuration can be simulated (`LIVE`) or only evaluated by the scheduler (`STATIC`)."""

    LIVE = "live"
    STATIC = "static"


@dataclass(frozen=True)
class ImportedConfig:
    """A validated configuration, as returned by `parse_config`.

    Attributes
    ----------
    format : {"cib", "crm", "script", "pcs"}
        The detected input format: XML, crm statements, pcs commands, or ``pcs config`` output.
    mode : ImportMode
        Whether a session can run it.
    cib : hasim.core.cib.Cib
        The configuration and status, with passwords masked.
    dialect : hasim.core.cib.Dialect
        The inferred Pacemaker version.
    notes : tuple of ImportNote
        What was guessed, skipped, or replaced.
    sanitized : hasim.core.cib.Cib or None
        The configuration without secrets, comments, and surrounding text; None if the input had none of these.
    stack_options : mapping
        The ``corosync_conf`` and ``sbd`` arguments for `Session`, if the input has such settings.

    Examples
    --------
    >>> config = parse_config("primitive app Dummy")
    >>> config.resource_count, config.mode is ImportMode.LIVE
    (1, True)
    """

    format: ConfigFormat
    mode: ImportMode
    cib: Cib
    dialect: Dialect
    notes: tuple[ImportNote, ...]
    sanitized: Cib | None = None
    stack_options: Mapping[str, Any] = field(default_factory=dict)

    @property
    def nodes(self) -> tuple[str, ...]:
        """The names of the nodes."""
        return list_nodes(self.cib)

    @property
    def resource_count(self) -> int:
        """The number of configured primitives."""
        return len(list_primitives(self.cib))

    @cached_property
    def differences(self) -> tuple[ForecastDifference, ...]:
        """The nodes and resources that do not end up as the scheduler predicts; empty unless `mode` is `LIVE`.

        The first access simulates the cluster for a minute and then until it settles.
        """
        if self.mode is not ImportMode.LIVE:
            return ()
        return ForecastComparison(self.cib, Replay(self.build_header()).world).differences

    def build_header(self, lang: str = "en") -> dict[str, Any]:
        """Return the header of a session that runs the configuration, resuming from its status if it has one.

        Parameters
        ----------
        lang : str, default "en"
            Language of explanations and errors.

        Returns
        -------
        dict
            The first line of a session file. Loading it does not repeat the warnings in `notes`.

        Raises
        ------
        ConfigImportError
            If `mode` is not `ImportMode.LIVE`.
        """
        if self.mode is not ImportMode.LIVE:
            raise ConfigImportError("static")
        header = {"hasim": 1, "scenario": "own", "dialect": str(self.dialect), "lang": lang, "cib": self.cib.text()}
        return {**header, **self.stack_options, **self.build_gap_metadata(lang)}

    def build_gap_metadata(self, lang: str) -> dict[str, Any]:
        """Return the session header entry that stores `list_gaps`, so that an incomplete import cannot pass a check."""
        return {INCOMPLETE_KEY: gaps} if (gaps := self.list_gaps(lang)) else {}

    def dump_sanitized(self) -> str | None:
        """Return text that is safe to store in place of the input.

        Returns
        -------
        str or None
            `sanitized` as crm statements for crm input, and as XML otherwise. None if the input itself is safe.
        """
        if self.sanitized is None:
            return None
        if self.format is not ConfigFormat.CRM:
            options = json.dumps(dict(self.stack_options)).replace("--", "-\\u002d")
            return self.sanitized.text() + (f"<!-- hasim stack options: {options} -->\n" if self.stack_options else "")
        return (
            format_configuration(
                self.sanitized.configuration, CibSchema(self.sanitized.root.get("validate-with") or "")
            )
            + "\n"
        )

    def list_warnings(self, lang: str = "en", *, runs: bool = True) -> list[str]:
        """Summarize the notes that affect how an analysis should be interpreted.

        Parameters
        ----------
        lang : str, default "en"
            Language of the text.
        runs : bool, default True
            Also name the agents that stubs replace in a simulation, and list the `differences`.

        Returns
        -------
        list of str
            Lines of text.
        """
        differences = format_differences(self.differences, lang) if runs else []
        return [*format_warnings(self.notes, lang, runs=runs), *differences]

    def list_assumptions(self, lang: str = "en", *, verbose: bool = False) -> list[str]:
        """List what a simulation assumes about the parts of the cluster that the configuration does not describe.

        Parameters
        ----------
        lang : str, default "en"
            Language of the text.
        verbose : bool, default False
            Add the consequence of each assumption, and list each of the explained `differences`.

        Returns
        -------
        list of str
            One entry per assumption.
        """
        explained = [item for item in self.differences if item.explained]
        reasons = dict.fromkeys(
            item.describe_reason(lang) + (f" {item.describe(lang)}" if verbose else "") for item in explained
        )
        differences = [translate("check.assumption.forecast", lang, reason=reason) for reason in reasons]
        return [*list_remarks(self.cib, lang), *format_assumptions(self.notes, lang, verbose=verbose), *differences]

    def list_gaps(self, lang: str = "en") -> list[str]:
        """List what was lost on import, which makes the verdict of a check inconclusive.

        Parameters
        ----------
        lang : str, default "en"
            Language of the text.

        Returns
        -------
        list of str
            One entry per kind of loss.
        """
        return format_gaps(self.notes, lang)

    def create_explainer(self, lang: str = "en", zone: tzinfo = UTC) -> CibExplainer:
        """Create an object that explains the recorded status without simulating machines.

        Parameters
        ----------
        lang : str, default "en"
            Language of the explanations.
        zone : datetime.tzinfo, default UTC
            Time zone for date rules.

        Returns
        -------
        CibExplainer
            Its ``why(name)`` explains a resource or node.
        """
        is_assumed = any(note.key == "status.none" for note in self.notes)
        return CibExplainer(self.cib, lang, zone, is_status_assumed=is_assumed)

    def forecast(self, *, dead: tuple[str, ...] = (), down: tuple[str, ...] = ()) -> SchedulerForecast:
        """Predict the scheduler's next transition, assuming that all actions succeed.

        Parameters
        ----------
        dead : tuple of str, optional
            Nodes that fail and must be fenced.
        down : tuple of str, optional
            Nodes that shut down cleanly.

        Returns
        -------
        SchedulerForecast
            The placement before and after, and the actions.

        Raises
        ------
        hasim.core.cib.Unsupported
            If the configuration uses a feature that the scheduler does not simulate.

        Examples
        --------
        >>> from hasim import Session
        >>> config = parse_config(Session("tutorial").cib().text())
        >>> config.forecast(down=("node1",)).after["httpd"]
        {'node2': 'Started'}
        """
        return forecast_transition(self.cib, dead=dead, down=down)


def parse_config(
    data: str | bytes, nodes: tuple[str, ...] = (), corosync_conf: str | bytes | None = None
) -> ImportedConfig:
    """Parse a cluster configuration, detecting its format.

    Parameters
    ----------
    data : str or bytes
        The content, not a file name: CIB XML, the output of ``crm configure show`` or ``pcs config``, or crm or pcs
        commands. Bytes may be compressed with gzip or bzip2.
    nodes : tuple of str, optional
        All cluster nodes. By default, those that `data` defines or mentions, or node1 and node2.
    corosync_conf : str or bytes, optional
        The content of the cluster's corosync.conf. It takes precedence over the Corosync settings in `data`.

    Returns
    -------
    ImportedConfig
        The configuration with passwords masked, and notes on what was guessed or skipped.

    Raises
    ------
    ConfigImportError
        If the format is not recognized or the configuration is invalid.
    hasim.core.cib.Unsupported
        If it uses a feature that the scheduler does not simulate.

    Examples
    --------
    >>> parse_config("primitive db ocf:pacemaker:Dummy").nodes
    ('node1', 'node2')
    """
    detected = detect_format(data)
    notes = _note_encoding(data)
    settings = StackSettings()
    conf = None if corosync_conf is None else _decode_conf(corosync_conf)
    conf_nodes = list_named_nodes(conf or "")
    status_nodes = list_status_nodes(detected.status)
    guessed: tuple[str, ...] = ()
    if detected.format is ConfigFormat.CRM:
        cib, guessed = crmsh.parse_statements(detected.text)
        if detected.dropped:
            notes.append(_note_skipped_lines("skipped", "line", detected.dropped))
    elif detected.format is ConfigFormat.SCRIPT:
        cib = _read_script(detected.text, nodes or status_nodes, conf_nodes, settings, notes)
    elif detected.format is ConfigFormat.PCS:
        cib, guessed = crmsh.add_guessed_nodes(_read_pcs_config(detected.text, settings, notes))
    else:
        cib, guessed = _read_xml(detected.text, notes)
    if known := nodes or _choose_nodes(cib, guessed, status_nodes, conf_nodes):
        if guessed:
            cib = cib.with_section(cib.nodes.with_children(()))
        cib = _complete_nodes(cib, known)
    elif guessed:
        notes.append(ImportNote("nodes.guessed", "node", guessed))
    if detected.format is ConfigFormat.CRM:
        cib = crmsh.expand_topology(cib, detected.text)
    if detected.status:
        notes.append(ImportNote("status.text", "status"))
    if _lacks_fencing_settings(cib, detected):
        cib = cib.with_section(put_property(cib.crm_config, "stonith-enabled", "false"))
        notes.append(ImportNote("fencing.omitted", "crm_config"))
    config = _validate_config(detected.format, cib, notes, _is_bare(detected, data))
    return _add_stack_options(config, settings, conf, _read_stored_options(detected.text))


def _read_script(
    text: str, nodes: tuple[str, ...], conf_nodes: tuple[str, ...], settings: StackSettings, notes: list[ImportNote]
) -> Cib:
    """Run pcs commands on `nodes`. Without any, the nodes of corosync.conf replace the default node1 and node2."""
    if not nodes and pcs_commands.find_nodes(text) == crmsh.DEFAULT_NODES:
        nodes = conf_nodes
    cib, failed = pcs_commands.run_script(text, nodes, settings)
    if failed:
        notes.append(_note_skipped_lines("failed", "command", failed))
    if skipped := pcs_commands.find_skipped_lines(text):
        notes.append(_note_skipped_lines("skipped", "line", skipped))
    return cib


def _read_pcs_config(text: str, settings: StackSettings, notes: list[ImportNote]) -> Cib:
    """Parse the output of ``pcs config``, and add to `notes` what was not understood."""
    cib, unparsed = pcs_config.parse_pcs_config(text, settings)
    notes.append(ImportNote("pcs-config" if cib.crm_config.children else "partial", "pcs config"))
    if unparsed:
        notes.append(_note_skipped_lines("skipped", "line", unparsed))
    return cib


def _read_xml(text: str, notes: list[ImportNote]) -> tuple[Cib, tuple[str, ...]]:
    """Return the CIB and the names of any guessed nodes, and add to `notes` what the XML lacked."""
    cib, is_fragment = cib_xml.parse_cib(text)
    if is_fragment:
        notes.append(ImportNote("partial", cib.root.tag))
    cib, from_status = cib_xml.add_status_nodes(cib)
    guessed: tuple[str, ...] = ()
    if from_status:
        notes.append(ImportNote("nodes.status", "node", from_status))
    elif not cib.nodes.all("node"):
        guessed = crmsh.find_mentioned_nodes(cib) or crmsh.DEFAULT_NODES
    return cib_xml.upgrade_failcounts(crmsh.add_nodes(cib, guessed)), guessed


def _choose_nodes(
    cib: Cib, guessed: tuple[str, ...], status_nodes: tuple[str, ...], conf_nodes: tuple[str, ...]
) -> tuple[str, ...]:
    """Return the nodes of the status output or of corosync.conf if they improve on the CIB's, or else none."""
    if guessed and status_nodes:
        return status_nodes
    if guessed == crmsh.DEFAULT_NODES or set(list_members(cib) or ()) <= set(conf_nodes):
        return conf_nodes
    return ()


def _is_bare(detected: DetectedConfig, data: str | bytes) -> bool:
    """Return whether the data is known to hold only the configuration, without comments or surrounding text."""
    if detected.format in (ConfigFormat.SCRIPT, ConfigFormat.PCS):  # A script may contain passwords of users.
        return False
    return detected.text.strip() == decode_text(data).text.strip() and _COMMENT_START.search(detected.text) is None


def _lacks_fencing_settings(cib: Cib, detected: DetectedConfig) -> bool:
    """Return whether the input is a fragment that does not say how the cluster fences. Real CIBs have properties."""
    is_complete = re.search(r"<cib[\s>]|\bcluster\s+setup\s|(?i:no stonith devices)", detected.text + detected.status)
    return not (
        is_complete or cib.crm_config.children or any(p.get("class") == "stonith" for p in list_primitives(cib))
    )


def _note_encoding(data: str | bytes) -> list[ImportNote]:
    """Return a note that names the encoding of the input, unless it is Unicode."""
    encoding = decode_text(data).legacy_encoding
    return [ImportNote("encoding", "file", fields={"encoding": encoding})] if encoding else []


def _decode_conf(data: str | bytes) -> str:
    try:
        return decode_text(data).text
    except ConfigImportError:
        raise ConfigImportError("corosync-conf", error="the file is empty or is not a text file") from None


def _read_stored_options(text: str) -> dict[str, Any]:
    """Return the options that `ImportedConfig.dump_sanitized` appended to a CIB."""
    match = _STACK_COMMENT.search(text)
    try:
        return dict(json.loads(match[1])) if match is not None else {}
    except ValueError as error:
        raise ConfigImportError("corosync-conf", error=error) from None


def _add_stack_options(
    config: ImportedConfig, settings: StackSettings, conf: str | None, stored: Mapping[str, Any]
) -> ImportedConfig:
    """Add the Corosync and SBD settings and their import notes. A corosync.conf takes precedence if given."""
    members = list_members(config.cib) or ()
    settings.apply_tie_breaker(len(members))
    text = conf or settings.format_conf(members) or str(stored.get("corosync_conf", ""))
    if config.mode is not ImportMode.LIVE:
        unused = iter_setting_notes("corosync.unsupported", ["corosync.conf"] if text else [])
        return replace(config, notes=(*config.notes, *unused))
    sbd = stored.get("sbd", settings.sbd)
    try:
        options: dict[str, Any] = {} if sbd is None else {"sbd": validate_sbd_variables(sbd)}
    except ValueError as error:
        raise ConfigImportError("corosync-conf", error=error) from None
    skipped = [line for line in settings.unsupported if conf is None or "corosync.conf" not in line]
    notes = list(iter_setting_notes("corosync.unsupported", skipped))
    if text:
        options["corosync_conf"], conf_notes = import_corosync_conf(text, config.cib, config.dialect)
        notes += conf_notes
    if conf:
        key = "corosync.file"
    elif text:
        key = "corosync.pcs"
    else:
        key = "corosync"
    notes += iter_stack_notes(config.cib, config.dialect, options.get("corosync_conf", ""), options.get("sbd"), key)
    return replace(config, notes=(*config.notes, *notes), stack_options=options)


def _complete_nodes(cib: Cib, nodes: tuple[str, ...]) -> Cib:
    """Add the missing `nodes` to a CIB. Raise ConfigImportError if the CIB defines a node that is not in `nodes`."""
    defined = [node.get("uname") or "" for node in cib.nodes.all("node") if node.get("type") not in NON_MEMBER_TYPES]
    if missing := [name for name in defined if name not in nodes]:
        raise ConfigImportError("nodes", names=", ".join(missing))
    return crmsh.add_nodes(cib, tuple(name for name in nodes if name not in defined))


def _note_skipped_lines(key: str, tag: str, lines: tuple[str, ...]) -> ImportNote:
    """Create the note for input lines that were skipped."""
    return ImportNote(key, tag, tuple(mask_text(line)[:MAX_QUOTED_LENGTH] for line in lines), {"count": len(lines)})


def _validate_config(config_format: ConfigFormat, cib: Cib, notes: list[ImportNote], bare: bool) -> ImportedConfig:
    """Validate a CIB, mask its secrets and collect notes; `bare` means that the input had no comments or other text."""
    invalid = next(find_invalid_ids(cib.configuration), None)
    if invalid is not None:
        raise ConfigImportError("id", tag=invalid.tag, id=repr(invalid.id))
    original, (cib, secrets) = cib, mask_cib(cib)
    if secrets:
        notes.append(ImportNote("secrets", "nvpair", secrets, {"count": len(secrets)}))
        cib = recompute_digests(original, cib) if cib.status.children else cib
    comments = sum(1 for element in original.root.walk() if element.tag == COMMENT)
    if comments:
        notes.append(ImportNote("comments", fields={"count": comments}))
    sanitized = None if bare and not secrets else cib
    dialect = infer_dialect(cib)
    notes.append(ImportNote("dialect", "cib", fields={"dialect": dialect}))
    if dialect.applies_removed_defaults and not has_legacy_schema(cib) and has_removed_options(cib.configuration):
        # Text names no schema, and only that of its own release gives default-resource-stickiness an effect.
        cib = cib.with_root_attributes({"validate-with": SCHEMAS[dialect]})
    static = [*iter_static_notes(cib), *_check_limits(cib)]
    mode = ImportMode.STATIC if static else ImportMode.LIVE
    if static:
        mode_notes = [*static, *iter_status_notes(cib, live=False)]
        cib = _ensure_schedulable(cib)
    else:
        if unread := strip_cib(cib.with_section(cib.status.with_children(())))[1]:
            notes.append(ImportNote("unused-values", "id", unread))
        mode_notes = list(iter_live_notes(cib))
    return ImportedConfig(config_format, mode, cib, dialect, (*mode_notes, *iter_common_notes(cib), *notes), sanitized)


def _check_limits(cib: Cib) -> list[ImportNote]:
    """Return notes on sizes and node names that prevent simulation. Raise ConfigImportError for a huge CIB."""
    names = [node.get("uname") or "" for node in cib.nodes.all("node") if node.get("type") not in ("remote", "ping")]
    count = len(list_primitives(cib))
    if count > MAX_PRIMITIVES:
        raise ConfigImportError("primitives", count=count, most=MAX_PRIMITIVES)
    invalid = tuple(name for name in names if not is_host_name(name))
    notes = [ImportNote("static.names", "node", invalid)] if invalid else []
    if len(set(names)) != len(names):
        notes.append(
            ImportNote(
                "static.duplicate-nodes", "node", tuple(sorted({name for name in names if names.count(name) > 1}))
            )
        )
    if len(names) > MAX_NODES or count * len(names) > MAX_LIVE_SIZE:
        fields = {"nodes": len(names), "resources": count, "most": MAX_NODES, "product": MAX_LIVE_SIZE}
        notes.append(ImportNote("static.large", "node", (), fields))
    return notes


def _ensure_schedulable(cib: Cib) -> Cib:
    """Return the CIB with a status, after checking that the scheduler accepts it."""
    try:
        cib = cib if has_status(cib) else simulate_startup(cib)
        forecast_transition(cib)
        return cib
    except Unsupported:
        raise
    except CibError as error:
        raise ConfigImportError("xml", error=error) from None
