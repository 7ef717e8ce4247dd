// Creates the DOM elements for one frame from `hasim.views.diagram.serialize`.
// Selectable elements have `data-hasim-selection`, and containers that forward clicks to one have
// `data-hasim-default-selection`. input_listener.ts handles their mouse and keyboard events.

import { createBox, createElement, createText } from "../../dom";
import type {
  CountdownData,
  DeviceData,
  DiagramLabels,
  EventData,
  FactData,
  FrameData,
  InstanceData,
  NodeData,
  PartitionData,
  RestrictionData,
  SceneData,
  ScoreData,
  ScoreOverlayData,
  SettingData,
  VotesData,
} from "../../generated/messages";
import { createIcon } from "./icons";
import { findPartition, listTopLevelNodes, usesGrid } from "./layout";
import { fillSlots, needsFenceArrow, type Slots } from "./steps";

export interface RenderContext {
  frame: SceneData & Partial<FrameData & EventData>;
  labels: DiagramLabels;
  /** The previous node of each resource instance that has moved. */
  moved: Record<string, string>;
  /** The space to reserve for other frames of the animation. */
  slots: Slots | null;
  scores: ScoreOverlayData | null;
  /** Whether the scores apply to this frame. */
  hasScores: boolean;
  /** Whether this is the last frame and the animation has ended. */
  isResult: boolean;
  /** Whether the kernel is still computing further frames. */
  isIncomplete: boolean;
}

const MAX_VOTE_MARKS = 9;
const NETWORK_SELECTION = "network";

const addTooltip = (element: HTMLElement, title: string) => Object.assign(element, { title });

function makeSelectable(element: HTMLElement, selection: string, ...labels: (string | false | undefined)[]) {
  element.dataset.hasimSelection = selection;
  element.tabIndex = 0;
  element.setAttribute("role", "button");
  element.setAttribute("aria-haspopup", "menu");
  element.setAttribute("aria-label", labels.filter(Boolean).join(", "));
  return element;
}

function createCountdown(countdown: CountdownData | null | undefined) {
  if (!countdown) return null;
  const element = createElement("span", "hasim-countdown", countdown.text);
  element.style.setProperty("--hasim-countdown-fraction", String(countdown.fraction));
  return element;
}

const createMessage = (kind: string, text?: string) => createText(`hasim-message ${kind}`, text);
const findMessage = (frame: RenderContext["frame"], kind: string, node: string, resource = "") =>
  frame.messages?.find((message) => message.kind === kind && message.node === node && message.resource === resource)
    ?.text;

/** Create an invisible element that has the size of a resource. */
const createVacancy = ({ id, kind, clone }: InstanceData) =>
  createBox(`hasim-vacancy ${clone ? "clone" : ""}`, createIcon(kind), createText("", id));

function createResource(
  { id, key, kind, role, note, clone, selection, css_class: cssClass }: InstanceData,
  node: string,
  context: RenderContext,
) {
  const origin = context.moved[key];
  const isPromoted = ["Promoted", "Master"].includes(role);
  const monitor = context.frame.monitors[selection];
  const flags: Record<string, unknown> = {
    clone,
    promoted: isPromoted,
    moved: origin,
    selected: context.scores?.members.includes(id),
  };
  const element = createBox(
    ["hasim-resource", cssClass, ...Object.keys(flags).filter((name) => flags[name])].join(" "),
    createIcon(kind),
    createText("hasim-resource-id", id),
    createText("hasim-tag", clone && `${context.labels.clone} ${role && clone}`),
    createText("hasim-resource-role", role),
    createText("hasim-previous-node", origin && `← ${origin}`),
    createElement("span", "hasim-resource-note", note),
    createCountdown(monitor),
    createMessage("monitor", findMessage(context.frame, "monitor", node, id)),
  );
  element.dataset.key = key;
  element.title = [id, origin && `← ${origin}`, note].filter(Boolean).join(" ");
  return makeSelectable(element, selection, id, role, note, monitor?.text);
}

function createResources(node: NodeData, context: RenderContext) {
  const container = createBox("hasim-resources");
  const groups = new Map<string, HTMLElement>();
  for (const resource of fillSlots(node, context.slots)) {
    if (resource.group && !groups.has(resource.group)) {
      const label = createBox("hasim-group-name", createText("hasim-tag", `${context.labels.group} `), resource.group);
      groups.set(resource.group, container.appendChild(createBox("hasim-group", label)));
    }
    (groups.get(resource.group) || container).append(
      resource.isVacant ? createVacancy(resource) : createResource(resource, node.name, context),
    );
  }
  return container;
}

/** Create the row of a resource that has failed on a node and no longer runs there. */
function createRestriction({ id, note, allowed, selection }: RestrictionData) {
  const row = createBox(
    `hasim-restriction ${allowed ? "allowed" : ""}`,
    createText("", allowed ? id : `⊘ ${id}`),
    createText("hasim-resource-note", note),
  );
  return makeSelectable(row, selection, `${id}: ${note}`);
}

