import { createBox, createElement } from "../../dom";
import type { Display, TerminalInput } from "./input";
import { createLog, type Screen, updateLog } from "./screen";
import { stripControls } from "./text";

const CHARACTER_WIDTH_EM = 0.602;

/** The output above a native input. It is shown until xterm.js has loaded, and in front ends without xterm.js. */
export class PlainScreen implements Screen {
  readonly field = Object.assign(createElement("input", ""), {
    spellcheck: false,
    autocapitalize: "off",
    autocomplete: "off",
  });
  /** Whether an input method has unconfirmed text in the field. */
  isComposing = false;
  private readonly log = createLog("");
  private readonly prompt = createElement("span", "");
  private readonly box = createBox(
    "hasim-terminal-plain",
    this.log,
    createBox("hasim-terminal-line", this.prompt, this.field),
  );
  private wasFullScreen = false;

  constructor(
    host: HTMLElement,
    private readonly input: TerminalInput,
  ) {
    host.append(this.box);
    for (const type of ["input", "keyup", "click"])
      this.field.addEventListener(type, () => {
        this.readLine();
        input.flush();
      });
    this.field.addEventListener("compositionstart", () => {
      this.isComposing = true;
    });
    this.field.addEventListener("compositionend", () => {
      this.isComposing = false;
    });
    this.box.addEventListener("click", () => {
      if (!this.hasSelection()) this.field.focus({ preventScroll: true });
    });
  }

  readLine(): void {
    this.input.setLine(this.field.value, this.field.selectionStart ?? undefined);
  }

  draw(display: Display): void {
    const { box, field, input } = this;
    const isAtBottom = box.scrollTop + box.clientHeight >= box.scrollHeight - 2;
    updateLog(this.log, display);
    this.prompt.textContent = stripControls(display.prompt);
    const type = input.state.echo === false ? "password" : "text";
    if (field.getAttribute("type") !== type) field.type = type;
    if (field.value !== input.line) {
      field.value = input.line;
      field.setSelectionRange(input.cursor, input.cursor);
    }
    if (display.isFullScreen && !this.wasFullScreen) box.scrollTop = 0;
    else if (!display.isFullScreen && (isAtBottom || this.wasFullScreen)) this.scrollToBottom();
    this.wasFullScreen = display.isFullScreen;
  }

  measure() {
    const { fontSize, lineHeight } = getComputedStyle(this.box);
    const columns = Math.floor(this.log.clientWidth / (CHARACTER_WIDTH_EM * Number.parseFloat(fontSize)));
    return { columns, rowHeightPx: Number.parseFloat(lineHeight) };
  }

  hasSelection(): boolean {
    return this.field.selectionStart !== this.field.selectionEnd || String(getSelection()) !== "";
  }

  scrollLines(count: number): void {
    this.box.scrollTop += count * this.field.offsetHeight;
  }

  scrollPages(count: number): void {
    this.box.scrollTop += count * this.box.clientHeight;
  }

  scrollToBottom(): void {
    this.box.scrollTop = this.box.scrollHeight;
  }

  fit(): void {
    if (!this.wasFullScreen) this.scrollToBottom();
  }

  dispose(): void {
    this.box.remove();
  }
}
