"""Keep secrets out of sessions and their exports.

An imported configuration keeps only the parameter values that the simulation reads. Typed input is free text, so its
secrets are detected by pattern and replaced when the session is exported.
"""

import re
from collections.abc import Callable, Collection, Mapping, Sequence
from itertools import count
from typing import Any, Final

from hasim.core.cib import Cib, Element
from hasim.core.cib.secrets import (
    MASK,
    Span,
    is_masked,
    list_rule_attributes,
    mask_cib,
    mask_text,
    replace_spans,
    rewrite_attributes,
)
from hasim.core.cib.value_parsing import parse_boolean
from hasim.core.errors import SessionError
from hasim.core.properties import NEWER_NAMES
from hasim.replay.files.digests import recompute_digests
from hasim.simulator.linux.accounts import compute_checksum, find_checksums, truncate_hashes
from hasim.simulator.linux.shell.command_secrets import find_command_secrets
from hasim.simulator.stack.agents.storage_prerequisites import PATH_PARAMETERS
from hasim.simulator.stack.fencing.stubs import HOST_PARAMETERS
from hasim.simulator.stack.support.settings import SETTINGS
from hasim.util.execution_budget import charge_work

LIST_PARAMETERS: Final = frozenset(HOST_PARAMETERS) | frozenset(
    {"host_list", "ping_targets", "directory", "device", "devices", "sbd_device", "adjust_master_score", "node_list"}
)
"""Parameters that the simulation reads and that can consist of several words."""
WORD_PARAMETERS: Final = PATH_PARAMETERS | frozenset(
    """
    ip ipaddr nic cidr_netmask netmask broadcast iflabel server addr port reconnect_interval statusurl httpd
    plug action priority type delay login_timeout power_wait random_sleep_range crashdump timeout_bypass
    name multiplier dampen attempts timeout failure_score pidfile state op_sleep fail_start_on email
    active_value inactive_value interface bond ping_maxfail notify_delay disable_timeout ssh secure
    startdelay stopdelay mondelay OCF_CHECK_LEVEL
    fstype force_clones force_unmount drbd_resource vgname volgrpname lvname vg_access_mode activation_mode tag
    activate_vgs exclusive
    fsid clientspec nfs_shared_infodir nfsv4_only wait_for_leasetime_on_stop source_host
    implementation iqn target_iqn lun path daemon allow_stonith_disabled force_stop image
    binary pid socket enable_creation unique_clone_address recovery_template
    pgport repuser master_ip
    bindir tmpdir pgdba rep_mode system_user SID InstanceName InstanceNumber START_PROFILE IS_ERS AUTOMATED_REGISTER
    """.split()  # noqa: SIM905
)
"""Parameters that the simulation reads and that consist of one word. The fencer also reads all ``pcmk_`` parameters."""
MAX_REPLAYS: Final = 40
"""The maximum number of replays used to find a masked session with the same outcome."""

_HARMLESS_VALUE: Final = re.compile(r"[+-]?\d{0,5}(ms|s|m|min|h)?|\d{1,3}(\.\d{1,3}){3}(/\d\d?)?")
"""Matches small numbers, durations, and IPv4 addresses.

Addresses stay unmasked because the simulated servers must avoid every address in the configuration.
"""
_REFERENCE: Final = re.compile(r"/(etc|root|home|var|usr|opt|srv|run|tmp)/[\w/.-]+|(\$\(|`)cat( [\w/.~-]+[)`])?|\$\d")
"""Matches a path, ``$(cat FILE)``, and ``$1``. Of an unquoted ``$(cat FILE)``, only the first word is found."""
_ASSIGNMENT: Final = re.compile(r"\b(\w++)=|\bread [^\n;|&]{0,200}?\b(\w++)(?= *+(?:[\n;|&<]|$))")
_SECRET_PATH: Final = re.compile(r"secret|(?<!/etc/)passw|token|\.(pw|pass)$")
_FREE_TEXT_ATTRIBUTES: Final = ("description", "options", "run-command")