const createFact = ({ icon, tone, text, countdown }: FactData) =>
  createBox(
    `hasim-fact ${icon} ${tone}`,
    createIcon(icon),
    createBox("", createText("hasim-fact-text", `${text} `), createCountdown(countdown)),
  );

function createScore({ total, negative, chosen, terms }: ScoreData, context: RenderContext) {
  const rows = terms.map(([value, text]) =>
    createBox("hasim-score-term", createElement("b", "", value), createText("", text)),
  );
  const heading = createBox(
    "hasim-score-total",
    createText("", context.scores?.title),
    createElement("b", "", chosen ? `✓ ${total}` : total),
  );
  // Outdated scores keep their space, so that the cards are not resized during an animation.
  return createBox(
    `hasim-score ${negative ? "negative" : ""} ${chosen ? "chosen" : ""} ${context.hasScores ? "" : "outdated"}`,
    heading,
    ...rows,
  );
}

function createVotes(votes: VotesData | null | undefined) {
  if (!votes) return null;
  const kinds =
    votes.own + votes.device + votes.missing > MAX_VOTE_MARKS ? [] : (["own", "device", "missing"] as const);
  const marks = kinds.flatMap((kind) => Array.from({ length: votes[kind] }, () => createElement("i", kind)));
  return createBox(
    `hasim-votes ${votes.quorate ? "quorate" : "inquorate"}`,
    marks.length && createBox("hasim-vote-marks", ...marks),
    createElement("b", "", votes.verdict),
    createText("", votes.text),
    votes.note && addTooltip(createElement("span", "hasim-votes-note", votes.note), votes.help),
  );
}

function createPartitionLabel(frame: SceneData, index: number) {
  if (index < 0 || !frame.partitions || frame.partitions.length < 2) return null;
  return createElement("b", `hasim-partition-label series-${index % 4}`, String.fromCharCode(65 + index));
}

/** Create the labels of the token that a node is missing and of the fencing that it has requested. */
function createNodeMessages({ name }: NodeData, { frame }: RenderContext) {
  const requests = frame.fencing.filter(({ origin, request }) => origin === name && request);
  const messages = [
    createMessage("token", findMessage(frame, "token", name)),
    ...requests.map(({ request }) => createMessage("fence", request)),
  ];
  return messages.some(Boolean) && createBox("hasim-node-messages", ...messages);
}

function createNode(node: NodeData, context: RenderContext): HTMLElement {
  const { frame } = context;
  const isGrid = usesGrid(frame);
  const index = findPartition(frame, node.name);
  const partition = isGrid ? null : frame.partitions?.find(({ members }) => members.includes(node.name));
  const score = context.scores?.nodes[node.name];
  const state = isGrid && ["online", "fencing"].includes(node.state) ? node.short_label : node.label;
  const header = createBox(
    "hasim-node-header",
    (isGrid && createPartitionLabel(frame, index)) || createIcon("server"),
    createElement("b", "hasim-node-name", node.name),
    node.dc && createElement("abbr", "hasim-dc", "DC"),
    createText("hasim-node-state", state),
  );
  const footer = createBox(
    "hasim-node-footer",
    ...(frame.facts[node.name] || []).map(createFact),
    createCountdown(partition?.countdown),
    createVotes(partition?.votes),
    score && createScore(score, context),
  );
  const card = createBox(
    `hasim-node ${node.state} ${node.kind} ${node.quorate === false ? "inquorate" : ""}`,
    makeSelectable(header, node.selection, `${node.name}: ${node.label}`),
    createResources(node, context),
    ...node.restrictions.map(createRestriction),
    ...frame.nodes.filter((guest) => guest.host === node.name).map((guest) => createNode(guest, context)),
    footer,
    createNodeMessages(node, context),
  );
  card.dataset.node = node.name;
  card.dataset.hasimDefaultSelection = node.selection;
  return card;
}

const isCut = (cuts: string[][], a: string, b: string) => cuts.some((pair) => pair.includes(a) && pair.includes(b));

/** Create the links between a pair of nodes. They have labels only if there are several or if one is cut. */
function createPairLinks({ frame, labels }: RenderContext, a: string, b: string) {
  const states = frame.links.map((cuts) => isCut(cuts, a, b));
  const isDisconnected = states.every(Boolean);
  const names = states.map((cut, number) =>
    [
      states.length > 1 && labels.link.replace("#", String(number)),
      cut ? labels.cut : states.includes(true) && labels.up,
    ]
      .filter(Boolean)
      .join(": "),
  );
  const lines = states.map((cut, number) =>
    createBox(
      `hasim-link-line ${cut ? "cut" : states.includes(true) ? "surviving" : ""}`,
      createBox("hasim-cable", cut && createIcon("cut")),
      createText("hasim-link-name", names[number]),
    ),
  );
  const box = createBox(`hasim-link ${isDisconnected ? "cut" : ""} ${states.length > 1 ? "redundant" : ""}`, ...lines);
  return makeSelectable(box, `link:${a}|${b}`, `${a} – ${b}`, ...names);
}

