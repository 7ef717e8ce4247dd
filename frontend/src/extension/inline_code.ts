// Keeps inline code from wrapping where a reader would misread it, such as between "-" and "r". CSS cannot do this.

import type { NotebookPanel } from "@jupyterlab/notebook";

const MAX_UNBROKEN_LENGTH = 28; // fits into a table cell beside the Board
const OPTION = /((?<= )--?\w[\w-]{0,25})/;

/** Split code into parts, of which every second one must stay on one line: short code, or else each option. */
export function splitCode(text: string): string[] {
  return text.length <= MAX_UNBROKEN_LENGTH ? ["", text] : text.split(OPTION);
}

function protectCode(root: Element): void {
  for (const code of root.querySelectorAll(":not(pre) > code:not(:has(*))")) {
    const parts = splitCode(code.textContent ?? "").map((textContent, index) =>
      index % 2
        ? Object.assign(document.createElement("span"), { className: "hasim-unbroken", textContent })
        : textContent,
    );
    if (parts.length > 1) code.replaceChildren(...parts);
  }
}

export function attachInlineCode(panel: NotebookPanel): void {
  const observer = new MutationObserver((changes) => {
    for (const target of new Set(changes.map((change) => change.target)))
      if (target instanceof Element) protectCode(target);
  });
  observer.observe(panel.content.node, { childList: true, subtree: true });
  panel.disposed.connect(() => observer.disconnect());
  protectCode(panel.content.node);
}
