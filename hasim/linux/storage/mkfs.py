"""Creation of file systems."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from typing import TYPE_CHECKING

from hasim.linux.storage.device_paths import get_volume_key
from hasim.linux.storage.disks import Volume

if TYPE_CHECKING:
    from hasim.linux.mutable_world import MutableWorld


def make_uuid(seed: str) -> str:
    """Return a deterministic UUID."""
    digits = hashlib.sha256(seed.encode()).hexdigest()
    return f"{digits[:8]}-{digits[8:12]}-{digits[12:16]}-{digits[16:20]}-{digits[20:32]}"


def format_device(
    stage: MutableWorld,
    node: str,
    device: str,
    fstype: str,
    *,
    label: str = "",
    options: Mapping[str, str] | None = None,
) -> str:
    """Create an empty file system on a device and return its UUID."""
    key = get_volume_key(stage, node, device)
    uuid = make_uuid(f"{key}|{fstype}|{stage.time}")
    stage.storage = stage.storage.with_volume(key, Volume(fstype, uuid, label, options=options or {}))
    return uuid
