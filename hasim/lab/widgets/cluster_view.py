"""The animated cluster diagram, and the animator that turns new steps into its frames."""

import sys
from collections.abc import Sequence
from dataclasses import dataclass, replace
from itertools import count, pairwise
from math import inf
from typing import NamedTuple

import traitlets

from hasim.lab.model.history import get_world_after, list_worlds
from hasim.lab.notebook import CELL, wait_for_delivery
from hasim.lab.widgets.frontend_widget import FrontendWidget, create_json_trait
from hasim.replay.log.steps import Step, find_last_group
from hasim.session import Session
from hasim.simulator.linux.time_formats import to_local_time
from hasim.simulator.stack import World
from hasim.views.animation import AnimationFrame, ClusterAnimation, build_animation, build_headline, build_still
from hasim.views.animation.frames import build_first_frame
from hasim.views.cluster import ClusterView
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.diagram.data import AnimationData, FrameData, PresentData, ScoreOverlayData
from hasim.views.diagram.mechanism_labels import add_deciding_facts
from hasim.views.diagram.serialize import describe_outage, serialize_view, translate_labels
from hasim.views.timeline_series import Moment


class ClusterWidget(FrontendWidget):
    """A widget that plays animations of the cluster."""

    view = "cluster_view"
    board = traitlets.Unicode().tag(sync=True)
    view_data: AnimationData | None = create_json_trait()
    present: PresentData | None = create_json_trait()
    scores: ScoreOverlayData | None = create_json_trait()
    """The result of `build_score_overlay`."""
    selected = traitlets.Unicode().tag(sync=True)
    """The resource that the toolbar acts on, which keeps its name on a crowded card."""
    opened_count = traitlets.Int().tag(sync=True)
    """The number of times that another session was opened. The diagram then gives back the room that it has taken."""

    @property
    def number(self) -> int:
        """The number of the current animation, or 0 before the first one."""
        return self.view_data["number"] if self.view_data else 0


@dataclass(frozen=True, slots=True)
class ShownAnimation:
    """A displayed animation, with its name in the page and the state that it started from."""

    name: str
    before: World
    animation: ClusterAnimation


class _SeekTarget(NamedTuple):
    """A group of steps, given by the index of its first. Only its events up to the time `cutoff` have passed."""

    start: int
    is_match: bool
    cutoff: float = inf


class _Caption(NamedTuple):
    """A state of the cluster, with its headline in the first and the second language."""

    view: ClusterView
    summary: str
    translation: str


