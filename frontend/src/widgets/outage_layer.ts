// A button over each outage of the timeline, which opens a card with the phases of that outage.

import { createBox, createButton, createElement, createText } from "../dom";
import type { OutageDetails, TimelinePage } from "../generated/messages";
import { cover } from "./column_layer";

const GAP_PX = 5;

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

/** Put the card below an outage, or above it if the window has no room there, at the right edge of the timeline. */
function placeCard(card: HTMLElement, outage: DOMRect, timeline: DOMRect) {
  const { width, height } = card.getBoundingClientRect();
  const below = outage.bottom + GAP_PX;
  const top = below + height <= innerHeight ? below : outage.top - GAP_PX - height;
  const left = Math.min(timeline.right, innerWidth) - GAP_PX - width;
  card.style.top = `${Math.max(0, top)}px`;
  card.style.left = `${Math.max(0, left)}px`;
}

export function createOutageLayer(hint: string, signal: AbortSignal) {
  // A popover is not clipped by the plot, which can be lower than the card.
  const card = Object.assign(createBox("hasim-outage-card"), { role: "status", popover: "manual" });
  const element = createBox("hasim-outages", card);
  let shownPage: TimelinePage | undefined;
  let buttons: HTMLButtonElement[] = [];

  /** Close the card, and return whether it was open. */
  function close(): boolean {
    const wasOpen = card.matches(":popover-open");
    if (wasOpen) card.hidePopover();
    for (const button of buttons) button.ariaExpanded = "false";
    return wasOpen;
  }

  function createOutageButton(outage: OutageDetails): HTMLButtonElement {
    const button = createButton("hasim-outage", "", () => {
      const wasOpen = button.ariaExpanded === "true";
      close();
      if (wasOpen) return;
      button.ariaExpanded = "true";
      card.showPopover();
      card.replaceChildren(...listCardParts(outage));
      const timeline = element.parentElement ?? element;
      placeCard(card, button.getBoundingClientRect(), timeline.getBoundingClientRect());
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
  const closeIfMoved = ({ target }: Event) => (target as Node).contains(element) && close();
  document.addEventListener("scroll", closeIfMoved, { capture: true, signal });
  return { element, show, close };
}