def strip_cib(cib: Cib) -> tuple[Cib, tuple[str, ...]]:
    """Mask all secrets, descriptions, and values of parameters and settings that the simulation does not read.

    Parameters
    ----------
    cib : Cib
        A configuration, with or without a status.

    Returns
    -------
    Cib
        An equivalent CIB for the scheduler and the simulated agents. Masking does not affect which digests match.
    tuple of str
        The ids of the changed elements.
    """
    masked, secret_ids = mask_cib(cib)
    stripped, stripped_ids = rewrite_attributes(masked, _ValueMasker(cib, masked).mask_attribute)
    changed_ids = tuple(dict.fromkeys((*secret_ids, *stripped_ids)))
    if changed_ids and cib.status.children:
        stripped = recompute_digests(cib, stripped)
    return stripped, changed_ids


class _ValueMasker:
    """Masks the values in one CIB that the simulation does not read."""

    def __init__(self, cib: Cib, without_secrets: Cib) -> None:
        self._rule_attributes = list_rule_attributes(cib)
        self._node_names = {node.get("uname") for node in cib.nodes.children}
        self._varying_parameters = _list_varying_parameters(without_secrets)
        self._mask_numbers: dict[str, int] = {}

    def mask_attribute(self, element: Element, attribute: str, ancestors: tuple[str, ...]) -> str:
        """Return the value of an XML attribute as it may be stored. `ancestors` are the tags around the element."""
        value = element.attributes[attribute]
        if not value or is_masked(value):
            return value
        # Free text could contain anything. The "options" of a bundle's storage mapping are only mount options.
        if attribute in _FREE_TEXT_ATTRIBUTES and element.tag != "storage-mapping":
            return MASK
        if attribute != "value":
            return value
        # The recipient of an alert is kept only if it is plain, like a path or an email address.
        if element.tag == "recipient":
            return value if re.fullmatch(r"[\w./@+-]+", value) else MASK

        # Otherwise, only a name-value pair is masked, unless a rule reads it or it is a utilization.
        name = element.get("name") or ""
        if element.tag != "nvpair" or name in self._rule_attributes or "utilization" in ancestors:
            return value
        if "nodes" in ancestors or "status" in ancestors:
            # A later rule could read any node attribute, so keep its first word. Those with "#" are kept whole.
            return value if name.startswith("#") else _keep_first_word(value)
        return self._mask_option(name, value, is_parameter=ancestors[-1] == "instance_attributes")

    def _mask_option(self, name: str, value: str, *, is_parameter: bool) -> str:
        """Return the value of an agent's parameter, or of a setting, as it may be stored."""
        # Keep the parameters that the simulated agents read, and the settings that Pacemaker reads.
        if is_parameter:
            if name in LIST_PARAMETERS or name.startswith("pcmk_"):
                return value
            if name in WORD_PARAMETERS:
                return _keep_first_word(value)
        elif _is_setting(name) or value.upper().lstrip("+-") == "INFINITY":
            return value

        # Of the rest, keep only the values that reveal nothing.
        if value in self._node_names or _reveals_nothing(value):
            return value
        if name not in self._varying_parameters:
            return MASK
        # A rule can change this parameter, which restarts the resource, so different values need different masks.
        number = self._mask_numbers.setdefault(value, len(self._mask_numbers) + 1)  # Equal values share a number.
        return f"{MASK}{number}"


def is_public_parameter(name: str, value: str) -> bool:
    """Return whether an import keeps this value of an agent's parameter in any configuration."""
    if name in LIST_PARAMETERS or name.startswith("pcmk_"):
        return True
    return _keep_first_word(value) == value if name in WORD_PARAMETERS else _reveals_nothing(value)


def _reveals_nothing(value: str) -> bool:
    return parse_boolean(value) is not None or _HARMLESS_VALUE.fullmatch(value) is not None


