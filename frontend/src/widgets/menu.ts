// The context menu of a selection in the diagram, and the toolbar's menu.

import { createBox, createButton, createText } from "../dom";
import type { MenuMessage } from "../generated/messages";

const MARGIN_PX = 8;

interface Size {
  width: number;
  height: number;
}
interface Position {
  left: number;
  top: number;
}

/** Return the position of a menu that touches its anchor and, if it fits, stays inside the viewport. */
export function computeMenuPosition(anchor: Position & Size, menu: Size, viewport: Size): Position {
  const left = Math.min(anchor.left + Math.min(anchor.width / 2, 40), viewport.width - menu.width - MARGIN_PX);
  const [above, below] = [anchor.top - menu.height, anchor.top + Math.min(anchor.height, 34)];
  const lowest = viewport.height - menu.height - MARGIN_PX;
  // If the menu covered its button, a second click would choose an item.
  const top = Math.min(below > lowest && above >= MARGIN_PX ? above : below, lowest);
  return { left: Math.max(MARGIN_PX, left), top: Math.max(MARGIN_PX, top) };
}

export function createMenu(
  { title, items, lang }: MenuMessage,
  hasHeading: boolean,
  onChoose: (key: string) => void,
): HTMLElement {
  const list = createBox("");
  list.setAttribute("role", "menu");
  const box = createBox("hasim-menu", hasHeading && createText("hasim-menu-heading", title), list);
  box.lang = lang;
  box.setAttribute("role", "region"); // the popup is outside all landmarks of the page
  for (const part of [box, list]) part.setAttribute("aria-label", title);
  for (const [key, label, checked] of items) {
    const item = list.appendChild(createButton("", label, () => onChoose(key)));
    item.dataset.hasimMenuItem = key;
    item.onmouseenter = () => item.focus();
    item.setAttribute("role", checked === null ? "menuitem" : "menuitemcheckbox");
    if (checked !== null) item.setAttribute("aria-checked", String(checked));
  }
  return box;
}

/** Move the focus within a menu, or activate the focused item. */
export function handleMenuKey(box: HTMLElement, key: string): void {
  const items = [...box.querySelectorAll("button")];
  const index = items.findIndex((item) => item.matches(":focus"));
  const next = { ArrowDown: index + 1, ArrowUp: index - 1, Home: 0, End: items.length - 1 }[key];
  if (next !== undefined) items.at(next % items.length)?.focus();
  else if (key === "Enter" || key === " ") items[index]?.click();
}
