// The live picture of the cluster: machines, what runs on them, a visitor who requests the web page, and the gateway.
// It is drawn from plain values; what happened since the last picture is played as a film.
// Elements that can be selected have the attribute `data-hasim-pick`; touch.js handles clicks and keys on them. Where an
// element has `data-hasim-around`, a click on what has no action of its own in it selects that.

const SVG = "http://www.w3.org/2000/svg";
const ICONS = {
  server: "M3 3h18v7H3zM3 14h18v7H3zM6 6.5h.01M6 17.5h.01M10 6.5h8M10 17.5h8",
  visitor: "M12 12a4.5 4.5 0 1 0 0-9 4.5 4.5 0 0 0 0 9zM3.5 21c.6-4.4 4-6.5 8.5-6.5s7.9 2.1 8.5 6.5",
  gateway: "M2 13h20v7H2zM6 16.5h.01M10 16.5h.01M12 13V8M8.5 6.5a5 5 0 0 1 7 0M6 4a8.5 8.5 0 0 1 12 0",
  address: "M12 2a10 10 0 1 0 0 20 10 10 0 0 0 0-20zM2 12h20M12 2c3 3 4 6.5 4 10s-1 7-4 10c-3-3-4-6.5-4-10s1-7 4-10",
  service: "M4 4h16v16H4zM4 9h16M7 6.5h.01M10 6.5h.01M8 14l2.5 2L8 18M13 18h3",
  connection: "M9 7V3M15 7V3M6 7h12v4a6 6 0 0 1-12 0zM12 17v4",
  fence: "M13 2 5 13h6l-1 9 9-12h-6z",
};
const LARGEST = 18; // in large mode, the largest type is the window's height divided by this
const SMALLEST = 12; // px; type never gets smaller than this, even if a picture is cut off
const MIN_ZOOM = 0.6; // a diagram that is still too tall for the side panel scrolls
const VIEW_HEIGHT = 270; // px reserved for the diagram, so that the plot stays in place when a row is added
const ROWS = 3; // many machines do not keep room for more things than that
const still = () => matchMedia("(prefers-reduced-motion: reduce)").matches;

function make(tag, name, text = "") {
  const made = document.createElement(tag);
  made.className = name;
  made.textContent = text;
  return made;
}

function shape(tag, attributes, parent) {
  const made = document.createElementNS(SVG, tag);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
  parent?.append(made);
  return made;
}

function icon(kind) {
  const made = shape("svg", { viewBox: "0 0 24 24", class: "hs-icon", "aria-hidden": "true" });
  shape("path", { d: ICONS[kind] || ICONS.service }, made);
  return made;
}

/** Let an element be selected; `label` is for screen readers. */
function choosable(element, pick, label) {
  element.dataset.hasimPick = pick;
  element.tabIndex = 0;
  element.setAttribute("role", "button");
  element.setAttribute("aria-haspopup", "menu");
  element.setAttribute("aria-label", label);
  return element;
}

function item(one) {
  const made = make("div", `hs-item ${one.look}`);
  made.dataset.key = one.key;
  made.append(icon(one.kind), make("span", "hs-id", one.id), make("span", "hs-note", one.note || one.role));
  return choosable(made, one.pick, [one.id, one.role, one.note].filter(Boolean).join(", "));
}

/** A resource that may not run on a machine, and why. */
function barred(one) {
  const made = make("div", "hs-barred");
  made.append(make("span", "", `⊘ ${one.id}`), make("span", "hs-note", one.note));
  return choosable(made, one.pick, `${one.id}: ${one.note}`);
}

function machine(node) {
  const made = make("div", `hs-node ${node.state} ${node.kind || ""}`);
  made.dataset.node = node.name;
  made.dataset.hasimAround = node.pick;
  const head = choosable(make("div", "hs-head"), node.pick, `${node.name}: ${node.words}`);
  head.append(icon("server"), make("b", "", node.name));
  if (node.dc) head.append(make("abbr", "hs-dc", "DC"));
  head.append(make("span", "hs-state", node.words));
  made.append(head, ...node.items.map(item), ...node.barred.map(barred));
  return made;
}

