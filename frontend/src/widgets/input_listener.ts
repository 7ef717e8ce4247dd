// Reports clicks and keys in a Board's cluster view to the kernel, and shows the context menu of a selection.
// The kernel may replace the diagram at any time, so elements are looked up by attribute and never cached.

import type { InputListenerState, MenuMessage } from "../generated/messages";
import { computeMenuPosition, createMenu, handleMenuKey } from "./menu";
import { MOMENT_EVENT } from "./moment";
import { CHARACTER, TypingGuard } from "./typing_guard";
import type { ViewContext } from "./view";

const SELECTABLE = "[data-hasim-selection]";
const CLICKABLE = `${SELECTABLE}, [data-hasim-default-selection]`;
const LINK = "[data-hasim-link], [data-hasim-item]"; // opens a panel, or runs a menu item of the selection around it
const TEXT_INPUT =
  "textarea, select, [contenteditable=true], .cm-editor, .hasim-editor, input:not([type=checkbox]):not([type=button])";
const ONE_LINE_FIELD = "select, .hasim-what-if-command input";
// After a click, these buttons may do something else, or give their place to another: Move may offer to force the move,
// and Add has the next suggested name.
const CHANGING_BUTTON =
  ".hasim-action-move, .hasim-lecture-next, .hasim-lecture-reveal, .hasim-lecture-resume, .hasim-builder-add-resource";
const OVERFLOW = "overflow"; // the selection that represents the toolbar's menu button
const MENU_BUTTONS: Record<string, string> = { [OVERFLOW]: ".hasim-action-more", cleanup: ".hasim-action-cleanup" };
const TERMINAL_KEY = "m";
const WAITING = "data-hasim-waiting";
const MENU_CLOSE_DELAY_MS = 60; // the longest that a menu waits for the first frame of the chosen action

/** Add the attributes that ipywidgets cannot set. An unlabeled form field gets the preceding text as its ARIA label. */
function labelFields(root: HTMLElement): void {
  root.querySelector(".hasim-action-more")?.setAttribute("aria-haspopup", "menu");
  for (const page of root.querySelectorAll<HTMLElement>(".hasim-page:not(.hasim-page-terminal)")) page.tabIndex = 0; // allow scrolling with the keyboard
  const page = root.querySelector(".hasim-page");
  const isTerminal = !!page?.matches(".hasim-page-terminal");
  root.querySelector(".hasim-action-terminal")?.setAttribute("aria-pressed", String(isTerminal));
  const isWhatIf = !!page?.matches(".hasim-page-what_if");
  for (const button of root.querySelectorAll(".hasim-action-what_if")) button.ariaPressed = String(isWhatIf);
  const value = root.querySelector(".hasim-what-if-scale [aria-current=true]")?.textContent;
  if (value) root.querySelector(".hasim-what-if-scale [role=slider]")?.setAttribute("aria-valuetext", value);
  // Keep the focus out of what the panel covers.
  for (const part of root.querySelectorAll(".hasim-caption, .hasim-viewport, .hasim-plots-pane"))
    part.toggleAttribute("inert", isWhatIf || (!!page && isTerminal !== part.matches(".hasim-plots-pane")));
  for (const field of root.querySelectorAll<HTMLInputElement>(
    "select, textarea, input:not([type=hidden]), [role=slider]",
  )) {
    const labels = [...(field.labels || [])].filter((label) => label.offsetParent && label.textContent.trim());
    if (field.hasAttribute("aria-label") || field.hasAttribute("aria-labelledby") || labels.length) continue;
    let ancestor = field.closest(".jupyter-widgets");
    let name = field.placeholder || ancestor?.querySelector("label")?.textContent.trim() || "";
    while (!name && ancestor && ancestor !== root) {
      let sibling = ancestor.previousElementSibling;
      while (sibling && (sibling.matches("button, select") || !sibling.textContent.trim()))
        sibling = sibling.previousElementSibling;
      name = sibling ? sibling.textContent.trim() : "";
      ancestor = ancestor.parentElement;
    }
    field.setAttribute("aria-label", name.slice(0, 80) || "…");
  }
}