class ClusterAnimator:
    """An adapter that sends new steps to a ClusterWidget as an animation. After an undo, it sends a still frame.

    All steps of one cell form one animation. Without a widget, animations are built but not shown.
    """

    def __init__(self, widget: ClusterWidget | None, lang: str) -> None:
        self._widget = widget
        self.lang = lang
        self._numbers = count(1)
        self._animation_number = 0
        """The number of the animation in progress, or 0 if there is none."""
        self._initial_world: World | None = None
        """The initial world of the session whose animation has ended last. `_shown_history` has its steps."""
        self._shown_history: tuple[Step, ...] = ()
        self._last_sent: tuple[World | None, tuple[Step, ...]] = None, ()
        """The values that `_initial_world` and `_shown_history` take when the current animation ends."""
        self._unfinished: ShownAnimation | None = None
        self._shown_world: World | None = None
        self._is_opened = False
        self._live_caption: tuple[int, int] | None = None
        """The index of the first captioned step and the number of events since then. Set while the clock runs."""
        self._event_frames: tuple[AnimationFrame, ...] = ()
        """The frames of the last animation that had events."""
        self._frames: tuple[AnimationFrame, ...] = ()
        self._caption: _Caption | None = None
        self._announcement: tuple[World | None, str] = None, ""
        self._animation_start = self._seek_start = 0
        """The index of the first step of `_frames`, and of the step whose events the page has."""
        self.captioned_steps = range(0)
        """The indexes of the steps that the caption describes."""
        self.revision = 0
        self.moments: list[Moment] = []
        """The frames that the page has, followed by their events."""
        self.second_language = ""
        """The additional language of the summary, or ""."""
        self.animation = ClusterAnimation(())

    @property
    def caption(self) -> str:
        """The headline that the page shows at the end of the animation."""
        shown = self._widget.view_data if self._widget else None
        return shown["summary"] if shown else ""

    def _find_new_steps(self, session: Session) -> tuple[World, tuple[Step, ...]]:
        """Return the last shown state and the steps since then. No steps are new after an undo or a branch switch."""
        shown, history = self._shown_history, session.history
        has_diverged = any(old is not current for old, current in zip(shown, history, strict=False))
        if self._initial_world is not session.replay.initial_world or has_diverged:
            return session.world, ()
        new = history[len(shown) :]
        if new and new[0].input.is_pause:  # The automatic pause before an action is not animated.
            return new[0].world, new[1:]
        before = shown[-1].world if shown else session.replay.initial_world
        return before, new

    def _continues_shown_state(self, session: Session) -> bool:
        """Return whether the session's history starts with the steps that were last sent to the page."""
        origin, shown = self._last_sent
        if origin is not session.replay.initial_world or len(session.history) < len(shown):
            return False
        for old, new in zip(shown, session.history, strict=False):
            if old is new:
                continue
            # The running clock extends its last wait, which replaces that step.
            is_longer_tick = old.input.is_tick and new.input.is_tick and old.world.time <= new.world.time
            if not is_longer_tick:
                return False
        return True

    def forget(self) -> None:
        """Show the next state without an animation, even if it continues the one that is shown."""
        self._initial_world = self._live_caption = self._shown_world = None

    def show_as_opened(self) -> None:
        """Show the next state with the caption and the marks of its last step, as its session was left."""
        self.forget()
        self._is_opened = True

    def show_first_frame(self, session: Session, name: str) -> None:
        """Show the first frame of a step while the rest of it is still being computed."""
        before, new = self._find_new_steps(session)
        has_started = self._animation_number != 0
        if new and not has_started and self._widget is not None:
            frame = build_first_frame(before, new, self.lang)
            if not frame.text:
                return  # The previous caption may remain.
            self._animation_number = next(self._numbers)
            self._shown_world = None
            self._send(session, name, ClusterAnimation((frame,)), is_incomplete=True)
            sys.stderr.flush()  # Wait for the kernel's I/O thread, which would otherwise be starved during the step.
            wait_for_delivery()

    def show_question(self, session: Session, question: str) -> None:
        """Freeze the diagram under a question. Steps taken meanwhile become part of the next animation."""
        if self._widget is not None and (shown := self._widget.view_data):
            frames = self._serialize([replace(self._frames[-1], events=())])
            add_deciding_facts(frames[0], self._frames[-1].view, build_cluster_view(session.world), self.lang)
            self._widget.view_data = {
                **shown,
                "number": next(self._numbers),
                "animation_id": "",
                "summary": "",
                "translation": "",
                "moved": {},
                "rebooted": [],
                "question": question,
                "frames": frames,
                "revision": self.revision,
                "position": None,
                "has_earlier": False,
                "later_time": None,
                "skip_animation": True,
                "incomplete": False,
            }
            self._shown_world = None  # Make the next `show` redraw.

    def show(self, session: Session, name: str, scene_starts: Sequence[int] = ()) -> None:
        """Animate all steps since the last finished animation.

        If there are none, as after an undo, show the result of the last eventful scene of a lecture, if any.
        `scene_starts` has the index of each scene's first step.
        """
        before, new = self._find_new_steps(session)
        if not new:
            self._show_without_steps(session, name, before, scene_starts)
            return
        self._live_caption = None
        animation = build_animation(before, new, self.lang)
        # A command that only inspects the cluster, such as crm_mon, must not discard the events of the last step.
        is_uneventful = not animation.summary and not _has_events(animation)
        self._publish(session, name, before, new, animation, skip_animation=is_uneventful, keep_events=is_uneventful)
        self._mark_shown(session, may_continue=True)

    def _show_without_steps(self, session: Session, name: str, before: World, scene_starts: Sequence[int]) -> None:
        """Show a state to which no new step has led, as after an undo, unless it is already shown."""
        if self._shown_world is session.world:
            return
        self._live_caption = None
        is_first_view = not self.animation.frames
        if self._is_opened and not scene_starts:
            scene_starts = [_skip_pause(session.history, find_last_group(session.history))]
        elif is_first_view and not scene_starts:  # A cluster may come with a history, such as a kill from Python.
            scene_starts = _find_last_call(session)
        has_shown_scene = self._show_last_scene(session, name, scene_starts)
        if not has_shown_scene:
            still = build_still(session.world)
            self._publish(session, name, before, (), still, skip_animation=True, keep_events=False)
            self._mark_shown(session, may_continue=False)

    def _show_last_scene(self, session: Session, name: str, starts: Sequence[int]) -> bool:
        """Show the current state with the caption and the events of the last lecture scene that has either.

        `starts` has the index of each scene's first step. Return False if there is no such scene.
        """
        history = session.history
        for start in reversed(starts):
            if start >= len(history):
                continue
            before = get_world_after(session, start)
            animation = build_animation(before, history[start:], self.lang)
            if animation.summary or _has_events(animation):
                self._publish(session, name, before, history[start:], animation, skip_animation=True)
                self._unfinished = None  # These steps are not a result of the running cell.
                self._mark_shown(session, may_continue=False)
                return True
        return False

    def show_present(self, session: Session, name: str) -> None:
        """Show the current state while the clock runs, captioned with the last notable input and its effects."""
        history = session.history
        before, new = self._find_new_steps(session)
        # An input of the user starts a new caption if there is something to say about it.
        if any(not step.input.is_tick for step in new):
            animation = build_animation(before, new, self.lang)
            if animation.summary:
                self._live_caption = len(history) - len(new), _count_events(new)
                self._publish(session, name, before, new, animation, skip_animation=True)
                self._mark_shown(session, may_continue=True)
                return

        # Otherwise, extend the current caption. It is rebuilt only when there are new events.
        if not self._continues_shown_state(session):
            self._live_caption = None
        start, shown_events = self._live_caption or (find_last_group(history), -1)  # -1 forces an update.
        steps = history[start:]
        event_count = _count_events(steps)
        self._live_caption = start, event_count
        if event_count != shown_events or self._shown_world is None:
            before = get_world_after(session, start)
            self._publish(session, name, before, steps, build_animation(before, steps, self.lang), skip_animation=True)
            self._unfinished = None
        elif self._widget is not None:
            self._update_last_frame(self._widget, build_cluster_view(session.world))
        self._mark_shown(session, may_continue=False)

    def _update_last_frame(self, widget: ClusterWidget, view: ClusterView) -> None:
        """Replace the state in the last frame without starting a new animation."""
        index = len(widget.view_data["frames"]) - 1 if widget.view_data else 0
        self.moments[index] = Moment(view.time, view)
        self._frames = (*self._frames[:-1], replace(self._frames[-1], view=view))
        widget.present = {"number": widget.number, "frame": serialize_view(view, self.lang)}

    def seek(self, session: Session, time: float | None = None, offset: int = 0) -> None:
        """Let the page step through the events of another group of steps, without changing the session.

        The group is the one at `time` or, if that is None, the next one in the direction of `offset` (1 or -1).
        Groups without events are skipped.
        """
        if self._widget is None or not self._widget.view_data or self._shown_world is not session.world:
            return
        history = session.history
        shown = self._widget.view_data
        worlds = list_worlds(session)
        starts = _list_group_starts(history, self._animation_start)
        ends = dict(pairwise(starts))  # Only the groups before the current animation have an end.

        # Stop at the first group that has events. The code below uses the values of the last iteration.
        for target in self._list_seek_targets(starts, worlds, time, offset):
            start, is_match, cutoff = target
            frames = self._frames
            if start in ends:
                first = _skip_pause(history, start)
                if worlds[first].time > cutoff:
                    continue
                earlier = build_animation(worlds[first], history[first : ends[start]], self.lang)
                # The last frame must still show the present.
                frames = (*earlier.frames, replace(frames[-1], events=()))
            passed_events = _count_events_until(frames, cutoff)
            if passed_events:
                break
        self._seek_start = start
        later_time = None
        if start in ends:
            next_start = _skip_pause(history, ends[start])
            later_time = worlds[next_start].time
        is_forward = offset > 0
        self._widget.view_data = {
            **shown,
            "frames": self._serialize(frames),
            "revision": self.revision,
            # The event to show: the last one that has passed when going back, and otherwise the first.
            "position": passed_events - 1 if is_match and not is_forward else 0,
            "has_earlier": start > 0 and (is_match or is_forward),
            "later_time": later_time,
            "skip_animation": True,
        }

    def _list_seek_targets(
        self, starts: Sequence[int], worlds: Sequence[World], time: float | None, offset: int
    ) -> list[_SeekTarget]:
        """Return the groups of steps that `seek` tries, in order, until one of them has events."""
        if time is None:
            # The groups beyond the one that the page has, nearest first. A negative offset goes backward.
            matches = [start for start in starts[::offset] if (start - self._seek_start) * offset > 0]
            targets = [_SeekTarget(start, is_match=True) for start in matches]
        else:
            matches = [start for start in reversed(starts) if worlds[start].time <= time]
            targets = [_SeekTarget(start, is_match=True, cutoff=time) for start in matches]
        # Without a match, the search ends at the result or at the first event of the session.
        fallbacks = [self._animation_start] if offset > 0 else starts
        return targets + [_SeekTarget(start, is_match=False) for start in fallbacks]

    def _serialize(self, frames: Sequence[AnimationFrame]) -> list[FrameData]:
        """Serialize frames for the diagram, and make them the moments of the plots."""
        self.revision += 1
        self.moments = _list_moments(frames)
        present = self._frames[-1].view  # The last frame always shows the present.
        self.moments[len(frames) - 1] = Moment(present.time, present)
        return [frame.to_json(self.lang) for frame in frames]

    def _publish(
        self,
        session: Session,
        name: str,
        before: World,
        new: tuple[Step, ...],
        animation: ClusterAnimation,
        *,
        skip_animation: bool,
        keep_events: bool = False,
    ) -> None:
        """Send the complete animation of the `new` steps to the widget.

        `before` is the state before them. `skip_animation` makes the page jump to the last frame. `keep_events` is for
        steps without events, and leaves those of the previous animation available.
        """
        self._animation_number = self._animation_number or next(self._numbers)
        self.animation = animation
        end = len(session.history)
        start = end - len(new)
        if not keep_events:
            self._animation_start = start
        self._seek_start = self._animation_start
        translation = build_headline(before, new, self.second_language) if new and self.second_language else ""
        view = animation.frames[-1].view
        if keep_events and self._caption and self._caption.view == view:  # The previous caption is still true.
            animation = replace(animation, summary=self._caption.summary)
            translation = self._caption.translation
        else:
            # The range is empty if there is no caption.
            self.captioned_steps = range(start if animation.summary else end, end)
        self._caption = _Caption(view, animation.summary, translation)
        origin = before if new else None
        self._send(
            session,
            name,
            animation,
            skip_animation=skip_animation,
            before=origin,
            translation=translation,
            keep_events=keep_events,
        )
        self._unfinished = ShownAnimation(self._animation_id, before, self.animation) if new else None

    def _mark_shown(self, session: Session, *, may_continue: bool) -> None:
        """End the animation, unless further steps of the running cell may continue it."""
        self._shown_world = session.world
        self._is_opened = False
        self._last_sent = session.replay.initial_world, session.history
        if not (may_continue and CELL.is_running):
            self.finish()

    def finish(self) -> ShownAnimation | None:
        """End the current animation and return it, if any. Further steps start a new one."""
        finished = self._unfinished
        self._unfinished = None
        self._animation_number = 0
        self._initial_world, self._shown_history = self._last_sent
        return finished

    @property
    def _animation_id(self) -> str:
        """The name of the current animation in the page."""
        return f"{self._widget.board if self._widget else 'session'}-{self._animation_number}"

    def announce(self, world: World, text: str) -> None:
        """Use a text as the caption of a state of the cluster whenever it is shown without an event."""
        self._announcement = world, text

    def show_reply(self, text: str) -> None:
        """Replace the caption with the reply, if any, to an action that changed nothing."""
        if text and self._widget and (shown := self._widget.view_data):
            self._widget.view_data = {
                **shown,
                "summary": text,
                "translation": "",
                "position": None,
                "skip_animation": True,
            }
            self._caption = None
            self.captioned_steps = range(0)

    def show_message(self, session: Session, name: str, text: str) -> None:
        """Replace the diagram with a message."""
        clock = f"{to_local_time(session.world.now, session.world.timezone):%H:%M:%S}"
        self._animation_number = next(self._numbers)
        self._shown_world = None
        self.captioned_steps = range(0)
        empty_view = ClusterView((), has_status=False, time=session.world.time, clock=clock)
        animation = ClusterAnimation((AnimationFrame(empty_view),))
        self._send(session, name, animation, placeholder=text, skip_animation=True)
        self._animation_number = 0  # The next step starts a new animation.

    def _send(
        self,
        session: Session,
        name: str,
        animation: ClusterAnimation,
        *,
        placeholder: str = "",
        is_incomplete: bool = False,
        skip_animation: bool = False,
        before: World | None = None,
        translation: str = "",
        keep_events: bool = False,
    ) -> None:
        """Send an animation to the widget, if there is one.

        A `placeholder` is a text that replaces the diagram. `is_incomplete` says that more frames will follow.
        Moves and reboots since the state `before` are marked. With `keep_events`, the user can still step through the
        events of the previous animation.
        """
        if self._widget is None:
            return
        # The page shows the hint only in place of a missing headline, so only then is the world needed.
        world = None if is_incomplete or animation.summary else session.world
        hint = "" if placeholder else describe_outage(animation.frames[-1].view, self.lang, world)
        announced_world, announcement = self._announcement
        if session.world is announced_world:
            hint = announcement
        self._frames = (*self._event_frames, *animation.frames) if keep_events else animation.frames
        if not (keep_events or is_incomplete):
            self._event_frames = animation.frames if _has_events(animation) else ()
        moved = find_moved_instances(build_cluster_view(before), build_cluster_view(session.world)) if before else {}
        self._widget.present = None
        self._widget.view_data = {
            "number": self._animation_number,
            "animation_id": self._animation_id,
            "from_cell": CELL.is_running,
            "session": name,
            "lang": self.lang,
            "frames": self._serialize(self._frames),
            "revision": self.revision,
            "position": None,
            "has_earlier": self._animation_start > 0 and not (is_incomplete or placeholder),
            "later_time": None,
            "summary": "" if is_incomplete else animation.summary,
            "skip_animation": skip_animation,
            "incomplete": is_incomplete,
            "placeholder": placeholder,
            "question": "",
            "moved": moved,
            "rebooted": list_rebooted_nodes(before, session.world) if before else [],
            "translation": translation,
            "labels": translate_labels(self.lang, hint),
        }


