// The docked Board of an incident or a project offers its space to the terminal of a card. The terminal is moved, not
// copied, so it keeps its scrollback, its selected node and an open editor.

import type { TerminalSlotState } from "../generated/messages";
import type { ViewContext } from "./view";

/** The event on the document after a slot has become available or unavailable. */
export const SLOT_EVENT = "hasim-terminal-slot";
const MIN_DOCK_WIDTH_PX = 320;
const MIN_DOCK_HEIGHT_PX = 180;

/** The name of the Board of each available slot. */
const slots = new Map<HTMLElement, string>();

/** Return the slot of a Board in the notebook of `card`, unless another terminal occupies it. */
export function findSlot(board: string, card: HTMLElement, terminal: HTMLElement): HTMLElement | undefined {
  const notebook = card.closest(".jp-NotebookPanel");
  for (const [slot, name] of slots) {
    if (slot.contains(terminal)) return slot;
    if (name === board && notebook?.contains(slot) && !slot.childElementCount) return slot;
  }
}

export function render({ model, el, signal }: ViewContext<TerminalSlotState>): void {
  el.classList.add("hasim-terminal-slot");
  const dock = el.closest(".hasim-dock");
  if (!dock) return;

  function setAvailable(isAvailable: boolean): void {
    if (isAvailable) slots.set(el, model.get("board"));
    else slots.delete(el);
    document.dispatchEvent(new Event(SLOT_EVENT));
  }

  // A slot behind another tab stays available. Otherwise the card would change its height while the learner scrolls.
  const update = () => {
    if (signal.aborted || !dock.parentElement?.clientWidth) return;
    setAvailable(dock.clientWidth >= MIN_DOCK_WIDTH_PX && dock.clientHeight >= MIN_DOCK_HEIGHT_PX);
  };
  const observer = new ResizeObserver(() => requestAnimationFrame(update));
  observer.observe(dock);
  signal.addEventListener("abort", () => {
    observer.disconnect();
    setAvailable(false);
  });
  update();
}
