// JupyterLab's terminal widget, connected to a TerminalInput instead of a server.

import type { Terminal as TerminalService } from "@jupyterlab/services";
import type { Terminal } from "@jupyterlab/terminal";
import type { Widget } from "@lumino/widgets";
import type { Terminal as Xterm } from "@xterm/xterm";
import { findXterm } from "../../private_api";
import type { Display, TerminalInput } from "./input";
import { createLog, type Screen, updateLog } from "./screen";
import { expandTabs, stripControls } from "./text";

const CLEAR_SCREEN = "\x1b[H\x1b[2J\x1b[3J";
const SAVE_CURSOR = "\x1b7";
const RESTORE_CURSOR = "\x1b8";
const SHOW_CURSOR = "\x1b[?25h";
const HIDE_CURSOR = "\x1b[?25l";

/** A terminal widget that is not in the page yet. */
export interface LoadedXterm {
  widget: Terminal;
  term: Xterm;
  messages: typeof Widget.Msg;
}

/** Create a terminal widget, or return null if the page does not provide it. */
export async function loadXterm(input: TerminalInput): Promise<LoadedXterm | null> {
  try {
    const [{ Terminal }, { Signal }, { Widget }] = await Promise.all([
      import("@jupyterlab/terminal"),
      import("@lumino/signaling"),
      import("@lumino/widgets"),
    ]);
    // The widget uses only this part of a connection.
    const connection = {
      name: "",
      connectionStatus: "connected",
      isDisposed: false,
      send({ type, content }) {
        const text = String(content?.[0] ?? "");
        // Ignore escape sequences, which come from unbound keys.
        if (type === "stdin" && !text.startsWith("\x1b")) input.insert(text);
      },
    } as TerminalService.ITerminalConnection;
    for (const name of ["messageReceived", "disposed", "connectionStatusChanged"])
      Object.assign(connection, { [name]: new Signal(connection) });
    const widget = new Terminal(connection, { lineHeight: 1.1, scrollback: 20000, cursorBlink: false, autoFit: false });
    await widget.ready;
    const term = findXterm(widget);
    if (!term) return null;
    term.options.convertEol = true;
    return { widget, term, messages: Widget.Msg };
  } catch {
    return null;
  }
}

function disposeXterm({ widget, term, messages }: LoadedXterm): void {
  widget.processMessage(messages.AfterDetach);
  widget.node.remove();
  // xterm.js does not cancel the callbacks that it has scheduled, and they throw once it is disposed.
  term.write("", () => requestAnimationFrame(() => setTimeout(() => widget.dispose())));
}

export class XtermScreen implements Screen {
  /** Show a terminal in a visible element. Return null if it cannot be opened, for example without a graphics context. */
  static open(host: HTMLElement, xterm: LoadedXterm): XtermScreen | null {
    const { widget, term, messages } = xterm;
    try {
      const { fontFamily, fontSize } = getComputedStyle(host);
      widget.setOption("fontFamily", fontFamily);
      widget.setOption("fontSize", Number.parseFloat(fontSize));
      widget.setOption("theme", "inherit");
      host.append(widget.node);
      // Widget.attach and Widget.detach throw if the page has already removed the host.
      widget.processMessage(messages.AfterAttach);
      widget.processMessage(messages.UpdateRequest);
      if (term.textarea) return new XtermScreen(host, xterm, term.textarea);
    } catch (error) {
      console.warn("hasim could not open xterm.js.", error);
    }
    disposeXterm(xterm);
    return null;
  }

  private readonly term: Xterm;
  private readonly log = createLog("hasim-terminal-log");
  private display: Display | null = null;
  /** The text on the screen, if the cursor is at its end. */
  private written: string | null = null;
  /** The text above the line with the cursor. */
  private above: string | null = null;
  /** The escape sequence that would draw the current screen. */
  private drawn: string | null = null;
  private isWriting = false;
  private wasFullScreen = false;

  private constructor(
    private readonly host: HTMLElement,
    private readonly xterm: LoadedXterm,
    readonly field: HTMLTextAreaElement,
  ) {
    this.term = xterm.term;
    Object.assign(host, { xterm: this.term }); // a canvas has no text that tests could read
    host.append(this.log);
    field.removeAttribute("aria-describedby"); // describes the keys of JupyterLab's own terminal
    this.term.onResize(() => {
      this.written = this.above = this.drawn = null;
      if (this.display) this.draw(this.display);
    });
    this.applyTheme();
  }

  fit(): void {
    const { widget, messages } = this.xterm;
    widget.setOption("fontSize", Number.parseFloat(getComputedStyle(this.host).fontSize));
    // Left on, autoFit would shrink the screen to two columns whenever the page is hidden, as during a theme change.
    widget.setOption("autoFit", true);
    widget.processMessage(messages.UpdateRequest);
    widget.setOption("autoFit", false);
  }

  draw(display: Display): void {
    this.display = display;
    if (this.isWriting) return;
    const { output, prompt, line, cursor, isFullScreen } = display;
    const { term } = this;
    const before = expandTabs(stripControls(output + prompt + line.slice(0, cursor)));
    const after = line.slice(cursor);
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
    const data = isAppended ? before.slice(this.written?.length) : erase ? erase + lastLine : frame;
    this.above = isFullScreen ? null : above;
    this.isWriting = true;
    this.drawn = frame;
    this.written = after || isFullScreen ? null : before;
    updateLog(this.log, display);
    term.write(data, () => {
      this.isWriting = false;
      if (!this.display) return;
      if (isFullScreen) term.scrollToLine(firstRow);
      else if (!isAppended) term.scrollToBottom();
      this.draw(this.display);
    });
  }

  /** Return the sequence that erases the wrapped line with the cursor, or "" if its start has scrolled away. */
  private formatLineErasure(): string {
    const buffer = this.term.buffer.active;
    let row = buffer.cursorY;
    while (row >= 0 && buffer.getLine(buffer.baseY + row)?.isWrapped) row -= 1;
    return row < 0 ? "" : `\x1b[${row + 1}H\x1b[J`;
  }

  measure() {
    const heightPx = this.host.querySelector(".xterm-screen")?.clientHeight ?? 0;
    return { columns: this.term.cols, rowHeightPx: heightPx / this.term.rows };
  }

  /** Use the colors of the pane, which is dark even in a light theme. */
  private applyTheme(): void {
    const { color, backgroundColor } = getComputedStyle(this.host.closest(".hasim-terminal") ?? this.host);
    this.term.options.theme = {
      foreground: color,
      cursor: color,
      background: backgroundColor,
      cursorAccent: backgroundColor,
      selectionBackground: "#88888866",
    };
  }

  hasSelection(): boolean {
    return this.term.hasSelection();
  }

  scrollLines(count: number): void {
    this.term.scrollLines(count);
  }

  scrollPages(count: number): void {
    this.term.scrollPages(count);
  }

  scrollToBottom(): void {
    this.term.scrollToBottom();
  }

  dispose(): void {
    this.display = null;
    disposeXterm(this.xterm);
  }
}
