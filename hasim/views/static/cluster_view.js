// The cluster view: an animated diagram of the nodes, their resources, the HTTP client and the gateways.
// It draws the JSON of `hasim.views.animation.serialize`. Selectable elements have `data-hasim-selection`, and containers
// that pass clicks on to one have `data-hasim-default-selection`. input_listener.js handles their clicks and keys.

const SVG_NAMESPACE = "http://www.w3.org/2000/svg";
const ICONS = {
  server: "M3 3h18v7H3zM3 14h18v7H3zM6 6.5h.01M6 17.5h.01M10 6.5h8M10 17.5h8",
  client: "M12 12a4.5 4.5 0 1 0 0-9 4.5 4.5 0 0 0 0 9zM3.5 21c.6-4.4 4-6.5 8.5-6.5s7.9 2.1 8.5 6.5",
  gateway: "M2 13h20v7H2zM6 16.5h.01M10 16.5h.01M12 13V8M8.5 6.5a5 5 0 0 1 7 0M6 4a8.5 8.5 0 0 1 12 0",
  address: "M12 2a10 10 0 1 0 0 20 10 10 0 0 0 0-20zM2 12h20M12 2c3 3 4 6.5 4 10s-1 7-4 10c-3-3-4-6.5-4-10s1-7 4-10",
  service: "M4 4h16v16H4zM4 9h16M7 6.5h.01M10 6.5h.01M8 14l2.5 2L8 18M13 18h3",
  connection: "M9 7V3M15 7V3M6 7h12v4a6 6 0 0 1-12 0zM12 17v4",
  fence: "M13 2 5 13h6l-1 9 9-12h-6z",
};
const MIN_LINES_PER_WINDOW = 18; // limits the font size in large mode
const MIN_FONT_SIZE = 12; // px, even if the diagram is then clipped
const MIN_ZOOM = 0.6; // a diagram that is still too tall for the side panel scrolls
const VIEW_HEIGHT = 270; // px reserved for the diagram, so that the plot stays in place when a row is added
const MAX_RESERVED_ROWS = 3;
const prefersReducedMotion = () => matchMedia("(prefers-reduced-motion: reduce)").matches;

const createElement = (tag, className, textContent = "") => Object.assign(document.createElement(tag), { className, textContent });

function createButton(className, text, onclick) {
  return Object.assign(createElement("button", className, text), { type: "button", onclick });
}

