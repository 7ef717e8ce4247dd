import { createBox, createButton, createElement } from "../../dom";
import type { TerminalLabels, TerminalState } from "../../generated/messages";
import { getDraft, setDraft } from "./drafts";
import type { TerminalInput } from "./input";
import { consume, getKeyName } from "./keys";
import { stripControls } from "./text";
import type { CreateTextField, EditedText, TextField } from "./text_field";
import { findMatch, runViCommand, VI_ALIASES, VI_PATTERN, VI_PREFIXES } from "./vi";

type Mode = "normal" | "insert" | "command" | "blocked" | "confirm" | "filename";

const MODIFIER_KEYS = ["Shift", "Control", "Alt", "Meta", "AltGraph", "CapsLock"];
const ESCAPE_KEYS = ["Escape", "Ctrl+c", "Ctrl+["];
/** Shortcuts that keep their usual meaning: pasting, zooming, moving the cursor, and switching the input method. */
const BROWSER_KEYS = /^(Ctrl|Meta)\+(Shift\+)?[-+=0v ]$|^Meta\+[ac]$|\+(Arrow\w+|Home|End|Insert)$/;
const UNDO_KEYS = /^(Ctrl|Meta)\+(Shift\+)?z$/;

const endLastLine = (text: string): string => (text && !text.endsWith("\n") ? `${text}\n` : text);

/** Return whether a key is a command. AltGr, which is reported as Ctrl+Alt, and a Mac's Option key type symbols. */
function isShortcut({ metaKey, ctrlKey, altKey, key }: KeyboardEvent): boolean {
  return metaKey || (altKey ? /^[a-z\d]+$/i.test(key) && key !== "Dead" : ctrlKey);
}

/** A text field with buttons. It has the keys of vi if it is modal, and otherwise those of nano. */
export class Editor {
  /** The state of the terminal when the editor was opened. */
  readonly initial: Partial<TerminalState>;
  private readonly root = createBox("hasim-editor");
  private readonly body = createBox("hasim-editor-text");
  private readonly error = Object.assign(createElement("pre", "hasim-editor-error"), { tabIndex: 0, hidden: true });
  private readonly command = Object.assign(createElement("input", "hasim-editor-command"), {
    spellcheck: false,
    autocomplete: "off",
  });
  private readonly hint = createElement("span", "hasim-editor-hint");
  private readonly undoStack: EditedText[] = [];
  private field: TextField;
  private text: string;
  private mode: Mode = "normal";
  private pendingKeys = "";
  private register: string[] = [];
  private lastKey = "";
  private cutText = "";
  /** Whether nano exits after its question for the file name. */
  private isExiting = false;
  private isWriting = false;
  /** The text to restore after an input method has typed outside insert mode, which cannot be prevented. */
  private beforeComposition: EditedText | null = null;
  private lastSearch = { pattern: "", isForward: true };

  constructor(
    parent: HTMLElement,
    readonly key: string,
    private readonly input: TerminalInput,
    private readonly labels: Partial<TerminalLabels>,
    createField: CreateTextField,
  ) {
    this.initial = input.state;
    this.text = getDraft(key) ?? this.initial.text ?? "";
    this.error.setAttribute("role", "alert");
    this.hint.setAttribute("role", "status");
    this.hint.tabIndex = -1;
    this.command.setAttribute("aria-label", labels.editor_command ?? "");
    const save = createButton("hasim-editor-save", labels.save ?? "", () => this.save());
    const cancel = createButton("hasim-editor-cancel", labels.cancel ?? "", () => this.cancel());
    this.root.append(this.body, this.error, createBox("hasim-editor-footer", this.command, this.hint, save, cancel));
    parent.append(this.root);
    this.field = this.addField(createField);
    this.body.addEventListener("focusin", () => {
      if (this.mode === "command") this.setMode("normal");
      else if (this.isAsking) this.setMode("insert");
    });
    this.guardText();
    this.root.addEventListener("keydown", (event) => this.onKey(event), { capture: true });
    this.setMode(this.initial.is_modal ? "normal" : "insert");
  }

