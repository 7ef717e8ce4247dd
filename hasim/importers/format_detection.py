"""Decode the input and detect its configuration format."""

import re
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from hasim.core.cib.compression import DecompressionLimitError, decompress
from hasim.importers.crmsh import extract_statements, strip_mail_quotes
from hasim.importers.errors import ConfigImportError
from hasim.importers.pcs_commands import extract_script
from hasim.importers.pcs_config import RESOURCE_LINE
from hasim.importers.status_text import split_status
from hasim.replay.files.share_link import is_link
from hasim.util.decoding import DecodedText, UnknownEncodingError, decode_bytes

MAX_BYTES: Final = 8 * 1024 * 1024
"""The input size limit, which is over ten times a CIB with hundreds of resources on dozens of nodes."""


class ConfigFormat(StrEnum):
    """The supported input formats."""

    CIB = "cib"
    CRM = "crm"
    SCRIPT = "script"
    PCS = "pcs"


@dataclass(frozen=True, slots=True)
class DetectedConfig:
    """A configuration extracted from its surrounding text. `status` and `dropped` hold the discarded parts."""

    format: ConfigFormat
    text: str
    status: str = ""
    dropped: tuple[str, ...] = ()


_ARCHIVE_SIGNATURES: Final = (b"PK\x03\x04", b"\xfd7zXZ", b"7z\xbc\xaf", b"\x28\xb5\x2f\xfd")
_UNSUPPORTED_FORMATS: Final = (
    ("session", r'\s*\{\s*"hasim"\s*:'),
    ("html", r"\s*(<!doctype\s+html|<html[\s>])"),
    ("json", r'\s*[\[{]\s*["\[{\]}]'),
    ("corosync", r"(?m)^[^\S\n]*(totem|nodelist|quorum|logging)\s*\{"),
    ("pcs", r"(?m)^(Cluster Name:|Corosync Nodes:|Pacemaker Nodes:|Resources:\s*$|Fencing Levels:|Stonith Devices:)"),
    ("email", r"(?m)^(From|Received|Message-ID): "),
)
_XML: Final = re.compile(r"<\?xml|<(cib|configuration|resources)[\s>/]|^\s*<", re.ASCII)
_DOCTYPE: Final = re.compile(r"<!(DOCTYPE|ENTITY)", re.IGNORECASE)


def decode_text(data: str | bytes) -> DecodedText:
    """Decode the input and normalize its line endings. Raise ConfigImportError if it is empty, binary or too large."""
    if isinstance(data, bytes):
        data = _decompress(data)
    if len(data) > MAX_BYTES:
        raise ConfigImportError("large", size=f"{len(data) / 2**20:.1f}", most=MAX_BYTES // 2**20)
    text, encoding = DecodedText(data) if isinstance(data, str) else _decode_bytes(data)
    text = text.removeprefix("\ufeff").replace("\r\n", "\n").replace("\r", "\n").replace("\xa0", " ")
    if "\0" in text:
        raise ConfigImportError("binary")
    if not text.strip():
        raise ConfigImportError("empty")
    return DecodedText(text, encoding)


def _decompress(data: bytes) -> bytes:
    """Decompress the data if necessary. Raise ConfigImportError if it is too large or corrupt."""
    try:
        return decompress(data, MAX_BYTES)
    except DecompressionLimitError:
        raise ConfigImportError("large", size=f"> {MAX_BYTES // 2**20}", most=MAX_BYTES // 2**20) from None
    except ValueError:
        raise ConfigImportError("compression") from None


def _decode_bytes(data: bytes) -> DecodedText:
    if data.startswith(b"%PDF"):
        raise ConfigImportError("pdf")
    if data.startswith(_ARCHIVE_SIGNATURES):
        raise ConfigImportError("compression")
    try:
        return decode_bytes(data)
    except UnknownEncodingError:
        raise ConfigImportError("binary" if b"\0" in data else "encoding") from None


def detect_format(data: str | bytes) -> DetectedConfig:
    """Detect the format and extract the configuration.

    Raise ConfigImportError if the format is unsupported. The message names the format if it is recognized.
    """
    text = decode_text(data).text
    if text.lstrip().startswith("%PDF"):
        raise ConfigImportError("pdf")
    if is_link(text):
        raise ConfigImportError("link")
    text = strip_mail_quotes(text)
    xml = _extract_xml(text)
    if xml is not None:
        return DetectedConfig(ConfigFormat.CIB, xml)
    status, text = split_status(re.sub(r"(?m)^```\w*$", "", text))
    if RESOURCE_LINE.search(text):
        return DetectedConfig(ConfigFormat.PCS, text, status)
    script = extract_script(text)
    if script is not None:
        return DetectedConfig(ConfigFormat.SCRIPT, script, status)
    statements = extract_statements(text)
    if statements.lines:
        return DetectedConfig(ConfigFormat.CRM, "\n".join(statements.lines) + "\n", status, statements.dropped)
    raise ConfigImportError(_name_unsupported_format(text) or ("status" if status else "unknown"))


def _name_unsupported_format(text: str) -> str:
    for name, pattern in _UNSUPPORTED_FORMATS:
        if re.match(pattern, text, re.I) or (pattern.startswith("(?m)") and re.search(pattern, text)):
            return name
    return ""


def _extract_xml(text: str) -> str | None:
    """Return the XML document in a text without surrounding prompts, or None."""
    begin = _XML.search(text)
    if begin is None or re.match(r"\s*(<!doctype\s+html|<html[\s>])", text, re.I):
        return None
    if _DOCTYPE.search(text):
        raise ConfigImportError("doctype")
    body = text[begin.start() :].lstrip()
    end = body.rfind(">")
    return body[: end + 1] if end >= 0 else body
