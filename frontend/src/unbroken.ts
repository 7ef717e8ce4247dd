// Keeps a sign with its number, and a number with its unit, wherever text wraps. A browser may break a line after the
// "-" of "-INFINITY", which reverses its meaning. Joining characters would be copied with the text, so elements are used.

const SIGNED = String.raw`(?<![\w-])(?:--?|[+−])[\w∞]{1,25}`;
const UNIT = String.raw`(?:ms|s|min|h|d|seconds?|minutes?|hours?|days?)\b|[秒分日件回台票]|時間`;
const UNBROKEN = new RegExp(String.raw`(${SIGNED}|(?<![\w.])\d[\d.,]* (?:${UNIT}))`);
const SCOPE = ".hasim-controls, .hasim-cluster-view, .hasim-card, .hasim-notebook .jp-RenderedHTMLCommon";
/** Text that is done, is left to inline_code.ts, is not prose, belongs to an editor, or is only read aloud. */
const IGNORED =
  "hasim-text, .jp-RenderedHTMLCommon code, svg, style, script, textarea, select, .cm-editor, .hasim-terminal, .hasim-announcement";

let observer: MutationObserver | undefined;

/** Split text into parts, of which every second one must stay on one line. */
export function splitText(text: string): string[] {
  return text.split(UNBROKEN);
}

function protectText(node: Text): void {
  const parts = splitText(node.data);
  if (parts.length === 1 || !node.parentElement?.closest(SCOPE) || node.parentElement.closest(IGNORED)) return;
  // One element takes the place of the text, because each part would otherwise become an item of a flex container.
  const wrapper = document.createElement("hasim-text");
  for (const [index, textContent] of parts.entries()) {
    if (index % 2) {
      const unbroken = Object.assign(document.createElement("hasim-text"), { textContent });
      unbroken.style.whiteSpace = "nowrap";
      wrapper.append(unbroken);
    } else {
      wrapper.append(textContent);
    }
  }
  node.replaceWith(wrapper);
}

function protectTree(root: Node): void {
  const texts: Text[] = [];
  const iterator = document.createNodeIterator(root, NodeFilter.SHOW_TEXT);
  for (let node = iterator.nextNode(); node; node = iterator.nextNode()) texts.push(node as Text);
  texts.forEach(protectText);
}

/** Protect the text of the Boards, the cards, and the lessons from now on. Further calls do nothing. */
export function keepNumbersUnbroken(): void {
  if (observer) return;
  observer = new MutationObserver((changes) => {
    for (const change of changes) change.addedNodes.forEach(protectTree);
  });
  observer.observe(document.body, { childList: true, subtree: true });
  protectTree(document.body);
}