  private get isAsking(): boolean {
    return this.mode === "confirm" || this.mode === "filename";
  }

  /** The text of the last write that the kernel has not answered. */
  private get pendingText(): string | undefined {
    return this.input.requests.pending.flatMap((request) => (request.type === "write" ? [request.text] : [])).at(-1);
  }

  private get isModified(): boolean {
    return endLastLine(this.text) !== endLastLine(this.pendingText ?? this.input.state.saved_text ?? "");
  }

  /** Handle the changes that do not arrive as keys. */
  private guardText(): void {
    const listen = (type: string, listener: (event: Event) => void) => this.body.addEventListener(type, listener, true);
    listen("cut", (event) => {
      if (!this.field.hasSelection()) consume(event); // CodeMirror would cut the line
    });
    listen("paste", () => {
      if (this.mode !== "insert") this.undoStack.push(this.field.read());
    });
    listen("beforeinput", (event) => {
      if (this.mode === "insert" || (event as InputEvent).inputType !== "insertText") return;
      consume(event);
      this.setMode(this.mode, this.labels.editor_ime);
    });
    listen("compositionstart", () => {
      if (this.mode === "insert") return;
      this.beforeComposition ??= this.field.read();
      this.setMode(this.mode, this.labels.editor_ime);
    });
    listen("compositionend", () => setTimeout(() => this.discardComposition()));
  }

  private discardComposition(): void {
    if (this.beforeComposition) this.field.write(this.beforeComposition);
    this.beforeComposition = null;
  }

  private addField(createField: CreateTextField): TextField {
    return createField(this.body, this.text, this.initial.title ?? "", (text) => {
      if (this.beforeComposition) return;
      this.text = text;
      setDraft(this.key, text);
      this.input.flush();
    });
  }

  /** Switch to another kind of field, keeping the text, the cursor and the focus. */
  replaceField(createField: CreateTextField): void {
    const edited = this.field.read();
    const hadFocus = this.body.contains(document.activeElement);
    this.field.dispose();
    this.field = this.addField(createField);
    this.field.write(edited);
    if (hadFocus) this.focus();
  }

  /** Show the kernel's error message, and the changes made in another view. */
  draw(): void {
    const error = stripControls(this.input.state.error ?? "").trimEnd();
    if (this.error.textContent !== error) Object.assign(this.error, { textContent: error, hidden: !error });
    if (this.isWriting && this.pendingText === undefined) {
      this.isWriting = false;
      const outcome = this.labels[this.input.state.is_deferred ? "editor_deferred" : "editor_written"];
      if (!this.isModified) this.hint.textContent = `${outcome} ${this.getHint()}`;
    }
    const text = getDraft(this.key) ?? this.text;
    if (text !== this.text) this.field.write({ text, cursor: Math.min(this.field.read().cursor, text.length) });
  }

  private getHint(): string {
    if (this.mode === "filename") return `${this.labels.editor_filename} ${this.initial.title}`;
    return this.labels[`editor_${this.initial.is_modal || this.isAsking ? this.mode : "keys"}`] ?? "";
  }

  private setMode(mode: Mode, hint?: string): void {
    this.mode = this.root.dataset.mode = mode;
    this.pendingKeys = "";
    const text = hint ?? this.getHint();
    if (this.hint.textContent !== text) this.hint.textContent = text;
    // An input method is inactive while the focus is not in a field, so Y and N arrive as keys.
    if (this.isAsking) this.hint.focus({ preventScroll: true });
    else if (mode !== "command" && [this.command, this.hint].some((each) => each.matches(":focus"))) this.focus();
    Object.assign(this.command, { hidden: mode !== "command", value: "" });
    if (mode === "command") this.command.focus({ preventScroll: true });
  }

