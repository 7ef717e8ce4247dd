// Creates the DOM elements for one frame from `hasim.views.diagram.serialize`.
// Selectable elements have `data-hasim-selection`, and containers that forward clicks to one have
// `data-hasim-default-selection`. input_listener.ts handles their mouse and keyboard events.

import { type Child, createBox, createButton, createElement, createText } from "../../dom";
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
} from "../../generated/messages";
import { createIcon } from "./icons";
import {
  chooseTitles,
  findPartition,
  findSharedNotes,
  isBesideClient,
  isSplit,
  type Layout,
  listRuns,
  listTopLevelNodes,
  usesGrid,
} from "./layout";
import { fillSlots, type Slots } from "./steps";

export interface RenderContext {
  frame: SceneData & Partial<FrameData & EventData>;
  labels: DiagramLabels;
  /** The previous node of each resource instance that has moved. */
  moved: Record<string, string>;
  /** The nodes that have rebooted. */
  rebooted: string[];
  /** The space to reserve for other frames of the animation. */
  slots: Slots | null;
  scores: ScoreOverlayData | null;
  /** Whether the scores apply to this frame. */
  hasScores: boolean;
  /** The ID of the resource, group or clone that the toolbar acts on. */
  selected: string;
  /** Whether this is the last frame and the animation has ended. */
  isResult: boolean;
  /** Whether the kernel is still computing further frames. */
  isIncomplete: boolean;
}

/** A compact diagram hides the icons of its resources, so it saves the time to create them. */
type CardContext = RenderContext & { hasIcons: boolean };

const MAX_VOTE_MARKS = 9;
const NETWORK_SELECTION = "network";

const addTooltip = (element: HTMLElement, title: string) => Object.assign(element, { title });

/** Create a name that, if a card is too narrow for it, wraps between its parts. */
function createName(tag: "span" | "b", className: string, name: string) {
  const element = createElement(tag, className);
  const [first, ...others] = name.split(/(?<=[_.])/);
  element.append(first);
  for (const part of others) element.append(document.createElement("wbr"), part);
  return element;
}

