// Reports clicks and keys on a Board's pictures to the kernel, and shows the menu of what can be done with a selection.
// The kernel may replace the pictures at any moment, so no element is kept here: each is found by its attributes when it
// is needed.

const PICK = "[data-hasim-pick]";
const AREA = `${PICK}, [data-hasim-around]`; // a click beside what can be chosen chooses what is around it
const TEXT = "textarea, select, [contenteditable=true], .cm-editor, input:not([type=checkbox]):not([type=button])";
const MENU = `position:fixed;z-index:10000;background:var(--hasim-background);color:var(--hasim-text);border:2px solid var(--hasim-accent);border-radius:6px;
  padding:4px;box-shadow:0 3px 12px rgba(0,0,0,.3);max-height:70vh;overflow:auto;line-height:1.3;
  font-family:sans-serif`;
const ITEM = `display:block;width:100%;text-align:left;border:0;border-radius:4px;background:var(--hasim-background);color:var(--hasim-text);
  padding:5px 10px;cursor:pointer;font:inherit`;

// Give each field a name for screen readers: the text that stands before it.
function nameFields(root) {
  for (const field of root.querySelectorAll("select, textarea, input:not([type=hidden]), [role=slider]")) {
    const labels = [...(field.labels || [])].filter((each) => each.offsetParent && each.textContent.trim());
    if (field.hasAttribute("aria-label") || field.hasAttribute("aria-labelledby") || labels.length) continue;
    let before = field.closest(".jupyter-widgets");
    let name = field.placeholder || before?.querySelector("label")?.textContent.trim() || "";
    while (!name && before && before !== root) {
      let near = before.previousElementSibling;
      while (near && (near.matches("button, select") || !near.textContent.trim())) near = near.previousElementSibling;
      name = near ? near.textContent.trim() : "";
      before = before.parentElement;
    }
    field.setAttribute("aria-label", name.slice(0, 80) || "…");
  }
}

// For each view of the Board: name its fields, and report whether it is on the screen or near it.
function render({ model, el }) {
  let asked = 0;
  let root = null;
  const name = () => { asked = 0; if (root) nameFields(root); };
  const soon = () => { asked = asked || requestAnimationFrame(name); };
  const changes = new MutationObserver(soon);
  const sight = new IntersectionObserver((seen) => {
    model.set("visible", seen.some((each) => each.isIntersecting));
    model.save_changes();
  }, { rootMargin: "1500px" });
  const begin = requestAnimationFrame(() => {
    root = el.closest(".hasim-controls");
    if (!root) return;
    nameFields(root);
    changes.observe(root, { childList: true, subtree: true });
    sight.observe(root);
  });
  return () => {
    cancelAnimationFrame(begin);
    changes.disconnect();
    sight.disconnect();
  };
}

