"""The catalog of unsafe settings, which Check, `Session.diagnose`, and ``hasim check`` share.

A hazard is a setting that works as documented, but removes a protection. Check reports the hazards that an answer adds,
`Session.diagnose` lists them last, and ``hasim check`` warns about those in a CIB.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from hasim.core.scheduler.working_set import WorkingSet
from hasim.explain.mistakes import dependencies, resources
from hasim.explain.mistakes.checks import Mistake
from hasim.explain.mistakes.cib_hazards import find_cib_hazards
from hasim.explain.mistakes.machine_hazards import find_machine_hazards
from hasim.i18n import format_list, translate
from hasim.simulator.stack.world import World

__all__ = ["find_hazards", "merge_hazards"]

_UNSAFE_MISTAKES = (
    resources.check_monitors,
    resources.check_duplicate_addresses,
    resources.check_cloned_addresses,
    resources.check_fence_targets,
    dependencies.check_shared_devices,
    dependencies.check_drbd_colocation,
)
"""The checks whose errors are also hazards. These are never intended, so they fail ``hasim check``."""


def find_hazards(cluster: WorkingSet | None, world: World | None = None) -> list[Mistake]:
    """Return the hazards of a scheduled cluster and, if `world` is given, of its machines."""
    found = []
    if cluster is not None:
        found += [*find_cib_hazards(cluster), *(error for check in _UNSAFE_MISTAKES for error in check(cluster))]
    if world is not None:
        found += find_machine_hazards(world, cluster)
    return list({hazard.key: hazard for hazard in found}.values())


def merge_hazards(hazards: Iterable[Mistake], lang: str) -> list[Mistake]:
    """Combine the hazards that differ only in their node, or in the resource that inherits a default."""
    groups: dict[tuple[str, ...], list[Mistake]] = {}
    for hazard in hazards:
        if hazard.is_default:
            fields = {**hazard.fields, "name": translate("hazard.heirs", lang)}
            groups[hazard.message, hazard.fields["other"]] = [replace(hazard, subject="rsc_defaults", fields=fields)]
            continue
        key = (hazard.message, hazard.subject, hazard.fields["other"]) if "nodes" in hazard.fields else (hazard.key,)
        groups.setdefault(key, []).append(hazard)
    return [
        replace(first, fields={**first.fields, "nodes": format_list([each.fields["nodes"] for each in group], lang)})
        if len(group) > 1
        else first
        for group in groups.values()
        for first in group[:1]
    ]