/** Lines between the visitor, the machines and the gateway, drawn once the picture is laid out. */
function wires(board, scene) {
  board.querySelector(".hs-wires")?.remove();
  const whole = board.getBoundingClientRect();
  if (!whole.width) return;
  const layer = shape("svg", { class: "hs-wires", "aria-hidden": "true", viewBox: `0 0 ${whole.width} ${whole.height}` });
  const place = (element, edge) => {
    const box = element?.getBoundingClientRect();
    return box && [box.left + box.width / 2 - whole.left, (edge === "top" ? box.top : box.bottom) - whole.top];
  };
  const join = (from, to, name) => {
    if (!from || !to) return;
    const middle = (from[1] + to[1]) / 2;
    shape("path", { d: `M${from}C${from[0]} ${middle} ${to[0]} ${middle} ${to}`, class: `hs-wire ${name}` }, layer);
  };
  const node = (name) => board.querySelector(`[data-node="${CSS.escape(name)}"]`);
  const visitor = place(board.querySelector(".hs-visitor"), "bottom"), rows = board.querySelector(".hs-nodes");
  const top = place(rows.firstChild, "top"), gap = parseFloat(getComputedStyle(rows).columnGap) * (board.style.zoom || 1) / 2;
  for (const name of scene.client?.servers || []) {
    const to = place(node(name), "top"), look = scene.client.served ? "served" : "refused";
    if (to && gap && to[1] > top[1] + 1) { // in a later row: the line runs between the machines above it
      const box = node(name).getBoundingClientRect(), left = box.left - whole.left;
      const between = left > 2 * gap ? left - gap : left + box.width + gap;
      const path = `M${visitor}V${(visitor[1] + top[1]) / 2}H${between}V${to[1] - gap}H${to[0]}V${to[1]}`;
      shape("path", { d: path, class: `hs-wire ${look}` }, layer);
    } else join(visitor, to, look);
  }
  for (const host of many(scene) ? [] : scene.hosts) // the lines of many machines would run behind others
    for (const each of scene.nodes) {
      if (each.inside || ["off", "booting"].includes(each.state)) continue;
      const lost = host.down || host.lost.includes(each.name);
      const at = board.querySelector(`[data-host="${CSS.escape(host.name)}"]`);
      join(place(node(each.name), "bottom"), place(at, "top"), lost ? "lost" : "");
    }
  board.prepend(layer);
}

/** The path between two machines. */
function link(scene, one, other) {
  const cut = scene.cut.some((pair) => pair.includes(one) && pair.includes(other));
  return choosable(make("div", `hs-link ${cut ? "cut" : ""}`, cut ? "✂" : ""), `link:${one}|${other}`, `${one} – ${other}`);
}

const standing = (scene) => scene.nodes.filter((node) => !node.inside);
/** Whether there are too many machines for a path beside each: these have a picture of their own, see `network`. */
const many = (scene) => standing(scene).length > 2 && scene.sides !== null; // null: nothing is known

/** The letter of a side, which its machines have too; "" while all hear each other. */
function letter(scene, name) {
  const index = scene.sides.findIndex((side) => side.includes(name));
  if (scene.sides.length < 2 || index < 0) return "";
  return make("b", `hs-letter s${index % 4}`, String.fromCharCode(65 + index));
}

/** Which machines hear each other: those of a side are on one line, and scissors stand between the sides. */
function network(scene, words) {
  const made = make("div", "hs-network");
  made.append(make("span", "hs-word", words.network));
  scene.sides.forEach((side, index) => {
    if (index) made.append(link(scene, scene.sides[index - 1].at(-1), side[0]));
    const line = make("div", `hs-side ${scene.sides.length > 1 ? `s${index % 4}` : ""}`);
    line.append(letter(scene, side[0]));
    for (const [at, name] of side.entries())
      line.append(...(at ? [link(scene, side[at - 1], name)] : []), make("span", "", name));
    made.append(line);
  });
  for (const [one, other] of scene.broken)
    made.append(choosable(make("span", "hs-broken", `${one} ✂ ${other}`), `link:${one}|${other}`, `${one} ✂ ${other}`));
  return made;
}

