"""The catalog of unsafe settings, which Check, `Session.diagnose`, and ``hasim check`` share.

A hazard is a setting that works as documented, but removes a protection. Check reports the hazards that an answer adds,
`Session.diagnose` lists them last, and ``hasim check`` warns about those in a CIB.
"""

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
    found: list[Mistake] = []
    if cluster is not None:
        found += find_cib_hazards(cluster)
        for check in _UNSAFE_MISTAKES:
            found += check(cluster)
    if world is not None:
        found += find_machine_hazards(world, cluster)
    return list({hazard.key: hazard for hazard in found}.values())


def merge_hazards(hazards: Iterable[Mistake], lang: str) -> list[Mistake]:
    """Combine the hazards that differ only in their node, or in the resource that inherits a default.

    The field "other" holds the detail that must be equal, such as the setting ``multiple-active=block``.
    """
    groups: dict[tuple[str, ...], list[Mistake]] = {}
    for hazard in hazards:
        if hazard.is_default:
            # One hazard about rsc_defaults stands for all resources that inherit the setting.
            fields = {**hazard.fields, "name": translate("hazard.heirs", lang)}
            groups[hazard.message, hazard.fields["other"]] = [replace(hazard, subject="rsc_defaults", fields=fields)]
        elif "nodes" in hazard.fields:
            key_without_node = hazard.message, hazard.subject, hazard.fields["other"]
            groups.setdefault(key_without_node, []).append(hazard)
        else:  # It stays on its own.
            groups.setdefault((hazard.key,), []).append(hazard)
    return [_merge_nodes(group, lang) for group in groups.values()]


def _merge_nodes(group: list[Mistake], lang: str) -> Mistake:
    """Return the first hazard of a group, with the nodes of all of them."""
    first = group[0]
    if len(group) == 1:
        return first
    nodes = format_list([hazard.fields["nodes"] for hazard in group], lang)
    return replace(first, fields={**first.fields, "nodes": nodes})
