// Remembers how fit.ts has fitted each card. A step changes few cards of a large cluster, and measuring all of them is slow.

import { listCards } from "./fit";

const MAX_ENTRIES = 500;

/** What fit.ts changes in a card. */
interface Fit {
  className: string;
  style: string;
  squares: boolean[];
}

const listResources = (card: HTMLElement) => [...card.querySelectorAll(".hasim-resource")];

const readFit = (card: HTMLElement): Fit => ({
  className: card.className,
  style: card.style.cssText,
  squares: listResources(card).map((resource) => resource.classList.contains("square")),
});

function applyFit(card: HTMLElement, { className, style, squares }: Fit) {
  card.className = className;
  card.style.cssText = style;
  for (const [index, resource] of listResources(card).entries()) resource.classList.toggle("square", squares[index]);
}

const describeSize = (card: HTMLElement) => `${card.offsetWidth}x${card.offsetHeight}`;

/** Return a cache for the diagrams of one layout. Call its functions in their order for each diagram. */
export function createFitCache() {
  const entries = new Map<string, { fit: Fit; size: string }>();
  let fresh: { html: string; fit: Fit }[] = [];

  return {
    /** Give the known cards of a new diagram their fit, before it enters the page. */
    restore(diagram: HTMLElement) {
      const cards = listCards(diagram);
      fresh = cards.map((card) => ({ html: card.outerHTML, fit: readFit(card) }));
      for (const [index, card] of cards.entries()) {
        const entry = entries.get(fresh[index].html);
        if (entry) applyFit(card, entry.fit);
      }
    },

    /** Undo that for the cards whose size has changed, as when the stopped resources take a row. */
    verify(diagram: HTMLElement) {
      if (!entries.size) return;
      const cards = listCards(diagram);
      const sizes = cards.map(describeSize);
      for (const [index, card] of cards.entries()) {
        const entry = entries.get(fresh[index].html);
        if (entry && entry.size !== sizes[index]) applyFit(card, fresh[index].fit);
      }
    },

    store(diagram: HTMLElement) {
      if (entries.size > MAX_ENTRIES) entries.clear();
      for (const [index, card] of listCards(diagram).entries()) {
        // A card that scrolls has changes in its parts too.
        if (!card.matches(".crowded:not(.overflowing)")) continue;
        entries.set(fresh[index].html, { fit: readFit(card), size: describeSize(card) });
      }
    },
  };
}
