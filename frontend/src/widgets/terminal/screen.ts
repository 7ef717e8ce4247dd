// What the xterm.js screen and the plain screen have in common.

import { createElement } from "../../dom";
import type { Display } from "./input";
import { stripControls } from "./text";

export interface Screen {
  /** The element that receives the keys. */
  readonly field: HTMLInputElement | HTMLTextAreaElement;
  /** Copy the line from the field. Only a screen on which the browser edits the line has this method. */
  readLine?(): void;
  draw(display: Display): void;
  fit(): void;
  measure(): { columns: number; rowHeightPx: number };
  hasSelection(): boolean;
  scrollLines(count: number): void;
  scrollPages(count: number): void;
  scrollToBottom(): void;
  dispose(): void;
}

export function createLog(className: string): HTMLElement {
  const log = createElement("pre", className);
  log.setAttribute("role", "log");
  return log;
}

/** Show the output in a log, so that screen readers announce only what is appended. */
export function updateLog(log: HTMLElement, { output, isFullScreen }: Display): void {
  const text = stripControls(output);
  const shown = log.textContent ?? "";
  if (text === shown) return;
  const isAppended = !isFullScreen && text.startsWith(shown);
  log.setAttribute("aria-live", isAppended ? "polite" : "off");
  if (isAppended) log.append(text.slice(shown.length));
  else log.textContent = text;
}
