// Opens the set-up cell of a new lesson, so that the cluster appears without a key press.
// The course index is refreshed whenever it comes to the front, because the progress that it shows would be out of date.
// Enabled by the page option `hasimAutorun`, which `hasim lab`, Binder and the JupyterLite site set.
// The notebook of a share link starts without that option.

import type { JupyterFrontEnd } from "@jupyterlab/application";
import { PageConfig } from "@jupyterlab/coreutils";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { onWorkRestored } from "./backup";
import type { Connection } from "./connection";
import { isIndex, sendProgress } from "./index_progress";
import type { LessonFlow } from "./lesson_flow";
import { isBuiltLesson, isRunning, listOutputs, waitUntilInFront } from "./notebooks";
import { RECORD_KEY } from "./record";
import type { Resumer } from "./resume";
import { isFromLink } from "./share_link";

/** Whether `hasim lab`, Binder or the JupyterLite site serves the page, and not a Jupyter with other uses. */
export const isCourseServer = (): boolean => PageConfig.getOption("hasimAutorun") === "true";

/** After `ready`, open the first code cell of a page of the course, unless it has code that only the user may run. */
export async function attachAutorun(
  app: JupyterFrontEnd,
  panel: NotebookPanel,
  connection: Connection,
  resumer: Resumer,
  flow: LessonFlow,
  ready: Promise<void>,
): Promise<void> {
  const updateProgress = () => sendProgress(panel, connection, app.serviceManager.contents).catch(console.warn);
  // The index needs the browser's copies even where the learner runs its cell, and again in each new kernel.
  connection.statusChanged.connect((_, status) => status === "connected" && updateProgress(), panel);
  if (connection.status === "connected") void updateProgress();
  const isEnabled = isCourseServer() || isFromLink(panel.context.path);
  const { content: notebook, context } = panel;
  const isUntouched = () => !listOutputs(context.model).length && !context.model.getMetadata(RECORD_KEY);
  const shouldRun = () =>
    isEnabled && !panel.isDisposed && (isIndex(panel) || isUntouched()) && !notebook.widgets.some(isRunning);

  async function run(): Promise<void> {
    await updateProgress();
    if (!shouldRun() || !(flow.isLesson || isBuiltLesson(panel))) return;
    const report = await resumer.requestReport();
    if (!report?.kinds[0]) return;
    await waitUntilInFront(app, panel); // no other notebook may take the focus
    if (shouldRun()) await flow.start();
  }

  await Promise.all([ready, panel.sessionContext.ready, panel.revealed]);
  app.shell.currentChanged?.connect((_, { newValue }) => {
    if (newValue === panel && isIndex(panel)) void run();
  }, panel);
  onWorkRestored(panel, () => isIndex(panel) && run());
  await run();
}
