// Draws one frame of `hasim.views.animation.serialize`, and scales it to the available space.
// Selectable elements have `data-hasim-selection`, and containers that pass clicks on to one have
// `data-hasim-default-selection`. input_listener.js handles their clicks and keys.

const SVG_NAMESPACE = "http://www.w3.org/2000/svg";
const ICONS = {
  server: "M3 3h18v7H3zM3 14h18v7H3zM6 6.5h.01M6 17.5h.01M10 6.5h8M10 17.5h8",
  client: "M12 12a4.5 4.5 0 1 0 0-9 4.5 4.5 0 0 0 0 9zM3.5 21c.6-4.4 4-6.5 8.5-6.5s7.9 2.1 8.5 6.5",
  gateway: "M2 13h20v7H2zM6 16.5h.01M10 16.5h.01M12 13V8M8.5 6.5a5 5 0 0 1 7 0M6 4a8.5 8.5 0 0 1 12 0",
  other: "M3 4h18v12H3zM12 16v4M8 20h8",
  address: "M12 2a10 10 0 1 0 0 20 10 10 0 0 0 0-20zM2 12h20M12 2c3 3 4 6.5 4 10s-1 7-4 10c-3-3-4-6.5-4-10s1-7 4-10",
  service: "M4 4h16v16H4zM4 9h16M7 6.5h.01M10 6.5h.01M8 14l2.5 2L8 18M13 18h3",
  connection: "M9 7V3M15 7V3M6 7h12v4a6 6 0 0 1-12 0zM12 17v4",
  fence: "M13 2 5 13h6l-1 9 9-12h-6z",
  quorum: "M3 13h18v8H3zM7 13V3h10v10M9.5 8l2 2 3-4",
  disk: "M4 6c0-4 16-4 16 0s-16 4-16 0v12c0 4 16 4 16 0V6M4 12c0 4 16 4 16 0",
  watchdog: "M12 6a8 8 0 1 0 0 16 8 8 0 0 0 0-16zM12 10v4l3 2M9 2h6M12 2v4",
  belief: "M2 12c4-9 16-9 20 0-4 9-16 9-20 0zM12 9a3 3 0 1 0 0 6 3 3 0 0 0 0-6z",
  cut: "M6 3a3 3 0 1 0 0 6 3 3 0 0 0 0-6zM6 15a3 3 0 1 0 0 6 3 3 0 0 0 0-6zM8.2 8.2 21 20M8.2 15.8 21 4",
  colocation: "M10 7H7a5 5 0 0 0 0 10h3M14 7h3a5 5 0 0 1 0 10h-3M8 12h8",
  failure: "M12 3 2 21h20zM12 10v5M12 18h.01",
  order: "M3 12h17M14 6l6 6-6 6",
};
ICONS.sbd = ICONS.disk;
/** From the most detailed to the most compact. `smallest` is a fraction of the usual font size. */
const DENSITIES = [
  { name: "full", smallest: 0.72 },
  { name: "compact", smallest: 0.58 },
  { name: "minimal", smallest: 0.3 },
];
const FONT_SIZE = 15; // px
const LINES_PER_WINDOW = 18; // limits the font size in large mode
const MIN_CARD_WIDTH = 100; // px, for all nodes to stand in one row
const CARD_ASPECT = 2;
const MAX_VOTE_MARKS = 9;
const MOVE_DURATION = 600; // ms

const createElement = (tag, className, textContent = "") => Object.assign(document.createElement(tag), { className, textContent });

function createBox(className, ...children) {
  const box = createElement("div", className);
  box.append(...children.filter(Boolean));
  return box;
}

const createText = (className, text) => text && createElement("span", className, text);

const addTooltip = (element, title) => Object.assign(element, { title });

function createSvgElement(tag, attributes, parent) {
  const element = document.createElementNS(SVG_NAMESPACE, tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  parent?.append(element);
  return element;
}

function createIcon(kind) {
  const icon = createSvgElement("svg", { viewBox: "0 0 24 24", class: "hasim-icon", "aria-hidden": "true" });
  createSvgElement("path", { d: ICONS[kind] || ICONS.service }, icon);
  return icon;
}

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
  element.style.setProperty("--fraction", countdown.fraction);
  return element;
}

// The following functions take a scene: {frame, labels, moved, scores, hasScores, hideScores, isResult}.

