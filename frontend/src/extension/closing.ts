// Saves a lesson when its tab is closed, and then shuts down its kernel. The saved notebook can restore the session,
// but not the variables of the learner's own Python code, so a kernel that has run any is left alone.
// Leaving the page does neither, because it cannot be told from a reload.

import type { JupyterFrontEnd } from "@jupyterlab/application";
import type { Cell } from "@jupyterlab/cells";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { MessageLoop } from "@lumino/messaging";
import { flushBackup } from "./backup";
import { hasWork } from "./backup_content";
import type { Connection } from "./connection";
import { readProgress } from "./lesson_flow";
import { canAutosave } from "./notebook_state";
import { isBuiltLesson, isCodeCell, isRunning } from "./notebooks";
import { markInterrupted } from "./unsaved_work";

const OPEN_LINK_COMMAND = "rendermime:handle-local-link";
const REPLY_TIMEOUT_MS = 3000;
const CLICK_TIMEOUT_MS = 20_000; // a crowded server can take long over the learner's last click
const KERNEL_POLL_MS = 1000;
const MAX_IDLE_POLLS = 10;
const MAX_SAVES = 8;

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** Whether a terminal's editor is open. Its text is not saved with the notebook. */
const isEditingFile = (panel: NotebookPanel) => !!panel.node.querySelector(".hasim-terminal-editing");

/** Whether the kernel has run Python code that did not come with the lesson. */
async function hasRunOwnCode({ content: notebook, context }: NotebookPanel, connection: Connection): Promise<boolean> {
  const hasRun = (cell: Cell) => isRunning(cell) || (isCodeCell(cell.model) && cell.model.executionCount);
  const isPython = (cell: Cell) => readProgress(cell).kind === "python";
  const estimate = { has_own_code: notebook.widgets.filter(hasRun).some(isPython) }; // for a kernel that is busy
  const isReplyDue = connection.status === "connected" && !notebook.widgets.some(isRunning);
  const timeout = sleep(isReplyDue ? CLICK_TIMEOUT_MS : REPLY_TIMEOUT_MS).then(() => estimate);
  const history = await Promise.race([connection.request("report_history", context.path), timeout]);
  return (history ?? estimate).has_own_code;
}

async function saveWork(app: JupyterFrontEnd, panel: NotebookPanel, connection: Connection): Promise<void> {
  markInterrupted(panel);
  await flushBackup(panel);
  // Changes can arrive during a save, as when a finished step opens the next one.
  for (let count = 0; count < MAX_SAVES && panel.context.model.dirty; count++) {
    if (!canAutosave(app, panel, connection)) break;
    await panel.context.save();
  }
  // The copy names the file's new time. Waiting for it would let a late change make Jupyter ask whether to save.
  void flushBackup(panel);
}

/** Shut down the kernel of a closed notebook when it is idle, unless another view, page or notebook uses it. */
async function releaseKernel({ serviceManager, shell }: JupyterFrontEnd, path: string): Promise<void> {
  const { kernels, sessions } = serviceManager;
  // The server may still be starting the kernel, or counting the connection that has just been closed.
  let idlePolls = 0;
  while (idlePolls < MAX_IDLE_POLLS) {
    await Promise.all([kernels.refreshRunning(), sessions.refreshRunning()]);
    const documents = [...shell.widgets("main")] as Partial<Pick<NotebookPanel, "context">>[];
    if (documents.some(({ context }) => context?.path === path)) return;
    const running = [...sessions.running()];
    const session = running.find((each) => each.path === path);
    const kernel = [...kernels.running()].find(({ id }) => id === session?.kernel?.id);
    if (kernel?.execution_state !== "busy") {
      const isShared = running.some((other) => other !== session && other.kernel?.id === kernel?.id);
      if (session && kernel && !kernel.connections && !isShared) return sessions.shutdown(session.id);
      idlePolls++;
    }
    await sleep(KERNEL_POLL_MS);
  }
}

function closeOnNextLink(app: JupyterFrontEnd, panel: NotebookPanel, connection: Connection): void {
  let isNextLinkClicked = false;
  const onClick = ({ target }: Event) => {
    isNextLinkClicked = target instanceof Element && !!target.closest(".hasim-next a");
  };
  const closeUnlessInUse = () => {
    if (panel.isDisposed || panel.isVisible || isEditingFile(panel) || panel.content.widgets.some(isRunning)) return;
    if (canAutosave(app, panel, connection)) panel.close();
  };
  panel.node.addEventListener("click", onClick, { capture: true });
  app.commands.commandExecuted.connect((_, { id, result }) => {
    if (id !== OPEN_LINK_COMMAND || !isNextLinkClicked) return;
    isNextLinkClicked = false;
    result.then(closeUnlessInUse).catch(console.warn); // the next lesson may be missing
  }, panel);
}

/** Release the kernel that Jupyter starts even for a page of the course without code, such as the glossary. */
export async function attachTextPage(app: JupyterFrontEnd, panel: NotebookPanel): Promise<void> {
  const { context } = panel;
  await context.ready;
  if (!isBuiltLesson(panel) || [...context.model.cells].some(isCodeCell)) return;
  const release = () => void releaseKernel(app, context.path).catch(console.warn);
  panel.disposed.connect(release);
  context.model.cells.changed.connect(() => panel.disposed.disconnect(release));
}

export function attachClosing(app: JupyterFrontEnd, panel: NotebookPanel, connection: Connection): void {
  if (!isBuiltLesson(panel)) return;
  const { context } = panel;
  let phase: "open" | "saving" | "closing" = "open";
  let canRelease = () => false;

  async function saveAndClose(): Promise<void> {
    phase = "saving";
    // The kernel's reply follows the results of the learner's last inputs, so they are saved too.
    const hasVariables = await hasRunOwnCode(panel, connection);
    await saveWork(app, panel, connection).catch(console.warn);
    if (panel.isDisposed) return;
    const wasEditing = isEditingFile(panel);
    const hadWork = hasWork(context.model);
    const isNeeded = hasVariables || wasEditing || connection.guard.isStale; // a stale page has no kernel of its own
    canRelease = () => !isNeeded && !(hadWork && context.model.dirty);
    phase = "closing";
    panel.close(); // Jupyter asks about any unsaved changes, and the learner may cancel
    phase = "open";
  }

  MessageLoop.installMessageHook(panel, (_, { type }) => {
    if (type !== "close-request" || phase === "closing") return true;
    if (phase === "open") void saveAndClose();
    return false;
  });
  panel.disposed.connect(() => {
    if (canRelease()) releaseKernel(app, context.path).catch(console.warn);
  });
  closeOnNextLink(app, panel, connection);
}
