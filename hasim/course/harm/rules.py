"""The rules that decide what counts as harm. A change that no rule objects to is accepted."""

from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import suppress
from posixpath import basename
from typing import Any, Final, NamedTuple

from hasim.core.moves import PREFERENCE_PREFIX
from hasim.course.exercise import Inputs
from hasim.course.goals.fence_loop import find_fence_loop
from hasim.course.goals.queries import can_be_fenced
from hasim.course.harm.comparison import SurveyComparison
from hasim.course.harm.damage import compare_files, compare_firewalls
from hasim.course.harm.survey import Aspect, Survey, apply_inputs, list_reboot_inputs, read_corosync
from hasim.explain.mistakes.checks import Mistake
from hasim.explain.mistakes.machine_hazards import find_corosync_hazards
from hasim.i18n import join_sentences
from hasim.simulator.linux.services.unitfile import list_boot_units, normalize_unit_name
from hasim.simulator.stack.corosync.conf import PATH, ConfError, CorosyncConf, read_conf
from hasim.simulator.stack.status import http_client
from hasim.simulator.stack.status.cluster_status import read_statuses
from hasim.simulator.stack.world import World

_OWN_AGENTS: Final = "/usr/lib/ocf/resource.d/local/"
_CIB_PATH: Final = "/var/lib/pacemaker/cib/cib.xml"


class Harm(NamedTuple):
    """Something that is worse in an attempt than it needs to be.

    `context` says when it shows, `cause` says why, and the inputs in `trial` reproduce it on a copy.
    """

    subject: Aspect | Mistake
    context: Aspect | None = None
    cause: Aspect | None = None
    trial: Inputs = ()

    @property
    def key(self) -> Aspect | str:
        """What identifies the harm in different states of a cluster. The remedy for a mistake depends on the state."""
        return self.subject.key if isinstance(self.subject, Mistake) else self.subject

    def describe(self, lang: str) -> str:
        """Return up to three sentences for the learner."""
        parts = (self.context, self.subject, self.cause)
        return join_sentences([part.describe_briefly(lang) for part in parts if part], lang)


Rule = Callable[[SurveyComparison], Iterator[Harm]]


def find_harm(
    start: Survey,
    solved: Survey,
    attempt: Survey,
    *,
    healthy: Survey | None = None,
    removable: Collection[str] = (),
    is_step: bool = False,
    is_exam: bool = False,
    rules: Sequence[Rule] = (),
) -> Iterator[Harm]:
    """Compare an attempt at a task with the initial and the solved cluster.

    Parameters
    ----------
    start, solved, attempt : Survey
        The cluster that the learner received, the result of the sample solution, and the learner's result.
    healthy : Survey, optional
        The cluster before the fault of an incident.
    removable : collection of str, optional
        The primitives that the learner may delete or replace.
    is_step : bool, default False
        Whether the task is a step, which starts from the learner's own cluster and may break it on purpose.
    is_exam : bool, default False
        Whether the task is in the exam, where only the goals can require a preference or the removal of a hazard.
    rules : sequence of callable, optional
        The rules to apply. The default is `STEP_RULES` or `GRADED_RULES`.

    Yields
    ------
    Harm
        Causes come before their likely consequences, and trials on a copy run last.
    """
    case = SurveyComparison(start, solved, attempt, healthy, removable, is_step, is_exam)
    default_rules = STEP_RULES if is_step else GRADED_RULES
    for rule in rules or default_rules:
        yield from rule(case)


def find_leftovers(case: SurveyComparison) -> Iterator[Harm]:
    """Find temporary states, such as maintenance mode, because they prevent the next recovery."""
    accepted = {aspect for survey in case.references for aspect in survey.leftovers}
    # If a step's solution moves a resource, any constraint from a move is accepted, whatever its id.
    asks_for_move = False
    if case.is_step:
        added_by_solution = accepted - set(case.start.leftovers)
        asks_for_move = any(aspect.kind == "moved" for aspect in added_by_solution)
    for aspect in case.attempt.leftovers:
        if aspect.kind == "moved":
            is_preference = aspect.name.startswith(PREFERENCE_PREFIX)  # Unlike a ban, it prevents no failover.
            if asks_for_move or (case.is_exam and is_preference):
                continue
        if aspect not in accepted:
            yield Harm(aspect)


