// Closes a lesson and shuts down its kernel when the learner follows its link to the next lesson.
// The notebook is the record of the learner's work, so the lesson can be restored from the saved file.

import type { JupyterFrontEnd } from "@jupyterlab/application";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { isRunning } from "../private_api";
import { flushBackup } from "./backup";
import type { Connection } from "./connection";
import { canAutosave } from "./notebook_state";

const OPEN_LINK_COMMAND = "rendermime:handle-local-link";

/** Whether the lesson is on the screen, or has work that saving the notebook would not keep. */
function isInUse(panel: NotebookPanel): boolean {
  return (
    panel.isVisible || panel.content.widgets.some(isRunning) || !!panel.node.querySelector(".hasim-terminal-editing")
  );
}

async function closeLesson(app: JupyterFrontEnd, panel: NotebookPanel, connection: Connection): Promise<void> {
  const { context, sessionContext } = panel;
  const canClose = () => !panel.isDisposed && !isInUse(panel) && canAutosave(app, panel, connection);
  if (!canClose()) return;
  await connection.kernel?.requestKernelInfo(); // the reply follows the results of the learner's last inputs
  await context.save();
  await flushBackup(panel);
  if (!canClose()) return;
  await sessionContext.shutdown();
  if (context.model.dirty) await context.save();
  panel.close();
}

export function attachNextLesson(app: JupyterFrontEnd, panel: NotebookPanel, connection: Connection): void {
  let isNextLinkClicked = false;
  const onClick = ({ target }: Event) => {
    isNextLinkClicked = target instanceof Element && !!target.closest(".hasim-next a");
  };
  panel.node.addEventListener("click", onClick, { capture: true });
  app.commands.commandExecuted.connect((_, { id, result }) => {
    if (id !== OPEN_LINK_COMMAND || !isNextLinkClicked) return;
    isNextLinkClicked = false;
    // After any failure, such as a missing file or a full disk, the lesson stays open.
    result.then(() => closeLesson(app, panel, connection)).catch(console.warn);
  }, panel);
}
