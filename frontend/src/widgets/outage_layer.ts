// A button over each outage of the timeline, which opens a card with the phases of that outage.

import { createBox, createButton, createElement, createText } from "../dom";
import type { OutageDetails, TimeAxis } from "../generated/messages";

const toPercent = (fraction: number) => `${100 * fraction}%`;

function listCardParts({ title, trigger, responses, phases }: OutageDetails): HTMLElement[] {
  const [bar, key] = [createBox("hasim-outage-bar"), createBox("hasim-outage-key")];
  for (const { phase, seconds, label, duration, meaning } of phases) {
    const segment = createElement("span", `hasim-phase ${phase}`);
    segment.style.flexGrow = String(1000 * seconds); // Factors that add up to less than 1 would leave a gap.
    bar.append(segment);
    key.append(
      createElement("span", `hasim-phase ${phase}`),
      createElement("span", "hasim-phase-name", label),
      createElement("span", "hasim-phase-duration", duration),
      createElement("span", "hasim-phase-meaning", meaning),
    );
  }
  const heading = createBox("hasim-outage-heading", createText("hasim-outage-title", title), createText("", trigger));
  return [heading, createBox("hasim-outage-responses", responses), bar, key];
}

export function createOutageLayer(hint: string, signal: AbortSignal) {
  const card = Object.assign(createBox("hasim-outage-card"), { role: "status", hidden: true });
  const element = createBox("hasim-outages", card);
  let shownAxis: TimeAxis | undefined;
  let buttons: HTMLButtonElement[] = [];

  /** Close the card, and return whether it was open. */
  function close(): boolean {
    const wasOpen = !card.hidden;
    card.hidden = true;
    for (const button of buttons) button.ariaExpanded = "false";
    return wasOpen;
  }

  function createOutageButton(axis: TimeAxis, outage: OutageDetails): HTMLButtonElement {
    const height = axis.bottom - axis.top;
    const button = createButton("hasim-outage", "", () => {
      const wasOpen = button.ariaExpanded === "true";
      close();
      if (wasOpen) return;
      button.ariaExpanded = "true";
      card.hidden = false;
      card.replaceChildren(...listCardParts(outage));
      // The card opens above a strip if there is no room below it.
      const cardHeight = card.offsetHeight / (card.offsetParent?.clientHeight ?? Infinity);
      const below = axis.top + height * outage.bottom;
      const above = axis.top + height * outage.top - cardHeight;
      const top = below + cardHeight > 1 && above >= 0 ? above : Math.min(below, Math.max(0, 1 - cardHeight));
      Object.assign(card.style, { top: toPercent(top), right: toPercent(1 - axis.right) });
    });
    const width = axis.right - axis.left;
    Object.assign(button, { title: hint, ariaLabel: outage.title, ariaExpanded: "false" });
    Object.assign(button.style, {
      left: toPercent(axis.left + (width * (outage.left + outage.right)) / 2),
      width: toPercent(width * (outage.right - outage.left)),
      top: toPercent(axis.top + height * outage.top),
      height: toPercent(height * (outage.bottom - outage.top)),
    });
    return button;
  }

  /** Offer the outages of an axis that have begun by `seconds`. */
  function show(axis: TimeAxis | undefined, seconds: number) {
    if (axis !== shownAxis) {
      close();
      shownAxis = axis;
      buttons = axis?.outages.map((outage) => createOutageButton(axis, outage)) ?? [];
      element.replaceChildren(...buttons, card);
    }
    for (const [index, outage] of axis?.outages.entries() ?? []) buttons[index].hidden = outage.start > seconds;
  }

  /** Open the outage that a label at this position of the window belongs to. */
  function openNearest(clientX: number, clientY: number) {
    const measure = (button: HTMLElement) => {
      const { left, right, top } = button.getBoundingClientRect();
      return Math.max(0, left - clientX, clientX - right) + Math.abs(top - clientY);
    };
    const [nearest] = buttons.filter((button) => !button.hidden).sort((one, other) => measure(one) - measure(other));
    nearest?.focus();
    nearest?.click();
  }

  const closeFromOutside = ({ target }: Event) => element.contains(target as Node) || close();
  window.addEventListener("pointerdown", closeFromOutside, { capture: true, signal });
  return { element, show, close, openNearest };
}