/** Keep the Board's fields labeled, focus a panel that was opened from it, and report whether it is in or near the viewport. */
function observeBoard(root: HTMLElement, { model, signal }: ViewContext<InputListenerState>): void {
  let frameId = 0;
  let page: HTMLElement | null = null;
  const relabel = () => {
    frameId = 0;
    labelFields(root);
    const previous = page;
    page = root.querySelector(".hasim-page[tabindex]");
    const hasFocus = root.contains(document.activeElement) || document.activeElement?.closest(".hasim-menu");
    if (page !== previous && hasFocus) page?.focus({ preventScroll: true });
  };
  const mutationObserver = new MutationObserver(() => {
    if (!frameId) frameId = requestAnimationFrame(relabel);
  });
  const visibilityObserver = new IntersectionObserver(
    (entries) => {
      model.set(
        "visible",
        entries.some((entry) => entry.isIntersecting),
      );
      model.save_changes();
    },
    { rootMargin: "1500px" },
  );
  labelFields(root);
  mutationObserver.observe(root, { childList: true, subtree: true });
  visibilityObserver.observe(root);
  signal.addEventListener("abort", () => {
    mutationObserver.disconnect();
    visibilityObserver.disconnect();
  });
}

/** Scroll to a Board that has moved to this cell. If the cell does not fit, its first output, such as a card, has priority. */
function revealInlineBoard(root: HTMLElement): void {
  if (!root.closest(".hasim-inline-board")) return;
  const cell = root.closest(".jp-Cell, .cell"); // JupyterLab or nbclassic
  const input = cell?.querySelector(".jp-InputArea, .input");
  const output = cell?.querySelector(".jp-OutputArea-child, .output_area");
  for (const part of [input, root, output]) part?.scrollIntoView({ block: "nearest" });
}

export function render(context: ViewContext<InputListenerState>): void {
  const root = context.el.parentElement;
  if (!root) return;
  if (root.closest(".hasim-embedded")) {
    context.model.set("embedded", true);
    context.model.save_changes();
  }
  revealInlineBoard(root);
  observeBoard(root, context);
  listen(root, context);
}

