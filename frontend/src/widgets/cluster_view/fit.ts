// Makes the content of a diagram fit, by measuring it. Each box gives up only as much as it must, and names last.

import type { Layout } from "./layout";
import { measureHiddenHeight } from "./room";

/** Classes that diagram.css adds to those before it, or a factor for the size of the text. */
type Reduction = string | number;

/** These keep all content, except for the helpers and the icons. */
const CONDENSING: Reduction[] = ["crowded", "condensed"];
/** The last resort before the cards grow, which would move the plots in the middle of a step. */
const SQUEEZING: Reduction = "squeezed";
const SHRINKING = [0.9, 0.8, 0.7, 0.6];
/** These keep the name of every resource. */
const ABRIDGING: Reduction[] = ["plain", "ungrouped", ...SHRINKING];
/** Squares leave room for the remaining names to be larger again. */
const SQUARES_SCALE = 0.8;
const MIN_TEXT_SIZE_PX = 8.8;
const CARD_EDGE_PX = 8; // the borders and the padding below the content
const SCROLLING_PARTS = ".hasim-node-body, .hasim-node-body > .hasim-resources, .hasim-node-footer";

export const listCards = (diagram: HTMLElement) => [
  ...diagram.querySelectorAll<HTMLElement>(".hasim-nodes > .hasim-node"),
];

const overflows = (box: Element) => measureHiddenHeight(box) > 1;

/** Return the resources of a card that may lose their names. The members of a group are first, as it has a name too. */
function listDispensable(card: HTMLElement) {
  const resources = [...card.querySelectorAll(".hasim-resource:not(.named, .helper)")].reverse();
  const isMember = (resource: Element) => resource.closest(".hasim-group") !== null;
  return [...resources.filter(isMember), ...resources.filter((resource) => !isMember(resource))];
}

/** Turn as few resources into squares as it takes. All cards are bisected together, so that they share each layout. */
function drawSquares(cards: HTMLElement[]) {
  const searches = cards.map((card) => {
    const resources = listDispensable(card);
    return { card, resources, low: 0, high: resources.length, count: 0 };
  });
  for (const card of cards) card.classList.add("squared");
  while (true) {
    for (const search of searches) {
      search.count = Math.floor((search.low + search.high) / 2);
      for (const [index, resource] of search.resources.entries())
        resource.classList.toggle("square", index < search.count);
    }
    const open = searches.filter(({ low, high }) => low < high);
    if (!open.length) return;
    for (const search of open) {
      if (overflows(search.card)) search.low = search.count + 1;
      else search.high = search.count;
    }
  }
}

/** Return the functions that fit a `diagram`, which must be in the page. */
export function createFitter(diagram: HTMLElement, { size, isTight }: Layout) {
  const stopped = [...diagram.querySelectorAll<HTMLElement>(".hasim-inactive")];
  const footer = diagram.querySelector(".hasim-diagram-footer");
  let full = listCards(diagram);

  function apply(box: HTMLElement, reduction: Reduction) {
    if (typeof reduction === "string") box.classList.add(...reduction.split(" "));
    else box.style.setProperty("--hasim-text-scale", String(Math.max(reduction, MIN_TEXT_SIZE_PX / size)));
  }

  /** Apply one reduction after another to the boxes that overflow, and return those that still do. */
  function reduce(boxes: HTMLElement[], reductions: Reduction[]) {
    let remaining = boxes.filter(overflows);
    for (const reduction of reductions) {
      for (const box of remaining) apply(box, reduction);
      remaining = remaining.filter(overflows);
    }
    return remaining;
  }

  return {
    /** Put the resources of full cards side by side. Return the height in em that a card still needs, or 0. */
    condense() {
      // A tight diagram has its resources side by side already, and its cards cannot grow.
      full = reduce(full, isTight ? [CONDENSING.join(" ")] : [...CONDENSING, SQUEEZING]);
      return Math.max(0, ...full.map((card) => card.scrollHeight + CARD_EDGE_PX)) / size;
    },

    /** Put titles on one line, leave out what the caption also says, and return whether everything fits. */
    dropDetails() {
      full = reduce(full, ["low-title", "bare"]);
      const isFooterCut = footer && footer.scrollWidth > footer.clientWidth + 1;
      return !full.length && !stopped.some(overflows) && !isFooterCut;
    },

    /** Do whatever else it takes. At last, a card scrolls. */
    force() {
      reduce(stopped, SHRINKING); // the cards get the height that this frees
      full = reduce(full, ABRIDGING);
      for (const card of full) apply(card, SQUARES_SCALE);
      drawSquares(full);
      full = reduce(
        full,
        SHRINKING.filter((scale) => scale < SQUARES_SCALE),
      );
      for (const card of full) apply(card, "overflowing");
      const parts = full.flatMap((card) => [...card.querySelectorAll<HTMLElement>(SCROLLING_PARTS)]);
      for (const part of parts.filter((each) => measureHiddenHeight(each) > 0)) part.tabIndex = 0; // allow scrolling with the keyboard
    },
  };
}
