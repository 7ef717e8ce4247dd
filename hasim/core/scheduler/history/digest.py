"""Compute digests of operation parameters, which are used to detect configuration changes.

Corresponds to `pe__calculate_digests` in Pacemaker.
"""

from collections.abc import Collection, Mapping
from hashlib import md5

from hasim.util.caching import cache_by_value

_EXCLUDED_ATTRIBUTES = frozenset({"id", "crm_feature_set", "op-digest", "on_node", "on_node_uuid", "pcmk_external_ip"})
_ESCAPES = str.maketrans(
    {"&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;", "\n": "&#x0A;", "\t": "&#x09;", "\r": "&#x0D;"}
)


def compute_parameter_digest(
    attributes: Mapping[str, str],
    *,
    recurring: bool = False,
    only: Collection[str] | None = None,
    without: Collection[str] = (),
) -> str:
    """Return the MD5 digest of the parameters in `attributes` (of an action or a resource), as hexadecimal text.

    Meta-attributes are excluded, except the timeout of a recurring operation. `only` selects the parameters for the
    restart digest, and `without` excludes the private parameters for the secure digest.

    >>> compute_parameter_digest({})
    'f2317cad3d54cec5d7d7aa7d0bf35cf8'
    """
    return _compute_digest(tuple(attributes.items()), recurring, None if only is None else tuple(only), tuple(without))


@cache_by_value(4096)
def _compute_digest(
    attributes: tuple[tuple[str, str], ...], recurring: bool, only: tuple[str, ...] | None, without: tuple[str, ...]
) -> str:
    """Compute a digest. Results are cached, because every scheduler run checks every recorded operation."""
    kept = sorted((name, value) for name, value in attributes if _is_digested(name, recurring) and name not in without)
    text = "".join(f' {name}="{value.translate(_ESCAPES)}"' for name, value in kept if only is None or name in only)
    # The text must match Pacemaker's byte for byte, including the leading space and the newline.
    return md5(f" <parameters{text}/>\n".encode(), usedforsecurity=False).hexdigest()


def _is_digested(name: str, recurring: bool) -> bool:
    if name.startswith("CRM_meta_"):
        return recurring and name == "CRM_meta_timeout"
    return name not in _EXCLUDED_ATTRIBUTES
