"""Deprecation warnings (errors in 0.12) for using `pcs resource` on fence devices or `pcs stonith` on resources."""

from collections.abc import Sequence

from hasim.core.scheduler.unpack.resources import RESOURCE_TAGS
from hasim.simulator.tools.pcs.invocation import Invocation
from hasim.simulator.tools.pcs.lookup import find_resource
from hasim.simulator.tools.pcs.releases import PcsRelease


def warn_about_stonith(run: Invocation, ids: Sequence[str], instead: str = "") -> None:
    """Print a deprecation warning if any ID is a fence device. `instead` is the command to suggest."""
    resources = [find_resource(run.cib, id, "primitive") for id in ids]
    if any(resource is not None and resource.get("class") == "stonith" for resource in resources):
        _report(run, "stonith resources", instead)


def warn_about_resource(run: Invocation, ids: Sequence[str], instead: str = "") -> None:
    """Write a deprecation warning if one of the ids belongs to a resource that is not a fence device."""
    resources = [find_resource(run.cib, id, *RESOURCE_TAGS) for id in ids]
    if any(resource is not None and resource.get("class") != "stonith" for resource in resources):
        _report(run, "resources", instead)


def _report(run: Invocation, kind: str, instead: str) -> None:
    more = f" Please use '{instead}' instead." if instead else ""
    if run.release is PcsRelease.V0_12:
        run.abort(f"This command does not accept {kind}.{more}")
    warn_about_ability(run, kind, more)


def warn_about_ability(run: Invocation, kind: str, more: str = "") -> None:
    """Warn that a future release will not accept arguments of this kind."""
    run.warn_deprecated(
        f"Ability of this command to accept {kind} is deprecated and will be removed in a future release.{more}"
    )
