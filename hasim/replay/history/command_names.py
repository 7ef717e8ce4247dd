"""The label of a typed command: a verb followed by its targets.

A command gets the verb of its effect, such as "move", whichever tool made it. Without such an effect, it is a chore
such as "install", or else is named by its program and subcommand.
"""

from collections.abc import Sequence
from functools import partial
from typing import Final

from hasim.core.cib import Cib
from hasim.replay.history.chores import find_chore
from hasim.replay.history.config_effects import find_config_changes
from hasim.replay.history.effects import Effect
from hasim.replay.history.kinds import EffectCategory, EffectKind
from hasim.replay.history.record_fields import is_requested_by_cluster, strip_instance_number
from hasim.replay.history.step_effects import list_effects
from hasim.replay.log.admin_node import read_resources
from hasim.replay.log.steps import Step
from hasim.replay.log.verbs import get_verb_specs
from hasim.simulator.engine import EventRecord
from hasim.simulator.linux.process import CONT, STOP
from hasim.simulator.stack import World
from hasim.simulator.stack.status import records
from hasim.simulator.stack.status.cluster_status import get_current_cib
from hasim.simulator.tools.runtime.program_runs import ProgramRun

_SIGNAL_COMMANDS: Final = ("kill", "killall", "pkill", "systemctl kill")
_KILL_COMMANDS: Final = (*_SIGNAL_COMMANDS, "rm", "ip address")
"""The commands that the Kill button uses. They are labeled as a kill if they take down a resource."""
_SIGNAL_VERBS: Final = {STOP: "freeze", CONT: "resume"}
_MACHINE_CATEGORIES: Final[tuple[EffectCategory, ...]] = (
    "interface",
    "killed",
    "machine",
    "packages",
    "quorum",
    "service",
    "software",
)
"""The categories of the effects that are not changes to the configuration."""
_MAX_VICTIMS: Final = 3
_MAX_COMMAND_CHARACTERS: Final = 20
"""The length above which a label omits the second word of a subcommand."""
_HISTORY_OPTIONS: Final = {
    "cleanup": {"--cleanup", "-C"},
    "refresh": {"--refresh", "-R", "--reprobe", "-P"},
    "report-failure": {"--fail", "-F"},
}
"""The options of crm_resource that ask for each verb."""
_CLUSTER_UNITS: Final = frozenset({"cluster", "corosync", "pacemaker"})
_MAINTENANCE_VERBS: Final[dict[EffectKind, str]] = {
    "maintenance.on": "maintenance-on",
    "maintenance.off": "maintenance-off",
    "node.maintenance.on": "maintenance-on",
    "node.maintenance.off": "maintenance-off",
}
_CONSTRAINT_ENDS: Final = ("rsc", "with-rsc", "first", "then", "node")


def name_command(before: World, step: Step, programs: Sequence[ProgramRun], victims: Sequence[str]) -> Sequence[str]:
    """Return the verb and targets of a typed command line, such as ``("kill", "httpd")``.

    `programs` are those that changed something, and `victims` are the resources that they took down.
    """
    label = _name_takedown(before, programs, step.records, victims)
    if label:
        return label
    others = [program for program in programs if find_chore(program) != "edit" or program.is_cluster_wide]
    if not others:
        return "edit", *victims
    last = others[-1]
    (effects,) = list_effects(before, [step])
    label = _name_typed(before, last) or _name_cluster_control(last, effects)
    if not label and any(program.is_cluster_wide for program in programs):
        label = _name_change(before, last, effects, get_current_cib(before), get_current_cib(step.world))
        label = label or _name_history_change(before, last, step.records)
    return label or _name_by_command(before, last, victims)


def name_program(before: World, step: Step, program: ProgramRun) -> Sequence[str]:
    """Return the verb and targets of one of several programs in a command line, or of one that was refused."""
    if program.command in _SIGNAL_COMMANDS:
        verb = next((_SIGNAL_VERBS.get(signal.number, "kill") for signal in program.signals), "kill")
        named = [word for word in program.resolved.operands if word in read_resources(before)]
        return verb, *(list_victims([program]) or named), program.node
    if not program.has_intervened:  # It has no effect to go by.
        *levels, last_word = program.resolved.path[:3]
        is_verb = not {"resource", "node"}.isdisjoint(levels) and last_word in get_verb_specs()
        return last_word if is_verb else program.command, *_list_operands(before, program)

    own_records = [record for record in step.records if program.start <= record.time / 1000 <= program.end]
    victims = list_victims([program])
    (effects,) = list_effects(before, [step])
    label = _name_takedown(before, [program], own_records, victims) or _name_typed(before, program)
    label = label or _name_cluster_control(program, effects)
    old, new = program.old_cib, program.new_cib
    if not label and program.is_cluster_wide and old and new:
        label = _name_change(before, program, find_config_changes(old, new, partial(Effect)), old, new)
        label = label or _name_history_change(before, program, own_records)
    return label or _name_by_command(before, program, victims)