  private onKey(event: KeyboardEvent): void {
    if (event.isComposing || event.keyCode === 229 || MODIFIER_KEYS.includes(event.key)) return;
    this.discardComposition();
    const key = getKeyName(event);
    if (this.handleKey(key, event)) consume(event);
    this.lastKey = key;
  }

  /** Apply a key. Return false to leave it to the field or the browser. */
  private handleKey(key: string, event: KeyboardEvent): boolean {
    if (event.target instanceof HTMLButtonElement && ["Enter", " ", "Tab"].includes(key)) return false;
    if (this.isAsking) return this.answer(key);
    if (["Ctrl+c", "Meta+x"].includes(key) && this.field.hasSelection()) return false;
    if (key === "Ctrl+s" || key === "Meta+s") this.write();
    else if (this.initial.is_modal && ESCAPE_KEYS.includes(key)) this.escape();
    else if (this.mode === "command") {
      if (key !== "Enter") return false;
      this.runCommand(this.command.value);
    } else if (!this.initial.is_modal && this.pressNanoKey(key)) return true;
    else if (isShortcut(event)) return this.filterShortcut(key);
    else if (this.mode === "insert") {
      this.setMode("insert");
      if (key !== "Tab") return false;
      this.insert("\t");
    } else {
      const viKey = VI_ALIASES[event.key] ?? event.key;
      if (viKey.length !== 1) return false;
      if (this.mode === "normal" || viKey === ":") this.pressNormalKey(viKey);
    }
    return true;
  }

  /** Reject a shortcut unless it is known to be safe. Return whether it was rejected. */
  private filterShortcut(key: string): boolean {
    if (BROWSER_KEYS.test(key) || key === "Ctrl+a") return false;
    if (this.mode === "insert" && /\+(Backspace|Delete)$/.test(key)) return false;
    if (UNDO_KEYS.test(key)) {
      this.setMode(this.mode, this.labels.editor_undo);
      return false;
    }
    this.reject(key.replace(/\+.$/, (letter) => letter.toUpperCase()));
    return true;
  }

  /** Report unsupported keys. vi then waits for Escape, because the rest of "cwnode2" would run as other commands. */
  private reject(keys: string): void {
    if (this.initial.is_modal) this.setMode("blocked");
    this.hint.textContent = `${keys}: ${this.labels.editor_unknown_key} ${this.getHint()}`;
  }

  private insert(added: string): void {
    const { text, cursor } = this.field.read();
    this.field.write({ text: text.slice(0, cursor) + added + text.slice(cursor), cursor: cursor + added.length });
  }

  /** Apply one of nano's shortcuts. Return false for any other key. */
  private pressNanoKey(key: string): boolean {
    const { text, cursor } = this.field.read();
    const start = text.slice(0, cursor).lastIndexOf("\n") + 1;
    const end = `${text}\n`.indexOf("\n", cursor);
    if (key === "Ctrl+x" || key === "F2") {
      this.isExiting = true;
      if (this.isModified) this.setMode("confirm");
      else this.cancel();
    } else if (key === "Ctrl+o" || key === "F3") {
      this.isExiting = false;
      this.setMode("filename");
    } else if (key === "Ctrl+c") {
      const row = text.slice(0, cursor).split("\n").length;
      this.setMode("insert", `${this.labels.editor_position} ${row}, ${cursor - start + 1} (${this.getHint()})`);
    } else if (key === "Ctrl+k" && !this.field.hasSelection()) {
      this.cutText = (this.lastKey === key ? this.cutText : "") + endLastLine(text.slice(start, end + 1));
      this.field.write({ text: text.slice(0, start) + text.slice(end + 1), cursor: start });
    } else if (key === "Ctrl+u") this.insert(this.cutText);
    else if (key === "Ctrl+a") this.field.write({ text, cursor: start });
    else if (key === "Ctrl+e") this.field.write({ text, cursor: end });
    else if (key === "Escape") this.reject("Esc");
    else return false;
    return true;
  }

