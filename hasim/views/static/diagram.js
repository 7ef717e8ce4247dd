// Creates the DOM elements for one frame from `hasim.views.animation.serialize`.
// Selectable elements have `data-hasim-selection`, and containers that forward clicks to one have
// `data-hasim-default-selection`. input_listener.js handles their mouse and keyboard events.

import { createBox, createButton, createElement, createText } from "./dom.js";
import { createIcon } from "./icons.js";
import { findPartition, listTopLevelNodes, usesGrid } from "./layout.js";
import { fillSlots, needsFenceArrow } from "./steps.js";

/**
 * @typedef {object} RenderContext
 * @property {object} frame The serialized cluster view.
 * @property {Object<string, string>} labels The translated labels.
 * @property {Object<string, string>} moved The previous node of each resource instance that has moved.
 * @property {?object} slots The space to reserve for other frames of the animation; see `collectSlots`.
 * @property {object} scores The score overlay, or an empty object.
 * @property {boolean} hasScores Whether the scores apply to this frame.
 * @property {function} hideScores Called when the user closes the score legend.
 * @property {boolean} isResult Whether this is the last frame and the animation has ended.
 * @property {boolean} isIncomplete Whether the kernel is still computing further frames.
 */

const MAX_VOTE_MARKS = 9;

const addTooltip = (element, title) => Object.assign(element, { title });

function makeSelectable(element, selection, ...labels) {
  element.dataset.hasimSelection = selection;
  element.tabIndex = 0;
  element.setAttribute("role", "button");
  element.setAttribute("aria-haspopup", "menu");
  element.setAttribute("aria-label", labels.filter(Boolean).join(", "));
  return element;
}

function createCountdown(countdown) {
  if (!countdown) return null;
  const element = createElement("span", "hasim-countdown", countdown.text);
  element.style.setProperty("--hasim-countdown-fraction", countdown.fraction);
  return element;
}

const createMessage = (kind, text) => createText(`hasim-message ${kind}`, text);
const findMessage = (frame, kind, node, resource = "") =>
  frame.messages?.find((message) => message.kind === kind && message.node === node && message.resource === resource)?.text;

/** Create an invisible element that has the size of a resource. */
const createVacancy = ({ id, kind, clone }) =>
  createBox(`hasim-vacancy ${clone ? "clone" : ""}`, createIcon(kind), createText("", id));

function createResource({ id, key, kind, role, note, clone, selection, css_class: cssClass }, node, context) {
  const origin = context.moved[key], isPromoted = ["Promoted", "Master"].includes(role);
  const monitor = context.frame.monitors[selection] || (context.hasScores && context.scores.monitors?.[selection]);
  const flags = { clone, promoted: isPromoted, moved: origin, selected: context.scores.members?.includes(id) };
  const element = createBox(["hasim-resource", cssClass, ...Object.keys(flags).filter((name) => flags[name])].join(" "),
    createIcon(kind), createText("hasim-resource-id", id), createText("hasim-tag", clone && `${context.labels.clone} ${role && clone}`), createText("hasim-resource-role", role),
    createText("hasim-previous-node", origin && `← ${origin}`), createElement("span", "hasim-resource-note", note), createCountdown(monitor),
    createMessage("monitor", findMessage(context.frame, "monitor", node, id)));
  element.dataset.key = key;
  element.title = [id, origin && `← ${origin}`, note].filter(Boolean).join(" ");
  return makeSelectable(element, selection, id, role, note, monitor?.text);
}

function createResources(node, context) {
  const container = createBox("hasim-resources"), groups = new Map();
  for (const resource of fillSlots(node, context.slots)) {
    if (resource.group && !groups.has(resource.group)) {
      const label = createBox("hasim-group-name", createText("hasim-tag", `${context.labels.group} `), resource.group);
      groups.set(resource.group, container.appendChild(createBox("hasim-group", label)));
    }
    (groups.get(resource.group) || container).append(resource.isVacant ? createVacancy(resource) : createResource(resource, node.name, context));
  }
  return container;
}

/** Create the row of a resource that has failed on a node or is banned from it. A move constraint has a button that clears it. */
function createRestriction({ id, note, allowed, selection, is_move: isMove }, { labels }) {
  const row = createBox(`hasim-restriction ${allowed ? "allowed" : ""}`, createText("", allowed ? id : `⊘ ${id}`), createText("hasim-resource-note", note));
  makeSelectable(row, selection, `${id}: ${note}`);
  if (!isMove) return row;
  const clear = addTooltip(createButton("hasim-clear-move", labels.clear), `${labels.unmove}: ${id}`);
  Object.assign(clear.dataset, { hasimAction: "unmove", hasimTarget: selection });
  return createBox("hasim-move-constraint", row, clear);
}

