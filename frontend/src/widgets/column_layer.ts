// A button over each column of the timeline. Pointing at it or focusing it gives the time and the words of its step.

import { createBox, createButton } from "../dom";
import type { Area, ColumnDetails } from "../generated/messages";

const FOCUS_OFFSETS: Record<string, number> = { ArrowLeft: -1, ArrowRight: 1 };

const toPercent = (fraction: number) => `${100 * fraction}%`;

/** Position an element over a part of the image. */
export function cover(element: HTMLElement, { top, right, bottom, left }: Area): void {
  element.style.inset = [top, 1 - right, 1 - bottom, left].map(toPercent).join(" ");
}

export function createColumnLayer(label: string, choose: (column: ColumnDetails) => void) {
  const tip = Object.assign(createBox("hasim-column-tip"), { hidden: true, ariaHidden: "true" });
  const element = Object.assign(createBox("hasim-columns", tip), { role: "toolbar", ariaLabel: label });
  let columns: ColumnDetails[] = [];
  const buttons: HTMLButtonElement[] = [];

  function showTip(index: number) {
    const { text, area } = columns[index];
    const isOnRight = area.left > 0.5;
    Object.assign(tip, { textContent: text, hidden: false });
    Object.assign(tip.style, {
      left: isOnRight ? "" : toPercent(area.left),
      right: isOnRight ? toPercent(1 - area.right) : "",
      bottom: toPercent(1 - area.top),
    });
    tip.style.translate = `0 ${Math.max(0, -tip.offsetTop)}px`; // a list of commands can be taller than the title
  }

  function createColumnButton(index: number): HTMLButtonElement {
    const button = createButton("hasim-column", "", () => choose(columns[index]));
    button.onpointerenter = button.onfocus = () => showTip(index);
    button.onpointerleave = button.onblur = () => {
      tip.hidden = true;
    };
    return button;
  }

  /** Offer some columns. The buttons are reused, so that a click, which redraws the image, keeps its focus. */
  function show(wanted: ColumnDetails[]) {
    if (wanted === columns) return;
    columns = wanted;
    for (const button of buttons.splice(columns.length)) button.remove();
    while (buttons.length < columns.length) buttons.push(element.insertBefore(createColumnButton(buttons.length), tip));
    for (const [index, button] of buttons.entries()) {
      cover(button, columns[index].area);
      // The arrow keys reach the others, so that the timeline is one stop for the Tab key.
      Object.assign(button, { ariaLabel: columns[index].text, tabIndex: index === columns.length - 1 ? 0 : -1 });
    }
    const active = buttons.findIndex((button) => button.matches(":hover, :focus-visible"));
    if (active < 0) tip.hidden = true;
    else showTip(active);
  }

  /** Move the focus to a neighboring column, and return whether the key was meant for that. */
  function moveFocus({ key, target }: KeyboardEvent): boolean {
    const index = buttons.indexOf(target as HTMLButtonElement);
    if (index < 0 || !FOCUS_OFFSETS[key]) return false;
    buttons[index + FOCUS_OFFSETS[key]]?.focus();
    return true;
  }

  return { element, show, moveFocus };
}