function createResource({ id, key, kind, role, note, clone, selection, css_class: cssClass }, scene) {
  const origin = scene.moved[key], isPromoted = ["Promoted", "Master"].includes(role);
  const monitor = scene.frame.monitors[selection] || (scene.hasScores && scene.scores.monitors?.[selection]);
  const flags = { clone, promoted: isPromoted, moved: origin, selected: scene.scores.members?.includes(id) };
  const element = createBox(["hasim-resource", cssClass, ...Object.keys(flags).filter((name) => flags[name])].join(" "),
    createIcon(kind), createText("hasim-resource-id", id), createText("hasim-tag", clone && `${scene.labels.clone} ${role && clone}`), createText("hasim-resource-role", role),
    createText("hasim-previous-node", origin && `← ${origin}`), createElement("span", "hasim-resource-note", note), createCountdown(monitor));
  element.dataset.key = key;
  element.title = [id, origin && `← ${origin}`, note].filter(Boolean).join(" ");
  return makeSelectable(element, selection, id, role, note, monitor?.text);
}

function createResources(resources, scene) {
  const container = createBox("hasim-resources"), groups = new Map();
  for (const resource of resources) {
    if (resource.group && !groups.has(resource.group)) {
      const label = createBox("hasim-group-name", createText("hasim-tag", `${scene.labels.group} `), resource.group);
      groups.set(resource.group, container.appendChild(createBox("hasim-group", label)));
    }
    (groups.get(resource.group) || container).append(createResource(resource, scene));
  }
  return container;
}

/** Create the row of a resource that has failed on a node or is banned from it. */
const createRestriction = ({ id, note, allowed, selection }) => makeSelectable(
  createBox(`hasim-restriction ${allowed ? "allowed" : ""}`, createText("", allowed ? id : `⊘ ${id}`), createText("hasim-resource-note", note)),
  selection, `${id}: ${note}`);

const createFact = ({ icon, tone, text, countdown }) =>
  createBox(`hasim-fact ${icon} ${tone}`, createIcon(icon), createBox("", createText("hasim-fact-text", `${text} `), createCountdown(countdown)));

function createScore({ total, negative, chosen, terms }, scene) {
  const rows = terms.map(([value, text]) => createBox("hasim-score-term", createElement("b", "", value), createText("", text)));
  const heading = createBox("hasim-score-total", createText("", scene.scores.title), createElement("b", "", chosen ? `✓ ${total}` : total));
  // Outdated scores keep their space, so that the cards do not change during an animation.
  return createBox(`hasim-score ${negative ? "negative" : ""} ${chosen ? "chosen" : ""} ${scene.hasScores ? "" : "outdated"}`, heading, ...rows);
}

function createVotes(votes) {
  if (!votes) return null;
  const kinds = votes.own + votes.device + votes.missing > MAX_VOTE_MARKS ? [] : ["own", "device", "missing"];
  const marks = kinds.flatMap((kind) => Array.from({ length: votes[kind] }, () => createElement("i", kind)));
  return createBox(`hasim-votes ${votes.quorate ? "quorate" : "inquorate"}`, marks.length && createBox("hasim-vote-marks", ...marks),
    createElement("b", "", votes.verdict), createText("", votes.text), votes.note && addTooltip(createText("hasim-votes-note", votes.note), votes.help));
}

const listTopLevelNodes = (frame) => frame.nodes.filter((node) => !node.host);
/** Whether the nodes form a grid with `createNetwork` below it, instead of a pair with links in between. */
const hasManyNodes = (frame) => listTopLevelNodes(frame).length > 2;
/** Return the index of a node's partition, or -1. `partitions` is null if the network is unknown. */
const findPartition = (frame, name) => frame.partitions?.findIndex(({ nodes }) => nodes.includes(name)) ?? -1;

function createPartitionLabel(frame, index) {
  if (index < 0 || frame.partitions.length < 2) return null;
  return createElement("b", `hasim-partition-label s${index % 4}`, String.fromCharCode(65 + index));
}