function makeSelectable(element: HTMLElement, selection: string, ...labels: (string | false | undefined)[]) {
  element.dataset.hasimSelection = selection;
  element.tabIndex = 0;
  element.setAttribute("role", "button");
  element.setAttribute("aria-haspopup", "menu");
  // Voice control needs a name that has the visible text, so a label must not replace that text.
  element.setAttribute(element.textContent ? "aria-description" : "aria-label", labels.filter(Boolean).join(", "));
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
const createVacancy = ({ id, kind, clone, is_helper: isHelper }: InstanceData) =>
  createBox(`hasim-vacancy ${clone ? "clone" : ""} ${isHelper ? "helper" : ""}`, createIcon(kind), createText("", id));

function createResource(
  { id, key, kind, role, note, clone, selection, state, is_helper: isHelper, has_failed: hasFailed }: InstanceData,
  node: string,
  context: CardContext,
  hasSharedNote: boolean,
) {
  const origin = context.moved[key] === node ? "" : context.moved[key]; // a copy may have stayed behind
  const isPromoted = ["Promoted", "Master"].includes(role);
  const monitor = context.frame.monitors[selection];
  const isSelected = context.scores?.members.includes(id);
  const isChosen = context.selected === id || (clone !== "" && context.selected === clone);
  const isAbnormal = !["running", "pending", "stopped"].includes(state);
  const flags: Record<string, unknown> = {
    helper: isHelper && !isSelected,
    clone,
    promoted: isPromoted,
    moved: origin,
    selected: isSelected,
    shared: hasSharedNote,
    named: isChosen || isSelected || hasFailed || isPromoted || origin || isAbnormal,
  };
  const element = createBox(
    ["hasim-resource", state, ...Object.keys(flags).filter((name) => flags[name])].join(" "),
    context.hasIcons && createIcon(kind),
    createName("span", "hasim-resource-id", id),
    createText("hasim-tag", clone && `${context.labels.clone} ${role && clone}`),
    createText("hasim-resource-role", role),
    createText("hasim-previous-node", origin && `← ${origin}`),
    createElement("span", "hasim-resource-note", note),
    createCountdown(monitor),
    createMessage("monitor", findMessage(context.frame, "monitor", node, id)),
  );
  Object.assign(element.dataset, { key, hasimResource: state });
  element.title = [id, origin && `← ${origin}`, note].filter(Boolean).join(" ");
  return makeSelectable(element, selection, id, role, note, monitor?.text);
}

function createResources(node: NodeData, context: CardContext, sharedNotes: Map<string, string[]>) {
  const container = createBox("hasim-resources");
  const groups = new Map<string, HTMLElement>();
  for (const resource of fillSlots(node, context.slots)) {
    if (resource.group && !groups.has(resource.group)) {
      const label = createBox("hasim-group-name", createText("hasim-tag", `${context.labels.group} `), resource.group);
      label.classList.toggle("named", resource.group === context.selected);
      groups.set(resource.group, container.appendChild(createBox("hasim-group", label)));
    }
    (groups.get(resource.group) || container).append(
      resource.isVacant
        ? createVacancy(resource)
        : createResource(resource, node.name, context, sharedNotes.has(resource.note)),
    );
  }
  return container;
}

/** Create the row of a resource that has failed on a node, is banned from it, or was moved to it. */
function createRestriction(restriction: RestrictionData, labels: DiagramLabels) {
  const { id, note, detail, allowed, selection, can_unmove: canUnmove } = restriction;
  const text = createName("span", "", allowed ? `${id}: ` : `⊘ ${id}: `);
  text.append(createElement("span", "hasim-resource-note", note));
  if (detail) addTooltip(text, `${note} ${detail}`).append(createElement("span", "hasim-detail", ` ${detail}`));
  const row = createBox(
    `hasim-restriction ${allowed ? "allowed" : ""} ${canUnmove ? "linked" : ""}`,
    makeSelectable(text, selection, `${id}: ${note}`, detail),
  );
  row.dataset.hasimDefaultSelection = selection;
  if (canUnmove) {
    const button = createButton("hasim-unmove", labels.unmove);
    button.dataset.hasimItem = "unmove";
    row.append(" ", button);
  }
  return row;
}

const createFact = ({ icon, tone, text, countdown }: FactData) =>
  createBox(
    `hasim-fact ${icon} ${tone} ${countdown || ["ok", "warning", "error"].includes(tone) ? "" : "idle"}`,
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

/** Create the votes of a partition. While its membership is about to change, a countdown replaces them. */
function createVotes(frame: SceneData, { votes, countdown }: PartitionData) {
  if (countdown || !votes) return createCountdown(countdown);
  const note = (!isSplit(frame) && votes.help) || votes.note; // a single partition has room for the meaning
  const rule = note && addTooltip(createElement("span", "hasim-votes-note", note), votes.help);
  const numbers = createText("", votes.text);
  const kinds =
    votes.own + votes.device + votes.missing > MAX_VOTE_MARKS ? [] : (["own", "device", "missing"] as const);
  const marks = kinds.flatMap((kind) => Array.from({ length: votes[kind] }, () => createElement("i", kind)));
  return createBox(
    `hasim-votes ${votes.quorate ? "quorate" : "inquorate"}`,
    marks.length && createBox("hasim-vote-marks", ...marks),
    createElement("b", "", votes.verdict),
    ...(isSplit(frame) ? [rule, numbers] : [numbers, rule]),
  );
}

const createPartitionLabel = (index: number) =>
  index >= 0 && createElement("b", "hasim-partition-label", String.fromCharCode(65 + index));

/** Create the labels of the token that a node is missing and of the fencing that it has requested. */
function createNodeMessages({ name }: NodeData, { frame }: RenderContext) {
  const requests = frame.fencing.filter(({ origin, request }) => origin === name && request);
  const messages = [
    createMessage("token", findMessage(frame, "token", name)),
    ...requests.map(({ request }) => createMessage("fence", request)),
  ];
  return messages.some(Boolean) && createBox("hasim-node-messages", ...messages);
}

function createNode(node: NodeData, context: CardContext, hasLetter = false, title = node.name): HTMLElement {
  const { frame, labels } = context;
  const score = context.scores?.nodes[node.name];
  const header = createBox(
    "hasim-node-header",
    (hasLetter && createPartitionLabel(findPartition(frame, node.name))) || createIcon("server"),
    addTooltip(createName("b", "hasim-node-name", title), title === node.name ? "" : node.name),
    node.dc && createElement("abbr", `hasim-dc ${frame.settings.length ? "" : "receded"}`, "DC"),
    createText("hasim-node-state", node.short_label),
  );
  const facts = [...(frame.facts[node.name] || [])];
  const isFenced = facts.some(({ icon }) => icon === "fence");
  if (context.rebooted.includes(node.name) && !isFenced)
    facts.push({ icon: "reboot", tone: "warning", text: labels.rebooted, countdown: null });
  const footer = createBox("hasim-node-footer", ...facts.map(createFact), score && createScore(score, context));
  const sharedNotes = findSharedNotes(node);
  const card = createBox(
    `hasim-node ${node.state} ${node.kind}`,
    makeSelectable(header, node.selection, `${node.name}: ${node.label}`),
    createBox(
      "hasim-node-body",
      createResources(node, context, sharedNotes),
      ...[...sharedNotes].map(([note, ids]) => createBox("hasim-shared-note", `${ids.join(", ")}: ${note}`)),
      ...node.restrictions.map((restriction) => createRestriction(restriction, labels)),
      ...frame.nodes.filter((guest) => guest.host === node.name).map((guest) => createNode(guest, context)),
    ),
    footer,
    createNodeMessages(node, context),
  );
  card.dataset.node = node.name;
  card.dataset.hasimNode = node.style;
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

const createSplitButton = ({ split }: DiagramLabels) =>
  makeSelectable(createBox("hasim-split", createIcon("cut"), split), NETWORK_SELECTION, split);

function createPartition(frame: SceneData, partition: PartitionData, ...content: Child[]) {
  const state = partition.votes?.quorate === false ? "inquorate" : "";
  const box = createBox(`hasim-partition ${isSplit(frame) ? "framed" : ""} ${state}`, ...content);
  if (usesGrid(frame)) box.dataset.hasimDefaultSelection = NETWORK_SELECTION;
  return box;
}

/** Create a frame around the adjacent cards of each partition. The widest frame of a partition has its votes. */
function createFrames(frame: SceneData) {
  return (frame.partitions ?? []).flatMap((partition) => {
    const runs = listRuns(frame, isSplit(frame) ? partition.nodes : frame.nodes.map(({ name }) => name));
    runs.sort((a, b) => b[1] - b[0] - (a[1] - a[0]));
    return runs.map(([first, last], rank) => {
      const box = createPartition(frame, partition, rank === 0 && createVotes(frame, partition));
      box.style.gridArea = `1 / ${first + 1} / 3 / ${last + 2}`;
      return box;
    });
  });
}

/** Create the votes below several rows of cards, which frames cannot enclose. */
function createPartitionList(frame: SceneData) {
  const boxes = (frame.partitions ?? []).map((partition, index) =>
    createPartition(frame, partition, isSplit(frame) && createPartitionLabel(index), createVotes(frame, partition)),
  );
  return createBox("hasim-partition-list", ...boxes);
}

function createNodes(context: RenderContext, layout: Layout) {
  const { columns, rows, density } = layout;
  const { frame } = context;
  const cardContext = { ...context, hasIcons: density === "full" };
  const nodes = listTopLevelNodes(frame);
  const hasOneRow = nodes.length <= columns;
  const isScattered = frame.partitions?.some((partition) => listRuns(frame, partition.nodes).length > 1);
  const hasLetters = isSplit(frame) && (!hasOneRow || Boolean(isScattered));
  const container = createBox(`hasim-nodes ${usesGrid(frame) ? "grid" : ""} ${nodes.length > 5 ? "dense" : ""}`);
  container.append(...(hasOneRow ? createFrames(frame) : [createPartitionList(frame)]));
  const names = nodes.map(({ name }) => name);
  const { titles, scale } = chooseTitles(names, layout);
  container.style.setProperty("--hasim-title-scale", String(scale));
  nodes.forEach((node, index) => {
    if (index && !usesGrid(frame)) container.append(createPairLinks(context, nodes[0].name, node.name));
    const card = container.appendChild(createNode(node, cardContext, hasLetters, titles[index]));
    card.style.gridArea = `${Math.floor(index / columns) + 1} / ${(index % columns) + 1}`;
  });
  container.style.setProperty("--hasim-columns", String(columns));
  container.style.setProperty("--hasim-rows", String(rows));
  return container;
}

function createDevice({ name, icon, title, note, tone, selection, is_needed: isNeeded }: DeviceData) {
  const text = createBox("", createText("hasim-device-title", title), createText("hasim-device-note", note));
  const element = createBox(`hasim-device ${icon} ${tone} ${isNeeded ? "" : "unneeded"}`, createIcon(icon), text);
  element.dataset.device = element.title = name;
  return selection ? makeSelectable(element, selection, title, name, note) : element;
}

const createSetting = ({ label, value, option, tone }: SettingData) =>
  addTooltip(createBox(`hasim-setting ${tone}`, `${label}: `, createElement("b", "", value)), option);

function createInactive({ frame, labels, scores, selected }: RenderContext) {
  const drawnIds = new Set(frame.nodes.flatMap((node) => node.resources.map(({ id }) => id)));
  const items = frame.inactive
    .filter(({ id }) => !drawnIds.has(id))
    .map(({ id, note, selection, has_failed: hasFailed }) => {
      const element = createElement(
        "span",
        `hasim-inactive-resource ${scores?.members.includes(id) ? "selected" : ""}`,
        note ? `${id} (${note})` : id,
      );
      element.classList.toggle("named", hasFailed || id === selected);
      element.title = id;
      element.dataset.hasimResource = "stopped";
      return makeSelectable(element, selection, id);
    });
  return items.length && createBox("hasim-inactive", createText("", labels.inactive), ...items);
}

/** Create the diagram of one frame. The cards have a fixed height, so that their content never moves them. */
export function createDiagram(context: RenderContext, layout: Layout): HTMLElement {
  const { frame, labels } = context;
  const client =
    frame.client &&
    createBox(
      "hasim-client",
      createIcon("client"),
      createElement("b", "", labels.client),
      createText("", frame.client.label),
    );
  if (client) client.dataset.hasimService = frame.client?.served ? "served" : "down";
  const settings = createBox("hasim-settings", ...frame.settings.map(createSetting));
  const splitButton = usesGrid(frame) && frame.partitions && createSplitButton(labels);
  const brokenLinks = (usesGrid(frame) ? frame.broken_links : []).map(({ text, selection }) =>
    makeSelectable(createElement("span", "hasim-broken-link", text), selection, text),
  );
  const inactive = createInactive(context);
  const isInactiveAbove = !client && !layout.isTight; // in the place of the client, which leaves room for the devices
  const aside = createBox("hasim-aside", ...frame.devices.filter(isBesideClient).map(createDevice), splitButton);
  const lowerDevices = frame.devices.filter((device) => !isBesideClient(device)).map(createDevice);
  const devices = createBox("hasim-devices", ...brokenLinks, ...lowerDevices);
  devices.classList.toggle("three", devices.childElementCount === 3);
  devices.classList.toggle("many", devices.childElementCount > 3);
  const diagram = createBox(
    "hasim-diagram",
    createBox("hasim-diagram-header", settings, isInactiveAbove ? inactive : client, aside),
    createNodes(context, layout),
    createBox("hasim-diagram-footer", !isInactiveAbove && inactive, devices),
  );
  diagram.classList.toggle("tight", layout.isTight);
  diagram.classList.toggle("clientless", !client);
  diagram.dataset.density = layout.density;
  diagram.style.fontSize = `${layout.size}px`;
  diagram.style.setProperty("--hasim-vote-lines", String(layout.voteLines));
  diagram.style.setProperty("--hasim-card-height", `${layout.cardHeight}em`);
  diagram.style.setProperty("--hasim-margin-height", `${layout.marginHeight}em`);
  return diagram;
}
