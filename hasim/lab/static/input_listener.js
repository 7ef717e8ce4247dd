// Reports clicks and keys in a Board's cluster view to the kernel, and shows the context menu of a selection.
// The kernel may replace the diagram at any time, so elements are looked up by attribute and never cached.

const SELECTABLE = "[data-hasim-selection]";
const CLICKABLE = `${SELECTABLE}, [data-hasim-default-selection]`;
const ACTION = "[data-hasim-action]"; // a button that runs a menu item of the selection in `data-hasim-target`
const TEXT_INPUT = "textarea, select, [contenteditable=true], .cm-editor, input:not([type=checkbox]):not([type=button])";
const OVERFLOW = "overflow"; // the selection that represents the toolbar's menu button
const USES_ARROW_KEYS = "[role=slider], [role=separator], [role=tab], .hasim-stepper";
const MENU_MARGIN_PX = 8;

/** Return the position of a menu that overlaps its anchor and, if it fits, stays inside the viewport. */
export function computeMenuPosition(anchor, menu, viewport) {
  const left = Math.min(anchor.left + Math.min(anchor.width / 2, 40), viewport.width - menu.width - MENU_MARGIN_PX);
  const top = Math.min(anchor.top + Math.min(anchor.height, 34), viewport.height - menu.height - MENU_MARGIN_PX);
  return { left: Math.max(MENU_MARGIN_PX, left), top: Math.max(MENU_MARGIN_PX, top) };
}

/** Add the attributes that ipywidgets cannot set. An unlabeled form field gets the preceding text as its ARIA label. */
function labelFields(root) {
  root.querySelector(".hasim-action-more")?.setAttribute("aria-haspopup", "menu");
  for (const page of root.querySelectorAll(".hasim-page:not(.hasim-page-plots, .hasim-page-terminal)")) page.tabIndex = 0; // allow scrolling with the keyboard
  for (const field of root.querySelectorAll("select, textarea, input:not([type=hidden]), [role=slider]")) {
    const labels = [...(field.labels || [])].filter((label) => label.offsetParent && label.textContent.trim());
    if (field.hasAttribute("aria-label") || field.hasAttribute("aria-labelledby") || labels.length) continue;
    let ancestor = field.closest(".jupyter-widgets");
    let name = field.placeholder || ancestor?.querySelector("label")?.textContent.trim() || "";
    while (!name && ancestor && ancestor !== root) {
      let sibling = ancestor.previousElementSibling;
      while (sibling && (sibling.matches("button, select") || !sibling.textContent.trim())) sibling = sibling.previousElementSibling;
      name = sibling ? sibling.textContent.trim() : "";
      ancestor = ancestor.parentElement;
    }
    field.setAttribute("aria-label", name.slice(0, 80) || "…");
  }
}

/** For each view of the Board, label its fields and report whether it is in or near the viewport. */
function render({ model, el }) {
  let labelFrameId = 0;
  let root = null;
  const relabel = () => { labelFrameId = 0; if (root) labelFields(root); };
  const mutationObserver = new MutationObserver(() => { labelFrameId = labelFrameId || requestAnimationFrame(relabel); });
  const visibilityObserver = new IntersectionObserver((entries) => {
    model.set("visible", entries.some((entry) => entry.isIntersecting));
    model.save_changes();
  }, { rootMargin: "1500px" });
  const attachFrameId = requestAnimationFrame(() => {
    root = el.closest(".hasim-controls");
    if (!root) return;
    labelFields(root);
    mutationObserver.observe(root, { childList: true, subtree: true });
    visibilityObserver.observe(root);
  });
  return () => {
    cancelAnimationFrame(attachFrameId);
    mutationObserver.disconnect();
    visibilityObserver.disconnect();
  };
}

