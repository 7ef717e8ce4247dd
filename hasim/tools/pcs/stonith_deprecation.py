"""Deprecation warnings for `pcs resource` commands used on fence devices, and `pcs stonith` ones on resources."""

from __future__ import annotations

from collections.abc import Sequence

from hasim.pacemaker.scheduler.unpack.resources import RESOURCE_TAGS
from hasim.tools.pcs.invocation import Invocation
from hasim.tools.pcs.lookup import find_resource


def warn_about_stonith(run: Invocation, ids: Sequence[str], instead: str = "") -> None:
    """Write a deprecation warning if one of the ids belongs to a fence device; `instead` is the right command."""
    resources = [find_resource(run.cib, id, "primitive") for id in ids]
    if any(resource is not None and resource.get("class") == "stonith" for resource in resources):
        more = f" Please use '{instead}' instead." if instead else ""
        run.warn_deprecated(
            "Ability of this command to accept stonith resources is deprecated and will be removed in a future release."
            + more
        )


def warn_about_resource(run: Invocation, ids: Sequence[str], instead: str = "") -> None:
    """Write a deprecation warning if one of the ids belongs to a resource that is not a fence device."""
    resources = [find_resource(run.cib, id, *RESOURCE_TAGS) for id in ids]
    if any(resource is not None and resource.get("class") != "stonith" for resource in resources):
        more = f" Please use '{instead}' instead." if instead else ""
        run.warn_deprecated(
            "Ability of this command to accept resources is deprecated and will be removed in a future release." + more
        )