function nodes(scene) {
  const made = make("div", `hs-nodes ${many(scene) ? "many" : ""}`);
  const alone = standing(scene);
  alone.forEach((node, index) => {
    if (index && !many(scene)) made.append(link(scene, alone[index - 1].name, node.name));
    const card = machine(node);
    if (many(scene)) card.append(letter(scene, node.name));
    if (many(scene) && node.state === "online") card.querySelector(".hs-state").textContent = node.brief; // in one line
    card.append(...scene.nodes.filter((each) => each.inside === node.name).map(machine)); // guests live in their host
    made.append(card);
  });
  return made;
}

function picture(scene, words) {
  const board = make("div", "hs-picture");
  if (scene.client) {
    const visitor = make("div", `hs-visitor ${scene.client.served ? "served" : "refused"}`);
    visitor.append(icon("visitor"), make("b", "", words.visitor), make("span", "", scene.client.words));
    board.append(visitor);
  }
  board.append(nodes(scene));
  if (many(scene)) board.append(network(scene, words));
  const hosts = make("div", "hs-hosts");
  for (const host of scene.hosts) {
    const made = make("div", `hs-host ${host.down ? "down" : ""}`);
    made.dataset.host = host.name;
    made.append(icon("gateway"), make("span", "", `${host.gateway ? `${words.gateway} ` : ""}${host.name}`));
    const lost = many(scene) && !host.down ? scene.sides.flat().filter((name) => host.lost.includes(name)) : [];
    if (lost.length) made.append(make("span", "hs-away", `✂ ${lost.join(", ")}`));
    hosts.append(choosable(made, host.pick, host.name));
  }
  if (scene.hosts.length) board.append(hosts);
  const waiting = new Set(scene.nodes.flatMap((node) => node.items.map((each) => each.id)));
  const nowhere = scene.nowhere.filter((each) => !waiting.has(each.id));
  if (nowhere.length) {
    const line = make("div", "hs-nowhere");
    line.append(make("span", "", words.nowhere));
    for (const each of nowhere) line.append(choosable(make("span", "hs-lost", each.id), each.pick, each.id));
    board.append(line);
  }
  return board;
}