function initialize({ model }) {
  const board = model.get("board");
  const pages = `.hasim-board[data-hasim-board="${board}"]`;
  const own = `${pages}, .hasim-controls.hasim-${board}`;
  let menu = null; // {box, pick}
  let pick = null; // the selection with the focus, "" for the picture as a whole, null if the focus is elsewhere
  let watching = 0; // animation frames during which a lost focus is restored

  const page = () => [...document.querySelectorAll(pages)].find((each) => each.offsetParent !== null);
  const element = (name) => page()?.querySelector(`[data-hasim-pick="${CSS.escape(name)}"]`);
  const swallow = (event) => { event.preventDefault(); event.stopImmediatePropagation(); };

  function close(back) {
    if (!menu) return;
    const at = menu.pick;
    menu.box.remove();
    menu = null;
    element(at)?.removeAttribute("aria-expanded");
    if (back) focus(at);
  }

  function focus(name) {
    (element(name) || page())?.focus({ preventScroll: true });
  }

  function open(message) {
    close(false);
    const target = element(message.pick);
    const box = document.createElement("div");
    box.className = "hasim-menu";
    box.setAttribute("role", "menu");
    box.setAttribute("aria-label", message.title);
    box.lang = message.lang;
    box.style.cssText = `${MENU};font-size:${model.get("large") ? 22 : 14}px`;
    const title = document.createElement("div");
    title.style.cssText = "font-weight:bold;padding:2px 10px 4px";
    title.setAttribute("role", "presentation");
    title.textContent = message.title;
    box.append(title);
    for (const [key, label] of message.offers) {
      const item = document.createElement("button");
      item.type = "button";
      item.setAttribute("role", "menuitem");
      item.style.cssText = ITEM;
      item.dataset.hasimOffer = key;
      item.textContent = label;
      const shade = (colour) => () => { item.style.background = colour; };
      item.addEventListener("focus", shade("var(--hasim-accent-surface)"));
      item.addEventListener("blur", shade("var(--hasim-background)"));
      item.addEventListener("mouseenter", () => item.focus());
      item.addEventListener("click", () => { const at = menu.pick; close(true); model.send({ offer: key, pick: at }); });
      box.append(item);
    }
    document.body.append(box);
    target?.setAttribute("aria-expanded", "true");
    menu = { box, pick: message.pick };
    (box.querySelector("button") || box).focus({ preventScroll: true });
    place();
  }

  // Put the menu beside its selection, within the window; without the selection in the window there is no menu.
  function place() {
    const { box, pick: at } = menu;
    const beside = (element(at) || page() || document.body).getBoundingClientRect();
    if (beside.bottom < 0 || beside.top > innerHeight) return close(false);
    const left = Math.min(beside.left + Math.min(beside.width / 2, 40), innerWidth - box.offsetWidth - 8);
    const below = beside.top + Math.min(beside.height, 34);
    const top = below + box.offsetHeight > innerHeight - 8 ? innerHeight - box.offsetHeight - 8 : below;
    box.style.left = `${Math.max(8, left)}px`;
    box.style.top = `${Math.max(8, top)}px`;
  }

  function inMenu(event) {
    const items = [...menu.box.querySelectorAll("button")];
    const at = items.indexOf(document.activeElement);
    const to = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: items.length - 1 }[event.key];
    if (to !== undefined) items[(to + items.length) % items.length]?.focus();
    else if (event.key === "Escape" || event.key === "Tab") close(true);
    else if (event.key === "Enter" || event.key === " ") document.activeElement.click();
    swallow(event);
  }

  function onKey(event) {
    if (menu?.box.contains(event.target)) return inMenu(event);
    if (event.ctrlKey || event.altKey || event.metaKey || event.isComposing) return;
    const target = event.target instanceof Element ? event.target : null;
    // The focused picture was just replaced, or the Board fills the window.
    const lost = target === document.body && (pick !== null || page()?.closest(".hasim-whole"));
    if (!target || !(lost || target.closest(own))) return;
    const chosen = target.closest(PICK);
    if (chosen && (event.key === "Enter" || event.key === " ")) {
      swallow(event);
      return model.send({ pick: chosen.dataset.hasimPick });
    }
    if (target.closest(TEXT) || !model.get("known_keys").includes(event.key)) return;
    if (target.closest("[role=slider]") && event.key.startsWith("Arrow")) return;
    if (event.key === "Escape" && page()?.dataset.hasimPlaying === "true") return; // live.js ends the film
    swallow(event);
    model.send({ key: event.key });
  }

  function onClick(event) {
    const target = event.target instanceof Element ? event.target : null;
    if (menu && !menu.box.contains(target)) close(false);
    const chosen = target?.closest(AREA);
    if (chosen?.closest(pages)) model.send({ pick: chosen.dataset.hasimPick || chosen.dataset.hasimAround });
  }

  function onFocus(event) {
    const target = event.target instanceof Element ? event.target : null;
    if (target?.closest(pages)) pick = target.closest(PICK)?.dataset.hasimPick || "";
    else if (target && target !== document.body && !target.closest(".hasim-menu")) pick = null;
  }

  function onPress(event) {
    const target = event.target instanceof Element ? event.target : null;
    if (!target?.closest(own) && !target?.closest(".hasim-menu")) pick = null;
  }

  // Replacing a picture or disabling a button loses the focus: restore it, for `watching` frames.
  function keepFocus() {
    const now = document.activeElement;
    const off = now?.disabled && now.closest(own);
    if (off || (pick !== null && (!now || now === document.body))) focus(pick || "");
    watching -= 1;
    if (watching > 0) requestAnimationFrame(keepFocus);
  }

  function watchFocus() {
    const idle = watching <= 0;
    watching = 180;
    if (idle) requestAnimationFrame(keepFocus);
  }

  function reveal({ reveal: part, beside }) {
    const found = [...document.querySelectorAll(`.hasim-controls.hasim-${board} ${part}`)];
    const shown = found.find((each) => each.offsetParent && (!beside || each.closest(".hasim-docked")));
    if (!model.get("large")) shown?.scrollIntoView({ block: "start" });
  }

  function onMessage(message) {
    if (message.reveal) requestAnimationFrame(() => reveal(message));
    if (message.menu) open(message.menu);
    if (message.done) watchFocus();
  }

  const inFrontOfOthers = { capture: true }; // run before the notebook's own key handlers
  const onScroll = (event) => { if (menu && !menu.box.contains(event.target)) place(); };
  window.addEventListener("keydown", onKey, inFrontOfOthers);
  window.addEventListener("scroll", onScroll, inFrontOfOthers);
  document.addEventListener("click", onClick);
  document.addEventListener("mousedown", onPress, inFrontOfOthers);
  document.addEventListener("focusin", onFocus);
  model.on("msg:custom", onMessage);
  return () => {
    close(false);
    window.removeEventListener("keydown", onKey, inFrontOfOthers);
    window.removeEventListener("scroll", onScroll, inFrontOfOthers);
    document.removeEventListener("click", onClick);
    document.removeEventListener("mousedown", onPress, inFrontOfOthers);
    document.removeEventListener("focusin", onFocus);
    model.off("msg:custom", onMessage);
  };
}

export default { initialize, render };
