"""The JSON that the cluster view draws. ``scripts/frontend_types.py`` generates its TypeScript types."""

from typing import TypedDict


class CountdownData(TypedDict):
    """The label of a timer and the fraction of it that remains."""

    text: str
    fraction: float


class InstanceData(TypedDict):
    """A resource on a node. `position` is its index in the configuration. A helper is drawn without detail.

    `has_failed` is whether the resource has a fail count on any node.
    """

    id: str
    key: str
    kind: str
    group: str
    clone: str
    role: str
    state: str
    untracked: bool
    is_helper: bool
    has_failed: bool
    note: str
    selection: str
    position: int


class RestrictionData(TypedDict):
    """The failures of a resource on a node where it no longer runs, a ban from the node, or a move to it.

    `detail` continues the note if the card has room for it.
    """

    id: str
    note: str
    detail: str
    allowed: bool
    can_unmove: bool
    selection: str


class NodeData(TypedDict):
    """The card of a node. `style` is its key in `NODE_STATES`."""

    name: str
    state: str
    style: str
    kind: str
    host: str
    label: str
    short_label: str
    dc: bool
    quorate: bool | None
    partition: int
    selection: str
    resources: list[InstanceData]
    restrictions: list[RestrictionData]


class InactiveData(TypedDict):
    """A resource that runs on no node."""

    id: str
    kind: str
    has_failed: bool
    note: str
    selection: str


class ClientData(TypedDict):
    """The client and the nodes that receive its requests."""

    address: str
    served: bool
    result: str
    label: str
    servers: list[str]


class VotesData(TypedDict):
    """The votes of a partition."""

    own: int
    device: int
    missing: int
    quorate: bool
    verdict: str
    text: str
    note: str
    help: str


class PartitionData(TypedDict):
    """A group of nodes that can reach each other. `votes` and `countdown` apply to `members`, which run Corosync."""

    nodes: list[str]
    members: list[str]
    votes: VotesData | None
    countdown: CountdownData | None


class BrokenLinkData(TypedDict):
    """A cut link that the partitions do not imply."""

    text: str
    selection: str


class FactData(TypedDict):
    """A line at the bottom of a node's card."""

    icon: str
    tone: str
    text: str
    countdown: CountdownData | None


class DeviceData(TypedDict):
    """A host or shared disk. `wires` holds the state of each connection that is drawn."""

    name: str
    icon: str
    title: str
    note: str
    tone: str
    wires: dict[str, str]
    selection: str
    is_needed: bool


class FencingData(TypedDict):
    """A fencing operation."""

    origin: str
    target: str
    phase: str
    request: str


class SettingData(TypedDict):
    """A cluster property that decides what happens when a node is lost. `option` is its form in the configuration."""

    label: str
    value: str
    option: str
    tone: str


class MechanismsData(TypedDict):
    """The state that explains the placement. `links` holds the disconnected pairs of nodes on each link."""

    links: list[list[list[str]]]
    partitions: list[PartitionData] | None
    broken_links: list[BrokenLinkData]
    facts: dict[str, list[FactData]]
    devices: list[DeviceData]
    fencing: list[FencingData]
    settings: list[SettingData]
    monitors: dict[str, CountdownData | None]


class InventoryData(TypedDict):
    """The configuration, for which the cards reserve room. `resources` leaves out the helpers."""

    resources: list[str]
    group_count: int


class SceneData(MechanismsData):
    """The state of the cluster at `time`, in milliseconds. `inventory` is None while no node runs the cluster."""

    time: int
    clock: str
    inventory: InventoryData | None
    nodes: list[NodeData]
    client: ClientData | None
    inactive: list[InactiveData]


class MessageData(TypedDict):
    """A serialized `DrawnMessage`."""

    kind: str
    node: str
    resource: str
    text: str


class EventData(TypedDict):
    """An event that shows the scene of its frame."""

    time: int
    clock: str
    text: str
    log: str
    messages: list[MessageData]


class SceneEventData(SceneData):
    """An event with its own scene."""

    text: str
    log: str
    messages: list[MessageData]


class FrameData(SceneData):
    """A serialized `AnimationFrame`."""

    text: str
    duration: int
    events: list[EventData | SceneEventData]
    messages: list[MessageData]


class DiagramLabels(TypedDict):
    """The translated labels of the cluster view."""

    region: str
    split: str
    hint: str
    client: str
    inactive: str
    group: str
    clone: str
    cut: str
    up: str
    link: str
    why: str
    unmove: str
    rebooted: str


class AnimationData(TypedDict):
    """The `frames` of an animation, their `summary`, and the summary's `translation` into a second language.

    `number` stays the same while frames are added to an `incomplete` animation. With `skip_animation`, the last frame
    is shown immediately. `placeholder` replaces the diagram, and `question` replaces the caption. `moved` maps instance
    keys to their previous node, and `rebooted` lists the nodes that have restarted.

    `revision` changes with every message. The answer to a seek has the `position` of the event to show. If it holds the
    frames of an earlier step, `later_time` is when that step ended, and the last frame is still the current state.
    """

    number: int
    revision: int
    position: int | None
    has_earlier: bool
    later_time: int | None
    animation_id: str
    from_cell: bool
    session: str
    lang: str
    frames: list[FrameData]
    summary: str
    skip_animation: bool
    incomplete: bool
    placeholder: str
    question: str
    moved: dict[str, str]
    rebooted: list[str]
    translation: str
    labels: DiagramLabels


class PresentData(TypedDict):
    """A scene that replaces the last one of animation `number` while the clock runs without events."""

    number: int
    frame: SceneData


class ScoreData(TypedDict):
    """The score of a resource on a node. Each term consists of a value and its cause."""

    total: str
    negative: bool
    chosen: bool
    terms: list[list[str]]


class ScoreOverlayData(TypedDict):
    """The scores of one resource."""

    title: str
    members: list[str]
    nodes: dict[str, ScoreData]
