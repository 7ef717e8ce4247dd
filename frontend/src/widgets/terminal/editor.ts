import { createBox, createButton, createElement } from "../../dom";
import type { TerminalLabels, TerminalState } from "../../generated/messages";
import { getDraft, setDraft } from "./drafts";
import type { TerminalInput } from "./input";
import { consume, getKeyName } from "./keys";
import { stripControls } from "./text";
import type { CreateTextField, EditedText, TextField } from "./text_field";
import { findMatch, runViCommand, VI_ALIASES, VI_PATTERN, VI_PREFIXES } from "./vi";

type Mode = "normal" | "insert" | "command";

/** A text field with buttons. If it is modal, it has vi's normal mode, insert mode and command line. */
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
    this.command.setAttribute("aria-label", labels.editor_command ?? "");
    const save = createButton("hasim-editor-save", labels.save ?? "", () => this.save());
    const cancel = createButton("hasim-editor-cancel", labels.cancel ?? "", () => this.cancel());
    this.root.append(this.body, this.error, createBox("hasim-editor-footer", this.command, this.hint, save, cancel));
    parent.append(this.root);
    this.field = this.addField(createField);
    this.body.addEventListener("focusin", () => {
      if (this.mode === "command") this.setMode("normal");
    });
    this.root.addEventListener("keydown", (event) => this.onKey(event), { capture: true });
    this.setMode(this.initial.is_modal ? "normal" : "insert");
  }

  private addField(createField: CreateTextField): TextField {
    return createField(this.body, this.text, this.initial.title ?? "", (text) => {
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
    const text = getDraft(this.key) ?? this.text;
    if (text !== this.text) this.field.write({ text, cursor: Math.min(this.field.read().cursor, text.length) });
  }

  private setMode(mode: Mode, hint?: string): void {
    this.mode = this.root.dataset.mode = mode;
    this.pendingKeys = "";
    this.hint.textContent = hint ?? this.labels[`editor_${this.initial.is_modal ? mode : "keys"}`] ?? "";
    if (mode !== "command" && document.activeElement === this.command) this.focus();
    Object.assign(this.command, { hidden: mode !== "command", value: "" });
    if (mode === "command") this.command.focus({ preventScroll: true });
  }

  private onKey(event: KeyboardEvent): void {
    if (event.isComposing || ["Shift", "Control", "Alt", "Meta", "AltGraph", "CapsLock"].includes(event.key)) return;
    const key = getKeyName(event);
    const viKey = VI_ALIASES[event.key] ?? event.key;
    const isInText = event.composedPath().includes(this.body);
    const isShortcut = event.metaKey || (event.ctrlKey && !event.altKey); // AltGr is reported as Ctrl+Alt
    if (["Ctrl+s", "Meta+s", "Ctrl+o"].includes(key)) this.save();
    else if (key === "Escape") this.escape();
    else if (event.target === this.command && key === "Enter") this.runCommand(this.command.value);
    else if (isInText && this.mode === "normal" && viKey.length === 1 && !isShortcut) this.pressNormalKey(viKey);
    else return;
    consume(event);
  }

  /** Return to normal mode. As in vi, leaving insert mode puts the cursor on the last inserted character. */
  private escape(): void {
    if (!this.initial.is_modal) return;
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
    else if (keys === "u") this.field.write(this.undoStack.pop() ?? before);
    else this.applyViCommand(keys, before);
  }

  private applyViCommand(keys: string, before: EditedText): void {
    const result = runViCommand(keys, { ...before, register: this.register });
    if (!result) {
      this.setMode("normal", this.labels.editor_unknown);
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
    const command = line.trim();
    this.setMode("normal");
    if (/^[/?]/.test(line)) {
      this.lastSearch = { pattern: line.slice(1) || this.lastSearch.pattern, isForward: line[0] === "/" };
      this.search(false);
    } else if (/^:(wq?|x)!?$/.test(command)) this.save();
    else if (command === ":q!" || (command === ":q" && this.text === this.initial.text)) this.cancel();
    else if (/^:[1-9]\d*$/.test(command)) this.applyViCommand(`${command.slice(1)}G`, this.field.read());
    else if (command.length > 1)
      this.setMode("normal", command === ":q" ? this.labels.editor_unsaved : this.labels.editor_unknown);
  }

  private save(): void {
    this.input.enqueue({ type: "save", text: this.text }, { first: true });
  }

  private cancel(): void {
    this.input.enqueue({ type: "cancel" }, { first: true });
  }

  focus(): void {
    this.field.focus();
  }

  dispose(): void {
    this.field.dispose();
    this.root.remove();
  }
}
