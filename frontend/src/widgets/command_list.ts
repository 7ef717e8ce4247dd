// A list of commands, each with the name of its tool and a copy button.

import { createBox, createButton, createElement } from "../dom";
import type { CommandLabels, CommandListState, CommandRow } from "../generated/messages";
import type { ViewContext } from "./view";

async function copy(text: string, code: HTMLElement) {
  try {
    await navigator.clipboard.writeText(text);
  } catch {
    // The Clipboard API needs a secure context.
    window.getSelection()?.selectAllChildren(code);
    document.execCommand("copy");
  }
}

function createRow({ tool, text }: CommandRow, labels: CommandLabels) {
  const code = createElement("code", "", text);
  const button = createButton("", labels.copy);
  button.setAttribute("aria-label", `${labels.copy}: ${text}`);
  button.addEventListener("click", async () => {
    await copy(text, code);
    button.textContent = labels.copied;
    setTimeout(() => {
      button.textContent = labels.copy;
    }, 1500);
  });
  return createBox("hasim-command", createElement("span", "", tool), code, button);
}

export function render({ model, el }: ViewContext<CommandListState>): void {
  el.classList.add("hasim-commands");
  function draw() {
    const lines = model.get("lines");
    const labels = model.get("labels");
    el.replaceChildren(...(lines && labels ? lines.map((line) => createRow(line, labels)) : []));
  }
  model.on("change:lines", draw);
  model.on("change:labels", draw);
  draw();
}