function initialize({ model }) {
  const board = model.get("board");
  const viewSelector = `.hasim-board[data-hasim-board="${board}"]`;
  const boardSelector = `${viewSelector}, .hasim-controls.hasim-${board}`;
  let menu = null; // {box, selection}
  let focused = null; // the focused selection, "" for the view itself, null if the focus is elsewhere
  let framesToWatch = 0; // animation frames during which a lost focus is restored

  const findView = () => [...document.querySelectorAll(viewSelector)].find((view) => view.offsetParent !== null);
  const findElement = (selection) => selection === OVERFLOW
    ? findView()?.closest(".hasim-controls").querySelector(".hasim-action-more")
    : findView()?.querySelector(`[data-hasim-selection="${CSS.escape(selection)}"]`);
  const getTarget = (event) => (event.target instanceof Element ? event.target : null);
  const consume = (event) => { event.preventDefault(); event.stopImmediatePropagation(); };

  function closeMenu(restoreFocus) {
    if (!menu) return;
    const { box, selection } = menu;
    box.remove();
    menu = null;
    findElement(selection)?.removeAttribute("aria-expanded");
    if (restoreFocus) focus(selection);
  }

  function focus(selection) {
    (findElement(selection) || findView())?.focus({ preventScroll: true });
  }

  /** Move the focus out of a dialog that is about to close. Large mode hides the toolbar along with it. */
  const leaveDialog = () => focus(model.get("large") ? "" : OVERFLOW);

  function openMenu({ selection, title, items, lang }) {
    closeMenu(false);
    const box = document.createElement("div");
    box.className = "hasim-menu";
    box.setAttribute("role", "menu");
    box.setAttribute("aria-label", title);
    box.lang = lang;
    box.classList.toggle("hasim-menu-large", model.get("large"));
    const heading = document.createElement("div");
    heading.setAttribute("role", "presentation");
    heading.textContent = title;
    if (selection !== OVERFLOW) box.append(heading);
    for (const [key, label, disabledReason, checked] of items) {
      const item = document.createElement("button");
      item.type = "button";
      item.setAttribute("role", checked === null ? "menuitem" : "menuitemcheckbox");
      if (checked !== null) item.setAttribute("aria-checked", checked);
      if (disabledReason) item.setAttribute("aria-disabled", "true");
      item.dataset.hasimMenuItem = key;
      item.textContent = label;
      if (disabledReason) item.append(Object.assign(document.createElement("small"), { textContent: disabledReason }));
      item.addEventListener("mouseenter", () => item.focus());
      if (!disabledReason) item.addEventListener("click", () => { model.send({ item: key, selection }); closeMenu(true); });
      box.append(item);
    }
    document.body.append(box);
    findElement(selection)?.setAttribute("aria-expanded", "true");
    menu = { box, selection };
    (box.querySelector("button") || box).focus({ preventScroll: true });
    positionMenu();
  }

  /** Place the menu next to its selection, or close it if the selection has left the viewport. */
  function positionMenu() {
    const { box, selection } = menu;
    const anchor = (findElement(selection) || findView() || document.body).getBoundingClientRect();
    if (anchor.bottom < 0 || anchor.top > innerHeight) return closeMenu(false);
    const size = { width: box.offsetWidth, height: box.offsetHeight };
    const { left, top } = computeMenuPosition(anchor, size, { width: innerWidth, height: innerHeight });
    Object.assign(box.style, { left: `${left}px`, top: `${top}px` });
  }

  function onMenuKey(event) {
    const items = [...menu.box.querySelectorAll("button")];
    const index = items.indexOf(document.activeElement);
    const next = { ArrowDown: index + 1, ArrowUp: index - 1, Home: 0, End: items.length - 1 }[event.key];
    if (next !== undefined) items[(next + items.length) % items.length]?.focus();
    else if (event.key === "Escape" || event.key === "Tab") closeMenu(true);
    else if (event.key === "Enter" || event.key === " ") document.activeElement.click();
    consume(event);
  }

  function onKey(event) {
    if (menu?.box.contains(event.target)) return onMenuKey(event);
    if (event.ctrlKey || event.altKey || event.metaKey || event.isComposing) return;
    const target = getTarget(event);
    // The focused diagram was just replaced, or the Board fills the window.
    const isFocusLost = target === document.body && (focused !== null || findView()?.closest(".hasim-fullscreen"));
    if (!target || !(isFocusLost || target.closest(boardSelector))) return;
    if (target.closest(ACTION) && event.key === "Enter") return event.stopImmediatePropagation(); // the notebook would edit a cell
    const selectable = target.closest(SELECTABLE);
    if (selectable && (event.key === "Enter" || event.key === " ")) {
      consume(event);
      return model.send({ selection: selectable.dataset.hasimSelection });
    }
    if (target.closest(TEXT_INPUT) || !model.get("known_keys").includes(event.key)) return;
    if (target.closest(USES_ARROW_KEYS) && event.key.startsWith("Arrow")) return;
    if (event.key === "Escape" && findView()?.dataset.hasimPlaying === "true") return; // cluster_view.js skips the animation
    if (event.key === "Escape" && target.closest('[data-hasim-stepping="true"]')) return; // it also returns to the present
    if (event.key === "Escape" && target.closest(".hasim-dialog")) leaveDialog();
    consume(event);
    model.send({ key: event.key });
  }

  function onClick(event) {
    const target = getTarget(event);
    const wasOpen = menu?.selection;
    if (menu && !menu.box.contains(target)) closeMenu(false);
    if (target?.closest(`.hasim-${board} .hasim-action-more`) && wasOpen !== OVERFLOW) model.send({ selection: OVERFLOW });
    if (target?.closest(`.hasim-${board} .hasim-dialog-close`)) leaveDialog();
    const clicked = target?.closest(CLICKABLE), shortcut = target?.closest(ACTION);
    if (shortcut?.closest(viewSelector)) model.send({ item: shortcut.dataset.hasimAction, selection: shortcut.dataset.hasimTarget });
    else if (clicked?.closest(viewSelector))
      model.send({ selection: clicked.dataset.hasimSelection || clicked.dataset.hasimDefaultSelection });
  }

  function onFocus(event) {
    const target = getTarget(event);
    if (target?.closest(viewSelector)) focused = target.closest(SELECTABLE)?.dataset.hasimSelection || "";
    else if (target && target !== document.body && !target.closest(".hasim-menu")) focused = null;
  }

  function onMouseDown(event) {
    if (!getTarget(event)?.closest(`${boardSelector}, .hasim-menu`)) focused = null;
  }

  /** Restore the focus, which is lost when the diagram is replaced or a button is disabled. */
  function keepFocus() {
    const active = document.activeElement;
    const isUnusable = (active?.disabled || active?.offsetParent === null) && active.closest(boardSelector);
    if (isUnusable || (focused !== null && (!active || active === document.body))) focus(focused || "");
    framesToWatch -= 1;
    if (framesToWatch > 0) requestAnimationFrame(keepFocus);
  }

  function watchFocus() {
    const isIdle = framesToWatch <= 0;
    framesToWatch = 180;
    if (isIdle) requestAnimationFrame(keepFocus);
  }

  function onMessage(message) {
    if (message.menu) openMenu(message.menu);
    if (message.done) watchFocus();
  }

  const capture = { capture: true }; // run before the notebook's own handlers
  const onScroll = (event) => { if (menu && !menu.box.contains(event.target)) positionMenu(); };
  window.addEventListener("keydown", onKey, capture);
  window.addEventListener("scroll", onScroll, capture);
  document.addEventListener("click", onClick);
  document.addEventListener("mousedown", onMouseDown, capture);
  document.addEventListener("focusin", onFocus);
  model.on("msg:custom", onMessage);
  return () => {
    closeMenu(false);
    window.removeEventListener("keydown", onKey, capture);
    window.removeEventListener("scroll", onScroll, capture);
    document.removeEventListener("click", onClick);
    document.removeEventListener("mousedown", onMouseDown, capture);
    document.removeEventListener("focusin", onFocus);
    model.off("msg:custom", onMessage);
  };
}

export default { initialize, render };