const createFact = ({ icon, tone, text, countdown }) =>
  createBox(`hasim-fact ${icon} ${tone}`, createIcon(icon), createBox("", createText("hasim-fact-text", `${text} `), createCountdown(countdown)));

function createScore({ total, negative, chosen, terms }, context) {
  const rows = terms.map(([value, text]) => createBox("hasim-score-term", createElement("b", "", value), createText("", text)));
  const heading = createBox("hasim-score-total", createText("", context.scores.title), createElement("b", "", chosen ? `✓ ${total}` : total));
  // Outdated scores keep their space, so that the cards are not resized during an animation.
  return createBox(`hasim-score ${negative ? "negative" : ""} ${chosen ? "chosen" : ""} ${context.hasScores ? "" : "outdated"}`, heading, ...rows);
}

function createVotes(votes) {
  if (!votes) return null;
  const kinds = votes.own + votes.device + votes.missing > MAX_VOTE_MARKS ? [] : ["own", "device", "missing"];
  const marks = kinds.flatMap((kind) => Array.from({ length: votes[kind] }, () => createElement("i", kind)));
  return createBox(`hasim-votes ${votes.quorate ? "quorate" : "inquorate"}`, marks.length && createBox("hasim-vote-marks", ...marks),
    createElement("b", "", votes.verdict), createText("", votes.text), votes.note && addTooltip(createText("hasim-votes-note", votes.note), votes.help));
}

function createPartitionLabel(frame, index) {
  if (index < 0 || frame.partitions.length < 2) return null;
  return createElement("b", `hasim-partition-label series-${index % 4}`, String.fromCharCode(65 + index));
}

/** Create the labels of the token that a node is missing and of the fencing that it has requested. */
function createNodeMessages({ name }, { frame }) {
  const requests = frame.fencing.filter(({ origin, request }) => origin === name && request);
  const messages = [createMessage("token", findMessage(frame, "token", name)), ...requests.map(({ request }) => createMessage("fence", request))];
  return messages.some(Boolean) && createBox("hasim-node-messages", ...messages);
}

function createNode(node, context) {
  const { frame } = context, isGrid = usesGrid(frame), index = findPartition(frame, node.name);
  const partition = !isGrid && frame.partitions?.[index], score = context.scores.nodes?.[node.name];
  const state = isGrid && ["online", "fencing"].includes(node.state) ? node.short_label : node.label;
  const header = createBox("hasim-node-header", (isGrid && createPartitionLabel(frame, index)) || createIcon("server"),
    createElement("b", "hasim-node-name", node.name), node.dc && addTooltip(createElement("abbr", "hasim-dc", "DC"), context.labels.dc), createText("hasim-node-state", state));
  const footer = createBox("hasim-node-footer", ...(frame.facts[node.name] || []).map(createFact), createCountdown(partition?.countdown),
    createVotes(partition?.votes), score && createScore(score, context));
  const card = createBox(`hasim-node ${node.state} ${node.kind} ${node.quorate === false ? "inquorate" : ""}`,
    makeSelectable(header, node.selection, `${node.name}: ${node.label}`), createResources(node, context),
    ...node.restrictions.map((restriction) => createRestriction(restriction, context)),
    ...frame.nodes.filter((guest) => guest.host === node.name).map((guest) => createNode(guest, context)), footer, createNodeMessages(node, context));
  card.dataset.node = node.name;
  card.dataset.hasimDefaultSelection = node.selection;
  return card;
}

const isCut = (cuts, a, b) => cuts.some((pair) => pair.includes(a) && pair.includes(b));

/** Create the links between a pair of nodes. They have labels only if there are several or if one is cut. */
function createPairLinks({ frame, labels }, a, b) {
  const states = frame.links.map((cuts) => isCut(cuts, a, b)), isDisconnected = states.every(Boolean);
  const names = states.map((cut, number) => [states.length > 1 && labels.link.replace("#", number),
    cut ? labels.cut : states.includes(true) && labels.up].filter(Boolean).join(": "));
  const lines = states.map((cut, number) => createBox(`hasim-link-line ${cut ? "cut" : states.includes(true) ? "surviving" : ""}`,
    createBox("hasim-cable", cut && createIcon("cut")), createText("hasim-link-name", names[number])));
  const box = createBox(`hasim-link ${isDisconnected ? "cut" : ""} ${states.length > 1 ? "redundant" : ""}`, ...lines);
  return makeSelectable(box, `link:${a}|${b}`, `${a} – ${b}`, ...names);
}