def _name_takedown(
    before: World, programs: Sequence[ProgramRun], events: Sequence[EventRecord], victims: Sequence[str]
) -> Sequence[str]:
    """Return the verb and targets of programs that took down a process, a resource, or a node, or ()."""
    label = _name_signal(before, programs, events, victims)
    if label:
        return label
    if victims and any(program.signals or program.command in _KILL_COMMANDS for program in programs):
        return "kill", *victims
    return _name_node_loss(events)


def _name_typed(before: World, program: ProgramRun) -> Sequence[str]:
    """Return the verb and targets of a command that tells its verb by itself, as "poweroff" does, or ()."""
    for verb in get_verb_specs().values():
        if program.command in verb.typed:
            return verb.name, *_list_operands(before, program)
    return ()


def _name_by_command(before: World, program: ProgramRun, victims: Sequence[str]) -> Sequence[str]:
    """Return the verb of a chore, or else the command. Its targets are the resources that it took down, if any."""
    verb = find_chore(program)
    if not verb and program.is_cluster_wide and program.old_cib is not program.new_cib:
        verb = "configure"
    if not verb:
        verb = " ".join(program.resolved.path[:3])
        if len(verb) > _MAX_COMMAND_CHARACTERS:
            verb = " ".join(program.resolved.path[:2])
    if victims:
        return verb, *victims
    if verb == "edit" and program.is_cluster_wide:  # The resources that it names are only those of a file.
        return verb, program.node
    if program.name == "systemctl":
        units = [name.removesuffix(".service") for name in program.resolved.operands]
        return verb, *units[:1], program.node
    return verb, *_list_operands(before, program)


def _list_operands(before: World, program: ProgramRun) -> list[str]:
    """Return the resources and nodes that a cluster tool was given, or the node of any other program."""
    if not program.is_cluster_wide:
        return [program.node]
    names = {*read_resources(before), *before.machines}
    values = [argument.removeprefix("node=") for argument in program.arguments]
    return [value for value in values if value in names]


def _name_signal(
    before: World, programs: Sequence[ProgramRun], events: Sequence[EventRecord], victims: Sequence[str]
) -> Sequence[str]:
    """Return the verb and targets of a signal to a process, or () if there was none or it killed resources."""
    sent = [(signal, program.node) for program in programs for signal in program.signals]
    kill = next((record for record in events if isinstance(record, records.KillRecord)), None)
    if not sent or (kill and victims and not kill.is_cluster_daemon):
        return ()  # The caller names the killed resources instead of the process.
    signal, node = sent[0]
    if kill:
        verb, process, node = "kill", kill.process, kill.node
    elif signal.number in _SIGNAL_VERBS:
        verb, process = _SIGNAL_VERBS[signal.number], signal.process
    else:
        return ()
    return (verb, process) if process in read_resources(before) else (verb, process, node)


def _name_cluster_control(program: ProgramRun, effects: Sequence[Effect]) -> Sequence[str]:
    """Return the verb and targets of a command that started, stopped, or restarted the cluster software, or ().

    For example, "pcs cluster stop" gives ``("stop", "cluster", "node1")``. The node is omitted if there are several.
    """
    kinds: tuple[EffectKind, ...] = ("software.started", "software.stopped", "software.restarted")
    nodes = [effect.nodes[0] for effect in effects if effect.kind in kinds]
    verb = program.resolved.path[-1] if program.name != "service" else program.arguments[-1]
    words = {word.removesuffix(".service") for word in program.arguments}.union(program.resolved.path)
    if not nodes or verb not in ("start", "stop", "restart") or words.isdisjoint(_CLUSTER_UNITS):
        return ()
    if not program.is_cluster_wide:
        return verb, "cluster", program.node
    if len(nodes) > 1:
        return verb, "cluster"
    return verb, "cluster", nodes[0]


