// Saves a lesson when its tab is closed, and then shuts down its kernel. The saved notebook can restore the session.
// Leaving the page does neither, because it cannot be told from a reload.

import type { JupyterFrontEnd } from "@jupyterlab/application";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { MessageLoop } from "@lumino/messaging";
import { isRunning } from "../private_api";
import { flushBackup } from "./backup";
import { hasWork } from "./backup_content";
import type { Connection } from "./connection";
import { canAutosave } from "./notebook_state";
import { isCodeCell } from "./notebooks";

const OPEN_LINK_COMMAND = "rendermime:handle-local-link";
const REPLY_TIMEOUT_MS = 3000;
const KERNEL_POLL_MS = 1000;
const MAX_IDLE_POLLS = 10;

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** Whether a terminal's editor is open. Its text is not saved with the notebook. */
const isEditingFile = (panel: NotebookPanel) => !!panel.node.querySelector(".hasim-terminal-editing");

/** Whether a notebook was built as a lesson. Any other may have variables that only its kernel holds. */
const isBuiltLesson = ({ context }: NotebookPanel) => !!context.model.getMetadata("hasim");

async function saveWork(app: JupyterFrontEnd, panel: NotebookPanel, connection: Connection): Promise<void> {
  // The reply follows the results of the learner's last inputs.
  await Promise.race([connection.kernel?.requestKernelInfo(), sleep(REPLY_TIMEOUT_MS)]);
  await flushBackup(panel);
  const saveChanges = async () => {
    if (canAutosave(app, panel, connection) && panel.context.model.dirty) await panel.context.save();
  };
  await saveChanges();
  await saveChanges(); // those that arrived during the first save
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
    await saveWork(app, panel, connection).catch(console.warn);
    if (panel.isDisposed) return;
    const wasEditing = isEditingFile(panel);
    const hadWork = hasWork(context.model);
    canRelease = () => !wasEditing && !(hadWork && context.model.dirty);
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
