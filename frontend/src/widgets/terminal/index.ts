// One terminal pane. The line is edited in the browser, so typing needs no kernel; complete lines are sent as requests.
// The screen is JupyterLab's xterm.js, or a plain input in other front ends. The editor is CodeMirror.

import type { TerminalPaneState } from "../../generated/messages";
import type { ViewContext } from "../view";
import { TerminalInput, type Update } from "./input";
import { Pane } from "./pane";

/** The input of each pane that is shown or has unfinished input. Models cannot be keys, because each view gets a proxy. */
const inputs = new Map<string, TerminalInput>();

export function render({ model, el, signal }: ViewContext<TerminalPaneState>): void {
  let id: string;
  let pane: Pane | null = null;
  const readUpdate = (): Update => ({ text: model.get("text"), state: model.get("state"), reply: model.get("reply") });

  function closePane(): void {
    if (!pane) return;
    const { input } = pane;
    input.detach(pane);
    if (!input.views.size && !input.line && !input.isBusy) inputs.delete(id);
    pane.dispose();
    pane = null;
  }

  function openPane(): void {
    closePane();
    if (signal.aborted) return; // a card has closed its terminal
    id = model.get("pane_id");
    const input = inputs.get(id) ?? new TerminalInput();
    if (id) inputs.set(id, input);
    pane = new Pane(model, el, input);
    input.attach(pane, readUpdate());
  }

  signal.addEventListener("abort", closePane);
  for (const name of ["pane_id", "nodes", "labels"]) model.on(`change:${name}`, openPane);
  for (const name of ["text", "earlier_lines", "state", "reply", "focus_request"])
    model.on(`change:${name}`, () => pane?.input.receive(readUpdate()));
  openPane();
}