  /** Answer nano's question. Return false for the keys that move the focus. */
  private answer(key: string): boolean {
    const answer = key.replace("Shift+", "");
    if (ESCAPE_KEYS.includes(key)) this.setMode("insert");
    else if (this.mode === "confirm" && answer === "y") this.setMode("filename");
    else if (this.mode === "confirm" && answer === "n") this.cancel();
    else if (this.mode === "filename" && answer === "Enter") {
      this.setMode("insert");
      if (this.isExiting) this.save();
      else this.write();
    }
    return answer !== "Tab";
  }

  /** Return to normal mode. As in vi, leaving insert mode puts the cursor on the last inserted character. */
  private escape(): void {
    const { text, cursor } = this.field.read();
    if (this.mode === "insert" && cursor && text[cursor - 1] !== "\n") this.field.write({ text, cursor: cursor - 1 });
    this.setMode("normal");
  }

  private pressNormalKey(key: string): void {
    const keys = this.pendingKeys + key;
    const before = this.field.read();
    this.setMode(":/?".includes(key) ? "command" : "normal");
    if (this.mode === "command") this.command.value = key;
    else if (keys === "n" || keys === "N") this.search(keys === "N");
    else if (VI_PREFIXES.test(keys)) this.pendingKeys = keys;
    else if (keys === "ZZ") this.save();
    else if (keys === "ZQ") this.cancel();
    else if (keys === "u") this.field.write(this.undoStack.pop() ?? before);
    else this.applyViCommand(keys, before);
  }

  private applyViCommand(keys: string, before: EditedText): void {
    const result = runViCommand(keys, { ...before, register: this.register });
    if (!result) {
      this.reject(keys);
      return;
    }
    const after = { ...before, register: this.register, ...result };
    if (after.isInserting || after.text !== before.text) this.undoStack.push(before);
    this.register = after.register;
    this.field.write(after);
    if (after.isInserting) this.setMode("insert");
  }

  private search(isReversed: boolean): void {
    const { pattern, isForward } = this.lastSearch;
    const edited = this.field.read();
    const cursor = VI_PATTERN.test(pattern) ? findMatch(pattern, isForward !== isReversed, edited) : null;
    if (cursor === null) this.setMode("normal", this.labels.editor_unknown);
    else if (cursor < 0) this.setMode("normal", `E486: Pattern not found: ${pattern}`);
    else this.field.write({ ...edited, cursor });
  }

  private runCommand(line: string): void {
    const command = line.normalize("NFKC").trim(); // an input method types full-width letters
    this.setMode("normal");
    if (/^[/?]/.test(line)) {
      this.lastSearch = { pattern: line.slice(1) || this.lastSearch.pattern, isForward: line[0] === "/" };
      this.search(false);
    } else if (/^:(w|write|wa|wall)!?$/.test(command)) this.write();
    else if (/^:(wq|x)(a|all)?!?$/.test(command)) this.save();
    else if (/^:(q|quit|qa|qall)!?$/.test(command)) {
      if (this.isModified && !command.endsWith("!")) this.setMode("normal", this.labels.editor_unsaved);
      else this.cancel();
    } else if (/^:[1-9]\d*$/.test(command)) this.applyViCommand(`${command.slice(1)}G`, this.field.read());
    else if (command.length > 1) this.setMode("normal", this.labels.editor_unknown);
  }

  private send(type: "save" | "write", text: string): void {
    this.input.requests.remove((request) => request.type === "write"); // it would run after this newer request
    this.input.enqueue({ type, text }, { first: true });
  }

  private write(): void {
    this.isWriting = true;
    this.send("write", this.text);
  }

  private save(): void {
    this.send("save", this.text);
  }

  /** Close the editor. An unanswered write may still fail, and then the editor must stay open. */
  private cancel(): void {
    if (this.pendingText !== undefined) this.send("save", this.pendingText);
    else this.input.enqueue({ type: "cancel" }, { first: true });
  }

  focus(): void {
    this.field.focus();
  }

  dispose(): void {
    this.field.dispose();
    this.root.remove();
  }
}
