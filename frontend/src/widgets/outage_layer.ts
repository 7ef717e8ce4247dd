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
    const button = createButton("hasim-outage", "", () => {
      const wasOpen = button.ariaExpanded === "true";
      close();
      if (wasOpen) return;
      button.ariaExpanded = "true";
      card.hidden = false;
      card.replaceChildren(...listCardParts(outage));
    });
    const width = axis.right - axis.left;
    Object.assign(button, { title: hint, ariaLabel: outage.title, ariaExpanded: "false" });
    Object.assign(button.style, {
      left: toPercent(axis.left + (width * (outage.left + outage.right)) / 2),
      width: toPercent(width * (outage.right - outage.left)),
      top: toPercent(axis.top),
      height: toPercent(axis.strip_bottom - axis.top),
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
      if (axis) Object.assign(card.style, { top: toPercent(axis.strip_bottom), right: toPercent(1 - axis.right) });
    }
    for (const [index, outage] of axis?.outages.entries() ?? []) buttons[index].hidden = outage.start > seconds;
  }

  /** Open the outage that a label at this position of the window belongs to. */
  function openNearest(clientX: number) {
    const measure = (button: HTMLElement) => {
      const { left, right } = button.getBoundingClientRect();
      return Math.max(left - clientX, clientX - right);
    };
    const [nearest] = buttons.filter((button) => !button.hidden).sort((one, other) => measure(one) - measure(other));
    nearest?.focus();
    nearest?.click();
  }

  const closeFromOutside = ({ target }: Event) => element.contains(target as Node) || close();
  window.addEventListener("pointerdown", closeFromOutside, { capture: true, signal });
  return { element, show, close, openNearest };
}
