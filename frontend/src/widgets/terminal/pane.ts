import { createBox, createButton, createElement } from "../../dom";
import type { TerminalLabels, TerminalMessage, TerminalPaneState } from "../../generated/messages";
import type { ViewContext } from "../view";
import { removeDraft } from "./drafts";
import { Editor } from "./editor";
import { type InputView, isShellKey, type TerminalInput } from "./input";
import { consume, getKeyName } from "./keys";
import { isEditingKey } from "./line_editing";
import { PlainScreen } from "./plain_screen";
import type { Screen } from "./screen";
import { type CreateTextField, loadTextField } from "./text_field";
import { type LoadedXterm, loadXterm, XtermScreen } from "./xterm_screen";

const MAX_ROWS = 20;
const LIVE_SCREEN_ROWS = 24; // in maintenance mode, the resource list of crm_mon ends below row 20
const MAX_TAP_DISTANCE_PX = 10;
const SCROLL_KEYS: Record<string, number> = { ArrowUp: -1, ArrowDown: 1 };
const PAGE_KEYS: Record<string, number> = { PageUp: -1, PageDown: 1 };

const grantedFocusRequests = new Set<string>();

/** One view of the widget: the tabs of the nodes above the screen or the editor. */
export class Pane implements InputView {
  private readonly labels: Partial<TerminalLabels>;
  private readonly tabs: HTMLButtonElement[];
  private readonly hint = createElement("span", "hasim-terminal-hint");
  private readonly host = createBox("hasim-terminal-screen");
  private readonly body = createBox("hasim-terminal-body", this.host);
  private readonly exit = Object.assign(createElement("span", ""), { tabIndex: -1 });
  private readonly resizeObserver = new ResizeObserver(() => this.fit());
  private readonly lifetime = new AbortController();
  /** The nodes that have an open editor, even behind another node's tab. */
  private readonly editingNodes = new Set<string | undefined>();
  private screen: Screen;
  private editor: Editor | null = null;
  private createField?: CreateTextField;
  /** What is shown in place of the first editor while its code is loading. */
  private editorPlaceholder?: HTMLElement;
  private loading?: Promise<void>;
  private isLoaded = false;
  private unopenedXterm: LoadedXterm | null = null;

  constructor(
    private readonly model: ViewContext<TerminalPaneState>["model"],
    private readonly el: HTMLElement,
    readonly input: TerminalInput,
  ) {
    this.labels = model.get("labels") ?? {};
    el.classList.add("hasim-terminal");
    el.dataset.jpThemeLight = "false"; // selects the dark palette
    el.dataset.lmSuppressShortcuts = "true";
    el.tabIndex = -1;
    el.setAttribute("role", "group");
    this.tabs = (model.get("nodes") ?? []).map((node) =>
      createButton("hasim-terminal-node", node, () => this.selectNode(node)),
    );
    const nodes = createBox("hasim-terminal-nodes", ...this.tabs);
    nodes.setAttribute("role", "group");
    nodes.setAttribute("aria-label", this.labels.node ?? "");
    const close = createButton("hasim-terminal-close", "×", () => input.enqueue({ type: "close" }, { first: true }));
    close.title = this.labels.close ?? "";
    close.setAttribute("aria-label", close.title);
    el.replaceChildren(createBox("hasim-terminal-header", nodes, this.hint, close), this.body, this.exit);
    this.screen = new PlainScreen(this.host, input);

    this.host.addEventListener("keydown", (event) => this.onKey(event), { capture: true });
    this.body.addEventListener("click", ({ target }) => target === this.body && this.focus());
    this.listenForTaps();
    this.host.addEventListener("paste", (event) => this.onPaste(event), { capture: true });
    this.host.addEventListener("compositionend", () => {
      if (this.unopenedXterm) setTimeout(() => this.fit());
    });
    el.addEventListener("keydown", (event) => this.onPaneKey(event), { signal: this.lifetime.signal });
    this.resizeObserver.observe(this.host);
  }

  send(message: TerminalMessage): void {
    this.model.send(message);
  }

