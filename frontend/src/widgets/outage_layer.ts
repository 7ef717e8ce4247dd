// A button over each outage of the timeline, which opens a card with the phases of that outage.

import { createBox, createButton, createElement, createText } from "../dom";
import type { OutageDetails, TimelinePage } from "../generated/messages";
import { cover, toPercent } from "./column_layer";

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
  let shownPage: TimelinePage | undefined;
  let buttons: HTMLButtonElement[] = [];

  /** Close the card, and return whether it was open. */
  function close(): boolean {
    const wasOpen = !card.hidden;
    card.hidden = true;
    for (const button of buttons) button.ariaExpanded = "false";
    return wasOpen;
  }

  function createOutageButton(outage: OutageDetails): HTMLButtonElement {
    const button = createButton("hasim-outage", "", () => {
      const wasOpen = button.ariaExpanded === "true";
      close();
      if (wasOpen) return;
      button.ariaExpanded = "true";
      card.hidden = false;
      card.replaceChildren(...listCardParts(outage));
      // The card opens above a strip if there is no room below it.
      const cardHeight = card.offsetHeight / (card.offsetParent?.clientHeight ?? Infinity);
      const below = outage.area.bottom;
      const above = outage.area.top - cardHeight;
      const top = below + cardHeight > 1 && above >= 0 ? above : Math.min(below, Math.max(0, 1 - cardHeight));
      card.style.top = toPercent(top);
    });
    Object.assign(button, { title: hint, ariaLabel: outage.title, ariaExpanded: "false" });
    cover(button, outage.area);
    return button;
  }

  /** Offer the outages of a page that have begun by `seconds`. */
  function show(page: TimelinePage | undefined, seconds: number) {
    if (page !== shownPage) {
      close();
      shownPage = page;
      buttons = page?.outages.map(createOutageButton) ?? [];
      element.replaceChildren(...buttons, card);
    }
    for (const [index, outage] of page?.outages.entries() ?? []) buttons[index].hidden = outage.start > seconds;
  }

  const closeFromOutside = ({ target }: Event) => element.contains(target as Node) || close();
  window.addEventListener("pointerdown", closeFromOutside, { capture: true, signal });
  return { element, show, close };
}