def _list_moments(frames: Sequence[AnimationFrame]) -> list[Moment]:
    events = (Moment(event.time, event.view or frame.view) for frame in frames for event in frame.events)
    return [*(Moment(frame.view.time, frame.view) for frame in frames), *events]


def _list_group_starts(history: Sequence[Step], last_start: int) -> list[int]:
    """Return the index of the first step of each group, from 0 up to and including `last_start`."""
    starts = [last_start]
    while starts[0] > 0:
        starts.insert(0, find_last_group(history[: starts[0]]))
    return starts


def _skip_pause(history: Sequence[Step], index: int) -> int:
    """Return `index`, or the next index if the step there is a pause."""
    if index < len(history) and history[index].input.is_pause:
        return index + 1
    return index


def _count_events_until(frames: Sequence[AnimationFrame], time: float) -> int:
    return sum(1 for frame in frames for event in frame.events if event.time <= time)


def _count_events(steps: tuple[Step, ...]) -> int:
    return sum(len(step.records) for step in steps)


def _find_last_call(session: Session) -> list[int]:
    """Return the index of the first step of the last click or method call, or [] if that only built the cluster."""
    starts = [index for index, step in enumerate(session.history) if step.input.call][-1:]
    return [start for start in starts if session.history[start].input.call["verb"] not in ("create", "configure")]