  /** Focus the screen on a tap. xterm.js cancels the touch events, so no click follows. A swipe only scrolls. */
  private listenForTaps(): void {
    let start = { x: 0, y: 0 };
    this.host.addEventListener("pointerdown", ({ x, y }) => {
      start = { x, y };
    });
    this.host.addEventListener("pointerup", ({ pointerType, x, y }) => {
      const distance = Math.hypot(x - start.x, y - start.y);
      if (pointerType !== "mouse" && distance <= MAX_TAP_DISTANCE_PX) this.focus();
    });
  }

  /** Adapt the screen to the pane. This waits until the pane is shown, because xterm.js cannot measure hidden text. */
  private fit(): void {
    if (this.lifetime.signal.aborted || !this.host.offsetWidth || !this.host.offsetHeight) return;
    this.loading ??= this.loadComponents();
    this.openXterm();
    this.screen.fit();
    this.draw();
  }

  private async loadComponents(): Promise<void> {
    const xterm = await loadXterm(this.input);
    if (this.lifetime.signal.aborted) return xterm?.widget.dispose();
    this.isLoaded = true;
    this.unopenedXterm = xterm;
    this.fit();
  }

  /** Replace the plain screen, keeping the line and the focus. */
  private openXterm(): void {
    if (!this.unopenedXterm || (this.screen instanceof PlainScreen && this.screen.isComposing)) return;
    const hadFocus = this.host.contains(document.activeElement);
    const screen = XtermScreen.open(this.host, this.unopenedXterm);
    this.unopenedXterm = null;
    if (!screen) return;
    this.screen.readLine?.();
    this.screen.dispose();
    this.screen = screen;
    if (hadFocus) this.focus();
  }

  draw(): void {
    const { el, input, labels, screen } = this;
    const { mode, node, title, label = "" } = input.state;
    const hint = (mode === "editor" ? title : labels[mode === "running" ? "running_keys" : "keys"]) ?? "";
    if (this.hint.title !== hint) this.hint.title = this.hint.textContent = hint;
    for (const tab of this.tabs) tab.setAttribute("aria-pressed", String(tab.textContent === node));
    el.setAttribute("aria-label", label);
    screen.field.classList.add("hasim-terminal-input");
    screen.field.setAttribute("aria-label", label);
    screen.field.setAttribute("aria-description", labels.keys ?? "");
    this.updateEditor();
    if (!this.loading) return; // the pane has never been shown
    screen.draw(input.getDisplay());
    this.requestHeight();
    const isReady = this.isLoaded && !input.requests.isAwaitingReply && !this.editorPlaceholder;
    el.dataset.hasimMode = mode && isReady ? mode : "busy";
    const request = this.model.get("focus_request");
    if (request && !grantedFocusRequests.has(request) && el.offsetParent) {
      grantedFocusRequests.add(request);
      // The user may already have focused a pane.
      if (!el.closest(".hasim-terminals")?.matches(":focus-within")) this.focus();
    }
  }

  /** Tell a card how much room the output needs. */
  private requestHeight(): void {
    const { output, prompt, line, isFullScreen } = this.input.getDisplay();
    const { columns, rowHeightPx } = this.screen.measure();
    if (!columns || !rowHeightPx) return; // hidden
    const lines = `${output}${prompt}${line} `.split("\n").slice(this.model.get("earlier_lines")).slice(-MAX_ROWS);
    const needed = lines.reduce((sum, text) => sum + Math.max(1, Math.ceil(text.length / columns)), 0);
    const isFull = this.el.classList.toggle("hasim-terminal-full", isFullScreen || this.host.inert);
    const rows = isFullScreen ? LIVE_SCREEN_ROWS : isFull ? MAX_ROWS : Math.max(1, Math.min(needed, MAX_ROWS));
    // A change within the callback of the ResizeObserver would be reported as a loop.
    requestAnimationFrame(() =>
      this.el.style.setProperty("--hasim-output-height", `${Math.ceil(rows * rowHeightPx)}px`),
    );
  }

  private selectNode(node: string): void {
    if (node !== this.input.state.node || this.input.isBusy) this.input.select(node);
    this.focus();
  }