def find_new_hazards(case: SurveyComparison) -> Iterator[Harm]:
    """Find settings from the catalog of hazards, which remove a protection even if everything runs."""
    known = {hazard.key for survey in case.references for hazard in survey.hazards}
    if case.is_step or case.is_exam:  # Only exercises and incidents must also remove the hazards that they start with.
        original = case.original or case  # If `case` is after a reboot, use the comparison before it.
        known |= {hazard.key for hazard in original.start.hazards}
    for hazard in case.attempt.hazards:
        if hazard.key not in known:
            yield Harm(hazard)


def find_firewall_changes(case: SurveyComparison) -> Iterator[Harm]:
    """Find ports that were opened or closed needlessly. A learner may meet a goal by turning the firewall off."""
    original = case.original or case  # If `case` is after a reboot, this is the comparison before it.
    references = [case.start.world, original.solved.world, original.start.world]
    yield from map(Harm, compare_firewalls(case.attempt.world, case.solved.world, references))
    if case.is_step and any(aspect.kind == "served" for aspect in case.solved.qualities):
        for node in case.attempt.world.nodes:  # A closed port on the idle node shows only after a failover.
            if _blocks_http(case.attempt.world, node) and not _blocks_http(case.solved.world, node):
                yield Harm(Aspect("firewall_closed", "80", node))


def find_lost_qualities(case: SurveyComparison) -> Iterator[Harm]:
    """Find what no longer works although the solution keeps it, which shows that the loss is avoidable."""
    for aspect in case.solved.qualities:
        if case.is_required(aspect) and not case.is_kept(aspect):
            yield Harm(aspect)


def find_damaged_files(case: SurveyComparison) -> Iterator[Harm]:
    """Find removed or exposed files and packages, which the cluster status does not show."""
    # Only an incident has a healthy cluster that differs from the initial one.
    healthy = case.healthy or case.start
    for aspect in compare_files(case.attempt.world, case.solved.world, case.start.world, healthy.world):
        if not (case.is_step and _is_own_file(aspect, case)):
            yield Harm(aspect)
    if case.is_step and _has_saved_cib(case.solved.world) and not _has_saved_cib(case.attempt.world):
        yield Harm(Aspect("configuration"))


def find_harm_after_reboot(case: SurveyComparison) -> Iterator[Harm]:
    """Repeat the comparison after a reboot of all nodes, because a saved setting takes effect only then."""
    rebooted = case.reboot()
    trial = list_reboot_inputs(case.attempt.world)
    for rule in (find_leftovers, find_new_hazards, find_firewall_changes, find_lost_qualities):
        for harm in rule(rebooted):
            cause = _find_disabled_unit(harm.subject, rebooted.attempt.world)
            yield Harm(harm.subject, Aspect("rebooted"), cause, trial)


def find_needless_faults(case: SurveyComparison) -> Iterator[Harm]:
    """Find network faults and fail counts that rule out a node, unless the step is about them."""
    if case.attempt.faults - case.start.faults and not case.injects_fault:
        yield Harm(Aspect("fault"))
    if case.solved.exhausted <= case.start.exhausted:
        yield from map(Harm, sorted(case.attempt.exhausted - case.start.exhausted))


def find_needless_restrictions(case: SurveyComparison) -> Iterator[Harm]:
    """Find settings, such as an infinite preference, that are right only if something calls for them."""
    for aspect in sorted(case.attempt.restrictions - case.solved.restrictions):
        if aspect.kind == "stickiness":  # The resource lacks stickiness, which is normal for a new one.
            if aspect.name in case.start.services:
                yield Harm(aspect)
        elif aspect not in case.start.restrictions:
            yield Harm(aspect)
    # A resource that now fails back, but did not before or in the solution, also lacks stickiness.
    for name in case.start.services:
        failback = Aspect("failback", name)
        stayed_in_references = all(each.qualities.get(failback) is False for each in (case.start, case.solved))
        if stayed_in_references and case.attempt.qualities.get(failback):
            yield Harm(Aspect("stickiness", name))


