"""User accounts and their passwords, stored in a machine's /etc/passwd, /etc/group and /etc/shadow."""

from __future__ import annotations

import re
from hashlib import sha256
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from hasim.simulator.linux.machine import Machine

PASSWD, GROUP, SHADOW = "/etc/passwd", "/etc/group", "/etc/shadow"
_ANY_PASSWORD = "$hasim$any"


def read_table(machine: Machine, path: str) -> dict[str, list[str]]:
    """Return the colon-separated fields of each line of an account file, keyed by the first field."""
    text = machine.files.read(path) if machine.files.is_file(path) else ""
    return {fields[0]: fields for fields in (line.split(":") for line in text.splitlines() if line)}


def with_entry(machine: Machine, path: str, name: str, fields: list[str] | None, now: float = 0.0) -> Machine:
    """Return a copy with a line of an account file added or replaced, or removed if ``fields`` is None."""
    rows = {**read_table(machine, path), name: fields}
    text = "".join(":".join(row) + "\n" for row in rows.values() if row)
    return machine.with_file(path, text, now=now, mode=0o600 if path == SHADOW else 0o644)


def with_password(machine: Machine, user: str, password: str | None, now: float = 0.0) -> Machine:
    """Return a copy with a user's password set.

    ``None`` means that no password could be entered, as in a notebook cell. Every password then matches.
    """
    digest = _ANY_PASSWORD if password is None else _hash_password(password)
    return with_entry(machine, SHADOW, user, [user, digest, "", "0", "99999", "7", "", "", ""], now)


def check_password(machine: Machine, user: str, password: str | None) -> bool:
    """Return whether a user can log in to a machine with a password.

    Parameters
    ----------
    machine : Machine
        The machine that has the account.
    user : str
        The name of the account.
    password : str or None
        The password, or None if it could not be asked for. None matches any password that has been set.

    Returns
    -------
    bool
        False if the user does not exist, has no password yet or has a different one.
    """
    stored = read_table(machine, SHADOW).get(user, [])[1:2]
    if user not in read_table(machine, PASSWD) or not stored or not stored[0].startswith("$"):
        return False
    if password is None or stored[0] == _ANY_PASSWORD:
        return True
    given = _hash_password(password)
    return given.startswith(stored[0]) or stored[0].startswith(given)


def mask_password(password: str, index: int = 0) -> str:
    """Return the placeholder that a session saves for a password typed at a prompt.

    It keeps one byte of the password's hash. That catches almost every typing mistake and cannot identify the
    password. `index` distinguishes the passwords of one command.

    >>> mask_password("secret")
    '********2b'
    """
    return "*" * (8 + index) + compute_checksum(password)


def compute_checksum(password: str) -> str:
    """Return the first byte of a password's hash as two hexadecimal digits."""
    return _hash_password(password).removeprefix("$hasim$")[:2]


def truncate_hashes(text: str) -> str:
    """Truncate the password hashes in a text, such as /etc/shadow, to checksums that still match the passwords."""
    return re.sub(r"(\$hasim\$[0-9a-f]{2})[0-9a-f]+", r"\1", text)


def find_checksums(text: str) -> list[str]:
    """Return the checksums that `mask_password` and `truncate_hashes` have left in a text."""
    return re.findall(r"(?:\*{8}|\$hasim\$)([0-9a-f]{2})\b", text)


def _hash_password(password: str) -> str:
    """Return the hash of a password. For a masked password, return only the known prefix of the hash."""
    if masked := re.fullmatch(r"\*{8,}([0-9a-f]{2})?", password):
        return "$hasim$" + (masked[1] or "")
    return "$hasim$" + sha256(password.encode(errors="replace")).hexdigest()
