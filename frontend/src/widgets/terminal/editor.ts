import { createBox, createButton, createElement } from "../../dom";
import type { TerminalLabels, TerminalState } from "../../generated/messages";
import { getDraft, setDraft } from "./drafts";
import type { TerminalInput } from "./input";
import { consume, getKeyName } from "./keys";
import { stripControls } from "./text";
import type { CreateTextField, TextField, VimHost } from "./text_field";

/** "normal" is any mode of vi in which keys are commands. "confirm" and "filename" are the questions of nano. */
type Mode = "normal" | "insert" | "confirm" | "filename";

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

/** A text field with buttons. It has the keys of Vim if it is modal, and otherwise those of nano. */
export class Editor {
  /** The state of the terminal when the editor was opened. */
  readonly initial: Partial<TerminalState>;
  private readonly root = createBox("hasim-editor");
  private readonly body = createBox("hasim-editor-text");
  private readonly error = Object.assign(createElement("pre", "hasim-editor-error"), { tabIndex: 0, hidden: true });
  private readonly hint = createElement("span", "hasim-editor-hint");
  private readonly field: TextField;
  private text: string;
  private mode: Mode = "normal";
  private lastKey = "";
  private cutText = "";
  /** Whether nano exits after its question for the file name. */
  private isExiting = false;
  private isWriting = false;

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
    const save = createButton("hasim-editor-save", labels.save ?? "", () => this.save());
    const cancel = createButton("hasim-editor-cancel", labels.cancel ?? "", () => this.cancel());
    this.root.append(this.body, this.error, createBox("hasim-editor-footer", this.hint, save, cancel));
    parent.append(this.root);
    this.field = createField({
      parent: this.body,
      text: this.toFieldText(this.text),
      label: this.initial.title ?? "",
      onChange: (text) => this.onChange(text),
      vimHost: this.initial.is_modal ? this.createVimHost() : undefined,
    });
    this.body.addEventListener("focusin", () => {
      if (this.isAsking) this.setMode("insert");
    });
    const guardCut = (event: Event) => {
      const isInText = !(event.target instanceof HTMLInputElement);
      if (isInText && !this.field.hasSelection()) consume(event); // CodeMirror would cut the line
    };
    this.body.addEventListener("cut", guardCut, { capture: true });
    this.body.addEventListener("compositionstart", () => {
      if (this.mode === "normal") this.showHint(labels.editor_ime);
    });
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

  private createVimHost(): VimHost {
    return {
      write: () => this.write(),
      writeAndQuit: () => this.save(),
      quit: (isForced) => {
        if (this.isModified && !isForced) this.showHint(this.labels.editor_unsaved);
        else this.cancel();
      },
      reject: (command) => this.reject(command),
      onModeChange: (isInserting) => this.setMode(isInserting ? "insert" : "normal"),
    };
  }

  /** In vi, the last newline of a file ends the last line. CodeMirror would start another line after it. */
  private toFieldText(text: string): string {
    return this.initial.is_modal ? text.replace(/\n$/, "") : text;
  }

  private onChange(fieldText: string): void {
    this.text = fieldText;
    if (this.initial.is_modal && fieldText) this.text += "\n";
    setDraft(this.key, this.text);
    this.input.flush();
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
    const draft = getDraft(this.key) ?? this.text;
    if (draft === this.text) return;
    const text = this.toFieldText(draft);
    this.field.write({ text, cursor: Math.min(this.field.read().cursor, text.length) });
  }

  private getHint(): string {
    if (this.mode === "filename") return `${this.labels.editor_filename} ${this.initial.title}`;
    return this.labels[`editor_${this.initial.is_modal || this.isAsking ? this.mode : "keys"}`] ?? "";
  }

  private showHint(text = this.getHint()): void {
    if (this.hint.textContent !== text) this.hint.textContent = text;
  }

  private setMode(mode: Mode): void {
    this.mode = this.root.dataset.mode = mode;
    this.showHint();
    // An input method is inactive while the focus is not in a field, so Y and N arrive as keys.
    if (this.isAsking) this.hint.focus({ preventScroll: true });
    else if (this.hint.matches(":focus")) this.focus();
  }

  private onKey(event: KeyboardEvent): void {
    if (event.isComposing || event.keyCode === 229 || MODIFIER_KEYS.includes(event.key)) return;
    const key = getKeyName(event);
    if (this.handleKey(key, event)) consume(event);
    this.lastKey = key;
  }

  /** Apply a key. Return false to leave it to the field or the browser. */
  private handleKey(key: string, event: KeyboardEvent): boolean {
    if (event.target instanceof HTMLButtonElement && ["Enter", " ", "Tab"].includes(key)) return false;
    if (this.isAsking) return this.answer(key);
    this.showHint();
    if (key === "Ctrl+s" || key === "Meta+s") {
      this.write();
      return true;
    }
    if (this.initial.is_modal) return false;
    if (["Ctrl+c", "Meta+x"].includes(key) && this.field.hasSelection()) return false;
    return this.pressNanoKey(key) || (isShortcut(event) && this.filterShortcut(key));
  }

  /** Reject a shortcut in nano unless it is known to be safe. Return whether it was rejected. */
  private filterShortcut(key: string): boolean {
    if (BROWSER_KEYS.test(key) || /\+(Backspace|Delete)$/.test(key)) return false;
    if (UNDO_KEYS.test(key)) {
      this.showHint(this.labels.editor_undo);
      return false;
    }
    this.reject(key.replace(/\+.$/, (letter) => letter.toUpperCase()));
    return true;
  }

  private reject(keys: string): void {
    this.showHint(`${keys}: ${this.labels.editor_unknown_key} ${this.getHint()}`);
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
      this.showHint(`${this.labels.editor_position} ${row}, ${cursor - start + 1} (${this.getHint()})`);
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