/** Create the gap between two partitions, which has a cut cable if no link connects them. */
function createGap({ frame }: RenderContext, one: string[], other: string[]) {
  const isSevered = frame.links.every((cuts) => one.every((a) => other.every((b) => isCut(cuts, a, b))));
  if (!isSevered) return createBox("hasim-link");
  return createBox("hasim-link cut", createBox("hasim-link-line cut", createBox("hasim-cable", createIcon("cut"))));
}

const createSplitButton = ({ split }: DiagramLabels) =>
  makeSelectable(createBox("hasim-split", createIcon("cut"), split), NETWORK_SELECTION, split);

/** Create the connectivity overview: one box per partition with its votes, and the cut links in between. */
function createNetwork(context: RenderContext, partitions: PartitionData[]) {
  const { frame, labels } = context;
  const network = createBox("hasim-network");
  network.setAttribute("role", "group");
  network.setAttribute("aria-label", labels.network);
  network.dataset.hasimDefaultSelection = NETWORK_SELECTION;
  partitions.forEach(({ nodes, votes, countdown }, index) => {
    if (index) network.append(createGap(context, partitions[index - 1].nodes, nodes));
    const members = nodes.map((name) => createText("", name));
    network.append(
      createBox(
        `hasim-partition ${partitions.length > 1 ? `series-${index % 4}` : ""}`,
        createBox("hasim-partition-members", createPartitionLabel(frame, index), ...members),
        createVotes(votes),
        createCountdown(countdown),
      ),
    );
  });
  for (const { text, selection } of frame.broken_links)
    network.append(makeSelectable(createElement("span", "hasim-broken-link", text), selection, text));
  return network;
}

function createNodes(context: RenderContext) {
  const { frame } = context;
  const isGrid = usesGrid(frame);
  const nodes = listTopLevelNodes(frame);
  const container = createBox(`hasim-nodes ${isGrid ? "grid" : ""} ${nodes.length > 5 ? "dense" : ""}`);
  nodes.forEach((node, index) => {
    if (index && !isGrid) container.append(createPairLinks(context, nodes[index - 1].name, node.name));
    container.append(createNode(node, context));
  });
  return container;
}

function createDevice({ name, icon, title, note, tone, selection, is_needed: isNeeded }: DeviceData) {
  const text = createBox(
    "",
    createBox("", createText("hasim-device-title", `${title} `), createText("hasim-device-name", name)),
    createText("hasim-device-note", note),
  );
  const element = createBox(`hasim-device ${icon} ${tone} ${isNeeded ? "" : "unneeded"}`, createIcon(icon), text);
  element.dataset.device = name;
  return selection ? makeSelectable(element, selection, `${title} ${name}`, note) : element;
}

const createSetting = ({ label, value, option, tone }: SettingData) =>
  addTooltip(createBox(`hasim-setting ${tone}`, `${label}: `, createElement("b", "", value)), option);

function createInactive({ frame, labels, scores }: RenderContext) {
  const drawnIds = new Set(frame.nodes.flatMap((node) => node.resources.map(({ id }) => id)));
  const items = frame.inactive
    .filter(({ id }) => !drawnIds.has(id))
    .map(({ id, note, selection }) => {
      const element = createElement(
        "span",
        `hasim-inactive-resource ${scores?.members.includes(id) ? "selected" : ""}`,
        note ? `${id} (${note})` : id,
      );
      element.title = id;
      return makeSelectable(element, selection, id);
    });
  return items.length && createBox("hasim-inactive", createText("", labels.inactive), ...items);
}

/** Create the diagram of one frame. */
export function createDiagram(context: RenderContext): HTMLElement {
  const { frame, labels } = context;
  const client =
    frame.client &&
    createBox(
      `hasim-client ${frame.client.served ? "served" : "refused"}`,
      createIcon("client"),
      createElement("b", "", labels.client),
      createText("", frame.client.label),
    );
  const settings = frame.settings.length && createBox("hasim-settings", ...frame.settings.map(createSetting));
  const devices = frame.devices.map(createDevice);
  const hasFenceArrow = context.slots?.hasFenceArrow || needsFenceArrow(frame);
  const deviceList = devices.length && createBox(`hasim-devices ${devices.length > 4 ? "dense" : ""}`, ...devices);
  const footer =
    usesGrid(frame) && frame.partitions
      ? createBox(
          "hasim-diagram-footer",
          createNetwork(context, frame.partitions),
          createSplitButton(labels),
          deviceList,
        )
      : deviceList;
  return createBox(
    `hasim-diagram ${hasFenceArrow ? "with-fence-arrow" : ""}`,
    settings,
    client,
    createNodes(context),
    footer,
    createInactive(context),
  );
}
