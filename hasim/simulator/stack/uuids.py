"""UUIDs that are the same whenever a session is replayed."""

from hashlib import md5


def derive_uuid(seed: str) -> str:
    """Return a UUID that looks random (version 4), but depends only on `seed`."""
    digits = md5(seed.encode(), usedforsecurity=False).hexdigest()
    return f"{digits[:8]}-{digits[8:12]}-4{digits[13:16]}-a{digits[17:20]}-{digits[20:]}"