function createNode(node, scene) {
  const { frame } = scene, isGrid = hasManyNodes(frame), index = findPartition(frame, node.name);
  const partition = !isGrid && frame.partitions?.[index], score = scene.scores.nodes?.[node.name];
  const state = isGrid && ["online", "fencing"].includes(node.state) ? node.short_label : node.label;
  const header = createBox("hasim-node-header", (isGrid && createPartitionLabel(frame, index)) || createIcon("server"),
    createElement("b", "hasim-node-name", node.name), node.dc && addTooltip(createElement("abbr", "hasim-dc", "DC"), scene.labels.dc), createText("hasim-node-state", state));
  const footer = createBox("hasim-node-footer", ...(frame.facts[node.name] || []).map(createFact), createCountdown(partition?.countdown),
    createVotes(partition?.votes), score && createScore(score, scene));
  const card = createBox(`hasim-node ${node.state} ${node.kind} ${node.quorate === false ? "inquorate" : ""}`,
    makeSelectable(header, node.selection, `${node.name}: ${node.label}`), createResources(node.resources, scene),
    ...node.restrictions.map(createRestriction),
    ...frame.nodes.filter((guest) => guest.host === node.name).map((guest) => createNode(guest, scene)), footer);
  card.dataset.node = node.name;
  card.dataset.hasimDefaultSelection = node.selection;
  return card;
}

const isCut = (cuts, a, b) => cuts.some((pair) => pair.includes(a) && pair.includes(b));

/** Create the links between a pair of nodes. They are only labeled if there are several or one is cut. */
function createPairLinks({ frame, labels }, a, b) {
  const states = frame.links.map((cuts) => isCut(cuts, a, b)), isSevered = states.every(Boolean);
  const names = states.map((cut, number) => [states.length > 1 && labels.link.replace("#", number),
    cut ? labels.cut : states.includes(true) && labels.up].filter(Boolean).join(": "));
  const lines = states.map((cut, number) => createBox(`hasim-link-line ${cut ? "cut" : states.includes(true) ? "spare" : ""}`,
    createBox("hasim-cable", cut && createIcon("cut")), createText("hasim-link-name", names[number])));
  const box = createBox(`hasim-link ${isSevered ? "cut" : ""} ${states.length > 1 ? "redundant" : ""}`, ...lines);
  return makeSelectable(box, `link:${a}|${b}`, `${a} – ${b}`, ...names);
}

function createShortLink({ frame, labels }, a, b) {
  const cut = frame.links.every((cuts) => isCut(cuts, a, b));
  const box = createBox(`hasim-link ${cut ? "cut" : ""}`, createBox(`hasim-link-line ${cut ? "cut" : ""}`, createBox("hasim-cable", cut && createIcon("cut"))));
  return makeSelectable(box, `link:${a}|${b}`, `${a} – ${b}`, cut && labels.cut);
}

/** Create the connectivity overview: one box per partition with its votes, and the cut links in between. */
function createNetwork(scene) {
  const { frame, labels } = scene, network = createBox("hasim-network");
  network.setAttribute("role", "group");
  network.setAttribute("aria-label", labels.network);
  frame.partitions.forEach(({ nodes, votes, countdown }, index) => {
    if (index) network.append(createShortLink(scene, frame.partitions[index - 1].nodes.at(-1), nodes[0]));
    const members = nodes.flatMap((name, position) => [position && createShortLink(scene, nodes[position - 1], name), createText("", name)]);
    network.append(createBox(`hasim-partition ${frame.partitions.length > 1 ? `s${index % 4}` : ""}`,
      createBox("hasim-partition-members", createPartitionLabel(frame, index), ...members), createVotes(votes), createCountdown(countdown)));
  });
  for (const { text, selection } of frame.broken_links) network.append(makeSelectable(createText("hasim-broken-link", text), selection, text));
  return network;
}

function createNodes(scene) {
  const { frame } = scene, isGrid = hasManyNodes(frame), nodes = listTopLevelNodes(frame);
  const container = createBox(`hasim-nodes ${isGrid ? "many" : ""} ${nodes.length > 5 ? "crowded" : ""}`);
  nodes.forEach((node, index) => {
    if (index && !isGrid) container.append(createPairLinks(scene, nodes[index - 1].name, node.name));
    container.append(createNode(node, scene));
  });
  return container;
}