def _has_events(animation: ClusterAnimation) -> bool:
    return any(frame.events for frame in animation.frames)


def list_rebooted_nodes(before: World, after: World) -> list[str]:
    """Return the nodes that are running in both states, but have booted in between."""
    running = {name: machine for name, machine in before.machines.items() if machine.on}
    return [
        name
        for name, machine in after.machines.items()
        if machine.on and name in running and len(machine.boots) > len(running[name].boots)
    ]


def find_moved_instances(before: ClusterView, after: ClusterView) -> dict[str, str]:
    """Return the previous node of each instance that moved between two nodes or took over the promoted role."""
    old_nodes_by_key = _group_nodes_by_key(before)
    moved: dict[str, str] = {}
    for key, new_nodes in _group_nodes_by_key(after).items():
        old_nodes = old_nodes_by_key.get(key, [])
        if len(old_nodes) == len(new_nodes) == 1 and old_nodes != new_nodes:
            moved[key] = old_nodes[0]

    # A newly promoted instance counts as moved from the node that had the role.
    promoted_nodes = {item.resource.id: item.node.name for item in before.instances if item.role == "Promoted"}
    old_roles = {(item.resource.id, item.node.name): item.role for item in before.instances}
    for item in after.instances:
        name = item.resource.id
        was_promoted = old_roles.get((name, item.node.name)) == "Promoted"
        if item.role == "Promoted" and not was_promoted and name in promoted_nodes:
            moved[item.key] = promoted_nodes[name]
    return moved


def _group_nodes_by_key(view: ClusterView) -> dict[str, list[str]]:
    """Return the nodes on which each instance runs."""
    nodes: dict[str, list[str]] = {}
    for instance in view.instances:
        if instance.state == "running":
            nodes.setdefault(instance.key, []).append(instance.node.name)
    return nodes