function render({ model, el }) {
  const root = make("section", "hasim-board hasim-stage");
  root.dataset.hasimBoard = model.get("board");
  root.tabIndex = 0;
  root.setAttribute("role", "region");
  const caption = make("div", "hs-caption"), view = make("div", "hs-view"), film = make("div", "hs-film");
  const spoken = make("div", "hs-spoken"), chart = make("div", "hs-plot");
  spoken.setAttribute("role", "status");
  root.append(caption, view, chart, film, spoken);
  el.append(root);
  const hiding = document.head.appendChild(document.createElement("style"));
  let shown = model.get("shown"), at = -1, timer = 0, skipped = false;
  let reached = 0; // the last frame that has been played; the list says nothing of those after it
  let zoom = 1, reserved = 0; // the diagram's scale, and the height of caption and diagram together
  const plot = connectPlot(model, chart, () => playing());

  const places = () =>
    new Map([...view.querySelectorAll("[data-key]")].map((each) => [each.dataset.key, each.getBoundingClientRect()]));

  /** Draw a frame; items whose position differs from the one in `before` move from there. */
  function draw(index, before, isResult = false) {
    const frame = shown.frames[index];
    at = index;
    root.dataset.hasimTime = frame.time;
    const told = frame.text || shown.sentence || (shown.veil || large() ? "" : shown.words.hint);
    caption.replaceChildren(make("time", "", frame.clock),
      shown.question ? make("strong", "hs-question", shown.question) : make("span", "", told));
    const made = shown.veil ? make("div", "hs-veil", shown.veil) : picture(frame, shown.words);
    made.style.setProperty("--rows", rows());
    view.replaceChildren(made);
    if (isResult) rested();
    mark();
    layOut();
    if (before && !still()) move(before);
  }

  /** How many things stand on a machine at most: the rows for which all machines keep room, so that none moves. */
  const rows = () =>
    Math.min(ROWS, Math.max(...shown.frames.flatMap((frame) => frame.nodes.map((each) => each.items.length + each.barred.length))));

  /** Mark the present frame in the list, and hide the lines of frames that are still to come; they keep their place. */
  function mark() {
    for (const [number, each] of [...film.querySelectorAll("[data-frame]")].entries()) {
      each.setAttribute("aria-current", number === at ? "step" : "false");
      each.parentElement.classList.toggle("later", number > reached);
    }
  }

  const large = () => root.closest(".hasim-large") !== null;

  /** In the side panel: shrink the diagram until the plot below it is visible without scrolling. */
  function fitPanel() {
    const dock = root.closest(".hasim-dock:not(.hasim-above)"), diagram = view.firstChild;
    if (!dock || large() || !root.offsetParent) {
      view.style.height = diagram.style.zoom = "";
      zoom = 1;
      return;
    }
    const cards = [...dock.querySelectorAll(".hasim-answer, .hasim-weak")]; // temporary, so they may push the plot down
    const top = view.getBoundingClientRect().top - dock.getBoundingClientRect().top + dock.scrollTop;
    const covered = cards.reduce((sum, card) => sum + card.offsetHeight, 0);
    const room = Math.max(120, dock.clientHeight - top + covered - chart.offsetHeight - 4);
    const measure = () => {
      diagram.style.zoom = zoom;
      return diagram.getBoundingClientRect().height + 8; // with the padding of the view
    };
    while (measure() > room && zoom > MIN_ZOOM) zoom -= 0.04;
    reserved = Math.max(reserved || caption.offsetHeight + VIEW_HEIGHT, caption.offsetHeight + measure());
    view.style.height = `${Math.min(room, reserved - caption.offsetHeight)}px`;
  }

  function layOut() {
    fitPanel();
    if (!shown.veil && shown.frames[at]) wires(view.firstChild, shown.frames[at]);
  }

  /** In large mode: set the largest type size with which every frame of the film fits into the window. */
  function fit() {
    const here = Math.min(at, shown.frames.length - 1);
    caption.style.minHeight = "";
    if (!large() || !view.clientHeight) return;
    const each = (measure) => shown.frames.map((_, index) => {
      draw(index);
      if (index === shown.frames.length - 1) rested();
      view.querySelector(".hs-wires")?.remove();
      return measure();
    });
    const full = () => view.scrollHeight > view.clientHeight || view.scrollWidth > view.clientWidth;
    let size = Math.round(innerHeight / LARGEST);
    caption.style.minHeight = `${Math.max(...each(() => caption.offsetHeight))}px`;
    each(() => { do root.style.setProperty("--size", `${size}px`); while (full() && size-- > SMALLEST); });
    if (playing()) draw(here);
    else present();
  }

  /** Show the result of a film: its sentence, and a mark on items that run on another machine than before. */
  function rested() {
    if (shown.sentence) caption.lastChild.textContent = shown.sentence;
    if (shown.also) caption.lastChild.append(make("p", "", shown.also));
    for (const [key, from] of Object.entries(shown.moved)) {
      const each = view.querySelector(`[data-key="${CSS.escape(key)}"]`);
      each?.classList.add("moved");
      each?.querySelector(".hs-id").after(make("span", "hs-from", `← ${from}`));
    }
  }

  /** Animate items from their position in `before` to the present one. */
  function move(before) {
    for (const each of view.querySelectorAll("[data-key]")) {
      const from = before.get(each.dataset.key), to = each.getBoundingClientRect();
      if (!from || (Math.abs(from.x - to.x) < 2 && Math.abs(from.y - to.y) < 2)) continue;
      const start = `translate(${(from.x - to.x) / zoom}px,${(from.y - to.y) / zoom}px)`;
      each.animate([{ transform: start, zIndex: 5 }, { transform: "none", zIndex: 5 }],
        { duration: 600, easing: "ease-in-out" });
    }
  }

  function rest() {
    clearTimeout(timer);
    timer = 0;
    reached = shown.frames.length - 1;
    root.dataset.hasimPlaying = String(shown.open);
    hiding.textContent = "";
    plot.reveal();
  }

  function next() {
    reached = Math.max(reached, at + 1);
    if (at < shown.frames.length - 1) draw(at + 1, places());
    schedule();
  }

  function schedule() {
    clearTimeout(timer);
    if (at < shown.frames.length - 1) timer = setTimeout(next, shown.frames[at].pause);
    else if (shown.open) timer = setTimeout(schedule, 200); // more frames will follow
    else present();
  }

  function begin() {
    root.dataset.hasimPlaying = "true";
    if (shown.film) { // hide the verdict and its explanation until the film has ended
      const verdict = `.hasim-result[data-hasim-film="${shown.film}"]`;
      hiding.textContent = `${verdict},.jp-Cell:has(${verdict})+.jp-MarkdownCell .jp-MarkdownOutput{visibility:hidden}`;
    }
  }

  function play(before) {
    if (still() || shown.frames.length < 2 && !shown.open) return present();
    begin();
    draw(0, before);
    schedule();
  }

  /** End the film and show its last frame. */
  function present() {
    rest();
    draw(shown.frames.length - 1, null, true);
  }

  /** Buttons for the frames of the film, to play it again, and to save it. */
  function list() {
    film.replaceChildren();
    if (shown.frames.length < 2) return;
    const again = make("button", "hs-again", `▶ ${shown.words.again}`);
    again.type = "button";
    again.onclick = () => play();
    const moments = make("ol", "");
    shown.frames.forEach((frame, index) => {
      const one = make("button", "", frame.text || "…");
      one.type = "button";
      one.dataset.frame = index;
      one.onclick = () => { rest(); draw(index, places()); };
      const row = make("li", "");
      row.append(one);
      moments.append(row);
    });
    const keep = make("button", "hs-keep", `⤓ ${shown.words.keep}`);
    keep.type = "button";
    keep.onclick = () => model.send({ film: true });
    film.append(again, keep, moments);
    mark();
  }

  function changed(first) {
    const same = !first && shown.number === model.get("shown").number;
    shown = model.get("shown");
    if (!same) [reached, zoom] = [0, 1];
    plot.update();
    root.dataset.hasimStage = shown.session;
    root.dataset.hasimFilm = shown.film;
    root.lang = shown.lang;
    root.setAttribute("aria-label", shown.words.region);
    list();
    const before = places();
    fit();
    spoken.textContent = shown.sentence;
    skipped = skipped && same;
    if (first || skipped || shown.still || still()) present();
    else if (same) { begin(); schedule(); } // the same film with more frames: continue
    else play(before);
  }

  /** Save the film as an animated SVG file. */
  function save({ svg }) {
    if (!svg) return;
    const link = make("a", "");
    link.href = URL.createObjectURL(new Blob([svg], { type: "image/svg+xml" }));
    link.download = `${shown.session}.svg`;
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href), 10000);
  }

  const playing = () => root.dataset.hasimPlaying === "true";
  function skip(event) {
    if (!playing() || (event.type === "keydown" && event.key !== "Escape")) return;
    if (event.type === "keydown") event.stopImmediatePropagation(); // this Escape must not close anything else
    if (event.type === "click" && !view.contains(event.target)) return;
    if (event.type === "click") event.stopPropagation();
    skipped = true;
    present();
  }
  let resizing = 0, observed = null, geometry = "";
  const sizes = new ResizeObserver(() => {
    const panel = root.closest(".hasim-dock");
    if (panel && panel !== observed) {
      observed = panel;
      for (const each of [panel, panel.firstChild, el.parentElement]) sizes.observe(each);
    }
    const previous = geometry;
    geometry = [large(), root.clientWidth, panel?.clientHeight, root.getBoundingClientRect().top + panel?.scrollTop].join();
    if (large()) {
      layOut();
      return fit();
    }
    if (geometry === previous) return;
    cancelAnimationFrame(resizing); // resizing an observed element in this callback would be reported as a loop
    resizing = requestAnimationFrame(() => { zoom = 1; fit(); layOut(); });
  });
  sizes.observe(root);
  window.addEventListener("keydown", skip, { capture: true });
  root.addEventListener("click", skip, { capture: true });
  const follow = () => changed(false);
  model.on("change:shown", follow);
  model.on("msg:custom", save);
  changed(true);
  return () => {
    rest();
    hiding.remove();
    sizes.disconnect();
    cancelAnimationFrame(resizing);
    plot.disconnect();
    window.removeEventListener("keydown", skip, { capture: true });
    model.off("change:shown", follow);
    model.off("msg:custom", save);
  };
}

export default { render };