function createSvgElement(tag, attributes, parent) {
  const element = document.createElementNS(SVG_NAMESPACE, tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  parent?.append(element);
  return element;
}

function createIcon(kind) {
  const icon = createSvgElement("svg", { viewBox: "0 0 24 24", class: "hs-icon", "aria-hidden": "true" });
  createSvgElement("path", { d: ICONS[kind] || ICONS.service }, icon);
  return icon;
}

function makeSelectable(element, selection, ariaLabel) {
  element.dataset.hasimSelection = selection;
  element.tabIndex = 0;
  element.setAttribute("role", "button");
  element.setAttribute("aria-haspopup", "menu");
  element.setAttribute("aria-label", ariaLabel);
  return element;
}

function createResource({ id, key, kind, role, note, selection, css_class: cssClass }) {
  const element = createElement("div", `hs-resource ${cssClass}`);
  element.dataset.key = key;
  element.append(createIcon(kind), createElement("span", "hs-id", id), createElement("span", "hs-note", note || role));
  return makeSelectable(element, selection, [id, role, note].filter(Boolean).join(", "));
}

/** Create the row of a resource that has failed on a node or is banned from it. */
function createRestriction({ id, note, selection }) {
  const element = createElement("div", "hs-restriction");
  element.append(createElement("span", "", `⊘ ${id}`), createElement("span", "hs-note", note));
  return makeSelectable(element, selection, `${id}: ${note}`);
}

function createNode(node) {
  const card = createElement("div", `hs-node ${node.state} ${node.kind || ""}`);
  card.dataset.node = node.name;
  card.dataset.hasimDefaultSelection = node.selection;
  const header = makeSelectable(createElement("div", "hs-node-header"), node.selection, `${node.name}: ${node.label}`);
  header.append(createIcon("server"), createElement("b", "", node.name));
  if (node.dc) header.append(createElement("abbr", "hs-dc", "DC"));
  header.append(createElement("span", "hs-state", node.label));
  card.append(header, ...node.resources.map(createResource), ...node.restrictions.map(createRestriction));
  return card;
}

/** Connect the client, the nodes and the gateways. The diagram must already be laid out. */
function drawWires(diagram, frame) {
  diagram.querySelector(".hs-wires")?.remove();
  const bounds = diagram.getBoundingClientRect();
  if (!bounds.width) return;
  const viewBox = `0 0 ${bounds.width} ${bounds.height}`;
  const layer = createSvgElement("svg", { class: "hs-wires", "aria-hidden": "true", viewBox });
  const getAnchor = (element, edge) => {
    const box = element?.getBoundingClientRect();
    return box && [box.left + box.width / 2 - bounds.left, box[edge] - bounds.top];
  };
  const addPath = (d, className) => createSvgElement("path", { d, class: `hs-wire ${className}` }, layer);
  const addCurve = (from, to, className) => {
    if (!from || !to) return;
    const middle = (from[1] + to[1]) / 2;
    addPath(`M${from}C${from[0]} ${middle} ${to[0]} ${middle} ${to}`, className);
  };
  const findCard = (name) => diagram.querySelector(`[data-node="${CSS.escape(name)}"]`);
  const client = getAnchor(diagram.querySelector(".hs-client"), "bottom"), grid = diagram.querySelector(".hs-nodes");
  const top = getAnchor(grid.firstChild, "top");
  const gap = parseFloat(getComputedStyle(grid).columnGap) * (diagram.style.zoom || 1) / 2;
  for (const name of frame.client?.servers || []) {
    const to = getAnchor(findCard(name), "top"), className = frame.client.served ? "served" : "refused";
    if (to && gap && to[1] > top[1] + 1) { // not in the first row: route the wire between the cards above
      const box = findCard(name).getBoundingClientRect(), left = box.left - bounds.left;
      const gutter = left > 2 * gap ? left - gap : left + box.width + gap;
      addPath(`M${client}V${(client[1] + top[1]) / 2}H${gutter}V${to[1] - gap}H${to[0]}V${to[1]}`, className);
    } else addCurve(client, to, className);
  }
  for (const host of hasManyNodes(frame) ? [] : frame.hosts) // in a grid, these wires would run behind other cards
    for (const node of frame.nodes) {
      if (node.host || ["off", "booting"].includes(node.state)) continue;
      const isLost = host.down || host.unreachable_from.includes(node.name);
      const hostElement = diagram.querySelector(`[data-host="${CSS.escape(host.name)}"]`);
      addCurve(getAnchor(findCard(node.name), "bottom"), getAnchor(hostElement, "top"), isLost ? "lost" : "");
    }
  diagram.prepend(layer);
}

function createLink(frame, a, b) {
  const isCut = frame.cut.some((pair) => pair.includes(a) && pair.includes(b));
  return makeSelectable(createElement("div", `hs-link ${isCut ? "cut" : ""}`, isCut ? "✂" : ""), `link:${a}|${b}`, `${a} – ${b}`);
}

const listTopLevelNodes = (frame) => frame.nodes.filter((node) => !node.host);
/** Whether links are drawn by `createNetwork` instead of between the cards. `partitions` is null if the network is unknown. */
const hasManyNodes = (frame) => listTopLevelNodes(frame).length > 2 && frame.partitions !== null;

/** Create the letter that identifies a node's partition, or return "" if the network is not split. */
function createPartitionLabel(frame, name) {
  const index = frame.partitions.findIndex((partition) => partition.includes(name));
  if (frame.partitions.length < 2 || index < 0) return "";
  return createElement("b", `hs-partition-label s${index % 4}`, String.fromCharCode(65 + index));
}

/** Create the connectivity overview: one box per partition, with cut links in between. */
function createNetwork(frame, labels) {
  const network = createElement("div", "hs-network");
  network.append(createElement("span", "hs-network-title", labels.network));
  frame.partitions.forEach((partition, index) => {
    if (index) network.append(createLink(frame, frame.partitions[index - 1].at(-1), partition[0]));
    const box = createElement("div", `hs-partition ${frame.partitions.length > 1 ? `s${index % 4}` : ""}`);
    box.append(createPartitionLabel(frame, partition[0]));
    for (const [position, name] of partition.entries())
      box.append(...(position ? [createLink(frame, partition[position - 1], name)] : []), createElement("span", "", name));
    network.append(box);
  });
  for (const [a, b] of frame.broken_links)
    network.append(makeSelectable(createElement("span", "hs-broken-link", `${a} ✂ ${b}`), `link:${a}|${b}`, `${a} ✂ ${b}`));
  return network;
}

function createNodes(frame) {
  const isGrid = hasManyNodes(frame), nodes = listTopLevelNodes(frame);
  const container = createElement("div", `hs-nodes ${isGrid ? "many" : ""}`);
  nodes.forEach((node, index) => {
    if (index && !isGrid) container.append(createLink(frame, nodes[index - 1].name, node.name));
    const card = createNode(node);
    if (isGrid) card.append(createPartitionLabel(frame, node.name));
    if (isGrid && node.state === "online") card.querySelector(".hs-state").textContent = node.short_label;
    card.append(...frame.nodes.filter((guest) => guest.host === node.name).map(createNode));
    container.append(card);
  });
  return container;
}

function createDiagram(frame, labels) {
  const diagram = createElement("div", "hs-diagram");
  if (frame.client) {
    const client = createElement("div", `hs-client ${frame.client.served ? "served" : "refused"}`);
    client.append(createIcon("client"), createElement("b", "", labels.client), createElement("span", "", frame.client.label));
    diagram.append(client);
  }
  diagram.append(createNodes(frame));
  if (hasManyNodes(frame)) diagram.append(createNetwork(frame, labels));
  const hosts = createElement("div", "hs-hosts");
  for (const host of frame.hosts) {
    const element = createElement("div", `hs-host ${host.down ? "down" : ""}`);
    element.dataset.host = host.name;
    element.append(createIcon("gateway"), createElement("span", "", `${host.gateway ? `${labels.gateway} ` : ""}${host.name}`));
    const nodes = hasManyNodes(frame) && !host.down ? frame.partitions.flat() : [];
    const cutOff = nodes.filter((name) => host.unreachable_from.includes(name));
    if (cutOff.length) element.append(createElement("span", "hs-unreachable", `✂ ${cutOff.join(", ")}`));
    hosts.append(makeSelectable(element, host.selection, host.name));
  }
  if (frame.hosts.length) diagram.append(hosts);
  const drawnIds = new Set(frame.nodes.flatMap((node) => node.resources.map(({ id }) => id)));
  const inactive = frame.inactive.filter(({ id }) => !drawnIds.has(id));
  if (inactive.length) {
    const row = createElement("div", "hs-inactive");
    row.append(createElement("span", "", labels.inactive));
    for (const { id, selection } of inactive)
      row.append(makeSelectable(createElement("span", "hs-inactive-resource", id), selection, id));
    diagram.append(row);
  }
  return diagram;
}

function render({ model, el }) {
  const root = createElement("section", "hasim-board hasim-cluster-view");
  root.dataset.hasimBoard = model.get("board");
  root.tabIndex = 0;
  root.setAttribute("role", "region");
  const [view, announcement] = ["hs-view", "hs-announcement"].map((name) => createElement("div", name));
  const narration = createCaption({
    onSelect: (index) => { stop(); drawFrame(index, measureResources(), index === data.frames.length - 1); },
    onReplay: () => play(),
    onDownload: () => model.send({ download: true }),
  });
  const caption = narration.element;
  announcement.setAttribute("role", "status");
  root.append(caption, view, announcement);
  el.append(root);
  const spoilerStyle = document.head.appendChild(document.createElement("style"));
  let data = model.get("view_data"), current = -1, timer = 0, isSkipped = false;
  let lastPlayed = 0; // the captions of later frames are hidden in the frame list
  let zoom = 1, reservedHeight = 0; // the diagram's scale, and the height of caption and diagram together
  const isPlaying = () => root.dataset.hasimPlaying === "true";
  const isLarge = () => root.closest(".hasim-large") !== null;

  const measureResources = () =>
    new Map([...view.querySelectorAll("[data-key]")].map((element) => [element.dataset.key, element.getBoundingClientRect()]));

  /** Draw a frame, and animate resources from `previousBoxes` if given. */
  function drawFrame(index, previousBoxes, isResult = false) {
    const frame = data.frames[index];
    current = index;
    root.dataset.hasimTime = frame.time;
    narration.show(data, index, { isResult, lastPlayed, hint: data.placeholder || isLarge() ? "" : data.labels.hint });
    const content = data.placeholder ? createElement("div", "hs-placeholder", data.placeholder) : createDiagram(frame, data.labels);
    content.style.setProperty("--rows", countReservedRows());
    view.replaceChildren(content);
    if (isResult) highlightMoves();
    layOut();
    if (previousBoxes && !prefersReducedMotion()) animateMoves(previousBoxes);
  }

  /** Count the rows that every card reserves, so that cards keep their size during the animation. */
  const countReservedRows = () => Math.min(MAX_RESERVED_ROWS,
    Math.max(...data.frames.flatMap((frame) => frame.nodes.map((node) => node.resources.length + node.restrictions.length))));

  /** In the side panel, shrink the diagram until the plot below it is visible without scrolling. */
  function fitPanel() {
    const dock = root.closest(".hasim-dock:not(.hasim-dock-top)"), diagram = view.firstChild;
    if (!dock || isLarge() || !root.offsetParent) {
      view.style.height = diagram.style.zoom = "";
      zoom = 1;
      return;
    }
    const available = Math.max(120, root.parentElement.clientHeight - caption.offsetHeight - 8);
    const measure = () => {
      diagram.style.zoom = zoom;
      return diagram.getBoundingClientRect().height + 8; // with the padding of the view
    };
    while (measure() > available && zoom > MIN_ZOOM) zoom -= 0.04;
    reservedHeight = Math.max(reservedHeight || caption.offsetHeight + VIEW_HEIGHT, caption.offsetHeight + measure());
    view.style.height = `${Math.min(available, reservedHeight - caption.offsetHeight)}px`;
  }

  function layOut() {
    fitPanel();
    if (!data.placeholder && data.frames[current]) drawWires(view.firstChild, data.frames[current]);
  }

  /** In large mode, set the largest font size at which every frame fits into the window. */
  function fitFontSize() {
    const resumeAt = Math.min(current, data.frames.length - 1);
    caption.style.minHeight = "";
    if (!isLarge() || !view.clientHeight) return;
    const mapFrames = (measure) => data.frames.map((_, index) => {
      drawFrame(index, null, index === data.frames.length - 1);
      view.querySelector(".hs-wires")?.remove();
      return measure();
    });
    const overflows = () => view.scrollHeight > view.clientHeight || view.scrollWidth > view.clientWidth;
    let size = Math.round(innerHeight / MIN_LINES_PER_WINDOW);
    caption.style.minHeight = `${Math.max(...mapFrames(() => caption.offsetHeight))}px`;
    mapFrames(() => { do root.style.setProperty("--size", `${size}px`); while (overflows() && size-- > MIN_FONT_SIZE); });
    if (isPlaying()) drawFrame(resumeAt);
    else showResult();
  }

  /** Highlight the resources that have moved. */
  function highlightMoves() {
    for (const [key, origin] of Object.entries(data.moved)) {
      const resource = view.querySelector(`[data-key="${CSS.escape(key)}"]`);
      resource?.classList.add("moved");
      resource?.querySelector(".hs-id").after(createElement("span", "hs-origin", `← ${origin}`));
    }
  }

  function animateMoves(previousBoxes) {
    for (const resource of view.querySelectorAll("[data-key]")) {
      const from = previousBoxes.get(resource.dataset.key), to = resource.getBoundingClientRect();
      if (!from || (Math.abs(from.x - to.x) < 2 && Math.abs(from.y - to.y) < 2)) continue;
      const start = `translate(${(from.x - to.x) / zoom}px,${(from.y - to.y) / zoom}px)`;
      resource.animate([{ transform: start, zIndex: 5 }, { transform: "none", zIndex: 5 }],
        { duration: 600, easing: "ease-in-out" });
    }
  }

  function stop() {
    clearTimeout(timer);
    timer = 0;
    lastPlayed = data.frames.length - 1;
    root.dataset.hasimPlaying = String(data.incomplete);
    spoilerStyle.textContent = "";
  }

  function advance() {
    lastPlayed = Math.max(lastPlayed, current + 1);
    if (current < data.frames.length - 1) drawFrame(current + 1, measureResources());
    scheduleNextFrame();
  }

  function scheduleNextFrame() {
    clearTimeout(timer);
    if (current < data.frames.length - 1) timer = setTimeout(advance, data.frames[current].duration);
    else if (data.incomplete) timer = setTimeout(scheduleNextFrame, 200);
    else showResult();
  }

  function markPlaying() {
    root.dataset.hasimPlaying = "true";
    if (data.animation_id) { // hide the cell's result and the text that explains it until the animation has ended
      const result = `.hasim-result[data-hasim-animation="${data.animation_id}"]`;
      spoilerStyle.textContent = `${result},.jp-Cell:has(${result})+.jp-MarkdownCell .jp-MarkdownOutput{visibility:hidden}`;
    }
  }

  function play(previousBoxes) {
    if (prefersReducedMotion() || data.frames.length < 2 && !data.incomplete) return showResult();
    markPlaying();
    drawFrame(0, previousBoxes);
    scheduleNextFrame();
  }

  /** Stop the animation and draw its last frame. */
  function showResult() {
    stop();
    drawFrame(data.frames.length - 1, null, true);
  }

  function update(isFirst) {
    const isContinuation = !isFirst && data.number === model.get("view_data").number;
    data = model.get("view_data");
    if (!isContinuation) [lastPlayed, zoom] = [0, 1];
    root.dataset.hasimStage = data.session;
    root.dataset.hasimAnimation = data.animation_id;
    root.lang = data.lang;
    root.setAttribute("aria-label", data.labels.region);
    narration.update(data);
    const previousBoxes = measureResources();
    fitFontSize();
    announcement.textContent = data.summary;
    isSkipped = isSkipped && isContinuation;
    if (isFirst || isSkipped || data.skip_animation || prefersReducedMotion()) showResult();
    else if (isContinuation) { markPlaying(); scheduleNextFrame(); }
    else play(previousBoxes);
  }

  function downloadSvg({ svg }) {
    if (!svg) return;
    const link = createElement("a", "");
    link.href = URL.createObjectURL(new Blob([svg], { type: "image/svg+xml" }));
    link.download = `${data.session}.svg`;
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href), 10000);
  }

  function skip(event) {
    if (!isPlaying() || (event.type === "keydown" && event.key !== "Escape")) return;
    if (event.type === "keydown") event.stopImmediatePropagation(); // this Escape must not close anything else
    if (event.type === "click" && !view.contains(event.target)) return;
    if (event.type === "click") event.stopPropagation();
    isSkipped = true;
    showResult();
  }
  let resizeRequest = 0, observedDock = null, geometry = "";
  const resizeObserver = new ResizeObserver(() => {
    const dock = root.closest(".hasim-dock");
    if (dock && dock !== observedDock) {
      observedDock = dock;
      for (const element of [dock, dock.firstChild, el.parentElement]) resizeObserver.observe(element);
    }
    const previous = geometry;
    geometry = [isLarge(), root.clientWidth, dock?.clientHeight, root.getBoundingClientRect().top + dock?.scrollTop].join();
    if (isLarge()) {
      layOut();
      return fitFontSize();
    }
    if (geometry === previous) return;
    cancelAnimationFrame(resizeRequest); // resizing an observed element in this callback would be reported as a loop
    resizeRequest = requestAnimationFrame(() => { zoom = 1; fitFontSize(); layOut(); });
  });
  resizeObserver.observe(root);
  window.addEventListener("keydown", skip, { capture: true });
  root.addEventListener("click", skip, { capture: true });
  const onChange = () => update(false);
  model.on("change:view_data", onChange);
  model.on("msg:custom", downloadSvg);
  update(true);
  return () => {
    stop();
    spoilerStyle.remove();
    narration.dispose();
    resizeObserver.disconnect();
    cancelAnimationFrame(resizeRequest);
    window.removeEventListener("keydown", skip, { capture: true });
    model.off("change:view_data", onChange);
    model.off("msg:custom", downloadSvg);
  };
}

export default { render };