function createShortLink({ frame, labels }, a, b) {
  const cut = frame.links.every((cuts) => isCut(cuts, a, b));
  const box = createBox(`hasim-link ${cut ? "cut" : ""}`, createBox(`hasim-link-line ${cut ? "cut" : ""}`, createBox("hasim-cable", cut && createIcon("cut"))));
  return makeSelectable(box, `link:${a}|${b}`, `${a} – ${b}`, cut && labels.cut);
}

/** Create the connectivity overview: one box per partition with its votes, and the cut links in between. */
function createNetwork(context) {
  const { frame, labels } = context, network = createBox("hasim-network");
  network.setAttribute("role", "group");
  network.setAttribute("aria-label", labels.network);
  frame.partitions.forEach(({ nodes, votes, countdown }, index) => {
    if (index) network.append(createShortLink(context, frame.partitions[index - 1].nodes.at(-1), nodes[0]));
    const members = nodes.flatMap((name, position) => [position && createShortLink(context, nodes[position - 1], name), createText("", name)]);
    network.append(createBox(`hasim-partition ${frame.partitions.length > 1 ? `series-${index % 4}` : ""}`,
      createBox("hasim-partition-members", createPartitionLabel(frame, index), ...members), createVotes(votes), createCountdown(countdown)));
  });
  for (const { text, selection } of frame.broken_links) network.append(makeSelectable(createText("hasim-broken-link", text), selection, text));
  return network;
}

function createNodes(context) {
  const { frame } = context, isGrid = usesGrid(frame), nodes = listTopLevelNodes(frame);
  const container = createBox(`hasim-nodes ${isGrid ? "grid" : ""} ${nodes.length > 5 ? "dense" : ""}`);
  nodes.forEach((node, index) => {
    if (index && !isGrid) container.append(createPairLinks(context, nodes[index - 1].name, node.name));
    container.append(createNode(node, context));
  });
  return container;
}

function createDevice({ name, icon, title, note, tone, selection }) {
  const text = createBox("", createBox("", createText("hasim-device-title", `${title} `), name), createText("hasim-device-note", note));
  const element = createBox(`hasim-device ${icon} ${tone}`, createIcon(icon), text);
  element.dataset.device = name;
  return selection ? makeSelectable(element, selection, `${title} ${name}`, note) : element;
}

function createInactive({ frame, labels, scores }) {
  const drawnIds = new Set(frame.nodes.flatMap((node) => node.resources.map(({ id }) => id)));
  const items = frame.inactive.filter(({ id }) => !drawnIds.has(id)).map(({ id, selection }) => {
    const element = createText(`hasim-inactive-resource ${scores.members?.includes(id) ? "selected" : ""}`, id);
    element.title = id;
    return makeSelectable(element, selection, id);
  });
  return items.length && createBox("hasim-inactive", createText("", labels.inactive), ...items);
}

/** Create the score legend, which lists the constraints of the selected resource. */
function createLegend({ scores, labels, hideScores }) {
  if (!scores.title) return null;
  const close = Object.assign(createElement("button", "hasim-legend-close", "×"), { type: "button", title: labels.hide_scores, onclick: hideScores });
  close.setAttribute("aria-label", labels.hide_scores);
  return createBox("hasim-legend", createBox("", createElement("b", "", `${scores.title}: `), labels.score_rule),
    ...scores.constraints.map(({ icon, text }) => createBox("hasim-constraint", createIcon(icon), text)),
    createText("", scores.omitted && `+${scores.omitted}`), close);
}

/**
 * Create the diagram of one frame.
 * @param {RenderContext} context
 */
export function createDiagram(context) {
  const { frame, labels } = context;
  const client = frame.client && createBox(`hasim-client ${frame.client.served ? "served" : "refused"}`,
    createIcon("client"), createElement("b", "", labels.client), createText("", frame.client.label));
  const devices = [...frame.devices.map(createDevice), frame.warning && createBox("hasim-device missing", createIcon("fence"), frame.warning)].filter(Boolean);
  const hasFenceArrow = context.slots?.hasFenceArrow || needsFenceArrow(frame);
  const deviceList = devices.length && createBox(`hasim-devices ${devices.length > 4 ? "dense" : ""}`, ...devices);
  const footer = usesGrid(frame) && frame.partitions ? createBox("hasim-diagram-footer", createNetwork(context), deviceList) : deviceList;
  return createBox(`hasim-diagram ${hasFenceArrow ? "with-fence-arrow" : ""}`, client, createNodes(context), footer, createInactive(context), createLegend(context));
}