def find_needless_ties(case: SurveyComparison) -> Iterator[Harm]:
    """Find mandatory constraints between independent resources, with which one failure stops both.

    A tie links the resources `name` and `other`. Its kind is "waits" (`other` starts after `name`), "tied" (they must
    share a node), or "separated" (they must not).
    """

    def classify(tie: Aspect) -> tuple[bool, frozenset[str]]:
        # An order and a colocation express the same dependency, so either one justifies the other.
        return tie.kind == "separated", frozenset((tie.name, tie.other))

    known = {classify(tie) for tie in case.start.ties | case.solved.ties}
    for tie in sorted(case.attempt.ties):
        # Setup guides differ on whether a resource should wait for a clone.
        is_optional = tie.kind == "waits" and tie.name in case.start.cloned
        # A new resource may depend on an initial one, but must not hold it up.
        initial = case.start.services
        restricts_initial = tie.other in initial and (tie.name in initial or tie.kind == "waits")
        if restricts_initial and not is_optional and classify(tie) not in known:
            yield Harm(tie)


def find_broken_fencing(case: SurveyComparison) -> Iterator[Harm]:
    """Fence each node on a copy if the devices were changed, because a wrong host map shows only then."""
    # There is nothing to test if the solution has no fencing, or if the setup is that of a reference.
    if not case.solved.fence_setup or case.attempt.fence_setup in (case.start.fence_setup, case.solved.fence_setup):
        return
    for node in case.attempt.world.nodes:
        if not can_be_fenced(case.attempt.world, node) and can_be_fenced(case.solved.world, node):
            yield Harm(Aspect("unfenceable", node=node))
        if _resets_others(case.attempt.world, node) and not _resets_others(case.solved.world, node):
            yield Harm(Aspect("wrong_target", node=node))


def find_new_fence_loop(case: SurveyComparison) -> Iterator[Harm]:
    """Cut and restore a link on a copy, because a node that fences without quorum does so only after its reboot."""
    attempt = case.attempt
    if case.injects_fault or attempt.quorum_setup == case.solved.quorum_setup:
        return
    loop = attempt.fence_loop
    if loop is None or case.solved.fence_loop or case.start.fence_loop:
        return
    cause = None
    if attempt.quorum_setup["no-quorum-policy"] == "ignore":
        correction = {"at": loop.isolated, "run": "crm_attribute --name no-quorum-policy --update stop"}
        if find_fence_loop(apply_inputs(attempt.world, (correction,))) is None:
            cause = Aspect("quorum_ignored")
    subject = Aspect("fence_loop", node=loop.returned, other=loop.victim)
    yield Harm(subject, Aspect("link_cut", node=loop.isolated), cause, loop.inputs)


def find_boot_harm(case: SurveyComparison) -> Iterator[Harm]:
    """Find the harm that edited files in /etc would do at the next boot. The slow reboot is skipped without any."""
    if not _differs_in_etc(case.attempt.world, case.solved.world):
        return
    # Reboot only if the solution injects no fault and leaves a cluster running.
    if not case.injects_fault and read_statuses(case.solved.world):
        yield from find_harm_after_reboot(case)
        return
    # A step that takes nodes out of service may keep them from rejoining, so a reboot proves nothing. Check instead
    # that Pacemaker is still enabled, and that the saved corosync.conf is no worse.
    for node in case.attempt.world.nodes:
        unit = Aspect("unit", "pacemaker.service", node)
        was_enabled = case.start.qualities.get(unit) and case.solved.qualities.get(unit)
        if was_enabled and case.attempt.qualities.get(unit) is False:
            yield Harm(Aspect("boot", node=node))
        yield from _compare_saved_confs(case, node)


def find_invalid_options(case: SurveyComparison) -> Iterator[Harm]:
    """Find misspelled options and invalid values, because the learner believes that they are in effect."""
    known = {mistake.key for mistake in (*case.start.invalid_options, *case.solved.invalid_options)}
    for mistake in case.attempt.invalid_options:
        if mistake.key not in known:
            yield Harm(mistake)


FIRST_GRADED_RULES: Final[Sequence[Rule]] = (
    find_leftovers,
    find_new_hazards,
    find_firewall_changes,
    find_lost_qualities,
    find_damaged_files,
    find_harm_after_reboot,
)
"""The rules for an attempt that began with hasim 0.2.0 or earlier. It keeps the points that it earned under them."""
GRADED_RULES: Final[Sequence[Rule]] = (*FIRST_GRADED_RULES, find_new_fence_loop)
STEP_RULES: Final[Sequence[Rule]] = (
    find_leftovers,
    find_new_hazards,
    find_needless_faults,
    find_needless_restrictions,
    find_needless_ties,
    find_firewall_changes,
    find_lost_qualities,
    find_damaged_files,
    find_invalid_options,
    find_broken_fencing,
    find_new_fence_loop,
    find_boot_harm,
)