function createDevice({ name, icon, title, note, tone, selection }) {
  const text = createBox("", createBox("", createText("hasim-device-title", `${title} `), name), createText("hasim-device-note", note));
  const element = createBox(`hasim-device ${icon} ${tone}`, createIcon(icon), text);
  element.dataset.host = name;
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

/** Create the legend of the scores, which lists the constraints of their resource. */
function createLegend({ scores, labels, hideScores }) {
  if (!scores.title) return null;
  const close = Object.assign(createElement("button", "hasim-legend-close", "×"), { type: "button", title: labels.hide_scores, onclick: hideScores });
  close.setAttribute("aria-label", labels.hide_scores);
  return createBox("hasim-legend", createBox("", createElement("b", "", `${scores.title}: `), labels.score_rule),
    ...scores.constraints.map(({ icon, text }) => createBox("hasim-constraint", createIcon(icon), text)),
    createText("", scores.omitted && `+${scores.omitted}`), close);
}

function createDiagram(scene) {
  const { frame, labels } = scene;
  const client = frame.client && createBox(`hasim-client ${frame.client.served ? "served" : "refused"}`,
    createIcon("client"), createElement("b", "", labels.client), createText("", frame.client.label));
  const devices = [...frame.devices.map(createDevice), frame.warning && createBox("hasim-device missing", createIcon("fence"), frame.warning)].filter(Boolean);
  const hasArc = frame.fencing.some(({ via }) => !via || hasManyNodes(frame));
  const hosts = devices.length && createBox(`hasim-devices ${devices.length > 4 ? "crowded" : ""}`, ...devices);
  const below = hasManyNodes(frame) && frame.partitions ? createBox("hasim-diagram-footer", createNetwork(scene), hosts) : hosts;
  return createBox(`hasim-diagram ${hasArc ? "with-arc" : ""}`, client, createNodes(scene), below, createInactive(scene), createLegend(scene));
}

/** Connect the client, the nodes and the devices. The diagram must already be laid out. */
function drawWires(diagram, frame) {
  for (const layer of diagram.querySelectorAll(".hasim-wires")) layer.remove();
  const bounds = diagram.getBoundingClientRect(), em = parseFloat(getComputedStyle(diagram).fontSize);
  if (!bounds.width) return;
  const layer = createSvgElement("svg", { class: "hasim-wires", "aria-hidden": "true" });
  const locate = (selector) => {
    const box = diagram.querySelector(selector)?.getBoundingClientRect();
    if (!box) return null;
    const left = box.left - bounds.left, top = box.top - bounds.top;
    return { left, top, right: left + box.width, bottom: top + box.height, x: left + box.width / 2, width: box.width };
  };
  const cards = new Map(frame.nodes.map(({ name }) => [name, locate(`[data-node="${CSS.escape(name)}"]`)]));
  const addPath = (d, className) => createSvgElement("path", { d, class: `hasim-wire ${className}` }, layer);
  const addCurve = (from, to, className) => {
    const middle = (from[1] + to[1]) / 2;
    addPath(`M${from}C${from[0]} ${middle} ${to[0]} ${middle} ${to}`, className);
  };
  const addArrowhead = ([x, y], direction) => addPath(`M${x} ${y}l${-0.45 * em} ${-0.7 * em * direction}h${0.9 * em}z`, "arrowhead");
  const client = locate(".hasim-client"), grid = locate(".hasim-nodes"), isGrid = hasManyNodes(frame);
  const gap = parseFloat(getComputedStyle(diagram.querySelector(".hasim-nodes")).columnGap) / 2;
  const nodes = listTopLevelNodes(frame), isOneRow = nodes.every(({ name }) => cards.get(name).top < grid.top + 1);

  for (const name of frame.client?.servers || []) {
    const card = cards.get(name), className = frame.client.served ? "served" : "refused";
    if (card && gap && card.top > grid.top + 1) { // not in the first row: route the wire between the cards above
      const gutter = card.left > grid.left + 1 ? card.left - gap : card.right + gap;
      addPath(`M${client.x} ${client.bottom}V${(client.bottom + grid.top) / 2}H${gutter}V${card.top - gap}H${card.x}V${card.top}`, className);
    } else if (card) addCurve([client.x, client.bottom], [card.x, card.top], className);
  }

  frame.devices.forEach(({ name, icon, wires }, index) => {
    const hasIdleWires = frame.devices.length === 1 || ["disk", "quorum"].includes(icon); // more would only cross each other
    const host = locate(`[data-host="${CSS.escape(name)}"]`), position = (index + 1) / (frame.devices.length + 1);
    const fencing = frame.fencing.filter(({ via }) => !isGrid && via === name);
    for (const { name: node } of isOneRow ? nodes : []) { // otherwise the wires would run behind other cards
      const card = cards.get(node), from = [card.left + card.width * position, card.bottom];
      const to = [host.x + Math.sign(card.x - grid.x) * host.width / 5, host.top];
      const operation = fencing.find(({ origin, target }) => origin === node || target === node);
      const isTarget = fencing.some(({ target }) => target === node);
      if (operation && operation.phase !== "failed") {
        addCurve(isTarget ? [from[0], from[1] + 0.6 * em] : from, to, `fence ${operation.phase}`);
        if (isTarget) addArrowhead(from, -1);
      } else if (node in wires && (isGrid ? !["", "lost"].includes(wires[node]) : wires[node] || hasIdleWires)) addCurve(from, to, wires[node]);
    }
  });

  for (const { origin, target, phase, via } of frame.fencing) {
    const from = cards.get(origin), to = cards.get(target);
    if (!from || !to || from === to || !isOneRow || (via && !isGrid)) continue;
    const side = Math.sign(to.x - from.x), start = from.x + side * from.width / 4, end = to.x - side * to.width / 4, top = grid.top - 1.3 * em;
    addPath(`M${start} ${from.top}V${top}H${end}V${to.top - 0.6 * em}`, `fence ${phase}`);
    addArrowhead([end, to.top], 1);
  }

  for (const [index, { name }] of isGrid ? nodes.entries() : []) { // a wall between neighbors in different partitions
    const other = nodes[index - 1]?.name, sides = [findPartition(frame, name), findPartition(frame, other)], card = cards.get(name);
    if (!sides.includes(-1) && sides[0] !== sides[1] && cards.get(other).top === card.top)
      addPath(`M${card.left - gap} ${card.top - 0.2 * em}V${card.bottom + 0.2 * em}`, "wall");
  }
  diagram.append(layer); // prepending would restyle all siblings
}

/** Apply a density and a font size, and return whether the diagram then fits into the view. */
function applyScale(view, diagram, { density, size }) {
  const count = diagram.querySelectorAll(".many > .hasim-node").length, width = view.clientWidth;
  const rows = count <= 5 && width >= count * MIN_CARD_WIDTH ? 1 : Math.round(Math.sqrt(count * CARD_ASPECT * view.clientHeight / width)) || 1;
  const style = { "font-size": `${size}px`, "--columns": `${Math.ceil(count / rows) || 1}`, "--height": `${view.clientHeight}px`, transform: "" };
  // Setting a value restyles the whole diagram, even if it is the same.
  if (diagram.dataset.density !== DENSITIES[density].name) diagram.dataset.density = DENSITIES[density].name;
  for (const [name, value] of Object.entries(style)) if (diagram.style.getPropertyValue(name) !== value) diagram.style.setProperty(name, value);
  return diagram.offsetHeight <= view.clientHeight && diagram.scrollWidth <= width;
}

const getSmallest = (density, largest) => DENSITIES[density].smallest * Math.max(FONT_SIZE, 0.52 * largest);

/** Apply and return the largest scale, at most `limit`, at which the diagram fits into the view. */
function fitDiagram(view, diagram, limit, largest) {
  if (!view.clientHeight || applyScale(view, diagram, limit)) return limit;
  const near = { ...limit, size: 0.95 * limit.size }; // usually enough for the next frame
  if (near.size >= getSmallest(limit.density, largest) && applyScale(view, diagram, near)) return near;
  for (let { density, size: high } = limit; ; density++, high = largest) {
    let low = getSmallest(density, largest);
    if (!applyScale(view, diagram, { density, size: low }) && density < DENSITIES.length - 1) continue;
    while (high - low > 0.5) {
      const size = (low + high) / 2;
      if (applyScale(view, diagram, { density, size })) low = size;
      else high = size;
    }
    applyScale(view, diagram, { density, size: low });
    return { density, size: low };
  }
}

/** Return the functions that show scenes in the element `view`. During an animation, the scale only shrinks. */
// biome-ignore lint/correctness/noUnusedVariables: called by cluster_view.js
function connectDiagram(view) {
  let scale = null, shown = "", viewKey = "", layoutKey = "", movesEnd = 0;
  const getLargest = () => (view.closest(".hasim-large") ? Math.round(innerHeight / LINES_PER_WINDOW) : FONT_SIZE);
  const fit = (diagram) => { scale = fitDiagram(view, diagram, scale || { density: 0, size: getLargest() }, getLargest()); };
  const measureResources = () => new Map([...view.querySelectorAll("[data-key]")].map((element) => {
    const { x, y } = element.getBoundingClientRect();
    return [element.dataset.key, { element, x, y, node: element.closest("[data-node]").dataset.node }];
  }));

  /** Forget the scale if the view has another width or mode. Otherwise keep it, because each trial costs a layout. */
  function checkView() {
    const current = [view.clientWidth, getLargest(), view.clientHeight > 0].join();
    if (current !== viewKey) [scale, viewKey] = [null, current];
  }

  /** Reduce the scale until all `scenes` fit. The next `show` must follow. */
  function rescale(scenes) {
    if (scenes.length) checkView();
    for (const scene of scenes) {
      const diagram = view.appendChild(createDiagram(scene));
      diagram.classList.add("trial");
      fit(diagram);
      diagram.remove();
    }
  }

  /** Enlarge the diagram at rest if the frames before it have made it much smaller than it could be. */
  function enlarge(diagram) {
    if (!scale) return;
    const { density, size } = scale, fits = (trial) => applyScale(view, diagram, trial);
    const canGrow = (density > 0 && fits({ density: density - 1, size: getSmallest(density - 1, getLargest()) }))
      || (size < getLargest() && fits({ density, size: Math.min(1.1 * size, getLargest()) }));
    if (canGrow) scale = null;
  }

  /** Draw a scene, and move the resources there from `previousBoxes`. An unchanged scene keeps its elements. */
  function show(scene, previousBoxes) {
    const { time, clock, text, duration, events, ...picture } = scene.frame;
    const key = JSON.stringify([picture, scene.moved, scene.scores, scene.hasScores]);
    const previous = view.querySelector(".hasim-diagram");
    if (key !== shown || !previous) {
      const [focused, expanded] = [":focus", "[aria-expanded]"].map((selector) => view.querySelector(selector)?.dataset.hasimSelection);
      const find = (selection) => selection && view.querySelector(`[data-hasim-selection="${CSS.escape(selection)}"]`);
      const created = createDiagram(scene);
      if (previous) { // the scale is usually still right, which saves a layout
        created.style.cssText = previous.style.cssText;
        created.dataset.density = previous.dataset.density;
      }
      created.style.setProperty("--phase", `-${performance.now()}ms`); // CSS animations continue across frames
      view.replaceChildren(created);
      find(focused)?.focus({ preventScroll: true });
      find(expanded)?.setAttribute("aria-expanded", "true");
      [shown, layoutKey] = [key, ""];
    }
    checkView();
    const getLayoutKey = () => JSON.stringify([scale, view.clientHeight, scene.isResult]);
    if (layoutKey === getLayoutKey()) return; // as after most ticks of the running clock
    const diagram = view.firstChild, isPreview = scene.isIncomplete && scale && view.clientHeight;
    if (isPreview) applyScale(view, diagram, scale);
    else {
      if (scene.isResult) enlarge(diagram);
      fit(diagram);
    }
    layoutKey = isPreview ? "" : getLayoutKey();
    const zoom = isPreview ? Math.min(view.clientHeight / diagram.offsetHeight, view.clientWidth / diagram.scrollWidth) : 1;
    const moves = previousBoxes && zoom >= 1 ? findMoves(previousBoxes) : [];
    drawWires(diagram, scene.frame);
    // The first frame of a step does not wait for a search: a transform needs no further layout.
    if (zoom < 1) diagram.style.transform = `scale(${zoom})`;
    for (const [element, transform] of moves)
      element.animate([{ transform, zIndex: 5 }, { transform: "none", zIndex: 5 }], { duration: MOVE_DURATION, easing: "ease-in-out" });
    if (moves.length) movesEnd = performance.now() + MOVE_DURATION;
  }

  /** Return each resource that has moved to another node, with the transform that puts it back. */
  function findMoves(previousBoxes) {
    return [...measureResources()].flatMap(([key, to]) => {
      const from = previousBoxes.get(key);
      return from && from.node !== to.node ? [[to.element, `translate(${from.x - to.x}px,${from.y - to.y}px)`]] : [];
    });
  }

  return { measureResources, rescale, show, getMoveTimeLeft: () => movesEnd - performance.now() };
}

