"""Encoding of a session as a short text for URLs and email: ``hasim1.DATA.CHECK``.

DATA is the session file, deflated with a preset dictionary and encoded as URL-safe base64. CHECK is its CRC-32.
The number is the format version; changing the dictionary requires a new version.
"""

import json
import re
import zlib
from base64 import urlsafe_b64decode, urlsafe_b64encode
from typing import Final

from hasim.core.errors import SessionError
from hasim.replay.log.inputs import CHECKSUM_KEY, parse_session_file

VERSION: Final = 1
MAX_CHARACTERS: Final = 8_000
"""The maximum length of a link; longer ones do not work in every browser and mail program."""
MAX_BYTES: Final = 512 * 1024
"""The maximum size of a decompressed session, as a protection against malicious links."""

_DICTIONARY: Final = (
    b'"nodes":["node1","node2","node3"],"start":"2026-05-03T09:00:00","timezone":"Asia/Tokyo",'
    b'"fault":"unreachable","node":"node1","host":"192.168.0.1"\n{"fault":"reachable","fault":"host-down","host-up",'
    b'"fault":"cut","between":["node1","node2"]}\n{"fault":"heal","between":["node2","node1"]}\n'
    b'"fault":"unplug","node":"node1"}\n{"fault":"plug","node":"node2"}\n'
    b'"write":"/etc/corosync/corosync.conf","text":"systemctl start pacemaker","run":"systemctl stop corosync"'
    b"property no-quorum-policy=ignore stonith-enabled=false\\nrsc_defaults resource-stickiness=INFINITY "
    b"migration-threshold=3\\nprimitive vip ocf:heartbeat:IPaddr2 params ip=192.168.0.203 nic=ens33 cidr_netmask=24 op "
    b"monitor interval=10s timeout=20s\\nprimitive httpd ocf:heartbeat:apache params configfile=/etc/httpd/conf/"
    b"httpd.conf\\ngroup web vip httpd\\nclone clone_ping ping\\nlocation colocation order inf: Mandatory: "
    b"crm configure show crm node standby crm node online crm resource cleanup crm resource move crm resource unmove "
    b"crm resource clear cibadmin -Q crm_mon -1rAf crm_mon -Afr1 crm_resource --resource pcs resource pcs constraint "
    b'"lang":"ja"}\n"lang":"en"}\n{"hasim":1,"scenario":"own","cib":"{"hasim":1,"scenario":"bare","dialect":"1.1",'
    b'{"hasim":1,"scenario":"two-servers","dialect":"2.1","configure":"{"hasim":1,"scenario":"tutorial"'
    b'{"wait":60}\n{"at":"node2","run":"kill -9 $(cat /var/run/httpd/httpd.pid)"}\n{"settle":true}\n'
    b'{"fault":"power-on","node":"node2"}\n{"settle":true}\n{"fault":"power-off","node":"node1"}\n{"settle":true}\n'
    b'{"at":"node1","run":"crm resource cleanup httpd"}\n{"settle":true}\n{"at":"node1","run":"crm '
)

_LINK_PATTERN: Final = re.compile(r"hasim(\d+)\.([\w-]+)\.([\w-]{6})(?![\w-])", re.ASCII)
_PREFIX_PATTERN: Final = re.compile(r"hasim\d+\.", re.ASCII)
_START_PATTERN: Final = re.compile(r"(https?://\S*(#|=|%3D))?hasim\d+\.", re.ASCII)


class LinkError(SessionError):
    """A link is invalid, or a session is too large for a link."""


def is_link(text: str) -> bool:
    """Return whether a string is an encoded session or a URL with one, even if it is truncated."""
    return _START_PATTERN.match(text.strip()) is not None


def encode_link(session_file: str) -> str:
    """Encode the text of a session file. Raises LinkError if the result is too long."""
    header, rows = parse_session_file(session_file)
    inputs = [row for _, row in rows]
    for row in inputs[:-1]:  # To save space, only the last input keeps its checksum.
        row.pop(CHECKSUM_KEY, None)
    lines = [json.dumps(row, ensure_ascii=False, separators=(",", ":")) + "\n" for row in (header, *inputs)]
    compact = "".join(lines).encode()
    # A negative `wbits` omits zlib's own header and checksum.
    compressor = zlib.compressobj(level=9, wbits=-zlib.MAX_WBITS, memLevel=9, zdict=_DICTIONARY)
    data = compressor.compress(compact) + compressor.flush()
    text = f"hasim{VERSION}.{_encode_base64(data)}.{_compute_checksum(data)}"
    if len(text) > MAX_CHARACTERS or len(compact) > MAX_BYTES:
        raise LinkError(
            f"this session is too large for a link ({len(text)} characters; the limit is {MAX_CHARACTERS}); "
            "share the session file instead"
        )
    return text


def decode_link(text: str) -> str:
    """Find a link in a string and return the decoded session file. Raises LinkError."""
    unwrapped = re.sub(r"\s+", "", text[: 4 * MAX_CHARACTERS])  # An email client may have wrapped the link.
    unwrapped_match = _LINK_PATTERN.search(unwrapped)
    match = _LINK_PATTERN.search(text) or unwrapped_match
    if match is None:
        if _PREFIX_PATTERN.search(text):
            raise LinkError("the link is truncated; copy the whole link and try again")
        raise LinkError('this is not a session link: it has no part of the form "hasim1.DATA.CHECK"')
    data = _decode_payload(match)
    if data is None and unwrapped_match:
        data = _decode_payload(unwrapped_match)
    if data is None:
        raise LinkError("the link was changed or truncated: its checksum is wrong")
    return _inflate(data)


def _decode_payload(match: re.Match[str]) -> bytes | None:
    """Return the compressed data, or None if it is corrupt. Raises LinkError for a wrong version or length."""
    version, body, checksum = match.groups()
    if version != str(VERSION):
        raise LinkError(f"the link has version {version[:9]}, but this version of hasim reads version {VERSION}")
    if len(match[0]) > MAX_CHARACTERS:
        raise LinkError(f"the link is longer than {MAX_CHARACTERS} characters")
    try:
        padding = "=" * (-len(body) % 4)
        data = urlsafe_b64decode(body + padding)
    except ValueError:
        return None
    return data if _compute_checksum(data) == checksum else None


def _inflate(data: bytes) -> str:
    """Return the decompressed text. Raises LinkError if it is damaged or too large."""
    decompressor = zlib.decompressobj(-zlib.MAX_WBITS, zdict=_DICTIONARY)
    try:
        content = decompressor.decompress(data, MAX_BYTES)
    except zlib.error:
        raise LinkError("the link's content is damaged") from None
    if not decompressor.eof:
        # Input is left over only if decompression stopped at the size limit.
        size = f"more than {MAX_BYTES // 1024} KiB" if decompressor.unconsumed_tail else "an incomplete text"
        raise LinkError(f"the link is too large to open: it unpacks to {size}")
    try:
        return content.decode()
    except UnicodeDecodeError:
        raise LinkError("the link's content is not text") from None


def _encode_base64(data: bytes) -> str:
    return urlsafe_b64encode(data).decode().rstrip("=")


def _compute_checksum(data: bytes) -> str:
    return _encode_base64(zlib.crc32(data).to_bytes(4, "big"))