def _is_setting(name: str) -> bool:
    """Return whether Pacemaker reads a cluster property or meta-attribute with this name."""
    name = name.replace("_", "-")
    known = (*SETTINGS.values(), NEWER_NAMES.values(), ("timestamp-format",))
    return name not in ("description", "notification-recipient") and any(name in names for names in known)


def _keep_first_word(value: str) -> str:
    words = value.split(maxsplit=1)
    return f"{words[0]} {MASK}" if len(words) > 1 else value


def _list_varying_parameters(cib: Cib) -> set[str]:
    """Return the parameters that rules can change. They need distinct masks because a change causes a restart."""
    blocks = (block for block in cib.configuration.walk() if block.tag == "instance_attributes" and block.all("rule"))
    return {pair.get("name") or "" for block in blocks for pair in block.all("nvpair")}


def mask_header(header: Mapping[str, Any], *, for_export: bool = False) -> dict[str, Any]:
    """Mask the configuration in an imported cluster's header. With `for_export`, other scenarios are masked too."""
    result = dict(header)
    is_imported = result.get("scenario") == "own"
    is_exercise = "exercise" in result  # An exercise is recognized by its header, which must not change.
    needs_masking = is_imported or (for_export and not is_exercise)
    if not needs_masking:
        return result
    if isinstance(result.get("cib"), str):
        original = Cib.parse(result["cib"])
        cib, _ = strip_cib(original) if is_imported else mask_cib(original)
        if cib.root is not original.root:
            result["cib"] = cib.text()
    if isinstance(result.get("configure"), str):
        result["configure"] = mask_text(result["configure"])
    return result


