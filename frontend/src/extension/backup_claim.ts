// Asks which earlier launches of Binder were the learner's. Binder has no accounts, and a browser may be shared.

import { Dialog, showDialog } from "@jupyterlab/apputils";
import { PathExt } from "@jupyterlab/coreutils";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { Widget } from "@lumino/widgets";
import { createBox, createElement } from "../dom";
import { claimedLaunches, listUnclaimedLaunches } from "./backup_copies";
import { MESSAGES } from "./backup_messages";
import { getLanguage } from "./notebooks";

let firstQuestion: Promise<void> | undefined;

/** Let the learner claim the launches that have work which this one lacks. Nothing is selected for them. */
export async function askForLaunches(panel: NotebookPanel): Promise<void> {
  const launches = await listUnclaimedLaunches();
  if (!launches.length) return;
  const messages = MESSAGES[getLanguage(panel)];
  const format = new Intl.DateTimeFormat(getLanguage(panel), { dateStyle: "full", timeStyle: "short" });
  const node = createBox("hasim-backup-claim", createElement("p", "", messages.claim));
  const boxes = launches.map(({ id, savedAt, paths }) => {
    const box = Object.assign(document.createElement("input"), { type: "checkbox", value: id });
    const names = [...paths].sort().map((path) => PathExt.basename(path, ".ipynb"));
    const label = createElement("label", "", ` ${format.format(savedAt)}: ${names.join(", ")}`);
    label.prepend(box);
    node.append(createBox("", label));
    return box;
  });
  const buttons = [Dialog.okButton({ label: messages.confirm })];
  await showDialog({ title: messages.claimTitle, body: new Widget({ node }), buttons, hasClose: false });
  for (const box of boxes) if (box.checked) claimedLaunches.add(box.value);
}

/** Ask only once in this page, because the index is updated whenever it comes to the front. */
export function askForLaunchesOnce(panel: NotebookPanel): Promise<void> {
  firstQuestion ??= askForLaunches(panel);
  return firstQuestion;
}