  private updateEditor(): void {
    const { key, node } = this.input.state;
    if (key) this.editingNodes.add(node);
    else this.editingNodes.delete(node);
    this.el.classList.toggle("hasim-terminal-editing", this.editingNodes.size > 0);
    const shownKey = this.editor?.key ?? this.editorPlaceholder?.dataset.key;
    const canReplacePlaceholder = this.editorPlaceholder && this.createField;
    if (shownKey !== key || canReplacePlaceholder) {
      const hadFocus = this.body.contains(document.activeElement);
      if (this.editor && this.editor.initial.node === node) removeDraft(this.editor.key);
      this.editor?.dispose();
      this.editorPlaceholder?.remove();
      this.editor = null;
      this.editorPlaceholder = undefined;
      if (key && this.createField) this.editor = new Editor(this.body, key, this.input, this.labels, this.createField);
      else if (key) void this.loadEditor(key);
      this.host.inert = Boolean(key);
      if (hadFocus) this.focus();
    }
    this.editor?.draw();
  }

  /** Show a placeholder, which keeps the focus in the pane, until the editor's code has arrived. */
  private async loadEditor(key: string): Promise<void> {
    const status = createElement("span", "hasim-editor-hint", this.labels.editor_loading);
    const cancel = createButton("hasim-editor-cancel", this.labels.cancel ?? "", () =>
      this.input.enqueue({ type: "cancel" }, { first: true }),
    );
    const footer = createBox("hasim-editor-footer", status, cancel);
    this.editorPlaceholder = createBox("hasim-editor", createBox("hasim-editor-text"), footer);
    this.editorPlaceholder.tabIndex = -1;
    this.editorPlaceholder.dataset.key = key;
    this.body.append(this.editorPlaceholder);
    try {
      this.createField = await loadTextField(this.model);
    } catch (error) {
      status.textContent = String(error);
      return;
    }
    if (!this.lifetime.signal.aborted) this.draw();
  }

  private focus(): void {
    if (this.editor) this.editor.focus();
    else (this.editorPlaceholder ?? this.screen.field).focus({ preventScroll: true });
  }

  private onKey(event: KeyboardEvent): void {
    if (event.isComposing || event.keyCode === 229) return; // Enter confirms IME input instead of running the line
    const key = getKeyName(event);
    const { input, screen } = this;
    if (key === "Shift+Tab") event.stopPropagation(); // xterm.js would trap the focus
    if (key === "Ctrl+c" && screen.hasSelection()) return;
    const isRunning = input.state.mode === "running" && !input.requests.isAwaitingReply;
    if (key === "Escape") this.el.focus({ preventScroll: true });
    else if (event.key in PAGE_KEYS) screen.scrollPages(PAGE_KEYS[event.key]);
    else if (key in SCROLL_KEYS && isRunning) screen.scrollLines(SCROLL_KEYS[key]);
    else if (isShellKey(key) || (!screen.readLine && isEditingKey(key))) {
      screen.readLine?.();
      if (!input.getDisplay().isFullScreen) screen.scrollToBottom();
      input.press(key);
      if (key === "Enter" && !screen.readLine) screen.field.value = ""; // xterm.js leaves some typed characters there
    } else return;
    consume(event);
  }

  /** After Escape, the pane itself has the focus: Tab moves to the next control, and Enter returns to the terminal. */
  private onPaneKey(event: KeyboardEvent): void {
    event.stopPropagation();
    if (event.target !== this.el) return;
    if (getKeyName(event) === "Tab") this.exit.focus({ preventScroll: true });
    if (event.key === "Enter") {
      event.preventDefault();
      this.focus();
    }
  }

  private onPaste(event: ClipboardEvent): void {
    const text = event.clipboardData?.getData("text/plain") ?? "";
    if (this.screen.readLine && !/[\r\n]/.test(text)) return;
    consume(event);
    this.screen.readLine?.();
    this.screen.scrollToBottom();
    this.input.insert(text);
  }

  dispose(): void {
    this.lifetime.abort();
    this.resizeObserver.disconnect();
    this.unopenedXterm?.widget.dispose();
    this.editor?.dispose();
    this.screen.dispose();
  }
}