function listen(root: HTMLElement, { model, signal }: ViewContext<InputListenerState>): void {
  let menu: { box: HTMLElement; selection: string; isChosen?: boolean } | null = null;
  let isActive = false; // whether the last input went to this view, as a Board can be displayed several times
  let focused: string | null = null; // the focused selection, "" for the view itself, null if the focus is elsewhere
  let isTerminalRequested = false; // until the kernel has answered
  let framesToWatch = 0; // animation frames during which a lost focus is restored
  const typing = new TypingGuard();

  const findView = () => root.querySelector<HTMLElement>(".hasim-board");
  const findElement = (selection: string) =>
    root.querySelector<HTMLElement>(MENU_BUTTONS[selection] ?? `[data-hasim-selection="${CSS.escape(selection)}"]`);
  const getTarget = (event: Event) => (event.target instanceof Element ? event.target : null);
  const consume = (event: Event) => {
    event.preventDefault();
    event.stopImmediatePropagation();
  };

  /** Send a message, and show that the Board is waiting until the kernel, which may be busy, has answered. */
  function send(message: Record<string, unknown>, button?: Element) {
    for (const element of [root, button]) element?.toggleAttribute(WAITING, true);
    if (message.key === TERMINAL_KEY || button?.matches(".hasim-action-terminal")) isTerminalRequested = true;
    model.send(message);
  }

  function stopWaiting() {
    isTerminalRequested = false;
    for (const element of [root, ...root.querySelectorAll(`[${WAITING}]`)]) element.removeAttribute(WAITING);
  }

  function closeMenu(restoreFocus: boolean) {
    if (!menu) return;
    const { box, selection } = menu;
    box.remove();
    menu = null;
    findElement(selection)?.removeAttribute("aria-expanded");
    if (restoreFocus) focus(selection);
  }

  function closeChosenMenu() {
    if (menu?.isChosen) closeMenu(menu.box.contains(document.activeElement));
  }

  /** Let a chosen menu vanish with the first frame. Moving the focus forces a layout, so that waits for the timer. */
  function hideChosenMenu() {
    if (menu?.isChosen) Object.assign(menu.box.style, { opacity: "0", pointerEvents: "none" });
  }

  function focus(selection: string) {
    (findElement(selection) || findView())?.focus({ preventScroll: true });
  }

  /** Move the focus out of a panel that is about to close. */
  const leavePanel = () => focus(OVERFLOW);

  function openMenu(message: MenuMessage) {
    closeMenu(false);
    if (model.get("large")) typing.acceptShortcuts(model.get("known_keys")); // a digit opens the menu of a node
    const { selection } = message;
    const box = createMenu(message, selection !== OVERFLOW, (item) => {
      if (menu?.box !== box || menu.isChosen) return;
      send({ item, selection });
      menu.isChosen = true;
      // Painting the page without the menu would compete with the kernel, so the menu leaves with the first frame.
      if (selection === OVERFLOW) closeChosenMenu();
      else setTimeout(closeChosenMenu, MENU_CLOSE_DELAY_MS);
    });
    box.classList.toggle("hasim-menu-large", model.get("large"));
    document.body.append(box);
    findElement(selection)?.setAttribute("aria-expanded", "true");
    menu = { box, selection };
    (box.querySelector("button") || box).focus({ preventScroll: true });
    positionMenu();
  }

  /** Place the menu next to its selection, or close it if the selection has left the viewport. */
  function positionMenu() {
    if (!menu) return;
    const { box, selection } = menu;
    const anchor = (findElement(selection) || findView() || document.body).getBoundingClientRect();
    if (anchor.bottom < 0 || anchor.top > innerHeight) return closeMenu(false);
    const size = { width: box.offsetWidth, height: box.offsetHeight };
    const { left, top } = computeMenuPosition(anchor, size, { width: innerWidth, height: innerHeight });
    Object.assign(box.style, { left: `${left}px`, top: `${top}px` });
  }

  /** Return whether a key is part of a command. Whoever sees a terminal types without checking the focus. */
  function isMeantForTerminal(key: string): boolean {
    if (!CHARACTER.test(key)) return false;
    return isTerminalRequested || (root.matches(".hasim-terminal-open") && !root.querySelector(".hasim-page-message"));
  }

  /** Keep a key from activating the control of this Board that has the focus. Return whether there is one. */
  function blockActivation(event: KeyboardEvent): boolean {
    const target = getTarget(event);
    const isOnBoard = root.contains(target) || !!menu?.box.contains(target);
    if (!isOnBoard || (target?.closest(TEXT_INPUT) && !target.matches("select"))) return false;
    event.preventDefault();
    if (!event.shiftKey) event.stopImmediatePropagation(); // Shift+Enter continues a lesson
    return true;
  }

  function onKeyUp(event: KeyboardEvent) {
    if (typing.blocks(event.key)) blockActivation(event); // Space presses a button when it is released
  }

  function onKey(event: KeyboardEvent) {
    if (typing.press(event.key) && blockActivation(event)) return;
    if (menu?.box.contains(getTarget(event))) {
      consume(event);
      if (["Escape", "Tab"].includes(event.key)) return closeMenu(true);
      handleMenuKey(menu.box, event.key);
      return closeChosenMenu(); // the next key must reach the Board
    }
    if (event.ctrlKey || event.altKey || event.metaKey || event.isComposing) return;
    const target = getTarget(event);
    // The focused diagram was just replaced, or the Board fills the window.
    const isFocusLost = target === document.body && (focused !== null || findView()?.closest(".hasim-fullscreen"));
    isActive = (!!isFocusLost && root.offsetParent !== null) || root.contains(target);
    if (!target || !isActive) return;
    const link = target.closest<HTMLElement>(LINK);
    if (link && event.key === "Enter") {
      consume(event); // the notebook would edit a cell
      return link.click();
    }
    const selectable = target.closest<HTMLElement>(SELECTABLE);
    if (selectable && (event.key === "Enter" || event.key === " ")) {
      consume(event);
      return send({ selection: selectable.dataset.hasimSelection });
    }
    // A presentation remote must keep working after a choice from a list, or after a command for What if?.
    const isRemoteKey = model.get("large") && event.key.startsWith("Page") && target.matches(ONE_LINE_FIELD);
    if (target.closest(TEXT_INPUT) && !isRemoteKey) return;
    if (isMeantForTerminal(event.key)) {
      event.stopImmediatePropagation();
      return root.querySelector<HTMLElement>(".hasim-terminal-input")?.focus({ preventScroll: true });
    }
    // Outside projector mode, a character is part of a command. It must not be a shortcut of the notebook either.
    if (CHARACTER.test(event.key) && !model.get("large")) return event.stopPropagation();
    if (!model.get("known_keys").includes(event.key)) return;
    if (event.key === "Escape" && findView()?.dataset.hasimPlaying === "true") return; // the cluster view skips the animation
    if (event.key === "Escape" && target.closest('.hasim-outage[aria-expanded="true"]')) return; // it closes its card
    const isStepping = findView()?.dataset.hasimStepping === "true";
    if (event.key === "Escape" && isStepping && target.closest(".hasim-cluster-view, .hasim-plots")) return; // they return to the present
    if (event.key === "Escape" && target.closest(".hasim-panels")) leavePanel();
    consume(event);
    send({ key: event.key });
  }

  /** Drop the second click of a double click, which would otherwise force a move, reveal an answer, or add a second resource. */
  function ignoreRepeatedClick(event: MouseEvent) {
    if (event.detail > 1 && getTarget(event)?.closest(CHANGING_BUTTON)) consume(event);
  }

  function onClick(event: Event) {
    const target = getTarget(event);
    const wasOpen = menu?.selection;
    if (target?.closest(".hasim-menu")) return; // the view stays active, because the item may open a submenu
    closeMenu(false);
    isActive = root.contains(target);
    if (!isActive) return;
    // A button has already sent its own message, which gets no reply. The kernel answers the ping after handling it.
    const button = target?.closest(".jupyter-button:enabled:not(.hasim-action-more)");
    if (button) send({ ping: true }, button);
    if (target?.closest(".hasim-action-more") && wasOpen !== OVERFLOW) send({ selection: OVERFLOW });
    if (target?.closest(".hasim-panel-close, .hasim-terminal-close, .hasim-what-if-adopt")) leavePanel();
    const clicked = target?.closest<HTMLElement>(CLICKABLE);
    const link = target?.closest<HTMLElement>(LINK);
    const selection = clicked?.dataset.hasimSelection || clicked?.dataset.hasimDefaultSelection;
    if (link?.dataset.hasimItem) send({ selection, item: link.dataset.hasimItem });
    else if (link) send({ link: link.dataset.hasimLink });
    else if (selection) send({ selection });
  }

  /** Open the same menu as a left click, instead of the menu of JupyterLab or the browser. */
  function onContextMenu(event: MouseEvent) {
    const target = getTarget(event);
    if (event.shiftKey || !root.contains(target) || !target?.closest(CLICKABLE) || target.closest(LINK)) return;
    consume(event);
    onClick(event);
  }

  function onFocus(event: Event) {
    const target = getTarget(event);
    if (target && findView()?.contains(target))
      focused = target.closest<HTMLElement>(SELECTABLE)?.dataset.hasimSelection || "";
    else if (target?.matches(".hasim-page") && root.contains(target))
      focused = ""; // a step closes the panel
    else if (target && target !== document.body && !target.closest(".hasim-menu")) focused = null;
  }

  function onMouseDown(event: Event) {
    typing.reset();
    if (![root, menu?.box].some((box) => box?.contains(getTarget(event)))) focused = null;
  }

  /** Restore the focus, which is lost when the diagram is replaced or a button is disabled. */
  function keepFocus() {
    const active = document.activeElement;
    const isUnusable =
      active instanceof HTMLElement && root.contains(active) && (active.matches(":disabled") || !active.offsetParent);
    if (isUnusable || (focused !== null && (!active || active === document.body))) focus(focused || "");
    framesToWatch -= 1;
    if (framesToWatch > 0) requestAnimationFrame(keepFocus);
  }

  function watchFocus() {
    const isIdle = framesToWatch <= 0;
    framesToWatch = 180;
    if (isIdle) requestAnimationFrame(keepFocus);
  }

  function onMessage(message: { menu?: MenuMessage; done?: boolean; pong?: boolean }) {
    if (message.done || message.pong) stopWaiting();
    if (message.menu && isActive) openMenu(message.menu);
    if (message.done) watchFocus();
  }

  const capture = { capture: true, signal }; // run before the notebook's own handlers
  const onScroll = (event: Event) => {
    if (!menu?.box.contains(getTarget(event))) positionMenu();
  };
  window.addEventListener("keydown", onKey, capture);
  window.addEventListener("keyup", onKeyUp, capture);
  window.addEventListener("scroll", onScroll, capture);
  window.addEventListener("click", ignoreRepeatedClick, capture);
  document.addEventListener("click", onClick, { signal });
  window.addEventListener("contextmenu", onContextMenu, capture);
  document.addEventListener("mousedown", onMouseDown, capture);
  document.addEventListener("focusin", onFocus, { signal });
  window.addEventListener(MOMENT_EVENT, hideChosenMenu, { signal });
  model.on("msg:custom", onMessage);
  signal.addEventListener("abort", () => closeMenu(false));
  signal.addEventListener("abort", stopWaiting);
}