def _name_change(
    before: World, program: ProgramRun, effects: Sequence[Effect], old: Cib | None, new: Cib | None
) -> Sequence[str]:
    """Return the verb and targets of the most telling change from the `old` to the `new` CIB, or ()."""
    label = _name_effects(effects) or _name_configuration(effects, old, new)
    if label == ("configure",):  # The effect does not say what it concerns.
        return "configure", *_list_operands(before, program)[:1]
    return label


def _name_effects(effects: Sequence[Effect]) -> Sequence[str]:
    """Return the verb and targets of the effect that comes first in the table of verbs, or () if none is listed."""
    banned = [effect.resources for effect in effects if effect.kind == "ban"]
    verbs_by_kind = {kind: verb.name for verb in get_verb_specs().values() for kind in verb.effects}
    for kind, verb in verbs_by_kind.items():
        matching = [effect for effect in effects if effect.kind == kind]
        if not matching:
            continue
        effect = matching[0]
        if verb == "move" and effect.resources in banned:  # A forced move also bans the resource from its old node.
            return "force-move", *effect.resources, *effect.nodes
        if verb in ("move", "ban"):
            return verb, *effect.resources, *effect.nodes
        targets = effect.resources[:2] or [node for each in matching for node in each.nodes]
        return verb, *targets
    return ()


def _name_configuration(effects: Sequence[Effect], before: Cib | None, after: Cib | None) -> Sequence[str]:
    """Return the verb and targets of a new constraint, or else of the first configuration change, or ().

    Examples are ``("colocation", "httpd", "vip")`` and ``("configure", "stonith-enabled")``.
    """
    for effect in effects:
        if effect.kind == "constraint.added":
            return effect.values["kind"], *_list_constraint_ends(after, effect.values["id"])
    for effect in effects:
        if effect.kind == "constraint.removed":
            return "delete-constraint", *_list_constraint_ends(before, effect.values["id"])
        if effect.kind in _MAINTENANCE_VERBS:
            return _MAINTENANCE_VERBS[effect.kind], *effect.nodes
        if effect.category not in _MACHINE_CATEGORIES:  # Any other change to the configuration.
            resource = effect.resources[0] if effect.resources else ""
            subject = effect.values.get("id") or resource or effect.values.get("name")
            if subject:
                return "configure", subject
            return "configure", *effect.nodes
    return ()


def _name_node_loss(events: Sequence[EventRecord]) -> Sequence[str]:
    """Return the verb and the node of a crash or a manual fencing, or ()."""
    for record in events:
        match record:
            case records.FaultRecord(fault="crash"):
                return "crash", record.node
            case records.FenceRequestRecord() if not is_requested_by_cluster(record):
                return "fence", record.target
            case records.AttributeRecord(name="terminate", value="true"):  # crmsh has the scheduler fence the node.
                return "fence", record.node
    return ()


def _name_history_change(before: World, program: ProgramRun, events: Sequence[EventRecord]) -> Sequence[str]:
    """Return the verb and targets of a cleanup, a refresh, or a failure or fail count entered by hand, or ()."""
    counts = [each for each in events if isinstance(each, records.FailCountRecord) and each.cause in ("cleanup", "set")]
    operands = _list_operands(before, program)
    if program.name == "crm_resource":  # It is the same request, even if there was nothing to clear.
        for verb, options in _HISTORY_OPTIONS.items():
            if not options.isdisjoint(program.resolved.options):
                return verb, *operands
    if counts:
        verb = "cleanup" if counts[0].cause == "cleanup" else "set-failcount"
        is_named = any(name in read_resources(before) for name in operands)
        return verb, *([] if is_named else [strip_instance_number(counts[0].resource)]), *operands
    if any(isinstance(record, records.CleanupRecord) for record in events):
        return "cleanup", *operands
    return ()


def _list_constraint_ends(cib: Cib | None, id: str) -> list[str]:
    """Return the resources and the node that a constraint names."""
    constraint = cib.by_id(id) if cib else None
    if constraint is None:
        return []
    return [name for name in map(constraint.get, _CONSTRAINT_ENDS) if name]


def list_victims(programs: Sequence[ProgramRun]) -> list[str]:
    """Return up to three resources that programs took down. Any of them could be the intended target."""
    names = dict.fromkeys(name for program in programs for name, _ in program.victims)
    return list(names)[:_MAX_VICTIMS]
