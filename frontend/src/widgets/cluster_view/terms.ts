// Explains the terms of the glossary in the diagram and its caption. Terms are ranges of the existing text rather than
// elements, so they add no tab stops and no work to an animation, and leave the layout and the clicks unchanged.

import { createBox, createElement } from "../../dom";
import { GLOSSARY } from "../../generated/glossary";
import { chooseLanguage } from "../../texts";
import { computeMenuPosition } from "../menu";

type Entry = (typeof GLOSSARY)[number];
type Term = { entry: Entry; range: Range; parent: HTMLElement };

const HOVER_DELAY_MS = 300;
const HIGHLIGHT_NAME = "hasim-term";
const TOOLTIP_ID = "hasim-term-tooltip";
/** Names, log lines, text for screen readers, and notes that have their own explanation. */
const IGNORED = ".hasim-resource-id, .hasim-node-name, .hasim-log-line, .hasim-announcement, .hasim-votes-note";
const OUTSIDE_NAME = String.raw`(?!(?<=\w)-?\w|(?<=\w-)\w)`; // like \b, but "ping-clone" is one word
const ALTERNATIVES = GLOSSARY.map(({ pattern }) => `(${pattern})`).join("|");
const TERM = new RegExp(`${OUTSIDE_NAME}(?:${ALTERNATIVES})${OUTSIDE_NAME}`, "gi");

/** Return the glossary entry and the position of each term in a text. */
export function matchTerms(text: string): { entry: Entry; start: number; end: number }[] {
  return [...text.matchAll(TERM)].map((match) => ({
    entry: GLOSSARY[match.slice(1).findIndex(Boolean)],
    start: match.index,
    end: match.index + match[0].length,
  }));
}

function listVisibleTerms(root: HTMLElement): Term[] {
  const terms: Term[] = [];
  const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
  for (let node = walker.nextNode(); node; node = walker.nextNode()) {
    const parent = node.parentElement;
    for (const { entry, start, end } of matchTerms(node.textContent ?? "")) {
      if (!parent?.offsetParent || parent.closest(IGNORED) || getComputedStyle(parent).visibility === "hidden") break;
      const range = new Range();
      range.setStart(node, start);
      range.setEnd(node, end);
      terms.push({ entry, range, parent });
    }
  }
  return terms;
}

/** Return the selection that a click on an element would open, which also identifies its tab stop. */
function findSelection(element: Element): string | undefined {
  const owner = element.closest<HTMLElement>("[data-hasim-selection], [data-hasim-default-selection]");
  return owner?.dataset.hasimSelection ?? owner?.dataset.hasimDefaultSelection;
}

const isAtPoint = (range: Range, x: number, y: number) =>
  [...range.getClientRects()].some(
    ({ left, right, top, bottom }) => left <= x && x <= right && top <= y && y <= bottom,
  );

/** Show the definition of the term under the pointer, or of the terms in the part that the Tab key has reached. */
export function attachTermTooltips(root: HTMLElement, signal: AbortSignal): void {
  const tooltip = Object.assign(createBox("hasim-term-tooltip"), { id: TOOLTIP_ID });
  tooltip.setAttribute("role", "tooltip");
  let hovered: Entry | undefined;
  let timer = 0;
  let restoreOwner: (() => void) | undefined;

  function hide(): void {
    clearTimeout(timer);
    tooltip.remove();
    restoreOwner?.();
    hovered = restoreOwner = undefined;
  }

  function show(terms: Term[], owner: HTMLElement, anchor: DOMRect): void {
    if (!terms.length || document.querySelector(".hasim-menu")) return;
    const lang = chooseLanguage(root.lang);
    const texts = [...new Set(terms.map(({ entry }) => entry[lang]))];
    tooltip.replaceChildren(...texts.map(([title, text]) => createBox("", createElement("b", "", title), text)));
    tooltip.lang = lang;
    tooltip.classList.toggle("large", root.closest(".hasim-large") !== null);
    document.body.append(tooltip);
    const viewport = { width: innerWidth, height: innerHeight };
    const { left, top } = computeMenuPosition(anchor, tooltip.getBoundingClientRect(), viewport);
    Object.assign(tooltip.style, { left: `${left}px`, top: `${top}px` });

    const { title } = owner;
    owner.title = ""; // the browser's tooltip for a resource would cover this one
    owner.setAttribute("aria-describedby", TOOLTIP_ID);
    restoreOwner = () => {
      owner.removeAttribute("aria-describedby");
      if (title) owner.title = title;
      else owner.removeAttribute("title");
    };
  }

  function onPointerMove({ clientX, clientY, buttons }: PointerEvent): void {
    const terms = buttons ? [] : listVisibleTerms(root);
    CSS.highlights?.set(HIGHLIGHT_NAME, new Highlight(...terms.map(({ range }) => range)));
    const term = terms.find(({ range }) => isAtPoint(range, clientX, clientY));
    if (term?.entry === hovered) return;
    hide();
    if (!term) return;
    hovered = term.entry;
    const anchor = term.range.getBoundingClientRect();
    timer = window.setTimeout(() => show([term], term.parent, anchor), HOVER_DELAY_MS);
  }

  /** A focus event would also follow each menu and each frame, where the tooltip would cover the result. */
  function onKeyUp({ key, target }: KeyboardEvent): void {
    if (key !== "Tab" || !(target instanceof HTMLElement)) return;
    if (target !== root && !target.dataset.hasimSelection) return;
    hide();
    const terms = listVisibleTerms(root).filter(({ parent }) => findSelection(parent) === findSelection(target));
    show(terms, target, target.getBoundingClientRect());
  }

  function leave(): void {
    hide();
    CSS.highlights?.delete(HIGHLIGHT_NAME);
  }

  root.addEventListener("pointermove", onPointerMove);
  root.addEventListener("pointerleave", leave);
  root.addEventListener("keyup", onKeyUp);
  for (const type of ["keydown", "pointerdown", "wheel"])
    window.addEventListener(type, hide, { capture: true, passive: true, signal });
  // The Board's shortcuts may consume the keydown event.
  const onRelease = ({ key }: KeyboardEvent) => ["Tab", "Shift"].includes(key) || hide();
  window.addEventListener("keyup", onRelease, { capture: true, signal });
  signal.addEventListener("abort", leave);
}
