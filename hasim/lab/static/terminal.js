// One terminal pane. The line is edited in the browser, so typing needs no kernel; complete lines are sent as requests.
// The screen is JupyterLab's xterm.js and the editor is its CodeMirror. Other front ends get an input and a textarea.

const CLEAR_SCREEN = "\x1b[H\x1b[2J\x1b[3J", SAVE_CURSOR = "\x1b7", RESTORE_CURSOR = "\x1b8";
const SHOW_CURSOR = "\x1b[?25h", HIDE_CURSOR = "\x1b[?25l";
const SCROLL_KEYS = { ArrowUp: -1, ArrowDown: 1 };
const PAGE_KEYS = { PageUp: -1, PageDown: 1 };

function createElement(tag, className, properties = {}, attributes = {}) {
  const element = Object.assign(document.createElement(tag), { className, ...properties });
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  return element;
}

/** Remove control characters and escape sequences, so that simulated output cannot control xterm.js. */
const stripControls = (text) => text.replace(/[^\P{Cc}\n\t](\[[0-9;?]*[a-zA-Z])?/gu, "");

/** Replace tabs with spaces, because a tab does not wrap and would be cut off at the edge of a narrow pane. */
const expandTabs = (text) => text.replace(/^.*\t/gm, (line) =>
  line.split("\t").reduce((left, right) => left + " ".repeat(8 - (left.length % 8)) + right));

/** Return a name such as "Enter", "Shift+Tab" or "Ctrl+c". */
function getKeyName({ ctrlKey, altKey, metaKey, shiftKey, key }) {
  const modifiers = [ctrlKey && "Ctrl", altKey && "Alt", metaKey && "Meta", shiftKey && "Shift"].filter(Boolean);
  return [...modifiers, key.length === 1 ? key.toLowerCase() : key].join("+");
}

function consume(event) {
  event.preventDefault();
  event.stopPropagation();
}

/** Load modules that JupyterLab shares with hasim's extension; resolve to null in other front ends. */
async function loadShared(...names) {
  try {
    return await Promise.all(names.map((name) => window._JUPYTERLAB.hasim.loadShared(name)));
  } catch {
    return null;
  }
}

const graphemes = new Intl.Segmenter();
const findPreviousCharacter = (line, cursor) => graphemes.segment(line).containing(cursor - 1)?.index ?? 0;
const findNextCharacter = (line, cursor) => cursor + (graphemes.segment(line).containing(cursor)?.segment.length ?? 0);
const findPreviousWord = (line, cursor) => line.slice(0, cursor).search(/\S*\s*$/);
const findNextWord = (line, cursor) => cursor + line.slice(cursor).match(/^\s*\S*/)[0].length;
const findStart = () => 0;
const findEnd = (line) => line.length;
const MOVE_KEYS = {
  ArrowLeft: findPreviousCharacter, "Ctrl+b": findPreviousCharacter, ArrowRight: findNextCharacter, "Ctrl+f": findNextCharacter,
  "Ctrl+ArrowLeft": findPreviousWord, "Alt+ArrowLeft": findPreviousWord, "Alt+b": findPreviousWord,
  "Ctrl+ArrowRight": findNextWord, "Alt+ArrowRight": findNextWord, "Alt+f": findNextWord,
  Home: findStart, "Ctrl+a": findStart, End: findEnd, "Ctrl+e": findEnd,
};
const DELETE_KEYS = {
  Backspace: findPreviousCharacter, "Shift+Backspace": findPreviousCharacter, "Ctrl+h": findPreviousCharacter,
  Delete: findNextCharacter, "Ctrl+Backspace": findPreviousWord, "Alt+Backspace": findPreviousWord, "Ctrl+w": findPreviousWord,
  "Ctrl+u": findStart, "Ctrl+k": findEnd,
};
const SHELL_KEYS = {
  Enter: (input) => input.submit(),
  "Shift+Enter": (input) => input.submit(),
  Tab: (input) => input.enqueue({ type: "complete", line: input.line, cursor: input.cursor }),
  ArrowUp: (input) => input.recall(-1),
  ArrowDown: (input) => input.recall(1),
  "Ctrl+c": (input) => input.interrupt(),
  "Ctrl+d": (input) => (input.line ? input.press("Delete") : input.enqueue({ type: "eof" })),
  "Ctrl+l": (input) => input.enqueue({ type: "clear" }),
};

/** The line being typed and the requests that wait for the kernel. It outlives the views of the widget. */
class TerminalInput extends EventTarget {
  line = "";
  cursor = 0;
  queue = []; // requests that have not been sent
  sent = null; // the request that the kernel has not answered
  deferred = []; // input that is deferred until a pending completion returns
  recalled = null; // {lines, index} while browsing the history

  constructor(model) {
    super();
    this.model = model;
    this.state = model.get("state");
  }

  get isBusy() { return this.sent !== null || this.queue.length > 0; }

  get isCompleting() { return this.state.mode === "prompt" && [this.sent, ...this.queue].some((request) => request?.type === "complete"); }

  /** Apply a change from the kernel, and send the next request. */
  receive() {
    const previous = this.state, reply = this.model.get("reply");
    this.state = this.model.get("state");
    const isAnswer = this.sent !== null && reply.id === this.sent.id;
    if (isAnswer) {
      if ("line" in reply) this.applyCompletion(this.sent, reply);
      this.sent = null;
    }
    const isPasswordAbandoned = previous.echo === false && this.state.echo !== false && !isAnswer;
    if (this.state.mode === "closed" || isPasswordAbandoned) this.discard();
    while (this.deferred.length && !this.isCompleting) this.deferred.shift()();
    this.flush();
  }

  /** Replace the completed part of the line, keeping what has been typed since Tab. */
  applyCompletion(request, reply) {
    const before = request.line.slice(0, request.cursor);
    if (this.line === request.line) this.setLine(reply.line, reply.cursor);
    else if (this.line.startsWith(before))
      this.setLine(reply.line.slice(0, reply.cursor) + this.line.slice(before.length), this.cursor + reply.cursor - before.length);
  }

  flush() {
    const isWaitingForPrompt = ["submit", "eof", "complete"].includes(this.queue[0]?.type) && this.state.mode !== "prompt";
    if (!this.sent && this.queue.length && !isWaitingForPrompt) {
      this.sent = { ...this.queue.shift(), id: Math.random().toString(36).slice(2) };
      this.model.send(this.sent);
    }
    this.dispatchEvent(new Event("change"));
  }

  enqueue(request, { first = false } = {}) {
    this.queue[first ? "unshift" : "push"](request);
    this.flush();
  }

  discard() {
    this.queue = this.queue.filter((request) => request.type === "select");
    this.deferred = [];
    this.recalled = null;
    this.setLine("");
  }

  setLine(line, cursor = line.length) {
    Object.assign(this, { line, cursor });
  }

  /** Insert typed or pasted text. Complete lines are submitted together. */
  insert(text) {
    const clean = stripControls(text.replace(/\r\n?/g, "\n")), end = clean.lastIndexOf("\n");
    if (this.state.mode === "closed") return;
    if ((this.deferred.length || end >= 0) && this.deferWhileCompleting(() => this.insert(text))) return;
    const before = this.line.slice(0, this.cursor), after = this.line.slice(this.cursor);
    if (end >= 0) {
      this.line = before + clean.slice(0, end);
      this.submit();
    }
    const typed = end >= 0 ? clean.slice(end + 1) : before + clean;
    this.setLine(typed + after, typed.length);
    this.flush();
  }

  deferWhileCompleting(action) {
    if (this.isCompleting) this.deferred.push(action);
    return this.isCompleting;
  }

  press(key) {
    if (key !== "Ctrl+c" && this.deferWhileCompleting(() => this.press(key))) return;
    if (key in MOVE_KEYS) this.cursor = MOVE_KEYS[key](this.line, this.cursor);
    else if (key in DELETE_KEYS) {
      const other = DELETE_KEYS[key](this.line, this.cursor);
      const start = Math.min(this.cursor, other), end = Math.max(this.cursor, other);
      this.setLine(this.line.slice(0, start) + this.line.slice(end), start);
    } else if (this.state.mode !== "closed") SHELL_KEYS[key](this);
    this.flush();
  }

  submit() {
    const text = this.line;
    this.recalled = null;
    this.setLine("");
    this.enqueue({ type: "submit", text });
  }

  interrupt() {
    const line = this.state.mode === "prompt" && this.state.echo ? this.line : "";
    this.discard();
    this.enqueue({ type: "interrupt", line });
  }

  select(node) {
    this.queue = [];
    this.discard();
    this.enqueue({ type: "select", node });
  }

  recall(step) {
    if (this.state.echo === false) return;
    const lines = [...this.state.history, ...this.listPendingLines().filter(Boolean), this.line];
    this.recalled ??= { lines, index: lines.length - 1 };
    const { lines: entries, index } = this.recalled;
    if (entries[index + step] === undefined) return;
    entries[index] = this.line;
    this.recalled.index += step;
    this.setLine(entries[index + step]);
  }

  listPendingLines() {
    return [this.sent, ...this.queue].filter((request) => request?.type === "submit").flatMap(({ text }) => text.split("\n"));
  }

  /** Return the output, the prompt, and the visible line with the position of its cursor. */
  getDisplay() {
    const { mode, screen, prompt = "", echo = true } = this.state, pending = this.listPendingLines();
    if (typeof screen === "string") return { output: screen.trimEnd(), prompt: "", line: "", cursor: 0, isFullScreen: true };
    const typedAhead = pending.map((line) => `${echo ? line : ""}\n`).join("");
    return {
      output: this.model.get("text") + (pending.length ? prompt + typedAhead : ""),
      prompt: mode === "prompt" && !pending.length ? prompt : "",
      line: echo ? this.line : "",
      cursor: echo ? this.cursor : 0,
    };
  }
}

/** JupyterLab's terminal widget, connected to a TerminalInput instead of a server. */
class XtermScreen {
  static async create(host, input) {
    const modules = await loadShared("@jupyterlab/terminal", "@lumino/signaling", "@lumino/widgets");
    if (!modules) return null;
    const [{ Terminal }, { Signal }, { Widget }] = modules;
    const connection = {
      name: "", connectionStatus: "connected", isDisposed: false,
      send({ type, content }) {
        // Ignore escape sequences, which come from unbound keys.
        if (type === "stdin" && !content[0].startsWith("\x1b")) input.insert(content[0]);
      },
    };
    for (const name of ["messageReceived", "disposed", "connectionStatusChanged"]) connection[name] = new Signal(connection);
    const { fontFamily, fontSize } = getComputedStyle(host);
    const widget = new Terminal(connection, {
      fontFamily, fontSize: Number.parseFloat(fontSize), lineHeight: 1.1, scrollback: 20000, cursorBlink: false, convertEol: true,
      autoFit: false,
    });
    await widget.ready.catch(() => {});
    // The widget has no public access to its xterm.js instance, which is needed for scrolling.
    return widget._term ? new XtermScreen(host, widget, Widget) : null;
  }

  editsLine = false;
  written = null; // the text on the screen, if the cursor is at its end
  above = null; // the text above the line with the cursor
  drawn = null; // the escape sequence that would draw the current screen

  constructor(host, widget, Widget) {
    Object.assign(this, { host, widget, Widget, term: widget._term });
    host.xterm = this.term; // a canvas has no text that tests could read
    this.log = createElement("pre", "hasim-terminal-log", {}, { role: "log" });
    host.append(widget.node, this.log);
    // Widget.attach and Widget.detach throw if the page has already removed the host.
    widget.processMessage(Widget.Msg.AfterAttach);
    widget.processMessage(Widget.Msg.UpdateRequest);
    this.field = this.term.textarea;
    this.term.onResize(() => { this.written = this.above = this.drawn = null; if (this.display) this.draw(this.display); });
    this.themeObserver = new MutationObserver(() => widget.setOption("theme", "inherit"));
    this.themeObserver.observe(document.body, { attributeFilter: ["data-jp-theme-name"] });
  }

  fit() {
    const { widget } = this;
    widget.setOption("fontSize", Number.parseFloat(getComputedStyle(this.host).fontSize));
    // Left on, autoFit would shrink the screen to two columns whenever the page is hidden, as during a theme change.
    widget.setOption("autoFit", true);
    widget.processMessage(this.Widget.Msg.UpdateRequest);
    widget.setOption("autoFit", false);
  }

  draw(display) {
    this.display = display;
    if (this.isWriting) return;
    const { output, prompt, line, cursor, isFullScreen } = display, { term } = this;
    const before = expandTabs(stripControls(output + prompt + line.slice(0, cursor))), after = line.slice(cursor);
    const above = before.slice(0, before.lastIndexOf("\n") + 1);
    const lastLine = before.slice(above.length) + (after && SAVE_CURSOR + after + RESTORE_CURSOR);
    const frame = CLEAR_SCREEN + (isFullScreen ? HIDE_CURSOR : SHOW_CURSOR) + above + lastLine;
    if (frame === this.drawn) return;
    // Appending text, or rewriting the last line or the screen, leaves wrapping and character widths to xterm.js.
    const isAppended = !after && !isFullScreen && this.written !== null && before.startsWith(this.written);
    // A full-screen program starts at its first line, and then stays where the user has scrolled to.
    const firstRow = this.wasFullScreen ? term.buffer.active.viewportY : 0;
    this.wasFullScreen = isFullScreen;
    const erase = !isFullScreen && above === this.above && this.formatLineErasure();
    const data = isAppended ? before.slice(this.written.length) : erase ? erase + lastLine : frame;
    this.above = isFullScreen ? null : above;
    Object.assign(this, { isWriting: true, drawn: frame, written: after || isFullScreen ? null : before });
    updateLog(this.log, display);
    term.write(data, () => {
      this.isWriting = false;
      if (this.widget.isDisposed) return;
      if (isFullScreen) term.scrollToLine(firstRow);
      else if (!isAppended) term.scrollToBottom();
      this.draw(this.display);
    });
  }

  /** Return the sequence that erases the wrapped line with the cursor, or "" if its start has scrolled away. */
  formatLineErasure() {
    const buffer = this.term.buffer.active;
    let row = buffer.cursorY;
    while (row >= 0 && buffer.getLine(buffer.baseY + row).isWrapped) row -= 1;
    return row < 0 ? "" : `\x1b[${row + 1}H\x1b[J`;
  }

  hasSelection() { return this.term.hasSelection(); }
  scrollLines(count) { this.term.scrollLines(count); }
  scrollPages(count) { this.term.scrollPages(count); }
  scrollToBottom() { this.term.scrollToBottom(); }

  dispose() {
    this.themeObserver.disconnect();
    this.widget.processMessage(this.Widget.Msg.AfterDetach);
    this.widget.dispose();
  }
}

/** Show the output in an element with the role "log", so that screen readers announce only what is appended. */
function updateLog(log, { output, isFullScreen }) {
  const text = stripControls(output), shown = log.textContent;
  if (text === shown) return;
  const isAppended = !isFullScreen && text.startsWith(shown);
  log.setAttribute("aria-live", isAppended ? "polite" : "off");
  if (isAppended) log.append(text.slice(shown.length));
  else log.textContent = text;
}

/** The output above a native input, for front ends without xterm.js. */
class PlainScreen {
  editsLine = true;

  constructor(host, input) {
    this.input = input;
    this.log = createElement("pre", "", {}, { role: "log" });
    this.prompt = createElement("span", "");
    this.field = createElement("input", "", { spellcheck: false, autocapitalize: "off", autocomplete: "off" });
    const row = createElement("div", "hasim-terminal-line");
    row.append(this.prompt, this.field);
    this.box = createElement("div", "hasim-terminal-plain");
    this.box.append(this.log, row);
    host.append(this.box);
    for (const type of ["input", "keyup", "click"]) this.field.addEventListener(type, () => this.readLine());
    this.box.addEventListener("click", () => { if (!this.hasSelection()) this.field.focus({ preventScroll: true }); });
  }

  readLine() { this.input.setLine(this.field.value, this.field.selectionStart); }

  draw(display) {
    const { box, field, input } = this, isAtBottom = box.scrollTop + box.clientHeight >= box.scrollHeight - 2;
    updateLog(this.log, display);
    this.prompt.textContent = stripControls(display.prompt);
    const type = input.state.echo === false ? "password" : "text";
    if (field.type !== type) field.type = type;
    if (field.value !== input.line) {
      field.value = input.line;
      field.setSelectionRange(input.cursor, input.cursor);
    }
    if (display.isFullScreen && !this.wasFullScreen) box.scrollTop = 0;
    else if (!display.isFullScreen && (isAtBottom || this.wasFullScreen)) this.scrollToBottom();
    this.wasFullScreen = display.isFullScreen;
  }

  hasSelection() { return this.field.selectionStart !== this.field.selectionEnd || String(getSelection()) !== ""; }
  scrollLines(count) { this.box.scrollTop += count * this.field.offsetHeight; }
  scrollPages(count) { this.box.scrollTop += count * this.box.clientHeight; }
  scrollToBottom() { this.box.scrollTop = this.box.scrollHeight; }
  fit() { if (!this.wasFullScreen) this.scrollToBottom(); }
  dispose() {}
}

const VI_PREFIXES = /^([1-9]\d*)?[dygZ]?$/;
const VI_ALIASES = { ArrowLeft: "h", Backspace: "h", ArrowDown: "j", ArrowUp: "k", ArrowRight: "l", " ": "l", Enter: "+", Home: "0", End: "$", Delete: "x" };

/**
 * Apply a command of vi's normal mode, such as "3dd", to `{text, cursor, register}`. The register holds whole lines.
 * Return the changed fields, with `isInserting` if the command starts insert mode, or null if the command is unknown.
 */
export function runViCommand(keys, { text, cursor, register = [] }) {
  const [, digits, command] = keys.match(/^([1-9]\d*)?(.*)$/), count = Number(digits ?? 1);
  const ending = text.endsWith("\n") ? "\n" : "", lines = text.slice(0, text.length - ending.length).split("\n");
  const before = text.slice(0, Math.min(cursor, text.length - ending.length)).split("\n");
  const row = before.length - 1, line = lines[row], column = Math.min(before[row].length, Math.max(0, line.length - 1));
  const clamp = (value, max) => Math.max(0, Math.min(value, max));
  /** Return the state with the cursor at a position, which defaults to the first character that is not blank. */
  function go(wantedRow, wantedColumn, isInserting = false) {
    const target = clamp(wantedRow, lines.length - 1), content = lines[target] ?? "";
    const offset = clamp(wantedColumn ?? content.search(/\S|$/), content.length - (isInserting ? 0 : 1));
    const start = lines.slice(0, target).reduce((sum, each) => sum + each.length + 1, 0);
    return { text: lines.length ? lines.join("\n") + ending : "", cursor: start + offset, isInserting };
  }
  const splice = (start, length, ...added) => { lines.splice(start, length, ...added); return start; };
  const commands = {
    h: () => go(row, column - count), l: () => go(row, column + count), k: () => go(row - count, column), j: () => go(row + count, column),
    0: () => go(row, 0), "^": () => go(row), $: () => go(row, Infinity), "+": () => go(row + count),
    gg: () => go(count - 1), G: () => go(digits ? count - 1 : Infinity),
    i: () => go(row, column, true), a: () => go(row, column + 1, true), I: () => go(row, null, true), A: () => go(row, Infinity, true),
    o: () => go(splice(row + 1, 0, ""), 0, true), O: () => go(splice(row, 0, ""), 0, true),
    x: () => go(splice(row, 1, line.slice(0, column) + line.slice(column + count)), column),
    D: () => go(splice(row, 1, line.slice(0, column)), column),
    dd: () => ({ register: lines.splice(row, count), ...go(row) }), yy: () => ({ register: lines.slice(row, row + count) }),
    p: () => (register.length ? go(splice(row + 1, 0, ...register)) : {}), P: () => (register.length ? go(splice(row, 0, ...register)) : {}),
  };
  return Object.hasOwn(commands, command) ? commands[command]() : null;
}

/** Add a CodeMirror editor to `parent`, or a textarea if CodeMirror is unavailable. `write` replaces its text and moves its cursor. */
function createTextField(modules, parent, text, label, onChange) {
  if (!modules) {
    const area = createElement("textarea", "", { value: text, spellcheck: false }, { "aria-label": label });
    area.addEventListener("input", () => onChange(area.value));
    area.setSelectionRange(0, 0);
    parent.append(area);
    function write({ text: value, cursor }) {
      if (value !== area.value) onChange(Object.assign(area, { value }).value);
      area.setSelectionRange(cursor, cursor);
      const lineHeight = area.scrollHeight / Math.max(1, value.split("\n").length), top = lineHeight * (value.slice(0, cursor).split("\n").length - 1);
      area.scrollTop = Math.min(top, Math.max(area.scrollTop, top + lineHeight - area.clientHeight));
    }
    return { read: () => ({ text: area.value, cursor: area.selectionStart }), write, focus: () => area.focus({ preventScroll: true }), destroy() {} };
  }
  const [{ EditorView, keymap, lineNumbers }, { history, historyKeymap, standardKeymap, insertNewline }] = modules;
  const extensions = [
    lineNumbers(), history(), EditorView.lineWrapping,
    keymap.of([{ key: "Enter", run: insertNewline }, ...standardKeymap, ...historyKeymap]),
    EditorView.contentAttributes.of({ "aria-label": label, tabindex: "0" }),
    EditorView.updateListener.of((update) => { if (update.docChanged) onChange(update.state.doc.toString()); }),
  ];
  const view = new EditorView({ doc: text, parent, extensions });
  const read = () => ({ text: view.state.doc.toString(), cursor: view.state.selection.main.head });
  const write = ({ text: insert, cursor }) => view.dispatch({
    changes: insert === read().text ? [] : { from: 0, to: view.state.doc.length, insert }, selection: { anchor: cursor }, scrollIntoView: true,
  });
  return { read, write, focus: () => view.focus(), destroy: () => view.destroy() };
}

/** The unsaved text of an editor, which survives a reload if the browser allows storage. */
const drafts = {
  get(key) { try { return sessionStorage.getItem(key); } catch { return null; } },
  set(key, text) { try { sessionStorage.setItem(key, text); } catch {} },
  remove(key) { try { sessionStorage.removeItem(key); } catch {} },
};

/** A text field with buttons. If it is modal, it has vi's normal mode, insert mode and command line. */
class Editor {
  constructor(parent, input, labels, modules) {
    const { title, text, key, is_modal: isModal } = input.state;
    Object.assign(this, { input, labels, key, original: text, text: drafts.get(key) ?? text, isModal, pendingKeys: "", undoStack: [] });
    this.node = createElement("div", "hasim-editor");
    const body = createElement("div", "hasim-editor-text"), footer = createElement("div", "hasim-editor-footer");
    this.error = createElement("pre", "hasim-editor-error", { tabIndex: 0, hidden: true }, { role: "alert" });
    this.command = createElement("input", "hasim-editor-command", { spellcheck: false, autocomplete: "off" }, { "aria-label": labels.editor_command });
    this.hint = createElement("span", "hasim-editor-hint", {}, { role: "status" });
    const buttons = ["save", "cancel"].map((name) =>
      createElement("button", `hasim-editor-${name}`, { type: "button", textContent: labels[name], onclick: () => this[name]() }));
    footer.append(this.command, this.hint, ...buttons);
    this.node.append(body, this.error, footer);
    parent.append(this.node);
    this.field = createTextField(modules, body, this.text, title, (changed) => {
      this.text = changed;
      drafts.set(key, changed);
    });
    body.addEventListener("focusin", () => { if (this.mode === "command") this.setMode("normal"); });
    this.node.addEventListener("keydown", (event) => this.onKey(event, body.contains(event.target)), { capture: true });
    this.setMode(isModal ? "normal" : "insert");
  }

  setMode(mode, hint = this.labels[this.isModal ? `editor_${mode}` : "editor_keys"]) {
    [this.mode, this.node.dataset.mode, this.pendingKeys, this.hint.textContent] = [mode, mode, "", hint];
    if (mode !== "command" && document.activeElement === this.command) this.focus();
    Object.assign(this.command, { hidden: mode !== "command", value: ":" });
    if (mode === "command") this.command.focus({ preventScroll: true });
  }

  onKey(event, isInText) {
    if (event.isComposing || ["Shift", "Control", "Alt", "Meta", "AltGraph", "CapsLock"].includes(event.key)) return;
    const key = getKeyName(event), viKey = VI_ALIASES[event.key] ?? event.key;
    const isShortcut = event.metaKey || (event.ctrlKey && !event.altKey); // AltGr is reported as Ctrl+Alt
    if (["Ctrl+s", "Meta+s", "Ctrl+o"].includes(key)) this.save();
    else if (key === "Escape") this.escape();
    else if (event.target === this.command && key === "Enter") this.runCommand(this.command.value.trim());
    else if (isInText && this.mode === "normal" && viKey.length === 1 && !isShortcut) this.pressNormalKey(viKey);
    else return;
    consume(event);
  }

  /** Return to normal mode. As in vi, leaving insert mode puts the cursor on the last inserted character. */
  escape() {
    if (!this.isModal) return;
    const { text, cursor } = this.field.read();
    if (this.mode === "insert" && cursor && text[cursor - 1] !== "\n") this.field.write({ text, cursor: cursor - 1 });
    this.setMode("normal");
  }

  pressNormalKey(key) {
    const keys = this.pendingKeys + key, before = this.field.read();
    this.setMode(key === ":" ? "command" : "normal");
    if (key === ":") return;
    if (VI_PREFIXES.test(keys)) this.pendingKeys = keys;
    else if (keys === "ZZ") this.save();
    else if (keys === "u") this.field.write(this.undoStack.pop() ?? before);
    else this.applyViCommand(keys, before);
  }

  applyViCommand(keys, before) {
    const result = runViCommand(keys, { ...before, register: this.register });
    if (!result) return this.setMode("normal", this.labels.editor_unknown);
    const after = { ...before, register: this.register, ...result };
    if (after.isInserting || after.text !== before.text) this.undoStack.push(before);
    this.register = after.register;
    this.field.write(after);
    if (after.isInserting) this.setMode("insert");
  }

  runCommand(command) {
    this.setMode("normal");
    if (/^:(wq?|x)!?$/.test(command)) this.save();
    else if (command === ":q!" || (command === ":q" && this.text === this.original)) this.cancel();
    else if (/^:[1-9]\d*$/.test(command)) this.applyViCommand(`${command.slice(1)}G`, this.field.read());
    else if (command.length > 1) this.hint.textContent = command === ":q" ? this.labels.editor_unsaved : this.labels.editor_unknown;
  }

  save() { this.input.enqueue({ type: "save", text: this.text }, { first: true }); }
  cancel() { this.input.enqueue({ type: "cancel" }, { first: true }); }
  focus() { this.field.focus(); }

  showError(error) {
    const text = stripControls(error).trimEnd();
    if (this.error.textContent !== text) Object.assign(this.error, { textContent: text, hidden: !text });
  }

  dispose() {
    this.field.destroy();
    this.node.remove();
  }
}

/** One view of the widget: the tabs of the nodes above the screen or the editor. */
class Pane {
  constructor(model, el, input) {
    const labels = model.get("labels");
    Object.assign(this, { model, el, input, labels, screen: null, editor: null });
    el.classList.add("hasim-terminal");
    el.dataset.lmSuppressShortcuts = "true";
    el.tabIndex = -1;
    el.setAttribute("role", "group");
    const nodes = createElement("div", "hasim-terminal-nodes", {}, { role: "group", "aria-label": labels.node });
    this.tabs = model.get("nodes").map((node) => createElement("button", "hasim-terminal-node",
      { type: "button", textContent: node, onclick: () => this.selectNode(node) }));
    nodes.append(...this.tabs);
    this.hint = createElement("span", "hasim-terminal-hint");
    const close = createElement("button", "hasim-terminal-close",
      { type: "button", title: labels.close, textContent: "×", onclick: () => input.enqueue({ type: "close" }, { first: true }) }, { "aria-label": labels.close });
    const header = createElement("div", "hasim-terminal-header");
    header.append(nodes, this.hint, close);
    this.host = createElement("div", "hasim-terminal-screen");
    this.body = createElement("div", "hasim-terminal-body");
    this.body.append(this.host);
    this.exit = createElement("span", "", { tabIndex: -1 });
    el.append(header, this.body, this.exit);

    this.host.addEventListener("keydown", (event) => this.onKey(event), { capture: true });
    this.host.addEventListener("paste", (event) => this.onPaste(event), { capture: true });
    el.addEventListener("keydown", (event) => this.onPaneKey(event));
    this.draw = this.draw.bind(this);
    input.addEventListener("change", this.draw);
    this.resizeObserver = new ResizeObserver(() => this.onResize());
    this.resizeObserver.observe(this.host);
    this.draw();
  }

  /** Load the components when the pane is first shown, because xterm.js cannot measure hidden text. */
  async onResize() {
    if (!this.host.offsetWidth) return;
    this.loading ??= loadShared("@codemirror/view", "@codemirror/commands")
      .then(async (modules) => [await XtermScreen.create(this.host, this.input), modules]);
    const [screen, editorModules] = await this.loading;
    if (this.isDisposed) return screen?.dispose();
    this.editorModules = editorModules;
    this.screen ??= screen ?? new PlainScreen(this.host, this.input);
    this.screen.field.classList.add("hasim-terminal-input");
    this.screen.field.setAttribute("aria-description", this.labels.keys);
    this.screen.field.removeAttribute("aria-describedby"); // describes the keys of JupyterLab's own terminal
    if (this.host.offsetWidth) this.screen.fit();
    this.draw();
  }

  draw() {
    const { el, input, labels, screen } = this, { state } = input;
    const hint = { editor: state.title, running: labels.running_keys }[state.mode] ?? labels.keys;
    if (this.hint.title !== hint) Object.assign(this.hint, { textContent: hint, title: hint });
    for (const tab of this.tabs) tab.setAttribute("aria-pressed", tab.textContent === state.node);
    el.setAttribute("aria-label", state.label);
    if (!screen) return;
    screen.field.setAttribute("aria-label", state.label);
    this.updateEditor();
    screen.draw(input.getDisplay());
    el.dataset.hasimMode = input.sent ? "busy" : state.mode;
    if (this.model.get("wants_focus") && el.offsetParent) {
      this.model.set("wants_focus", false);
      this.model.save_changes();
      if (!el.closest(".hasim-terminals")?.matches(":focus-within")) this.focus(); // the user may already have focused a pane
    }
  }

  selectNode(node) {
    if (node !== this.input.state.node || this.input.isBusy) this.input.select(node);
    this.focus();
  }

  updateEditor() {
    const { state } = this.input;
    if (this.editor?.key !== state.key) {
      const hadFocus = this.body.contains(document.activeElement);
      if (this.editor && this.editorNode === state.node) drafts.remove(this.editor.key);
      this.editor?.dispose();
      this.editor = state.key ? new Editor(this.body, this.input, this.labels, this.editorModules) : null;
      this.editorNode = state.node;
      this.host.inert = this.editor !== null;
      if (hadFocus) this.focus();
    }
    this.editor?.showError(state.error);
  }

  focus() {
    if (this.editor) this.editor.focus();
    else this.screen?.field.focus({ preventScroll: true });
  }

  onKey(event) {
    if (event.isComposing || event.keyCode === 229) return; // Enter confirms IME input instead of running the line
    const key = getKeyName(event), { input, screen } = this;
    if (key === "Shift+Tab") return event.stopPropagation(); // xterm.js would trap the focus
    if (key === "Ctrl+c" && screen.hasSelection()) return;
    if (key === "Escape") this.el.focus({ preventScroll: true });
    else if (event.key in PAGE_KEYS) screen.scrollPages(PAGE_KEYS[event.key]);
    else if (key in SCROLL_KEYS && input.state.mode === "running" && !input.sent) screen.scrollLines(SCROLL_KEYS[key]);
    else if (key in SHELL_KEYS || (!screen.editsLine && (key in MOVE_KEYS || key in DELETE_KEYS))) {
      screen.readLine?.();
      if (!screen.wasFullScreen) screen.scrollToBottom();
      input.press(key);
      if (key === "Enter" && !screen.editsLine) screen.field.value = ""; // xterm.js leaves some typed characters there
    } else return;
    consume(event);
  }

  /** After Escape, the pane itself has the focus: Tab moves to the next control, and Enter returns to the terminal. */
  onPaneKey(event) {
    event.stopPropagation();
    if (event.target !== this.el) return;
    if (getKeyName(event) === "Tab") this.exit.focus({ preventScroll: true });
    if (event.key === "Enter") {
      event.preventDefault();
      this.focus();
    }
  }

  onPaste(event) {
    const text = event.clipboardData.getData("text/plain");
    if (this.screen.editsLine && !/[\r\n]/.test(text)) return;
    consume(event);
    this.screen.readLine?.();
    this.screen.scrollToBottom();
    this.input.insert(text);
  }

  dispose() {
    this.isDisposed = true;
    this.resizeObserver.disconnect();
    this.input.removeEventListener("change", this.draw);
    this.editor?.dispose();
    this.screen?.dispose();
  }
}

export default () => {
  let input;
  return {
    initialize({ model }) {
      input = new TerminalInput(model);
      for (const name of ["text", "state", "reply", "wants_focus"]) model.on(`change:${name}`, () => input.receive());
    },
    render({ model, el }) {
      const pane = new Pane(model, el, input);
      return () => pane.dispose();
    },
  };
};
