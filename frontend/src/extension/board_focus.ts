// Puts the dock right after an open card in the tab order. The way through the later cells would scroll the page,
// and the dock would follow the text to another cluster.

import type { NotebookPanel } from "@jupyterlab/notebook";
import { createCloseSignal } from "./notebooks";

const FOCUSABLE = "a[href], button, input, select, summary, textarea, [tabindex]";
const OPEN_CARD = '.hasim-live .hasim-card[data-hasim-card="open"]';

function listTabStops(root: Element): HTMLElement[] {
  return [...root.querySelectorAll<HTMLElement>(FOCUSABLE)].filter(
    (element) => element.tabIndex >= 0 && element.offsetParent && !element.closest(":disabled, [inert]"),
  );
}

export function linkCardsToDock(panel: NotebookPanel, dock: HTMLElement): void {
  function onKey(event: KeyboardEvent): void {
    const { target } = event;
    const cell = panel.content.activeCell?.node;
    if (event.key !== "Tab" || !(target instanceof Element) || !cell?.querySelector(OPEN_CARD)) return;
    if (target.closest(".hasim-terminal-body")) return; // Tab completes a command
    const lastOfCard = listTabStops(cell).at(-1);
    const firstOfDock = listTabStops(dock).at(0);
    const [from, to] = event.shiftKey ? [firstOfDock, lastOfCard] : [lastOfCard, firstOfDock];
    if (target !== from || !to) return;
    event.preventDefault();
    event.stopPropagation(); // the notebook would take the focus back
    to.focus();
  }

  panel.node.addEventListener("keydown", onKey, { capture: true, signal: createCloseSignal(panel) });
}