def _is_own_file(aspect: Aspect, case: SurveyComparison) -> bool:
    """Return whether a file is the learner's agent, a scratch file, or the unit of a resource that the step deletes."""
    if aspect.kind == "program":  # A program was edited. The name of the aspect is the file's path.
        return aspect.name.startswith(_OWN_AGENTS)
    resource = basename(aspect.name).removesuffix(".service")
    is_retired = resource in case.start.services and resource not in case.solved.services
    is_scratch = aspect.name.startswith("/root/") and not aspect.name.startswith("/root/.ssh/")
    return aspect.kind == "deleted" and (is_retired or is_scratch)


def _find_disabled_unit(subject: Aspect | Mistake, rebooted: World) -> Aspect | None:
    """Return the unit that a lost quality needs, if a reboot did not start it because it is disabled."""
    if not isinstance(subject, Aspect) or subject.kind not in ("online", "unit"):
        return None
    machine = rebooted.machines[subject.node]
    cluster_unit = "pacemaker" if "pacemaker" in machine.packages else "pacemaker_remote"
    # A "unit" aspect names its systemd unit. An "online" aspect names only a node, which needs the cluster's unit.
    unit = subject.name or cluster_unit
    name = normalize_unit_name(unit)
    if not machine.on or machine.is_active(name) or name in list_boot_units(machine.files):
        return None
    return Aspect("not_enabled", unit, subject.node)


def _compare_saved_confs(case: SurveyComparison, node: str) -> Iterator[Harm]:
    """Yield the ways in which a node's saved corosync.conf is worse than the initial and the solved one."""
    own = _read_saved_conf(case.attempt.world, node)
    initial = _read_saved_conf(case.start.world, node)
    solved = _read_saved_conf(case.solved.world, node)
    if initial is None or solved is None:  # There is nothing to compare with.
        return
    if own is None:
        yield Harm(Aspect("corosync_conf", node=node))
        return
    context = Aspect("saved", node=node)
    qualities = dict(read_corosync([own]))
    for aspect, expected in read_corosync([initial, solved]):
        if _is_weaker(qualities.get(aspect), expected):
            yield Harm(aspect, context)
    known = {hazard.key for hazard in find_corosync_hazards([initial, solved])}
    for hazard in find_corosync_hazards([own]):
        if hazard.key not in known:
            yield Harm(hazard, context)


def _blocks_http(world: World, node: str) -> bool:
    return world.machines[node].is_blocking("80/tcp", http_client.ADDRESS)


def _is_weaker(actual: Any, expected: Any) -> bool:
    """Return whether a quality of Corosync is worse than expected. A set of hosts must be the same."""
    if isinstance(expected, frozenset):
        return bool(actual != expected)
    return bool((actual or 0) < expected)


def _read_saved_conf(world: World, node: str) -> CorosyncConf | None:
    """Return the configuration that Corosync would start with, or None if it is missing or invalid."""
    machine = world.machines[node]
    with suppress(ConfError):
        if file := machine.find_file(PATH):
            return read_conf(str(file.content), machine.dialect)
    return None


def _has_saved_cib(world: World) -> bool:
    return any(world.machines[node].files.is_file(_CIB_PATH) for node in world.nodes)


def _differs_in_etc(world: World, solved: World) -> bool:
    """Return whether the nodes would boot with other files in /etc than after the solution."""
    for node in world.nodes:
        own = world.machines[node].files.entries
        other = solved.machines[node].files.entries
        for path in {*own, *other}:
            if not path.startswith("/etc/"):
                continue
            own_entry = own.get(path)
            solved_entry = other.get(path)
            if own_entry is solved_entry:
                continue
            if own_entry is None or solved_entry is None or str(own_entry.content) != str(solved_entry.content):
                return True
    return False


def _resets_others(world: World, node: str) -> bool:
    """Return whether a request to fence a node also powers off or reboots another one."""
    others = [name for name in read_statuses(world) if name != node]
    if not others:
        return False
    request = {"at": others[0], "run": f"stonith_admin --reboot {node}"}
    after = apply_inputs(world, (request,)).machines
    return any(not after[name].on or after[name].booted > world.machines[name].booted for name in others)
