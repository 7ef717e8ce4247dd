// The state that the views of one terminal pane share. It does not use the DOM.

import type { TerminalMessage, TerminalReply, TerminalState } from "../../generated/messages";
import { type EditedLine, editLine, isEditingKey, mergeCompletion } from "./line_editing";
import { type Request, RequestQueue } from "./request_queue";
import { stripControls } from "./text";

/** The output, the prompt, and the visible line with the position of its cursor. */
export interface Display extends EditedLine {
  output: string;
  prompt: string;
  isFullScreen: boolean;
}

/** The traits that the kernel changes. Each is empty until it has arrived. */
export interface Update {
  text?: string | null;
  state?: Partial<TerminalState> | null;
  reply?: Partial<TerminalReply> | null;
}

export interface InputView {
  send(message: TerminalMessage): void;
  draw(): void;
}

const SHELL_KEYS: Record<string, (input: TerminalInput) => void> = {
  Enter: (input) => input.submit(),
  "Shift+Enter": (input) => input.submit(),
  Tab: (input) => input.enqueue({ type: "complete", line: input.line, cursor: input.cursor }),
  ArrowUp: (input) => input.recall(-1),
  ArrowDown: (input) => input.recall(1),
  "Ctrl+c": (input) => input.interrupt(),
  "Ctrl+d": (input) => (input.line ? input.press("Delete") : input.enqueue({ type: "eof" })),
  "Ctrl+l": (input) => input.enqueue({ type: "clear" }),
};

export function isShellKey(key: string): boolean {
  return key in SHELL_KEYS;
}

/** The line being typed and the requests that wait for the kernel. */
export class TerminalInput {
  line = "";
  cursor = 0;
  state: Partial<TerminalState> = {};
  readonly views = new Set<InputView>();
  readonly requests = new RequestQueue((message) => [...this.views].at(-1)?.send(message));
  private text = "";
  /** Input that is deferred until a pending completion returns. */
  private deferred: (() => void)[] = [];
  /** The position in the history while it is being browsed. */
  private recalled: { lines: string[]; index: number } | null = null;

  get isBusy(): boolean {
    return this.requests.pending.length > 0;
  }

  private get isCompleting(): boolean {
    return this.state.mode === "prompt" && this.requests.pending.some(({ type }) => type === "complete");
  }

  /** Add a view. It may follow a lost connection, so an unanswered request is repeated at once. */
  attach(view: InputView, update: Update): void {
    this.views.add(view);
    this.requests.transmit();
    this.receive(update);
  }

  detach(view: InputView): void {
    this.views.delete(view);
    if (!this.views.size) this.requests.stopRetrying();
  }

  /** Apply a change from the kernel, and send the next request. */
  receive({ text, state, reply }: Update): void {
    const previous = this.state;
    this.state = state ?? {};
    this.text = text ?? "";
    const answered = this.requests.acknowledge(reply?.id);
    if (answered?.type === "complete" && reply?.completion) {
      const { line, cursor } = mergeCompletion(this, answered, reply.completion);
      this.setLine(line, cursor);
    }
    const isPasswordAbandoned = previous.echo === false && this.state.echo !== false && !answered;
    if (this.state.mode === "closed" || isPasswordAbandoned) this.discard();
    while (this.deferred.length && !this.isCompleting) this.deferred.shift()?.();
    this.flush();
  }

  /** Send the next request, if possible, and redraw the views. */
  flush(): void {
    this.requests.sendNext(this.state.mode === "prompt");
    for (const view of [...this.views]) view.draw();
  }

  enqueue(request: Request, { first = false } = {}): void {
    this.requests.add(request, { first });
    this.flush();
  }

  private discard(): void {
    this.requests.remove(({ type }) => type !== "select");
    this.deferred = [];
    this.recalled = null;
    this.setLine("");
  }

  setLine(line: string, cursor = line.length): void {
    this.line = line;
    this.cursor = cursor;
  }

  /** Insert typed or pasted text. Complete lines are submitted together. */
  insert(text: string): void {
    if (this.state.mode === "closed") return;
    const clean = stripControls(text.replace(/\r\n?/g, "\n"));
    const end = clean.lastIndexOf("\n");
    if ((this.deferred.length || end >= 0) && this.deferWhileCompleting(() => this.insert(text))) return;
    const before = this.line.slice(0, this.cursor);
    const after = this.line.slice(this.cursor);
    if (end >= 0) {
      this.line = before + clean.slice(0, end);
      this.submit();
    }
    const typed = end >= 0 ? clean.slice(end + 1) : before + clean;
    this.setLine(typed + after, typed.length);
    this.flush();
  }

  private deferWhileCompleting(action: () => void): boolean {
    if (this.isCompleting) this.deferred.push(action);
    return this.isCompleting;
  }

  /** Apply an editing key or a shell key. */
  press(key: string): void {
    if (key !== "Ctrl+c" && this.deferWhileCompleting(() => this.press(key))) return;
    if (isEditingKey(key)) {
      const { line, cursor } = editLine(this, key);
      this.setLine(line, cursor);
    } else if (this.state.mode !== "closed") SHELL_KEYS[key](this);
    this.flush();
  }

  submit(): void {
    const text = this.line;
    this.recalled = null;
    this.setLine("");
    this.enqueue({ type: "submit", text });
  }

  interrupt(): void {
    const line = this.state.mode === "prompt" && this.state.echo ? this.line : "";
    this.discard();
    this.enqueue({ type: "interrupt", line });
  }

  select(node: string): void {
    this.requests.remove(() => true);
    this.discard();
    this.enqueue({ type: "select", node });
  }

  recall(step: number): void {
    if (this.state.echo === false) return;
    const lines = [...(this.state.history ?? []), ...this.listPendingLines().filter(Boolean), this.line];
    this.recalled ??= { lines, index: lines.length - 1 };
    const { lines: entries, index } = this.recalled;
    if (entries[index + step] === undefined) return;
    entries[index] = this.line;
    this.recalled.index += step;
    this.setLine(entries[index + step]);
  }

  private listPendingLines(): string[] {
    return this.requests.pending.flatMap((request) => (request.type === "submit" ? request.text.split("\n") : []));
  }

  getDisplay(): Display {
    const { mode, screen, prompt = "", echo = true } = this.state;
    if (typeof screen === "string")
      return { output: screen.trimEnd(), prompt: "", line: "", cursor: 0, isFullScreen: true };
    const pending = this.listPendingLines();
    const typedAhead = pending.map((line) => `${echo ? line : ""}\n`).join("");
    return {
      output: this.text + (pending.length ? prompt + typedAhead : ""),
      prompt: mode === "prompt" && !pending.length ? prompt : "",
      line: echo ? this.line : "",
      cursor: echo ? this.cursor : 0,
      isFullScreen: false,
    };
  }
}