def mask_inputs(
    inputs: Sequence[dict[str, Any]], count_equivalent: Callable[[list[Any]], int], public: Collection[str]
) -> list[Any]:
    """Replace the secrets in typed commands, replies and files with ``REDACTED1``, ``REDACTED2`` and so on.

    Parameters
    ----------
    inputs : sequence of dict
        The inputs as JSON objects.
    count_equivalent : callable
        Replays a list of inputs, and counts those before the first one whose outcome is not the original one.
    public : collection of str
        The passwords that belong to the scenario. They are no secrets.

    Returns
    -------
    list of dict
        The masked inputs. Equal secrets share a placeholder. Unlike asterisks, placeholders are safe in the shell.

    Raises
    ------
    SessionError
        If the outcome depends on a secret.
    """
    inputs = _map_texts(inputs, truncate_hashes)
    spans_by_text = _locate_secrets(inputs)
    values = [value for value in _list_secrets(spans_by_text) if value not in public]
    if not values:
        return list(inputs)
    checksums = {checksum for text in spans_by_text for checksum in find_checksums(text)}
    placeholders = _choose_placeholders(values, checksums)

    def apply(repeated: Collection[str]) -> list[Any]:
        """Mask all secrets where they look like one, and the `repeated` ones everywhere else, too."""
        pattern = _compile_words(repeated)

        def mask(text: str) -> str:
            charge_work(len(repeated) * len(text) // 100)
            text = replace_spans(text, spans_by_text[text], lambda value: placeholders.get(value, value))
            return pattern.sub(lambda word: placeholders[word[0]], text) if repeated else text

        return _map_texts(inputs, mask)

    # An ordinary word has other meanings elsewhere, so it is masked there only if that takes the replay further.
    repeated = [value for value in values if not _is_ordinary_word(value)]
    untried = [value for value in values if _is_ordinary_word(value)]
    masked = apply(repeated)
    reached = count_equivalent(masked)
    for _ in range(MAX_REPLAYS):
        if reached == len(inputs) or not untried:
            break
        word = untried.pop(0)
        candidate = apply([*repeated, word])
        if candidate != masked and (further := count_equivalent(candidate)) > reached:
            masked, reached = candidate, further
            repeated.append(word)
            untried = [value for value in values if value not in repeated]
    if reached < len(inputs):
        problem = f"the result of input {reached + 1} depends on a value that looks like a password"
        raise SessionError(f"{problem}; share the session file instead")
    return masked


def _list_secrets(spans_by_text: Mapping[str, list[Span]]) -> list[str]:
    """List the distinct values of the spans in order, except those that only refer to a secret."""
    variables = {match[1] or match[2] for text in spans_by_text for match in _ASSIGNMENT.finditer(text)}
    found = dict.fromkeys(text[start:end] for text, spans in spans_by_text.items() for start, end in spans)
    return [value for value in found if not _is_reference(value, variables)]


def _is_reference(value: str, variables: Collection[str]) -> bool:
    """Return whether a value only names the file or the assigned shell variable that holds a secret."""
    variable = re.fullmatch(r"\$\{?(\w+)\}?", value)
    return _REFERENCE.fullmatch(value) is not None or (variable is not None and variable[1] in variables)


def _is_ordinary_word(value: str) -> bool:
    """Return whether a value is short, a lowercase word such as "hacluster", or a path."""
    return len(value) < 6 or re.fullmatch(r"[a-z]+|/.*", value) is not None


def _compile_words(values: Collection[str]) -> re.Pattern[str]:
    """Return a pattern for the values, where they are not part of a longer word. It prefers the longest value."""
    alternatives = "|".join(map(re.escape, sorted(values, key=len, reverse=True)))
    return re.compile(rf"(?:(?<![A-Za-z0-9])|(?<=\\n))(?:{alternatives})(?![A-Za-z0-9])")


def _locate_secrets(inputs: Sequence[dict[str, Any]]) -> dict[str, list[Span]]:
    """Return the spans of the secrets in each text of the inputs."""
    found: dict[str, list[Span]] = {}

    def search_text(text: str) -> None:
        found[text] = find_command_secrets(text)

    _map_texts(inputs, search_text)

    for row in inputs:
        written_path = "" if "run" in row else str(row.get("write", ""))
        if not _SECRET_PATH.search(written_path):
            continue
        # If a file with a name such as "db.pass" has a single line, that whole line is the secret.
        content = row.get("text", "")
        only_line = re.fullmatch(r"\s*+(.++)\s*+", content)  # Possessive, so that it never backtracks.
        if only_line:
            found[content] = [] if is_masked(only_line[1]) else [only_line.span(1)]
    return found


def _choose_placeholders(values: Sequence[str], checksums: Collection[str]) -> dict[str, str]:
    """Number the secrets so that each placeholder matches the same password checksums as its secret.

    A password from a hidden prompt is saved as a checksum, which a later ``-p PASSWORD`` has to match.
    """

    def find_match(password: str) -> str:
        """Return the checksum of a password if it is one of `checksums`, or else ""."""
        checksum = compute_checksum(password)
        return checksum if checksum in checksums else ""

    # A checksum has only one byte, so counting up soon finds a name that matches.
    names = (f"REDACTED{number}" for number in count(1))
    placeholders = {}
    for value in values:
        wanted = find_match(value)
        placeholders[value] = next(name for name in names if find_match(name) == wanted)
    return placeholders


def _map_texts(inputs: Sequence[dict[str, Any]], convert: Callable[[str], Any]) -> list[Any]:
    """Return the inputs with `convert` applied to every command, reply, and file content."""

    def visit(value: Any) -> Any:
        if isinstance(value, dict):
            return {key: visit(item) for key, item in value.items()}
        if isinstance(value, list):
            return [visit(item) for item in value]
        return convert(value)

    converted = []
    for row in inputs:
        text_keys: tuple[str, ...] = ()
        if "run" in row:
            text_keys = ("run", "typed")  # The command line, and the replies to its prompts.
        elif "write" in row:
            text_keys = ("text",)
        converted.append({key: visit(value) if key in text_keys else value for key, value in row.items()})
    return converted
